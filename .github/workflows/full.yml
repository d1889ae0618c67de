name: full
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call: # by the release
jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        lane: [early, specs, waits, spare, alone] # see .ci/steps
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged # for the supervisor, the network namespace of the tests, and a Debian 13
    timeout-minutes: 120
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl gcc git libc6-dev make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make test-compatibility builds the last release from the history
      - run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3 # for zig, Consul and lua-language-server
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run full ${{ matrix.lane }}

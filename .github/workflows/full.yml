name: full
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call: # by the release
jobs:
  list:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: echo "steps=$(.ci/jobs)" >>"$GITHUB_OUTPUT"
  full:
    needs: list
    name: ${{ matrix.step }}
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.steps) }}
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged # for the supervisor, the network namespace of the tests, and a Debian 13
    timeout-minutes: ${{ matrix.minutes }}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends binutils ca-certificates curl git libc6-dev make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make test-compatibility builds the last release from the history
      - run: git config --global --add safe.directory '*'
      - uses: ./.github/actions/toolchain
      - run: .ci/run fresh ${{ matrix.step }}

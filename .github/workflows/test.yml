name: test
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 45
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gcc git libc6-dev make
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # make releases builds the releases from the history
      - run: make deps
      - run: make test
      - run: make test-slow
      - run: make test-servers
      - run: git config --global --add safe.directory "$PWD" && make releases

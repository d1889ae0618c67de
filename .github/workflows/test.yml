name: test
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged # for the supervisor, and the network namespace of the tests
    timeout-minutes: 90 # the compiler, the preparations, and the limits of the longest lane in .ci/steps
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends binutils ca-certificates curl git libc6-dev make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make test-compatibility builds the last release from the history
      - run: git config --global --add safe.directory '*'
      - uses: ./.github/actions/toolchain
      - run: .ci/run
  arm64:
    runs-on: ubuntu-24.04-arm
    container:
      image: debian:12
      options: --privileged # for the supervisor, and the network namespace of the tests
    timeout-minutes: 45
    env:
      HEARSAY_CI: 1 # fail if the tests cannot be isolated
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends binutils ca-certificates curl git libc6-dev make
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory '*'
      - uses: ./.github/actions/toolchain
      - run: scripts/deps build test go readers
      - run: make test ONLY=arm64/processor
      - run: make test ONLY=tests/sim/supervisor/native/
      - run: make test-false-alarms PROGRAMS=servers SEEDS=5
  macos: # the README's two commands
    runs-on: macos-26
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: make demo
      - name: Install what the tests need
        run: sh -exc "$(scripts/deps --commands macOS test)" # brew would read a pipe
      - run: make test

name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  full:
    uses: ./.github/workflows/full.yml
  maelstrom:
    uses: ./.github/workflows/maelstrom.yml
  linux:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container:
      image: debian:12
      options: --privileged # for the network namespace of the tests
    timeout-minutes: 55 # as .ci/jobs gives the step `dist`
    env:
      HEARSAY_CI: 1 # fail if the tests cannot be isolated
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends binutils ca-certificates git libc6-dev make
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - uses: ./.github/actions/toolchain
      - run: make test-dist
      - name: The tag is the version
        run: test "hearsay ${GITHUB_REF_NAME#v}" = "$(./sim --version)"
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: build/dist/*
  macos:
    runs-on: macos-26
    timeout-minutes: 190 # the preparations, and the steps test, slow-specs, full-specs and dist
    steps:
      - uses: actions/checkout@v7
      - name: Install what the tests need
        run: sh -exc "$(scripts/deps --commands macOS test live)" # brew would read a pipe
      - run: make test test-slow
      - run: make dist
      - uses: actions/upload-artifact@v7
        with:
          name: macos
          path: build/dist/*.tar.gz
  publish:
    needs: [full, maelstrom, linux, macos]
    # It waits for macOS, which is untested, but publishes without it.
    if: >-
      !cancelled() && needs.full.result == 'success' && needs.maelstrom.result == 'success' &&
      needs.linux.result == 'success'
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum hearsay* >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes hearsay* SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}

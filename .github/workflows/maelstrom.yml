name: maelstrom
on:
  schedule:
    - cron: "47 3 * * *"
  workflow_dispatch:
  workflow_call: # by the release
permissions:
  contents: read
jobs:
  maelstrom:
    strategy:
      fail-fast: false
      matrix:
        version: [0.2.3, 0.2.4] # many learners run the older one
    runs-on: ubuntu-latest
    container:
      image: debian:12
      options: --privileged # for the network namespace of the tests
    timeout-minutes: 75 # as .ci/jobs gives the step `maelstrom`
    env:
      HEARSAY_CI: 1 # fail if the tests cannot be isolated
    steps:
      - run: >-
          apt-get update && apt-get install -y --no-install-recommends
          binutils bzip2 ca-certificates curl default-jre git gnuplot-nox graphviz libc6-dev make
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchain
      - name: Download Maelstrom
        working-directory: /opt
        run: |
          curl -fsSLO --retry 3 https://github.com/jepsen-io/maelstrom/releases/download/v${{ matrix.version }}/maelstrom.tar.bz2
          tar -xjf maelstrom.tar.bz2
      - run: make test-maelstrom MAELSTROM=/opt/maelstrom/maelstrom
      - if: failure()
        run: tar -czf runs.tar.gz -C build maelstrom # the upload would follow the links in it
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: maelstrom-${{ matrix.version }}
          path: runs.tar.gz

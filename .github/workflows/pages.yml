name: pages
on:
  push:
    branches: [main]
jobs:
  pages:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 30
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends binutils ca-certificates git libc6-dev make
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchain
      - run: make site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
      - uses: actions/deploy-pages@v5

name: toolchain
description: Installs GCC 16 and Node.js 26, and micromamba, with which scripts/deps gets more
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v3
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - run: scripts/toolchain /usr/local
      shell: sh

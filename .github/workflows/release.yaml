# Pushing a tag such as `v0.1.0` makes a draft release. xtask/src/dist/README.md describes the other steps.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
env:
  # A fixed compiler lets others reproduce the packages.
  RUSTUP_TOOLCHAIN: 1.100.1
jobs:
  # These packages are optimized with a profile, which is published with them.
  linux:
    strategy:
      matrix:
        include:
          - {target: x86_64-unknown-linux-musl, runner: ubuntu-24.04}
          - {target: aarch64-unknown-linux-musl, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    # The training needs the Puppet modules of Debian 12.
    container: rust:1.95-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with: {node-version: "26"}
      - name: Prepare the container
        shell: bash
        run: |
          git config --system --add safe.directory '*'
          apt-get update
          apt-get install -y musl-tools rpm python3 puppet-module-{camptocamp-systemd,saz-ssh} \
            puppet-module-puppetlabs-{apache,apt,concat,firewall,haproxy,inifile,mysql,ntp,postgresql,stdlib}
          rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component llvm-tools --target ${{ matrix.target }}
      - run: cargo xtask dist --vscode --train
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.target }}
          path: dist/strata[-_]*

  others:
    strategy:
      matrix:
        include:
          - {target: x86_64-pc-windows-gnu, runner: ubuntu-24.04, apt: gcc-mingw-w64-x86-64-win32}
          - {target: aarch64-apple-darwin, runner: macos-15}
          - {target: x86_64-apple-darwin, runner: macos-15-intel}
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - if: matrix.apt
        run: sudo apt-get update && sudo apt-get install -y ${{ matrix.apt }}
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --target ${{ matrix.target }}
      - run: cargo xtask dist --vscode --target ${{ matrix.target }}
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.target }}
          # The formula, the recipe and the checksums are written later, for all targets.
          path: dist/strata[-_]*

  try:
    needs: [linux, others]
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2025]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with: {path: dist, merge-multiple: true}
      - uses: actions/setup-python@v6
        with: {python-version: "3.15"}
      - name: Install the wheel and run it
        shell: bash
        run: |
          pip install --no-index --find-links dist strata-cli
          strata --version | grep -F "strata ${GITHUB_REF_NAME#v} (${GITHUB_SHA:0:9} "
          [ "$(strata lookup port --config examples/first)" = 8080 ]
          strata facts
          cd examples/webstack
          strata compile . --facts facts --data-hierarchy layers/hierarchy.yaml --out-dir "$RUNNER_TEMP/bundles"
      # Wine, which runs the other tests for Windows, has no junctions.
      - name: Refuse a junction
        if: runner.os == 'Windows'
        shell: bash
        run: |
          cd examples/webstack
          mv layers/stages outside
          cmd //c mklink //J 'layers\stages' outside
          messages=$(strata validate . --facts facts --data-hierarchy layers/hierarchy.yaml 2>&1) || true
          grep 'is a symbolic link' <<<"$messages"

  release:
    needs: try
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with: {path: dist, merge-multiple: true}
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - run: cargo xtask dist --index
      - run: gh release create "$GITHUB_REF_NAME" dist/* --draft --verify-tag --notes "See CHANGELOG.md."
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

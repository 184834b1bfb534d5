# Runs the stages of `.ci/run`, each group on a machine of its own.
name: CI
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  stage:
    name: ${{ matrix.stages || 'required' }}
    strategy:
      fail-fast: false
      matrix:
        stages: ["", long, fleet, systems, libraries, deny, fuzz, readme, packages, compare, puppet8, conventions, ansible, live, action, mixed, kills, cross, windows]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      # The scratch hosts are built from the packages of Debian 12, and need mounts and namespaces.
      image: rust:1.100-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          # The stage `mixed` compiles the released commit.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with: {go-version: "1.27", cache: false}
      - uses: actions/setup-node@v6
        with: {node-version: "26"}
      - if: matrix.stages == 'conventions'
        uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: "25"}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none, micromamba-binary-path: /usr/local/bin/micromamba}
      - name: Prepare the container
        run: |
          git config --system --add safe.directory '*'
          rustup component add clippy rustfmt
      - run: .ci/run ${{ matrix.stages }}
      - if: matrix.stages == 'deny'
        run: PATH="$PWD/target/tools/bin:$PATH" cargo deny check advisories

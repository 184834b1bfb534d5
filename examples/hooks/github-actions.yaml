# Save as .github/workflows/strata.yaml. It annotates a pull request and fails on new errors, with a read-only token.
name: Strata
on: pull_request
permissions:
  contents: read
jobs:
  strata:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
        with:
          submodules: recursive
      - uses: OWNER/strata@v0.1.0
        with:
          comment: false

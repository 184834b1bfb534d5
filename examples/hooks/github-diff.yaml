# Save as .github/workflows/strata.yaml. It comments on a pull request with what changes for which hosts,
# annotates it, fails on new errors, and runs the site's tests.
name: Strata
on:
  pull_request:
  merge_group:
  # A run on the default branch fills the caches for all pull requests.
  push:
    branches: [production]
permissions:
  contents: read
  pull-requests: write
# An older run must not overwrite the comment of a newer one.
concurrency:
  group: strata-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true
jobs:
  strata:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
        with:
          submodules: recursive
          persist-credentials: false
      # Do not commit facts. If the runner reaches PuppetDB, give this step STRATA_PUPPETDB_URL and a token or a
      # certificate from secrets. Otherwise download what `strata fetch hosts --out-dir` wrote, and set the input `facts`.
      - uses: OWNER/strata@v0.1.0
      - run: strata test --allow-empty --format github

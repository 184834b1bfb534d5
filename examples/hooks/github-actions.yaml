# Save as .github/workflows/strata.yaml. It annotates a pull request with the findings that it adds.
name: Strata
on: pull_request
permissions:
  contents: read
jobs:
  lint:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with:
          # HEAD is a merge commit whose first parent is the target branch.
          fetch-depth: 2
          submodules: recursive
      - uses: actions/cache@v4
        with:
          path: ~/.cache/strata/modules-1
          key: strata-modules-${{ hashFiles('Puppetfile') }}
          restore-keys: strata-modules-
      - run: cargo install --locked --git https://strata.example/strata strata-cli
      - run: test ! -e Puppetfile || strata fetch modules --revision HEAD^
      - run: strata lint --since HEAD^ --format github

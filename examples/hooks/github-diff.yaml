# Save as .github/workflows/strata-diff.yaml. It comments on a pull request with what changes for which hosts.
name: Strata diff
on: pull_request
permissions:
  contents: read
  pull-requests: write
jobs:
  diff:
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
      # Do not commit facts. If the runner reaches PuppetDB, run `strata fetch hosts` here, with STRATA_PUPPETDB_URL and
      # a token or a certificate from secrets. Otherwise download what `strata fetch hosts --out` wrote, and pass `--facts`.
      - name: Compare
        # Status 4 means differences. Status 1 with a result means that something was not compared.
        run: |
          strata diff HEAD^ HEAD --format markdown >"$RUNNER_TEMP/diff.md" || [ -s "$RUNNER_TEMP/diff.md" ]
          cat "$RUNNER_TEMP/diff.md" >>"$GITHUB_STEP_SUMMARY"
      - name: Comment
        # The token of a fork cannot write, so its pull requests get only the job summary.
        if: github.event.pull_request.head.repo.full_name == github.repository
        # All workflows comment as the same user, so a marker tells this one's comment from theirs.
        run: |
          marker='<!-- strata diff -->'
          { echo "$marker"; cat "$RUNNER_TEMP/diff.md"; } >"$RUNNER_TEMP/comment.md"
          issues=repos/$GITHUB_REPOSITORY/issues
          own=".[] | select(.user.login == \"github-actions[bot]\" and (.body | startswith(\"$marker\"))) | .id"
          ids=$(gh api "$issues/$NUMBER/comments" --paginate --jq "$own")
          if [ -n "$ids" ]; then
            gh api --method PATCH "$issues/comments/${ids%%[!0-9]*}" --field "body=@$RUNNER_TEMP/comment.md" --silent
          else
            gh pr comment "$NUMBER" --body-file "$RUNNER_TEMP/comment.md"
          fi
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
      - run: strata test --allow-empty --format github

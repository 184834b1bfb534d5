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
      - run: cargo install --locked --git https://strata.example/strata strata-cli
      # If the repository has no facts, export them here: `puppet query 'inventory {}' >hosts.json`.
      - name: Compare
        # Status 4 means that there are differences.
        run: |
          strata diff HEAD^ HEAD --format markdown >"$RUNNER_TEMP/diff.md" || [ $? = 4 ]
          cat "$RUNNER_TEMP/diff.md" >>"$GITHUB_STEP_SUMMARY"
      - name: Comment
        # The token of a fork cannot write, so its pull requests get only the job summary.
        if: github.event.pull_request.head.repo.full_name == github.repository
        run: gh pr comment "$NUMBER" --body-file "$RUNNER_TEMP/diff.md" --edit-last --create-if-none
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
      - run: strata test --format github

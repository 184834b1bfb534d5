# Save as .github/workflows/plan.yaml. It comments on a pull request with what changes in which stacks, and then plans
# only those. The first job needs no credentials.
name: Plan
on: pull_request
permissions:
  contents: read
jobs:
  strata:
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pull-requests: write
    outputs:
      stacks: ${{ steps.list.outputs.stacks }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - id: strata
        uses: OWNER/strata@v0.1.0
      - id: list
        env:
          BASE: ${{ steps.strata.outputs.base }}
        run: |
          stacks=$(strata diff "$BASE" --to-plan --format json)
          echo "stacks=$stacks" | tee -a "$GITHUB_OUTPUT"

  plan:
    needs: strata
    # An empty matrix is an error.
    if: needs.strata.outputs.stacks != '[]'
    name: ${{ matrix.stack.name }}
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.strata.outputs.stacks) }}
    defaults:
      run:
        working-directory: ${{ matrix.stack.directory }}
    # The names come from the pull request. In `run`, they would be code.
    env:
      TF_WORKSPACE: ${{ matrix.stack.workspace }}
      TF_CLI_ARGS_plan: ${{ matrix.stack.options }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: opentofu/setup-opentofu@v1
      # Add the step that signs in to your cloud here.
      - run: tofu init -input=false
      - run: tofu plan -input=false

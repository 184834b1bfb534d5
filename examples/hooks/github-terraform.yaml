# Save as .github/workflows/plan.yaml. It comments on a pull request with what changes in which stacks, and then plans
# only those. The first job needs no credentials. Make `planned` the required check.
name: Plan
on:
  pull_request:
  merge_group:
permissions:
  contents: read
jobs:
  strata:
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pull-requests: write
    outputs:
      batches: ${{ steps.list.outputs.batches }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - id: strata
        uses: OWNER/strata@v0.1.0
      - id: list
        env:
          BASE: ${{ steps.strata.outputs.base }}
        # A matrix has at most 256 jobs. With more stacks, each job gets several.
        run: |
          stacks=$(strata diff "$BASE" --to-plan --format json)
          batches=$(jq -c '(length / 256 | ceil) as $size | [range(0; length; $size) as $at | {stacks: .[$at:$at + $size]}]' <<<"$stacks")
          echo "batches=$batches" | tee -a "$GITHUB_OUTPUT"

  plan:
    needs: strata
    # An empty matrix is an error.
    if: needs.strata.outputs.batches != '[]'
    name: ${{ join(matrix.batch.stacks.*.name, ', ') }}
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        batch: ${{ fromJSON(needs.strata.outputs.batches) }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: opentofu/setup-opentofu@v2
      # Add the steps that sign in to your cloud here, and one that installs Terragrunt if you have units.
      - name: Plan
        # The names come from the pull request. In `run`, they would be code.
        env:
          STACKS: ${{ toJSON(matrix.batch.stacks) }}
        run: |
          status=0
          readarray -t stacks < <(jq -c '.[]' <<<"$STACKS")
          for stack in "${stacks[@]}"; do
            readarray -t -d '' tool < <(jq -j '
              "--chdir=\(.directory)", "--", "TF_WORKSPACE=\(.workspace // "")", "TF_CLI_ARGS_plan=\(.options)",
              (.env | to_entries[] | "\(.key)=\(.value)"), .tool | ., "\u0000"' <<<"$stack")
            # A `terragrunt.stack.hcl` must generate its units first.
            generate_in=$(jq -r '.generate_in // empty' <<<"$stack")
            if [[ $generate_in ]]; then env "--chdir=$generate_in" "${tool[@]:1}" stack generate || status=1; fi
            if jq -e .run_all <<<"$stack" >/dev/null; then tool+=(run --all --); fi
            env "${tool[@]}" init -input=false && env "${tool[@]}" plan -input=false || status=1
          done
          exit "$status"

  # The names of the other jobs vary, and GitHub takes a skipped job as passed.
  planned:
    needs: [strata, plan]
    if: always()
    runs-on: ubuntu-latest
    steps:
      - if: contains(needs.*.result, 'failure') || contains(needs.*.result, 'cancelled')
        run: exit 1
      - run: echo 'All stacks that may change have a plan.'

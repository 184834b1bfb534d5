name: Strata for Puppet and Terraform
description: Show what a change does to each host or stack, and fail if it adds an error
inputs:
  directory:
    description: The directory of the site, with its Puppetfile or its stacks
    default: .
  facts:
    description: The facts of the hosts, as for `--facts`; relative to `directory`
  base:
    description: The branch, tag or commit to compare with; the default depends on the event
  comment:
    description: Whether to comment on a pull request
    default: "true"
  cache-modules:
    description: Whether to cache the modules between jobs; a pull request from a fork can read that cache
    default: "false"
  token:
    description: The token for comments, and for commits that the checkout lacks
    default: ${{ github.token }}
  version:
    description: The release to download; the default is the tag of the action
  sha256:
    description: The checksum of the release's archive; the default comes from its SHA256SUMS
  releases:
    description: The address of a mirror, with a directory such as `v0.1.0` for each release
outputs:
  status:
    description: 0, 4 for new errors, or 1 if the check did not finish
    value: ${{ steps.check.outputs.status }}
  base:
    description: The commit that Strata compared with
    value: ${{ steps.check.outputs.base }}
  report:
    description: The path of the report, in Markdown
    value: ${{ steps.check.outputs.report }}
runs:
  using: composite
  # Values reach the scripts only through `env`. In `run`, they would be code.
  # Separate steps save the caches, because actions/cache itself saves nothing when a job fails.
  steps:
    - name: Download Strata
      id: prepare
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/action/github.sh" prepare
      env:
        STRATA_CI_DIRECTORY: ${{ inputs.directory }}
        STRATA_CI_COMMENT: ${{ inputs.comment }}
        STRATA_CI_TOKEN: ${{ inputs.token }}
        STRATA_CI_REF: ${{ github.action_ref }}
        STRATA_CI_VERSION: ${{ inputs.version }}
        STRATA_CI_SHA256: ${{ inputs.sha256 }}
        STRATA_CI_RELEASES: ${{ inputs.releases || format('{0}/{1}/releases/download', github.server_url, github.action_repository) }}

    - name: Restore the build
      id: build
      if: steps.prepare.outputs.build-key
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.prepare.outputs.build-path }}
        key: ${{ steps.prepare.outputs.build-key }}
    - name: Build Strata
      if: steps.prepare.outputs.build-key
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/action/install.sh" build "$BUILD_PATH"
      env:
        BUILD_PATH: ${{ steps.prepare.outputs.build-path }}
    - name: Save the build
      if: steps.prepare.outputs.build-key && steps.build.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.prepare.outputs.build-path }}
        key: ${{ steps.prepare.outputs.build-key }}

    - name: Restore the modules
      id: modules
      if: inputs.cache-modules == 'true' && steps.prepare.outputs.modules-key
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.prepare.outputs.modules-path }}
        key: ${{ steps.prepare.outputs.modules-key }}
        restore-keys: strata-modules-
    - name: Check the change
      id: check
      shell: bash
      run: bash "$GITHUB_ACTION_PATH/action/github.sh" check
      env:
        STRATA_CI_DIRECTORY: ${{ inputs.directory }}
        STRATA_CI_FACTS: ${{ inputs.facts }}
        STRATA_CI_BASE: ${{ inputs.base }}
        STRATA_CI_COMMENT: ${{ inputs.comment }}
        STRATA_CI_TOKEN: ${{ inputs.token }}
    - name: Save the modules
      # A cache cannot be replaced, so an unfinished fetch must not save one.
      if: steps.modules.outcome == 'success' && steps.modules.outputs.cache-hit != 'true' && steps.check.outputs.status != '1'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.prepare.outputs.modules-path }}
        key: ${{ steps.prepare.outputs.modules-key }}

    - name: Fail on new errors
      shell: bash
      run: exit "$STATUS"
      env:
        STATUS: ${{ steps.check.outputs.status }}

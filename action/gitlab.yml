# Checks a change with Strata in GitLab CI. docs/ci.md lists the variables.
#
# The job joins the pipelines that the project has, and creates none: GitLab drops a pipeline whose jobs are all in `.post`.
# A merge request pipeline with only this job would decide the merge, in place of the branch pipeline with the other jobs.
# Every project has the stage `.post`, and the empty `needs` lets the job start at once.
.strata:
  image: rust:1
  stage: .post
  needs: []
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH
  # The project's defaults for these are meant for its own image.
  before_script: []
  after_script: []
  services: []
  variables:
    GIT_SUBMODULE_STRATEGY: recursive
  cache:
    key: strata-$CI_JOB_NAME_SLUG
    when: always
    # The rest of the cache has the facts, which can be private.
    paths: [.strata-ci/builds, .strata-ci/cache/strata/modules-1]
  script:
    # An include brings only this file, so the job fetches the scripts.
    # The defaults are not in `variables`, where they would override those of the pipeline.
    - |
      export STRATA_CI_REPOSITORY="${STRATA_CI_REPOSITORY:-https://strata.example/strata}"
      export STRATA_CI_REF="${STRATA_CI_REF:-v0.1.0}"
      export STRATA_CI_RELEASES="${STRATA_CI_RELEASES:-${STRATA_CI_REPOSITORY%.git}/releases/download}"
      strata_source=$(mktemp -d)
      trap 'rm -rf "$strata_source"' EXIT
      git init --quiet "$strata_source"
      git -C "$strata_source" fetch --quiet --depth=1 -- "$STRATA_CI_REPOSITORY" "$STRATA_CI_REF"
      git -C "$strata_source" checkout --quiet FETCH_HEAD
      export PATH="$strata_source/bin:$PATH" XDG_CACHE_HOME="$CI_PROJECT_DIR/.strata-ci/cache"
    - bash "$strata_source/action/gitlab.sh"
  artifacts:
    when: always
    expose_as: Changes for hosts
    paths: [.strata-ci/report.md]
    reports:
      codequality: .strata-ci/code-quality.json

# For a project in which no other job checks merge requests. This one creates their pipelines.
.strata-alone:
  extends: .strata
  stage: test
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

strata:
  extends: .strata

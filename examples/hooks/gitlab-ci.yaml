# Add to .gitlab-ci.yml. A merge request then shows the findings that it adds, and links to what changes for which hosts.
strata:
  image: rust:1
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  variables:
    GIT_DEPTH: 0
    GIT_SUBMODULE_STRATEGY: recursive
    # GitLab caches only paths in the project.
    XDG_CACHE_HOME: $CI_PROJECT_DIR/.cache
  cache:
    key: strata-modules
    paths: [.cache/strata/modules-1]
  before_script:
    - cargo install --locked --git https://strata.example/strata strata-cli
  script:
    - test ! -e Puppetfile || strata fetch modules --revision "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
    # Do not commit facts. If the runner reaches PuppetDB, run `strata fetch hosts` here, with STRATA_PUPPETDB_URL and a token
    # or a certificate from protected variables. Otherwise download what `strata fetch hosts --out` wrote, and pass `--facts`.
    # GitLab compares this report with that of the target branch. Status 4 means that there are findings.
    - strata lint --format gitlab >code-quality.json || [ $? = 4 ]
    # Status 4 means differences. Status 1 with a result means that something was not compared.
    - strata diff "$CI_MERGE_REQUEST_DIFF_BASE_SHA" HEAD >diff.txt || [ -s diff.txt ]
    - strata lint --since "$CI_MERGE_REQUEST_DIFF_BASE_SHA"
    - strata test --allow-empty
  artifacts:
    when: always
    expose_as: Changes for hosts
    paths: [diff.txt]
    reports:
      codequality: code-quality.json

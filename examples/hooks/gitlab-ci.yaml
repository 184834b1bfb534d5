# Add to .gitlab-ci.yml. A merge request then fails on new errors, and links to what changes for which hosts.
# For a comment, put an access token in the masked variable STRATA_CI_TOKEN.
include:
  - remote: https://strata.example/strata/raw/v0.1.0/action/gitlab.yml

# Do not commit facts. If the runner reaches PuppetDB, set STRATA_PUPPETDB_URL and a token or a certificate in the
# project's variables. Otherwise download what `strata fetch hosts --out-dir` wrote, and set STRATA_CI_FACTS.

strata:
  # Remove this line if other jobs check your merge requests. The job then joins their pipelines.
  extends: .strata-alone
  # This part is optional. It also runs the site's tests.
  script:
    - !reference [.strata, script]
    - strata test --allow-empty

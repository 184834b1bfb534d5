# Add to .gitlab-ci.yml. A merge request then fails on new errors, and links to what changes for which hosts.
# For a comment, put an access token in the masked variable STRATA_CI_TOKEN.
include:
  - remote: https://strata.example/strata/raw/v0.1.0/action/gitlab.yml

# Do not commit facts. If the runner reaches PuppetDB, set STRATA_PUPPETDB_URL and a token or a certificate in the
# project's variables. Otherwise download what `strata fetch hosts --out-dir` wrote, and set STRATA_CI_FACTS.

# This part is optional. It also runs the site's tests.
strata:
  script:
    - !reference [.strata, script]
    - strata test --allow-empty

# Save as .pre-commit-config.yaml, install Strata, and run `pre-commit install`.
repos:
  - repo: https://strata.example/strata
    rev: v0.1.0
    hooks:
      - id: strata-lint
        # To accept the findings that the site has today, tag this commit and name the tag. With `HEAD`,
        # `pre-commit run --all-files` would always pass.
        # args: [--since, lint-baseline]
      - id: strata-fmt

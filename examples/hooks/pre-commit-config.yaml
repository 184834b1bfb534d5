# Save as .pre-commit-config.yaml, install Strata, and run `pre-commit install`.
repos:
  - repo: https://strata.example/strata
    rev: v0.1.0
    hooks:
      - id: strata-lint
        # Remove this line once the site has no findings.
        args: [--since, HEAD]
      - id: strata-fmt

# Both hooks need `strata` on PATH: pre-commit cannot build a package of a Cargo workspace.
- id: strata-lint
  name: strata lint
  description: Check Hiera data against the Puppet code and the hosts
  entry: strata lint
  language: system
  # Changing or deleting one file can cause findings in others.
  pass_filenames: false
  always_run: true

- id: strata-fmt
  name: strata fmt
  description: Format HCL files, with the rules of terraform fmt for those of Terraform
  entry: strata fmt
  language: system
  files: \.(hcl|nomad|tf|tfbackend|tfvars|tofu)$
  require_serial: true

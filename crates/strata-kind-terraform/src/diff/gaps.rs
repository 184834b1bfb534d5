//! What a diff of Terraform stacks may leave open, besides the [gaps](Gap) that all kinds share.

use strata_site::diff::gaps::{Gap, NOT_COMPARED};

/// Changed files of Terraform's variables that neither side has read.
pub const VARIABLE_FILE: Gap = Gap {
    rank: 19,
    name: "variable-file",
    subject: "changed files of variables",
    help: "name one with `-var-file=FILE`, or add it to a stack in `strata.toml`",
    headline: NOT_COMPARED,
};

/// The directories of Terragrunt that a change may reach, and that are no stack.
pub(crate) const TERRAGRUNT: Gap = Gap {
    rank: 30,
    name: "terragrunt",
    subject: "files of Terragrunt that are in JSON, or that no stack here uses",
    help: "plan it with Terragrunt",
    headline: NOT_COMPARED,
};

/// Stacks with a value that fails on both sides.
pub(crate) const FAILING_STACK: Gap = Gap {
    rank: 32,
    name: "failing-stack",
    subject: "the values that fail on both sides, in",
    help: "`strata diff --module DIR` with their files shows why",
    headline: ["values of {} fail on both sides", "values of {} fail on both sides"],
};

/// Changed files that Atmos or Terramate passes to Terraform.
pub(crate) const WRAPPER: Gap = Gap {
    rank: 36,
    name: "wrapper",
    subject: "changed files of Atmos or Terramate",
    help: "plan them with that tool",
    headline: NOT_COMPARED,
};

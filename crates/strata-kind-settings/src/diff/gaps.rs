//! What a diff of plain settings may leave open, besides the [gaps](Gap) that all kinds share.

use strata_site::diff::gaps::{Gap, NOT_COMPARED};

/// Changed files of a Helm chart that are not the values of an environment.
pub(crate) const CHART: Gap = Gap {
    rank: 33,
    name: "chart",
    subject: "changed files of charts, which Strata does not render",
    help: "compare the output of `helm template`, or list a file of values in `strata.toml`",
    headline: NOT_COMPARED,
};

/// Values of plain settings that are the same in YAML 1.2, but are written in another way.
pub(crate) const SPELLING: Gap = Gap {
    rank: 34,
    name: "spelling",
    subject: "values whose new spelling some programs may read differently",
    help: "put strings in quotes; `strata lint` says more",
    headline: NOT_COMPARED,
};

/// Schemas that are not valid, or that refer to other documents, while the values for them change.
pub(crate) const SCHEMA: Gap = Gap {
    rank: 35,
    name: "schema",
    subject: "the changed values with schemas that Strata cannot use in full",
    help: "`strata lint` says why",
    headline: ["{} was not checked in full", "{} were not checked in full"],
};

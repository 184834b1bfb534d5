//! What a diff of a layered project may leave open, besides the [gaps](Gap) that all kinds share.

use strata_site::diff::gaps::{Gap, NOT_COMPARED};

/// The resources of a CCM manifest, or the files that they may read.
pub(crate) const CCM_RESOURCES: Gap = Gap {
    rank: 21,
    name: "ccm-resources",
    subject: "the resources of a CCM manifest, and the files that they may read",
    help: "`strata plan` shows what they do on a host",
    headline: NOT_COMPARED,
};

/// A site file that changes which leftovers the hosts of a project remove. Only a host knows its leftovers.
pub(crate) const LEFTOVERS: Gap = Gap {
    rank: 40,
    name: "leftovers",
    subject: "the leftovers that hosts remove, which depend on",
    help: "only a host knows its leftovers; `strata deploy --plan` lists them",
    headline: ["{} changes which leftovers are removed", "{} change which leftovers are removed"],
};

//! What a diff of an Ansible project may leave open, besides the [gaps](Gap) that all kinds share.

use strata_site::diff::gaps::{BY_HAND, Gap, NOT_COMPARED};

/// Changed files of Ansible's plays whose hosts only a run can tell.
pub(crate) const UNPLACED_PLAY: Gap = Gap {
    rank: 38,
    name: "unplaced-play",
    subject: "changed files of plays whose hosts only a run can tell",
    help: BY_HAND,
    headline: NOT_COMPARED,
};

/// Changed lists of the roles and collections that Ansible needs.
pub(crate) const REQUIREMENTS: Gap = Gap {
    rank: 39,
    name: "requirements",
    subject: "changed requirements of Ansible",
    help: "review the new versions of their roles and collections",
    headline: NOT_COMPARED,
};

//! What a diff of a Puppet site may leave open, besides the [gaps](Gap) that all kinds share.

use strata_site::diff::gaps::{BY_HAND, Gap, IN_A_SITE, NOT_COMPARED};
use strata_site::model::hosts::SET_VARIABLE;

/// Changed manifests, functions or Ruby code.
///
/// Without catalogs, each such change is a gap. With catalogs, only these are:
///
/// * code that runs on the hosts, such as facts, providers and the helpers that they load;
/// * a file that no module serves;
/// * a function, template or file that no catalog reads, if opaque Ruby, `Deferred`, a level or
///   a missing module may read it, or if the Puppetfile may install the repository itself.
///
/// The same holds for [`TEMPLATE`] and [`Gap::FILE`].
pub(crate) const CODE: Gap = Gap {
    rank: 1,
    name: "code",
    subject: "changed Puppet code",
    help: BY_HAND,
    headline: NOT_COMPARED,
};

/// Changed templates.
pub(crate) const TEMPLATE: Gap = Gap {
    rank: 2,
    name: "template",
    subject: "changed templates",
    help: BY_HAND,
    headline: NOT_COMPARED,
};

/// Changed lines of the Puppetfile.
///
/// A line is not a gap if its module is fetched for both sides.
pub(crate) const PUPPETFILE: Gap = Gap {
    rank: 4,
    name: "puppetfile",
    subject: "changed lines of the Puppetfile",
    help: "run `strata fetch modules`, with `--revision` for each side",
    headline: ["the module of {} is not fetched", "the module of {} are not fetched"],
};

/// Changed files that code reads without Hiera.
///
/// A file is not a gap if the catalogs have followed each read of it.
pub(crate) const LOADED: Gap = Gap {
    rank: 5,
    name: "loaded-file",
    subject: "changed files that code reads without Hiera",
    help: BY_HAND,
    headline: NOT_COMPARED,
};

/// Changed keys for which code asks for another merge than their options give.
///
/// This applies only without catalogs.
pub(crate) const MERGE: Gap = Gap {
    rank: 6,
    name: "merged-by-code",
    subject: "changed keys as Puppet code merges them",
    help: "to compare them, set the same merge in `lookup_options`",
    headline: NOT_COMPARED,
};

/// Changed data files that are not maps.
pub(crate) const NO_KEYS: Gap = Gap {
    rank: 10,
    name: "no-keys",
    subject: "changed data files without keys",
    help: "unlock them if they are encrypted; otherwise `strata lint` shows the error",
    headline: NOT_COMPARED,
};

/// Changed files of a level whose function Strata cannot run.
pub(crate) const LEVEL: Gap = Gap {
    rank: 11,
    name: "unknown-level",
    subject: "changes to levels whose function Strata cannot run",
    help: BY_HAND,
    headline: NOT_COMPARED,
};

/// Changed files or keys that depend on a variable that no host has, or that a node definition sets.
///
/// An opaque variable counts too.
pub(crate) const VARIABLE: Gap = Gap {
    rank: 12,
    name: "unknown-variable",
    subject: "changes that depend on a variable that the facts do not decide",
    help: SET_VARIABLE,
    headline: ["{} depends on an unknown variable", "{} depend on an unknown variable"],
};

/// Directories of data that the checkout lacks, and that a changed hierarchy may read in another way.
pub(crate) const DATADIR: Gap = Gap {
    rank: 16,
    name: "missing-datadir",
    subject: "what the changed hierarchy does with the data that is not in the checkout",
    help: "check it out, or correct `datadir`",
    headline: NOT_COMPARED,
};

/// Changed code or keys of a module in its own repository, which other sites may use in any way.
pub(crate) const OTHER_USES: Gap = Gap {
    rank: 17,
    name: "other-uses",
    subject: "what the module does with other parameters, or through its other classes",
    help: IN_A_SITE,
    headline: NOT_COMPARED,
};

/// Levels of eyaml with other options, such as the path of a key.
pub(crate) const DECRYPTION: Gap = Gap {
    rank: 29,
    name: "decryption",
    subject: "changed options for the decryption of levels",
    help: "check that the server has their keys, and that those fit the values",
    headline: [
        "the level {} has other options for decryption",
        "the level {} have other options for decryption",
    ],
};

/// Changed files that may be data, where `hiera.yaml` is invalid on both sides.
pub(crate) const HIERARCHY: Gap = Gap {
    rank: 35,
    name: "invalid-hierarchy",
    subject: "changed files that may be data, because `hiera.yaml` is invalid on both sides",
    help: "`strata lint` shows the error",
    headline: NOT_COMPARED,
};

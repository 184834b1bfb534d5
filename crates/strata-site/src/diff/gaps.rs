//! [`Gap`]: a kind of thing that may change hosts, but that a diff did not compare.
//!
//! The gaps here are those that several kinds of site share, or that the report treats in its own way. A kind
//! declares the others in its `diff/gaps.rs`.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::Diagnostic;

/// The most items that a note names.
const MAX_NAMED: usize = 5;

/// How to get the modules that a tree lacks.
pub const INSTALL: &str = "run `strata fetch modules`, or set `--modulepath`";

/// How to learn more about a change to a module.
pub const IN_A_SITE: &str = "run `strata diff` in a site that uses it";

/// The help of a gap that no command closes.
pub const BY_HAND: &str = "review these changes yourself";

/// The usual [headline](Gap::headline).
pub const NOT_COMPARED: [&str; 2] = ["{} was not compared", "{} were not compared"];

/// Something that may change hosts, but that a diff did not compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Gap {
    /// Orders the gaps of one diff, the lowest first. Equal ranks go by name.
    pub rank: u8,
    /// The name in JSON.
    pub name: &'static str,
    /// The words after "not compared:" in a note.
    pub subject: &'static str,
    /// Says how to go on.
    pub help: &'static str,
    /// The end of a first line, for one item and for several. `{}` stands for their names.
    pub headline: [&'static str; 2],
}

/// The files, keys or modules of each kind of gap.
pub type Gaps = BTreeMap<Gap, BTreeSet<String>>;

impl Gap {
    /// Changed files that modules serve.
    pub const FILE: Self = Self {
        rank: 3,
        name: "file",
        subject: "changed files of modules",
        help: BY_HAND,
        headline: NOT_COMPARED,
    };

    /// Modules that the Puppetfile lists and the checkout lacks, which may read or set a changed key.
    pub const MODULE: Self = Self {
        rank: 7,
        name: "missing-module",
        subject: "the data and options of modules that are not installed",
        help: INSTALL,
        headline: ["{} is not installed", "{} are not installed"],
    };

    /// Submodules that are not checked out, or that lack a commit.
    ///
    /// A submodule counts only if it has changed, or may hold data. The files that Terraform's
    /// functions read there are unknown.
    pub const SUBMODULE: Self = Self {
        rank: 8,
        name: "submodule",
        subject: "submodules that are not checked out, or lack a commit",
        help: "run `git submodule update --init`, and `git fetch --unshallow` in a shallow one",
        headline: ["{} is not checked out", "{} are not checked out"],
    };

    /// Data that git does not track.
    ///
    /// Between two commits, ignored data counts only if git has none of the site's data. A module
    /// that git neither tracks nor ignores counts too, unless it has a `metadata.json` or is in the
    /// Puppetfile.
    pub const UNTRACKED: Self = Self {
        rank: 9,
        name: "untracked",
        subject: "files that git ignores or does not track",
        help: "add them, or run `strata diff` in the repository that has them",
        headline: ["{} is not in git", "{} are not in git"],
    };

    /// Changed files of facts, of a node classifier's output, or of `--scope`.
    pub const FACTS: Self = Self {
        rank: 13,
        name: "facts",
        subject: "changed facts or classifications",
        help: "both sides have those of the working tree; `--between` compares two hosts",
        headline: NOT_COMPARED,
    };

    /// Changed environments that hosts use, but that the working tree lacks.
    pub const ENVIRONMENT: Self = Self {
        rank: 14,
        name: "missing-environment",
        subject: "the hosts of environments that are not in the working tree",
        help: "if an environment is removed, move its hosts to another one first",
        headline: NOT_COMPARED,
    };

    /// Hosts whose catalogs compile on neither side.
    pub const FAILING: Self = Self {
        rank: 15,
        name: "failing-host",
        subject: "the catalogs of hosts that fail on both sides",
        help: "`strata catalog --node HOST` shows why",
        headline: ["{} fails on both sides", "{} fail on both sides"],
    };

    /// Data or modules have moved, and Strata found them through an option or a guess. The server may not.
    ///
    /// This covers changed paths in `strata.toml`, a changed `datadir` or `modulepath` that an
    /// option or a guess replaces, a module that moves within a guessed module path, and files that
    /// may belong to a `datadir` on the server.
    pub const LAYOUT: Self = Self {
        rank: 18,
        name: "layout",
        subject: "changed places of data or modules",
        help: "check that the server finds them; Strata has used options or a guess instead",
        headline: NOT_COMPARED,
    };

    /// Hosts whose resources or validations depend on an encrypted value.
    pub const ENCRYPTED: Self = Self {
        rank: 20,
        name: "encrypted",
        subject: "the resources or validations that depend on an encrypted value, for hosts",
        help: "compile both sides with the key, and run `strata bundle diff`",
        headline: ["{} depends on encrypted values", "{} depend on encrypted values"],
    };

    /// Changed files of Hiera that Puppet misreads on some side, because of a byte order mark.
    pub const BYTE_ORDER_MARK: Self = Self {
        rank: 22,
        name: "byte-order-mark",
        subject: "files with a byte order mark, which makes Terraform fail, and Puppet fail or lose their keys",
        help: "save them as UTF-8 without one; hosts then get the keys that were lost",
        headline: NOT_COMPARED,
    };

    /// Any other changed file that may be an input.
    pub const OTHER_FILE: Self = Self {
        rank: 23,
        name: "other-file",
        subject: "changed files that may be read in a way that Strata cannot follow",
        help: BY_HAND,
        headline: NOT_COMPARED,
    };

    /// Hosts that may differ in something that the diff does not show.
    pub const OTHER_HOST: Self = Self {
        rank: 24,
        name: "other-host",
        subject: "hosts that may differ in more than is shown",
        help: "compare their two results yourself",
        headline: NOT_COMPARED,
    };

    /// Changed files with lines that no typical host runs.
    pub const UNREACHED: Self = Self {
        rank: 25,
        name: "unreached",
        subject: "changed lines that no sample runs",
        help: BY_HAND,
        headline: [
            "no sample runs some changed lines of {}",
            "no sample runs some changed lines of {}",
        ],
    };

    /// Samples of a large site that were not evaluated.
    pub const SKIPPED: Self = Self {
        rank: 26,
        name: "skipped-samples",
        subject: "to save time, the catalogs of",
        help: "choose some with `--node`",
        headline: NOT_COMPARED,
    };

    /// The hosts that differ from the typical ones, and whose classes are unknown.
    pub const UNTYPICAL: Self = Self {
        rank: 27,
        name: "untypical-hosts",
        subject: "other classes than the typical ones, for",
        help: "give each host its role in `strata-hosts.yaml`, or run `strata fetch hosts`",
        headline: NOT_COMPARED,
    };

    /// Changed keys and code that may act only together with private data that the checkout lacks.
    pub const PRIVATE_DATA: Self = Self {
        rank: 28,
        name: "private-data",
        subject: "what these do with the private data that the checkout lacks",
        help: "check it out, or review them yourself",
        headline: NOT_COMPARED,
    };

    /// Changed Terraform modules that no stack calls.
    pub const UNCALLED_MODULE: Self = Self {
        rank: 31,
        name: "uncalled-module",
        subject: "changed modules that no stack here calls",
        help: "compare one with `--module DIR`, or add it to `strata.toml` as a stack",
        headline: ["no stack is known to call {}", "no stack is known to call {}"],
    };

    /// The hosts whose catalogs pass a limit of Strata on both sides.
    pub const LIMIT: Self = Self {
        rank: 37,
        name: "limit",
        subject: "the catalogs of hosts that pass a limit of Strata",
        help: "`strata catalog --node HOST` names the limit",
        headline: NOT_COMPARED,
    };

    /// Says what was not compared, and how to go on.
    pub(crate) fn note(self, items: &BTreeSet<String>) -> Diagnostic {
        let subject = self.subject;
        let message = match self {
            Self::SKIPPED | Self::UNTYPICAL => format!(
                "not compared: {subject} {}",
                strata_diagnostics::count(items.len(), "sample")
            ),
            _ => format!("not compared: {subject}: {}", listed(items)),
        };
        Diagnostic::info("diff-not-compared", message).hint(self.help)
    }
}

/// Names the first few items and counts the rest, for example "`a`, `b` and 3 more".
pub fn listed(items: &BTreeSet<String>) -> String {
    let more = items.len().saturating_sub(MAX_NAMED);
    let quoted = |item: &String| format!("`{}`", strata_diagnostics::one_line(item));
    let named = items.iter().take(MAX_NAMED).map(quoted).collect::<Vec<_>>().join(", ");
    named + &and_more(more)
}

/// Writes the end of a shortened list, as in " and 3 more". It is empty if nothing is left out.
pub(super) fn and_more(left_out: usize) -> String {
    if left_out == 0 { String::new() } else { format!(" and {left_out} more") }
}

//! [`Gap`]: the kinds of things that may change hosts but that a diff did not compare, and the note for each.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::Diagnostic;

use crate::model::hosts::SET_VARIABLE;

/// The most items that a note names.
const MAX_NAMED: usize = 5;

/// How to get the modules that a tree lacks.
pub const INSTALL: &str = "run `strata fetch modules`, or set `--modulepath`";

/// How to learn more about a change to a module.
pub(super) const IN_A_SITE: &str = "run `strata diff` in a site that uses it";

/// Something that may change hosts, but that a diff did not compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gap {
    /// Changed manifests, functions or Ruby code.
    ///
    /// Without catalogs, each such change is a gap. With catalogs, only these are:
    ///
    /// * code that runs on the hosts, such as facts, providers and the helpers that they load;
    /// * a file that no module serves;
    /// * a function, template or file that no catalog reads, if opaque Ruby, `Deferred`, a level or
    ///   a missing module may read it, or if the Puppetfile may install the repository itself.
    ///
    /// The same holds for [`Self::Template`] and [`Self::File`].
    Code,
    /// Changed templates.
    Template,
    /// Changed files that modules serve.
    File,
    /// Changed lines of the Puppetfile.
    ///
    /// A line is not a gap if its module is fetched for both sides.
    Puppetfile,
    /// Changed files that code reads without Hiera.
    ///
    /// A file is not a gap if the catalogs have followed each read of it.
    Loaded,
    /// Changed keys for which code asks for another merge than their options give.
    ///
    /// This applies only without catalogs.
    Merge,
    /// Modules that the Puppetfile lists and the checkout lacks, which may read or set a changed key.
    Module,
    /// Submodules that are not checked out, or that lack a commit.
    ///
    /// A submodule counts only if it has changed, or may hold data. The files that Terraform's
    /// functions read there are unknown.
    Submodule,
    /// Data that git does not track.
    ///
    /// Between two commits, ignored data counts only if git has none of the site's data. A module
    /// that git neither tracks nor ignores counts too, unless it has a `metadata.json` or is in the
    /// Puppetfile.
    Untracked,
    /// Changed data files that are not maps.
    NoKeys,
    /// Changed files of a level whose function Strata cannot run.
    Level,
    /// Changed files or keys that depend on a variable that no host has, or that a node definition sets.
    ///
    /// An opaque variable counts too.
    Variable,
    /// Changed files of facts, of a node classifier's output, or of `--scope`.
    Facts,
    /// Changed environments that hosts use, but that the working tree lacks.
    Environment,
    /// Hosts whose catalogs compile on neither side.
    Failing,
    /// Directories of data that the checkout lacks, and that a changed hierarchy may read in another way.
    Datadir,
    /// Changed code or keys of a module in its own repository, which other sites may use in any way.
    OtherUses,
    /// Data or modules have moved, and Strata found them through an option or a guess. The server may not.
    ///
    /// This covers changed paths in `strata.toml`, a changed `datadir` or `modulepath` that an
    /// option or a guess replaces, a module that moves within a guessed module path, and files that
    /// may belong to a `datadir` on the server.
    Layout,
    /// Changed files of Terraform's variables that neither side has read.
    VariableFile,
    /// Hosts whose resources or validations depend on an encrypted value.
    Encrypted,
    /// The resources of a CCM manifest, or the files that they may read.
    CcmResources,
    /// Changed files of Hiera that Puppet misreads on some side, because of a byte order mark.
    ByteOrderMark,
    /// Any other changed file that may be an input.
    OtherFile,
    /// Hosts that may differ in something that the diff does not show.
    OtherHost,
    /// Changed files with lines that no typical host runs.
    Unreached,
    /// Samples of a large site that were not evaluated.
    Skipped,
    /// The hosts that differ from the typical ones, and whose classes are unknown.
    Untypical,
    /// Changed keys and code that may act only together with private data that the checkout lacks.
    PrivateData,
    /// Levels of eyaml with other options, such as the path of a key.
    Decryption,
    /// The directories of Terragrunt that a change may reach, and that are no stack.
    Terragrunt,
    /// Changed Terraform modules that no stack calls.
    UncalledModule,
    /// Stacks with a value that fails on both sides.
    FailingStack,
    /// Changed files of a Helm chart that are not the values of an environment.
    Chart,
    /// Values of plain settings that are the same in YAML 1.2, but are written in another way.
    Spelling,
    /// Changed files that may be data, where `hiera.yaml` is invalid on both sides.
    Hierarchy,
    /// Changed files that Atmos or Terramate passes to Terraform.
    Wrapper,
    /// The hosts whose catalogs pass a limit of Strata on both sides.
    Limit,
    /// Changed files of Ansible's plays whose hosts only a run can tell.
    UnplacedPlay,
    /// Changed lists of the roles and collections that Ansible needs.
    Requirements,
    /// A site file that changes which leftovers the hosts of a project remove. Only a host knows its leftovers.
    Leftovers,
}

/// The files, keys or modules of each kind of gap.
pub type Gaps = BTreeMap<Gap, BTreeSet<String>>;

impl Gap {
    /// The name in JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Code => "code",
            Self::Template => "template",
            Self::File => "file",
            Self::Puppetfile => "puppetfile",
            Self::Loaded => "loaded-file",
            Self::Merge => "merged-by-code",
            Self::Module => "missing-module",
            Self::Submodule => "submodule",
            Self::Untracked => "untracked",
            Self::NoKeys => "no-keys",
            Self::Level => "unknown-level",
            Self::Variable => "unknown-variable",
            Self::Facts => "facts",
            Self::Environment => "missing-environment",
            Self::Failing => "failing-host",
            Self::Datadir => "missing-datadir",
            Self::OtherUses => "other-uses",
            Self::Layout => "layout",
            Self::VariableFile => "variable-file",
            Self::Encrypted => "encrypted",
            Self::CcmResources => "ccm-resources",
            Self::ByteOrderMark => "byte-order-mark",
            Self::OtherFile => "other-file",
            Self::OtherHost => "other-host",
            Self::Unreached => "unreached",
            Self::Skipped => "skipped-samples",
            Self::Limit => "limit",
            Self::UnplacedPlay => "unplaced-play",
            Self::Requirements => "requirements",
            Self::Untypical => "untypical-hosts",
            Self::PrivateData => "private-data",
            Self::Decryption => "decryption",
            Self::Terragrunt => "terragrunt",
            Self::UncalledModule => "uncalled-module",
            Self::FailingStack => "failing-stack",
            Self::Chart => "chart",
            Self::Spelling => "spelling",
            Self::Hierarchy => "invalid-hierarchy",
            Self::Wrapper => "wrapper",
            Self::Leftovers => "leftovers",
        }
    }

    /// Says what was not compared, and how to go on.
    pub(crate) fn note(self, items: &BTreeSet<String>) -> Diagnostic {
        let (subject, hint) = self.subject_and_hint();
        let message = match self {
            Self::Skipped | Self::Untypical => format!(
                "not compared: {subject} {}",
                strata_diagnostics::count(items.len(), "sample")
            ),
            _ => format!("not compared: {subject}: {}", listed(items)),
        };
        Diagnostic::info("diff-not-compared", message).hint(hint)
    }

    /// Returns the words after "not compared:" in a note, and its help.
    #[expect(clippy::too_many_lines, reason = "a table")]
    const fn subject_and_hint(self) -> (&'static str, &'static str) {
        const BY_HAND: &str = "review these changes yourself";
        match self {
            Self::Code => ("changed Puppet code", BY_HAND),
            Self::Template => ("changed templates", BY_HAND),
            Self::File => ("changed files of modules", BY_HAND),
            Self::Puppetfile => (
                "changed lines of the Puppetfile",
                "run `strata fetch modules`, with `--revision` for each side",
            ),
            Self::Loaded => ("changed files that code reads without Hiera", BY_HAND),
            Self::Merge => (
                "changed keys as Puppet code merges them",
                "to compare them, set the same merge in `lookup_options`",
            ),
            Self::Module => ("the data and options of modules that are not installed", INSTALL),
            Self::Submodule => (
                "submodules that are not checked out, or lack a commit",
                "run `git submodule update --init`, and `git fetch --unshallow` in a shallow one",
            ),
            Self::Untracked => (
                "files that git ignores or does not track",
                "add them, or run `strata diff` in the repository that has them",
            ),
            Self::NoKeys => (
                "changed data files without keys",
                "unlock them if they are encrypted; otherwise `strata lint` shows the error",
            ),
            Self::Level => ("changes to levels whose function Strata cannot run", BY_HAND),
            Self::Variable => {
                ("changes that depend on a variable that the facts do not decide", SET_VARIABLE)
            }
            Self::Facts => (
                "changed facts or classifications",
                "both sides have those of the working tree; `--between` compares two hosts",
            ),
            Self::Environment => (
                "the hosts of environments that are not in the working tree",
                "if an environment is removed, move its hosts to another one first",
            ),
            Self::Datadir => (
                "what the changed hierarchy does with the data that is not in the checkout",
                "check it out, or correct `datadir`",
            ),
            Self::OtherUses => (
                "what the module does with other parameters, or through its other classes",
                IN_A_SITE,
            ),
            Self::Layout => (
                "changed places of data or modules",
                "check that the server finds them; Strata has used options or a guess instead",
            ),
            Self::VariableFile => (
                "changed files of variables",
                "name one with `-var-file=FILE`, or add it to a stack in `strata.toml`",
            ),
            Self::Encrypted => (
                "the resources or validations that depend on an encrypted value, for hosts",
                "compile both sides with the key, and run `strata bundle diff`",
            ),
            Self::CcmResources => (
                "the resources of a CCM manifest, and the files that they may read",
                "`strata plan` shows what they do on a host",
            ),
            Self::OtherFile => {
                ("changed files that may be read in a way that Strata cannot follow", BY_HAND)
            }
            Self::OtherHost => (
                "hosts that may differ in more than is shown",
                "compare their two results yourself",
            ),
            Self::ByteOrderMark => (
                "files with a byte order mark, which makes Terraform fail, and Puppet fail or lose their keys",
                "save them as UTF-8 without one; hosts then get the keys that were lost",
            ),
            Self::PrivateData => (
                "what these do with the private data that the checkout lacks",
                "check it out, or review them yourself",
            ),
            Self::Decryption => (
                "changed options for the decryption of levels",
                "check that the server has their keys, and that those fit the values",
            ),
            Self::Terragrunt => (
                "files of Terragrunt that are in JSON, or that no stack here uses",
                "plan it with Terragrunt",
            ),
            Self::UncalledModule => (
                "changed modules that no stack here calls",
                "compare one with `--module DIR`, or add it to `strata.toml` as a stack",
            ),
            Self::FailingStack => (
                "the values that fail on both sides, in",
                "`strata diff --module DIR` with their files shows why",
            ),
            Self::Chart => (
                "changed files of charts, which Strata does not render",
                "compare the output of `helm template`, or list a file of values in `strata.toml`",
            ),
            Self::Spelling => (
                "values whose new spelling some programs may read differently",
                "put strings in quotes; `strata lint` says more",
            ),
            Self::Hierarchy => (
                "changed files that may be data, because `hiera.yaml` is invalid on both sides",
                "`strata lint` shows the error",
            ),
            Self::Wrapper => ("changed files of Atmos or Terramate", "plan them with that tool"),
            Self::Unreached => ("changed lines that no sample runs", BY_HAND),
            Self::Limit => (
                "the catalogs of hosts that pass a limit of Strata",
                "`strata catalog --node HOST` names the limit",
            ),
            Self::UnplacedPlay => {
                ("changed files of plays whose hosts only a run can tell", BY_HAND)
            }
            Self::Requirements => (
                "changed requirements of Ansible",
                "review the new versions of their roles and collections",
            ),
            Self::Leftovers => (
                "the leftovers that hosts remove, which depend on",
                "only a host knows its leftovers; `strata deploy --plan` lists them",
            ),
            Self::Skipped => ("to save time, the catalogs of", "choose some with `--node`"),
            Self::Untypical => (
                "other classes than the typical ones, for",
                "give each host its role in `strata-hosts.yaml`, or run `strata fetch hosts`",
            ),
            Self::Failing => (
                "the catalogs of hosts that fail on both sides",
                "`strata catalog --node HOST` shows why",
            ),
        }
    }
}

/// Names the first few items and counts the rest, for example "`a`, `b` and 3 more".
pub fn listed(items: &BTreeSet<String>) -> String {
    let more = items.len().saturating_sub(MAX_NAMED);
    let quoted = |item: &String| format!("`{}`", strata_diagnostics::one_line(item));
    let named = items.iter().take(MAX_NAMED).map(quoted).collect::<Vec<_>>().join(", ");
    if more == 0 { named } else { format!("{named} and {more} more") }
}

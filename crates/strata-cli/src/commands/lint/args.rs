//! The arguments of `strata lint`.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Severity};
use strata_repository::lint::LintOptions;
use strata_repository::settings::rule_named;
use strata_site::lint::Rule;

use super::output::Format;
use crate::commands::completions::candidates;
use crate::fleet::FleetOptions;
use crate::global::Global;

/// Check the data against the code and the hosts
///
/// Run it in a control repository or a project. It needs neither Puppet nor a private key.
///
/// To silence a finding, write `# strata: allow(RULE)` at the end of its line or above it.
/// `strata explain RULE` describes a rule.
#[derive(clap::Args, Debug)]
#[command(after_long_help = rules())]
#[expect(clippy::struct_excessive_bools, reason = "they are switches")]
pub(crate) struct Args {
    /// Show only findings in these files and directories; the whole site is still read
    #[arg(value_name = "PATH")]
    pub(crate) paths: Vec<PathBuf>,
    /// Check only these rules, even if the site file ignores them; repeatable
    #[arg(long, value_name = "RULE", value_delimiter = ',', value_parser = rule_named, add = candidates::rules())]
    pub(super) select: Vec<Rule>,
    /// Skip these rules; repeatable
    #[arg(long, value_name = "RULE", value_delimiter = ',', value_parser = rule_named, add = candidates::rules())]
    pub(super) ignore: Vec<Rule>,
    /// Show only findings that are new since this git revision
    #[arg(long, value_name = "REVISION")]
    pub(super) since: Option<String>,
    /// Check the staged files instead of the working tree, as a Git hook should
    #[arg(long, visible_alias = "cached", conflicts_with_all = ["fix", "diff"])]
    pub(super) staged: bool,
    /// Also evaluate every host, to find those that fail and the keys that none reads
    #[arg(long, conflicts_with_all = ["fix", "diff"])]
    catalogs: bool,
    /// Instead, show what each host would lose or fail on after an upgrade from Puppet 7
    #[arg(long, value_name = "RELEASE", value_parser = ["puppet8", "openvox8"], conflicts_with_all = ["fix", "diff", "catalogs"])]
    upgrade: Option<String>,
    /// Fix what is safe to fix: remove unused, redundant and duplicate keys, and rename misspelled parameters
    ///
    /// Outside a Hiera tree, it removes only redundant keys, and only if the files are listed and not guessed. For Terraform, add `--select redundant`.
    #[arg(long, conflicts_with_all = ["fact", "like"])]
    pub(super) fix: bool,
    /// Write nothing; show what `--fix` would change, without the values
    #[arg(long, conflicts_with_all = ["format", "fact", "like"])]
    pub(super) diff: bool,
    /// The findings that give status 4; with `--strict`, all do
    #[arg(long, value_enum, value_name = "KIND", default_value_t = FailOn::Warnings)]
    fail_on: FailOn,
    /// The format of the findings
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(super) format: Format,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum FailOn {
    /// Errors and warnings
    Warnings,
    /// Only errors
    Errors,
}

impl Args {
    pub(super) fn plain(&self) -> LintOptions {
        let mut options = LintOptions::default();
        options.paths.clone_from(&self.paths);
        options.select.clone_from(&self.select);
        options.ignore.clone_from(&self.ignore);
        options.since.clone_from(&self.since);
        (options.staged, options.fix, options.diff) = (self.staged, self.fix, self.diff);
        options.excuses_older = matches!(self.fail_on, FailOn::Errors);
        options.catalogs = self.catalogs;
        options.upgrade = self.upgrade.is_some();
        options
    }

    pub(super) fn fails_on(&self, finding: &Diagnostic, global: Global) -> bool {
        match self.fail_on {
            _ if global.strict => true,
            FailOn::Warnings => finding.severity != Severity::Note,
            FailOn::Errors => finding.severity == Severity::Error,
        }
    }
}

fn rules() -> String {
    let line = |rule: &Rule| format!("  {:<19}{}", rule.name(), rule.summary());
    format!("Rules:\n{}", Rule::ALL.iter().map(line).collect::<Vec<_>>().join("\n"))
}

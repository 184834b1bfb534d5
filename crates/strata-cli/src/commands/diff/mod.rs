//! `strata diff`: what a change does, and to which hosts.

mod stacks;
mod terraform;

use std::mem::ManuallyDrop;
use std::path::PathBuf;

use globset::{Glob, GlobMatcher};
use strata_diagnostics::Diagnostic;
use strata_site::AnyFleet;
use strata_site::search::similar_key;
use strata_workspace::{Comparison, Settings};

use crate::changes::{Changes, FormatOptions, Sides};
use crate::commands::completions::candidates;
use crate::evaluation::ModuleOptions;
use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::output::brief::count;
use crate::report::{Failure, Report, Status, one_line};

/// Show what a change does, and to which hosts
///
/// Compares the keys of every host, and the resources that the code makes of them. By default, the
/// last commit is compared with the working tree. The facts are those of the working tree, unless a
/// layered project calls `hosts`. It needs no private key, and shows no secret.
///
/// In a Terraform repository, it compares the variables, outputs and the arguments of all resources of each
/// stack. That needs no credentials and no state.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// One git revision to compare with the working tree, two revisions, `A..B` or `A...B`
    #[arg(value_name = "REVISION", num_args = 0..=2)]
    revisions: Vec<String>,
    /// Compare two hosts, environments, stacks or `.tfvars` files
    #[arg(long, num_args = 2, value_names = ["A", "B"], conflicts_with = "revisions",
        action = clap::ArgAction::Set)]
    between: Vec<String>,
    /// Compare with the staged files instead of the working tree
    #[arg(long, visible_alias = "cached", conflicts_with = "between")]
    staged: bool,
    /// Compare only the keys, each merged by its own options, and evaluate no code
    #[arg(long)]
    data_only: bool,
    /// Compare only the root keys that match, for example `'profile::web::*'`; repeatable; implies `--data-only`
    #[arg(long, value_name = "GLOB", value_parser = glob, add = candidates::keys())]
    key: Vec<GlobMatcher>,
    /// The results that give status 4
    #[arg(long, value_enum, value_name = "KIND", default_value_t = FailOn::Changes)]
    fail_on: FailOn,
    #[command(flatten)]
    format: FormatOptions,
    #[command(flatten)]
    fleet: FleetOptions,
    /// Compare the module in this directory [default: the working directory, unless there is a site]
    #[arg(long, value_name = "DIR", help_heading = "Terraform")]
    module: Option<PathBuf>,
    /// Print only the stacks that change or may, with the options for `tofu plan`
    #[arg(long, conflicts_with_all = ["between", "module", "var_file", "set", "key", "stat", "limit", "fail_on"], help_heading = "Terraform")]
    to_plan: bool,
    #[command(flatten)]
    module_options: ModuleOptions,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum FailOn {
    /// Any difference
    Changes,
    /// Only an error that a host did not have; any other result gives 0
    Errors,
}

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    args.format.check()?;
    if terraform::is_asked_for(args) && !args.to_plan {
        return terraform::run(args, site, global, report);
    }
    if args.to_plan {
        return stacks::list(args, site, global, report);
    }
    // With the wrong options for stacks, the user of one module gets the hint for that.
    let opened = match &args.between[..] {
        [] => args.fleet.open(site),
        names => args.fleet.open_for(names, site),
    };
    let workspace = match opened {
        Err(_) if terraform::is_here() => return terraform::run(args, site, global, report),
        opened => opened?,
    };
    if terraform::is_meant(args, workspace) {
        return terraform::run(args, site, global, report);
    }
    if workspace.has_stacks() {
        return stacks::run(args, workspace, global, report);
    }
    let is_wanted = |key: &str| args.wants(key);
    let compare = || {
        let is_data_only = args.data_only || !args.key.is_empty();
        let keys = is_data_only.then_some(&is_wanted as &dyn Fn(&str) -> bool);
        let mut comparison = match &args.between[..] {
            [a, b] => workspace.diff_between([a, b], keys),
            _ => workspace.diff_revisions(&args.revisions, args.staged, keys),
        }?;
        if args.format.publishes_values() {
            comparison.prepare_for_publishing(site);
        }
        Ok(comparison)
    };
    let comparison = match report.with_progress(workspace, "comparing", compare) {
        // Freeing a large site takes time, and the program is about to end.
        Ok(comparison) => ManuallyDrop::new(comparison),
        Err(errors) => {
            report.show_warnings(workspace);
            return Ok(report.errors(&errors, workspace.sources()));
        }
    };
    let Comparison { diff, fleets, pair, .. } = &*comparison;
    if global.verbose {
        report.list_sorted(
            fleets.iter().flat_map(|it| fleet::sources_of(&**it)).chain([&**workspace.sources()]),
        );
    }
    let pair = pair.as_ref().map(|names| names.each_ref().map(String::as_str));
    let names = pair.map_or_else(|| fleets[1].names(), |[_, new]| vec![new]);
    let notes = args.notes(&comparison);
    let sides = if pair.is_some() { Sides::Hosts } else { Sides::Sites };
    let warnings = workspace.take_warnings();
    let changes = Changes { diff, names: &names, pair, sides, notes, warnings };
    match workspace.stacks_beside().filter(|_| args.between.is_empty()) {
        Some(other) if args.key.is_empty() => {
            stacks::run_beside(args, &other, &changes, global, report)
        }
        Some(_) => {
            fleet::note_stacks(report);
            args.print(&changes, global, report)
        }
        None => args.print(&changes, global, report),
    }
}

impl Args {
    fn print(
        &self,
        changes: &Changes<'_>,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        let status = changes.print(self.format, global, report)?;
        Ok(self.status(status, changes.diff.has_new_errors()))
    }

    const fn status(&self, of_changes: Status, has_new_errors: bool) -> Status {
        match self.fail_on {
            FailOn::Changes => of_changes,
            FailOn::Errors if has_new_errors => Status::Found,
            FailOn::Errors => Status::Success,
        }
    }

    fn wants(&self, key: &str) -> bool {
        self.key.is_empty() || self.key.iter().any(|it| it.is_match(key))
    }

    /// Lists the reasons why the diff may show less than the user expects.
    fn notes(&self, comparison: &Comparison<dyn AnyFleet>) -> Vec<Diagnostic> {
        let Comparison { diff, fleets: [old, new], .. } = comparison;
        let keys = &old.keys() | &new.keys();
        let unused = self.key.iter().filter(|glob| !keys.iter().any(|key| glob.is_match(key)));
        let mut notes: Vec<_> =
            unused.map(|glob| no_key(glob.glob().glob(), keys.iter().copied())).collect();
        if !diff.unknown.is_empty() {
            let message = format!("cannot compare {}", count(diff.unknown.len(), "key"));
            notes.push(fleet::unknown(message, &[&**old, &**new]));
        }
        notes
    }
}

fn glob(text: &str) -> Result<GlobMatcher, String> {
    Glob::new(text).map(|glob| glob.compile_matcher()).map_err(|error| error.kind().to_string())
}

fn no_key<'k>(glob: &str, keys: impl Iterator<Item = &'k str> + Clone) -> Diagnostic {
    let hint = similar_key(glob, keys).map_or_else(
        || "write a whole root key, with `*` for any characters".to_owned(),
        |close| format!("did you mean `{}`?", one_line(close)),
    );
    Diagnostic::warning("diff-no-key", format!("no key matches `{glob}`")).hint(hint)
}

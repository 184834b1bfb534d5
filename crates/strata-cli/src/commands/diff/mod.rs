//! `strata diff`: what a change does, and to which hosts.

mod keys;
mod module;
mod playbooks;
mod to_plan;

use std::mem::ManuallyDrop;
use std::path::PathBuf;

use globset::GlobMatcher;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_site::diff::{DiffPaths, Gap, Progress};
use strata_value::written_path::WrittenPath;
use strata_workspace::{DiffRequest, Settings, SiteDiff, Workspace};

use crate::changes::{self, FormatOptions};
use crate::commands::completions::candidates;
use crate::evaluation::ModuleOptions;
use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::output::brief::count;
use crate::report::{Failure, Report, Status};
use keys::KeyFilter;

/// Show what a change does, and to which hosts
///
/// Compares the keys of every host, and the resources that the code makes of them. By default, the
/// last commit is compared with the working tree. The facts are those of the working tree, unless a
/// layered project calls `hosts`. It needs no private key, and hides secrets.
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
    #[arg(long, value_name = "GLOB", value_parser = keys::glob, add = candidates::keys())]
    key: Vec<GlobMatcher>,
    /// Compare only the value at this path, for example `web.image.tag`; repeatable; implies `--data-only`
    #[arg(long, value_name = "PATH", value_parser = WrittenPath::to_one_value, conflicts_with = "key", add = candidates::paths())]
    path: Vec<WrittenPath>,
    /// The results that give status 4
    #[arg(long, value_enum, value_name = "KIND", default_value_t = FailOn::Changes)]
    fail_on: FailOn,
    #[command(flatten)]
    format: FormatOptions,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
    /// Compare the module in this directory [default: the working directory, unless there is a site]
    #[arg(long, value_name = "DIR", help_heading = "Terraform")]
    pub(crate) module: Option<PathBuf>,
    /// Print only the commands that plan the changed stacks, or that check the changed hosts of Ansible
    #[arg(long, conflicts_with_all = ["between", "module", "var_file", "set", "key", "path", "stat", "limit", "reveal", "fail_on"], help_heading = "Terraform")]
    to_plan: bool,
    #[command(flatten)]
    module_options: ModuleOptions,
}

#[derive(Clone, Copy, Debug, clap::ValueEnum)]
enum FailOn {
    /// Any difference
    Changes,
    /// Only an error that a host did not have; changes give 0
    Errors,
}

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    args.format.check()?;
    if args.to_plan {
        return to_plan::list(args, site, global, report);
    }
    // Freeing a large site takes time, and the program is about to end.
    let sites = Box::leak(Box::new(module::sites(args, site)?));
    if args.format.reveal {
        sites.selected.iter_mut().for_each(Workspace::stop_guessing_secrets);
    }
    let mut results = ManuallyDrop::new(Vec::new());
    let mut failures = Vec::new();
    let mut compared = Vec::new();
    let keys = KeyFilter::new(&args.key, &args.path);
    let mut lacking_keys = Vec::new();
    for (at, site) in sites.selected.iter().enumerate() {
        let progress = Progress::default();
        let mut request = args.request();
        request.progress = Some(&progress);
        // The option is for the other sites, and stacks would refuse it.
        request.is_data_only &= at == 0 || !site.about().has_plans;
        match report.while_comparing(site, &progress, || args.review(site, request, &keys)) {
            Ok((result, false)) => lacking_keys.push(result),
            Ok((mut result, true)) => {
                if global.verbose {
                    let of_sides = result.fleets.iter().flat_map(|it| it.source_maps());
                    report.list_sorted(of_sides.chain([&**site.sources()]));
                }
                result.notes.extend(unknown_keys(&result));
                result.notes.extend(keys.widened_in(&result));
                results.push(result);
                compared.push(site);
            }
            Err(errors) if at == 0 && site.label().is_none() => {
                return Ok(report.errors(&errors, site.sources()));
            }
            Err(errors) => failures.push((site, errors)),
        }
    }
    let diffs = results.iter_mut().chain(&mut lacking_keys).map(|result| &mut result.diff);
    sites.join_accounts(diffs, &args.request());

    let mut status = Status::Success;
    for (site, errors) in failures {
        if !results.first().is_some_and(|it| site.is_untouched_in(&it.diff)) {
            status = status.joined(report.errors(&errors, site.sources()));
        }
    }
    if status == Status::Success {
        keys.require_matches(&results.iter().chain(&lacking_keys).collect::<Vec<_>>())?;
    }
    let of_changes = changes::print_sites(
        &compared,
        &results,
        !args.between.is_empty(),
        args.format,
        global,
        report,
    )?;
    Ok(status.joined(match args.fail_on {
        FailOn::Changes => of_changes,
        FailOn::Errors if results.iter().any(|it| it.diff.has_new_errors()) => Status::Found,
        FailOn::Errors if results.iter().any(|site| site.diff.gaps.contains_key(&Gap::Limit)) => {
            Status::Operational
        }
        FailOn::Errors => Status::Success,
    }))
}

impl Args {
    fn request(&self) -> DiffRequest<'_> {
        let mut request = DiffRequest::new(self.format.audience());
        request.revisions = &self.revisions;
        request.is_staged = self.staged;
        request.is_data_only = self.data_only;
        request.is_gate = matches!(self.fail_on, FailOn::Errors);
        request.paths = DiffPaths::new(&self.path);
        if let [old, new] = &self.between[..] {
            request.between = Some([old, new]);
        }
        request
    }

    /// Compares one site, and says whether it has one of the keys. It adds those that it has to `all_keys`.
    fn review(
        &self,
        site: &Workspace,
        request: DiffRequest<'_>,
        all_keys: &KeyFilter<'_>,
    ) -> Result<(SiteDiff, bool), Diagnostics> {
        let keys = KeyFilter::new(&self.key, &self.path);
        let result = keys.review(request, site)?;
        // A key that only unselected hosts have is not misspelled, so one job can guard it for each environment.
        if keys.has_unmatched()
            && let Some(options) = self.fleet.without_selection()
        {
            let all = options.sites(site.settings()).into_iter().flat_map(|it| &it.selected);
            if let Some(whole) = all.into_iter().find(|it| it.about().name == site.about().name) {
                // An error concerns hosts that the user has not asked about. The key then counts as missing.
                let _ = keys.review(request, whole);
            }
        }
        Ok((result, all_keys.add_matches_of(&keys)))
    }
}

/// Says why the diff shows less than the user expects, if a key cannot be compared.
fn unknown_keys(SiteDiff { diff, fleets, .. }: &SiteDiff) -> Option<Diagnostic> {
    let [old, new] = &fleets[..] else { return None };
    if diff.unknown.is_empty() {
        return None;
    }
    let message = format!("cannot compare {}", count(diff.unknown.len(), "key"));
    Some(fleet::unknown(message, &[&**old, &**new]))
}

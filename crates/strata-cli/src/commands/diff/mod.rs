//! `strata diff`: what a change does, and to which hosts.

mod keys;
mod module;
mod to_plan;

use std::mem::ManuallyDrop;
use std::path::PathBuf;
use std::sync::Arc;

use globset::GlobMatcher;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_workspace::{DiffRequest, Settings, SiteDiff};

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
    if args.to_plan {
        return to_plan::list(args, site, global, report);
    }
    let mut status = Status::Success;
    // Freeing a large site takes time, and the program is about to end.
    let mut results = ManuallyDrop::new(Vec::new());
    let keys = KeyFilter::new(&args.key);
    let mut format = args.format;
    for Compared { result, sources, is_in_root_module } in args.compare(&keys, site, report)? {
        match result {
            Ok(mut result) => {
                if global.verbose {
                    let of_sides = result.fleets.iter().flat_map(|it| fleet::sources_of(&**it));
                    report.list_sorted(of_sides.chain([&*sources]));
                }
                keys.require_matches(&result)?;
                result.notes.extend(unknown_keys(&result));
                format.repeats_resources |= is_in_root_module;
                results.push(result);
            }
            // In JSON, the other sites are fields of the first.
            Err(errors) if results.is_empty() => return Ok(report.errors(&errors, &sources)),
            Err(errors) => status = status.joined(report.errors(&errors, &sources)),
        }
    }
    let of_changes =
        changes::print_sites(&results, !args.between.is_empty(), format, global, report)?;
    Ok(status.joined(match args.fail_on {
        FailOn::Changes => of_changes,
        FailOn::Errors if results.iter().any(|it| it.diff.has_new_errors()) => Status::Found,
        FailOn::Errors => Status::Success,
    }))
}

/// The diff of one site.
struct Compared {
    result: Result<SiteDiff, Diagnostics>,
    /// The files that its errors refer to.
    sources: Arc<SourceMap>,
    /// See [`module::is_around_user`].
    is_in_root_module: bool,
}

impl Args {
    fn compare(
        &self,
        keys: &KeyFilter<'_>,
        settings: &Settings,
        report: &Report,
    ) -> Result<Vec<Compared>, Diagnostics> {
        let is_wanted = |key: &str| keys.selects(key);
        let awaits_key = || keys.has_unmatched();
        let mut request = DiffRequest::new(self.format.audience());
        request.revisions = &self.revisions;
        request.is_staged = self.staged;
        request.is_data_only = self.data_only;
        if !self.key.is_empty() {
            request.keys = Some(&is_wanted);
            request.awaits_key = Some(&awaits_key);
        }
        let sites = if let [old, new] = &self.between[..] {
            request.between = Some([old, new]);
            self.fleet.site_of(&self.between, settings).map(|it| &*vec![it].leak())
        } else {
            self.fleet.sites(settings)
        };

        if module::is_meant(self, sites.as_ref().ok().map(|it| &it[0])) {
            let sources = Arc::default();
            let result = module::open(self, &sources).and_then(|it| it.review(&request, settings));
            return Ok(vec![Compared { result, sources, is_in_root_module: false }]);
        }
        let sites = if self.key.is_empty() { sites? } else { fleet::only_first(sites?, report) };
        let mut all = Vec::new();
        for site in sites {
            let result = report.while_asking(site, "comparing", || site.review(&request));
            if let Ok(result) = &result {
                self.search_other_hosts(keys, result, &request, settings);
            }
            let is_in_root_module = all.is_empty() && module::is_around_user(site);
            all.push(Compared { result, sources: Arc::clone(site.sources()), is_in_root_module });
            // Stacks would refuse it.
            request.is_data_only = false;
        }
        Ok(all)
    }

    /// A key that only unselected hosts have is not misspelled, so one job can guard it for each environment.
    fn search_other_hosts(
        &self,
        keys: &KeyFilter<'_>,
        result: &SiteDiff,
        request: &DiffRequest<'_>,
        settings: &Settings,
    ) {
        keys.note_keys_of(result);
        if !keys.has_unmatched() {
            return;
        }
        // An error here concerns hosts that the user has not asked about. The key then counts as missing.
        let Some(Ok(sites)) = self.fleet.without_selection().map(|all| all.sites(settings)) else {
            return;
        };
        let whole = sites.iter().find(|site| site.kind_name() == result.kind);
        if let Some(Ok(of_all)) = whole.map(|site| site.review(request)) {
            keys.note_keys_of(&of_all);
        }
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

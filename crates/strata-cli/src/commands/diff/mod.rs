//! `strata diff`: what a change does, and to which hosts.

mod keys;
mod module;
mod to_plan;

use std::mem::ManuallyDrop;
use std::path::PathBuf;
use std::sync::Arc;

use globset::GlobMatcher;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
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
    let mut format = args.format;
    for Compared { result, sources, is_in_root_module } in args.compare(site, report)? {
        match result {
            Ok(mut result) => {
                if global.verbose {
                    let of_sides = result.fleets.iter().flat_map(|it| fleet::sources_of(&**it));
                    report.list_sorted(of_sides.chain([&*sources]));
                }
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

impl Compared {
    fn of_site(result: Result<SiteDiff, Diagnostics>, site: &Workspace, is_first: bool) -> Self {
        let is_in_root_module = is_first && module::is_around_user(site);
        Self { result, sources: Arc::clone(site.sources()), is_in_root_module }
    }
}

impl Args {
    fn compare(&self, settings: &Settings, report: &Report) -> Result<Vec<Compared>, Diagnostics> {
        let mut request = DiffRequest::new(self.format.audience());
        request.revisions = &self.revisions;
        request.is_staged = self.staged;
        request.is_data_only = self.data_only;
        let sites = if let [old, new] = &self.between[..] {
            request.between = Some([old, new]);
            self.fleet.site_of(&self.between, settings).map(|it| &*vec![it].leak())
        } else {
            self.fleet.sites(settings)
        };

        if module::is_meant(self, sites.as_ref().ok().map(|it| &it[0])) {
            let sources = Arc::default();
            let keys = KeyFilter::new(&self.key);
            let result = module::open(self, &sources)
                .and_then(|stack| keys.review(request, |request| stack.review(request, settings)))
                .and_then(|result| keys.require_matches(result));
            return Ok(vec![Compared { result, sources, is_in_root_module: false }]);
        }
        if !self.key.is_empty() {
            return Ok(vec![self.compare_keys(sites?, request, report)]);
        }
        let mut all = Vec::new();
        for site in sites? {
            let result = report.while_asking(site, "comparing", || site.review(&request));
            all.push(Compared::of_site(result, site, all.is_empty()));
            // Stacks would refuse it.
            request.is_data_only = false;
        }
        Ok(all)
    }

    /// Compares the first site that has all the keys. If none does, the errors are those of the first site.
    fn compare_keys(
        &self,
        sites: &[Workspace],
        mut request: DiffRequest<'_>,
        report: &Report,
    ) -> Compared {
        let mut refusal = None;
        for (at, site) in sites.iter().enumerate() {
            let keys = KeyFilter::new(&self.key);
            let review = || keys.review(request, |request| site.review(request));
            let result = match report.while_asking(site, "comparing", review) {
                Ok(result) => result,
                Err(errors) => return Compared::of_site(Err(errors), site, at == 0),
            };
            if keys.has_unmatched() {
                self.search_other_hosts(&keys, site, request);
            }
            match keys.require_matches(result) {
                Ok(result) => {
                    fleet::only_first(&sites[at..], report);
                    return Compared::of_site(Ok(result), site, at == 0);
                }
                Err(errors) => refusal = refusal.or(Some(errors)),
            }
            // Stacks would refuse it.
            request.is_data_only = false;
        }
        Compared::of_site(Err(refusal.unwrap_or_default()), &sites[0], true)
    }

    /// A key that only unselected hosts have is not misspelled, so one job can guard it for each environment.
    ///
    /// An error here concerns hosts that the user has not asked about. The key then counts as missing.
    fn search_other_hosts(&self, keys: &KeyFilter<'_>, site: &Workspace, request: DiffRequest<'_>) {
        let Some(options) = self.fleet.without_selection() else { return };
        let sites = options.sites(site.settings()).unwrap_or_default();
        if let Some(whole) = sites.iter().find(|it| it.kind_name() == site.kind_name()) {
            let _ = keys.review(request, |request| whole.review(request));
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

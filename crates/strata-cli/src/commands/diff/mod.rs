//! `strata diff`: what a change does, and to which hosts.

mod sites;
mod to_plan;

use std::mem::ManuallyDrop;
use std::path::PathBuf;

use globset::{Glob, GlobMatcher};
use strata_diagnostics::Diagnostic;
use strata_files::OldAndNew;
use strata_hiera::UnknownLevel;
use strata_repository::{DiffRequest, Settings, SiteDiff};
use strata_site::diff::DiffPaths;
use strata_value::written_path::WrittenPath;
use strata_workspace::diff::Keys;

use crate::changes::{self, FormatOptions};
use crate::commands::completions::candidates;
use crate::evaluation::ModuleOptions;
use crate::fleet::FleetOptions;
use crate::output::brief::count;
use crate::report::{Failure, Report, Status};

/// Show what a change does, and to which hosts
///
/// Compares the keys of every host, and the resources that the code makes of them. By default, the
/// last commit is compared with the working tree. Each revision has its own hosts, if their facts
/// are in git. It needs no private key, and hides secrets.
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

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    args.format.check()?;
    if args.to_plan {
        return to_plan::list(args, site, report);
    }
    // Freeing a large site takes time, and the program is about to end.
    let sites = Box::leak(Box::new(sites::find(args, site)?));
    for site in &mut sites.selected {
        site.settings.reveals_suspected_secrets = args.format.reveal;
    }
    let keys = Keys { globs: &args.key, paths: &args.path };
    let mut review =
        ManuallyDrop::new(sites.diff(args.request(), keys, &|site, progress, compare| {
            report.while_comparing(site, progress, compare);
        }));

    for (site, result) in &mut review.diffs {
        result.notes.extend(unknown_keys(result));
        if report.global.verbose {
            let of_sides = result.fleets.iter().flatten().flat_map(|fleet| fleet.source_maps());
            report.list_sorted(of_sides.chain([&**site.sources()]));
        }
    }
    let mut status = Status::Success;
    for (site, errors) in &review.failures {
        status = status.joined(report.errors(errors, site.sources()));
    }
    if !review.unmatched_keys.is_empty() {
        return Err(review.unmatched_keys.clone().into());
    }
    let of_changes =
        changes::print_sites(&review.diffs, !args.between.is_empty(), args.format, report)?;
    Ok(status.joined(match args.fail_on {
        FailOn::Changes => of_changes,
        FailOn::Errors => changes::status_of(review.verdict_of_gate()),
    }))
}

fn glob(text: &str) -> Result<GlobMatcher, String> {
    Glob::new(text).map(|glob| glob.compile_matcher()).map_err(|error| error.kind().to_string())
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
            request.between = Some(OldAndNew { old, new });
        }
        request
    }
}

/// Says why the diff shows less than the user expects, if a key cannot be compared.
fn unknown_keys(SiteDiff { diff, fleets, .. }: &SiteDiff) -> Option<Diagnostic> {
    let OldAndNew { old, new } = fleets.as_ref()?;
    if diff.unknown.is_empty() {
        return None;
    }
    let message = format!("cannot compare {}", count(diff.unknown.len(), "key"));
    if diff.has_catalogs {
        // The catalogs have run such levels. To treat one as empty would hide what they show.
        return Some(
            Diagnostic::info(UnknownLevel::CODE, message)
                .hint("look one up for a host with `strata lookup`"),
        );
    }
    Some(strata_site::fleet::note_of_unknown(message, &[&**old, &**new]))
}

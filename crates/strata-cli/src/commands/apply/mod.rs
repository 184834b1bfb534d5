//! `strata plan` and `strata apply`.

mod print;
mod source;

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::time::Duration;

use clap::ValueEnum;
use strata_apply::{Diffs, Mode, Options, Outcome, Resources, Run};
use strata_diagnostics::SourceMap;

use crate::global::Global;
use crate::interrupt;
use crate::report::{Failure, Report, Status};

use print::{Format, Printer};

/// Show what `strata apply` would change on this host
///
/// Each resource is checked against the host as the earlier ones will leave it. The signs are
/// `+` create, `~` change, `-` remove, `!` refresh, `?` unknown until the run, and `x` will fail.
///
/// Exits with status 0 if there is nothing to do, 4 if there may be, and 1 if a resource will fail.
#[derive(clap::Args, Debug)]
#[command(
    after_help = "Examples:\n  strata plan web1.bundle\n  strata plan manifest.yaml --only 'file#/etc/*'"
)]
pub(crate) struct PlanArgs {
    /// Limit the run to these resources and their dependencies; `*` and `?` are wildcards
    #[arg(long, value_name = "ID")]
    only: Vec<String>,
    /// Work on an image or chroot. Services are enabled and disabled, but not started or stopped
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    /// Which diffs to show; never those of sensitive content [default: public in a plan, otherwise none]
    #[arg(long, value_enum, value_name = "FILES", num_args = 0..=1, default_missing_value = "public")]
    diff: Option<Diff>,
    /// Do not run `onlyif` and `unless` in a plan
    #[arg(long)]
    no_guards: bool,
    #[command(flatten)]
    source: source::Args,
}

/// Bring this host to the state that a bundle or a Choria CCM manifest describes
///
/// Everything is validated before the first change. If a resource fails, its dependents are skipped
/// and the rest continue. A refresh that does not happen is made by the next run.
///
/// Exits with status 1 if a resource failed or another run holds the lock.
#[derive(clap::Args, Debug)]
#[command(
    after_help = "Examples:\n  strata apply web1.bundle\n  ssh web1 sudo strata apply - < web1.bundle"
)]
pub(crate) struct ApplyArgs {
    /// Change nothing; the same as `strata plan`
    #[arg(long)]
    noop: bool,
    /// Only run the health checks
    #[arg(long, conflicts_with = "noop")]
    monitor_only: bool,
    /// Wait this long for another run to finish
    #[arg(long, value_name = "SECONDS", default_value_t = 0)]
    wait: u32,
    #[command(flatten)]
    plan: PlanArgs,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Diff {
    /// Files that every user of the host can read
    Public,
    /// All files
    All,
    /// No diffs
    None,
}

/// Parses the command line again if `--diff` took the source for its optional value.
pub(crate) fn retry_bare_diff(
    command: &mut clap::Command,
    words: &[OsString],
    error: clap::Error,
) -> Result<clap::ArgMatches, clap::Error> {
    if error.kind() != clap::error::ErrorKind::InvalidValue {
        return Err(error);
    }
    let words = words
        .iter()
        .map(|word| if word == "--diff" { "--diff=public".into() } else { word.clone() });
    command.try_get_matches_from_mut(words).or(Err(error))
}

pub(crate) fn plan(args: &PlanArgs, global: Global, report: &Report) -> Result<Status, Failure> {
    args.run(Options::new(Mode::Plan), global, report)
}

pub(crate) fn apply(args: &ApplyArgs, global: Global, report: &Report) -> Result<Status, Failure> {
    let mut options = Options::new(match (args.noop, args.monitor_only) {
        (true, _) => Mode::Plan,
        (_, true) => Mode::Monitor,
        _ => Mode::Apply,
    });
    options.wait = Duration::from_secs(args.wait.into());
    args.plan.run(options, global, report)
}

impl PlanArgs {
    fn run(
        &self,
        mut options: Options,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        options.only.clone_from(&self.only);
        options.root.clone_from(&self.root);
        options.guards = !self.no_guards;
        options.interrupt = Some(interrupt::flag());
        options.diffs = self.diff.map_or(options.diffs, |diff| match diff {
            Diff::Public => Diffs::Public,
            Diff::All => Diffs::All,
            Diff::None => Diffs::None,
        });
        let printer = Printer::new(self.format, options.mode, global);
        self.source.load(options, global, report, |resources, options, sources| {
            execute(resources, options, printer, sources, report)
        })
    }
}

fn execute(
    resources: &Resources<'_>,
    options: &Options,
    mut printer: Printer,
    sources: &SourceMap,
    report: &Report,
) -> Result<Status, Failure> {
    interrupt::catch()?;
    let mut run = match Run::start(resources, options) {
        Ok(run) => run,
        Err(errors) => {
            report.show(&errors, sources);
            return Ok(Status::of_errors(&errors, Run::OPERATIONAL));
        }
    };
    let (mut has_failed, mut has_work) = (false, false);
    for event in &mut run {
        has_failed |= event.outcome == Outcome::Failed;
        has_work |= !event.noop && (event.changed || event.outcome == Outcome::Unknown);
        printer.event(&event);
    }
    let is_interrupted = interrupt::flag().load(Ordering::Relaxed);
    printer.finish(&run, is_interrupted)?;
    Ok(match options.mode {
        _ if has_failed || is_interrupted => Status::Operational,
        Mode::Plan if has_work => Status::Found,
        _ => Status::Success,
    })
}

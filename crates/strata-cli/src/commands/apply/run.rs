//! Runs the resources, and turns their outcomes into an exit status.

use std::sync::atomic::Ordering;
use std::time::Duration;

use strata_apply::{Diffs, Mode, Options, Outcome, Resources, Run};
use strata_diagnostics::SourceMap;

use super::print::Printer;
use super::{ApplyArgs, Diff, PlanArgs};
use crate::global::Global;
use crate::interrupt;
use crate::report::{Failure, Report, Status};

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

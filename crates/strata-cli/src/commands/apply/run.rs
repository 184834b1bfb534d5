//! Runs the resources, and turns their outcomes into an exit status.

use std::sync::atomic::Ordering;
use std::time::Duration;

use strata_apply::{Diffs, Mode, Options, Owner, Resources, Run};
use strata_diagnostics::{Diagnostic, Severity, SourceMap};
use strata_repository::Settings;
use strata_rollout::{HostState, Record, RecordedResource, Recorder, Trigger};

use super::print::Printer;
use super::{ApplyArgs, PlanArgs};
use crate::report::{Failure, Report, Status, usage};
use crate::{input, interrupt};

pub(crate) fn plan(args: PlanArgs, site: &Settings, report: &Report) -> Result<Status, Failure> {
    args.run(Options::new(Mode::Plan), site, report)
}

pub(crate) fn apply(args: ApplyArgs, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let mut options = Options::new(match (args.noop, args.monitor_only) {
        (true, _) => Mode::Plan,
        (_, true) => Mode::Monitor,
        _ => Mode::Apply,
    });
    options.wait = Duration::from_secs(args.wait.into());
    args.plan.run(options, site, report)
}

impl PlanArgs {
    fn run(
        self,
        mut options: Options,
        site: &Settings,
        report: &Report,
    ) -> Result<Status, Failure> {
        options.secrets = Some(site.secrets().clone());
        options.only.clone_from(&self.only);
        options.root.clone_from(&self.root);
        options.is_strict = report.global.strict;
        options.guards = !self.no_guards;
        options.interrupt = Some(interrupt::flag());
        options.diffs = self.diff.map_or(options.diffs, Diffs::from);
        let printer = Printer::new(self.format, options.mode, report.global);
        let name = input::name(&self.source.file);
        self.source.load(options, site, report, |mut resources, digest, options, sources| {
            let decisions = self.leftovers.decisions();
            if let Some(owner) = &mut resources.owner {
                owner.prunes |= self.leftovers.prune;
                owner.decisions = decisions;
            } else if self.leftovers.prune || !decisions.is_empty() {
                return Err(Failure::Usage(no_record(&name).into()));
            }
            let mut record = Record::new(Trigger::Apply, &name, options);
            record.digest = Some(digest);
            execute(&resources, options, record, printer, sources, report)
        })
    }
}

fn no_record(source: &str) -> Diagnostic {
    let message = format!("`{source}` names no project, so the host has no record of it");
    Diagnostic::error(Owner::NAME_ERROR, message).hint(
        "set `project` under `[site]` in `strata.toml` and compile again, or pass a manifest by its path",
    )
}

fn execute(
    resources: &Resources<'_>,
    options: &Options,
    record: Record,
    mut printer: Printer,
    sources: &SourceMap,
    report: &Report,
) -> Result<Status, Failure> {
    report.may_go_on()?;
    interrupt::catch()?;
    let mut run = match Run::start(resources, options) {
        Ok(run) => run,
        Err(errors) => {
            report.show(&errors, sources);
            return Ok(Status::of_errors(&errors, Run::OPERATIONAL));
        }
    };
    if let Some(pattern) = run.unused_forget_pattern() {
        let message = format!("no leftover matches `{pattern}`");
        return Err(usage(message, "`strata plan -v` lists them").into());
    }
    let state = HostState::new(options.root.as_deref())?;
    let mut recorder = (options.mode == Mode::Apply).then(|| Recorder::start(&state, record));
    let mut failures = Vec::new();
    let mut has_work = false;
    let mut needs_reboot = false;
    for event in &mut run {
        failures.extend(RecordedResource::failure_of(&event));
        has_work |= event.may_change();
        needs_reboot |= event.reboot.is_some();
        if let Some(recorder) = &mut recorder {
            recorder.add(&event);
        }
        printer.event(&event);
    }
    let is_interrupted = interrupt::flag().load(Ordering::Relaxed);
    if let Some(warning) = run.record_warning() {
        report.show(&warning.clone().into(), sources);
    }
    if let Some(mut recorder) = recorder {
        recorder.add_ending(&run);
        report.show(&recorder.finish(is_interrupted).1, sources);
    }
    let has_failed = !failures.is_empty();
    let is_whole = options.only.is_empty() && !is_interrupted;
    if options.mode == Mode::Monitor
        && (has_failed || is_whole)
        && let Err(errors) = state.set_health(&failures)
    {
        // The checks have their result all the same.
        for error in errors {
            report.show(&Diagnostic { severity: Severity::Warning, ..error }.into(), sources);
        }
    }
    let prunes = resources.owner.as_ref().is_some_and(|owner| owner.prunes);
    printer.finish(&run, is_interrupted, prunes)?;
    Ok(match options.mode {
        _ if has_failed || is_interrupted => Status::Operational,
        Mode::Plan if has_work => Status::Found,
        Mode::Apply if needs_reboot => Status::Found,
        _ => Status::Success,
    })
}

//! `strata diff --to-plan`: the commands that plan the changed stacks or check the changed hosts, as text or as JSON.

use std::fmt::Write as _;

use strata_diagnostics::Diagnostic;
use strata_repository::{DiffRequest, Settings};
use strata_site::records::list as list_of;
use strata_workspace::Sites;
use strata_workspace::diff::Keys;

use super::Args;
use crate::report::{Failure, Report, Status, one_line};
use crate::{output, terminal};

/// Prints the commands. What was not compared goes to standard error.
pub(super) fn list(args: &Args, settings: &Settings, report: &Report) -> Result<Status, Failure> {
    let sites = Sites::with_commands(settings, &args.fleet.plain()?)?;
    let request = DiffRequest { wants_plans: true, ..args.request() };
    let review = sites.diff(request, Keys::default(), &|site, _, compare| {
        report.with_progress(site, "comparing", compare);
    });
    if let Some((site, errors)) = review.failures.first() {
        return Ok(report.errors(errors, site.sources()));
    }
    let commands = review.commands().map_err(|errors| {
        report.show_plain(errors);
        Status::Operational
    })?;
    if args.format.is_json() {
        let records = commands.iter().map(|command| command.record.clone());
        output::print(&list_of(records), output::Format::Json, report.global)?;
    } else {
        let mut text = String::new();
        for command in commands {
            let _ = writeln!(text, "{}", one_line(&command.line));
        }
        terminal::show_text(&text, report.global)?;
    }
    for (_, result) in &review.diffs {
        for warnings in &result.warnings {
            report.show(warnings.diagnostics(), warnings.sources());
        }
        let mut notes = result.plans.notes.clone();
        notes.extend(result.diff.notes());
        let not_read = result.diff.not_read_in_words(report.global.verbose);
        notes.extend(not_read.map(|words| Diagnostic::info("diff-unread", words)));
        report.show_plain(notes);
    }
    Ok(Status::Success)
}

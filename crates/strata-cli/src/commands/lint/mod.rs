//! `strata lint`: checks a site's data against its code and its hosts.

mod args;
mod fix;
mod output;

use std::io;
use std::mem::ManuallyDrop;

use strata_diagnostics::Diagnostics;
use strata_repository::Settings;
use strata_repository::lint::Linted;
use strata_workspace::Workspace;

use crate::report::{Failure, Report, Status};
use crate::terminal::{self, Lines};
pub(crate) use args::Args;

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let mut sites = &args.fleet.sites(site)?.selected[..];
    if args.diff || args.plain().upgrade {
        sites = crate::fleet::only_first(sites, report);
    }
    let mut status = Status::Success;
    // Freeing a large site takes time, and the program is about to end.
    let mut results = ManuallyDrop::new(Vec::new());
    let mut secret_names = Vec::new();
    for workspace in sites {
        match lint(args, workspace, report) {
            Ok(linted) => {
                results.push(linted);
                secret_names.push(workspace.settings.secrets());
            }
            Err(errors) => {
                report.show(&errors, workspace.sources());
                status = status.joined(Status::of_errors(&errors, &["io", fix::CANNOT_FIX]));
            }
        }
    }
    if results.is_empty() {
        return Ok(status);
    }

    let text = if args.diff {
        results.iter().map(|it| fix::diff(&it.fixes, report.global.colors(&io::stdout()))).collect()
    } else {
        output::render(args, &results, &secret_names, report.global)
    };
    let mut findings = results.iter().flat_map(|it| &it.report.findings);
    if args.diff && !text.is_empty()
        || findings.any(|finding| args.fails_on(finding, report.global))
    {
        status = status.joined(Status::Found);
    }
    let lines = Lines::wrapped_if(args.format == output::Format::Text && !args.diff);
    terminal::show(status, report.global, lines, |out| out.write_all(text.as_bytes()))
}

/// Checks one site, and writes its fixes.
fn lint(args: &Args, workspace: &Workspace, report: &Report) -> Result<Linted, Diagnostics> {
    let linted = report.while_asking(workspace, "checking", || workspace.lint(&args.plain()))?;
    let sources = &linted.sources;
    for notice in &linted.report.notices {
        report.show(&output::for_people(notice).into(), sources);
    }
    report.list_sorted([&**sources, workspace.sources()]);
    if args.diff {
        report.show(&fix::summary("would fix", &linted).into(), sources);
    } else if args.fix && report.may_go_on().is_ok() {
        fix::write(&linted.fixes)?;
        report.show(&fix::summary("fixed", &linted).into(), sources);
    }
    Ok(linted)
}

//! `strata lint`: checks a site's data against its code and its hosts.

mod args;
mod fix;
mod output;

use std::io;
use std::mem::ManuallyDrop;

use strata_diagnostics::Diagnostics;
use strata_workspace::{Settings, Workspace};

pub(crate) use args::Args;

use crate::global::Global;
use crate::report::{Failure, Report, Status};
use crate::terminal::{self, Lines};

pub(crate) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let show = |workspace: &Workspace| show(args, workspace, global, report);
    let is_for_one = args.format != output::Format::Text || args.diff || args.plain().upgrade;
    crate::fleet::for_each_kind(args.fleet.open(site)?, is_for_one, report, show)
}

fn show(
    args: &Args,
    workspace: &Workspace,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let (text, status) = lint(args, workspace, global, report).unwrap_or_else(|errors| {
        report.show(&errors, workspace.sources());
        (String::new(), Status::of_errors(&errors, &["io", fix::CANNOT_FIX]))
    });
    let lines = Lines::wrapped_if(args.format == output::Format::Text && !args.diff);
    terminal::show(status, global, lines, |out| out.write_all(text.as_bytes()))
}

fn lint(
    args: &Args,
    workspace: &Workspace,
    global: Global,
    report: &Report,
) -> Result<(String, Status), Diagnostics> {
    let linted = report.while_asking(workspace, "checking", || workspace.check(&args.plain()))?;
    // Freeing a large site takes time, and the program is about to end.
    let linted = ManuallyDrop::new(linted);
    let sources = linted.site.sources();
    for notice in &linted.report.notices {
        report.show(&output::for_people(notice).into(), sources);
    }
    if global.verbose {
        report.list_sorted([&**sources, workspace.sources()]);
    }
    if args.fix && !args.diff {
        fix::write(&linted.fixes)?;
        report.show(&fix::summary("fixed", &linted).into(), sources);
    }
    let text = if args.diff {
        report.show(&fix::summary("would fix", &linted).into(), sources);
        fix::diff(&linted.fixes, global.colors(&io::stdout()))
    } else {
        output::render(args, &linted, workspace.settings().secret_names(), global)
    };
    let fails = args.diff && !text.is_empty()
        || linted.report.findings.iter().any(|finding| args.fails_on(finding));
    Ok((text, if fails { Status::Found } else { Status::Success }))
}

//! `strata lint`: checks a site's data against its Puppet code and its hosts.

mod args;
mod environments;
mod fix;
mod linter;
mod output;
mod overlay;
mod since;

use std::io;
use std::mem::ManuallyDrop;

use strata_diagnostics::{Diagnostics, SourceMap};

pub(crate) use args::Args;
use linter::Linter;

use crate::global::Global;
use crate::report::{Failure, Report, Status};
use crate::site::Site;

pub(crate) fn run(
    args: &Args,
    site: &Site,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let (text, status) = lint(args, site, global, report, &sources).unwrap_or_else(|errors| {
        report.show(&errors, &sources);
        (String::new(), Status::of_errors(&errors, &["io", fix::CANNOT_FIX]))
    });
    crate::output::print_result(status, |out| out.write_all(text.as_bytes()))
}

fn lint(
    args: &Args,
    site: &Site,
    global: Global,
    report: &Report,
    sources: &SourceMap,
) -> Result<(String, Status), Diagnostics> {
    // Freeing a large site takes time, and the program is about to end.
    let linter = ManuallyDrop::new(Linter::new(args, site, report, sources)?);
    let (fixes, checked) = if linter.is_fixing() {
        fix::plan(&linter)?
    } else {
        (fix::Fixes::default(), linter.check_chosen_files()?)
    };
    let checked = ManuallyDrop::new(checked);
    for notice in &checked.report.notices {
        report.show(&output::for_people(notice).into(), checked.site.sources());
    }
    if global.verbose {
        report.list_sorted([&**checked.site.sources()], sources);
    }
    if args.fix && !args.diff {
        fixes.write()?;
        report.show(&fixes.summary("fixed", &checked).into(), sources);
    }
    let text = if args.diff {
        report.show(&fixes.summary("would fix", &checked).into(), sources);
        fixes.diff(global.colors(&io::stdout()))
    } else {
        output::render(&linter, &checked, global)
    };
    let fails = args.diff && !text.is_empty()
        || checked.report.findings.iter().any(|finding| args.fails_on(finding));
    Ok((text, if fails { Status::Found } else { Status::Success }))
}

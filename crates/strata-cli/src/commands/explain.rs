//! `strata explain`: prints the page for a message code.

use std::io;

use strata_diagnostics::messages::{Page, page, pages};
use strata_diagnostics::{Diagnostics, did_you_mean};

use crate::commands::completions::candidates;
use crate::global::Global;
use crate::report::{Failure, Status, one_line, usage};
use crate::terminal::{self, markdown};

/// Explain a message code, with examples
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The code, for example `hcl-single-quote`, or a rule of `lint`; omit it to list all codes
    #[arg(add = candidates::codes())]
    code: Option<String>,
}

pub(crate) fn run(args: &Args, global: Global) -> Result<Status, Failure> {
    let text = match (&args.code, terminal::columns()) {
        (Some(code), Some(columns)) => {
            markdown::render(&find(code)?.markdown(), columns, global.colors(&io::stdout()))
        }
        (Some(code), None) => find(code)?.markdown(),
        (None, _) => {
            let lines: Vec<_> =
                pages().map(|it| format!("{:<26} {}\n", it.code, it.title)).collect();
            lines.concat()
        }
    };
    terminal::show_text(&text, global)?;
    Ok(Status::Success)
}

/// Takes a code, the name of a rule, or the start of a message such as `error[io]:`.
fn find(typed: &str) -> Result<&'static Page, Diagnostics> {
    let code = typed.split(['[', ']']).nth(1).unwrap_or(typed);
    if let Some(page) = page(code).or_else(|| page(&format!("lint-{code}"))) {
        return Ok(page);
    }
    let codes = || pages().map(|page| page.code);
    let with_family = codes().find(|it| it.split_once('-').is_some_and(|(_, name)| name == code));
    let rules = codes().filter_map(|it| it.strip_prefix("lint-"));
    let hint = match with_family.or_else(|| did_you_mean(code, codes().chain(rules))) {
        Some(close) => format!("did you mean `{close}`?"),
        None => "`strata explain` lists all codes".to_owned(),
    };
    Err(usage(format!("unknown code `{}`", one_line(code)), hint))
}

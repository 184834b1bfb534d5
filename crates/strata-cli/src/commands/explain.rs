//! `strata explain`: prints the page for a message code.

use std::io::{self, Write as _};

use strata_diagnostics::messages::{page, pages};
use strata_diagnostics::{Diagnostic, did_you_mean};

use crate::commands::completions::candidates;
use crate::report::{Failure, Status};

/// Explain a message code, with examples
#[derive(clap::Args)]
pub(crate) struct Args {
    /// The code, for example `hcl-single-quote`; omit it to list all codes
    #[arg(add = candidates::codes())]
    code: Option<String>,
}

pub(crate) fn run(args: &Args) -> Result<Status, Failure> {
    let mut out = io::stdout().lock();
    if let Some(code) = &args.code {
        write!(out, "{}", page(code).ok_or_else(|| no_page(code))?.markdown())?;
    } else {
        for page in pages() {
            writeln!(out, "{:<26} {}", page.code, page.title)?;
        }
    }
    out.flush()?;
    Ok(Status::Success)
}

fn no_page(code: &str) -> Failure {
    let found = Diagnostic::error("usage", format!("unknown code `{code}`"));
    let found = match did_you_mean(code, pages().map(|page| page.code)) {
        Some(close) => found.hint(format!("did you mean `{close}`?")),
        None => found.hint("`strata explain` lists all codes"),
    };
    Failure::Usage(found.into())
}

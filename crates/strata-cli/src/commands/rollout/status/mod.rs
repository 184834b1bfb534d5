//! `strata status`.

mod fleet;
mod host;

use std::io::{self, Write};

use serde_json::Value as Json;
use strata_diagnostics::SourceMap;
use strata_repository::Settings;

use super::{Format, StatusArgs, status_of};
use crate::global::Global;
use crate::report::{Failure, Report, Status, usage};
use crate::terminal::{self, Lines};

/// The state of a host or of a fleet.
trait State {
    fn needs_attention(&self) -> bool;

    fn json(&self) -> Json;

    fn print(&self, global: Global, out: &mut dyn Write) -> io::Result<()>;
}

pub(crate) fn run(args: &StatusArgs, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let state: Result<Box<dyn State>, _> = match &args.from {
        Some(address) => {
            fleet::read(args, address, site, &sources, report).map(|it| Box::new(it) as _)
        }
        None if args.host.is_selected() => {
            Err(usage("only a fleet has hosts to select", "add `--from URL`"))
        }
        None => host::Host::read(args.root.as_deref()).map(|it| Box::new(it) as _),
    };
    let state = state.map_err(|errors| {
        report.show(&errors, &sources);
        status_of(&errors)
    })?;
    let status = if state.needs_attention() { Status::Found } else { Status::Success };
    terminal::show(status, report.global, Lines::wrapped_if(args.format == Format::Text), |out| {
        match args.format {
            Format::Json => writeln!(out, "{}", state.json()),
            Format::Text if report.global.quiet => Ok(()),
            Format::Text => state.print(report.global, out),
        }
    })
}

impl StatusArgs {
    /// Otherwise a broken site file must not stop it.
    pub(crate) fn needs_site(&self) -> bool {
        self.host.has_condition()
    }
}

//! `strata bundle`: shows and verifies bundles.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use clap::{Subcommand, ValueEnum};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_manifest::bundle::Bundle;

use crate::global::Global;
use crate::input;
use crate::output::{self, Format};
use crate::report::{Failure, Report, Status};

/// Inspect a compiled bundle
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Print a bundle's outputs, resources and assets
    ///
    /// Sensitive values are shown as `"(sensitive)"`.
    #[command(after_help = "Example:\n  strata bundle show web1.bundle --format yaml")]
    Show {
        /// The bundle; `-` is standard input
        #[arg(value_name = "FILE|-")]
        file: PathBuf,
        /// Output format
        #[arg(long, value_enum, default_value_t = Form::Json)]
        format: Form,
        /// Show sensitive values
        #[arg(long)]
        reveal: bool,
    },
    /// Check a bundle's integrity and print its digest
    ///
    /// Exits with status 2 if any byte has changed.
    #[command(after_help = "Example:\n  strata bundle verify web1.bundle")]
    Verify {
        /// The bundle; `-` is standard input
        #[arg(value_name = "FILE|-")]
        file: PathBuf,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Form {
    /// JSON
    Json,
    /// YAML
    Yaml,
}

pub(crate) fn run(args: &Args, global: Global, report: &Report) -> Result<Status, Failure> {
    let (Command::Show { file, .. } | Command::Verify { file }) = &args.command;
    let sources = SourceMap::default();
    let bundle = match read(file, &sources) {
        Ok(bundle) => bundle,
        Err((errors, status)) => {
            report.show(&errors, &sources);
            return Ok(status);
        }
    };
    report.list_files(global.verbose, &sources);
    match args.command {
        Command::Show { format, reveal, .. } => {
            let form = match format {
                Form::Json => Format::Json,
                Form::Yaml => Format::Yaml,
            };
            output::print(&bundle.catalog_value(reveal), form, global)?;
        }
        Command::Verify { .. } => {
            let mut out = io::stdout().lock();
            writeln!(out, "{}", bundle.digest())?;
            out.flush()?;
        }
    }
    Ok(Status::Success)
}

/// Reading a bundle also verifies it.
fn read(path: &Path, sources: &SourceMap) -> Result<Bundle, (Diagnostics, Status)> {
    let name = input::name(path);
    let bytes = input::read(path).map_err(|error| {
        let (error, status) = error.diagnostic(&name, "io", input::CHECK_PATH);
        (error.into(), status)
    })?;
    sources.add_name(name.as_str());
    Bundle::read(&bytes).map_err(|damage| (damage.diagnostic(&name).into(), Status::Invalid))
}

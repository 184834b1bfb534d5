//! `strata bundle`: shows, compares, verifies and extracts bundles.

mod diff;
mod outputs;

use std::path::{Path, PathBuf};

use clap::{Subcommand, ValueEnum};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_manifest::bundle::Bundle;
use strata_site::secrets::content;

use crate::changes::FormatOptions;
use crate::input::{self, ReadError};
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
    /// Print one output of a bundle, or all of them
    Output {
        /// The bundle; `-` is standard input
        #[arg(value_name = "FILE|-")]
        file: PathBuf,
        /// The output; a sensitive one needs `--reveal`
        name: Option<String>,
        /// Output format
        #[arg(long, value_enum, default_value_t = Format::Json)]
        format: Format,
        /// Show sensitive values
        #[arg(long)]
        reveal: bool,
    },
    /// Write a bundle's files and links below a directory
    ///
    /// Runs no command and removes nothing. Owners are not set, and only you can read sensitive
    /// content. To configure an image, use `strata apply --root` instead.
    Extract {
        /// The bundle; `-` is standard input
        #[arg(value_name = "FILE|-")]
        file: PathBuf,
        /// The directory that stands for `/`; it is created if needed
        #[arg(long, value_name = "DIR")]
        root: PathBuf,
    },
    /// Show which resources and outputs differ between two bundles
    ///
    /// It also compares two directories of bundles. Sensitive values are named but never shown.
    Diff {
        /// The old bundle, or a directory of `HOST.bundle` files; `-` is standard input
        old: PathBuf,
        /// The new bundle or directory
        new: PathBuf,
        #[command(flatten)]
        format: FormatOptions,
    },
    /// Check a bundle's integrity and print its digest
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

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let file = match &args.command {
        Command::Diff { old, new, format } => {
            return diff::run([old, new], *format, report);
        }
        Command::Show { file, .. }
        | Command::Output { file, .. }
        | Command::Extract { file, .. }
        | Command::Verify { file } => file,
    };
    let sources = SourceMap::default();
    let fail = |(errors, status)| {
        report.show(&errors, &sources);
        Failure::Shown(status)
    };
    let bundle = bytes(file, &sources).and_then(|bytes| decode(&input::name(file), &bytes));
    let bundle = bundle.map_err(fail)?;
    report.list_read(&sources);
    match args.command {
        Command::Show { format, reveal, .. } => {
            let form = match format {
                Form::Json => Format::Json,
                Form::Yaml => Format::Yaml,
            };
            let catalog = if reveal {
                bundle.catalog_value(true)
            } else {
                bundle.catalog_value_hiding(content::mark)
            };
            output::print(&catalog, form, report.global)?;
        }
        Command::Output { ref name, format, reveal, .. } => {
            let all = &bundle.catalog().outputs;
            let value = outputs::select(all, name.as_deref(), reveal, format).map_err(fail)?;
            output::print(&value, format, report.global)?;
        }
        #[cfg(windows)]
        Command::Extract { .. } => return Err(super::apply::needs_unix("bundle extract")),
        #[cfg(unix)]
        Command::Extract { ref root, .. } => {
            // A signal waits for the end, so that no temporary file is left.
            crate::interrupt::catch()?;
            if let Err(errors) = strata_apply::extract(bundle.catalog(), root) {
                let status = Status::of_errors(&errors, &["bundle-extract"]);
                return Err(fail((errors, status)));
            }
        }
        Command::Verify { .. } => output::write(&format!("{}\n", bundle.digest()))?,
        Command::Diff { .. } => unreachable!("it has returned above"),
    }
    Ok(Status::Success)
}

type Failed = (Diagnostics, Status);

fn bytes(path: &Path, sources: &SourceMap) -> Result<Vec<u8>, Failed> {
    let name = input::name(path);
    let bytes = input::read(path).map_err(|error| unreadable(error, &name))?;
    sources.add_name(name);
    Ok(bytes)
}

/// Decoding a bundle also verifies it.
fn decode(name: &str, bytes: &[u8]) -> Result<Bundle, Failed> {
    Bundle::read(bytes).map_err(|damage| (damage.diagnostic(name).into(), Status::Invalid))
}

fn unreadable(error: ReadError, name: &str) -> Failed {
    let status = Status::of_read(&error);
    let error = error.diagnostic(name, "io", input::CHECK_PATH);
    (error.into(), status)
}

//! `strata init`: writes a site file and a first test for the tree in the working directory.

use std::fs;
use std::io::{self, Write as _};
use std::path::Path;

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_files::path::PathExt as _;
use strata_sources::publish::PublishError;
use strata_workspace::{Settings, Workspace};

use crate::files;
use crate::global::Global;
use crate::report::{Failure, Report, Status};

/// Write a site file, so that other commands need no options
///
/// Looks for a Hiera tree and for facts in the working directory, and describes them in
/// `strata.toml`. Also writes a first test for `strata test`, unless there are tests. An existing
/// file is never overwritten.
#[derive(clap::Args)]
pub(crate) struct Args;

pub(crate) fn run(global: Global, report: &Report) -> Result<Status, Failure> {
    let write = |path: &Path, text: &str| -> Result<Status, Failure> {
        if let Err(error) = create(path, text) {
            report.show(&cannot_write(&error).into(), &SourceMap::default());
            return Ok(Status::Operational);
        }
        if !global.quiet {
            writeln!(io::stdout().lock(), "wrote {}", path.slashed())?;
        }
        Ok(Status::Success)
    };
    let status = write(Path::new(Settings::FILE_NAME), &Settings::draft(Path::new(""))?)?;
    if status == Status::Success
        && let Some((path, text)) = Workspace::first_test(Path::new(""))
    {
        return write(&path, &text);
    }
    Ok(status)
}

fn create(path: &Path, text: &str) -> Result<(), PublishError> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)
            .map_err(|source| PublishError::Io { path: path.to_owned(), source })?;
    }
    files::write(path, None, text.as_bytes())
}

fn cannot_write(error: &PublishError) -> Diagnostic {
    let hint = match error {
        PublishError::Exists { .. } => "edit it, or remove it and run `strata init` again",
        _ => "check the permissions of the directory and the free space",
    };
    Diagnostic::error("site-write", error.message()).hint(hint)
}

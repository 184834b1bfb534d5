//! `strata lsp`: the language server.

use std::io;

use strata_diagnostics::SourceMap;
use strata_lsp::Config;

use crate::directories;
use crate::report::{Report, Status};

/// Serve an editor, with errors, definitions, values and completion
///
/// An editor starts this command, and speaks the Language Server Protocol on its standard input and
/// output. The server finds the site of each file that is opened. It covers Puppet code, templates,
/// Hiera data, layered projects and Terraform.
#[derive(clap::Args)]
pub(crate) struct Args {
    /// Ignored. Some editors pass it, and the server always uses standard input and output.
    #[arg(long, hide = true)]
    stdio: bool,
}

pub(crate) fn run(report: &Report) -> Status {
    let cache = directories::cache();
    let directory = cache.as_ref().map(|cache| cache.join("editor"));
    let mut config = Config { directory, version: crate::VERSION, ..Config::default() };
    config.options.tree.cache = cache;
    match strata_lsp::serve(io::stdin().lock(), io::stdout(), config) {
        Ok(()) => Status::Success,
        Err(error) => report.errors(&error.into(), &SourceMap::default()),
    }
}

//! Decides which site file a command reads.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_workspace::Settings;

use crate::Command;

/// Reads the site file of the project that the command names, or else that of the working directory.
pub(crate) fn load(command: &Command, sources: &SourceMap) -> Result<Settings, Diagnostics> {
    if !needs_site(command) {
        return Ok(Settings::default());
    }
    let settings = match named_project(command) {
        Some(path) => Settings::load_for(&path, sources)?,
        None => Settings::load(Path::new(""), sources)?,
    };
    match command {
        Command::Lint(_) | Command::Serve(_) => settings.for_lint(),
        _ => Ok(settings),
    }
}

fn needs_site(command: &Command) -> bool {
    match command {
        // A broken site file must not stop these.
        Command::Init(_)
        | Command::Explain(_)
        | Command::Completions(_)
        | Command::Lsp(_)
        | Command::Man(_)
        | Command::Merge(_)
        | Command::Version => false,
        // These work on the real host, so a site's facts must not reach them unless the user asks.
        Command::DeployHost(_) | Command::Agent(_) => false,
        Command::Plan(args) => args.source_in_site().is_some(),
        Command::Apply(args) => args.plan.source_in_site().is_some(),
        #[cfg(unix)]
        Command::Status(args) => args.needs_site(),
        _ => true,
    }
}

/// Returns the directory, the manifest of layers or the document that a command line names.
fn named_project(command: &Command) -> Option<PathBuf> {
    let path = match command {
        Command::Validate(args) => args.project.directory.as_deref(),
        Command::Compile(args) => args.project.directory.as_deref(),
        Command::Deploy(args) => args.project.directory.as_deref(),
        Command::Publish(args) => args.project.directory.as_deref(),
        Command::Resolve(args) => return args.path(),
        Command::Render(args) => Some(&*args.file),
        Command::Plan(args) => args.source_in_site(),
        Command::Apply(args) => args.plan.source_in_site(),
        Command::Lookup(args) => args.tree.manifest_of_layers(),
        Command::Search(args) => args.fleet.tree.manifest_of_layers(),
        Command::Hosts(args) => args.fleet.tree.manifest_of_layers(),
        Command::Catalog(args) => args.fleet.tree.manifest_of_layers(),
        Command::Serve(args) => args.fleet.tree.manifest_of_layers(),
        Command::Diff(args) => args.fleet.tree.manifest_of_layers().or(args.module.as_deref()),
        Command::Lint(args) => args.fleet.tree.manifest_of_layers().or(only_directory(&args.paths)),
        Command::Test(args) => args.fleet.tree.manifest_of_layers().or(only_directory(&args.files)),
        _ => None,
    };
    path.map(Path::to_owned)
}

fn only_directory(paths: &[PathBuf]) -> Option<&Path> {
    match paths {
        [path] if path.is_dir() => Some(path),
        _ => None,
    }
}

//! Decides which site file a command reads.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_kind_project::Project;
use strata_repository::{Settings, real};
use strata_workspace::load_settings;

use crate::report::usage;
use crate::{Command, input};

/// Reads the site file of the paths that the command names, or else that of the working directory.
pub(crate) fn load(command: &Command, sources: &SourceMap) -> Result<Settings, Diagnostics> {
    if !needs_site(command) {
        return Ok(Settings::default());
    }
    let mut settings = of_paths(&named_paths(command), sources)?;
    // In a layered project, the option only replaces the layers. Elsewhere it leads to a project.
    if let Some(manifest) = manifest_of_layers(command)
        && !has_layers(&settings)
    {
        let of_manifest = for_path(manifest, sources)?;
        if has_layers(&of_manifest) {
            settings = of_manifest;
        }
    }
    match command {
        Command::Lint(_) | Command::Serve(_) => settings.for_lint(),
        _ => Ok(settings),
    }
}

/// Fails if the paths are in several sites, because a command would check only one of them.
fn of_paths(paths: &[PathBuf], sources: &SourceMap) -> Result<Settings, Diagnostics> {
    let Some((first, others)) = paths.split_first() else {
        return load_settings(Path::new(""), sources);
    };
    let settings = for_path(first, sources)?;
    for other in others {
        if for_path(other, sources)?.file().map(real) != settings.file().map(real) {
            let message = format!(
                "`{}` and `{}` are in different sites",
                input::name(first),
                input::name(other)
            );
            return Err(usage(message, "run it once for each site"));
        }
    }
    Ok(settings)
}

/// Reads the site file of one path.
pub(crate) fn for_path(path: &Path, sources: &SourceMap) -> Result<Settings, Diagnostics> {
    load_settings(Path::new(""), sources)?.for_path(path, sources)
}

fn has_layers(settings: &Settings) -> bool {
    matches!(Project::named_in(settings), Some(Project::Manifest { .. }))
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

/// Lists the directories and the files that a command is about.
fn named_paths(command: &Command) -> Vec<PathBuf> {
    let path = match command {
        Command::Lint(args) => return args.paths.clone(),
        Command::Test(args) => return args.files.clone(),
        Command::Validate(args) => args.project.directory.clone(),
        Command::Compile(args) => args.project.directory.clone(),
        Command::Deploy(args) => args.project.directory.clone(),
        Command::Publish(args) => args.project.directory.clone(),
        Command::Resolve(args) => args.source().ok().map(PathBuf::from),
        Command::Render(args) => Some(args.file_in_site()),
        Command::Plan(args) => args.source_in_site(),
        Command::Apply(args) => args.plan.source_in_site(),
        Command::Diff(args) => args.module.clone(),
        _ => None,
    };
    path.into_iter().collect()
}

/// Returns the argument of `--data-hierarchy`.
fn manifest_of_layers(command: &Command) -> Option<&Path> {
    let option = match command {
        Command::Validate(args) => &args.project.data_hierarchy,
        Command::Compile(args) => &args.project.data_hierarchy,
        Command::Deploy(args) => &args.project.data_hierarchy,
        Command::Publish(args) => &args.project.data_hierarchy,
        Command::Lookup(args) => &args.tree.data_hierarchy,
        Command::Search(args) => &args.fleet.tree.data_hierarchy,
        Command::Hosts(args) => &args.fleet.tree.data_hierarchy,
        Command::Catalog(args) => &args.fleet.tree.data_hierarchy,
        Command::Serve(args) => &args.fleet.tree.data_hierarchy,
        Command::Diff(args) => &args.fleet.tree.data_hierarchy,
        Command::Lint(args) => &args.fleet.tree.data_hierarchy,
        Command::Test(args) => &args.fleet.tree.data_hierarchy,
        _ => return None,
    };
    option.as_deref()
}

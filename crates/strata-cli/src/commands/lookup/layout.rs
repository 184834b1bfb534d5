//! Locates the layers of a tree from the arguments.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_hiera::Layout;

use super::args::Args;
use super::modules::module_path;

/// Keeps paths as they were given, so that messages name files as the user does.
pub(super) fn layout(args: &Args, environment: Option<&str>) -> Result<Layout, Diagnostics> {
    let environment = environment_config(args, environment)?;
    let global = global_config(args);
    if let Some(global) = &global
        && !global.is_file()
    {
        let flag = if args.global_config.is_some() { "--global-config" } else { "--confdir" };
        return Err(no_config(global, flag));
    }
    let directory = environment.as_deref().and_then(Path::parent);
    let directory = directory.map(|d| if d.as_os_str().is_empty() { Path::new(".") } else { d });
    Ok(Layout {
        global: global.as_deref().map(text),
        module_path: module_path(args, directory)?,
        environment: environment.as_deref().map(text),
    })
}

/// `--environment` wins. Otherwise the host chooses among several environments, or the name comes
/// from a path like `environments/production/hiera.yaml`.
pub(super) fn environment_name(args: &Args, of_host: Option<&str>) -> Option<String> {
    if let Some(name) = &args.environment {
        return Some(name.clone());
    }
    if args.environmentpath.is_some() || args.codedir.is_some() {
        return Some(of_host.unwrap_or("production").to_owned());
    }
    let config = args.config.as_deref()?;
    let directory = if config.is_dir() { config } else { config.parent()? };
    let above = directory.parent()?.file_name()?;
    (above == "environments").then(|| directory.file_name()?.to_str().map(str::to_owned))?
}

fn global_config(args: &Args) -> Option<PathBuf> {
    let of_puppet = || args.confdir.as_ref().map(|directory| directory.join("hiera.yaml"));
    args.global_config.clone().or_else(of_puppet)
}

fn environment_config(args: &Args, name: Option<&str>) -> Result<Option<PathBuf>, Diagnostics> {
    let environments = args.codedir.as_ref().map(|directory| directory.join("environments"));
    if let Some(base) = args.environmentpath.as_ref().or(environments.as_ref()) {
        let name = name.unwrap_or("production");
        let directory = base.join(name);
        if !directory.is_dir() {
            let message = format!("cannot find the environment `{name}` in `{}`", base.display());
            return Err(Diagnostic::error("usage", message).hint("check `--environment`").into());
        }
        return Ok(Some(directory.join("hiera.yaml")));
    }
    match &args.config {
        Some(given) => {
            let config = if given.is_dir() { given.join("hiera.yaml") } else { given.clone() };
            if config.is_file() { Ok(Some(config)) } else { Err(no_config(&config, "--config")) }
        }
        None if Path::new("hiera.yaml").is_file() => Ok(Some(PathBuf::from("hiera.yaml"))),
        None if global_config(args).is_some() => Ok(None),
        None => Err(no_config(Path::new("hiera.yaml"), "--config")),
    }
}

fn no_config(path: &Path, flag: &str) -> Diagnostics {
    let of = if flag == "--config" { "the environment" } else { "the global layer" };
    Diagnostic::error("usage", format!("cannot find `{}`", path.display()))
        .hint(format!("pass {of}'s hiera.yaml with `{flag}`"))
        .into()
}

pub(super) fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

//! Opens the tree that the options describe. No other code opens one.
//!
//! Options such as `--config`, `--environmentpath` and `--confdir` become a [`Layout`]: the `hiera.yaml` of the
//! global layer, that of the environment, and the module path.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_files::path::PathExt as _;
use strata_files::{Entries, Files};
use strata_hiera::{Layer, Layout, Settings, Tree};
pub(crate) use strata_repository::disk;
use strata_site::DEFAULT_ENVIRONMENT;

use super::TreeSetup;

/// Opens the tree without decryption. The options are checked against the disk, and everything is
/// read from `files`. `of_host` is the environment that a host's facts name.
pub(crate) fn open(
    options: &TreeSetup,
    of_host: Option<&str>,
    files: Arc<dyn Files>,
) -> Result<Tree, Diagnostics> {
    let environment = environment_name(options, of_host);
    let mut layout = layout(options, environment.as_deref(), &*files)?;
    if is_global_only(&layout, &files) {
        layout.environment = None;
    }
    let mut tree = Tree::from_layout(layout, files)
        .with_aliases(crate::type_aliases)
        .with_main_manifest(crate::catalog::main_manifest)
        .with_dialect(options.dialect())
        .with_assumed_missing(
            options.assume_missing.iter().chain(&options.assume_missing_of_site).cloned(),
        );
    if let (None, Some(guess)) = (options.dialect, &options.guessed_dialect) {
        tree = tree.with_guessed_dialect(guess.dialect, &guess.reason());
    }
    if let Some(name) = environment {
        tree = tree.with_environment(name);
    }
    if let Some(path) = &options.manifest {
        if !path.exists() {
            let error = Diagnostic::error("usage", format!("cannot find `{}`", path.slashed()));
            return Err(error.hint("check `--manifest`").into());
        }
        tree = tree.with_manifest_path(text(path));
    }
    if let Some(directory) = &options.datadir {
        if !fixed_directory(&text(directory)).is_dir() {
            let message = format!("cannot find the directory `{}`", directory.slashed());
            return Err(Diagnostic::error("usage", message).hint("check `--datadir`").into());
        }
        tree = tree.with_datadir(text(directory));
    }
    Ok(tree)
}

/// Returns the directories of a `datadir` before its first token.
pub(crate) fn fixed_directory(datadir: &str) -> PathBuf {
    match datadir.split_once("%{") {
        Some((start, _)) => start.rsplit_once('/').map_or(".", |(directory, _)| directory).into(),
        None => datadir.into(),
    }
}

/// Returns the directory of hiera.yaml, or that of the environments if the default one is missing.
pub(super) fn home(options: &TreeSetup) -> Result<PathBuf, Diagnostics> {
    if let Some(base) = options.environments() {
        let own = base.join(options.environment.as_deref().unwrap_or(DEFAULT_ENVIRONMENT));
        return Ok(if own.is_dir() { own } else { base });
    }
    let config = environment_config(options, None)?.or_else(|| global_config(options));
    Ok(config.as_deref().and_then(Path::parent).map_or_default(Path::to_owned))
}

/// Returns the default path of `facts`, `tests` or the like, which is in the [`home`].
///
/// If the site has only a global layer, and the path does not exist there, it is in the directory of the code instead.
pub(crate) fn beside_tree(options: &TreeSetup, name: &str) -> Result<PathBuf, Diagnostics> {
    let usual = home(options)?.join(name);
    if usual.exists() || options.has_environments() || environment_config(options, None)?.is_some()
    {
        return Ok(usual);
    }
    let layout =
        Layout { global: global_config(options).as_deref().map(text), ..Layout::default() };
    Ok(strata_files::path::join(&layout.environment_directory(&*disk()), name).into())
}

/// Fails if there is a directory of environments, and it lacks this one.
pub(crate) fn check_environment(options: &TreeSetup, name: &str) -> Result<(), Diagnostics> {
    let Some(base) = options.environments().filter(|base| !base.join(name).is_dir()) else {
        return Ok(());
    };
    let message = format!("cannot find the environment `{name}` in `{}`", base.slashed());
    let names = trees_in(&text(&base));
    let hint = did_you_mean(name, names.iter().map(String::as_str)).map_or_else(
        || "check `--environment`".to_owned(),
        |close| format!("did you mean `{close}`?"),
    );
    Err(Diagnostic::error("usage", message).hint(hint).into())
}

/// Whether one file is given for both layers but is not valid in an environment, as with Hiera 3.
fn is_global_only(layout: &Layout, files: &Arc<dyn Files>) -> bool {
    let both = layout.global.as_ref().zip(layout.environment.as_ref());
    both.is_some_and(|(global, environment)| files.identity(global) == files.identity(environment))
        && Tree::from_layout(layout.clone(), Arc::clone(files)).levels(&Layer::Environment).is_err()
}

/// Finds the layers and the module path. Paths stay as they were given, so that messages name files as the user does.
fn layout(
    options: &TreeSetup,
    environment: Option<&str>,
    files: &dyn Files,
) -> Result<Layout, Diagnostics> {
    let environment = environment_config(options, environment)?;
    let global = global_config(options);
    if let Some(global) = &global
        && !global.is_file()
    {
        let flag = if options.global_config.is_some() { "--global-config" } else { "--confdir" };
        return Err(no_config(global, flag));
    }
    let mut settings = Settings::default();
    settings.modulepath.clone_from(&options.modulepath);
    settings.basemodulepath.clone_from(&options.basemodulepath);
    settings.codedir.clone_from(&options.codedir);
    settings.confdir.clone_from(&options.confdir);
    settings.environmentpath.clone_from(&options.environmentpath);
    settings.working_directory = std::env::current_dir().ok();
    let mut layout = Layout {
        global: global.as_deref().map(text),
        module_path: Vec::new(),
        environment: environment.as_deref().map(text),
    };
    // An environment has modules even if it has no hiera.yaml, as with Hiera 3.
    let config = environment.or_else(|| {
        let directory = PathBuf::from(layout.environment_directory(files));
        let mut signs = ["environment.conf", "manifests", "modules"].into_iter();
        let is_environment = signs.any(|sign| files.exists(&text(&directory.join(sign))));
        is_environment.then(|| directory.join("hiera.yaml"))
    });
    layout.module_path = match settings.module_path(config.as_deref(), files) {
        Ok(path) => path,
        // A revision may have an unreadable `environment.conf` that has been repaired since. Its hosts
        // fail, and it borrows the module path so that it can be compared.
        Err(error) => {
            let repaired = settings.module_path(config.as_deref(), &*disk());
            repaired.map_err(|_| error.into_diagnostics())?
        }
    };
    Ok(layout)
}

/// Whether a hiera.yaml is valid only as the global layer, as one of version 3 is.
pub(crate) fn needs_global_layer(config: &str) -> bool {
    let name = Some(config.to_owned());
    let layout = Layout { global: name.clone(), environment: name, module_path: Vec::new() };
    let tree = Tree::from_layout(layout, disk());
    tree.levels(&Layer::Environment).is_err() && tree.levels(&Layer::Global).is_ok()
}

/// Lists the names of all environments, including those without a hiera.yaml.
pub(crate) fn environments(options: &TreeSetup) -> Result<Vec<String>, Diagnostics> {
    let Some(base) = options.environments() else { return Ok(Vec::new()) };
    let names = disk().list(&text(&base), Entries::All);
    let mut names =
        names.map_err(|failure| Diagnostic::error("io", failure.message))?.unwrap_or_default();
    names.retain(|name| !name.starts_with('.') && base.join(name).is_dir());
    Ok(names)
}

/// `--environment` wins. Otherwise the host chooses among several environments, or the name comes
/// from a path like `environments/production/hiera.yaml`.
fn environment_name(options: &TreeSetup, of_host: Option<&str>) -> Option<String> {
    if let Some(name) = &options.environment {
        return Some(name.clone());
    }
    if options.has_environments() {
        return Some(of_host.unwrap_or(DEFAULT_ENVIRONMENT).to_owned());
    }
    strata_hiera::environment_name(&config_file(options.config.as_deref()?)).map(str::to_owned)
}

fn config_file(given: &Path) -> PathBuf {
    if given.is_dir() { given.join("hiera.yaml") } else { given.to_owned() }
}

fn global_config(options: &TreeSetup) -> Option<PathBuf> {
    let of_puppet = || options.confdir.as_ref().map(|directory| directory.join("hiera.yaml"));
    options.global_config.clone().or_else(of_puppet)
}

/// Returns the path of the environment's `hiera.yaml`, or `None` if the site has no environment layer.
fn environment_config(
    options: &TreeSetup,
    name: Option<&str>,
) -> Result<Option<PathBuf>, Diagnostics> {
    if let Some(base) = options.environments() {
        let name = name.unwrap_or(DEFAULT_ENVIRONMENT);
        check_environment(options, name)?;
        return Ok(Some(base.join(name).join("hiera.yaml")));
    }
    match (&options.config, &options.search) {
        // The search gives this path even if the file is missing, as for a module without data. So it is not checked.
        (Some(found), Some(_)) => Ok(Some(found.clone())),
        (Some(given), None) => {
            let config = config_file(given);
            if config.is_file() { Ok(Some(config)) } else { Err(no_config(&config, "--config")) }
        }
        (None, Some(Err(errors))) => Err(errors.clone()),
        (None, None) if options.directory.join("hiera.yaml").is_file() => {
            Ok(Some(options.directory.join("hiera.yaml")))
        }
        (None, _) => Ok(None),
    }
}

fn no_config(path: &Path, flag: &str) -> Diagnostics {
    let of = if flag == "--config" { "the environment" } else { "the global layer" };
    Diagnostic::error("usage", format!("cannot find `{}`", path.slashed()))
        .hint(format!("pass {of}'s hiera.yaml with `{flag}`"))
        .into()
}

fn text(path: &Path) -> String {
    path.slashed().into_owned()
}

/// Rejects an `--assume-missing` that would have no effect.
pub(crate) fn check_assumed<'t>(
    options: &TreeSetup,
    trees: impl IntoIterator<Item = &'t Tree>,
) -> Result<(), Diagnostics> {
    if options.assume_missing.is_empty() {
        return Ok(());
    }
    let mut unknown: Vec<String> = Vec::new();
    for tree in trees {
        for name in [tree.unknown_levels(), tree.levels_without_datadir()].concat() {
            if !unknown.contains(&name) {
                unknown.push(name);
            }
        }
    }
    let Some(wrong) = options.assume_missing.iter().find(|name| !unknown.contains(name)) else {
        return Ok(());
    };
    let message = format!("no level `{wrong}` has a function that Strata cannot run");
    let error = Diagnostic::error("usage", message);
    let error = match did_you_mean(wrong, unknown.iter().map(String::as_str)) {
        Some(close) => error.hint(format!("did you mean `{close}`?")),
        None if unknown.is_empty() => error.hint("remove `--assume-missing`"),
        None => error.hint(format!("the levels are `{}`", unknown.join("`, `"))),
    };
    Err(error.into())
}

/// Returns the sorted names of the visible subdirectories that have a `hiera.yaml`.
pub(crate) fn trees_in(directory: &str) -> Vec<String> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let mut names: Vec<String> = entries
        .filter(|entry| entry.path().join("hiera.yaml").is_file())
        .filter_map(|entry| entry.file_name().into_string().ok())
        .filter(|name| !name.starts_with('.') && !name.contains(char::is_control))
        .collect();
    names.sort_unstable();
    names
}

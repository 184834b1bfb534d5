//! Data that hosts read but the checkout lacks: secrets from another repository, or generated files.
//!
//! Most missing files are simply missing, such as that of a host without settings of its own. These
//! three count as unknown data instead:
//!
//! * a `datadir`;
//! * a directory whose name suggests secrets;
//! * a file whose path has no variables, other than the boilerplate `common.yaml`.

use strata_diagnostics::Span;
use strata_files::Entries;
use strata_files::path::is_absolute;
use strata_hiera::Tree;
use strata_hiera::index::{AnyHost, Level, Place, Section};

const PRIVATE: [&str; 5] = ["secret", "secure", "private", "credential", "vault"];

pub(crate) struct Absent {
    pub path: String,
    /// Where `hiera.yaml` names it.
    pub span: Span,
    /// Its position among the level's locations, or `None` for the whole `datadir`.
    pub position: Option<usize>,
}

pub(crate) fn absent(tree: &Tree, level: &Level) -> Vec<Absent> {
    if level.layer().is_module() || level.section() != Section::Main || level.is_assumed_missing() {
        return Vec::new();
    }
    // Git leaves an empty directory for a submodule that is not checked out.
    let is_empty = |directory: &str| {
        tree.files()
            .list(directory, Entries::All)
            .is_ok_and(|names| names.iter().flatten().all(|name| name.starts_with('.')))
    };
    let (datadir, span) = level.datadir();
    let fixed = if datadir.contains("%{") { fixed_directory(datadir) } else { datadir };
    if !span.is_none() && level.paths().any(|(path, _)| !is_absolute(path)) && is_empty(fixed) {
        return vec![Absent { path: fixed.to_owned(), span, position: None }];
    }
    // An error here is reported when the level is located.
    let places = if level.has_plain_paths() {
        tree.places(level, &AnyHost).unwrap_or_default()
    } else {
        Vec::new()
    };
    let of_path = |(at, (template, span)): (usize, (&str, Span))| {
        let private = private_directory(template)
            .filter(|_| fixed == datadir)
            .map(|directory| format!("{datadir}/{directory}"));
        let path = match (private, places.get(at)) {
            (Some(directory), _) if is_empty(&directory) => directory,
            (_, Some(Place::Path(path)))
                if !is_boilerplate(template) && !tree.files().exists(path) =>
            {
                path.clone()
            }
            _ => return None,
        };
        Some(Absent { path, span, position: Some(if places.is_empty() { 0 } else { at }) })
    };
    level.paths().enumerate().filter_map(of_path).collect()
}

/// Hiera 3 leaves out the extension, and tries that of each backend.
fn is_boilerplate(template: &str) -> bool {
    template.rsplit_once('.').map_or(template, |(stem, _)| stem) == "common"
}

/// Returns the directory of a path, up to the first variable or wildcard.
fn fixed_directory(path: &str) -> &str {
    let fixed = path.split(['%', '*', '{']).next().unwrap_or_default();
    fixed.rsplit_once('/').map_or(".", |(directory, _)| directory)
}

fn private_directory(template: &str) -> Option<&str> {
    let first = fixed_directory(template).split('/').next()?;
    PRIVATE.iter().any(|word| first.to_lowercase().contains(word)).then_some(first)
}

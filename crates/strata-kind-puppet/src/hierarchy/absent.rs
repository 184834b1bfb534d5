//! Data that hosts read but the checkout lacks: secrets from another repository, or generated files.
//!
//! Most missing files are simply missing, such as that of a host without settings of its own. These
//! count as unknown data instead, on each level that is in the main `hierarchy`, outside modules, and not assumed missing:
//!
//! * a `datadir` that `hiera.yaml` sets, unless the repository is a module;
//! * a directory whose name suggests secrets, or whose path is absolute;
//! * a file, or the directory of a glob, whose path has no variables, other than the boilerplate `common`;
//! * the files of an eyaml level, if the environment's `.gitignore` has them.

use strata_diagnostics::Span;
use strata_files::Entries;
use strata_files::gitignore::is_ignored_and_absent;
use strata_files::path::{clean, is_absolute, join};
use strata_hiera::Tree;
use strata_hiera::index::{AnyHost, Level, Place, Reader, Section};

use super::{LevelId, SourceId};
use crate::{Site, is_own_module};

const PRIVATE: [&str; 5] = ["secret", "secure", "private", "credential", "vault"];

/// A file or a directory that a level names, and that the checkout lacks.
pub(crate) struct Absent {
    pub path: String,
    /// Where `hiera.yaml` names it.
    pub span: Span,
    /// Its position among the level's locations, or `None` for the whole `datadir`.
    pub position: Option<usize>,
    /// Whether it is encrypted data that git ignores.
    is_ignored: bool,
}

impl Absent {
    /// Whether the server surely has it although the checkout does not: it is ignored, outside the environment, or named as private.
    pub(crate) fn is_kept_apart(&self, tree: &Tree) -> bool {
        if self.is_ignored {
            return true;
        }
        let home = clean(&tree.layout().environment_directory(tree.files()));
        let path = clean(&self.path);
        let inside =
            if home == "." { Some(&*path) } else { path.strip_prefix(&format!("{home}/")) };
        inside.is_none_or(|path| is_absolute(path) || path.starts_with("../") || is_private(path))
    }
}

impl Site {
    /// Whether the server may have data that the checkout lacks. It may set any key.
    pub(crate) fn has_absent_data(&self) -> bool {
        !self.absent_places().is_empty()
    }

    /// Counts the places of such data that are searched before a source.
    pub(crate) fn absent_places_above(&self, id: SourceId) -> usize {
        let rank = self.hierarchy.rank(id);
        self.absent_places().iter().filter(|place| **place < rank).count()
    }

    /// Lists the places of absent data, each as a level and a position among its locations.
    fn absent_places(&self) -> &[(LevelId, usize)] {
        self.absent_places.get_or_init(|| {
            let mut places = Vec::new();
            for (id, level) in self.hierarchy.levels.iter().enumerate() {
                for data in absent(&self.tree, level) {
                    places.push((id, data.position.unwrap_or_default()));
                }
            }
            places
        })
    }
}

/// Lists the absent data of one level, by the rules at the top of this file.
pub(crate) fn absent(tree: &Tree, level: &Level) -> Vec<Absent> {
    if level.layer().is_module() || level.section() != Section::Main || level.is_assumed_missing() {
        return Vec::new();
    }
    let (datadir, span) = level.datadir();
    let has_tokens = datadir.contains("%{");
    let fixed = if has_tokens { fixed_directory(datadir) } else { datadir };
    let is_datadir_used = level.paths().any(|(path, _)| !is_absolute(path));
    // A `datadir` without a span is the default one. Nobody asked for that, so it may be missing.
    if !span.is_none() && is_datadir_used && is_empty(tree, fixed) {
        // A module may lack its `datadir`: the template for new modules has a `hiera.yaml`, whether or not there will be data.
        if is_own_module(tree) {
            return Vec::new();
        }
        return vec![Absent { path: fixed.to_owned(), span, position: None, is_ignored: false }];
    }

    // An error here is reported when the level is located.
    let places = if level.has_plain_paths() {
        tree.places(level, &AnyHost).unwrap_or_default()
    } else {
        Vec::new()
    };
    let mut all = Vec::new();
    for (at, (template, span)) in level.paths().enumerate() {
        // Without `places`, as for globs, a path may give any number of locations. So its position is unknown: assume the first.
        let position = Some(if places.is_empty() { 0 } else { at });
        let absent_at = |path| Absent { path, span, position, is_ignored: false };
        if is_absolute(template)
            && is_empty(tree, fixed_directory(template))
            && template.contains(['%', '*', '{'])
        {
            all.push(absent_at(fixed_directory(template).to_owned()));
            continue;
        }
        let directory = private_directory(template).or_else(|| directory_of_glob(level, template));
        if !has_tokens && let Some(name) = directory {
            let directory = format!("{datadir}/{name}");
            if is_empty(tree, &directory) {
                all.push(absent_at(directory));
                continue;
            }
        }
        if level.reader() == Some(Reader::Eyaml)
            && let Some(path) = places.get(at).and_then(|place| ignored_path(tree, place))
        {
            all.push(Absent { is_ignored: true, ..absent_at(path) });
        } else if let Some(Place::Path(path)) = places.get(at)
            && !is_boilerplate(template)
            && !tree.files().exists(path)
        {
            all.push(absent_at(path.clone()));
        }
    }
    all
}

/// Returns the path of a place, with `*` for each variable, if git ignores its files and the checkout has none.
fn ignored_path(tree: &Tree, place: &Place) -> Option<String> {
    let path = match place {
        Place::Path(path) => path.clone(),
        Place::Pattern(parts) => parts.join("*"),
        Place::Elsewhere => return None,
    };
    let files = tree.files();
    let start = files.identity(".");
    let home = clean(&join(&start, &tree.layout().environment_directory(files)));
    let is_ignored = is_ignored_and_absent(files, &home, &join(&start, &path));
    (is_ignored && files.glob(&path).is_ok_and(|found| found.is_empty())).then_some(path)
}

/// Whether a directory is missing, or has only hidden files. Git leaves an empty directory for a
/// submodule that is not checked out.
fn is_empty(tree: &Tree, directory: &str) -> bool {
    let Ok(names) = tree.files().list(directory, Entries::All) else { return false };
    names.iter().flatten().all(|name| name.starts_with('.'))
}

/// Whether a path is `common.yaml`, with any extension or, as in Hiera 3, without one.
fn is_boilerplate(template: &str) -> bool {
    template.rsplit_once('.').map_or(template, |(stem, _)| stem) == "common"
}

/// Returns the directory of a path, up to the first variable or wildcard.
fn fixed_directory(path: &str) -> &str {
    let fixed = path.split(['%', '*', '{']).next().unwrap_or_default();
    fixed.rsplit_once('/').map_or(".", |(directory, _)| directory)
}

/// Returns the first directory of a path, if its name suggests secrets.
fn private_directory(template: &str) -> Option<&str> {
    let first = fixed_directory(template).split('/').next()?;
    is_private(first).then_some(first)
}

/// Returns the directory in which a glob without variables searches, unless that is the `datadir`.
fn directory_of_glob<'t>(level: &Level, template: &'t str) -> Option<&'t str> {
    let directory = fixed_directory(template);
    let is_fixed_glob = !level.has_plain_paths() && !template.contains("%{");
    (is_fixed_glob && directory != "." && !is_boilerplate(directory)).then_some(directory)
}

fn is_private(path: &str) -> bool {
    PRIVATE.iter().any(|word| path.to_lowercase().contains(word))
}

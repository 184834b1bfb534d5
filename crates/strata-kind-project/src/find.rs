//! Finds the layered manifest or the CCM document that a site file or an option names.
//!
//! `strata init` also finds one that nothing names. Other commands only say that there is one.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::Files;
use strata_files::path::{PathExt as _, join};
use strata_repository::settings::{KindSettings, SettingsReader};
use strata_repository::{
    FoundSite, Kind, Search, Settings, TreeOptions, Unnamed, Usage, disk, listed, real,
};
use strata_value::Value;

use crate::manifest::ABOUT;
use crate::project::SiteProject;
use crate::settings::{ProjectSettings, SITE_SETTINGS};
use crate::site::ProjectSite;
use crate::{Project, without_layers};

/// A manifest or a document is near the top. Deeper files are layers, facts and fixtures.
const PATTERN: &str = "{,*/,*/*/}*.{yaml,yml,json}";
const MAX_BYTES: u64 = 16 << 20;

/// The kind of layered projects and CCM documents.
#[derive(Debug)]
pub struct ProjectKind;

impl Kind for ProjectKind {
    fn usage(&self) -> &'static Usage {
        &Usage {
            about: ABOUT,
            signs: "layered project or CCM document that a `strata.toml` names",
            options: &[
                "--data-hierarchy",
                "--data-only",
                "--environment",
                "--fact",
                "--facts",
                "--like",
            ],
            instead_of_options: "it is only for a Hiera tree; remove it, or name a tree with `--config`",
            tables: &["group"],
            site_settings: SITE_SETTINGS,
            is_guessed: false,
            has_commands: false,
        }
    }

    fn read_settings(&self, reader: &mut SettingsReader<'_>) -> Arc<dyn KindSettings> {
        Arc::new(ProjectSettings::read(reader))
    }

    fn find(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let (project, home) = match (&tree.data_hierarchy, Project::named_in(search.settings)) {
            (Some(manifest), _) => of_manifest(manifest, search.settings)?,
            (None, Some(project)) => (project.clone(), search.settings.home().to_owned()),
            (None, None) => {
                let site = without_layers::find(search, &tree);
                return Ok(site.map(|site| FoundSite::new(site, tree)));
            }
        };
        let project = SiteProject::Named(project);
        Ok(Some(FoundSite::new(ProjectSite { project, home }, tree)))
    }

    fn find_unnamed(&self, directory: &Path) -> Result<Option<Unnamed>, Diagnostics> {
        let Some(project) = below(directory)? else { return Ok(None) };
        let settings =
            ProjectSettings::naming(seen_from_above(&project, directory), &Settings::default());
        Ok(Some(Unnamed { settings: Arc::new(settings), error: unnamed(&project) }))
    }
}

/// Returns the project in a directory or below it, with paths that are relative to that directory.
///
/// The one nearest to the top wins. Several that are equally near are an error.
fn below(directory: &Path) -> Result<Option<Project>, Diagnostics> {
    let mut found = all_below(directory);
    let depth = |project: &Project| project.file().matches('/').count();
    let nearest = found.iter().map(depth).min();
    found.retain(|project| Some(depth(project)) == nearest);
    if found.len() < 2 {
        return Ok(found.pop());
    }
    let paths = listed(found.iter().map(|project| Path::new(project.file())));
    let error = Diagnostic::error("usage", format!("there are several sites here: {paths}"));
    let hint = "write `strata.toml` yourself, with `data-hierarchy = \"FILE\"` or `document = \"FILE\"` under `[site]`";
    Err(error.hint(hint).into())
}

/// Lists the manifests that a search finds for a root module: in its directory, and in the user's if that is just above.
pub(crate) fn manifests_for(root_module: &Path) -> Vec<PathBuf> {
    let wanted = real(root_module);
    let here = Path::new("");
    // A manifest beside the root module belongs to it only if no other directory has code.
    let is_only_module = wanted.parent() == Some(&real(here))
        && self::root_module(&*disk(), "", "hierarchy.yaml")
            .is_some_and(|module| real(module) == wanted);
    let top = if is_only_module { here } else { root_module };
    let mut manifests = Vec::new();
    for project in all_below(top) {
        if let Project::Manifest { configuration, manifest } = seen_from_above(&project, top)
            && real(configuration) == wanted
        {
            manifests.push(manifest.into());
        }
    }
    manifests
}

fn all_below(directory: &Path) -> Vec<Project> {
    let files = disk();
    let top = directory.slashed();
    let pattern = join(&strata_files::escape_glob(&top), PATTERN);
    let mut found = Vec::new();
    for path in files.glob(&pattern).unwrap_or_default() {
        // Read only regular files. Opening a named pipe would take its content from the command that is to read it.
        if !Path::new(&path).is_file() {
            continue;
        }
        let relative = Path::new(&path).strip_prefix(directory).unwrap_or(Path::new(&path));
        let mut inner =
            relative.ancestors().skip(1).filter(|ancestor| !ancestor.as_os_str().is_empty());
        if !inner.any(|ancestor| directory.join(ancestor).join(Settings::FILE_NAME).exists()) {
            found.extend(project(&*files, &top, &relative.slashed()));
        }
    }
    found
}

/// Starts the paths of a project [`below`] a directory with that directory.
fn seen_from_above(project: &Project, directory: &Path) -> Project {
    let mut project = project.clone();
    let paths = match &mut project {
        Project::Manifest { configuration, manifest } => vec![configuration, manifest],
        Project::Document { path, .. } => vec![path],
    };
    for path in paths {
        *path = join(&directory.slashed(), path);
    }
    project
}

/// Returns the error for a project that no site file names.
fn unnamed(project: &Project) -> Diagnostics {
    let file = listed([Path::new(project.file())]);
    let (kind, other_way) = match project {
        Project::Manifest { .. } => {
            ("a layered project", format!("pass `--data-hierarchy {}`", project.file()))
        }
        Project::Document { .. } => {
            ("a CCM document", format!("run `strata resolve {}` for one host", project.file()))
        }
    };
    let error = Diagnostic::error(
        "usage",
        format!("found {kind}, {file}, but no `{}`", Settings::FILE_NAME),
    );
    error.hint(format!("run `strata init`, or {other_way}")).into()
}

/// Returns the project of `--data-hierarchy`, with the directory that has its facts and tests.
fn of_manifest(manifest: &Path, site: &Settings) -> Result<(Project, PathBuf), Diagnostics> {
    strata_repository::existing(manifest)?;
    let manifest = manifest.slashed().into_owned();
    let configuration = match Project::named_in(site) {
        Some(Project::Manifest { configuration, .. }) => Some(configuration.clone()),
        _ => root_module(&*disk(), ".", &manifest),
    };
    let Some(configuration) = configuration else {
        let error =
            Diagnostic::error("usage", format!("there is no `.hcl` file at or above `{manifest}`"));
        return Err(error
            .hint("name the directory of the root module as `configuration` in `strata.toml`")
            .into());
    };
    let home = site.file().and_then(Path::parent).unwrap_or(Path::new(&configuration)).to_owned();
    Ok((Project::Manifest { configuration, manifest }, home))
}

fn project(files: &dyn Files, top: &str, path: &str) -> Option<Project> {
    let text =
        strata_codec::decode(path, files.read(&join(top, path), MAX_BYTES).ok()??.into_vec())
            .ok()?;
    // Look for a telling word before parsing, because most files are facts, which take long to parse.
    if !text.contains("layers") && !text.contains("overrides") && !text.contains("hierarchy") {
        return None;
    }
    let root =
        yaml::read(&SourceFile::new(path, text), Flavor::Core, &Limits::default()).ok()?.value;
    let at = |names: &[&str]| {
        names.iter().try_fold(&root, |value, name| value.as_map()?.get((*name).into()))
    };
    if let Some(layers) = at(&["layers"]).and_then(Value::as_seq) {
        let has_path = |layer: &Value| {
            layer.as_map().is_some_and(|entries| entries.get("path".into()).is_some())
        };
        let configuration =
            root_module(files, top, path).filter(|_| layers.iter().all(has_path))?;
        return Some(Project::Manifest { configuration, manifest: path.to_owned() });
    }
    let is_map = |name| at(&[name]).is_some_and(|value| value.as_map().is_some());
    let has_order = at(&["hierarchy", "order"]).is_some_and(|value| value.as_seq().is_some());
    let is_document = has_order || is_map("data") && is_map("overrides");
    is_document.then(|| Project::Document { path: path.to_owned(), data_key: "data".to_owned() })
}

/// Takes the nearest directory with HCL at or above the manifest, or else the only one beside those.
fn root_module(files: &dyn Files, top: &str, manifest: &str) -> Option<String> {
    let with_code = |pattern: &str| {
        let pattern = join(&strata_files::escape_glob(top), &join(pattern, "*.{hcl,hcl.json}"));
        files.glob(&pattern).unwrap_or_default()
    };
    let ancestors =
        Path::new(manifest).ancestors().skip(1).map(|directory| join(&directory.slashed(), "."));
    for directory in ancestors {
        if !with_code(&strata_files::escape_glob(&directory)).is_empty() {
            return Some(directory);
        }
    }
    let name = |path: &String| Some(Path::new(path).parent()?.file_name()?.to_str()?.to_owned());
    let mut directories: Vec<_> = with_code("*").iter().filter_map(name).collect();
    directories.dedup();
    directories.pop().filter(|_| directories.is_empty())
}

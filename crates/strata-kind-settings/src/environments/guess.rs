//! Guesses the environments from the names of files.
//!
//! A *base* is a file with shared values, and the file of each environment overrides some of them:
//!
//! | base | environment `live` |
//! | --- | --- |
//! | `values.yaml` | `values-live.yaml`, `values.live.yaml` or `live.values.yaml`, beside it or beside its directory |
//! | `settings.yml` | `settings/live.yml` |
//! | `config/default.yaml`, `base` or `common` | `config/live.yaml`, if that sets some key of the base |
//!
//! The files of some frameworks have [conventions] of their own.
//!
//! A directory has at most one base, which is the first of these that has an environment. So the
//! directory is enough to tell the environments of several bases apart.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::{Entries, Files, path, walk};

use super::conventions::{self, Directory};
use super::encrypted::add_sops_files;
use super::helmfile::HelmfileSearch;
use super::ignored::WithoutIgnored;
use super::listed::PLACEHOLDER;
use super::{Environment, SiteFiles, incomplete};
use crate::conventions::helm;
use crate::probe::file_name;
use crate::{Convention, stacking};

/// The most directories to search for settings. More are an error, which ends the search in a
/// directory that is not a repository, such as a home directory.
const MAX_DIRECTORIES: usize = 100_000;

const YAML: [&str; 2] = ["yaml", "yml"];
pub(super) const ANY_FORMAT: [&str; 4] = ["json", "toml", "yaml", "yml"];

/// A file with one of these names is meant as an environment.
pub(crate) const USUAL_ENVIRONMENTS: [&str; 9] =
    ["dev", "development", "live", "prod", "production", "qa", "stage", "staging", "test"];

/// A base with its environments. All paths start at the top of the search.
#[derive(Default)]
pub(crate) struct Base {
    pub directory: String,
    /// The files of the base: one for each format that it is written in.
    pub files: Vec<String>,
    /// The files on top of the base, by the name of their environment.
    pub environments: BTreeMap<String, Vec<String>>,
    /// The paths of the files on top, each with a [`PLACEHOLDER`] for the name.
    pub patterns: BTreeSet<String>,
    /// The same for the `sops` files on top of these.
    pub sops_patterns: Vec<String>,
    /// With a convention, there are no patterns.
    pub convention: Option<Convention>,
    /// Warnings about sources that the framework reads and Strata cannot.
    pub warnings: Vec<Diagnostic>,
}

/// Among several bases, the one with the first rank keeps the short names of its environments, such as `live`.
///
/// Scripts rely on those names, so a layout that a later version of Strata has learned must not take them away.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    /// Any layout that is not listed below.
    Original,
    /// Spring, ASP.NET or TOML.
    Later,
    /// A layout without a base, or without files on top of it.
    Incomplete,
}

/// The file of an environment.
pub(super) struct EnvironmentFile {
    pub environment: String,
    /// The path, with a [`PLACEHOLDER`] for the name.
    pub pattern: String,
}

/// A walk that collects the bases of a site.
struct BaseSearch<'s> {
    site: SiteFiles<'s>,
    /// The bases found so far, by directory.
    bases: BTreeMap<String, Base>,
    /// The layouts without a base or without environments. They get the files that the others leave.
    incomplete: Vec<Base>,
}

/// Lists the bases at `top` and below, in the order of their directories. It leaves out the files that git ignores.
pub(super) fn bases(files: &dyn Files, top: &str) -> Result<Vec<Base>, Diagnostics> {
    // Search without git first, because most sites of other kinds have no base, and need not wait for it.
    let mut found = search_bases(files, top)?;
    if found.is_empty() {
        return Ok(found);
    }
    let visible = WithoutIgnored::new(files, top);
    if !visible.hides_nothing() {
        found = search_bases(&visible, top)?;
    }
    // node-config has no known environment if each of them loads a script.
    found.retain(|base| !base.environments.is_empty());
    let mut helmfiles = HelmfileSearch::new(files);
    found.retain(|base| !base.is_left_to_helmfile(&mut helmfiles, top));
    Ok(found)
}

/// Whether there is a Helmfile around `top`, or around a base below it. Strata guesses no `values` files there.
pub(crate) fn has_helmfile(files: &dyn Files, top: &str) -> bool {
    let mut helmfiles = HelmfileSearch::new(files);
    helmfiles.finds_around(top)
        || search_bases(files, top)
            .is_ok_and(|all| all.iter().any(|base| base.is_left_to_helmfile(&mut helmfiles, top)))
}

fn search_bases(files: &dyn Files, top: &str) -> Result<Vec<Base>, Diagnostics> {
    let site = SiteFiles { files, top };
    let mut search = BaseSearch { site, bases: BTreeMap::new(), incomplete: Vec::new() };
    if search.walk().is_break() {
        let message =
            format!("there are more than {MAX_DIRECTORIES} directories to search for settings");
        let hint = "run Strata in the directory of the settings, or list them in `strata.toml`";
        return Err(Diagnostic::error("site-setting", message).hint(hint).into());
    }
    incomplete::add_unclaimed(&mut search.bases, search.incomplete);
    for base in search.bases.values_mut() {
        add_sops_files(base, site);
    }
    Ok(search.bases.into_values().collect())
}

/// Names the environments. If there are several bases, each name starts with the directory of its base.
pub(super) fn environments(bases: &[Base]) -> Vec<Environment> {
    let mut all = Vec::new();
    for (base, prefix) in bases.iter().zip(prefixes(bases)) {
        for (name, files) in &base.environments {
            all.push(Environment {
                name: prefix.clone() + name,
                files: [&base.files[..], files].concat(),
                convention: base.convention,
                ..Environment::default()
            });
        }
    }
    all
}

/// Returns the start of the names for each base, such as `config:`. It is empty if every other base has a later rank.
pub(super) fn prefixes(bases: &[Base]) -> Vec<String> {
    let ranks: Vec<_> = bases.iter().map(Base::rank).collect();
    let first_rank = ranks.iter().min();
    let is_undisputed = ranks.iter().filter(|rank| Some(*rank) == first_rank).count() == 1;
    let mut prefixes = Vec::new();
    for (base, rank) in bases.iter().zip(&ranks) {
        let is_first = is_undisputed && Some(rank) == first_rank;
        prefixes.push(if is_first { String::new() } else { format!("{}:", base.directory) });
    }
    prefixes
}

impl Base {
    fn is_left_to_helmfile(&self, helmfiles: &mut HelmfileSearch<'_>, top: &str) -> bool {
        self.all_files().any(|file| helm::is_values_file(file))
            && helmfiles.finds_around(&path::join(top, &self.directory))
    }

    fn rank(&self) -> Rank {
        let is_toml = self.files.iter().all(|file| stem(file, &["toml"]).is_some());
        if !self.is_complete() {
            Rank::Incomplete
        } else if is_toml
            || matches!(self.convention, Some(Convention::Spring | Convention::AspNet))
        {
            Rank::Later
        } else {
            Rank::Original
        }
    }

    /// Whether it has shared values, and files on top of them.
    pub(crate) fn is_complete(&self) -> bool {
        !self.files.is_empty() && self.environments.values().any(|files| !files.is_empty())
    }

    pub(super) fn add_override(&mut self, file: EnvironmentFile) {
        self.environments.entry(file.environment.clone()).or_default().push(file.path());
        self.patterns.insert(file.pattern);
    }

    pub(super) fn all_files(&self) -> impl Iterator<Item = &String> {
        self.files.iter().chain(self.environments.values().flatten())
    }
}

impl EnvironmentFile {
    /// Recognizes a file that is named after its environment, such as `live.yaml`.
    fn of(directory: &str, file: &str, extensions: &[&str]) -> Option<Self> {
        let environment = stem(file, extensions)?;
        if file.starts_with('.') || file == strata_repository::Settings::FILE_NAME {
            return None;
        }
        let pattern = format!("{PLACEHOLDER}{}", &file[environment.len()..]);
        Some(Self { environment: environment.to_owned(), pattern: path::join(directory, &pattern) })
    }

    /// Recognizes a file such as `values-live.yaml` or `live.values.yaml`.
    pub(super) fn of_helm(directory: &str, file: &str) -> Option<Self> {
        let environment = stacking::name_in(file)?;
        let pattern = match file.strip_prefix("values") {
            Some(rest) => format!("values{}", rest.replacen(environment, PLACEHOLDER, 1)),
            None => file.replacen(environment, PLACEHOLDER, 1),
        };
        Some(Self { environment: environment.to_owned(), pattern: path::join(directory, &pattern) })
    }

    fn path(&self) -> String {
        self.pattern.replace(PLACEHOLDER, &self.environment)
    }
}

impl BaseSearch<'_> {
    /// Visits the directories without following links. Returns `Break` if there are too many.
    fn walk(&mut self) -> ControlFlow<()> {
        let mut pending = vec![".".to_owned()];
        for _ in 0..MAX_DIRECTORIES {
            let Some(directory) = pending.pop() else { return ControlFlow::Continue(()) };
            let names = self.site.list(&directory, Entries::Files);
            let mut children = self.site.list(&directory, Entries::Directories);
            if directory != "." && self.should_skip(&directory, &names, &children) {
                continue;
            }
            children.retain(|name| walk::enters(name) && name != "fixtures" && name != "testdata");

            self.find_values(&directory, &names, &children);
            self.find_settings(&directory, &names, &children);
            if self.find_convention(&directory, &names) != Some(Convention::NodeConfig) {
                self.find_defaults(&directory, &names);
            }
            self.incomplete.extend(incomplete::candidate(self.site, &directory, &names));
            for child in &children {
                pending.push(path::join(&directory, child));
            }
        }
        ControlFlow::Break(())
    }

    /// Whether a directory is the result of a build, or a module of Puppet, whose files are for hosts.
    fn should_skip(&self, directory: &str, names: &[String], children: &[String]) -> bool {
        let is_puppet_module = || {
            has_name(children, "manifests")
                && self.site.exists(&path::join(directory, "manifests/init.pp"))
        };
        has_name(names, walk::CACHE_TAG) || is_puppet_module()
    }

    /// Looks for Helm's layout: `values.yaml` with `values-live.yaml` or `values.live.yaml`.
    fn find_values(&mut self, directory: &str, names: &[String], children: &[String]) {
        let overrides: Vec<_> =
            names.iter().filter_map(|name| EnvironmentFile::of_helm(directory, name)).collect();
        if overrides.is_empty() {
            return;
        }
        let base = paths_with_stem(directory, names, "values", &YAML);
        if !base.is_empty() {
            return self.add(&base, overrides);
        }

        // The base may be in a chart one level down.
        let mut charts = Vec::new();
        for child in children {
            let child = path::join(directory, child);
            let base =
                paths_with_stem(&child, &self.site.list(&child, Entries::Files), "values", &YAML);
            if !base.is_empty() {
                charts.push(base);
            }
        }
        if charts.len() > 1 {
            // The files are for the chart that has most of their keys. The first one wins a tie.
            let paths: Vec<_> = overrides.iter().map(EnvironmentFile::path).collect();
            let keys = self.site.root_keys(&paths, None);
            charts.sort_by_cached_key(|base| {
                keys.difference(&self.site.root_keys(base, None)).count()
            });
        }
        if let Some(base) = charts.first() {
            self.add(base, overrides);
        }
    }

    /// Looks for `settings.yml` with `settings/live.yml`.
    fn find_settings(&mut self, directory: &str, names: &[String], children: &[String]) {
        let base = paths_with_stem(directory, names, "settings", &YAML);
        if base.is_empty() || !has_name(children, "settings") {
            return;
        }
        let inner = path::join(directory, "settings");
        let mut overrides = Vec::new();
        for name in self.site.list(&inner, Entries::Files) {
            overrides.extend(EnvironmentFile::of(&inner, &name, &YAML));
        }
        self.add(&base, overrides);
    }

    /// Looks for `config/default.yaml` with `config/live.yaml`.
    fn find_defaults(&mut self, directory: &str, names: &[String]) {
        for &stem in self.stems_of_defaults(directory) {
            let base = paths_with_stem(directory, names, stem, &ANY_FORMAT);
            if base.is_empty() {
                continue;
            }
            let keys = self.site.root_keys(&base, None);
            let mut overrides: Vec<_> = names
                .iter()
                .filter_map(|name| EnvironmentFile::of(directory, name, &ANY_FORMAT))
                .collect();
            overrides
                .retain(|file| file.environment != stem && self.is_override(file, &base, &keys));
            return self.add(&base, overrides);
        }
    }

    /// Whether a file beside a base such as `config/default.yaml` is that of an environment.
    fn is_override(
        &self,
        file: &EnvironmentFile,
        base: &[String],
        keys: &BTreeSet<String>,
    ) -> bool {
        // In node-config, the values in this file are the names of environment variables.
        if file.environment == "custom-environment-variables" {
            return false;
        }
        let path = file.path();
        if self.site.may_override(&path, keys, None) {
            return true;
        }
        // An error may hide the keys, and the user must get to see it. So a usual name is enough if the file or its base is broken.
        USUAL_ENVIRONMENTS.contains(&file.environment.as_str())
            && base.iter().chain([&path]).any(|path| self.site.is_broken(path, None))
    }

    /// Lists the stems that a base such as `default.yaml` may have in a directory. The first one that exists wins.
    fn stems_of_defaults(&self, directory: &str) -> &'static [&'static str] {
        let is_top = directory == ".";
        let path =
            if is_top { self.site.files.identity(self.site.top) } else { directory.to_owned() };
        match file_name(&path) {
            "config" => &["default", "base", "common"],
            // The user is in the directory of the files, whatever its name is.
            _ if is_top => &["default"],
            _ => &[],
        }
    }

    /// Looks for the files of a framework. Returns its convention if the directory follows one.
    fn find_convention(&mut self, directory: &str, names: &[String]) -> Option<Convention> {
        let found = Directory { site: self.site, path: directory, names };
        let convention = conventions::recognize(&found)?;
        let outer = self.bases.get(path::parent(directory)).and_then(|base| base.convention);
        // Spring reads `config` together with the directory above it.
        let belongs_to_outer = convention == Convention::Spring
            && outer == Some(convention)
            && file_name(directory) == "config";
        if !belongs_to_outer {
            let base = conventions::base_in(&found, convention);
            self.bases.entry(directory.to_owned()).or_insert(base);
        }
        Some(convention)
    }

    /// Records a base with the files of its environments, unless its directory already has another base.
    fn add(&mut self, base_files: &[String], overrides: Vec<EnvironmentFile>) {
        if overrides.is_empty() {
            return;
        }
        let directory = path::parent(&base_files[0]).to_owned();
        let base = self.bases.entry(directory.clone()).or_insert_with(|| Base {
            directory,
            files: base_files.to_vec(),
            ..Base::default()
        });
        if base.files == base_files && base.convention.is_none() {
            for file in overrides {
                base.add_override(file);
            }
        }
    }
}

pub(super) fn has_name(names: &[String], wanted: &str) -> bool {
    names.iter().any(|name| name == wanted)
}

/// Lists the paths of the files in a directory that have this stem and one of the extensions.
fn paths_with_stem(
    directory: &str,
    names: &[String],
    wanted: &str,
    extensions: &[&str],
) -> Vec<String> {
    let matching = names.iter().filter(|name| stem(name, extensions) == Some(wanted));
    matching.map(|name| path::join(directory, name)).collect()
}

/// Returns the name of a file without its extension, or `None` if the extension is not one of these.
pub(crate) fn stem<'n>(name: &'n str, extensions: &[&str]) -> Option<&'n str> {
    let (stem, extension) = name.rsplit_once('.')?;
    extensions.contains(&extension).then_some(stem)
}

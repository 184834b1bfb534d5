//! Finds the modules of an environment and their files of code, without parsing any.
//!
//! See "Module structure" and "Main manifest directory" in Puppet's manual.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};
use std::sync::OnceLock;

use hashbrown::HashSet;
use strata_diagnostics::Diagnostic;
use strata_files::path::{PathExt as _, clean};
use strata_files::{Entries, FileError, Files};
use strata_hiera::Tree;
use strata_puppet::dependencies::{Dependencies, PUPPETFILE, Source};
use strata_puppet::{Language, loading};
use strata_site::model::parallel;
use strata_site::model::source::io_error;

use super::file::{lossy, read_lossy};
use super::modules::{Modules, is_module_name};
use super::sensitive::Declarations;
use super::settings;

/// The directories with code that runs in the compiler.
const DIRECTORIES: [&str; 8] = [
    "manifests",
    "types",
    "functions",
    "plans",
    "templates",
    "lib/puppet/functions",
    "lib/puppet/parser",
    "lib/puppet_x",
];

/// The modules that hold a site's own code, wherever they come from.
const ROLES_AND_PROFILES: [&str; 4] = ["profile", "profiles", "role", "roles"];

/// Where the code of one environment is.
pub(crate) struct Layout {
    /// The files outside modules, and the errors in finding the modules.
    pub(super) environment: Listing,
    /// The directory of each module.
    pub(super) roots: Vec<Module>,
    pub(super) modules: Modules,
}

#[derive(Default)]
pub(super) struct Listing {
    pub places: Vec<Place>,
    pub errors: Vec<Diagnostic>,
}

/// The directory of a module. Its files are listed on first use.
pub(super) struct Module {
    root: Place,
    /// Where the Puppetfile takes it from.
    source: Option<Source>,
    listing: OnceLock<Listing>,
    /// The keys that this module makes `Sensitive`, if it was searched alone.
    pub declarations: OnceLock<Declarations>,
}

/// A file or a directory of code.
#[derive(Clone, Default)]
pub(crate) struct Place {
    pub path: String,
    /// One of [`DIRECTORIES`].
    pub directory: &'static str,
    /// The name that Puppet loads the file by, such as `web::vhost`. `None` outside modules.
    pub name: Option<String>,
    /// Whether it is in a module that is fetched, or lies outside the environment.
    pub is_external: bool,
    /// `None` if the name does not tell, as with `templates/motd`.
    pub language: Option<Language>,
}

/// Walks directories, and collects the files and errors that it meets.
struct Finder<'a> {
    files: &'a dyn Files,
    listing: Listing,
    modules: Modules,
    /// The identities of the directories walked so far, because symbolic links can form loops.
    visited: HashSet<String>,
}

impl Layout {
    pub(super) fn find(tree: &Tree) -> Self {
        let root = tree.layout().environment_directory(tree.files());
        let mut finder = Finder::new(tree.files());
        let puppetfile = Dependencies::of_puppetfile(&finder.text(&join(&root, PUPPETFILE)));
        let mut modules = finder.modules(&root, &puppetfile, &tree.layout().module_path);
        match finder.own_module(&root) {
            Some(own) => {
                modules.retain(|other| other.name != own.name);
                finder.modules.own.clone_from(&own.name);
                modules.push(own);
            }
            None => finder.environment(&root, tree.manifest_path()),
        }
        let overlooked = finder.overlooked(&root, &modules);
        let mut roots = Vec::new();
        for root in modules.iter().cloned().chain(overlooked) {
            let listed = root.module().and_then(|name| puppetfile.module(name));
            let source = listed.map(|module| module.source.clone());
            roots.push(Module {
                root,
                source,
                listing: OnceLock::new(),
                declarations: OnceLock::new(),
            });
        }
        finder.modules.install(modules);
        Self { environment: finder.listing, roots, modules: finder.modules }
    }

    pub(super) fn module(&self, name: &str) -> Option<&Module> {
        self.roots.iter().find(|module| module.name() == name)
    }

    /// Lists the environment's own files, and then those of some modules.
    pub(super) fn listings(
        &self,
        files: &dyn Files,
        is_wanted: impl Fn(&Module) -> bool,
    ) -> Vec<&Listing> {
        let wanted: Vec<_> = self.roots.iter().filter(|module| is_wanted(module)).collect();
        let mut all = vec![&self.environment];
        all.extend(parallel::map(&wanted, |&module| module.listing(files)));
        all
    }
}

impl Module {
    pub(super) fn name(&self) -> &str {
        self.root.name.as_deref().unwrap_or_default()
    }

    pub(super) fn directory(&self) -> &str {
        &self.root.path
    }

    pub(super) fn contains(&self, path: &str) -> bool {
        path.strip_prefix(&self.root.path).is_some_and(|rest| rest.starts_with('/'))
    }

    /// Whether it is a *library*: a release that was written for any site. A module from git may be the site's own.
    pub(super) fn is_library(&self, files: &dyn Files) -> bool {
        let has = |name| files.exists(&format!("{}/{name}", self.root.path));
        match &self.source {
            _ if ROLES_AND_PROFILES.contains(&self.name()) => false,
            Some(source) => matches!(source, Source::Forge { .. }),
            None if self.root.is_external => has("metadata.json"),
            // Only the archives of the Forge have this file.
            None => has("checksums.json"),
        }
    }

    /// Whether it looks like a library that comes from git or was copied in. A site keeps its own modules apart.
    pub(super) fn is_like_library(&self, files: &dyn Files) -> bool {
        let parent = self.root.path.rsplit('/').nth(1).unwrap_or_default();
        let is_own = ["dist", "site", "site-modules"].contains(&parent)
            || ROLES_AND_PROFILES.contains(&self.name())
            || self.source == Some(Source::Local);
        !is_own && files.exists(&format!("{}/metadata.json", self.root.path))
    }

    pub(super) fn listing(&self, files: &dyn Files) -> &Listing {
        self.listing.get_or_init(|| {
            let mut finder = Finder::new(files);
            finder.walk_all(&self.root, &DIRECTORIES);
            finder.listing
        })
    }

    /// Returns the file that is named for a definition, if it exists.
    pub(super) fn file_of(
        &self,
        files: &dyn Files,
        directory: &'static str,
        name: &str,
    ) -> Option<Place> {
        let path = join(&self.root.path, loading::file_of(directory, name));
        let name = Some(name.to_owned());
        let place =
            Place { path, directory, name, language: Some(Language::Manifest), ..self.root };
        files.exists(&place.path).then_some(place)
    }
}

impl Place {
    pub(crate) fn is_main_manifest(&self) -> bool {
        self.name.is_none() && self.directory == "manifests"
    }

    pub(crate) fn module(&self) -> Option<&str> {
        self.name.as_deref().map(loading::module_of)
    }

    /// Returns the directory and the name of the definition that Puppet loads from this file.
    pub(crate) fn home(&self) -> Option<(&str, &str)> {
        Some((self.directory, self.name.as_deref()?))
    }

    /// Returns how early Puppet searches this file for a definition, or `None` if it never loads it from here.
    ///
    /// A definition that lacks a file of its own counts last from anywhere in its module, so that its keys are checked.
    pub(super) fn rank(&self, directory: &str, name: &str, has_own_file: bool) -> Option<usize> {
        let Some(own) = &self.name else { return Some(0) };
        match loading::namespaces(name).position(|namespace| namespace == own) {
            Some(position) if self.directory == directory => Some(position + 1),
            _ if !has_own_file && self.module() == Some(loading::module_of(name)) => {
                Some(usize::MAX)
            }
            _ => None,
        }
    }

    fn child(&self, entry: &str) -> Self {
        let (_, extension) = entry.rsplit_once('.').unwrap_or((entry, ""));
        let language = match (self.directory, extension) {
            ("manifests" | "types" | "functions", "pp") => Some(Language::Manifest),
            ("plans", "pp") => Some(Language::Plan),
            ("templates", "epp") => Some(Language::Epp),
            ("templates", "erb") => Some(Language::Erb),
            (directory, "rb") if directory.starts_with("lib") => Some(Language::Ruby),
            _ => None,
        };
        let name = self.name.as_ref().map(|parent| loading::name_of(parent, entry));
        Self { path: format!("{}/{entry}", self.path), name, language, ..*self }
    }
}

impl<'a> Finder<'a> {
    fn new(files: &'a dyn Files) -> Self {
        Self {
            files,
            listing: Listing::default(),
            modules: Modules::default(),
            visited: HashSet::new(),
        }
    }

    /// Lists the installed modules, and notes those that should be.
    fn modules(
        &mut self,
        root: &str,
        puppetfile: &Dependencies,
        module_path: &[String],
    ) -> Vec<Place> {
        self.modules.are_computed = puppetfile.may_list_more();
        let listed: Vec<_> = puppetfile.names().map(str::to_owned).collect();
        let is_local = |name: &str| {
            puppetfile.module(name).is_some_and(|module| module.source == Source::Local)
        };
        let mut fetched: HashSet<_> =
            listed.iter().filter(|name| !is_local(name)).cloned().collect();
        if self.own_module(root).is_some() {
            fetched.extend(needed_by_module(self.files, root).names().map(str::to_owned));
        }
        let real_root = tidy(self.files.identity(root));
        let mut found = BTreeMap::new();
        for base in module_path {
            let prefix = prefix_of(base);
            for name in self.list(base).into_iter().flatten().filter(|name| is_module_name(name)) {
                let path = format!("{prefix}{name}");
                let is_empty = if has_manifests(self.files, &path) {
                    false
                } else {
                    let Some(entries) = self.list(&path) else { continue };
                    entries.is_empty()
                };
                let is_external = fetched.contains(&name)
                    || !is_inside(&tidy(self.files.identity(&path)), &real_root);
                let place =
                    Place { path, name: Some(name.clone()), is_external, ..Place::default() };
                // A Git submodule is an empty directory until it is checked out.
                let installed = if is_empty { None } else { Some(place) };
                // The first directory of the module path wins.
                found.entry(name).or_insert(installed);
            }
        }
        self.modules.expected.extend(listed.iter().chain(found.keys()).cloned());
        found.into_values().flatten().collect()
    }

    /// Finds modules that only the server's settings put in the module path. Only their calls count.
    fn overlooked(&mut self, root: &str, installed: &[Place]) -> Vec<Place> {
        let files = self.files;
        let find = |base: &str, name: &str| {
            let path = join(base, name);
            let is_new =
                is_module_name(name) && installed.iter().all(|root| root.module() != Some(name));
            if !is_new || !files.exists(&join(&path, "manifests")) {
                return None;
            }
            Some(Place { path, name: Some(name.to_owned()), ..Place::default() })
        };
        let has_roles = |base: &String| {
            ["profile", "profiles", "role"].iter().any(|name| find(base, name).is_some())
        };
        let bases = [".", "site", "site-modules", "dist", "modules"].map(|base| join(root, base));
        let Some(base) = bases.into_iter().find(has_roles) else { return Vec::new() };
        let found: Vec<_> =
            self.list(&base).iter().flatten().filter_map(|name| find(&base, name)).collect();
        self.modules.expected.extend(found.iter().filter_map(|root| root.name.clone()));
        self.modules.overlooked = Some(base);
        found
    }

    fn own_module(&self, root: &str) -> Option<Place> {
        let name = own_module(self.files, root)?;
        Some(Place { path: root.to_owned(), name: Some(name), ..Place::default() })
    }

    /// Lists the environment's code outside modules. `named` is the main manifest that the user has named, if any.
    fn environment(&mut self, root: &str, named: Option<&str>) {
        let text = self.text(&join(root, "environment.conf"));
        let manifest = settings::manifest(&text).filter(|_| named.is_none());
        let path = named.map_or_else(|| join(root, manifest.unwrap_or("manifests")), clean);
        let main = Place { path, directory: "manifests", ..Place::default() };
        if !self.files.exists(&main.path) {
            // A missing main manifest is an error only if `environment.conf` names it.
            if let Some(path) = manifest {
                let error =
                    Diagnostic::error("io", format!("cannot find the main manifest `{path}`"));
                self.listing.errors.push(error.hint("check `manifest` in environment.conf"));
            }
            // `puppet apply` may get any manifest at the top, so the keys that those read are in use.
            for name in self.list(root).unwrap_or_default() {
                if name.rsplit_once('.').is_some_and(|(_, extension)| extension == "pp") {
                    let path = join(root, name);
                    let language = Some(Language::Manifest);
                    self.listing.places.push(Place { path, language, ..main.clone() });
                }
            }
        } else if self.list(&main.path).is_some() {
            self.walk(main);
        } else {
            self.listing.places.push(Place { language: Some(Language::Manifest), ..main });
        }
        self.walk_all(&Place { path: root.to_owned(), ..Place::default() }, &DIRECTORIES[1..]);
    }

    fn walk_all(&mut self, root: &Place, directories: &[&'static str]) {
        for directory in directories {
            let path = join(&root.path, directory);
            if self.files.exists(&path) {
                self.walk(Place { path, directory, ..root.clone() });
            }
        }
    }

    fn walk(&mut self, directory: Place) {
        let mut pending = vec![directory];
        while let Some(place) = pending.pop() {
            if place.language.is_some() {
                self.listing.places.push(place);
            } else if let Some(entries) = self.list_code(&place) {
                if self.visited.insert(self.files.identity(&place.path)) {
                    pending.extend(entries.iter().rev().map(|entry| place.child(entry)));
                }
            } else if matches!(place.directory, "templates" | "plans") {
                self.listing.places.push(place);
            }
        }
    }

    /// Lists a directory of code. In `templates`, hidden files count, as a template is often named like the dot file it makes.
    fn list_code(&mut self, place: &Place) -> Option<Vec<String>> {
        if place.directory != "templates" {
            return self.list(&place.path);
        }
        let mut entries = self.record(self.files.list(&place.path, Entries::All))?;
        // These belong to editors, to macOS and to version control.
        let is_foreign = |name: &str| {
            name.ends_with(['~', '#'])
                || [".#", "._"].iter().any(|start| name.starts_with(start))
                || matches!(name, ".git" | ".svn")
        };
        entries.retain(|name| !is_foreign(name));
        Some(entries)
    }

    /// Lists a directory without hidden files and backups.
    fn list(&mut self, directory: &str) -> Option<Vec<String>> {
        let is_backup =
            |name: &str| ["~", "#", ".bak", ".orig"].iter().any(|ending| name.ends_with(ending));
        let mut entries = self.record(self.files.list(directory, Entries::All))?;
        entries.retain(|name| !name.starts_with('.') && !is_backup(name));
        Some(entries)
    }

    fn text(&mut self, path: &str) -> String {
        self.record(self.files.read(path, u64::MAX)).map_or_default(|bytes| lossy(&bytes))
    }

    fn record<T>(&mut self, result: Result<Option<T>, FileError>) -> Option<T> {
        match result {
            Ok(found) => found,
            Err(failure) => {
                self.listing.errors.extend(io_error(failure));
                None
            }
        }
    }
}

/// Returns the name of a repository that is a module. Some control repositories have metadata too.
pub(crate) fn own_module(files: &dyn Files, root: &str) -> Option<String> {
    let has = |name| files.exists(&join(root, name));
    if !has("metadata.json") || has("environment.conf") || !has("manifests") {
        return None;
    }
    // `site.pp` shows a control repository, unless `init.pp` is there too. In a module, it defines something like `nginx::site`.
    if has("manifests/site.pp") && !has("manifests/init.pp") {
        return None;
    }
    settings::module_name(&read_lossy(files, &join(root, "metadata.json"))?)
}

/// Reads which other modules a repository that is a module depends on.
pub(super) fn needed_by_module(files: &dyn Files, root: &str) -> Dependencies {
    Dependencies::find(|name: &str| read_lossy(files, &join(root, name))).unwrap_or_default()
}

/// Lists the directory of each module in the module path, by its name.
pub fn module_directories(tree: &Tree) -> BTreeMap<String, String> {
    let mut all = BTreeMap::new();
    for base in &tree.layout().module_path {
        let prefix = prefix_of(base);
        let names = tree.files().list(base, Entries::All).ok().flatten().unwrap_or_default();
        for name in names.into_iter().filter(|name| is_module_name(name)) {
            all.entry(name).or_insert_with_key(|name| format!("{prefix}{name}"));
        }
    }
    all
}

/// Lists the modules whose directories are empty, as that of a git submodule is until it is checked out.
pub(crate) fn empty_modules(tree: &Tree) -> impl Iterator<Item = String> {
    let is_empty = |path: &str| {
        tree.files().list(path, Entries::All).is_ok_and(|names| names == Some(Vec::new()))
    };
    module_directories(tree)
        .into_iter()
        .filter(move |(_, path)| !has_manifests(tree.files(), path) && is_empty(path))
        .map(|(name, _)| name)
}

/// Whether a tree is that of a module in its own repository. Such a tree has no real hosts.
pub fn is_own_module(tree: &Tree) -> bool {
    own_module(tree.files(), &tree.layout().environment_directory(tree.files())).is_some()
}

/// Whether a tree has a main manifest, or a module with manifests.
pub fn has_code(tree: &Tree) -> bool {
    let files = tree.files();
    files.exists(&main_manifest_path(tree, &tree.layout().environment_directory(files)))
        || module_directories(tree).values().any(|module| has_manifests(files, module))
}

/// Returns the file or the directory that the user or `environment.conf` names, or else `manifests` or `site.pp`.
pub(crate) fn main_manifest_path(tree: &Tree, root: &str) -> String {
    if let Some(named) = tree.manifest_path() {
        return clean(named);
    }
    let text = Finder::new(tree.files()).text(&join(root, "environment.conf"));
    let [usual, for_apply] = ["manifests", "site.pp"].map(|name| join(root, name));
    match settings::manifest(&text) {
        Some(named) => join(root, named),
        None if !tree.files().exists(&usual) && tree.files().exists(&for_apply) => for_apply,
        None => usual,
    }
}

/// Whether a module has manifests. That proves it installed, at a fraction of the cost of listing its directory.
pub(super) fn has_manifests(files: &dyn Files, module: &str) -> bool {
    files.exists(&format!("{module}/manifests"))
}

/// Returns what [`join`] puts before each name in a directory.
fn prefix_of(directory: &str) -> String {
    match join(directory, ".").as_str() {
        "." => String::new(),
        path => format!("{}/", path.trim_end_matches('/')),
    }
}

/// Resolves `.` and `..` lexically. The working directory becomes the empty path, which is a prefix of each relative one.
pub(super) fn tidy(path: impl AsRef<Path>) -> PathBuf {
    let path = clean(&path.as_ref().slashed());
    if path == "." { PathBuf::new() } else { path.into() }
}

pub(super) fn join(directory: &str, name: impl AsRef<Path>) -> String {
    clean(&Path::new(directory).join(name).slashed())
}

pub(super) fn is_inside(path: &Path, directory: &Path) -> bool {
    let descends = |rest: &Path| rest.components().all(|part| matches!(part, Component::Normal(_)));
    path.strip_prefix(directory).is_ok_and(descends)
}

//! Guesses the environments from the names of files.
//!
//! | base | environment `live` |
//! | --- | --- |
//! | `values.yaml` | `values-live.yaml` or `values.live.yaml`, beside it or beside its directory |
//! | `settings.yml` | `settings/live.yml` |
//! | `config/default.yaml`, `base` or `common` | `config/live.yaml`, if that sets some key of the base |
//!
//! A directory has at most one base, which is the first of these that has an environment. So the directory is enough
//! to tell the environments of several bases apart.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_files::{Entries, Files, path};
use strata_site::layered::merge_settings;
use strata_terraform::stacks::Listing;

use super::Environment;
use super::listed::PLACEHOLDER;

/// The directories that are searched for settings. More are an error, which ends the search in a
/// directory that is not a repository, such as a home.
const MAX_DIRECTORIES: usize = 100_000;

const YAML: [&str; 2] = ["yaml", "yml"];
pub(super) const ANY_FORMAT: [&str; 3] = ["json", "yaml", "yml"];

/// All paths start at the top of the search.
pub(super) struct Base {
    pub directory: String,
    /// There is one for each format that it is written in.
    pub files: Vec<String>,
    /// The files above it, by the name of their environment.
    pub environments: BTreeMap<String, Vec<String>>,
    /// Those files, each with a [`PLACEHOLDER`] for the name.
    pub patterns: BTreeSet<String>,
}

/// The file of an environment.
struct Override {
    name: String,
    /// Its path, with a [`PLACEHOLDER`] for the name.
    pattern: String,
}

struct Search<'s> {
    files: &'s dyn Files,
    top: &'s str,
    /// By directory.
    bases: BTreeMap<String, Base>,
}

/// Lists the bases at `top` and below, in the order of their directories.
pub(super) fn bases(files: &dyn Files, top: &str) -> Result<Vec<Base>, Diagnostics> {
    let mut search = Search { files, top, bases: BTreeMap::new() };
    if search.walk().is_break() {
        let message =
            format!("there are more than {MAX_DIRECTORIES} directories to search for settings");
        let hint = "run Strata in the directory of the settings, or list them in `strata.toml`";
        return Err(Diagnostic::error("site-setting", message).hint(hint).into());
    }
    Ok(search.bases.into_values().collect())
}

/// Names the environments. If there are several bases, each name starts with the directory of its own.
pub(super) fn environments(bases: &[Base]) -> Vec<Environment> {
    let mut all = Vec::new();
    for base in bases {
        for (name, files) in &base.environments {
            let name = base.prefix_among(bases) + name;
            all.push(Environment { name, files: [&base.files[..], files].concat() });
        }
    }
    all
}

impl Base {
    pub(super) fn prefix_among(&self, bases: &[Self]) -> String {
        if bases.len() > 1 { format!("{}:", self.directory) } else { String::new() }
    }

    pub(super) fn all_files(&self) -> impl Iterator<Item = &String> {
        self.files.iter().chain(self.environments.values().flatten())
    }
}

impl Override {
    /// The name of the file is `before`, the name of the environment, and an extension.
    fn of(directory: &str, file: &str, before: &str, extensions: &[&str]) -> Option<Self> {
        let stem = stem(file, extensions).filter(|_| !file.starts_with('.'))?;
        let name = stem.strip_prefix(before).filter(|it| !it.is_empty())?;
        let pattern = format!("{before}{PLACEHOLDER}{}", &file[stem.len()..]);
        Some(Self { name: name.to_owned(), pattern: path::join(directory, &pattern) })
    }

    fn path(&self) -> String {
        self.pattern.replace(PLACEHOLDER, &self.name)
    }
}

impl Search<'_> {
    /// Follows no links. It breaks off at the limit.
    fn walk(&mut self) -> ControlFlow<()> {
        let mut pending = vec![".".to_owned()];
        for _ in 0..MAX_DIRECTORIES {
            let Some(directory) = pending.pop() else { return ControlFlow::Continue(()) };
            let names = self.list(&directory, Entries::Files);
            let mut children = self.list(&directory, Entries::Directories);
            if directory != "." && self.is_not_own(&directory, &names, &children) {
                continue;
            }
            children.retain(|it| Listing::enters(it) && !["fixtures", "testdata"].contains(&&**it));

            self.find_values(&directory, &names, &children);
            self.find_settings(&directory, &names, &children);
            self.find_defaults(&directory, &names);
            pending.extend(children.iter().map(|it| path::join(&directory, it)));
        }
        ControlFlow::Break(())
    }

    /// Whether a directory is the result of a build, or a module of Puppet, whose files are for hosts.
    fn is_not_own(&self, directory: &str, names: &[String], children: &[String]) -> bool {
        names.iter().any(|it| it == Listing::CACHE_TAG)
            || children.iter().any(|it| it == "manifests")
                && self.files.exists(&self.locate(&path::join(directory, "manifests/init.pp")))
    }

    fn find_values(&mut self, directory: &str, names: &[String], children: &[String]) {
        let as_override = |file: &String| {
            let with_prefix = |prefix| Override::of(directory, file, prefix, &YAML);
            with_prefix("values-")
                .or_else(|| with_prefix("values.").filter(|it| it.name != "schema"))
        };
        let overrides: Vec<_> = names.iter().filter_map(as_override).collect();
        if overrides.is_empty() {
            return;
        }
        let own = named(directory, names, "values", &YAML);
        if !own.is_empty() {
            return self.add(&own, overrides);
        }

        let mut charts = Vec::new();
        for child in children.iter().map(|it| path::join(directory, it)) {
            charts.push(named(&child, &self.list(&child, Entries::Files), "values", &YAML));
        }
        charts.retain(|files| !files.is_empty());
        if charts.len() > 1 {
            // The files are for the chart that has most of their keys. The first one wins a tie.
            let keys = self.keys(&overrides.iter().map(Override::path).collect::<Vec<_>>());
            charts.sort_by_cached_key(|files| keys.difference(&self.keys(files)).count());
        }
        if let Some(files) = charts.first() {
            self.add(files, overrides);
        }
    }

    fn find_settings(&mut self, directory: &str, names: &[String], children: &[String]) {
        let base = named(directory, names, "settings", &YAML);
        if !base.is_empty() && children.iter().any(|it| it == "settings") {
            let inner = path::join(directory, "settings");
            let names = self.list(&inner, Entries::Files);
            let overrides = names.iter().filter_map(|it| Override::of(&inner, it, "", &YAML));
            self.add(&base, overrides.collect());
        }
    }

    fn find_defaults(&mut self, directory: &str, names: &[String]) {
        let is_top = directory == ".";
        let whole = if is_top { self.files.identity(self.top) } else { directory.to_owned() };
        let stems: &[&'static str] = match whole.rsplit('/').next() {
            Some("config") => &["default", "base", "common"],
            // The user is in the directory of the files, whatever its name is.
            _ if is_top => &["default"],
            _ => return,
        };
        let with_files = |stem: &&'static str| (*stem, named(directory, names, stem, &ANY_FORMAT));
        let Some((stem, base)) = stems.iter().map(with_files).find(|it| !it.1.is_empty()) else {
            return;
        };
        let keys = self.keys(&base);
        let mut overrides: Vec<_> =
            names.iter().filter_map(|it| Override::of(directory, it, "", &ANY_FORMAT)).collect();
        overrides.retain(|it| {
            // The values in that file of node-config are the names of environment variables.
            it.name != stem
                && it.name != "custom-environment-variables"
                && self.overrides(it, &keys)
        });
        self.add(&base, overrides);
    }

    /// Whether a file sets one of the keys, or has yet to set any.
    fn overrides(&self, file: &Override, keys: &BTreeSet<String>) -> bool {
        let Some(source) = self.source(&file.path()) else { return false };
        match merge_settings(std::slice::from_ref(&source), None) {
            Ok((values, _)) if values.is_empty() => !keys.is_empty(),
            _ => !keys_of(&source).is_disjoint(keys),
        }
    }

    fn keys(&self, files: &[String]) -> BTreeSet<String> {
        files.iter().filter_map(|it| self.source(it)).flat_map(|it| keys_of(&it)).collect()
    }

    /// A wrong encoding is an error of the environment, so it must not hide that.
    fn source(&self, file: &str) -> Option<Arc<SourceFile>> {
        let limit = strata_codec::Limits::BYTES as u64;
        let bytes = self.files.read(&self.locate(file), limit).ok()??;
        let text = String::from_utf8_lossy(&bytes).replace(['\0', '\u{feff}', '\u{fffd}'], "");
        Some(Arc::new(SourceFile::without_place(file, text.into())))
    }

    fn add(&mut self, files: &[String], overrides: Vec<Override>) {
        if overrides.is_empty() {
            return;
        }
        let directory = path::parent(&files[0]).to_owned();
        let base = self.bases.entry(directory.clone()).or_insert_with(|| Base {
            directory,
            files: files.to_vec(),
            environments: BTreeMap::new(),
            patterns: BTreeSet::new(),
        });
        if base.files == files {
            for file in overrides {
                base.environments.entry(file.name.clone()).or_default().push(file.path());
                base.patterns.insert(file.pattern);
            }
        }
    }

    /// A directory that may not be read, such as the volume of a database, has no settings that a user could edit.
    fn list(&self, directory: &str, entries: Entries) -> Vec<String> {
        self.files.list(&self.locate(directory), entries).ok().flatten().unwrap_or_default()
    }

    fn locate(&self, file: &str) -> String {
        path::join(self.top, file)
    }
}

/// Lists the root keys of a file. If it is broken, that is all that looks like one, so that the user gets to see its error.
fn keys_of(source: &Arc<SourceFile>) -> BTreeSet<String> {
    if let Ok((values, _)) = merge_settings(std::slice::from_ref(source), None) {
        return values.iter().map(|entry| entry.key.to_string()).collect();
    }
    let key = |line: &str| {
        // JSON indents its root keys.
        let quoted = line.trim_start_matches([' ', '\t', '{']).strip_prefix('"');
        let (name, _) = quoted.map_or_else(|| line.split_once(':'), |it| it.split_once("\":"))?;
        (!name.starts_with([' ', '\t', '#', '-'])).then(|| name.to_owned())
    };
    source.text().lines().filter_map(key).collect()
}

/// Lists the paths of the files in a directory that have this stem.
fn named(directory: &str, names: &[String], wanted: &str, extensions: &[&str]) -> Vec<String> {
    let is_wanted = |name: &&String| stem(name, extensions) == Some(wanted);
    names.iter().filter(is_wanted).map(|name| path::join(directory, name)).collect()
}

/// Returns the name of a file without its extension, if that is one of these.
pub(super) fn stem<'n>(name: &'n str, extensions: &[&str]) -> Option<&'n str> {
    let (stem, extension) = name.rsplit_once('.')?;
    extensions.contains(&extension).then_some(stem)
}

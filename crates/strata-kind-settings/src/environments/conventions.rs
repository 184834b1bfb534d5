//! Finds the environments of the frameworks that have a [`Convention`] for their files.
//!
//! The guess asks [`recognize`] about each directory. A `[[settings]]` table with a `convention` names the directory
//! instead. Both get their environments from [`base_in`].

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, one_line};
use strata_files::{Entries, path};
use strata_value::{Key, Value};

use super::guess::{self, Base};
use super::listed::{PLACEHOLDER, WrittenTable};
use super::pattern::TableError;
use super::{Environment, SiteFiles};
use crate::probe::file_name;
use crate::{Convention, merge_settings, spring_environments};

const SPRING_FORMATS: [&str; 3] = ["yaml", "yml", "properties"];

/// The extensions that node-config loads, lowest first.
const NODE_FORMATS: [&str; 16] = [
    "js",
    "cjs",
    "mjs",
    "ts",
    "json",
    "jsonc",
    "json5",
    "hjson",
    "toml",
    "coffee",
    "iced",
    "yaml",
    "yml",
    "cson",
    "properties",
    "xml",
];
const READABLE_NODE_FORMATS: [&str; 6] = ["json", "jsonc", "json5", "toml", "yaml", "yml"];

/// ASP.NET runs in this environment unless it is given another.
const PRODUCTION: &str = "Production";

/// A directory of a site, with the names of its files.
pub(super) struct Directory<'d> {
    pub site: SiteFiles<'d>,
    /// Its path from the directory of the site.
    pub path: &'d str,
    pub names: &'d [String],
}

/// Returns the convention that the files of a directory follow.
pub(super) fn recognize(directory: &Directory<'_>) -> Option<Convention> {
    if directory.is_for_spring() {
        Some(Convention::Spring)
    } else if directory.is_for_aspnet() {
        Some(Convention::AspNet)
    } else {
        directory.is_for_node_config().then_some(Convention::NodeConfig)
    }
}

/// Lists the environments of a directory. There may be none.
pub(super) fn base_in(directory: &Directory<'_>, convention: Convention) -> Base {
    let mut base = Base {
        directory: directory.path.to_owned(),
        convention: Some(convention),
        ..Base::default()
    };
    let environments = match convention {
        Convention::Spring => directory.spring_environments(&mut base.warnings),
        Convention::AspNet => directory.aspnet_environments(&mut base.warnings),
        Convention::NodeConfig => directory.node_environments(&mut base.warnings),
        Convention::Helm | Convention::Rails => {
            unreachable!("only the files of an environment show this convention")
        }
    };
    // The base is the files with which all environments start. It ends before a file such as `application-prod.yml`.
    let first = environments.values().next().into_iter().flatten();
    base.files = first.take_while(|file| !is_of_environment(file, convention)).cloned().collect();
    for files in environments.values() {
        let shared = base.files.iter().zip(files).take_while(|(one, other)| one == other).count();
        base.files.truncate(shared);
    }
    for (name, files) in environments {
        base.environments.insert(name, files[base.files.len()..].to_vec());
    }
    base
}

fn is_of_environment(file: &str, convention: Convention) -> bool {
    let name = file_name(file);
    match convention {
        Convention::Spring => name.starts_with("application-"),
        Convention::AspNet => aspnet_environment(name) != Some(""),
        Convention::NodeConfig | Convention::Helm | Convention::Rails => {
            !name.starts_with("default.")
        }
    }
}

/// The files of each environment, lowest first, by its name.
type EnvironmentFiles = BTreeMap<String, Vec<String>>;

impl Directory<'_> {
    /// Looks for Spring's files. Argo CD, Quarkus and others have an `application.yaml` too, so this also checks the keys and the path.
    fn is_for_spring(&self) -> bool {
        let mut candidates = spring_files(self.path, self.names);
        let may_be_resources = self.path == "." || self.path.ends_with("resources");
        if may_be_resources && self.real_path().ends_with("/resources") {
            let inner = path::join(self.path, "config");
            candidates.extend(spring_files(&inner, &self.site.list(&inner, Entries::Files)));
        }
        if candidates.is_empty() || self.is_build_output_or_test() {
            return false;
        }
        let mut has_spring_key = false;
        for source in candidates.iter().filter_map(|file| self.site.source(file)) {
            for line in source.text().lines() {
                match line.split([':', '.', '=']).next() {
                    Some("apiVersion" | "quarkus" | "micronaut" | "ktor") => return false,
                    Some("spring") => has_spring_key = true,
                    _ => {}
                }
            }
        }
        has_spring_key || self.real_path().ends_with("/src/main/resources")
    }

    fn is_for_aspnet(&self) -> bool {
        self.names.iter().any(|name| aspnet_environment(name).is_some())
            && !self.is_build_output_or_test()
    }

    /// Looks for `config/default.*`, and for the package `config` in the `package.json` beside that directory.
    fn is_for_node_config(&self) -> bool {
        let has_default = |name: &String| guess::stem(name, &NODE_FORMATS) == Some("default");
        if !self.names.iter().any(has_default) || !self.real_path().ends_with("/config") {
            return false;
        }
        let parent = if self.path == "." { ".." } else { path::parent(self.path) };
        let Some(source) = self.site.source(&path::join(parent, "package.json")) else {
            return false;
        };
        let Ok((package, _)) = merge_settings(&[source.into()], None) else { return false };
        ["dependencies", "devDependencies", "peerDependencies"].iter().any(|kind| {
            let dependencies = package.get(Key::new(kind)).and_then(Value::as_map);
            dependencies.is_some_and(|names| names.get(Key::new("config")).is_some())
        })
    }

    /// Whether the directory has the copies that a build makes, or the resources of tests.
    ///
    /// Git may not be there to hide the copies. The resources of tests only work together with the main ones.
    fn is_build_output_or_test(&self) -> bool {
        const PLACES: [&str; 8] = [
            "/target/classes/",
            "/target/test-classes/",
            "/build/resources/",
            "/bin/main/",
            "/bin/Debug/",
            "/bin/Release/",
            "/obj/",
            "/src/test/resources/",
        ];
        let own = format!("/{}/", self.path);
        PLACES.iter().any(|place| own.contains(place))
    }

    fn spring_environments(&self, warnings: &mut Vec<Diagnostic>) -> EnvironmentFiles {
        let located = self.site.locate(self.path);
        // The text that joining puts before a name, such as `api/resources/`.
        let prefix = path::join(&located, "x");
        let prefix = prefix.strip_suffix('x').unwrap_or_default();
        let mut environments = EnvironmentFiles::new();
        // For each source that Strata cannot read, the environments that have it.
        let mut unknown: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for environment in spring_environments(self.site.files, &located) {
            let mut files = Vec::new();
            for file in &environment.files {
                files.push(path::join(self.path, file.strip_prefix(prefix).unwrap_or(file)));
            }
            for source in BTreeSet::from_iter(environment.unknown) {
                unknown.entry(source).or_default().push(environment.name.clone());
            }
            environments.insert(environment.name, files);
        }
        for (source, names) in unknown {
            let readers = match &names[..] {
                [only] => format!("`{}`", one_line(only)),
                _ => format!("{} environments", names.len()),
            };
            let directory = one_line(&located);
            let message = format!("{source} may set further values for {readers} in `{directory}`");
            let note = "the results have only the files that Strata reads";
            warnings.push(warning(message).note(note));
        }
        environments
    }

    /// Lists the environments of ASP.NET. It warns of a name in another letter case, because on Linux ASP.NET does not find that file.
    fn aspnet_environments(&self, warnings: &mut Vec<Diagnostic>) -> EnvironmentFiles {
        let mut shared = Vec::new();
        let mut environments = EnvironmentFiles::new();
        for name in self.names {
            let Some(environment) = aspnet_environment(name) else { continue };
            let file = path::join(self.path, name);
            let mut warn_of_case = |reader: &str| {
                let file = one_line(&self.site.locate(&file));
                let warning = warning(format!("on Linux, {reader} does not read `{file}`"));
                warnings.push(warning.hint("use the letter case of `appsettings.Production.json`"));
            };
            if !name.starts_with("appsettings") {
                warn_of_case("ASP.NET");
                continue;
            }
            if environment != PRODUCTION && environment.eq_ignore_ascii_case(PRODUCTION) {
                warn_of_case("the environment `Production`");
            }
            if environment.is_empty() {
                shared.push(file);
            } else {
                environments.entry(environment.to_owned()).or_default().push(file);
            }
        }
        if !shared.is_empty() {
            environments.entry(PRODUCTION.to_owned()).or_default();
        }
        for files in environments.values_mut() {
            files.splice(..0, shared.iter().cloned());
        }
        environments
    }

    /// Lists the environments of node-config. One with a script is left out, because any of its values may come from there.
    fn node_environments(&self, warnings: &mut Vec<Diagnostic>) -> EnvironmentFiles {
        let mut environments = EnvironmentFiles::new();
        let mut scripts = BTreeSet::new();
        // This file has no values, but each environment fails if it is broken. So it is a layer only then, to report its error.
        let mut broken = self.node_files("custom-environment-variables");
        broken.retain(|file| {
            !is_script(file) && self.site.is_broken(file, Some(Convention::NodeConfig))
        });
        for name in self.node_environment_names() {
            let mut files = Vec::new();
            for stem in ["default", &name, "local", &format!("local-{name}")] {
                files.extend(self.node_files(stem));
            }
            files.extend_from_slice(&broken);
            if let Some(script) = files.iter().find(|file| is_script(file)) {
                scripts.insert(script.clone());
            } else if !files.is_empty() {
                environments.insert(name, files);
            }
        }
        for script in scripts {
            let script = one_line(&self.site.locate(&script));
            let message =
                format!("the environments that load `{script}` are unknown, and left out");
            let note = "Strata reads only JSON5, YAML and TOML, and runs no script";
            warnings.push(warning(message).note(note));
        }
        environments
    }

    fn node_environment_names(&self) -> BTreeSet<String> {
        let convention = Some(Convention::NodeConfig);
        let base_keys = self.site.root_keys(&self.node_files("default"), convention);
        let mut names = BTreeSet::new();
        for file in self.names {
            let Some(stem) = guess::stem(file, &NODE_FORMATS) else { continue };
            let name = stem.trim_prefix("local-");
            if ["default", "local", "custom-environment-variables"].contains(&name)
                || file.starts_with('.')
            {
                continue;
            }
            // `config` often has unrelated files too. So require a usual name, or a file that sets a key of the base.
            let path = path::join(self.path, file);
            if guess::USUAL_ENVIRONMENTS.contains(&name)
                || !is_script(file) && self.site.may_override(&path, &base_keys, convention)
            {
                names.insert(name.to_owned());
            }
        }
        if names.is_empty() {
            // node-config uses this one unless it is given another.
            names.insert("development".to_owned());
        }
        names
    }

    /// Lists the files of node-config with a stem such as `default`, lowest first.
    fn node_files(&self, stem: &str) -> Vec<String> {
        let mut files = Vec::new();
        for extension in NODE_FORMATS {
            let name = format!("{stem}.{extension}");
            if self.names.contains(&name) {
                files.push(path::join(self.path, &name));
            }
        }
        files
    }

    /// Returns the absolute path, so that a directory has its real name even if it is the top of the site.
    fn real_path(&self) -> String {
        let top = self.site.files.identity(self.site.top);
        format!("/{}", path::join(&top, self.path).trim_end_matches("/."))
    }
}

/// Whether a file of node-config is a script, or has another format that Strata cannot read.
fn is_script(file: &str) -> bool {
    guess::stem(file, &READABLE_NODE_FORMATS).is_none()
}

fn spring_files(directory: &str, names: &[String]) -> Vec<String> {
    let mut files = Vec::new();
    for name in names {
        if let Some(stem) = guess::stem(name, &SPRING_FORMATS)
            && (stem == "application" || stem.starts_with("application-"))
        {
            files.push(path::join(directory, name));
        }
    }
    files
}

/// Returns `Staging` for `appsettings.Staging.json`, and an empty name for the base.
fn aspnet_environment(file: &str) -> Option<&str> {
    let (start, rest) = guess::stem(file, &["json"])?.split_at_checked("appsettings".len())?;
    let name = if rest.is_empty() { rest } else { rest.strip_prefix('.')? };
    (start.eq_ignore_ascii_case("appsettings") && name != "schema").then_some(name)
}

fn warning(message: String) -> Diagnostic {
    Diagnostic::warning("settings-unknown", message)
}

/// The part of a `[[settings]]` table that names a convention.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ConventionTable {
    pub(super) convention: Convention,
    /// The directory of the files, from that of the site file.
    pub(super) directory: String,
    /// The environments that exist even without a file of their own.
    always: Vec<String>,
}

impl ConventionTable {
    /// Checks the settings of a table that has a `convention` or a `directory`.
    pub(super) fn new(written: &WrittenTable) -> Result<Self, TableError> {
        let Some(convention) = written.convention.as_deref().and_then(Convention::named) else {
            let hint = "set `convention` to `spring`, `aspnet` or `node-config`";
            return Err(TableError::new("the table has no known `convention`", hint));
        };
        let has_patterns = !written.files.is_empty()
            || !written.exclude.is_empty()
            || !written.only.is_empty()
            || written.always.keys().any(|variable| variable != "environment");
        let (Some(directory), false) = (&written.directory, has_patterns) else {
            let hint = "give it a `directory`, and besides that only a `name`, a `schema` and `always.environment`";
            return Err(TableError::new("a table with a `convention` finds its own files", hint));
        };
        // Spring takes the profiles from the end of the name, so `{environment}` must be its last part.
        let prefix =
            written.name.as_deref().map_or(Some(""), |name| name.strip_suffix(PLACEHOLDER));
        if !prefix.is_some_and(|prefix| prefix.is_empty() || prefix.ends_with(':')) {
            let hint = "write a `name` such as `api:{environment}`";
            return Err(TableError::new("the `name` does not end in `:{environment}`", hint));
        }
        let directory = path::join(".", directory.trim_end_matches('/'));
        let always = written.always.values().flatten().cloned().collect();
        Ok(Self { convention, directory, always })
    }

    /// Lists the environments and the warnings. `name` has a [`PLACEHOLDER`] for the name of each.
    ///
    /// `site` must hide the files that git ignores.
    pub(super) fn environments(
        &self,
        name: &str,
        site: SiteFiles<'_>,
    ) -> (Vec<Environment>, Vec<Diagnostic>) {
        let names = site.list(&self.directory, Entries::Files);
        let directory = Directory { site, path: &self.directory, names: &names };
        let mut base = base_in(&directory, self.convention);
        let on_top = match self.convention {
            Convention::NodeConfig => directory.node_files("local"),
            _ => Vec::new(),
        };
        for name in &self.always {
            // Spring's `druid+prod` has the files of both profiles.
            let mut files = on_top.clone();
            for file in name.split('+').filter_map(|part| base.environments.get(part)).flatten() {
                if !files.contains(file) {
                    files.push(file.clone());
                }
            }
            base.environments.entry(name.clone()).or_insert(files);
        }
        let mut environments = guess::environments(std::slice::from_ref(&base));
        for environment in &mut environments {
            environment.name = name.replace(PLACEHOLDER, &environment.name);
        }
        (environments, base.warnings)
    }
}

//! Finds the environments that the site file lists in its `[[settings]]` tables.
//!
//! ```toml
//! [[settings]]
//! files = ["config/default.yaml", "config/{environment}.yaml"]
//!
//! [[settings]]
//! name = "edge"
//! files = ["config/default.yaml", "edge/*.yaml"]
//! ```
//!
//! The first table gives an environment for each further file in `config`, and the second one gives just one.

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_files::{Entries, Files, path};

use super::Environment;

/// Stands for the name of each environment.
pub(super) const PLACEHOLDER: &str = "{environment}";

/// One `[[settings]]` table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EnvironmentTable {
    /// The name of the environment. It has the [`PLACEHOLDER`] if the table gives several.
    pub(super) name: String,
    /// Paths and patterns from the site file's directory. The last one wins.
    pub(super) files: Vec<String>,
}

impl EnvironmentTable {
    /// Checks the settings of a table. The error is a message and its help.
    pub(crate) fn new(
        name: Option<&str>,
        files: Vec<String>,
    ) -> Result<Self, (&'static str, &'static str)> {
        let is_for_many = files.iter().any(|file| file.contains(PLACEHOLDER));
        let name = name.unwrap_or(PLACEHOLDER);
        if files.is_empty() {
            Err((
                "the table has no `files`",
                "list them, such as `files = [\"base.yaml\", \"{environment}.yaml\"]`",
            ))
        } else if files.iter().any(|file| has_unknown_placeholder(file)) {
            Err(("a path has an unknown placeholder", "the only one is `{environment}`"))
        } else if files.iter().any(|file| file.split('/').any(has_several_wildcards)) {
            Err((
                "a name in a path has several wildcards",
                "use one `*` or `{environment}` in each name",
            ))
        } else if is_for_many && !name.contains(PLACEHOLDER) {
            Err((
                "all of its environments would have the same name",
                "put `{environment}` in the `name` too",
            ))
        } else if !is_for_many && name.contains(PLACEHOLDER) {
            Err((
                "the environment has no name",
                "set `name`, or put `{environment}` in one of the `files`",
            ))
        } else {
            Ok(Self { name: name.to_owned(), files })
        }
    }

    /// Lists the environments of this table, sorted by the text that the placeholder matches.
    pub(super) fn environments(&self, files: &dyn Files, top: &str) -> Vec<Environment> {
        let mut matches = Vec::new();
        for pattern in &self.files {
            matches.extend(matching_paths(pattern, files, top));
        }
        let owners = owners_of(&matches);

        let mut layers: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for name in owners.values().flatten() {
            layers.insert(name, Vec::new());
        }
        // Without a placeholder, the only environment has an empty name here.
        if !self.name.contains(PLACEHOLDER) {
            layers.insert("", Vec::new());
        }
        for MatchedPath { path, environment } in &matches {
            match environment.as_deref() {
                // A pattern without a placeholder gives its files to every environment.
                None => {
                    for files in layers.values_mut() {
                        files.push(path.clone());
                    }
                }
                Some(name) if owners[path.as_str()] == Some(name) => {
                    layers.entry(name).or_default().push(path.clone());
                }
                Some(_) => {}
            }
        }
        let mut environments = Vec::new();
        for (name, files) in layers {
            environments.push(Environment { name: self.name.replace(PLACEHOLDER, name), files });
        }
        environments
    }
}

fn has_unknown_placeholder(pattern: &str) -> bool {
    pattern.replace(PLACEHOLDER, "").contains(['{', '}'])
}

fn has_several_wildcards(name: &str) -> bool {
    name.matches('*').count() + name.matches(PLACEHOLDER).count() > 1
}

/// Gives each path to at most one environment. If several patterns match the path, the shortest name wins.
///
/// For example, `live.secret.yaml` is for `live` and not for `live.secret`, if some pattern takes it so.
/// A file that all environments have, such as `default.yaml`, gets `None`.
fn owners_of(matches: &[MatchedPath]) -> BTreeMap<&str, Option<&str>> {
    let mut owners: BTreeMap<&str, Option<&str>> = BTreeMap::new();
    for MatchedPath { path, environment } in matches {
        let environment = environment.as_deref();
        let owner = owners.entry(path).or_insert(environment);
        // `None` is less than any length.
        if environment.map(str::len) < owner.map(str::len) {
            *owner = environment;
        }
    }
    owners
}

/// Lists the environments of all tables. Fails if two have the same name.
pub(super) fn environments(
    tables: &[EnvironmentTable],
    files: &dyn Files,
    top: &str,
) -> Result<Vec<Environment>, Diagnostics> {
    let mut environments = Vec::new();
    for table in tables {
        environments.extend(table.environments(files, top));
    }
    let mut names = BTreeSet::new();
    for Environment { name, .. } in &environments {
        if !names.insert(name) {
            let message = format!("`strata.toml` has two environments `{}`", one_line(name));
            let hint = "give each table its own `name`, such as `api:{environment}`";
            return Err(Diagnostic::error("site-setting", message).hint(hint).into());
        }
    }
    Ok(environments)
}

/// A path that matches a pattern, or the start of one.
struct MatchedPath {
    path: String,
    /// The text that the [`PLACEHOLDER`] stands for, if the pattern has one.
    environment: Option<String>,
}

/// Lists the files that match a pattern, sorted by name.
///
/// A path without wildcards is listed even if it is missing, which is then an error of the environment.
fn matching_paths(pattern: &str, files: &dyn Files, top: &str) -> Vec<MatchedPath> {
    let root = path::root(pattern);
    let mut found = vec![MatchedPath { path: path::join(".", root), environment: None }];
    let mut parts = pattern[root.len()..].split('/').peekable();
    while let Some(part) = parts.next() {
        let entries = if parts.peek().is_some() { Entries::All } else { Entries::Files };
        let mut longer = Vec::new();
        for start in &found {
            longer.extend(start.followed_by(part, entries, files, top));
        }
        found = longer;
    }
    if pattern.contains('*') || pattern.contains(PLACEHOLDER) {
        found.retain(|matched| files.exists(&path::join(top, &matched.path)));
    }
    found
}

impl MatchedPath {
    /// Extends the path by each name that matches the next part of the pattern.
    fn followed_by(&self, part: &str, entries: Entries, files: &dyn Files, top: &str) -> Vec<Self> {
        // A second placeholder must stand for the same name as the first.
        let part = match &self.environment {
            Some(name) => part.replace(PLACEHOLDER, name),
            None => part.to_owned(),
        };
        let Some((before, after)) = part.split_once(PLACEHOLDER).or_else(|| part.split_once('*'))
        else {
            return vec![self.joined(&part)];
        };
        let Ok(Some(names)) = files.list(&path::join(top, &self.path), entries) else {
            return Vec::new();
        };
        let mut found = Vec::new();
        for name in &names {
            if name.starts_with('.') {
                continue;
            }
            let Some(rest) = name.strip_prefix(before) else { continue };
            let Some(middle) = rest.strip_suffix(after) else { continue };
            let mut next = self.joined(name);
            if part.contains(PLACEHOLDER) {
                next.environment = Some(middle.to_owned());
            }
            if next.environment.as_deref() != Some("") {
                found.push(next);
            }
        }
        found
    }

    fn joined(&self, name: &str) -> Self {
        Self { path: path::join(&self.path, name), environment: self.environment.clone() }
    }
}

#[cfg(test)]
mod tests {
    use strata_files::Memory;

    use super::EnvironmentTable;

    fn listed(name: Option<&str>, patterns: &[&str], paths: &[&'static str]) -> Vec<String> {
        let patterns = patterns.iter().map(|pattern| (*pattern).to_owned()).collect();
        let files: Memory = paths.iter().map(|path| (*path, "")).collect();
        let all = EnvironmentTable::new(name, patterns).unwrap().environments(&files, ".");
        all.iter().map(|found| format!("{}: {}", found.name, found.files.join(" "))).collect()
    }

    #[test]
    fn each_file_is_for_one_environment() {
        let patterns = ["base.yaml", "{environment}.yaml", "{environment}.secret.yaml"];
        let paths = ["base.yaml", "dev.yaml", "live.secret.yaml", "live.yaml", ".sops.yaml"];
        assert_eq!(
            listed(None, &patterns, &paths),
            ["dev: base.yaml dev.yaml", "live: base.yaml live.yaml live.secret.yaml"]
        );
    }

    #[test]
    fn a_directory_can_name_the_environment() {
        let paths = ["envs/README.md", "envs/dev/a.yaml", "envs/live/b.yaml", "envs/live/a.yaml"];
        assert_eq!(
            listed(Some("api:{environment}"), &["envs/{environment}/*.yaml"], &paths),
            ["api:dev: envs/dev/a.yaml", "api:live: envs/live/a.yaml envs/live/b.yaml"]
        );
    }

    #[test]
    fn only_a_pattern_may_match_nothing() {
        assert_eq!(listed(Some("one"), &["gone.yaml", "more/*.yaml"], &[]), ["one: gone.yaml"]);
    }
}

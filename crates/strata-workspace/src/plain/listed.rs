//! The environments that the site file lists.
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

/// A table `[[settings]]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct EnvironmentTable {
    pub(super) name: String,
    /// Paths and patterns from the site file's directory. The last one wins.
    pub(super) files: Vec<String>,
}

impl EnvironmentTable {
    /// The error is a message and its help.
    pub(crate) fn new(
        name: Option<&str>,
        files: Vec<String>,
    ) -> Result<Self, (&'static str, &'static str)> {
        let is_for_many = files.iter().any(|it| it.contains(PLACEHOLDER));
        let name = name.unwrap_or(PLACEHOLDER);
        let is_unclear =
            |part: &str| part.matches('*').count() + part.matches(PLACEHOLDER).count() > 1;
        let has_other_braces = |file: &String| file.replace(PLACEHOLDER, "").contains(['{', '}']);
        if files.is_empty() {
            Err((
                "the table has no `files`",
                "list them, such as `files = [\"base.yaml\", \"{environment}.yaml\"]`",
            ))
        } else if files.iter().any(has_other_braces) {
            Err(("a path has an unknown placeholder", "the only one is `{environment}`"))
        } else if files.iter().flat_map(|it| it.split('/')).any(is_unclear) {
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

    pub(super) fn environments(&self, files: &dyn Files, top: &str) -> Vec<Environment> {
        let matches: Vec<_> = self.files.iter().map(|it| matches(it, files, top)).collect();
        // Each file is for one environment: `live.secret.yaml` for `live`, if some pattern takes it so.
        // A file that all of them have, as they do `default.yaml`, is for none.
        let mut owners: BTreeMap<&str, Option<&str>> = BTreeMap::new();
        for Match { path, environment } in matches.iter().flatten() {
            let owner = owners.entry(path).or_insert(environment.as_deref());
            if environment.as_ref().map(String::len) < owner.map(str::len) {
                *owner = environment.as_deref();
            }
        }

        // Without a placeholder, the only environment has an empty name here.
        let mut layers: BTreeMap<&str, Vec<String>> =
            owners.values().flatten().map(|name| (*name, Vec::new())).collect();
        if !self.name.contains(PLACEHOLDER) {
            layers.insert("", Vec::new());
        }
        for Match { path, environment } in matches.iter().flatten() {
            match environment.as_deref() {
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
        let environment =
            |(name, files)| Environment { name: self.name.replace(PLACEHOLDER, name), files };
        layers.into_iter().map(environment).collect()
    }
}

pub(super) fn environments(
    tables: &[EnvironmentTable],
    files: &dyn Files,
    top: &str,
) -> Result<Vec<Environment>, Diagnostics> {
    let all: Vec<_> = tables.iter().flat_map(|table| table.environments(files, top)).collect();
    let mut names = BTreeSet::new();
    if let Some(twice) = all.iter().find(|it| !names.insert(&it.name)) {
        let message = format!("`strata.toml` has two environments `{}`", one_line(&twice.name));
        let hint = "give each table its own `name`, such as `api:{environment}`";
        return Err(Diagnostic::error("site-setting", message).hint(hint).into());
    }
    Ok(all)
}

#[derive(Clone)]
struct Match {
    path: String,
    /// What the [`PLACEHOLDER`] stands for, if the pattern has one.
    environment: Option<String>,
}

/// Lists the files that fit a pattern, by name. A plain path counts even if it is missing, which is then an error.
fn matches(pattern: &str, files: &dyn Files, top: &str) -> Vec<Match> {
    let root = path::root(pattern);
    let mut found = vec![Match { path: path::join(".", root), environment: None }];
    let mut parts = pattern[root.len()..].split('/').peekable();
    while let Some(part) = parts.next() {
        let entries = if parts.peek().is_some() { Entries::All } else { Entries::Files };
        found = found.iter().flat_map(|it| it.followed_by(part, entries, files, top)).collect();
    }
    if pattern.contains('*') || pattern.contains(PLACEHOLDER) {
        found.retain(|it| files.exists(&path::join(top, &it.path)));
    }
    found
}

impl Match {
    /// Goes on by one name of a pattern.
    fn followed_by(&self, part: &str, entries: Entries, files: &dyn Files, top: &str) -> Vec<Self> {
        let part = match &self.environment {
            Some(name) => part.replace(PLACEHOLDER, name),
            None => part.to_owned(),
        };
        let Some((before, after)) = part.split_once(PLACEHOLDER).or_else(|| part.split_once('*'))
        else {
            return vec![Self { path: path::join(&self.path, &part), ..self.clone() }];
        };
        let names = files.list(&path::join(top, &self.path), entries).ok().flatten();
        let mut found = Vec::new();
        for name in names.iter().flatten().filter(|it| !it.starts_with('.')) {
            let Some(middle) = name.strip_prefix(before).and_then(|it| it.strip_suffix(after))
            else {
                continue;
            };
            let mut next = Self { path: path::join(&self.path, name), ..self.clone() };
            if part.contains(PLACEHOLDER) {
                next.environment = Some(middle.to_owned());
            }
            if next.environment.as_deref() != Some("") {
                found.push(next);
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use strata_files::Memory;

    use super::EnvironmentTable;

    fn listed(name: Option<&str>, patterns: &[&str], paths: &[&'static str]) -> Vec<String> {
        let patterns = patterns.iter().map(|it| (*it).to_owned()).collect();
        let files: Memory = paths.iter().map(|path| (*path, "")).collect();
        let all = EnvironmentTable::new(name, patterns).unwrap().environments(&files, ".");
        all.iter().map(|it| format!("{}: {}", it.name, it.files.join(" "))).collect()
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

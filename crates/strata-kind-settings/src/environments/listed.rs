//! Finds the environments that the site file lists in its `[[settings]]` tables.
//!
//! ```toml
//! [[settings]]
//! files = ["values.yaml", "{cluster}/common.yaml", "{cluster}/{hub}.yaml"]
//!
//! [[settings]]
//! name = "edge"
//! files = ["values.yaml", "edge/*.yaml"]
//! ```
//!
//! The first table gives an environment such as `eu:shop` for each file of a hub, and the second one
//! gives just one. [`pattern`](super::pattern) finds the files, and [`bindings`] combines the values
//! of their variables. An environment then gets each file whose values are its own.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use globset::{Glob, GlobBuilder};
use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_files::path;

use super::conventions::ConventionTable;
use super::ignored::WithoutIgnored;
use super::pattern::{Binding, MatchedPath, PathSearch, Pattern, TableError, ValueLists};
use super::{Environment, SiteFiles, bindings, services};
use crate::refusals::schema;

/// The variable of the patterns that a guess writes.
pub(super) const PLACEHOLDER: &str = "{environment}";

/// The settings of a `[[settings]]` table, before they are checked.
#[derive(Default)]
pub(crate) struct WrittenTable {
    pub name: Option<String>,
    pub files: Vec<String>,
    pub exclude: Vec<String>,
    pub only: ValueLists,
    pub always: ValueLists,
    pub convention: Option<String>,
    pub directory: Option<String>,
    pub schema: Option<String>,
}

/// One `[[settings]]` table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct EnvironmentTable {
    /// The name of the environment. It has variables if the table gives several.
    name: String,
    /// Paths and patterns from the site file's directory. The last one wins.
    pub(super) files: Vec<Pattern>,
    /// The variables of `files`, in the order of their first use.
    variables: Vec<String>,
    /// The paths that no wildcard matches.
    exclude: Vec<Glob>,
    /// The values to which some variables are limited.
    only: ValueLists,
    /// The values that some variables have even without a file.
    always: ValueLists,
    /// A table with a convention has no patterns.
    convention: Option<ConventionTable>,
    /// The path of a JSON Schema for the merged values.
    schema: Option<String>,
}

/// The files that one pattern matches, by the values of its variables.
pub(super) type FilesByBinding = BTreeMap<Binding, Vec<String>>;

impl EnvironmentTable {
    /// Checks the settings of a table.
    pub(crate) fn new(written: WrittenTable) -> Result<Self, TableError> {
        if written.convention.is_some() || written.directory.is_some() {
            let convention = Some(ConventionTable::new(&written)?);
            let name = written.name.unwrap_or_else(|| PLACEHOLDER.to_owned());
            return Ok(Self { name, convention, schema: written.schema, ..Self::default() });
        }
        let WrittenTable { name, files, exclude, only, always, schema, .. } = written;
        if files.is_empty() {
            return Err(TableError::new(
                "the table has no `files`",
                "list them, such as `files = [\"base.yaml\", \"{environment}.yaml\"]`",
            ));
        }
        let files = files.iter().map(|file| Pattern::parse(file)).collect::<Result<Vec<_>, _>>()?;
        let mut variables = Vec::new();
        for variable in files.iter().flat_map(Pattern::variables) {
            if !variables.contains(variable) {
                variables.push(variable.clone());
            }
        }
        let name = name.unwrap_or_else(|| default_name(&variables));
        let exclude = exclude.iter().map(|text| exclusion(text)).collect::<Result<_, _>>()?;
        let table =
            Self { name, files, variables, exclude, only, always, convention: None, schema };
        table.check_variables()?;
        Ok(table)
    }

    fn check_variables(&self) -> Result<(), TableError> {
        if self.name.is_empty() {
            return Err(TableError::new(
                "the environment has no name",
                "set `name`, or put a variable such as `{environment}` in one of the `files`",
            ));
        }
        if let Some(taken) =
            self.variables.iter().find(|name| ["files", schema::FACT].contains(&name.as_str()))
        {
            return Err(TableError::new(
                format!("`{taken}` is already the fact that lists the {taken}"),
                "give the variable another name",
            ));
        }
        let in_name = variables_in_name(&self.name);
        if in_name.is_empty() && !self.variables.is_empty() {
            return Err(TableError::new(
                "all of its environments would have the same name",
                "put the variables of the `files` in the `name` too",
            ));
        }
        let in_lists = self.only.keys().chain(self.always.keys()).map(String::as_str);
        for used in in_name.into_iter().chain(in_lists) {
            if !self.variables.iter().any(|variable| variable == used) {
                return Err(TableError::new(
                    format!("none of the `files` has the variable `{{{}}}`", used.escape_debug()),
                    "put it in one of the paths, or correct its name",
                ));
            }
        }
        Ok(())
    }

    /// Lists the environments of this table, sorted by the values of their variables.
    pub(super) fn environments(
        &self,
        site: SiteFiles<'_>,
    ) -> Result<Vec<Environment>, Diagnostics> {
        self.environments_of(&self.matches(site))
    }

    /// Finds the files of each pattern.
    pub(super) fn matches(&self, site: SiteFiles<'_>) -> Vec<FilesByBinding> {
        let search = PathSearch { site, only: &self.only };
        let exclude: Vec<_> = self.exclude.iter().map(Glob::compile_matcher).collect();
        let mut paths_by_pattern = Vec::new();
        for pattern in &self.files {
            let mut paths = search.matching_paths(pattern);
            if pattern.has_wildcard() {
                paths.retain(|matched| !exclude.iter().any(|glob| glob.is_match(&matched.path)));
            }
            paths_by_pattern.push(paths);
        }

        let owners = owners_of(&paths_by_pattern);
        let mut matches = Vec::new();
        for paths in &paths_by_pattern {
            let mut by_binding = FilesByBinding::new();
            for MatchedPath { path, binding } in paths {
                if owners[path.as_str()] == binding {
                    by_binding.entry(binding.clone()).or_default().push(path.clone());
                }
            }
            matches.push(by_binding);
        }
        matches
    }

    fn environments_of(&self, matches: &[FilesByBinding]) -> Result<Vec<Environment>, Diagnostics> {
        let of_files = matches.iter().flat_map(BTreeMap::keys).cloned().collect();
        let mut environments = Vec::new();
        for binding in bindings::of_environments(&of_files, &self.always)? {
            // No file has given any variable a value.
            if binding.is_empty() && !self.variables.is_empty() {
                continue;
            }
            let mut files = Vec::new();
            for (pattern, by_binding) in self.files.iter().zip(matches) {
                let values = bindings::restricted(&binding, &pattern.variables().collect());
                files.extend(by_binding.get(&values).into_iter().flatten().cloned());
            }
            let mut variables = Vec::new();
            for variable in &self.variables {
                if let Some(value) = binding.get(variable) {
                    variables.push((variable.clone(), value.clone()));
                }
            }
            environments.push(Environment {
                name: self.name_for(&variables),
                files,
                variables,
                convention: None,
                schema: self.schema.clone(),
            });
        }
        environments.sort_by(|first, second| first.variables.cmp(&second.variables));
        Ok(environments)
    }

    /// Fills in the name. If that needs a variable that the environment lacks, the values alone make the name.
    fn name_for(&self, variables: &[(String, String)]) -> String {
        let is_set = |wanted: &&str| variables.iter().any(|(variable, _)| variable == wanted);
        if !variables_in_name(&self.name).iter().all(is_set) {
            let values: Vec<_> = variables.iter().map(|(_, value)| value.as_str()).collect();
            return values.join(":");
        }
        let mut name = self.name.clone();
        for (variable, value) in variables {
            name = name.replace(&format!("{{{variable}}}"), value);
        }
        name
    }
}

/// Returns a name such as `{cluster}:{hub}`.
fn default_name(variables: &[String]) -> String {
    let parts: Vec<_> = variables.iter().map(|variable| format!("{{{variable}}}")).collect();
    parts.join(":")
}

fn variables_in_name(name: &str) -> Vec<&str> {
    name.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0)).collect()
}

/// Compiles an entry of `exclude`. One without a slash is a file's name in any directory.
fn exclusion(text: &str) -> Result<Glob, TableError> {
    let glob = if text.contains('/') { path::clean(text) } else { format!("**/{text}") };
    GlobBuilder::new(&glob).literal_separator(true).build().map_err(|error| {
        let message = format!("invalid glob in `exclude`: {}", error.kind());
        TableError::new(message, "write a name or a path, with `*` for any characters")
    })
}

/// Gives each path one binding. If several patterns match it, the one whose variables take the least text wins.
///
/// For example, `live.secret.yaml` is for `live` and not for `live.secret`, if some pattern takes it so.
/// And `eu/common.yaml` is for the cluster `eu`, and not for its hub `common`.
fn owners_of(paths_by_pattern: &[Vec<MatchedPath>]) -> BTreeMap<&str, &Binding> {
    let length = |binding: &Binding| binding.values().map(String::len).sum::<usize>();
    let mut owners: BTreeMap<&str, &Binding> = BTreeMap::new();
    for MatchedPath { path, binding } in paths_by_pattern.iter().flatten() {
        let owner = owners.entry(path).or_insert(binding);
        if length(binding) < length(owner) {
            *owner = binding;
        }
    }
    owners
}

/// Lists the environments of all tables, with the messages about them. Fails if two have the same name.
///
/// A table without any file adds an error to the messages instead of failing, because an old revision may lack its files.
pub(super) fn environments(
    tables: &[EnvironmentTable],
    site: SiteFiles<'_>,
) -> Result<(Vec<Environment>, Diagnostics), Diagnostics> {
    let mut environments = Vec::new();
    let mut partial = Vec::new();
    let mut warnings = Diagnostics::new();
    // Only a convention needs git, and one answer serves all tables.
    let visible = LazyCell::new(|| WithoutIgnored::new(site.files, site.top));
    for (number, table) in (1..).zip(tables) {
        if let Some(convention) = &table.convention {
            let visible = SiteFiles { files: &*visible, ..site };
            let (found, more_warnings) = convention.environments(&table.name, visible);
            warnings.extend(require_a_file(&found, number, site));
            for environment in found {
                environments.push(Environment { schema: table.schema.clone(), ..environment });
            }
            warnings.extend(more_warnings);
            continue;
        }
        let matches = table.matches(site);
        for (pattern, by_binding) in table.files.iter().zip(&matches) {
            warnings.extend(services::warning(pattern, by_binding, site));
        }
        let found = table.environments_of(&matches)?;
        warnings.extend(require_a_file(&found, number, site));
        for environment in found {
            if environment.variables.len() == table.variables.len() {
                environments.push(environment);
            } else {
                partial.push(environment);
            }
        }
    }
    // A partial environment lacks a variable, as a cluster without hubs does. Keep it only if no whole one has its files.
    let read: BTreeSet<_> = environments.iter().flat_map(|whole| &whole.files).collect();
    partial.retain(|environment| environment.files.iter().any(|file| !read.contains(file)));
    environments.extend(partial);

    let mut names = BTreeSet::new();
    for Environment { name, .. } in &environments {
        if !names.insert(name) {
            let message = format!("`strata.toml` has two environments `{}`", one_line(name));
            let hint = "give each table its own `name` with all its variables, such as `api:{environment}`";
            return Err(Diagnostic::error("site-setting", message).hint(hint).into());
        }
    }
    Ok((environments, warnings))
}

/// Returns an error if the environments of a table have no file. Any check would pass for them.
fn require_a_file(
    environments: &[Environment],
    table_number: usize,
    site: SiteFiles<'_>,
) -> Option<Diagnostic> {
    let mut paths = environments.iter().flat_map(|environment| &environment.files);
    if paths.any(|file| site.exists(file)) {
        return None;
    }
    let site_file = site.locate(strata_repository::Settings::FILE_NAME);
    let message =
        format!("table {table_number} of `[[settings]]` in `{site_file}` finds no environment");
    Some(Diagnostic::error("site-setting", message).hint("correct its paths, or remove it"))
}

#[cfg(test)]
mod tests {
    use strata_files::Memory;

    use super::{EnvironmentTable, SiteFiles, WrittenTable};

    fn listed(name: Option<&str>, patterns: &[&str], paths: &[&'static str]) -> Vec<String> {
        let patterns = patterns.iter().map(|pattern| (*pattern).to_owned()).collect();
        let files: Memory = paths.iter().map(|path| (*path, "")).collect();
        let written =
            WrittenTable { name: name.map(str::to_owned), files: patterns, ..Default::default() };
        let site = SiteFiles { files: &files, top: "." };
        let all = EnvironmentTable::new(written).unwrap().environments(site).unwrap();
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

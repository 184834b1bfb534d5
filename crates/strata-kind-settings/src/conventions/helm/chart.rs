//! Reads the subcharts of a Helm chart, whose defaults are part of its values (Helm, "Chart Dependencies").
//!
//! A *dependency* is an entry in `Chart.yaml`. Its *subchart* is a directory or an archive in `charts`, or the
//! directory that a `file://` address names. Any other chart in `charts` is a dependency without a condition.

use std::io::Read as _;
use std::sync::Arc;

use flate2::read::GzDecoder;
use strata_codec::Limits;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::path::{self, PathExt as _};
use strata_files::{Entries, Files, Memory};
use strata_value::{Key, Map, Origin, Value};

use super::{BASE_FILE, CHART_FILE, SCHEMA_FILE, is_archive};
use crate::{Convention, file, probe};

/// A chart has at most this many subcharts, at any depth. That also ends a cycle of `file://` addresses.
const MAX_SUBCHARTS: usize = 500;

/// An archive has at most this many bytes when it is unpacked, as in Helm.
const MAX_UNPACKED: u64 = 100 << 20;

/// Helm 2 lists the dependencies here.
const REQUIREMENTS_FILE: &str = "requirements.yaml";

/// A subchart, as its files have it.
pub(crate) struct Chart {
    /// The file of its defaults, if it has one.
    pub file: Option<Arc<SourceFile>>,
    pub defaults: Map,
    pub is_secret: bool,
    pub schema: Option<Arc<SourceFile>>,
    pub dependencies: Vec<Dependency>,
}

#[derive(Clone)]
pub(crate) struct Dependency {
    /// The name of its chart.
    pub name: String,
    /// The key of its values: its alias, or else its name.
    pub key: Key,
    /// Where `Chart.yaml` lists it, if it does.
    pub origin: Option<Origin>,
    /// The paths in its `condition`, such as `db.enabled`. The first one that has a boolean decides.
    pub conditions: Vec<Vec<Key>>,
    pub tags: Vec<Key>,
    pub imports: Vec<Import>,
    /// `None` if the repository does not have it.
    pub chart: Option<Arc<Chart>>,
}

/// An entry of `import-values`.
#[derive(Clone)]
pub(crate) struct Import {
    pub child: Vec<Key>,
    pub parent: Vec<Key>,
}

/// A chart in `charts`.
struct Vendored {
    name: String,
    version: String,
    chart: Arc<Chart>,
}

struct Reader<'r> {
    sources: &'r SourceMap,
    /// How many subcharts it has read.
    subcharts: usize,
}

/// Lists the dependencies of the chart in a directory.
pub(crate) fn dependencies_of(
    directory: &str,
    files: &dyn Files,
    sources: &SourceMap,
) -> Result<Vec<Dependency>, Diagnostics> {
    Reader { sources, subcharts: 0 }.dependencies(directory, files)
}

/// Lists the files with the defaults and the schemas of some dependencies, at any depth.
pub(crate) fn files_of(dependencies: &[Dependency]) -> Vec<&str> {
    let mut paths = Vec::new();
    for chart in dependencies.iter().filter_map(|it| it.chart.as_deref()) {
        paths.extend(chart.file.iter().chain(&chart.schema).map(|source| source.name()));
        paths.extend(files_of(&chart.dependencies));
    }
    paths
}

impl Reader<'_> {
    fn chart(&mut self, directory: &str, files: &dyn Files) -> Result<Arc<Chart>, Diagnostics> {
        self.subcharts += 1;
        if self.subcharts > MAX_SUBCHARTS {
            let message = format!("the chart has more than {MAX_SUBCHARTS} subcharts");
            let hint = "check that no chart depends on itself";
            return Err(Diagnostic::error("limit-nodes", message).hint(hint).into());
        }
        let path = path::join(directory, BASE_FILE);
        let file = self.source(&path, files)?;
        let defaults = match &file {
            Some(file) => file::read(file, Some(Convention::Helm), None)?.0,
            None => Map::default(),
        };
        Ok(Arc::new(Chart {
            file,
            defaults,
            is_secret: files.is_secret(&path),
            schema: self.source(&path::join(directory, SCHEMA_FILE), files)?,
            dependencies: self.dependencies(directory, files)?,
        }))
    }

    fn dependencies(
        &mut self,
        directory: &str,
        files: &dyn Files,
    ) -> Result<Vec<Dependency>, Diagnostics> {
        let vendored = self.vendored(&path::join(directory, "charts"), files)?;
        let mut dependencies = Vec::new();
        for name in [CHART_FILE, REQUIREMENTS_FILE] {
            let description = self.description(&path::join(directory, name), files);
            for entry in elements(&description, "dependencies") {
                let mut dependency = Dependency::of(entry);
                let address = text(entry, "repository").strip_prefix("file://");
                let original = address.map(|it| path::clean(&path::join(directory, it)));
                dependency.chart = match original {
                    // A copy in `charts` may be out of date, so the original wins.
                    Some(original) if files.exists(&path::join(&original, CHART_FILE)) => {
                        Some(self.chart(&original, files)?)
                    }
                    _ => {
                        let named = vendored.iter().filter(|it| it.name == dependency.name);
                        let best = named.max_by_key(|it| it.version == text(entry, "version"));
                        best.map(|it| Arc::clone(&it.chart))
                    }
                };
                dependencies.push(dependency);
            }
        }
        for Vendored { name, chart, .. } in vendored {
            if dependencies.iter().all(|listed| listed.name != name) {
                dependencies.push(Dependency { chart: Some(chart), ..Dependency::named(&name) });
            }
        }
        Ok(dependencies)
    }

    /// Reads the charts in a directory `charts`.
    fn vendored(
        &mut self,
        directory: &str,
        files: &dyn Files,
    ) -> Result<Vec<Vendored>, Diagnostics> {
        let mut all = Vec::new();
        for name in probe::list(files, directory, Entries::All) {
            let path = path::join(directory, &name);
            if name.starts_with(['_', '.']) {
                continue;
            }
            let unpacked = if is_archive(&path) { Some(unpack(&path, files)?) } else { None };
            let files = unpacked.as_ref().map_or(files, |it| it);
            let chart_file = path::join(&path, CHART_FILE);
            if files.exists(&chart_file) {
                let description = self.description(&chart_file, files);
                all.push(Vendored {
                    name: text(&description, "name").to_owned(),
                    version: text(&description, "version").to_owned(),
                    chart: self.chart(&path, files)?,
                });
            }
        }
        Ok(all)
    }

    /// Reads `Chart.yaml` or `requirements.yaml`. A broken one counts as empty, because it is often a template.
    fn description(&self, path: &str, files: &dyn Files) -> Value {
        let source = self.source(path, files).ok().flatten();
        let read = source.and_then(|it| file::read(&it, Some(Convention::Helm), None).ok());
        read.map_or(Value::NULL, |(values, _)| Value::map(values))
    }

    fn source(
        &self,
        path: &str,
        files: &dyn Files,
    ) -> Result<Option<Arc<SourceFile>>, Diagnostics> {
        if !files.exists(path) {
            return Ok(None);
        }
        Ok(Some(self.sources.add(path, file::text(path, files, Some(Convention::Helm))?)))
    }
}

impl Dependency {
    fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            key: Key::new(name),
            origin: None,
            conditions: Vec::new(),
            tags: Vec::new(),
            imports: Vec::new(),
            chart: None,
        }
    }

    fn of(entry: &Value) -> Self {
        let mut dependency = Self::named(text(entry, "name"));
        dependency.origin = Some(entry.origin());
        if !text(entry, "alias").is_empty() {
            dependency.key = Key::new(text(entry, "alias"));
        }
        dependency.conditions.extend(text(entry, "condition").trim().split(',').map(keys_in));
        dependency.tags.extend(elements(entry, "tags").filter_map(Value::as_str).map(Key::new));
        for import in elements(entry, "import-values") {
            dependency.imports.push(match import.as_str() {
                Some(name) => {
                    Import { child: keys_in(&format!("exports.{name}")), parent: Vec::new() }
                }
                None => Import {
                    child: keys_in(text(import, "child")),
                    parent: keys_in(text(import, "parent")),
                },
            });
        }
        dependency
    }
}

/// Unpacks the files that matter for values. Their paths start with that of the archive, as if it were a directory.
fn unpack(archive: &str, files: &dyn Files) -> Result<Memory, Diagnostics> {
    let cannot_read = |why: &str| {
        let error = Diagnostic::error("io", format!("cannot read `{archive}`: {why}"));
        Diagnostics::from(error.hint("run `helm dependency build`"))
    };
    let packed =
        files.read(archive, Limits::BYTES as u64).map_err(|it| cannot_read(&it.message))?;
    let packed = packed.ok_or_else(|| cannot_read("it does not exist"))?;
    let mut unpacked = Memory::new();
    let mut read = || -> std::io::Result<()> {
        for entry in tar::Archive::new(GzDecoder::new(&*packed).take(MAX_UNPACKED)).entries()? {
            let mut entry = entry?;
            let path = entry.path()?.slashed().into_owned();
            let Some((_, inner)) = path.split_once('/') else { continue };
            let name = probe::file_name(inner);
            if [CHART_FILE, REQUIREMENTS_FILE, BASE_FILE, SCHEMA_FILE].contains(&name)
                || is_archive(name)
            {
                let mut contents = Vec::new();
                entry.read_to_end(&mut contents)?;
                unpacked.insert(path::join(archive, inner), contents);
            }
        }
        Ok(())
    };
    read().map_err(|error| cannot_read(&error.to_string()))?;
    Ok(unpacked)
}

/// Splits a path such as `db.enabled`. The path `.` has no keys.
fn keys_in(path: &str) -> Vec<Key> {
    path.split('.').filter(|name| !name.is_empty()).map(Key::new).collect()
}

fn text<'v>(value: &'v Value, name: &str) -> &'v str {
    value.step(name.into()).and_then(Value::as_str).unwrap_or_default()
}

fn elements<'v>(value: &'v Value, name: &str) -> impl Iterator<Item = &'v Value> + use<'v> {
    value.step(name.into()).and_then(Value::as_seq).into_iter().flatten()
}

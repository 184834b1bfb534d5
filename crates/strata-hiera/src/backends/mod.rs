//! Backends: the functions that read a key from one location of a level.

mod call;
pub(crate) mod data_file;
mod eyaml;
pub(crate) mod functions;
pub(crate) mod interpreted;
pub(crate) mod unknown;

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostics, Severity};
use strata_lookup::LookupKey;
use strata_value::Value;

use crate::backends::data_file::{DataFile, rejected};
use crate::backends::functions::{Backend, Format};
use crate::backends::interpreted::Reply;
use crate::config::Entry;
use crate::error::{Kind, Outcome, error};
use crate::hierarchy::locations::{Location, Target};
use crate::hierarchy::{Level, Provider};
use crate::host::Host;
use crate::lookup::invocation::Invocation;

/// A data source: one location, with its level and layer.
#[derive(Clone, Copy)]
pub(crate) struct Source<'a> {
    pub provider: &'a Provider,
    pub level: &'a Level,
    pub location: &'a Location,
}

impl Host<'_> {
    pub(crate) fn value_at(
        &self,
        source: Source<'_>,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        match &source.level.backend {
            Backend::File(format) => self.value_in_file(source, *format, key, run),
            Backend::Eyaml => self.value_in_eyaml(source, key, run),
            Backend::DataHash(_) | Backend::LookupKey(_) | Backend::DataDig(_) => {
                self.value_of_function(source, key, run)
            }
            Backend::Unknown(unknown) => match self.interpret(source, unknown, key, run)? {
                Reply::Found(value) => Ok(Some(value)),
                Reply::Missing => Ok(None),
                Reply::Unknown(reason) => {
                    self.check_unknown(source, unknown, key, reason, run).map(|()| None)
                }
            },
        }
    }

    pub(crate) fn lacks_file(&self, location: &Location) -> bool {
        *location
            .lacks_file
            .get_or_init(|| location.path().is_some_and(|path| !self.tree.files.exists(path)))
    }

    /// Loads a location's file, if it exists. The dialect decides whether it has to contain a map.
    pub(crate) fn file<'l>(
        &self,
        location: &'l Location,
        format: Format,
    ) -> Outcome<Option<&'l Arc<DataFile>>> {
        let Some(path) = location.path() else { return Ok(None) };
        let loaded = location.file.get_or_init(|| self.load(path, format));
        match loaded {
            Ok(file) => Ok(file.as_ref()),
            Err(diagnostics) => Err(diagnostics.clone()),
        }
    }

    fn load(&self, path: &str, format: Format) -> Outcome<Option<Arc<DataFile>>> {
        let Some(file) = self.tree.stored(path, Some(format)) else { return Ok(None) };
        if self.is_in_session {
            self.providers.read_paths.borrow_mut().insert(path.to_owned());
        }
        file.document().map_err(Clone::clone)?;
        for warning in &file.warnings {
            self.warn(warning.code, || warning.clone());
        }
        if let Some(diagnostic) = file.not_a_map_in(self.tree, self.dialect) {
            if diagnostic.severity == Severity::Error {
                return Err(diagnostic.into());
            }
            self.warn(diagnostic.code, || diagnostic);
        }
        Ok(Some(file))
    }

    fn value_in_file(
        &self,
        source: Source<'_>,
        format: Format,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Value>> {
        let Source { level, location, .. } = source;
        if location.path().is_none() || !level.options.is_empty() {
            if self.lacks_file(location) {
                return Ok(None);
            }
            return Err(invalid_file_level(source));
        }
        let Some(file) = self.file(location, format)? else { return Ok(None) };
        let Some(found) = file.get(key.root()) else { return Ok(None) };
        if found.is_rejected() {
            return Err(run.with_chain(rejected(found.entry)).into());
        }
        if found.has_tokens() {
            return self.interpolate(&found.entry.value, run).map(Some);
        }
        Ok(Some(found.entry.value.clone()))
    }
}

/// The error for a file backend that has no path or has unsupported options.
pub(crate) fn invalid_file_level(source: Source<'_>) -> Diagnostics {
    invalid_entry(source.provider.entry(source.level), &source.location.target)
}

pub(crate) fn invalid_entry(entry: &Entry, target: &Target) -> Diagnostics {
    let function = &entry.function.name.text;
    let diagnostic = match target {
        Target::Path(_) => {
            error(Kind::Backend, format!("the function `{function}` takes no options"))
                .hint("remove `options`, or set `options: {}` to override those in `defaults`")
        }
        Target::Uri(_) => {
            error(Kind::Backend, format!("the function `{function}` does not accept a URI"))
                .hint("give the level a `path`")
        }
        Target::Nowhere => {
            error(Kind::Backend, format!("the level has no location for `{function}`"))
                .hint("give the level a `path`, `paths`, `glob`, `globs` or `mapped_paths`")
        }
    };
    let name = format!("the level `{}`", entry.name.text);
    diagnostic.at(span(entry.name.origin), name).into()
}

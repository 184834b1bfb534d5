//! The global, environment and module layers, and their levels as resolved for one host.

mod datadir;
pub(crate) mod locations;

use std::cell::{Cell, OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, redact_url};
use strata_lookup::{Dialect, Layer, LookupKey};
use strata_value::{Map, Value};

use crate::backends::functions::Backend;
use crate::config::{Config, Entry, Locations, Template, wrong_layer};
use crate::error::{Kind, Outcome, code, find_text};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::lookup::key_map::KeyMap;
use crate::scope::Scope;
use crate::warnings::used_at;
use locations::{Location, MAX_FILES, resolve, too_many_files};

/// A layer, resolved for one host.
pub(crate) struct Provider {
    pub layer: Layer,
    pub config: Arc<Config>,
    pub levels: Vec<Level>,
    pub default_levels: Vec<Level>,
}

/// A level, resolved for one host.
pub(crate) struct Level {
    /// The index of the level's entry in the configuration.
    pub at: usize,
    pub is_default: bool,
    pub backend: Backend,
    /// The backend's interpolated options.
    pub options: Map,
    pub locations: Vec<Location>,
    /// The `mapped_paths` variable, if it is undefined.
    pub undefined_source: Option<String>,
    /// The interpolated `datadir`.
    pub datadir: String,
    /// Whether a lookup has got as far as this level.
    pub is_searched: Cell<bool>,
}

impl Provider {
    pub(crate) fn entry(&self, level: &Level) -> &Entry {
        match &self.config.default_hierarchy {
            Some(entries) if level.is_default => &entries[level.at],
            _ => &self.config.hierarchy[level.at],
        }
    }
}

/// The layers that a host has resolved so far.
#[derive(Default)]
pub(crate) struct Providers {
    global: OnceCell<Outcome<Option<Rc<Provider>>>>,
    environment: OnceCell<Outcome<Option<Rc<Provider>>>>,
    modules: RefCell<BTreeMap<String, Outcome<Option<Rc<Provider>>>>>,
    module_of_key: RefCell<KeyMap<Option<Rc<Provider>>>>,
    /// The variables that these layers were resolved with. Only a [`Session`](crate::Session) keeps them.
    pub variables: RefCell<Option<Vec<Reading>>>,
    /// The references in their paths that gave unknown values.
    pub unknown: RefCell<Vec<(String, Value)>>,
    /// The paths of the data files that a [`Session`](crate::Session) has read, also through earlier layers.
    pub read_paths: RefCell<BTreeSet<String>>,
}

/// The name of a variable, and its value.
type Reading = (String, Option<Value>);

impl Providers {
    /// Returns the layers for the keys of a module, if all three are resolved and valid.
    pub(crate) fn resolved(&self, module: &str) -> Option<[Option<Rc<Provider>>; 3]> {
        let valid = |layer: Option<&Outcome<_>>| layer?.as_ref().ok().cloned();
        Some([
            valid(self.global.get())?,
            valid(self.environment.get())?,
            valid(self.modules.borrow().get(module))?,
        ])
    }

    pub(crate) fn note_unknown(&self, reference: &str, value: &Value) {
        let mut unknown = self.unknown.borrow_mut();
        if unknown.iter().all(|(known, _)| known != reference) {
            unknown.push((reference.to_owned(), value.clone()));
        }
    }

    /// Takes note of a reference such as `::site.name` in a path.
    pub(crate) fn depend_on(&self, reference: &str, scope: &dyn Scope) {
        let name = reference.split('.').next().unwrap_or(reference);
        let mut variables = self.variables.borrow_mut();
        let is_fixed = matches!(name.trim_start_matches("::"), "facts" | "trusted");
        if let Some(variables) = variables.as_mut()
            && !is_fixed
            && variables.iter().all(|(known, _)| known != name)
        {
            variables.push((name.to_owned(), crate::scope::read(scope, name, &[])));
        }
    }
}

impl Host<'_> {
    /// Resolves a layer once. Returns `None` if it has no configuration.
    pub(crate) fn provider(
        &self,
        layer: &Layer,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Rc<Provider>>> {
        let cell = match layer {
            Layer::Global => &self.providers.global,
            Layer::Environment => &self.providers.environment,
            Layer::Module(name) => {
                if let Some(provider) = self.providers.modules.borrow().get(name) {
                    return provider.clone();
                }
                let provider = self.make_provider(layer, run);
                self.providers.modules.borrow_mut().insert(name.clone(), provider.clone());
                return provider;
            }
        };
        if let Some(provider) = cell.get() {
            return provider.clone();
        }
        let provider = self.make_provider(layer, run);
        cell.get_or_init(|| provider).clone()
    }

    /// Resolves the layer of a key's module, if that module exists.
    pub(crate) fn module_provider(
        &self,
        key: &LookupKey,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Rc<Provider>>> {
        // Running code asks for most keys only once.
        if self.is_in_session {
            let Some(module) = key.module() else { return Ok(None) };
            let known = self.providers.modules.borrow().get(module).cloned();
            return known.unwrap_or_else(|| self.provider(&Layer::Module(module.to_owned()), run));
        }
        if let Some(known) = self.providers.module_of_key.borrow().get(&key.root()) {
            return Ok(known.clone());
        }
        let provider = match key.module() {
            Some(module) => self.provider(&Layer::Module(module.to_owned()), run)?,
            None => None,
        };
        self.providers.module_of_key.borrow_mut().insert(key.root(), provider.clone());
        Ok(provider)
    }

    /// Returns a layer's configuration, unless it has none or the dialect ignores it.
    pub(crate) fn config(&self, layer: &Layer) -> Outcome<Option<Arc<Config>>> {
        let Some(config) = self.tree.config(layer)? else { return Ok(None) };
        for warning in &config.warnings {
            self.warn(warning.code, || warning.clone());
        }
        if config.version == 3 && *layer != Layer::Global {
            // Puppet 7 warns and skips the layer.
            let diagnostics = wrong_layer(3, layer, config.version_at);
            if self.dialect != Dialect::Puppet7 {
                return Err(diagnostics);
            }
            for mut diagnostic in diagnostics {
                diagnostic.severity = Severity::Warning;
                self.warn(diagnostic.code, || diagnostic.note("the configuration is ignored"));
            }
            return Ok(None);
        }
        Ok(Some(config))
    }

    fn make_provider(
        &self,
        layer: &Layer,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Rc<Provider>>> {
        let Some(config) = self.config(layer)? else { return Ok(None) };
        let (levels, default_levels) = run.meta(|run| {
            run.in_locations(|run| {
                let levels = self.make_levels(&config.hierarchy, false, layer, &config, run)?;
                let default = config.default_hierarchy.as_deref().unwrap_or_default();
                Ok::<_, Diagnostics>((
                    levels,
                    self.make_levels(default, true, layer, &config, run)?,
                ))
            })
        })?;
        Ok(Some(Rc::new(Provider { layer: layer.clone(), config, levels, default_levels })))
    }

    fn make_levels(
        &self,
        entries: &[Entry],
        is_default: bool,
        layer: &Layer,
        config: &Config,
        run: &mut Invocation<'_>,
    ) -> Outcome<Vec<Level>> {
        let mut levels = Vec::with_capacity(entries.len());
        let mut locations = 0;
        for (at, entry) in entries.iter().enumerate() {
            let mut resolved = resolve(self, entry, run)?;
            locations += resolved.locations.len();
            if locations > MAX_FILES {
                return Err(too_many_files(entry));
            }
            if config.path.is_none() && matches!(entry.locations, Locations::Paths(_)) {
                // The built-in configuration only includes files that exist.
                resolved
                    .locations
                    .retain(|p| p.path().is_some_and(|path| self.tree.files.exists(path)));
                if resolved.locations.is_empty() {
                    continue;
                }
            }
            if resolved.undefined_in_datadir.is_empty() {
                self.check_datadir(layer, config, entry, &resolved.datadir);
            }
            self.warn_undefined_in_path(&resolved.undefined_in_datadir, &entry.datadir);
            for location in &resolved.locations {
                let template =
                    Template { text: location.original.clone(), origin: location.origin };
                self.warn_undefined_in_path(&location.undefined, &template);
            }
            if let Some(variable) = &resolved.undefined_source {
                self.warn_undefined_mapped(variable, entry);
            }
            let options = self.interpolate_map(&entry.options, run)?;
            run.undefined.clear();
            levels.push(Level {
                at,
                is_default,
                backend: self.tree.backend(&entry.function, &entry.name.text),
                options: options.unwrap_or_else(|| entry.options.clone()),
                locations: resolved.locations,
                undefined_source: resolved.undefined_source,
                datadir: resolved.datadir,
                is_searched: Cell::new(false),
            });
        }
        Ok(levels)
    }

    fn warn_undefined_in_path(&self, undefined: &[String], template: &Template) {
        for variable in undefined {
            let Some(at) = template.text.find(variable) else { continue };
            self.warn_missing(
                code(Kind::UndefinedVariable),
                variable,
                used_at(template.origin, at),
                || {
                    let message = format!(
                        "the variable `{variable}` is undefined and expands to nothing in `{}`",
                        redact_url(&template.text)
                    );
                    Diagnostic::warning(code(Kind::UndefinedVariable), message)
                        .at(find_text(self.tree.sources(), template.origin, variable, 0), "")
                        .hint(self.variable_hint(variable))
                },
            );
        }
    }

    fn warn_undefined_mapped(&self, variable: &str, entry: &Entry) {
        let message = format!(
            "the variable `{variable}` is undefined, so the level `{}` has no files",
            entry.name.text
        );
        let origin = match &entry.locations {
            Locations::Mapped { source, .. } => source.origin,
            _ => entry.name.origin,
        };
        self.warn_missing(code(Kind::UndefinedVariable), variable, used_at(origin, 0), || {
            Diagnostic::warning(code(Kind::UndefinedVariable), message)
                .at(span(origin), "")
                .hint(self.variable_hint(variable))
        });
    }

    /// Interpolates a string from `hiera.yaml`.
    pub(crate) fn template(
        &self,
        template: &Template,
        run: &mut Invocation<'_>,
    ) -> Outcome<String> {
        let value = Value::string(template.text.clone()).at(template.origin);
        let text = self.interpolate(&value, run)?;
        Ok(text.unmark().0.as_str().unwrap_or_default().to_owned())
    }
}

//! The levels of a hierarchy, apart from any host.

use std::sync::Arc;

use strata_codec::{Document, span};
use strata_diagnostics::{Diagnostics, SourceFile, Span};
use strata_lookup::{Layer, UnknownLevel};
use strata_value::Value;

use super::{AnyHost, Tokens, Use};
use crate::backends::functions::{Backend, Format};
use crate::backends::{data_file, invalid_entry};
use crate::config::{Config, Entry, Locations, Template};
use crate::hierarchy::locations::{
    GAP, MAX_FILES, Target, resolve, resolve_datadir, resolve_path, too_many_files,
};
use crate::lookup::invocation::Invocation;
use crate::lookup::is_in_layer;
use crate::{Host, Scope, Tree};

/// One level of a `hiera.yaml`.
pub struct Level {
    layer: Layer,
    config: Arc<Config>,
    section: Section,
    pub(super) at: usize,
    backend: Backend,
    tokens: Tokens,
    /// Whether its `datadir` is absent, and the user has said that it is empty.
    has_empty_datadir: bool,
}

/// A list of levels in `hiera.yaml`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Section {
    /// `hierarchy`.
    Main,
    /// A module's `default_hierarchy`.
    Default,
    /// `plan_hierarchy`, which no host reads.
    Plan,
}

/// A built-in backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reader {
    /// `yaml_data`.
    Yaml,
    /// `eyaml_lookup_key`.
    Eyaml,
    /// `json_data`.
    Json,
    /// `hocon_data`.
    Hocon,
}

/// A location of a level, for one scope.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Place {
    /// A file, which need not exist.
    Path(String),
    /// The parts of a glob pattern, with an unknown variable between each two.
    Pattern(Vec<String>),
    /// A URI, or a function that needs no location.
    Elsewhere,
}

/// One of the `paths` of a level.
pub struct PlainPath<'t> {
    tree: &'t Tree,
    entry: &'t Entry,
    template: &'t Template,
    tokens: Tokens,
}

impl Place {
    /// `to_glob` converts the text between the unknown variables of a path.
    fn of(path: String, to_glob: fn(&str) -> String) -> Self {
        if path.contains(GAP) {
            Self::Pattern(path.split(GAP).map(to_glob).collect())
        } else {
            Self::Path(path)
        }
    }
}

impl PlainPath<'_> {
    /// The tokens of the path, and of its `datadir`.
    pub const fn tokens(&self) -> &Tokens {
        &self.tokens
    }

    /// Returns the result of [`Tree::places`] for this path.
    pub fn place(&self, scope: &dyn Scope) -> Result<Place, Diagnostics> {
        let host = Host::new(self.tree, scope, self.tree.dialect);
        let path = Invocation::with_gaps().in_locations(|run| {
            let datadir = resolve_datadir(&host, self.entry, run)?;
            resolve_path(&host, self.entry, &datadir, self.template, run)
        })?;
        Ok(Place::of(path, strata_files::escape_glob))
    }
}

impl Tree {
    /// Lists the global layer, the environment, and the modules that have a `hiera.yaml`.
    pub fn layers(&self) -> Result<Vec<Layer>, Diagnostics> {
        let modules = self.modules()?.into_iter().map(Layer::Module);
        Ok([Layer::Global, Layer::Environment].into_iter().chain(modules).collect())
    }

    /// Returns a layer's levels in search order, and the warnings about its `hiera.yaml`.
    pub fn levels(&self, layer: &Layer) -> Result<(Vec<Level>, Diagnostics), Diagnostics> {
        let host = Host::new(self, &AnyHost, self.dialect);
        let mut levels = Vec::new();
        if let Some(config) = host.config(layer)? {
            for section in [Section::Main, Section::Default, Section::Plan] {
                levels.extend(section.of(&config).iter().enumerate().map(|(at, entry)| Level {
                    layer: layer.clone(),
                    config: Arc::clone(&config),
                    section,
                    at,
                    backend: self.backend(&entry.function, &entry.name.text),
                    tokens: tokens(&host, entry),
                    has_empty_datadir: self.assumed_missing.contains(&*entry.name.text)
                        && self.lacks_datadir(entry, &entry.datadir.text),
                }));
            }
        }
        Ok((levels, host.take_warnings().into_diagnostics()))
    }

    /// Resolves a level's locations, highest first.
    pub fn places(&self, level: &Level, scope: &dyn Scope) -> Result<Vec<Place>, Diagnostics> {
        let entry = level.entry();
        if matches!(entry.locations, Locations::None | Locations::Uris(_)) {
            return Ok(vec![Place::Elsewhere]);
        }
        let host = Host::new(self, scope, self.dialect);
        let resolved = Invocation::with_gaps().in_locations(|run| resolve(&host, entry, run))?;
        if resolved.locations.len() > MAX_FILES {
            return Err(too_many_files(entry));
        }
        let to_glob = if matches!(entry.locations, Locations::Globs(_)) {
            str::to_owned
        } else {
            strata_files::escape_glob
        };
        let places = resolved.locations.into_iter().map(|location| match location.target {
            Target::Path(path) => Place::of(path, to_glob),
            Target::Nowhere | Target::Uri(_) => Place::Elsewhere,
        });
        Ok(places.collect())
    }

    /// Lists the [plain paths](Level::has_plain_paths) of a level, to resolve each alone.
    ///
    /// Returns `None` if the level has other locations, or too many.
    pub fn plain_paths<'t>(&'t self, level: &'t Level) -> Option<Vec<PlainPath<'t>>> {
        let entry = level.entry();
        let Locations::Paths(templates) = &entry.locations else { return None };
        if templates.len() > MAX_FILES {
            return None;
        }
        let host = Host::new(self, &AnyHost, self.dialect);
        let mut paths = Vec::new();
        for template in templates {
            let tokens = tokens_of_templates(&host, entry, std::slice::from_ref(template));
            paths.push(PlainPath { tree: self, entry, template, tokens });
        }
        Some(paths)
    }

    /// Returns a level's [data directory](Level::datadir) with its tokens filled in.
    pub fn resolved_datadir(
        &self,
        level: &Level,
        scope: &dyn Scope,
    ) -> Result<String, Diagnostics> {
        let entry = level.entry();
        if !entry.datadir_has_tokens {
            return Ok(entry.datadir.text.to_string());
        }
        let host = Host::new(self, scope, self.dialect);
        Invocation::default().in_locations(|run| host.template(&entry.datadir, run))
    }

    /// Decrypts a string of an eyaml level. Returns `None` without the private key.
    pub fn plaintext(&self, level: &Level, text: &str) -> Option<Vec<u8>> {
        let (options, root) = (&level.entry().options, &level.config.root);
        let decrypted = self.decrypt.as_ref()?.decrypt(text, options, root, false).ok()?;
        Some(decrypted.unwrap_or_else(|| text.into()))
    }
}

impl Level {
    /// The version of the level's `hiera.yaml`.
    pub fn version(&self) -> u8 {
        self.config.version
    }

    /// The layer that the level belongs to.
    pub fn layer(&self) -> &Layer {
        &self.layer
    }

    /// The list that the level is in.
    pub fn section(&self) -> Section {
        self.section
    }

    /// The level's `name`.
    pub fn name(&self) -> &str {
        &self.entry().name.text
    }

    /// The name of the level's function, and its location.
    pub fn function(&self) -> (&str, Span) {
        let name = &self.entry().function.name;
        (&name.text, span(name.origin))
    }

    /// The data directory, joined to that of `hiera.yaml` but not interpolated, and its location.
    pub fn datadir(&self) -> (&str, Span) {
        let datadir = &self.entry().datadir;
        (&datadir.text, span(datadir.origin))
    }

    /// The level's paths or patterns as written, with their locations. URIs can hold secrets and are omitted.
    pub fn paths(&self) -> impl Iterator<Item = (&str, Span)> {
        let paths = match &self.entry().locations {
            Locations::Uris(_) => &[],
            locations => locations.templates(),
        };
        paths.iter().map(|path| (path.text.as_str(), span(path.origin)))
    }

    /// Whether each of the level's paths names one file for a host, unlike globs and mapped paths.
    pub fn has_plain_paths(&self) -> bool {
        matches!(self.entry().locations, Locations::Paths(_))
    }

    /// Whether two levels have the same `options` as written. Those can hold secrets.
    pub fn has_same_options(&self, other: &Self) -> bool {
        self.entry().options == other.entry().options
    }

    /// Whether the level is the only one in its list, which matters to `unique`.
    pub fn is_only(&self) -> bool {
        self.siblings().len() == 1
    }

    /// The tokens that the level's locations depend on.
    pub fn tokens(&self) -> &Tokens {
        &self.tokens
    }

    /// The level's backend, or `None` if it is not built in.
    pub fn reader(&self) -> Option<Reader> {
        match self.backend {
            Backend::File(Format::Yaml) => Some(Reader::Yaml),
            Backend::File(Format::Json) => Some(Reader::Json),
            Backend::File(Format::Hocon) => Some(Reader::Hocon),
            Backend::Eyaml => Some(Reader::Eyaml),
            _ => None,
        }
    }

    /// Whether the level is treated as empty; see [`Tree::with_assumed_missing`].
    pub fn is_assumed_missing(&self) -> bool {
        self.has_empty_datadir
            || matches!(&self.backend, Backend::Unknown(unknown) if unknown.is_assumed_missing)
    }

    /// Returns the shell-quoted option that treats this level as empty.
    pub fn flag(&self) -> String {
        UnknownLevel::flag_for(self.name())
    }

    /// Whether the level is asked for a root key. Modules and `confine_to_keys` limit the keys.
    pub fn is_asked_for(&self, key: &str) -> bool {
        is_in_layer(key, &self.layer)
            && match &self.backend {
                Backend::Unknown(unknown) => unknown.may_have(key, &self.entry().options),
                _ => true,
            }
    }

    /// Returns the error of a lookup that calls the level's function, if it is misconfigured.
    pub fn function_error(&self) -> Option<Diagnostics> {
        let entry = self.entry();
        let target = match (&self.backend, &entry.locations) {
            (Backend::Unknown(unknown), _) => return unknown.typo.clone().map(Diagnostics::from),
            (Backend::File(_) | Backend::Eyaml, Locations::None) => Target::Nowhere,
            (Backend::File(_) | Backend::Eyaml, Locations::Uris(_)) => Target::Uri(String::new()),
            (Backend::File(_), _) if !entry.options.is_empty() => Target::Path(String::new()),
            _ => return None,
        };
        Some(invalid_entry(entry, &target))
    }

    pub(super) fn siblings(&self) -> &[Entry] {
        self.section.of(&self.config)
    }

    fn entry(&self) -> &Entry {
        &self.siblings()[self.at]
    }
}

impl Section {
    fn of(self, config: &Config) -> &[Entry] {
        match self {
            Self::Main => &config.hierarchy,
            Self::Default => config.default_hierarchy.as_deref().unwrap_or_default(),
            Self::Plan => &config.plan_hierarchy,
        }
    }
}

impl Reader {
    /// Parses a file as this backend does.
    pub fn parse(self, file: &SourceFile) -> Result<Document, Diagnostics> {
        data_file::parse(file, self.format())
    }

    pub(crate) const fn format(self) -> Format {
        match self {
            Self::Yaml | Self::Eyaml => Format::Yaml,
            Self::Json => Format::Json,
            Self::Hocon => Format::Hocon,
        }
    }
}

fn tokens(host: &Host<'_>, entry: &Entry) -> Tokens {
    let mut tokens = tokens_of_templates(host, entry, entry.locations.templates());
    if let Locations::Mapped { source, variable, .. } = &entry.locations {
        tokens.variables.retain(|used| used.name.split('.').next() != Some(variable));
        let origin = source.origin;
        tokens.variables.push(Use { name: source.text.to_string(), span: span(origin), origin });
    }
    tokens
}

/// Scans some locations of a level, and its `datadir`.
fn tokens_of_templates(host: &Host<'_>, entry: &Entry, templates: &[Template]) -> Tokens {
    let mut tokens = Tokens::default();
    let datadir = entry.datadir_has_tokens.then_some(&entry.datadir);
    for template in templates.iter().chain(datadir) {
        let text = Value::string(template.text.clone()).at(template.origin);
        Invocation::default().in_locations(|run| host.scan(&text, run, &mut tokens));
    }
    tokens
}

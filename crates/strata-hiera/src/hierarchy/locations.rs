//! `path(s)`, `glob(s)`, `uri(s)` and `mapped_paths`: resolves a level's locations for a host.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::sync::Arc;

use arcstr::ArcStr;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{file_name, join};
use strata_value::{Key, Kind as ValueKind, Map, Origin, Value};

use crate::backends::data_file::DataFile;
use crate::config::{Entry, Locations, Template};
use crate::error::{Kind, Outcome, error, file_error};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::types::UNKNOWN;

/// One file or URI of a level, with its cached data.
pub(crate) struct Location {
    /// The template as written in `hiera.yaml`.
    pub original: ArcStr,
    pub origin: Origin,
    pub target: Target,
    /// The undefined variables in the template.
    pub undefined: Vec<String>,
    pub file: OnceCell<Outcome<Option<Arc<DataFile>>>>,
    /// Whether its path leads nowhere.
    pub lacks_file: OnceCell<bool>,
    /// The result of a `data_hash` function.
    pub hash: OnceCell<Outcome<Map>>,
    /// The values of a `lookup_key` or `data_dig` function, by key.
    pub values: RefCell<BTreeMap<ArcStr, Option<Value>>>,
    /// See [`Request::context`](crate::Request::context).
    pub context: OnceCell<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// The level has no location.
    Nowhere,
    Path(String),
    Uri(String),
}

impl Location {
    fn new(template: &Template, target: Target, undefined: Vec<String>) -> Self {
        Self {
            original: template.text.clone(),
            origin: template.origin,
            target,
            undefined,
            file: OnceCell::new(),
            hash: OnceCell::new(),
            values: RefCell::default(),
            context: OnceCell::new(),
            lacks_file: OnceCell::new(),
        }
    }

    /// Caches a key's value. Errors are not cached, nor are values that might depend on a query's
    /// overrides or defaults.
    pub(crate) fn cached(
        &self,
        name: &ArcStr,
        run: &mut Invocation<'_>,
        find: impl FnOnce(&mut Invocation<'_>) -> Outcome<Option<Value>>,
    ) -> Outcome<Option<Value>> {
        let keep = run.overrides.is_none() && run.defaults.is_none();
        if keep && let Some(known) = self.values.borrow().get(name) {
            return Ok(known.clone());
        }
        let value = find(run)?;
        if keep {
            self.values.borrow_mut().insert(name.clone(), value.clone());
        }
        Ok(value)
    }

    pub(crate) fn path(&self) -> Option<&str> {
        match &self.target {
            Target::Path(path) => Some(path),
            _ => None,
        }
    }
}

/// Stands for an [unknown](crate::Scope::knows) variable in a path. No file name contains it.
pub(crate) const GAP: &str = "\0";

/// The limit on a layer's paths, URIs and glob matches combined. More are an error.
pub(crate) const MAX_FILES: usize = 20_000;

pub(crate) struct Resolved {
    pub datadir: String,
    pub undefined_in_datadir: Vec<String>,
    /// Highest priority first. A level without a location has a single [`Target::Nowhere`].
    pub locations: Vec<Location>,
    /// The `mapped_paths` variable, if it is undefined.
    pub undefined_source: Option<String>,
}

/// Resolves a level's locations without reading data. Templates may only use variables
/// (`locations-path-functions`).
pub(crate) fn resolve(
    host: &Host<'_>,
    entry: &Entry,
    run: &mut Invocation<'_>,
) -> Outcome<Resolved> {
    let datadir = resolve_datadir(host, entry, run)?;
    let undefined_in_datadir = std::mem::take(&mut run.undefined);
    let mut undefined_source = None;
    let mut locations = match &entry.locations {
        Locations::None => vec![Location::new(&entry.name, Target::Nowhere, Vec::new())],
        Locations::Paths(paths) => paths
            .iter()
            .map(|path| {
                let target = Target::Path(resolve_path(host, entry, &datadir, path, run)?);
                Ok(Location::new(path, target, std::mem::take(&mut run.undefined)))
            })
            .collect::<Outcome<_>>()?,
        Locations::Globs(globs) => {
            let mut locations = Vec::new();
            for glob in globs {
                let pattern = join(&datadir, &host.template(glob, run)?);
                let undefined = std::mem::take(&mut run.undefined);
                let matches = if pattern.contains(GAP) {
                    Ok(vec![pattern])
                } else {
                    host.tree.files.glob(&pattern)
                };
                let matches = matches.map_err(|failure| {
                    file_error(Kind::Locations, failure).at(span(glob.origin), "")
                })?;
                for path in matches.iter().filter(|path| is_backup(path)) {
                    host.warn("hiera-backup-file", || backup_file(path, glob));
                }
                for path in matches {
                    locations.push(Location::new(glob, Target::Path(path), undefined.clone()));
                }
            }
            locations
        }
        Locations::Uris(uris) => uris
            .iter()
            .map(|uri| {
                let value =
                    host.interpolate(&Value::string(uri.text.clone()).at(uri.origin), run)?;
                let text = value.unmark().0.as_str().unwrap_or_default().to_owned();
                if !value.marks().contains(UNKNOWN) {
                    check_uri(&text, uri)?;
                }
                let undefined = std::mem::take(&mut run.undefined);
                Ok(Location::new(uri, Target::Uri(text), undefined))
            })
            .collect::<Outcome<_>>()?,
        Locations::Mapped { source, variable, template } => {
            let elements = mapped_elements(host, source, run)?;
            let undefined = std::mem::take(&mut run.undefined);
            if elements.is_empty() {
                undefined_source = undefined.into_iter().next();
            }
            let mut locations = Vec::with_capacity(elements.len());
            for element in elements {
                let text = run.with_local(variable, element, |run| host.template(template, run))?;
                let target = Target::Path(join(&datadir, &text));
                locations.push(Location::new(template, target, std::mem::take(&mut run.undefined)));
            }
            locations
        }
    };
    for location in &mut locations {
        location.undefined.extend_from_slice(&undefined_in_datadir);
    }
    Ok(Resolved { datadir, undefined_in_datadir, locations, undefined_source })
}

pub(crate) fn resolve_datadir(
    host: &Host<'_>,
    entry: &Entry,
    run: &mut Invocation<'_>,
) -> Outcome<String> {
    if entry.datadir_has_tokens {
        host.template(&entry.datadir, run)
    } else {
        Ok(entry.datadir.text.to_string())
    }
}

/// Resolves one of a level's `paths`, below its resolved `datadir`.
pub(crate) fn resolve_path(
    host: &Host<'_>,
    entry: &Entry,
    datadir: &str,
    path: &Template,
    run: &mut Invocation<'_>,
) -> Outcome<String> {
    let mut text = host.template(path, run)?;
    if let Some(extension) = &entry.extension
        && !text.ends_with(extension.as_str())
    {
        text.push_str(extension);
    }
    Ok(join(datadir, &text))
}

pub(crate) fn too_many_files(entry: &Entry) -> Diagnostics {
    let message = format!("the hierarchy has more than {MAX_FILES} files");
    error(Kind::Locations, message)
        .at(span(entry.name.origin), "the limit is reached at this level")
        .hint("use a variable in the pattern so that each host reads only its own files")
        .into()
}

/// Whether a file looks like a leftover from an editor, a package manager or macOS.
fn is_backup(path: &str) -> bool {
    let name = file_name(path);
    let ends = ["~", ".bak", ".old", ".orig", ".rej", ".swp", ".rpmnew", ".rpmsave", ".dpkg-old"];
    let begins = ["#", ".#", "._", ".DS_Store"];
    ends.iter().any(|end| name.ends_with(end)) || begins.iter().any(|begin| name.starts_with(begin))
}

/// Puppet reads whatever a pattern matches, so a backup file may win over its original.
fn backup_file(path: &str, glob: &Template) -> Diagnostic {
    let message = format!("`{path}` looks like a backup file but is read as data");
    Diagnostic::warning("hiera-backup-file", message)
        .at(span(glob.origin), "this pattern matches it")
        .hint("remove the file, or end the pattern with the extension, as in `*.yaml`")
}

/// Expands the `mapped_paths` variable. A string is one element, a map gives pairs, and null or an
/// empty string gives none (`locations-mapped-paths-sources`).
fn mapped_elements(
    host: &Host<'_>,
    source: &Template,
    run: &mut Invocation<'_>,
) -> Outcome<Vec<Value>> {
    let Some(value) = host.follow_source(&source.text, source.origin, run)? else {
        return Ok(Vec::new());
    };
    if value.marks().contains(UNKNOWN) {
        return Ok(vec![value]);
    }
    Ok(match value.kind() {
        ValueKind::Null => Vec::new(),
        ValueKind::String(text) if text.is_empty() => Vec::new(),
        ValueKind::String(_) => vec![value.clone()],
        ValueKind::List(list) => list.to_vec(),
        ValueKind::Map(map) => {
            map.iter().map(|e| Value::list(vec![e.key.to_value(), e.value.clone()])).collect()
        }
        _ => {
            let message = format!(
                "the `mapped_paths` variable `{}` must be a string, a list or a map",
                source.text
            );
            return Err(error(Kind::Locations, message)
                .at(span(source.origin), format!("it is {}", value.kind_phrase()))
                .hint("use a variable that contains a list")
                .into());
        }
    })
}

/// Catches the common inputs that Ruby's `URI()` rejects: spaces and other illegal characters.
fn check_uri(text: &str, template: &Template) -> Outcome<()> {
    let bad = text.char_indices().find(|(_, c)| {
        !c.is_ascii()
            || c.is_ascii_control()
            || matches!(c, ' ' | '"' | '<' | '>' | '\\' | '^' | '`' | '{' | '|' | '}')
    });
    match bad {
        None => Ok(()),
        Some((_, c)) => Err(error(Kind::Locations, format!("the URI `{text}` is malformed"))
            .at(span(template.origin), format!("it contains `{c}`"))
            .hint("percent-encode the character, for example `%20` for a space")
            .into()),
    }
}

/// Adds `path` or `uri` to a backend's options.
pub(crate) fn options_with_location(options: &Map, target: &Target) -> Map {
    let (key, text) = match target {
        Target::Nowhere => return options.clone(),
        Target::Path(path) => ("path", path),
        Target::Uri(uri) => ("uri", uri),
    };
    options
        .iter()
        .map(|e| (e.key, e.value.clone()))
        .chain([(Key::new(key), Value::string(text.as_str()))])
        .collect()
}

//! Reads and validates `hiera.yaml`.

mod check;
mod provider;
mod secrets;
mod v3;
mod v4;
mod v5;

use arcstr::ArcStr;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{join, parent};
use strata_lookup::Layer;
use strata_value::{Key, Kind as ValueKind, Map, Origin, Value};

use crate::error::{Kind, Outcome, error};
pub use provider::DataProvider;
pub(crate) use secrets::is_quotable;

/// A validated `hiera.yaml`.
#[derive(Debug)]
pub(crate) struct Config {
    /// The file; `None` for the built-in configuration.
    pub path: Option<String>,
    /// The base directory for a relative `datadir`.
    pub root: String,
    /// The version: 3, 4 or 5.
    pub version: u8,
    pub version_at: Origin,
    /// The default for [`Entry::datadir`].
    pub datadir: ArcStr,
    /// The levels, highest first.
    pub hierarchy: Vec<Entry>,
    /// A module's fallback levels.
    pub default_hierarchy: Option<Vec<Entry>>,
    /// The levels that only Bolt plans read.
    pub plan_hierarchy: Vec<Entry>,
    /// In version 3, the merge of `hiera_hash`.
    pub merge_behavior: Option<Value>,
    pub warnings: Vec<Diagnostic>,
    /// See [`Tree::relocation_note`](crate::Tree::relocation_note).
    pub relocation_note: Option<Diagnostic>,
}

/// One level of a hierarchy.
#[derive(Debug)]
pub(crate) struct Entry {
    pub name: Template,
    pub function: FunctionName,
    /// Joined to the configuration's directory, but not yet interpolated.
    pub datadir: Template,
    /// False in version 4, which does not interpolate `datadir`.
    pub datadir_has_tokens: bool,
    pub locations: Locations,
    /// Appended to paths that lack it (versions 3 and 4).
    pub extension: Option<String>,
    /// Not yet interpolated.
    pub options: Map,
}

/// A string in `hiera.yaml` that may contain tokens.
#[derive(Clone, Debug)]
pub(crate) struct Template {
    pub text: ArcStr,
    pub origin: Origin,
}

#[derive(Clone, Debug)]
pub(crate) struct FunctionName {
    pub kind: FunctionKind,
    pub name: Template,
}

/// The calling convention of a backend function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FunctionKind {
    /// All keys at once.
    DataHash,
    /// One root key at a time.
    LookupKey,
    /// One dotted key at a time.
    DataDig,
    /// A Hiera 3 backend, written in Ruby.
    Hiera3Backend,
}

impl FunctionKind {
    /// In the order that Puppet checks them.
    pub(crate) const ALL: [Self; 4] =
        [Self::DataHash, Self::LookupKey, Self::DataDig, Self::Hiera3Backend];

    /// The corresponding key in `hiera.yaml`.
    pub(crate) const fn key(self) -> &'static str {
        match self {
            Self::DataHash => "data_hash",
            Self::LookupKey => "lookup_key",
            Self::DataDig => "data_dig",
            Self::Hiera3Backend => "hiera3_backend",
        }
    }
}

#[derive(Debug)]
pub(crate) enum Locations {
    /// The function needs no location.
    None,
    Paths(Vec<Template>),
    Globs(Vec<Template>),
    Uris(Vec<Template>),
    /// `mapped_paths`: one file for each element of a variable.
    Mapped {
        /// The variable to iterate over.
        source: Template,
        /// The name of the element in the template.
        variable: ArcStr,
        template: Template,
    },
}

impl Locations {
    pub(crate) fn templates(&self) -> &[Template] {
        match self {
            Self::None => &[],
            Self::Paths(texts) | Self::Globs(texts) | Self::Uris(texts) => texts.as_slice(),
            Self::Mapped { template, .. } => std::slice::from_ref(template),
        }
    }

    /// The templates as written, to explain a level that resolved to no location.
    pub(crate) fn text(&self) -> String {
        self.templates()
            .iter()
            .map(|template| template.text.as_str())
            .collect::<Vec<_>>()
            .join(", ")
    }
}

impl Config {
    /// The fallback for a missing `hiera.yaml`: a single level, `common.yaml`.
    pub(crate) fn built_in(root: &str) -> Self {
        Self {
            datadir: join(root, "data").into(),
            hierarchy: v5::default_hierarchy(root),
            ..Self::without_levels(None, root, 5, Origin::NONE)
        }
    }

    fn without_levels(path: Option<&str>, root: &str, version: u8, version_at: Origin) -> Self {
        Self {
            path: path.map(str::to_owned),
            root: root.to_owned(),
            warnings: Vec::new(),
            relocation_note: None,
            version,
            version_at,
            datadir: ArcStr::new(),
            hierarchy: Vec::new(),
            default_hierarchy: None,
            plan_hierarchy: Vec::new(),
            merge_behavior: None,
        }
    }

    /// Validates a configuration and reports all errors together.
    pub(crate) fn read(path: &str, document: &Value, layer: &Layer) -> Outcome<Self> {
        let root = parent(path);
        let Some(map) = document.as_map() else {
            // Puppet treats anything but a map as an empty version 3 configuration.
            return v3::read(path, root, &Map::default(), document.origin());
        };
        check::check_size(map)?;
        if *layer != Layer::Global && looks_like_data(map) {
            return Err(not_a_configuration(path, document.origin()));
        }
        let (version, at) = version(map)?;
        if let Some(value) = map.get(Key::new("version"))
            && matches!(version, 3..=5)
            && !matches!(value.kind(), ValueKind::Int(_) | ValueKind::Null)
        {
            return Err(not_an_integer(value, version));
        }
        match version {
            5 => v5::read(path, root, map, at, layer),
            4 => v4::read(path, root, map, at, layer),
            3 => v3::read(path, root, map, at.or(document.origin())),
            other => Err(error(Kind::Config, format!("unsupported configuration version {other}"))
                .at(span(at), "")
                .hint("write `version: 5`")
                .into()),
        }
    }
}

/// Whether a map has none of the keys that identify a configuration.
fn looks_like_data(map: &Map) -> bool {
    let is_config_key = |key: &Key| {
        let key = key.to_string();
        let key = key.trim_prefix(':');
        matches!(key, "version" | "hierarchy" | "defaults" | "backends")
    };
    !map.is_empty() && !map.iter().any(|entry| is_config_key(&entry.key))
}

fn not_a_configuration(path: &str, at: Origin) -> Diagnostics {
    error(Kind::Config, format!("`{path}` is not a Hiera configuration"))
        .at(span(at), "missing both `version` and `hierarchy`")
        .hint("pass the hiera.yaml that lists the data files")
        .into()
}

/// Reads `version` like Puppet: absent or null means 3, and a string gives its leading digits.
fn version(map: &Map) -> Outcome<(i64, Origin)> {
    let Some(value) = map.get(Key::new("version")) else { return Ok((3, Origin::NONE)) };
    let number = match value.kind() {
        ValueKind::Null => 3,
        ValueKind::Int(n) => n,
        ValueKind::Float(n) if n.is_finite() => n.trunc() as i64,
        ValueKind::String(text) => leading_integer(text),
        _ => return Err(not_an_integer(value, 5)),
    };
    Ok((number, value.origin()))
}

fn not_an_integer(version: &Value, meant: i64) -> Diagnostics {
    error(Kind::Config, "`version` must be an integer")
        .at(span(version.origin()), format!("this is {}", version.kind_phrase()))
        .hint(format!("write `version: {meant}`"))
        .into()
}

fn leading_integer(text: &str) -> i64 {
    let digits = text.len() - text.trim_start_matches(|c: char| c.is_ascii_digit()).len();
    text[..digits].parse().unwrap_or(0)
}

pub(crate) fn wrong_layer(version: u8, layer: &Layer, at: Origin) -> Diagnostics {
    let message = format!("a version {version} configuration cannot be used in {layer}");
    let diagnostic = error(Kind::Config, message).at(span(at), "");
    if version == 3 {
        diagnostic
            .note("`version` defaults to 3, which only the global layer supports")
            .hint("add `version: 5` and convert the hierarchy, or pass the file with `--global-config`")
            .into()
    } else {
        diagnostic.hint("set `version: 5` and convert the hierarchy to that format").into()
    }
}

/// Reports duplicate level names.
fn check_names(names: impl Iterator<Item = Template>, diagnostics: &mut Vec<Diagnostic>) {
    let mut seen: Vec<Template> = Vec::new();
    for name in names {
        match seen.iter().find(|earlier| earlier.text == name.text) {
            Some(earlier) => diagnostics.push(
                error(Kind::Config, format!("two levels are named `{}`", name.text))
                    .at(span(name.origin), "used again here")
                    .label(span(earlier.origin), "first used here")
                    .hint("give each level a unique name"),
            ),
            None => seen.push(name),
        }
    }
}

fn into_result<T>(value: T, diagnostics: Vec<Diagnostic>) -> Outcome<T> {
    if diagnostics.is_empty() {
        return Ok(value);
    }
    let mut all = Diagnostics::from_iter(diagnostics);
    all.sort();
    Err(all)
}

fn built_in(text: &str) -> Template {
    Template { text: text.into(), origin: Origin::NONE }
}

//! Deserializing source files.

use std::fmt;
use std::path::Path;

use serde::de::DeserializeOwned;
use strata_diagnostics::{Diagnostics, Report, SourceFile, SourceMap};
use strata_syntax::{Parsed, Tree, ast, json, parse_body};

use super::Error;
use super::read_body::{BodyReader, Source};
use super::read_json::DocumentReader;
use crate::Scope;

/// Deserializes HCL in native syntax, evaluating its expressions in `scope`.
///
/// * An attribute is a field, converted as in [`from_value`](super::from_value). Attributes that the
///   type ignores are not evaluated.
/// * A block is a field named after its type: a struct for one block, or a sequence for several.
/// * Each label adds a map level, so `service "web" { … }` fits a `HashMap<String, Service>`. A
///   label can also select an enum variant.
/// * A struct field renamed to `$label` receives the only label, and `$labels` all remaining ones.
///
/// Errors point at the expression for an invalid value, at the name for an unknown field, and at
/// the block's header for a missing field.
///
/// ```
/// use std::collections::BTreeMap;
///
/// use serde::Deserialize;
/// use strata_eval::{Scope, functions};
/// use strata_value::{Key, Map, Value};
///
/// #[derive(Deserialize)]
/// #[serde(deny_unknown_fields)]
/// struct Config {
///     region: String,
///     service: BTreeMap<String, Service>,
///     listener: Vec<Listener>,
///     backend: Backend,
/// }
///
/// #[derive(Deserialize)]
/// struct Service {
///     port: u16,
///     #[serde(default)]
///     tags: Vec<String>,
/// }
///
/// #[derive(Deserialize)]
/// struct Listener {
///     #[serde(rename = "$label")]
///     protocol: String,
///     port: u16,
/// }
///
/// #[derive(Deserialize)]
/// #[serde(rename_all = "lowercase")]
/// enum Backend { Local, S3 { bucket: String } }
///
/// let text = r#"
/// region = lower("EU-${zone}")
///
/// service "web" {
///   port = 8000 + 80
///   tags = [for t in ["a", "b"] : upper(t)]
/// }
///
/// service "db" {
///   port = 5432
/// }
///
/// listener "http" {
///   port = 80
/// }
///
/// listener "https" {
///   port = 443
/// }
///
/// backend "s3" {
///   bucket = "state"
/// }
/// "#;
/// let variables: Map = [(Key::new("zone"), Value::string("WEST"))].into_iter().collect();
/// let scope = Scope::new().with_variables(variables).with_functions(functions::standard());
///
/// let config: Config = strata_eval::from_str(text, &scope)?;
/// assert_eq!(config.region, "eu-west");
/// assert_eq!(config.service["web"].port, 8080);
/// assert_eq!(config.service["web"].tags, ["A", "B"]);
/// assert_eq!(config.listener[1].protocol, "https");
/// assert!(matches!(config.backend, Backend::S3 { bucket } if bucket == "state"));
///
/// let wrong = text.replace("5432", "54321 * 10");
/// let error = strata_eval::from_str::<Config>(&wrong, &scope).err().ok_or("too large")?;
/// assert_eq!(
///     error.to_string(),
///     "text:10:10: error[hcl-decode]: invalid value: integer `543210`, expected u16 \
///      (at `service.db.port`)",
/// );
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn from_str<T: DeserializeOwned>(text: &str, scope: &Scope<'_>) -> Result<T, TextError> {
    read_text("text", text, scope)
}

/// Like [`from_str`], but for HCL's JSON syntax.
///
/// Strings are templates if the scope has a variable or function table, even an empty one. A block
/// is an object, and repeated blocks are an array. Labels are the names of enclosing properties, so
/// `$label` and `$labels` fields are not supported.
pub fn from_json<T: DeserializeOwned>(text: &str, scope: &Scope<'_>) -> Result<T, TextError> {
    read_text("text.json", text, scope)
}

fn read_text<T: DeserializeOwned>(
    name: &str,
    text: &str,
    scope: &Scope<'_>,
) -> Result<T, TextError> {
    let sources = SourceMap::default();
    let file = sources.add(name, text.into());
    from_file(&file, scope).map_err(|diagnostics| TextError(Box::new((sources, diagnostics))))
}

/// Like [`from_str`], but for a named file. A name that ends in `.json` selects JSON syntax.
pub fn from_file<T: DeserializeOwned>(
    file: &SourceFile,
    scope: &Scope<'_>,
) -> Result<T, Diagnostics> {
    let source = Source { file, scope };
    if !is_json(file.name()) {
        return from_tree(&parse_body(file.text().clone()), source);
    }
    let document = json::parse(file.text().clone());
    if !document.errors().is_empty() {
        return Err(document.diagnostics(file));
    }
    T::deserialize(DocumentReader::new(source, document.root())).map_err(Error::into_diagnostics)
}

/// Like [`from_str`], but for a body that is already parsed.
pub fn from_parsed<T: DeserializeOwned>(parsed: &Parsed, scope: &Scope<'_>) -> Result<T, Report> {
    from_tree(parsed, Source { file: parsed.file(), scope }).map_err(|errors| parsed.report(errors))
}

fn from_tree<T: DeserializeOwned>(tree: &Tree, source: Source<'_>) -> Result<T, Diagnostics> {
    if !tree.errors().is_empty() {
        return Err(tree.diagnostics(source.file));
    }
    T::deserialize(BodyReader::of_file(source, ast::Body::cast(tree.root())))
        .map_err(Error::into_diagnostics)
}

fn is_json(name: &str) -> bool {
    Path::new(name).extension().is_some_and(|extension| extension == "json")
}

/// A deserialization error that holds its source.
pub struct TextError(Box<(SourceMap, Diagnostics)>);

impl TextError {
    /// Returns the individual errors.
    pub fn diagnostics(&self) -> &Diagnostics {
        &self.0.1
    }

    /// Returns the source map that resolves the diagnostics' spans.
    pub fn sources(&self) -> &SourceMap {
        &self.0.0
    }
}

impl fmt::Display for TextError {
    /// Prints one line per diagnostic. Use [`Diagnostics::render`] to quote the source.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, line) in self.diagnostics().concise(self.sources()).enumerate() {
            write!(f, "{}{line}", if at > 0 { "\n" } else { "" })?;
        }
        Ok(())
    }
}

impl fmt::Debug for TextError {
    /// Same as `Display`, because the source may contain secrets.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl std::error::Error for TextError {}

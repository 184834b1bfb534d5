//! Reads one file of settings. To add a format, add a variant to [`Format`] and follow the compiler.

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Document, Limits, json, span};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::{Entry, Map, Value};

use super::toml;

/// The format of a file of settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Format {
    /// YAML 1.2, with anchors and `<<`.
    Yaml,
    /// JSON. Only the files of ASP.NET may have comments and trailing commas.
    Json,
    /// TOML 1.1.
    Toml,
}

impl Format {
    /// Chooses by the extension. Any other file is YAML, which takes most JSON too.
    pub fn of(file: &SourceFile) -> Self {
        match extension(file).to_ascii_lowercase().as_str() {
            "json" => Self::Json,
            "toml" => Self::Toml,
            _ => Self::Yaml,
        }
    }

    fn parse(self, file: &SourceFile) -> Result<Document, Diagnostics> {
        match self {
            Self::Yaml => parse_yaml(file, Flavor::Core),
            Self::Json => {
                json::read_like_yaml(file, json::Mode::for_name(file.name()), &Limits::default())
            }
            Self::Toml => toml::parse(file),
        }
    }
}

/// Returns the settings of a file, and the warnings about it. A `sops` file stays as it is written.
pub fn read(file: &SourceFile) -> Result<(Map, Diagnostics), Diagnostics> {
    let read = Format::of(file).parse(file).and_then(|document| settings_in(file, document));
    read.map_err(|errors| other_format(file).map_or(errors, Diagnostics::from))
}

/// Returns the map of a parsed file, and the warnings about it.
pub fn settings_in(
    file: &SourceFile,
    document: Document,
) -> Result<(Map, Diagnostics), Diagnostics> {
    match document.value.as_map() {
        Some(map) => Ok((map.clone(), document.warnings)),
        None if document.value.is_null() => Ok((Map::default(), document.warnings)),
        None => Err(not_a_map(file, &document).into()),
    }
}

fn extension(file: &SourceFile) -> &str {
    file.name().rsplit_once('.').map_or("", |(_, extension)| extension)
}

/// The errors of the reader would advise how to turn such a file into YAML.
fn other_format(file: &SourceFile) -> Option<Diagnostic> {
    let extension = extension(file);
    if !["env", "hcl", "ini", "js", "properties", "tfvars"].contains(&extension) {
        return None;
    }
    let error = Diagnostic::error("settings-map", format!("cannot merge a `.{extension}` file"));
    Some(error.at(file.span(0..0), "").hint("convert it to YAML, JSON or TOML"))
}

/// Parses a file that must have only one document.
pub fn parse_yaml(file: &SourceFile, flavor: Flavor) -> Result<Document, Diagnostics> {
    let document = yaml::read(file, flavor, &Limits::default())?;
    if let Some((start, _)) = document.later_data(file) {
        return Err(Diagnostic::error("yaml-documents", "a second document starts here")
            .at(start, "")
            .hint("remove this line to combine the documents, or make each a file of its own")
            .into());
    }
    match unquoted_template(file, &document.value) {
        Some(error) => Err(error.into()),
        None => Ok(document),
    }
}

/// YAML reads `name: {{ x }}` as a map whose key is a map, which nobody means.
fn unquoted_template(file: &SourceFile, whole: &Value) -> Option<Diagnostic> {
    if !file.text().contains("{{") || whole.as_map().is_none() {
        return None;
    }
    let mut first = None;
    whole.visit(&mut |_, value| {
        let is_map =
            |entry: &Entry| !entry.key.is_text() && entry.key.to_value().as_map().is_some();
        if first.is_none() && value.as_map().is_some_and(|map| map.iter().any(is_map)) {
            first = Some(value.origin());
        }
    });
    let error = Diagnostic::error("yaml-key", "YAML reads `{{ … }}` as a map inside a map");
    Some(error.at(span(first?), "").hint("put the whole value in quotes to keep it as text"))
}

fn not_a_map(file: &SourceFile, document: &Document) -> Diagnostic {
    let message = format!("expected a map of settings, found {}", document.value.kind_phrase());
    let hint = document.mapping_hint(file).unwrap_or_else(|| match document.value.as_seq() {
        Some(_) => "put the list under a key".to_owned(),
        None => "write YAML or JSON with keys at the top, such as `port: 80`".to_owned(),
    });
    Diagnostic::error("settings-map", message).at(span(document.value.origin()), "").hint(hint)
}

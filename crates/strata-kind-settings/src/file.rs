//! Reads one file of settings, and adds what `strata-settings` leaves out: conventions, warnings and decryption.

use std::sync::Arc;

use encoding_rs::{Encoding, UTF_8};
use strata_codec::yaml::Flavor;
use strata_codec::{Document, Limits, json, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceFile, Span, count};
use strata_files::{DecryptSops, Files};
use strata_settings::shared::{self, Format};
use strata_site::layers::of_hcl;
use strata_value::{Entry, Key, Kind, Map, Marks, Value};

use crate::Convention;
use crate::conventions::{helm, json_dialects, rails};
use crate::refusals::sops::exposed_values;

/// Whether the program that takes a file honors a byte order mark for UTF-16.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Utf16 {
    Read,
    Refused,
}

impl Utf16 {
    /// The rule for a file without a convention: yq reads such YAML, but Helm does not.
    pub fn of_plain_file(path: &str) -> Self {
        let is_yaml = matches!(path.rsplit('.').next(), Some("yaml" | "yml"));
        if is_yaml && !helm::is_values_file(path) { Self::Read } else { Self::Refused }
    }

    fn of(path: &str, convention: Option<Convention>) -> Self {
        match convention {
            None => Self::of_plain_file(path),
            Some(Convention::AspNet) => Self::Read,
            Some(Convention::Spring) if !path.ends_with(".properties") => Self::Read,
            Some(_) => Self::Refused,
        }
    }

    /// Returns the text of a file.
    pub fn decode(self, name: &str, bytes: Vec<u8>) -> Result<Arc<str>, Diagnostics> {
        if let (Self::Read, (text, encoding, false)) = (self, UTF_8.decode(&bytes))
            && encoding != UTF_8
        {
            return Ok(text.into());
        }
        Ok(strata_codec::decode(name, bytes)?)
    }
}

/// Whether a `.properties` file needs decoding as Latin-1, which Spring reads. UTF-16 is left out: Spring would find no key in it.
pub(super) fn is_latin_1_text(bytes: &[u8]) -> bool {
    str::from_utf8(bytes).is_err() && Encoding::for_bom(bytes).is_none()
}

pub(super) fn text(
    path: &str,
    files: &dyn Files,
    convention: Option<Convention>,
) -> Result<Arc<str>, Diagnostics> {
    let cannot_read = |why: &str| Diagnostic::error("io", format!("cannot read `{path}`: {why}"));
    match files.read(path, Limits::BYTES as u64) {
        Ok(Some(contents)) => Utf16::of(path, convention).decode(path, contents.into_vec()),
        Ok(None) => Err(cannot_read("it does not exist")
            .hint("create it, or correct the link or the site file that names it")
            .into()),
        Err(error) => Err(Diagnostic { hint: error.hint, ..cannot_read(&error.message) }.into()),
    }
}

pub(crate) fn is_yaml(file: &SourceFile) -> bool {
    Format::of(file) == Format::Yaml
}

/// Returns the settings of a file, and the warnings about it. For Spring, the file is one [document](documents).
pub(super) fn read(
    file: &SourceFile,
    convention: Option<Convention>,
    sops: Option<&dyn DecryptSops>,
) -> Result<(Map, Diagnostics), Diagnostics> {
    if convention != Some(Convention::Helm) {
        return read_document(file, convention, sops);
    }
    let mut merged = Map::default();
    let mut warnings = Diagnostics::new();
    for document in documents(file, file.text()) {
        helm::check_separator(&document)?;
        let (values, more) = read_document(&document, convention, sops)?;
        merged = shared::overlay(&merged, &values);
        warnings.extend(more);
    }
    Ok((merged, warnings))
}

/// Splits YAML into its documents. `text` is that of the file, or stands for it byte by byte.
///
/// YAML allows a line `---` nowhere else, not even in a string.
pub(super) fn documents(file: &SourceFile, text: &str) -> Vec<SourceFile> {
    file.hide_values();
    let mut documents = Vec::new();
    let mut start = 0;
    let mut end = 0;
    // A directive such as `%YAML 1.1` belongs to the marker after it.
    let mut awaits_marker = false;
    for line in text.split_inclusive('\n') {
        let is_directive = line.starts_with("%YAML ") || line.starts_with("%TAG ");
        let after_marker = line.strip_prefix("---");
        let is_marker =
            after_marker.is_some_and(|rest| rest.chars().next().is_none_or(char::is_whitespace));
        if is_directive || is_marker {
            if !awaits_marker && end > start {
                documents.push(file.part(start, &text[start..end]));
                start = end;
            }
            awaits_marker = is_directive;
        }
        end += line.len();
    }
    documents.push(file.part(start, &text[start..]));
    documents
}

fn read_document(
    file: &SourceFile,
    convention: Option<Convention>,
    sops: Option<&dyn DecryptSops>,
) -> Result<(Map, Diagnostics), Diagnostics> {
    let (mut values, mut warnings) = match parse(file, convention)? {
        Some(document) => shared::settings_in(file, document)?,
        None => shared::read(file)?,
    };
    if is_yaml(file) && !json_dialects::is_json5(file.name()) {
        warnings.extend(check_tags(file, convention)?);
        warnings.extend(super::spelling::lost_digits(file, &Value::map(values.clone())));
    }
    if shared::sops::has_metadata(&values) {
        values = secrets(file, &values, sops)?;
    }
    Ok((values, warnings))
}

/// Parses a file as its framework does. Returns `None` if no framework has a rule for it.
fn parse(
    file: &SourceFile,
    convention: Option<Convention>,
) -> Result<Option<Document>, Diagnostics> {
    Ok(Some(match convention {
        None => return Ok(None),
        Some(Convention::Rails) if !is_yaml(file) => return Ok(None),
        Some(_) if Format::of(file) == Format::Toml => return Ok(None),
        Some(Convention::Helm) => shared::parse_yaml(file, Flavor::Helm)?,
        Some(Convention::Rails) => rails::parse(file)?,
        Some(Convention::AspNet) => json_dialects::of_aspnet(file)?,
        Some(Convention::NodeConfig) if json_dialects::is_json5(file.name()) => {
            json_dialects::of_json5(file)?
        }
        Some(Convention::NodeConfig) => {
            let document = shared::parse_yaml(file, Flavor::Core)?.without_duplicates()?;
            // Even an empty second document counts.
            if let Some(warning) = document.later_documents_warning("yaml-documents", file) {
                let message = "node-config refuses a second document".to_owned();
                return Err(Diagnostic { severity: Severity::Error, message, ..warning }.into());
            }
            document
        }
        Some(Convention::Spring) => shared::parse_yaml(file, Flavor::Core)?.without_duplicates()?,
    }))
}

/// Reports the first tag such as `!secret`, whose meaning only the program that defines it knows.
fn check_tags(
    file: &SourceFile,
    convention: Option<Convention>,
) -> Result<Option<Diagnostic>, Diagnostics> {
    let tags = custom_tags(file);
    let Some(&first) = tags.first() else { return Ok(None) };
    let hint = "if the `!` is part of the value, put the value in quotes";
    if let Some(refuser @ (Convention::Spring | Convention::NodeConfig)) = convention {
        let message = format!("{} refuses a custom tag", refuser.title());
        return Err(Diagnostic::error("yaml-tag", message).at(first, "").hint(hint).into());
    }
    let message = format!("Strata ignores {} of this file", count(tags.len(), "custom tag"));
    let warning = Diagnostic::warning("yaml-tag", message);
    Ok(Some(warning.at(first, "the result has this without its tag").hint(hint)))
}

/// Locates the values that have a custom tag.
fn custom_tags(file: &SourceFile) -> Vec<Span> {
    // Finding the tags takes a second pass, so skip it unless some `!` may start a tag.
    let text = file.text();
    let may_start_tag = |(at, _): (usize, &str)| {
        text[..at].ends_with([' ', '\t', '\n', '[', ','])
            && text[at + 1..].starts_with(|c: char| c.is_alphabetic() || c == '<')
    };
    if !text.match_indices('!').any(may_start_tag) {
        return Vec::new();
    }
    let is_custom = |tag: &str| tag != "!" && !tag.starts_with("!!") && !tag.contains("yaml.org");
    let mut tagged = yaml::layout(text).unwrap_or_default();
    tagged.retain(|node| node.tag.as_deref().is_some_and(is_custom));
    tagged.iter().map(|node| file.span(node.value.start..node.value.start)).collect()
}

/// Marks the encrypted values of a `sops` file. Only with `sops` are they in plain text.
fn secrets(
    file: &SourceFile,
    map: &Map,
    sops: Option<&dyn DecryptSops>,
) -> Result<Map, Diagnostics> {
    let encrypted = Value::map(strata_manifest::layers::read_without_key(map).unwrap_or_default());
    let marked = match sops {
        Some(sops) => in_places_of(&encrypted, &decrypted(file, sops)?),
        None => encrypted.map_leaves(|leaf| {
            matches!(leaf.kind(), Kind::Capsule(_)).then(|| of_hcl(leaf).marked(Marks::SENSITIVE))
        }),
    };
    // Also mark the plain values that the file's rule wants encrypted. Someone has typed them in by hand, and meant them as secrets.
    let exposed = exposed_values(map);
    let hide = |leaf: &Value| {
        exposed.contains(&leaf.origin()).then(|| leaf.clone().marked(Marks::SENSITIVE))
    };
    Ok(marked.map_leaves(hide).as_map().cloned().unwrap_or_default())
}

fn decrypted(file: &SourceFile, sops: &dyn DecryptSops) -> Result<Value, Diagnostics> {
    let name = file.name();
    let is_json = Format::of(file) == Format::Json;
    let plain = sops.decrypt_sops(file.text().as_bytes(), is_json, Limits::BYTES as u64);
    let plain = plain.map_err(|error| {
        let message = format!("`{name}` cannot be decrypted: {}", error.message);
        Diagnostic { hint: error.hint, ..Diagnostic::error("sops-decrypt", message) }
    })?;
    // Discard the errors of the reader, because they would quote the plain text.
    let text = std::str::from_utf8(&plain).unwrap_or_default();
    let document = json::read_like_yaml(
        &SourceFile::without_place(name, text.into()),
        json::Mode::Strict,
        &Limits::default(),
    );
    match document {
        Ok(Document { value, .. }) if value.as_map().is_some() => {
            Ok(if is_json { value } else { shared::sops::with_merge_keys_resolved(&value) })
        }
        _ => {
            let message = format!("the decrypted content of `{name}` is not a map in JSON");
            let error = Diagnostic::error("sops-output", message);
            Err(error.hint("inspect it with `sops decrypt`").into())
        }
    }
}

/// Gives each decrypted value the location of its ciphertext, and the mark of a secret.
///
/// The values that `sops` has left in plain text stay as they are written.
fn in_places_of(encrypted: &Value, plain: &Value) -> Value {
    let placed = match (encrypted.kind(), plain.kind()) {
        _ if !encrypted.contains_capsule() => return encrypted.clone(),
        (Kind::Map(written), Kind::Map(map)) if written.len() == map.len() => {
            let entry = |entry: &Entry| {
                let plain = map.get(Key::new(&entry.key.to_string()))?;
                Some(Entry { value: in_places_of(&entry.value, plain), ..entry.clone() })
            };
            written.iter().map(entry).collect::<Option<Vec<_>>>().map(Value::map)
        }
        (Kind::List(written), Kind::List(list)) if written.len() == list.len() => {
            let members = written.iter().zip(list).map(|(one, plain)| in_places_of(one, plain));
            Some(Value::list(members.collect::<Vec<_>>()))
        }
        _ => None,
    };
    // If the shapes differ, all of the value is secret. Mark only its leaves, so that its maps still merge.
    let hidden = || {
        let hide = |leaf: &Value| leaf.clone().at(encrypted.origin()).marked(Marks::SENSITIVE);
        plain.map_leaves(|leaf| Some(hide(leaf)))
    };
    placed.unwrap_or_else(hidden).at(encrypted.origin())
}

//! Reads one file of settings.

use std::path::Path;
use std::sync::Arc;

use strata_codec::yaml::{self, Flavor};
use strata_codec::{Document, Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, count};
use strata_files::{DecryptSops, Files};
use strata_value::{Entry, Key, Kind, Map, Marks, Value};

use crate::kinds::project::of_hcl;
use crate::kinds::puppet::data_file::span;
use crate::model::marks::replace_leaves;

pub(super) fn text(path: &str, files: &dyn Files) -> Result<Arc<str>, Diagnostics> {
    let cannot_read = |why: &str| Diagnostic::error("io", format!("cannot read `{path}`: {why}"));
    match files.read(path, Limits::BYTES as u64) {
        Ok(Some(contents)) => Ok(strata_codec::decode(path, contents.into_vec())?),
        Ok(None) => Err(cannot_read("it does not exist")
            .hint("create it, or correct the link or the site file that names it")
            .into()),
        Err(error) => Err(Diagnostic { hint: error.hint, ..cannot_read(&error.message) }.into()),
    }
}

/// Any other file is YAML, which takes most JSON too.
pub(crate) fn is_json(file: &SourceFile) -> bool {
    Path::new(file.name()).extension().is_some_and(|it| it.eq_ignore_ascii_case("json"))
}

/// Returns the settings of a file, and the warnings about it.
pub(super) fn read(
    file: &SourceFile,
    sops: Option<&dyn DecryptSops>,
) -> Result<(Map, Diagnostics), Diagnostics> {
    parse(file, sops).map_err(|errors| other_format(file).map_or(errors, Diagnostics::from))
}

/// The errors of the reader would advise how to turn such a file into YAML.
fn other_format(file: &SourceFile) -> Option<Diagnostic> {
    let (_, extension) = file.name().rsplit_once('.')?;
    ["env", "hcl", "ini", "js", "properties", "tfvars", "toml"].contains(&extension).then(|| {
        Diagnostic::error("settings-map", format!("cannot merge a `.{extension}` file"))
            .at(file.span(0..0), "")
            .hint("convert it to YAML or JSON")
    })
}

fn parse(
    file: &SourceFile,
    sops: Option<&dyn DecryptSops>,
) -> Result<(Map, Diagnostics), Diagnostics> {
    let document = if is_json(file) {
        json::read_like_yaml(file, &Limits::default())?
    } else {
        yaml::read(file, Flavor::Core, &Limits::default())?
    };
    if let Some((start, _)) = document.later_data(file) {
        return Err(Diagnostic::error("yaml-documents", "a second document starts here")
            .at(start, "")
            .hint("remove this line to combine the documents, or make each a file of its own")
            .into());
    }
    let values = match document.value.as_map() {
        Some(map) if has_sops_metadata(map) => secrets(file, map, sops)?,
        Some(map) => map.clone(),
        None if document.value.is_null() => Map::default(),
        None => return Err(not_a_map(file, &document).into()),
    };
    let mut warnings = document.warnings;
    if !is_json(file) {
        if let Some(error) = unquoted_template(file, &document.value) {
            return Err(error.into());
        }
        warnings.extend(ignored_tags(file));
        warnings.extend(super::spelling::lost_digits(file, &document.value));
    }
    Ok((values, warnings))
}

/// YAML reads `name: {{ x }}` as a map whose key is a map, which nobody means.
fn unquoted_template(file: &SourceFile, whole: &Value) -> Option<Diagnostic> {
    if !file.text().contains("{{") {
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

/// Warns of the first tag such as `!secret`, whose meaning only the program that defines it knows.
fn ignored_tags(file: &SourceFile) -> Option<Diagnostic> {
    // Finding the tags takes a second pass, so most files should do without.
    let text = file.text();
    let may_start_tag = |(at, _): (usize, &str)| {
        text[..at].ends_with([' ', '\t', '\n', '[', ','])
            && text[at + 1..].starts_with(|c: char| c.is_alphabetic() || c == '<')
    };
    if !text.match_indices('!').any(may_start_tag) {
        return None;
    }
    let is_custom = |tag: &str| tag != "!" && !tag.starts_with("!!") && !tag.contains("yaml.org");
    let mut tagged = yaml::layout(text)?;
    tagged.retain(|node| node.tag.as_deref().is_some_and(is_custom));
    let message = format!("Strata ignores {} of this file", count(tagged.len(), "custom tag"));
    let at = tagged.first()?.value.start;
    let warning = Diagnostic::warning("yaml-tag", message)
        .at(file.span(at..at), "the result has this without its tag");
    Some(warning.hint("if the `!` is part of the value, put the value in quotes"))
}

fn not_a_map(file: &SourceFile, document: &Document) -> Diagnostic {
    let message = format!("expected a map of settings, found {}", document.value.kind_phrase());
    let hint = document.mapping_hint(file).unwrap_or_else(|| match document.value.as_seq() {
        Some(_) => "put the list under a key".to_owned(),
        None => "write YAML or JSON with keys at the top, such as `port: 80`".to_owned(),
    });
    Diagnostic::error("settings-map", message).at(span(document.value.origin()), "").hint(hint)
}

/// Charts have ordinary settings under the name `sops` too.
fn has_sops_metadata(map: &Map) -> bool {
    let metadata = map.get(Key::new("sops")).and_then(Value::as_map);
    let is_set = |name| metadata.is_some_and(|it| it.get(Key::new(name)).is_some());
    is_set("mac") || is_set("lastmodified") && is_set("version")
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
        None => replace_leaves(&encrypted, |leaf| {
            matches!(leaf.kind(), Kind::Capsule(_)).then(|| of_hcl(leaf).marked(Marks::SENSITIVE))
        }),
    };
    Ok(marked.as_map().cloned().unwrap_or_default())
}

fn decrypted(file: &SourceFile, sops: &dyn DecryptSops) -> Result<Value, Diagnostics> {
    let name = file.name();
    let plain = sops.decrypt_sops(file.text().as_bytes(), is_json(file), Limits::BYTES as u64);
    let plain = plain.map_err(|error| {
        let message = format!("`{name}` cannot be decrypted: {}", error.message);
        Diagnostic { hint: error.hint, ..Diagnostic::error("sops-decrypt", message) }
    })?;
    // The errors of the reader would quote the plain text.
    let text = std::str::from_utf8(&plain).unwrap_or_default();
    let document =
        json::read_like_yaml(&SourceFile::without_place(name, text.into()), &Limits::default());
    match document {
        Ok(Document { value, .. }) if value.as_map().is_some() => Ok(value),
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
    // If the shapes differ, all of the value is secret. Its maps must still merge.
    let hidden = || {
        let hide = |leaf: &Value| leaf.clone().at(encrypted.origin()).marked(Marks::SENSITIVE);
        replace_leaves(plain, |leaf| Some(hide(leaf)))
    };
    placed.unwrap_or_else(hidden).at(encrypted.origin())
}

//! Reports where the decoder, like CCM's, ignores an unknown key or converts a number to a string.

use strata_diagnostics::Diagnostic;
use strata_value::{Key, Map, Value};

use super::decode;
use super::field::{Field, Shape};
use super::kind::ResourceKind;
use super::read::FIELDS;
use crate::document::lint::{Report, lost_notation, unknown_keys};
use crate::message::Locator;

/// Finds unknown keys in the `ccm` section.
pub(super) fn of_section(ccm: &Map) -> Vec<Diagnostic> {
    let known: Vec<&str> = FIELDS.iter().map(|field| field.name).chain(["resources"]).collect();
    unknown_keys(ccm, &known, "`ccm`", Report::All)
}

/// Finds unknown keys, and numbers whose spelling changes when converted to strings.
pub(super) fn of_resources(resources: &Value, locator: &Locator) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let elements = resources.as_seq().into_iter().flatten();
    for entry in elements.filter_map(Value::as_map).flatten() {
        let Some(kind) = entry.key.as_str().and_then(ResourceKind::of_name) else { continue };
        let article = if kind.name().starts_with(['a', 'e']) { "an" } else { "a" };
        let owner = format!("{article} {}", kind.name());
        let mut check = |fields: &Value| {
            if let Some(map) = fields.as_map() {
                of_record(kind.fields(), map, &owner, locator, &mut found);
            }
        };
        match entry.value.as_seq() {
            None => check(&entry.value),
            Some(named) => named
                .iter()
                .filter_map(Value::as_map)
                .flatten()
                .for_each(|named| check(&named.value)),
        }
    }
    found
}

fn of_record(
    fields: impl Iterator<Item = &'static Field>,
    map: &Map,
    owner: &str,
    locator: &Locator,
    found: &mut Vec<Diagnostic>,
) {
    let fields: Vec<&Field> = fields.collect();
    let known: Vec<&str> = fields.iter().map(|field| field.name).collect();
    // The value beside the key may be a secret.
    let unknown = unknown_keys(map, &known, owner, Report::All);
    found.extend(unknown.into_iter().map(Diagnostic::hide_source));
    for field in fields {
        let Some(value) = map.get(Key::new(field.name)) else { continue };
        let elements = || value.as_seq().into_iter().flatten();
        let mut text = |value: &Value| {
            let text = decode::text(value);
            let text = text.as_ref().and_then(Value::as_str).unwrap_or_default();
            found.extend(lost_notation(field.name, value, text, locator));
        };
        match field.shape {
            Shape::Text => text(value),
            Shape::Texts => elements().for_each(text),
            Shape::TextMap => {
                value.as_map().into_iter().flatten().for_each(|entry| text(&entry.value));
            }
            Shape::Record(fields) | Shape::Records(fields) => {
                let owner = format!("`{}`", field.name);
                for map in elements().chain([value]).filter_map(Value::as_map) {
                    of_record(fields.iter(), map, &owner, locator, found);
                }
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use strata_diagnostics::SourceMap;

    use crate::manifest::Manifest;

    #[test]
    fn unknown_keys_are_reported() {
        let text = "\
x-common: &common {owner: root}
data: {server: nginx}
hierachy: {order: [site]}
ccm:
  data: {}
  resources:
    - package: {name: zsh, ensur: present, ensure: present}
    - file:
        - defaults: {owner: root, mode: 0644}
        - /etc/motd: {conten: hello, control: {when: 'true'}, health_checks: [{comand: x}]}
";
        let manifest = Manifest::read(&SourceMap::default().add("m.yaml", text.into())).unwrap();
        let warnings: Vec<String> = manifest
            .document()
            .warnings()
            .iter()
            .map(|w| format!("{}; {}", w.message, w.hint.as_deref().unwrap_or_default()))
            .collect();
        assert_eq!(
            warnings,
            [
                "unknown key `hierachy` in the document; did you mean `hierarchy`?",
                "unknown key `data` in `ccm`; remove it; `ccm` accepts pre_message, post_message, \
                 resources_jet_file, fail_on_error, resources",
                "unknown key `ensur` in a package; did you mean `ensure`?",
                "`mode` is read as a number, which changes how it is written; put it in quotes",
                "unknown key `conten` in a file; did you mean `content`?",
                "unknown key `comand` in `health_checks`; did you mean `command`?",
                "unknown key `when` in `control`; remove it; `control` accepts if, unless",
            ]
        );
    }
}

//! Warnings about what the decoder does silently, like the reference: it skips unknown keys and converts
//! numbers to strings.

use strata_diagnostics::Diagnostic;
use strata_value::{Key, Map, Value};

use super::decode;
use super::field::{Field, Shape};
use super::kind::ResourceKind;
use super::read::FIELDS;
use crate::document::keys::{Tell, skipped};
use crate::document::notation;
use crate::document::place::Places;

/// Unknown keys of the section `ccm`.
pub(super) fn of_section(ccm: &Map) -> Vec<Diagnostic> {
    let known: Vec<&str> = FIELDS.iter().map(|field| field.name).chain(["resources"]).collect();
    skipped(ccm, &known, "`ccm`", Tell::All)
}

/// Unknown keys in a list of resources, and numbers that become another string than the file has.
pub(super) fn of_resources(resources: &Value, places: &Places) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    let elements = resources.as_seq().into_iter().flatten();
    for entry in elements.filter_map(Value::as_map).flatten() {
        let Some(kind) = entry.key.as_str().and_then(ResourceKind::of_name) else { continue };
        let article = if kind.name().starts_with(['a', 'e']) { "an" } else { "a" };
        let whose = format!("{article} {}", kind.name());
        let mut check = |fields: &Value| {
            if let Some(map) = fields.as_map() {
                of_record(kind.fields(), map, &whose, places, &mut found);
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

/// The warnings about a record and the records in it.
fn of_record(
    fields: impl Iterator<Item = &'static Field>,
    map: &Map,
    whose: &str,
    places: &Places,
    found: &mut Vec<Diagnostic>,
) {
    let fields: Vec<&Field> = fields.collect();
    let known: Vec<&str> = fields.iter().map(|field| field.name).collect();
    // The value beside the key may be a secret.
    let unknown = skipped(map, &known, whose, Tell::All);
    found.extend(unknown.into_iter().map(Diagnostic::hide_source));
    for field in fields {
        let Some(value) = map.get(Key::new(field.name)) else { continue };
        let elements = || value.as_seq().into_iter().flatten();
        let mut text = |value: &Value| {
            let text = decode::text(value);
            let text = text.as_ref().and_then(Value::as_str).unwrap_or_default();
            found.extend(notation::lost(field.name, value, text, places));
        };
        match field.shape {
            Shape::Text => text(value),
            Shape::Texts => elements().for_each(text),
            Shape::TextMap => {
                value.as_map().into_iter().flatten().for_each(|entry| text(&entry.value));
            }
            Shape::Record(fields) | Shape::Records(fields) => {
                let whose = format!("`{}`", field.name);
                for map in elements().chain([value]).filter_map(Value::as_map) {
                    of_record(fields.iter(), map, &whose, places, found);
                }
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use strata_diagnostics::SourceMap;

    use crate::document::manifest::Manifest;

    #[test]
    fn keys_that_nothing_reads_are_told_of() {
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
        let told: Vec<String> = manifest
            .document()
            .warnings()
            .iter()
            .map(|w| format!("{}; {}", w.message, w.hint.as_deref().unwrap_or_default()))
            .collect();
        assert_eq!(
            told,
            [
                "nothing reads the key `hierachy` of the document; did you mean `hierarchy`?",
                "nothing reads the key `data` of `ccm`; remove it; `ccm` has pre_message, post_message, \
             resources_jet_file, fail_on_error, resources",
                "nothing reads the key `ensur` of a package; did you mean `ensure`?",
                "the value of `mode` is a number that loses its notation; put it in quotes",
                "nothing reads the key `conten` of a file; did you mean `content`?",
                "nothing reads the key `comand` of `health_checks`; did you mean `command`?",
                "nothing reads the key `when` of `control`; remove it; `control` has if, unless",
            ]
        );
    }
}

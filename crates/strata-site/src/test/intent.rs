//! Tells a malformed file of tests from a fixture, or from the tests of another tool.
//!
//! `strata test` asks this about a file that it has found but cannot read as tests, to choose between an error and a note.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{SourceFile, did_you_mean};
use strata_value::{Key, Map, Value};

use super::file::SETTINGS;

/// The keys that give away a test, even if they are misspelled or the file does not parse.
const CHECKS: [&str; 5] = ["where", "expect", "absent", "assert", "compiles"];

/// Whether somebody has tried to write tests in a file, so that its errors must stop the run.
pub fn is_meant_as_tests(file: &SourceFile) -> bool {
    let Ok(document) = yaml::read(file, Flavor::Psych, &Limits::default()) else {
        let mut words = file.text().split([' ', '\t', '\n', '\r', '{', ',']);
        return words.any(|word| word.strip_suffix(':').is_some_and(|key| CHECKS.contains(&key)));
    };
    let value = &document.value;
    let Some(map) = value.as_map() else { return has_test(value) };
    // The dash is missing, or the tests are below a key such as `tests`, or below their names.
    is_test(map) || map.iter().any(|entry| has_test(&entry.value) || is_named_test(&entry.value))
}

fn has_test(list: &Value) -> bool {
    let items = list.as_seq().map_or(&[][..], |items| items);
    items.iter().filter_map(Value::as_map).any(is_test)
}

/// Whether a value is a test in a map from names to tests.
fn is_named_test(value: &Value) -> bool {
    let expectations = value.as_map().and_then(|map| map.get(Key::new("expect")));
    expectations.and_then(Value::as_map).is_some()
}

/// Whether a map looks like a test: at least half of its keys are checks, or it has misspelled checks and nothing foreign.
fn is_test(map: &Map) -> bool {
    let has_name = map.get(Key::new("name")).is_some();
    let mut checks = 0;
    let mut misspelled = 0;
    let mut foreign = 0;
    for entry in map {
        let name = entry.key.to_string();
        let inner = entry.value.as_map();
        match name.as_str() {
            "name" => {}
            // An `assert` with a map is a task of Ansible.
            "assert" if inner.is_some() => return false,
            // These do not count by themselves: a node classifier writes `classes` too, and Kubernetes has `resources`.
            "classes" if !has_name => {}
            "resources" if !inner.is_some_and(has_reference) => {}
            known if SETTINGS.contains(&known) => checks += 1,
            other if did_you_mean(other, CHECKS).is_some() => misspelled += 1,
            _ => foreign += 1,
        }
    }
    checks > 0 && checks >= foreign || misspelled > 0 && foreign == 0
}

/// Whether a key names a resource, as `File[/a]` and `file.a` do.
fn has_reference(resources: &Map) -> bool {
    resources.iter().any(|entry| entry.key.to_string().contains(['[', '.']))
}

//! YAML as Ansible reads it. The expected values are those of ansible-core 2.19.

use strata_codec::{Document, Limits, yaml};
use strata_diagnostics::{Diagnostics, SourceFile};
use strata_value::{Capsule, CapsuleData, Value};

fn read(text: &str) -> Result<Document, Diagnostics> {
    yaml::read(&SourceFile::new("a.yml", text), yaml::Flavor::PyYaml, &Limits::default())
}

fn value(text: &str) -> Value {
    read(text).expect(text).value
}

fn json(text: &str) -> Value {
    strata_value::json::parse(text).expect("JSON")
}

fn capsule(type_name: &'static str, text: &str) -> Value {
    Value::capsule(Capsule { type_name, data: CapsuleData::Text(text.into()) })
}

#[test]
fn scalars_follow_yaml_1_1() {
    assert_eq!(
        value("[yes, Off, 0644, 0x_1f, -0b11, 1_000, 1:30, 0:30.5, 1.10, .5, 1., 1.0e+3, ~]"),
        json("[true, false, 420, 31, -3, 1000, 90, 30.5, 1.1, 0.5, 1.0, 1000.0, null]")
    );
    for text in "y yEs 1e3 1.0e3 -.5 08 0o7 1,000 0:30 1:60 1.2.3 2024-1-1 :a . +".split(' ') {
        assert_eq!(value(text), Value::string(text));
    }
    for text in ["2024-02-29", "2024-1-1 1:00:00.5 +2", "2024-01-01T10:00:00Z"] {
        assert_eq!(value(text), capsule("timestamp", text));
    }
}

#[test]
fn tags_give_capsules() {
    assert_eq!(value("!vault |\n  $A;1\n  61\n"), capsule("vault", "$A;1\n61\n"));
    let inner = Value::list(vec![capsule("unsafe", "{{ b }}"), Value::int(1)]);
    assert_eq!(
        value("!unsafe {a: ['{{ b }}', 1]}").as_map().unwrap().get("a".into()),
        Some(&inner)
    );
    assert_eq!(value("[!unsafe '1', !!str 1, {=: 1}]"), json(r#"[1, "1", {"=": 1}]"#));
}

#[test]
fn merged_keys_come_first_and_lose() {
    let document = read("{c: 0, a: 1, <<: [{a: 2, b: 3}, {b: 4}], c: 5}").unwrap();
    assert_eq!(document.value, json(r#"{"b": 3, "a": 1, "c": 5}"#));
    let keys = document.value.as_map().unwrap().iter().map(|entry| entry.key.to_string());
    assert_eq!(keys.collect::<String>(), "bac");
    assert_eq!(document.warnings.len(), 1);
}

#[test]
fn errors_name_their_cause() {
    for (text, cause) in [
        ("a: {{ b }}\n", "needs quotes"),
        ("a: 1\nb: {{ a }}/x\nc: 2\n", "needs quotes"),
        ("- {{ a | f('b: c') }} d\n", "needs quotes"),
        ("a: 1\n---\n", "second document"),
        ("a: 2023-02-29\n", "without quotes"),
        ("a: =\n", "without quotes"),
        ("a: !secret b\n", "core schema"),
        ("a: !vault 1\n", "does not match"),
        ("<<: 1\n", "needs a map"),
        ("[a]: 1\n", "cannot be a list"),
    ] {
        let errors = read(text).expect_err(text);
        assert!(errors.iter().any(|error| error.message.contains(cause)), "{text}: {errors:?}");
    }
}

//! Interpolation, expansion and conditions.

use proptest::prelude::*;
use strata_ccm::environment::{Environment, Scope};
use strata_ccm::interpolate::{Condition, Expansion, Template};
use strata_expr::{ExprError, Stage};
use strata_value::{Entry, Key, Map, Marks, Origin, Path, Value, json};

use crate::interpolate_law;

fn value(text: &str) -> Value {
    json::parse(text).expect("JSON")
}

fn map(text: &str) -> Map {
    value(text).as_map().cloned().expect("a map")
}

/// A host with a secret.
fn environment() -> Environment<'static> {
    let facts = map(r#"{"os": "linux", "cpus": 8, "load": 0.5, "virtual": false, "none": null,
        "tags": ["a", "b"], "empty": ""}"#);
    let secret = Value::string("hunter2").marked(Marks::SENSITIVE);
    let facts = facts.with_changes(
        [],
        vec![Entry { key: Key::new("secret"), key_origin: Origin::NONE, value: secret }],
    );
    Environment::of_facts(facts)
}

fn compile(text: &str) -> Result<Template, ExprError> {
    Template::compile(text, Scope::Resolution)
}

#[track_caller]
fn gives(text: &str, expected: &str) {
    let found = compile(text).and_then(|template| template.value(&environment()));
    assert_eq!(found, Ok(value(expected)), "{text}");
}

#[track_caller]
fn is_text(text: &str, expected: &str) {
    let found = compile(text).and_then(|template| template.text(&environment()));
    assert_eq!(found, Ok(Value::string(expected)), "{text}");
}

#[track_caller]
fn enters(text: &str, expected: &str, matched: bool) {
    let entry = compile(text).and_then(|template| template.entry(&environment())).expect(text);
    assert_eq!((entry.text, entry.matched), (Value::string(expected), matched), "{text}");
}

#[test]
fn a_lone_expression_keeps_its_type() {
    gives("{{ Facts.cpus }}", "8");
    gives(" \n${ Facts.tags }\t", r#"["a", "b"]"#);
    gives("{{ Facts.load }}", "0.5");
    gives("{{ Facts.none }}", "null");
    gives("  ", "\"  \"");
}

#[test]
fn embedded_expressions_render_to_a_string() {
    gives("{{ Facts.cpus }} cores", "\"8 cores\"");
    gives("{{ Facts.cpus }}${ Facts.os }", "\"8linux\"");
    gives("<{{ Facts.none }}|{{ Facts.tags }}|{{ 1e6 }}>", "\"<<nil>|[a b]|1e+06>\"");
    is_text(" {{ Facts.cpus }} ", " 8 ");
    is_text("{{ Facts.virtual }}", "false");
}

#[test]
fn results_are_not_rescanned() {
    gives("{{ '${' + ' Facts.os }' }}", "\"${ Facts.os }\"");
    gives("{{ '${' }} Facts.os }", "\"${ Facts.os }\"");
}

#[test]
fn an_entry_matches_if_any_expression_is_not_empty() {
    enters("common", "common", true);
    enters("", "", false);
    enters("os:{{ lookup('facts.os') }}", "os:linux", true);
    enters("role:{{ lookup('facts.role') }}", "role:", false);
    enters("{{ Facts.none }}", "<nil>", false);
    enters("{{ Facts.virtual }}", "false", true);
    enters("a:{{ lookup('facts.role') }}:{{ Facts.os }}", "a::linux", true);
    enters("%{facts.os}", "%{facts.os}", true);
}

#[test]
fn values_are_expanded_at_every_depth_but_not_their_keys() {
    let written = value(
        r#"{"${ k }": ["x{{ Facts.os }}", {"n": "{{ Facts.cpus }}"}], "plain": [1, "{{ x"]}"#,
    );
    let expansion = Expansion::compile(written, Scope::Resolution).expect("a valid template");
    let expanded = expansion.expand(&environment()).expect("a valid template");
    assert_eq!(expanded, value(r#"{"${ k }": ["xlinux", {"n": 8}], "plain": [1, "{{ x"]}"#));
    let part = |value: &Value| value.step("plain".into()).and_then(Value::as_seq).cloned();
    let (old, new) = (part(expansion.written()), part(&expanded));
    assert!(
        old.expect("a list").ptr_eq(&new.expect("a list")),
        "subtrees without expressions are shared"
    );
}

#[test]
fn expansion_errors_have_a_path_and_location() {
    let written = value(r#"{"a": [1, {"b": "x ${ Facts.nope.x }"}]}"#);
    let expansion = Expansion::compile(written, Scope::Resolution).expect("valid names");
    let error = expansion.expand(&environment()).expect_err("nil has no fields");
    assert_eq!(error.path, ["a".into(), 1.into(), "b".into()].into_iter().collect::<Path>());
    assert_eq!(error.error.stage, Stage::Runtime);
    let unknown = value(r#"["{{ nope }}"]"#);
    let error = Expansion::compile(unknown, Scope::Resolution).expect_err("an unknown name");
    assert_eq!((error.path.to_string().as_str(), error.error.range), ("0", 3..7));
}

#[test]
fn resolution_sees_facts_and_lookup_alone() {
    for text in [
        "{{ readFile('/etc/passwd') }}",
        "{{ true ? 1 : file('x') }}",
        "{{ template('x') }}",
        "{{ jet('x') }}",
        "{{ kvGet('b', 'k') }}",
        "{{ registrations('a', 'b', 'c', 'd') }}",
        "{{ GoFunctions().readFile('/etc/passwd') }}",
        "{{ WorkingDir }}",
        "{{ DefaultOnMissing }}",
        "{{ facts.os }}",
    ] {
        let error = compile(text).expect_err(text);
        assert_ne!(error.stage, Stage::Runtime, "{text}");
    }
    let called = compile("{{ $env.GoFunctions() }}").and_then(|t| t.value(&environment()));
    assert!(called.is_err(), "the environment has no hidden functions");
    gives("{{ Data.x }}", "null");
    gives("{{ Environ.HOME }}", "\"\"");
    gives("{{ lookup('data.x') }}", "\"\"");
    gives("{{ lookup('facts.nope', 'd') }}", "\"d\"");
}

#[test]
fn interpolating_a_secret_marks_the_result() {
    let environment = environment();
    for text in
        ["{{ Facts.secret }}", "x${ Facts.secret }", "{{ Facts }}y", "{{ [Facts.secret] }}!"]
    {
        let template = compile(text).expect(text);
        assert_eq!(template.text(&environment).expect(text).marks(), Marks::SENSITIVE, "{text}");
        let entry = template.entry(&environment).expect(text);
        assert_eq!(entry.text.marks(), Marks::SENSITIVE, "{text}");
    }
    let error = compile("{{ Facts.secret + 1 }}").and_then(|t| t.value(&environment));
    let error = error.expect_err("a string and a number");
    assert!(!format!("{error:?}").contains("hunter2"));
}

#[test]
fn a_condition_is_true_or_false() {
    let holds = |text| {
        Condition::compile(text, Scope::Full).and_then(|condition| condition.holds(&environment()))
    };
    assert_eq!(holds("Facts.cpus > 4"), Ok(true));
    assert_eq!(holds("Facts.os == 'windows'"), Ok(false));
    assert_eq!(holds("Facts.none"), Ok(false));
    assert_eq!(holds("Facts.secret == 'hunter2'"), Ok(true));
    for (text, stage) in [
        ("nil", Stage::Type),
        ("1", Stage::Type),
        ("Environ.HOME", Stage::Type),
        ("Facts.os", Stage::Runtime),
        ("", Stage::Syntax),
        ("{{ true }}", Stage::Syntax),
    ] {
        assert_eq!(holds(text).expect_err(text).stage, stage, "{text}");
    }
}

#[test]
fn output_size_is_limited() {
    let text = "{{ repeat('x', 1000000) }}".repeat(20);
    let error = compile(&text).and_then(|template| template.value(&environment()));
    assert!(error.expect_err("20 MB").message.contains("longer than"));
}

proptest! {
    #[test]
    fn any_text_renders_or_fails(text in r#"([a-z ]|\{\{|\}\}|\$\{|\}|"|'|Facts\.(os|list)|[+.|]|é|lookup\('facts\.os'\)){0,12}"#) {
        interpolate_law::any_text_is_rendered_or_told(&text);
    }

    #[test]
    fn plain_strings_are_unchanged(text in "[a-z{}$ ]{0,20}") {
        if Template::of(&text, Scope::Full).is_none() {
            let template = compile(&text).expect("a string");
            prop_assert_eq!(template.value(&environment()), Ok(Value::string(text.as_str())));
        }
    }
}

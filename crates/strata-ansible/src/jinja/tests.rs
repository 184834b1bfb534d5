//! The law `tools/laws/jinja.py` compares values with Ansible. These tests cover what it cannot.

use std::fmt::Write;
use std::sync::Arc;

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::SourceFile;
use strata_value::{Key, Value};

use super::{Binding, Evaluator, Failure, Templates, Variables};

struct OneFile(Value);

impl Variables for OneFile {
    fn find(&self, name: &str) -> Binding {
        match self.0.as_map().and_then(|map| map.get(Key::new(name))) {
            Some(value) => Binding::Written(value.clone()),
            None => Binding::Undefined,
        }
    }

    fn find_of_host(&self, _host: &str, name: &str) -> Binding {
        self.find(name)
    }

    fn has_host(&self, _host: &str) -> Result<bool, String> {
        Ok(true)
    }

    fn read(&self, _folder: &'static str, _name: &str) -> Result<Arc<str>, String> {
        Ok("{{ lookup('template', 'itself') }}".into())
    }

    fn has_plugins(&self) -> bool {
        false
    }
}

/// A test's thread has 2 MB of stack, like the workers of the program.
fn evaluate(variables: &str, template: &str) -> Result<Value, Failure> {
    let file = SourceFile::new("all.yml", variables);
    let variables = OneFile(yaml::read(&file, Flavor::Core, &Limits::default()).unwrap().value);
    Evaluator::new(&variables, &Templates::default()).evaluate(&Value::string(template))
}

#[track_caller]
fn assert_unknown(variables: &str, template: &str) {
    let result = evaluate(variables, template);
    assert!(
        matches!(result, Err(Failure::Unknown(_))),
        "{template:.60} gives {:?}",
        result.map(|value| value.kind_name())
    );
}

/// Defines `v0` to `v{length}`. In `link`, `NEXT` stands for the next variable.
fn chain(length: usize, link: &str, last: &str) -> String {
    let mut variables = format!("v{length}: {last}\n");
    for index in 0..length {
        writeln!(variables, "v{index}: {}", link.replace("NEXT", &format!("v{}", index + 1)))
            .unwrap();
    }
    variables
}

#[test]
fn huge_values_are_unknown() {
    for template in [
        "{{ range(10**9) | list }}",
        "{{ 'a' * 10**10 }}",
        "{{ [1] * 10**10 }}",
        "{{ 9**9**9**9 }}",
        "{{ ('a' * 10**6) | replace('a', 'b' * 10**6) }}",
        "{{ range(10**5) | product(range(10**5)) }}",
        "{% for a in range(10**5) %}{% for b in range(10**5) %}{% endfor %}{% endfor %}",
        "{% set n = namespace(l=[]) %}{% for a in range(10**5) %}{% set n.l = [n.l] %}{% endfor %}{{ n.l }}",
        "{{ ('a' * 50) is match('((?=a)a|a)+(?=b)') }}",
        "{{ lookup('template', 'itself') }}",
    ] {
        assert_unknown("", template);
    }
    assert_unknown(&chain(30, r#""{{ NEXT }}{{ NEXT }}{{ NEXT }}""#, "lol"), "{{ v0 }}");
    assert_unknown(&chain(30, r#"["{{ NEXT }}", "{{ NEXT }}", "{{ NEXT }}"]"#, "lol"), "{{ v0 }}");
}

#[test]
fn deep_nesting_is_unknown() {
    for (before, after) in [
        ("(", ")"),
        ("not ", ""),
        ("-", ""),
        ("1 if 0 else ", ""),
        ("", " + 1"),
        ("", " | int"),
        ("", "[0]"),
    ] {
        assert_unknown("", &format!("{{{{ {}1{} }}}}", before.repeat(5000), after.repeat(5000)));
    }
    for (before, after) in [("{% if 1 %}", "{% endif %}"), ("{% set a %}", "{% endset %}")] {
        assert_unknown("", &(before.repeat(5000) + &after.repeat(5000)));
    }
    assert_unknown("", &format!("{{% if 0 %}}{}{{% endif %}}", "{% elif 0 %}".repeat(5000)));
    assert_unknown("", &format!("{{% set {}a{} = 1 %}}", "(".repeat(5000), ")".repeat(5000)));
}

#[test]
fn the_deepest_parse_fits_at_the_end_of_any_chain_of_variables() {
    let expression = format!("{}{}1{}", "x|f(".repeat(12), "-".repeat(160), ")".repeat(12));
    let unclosed = format!("'{}{{{{ {expression} }}}}'", "{% set a %}".repeat(120));
    let deepest = format!("'{}{{{{ {expression} }}}}'", "{% for a in b %}".repeat(48));
    for link in [
        r#""{{ NEXT }}""#,
        r#""a{{ [1] | map('extract', [0, NEXT]) | join }}""#,
        r#""{{ lookup('vars', 'NEXT') }}""#,
    ] {
        assert_unknown(&chain(5000, link, "1"), "{{ v0 }}");
        for length in 0..90 {
            for last in [&deepest, &unclosed] {
                assert!(evaluate(&chain(length, link, last), "{{ v0 }}").is_err());
            }
        }
    }
    assert_eq!(evaluate(&chain(40, r#""{{ NEXT }}""#, "1"), "{{ v0 }}"), Ok(Value::int(1)));
}

#[test]
fn a_cycle_names_its_variable() {
    for variables in [r#"a: "{{ a + [2] }}""#, r#"a: ["{{ a }}"]"#, r#"a: {b: "{{ a.b }}"}"#] {
        let Err(Failure::Error(message, _)) = evaluate(variables, "{{ a }}") else {
            panic!("{variables}")
        };
        assert_eq!(message, "`a` depends on itself");
    }
}

#[test]
fn mentions_cover_all_branches_but_not_own_names() {
    let templates = Templates::default();
    let mentions = templates.mentions(
        "{% set own = a %}{% for x in groups.web + groups['db'] %}{{ hostvars[x].port if loop.last else own }}{% endfor %}\
         {% if b %}{% set c = range(2) %}{% endif %}{{ c }}{{ lookup('file', 'key.pub') }}",
    );
    assert_eq!(Vec::from_iter(&mentions.variables), ["a", "b", "c", "groups", "hostvars"]);
    assert!(templates.mentions("{{ groups[name] }}").variables.contains("groups"));
    assert!(
        templates.mentions("{{ lookup('file', '{{ folder }}/a') }}").variables.contains("folder")
    );
    assert!(templates.mentions("{{ broken + }}").variables.contains("broken"));
    for text in ["{{ vars[a] }}", "{{ q('ansible.builtin.vars', a) }}", "{% include 'a' %}"] {
        assert!(templates.mentions(text).is_open, "{text}");
    }
}

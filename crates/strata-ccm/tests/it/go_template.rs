//! Go templates in scaffolds: results recorded from Go, secrets, errors and limits.

use proptest::prelude::*;
use strata_ccm::environment::{Environment, World};
use strata_ccm::jet::Delimiters;
use strata_ccm::manifest::Scaffold;
use strata_expr::value::string_bytes;
use strata_value::{Key, Map, Marks, Value, json};

/// A scaffold whose template `case` is the given text.
struct Files<'f>(&'f str);

impl World for Files<'_> {
    fn read_file(&self, path: &str) -> Result<Value, String> {
        match path {
            "t/case" => Ok(Value::text(self.0)),
            "t/show" => Ok(Value::text("<{{ . }}>")),
            "t/choose" => Ok(Value::text(r#"{{ if . }}{{ write "extra" "yes" }}{{ end }}"#)),
            "t/private" => Ok(secret(Value::text("{{ hunter2 }}"))),
            _ => Err(format!("cannot read `{path}`")),
        }
    }
}

fn secret(value: Value) -> Value {
    value.marked(Marks::SENSITIVE)
}

fn map(text: &str) -> Map {
    json::parse(text).unwrap().as_map().unwrap().clone()
}

fn render_all(text: &str, data: &Map) -> Result<(Value, Vec<(String, Value)>), String> {
    let files = Files(text);
    let environment = Environment::new(
        map(r#"{"os": "linux"}"#),
        data.clone(),
        map(r#"{"SITE": "north"}"#),
        &files,
    );
    Scaffold::of_go_templates("t".into(), Delimiters::new("{{", "}}")).render("case", &environment)
}

fn secrets() -> Map {
    [
        ("port", Value::int(80)),
        ("token", secret(Value::text("hunter2"))),
        ("pin", secret(Value::int(4711))),
        ("unset", secret(Value::NULL)),
        ("vault", secret(Value::map(map(r#"{"hunter2": "hunter2"}"#)))),
        ("mixed", Value::list(vec![Value::text("public"), secret(Value::text("hunter2"))])),
    ]
    .into_iter()
    .map(|(name, value)| (Key::new(name), value))
    .collect()
}

fn render(text: &str) -> Result<Value, String> {
    render_all(text, &secrets()).map(|(output, _)| output)
}

/// `record.go` describes the file.
#[test]
fn results_match_those_of_go() {
    let data = map(include_str!("../go_template/data.json"));
    let mut differences = Vec::new();
    for line in include_str!("../go_template/cases.tsv").lines() {
        let (template, _) = line.split_once('\t').unwrap();
        let (_, expected) = line.rsplit_once('\t').unwrap();
        let found = render_all(&template.replace('␤', "\n"), &data).map(|(output, _)| output);
        let text = found
            .map(|output| String::from_utf8_lossy(string_bytes(&output).unwrap()).into_owned());
        if text.as_deref().ok() != json::parse(expected).ok().as_ref().and_then(Value::as_str) {
            differences.push(format!("{line}\t{text:?}"));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn templates_call_the_functions_of_ccm() {
    let text = r#"{{ .Facts.os }} {{ .environ.Interface.SITE }} {{ lookup "data.port" }} {{ lookup "data.x" 1 }} {{ file "t/show" }}
        {{- jet "[[ Data.port ]]" }} {{ render "show" (dict "a" 1) }}{{ write "a/../b" "new" }}"#;
    let (output, written) = render_all(text, &secrets()).unwrap();
    assert_eq!(output.as_str(), Some("linux north 80 1 <{{ . }}>80 <map[a:1]>"));
    assert_eq!(written, [("b".to_owned(), Value::text("new"))]);
}

#[test]
fn output_that_depends_on_a_secret_is_marked() {
    for text in [
        "{{ .data }}",
        "{{ .data.token | upper | sha256sum }}",
        "{{ .data.unset }}",
        "{{ .data.vault.missing }}",
        "{{ if .data.token }}{{ end }}",
        "{{ $a := 1 }}{{ if eq .data.pin 0 }}{{ $a = 2 }}{{ end }}{{ $a }}",
        "{{ range .data.vault }}{{ end }}",
        "{{ and .data.token 1 }}",
        "{{ default 1 .data.unset }}",
        "{{ len .data.vault }}",
        "{{ index .data .data.token }}",
        "{{ has `a` .data.mixed }}",
        "{{ compact .data.mixed | len }}",
        "{{ dict .data.token 1 | keys }}",
        "{{ $a := dict }}{{ $_ := set $a .data.token 1 }}{{ len $a }}",
        "{{ $a := dict }}{{ $_ := set (ternary $a dict (empty .data.pin)) `k` 1 }}{{ $a }}",
        "{{ $a := dict }}{{ $_ := merge $a .data.vault }}{{ len $a }}",
        "{{ $a := dict }}{{ $_ := merge (dict `k` $a) (dict .data.token (dict `x` 1)) }}{{ $a }}",
        "{{ (deepCopy .data).vault.hunter2 }}",
        "{{ toJson .data.mixed }}",
        "{{ printf `%v` (list (dict `a` .data.pin)) }}",
        "{{ render `show` .data.token }}",
        "{{ lookup `data.token` }}",
    ] {
        assert_eq!(render(text).unwrap().marks(), Marks::SENSITIVE, "{text}");
    }
    for text in ["{{ write `a` .data.token }}", "{{ $_ := render `choose` .data.token }}"] {
        let (_, written) = render_all(text, &secrets()).unwrap();
        assert_eq!(written[0].1.marks(), Marks::SENSITIVE, "{text}");
    }
}

#[test]
fn a_secret_that_is_only_nearby_marks_nothing() {
    let text = "{{ with .data }}{{ .port }} {{ index . `port` }} {{ hasKey . `token` }} \
        {{ first .mixed }} {{ (dict `a` .token `b` 1).b }}{{ end }}";
    assert_eq!(render(text).unwrap().as_str(), Some("80 80 true public 1"));
}

#[test]
fn errors_have_a_location_and_no_secret() {
    for (text, message) in [
        ("\n {{ now }}", "line 2, column 5: unknown or unsupported function `now`"),
        ("{{ .data.port | upper }}", "column 17: argument 1 of `upper` must be a string"),
        ("{{ .data.a-b }}", "write `index .data \"my-key\"`"),
        ("{{ fail `set a port` }}", "set a port"),
        ("{{ render `../x` . }}", "not a file inside"),
        ("{{ fail .data.token }}", "hidden"),
        ("{{ range .data.token }}{{ end }}", "cannot iterate over a string"),
        ("{{ index .data.mixed .data.pin }}", "out of range"),
        ("{{ printf `%d` .data.token }}", "cannot format a string"),
        ("{{ regexMatch (print `[[:` .data.token `:]]`) `` }}", "invalid regular expression"),
        ("{{ render .data.token . }}", "cannot be a secret"),
        ("{{ readFile .data.token }}", "hidden"),
        ("{{ lookup .data.token }}", "(secret)"),
        ("{{ render `private` . }}", "hidden"),
    ] {
        let error = render(text).unwrap_err();
        assert!(error.contains(message), "{text}: {error}");
        assert!(!error.contains("hunter2") && !error.contains("4711"), "{text}: {error}");
    }
}

#[test]
fn limits_end_runaway_templates() {
    for (text, message) in [
        ("{{ template `case` }}", "nested more than 150"),
        ("{{ render `case` . }}", "nested more than 8"),
        (&format!("{{{{ {} }}}}", "(".repeat(10_000)), "nested more than 150"),
        (&"{{ if 1 }}".repeat(10_000), "nested more than 150"),
        ("{{ $a := dict }}{{ set $a `a` $a }}", "nested more than 150"),
        ("{{ $a := dict }}{{ merge (set $a `a` $a) $a }}", "nested more than 150"),
        ("{{ until 9223372036854775807 }}", "steps"),
        ("{{ $a := repeat 9999999 `a` }}{{ range 9999 }}{{ $_ := eq $a $a }}{{ end }}", "steps"),
        ("{{ repeat 9223372036854775807 `ab` }}", "longer than"),
        ("{{ $a := repeat 9999 `a` }}{{ replace `a` $a $a }}", "longer than"),
        ("{{ $a := repeat 9999999 `a` }}{{ range 9 }}{{ $a }}{{ end }}", "longer than"),
    ] {
        let error = render(text).unwrap_err();
        assert!(error.contains(message), "{error}");
    }
}

proptest! {
    #[test]
    fn any_text_is_rendered_or_refused(
        text in r#"(\{\{|\}\}|if |range |else|end|printf |\.data|[-$.|()"'`\\%:=, 0xé\n]){0,24}"#,
    ) {
        _ = render(&text);
        _ = render(&format!("{{{{{text}}}}}"));
    }
}

//! `yaml-surprise`.

use strata_diagnostics::{Diagnostic, Severity};
use strata_hiera::Facts;
use strata_site::lint::Rule;

use crate::documents::{COMMON, READ_TWICE, findings, lines};

fn surprises(text: &str) -> Vec<Diagnostic> {
    findings(Rule::YamlSurprise, &[(COMMON, text)])
}

#[test]
fn the_message_says_what_puppet_sees() {
    for (written, seen) in [
        ("0750", "number 488"),
        ("4:05", "number 14700"),
        ("80,443", "number 80443"),
        ("2_000", "number 2000"),
        ("3.10", "number 3.1"),
        ("Off", "boolean false"),
    ] {
        let found = surprises(&format!("a:\r\n- &x {written} # ü\r\nb: *x"));
        let messages: Vec<_> = found.into_iter().map(|it| it.message).collect();
        assert_eq!(messages, [format!("Puppet reads `{written}` as the {seen}")]);
    }
}

#[test]
fn what_reads_as_it_looks_is_silent() {
    for text in [
        "a: [true, False, ~, 1,200, -0, 05, 0x1F, 1.0, 0.0, 22.04, .5, 1.50e+3, .inf, y, '010']",
        "a: [!!int 0644, !!bool yes, !!float 1.10, !!str 2020-01-01, !!binary YQ==]",
        "a: {80: x, 0: x, 1.5: x, :name: x}\n::a::b: 1",
        "lookup_options: {a: {merge: {strategy: deep, sort_merged_arrays: yes}}}",
    ] {
        assert_eq!(surprises(text), [], "{text}");
    }
}

#[test]
fn it_is_an_error_exactly_where_the_lookup_fails() {
    for value in [
        "{on: 1}",
        "{true: 1}",
        "[{~: 1}]",
        "{[x]: 1}",
        "{!!bool no: 1}",
        "::1",
        "!ruby/symbol x",
        ":default",
        "2024-02-03",
        "0x_",
        "{010: 1}",
        "1\nno: 1",
        "1\n7: 1",
        "{port:80}",
        "x\u{a0}",
    ] {
        let text = format!("a: {value}\n");
        let fails = crate::tree(&[(COMMON, &text)]).host(Facts::default()).lookup("a").is_err();
        let errors: Vec<_> =
            surprises(&text).iter().map(|it| it.severity == Severity::Error).collect();
        assert_eq!(errors, [fails], "{text}");
    }
}

#[test]
fn all_dates_are_reported_at_once() {
    let data = (COMMON, "a: 2024-02-03\nb: '2024-02-03'\nc:\n- 2024-02-03 10:00:00\n");
    let found = findings(Rule::YamlSurprise, &[data, READ_TWICE]);
    assert_eq!(found.into_iter().filter_map(|it| it.path).collect::<Vec<_>>(), ["a", "c"]);
}

#[test]
fn secrets_show_only_their_type() {
    for files in [
        &[(COMMON, "a: 0123"), READ_TWICE][..],
        &[(COMMON, "a: {adminPassword: [0123]}")],
        &[(COMMON, "a: &x 0123\nsim_pin: *x")],
        &[(COMMON, "a: 0123\nlookup_options: {a: {convert_to: Sensitive}}")],
    ] {
        let found = findings(Rule::YamlSurprise, files);
        assert!(!found[0].message.contains(char::is_numeric), "{found:?}");
    }
}

#[test]
fn a_type_agrees_part_by_part() {
    let class = "class m (Boolean $a, Struct[{x => Array[Boolean], y => Any}] $b, Hash[Integer, Float] $c, Gone::Type $d) {}";
    let many = "yes, ".repeat(191);
    let data =
        format!("m::a: on\nm::b:\n  x: [no]\n  y: no\nm::c: {{010: 1.10}}\nm::d: [{many}]\n");
    let files = [(COMMON, &*data), ("modules/m/manifests/init.pp", class)];
    assert_eq!(lines(Rule::YamlSurprise, &files), [4]);
}

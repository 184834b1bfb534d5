//! Keys and merges.

use strata_puppet::Language::{self, Erb, Manifest, Ruby};
use strata_puppet::Merge;

use crate::{read, show};

fn keys(code: &str, language: Language) -> String {
    let lookups = read(code, language).lookups;
    lookups.iter().map(|lookup| show(&lookup.key)).collect::<Vec<_>>().join(" ")
}

fn merge(code: &str, language: Language) -> String {
    match &read(code, language).lookups[0].merge {
        Merge::Literal(value) => {
            let strategy = value.as_map().and_then(|options| options.get("strategy".into()));
            strategy.unwrap_or(value).as_str().unwrap().to_owned()
        }
        other => format!("{other:?}"),
    }
}

#[test]
fn keys_tell_literal_from_computed_parts() {
    for (code, expected) in [
        (r#"lookup("a*${facts['os'][name]}${f()}$::b")"#, "a*<facts.os.name><><b>"),
        ("$l.each |$k| { lookup($k) } lookup($facts['a.b'])", "<> <>"),
        ("simplib::lookup('a') acme::lookup('b') dns_lookup('c')", "a b"),
        ("simplib::dlookup('a::b', 'c', {})", "a::b::c"),
        ("simplib::dlookup('a::b', 'c', $title, {})", "A::B[<title>]::c a::b::c"),
        ("$t = @(E)\n<%= lookup('a') %>\nE\ninline_epp($t)", "a"),
        (r#"inline_epp("<%= ${x} + lookup('a${y}') %>")"#, "a<>"),
        (r#"inline_epp("<%= lookup('a' ${rest} %>")"#, "<>"),
    ] {
        assert_eq!(keys(code, Manifest), expected, "{code}");
    }
}

#[test]
fn merges() {
    for (code, expected) in [
        ("lookup('a', Array[String])", "Unspecified"),
        ("lookup('a', undef, undef, 'deep')", "Unspecified"),
        ("lookup('a', { default_value => $x })", "Unspecified"),
        ("'a'.lookup(Hash, deep) |$k| { 1 }", "deep"),
        ("lookup(name => 'a', merge => { strategy => deep, merge_hash_arrays => true })", "deep"),
        ("Deferred('lookup', ['a', Hash, 'hash'])", "hash"),
        ("hiera_array('a')", "unique"),
        ("lookup('a', $options)", "Computed"),
        ("lookup(*$arguments)", "Computed"),
        ("lookup('a', Hash, { strategy => $s })", "Computed"),
        ("acme::lookup('a', 1, 'deep')", "Computed"),
    ] {
        assert_eq!(merge(code, Manifest), expected, "{code}");
    }
    assert_eq!(merge("call_function :lookup, 'a', 'merge' => 'deep' if x", Ruby), "deep");
    assert_eq!(merge("<%= scope.function_lookup(['a', nil, 'hash']) -%>", Erb), "hash");
}

#[test]
fn ruby_literals_do_not_hide_code() {
    for before in [
        "a = b / 2",
        "a.split /'/",
        "a = $'",
        "a = ?'",
        "a = %q(('))",
        "a.reduce(:/)",
        "a = []; a <<b",
        "f(<<~A, <<-'B')\n'\nA\n#{\n  B",
        "a = b ? 'c':'d'",
        "def function_hiera(a) end",
    ] {
        let code = format!("{before}\n\"#{{function_hiera(%w[a b])}}\"");
        assert_eq!(keys(&code, Ruby), "a", "{code}");
    }
}

#[test]
fn places_in_ruby_count_the_byte_order_mark() {
    let start = |mark| {
        read(&format!("{mark}<%= scope.function_hiera(['a']) %>"), Erb).lookups[0].span.start
    };
    assert_eq!(start("\u{feff}"), start("abc"));
}

#[test]
fn ruby_backends_interpolate() {
    assert_eq!(keys(r#"context.interpolate("%{alias('a::#{b}')} %{c}")"#, Ruby), "a::<>");
}

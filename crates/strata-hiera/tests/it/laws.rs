//! Properties that hold for any input. Each check panics on a violation.
//!
//! Tests and fuzz targets share this file, so it must not depend on either.

use strata_diagnostics::{Diagnostics, Format};
use strata_hiera::{Answer, Detail, Dialect, Host, LookupKey, MapScope, Query, Report, Tree};
use strata_value::json::{Options, is_printable, write};
use strata_value::{Key, Map, Value};

use super::memory::tree_of;

pub(crate) const DIALECTS: [Dialect; 3] = [Dialect::Hiera, Dialect::Puppet8, Dialect::Puppet7];

/// Interpolation gives a value or well-formed errors in every dialect. A string without tokens is
/// unchanged.
pub(crate) fn any_text_interpolates(text: &str) {
    let mut data =
        b"{\"list\": [1, {\"a.b\": 2.5}], \"loop\": \"%{lookup('k')}\", \"k\": ".to_vec();
    data.extend(write(&Value::string(text), &Options::default()).expect("no marks").into_bytes());
    data.extend(b", \"nested\": [{\"%{facts.os.name}\": ");
    data.extend(write(&Value::string(text), &Options::default()).expect("no marks").into_bytes());
    data.extend(b"}]}");
    let config = b"version: 5\ndefaults: {datadir: /d, data_hash: json_data}\nhierarchy: [{name: n, path: c.json}]\n";
    let tree = tree_of(&[("/hiera.yaml", config), ("/d/c.json", &data)]);
    let scope = scope();
    for dialect in DIALECTS {
        let host = Host::new(&tree, &scope, dialect);
        let found = ask(&host, "k", &tree);
        if !text.contains("%{") {
            let value = found.expect("no token, no error").expect("the key is there").value;
            assert_eq!(value.as_str(), Some(text), "{dialect:?}");
        }
        drop(ask(&host, "nested", &tree));
        drop(ask(&host, "loop", &tree));
        check(host.take_warnings().diagnostics(), &tree);
    }
}

/// A lookup terminates with any string as a path in `hiera.yaml` or as a key.
pub(crate) fn any_text_is_a_path_and_a_key(text: &str) {
    let quoted = write(&Value::string(text), &Options::default()).expect("no marks");
    let config = format!(
        "version: 5\nhierarchy:\n- {{name: a, path: {quoted}}}\n- {{name: b, glob: {quoted}}}\n\
         - {{name: c, mapped_paths: [facts.list, x, {quoted}]}}\n"
    );
    let data = format!("a: {{b: [1, 2]}}\n{quoted}: 1\n");
    let tree =
        tree_of(&[("/hiera.yaml", config.as_bytes()), ("/data/common.yaml", data.as_bytes())]);
    let scope = scope();
    for dialect in DIALECTS {
        let host = Host::new(&tree, &scope, dialect);
        drop(ask(&host, text, &tree));
        drop(ask(&host, "a", &tree));
        check(host.take_warnings().diagnostics(), &tree);
    }
}

/// Any `hiera.yaml` gives a value or well-formed errors.
pub(crate) fn any_bytes_configure(bytes: &[u8]) {
    let tree = tree_of(&[
        ("/hiera.yaml", bytes),
        ("/data/common.yaml", b"k: {a: [1]}\nlookup_options: {k: {merge: deep}}\n"),
        ("/data/common.json", b"{\"k\": {\"b\": \"%{facts.os.name}\"}}"),
        ("/data/Debian.yaml", b"k: {a: [2]}\nm::k: \"%{alias('k')}\"\n"),
        ("/modules/m/hiera.yaml", bytes),
        ("/modules/m/data/common.yaml", b"m::k: 1\n"),
    ]);
    let scope = scope();
    for dialect in DIALECTS {
        let host = Host::new(&tree, &scope, dialect);
        for key in ["k", "k.a", "m::k", "missing"] {
            drop(ask(&host, key, &tree));
        }
        if let Err(diagnostics) = host.keys().map_err(Report::into_diagnostics) {
            check(&diagnostics, &tree);
        }
        check(host.take_warnings().diagnostics(), &tree);
    }
}

/// Looks up a key, then checks the diagnostics and the explanation.
pub(crate) fn ask(host: &Host<'_>, key: &str, tree: &Tree) -> Result<Option<Answer>, Diagnostics> {
    let query = Query::default();
    let result = host.query(&[key], &query).map_err(Report::into_diagnostics);
    if let Err(diagnostics) = &result {
        assert!(diagnostics.has_errors(), "a failure without an error");
        check(diagnostics, tree);
    }
    if let Ok(key) = LookupKey::parse(key, host.dialect()) {
        let explanation = host.explain(&key, &query);
        assert_eq!(explanation.result.is_ok(), result.is_ok(), "the explanation disagrees");
        // A key with control characters is quoted and escaped, and an invisible character is escaped.
        let key = key.as_str();
        let shown = if key.chars().all(is_printable) { key.to_owned() } else { format!("{key:?}") };
        let shown = strata_diagnostics::escape_invisible(&shown);
        assert!(explanation.text(Detail::Leaves, tree.sources()).starts_with(&shown));
        drop(explanation.to_value(tree.sources()));
    }
    result
}

fn check(diagnostics: &Diagnostics, tree: &Tree) {
    for diagnostic in diagnostics {
        assert!(!diagnostic.message.is_empty() && !diagnostic.code.is_empty(), "{diagnostic:?}");
        assert!(
            !diagnostic.message.ends_with('.') || diagnostic.message.contains('`'),
            "{diagnostic:?}"
        );
    }
    let mut text = String::new();
    diagnostics.render(tree.sources(), Format::Terminal, false, &mut text);
    diagnostics.render(tree.sources(), Format::Json, false, &mut text);
}

/// A scope with awkward content: dots in names, tokens in strings and values of every kind.
pub(crate) fn scope() -> MapScope {
    let map = |entries: Vec<(&str, Value)>| {
        Value::map(entries.into_iter().map(|(k, v)| (Key::new(k), v)).collect::<Map>())
    };
    let os = map(vec![("name", Value::string("Debian")), ("a.b", Value::int(1))]);
    let list = Value::list(vec![Value::string("x"), Value::NULL, Value::bool(true)]);
    let facts = map(vec![
        ("os", os),
        ("list", list),
        ("me", Value::string("%{me}")),
        ("again", Value::string("%{lookup('k')}")),
    ]);
    let facts = facts.as_map().expect("a map").clone();
    MapScope::of_node(&facts, &Map::default(), None, Some("production"))
}

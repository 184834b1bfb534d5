use std::collections::BTreeMap;

use serde::Deserialize;

use crate::{Scratch, as_json};

#[test]
fn formats_merge_and_each_value_has_its_line() {
    let scratch = Scratch::new();
    let files = [
        ("a.yaml", "db:\n  host: localhost\n  port: 5432\ntags: [a, b]\nx.y/z: 1\nold: 1\n"),
        ("b.json", "{\n\"tags\": [\"c\"], \"old\": null}"),
        ("c.toml", "# Live\n[db]\nhost = 'db'\n"),
    ];
    let settings = scratch.merge(&files).unwrap();
    let expected = r#"{"db":{"host":"db","port":5432},"tags":["c"],"x.y/z":1,"old":null}"#;
    assert_eq!(as_json(&settings), expected);
    for (path, origin) in [
        ("db", "c.toml:2"),
        ("db.host", "c.toml:3"),
        ("db.port", "a.yaml:3"),
        ("tags.0", "b.json:2"),
        ("x.y/z", "a.yaml:5"),
    ] {
        assert_eq!(scratch.show(settings.origin(path).unwrap()), origin);
    }
    for path in ["", "db.", "db.hos", "tags.1", "db.port.x"] {
        assert_eq!(settings.origin(path), None, "{path}");
    }
}

#[test]
fn only_an_optional_file_may_be_missing() {
    let scratch = Scratch::new();
    let missing = scratch.0.path().join("missing.yaml");
    let settings = scratch.merge(&[("a.yaml", "a: 1")]).unwrap().optional_file(&missing).unwrap();
    assert_eq!(as_json(&settings), r#"{"a":1}"#);
    let error = scratch.show(settings.file(&missing).unwrap_err());
    assert!(error.starts_with("cannot read `missing.yaml`: "), "{error}");
    // A directory exists, so it is not skipped.
    assert!(scratch.merge(&[]).unwrap().optional_file(scratch.0.path()).is_err());
}

#[test]
fn the_types_of_serde_are_read() {
    #[derive(Debug, Deserialize, PartialEq)]
    #[serde(rename_all = "lowercase")]
    enum Store {
        Memory,
        Disk { size: u8 },
        Url(String),
    }
    #[derive(Debug, Deserialize, PartialEq)]
    struct Config {
        stores: Vec<Store>,
        ports: BTreeMap<u16, char>,
        names: BTreeMap<String, bool>,
        numbers: (f64, f32, u64, i128),
        null: Option<u8>,
        missing: Option<u8>,
    }
    let yaml = "stores: [memory, disk: {size: 1}, url: x]\nports: {443: a}\nnames: {1: true}\n\
        numbers: [0.1, 2, 18446744073709551615, -18446744073709551616]\n'null': ~";
    let files = [("a.yaml", yaml), ("b.toml", "[ports]\n443 = 'b'\n80 = 'c'")];
    let expected = Config {
        stores: vec![Store::Memory, Store::Disk { size: 1 }, Store::Url("x".to_owned())],
        ports: [(80, 'c'), (443, 'b')].into(),
        names: [("1".to_owned(), true)].into(),
        numbers: (0.1, 2.0, u64::MAX, -(1 << 64)),
        null: None,
        missing: None,
    };
    assert_eq!(Scratch::new().merge(&files).unwrap().deserialize::<Config>().unwrap(), expected);
}

#![expect(dead_code, reason = "only the errors of these types matter")]

use serde::Deserialize;

use crate::Scratch;

#[derive(Deserialize)]
struct Config {
    db: Database,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Database {
    port: u16,
    password: Option<String>,
    mode: Option<Mode>,
    pair: Option<[u8; 2]>,
}

#[derive(Deserialize)]
enum Mode {
    Fast,
    Safe,
}

#[test]
fn an_error_names_the_layer_that_won_and_no_value() {
    for (line, expected) in [
        ("port = 'hunter2'", "b.toml:2:8: expected an integer, found a string (at `db.port`)"),
        (
            "port = 70000",
            "b.toml:2:8: expected u16, found an integer that does not fit (at `db.port`)",
        ),
        (
            "password = 4711",
            "b.toml:2:12: expected a string, found an integer (at `db.password`; help: put it in quotes)",
        ),
        ("mode = 'hunter2'", "b.toml:2:8: expected one of `Fast`, `Safe` (at `db.mode`)"),
        ("prot = 1", "b.toml:2:1: unknown key `prot` (at `db.prot`; help: did you mean `port`?)"),
        ("pair = [1,\n'x']", "b.toml:3:1: expected an integer, found a string (at `db.pair.1`)"),
        (
            "pair = [1, 2, 3]",
            "b.toml:2:8: invalid length 3, expected fewer elements (at `db.pair`)",
        ),
    ] {
        let high = format!("[db]\n{line}");
        let files = [("a.yaml", "db: {port: 1}"), ("b.toml", &high), ("c.json", r#"{"db": {}}"#)];
        assert_eq!(Scratch::new().error::<Config>(&files), expected);
    }
}

#[test]
fn a_wrong_shape_is_located() {
    for (text, expected) in [
        ("a: 1", "no layer sets the key `db`"),
        ("db: {}", "a.yaml:1:5: no layer sets the key `port` (at `db`)"),
        ("db: [1]", "a.yaml:1:5: expected a map, found a list (at `db`)"),
        (
            "- 1",
            "a.yaml:1:1: expected a map of settings, found a list (help: put the list under a key)",
        ),
    ] {
        assert_eq!(Scratch::new().error::<Config>(&[("a.yaml", text)]), expected);
    }
}

#[test]
fn an_encrypted_value_fails_only_if_it_is_read() {
    let sops = "db:\n  port: 1\n  password: ENC[AES256_GCM,data:c2VjcmV0,iv:AA==,tag:AA==,type:str]\n\
        token: ENC[AES256_GCM,data:c2VjcmV0,iv:AA==,tag:AA==,type:str]\nsops: {mac: x}";
    let files = [("a.yaml", sops)];
    let scratch = Scratch::new();
    let expected = "a.yaml:3:13: the value is encrypted (at `db.password`; help: decrypt";
    assert!(scratch.error::<Config>(&files).starts_with(expected));
    assert!(scratch.error::<serde_json::Value>(&files).starts_with(expected));

    let settings = scratch.merge(&files).unwrap();
    let settings = settings.env_from("APP_", [("APP_DB_PASSWORD", "hunter2")]).unwrap();
    assert_eq!(settings.deserialize::<Config>().unwrap().db.password.unwrap(), "hunter2");
    assert_eq!(settings.origin("sops"), None);
    let debug = format!("{settings:#?}");
    assert!(!debug.contains("c2VjcmV0") && !debug.contains("hunter2"), "{debug}");
}

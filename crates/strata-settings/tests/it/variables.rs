use serde::Deserialize;
use strata_settings::{Origin, Settings};

use crate::{Scratch, as_json};

#[test]
fn a_name_finds_its_key() {
    let base = "db: {pool_size: 1, logLevel: a}\ndb_url: a\nmax-age: 1\nlist: [a]";
    let variables = [
        ("APP_DB_POOL_SIZE", "2"),
        ("APP_DB__LOGLEVEL", "b"),
        ("APP_DB__NEW_KEY", "007"),
        ("APP_DB_URL", "5"),
        ("APP_MAX_AGE", "3"),
        ("APP_LIST", "[b, 1]"),
        ("APP_", "x"),
        ("OTHER", "x"),
    ];
    let settings = Scratch::new().merge(&[("a.yaml", base)]).unwrap();
    let settings = settings.env_from("APP_", variables).unwrap();
    assert_eq!(
        as_json(&settings),
        r#"{"db":{"pool_size":2,"logLevel":"b","new_key":"007"},"db_url":"5","max-age":3,"list":["b",1]}"#
    );
    assert_eq!(settings.origin("list.1"), Some(Origin::Variable("APP_LIST".to_owned())));
}

#[test]
fn the_text_becomes_the_type_of_the_field() {
    #[derive(Debug, Deserialize, PartialEq)]
    struct Config {
        pin: String,
        port: u16,
        debug: bool,
        hosts: Vec<String>,
        limit: Option<u8>,
    }
    let variables = [
        ("A_PIN", "0123"),
        ("A_PORT", "80"),
        ("A_DEBUG", "1"),
        ("A_HOSTS", "[a]"),
        ("A_LIMIT", ""),
    ];
    let settings = Settings::new().env_from("A_", variables).unwrap();
    let hosts = vec!["a".to_owned()];
    let expected = Config { pin: "0123".to_owned(), port: 80, debug: true, hosts, limit: None };
    assert_eq!(settings.deserialize::<Config>().unwrap(), expected);

    let settings = settings.env_from("B_", [("B_PORT", "80 #1")]).unwrap();
    let error = settings.deserialize::<Config>().unwrap_err();
    assert_eq!(error.to_string(), "B_PORT: expected an integer, found a string (at `port`)");
}

#[test]
fn the_process_has_variables() {
    let settings = Settings::new().env("CARGO_PKG_").unwrap();
    assert_eq!(settings.origin("name").unwrap().to_string(), "CARGO_PKG_NAME");
}

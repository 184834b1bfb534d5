//! Which answers let a lookup go on to a lower level. The bodies are those of Vault 1.21, without unused members.

use std::sync::Arc;

use strata_fetch::vault::{Server, Vault};
use strata_hiera::files::Memory;
use strata_hiera::{Facts, Tree};

use crate::server::Stub;

const PATH: &str = "/v1/kv/data/common/password";
const FOUND: &str = r#"{"lease_id":"","data":{"data":{"password":"of Vault"}}}"#;
const MISSING: &str = r#"{"errors":[]}"#;
const DENIED: &str = r#"{"errors":["1 error occurred:\n\t* permission denied\n\n"]}"#;
const DENIED_WITHOUT_CAUSE: &str = r#"{"errors":["permission denied"]}"#;
const INVALID_TOKEN: &str =
    r#"{"errors":["2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n"]}"#;

/// Both read [`PATH`].
const LEVELS: [&str; 2] = [
    "lookup_key: hiera_vault, options: {confine_to_keys: [password], default_field: password, mounts: {kv: [common]}}",
    "data_hash: vault_hiera_hash, uri: 'http://127.0.0.1:1/v1/kv/data/common/password', options: {version: v2}",
];

#[derive(Debug, PartialEq)]
enum Winner {
    Vault,
    LowerLevel,
    LowerLevelAfterDenial,
}

fn look_up(vault: &Vault, level: &str) -> Result<Winner, String> {
    let config =
        format!("{{version: 5, hierarchy: [{{name: a, {level}}}, {{name: b, path: b.yaml}}]}}");
    let files = [("/hiera.yaml", config.as_bytes()), ("/data/b.yaml", b"password: lower")];
    let tree = Tree::open_in("/", Arc::new(Memory::from_iter(files))).expect("a tree");
    let tree = tree.with_functions(vault.functions());
    let value = tree.host(Facts::default()).lookup("password").map_err(|it| it.to_string())?;
    Ok(match value.expect("a value").as_str() {
        Some("lower") if vault.denial().is_none() => Winner::LowerLevel,
        Some("lower") => Winner::LowerLevelAfterDenial,
        // A secret has a mark, so it is not a plain string.
        None => Winner::Vault,
        Some(other) => panic!("`{other}` has no mark"),
    })
}

/// An error must have the expected words, and never the token.
#[track_caller]
fn check(address: &str, expected: &Result<Winner, &str>) {
    for level in LEVELS {
        let mut server = Server::default();
        address.clone_into(&mut server.address);
        "orchid".clone_into(&mut server.token);
        match (look_up(&Vault::new(Some(server)), level), expected) {
            (Ok(winner), Ok(expected)) => assert_eq!(winner, *expected, "{level}"),
            (Err(error), Err(words)) => {
                assert!(error.contains(words) && !error.contains("orchid"), "{words}: {error}");
            }
            (actual, _) => panic!("expected {expected:?}, found {actual:?}: {level}"),
        }
    }
}

#[test]
fn only_vault_can_say_that_a_secret_is_missing_or_denied() {
    let no_mount = r#"{"errors":["no handler for route \"kv/a\". route entry not found."]}"#;
    for (status, body, expected) in [
        (200, FOUND, Ok(Winner::Vault)),
        (404, MISSING, Ok(Winner::LowerLevel)),
        (404, r#"{"lease_id":"","data":{"data":null,"metadata":{}}}"#, Ok(Winner::LowerLevel)),
        (404, r#"{"lease_id":"","data":null}"#, Ok(Winner::LowerLevel)),
        (404, no_mount, Ok(Winner::LowerLevel)),
        (403, DENIED, Ok(Winner::LowerLevelAfterDenial)),
        (403, INVALID_TOKEN, Err("rejects the token")),
        (503, r#"{"errors":["Vault is sealed"]}"#, Err("sealed")),
        // From here on, the bodies are made up.
        (200, r#"{"lease_id":"","data":null}"#, Err("not that of Vault")),
        (200, &FOUND[..30], Err("not that of Vault")),
        (200, "<h1>Sign in</h1>", Err("not that of Vault")),
        (403, "<h1>Forbidden: orchid</h1>", Err("not that of Vault")),
        (404, "404 page not found", Err("not that of Vault")),
        (404, "", Err("not that of Vault")),
        (404, r#"{"message":"no route","request_id":"1"}"#, Err("not that of Vault")),
        (404, r#"{"errors":["no upstream"]}"#, Err("not that of Vault")),
        (204, "", Err("status 204")),
        (307, "", Err("status 307")),
        (401, MISSING, Err("status 401")),
        (412, MISSING, Err("status 412")),
        (429, MISSING, Err("try again later")),
        (500, r#"{"errors":["orchid"]}"#, Err("status 500")),
    ] {
        let vault = Stub::new(404, MISSING);
        vault.answer(PATH, status, body);
        check(&vault.url, &expected);
    }
}

#[test]
fn a_denial_without_a_cause_counts_only_if_the_token_is_valid() {
    let vault = Stub::new(403, DENIED_WITHOUT_CAUSE);
    check(&vault.url, &Err("rejects the token"));
    vault.answer("/v1/auth/token/lookup-self", 200, r#"{"data":{}}"#);
    check(&vault.url, &Ok(Winner::LowerLevelAfterDenial));
}

#[test]
fn a_redirect_to_another_server_is_not_followed() {
    let standby = Stub::new(404, MISSING);
    let active = Stub::new(403, DENIED);
    for other in [active.url.clone(), standby.url.replace("127.0.0.1", "localhost")] {
        for status in [302, 307] {
            standby.redirect(PATH, status, &format!("{other}/moved?token=orchid"));
            check(&standby.url, &Err(&format!("redirects to `{other}`")));
        }
    }
    assert_eq!(active.take_requests(), "");
    assert!(!standby.take_requests().contains("/moved"));
}

#[test]
fn a_redirect_within_the_server_keeps_the_token() {
    let vault = Stub::new(404, MISSING);
    vault.redirect(PATH, 307, "/moved");
    vault.answer("/moved", 200, FOUND);
    check(&vault.url, &Ok(Winner::Vault));
    assert!(vault.take_requests().split_terminator("\r\n\r\n").all(|it| it.contains("orchid")));
    vault.redirect("/moved", 307, PATH);
    check(&vault.url, &Err("redirect"));
}

#[test]
fn a_path_in_the_address_must_lead_to_the_api() {
    let vault = Stub::new(404, MISSING);
    vault.answer("/vault/v1/sys/seal-status", 200, r#"{"sealed":false}"#);
    check(&format!("{}/vault/", vault.url), &Ok(Winner::LowerLevel));
    check(&format!("{}/v1", vault.url), &Err("check the path"));
}

/// The order is that of `hiera_vault` 3.0.0.
#[test]
fn each_place_has_three_paths() {
    let vault = Vault::new(None);
    let level =
        "lookup_key: hiera_vault, options: {strip_from_keys: [pass], mounts: {kv: ['a,b']}}";
    assert_eq!(look_up(&vault, level), Ok(Winner::LowerLevel));
    let places = ["a/data", "data/a", "a", "b/data", "data/b", "b"];
    assert_eq!(vault.paths(), places.map(|place| format!("kv/{place}/word")));
}

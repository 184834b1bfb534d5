//! Nkey and JWT authentication against a real `nats-server`.

use std::fs;
use std::net::TcpListener;
use std::path::{Path, PathBuf};

use async_nats::ConnectOptions;
use base64ct::{Base64, Base64UrlUnpadded, Encoding as _};
use nkeys::KeyPair;
use strata_sources::{FetchError, Fetcher, NatsFailure, NatsOptions, Options};

use crate::nats_server::NatsServer;

const STORE: &str = "jetstream { store_dir: \"{directory}\" }\n";

fn fetch(change: impl FnOnce(&mut NatsOptions)) -> Result<String, NatsFailure> {
    let mut options = Options::default();
    change(&mut options.nats);
    match Fetcher::new(options).fetch("kv://CFG/site") {
        Ok(document) => Ok(document.text.to_string()),
        Err(FetchError::Nats { failure, .. }) => Err(failure),
        Err(other) => panic!("{other:?}"),
    }
}

fn data(text: &str) -> String {
    format!("data:;base64,{}", Base64::encode_string(text.as_bytes()))
}

fn file(directory: &Path, name: &str, text: &str) -> PathBuf {
    let path = directory.join(name);
    fs::write(&path, text).unwrap();
    path
}

#[test]
fn accepts_every_seed_file_format() {
    let user = KeyPair::new_user();
    let (seed, public) = (user.seed().unwrap(), user.public_key());
    let configuration = format!("{STORE}authorization {{ users: [ {{ nkey: {public} }} ] }}\n");
    let Some(server) = NatsServer::start(&configuration) else { return };
    server.fill(ConnectOptions::with_nkey(seed.clone()), "CFG", &[("site", Some("mine"))]);
    let directory = tempfile::tempdir().unwrap();
    let decorated =
        format!("-----BEGIN USER NKEY SEED-----\n{seed}\n------END USER NKEY SEED------\n");
    for text in [
        seed.clone(),
        format!("{seed}\n{public}\n"),
        format!("# for the build\r\n{seed}\r\n"),
        decorated,
    ] {
        let path = file(directory.path(), "user.nk", &text);
        let uri = PathBuf::from(format!("file://{}", path.display()));
        for nkey in [path, uri, data(&text).into()] {
            let got = fetch(|nats| {
                nats.server = Some(server.url());
                nats.nkey = Some(nkey);
            });
            assert_eq!(got.unwrap(), "mine", "{text}");
        }
    }
    let pasted = fetch(|nats| {
        nats.server = Some(server.url());
        nats.nkey = Some(seed.clone().into());
    });
    let shown = format!("{pasted:?} {}", pasted.as_ref().unwrap_err());
    assert!(matches!(pasted, Err(NatsFailure::NoFile { setting: "nkey" })), "{shown}");
    assert!(!shown.contains(&seed), "{shown}");
}

/// Builds a JWT in the format of nats-io/jwt version 2.
fn jwt(signer: &KeyPair, subject: &str, kind: &str, claims: &str) -> String {
    let encode = |text: &str| Base64UrlUnpadded::encode_string(text.as_bytes());
    let head = encode(r#"{"typ":"JWT","alg":"ed25519-nkey"}"#);
    let issuer = signer.public_key();
    let body = format!(
        r#"{{"jti":"x","iat":1,"iss":"{issuer}","name":"x","sub":"{subject}","nats":{{"type":"{kind}","version":2{claims}}}}}"#
    );
    let text = format!("{head}.{}", encode(&body));
    let signature = signer.sign(text.as_bytes()).unwrap();
    format!("{text}.{}", Base64UrlUnpadded::encode_string(&signature))
}

#[test]
fn accepts_a_creds_file_or_a_separate_jwt_and_seed() {
    let (operator, account, user) =
        (KeyPair::new_operator(), KeyPair::new_account(), KeyPair::new_user());
    let limits = r#","limits":{"subs":-1,"data":-1,"payload":-1,"imports":-1,"exports":-1,"wildcards":true,"conn":-1,"leaf":-1,"mem_storage":-1,"disk_storage":-1,"streams":-1,"consumer":-1}"#;
    let operator_jwt = jwt(&operator, &operator.public_key(), "operator", "");
    let account_jwt = jwt(&operator, &account.public_key(), "account", limits);
    // JetStream requires a system account without storage.
    let system = KeyPair::new_account().public_key();
    let system_jwt =
        jwt(&operator, &system, "account", &limits.replace("storage\":-1", "storage\":0"));
    let any = r#","pub":{},"sub":{},"subs":-1,"data":-1,"payload":-1"#;
    let user_jwt = jwt(&account, &user.public_key(), "user", any);
    let configuration = format!(
        "{STORE}operator: {operator_jwt}\nsystem_account: {system}\nresolver: MEMORY\n\
         resolver_preload: {{ {}: {account_jwt}, {system}: {system_jwt} }}\n",
        account.public_key()
    );
    let Some(server) = NatsServer::start(&configuration) else { return };
    let seed = user.seed().unwrap();
    let creds = format!(
        "-----BEGIN NATS USER JWT-----\n{user_jwt}\n------END NATS USER JWT------\n\n\
         -----BEGIN USER NKEY SEED-----\n{seed}\n------END USER NKEY SEED------\n"
    );
    let options = ConnectOptions::with_credentials(&creds).unwrap();
    server.fill(options, "CFG", &[("site", Some("mine"))]);
    let directory = tempfile::tempdir().unwrap();
    let path = file(directory.path(), "user.creds", &creds);
    for creds in [path, data(&creds).into()] {
        let got = fetch(|nats| {
            nats.server = Some(server.url());
            nats.creds = Some(creds);
        });
        assert_eq!(got.unwrap(), "mine");
    }
    let got = fetch(|nats| {
        nats.server = Some(server.url());
        nats.jwt = Some(user_jwt);
        nats.seed = Some(data(&seed));
    });
    assert_eq!(got.unwrap(), "mine");
}

#[test]
fn reference_errors_hide_the_value() {
    // Every case fails before connecting.
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("nats://{}", server.local_addr().unwrap());
    for (value, expected) in [
        ("op://vault/PLANTED/field", "refers to `op:…`"),
        ("nsc://PLANTED/account/user", "refers to `nsc:…`"),
        ("data:text/plain,PLANTED", "not `data:;base64,…`"),
        ("data:;base64,PLANTED!", "not `data:;base64,…`"),
        ("env://STRATA_NOT_SET", "the variable `STRATA_NOT_SET`"),
    ] {
        let settings: [fn(&mut NatsOptions, String); 5] = [
            |nats, value| nats.creds = Some(value.into()),
            |nats, value| nats.nkey = Some(value.into()),
            |nats, value| nats.token = Some(value),
            |nats, value| nats.jwt = Some(value),
            |nats, value| (nats.user, nats.password) = (Some("me".to_owned()), Some(value)),
        ];
        for set in settings {
            let failure = fetch(|nats| {
                nats.server = Some(url.clone());
                set(nats, value.to_owned());
                assert!(!format!("{nats:?}").contains("PLANTED"), "{nats:?}");
            });
            let shown = format!("{failure:?} {}", failure.as_ref().unwrap_err());
            assert!(shown.contains(expected) && !shown.contains("PLANTED"), "{value}: {shown}");
        }
    }
}

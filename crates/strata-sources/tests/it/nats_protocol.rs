//! Object stores, permissions, failover and TLS against a real `nats-server`.

use std::net::TcpListener;
use std::time::Duration;
use std::{fs, thread};

use async_nats::ConnectOptions;
use async_nats::jetstream::{object_store, stream};
use strata_sources::{FetchError, Fetcher, NatsFailure, Options};

use crate::nats_server::NatsServer;

fn start(extra: &str) -> Option<NatsServer> {
    NatsServer::start(&format!(
        "jetstream {{ store_dir: \"{{directory}}\", domain: hub }}\n{extra}\n"
    ))
}

fn client(server: &NatsServer, change: impl FnOnce(&mut Options)) -> Fetcher {
    let mut options = Options::default();
    options.nats.server = Some(server.url());
    change(&mut options);
    Fetcher::new(options)
}

#[track_caller]
fn failure<T>(result: Result<T, FetchError>) -> NatsFailure {
    match result.err() {
        Some(FetchError::Nats { failure, .. }) => failure,
        other => panic!("{other:?}"),
    }
}

#[test]
fn reads_objects() {
    let Some(server) = start("") else { return };
    // Large enough to trigger flow control.
    let large = b"0123456".repeat(1 << 20);
    server.with_store(ConnectOptions::new(), async |jetstream| {
        let config = object_store::Config { bucket: "B".into(), ..Default::default() };
        let store = jetstream.create_object_store(config).await.unwrap();
        for (name, mut bytes) in [("large", &large[..]), ("empty", b""), ("gone", b"x")] {
            store.put(name, &mut bytes).await.unwrap();
        }
        store.delete("gone").await.unwrap();
        let mut small = store.put("small", &mut &b"hello"[..]).await.unwrap();
        store.add_link("link", &small).await.unwrap();
        // `YmFk` is `bad` in Base64.
        small.digest = Some("SHA-256=AAAA".into());
        let metadata = serde_json::to_vec(&small).unwrap().into();
        jetstream.publish("$O.B.M.YmFk", metadata).await.unwrap().await.unwrap();
    });
    let fetcher = client(&server, |_| ());
    let get = |name| fetcher.archive(&format!("obj://B/{name}"));
    assert!(get("large").unwrap().read("large").is_some_and(|bytes| bytes == large));
    assert!(matches!(get("empty"), Err(FetchError::Empty { .. })));
    assert_eq!(get("link").unwrap().read("link").unwrap(), b"hello");
    assert_eq!(failure(get("bad")).message(), "NATS error: the object does not match its digest");
    assert!(matches!(failure(get("gone")), NatsFailure::NoObject));
    assert!(matches!(failure(get("missing")), NatsFailure::NoObject));
    assert!(matches!(failure(fetcher.archive("obj://C/x")), NatsFailure::NoObjectBucket { .. }));

    let limited = client(&server, |options| options.max_bytes = 5);
    assert!(matches!(limited.archive("obj://B/large"), Err(FetchError::TooLarge { .. })));
    // Chunks of the abandoned download are still arriving.
    assert_eq!(limited.archive("obj://B/small").unwrap().read("small").unwrap(), b"hello");
}

#[test]
fn reads_buckets_without_direct_get() {
    let Some(server) = start("") else { return };
    server.fill(ConnectOptions::new(), "B", &[("a", Some("1")), ("gone", None)]);
    server.with_store(ConnectOptions::new(), async |jetstream| {
        let config = jetstream.get_stream("KV_B").await.unwrap().cached_info().config.clone();
        let updated =
            jetstream.update_stream(stream::Config { allow_direct: false, ..config }).await;
        assert!(!updated.unwrap().config.allow_direct);
    });
    let fetcher = client(&server, |_| ());
    assert_eq!(&*fetcher.key_value("B", "a").unwrap().text, "1");
    assert!(matches!(failure(fetcher.key_value("B", "gone")), NatsFailure::Deleted));
    assert!(matches!(failure(fetcher.key_value("B", "b")), NatsFailure::NoKey));
}

#[test]
fn fails_over_and_reconnects() {
    let Some(server) = start("ping_interval: \"500ms\"\nping_max: 1") else { return };
    server.fill(ConnectOptions::new(), "B", &[("a", Some("1"))]);
    let broken = TcpListener::bind("127.0.0.1:0").unwrap();
    let servers = format!("{}, {}", broken.local_addr().unwrap(), server.url());
    thread::spawn(move || broken.incoming().for_each(drop));
    let fetcher = client(&server, |options| options.nats.server = Some(servers));
    fetcher.key_value("B", "a").unwrap();
    // Long enough for the server to drop the idle connection.
    thread::sleep(Duration::from_secs(3));
    fetcher.key_value("B", "a").unwrap();
}

#[test]
fn uses_the_domain_and_validates_subjects() {
    let Some(server) = start("") else { return };
    server.fill(ConnectOptions::new(), "B", &[("a", Some("1"))]);
    let get = |domain: &str| {
        client(&server, |options| options.nats.js_domain = Some(domain.into())).fetch("kv://B/a")
    };
    get("hub").unwrap();
    assert!(matches!(failure(get("other")), NatsFailure::NoJetStream));
    assert!(matches!(failure(get("a\r\nb")), NatsFailure::BadSubject { .. }));
    assert!(matches!(
        failure(client(&server, |_| ()).latest_messages("a b", ">")),
        NatsFailure::NoStream { .. }
    ));
}

#[test]
fn needs_only_read_permissions() {
    let users = r#"no_auth_user: admin
        authorization { users: [{ user: admin, password: x }, { user: me, password: x, permissions: {
            publish: ["$JS.API.STREAM.INFO.KV_B", "$JS.API.DIRECT.GET.KV_B.$KV.B.a"], subscribe: "mine.>"
        } }] }"#;
    let Some(server) = start(users) else { return };
    server.fill(ConnectOptions::new(), "B", &[("a", Some("1")), ("b", Some("2"))]);
    let fetcher = client(&server, |options| {
        options.nats.server = Some(format!("me:x@{}", server.address));
        options.nats.inbox_prefix = Some("mine".into());
    });
    assert!(matches!(failure(fetcher.key_value("B", "b")), NatsFailure::NoAnswer));
    assert_eq!(&*fetcher.key_value("B", "a").unwrap().text, "1");
}

#[test]
fn presents_a_client_certificate() {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let directory = tempfile::tempdir().unwrap();
    let pem = directory.path().join("both.pem");
    fs::write(&pem, made.cert.pem() + &made.signing_key.serialize_pem()).unwrap();
    let tls =
        format!("tls {{ cert_file: {pem:?}, key_file: {pem:?}, ca_file: {pem:?}, verify: true }}");
    let Some(server) = start(&tls) else { return };
    let get = |certificate| {
        let fetcher = client(&server, |options| {
            options.ca_file = Some(pem.clone());
            (options.nats.tls_cert, options.nats.tls_key) = (certificate, Some(pem.clone()));
        });
        failure(fetcher.fetch("kv://B/a"))
    };
    assert!(matches!(get(Some(pem.clone())), NatsFailure::NoBucket { .. }));
    assert!(matches!(get(None), NatsFailure::Tls(_) | NatsFailure::Connection(_)));
}

#[test]
fn never_falls_back_to_plaintext() {
    let Some(server) = start("") else { return };
    for fetcher in [
        client(&server, |options| options.nats.server = Some(format!("tls://{}", server.address))),
        client(&server, |options| options.nats.tls_first = true),
    ] {
        let failure = failure(fetcher.fetch("kv://B/a"));
        assert!(matches!(failure, NatsFailure::Tls(_) | NatsFailure::Connection(_)), "{failure:?}");
    }
}

//! Buckets, domains, permissions and TLS against a real `nats-server`.

use std::fs;
use std::net::TcpListener;

use async_nats::ConnectOptions;
use async_nats::jetstream::{Context, stream};
use serde_json::{Value, json};
use strata_sources::{FetchError, Fetcher, NatsFailure, Options};

use crate::nats_server::{NatsServer, free_address, wait_until};

pub(crate) fn start(extra: &str) -> Option<NatsServer> {
    NatsServer::start(&format!(
        "jetstream {{ store_dir: \"{{directory}}\", domain: hub }}\n{extra}\n"
    ))
}

pub(crate) fn client(server: &NatsServer, change: impl FnOnce(&mut Options)) -> Fetcher {
    let mut options = Options::default();
    options.nats.server = Some(server.url());
    change(&mut options);
    Fetcher::new(options)
}

#[track_caller]
pub(crate) fn failure<T>(result: Result<T, FetchError>) -> NatsFailure {
    match result.err() {
        Some(FetchError::Nats { failure, .. }) => failure,
        other => panic!("{other:?}"),
    }
}

async fn create_stream(jetstream: &Context, config: Value) {
    let endpoint = format!("STREAM.CREATE.{}", config["name"].as_str().unwrap());
    let reply: Value = jetstream.request(endpoint, &config).await.unwrap();
    assert!(reply["error"].is_null(), "{reply}");
}

#[test]
fn reads_markers_with_and_without_direct_get() {
    let Some(server) = start("") else { return };
    server.fill(ConnectOptions::new(), "B", &[("a", None), ("a", Some("1")), ("deleted", None)]);
    for allow_direct in [true, false] {
        server.with_store(ConnectOptions::new(), async |jetstream| {
            let store = jetstream.get_key_value("B").await.unwrap();
            store.purge("purged").await.unwrap();
            let config =
                stream::Config { allow_direct, ..store.stream.cached_info().config.clone() };
            assert_eq!(
                jetstream.update_stream(config).await.unwrap().config.allow_direct,
                allow_direct
            );
        });
        let fetcher = client(&server, |_| ());
        assert_eq!(&*fetcher.key_value("B", "a").unwrap().text, "1");
        assert!(matches!(failure(fetcher.key_value("B", "deleted")), NatsFailure::Deleted));
        assert!(matches!(failure(fetcher.key_value("B", "purged")), NatsFailure::Deleted));
        assert!(matches!(failure(fetcher.key_value("B", "b")), NatsFailure::NoKey));
    }
}

#[test]
fn expired_entries_count_as_deleted() {
    let Some(server) = start("").filter(|_| strata_testing::has(&["nats-server >= 2.11"])) else {
        return;
    };
    let fetcher = client(&server, |_| ());
    for (bucket, direct) in [("A", true), ("B", false)] {
        let config = json!({
            "name": format!("KV_{bucket}"), "subjects": [format!("$KV.{bucket}.>")],
            "max_msgs_per_subject": 1, "allow_direct": direct, "allow_msg_ttl": true,
            "max_age": 1_000_000_000, "subject_delete_marker_ttl": 60_000_000_000_u64,
        });
        server.with_store(ConnectOptions::new(), async |jetstream| {
            create_stream(&jetstream, config).await;
            jetstream.get_key_value(bucket).await.unwrap().put("a", "1".into()).await.unwrap();
        });
        wait_until(|| {
            matches!(
                fetcher.key_value(bucket, "a"),
                Err(FetchError::Nats { failure: NatsFailure::Deleted, .. })
            )
        });
        assert_eq!(
            fetcher.latest_messages(&format!("KV_{bucket}"), ">").unwrap(),
            [] as [std::vec::Vec<u8>; 0]
        );
    }
}

#[test]
fn reads_other_domains_and_mirrors_from_a_leaf_node() {
    let link = free_address();
    let Some(hub) = start(&format!("leafnodes {{ listen: \"{link}\" }}")) else { return };
    hub.fill(ConnectOptions::new(), "B", &[("a", Some("1"))]);
    let object = crate::nats_objects::put(&hub, 3 << 20);
    let leaf = NatsServer::start(&format!(
        "jetstream {{ store_dir: \"{{directory}}\", domain: leaf }}\n\
         leafnodes {{ remotes: [{{ url: \"nats://{link}\" }}] }}"
    ))
    .unwrap();
    for fetcher in [
        client(&leaf, |options| options.nats.js_domain = Some("hub".into())),
        client(&leaf, |options| options.nats.js_api_prefix = Some("$JS.hub.API".into())),
    ] {
        wait_until(|| fetcher.key_value("B", "a").is_ok());
        assert!(crate::nats_objects::get(&fetcher).unwrap() == object);
    }
    let mirror = json!({ "name": "KV_B", "external": { "api": "$JS.hub.API" } });
    let config = json!({ "name": "KV_M", "max_msgs_per_subject": 1, "allow_direct": true, "mirror": mirror });
    leaf.with_store(ConnectOptions::new(), async |jetstream| {
        create_stream(&jetstream, config).await;
    });
    let fetcher = client(&leaf, |_| ());
    wait_until(|| fetcher.key_value("M", "a").is_ok_and(|found| &*found.text == "1"));
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_reads_subjects_up_to_the_limit() {
    use strata_sources::limits::MAX_SUBJECTS;
    let Some(server) = start("") else { return };
    let mut messages: Vec<_> =
        (0..MAX_SUBJECTS).map(|n| (format!("r.a.{n:05}"), n.to_string())).collect();
    let expected: Vec<_> = messages.iter().map(|(_, text)| text.clone().into_bytes()).collect();
    messages.push(("r.b".into(), "extra".into()));
    server.publish("R", "r.>", &messages);
    let fetcher = client(&server, |options| options.whole_limit *= 10);
    assert_eq!(fetcher.latest_messages("R", "r.a.*").unwrap(), expected);
    assert!(matches!(failure(fetcher.latest_messages("R", "r.>")), NatsFailure::TooManySubjects));
}

#[test]
fn connects_over_ipv6() {
    if !strata_testing::require(TcpListener::bind("[::1]:0").is_ok(), "there is no IPv6") {
        return;
    }
    let Some(server) = start("host: \"::1\"") else { return };
    assert!(server.address.starts_with("[::1]"));
    assert!(matches!(
        failure(client(&server, |_| ()).fetch("kv://B/a")),
        NatsFailure::NoBucket { .. }
    ));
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
    check_mutual_tls(false);
}

#[test]
fn starts_tls_before_the_greeting() {
    if strata_testing::has(&["nats-server >= 2.10"]) {
        check_mutual_tls(true);
    }
}

#[expect(clippy::unnecessary_debug_formatting, reason = "quotes the paths")]
fn check_mutual_tls(tls_first: bool) {
    let first = if tls_first { ", handshake_first: true" } else { "" };
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let directory = tempfile::tempdir().unwrap();
    let pem = directory.path().join("both.pem");
    fs::write(&pem, made.cert.pem() + &made.signing_key.serialize_pem()).unwrap();
    let tls = format!(
        "tls {{ cert_file: {pem:?}, key_file: {pem:?}, ca_file: {pem:?}, verify: true{first} }}"
    );
    let Some(server) = start(&tls) else { return };
    let get = |certificate| {
        let fetcher = client(&server, |options| {
            options.nats.tls_first = tls_first;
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

#[test]
fn any_tls_setting_requires_tls() {
    let directory = tempfile::tempdir().unwrap();
    let [pem, other] = ["own", "other"].map(|name| {
        let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        let path = directory.path().join(name);
        fs::write(&path, made.cert.pem() + &made.signing_key.serialize_pem()).unwrap();
        path
    });
    let Some(plain) = start("") else { return };
    let settings: [&dyn Fn(&mut Options); 4] = [
        &|options| options.ca_file = Some(pem.clone()),
        &|options| options.nats.tls_ca = Some(pem.clone()),
        &|options| {
            options.nats.tls_cert = Some(pem.clone());
            options.nats.tls_key = Some(pem.clone());
        },
        &|options| {
            options.nats.server =
                Some(format!("tls://{},{}", strata_testing::closed_address(), plain.url()));
        },
    ];
    for set in settings {
        assert_eq!(
            failure(client(&plain, set).fetch("kv://B/a")).message(),
            "TLS connection to the NATS server failed: the server does not offer TLS"
        );
    }

    let both = format!("tls {{ cert_file: {pem:?}, key_file: {pem:?} }}\nallow_non_tls: true");
    let both = start(&both).unwrap();
    let with = |ca| failure(client(&both, |options| options.nats.tls_ca = ca).fetch("kv://B/a"));
    assert!(matches!(with(Some(pem)), NatsFailure::NoBucket { .. }));
    assert!(matches!(with(Some(other)), NatsFailure::Tls(_)));
    assert!(matches!(with(None), NatsFailure::NoBucket { .. }));
}

#[test]
fn a_forbidden_inbox_is_reported_each_time() {
    let users = r#"authorization { users: [{ user: me, password: x, permissions: { subscribe: "mine.>" } }] }"#;
    let Some(server) = start(users) else { return };
    let fetcher =
        client(&server, |options| options.nats.server = Some(format!("me:x@{}", server.address)));
    for _ in 0..2 {
        assert!(matches!(failure(fetcher.key_value("B", "a")), NatsFailure::NoAnswer));
    }
}

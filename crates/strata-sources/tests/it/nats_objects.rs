//! Object stores on a real `nats-server`.

use async_nats::ConnectOptions;
use async_nats::jetstream::object_store;
use strata_sources::{FetchError, Fetcher, NatsFailure};

use crate::nats_protocol::{client, failure, start};
use crate::nats_server::NatsServer;

/// Stores `obj://B/x`, in chunks of 128 KiB, and returns its content.
pub(crate) fn put(server: &NatsServer, size: usize) -> Vec<u8> {
    let content = b"0123456".repeat(size / 7);
    server.with_store(ConnectOptions::new(), async |jetstream| {
        let config = object_store::Config { bucket: "B".into(), ..Default::default() };
        let store = jetstream.create_object_store(config).await.unwrap();
        store.put("x", &mut &content[..]).await.unwrap();
    });
    content
}

pub(crate) fn get(fetcher: &Fetcher) -> Result<Vec<u8>, FetchError> {
    Ok(fetcher.archive("obj://B/x")?.read("x").unwrap().to_vec())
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
        let config = object_store::Config { bucket: "L".into(), ..Default::default() };
        let links = jetstream.create_object_store(config).await.unwrap();
        links.add_link("far", &small).await.unwrap();
        links.add_bucket_link("bucket", "B").await.unwrap();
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
    assert_eq!(fetcher.archive("obj://L/far").unwrap().read("far").unwrap(), b"hello");
    assert!(matches!(failure(fetcher.archive("obj://L/bucket")), NatsFailure::Server(_)));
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
fn reports_missing_chunks() {
    let Some(server) = start("") else { return };
    put(&server, 200_000);
    for chunk in [1, 2] {
        server.with_store(ConnectOptions::new(), async |jetstream| {
            jetstream.get_stream("OBJ_B").await.unwrap().delete_message(chunk).await.unwrap();
        });
        let failure = failure(get(&client(&server, |_| ())));
        assert_eq!(failure.message(), "NATS error: the object is missing chunks");
    }
}

#[test]
fn needs_no_flow_control_permission_within_the_first_window() {
    let users = r#"no_auth_user: admin
        authorization { users: [{ user: admin, password: x }, { user: me, password: x, permissions: {
            publish: ["$JS.API.STREAM.INFO.OBJ_B", "$JS.API.DIRECT.GET.OBJ_B.>", "$JS.API.CONSUMER.CREATE.OBJ_B"]
            subscribe: "_INBOX.>"
        } }] }"#;
    let Some(server) = start(users) else { return };
    let content = put(&server, 1_800_000);
    let fetcher =
        client(&server, |options| options.nats.server = Some(format!("me:x@{}", server.address)));
    // The server's complaint about one download may arrive during the next.
    for _ in 0..2 {
        assert!(get(&fetcher).unwrap() == content);
    }
    put(&server, 8_000_000);
    assert!(matches!(failure(get(&fetcher)), NatsFailure::NoAnswer));
}

#[test]
fn works_with_the_permissions_and_limits_of_nats_go() {
    let users = r#"no_auth_user: admin
        accounts { A: { jetstream: { max_consumers: 1 }, users: [
            { user: admin, password: x },
            { user: me, password: x, permissions: { subscribe: "_INBOX.>", publish: [
                "$JS.API.STREAM.INFO.OBJ_B", "$JS.API.DIRECT.GET.OBJ_B.>",
                "$JS.API.CONSUMER.CREATE.OBJ_B.*.$O.B.C.>", "$JS.API.CONSUMER.DELETE.OBJ_B.*"
            ] } }
        ] } }"#;
    let Some(server) = start(users) else { return };
    let content = put(&server, 300_000);
    let with_limit = |max_bytes| {
        get(&client(&server, |options| {
            options.nats.server = Some(format!("me:x@{}", server.address));
            options.max_bytes = max_bytes;
        }))
    };
    for _ in 0..3 {
        assert!(with_limit(1 << 20).unwrap() == content);
        assert!(matches!(with_limit(5), Err(FetchError::TooLarge { .. })));
    }
}

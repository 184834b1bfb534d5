//! Writing, listing and erasing the keys of buckets.

use async_nats::ConnectOptions;
use strata_sources::{Nats, NatsFailure, Options};

use crate::nats_protocol::start;
use crate::nats_server::{NatsServer, free_address, wait_until};

fn connect(server: &NatsServer, login: &str, domain: Option<&str>) -> Nats {
    let mut options = Options::default();
    options.nats.server = Some(format!("{login}{}", server.address));
    options.nats.js_domain = domain.map(str::to_owned);
    Nats::new(&options)
}

#[test]
fn erasing_frees_a_full_bucket() {
    let accounts = r#"no_auth_user: admin
        accounts { A { jetstream { max_bytes_required: true, disk_max_stream_bytes: 100000 }, users: [
            { user: admin, password: x },
            { user: me, password: x, permissions: { publish: "$JS.API.STREAM.>" } }
        ] } }"#;
    let Some(server) = start(accounts) else { return };
    let unsized_bucket = connect(&server, "me:x@", None).create_bucket("B");
    assert!(matches!(unsized_bucket, Err(NatsFailure::SizeRequired { .. })));

    let nats = connect(&server, "", None);
    assert_eq!(nats.keys_below("B", "o", 9).unwrap(), [] as [std::string::String; 0]);
    nats.create_bucket("B").unwrap();
    let value = vec![0; 30_000];
    for key in ["o.a.0", "o.a.1.0", "o.ab.0"] {
        nats.put("B", key, &value).unwrap();
    }
    assert!(matches!(nats.put("B", "o.c.0", &value), Err(NatsFailure::BucketFull { .. })));
    assert!(matches!(nats.erase_below("B", "o.*"), Err(NatsFailure::BadKey { .. })));
    nats.erase_below("B", "o.a").unwrap();
    nats.erase_below("B", "o.missing").unwrap();
    nats.put("B", "o.c.0", &value).unwrap();

    server.with_store(ConnectOptions::new(), async |jetstream| {
        jetstream.get_key_value("B").await.unwrap().delete("o.c.0").await.unwrap();
    });
    assert_eq!(nats.keys_below("B", "o", 9).unwrap(), ["ab.0", "c.0"]);
    assert!(nats.replace("B", "o.c.0", b"first", None).unwrap());
    assert!(!nats.replace("B", "o.c.0", b"second", None).unwrap());
}

#[test]
fn two_buckets_fit_a_server_that_is_smaller_than_the_account() {
    let settings = r#"jetstream { store_dir: "{directory}", max_file_store: 64MB }
        accounts { A { jetstream { max_bytes_required: true }, users: [{ user: me, password: x }] } }"#;
    let Some(server) = NatsServer::start(settings) else { return };
    let nats = connect(&server, "me:x@", None);
    nats.create_bucket("A").unwrap();
    nats.create_bucket("B").unwrap();
}

#[test]
fn writes_to_another_domain() {
    let link = free_address();
    let Some(hub) = start(&format!("leafnodes {{ listen: \"{link}\" }}")) else { return };
    let leaf = NatsServer::start(&format!(
        "jetstream {{ store_dir: \"{{directory}}\", domain: leaf }}\nmax_payload: 4096\n\
         leafnodes {{ remotes: [{{ url: \"nats://{link}\" }}] }}"
    ))
    .unwrap();
    let local = connect(&leaf, "", None);
    local.create_bucket("B").unwrap();
    let remote = connect(&leaf, "", Some("hub"));
    wait_until(|| remote.create_bucket("B").is_ok());
    remote.put("B", "a", b"1").unwrap();
    assert_eq!(remote.entries("B", 9).unwrap(), [("a".to_owned(), b"1".to_vec())]);
    assert_eq!(connect(&hub, "", None).constant("B", "a").unwrap().unwrap(), b"1");
    assert_eq!(local.constant("B", "a").unwrap(), None);

    // Together, these keys exceed the leaf's `max_payload`.
    let names: Vec<_> = (0..40).map(|number| format!("{number:0200}")).collect();
    for name in &names {
        remote.put("B", &format!("o.{name}"), b"1").unwrap();
    }
    assert_eq!(remote.keys_below("B", "o", 99).unwrap(), names);
}

#[test]
fn permissions_need_not_name_the_domain() {
    let users = r#"no_auth_user: admin
        authorization { users: [{ user: admin, password: x }, { user: me, password: x, permissions: {
            publish: ["$KV.B.a", "$JS.API.STREAM.MSG.GET.KV_B"]
        } }] }"#;
    let Some(server) = start(users) else { return };
    connect(&server, "", None).create_bucket("B").unwrap();
    let nats = connect(&server, "me:x@", Some("hub"));
    nats.put("B", "a", b"1").unwrap();
    assert_eq!(nats.constant("B", "a").unwrap().unwrap(), b"1");
    assert!(matches!(nats.put("B", "b", b"1"), Err(NatsFailure::NoAnswer)));
    assert!(matches!(nats.entries("B", 9), Err(NatsFailure::NoAnswer)));
    assert!(matches!(nats.keys_below("B", "o", 9), Err(NatsFailure::NoAnswer)));
    assert!(matches!(nats.erase_below("B", "o"), Err(NatsFailure::NoAnswer)));
}

//! NATS servers that are down, restart or lose messages.

use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::thread;
use std::time::Duration;

use async_nats::ConnectOptions;
use serde_json::{Value, json};
use strata_sources::{Fetcher, NatsFailure};

use crate::nats_objects::{get, put};
use crate::nats_protocol::{client, failure, start};
use crate::nats_server::{NatsServer, free_address, wait_until};

#[test]
fn fails_over_and_reconnects() {
    let Some(server) = start("ping_interval: \"500ms\"\nping_max: 1") else { return };
    server.fill(ConnectOptions::new(), "B", &[("a", Some("1"))]);
    let broken = TcpListener::bind("127.0.0.1:0").unwrap();
    let servers = format!("ws://{0}, {0}, {1}", broken.local_addr().unwrap(), server.url());
    thread::spawn(move || broken.incoming().for_each(drop));
    let fetcher = client(&server, |options| options.nats.server = Some(servers));
    fetcher.key_value("B", "a").unwrap();
    // Long enough for the server to drop the idle connection.
    thread::sleep(Duration::from_secs(3));
    fetcher.key_value("B", "a").unwrap();
}

#[test]
fn a_server_that_is_down_does_not_hide_wrong_credentials() {
    let Some(server) = start("authorization { token: x }") else { return };
    let servers = format!("{0},{1},{0}", strata_testing::closed_address(), server.url());
    let fetcher = client(&server, |options| options.nats.server = Some(servers));
    assert!(matches!(failure(fetcher.key_value("B", "a")), NatsFailure::CredentialsRefused));
}

#[test]
fn each_server_gets_the_credentials_in_its_own_url() {
    let Some(one) = start("authorization { token: one }") else { return };
    let two = start("authorization { token: two }").unwrap();
    two.fill(ConnectOptions::with_token("two".into()), "B", &[("a", Some("1"))]);
    let get = |servers: String, token: &str| {
        let fetcher = client(&one, |options| {
            options.nats.server = Some(servers);
            options.nats.token = Some(token.to_owned());
        });
        fetcher.key_value("B", "a")
    };
    get(format!("wrong@{},two@{}", one.address, two.address), "unused").unwrap();
    get(format!("{},{}", one.address, two.address), "two").unwrap();
    let elsewhere =
        get(format!("two@{},{}", strata_testing::closed_address(), two.address), "wrong");
    assert!(matches!(failure(elsewhere), NatsFailure::CredentialsRefused));
}

#[test]
fn waits_for_a_restart_and_keeps_the_credentials() {
    let Some(mut server) = start("authorization { token: x }") else { return };
    server.fill(ConnectOptions::with_token("x".into()), "B", &[("a", Some("1"))]);
    let mut token = tempfile::NamedTempFile::new().unwrap();
    token.write_all(b"x").unwrap();
    let [patient, hasty] = [60, 3].map(|seconds| {
        let fetcher = client(&server, |options| {
            options.nats.token = Some(format!("file://{}", token.path().display()));
            options.whole_limit = Duration::from_secs(seconds);
        });
        fetcher.key_value("B", "a").unwrap();
        fetcher
    });
    drop(token);
    server.stop();
    let waiting = thread::spawn(move || patient.key_value("B", "a").unwrap());
    assert!(matches!(
        failure(hasty.key_value("B", "a")),
        NatsFailure::Refused | NatsFailure::ConnectTimedOut(_)
    ));
    server.resume();
    assert_eq!(&*waiting.join().unwrap().text, "1");
}

#[test]
fn fails_over_to_listed_and_announced_cluster_members() {
    let seed = free_address();
    let member = |name: &str, listen: &str| {
        start(&format!(
            "server_name: {name}\ncluster {{ name: c, listen: \"{listen}\", routes: [\"nats://{seed}\"] }}"
        ))
    };
    let Some(mut first) = member("a", &seed.to_string()) else { return };
    let others = ["b", "c"].map(|name| member(name, "127.0.0.1:-1").unwrap());
    let config = json!({
        "name": "KV_B", "subjects": ["$KV.B.>"], "max_msgs_per_subject": 1, "num_replicas": 3,
    });
    // Requests fail until the cluster has elected its leaders.
    wait_until(|| {
        first
            .with_store(ConnectOptions::new(), async |mut jetstream| {
                jetstream.set_timeout(Duration::from_secs(1));
                let _: Value = jetstream.request("STREAM.CREATE.KV_B", &config).await.ok()?;
                jetstream.publish("$KV.B.a", "1".into()).await.ok()?.await.ok()
            })
            .is_some()
    });
    let [announced, listed] =
        [first.url(), format!("{},{}", first.url(), others[0].url())].map(|servers| {
            client(&first, |options| {
                (options.nats.server, options.whole_limit) =
                    (Some(servers), Duration::from_secs(1));
            })
        });
    wait_until(|| announced.key_value("B", "a").is_ok());
    first.stop();
    wait_until(|| announced.key_value("B", "a").is_ok() && listed.key_value("B", "a").is_ok());
}

#[derive(Clone, Copy)]
enum Fault {
    Disconnect,
    LoseChunk(u32),
    Silence,
    /// Even the first request gets no reply.
    EarlySilence,
}

/// Connects through a relay that disturbs the download on its first connection.
fn unreliable(server: &NatsServer, fault: Fault) -> Fetcher {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, target) = (listener.local_addr().unwrap(), server.address.clone());
    thread::spawn(move || {
        for (fault, near) in [Some(fault), None].into_iter().zip(listener.incoming()) {
            let far = TcpStream::connect(&target).unwrap();
            thread::spawn(move || relay(near?, far, fault));
        }
    });
    client(server, |options| options.nats.server = Some(address.to_string()))
}

fn relay(mut near: TcpStream, far: TcpStream, fault: Option<Fault>) -> io::Result<()> {
    let (mut from, mut to) = (near.try_clone()?, far.try_clone()?);
    thread::spawn(move || io::copy(&mut from, &mut to));
    let (mut lines, mut chunks) = (BufReader::new(far).lines(), 0);
    while let Some(line) = lines.next().transpose()? {
        if matches!(fault, Some(Fault::EarlySilence)) && line.starts_with("MSG ") {
            break;
        }
        let is_chunk = line.starts_with("MSG $O.B.C.");
        chunks += u32::from(is_chunk);
        match fault.filter(|_| is_chunk && chunks > 1) {
            Some(Fault::Disconnect) => return near.shutdown(Shutdown::Both),
            Some(Fault::LoseChunk(lost)) if lost == chunks => drop(lines.next()),
            Some(Fault::Silence) => break,
            _ => write!(near, "{line}\r\n")?,
        }
    }
    Ok(())
}

#[test]
fn restarts_an_interrupted_download() {
    let Some(server) = start("") else { return };
    let content = &put(&server, 300_000);
    thread::scope(|scope| {
        for fault in [
            Fault::Disconnect,
            Fault::LoseChunk(2),
            Fault::LoseChunk(3),
            Fault::Silence,
            Fault::EarlySilence,
        ] {
            let fetcher = unreliable(&server, fault);
            scope.spawn(move || assert!(get(&fetcher).unwrap() == *content));
        }
    });
}

#[test]
fn answers_pings_while_waiting() {
    let Some(server) = start("ping_interval: \"500ms\"\nping_max: 2") else { return };
    server.with_store(ConnectOptions::new(), async |jetstream| {
        // Takes one request and never replies, so a retry would fail with `NoJetStream`.
        let mut silent = jetstream.client().subscribe("silent.>").await.unwrap();
        silent.unsubscribe_after(1).await.unwrap();
        assert!(jetstream.get_stream("round-trip").await.is_err());
        let fetcher = client(&server, |options| {
            options.nats.js_api_prefix = Some("silent".into());
            options.nats.timeout = Some("6s".into());
        });
        assert!(matches!(failure(fetcher.key_value("B", "a")), NatsFailure::TimedOut(_)));
    });
}

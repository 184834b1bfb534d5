//! Runs a private `nats-server` on a free port, with temporary storage.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::net::{SocketAddr, TcpListener};
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use async_nats::ConnectOptions;
use async_nats::jetstream::{self, Context, stream};
use strata_testing::needs;
use tempfile::TempDir;
use tokio::runtime::Builder;

/// A server that runs until it is dropped.
pub(crate) struct NatsServer {
    process: Child,
    /// `HOST:PORT`.
    pub address: String,
    directory: TempDir,
}

impl NatsServer {
    /// Replaces `{directory}` in the configuration with the temporary directory. If `nats-server`
    /// is not installed, returns `None`, or fails in CI.
    pub(crate) fn start(configuration: &str) -> Option<NatsServer> {
        needs!("nats-server"; None);
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_str().unwrap();
        let file = directory.path().join("server.conf");
        // Port -1 makes the server pick a free port and log it.
        let listen = "host: 127.0.0.1\nport: -1\n";
        let text = format!("{listen}{}", configuration.replace("{directory}", path));
        fs::write(&file, text).unwrap();
        let mut process = strata_testing::command("nats-server")
            .arg("-c")
            .arg(&file)
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let address = listening_at(&mut process);
        Some(NatsServer { process, address, directory })
    }

    /// Starts a server with `JetStream` and no authentication.
    pub(crate) fn open() -> Option<NatsServer> {
        NatsServer::start("jetstream { store_dir: \"{directory}\" }\n")
    }

    pub(crate) fn stop(&mut self) {
        // Errors mean that the server is not running.
        drop(self.process.kill());
        drop(self.process.wait());
    }

    /// Starts a stopped server again, with the same port and storage.
    pub(crate) fn resume(&mut self) {
        let port = self.address.rsplit(':').next().unwrap();
        let mut command = strata_testing::command("nats-server");
        command.args(["-c", "server.conf", "-p", port]).current_dir(&self.directory);
        self.process = command.stderr(Stdio::piped()).spawn().unwrap();
        listening_at(&mut self.process);
    }

    pub(crate) fn url(&self) -> String {
        format!("nats://{}", self.address)
    }

    /// Creates a bucket with these keys. A key without a value is written and then deleted.
    pub(crate) fn fill(
        &self,
        options: ConnectOptions,
        bucket: &str,
        keys: &[(&str, Option<&str>)],
    ) {
        self.with_store(options, async |jetstream| {
            // Create the underlying stream (ADR-8), because `create_key_value` needs server 2.10.
            let config = stream::Config {
                name: format!("KV_{bucket}"),
                subjects: vec![format!("$KV.{bucket}.>")],
                max_messages_per_subject: 1,
                discard: stream::DiscardPolicy::New,
                allow_rollup: true,
                deny_delete: true,
                allow_direct: true,
                ..stream::Config::default()
            };
            jetstream.create_stream(config).await.unwrap();
            let store = jetstream.get_key_value(bucket).await.unwrap();
            for &(key, value) in keys {
                store.put(key, value.unwrap_or("gone").to_owned().into()).await.unwrap();
                if value.is_none() {
                    store.delete(key).await.unwrap();
                }
            }
        });
    }

    pub(crate) fn publish(&self, stream: &str, subjects: &str, messages: &[(String, String)]) {
        self.with_store(ConnectOptions::new(), async |jetstream| {
            let config = stream::Config {
                name: stream.to_owned(),
                subjects: vec![subjects.to_owned()],
                max_messages_per_subject: 1,
                ..stream::Config::default()
            };
            jetstream.create_stream(config).await.unwrap();
            for (subject, text) in messages {
                let sent = jetstream.publish(subject.clone(), text.clone().into()).await.unwrap();
                sent.await.unwrap();
            }
        });
    }

    pub(crate) fn with_store<T>(
        &self,
        options: ConnectOptions,
        work: impl AsyncFnOnce(Context) -> T,
    ) -> T {
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let client = options.connect(self.url()).await.unwrap();
            work(jetstream::new(client)).await
        })
    }
}

impl Drop for NatsServer {
    fn drop(&mut self) {
        self.stop();
    }
}

pub(crate) fn free_address() -> SocketAddr {
    TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap()
}

#[track_caller]
pub(crate) fn wait_until(mut condition: impl FnMut() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < Duration::from_secs(90), "timed out");
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// Reads the log until the server is ready.
fn listening_at(process: &mut Child) -> String {
    let mut lines = BufReader::new(process.stderr.take().unwrap()).lines();
    let mut log = String::new();
    let mut address = None;
    for line in lines.by_ref() {
        let line = line.unwrap();
        if let Some((_, at)) = line.split_once("Listening for client connections on ") {
            address = Some(at.trim().to_owned());
        }
        if line.contains("Server is ready") {
            // Keep draining the log, because a closed pipe would kill the server.
            std::thread::spawn(move || lines.for_each(drop));
            return address.expect("the address is logged first");
        }
        log.push_str(&line);
        log.push('\n');
    }
    panic!("nats-server did not start:\n{log}");
}

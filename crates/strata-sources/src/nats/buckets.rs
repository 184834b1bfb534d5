//! Writes key-value buckets (ADR-8), and sends and awaits messages.

use std::sync::Arc;

use async_nats::HeaderMap;
use serde::Deserialize;
use serde_json::json;

use super::Client;
use super::connection::Connection;
use super::failure::NatsFailure;
use super::jetstream::{ApiError, STREAM_NOT_FOUND, parse};
use super::object::Delivery;
use crate::fetch::Options;

const WRONG_LAST_SEQUENCE: u64 = 10071;
const NOT_CLUSTERED: u64 = 10074;

/// A connection to NATS that opens on first use. Calls block, and run one at a time.
///
/// The names of buckets and keys must be valid tokens of a subject.
pub struct Nats(Client);

/// The value of a key.
#[non_exhaustive]
pub struct NatsEntry {
    /// Its bytes.
    pub value: Vec<u8>,
    /// For [`Nats::replace`].
    pub revision: u64,
}

#[derive(Deserialize)]
struct Acknowledgement {
    error: Option<ApiError>,
}

impl Nats {
    /// Does not connect yet.
    pub fn new(options: &Options) -> Self {
        Self(Client::new(options))
    }

    /// Creates a bucket that keeps one value per key, unless it exists. In a cluster it has three replicas.
    pub fn create_bucket(&self, bucket: &str) -> Result<(), NatsFailure> {
        self.0.run(async |connection| connection.create_bucket(bucket).await)
    }

    /// Reads a key from the bucket's leader, which has the latest value. A missing bucket has no keys.
    pub fn latest(&self, bucket: &str, key: &str) -> Result<Option<NatsEntry>, NatsFailure> {
        let stream = format!("KV_{bucket}");
        let subject = subject_of(bucket, key);
        match self.0.run(async |connection| connection.last_from_leader(&stream, &subject).await) {
            Ok(message) => {
                Ok(message.map(|it| NatsEntry { revision: it.sequence, value: it.payload }))
            }
            Err(NatsFailure::NoStream { .. }) => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// Reads a key whose value never changes, from any replica that has it.
    pub fn constant(&self, bucket: &str, key: &str) -> Result<Option<Vec<u8>>, NatsFailure> {
        let stream = format!("KV_{bucket}");
        let subject = subject_of(bucket, key);
        match self.0.run(async |connection| connection.last_from_any(&stream, &subject).await) {
            Ok(Some(message)) => Ok(Some(message.payload)),
            // The replica may lag behind, or the bucket may not allow direct reads.
            Ok(None) | Err(NatsFailure::NoJetStream) => {
                Ok(self.latest(bucket, key)?.map(|entry| entry.value))
            }
            Err(failure) => Err(failure),
        }
    }

    /// Returns each key of a bucket with its value. Stops soon after `limit` bytes.
    pub fn entries(&self, bucket: &str, limit: u64) -> Result<Vec<(String, Vec<u8>)>, NatsFailure> {
        let stream = format!("KV_{bucket}");
        let prefix = subject_of(bucket, "");
        self.0.run(async |connection| {
            let mut entries = Vec::new();
            let mut bytes = 0;
            let take = |Delivery { subject, payload }: Delivery<'_>| {
                let key = subject.strip_prefix(&prefix).unwrap_or(subject);
                bytes += (key.len() + payload.len()) as u64;
                entries.push((key.to_owned(), payload.to_vec()));
                bytes <= limit
            };
            match connection.consume(&stream, &format!("{prefix}>"), take).await {
                Ok(()) | Err(NatsFailure::NoObject) => Ok(entries),
                Err(failure) => Err(failure),
            }
        })
    }

    /// Sets a key, and waits until the bucket has it.
    pub fn put(&self, bucket: &str, key: &str, value: &[u8]) -> Result<(), NatsFailure> {
        self.store(&subject_of(bucket, key), &[], value)
    }

    /// Like [`Self::put`], if the key still has this revision, or is still absent. Returns whether it was.
    pub fn replace(
        &self,
        bucket: &str,
        key: &str,
        value: &[u8],
        revision: Option<u64>,
    ) -> Result<bool, NatsFailure> {
        let revision = revision.unwrap_or(0).to_string();
        let headers = [("Nats-Expected-Last-Subject-Sequence", revision.as_str())];
        match self.acknowledged(&subject_of(bucket, key), &headers, value)? {
            None => Ok(true),
            Some(error) if error.err_code == Some(WRONG_LAST_SEQUENCE) => Ok(false),
            Some(error) => Err(NatsFailure::Server(error.description)),
        }
    }

    /// Publishes a message, and waits until a stream has it.
    pub fn store(
        &self,
        subject: &str,
        headers: &[(&str, &str)],
        payload: &[u8],
    ) -> Result<(), NatsFailure> {
        let error = self.acknowledged(subject, headers, payload)?;
        error.map_or(Ok(()), |error| Err(NatsFailure::Server(error.description)))
    }

    /// Publishes a message to whoever listens now.
    pub fn announce(&self, subject: &str, payload: &[u8]) -> Result<(), NatsFailure> {
        self.0.run(async |connection| connection.announce(subject, payload).await)
    }

    /// Calls `wake` for each message on a subject, and after each reconnect, when one may have been missed.
    ///
    /// Some failures end the connection and so the listening. Repeating the call costs nothing otherwise.
    pub fn listen(
        &self,
        subject: &str,
        wake: &Arc<dyn Fn() + Send + Sync>,
    ) -> Result<(), NatsFailure> {
        self.0.run(async |connection| connection.listen(subject, Arc::clone(wake)).await)
    }

    /// Returns a text that changes with the content of an object, without reading that.
    pub fn object_version(&self, bucket: &str, name: &str) -> Result<String, NatsFailure> {
        self.0.run(async |connection| connection.object_version(bucket, name).await)
    }

    /// Reads an object, following links. Stops soon after `limit` bytes.
    pub fn object(&self, bucket: &str, name: &str, limit: u64) -> Result<Vec<u8>, NatsFailure> {
        self.0.object(bucket, name, limit)
    }

    fn acknowledged(
        &self,
        subject: &str,
        headers: &[(&str, &str)],
        payload: &[u8],
    ) -> Result<Option<ApiError>, NatsFailure> {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.insert(*name, *value);
        }
        self.0.run(async |connection| {
            let reply = connection.exchange(subject, map.clone(), payload.to_vec()).await?;
            Ok(parse::<Acknowledgement>(&reply.payload)?.error)
        })
    }
}

impl Connection {
    async fn create_bucket(&mut self, bucket: &str) -> Result<(), NatsFailure> {
        let stream = format!("KV_{bucket}");
        if self.stream_info(&stream, json!({})).await?.is_some() {
            return Ok(());
        }
        let mut config = json!({
            "name": stream,
            "subjects": [subject_of(bucket, ">")],
            "max_msgs_per_subject": 1,
            "discard": "new",
            "deny_delete": true,
            "allow_direct": true,
            "allow_rollup_hdrs": true,
            "num_replicas": 3,
        });
        let endpoint = format!("STREAM.CREATE.{stream}");
        if self.call::<serde_json::Value>(&endpoint, &config, NOT_CLUSTERED).await?.is_none() {
            config["num_replicas"] = 1.into();
            self.call::<serde_json::Value>(&endpoint, &config, STREAM_NOT_FOUND).await?;
        }
        Ok(())
    }
}

fn subject_of(bucket: &str, key: &str) -> String {
    format!("$KV.{bucket}.{key}")
}

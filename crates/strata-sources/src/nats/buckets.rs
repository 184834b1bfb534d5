//! Writes key-value buckets (ADR-8), and sends and awaits messages.

use std::sync::Arc;

use async_nats::HeaderMap;
use async_nats::jetstream::stream::{DiscardPolicy, RetentionPolicy};

use super::Client;
use super::api_error::failure_of;
use super::failure::NatsFailure;
use super::kv::{checked_key, is_removal, stream_of, subject_of};
use crate::fetch::Options;

/// A connection to NATS that opens on first use. Calls block, and run one at a time.
///
/// The names of buckets and keys must be valid tokens of a subject.
pub struct Nats(Client);

/// The value of a key.
pub struct NatsEntry {
    /// Its bytes.
    pub value: Vec<u8>,
    /// For [`Nats::replace`].
    pub revision: u64,
}

/// The settings of a bucket that matter to a writer.
pub struct NatsBucket {
    /// The size of the largest value that both the bucket and the server accept.
    pub max_value_bytes: usize,
    /// Whether its values have a TTL.
    pub expires: bool,
    /// Whether it drops values when it is full, or when no consumer awaits them.
    pub discards: bool,
}

impl Nats {
    /// Does not connect yet.
    pub fn new(options: &Options) -> Self {
        Self(Client::new(options))
    }

    /// Creates a bucket that keeps one value per key, unless it exists. In a cluster it has up to three replicas.
    ///
    /// If the account requires a size, the bucket reserves half of the free storage, and at most 900 MiB.
    pub fn create_bucket(&self, bucket: &str) -> Result<(), NatsFailure> {
        self.0.run(async |connection| match connection.settings(&stream_of(bucket)).await {
            Err(NatsFailure::NoStream { .. }) => connection.create_bucket(bucket).await,
            result => result.map(drop),
        })
    }

    /// Reads the settings of a bucket.
    pub fn bucket(&self, bucket: &str) -> Result<NatsBucket, NatsFailure> {
        self.0.run(async |connection| {
            let config = connection.settings(&stream_of(bucket)).await?;
            let mut max_value_bytes = connection.max_payload();
            if let Ok(limit @ 1..) = usize::try_from(config.max_message_size) {
                max_value_bytes = max_value_bytes.min(limit);
            }
            let is_limited = config.max_bytes > 0 || config.max_messages > 0;
            let discards = config.retention != RetentionPolicy::Limits
                || is_limited && config.discard == DiscardPolicy::Old;
            Ok(NatsBucket { max_value_bytes, expires: !config.max_age.is_zero(), discards })
        })
    }

    /// Reads a key from the bucket's leader, which has the latest value. A missing bucket has no keys.
    ///
    /// A deleted key counts as absent, here and in [`Self::constant`] and [`Self::entries`].
    pub fn latest(&self, bucket: &str, key: &str) -> Result<Option<NatsEntry>, NatsFailure> {
        let stream = stream_of(bucket);
        let subject = subject_of(bucket, key);
        match self.0.run(async |connection| connection.last_from_leader(&stream, &subject).await) {
            Ok(Some(message)) if !is_removal(&message.headers) => {
                Ok(Some(NatsEntry { revision: message.sequence, value: message.payload.into() }))
            }
            Ok(_) | Err(NatsFailure::NoStream { .. }) => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// Reads a key whose value never changes, from any replica that has it.
    pub fn constant(&self, bucket: &str, key: &str) -> Result<Option<Vec<u8>>, NatsFailure> {
        let stream = stream_of(bucket);
        let subject = subject_of(bucket, key);
        let direct = self.0.run(async |connection| {
            match connection.last_from_any(&stream, &subject).await {
                // The bucket or the permissions may not allow direct reads.
                Err(NatsFailure::NoJetStream | NatsFailure::NoAnswer) => Ok(None),
                result => result,
            }
        });
        match direct? {
            Some(message) if !is_removal(&message.headers) => Ok(Some(message.payload.into())),
            // The replica may lag behind.
            _ => Ok(self.latest(bucket, key)?.map(|entry| entry.value)),
        }
    }

    /// Returns each key of a bucket with its latest value, sorted by key. Stops soon after `limit` bytes.
    pub fn entries(&self, bucket: &str, limit: u64) -> Result<Vec<(String, Vec<u8>)>, NatsFailure> {
        self.0.run(async |connection| connection.entries(bucket, limit).await)
    }

    /// Returns the rest of each key that starts with `parent` and a dot, in order. Stops soon after `limit` keys.
    ///
    /// This includes deleted keys, because their markers take space.
    pub fn keys_below(
        &self,
        bucket: &str,
        parent: &str,
        limit: usize,
    ) -> Result<Vec<String>, NatsFailure> {
        let stream = stream_of(bucket);
        let prefix = subject_of(bucket, checked_key(parent)?) + ".";
        let filter = format!("{prefix}>");
        let subjects = match self
            .0
            .run(async |connection| connection.many_subjects(&stream, &filter, limit).await)
        {
            Err(NatsFailure::NoStream { .. }) => Vec::new(),
            subjects => subjects?,
        };
        Ok(subjects.iter().filter_map(|it| it.strip_prefix(&prefix)).map(str::to_owned).collect())
    }

    /// Removes the keys that [`Self::keys_below`] lists, with their history. It leaves no markers.
    pub fn erase_below(&self, bucket: &str, parent: &str) -> Result<(), NatsFailure> {
        let filter = subject_of(bucket, checked_key(parent)?) + ".>";
        match self.0.run(async |connection| connection.purge(&stream_of(bucket), &filter).await) {
            Err(NatsFailure::NoStream { .. }) => Ok(()),
            result => result,
        }
    }

    /// Sets a key, and waits until the bucket has it.
    pub fn put(&self, bucket: &str, key: &str, value: &[u8]) -> Result<(), NatsFailure> {
        self.0.run(async |connection| connection.set_key(bucket, key, value, None).await.map(drop))
    }

    /// Like [`Self::put`], if the key still has this revision, or is still absent. Returns whether it was.
    pub fn replace(
        &self,
        bucket: &str,
        key: &str,
        value: &[u8],
        revision: Option<u64>,
    ) -> Result<bool, NatsFailure> {
        self.0.run(async |connection| match revision {
            Some(_) => connection.set_key(bucket, key, value, revision).await,
            None => connection.create_key(bucket, key, value).await,
        })
    }

    /// Publishes a message, and waits until a stream has it.
    pub fn store(
        &self,
        subject: &str,
        headers: &[(&str, &str)],
        payload: &[u8],
    ) -> Result<(), NatsFailure> {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.insert(*name, *value);
        }
        self.0.run(async |connection| {
            let answer = connection.append(subject, map.clone(), payload).await?;
            answer.map(drop).map_err(|error| failure_of(&error, ""))
        })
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
}

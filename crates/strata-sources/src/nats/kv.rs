//! The requests for key-value buckets (ADR-8).
//!
//! Documents come from the `kv` of `async-nats`. The rest uses that library's
//! streams, on which its `kv` is built, for these reasons:
//!
//! | in `kv` | the problem |
//! | --- | --- |
//! | any `Store` | opening it needs the permission for `STREAM.INFO`, which agents do not have |
//! | `get`, `entry`, `create` | any replica may answer, with an outdated value |
//! | `create_key_value` | it needs the permission for `$JS.API.INFO`, which publishers do not have |
//! | `delete`, `purge` | they write a marker, which stays, and which a full bucket may refuse |
//! | `keys` | it omits deleted keys, whose markers and history still take space |
//! | `watch_with_history` | it does not tell that a bucket is empty, and leaves its consumer behind |

use std::collections::BTreeMap;

use async_nats::HeaderMap;
use async_nats::header::{NATS_EXPECTED_LAST_SUBJECT_SEQUENCE, NATS_MARKER_REASON};
use async_nats::jetstream::ErrorCode;
use async_nats::jetstream::context::KeyValueErrorKind;
use async_nats::jetstream::kv::{Operation, Store};

use super::api_error::{code_of, failure_of};
use super::connection::Connection;
use super::failure::NatsFailure;
use super::object::Delivery;

impl Connection {
    async fn bucket(&mut self, bucket: &str) -> Result<Store, NatsFailure> {
        let stream = stream_of(bucket);
        let jetstream = self.jetstream()?;
        self.wait(&stream, jetstream.get_key_value(bucket)).await?.map_err(|error| {
            if error.kind() == KeyValueErrorKind::InvalidStoreName {
                NatsFailure::BadBucket { bucket: bucket.to_owned() }
            } else if code_of(&error) == Some(ErrorCode::STREAM_NOT_FOUND) {
                NatsFailure::NoBucket { bucket: bucket.to_owned() }
            } else {
                failure_of(&error, &stream)
            }
        })
    }

    pub(super) async fn value(&mut self, bucket: &str, key: &str) -> Result<Vec<u8>, NatsFailure> {
        let store = self.bucket(bucket).await?;
        match self.ask(&store.stream_name, store.entry(checked_key(key)?)).await? {
            Some(entry) if entry.operation == Operation::Put => Ok(entry.value.into()),
            Some(_) => Err(NatsFailure::Deleted),
            None => Err(NatsFailure::NoKey),
        }
    }

    /// See [`Nats::entries`](super::Nats::entries).
    pub(super) async fn entries(
        &mut self,
        bucket: &str,
        limit: u64,
    ) -> Result<Vec<(String, Vec<u8>)>, NatsFailure> {
        let prefix = subject_of(bucket, "");
        let mut entries: BTreeMap<String, Vec<u8>> = BTreeMap::new();
        let mut bytes = 0;
        let take = |message: &async_nats::Message| {
            let key = message.subject.trim_prefix(&prefix);
            // A key that changes meanwhile arrives again.
            if let Some(outdated) = entries.remove(key) {
                bytes -= key.len() + outdated.len();
            }
            if !message.headers.as_ref().is_some_and(is_removal) {
                bytes += key.len() + message.payload.len();
                entries.insert(key.to_owned(), message.payload.to_vec());
            }
            bytes as u64 <= limit
        };
        let all = subject_of(bucket, ">");
        match self.consume(&stream_of(bucket), &all, Delivery::Latest, take).await {
            Ok(()) | Err(NatsFailure::NoObject) => Ok(entries.into_iter().collect()),
            Err(failure) => Err(failure),
        }
    }

    /// Sets a key that is absent or deleted. Returns whether it was.
    pub(super) async fn create_key(
        &mut self,
        bucket: &str,
        key: &str,
        value: &[u8],
    ) -> Result<bool, NatsFailure> {
        if self.set_key(bucket, key, value, Some(0)).await? {
            return Ok(true);
        }
        match self.last_from_leader(&stream_of(bucket), &subject_of(bucket, key)).await {
            Ok(Some(last)) if is_removal(&last.headers) => {
                self.set_key(bucket, key, value, Some(last.sequence)).await
            }
            // For a user who may only write, the server's refusal stands.
            Ok(_) | Err(NatsFailure::NoAnswer) => Ok(false),
            Err(failure) => Err(failure),
        }
    }

    /// Returns false if a revision is given, and the key has another.
    pub(super) async fn set_key(
        &mut self,
        bucket: &str,
        key: &str,
        value: &[u8],
        revision: Option<u64>,
    ) -> Result<bool, NatsFailure> {
        let subject = subject_of(bucket, key);
        // Only the prefix leads to another domain or account. Permissions, and the imports of an account, may
        // have only the plain subject. If a domain is unreachable, that could lead to a local bucket of this name.
        if let Some(prefix) = self.custom_api_prefix() {
            let is_domain = prefix.starts_with("$JS.");
            let prefixed = format!("{prefix}.{subject}");
            match self.set_subject(bucket, &prefixed, value, revision).await {
                Err(NatsFailure::NoAnswer) => {}
                Err(NatsFailure::NoJetStream) if !is_domain => {}
                result => return result,
            }
        }
        self.set_subject(bucket, &subject, value, revision).await
    }

    async fn set_subject(
        &mut self,
        bucket: &str,
        subject: &str,
        value: &[u8],
        revision: Option<u64>,
    ) -> Result<bool, NatsFailure> {
        let mut headers = HeaderMap::new();
        if let Some(revision) = revision {
            headers.insert(NATS_EXPECTED_LAST_SUBJECT_SEQUENCE, revision.to_string());
        }
        let Err(error) = self.append(subject, headers, value).await? else { return Ok(true) };
        match code_of(&error) {
            // A cluster sends the second code while another write of the key is under way.
            Some(
                ErrorCode::STREAM_WRONG_LAST_SEQUENCE
                | ErrorCode::STREAM_WRONG_LAST_SEQUENCE_CONSTANT,
            ) if revision.is_some() => Ok(false),
            _ => Err(failure_of(&error, &stream_of(bucket))),
        }
    }
}

/// Whether a message is the marker of a key that was deleted or purged, or has expired (ADR-43).
pub(super) fn is_removal(headers: &HeaderMap) -> bool {
    match headers.get("KV-Operation") {
        Some(operation) => {
            matches!(operation.as_str().parse(), Ok(Operation::Delete | Operation::Purge))
        }
        None => headers.get(NATS_MARKER_REASON).is_some(),
    }
}

pub(super) fn stream_of(bucket: &str) -> String {
    format!("KV_{bucket}")
}

pub(super) fn subject_of(bucket: &str, key: &str) -> String {
    format!("$KV.{bucket}.{key}")
}

/// A valid key has no wildcard.
pub(super) fn checked_key(key: &str) -> Result<&str, NatsFailure> {
    if is_name(key, b"-/_=.") && !key.starts_with('.') && !key.ends_with('.') {
        Ok(key)
    } else {
        Err(NatsFailure::BadKey { key: key.to_owned() })
    }
}

pub(super) fn is_bucket_name(name: &str) -> bool {
    is_name(name, b"-_")
}

fn is_name(name: &str, punctuation: &[u8]) -> bool {
    !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || punctuation.contains(&byte))
}

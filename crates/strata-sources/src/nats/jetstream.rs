//! Reads streams (ADR-1, ADR-31) and key-value buckets (ADR-8).

use std::collections::BTreeMap;

use async_nats::StatusCode;
use base64ct::{Base64, Encoding as _};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::connection::{Connection, is_subject};
use super::failure::NatsFailure;
use crate::limits::MAX_SUBJECTS;

const UNAVAILABLE: u64 = 10008;
const MESSAGE_NOT_FOUND: u64 = 10037;
const NOT_ENABLED_FOR_ACCOUNT: u64 = 10039;
pub(super) const STREAM_NOT_FOUND: u64 = 10059;
const NOT_ENABLED: u64 = 10076;

/// The header that says whether an entry of a bucket was written or removed.
const OPERATION: &str = "KV-Operation";

const SEQUENCE: &str = "Nats-Sequence";

/// The header on the tombstone that the server leaves for an expired entry (ADR-43).
const MARKER: &str = "Nats-Marker-Reason";

#[derive(Deserialize)]
struct ApiReply {
    error: Option<ApiError>,
}

#[derive(Deserialize)]
pub(super) struct ApiError {
    pub err_code: Option<u64>,
    pub description: String,
}

#[derive(Deserialize)]
pub(super) struct StreamInfo {
    config: StreamConfig,
    #[serde(default)]
    state: StreamState,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StreamConfig {
    allow_direct: bool,
    max_msgs_per_subject: i64,
    mirror: Option<Mirror>,
}

#[derive(Deserialize)]
struct Mirror {
    name: String,
    external: Option<External>,
}

#[derive(Deserialize)]
struct External {
    #[serde(default)]
    api: String,
}

#[derive(Default, Deserialize)]
struct StreamState {
    /// The number of messages on each.
    subjects: Option<BTreeMap<String, u64>>,
}

#[derive(Deserialize)]
struct MessageReply {
    message: EncodedMessage,
}

/// Both strings are in Base64.
#[derive(Default, Deserialize)]
#[serde(default)]
struct EncodedMessage {
    seq: u64,
    hdrs: String,
    data: String,
}

/// A message from a stream.
pub(super) struct StoredMessage {
    pub payload: Vec<u8>,
    /// Its position in the stream.
    pub sequence: u64,
    operation: Option<String>,
    is_marker: bool,
}

impl Connection {
    pub(super) async fn value(&mut self, bucket: &str, key: &str) -> Result<Vec<u8>, NatsFailure> {
        let bad_bucket = || NatsFailure::BadBucket { bucket: bucket.to_owned() };
        if !is_bucket_name(bucket) {
            return Err(bad_bucket());
        }
        let stream = format!("KV_{bucket}");
        let info = self.stream_info(&stream, json!({})).await?;
        let info = info.ok_or_else(|| NatsFailure::NoBucket { bucket: bucket.to_owned() })?;
        if info.config.max_msgs_per_subject < 1 {
            return Err(bad_bucket());
        }
        if !is_name(key, b"-/_=.") || key.starts_with('.') || key.ends_with('.') {
            return Err(NatsFailure::BadKey { key: key.to_owned() });
        }
        // A mirror of a bucket in another domain keeps the original's subjects.
        let origin = match &info.config.mirror {
            Some(Mirror { name, external: Some(External { api }) }) if !api.is_empty() => {
                name.strip_prefix("KV_").unwrap_or(name)
            }
            _ => bucket,
        };
        let entry = self.last_message(&stream, &info, &format!("$KV.{origin}.{key}")).await?;
        let entry = entry.ok_or(NatsFailure::NoKey)?;
        match (entry.operation.as_deref(), entry.is_marker) {
            (Some("DEL" | "PURGE"), _) | (None, true) => Err(NatsFailure::Deleted),
            _ => Ok(entry.payload),
        }
    }

    /// See [`Fetcher::latest_messages`](crate::Fetcher::latest_messages).
    pub(super) async fn latest(
        &mut self,
        stream: &str,
        filter: &str,
    ) -> Result<Vec<Vec<u8>>, NatsFailure> {
        let info = self.stream_info(stream, json!({ "subjects_filter": filter })).await?;
        let info = info.ok_or_else(|| NatsFailure::NoStream { stream: stream.to_owned() })?;
        let subjects = info.state.subjects.unwrap_or_default();
        // A page holds 100,000 subjects, so a list within the limit is complete.
        if subjects.len() > MAX_SUBJECTS {
            return Err(NatsFailure::TooManySubjects);
        }
        let mut payloads = Vec::with_capacity(subjects.len());
        for subject in subjects.keys() {
            // The message may have expired since the listing.
            if let Some(message) = self.last_from_leader(stream, subject).await?
                && !message.is_marker
            {
                payloads.push(message.payload);
            }
        }
        Ok(payloads)
    }

    pub(super) async fn stream_info(
        &mut self,
        stream: &str,
        query: Value,
    ) -> Result<Option<StreamInfo>, NatsFailure> {
        if !is_subject(stream) || stream.contains(['.', '*', '>']) {
            return Ok(None);
        }
        self.call(&format!("STREAM.INFO.{stream}"), &query, STREAM_NOT_FOUND).await
    }

    /// Uses a direct get if the stream allows it. nats.go does, so permissions are written for it.
    pub(super) async fn last_message(
        &mut self,
        stream: &str,
        info: &StreamInfo,
        subject: &str,
    ) -> Result<Option<StoredMessage>, NatsFailure> {
        if info.config.allow_direct {
            self.last_from_any(stream, subject).await
        } else {
            self.last_from_leader(stream, subject).await
        }
    }

    /// Any replica may answer a direct get (ADR-31).
    pub(super) async fn last_from_any(
        &mut self,
        stream: &str,
        subject: &str,
    ) -> Result<Option<StoredMessage>, NatsFailure> {
        let reply = self.request(&format!("DIRECT.GET.{stream}.{subject}"), String::new()).await?;
        match reply.status {
            None => {}
            Some(StatusCode::NOT_FOUND) => return Ok(None),
            Some(status) => return Err(NatsFailure::Server(format!("unexpected status {status}"))),
        }
        let headers = reply.headers.unwrap_or_default();
        Ok(Some(StoredMessage {
            payload: reply.payload.into(),
            sequence: headers.get(SEQUENCE).and_then(|it| it.as_str().parse().ok()).unwrap_or(0),
            operation: headers.get(OPERATION).map(ToString::to_string),
            is_marker: headers.get(MARKER).is_some(),
        }))
    }

    pub(super) async fn last_from_leader(
        &mut self,
        stream: &str,
        subject: &str,
    ) -> Result<Option<StoredMessage>, NatsFailure> {
        let query = json!({ "last_by_subj": subject });
        let reply =
            self.call(&format!("STREAM.MSG.GET.{stream}"), &query, MESSAGE_NOT_FOUND).await?;
        let Some(MessageReply { message }) = reply else { return Ok(None) };
        let decode = |text: &str| Base64::decode_vec(text).map_err(|_| invalid_reply());
        // A version line, and then `Name: value` lines (ADR-4).
        let headers = decode(&message.hdrs)?;
        let headers = String::from_utf8_lossy(&headers);
        let header = |name: &str| {
            headers
                .lines()
                .find_map(|line| Some(line.strip_prefix(name)?.strip_prefix(':')?.trim()))
        };
        Ok(Some(StoredMessage {
            payload: decode(&message.data)?,
            sequence: message.seq,
            operation: header(OPERATION).map(str::to_owned),
            is_marker: header(MARKER).is_some(),
        }))
    }

    /// Makes an API request (ADR-1). Returns `None` for the error code `not_found` (ADR-7).
    pub(super) async fn call<T: DeserializeOwned>(
        &mut self,
        endpoint: &str,
        query: &Value,
        not_found: u64,
    ) -> Result<Option<T>, NatsFailure> {
        let reply = self.request(endpoint, query.to_string()).await?;
        let Some(error) = parse::<ApiReply>(&reply.payload)?.error else {
            return parse(&reply.payload).map(Some);
        };
        match error.err_code {
            Some(code) if code == not_found => Ok(None),
            Some(STREAM_NOT_FOUND) => {
                let stream = endpoint.rsplit('.').next().unwrap_or_default().to_owned();
                Err(NatsFailure::NoStream { stream })
            }
            Some(UNAVAILABLE) => Err(NatsFailure::Unavailable),
            Some(NOT_ENABLED | NOT_ENABLED_FOR_ACCOUNT) => Err(NatsFailure::NoJetStream),
            _ => Err(NatsFailure::Server(error.description)),
        }
    }
}

pub(super) fn parse<T: DeserializeOwned>(json: &[u8]) -> Result<T, NatsFailure> {
    serde_json::from_slice(json).map_err(|_| invalid_reply())
}

pub(super) fn invalid_reply() -> NatsFailure {
    NatsFailure::Server("invalid JetStream reply".to_owned())
}

pub(super) fn is_bucket_name(name: &str) -> bool {
    is_name(name, b"-_")
}

fn is_name(name: &str, punctuation: &[u8]) -> bool {
    !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || punctuation.contains(&byte))
}

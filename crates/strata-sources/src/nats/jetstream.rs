//! Reads streams (ADR-1, ADR-31) and key-value buckets (ADR-8).

use base64ct::{Base64, Encoding as _};
use serde_json::{Value, json};

use super::connection::Connection;
use super::failure::NatsFailure;
use super::wire::{Message, is_subject};
use crate::limits::MAX_SUBJECTS;

const STATUS_NOT_FOUND: u16 = 404;
const STATUS_NO_RESPONDERS: u16 = 503;

const MESSAGE_NOT_FOUND: u64 = 10037;
const NOT_ENABLED_FOR_ACCOUNT: u64 = 10039;
pub(super) const STREAM_NOT_FOUND: u64 = 10059;
const NOT_ENABLED: u64 = 10076;

/// The header on the tombstone that the server leaves for a removed entry (ADR-43).
const MARKER: &str = "Nats-Marker-Reason";

impl Connection {
    pub(super) fn value(&mut self, bucket: &str, key: &str) -> Result<Vec<u8>, NatsFailure> {
        let bad_bucket = || NatsFailure::BadBucket { bucket: bucket.to_owned() };
        if !is_bucket_name(bucket) {
            return Err(bad_bucket());
        }
        let stream = format!("KV_{bucket}");
        let config = self
            .stream_config(&stream)?
            .ok_or_else(|| NatsFailure::NoBucket { bucket: bucket.to_owned() })?;
        if config["max_msgs_per_subject"].as_i64().is_none_or(|history| history < 1) {
            return Err(bad_bucket());
        }
        if !is_name(key, b"-/_=.") || key.starts_with('.') || key.ends_with('.') {
            return Err(NatsFailure::BadKey { key: key.to_owned() });
        }
        // A mirror of a bucket in another domain keeps the original's subjects.
        let mirror = &config["mirror"];
        let origin = match (mirror["name"].as_str(), mirror["external"]["api"].as_str()) {
            (Some(name), Some(api)) if !api.is_empty() => name.strip_prefix("KV_").unwrap_or(name),
            _ => bucket,
        };
        let entry = self.last_message(&stream, &config, &format!("$KV.{origin}.{key}"))?;
        let entry = entry.ok_or(NatsFailure::NoKey)?;
        match (entry.header("KV-Operation"), entry.header(MARKER)) {
            (Some("DEL" | "PURGE"), _) | (None, Some(_)) => Err(NatsFailure::Deleted),
            _ => Ok(entry.payload),
        }
    }

    /// See [`Fetcher::latest_messages`](crate::Fetcher::latest_messages).
    pub(super) fn latest(
        &mut self,
        stream: &str,
        filter: &str,
    ) -> Result<Vec<Vec<u8>>, NatsFailure> {
        let info = self.stream_info(stream, &json!({ "subjects_filter": filter }))?;
        let info = info.ok_or_else(|| NatsFailure::NoStream { stream: stream.to_owned() })?;
        let counts = info["state"]["subjects"].as_object();
        let mut subjects: Vec<&String> =
            counts.into_iter().flat_map(serde_json::Map::keys).collect();
        // A page holds 100,000 subjects, so a list within the limit is complete.
        if subjects.len() > MAX_SUBJECTS {
            return Err(NatsFailure::TooManySubjects);
        }
        subjects.sort_unstable();
        let mut payloads = Vec::with_capacity(subjects.len());
        for subject in subjects {
            // The message may have expired since the listing.
            if let Some(message) = self.last_from_leader(stream, subject)?
                && message.header(MARKER).is_none()
            {
                payloads.push(message.payload);
            }
        }
        Ok(payloads)
    }

    pub(super) fn stream_config(&mut self, stream: &str) -> Result<Option<Value>, NatsFailure> {
        Ok(self.stream_info(stream, &json!({}))?.map(|info| info["config"].clone()))
    }

    fn stream_info(&mut self, stream: &str, query: &Value) -> Result<Option<Value>, NatsFailure> {
        if !is_subject(stream) || stream.contains(['.', '*', '>']) {
            return Ok(None);
        }
        parse_reply(
            &self.request(&format!("STREAM.INFO.{stream}"), &query.to_string())?,
            STREAM_NOT_FOUND,
        )
    }

    /// Uses a direct get if the stream allows it. The official clients do, so permissions are written for it.
    pub(super) fn last_message(
        &mut self,
        stream: &str,
        config: &Value,
        subject: &str,
    ) -> Result<Option<Message>, NatsFailure> {
        if config["allow_direct"] != true {
            return self.last_from_leader(stream, subject);
        }
        let message = self.request(&format!("DIRECT.GET.{stream}.{subject}"), "")?;
        match message.status() {
            None => Ok(Some(message)),
            Some(STATUS_NOT_FOUND) => Ok(None),
            Some(status) => Err(unexpected_status(status)),
        }
    }

    fn last_from_leader(
        &mut self,
        stream: &str,
        subject: &str,
    ) -> Result<Option<Message>, NatsFailure> {
        let query = json!({ "last_by_subj": subject }).to_string();
        let reply = self.request(&format!("STREAM.MSG.GET.{stream}"), &query)?;
        let Some(reply) = parse_reply(&reply, MESSAGE_NOT_FOUND)? else { return Ok(None) };
        let stored = reply.get("message").ok_or_else(invalid_reply)?;
        let field = |name: &str| {
            Base64::decode_vec(stored[name].as_str().unwrap_or_default())
                .map_err(|_| invalid_reply())
        };
        let headers = String::from_utf8_lossy(&field("hdrs")?).into_owned();
        Ok(Some(Message { headers, payload: field("data")?, ..Message::default() }))
    }
}

/// Parses an API reply (ADR-1). Returns `None` for the error code `not_found` (ADR-7).
pub(super) fn parse_reply(reply: &Message, not_found: u64) -> Result<Option<Value>, NatsFailure> {
    if reply.status() == Some(STATUS_NO_RESPONDERS) {
        return Err(NatsFailure::NoJetStream);
    }
    let reply: Value = serde_json::from_slice(&reply.payload).map_err(|_| invalid_reply())?;
    let Some(error) = reply.get("error") else { return Ok(Some(reply)) };
    match (error["err_code"].as_u64(), error["description"].as_str()) {
        (Some(code), _) if code == not_found => Ok(None),
        (Some(NOT_ENABLED | NOT_ENABLED_FOR_ACCOUNT), _) => Err(NatsFailure::NoJetStream),
        (_, Some(description)) => Err(NatsFailure::Server(description.to_owned())),
        (_, None) => Err(invalid_reply()),
    }
}

pub(super) fn invalid_reply() -> NatsFailure {
    NatsFailure::Server("invalid JetStream reply".to_owned())
}

fn unexpected_status(status: u16) -> NatsFailure {
    NatsFailure::Server(format!("unexpected status {status}"))
}

pub(super) fn is_bucket_name(name: &str) -> bool {
    is_name(name, b"-_")
}

fn is_name(name: &str, punctuation: &[u8]) -> bool {
    !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || punctuation.contains(&byte))
}

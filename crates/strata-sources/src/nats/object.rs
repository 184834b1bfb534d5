//! Reads object stores (ADR-20), where an object is one metadata message and a series of chunks.

use base64ct::{Base64Url, Base64UrlUnpadded, Encoding as _};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::connection::Connection;
use super::failure::NatsFailure;
use super::jetstream::{invalid_reply, is_bucket_name, parse_reply, unexpected_status};
use crate::limits::MAX_REDIRECTS;

/// Marks a heartbeat or a flow control request.
const STATUS_CONTROL: u16 = 100;

const HEARTBEAT_NANOS: u64 = 5_000_000_000;

impl Connection {
    /// Reads an object, following links. Stops as soon as it exceeds `limit` bytes.
    pub(super) fn object(
        &mut self,
        bucket: &str,
        name: &str,
        limit: u64,
    ) -> Result<Vec<u8>, NatsFailure> {
        let (mut bucket, mut name) = (bucket.to_owned(), name.to_owned());
        for _ in 0..=MAX_REDIRECTS {
            let metadata = self.metadata(&bucket, &name)?;
            let link = &metadata["options"]["link"];
            (bucket, name) = match (link["bucket"].as_str(), link["name"].as_str()) {
                (None, _) => return self.download(&bucket, &metadata, limit),
                (Some(bucket), Some(name)) => (bucket.to_owned(), name.to_owned()),
                (Some(_), None) => {
                    return Err(NatsFailure::Server("the object is a link to a bucket".to_owned()));
                }
            };
        }
        Err(NatsFailure::Server("too many levels of object links".to_owned()))
    }

    fn metadata(&mut self, bucket: &str, name: &str) -> Result<Value, NatsFailure> {
        let stream = format!("OBJ_{bucket}");
        let config = if is_bucket_name(bucket) { self.stream_config(&stream)? } else { None };
        let config =
            config.ok_or_else(|| NatsFailure::NoObjectBucket { bucket: bucket.to_owned() })?;
        let subject = format!("$O.{bucket}.M.{}", Base64Url::encode_string(name.as_bytes()));
        let message =
            self.last_message(&stream, &config, &subject)?.ok_or(NatsFailure::NoObject)?;
        let metadata: Value =
            serde_json::from_slice(&message.payload).map_err(|_| invalid_reply())?;
        if metadata["deleted"] == true { Err(NatsFailure::NoObject) } else { Ok(metadata) }
    }

    fn download(
        &mut self,
        bucket: &str,
        metadata: &Value,
        limit: u64,
    ) -> Result<Vec<u8>, NatsFailure> {
        let (id, size) =
            metadata["nuid"].as_str().zip(metadata["size"].as_u64()).ok_or_else(invalid_reply)?;
        let content = self.chunks(bucket, id, size.min(limit.saturating_add(1)))?;
        if content.len() as u64 > limit {
            return Ok(content);
        }
        let actual =
            format!("SHA-256={}", Base64UrlUnpadded::encode_string(&Sha256::digest(&content)));
        if metadata["digest"].as_str().is_some_and(|digest| digest.trim_end_matches('=') != actual)
        {
            return Err(NatsFailure::Server("the object does not match its digest".to_owned()));
        }
        Ok(content)
    }

    /// Reads at least `size` bytes through an ephemeral push consumer, which the server removes afterwards.
    fn chunks(&mut self, bucket: &str, id: &str, size: u64) -> Result<Vec<u8>, NatsFailure> {
        let inbox = self.new_inbox()?;
        let subscription = self.subscribe(&inbox)?;
        let consumer = json!({
            "stream_name": format!("OBJ_{bucket}"),
            "config": {
                "filter_subject": format!("$O.{bucket}.C.{id}"),
                "deliver_subject": inbox,
                "deliver_policy": "all",
                "ack_policy": "none",
                "flow_control": true,
                "idle_heartbeat": HEARTBEAT_NANOS,
                "mem_storage": true,
                "num_replicas": 1,
            },
        });
        // Chunks can arrive before the reply, so one loop handles both.
        let reply_to =
            self.start_request(&format!("CONSUMER.CREATE.OBJ_{bucket}"), &consumer.to_string())?;
        let mut content = Vec::new();
        while (content.len() as u64) < size {
            let message = self.next_message()?;
            if message.subject == reply_to {
                parse_reply(&message)?.ok_or(NatsFailure::NoObject)?;
            }
            if message.subscription != subscription {
                continue;
            }
            match message.status() {
                None => content.extend_from_slice(&message.payload),
                Some(STATUS_CONTROL) => {
                    let stalled = message.header("Nats-Consumer-Stalled");
                    if let Some(subject) = message.reply_to.as_deref().or(stalled) {
                        self.acknowledge(subject)?;
                    }
                }
                Some(status) => return Err(unexpected_status(status)),
            }
        }
        self.unsubscribe(&subscription)?;
        Ok(content)
    }
}

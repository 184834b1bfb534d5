//! Reads object stores (ADR-20), where an object is one metadata message and a series of chunks.

use std::time::Duration;

use base64ct::{Base64Url, Base64UrlUnpadded, Encoding as _};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::connection::{Connection, interrupted};
use super::failure::NatsFailure;
use super::jetstream::{STREAM_NOT_FOUND, invalid_reply, is_bucket_name, parse_reply};
use super::wire::Message;
use crate::limits::MAX_REDIRECTS;

/// Marks a heartbeat or a flow control request (ADR-9).
const STATUS_CONTROL: u16 = 100;

const HEARTBEAT_NANOS: u64 = 5_000_000_000;

/// After two missed heartbeats the consumer is gone, probably with the cluster member that ran it.
const MAX_SILENCE: Duration = Duration::from_nanos(2 * HEARTBEAT_NANOS);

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
            (metadata["nuid"].as_str().ok_or_else(invalid_reply)?, metadata["size"].as_u64());
        let content = if size == Some(0) { Vec::new() } else { self.chunks(bucket, id, limit)? };
        if content.len() as u64 > limit {
            return Ok(content);
        }
        if size.is_some_and(|size| size > content.len() as u64) {
            return Err(NatsFailure::Server("the object is missing chunks".to_owned()));
        }
        let actual =
            format!("SHA-256={}", Base64UrlUnpadded::encode_string(&Sha256::digest(&content)));
        if metadata["digest"].as_str().is_some_and(|digest| digest.trim_end_matches('=') != actual)
        {
            return Err(NatsFailure::Server("the object does not match its digest".to_owned()));
        }
        Ok(content)
    }

    /// Reads the chunks through an ordered consumer (ADR-17), which the server removes afterwards.
    fn chunks(&mut self, bucket: &str, id: &str, limit: u64) -> Result<Vec<u8>, NatsFailure> {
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
        let (mut content, mut received, mut done) = (Vec::new(), 0, false);
        while !done && content.len() as u64 <= limit {
            let message = self.next_message(MAX_SILENCE)?;
            if message.subject == reply_to {
                parse_reply(&message, STREAM_NOT_FOUND)?.ok_or(NatsFailure::NoObject)?;
            }
            if message.subscription != subscription {
                continue;
            }
            let stalled = message.header("Nats-Consumer-Stalled");
            let (sent, pending) = match (message.status(), message.reply_to.as_deref().or(stalled))
            {
                (None, _) => {
                    content.extend_from_slice(&message.payload);
                    received += 1;
                    progress(&message).ok_or_else(invalid_reply)?
                }
                (Some(STATUS_CONTROL), Some(subject)) => {
                    self.acknowledge(subject)?;
                    continue;
                }
                // A consumer that is idle but not stalled has nothing left to send.
                (Some(STATUS_CONTROL), None) => {
                    let sent =
                        message.header("Nats-Last-Consumer").and_then(|sent| sent.parse().ok());
                    (sent.ok_or_else(invalid_reply)?, 0)
                }
                (Some(_), _) => return Err(interrupted()),
            };
            // Chunks get lost when a link between two servers breaks.
            if sent != received {
                return Err(interrupted());
            }
            done = pending == 0;
        }
        self.unsubscribe(&subscription)?;
        Ok(content)
    }
}

/// Returns the numbers of sent and pending chunks from either form of the `$JS.ACK` subject (ADR-15).
fn progress(chunk: &Message) -> Option<(u64, u64)> {
    let tokens: Vec<&str> = chunk.reply_to.as_ref()?.split('.').collect();
    let start = if tokens.len() == 9 { 6 } else { 8 };
    let [sent, _timestamp, pending] = tokens.get(start..)?.first_chunk()?;
    sent.parse().ok().zip(pending.parse().ok())
}

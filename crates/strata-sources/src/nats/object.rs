//! Reads object stores (ADR-20), where an object is one metadata message and a series of chunks.

use std::time::Duration;

use async_nats::jetstream::ErrorCode;
use async_nats::jetstream::response::Response;
use async_nats::{Message, StatusCode, Subscriber};
use base64ct::{Base64Url, Base64UrlUnpadded, Encoding as _};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::api_error::{failure_of, invalid_reply, unexpected};
use super::connection::{Connection, MAX_SILENCE, interrupted};
use super::failure::NatsFailure;
use super::kv::is_bucket_name;
use crate::limits::MAX_REDIRECTS;

/// After two missed heartbeats the consumer is gone, probably with the cluster member that ran it.
const HEARTBEAT_NANOS: u64 = MAX_SILENCE.as_nanos() as u64 / 2;

/// The time to wait for the server to delete a consumer.
const DELETE_TIME: Duration = Duration::from_secs(2);

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    /// Names the subject of the chunks.
    nuid: String,
    size: Option<u64>,
    digest: Option<String>,
    deleted: bool,
    options: Option<MetadataOptions>,
}

#[derive(Deserialize)]
struct MetadataOptions {
    link: Option<Link>,
}

#[derive(Deserialize)]
struct Link {
    bucket: String,
    name: Option<String>,
}

#[derive(Deserialize)]
struct Consumer {
    name: String,
    /// The messages that it has yet to send, and those that it has sent.
    num_pending: Option<u64>,
    delivered: Option<Delivered>,
}

#[derive(Deserialize)]
struct Delivered {
    consumer_seq: u64,
}

/// What a consumer sends.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Delivery {
    All,
    /// The last message on each subject.
    Latest,
    /// The same, without payloads.
    Subjects,
}

impl Connection {
    /// Reads an object, following links. Stops as soon as it exceeds `limit` bytes.
    pub(super) async fn object(
        &mut self,
        bucket: &str,
        name: &str,
        limit: u64,
    ) -> Result<Vec<u8>, NatsFailure> {
        let (bucket, metadata) = self.follow(bucket, name).await?;
        self.download(&bucket, &metadata, limit).await
    }

    /// Each upload has a new id.
    pub(super) async fn object_version(
        &mut self,
        bucket: &str,
        name: &str,
    ) -> Result<String, NatsFailure> {
        Ok(self.follow(bucket, name).await?.1.nuid)
    }

    /// Returns the bucket and the metadata at the end of an object's links.
    async fn follow(
        &mut self,
        bucket: &str,
        name: &str,
    ) -> Result<(String, Metadata), NatsFailure> {
        let mut bucket = bucket.to_owned();
        let mut name = name.to_owned();
        for _ in 0..=MAX_REDIRECTS {
            let mut metadata = self.metadata(&bucket, &name).await?;
            let Some(link) = metadata.options.take().and_then(|options| options.link) else {
                return Ok((bucket, metadata));
            };
            bucket = link.bucket;
            name = link.name.ok_or_else(|| refusal("the object is a link to a bucket"))?;
        }
        Err(refusal("too many levels of object links"))
    }

    async fn metadata(&mut self, bucket: &str, name: &str) -> Result<Metadata, NatsFailure> {
        let no_bucket = || NatsFailure::NoObjectBucket { bucket: bucket.to_owned() };
        if !is_bucket_name(bucket) {
            return Err(no_bucket());
        }
        let stream = format!("OBJ_{bucket}");
        let info = self.call(&format!("STREAM.INFO.{stream}"), &json!({})).await?;
        let info: Value = info.ok_or_else(no_bucket)?;
        let subject = format!("$O.{bucket}.M.{}", Base64Url::encode_string(name.as_bytes()));
        // nats.go uses a direct get if the stream allows it, so permissions are written for that.
        let payload = if info["config"]["allow_direct"] == true {
            let reply =
                self.request(&format!("DIRECT.GET.{stream}.{subject}"), String::new()).await?;
            match reply.status {
                None => reply.payload,
                Some(StatusCode::NOT_FOUND) => return Err(NatsFailure::NoObject),
                Some(status) => return Err(unexpected(status)),
            }
        } else {
            self.last_from_leader(&stream, &subject).await?.ok_or(NatsFailure::NoObject)?.payload
        };
        let metadata: Metadata = parse(&payload)?;
        if metadata.deleted { Err(NatsFailure::NoObject) } else { Ok(metadata) }
    }

    async fn download(
        &mut self,
        bucket: &str,
        metadata: &Metadata,
        limit: u64,
    ) -> Result<Vec<u8>, NatsFailure> {
        let content = match metadata.size {
            Some(0) => Vec::new(),
            _ if metadata.nuid.is_empty() => return Err(invalid_reply()),
            _ => self.chunks(bucket, &metadata.nuid, limit).await?,
        };
        if content.len() as u64 > limit {
            return Ok(content);
        }
        if metadata.size.is_some_and(|size| size > content.len() as u64) {
            return Err(refusal("the object is missing chunks"));
        }
        let actual =
            format!("SHA-256={}", Base64UrlUnpadded::encode_string(&Sha256::digest(&content)));
        if metadata.digest.as_ref().is_some_and(|digest| digest.trim_end_matches('=') != actual) {
            return Err(refusal("the object does not match its digest"));
        }
        Ok(content)
    }

    async fn chunks(&mut self, bucket: &str, id: &str, limit: u64) -> Result<Vec<u8>, NatsFailure> {
        let mut content = Vec::new();
        let take = |chunk: &Message| {
            content.extend_from_slice(&chunk.payload);
            content.len() as u64 <= limit
        };
        let subject = format!("$O.{bucket}.C.{id}");
        self.consume(&format!("OBJ_{bucket}"), &subject, Delivery::All, take).await?;
        Ok(content)
    }

    /// Reads the messages on some subjects through an ordered consumer (ADR-17), while `take` returns true.
    pub(super) async fn consume(
        &mut self,
        stream: &str,
        filter: &str,
        delivery: Delivery,
        take: impl FnMut(&Message) -> bool,
    ) -> Result<(), NatsFailure> {
        let (inbox, mut messages) = self.inbox().await?;
        let consumer = self.create_consumer(stream, filter, delivery, &inbox).await?;
        let sent = consumer.delivered.map(|it| it.consumer_seq);
        let is_empty = consumer.num_pending == Some(0) && sent == Some(0);
        let result = if is_empty { Ok(()) } else { self.receive(&mut messages, take).await };
        drop(messages);
        // An account may limit its consumers. If this one cannot be deleted, it expires in seconds.
        let endpoint = format!("CONSUMER.DELETE.{stream}.{}", consumer.name);
        let _ = tokio::time::timeout(DELETE_TIME, self.request(&endpoint, String::new())).await;
        result
    }

    /// Permissions for nats.go allow the endpoint with a name and a filter. The short one serves
    /// users who have only that, and servers before 2.9.
    async fn create_consumer(
        &mut self,
        stream: &str,
        filter: &str,
        delivery: Delivery,
        inbox: &str,
    ) -> Result<Consumer, NatsFailure> {
        let mut query = json!({
            "stream_name": stream,
            "config": {
                "filter_subject": filter,
                "deliver_subject": inbox,
                "deliver_policy": if delivery == Delivery::All { "all" } else { "last_per_subject" },
                "headers_only": delivery == Delivery::Subjects,
                "ack_policy": "none",
                "flow_control": true,
                "idle_heartbeat": HEARTBEAT_NANOS,
                "mem_storage": true,
                "num_replicas": 1,
            },
        });
        let short = format!("CONSUMER.CREATE.{stream}");
        let unnamed = query.clone();
        let name = self.unique_name();
        let long = format!("{short}.{name}.{filter}");
        query["config"]["name"] = name.into();
        let created = match self.call(&long, &query).await {
            Err(NatsFailure::NoAnswer | NatsFailure::NoJetStream) => {
                self.call(&short, &unnamed).await
            }
            result => result,
        };
        created?.ok_or(NatsFailure::NoObject)
    }

    /// Makes an API request (ADR-1). Returns `None` if the stream does not exist.
    async fn call<T: DeserializeOwned>(
        &mut self,
        endpoint: &str,
        query: &Value,
    ) -> Result<Option<T>, NatsFailure> {
        match parse(&self.request(endpoint, query.to_string()).await?.payload)? {
            Response::Ok(reply) => Ok(Some(reply)),
            Response::Err { error } if error.error_code() == ErrorCode::STREAM_NOT_FOUND => {
                Ok(None)
            }
            Response::Err { error } => Err(failure_of(&error, "")),
        }
    }

    async fn receive(
        &mut self,
        messages: &mut Subscriber,
        mut take: impl FnMut(&Message) -> bool,
    ) -> Result<(), NatsFailure> {
        let mut wants_more = true;
        let mut received = 0;
        // The permission for flow control matters only once the consumer has stalled. Until then, the
        // rest of the object may fit in its window.
        let mut stalled_on: Option<String> = None;
        while wants_more {
            let message = self.next_message(messages, stalled_on.as_deref()).await?;
            let (sent, pending) = match message.status {
                None => {
                    wants_more = take(&message);
                    received += 1;
                    progress(&message).ok_or_else(invalid_reply)?
                }
                // The status of a heartbeat, and of a flow control request (ADR-9).
                Some(StatusCode::IDLE_HEARTBEAT) => {
                    stalled_on = header(&message, "Nats-Consumer-Stalled").map(str::to_owned);
                    if let Some(subject) = message.reply.as_deref().or(stalled_on.as_deref()) {
                        self.acknowledge(subject).await?;
                        continue;
                    }
                    // A consumer that is idle but not stalled has nothing left to send.
                    let sent =
                        header(&message, "Nats-Last-Consumer").and_then(|it| it.parse().ok());
                    (sent.ok_or_else(invalid_reply)?, 0)
                }
                Some(_) => return Err(interrupted()),
            };
            // Chunks get lost when a link between two servers breaks.
            if sent != received {
                return Err(interrupted());
            }
            if pending == 0 {
                break;
            }
        }
        Ok(())
    }
}

fn parse<T: DeserializeOwned>(json: &[u8]) -> Result<T, NatsFailure> {
    serde_json::from_slice(json).map_err(|_| invalid_reply())
}

fn refusal(reason: &str) -> NatsFailure {
    NatsFailure::Server(reason.to_owned())
}

fn header<'m>(message: &'m Message, name: &str) -> Option<&'m str> {
    Some(message.headers.as_ref()?.get(name)?.as_str())
}

/// Returns the numbers of sent and pending chunks from either form of the `$JS.ACK` subject (ADR-15).
fn progress(chunk: &Message) -> Option<(u64, u64)> {
    let tokens: Vec<&str> = chunk.reply.as_ref()?.split('.').collect();
    let start = if tokens.len() == 9 { 6 } else { 8 };
    let [sent, _timestamp, pending] = tokens.get(start..)?.first_chunk()?;
    sent.parse().ok().zip(pending.parse().ok())
}

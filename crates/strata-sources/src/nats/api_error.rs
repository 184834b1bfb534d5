//! Turns the errors of `JetStream` (ADR-7) and of its client into a [`NatsFailure`].

use std::error::Error;

use async_nats::StatusCode;
use async_nats::jetstream::context::{
    AccountErrorKind, CreateStreamErrorKind, GetStreamErrorKind, PublishErrorKind, RequestErrorKind,
};
use async_nats::jetstream::stream::{DirectGetErrorKind, PurgeErrorKind, RawMessageErrorKind};
use async_nats::jetstream::{Error as ApiError, ErrorCode};

use super::connection::broken;
use super::failure::NatsFailure;
use crate::net;

type AnyError = dyn Error + 'static;

/// Explains why a request about a stream failed. `stream` is empty if the caller does not know it.
pub(super) fn failure_of(error: &AnyError, stream: &str) -> NatsFailure {
    if let Some(refusal) = refusal_in(error) {
        return refused(&refusal, stream);
    }
    if has_no_responders(error) {
        return NatsFailure::NoJetStream;
    }
    if kind(error) == Some(PublishErrorKind::MaxPayloadExceeded) {
        return NatsFailure::TooLarge;
    }
    if let Some(DirectGetErrorKind::ErrorResponse(status, _)) = kind(error) {
        return unexpected(status);
    }
    if net::find::<serde_json::Error>(error).is_some() { invalid_reply() } else { broken(error) }
}

/// Returns the code with which the server refused a request.
pub(super) fn code_of(error: &AnyError) -> Option<ErrorCode> {
    refusal_in(error).map(|refusal| refusal.error_code())
}

/// Some codes have several causes, which only the server's description tells apart.
pub(super) fn mentions(error: &AnyError, cause: &str) -> bool {
    refusal_in(error).is_some_and(|refusal| refusal.to_string().contains(cause))
}

pub(super) fn invalid_reply() -> NatsFailure {
    NatsFailure::Server("invalid JetStream reply".to_owned())
}

pub(super) fn unexpected(status: StatusCode) -> NatsFailure {
    NatsFailure::Server(format!("unexpected status {status}"))
}

fn refused(refusal: &ApiError, stream: &str) -> NatsFailure {
    let is_full = mentions(refusal, "maximum bytes exceeded")
        || mentions(refusal, "maximum messages exceeded");
    if is_full && let Some(bucket) = stream.strip_prefix("KV_") {
        return NatsFailure::BucketFull { bucket: bucket.to_owned() };
    }
    match refusal.error_code() {
        ErrorCode::STREAM_NOT_FOUND => NatsFailure::NoStream { stream: stream.to_owned() },
        ErrorCode::CLUSTER_NOT_AVAILABLE => NatsFailure::Unavailable,
        ErrorCode::JETSTREAM_NOT_ENABLED | ErrorCode::JETSTREAM_NOT_ENABLED_FOR_ACCOUNT => {
            NatsFailure::NoJetStream
        }
        ErrorCode::STREAM_MESSAGE_EXCEEDS_MAXIMUM => NatsFailure::TooLarge,
        ErrorCode::ACCOUNT_RESOURCES_EXCEEDED
        | ErrorCode::STORAGE_RESOURCES_EXCEEDED
        | ErrorCode::INSUFFICIENT_RESOURCES => NatsFailure::StorageFull,
        _ => NatsFailure::Server(net::root_cause(refusal)),
    }
}

/// Each call of the client wraps the server's error in a type of its own.
fn refusal_in(error: &AnyError) -> Option<ApiError> {
    if let Some(GetStreamErrorKind::JetStream(refusal)) = kind(error) {
        Some(refusal)
    } else if let Some(CreateStreamErrorKind::JetStream(refusal)) = kind(error) {
        Some(refusal)
    } else if let Some(RawMessageErrorKind::JetStream(refusal)) = kind(error) {
        Some(refusal)
    } else if let Some(PurgeErrorKind::JetStream(refusal)) = kind(error) {
        Some(refusal)
    } else if let Some(AccountErrorKind::JetStream(refusal)) = kind(error) {
        Some(refusal)
    } else {
        net::find(error).cloned()
    }
}

fn has_no_responders(error: &AnyError) -> bool {
    kind(error) == Some(async_nats::RequestErrorKind::NoResponders)
        || kind(error) == Some(RequestErrorKind::NoResponders)
        || kind(error) == Some(PublishErrorKind::StreamNotFound)
        || kind(error) == Some(CreateStreamErrorKind::JetStreamUnavailable)
        || matches!(
            kind(error),
            Some(DirectGetErrorKind::ErrorResponse(StatusCode::NO_RESPONDERS, _))
        )
}

fn kind<Kind>(error: &AnyError) -> Option<Kind>
where
    Kind: Clone + std::fmt::Debug + std::fmt::Display + PartialEq + 'static,
{
    net::find(error).map(async_nats::error::Error::<Kind>::kind)
}

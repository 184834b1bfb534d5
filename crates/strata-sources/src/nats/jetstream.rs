//! The requests for streams (ADR-1, ADR-31).

use std::collections::BTreeSet;

use async_nats::HeaderMap;
use async_nats::header::NATS_MARKER_REASON;
use async_nats::jetstream::context::PublishError;
use async_nats::jetstream::message::StreamMessage;
use async_nats::jetstream::publish::PublishAck;
use async_nats::jetstream::stream::{Config, DirectGetErrorKind, RawMessageErrorKind, Stream};
use futures_util::TryStreamExt as _;

use super::api_error::failure_of;
use super::connection::{Connection, checked, is_subject};
use super::failure::NatsFailure;
use super::object::Delivery;
use crate::limits::MAX_SUBJECTS;

impl Connection {
    /// See [`Fetcher::latest_messages`](crate::Fetcher::latest_messages).
    pub(super) async fn latest(
        &mut self,
        stream: &str,
        filter: &str,
    ) -> Result<Vec<Vec<u8>>, NatsFailure> {
        let subjects = self.subjects(stream, filter, MAX_SUBJECTS).await?;
        if subjects.len() > MAX_SUBJECTS {
            return Err(NatsFailure::TooManySubjects);
        }
        let mut payloads = Vec::with_capacity(subjects.len());
        for subject in &subjects {
            // The message may have expired since the listing, and have left a marker (ADR-43).
            if let Some(message) = self.last_from_leader(stream, subject).await?
                && message.headers.get(NATS_MARKER_REASON).is_none()
            {
                payloads.push(message.payload.into());
            }
        }
        Ok(payloads)
    }

    pub(super) async fn settings(&mut self, stream: &str) -> Result<Config, NatsFailure> {
        let handle = self.stream(stream).await?;
        Ok(self.ask(stream, handle.get_info()).await?.config)
    }

    /// Returns the subjects that have messages, in order. Stops once it has more than `limit`.
    async fn subjects(
        &mut self,
        stream: &str,
        filter: &str,
        limit: usize,
    ) -> Result<Vec<String>, NatsFailure> {
        let handle = self.stream(stream).await?;
        let mut listing = self.ask(stream, handle.info_with_subjects(filter)).await?;
        // A subject that is added between two pages shifts another onto both.
        let mut subjects = BTreeSet::new();
        while subjects.len() <= limit
            && let Some((subject, _)) = self.ask(stream, listing.try_next()).await?
        {
            subjects.insert(subject);
        }
        Ok(subjects.into_iter().collect())
    }

    /// Like [`Self::subjects`], for a list that may not fit a message.
    ///
    /// The leader sends up to 100,000 subjects at once, but a leaf node drops its link for a message above
    /// `max_payload`. So in another domain, a long list comes from a consumer, whose replica may lag behind.
    pub(super) async fn many_subjects(
        &mut self,
        stream: &str,
        filter: &str,
        limit: usize,
    ) -> Result<Vec<String>, NatsFailure> {
        if self.custom_api_prefix().is_some() {
            let mut subjects = BTreeSet::new();
            let mut bytes = 0;
            let take = |message: &async_nats::Message| {
                bytes += message.subject.len();
                subjects.insert(message.subject.to_string());
                subjects.len() <= limit
            };
            match self.consume(stream, filter, Delivery::Subjects, take).await {
                Ok(()) if bytes > self.max_payload() / 2 => {
                    return Ok(subjects.into_iter().collect());
                }
                Err(failure @ NatsFailure::Connection(_)) => return Err(failure),
                // The list is short, or this user cannot have a consumer.
                _ => {}
            }
        }
        self.subjects(stream, filter, limit).await
    }

    /// Any replica may answer a direct get (ADR-31).
    pub(super) async fn last_from_any(
        &mut self,
        stream: &str,
        subject: &str,
    ) -> Result<Option<StreamMessage>, NatsFailure> {
        let handle = self.stream(stream).await?;
        match self.wait(stream, handle.direct_get_last_for_subject(checked(subject)?)).await? {
            Ok(message) => Ok(Some(message)),
            Err(error) if error.kind() == DirectGetErrorKind::NotFound => Ok(None),
            Err(error) => Err(failure_of(&error, stream)),
        }
    }

    pub(super) async fn last_from_leader(
        &mut self,
        stream: &str,
        subject: &str,
    ) -> Result<Option<StreamMessage>, NatsFailure> {
        let handle = self.stream(stream).await?;
        match self.wait(stream, handle.get_last_raw_message_by_subject(subject)).await? {
            Ok(message) => Ok(Some(message)),
            Err(error) if error.kind() == RawMessageErrorKind::NoMessageFound => Ok(None),
            Err(error) => Err(failure_of(&error, stream)),
        }
    }

    /// Publishes a message, and returns the answer of the stream that takes its subject.
    pub(super) async fn append(
        &mut self,
        subject: &str,
        headers: HeaderMap,
        payload: &[u8],
    ) -> Result<Result<PublishAck, PublishError>, NatsFailure> {
        let jetstream = self.jetstream()?;
        let sent = jetstream.publish_with_headers(
            checked(subject)?.to_owned(),
            headers,
            payload.to_vec().into(),
        );
        self.wait(subject, async { sent.await?.await }).await
    }

    /// Removes the messages on some subjects.
    pub(super) async fn purge(&mut self, stream: &str, filter: &str) -> Result<(), NatsFailure> {
        let request = self.stream(stream).await?.purge().filter(filter);
        self.ask(stream, request.into_future()).await?;
        Ok(())
    }

    /// Sends no request.
    async fn stream(&self, stream: &str) -> Result<Stream<()>, NatsFailure> {
        match self.jetstream()?.get_stream_no_info(stream).await {
            Ok(handle) if is_subject(stream) => Ok(handle),
            _ => Err(NatsFailure::NoStream { stream: stream.to_owned() }),
        }
    }
}

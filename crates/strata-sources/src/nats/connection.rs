//! Requests and subscriptions that end as soon as their answer can no longer arrive.
//!
//! `async-nats` reports a lost connection or a missing permission as an event, and lets the request
//! wait for its timeout. So each wait here also watches the events.

use std::collections::HashSet;
use std::future::ready;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use async_nats::connection::State;
use async_nats::jetstream::{Context, ContextBuilder};
use async_nats::{
    Client, ClientError, ConnectError, ConnectErrorKind, ConnectOptions, Event, Message,
    ServerAddr, ServerError, Subscriber,
};
use futures_util::StreamExt as _;
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::timeout;

use super::api_error::failure_of;
use super::failure::NatsFailure;
use super::options::NatsOptions;
use crate::net;

/// How often a read starts over after losing its connection.
const MAX_RETRIES: u32 = 3;

const DEFAULT_API_PREFIX: &str = "$JS.API";

const KEPT_EVENTS: usize = 64;

/// After this time without an answer, the server that had the request is probably gone.
pub(super) const MAX_SILENCE: Duration = Duration::from_secs(10);

/// On a slow link, one large message can take longer. More bytes than these are no pings.
const PING_BYTES: u64 = 1024;

pub(super) struct Connection {
    client: Client,
    jetstream: Context,
    events: broadcast::Receiver<Event>,
    api_prefix: String,
    /// The subjects of [`Self::listen`].
    listening: HashSet<String>,
}

impl Connection {
    pub(super) async fn open(
        settings: ConnectOptions,
        pool: Vec<ServerAddr>,
        options: &NatsOptions,
    ) -> Result<Self, ConnectError> {
        let (sender, events) = broadcast::channel(KEPT_EVENTS);
        let settings = settings.event_callback(move |event| {
            // This fails only after the connection was dropped.
            let _ = sender.send(event);
            ready(())
        });
        let api_prefix = match (&options.js_api_prefix, &options.js_domain) {
            (Some(prefix), _) => prefix.trim_end_matches('.').to_owned(),
            (None, Some(domain)) => format!("$JS.{domain}.API"),
            (None, None) => DEFAULT_API_PREFIX.to_owned(),
        };
        let client = settings.connect(pool).await?;
        // `read_within` and `wait` decide when to give up.
        let jetstream = ContextBuilder::new()
            .api_prefix(&api_prefix)
            .timeout(Duration::MAX)
            .build(client.clone());
        Ok(Self { client, jetstream, events, api_prefix, listening: HashSet::new() })
    }

    /// Runs `read`, and again if it is interrupted. The client reconnects by itself in between.
    pub(super) async fn read_within<T>(
        &mut self,
        limit: Duration,
        read: impl AsyncFn(&mut Self) -> Result<T, NatsFailure>,
    ) -> Result<T, NatsFailure> {
        // Events since the last read concern no request.
        self.events = self.events.resubscribe();
        let attempts = async {
            for _ in 0..MAX_RETRIES {
                match read(self).await {
                    Err(NatsFailure::Connection(_)) => {}
                    result => return result,
                }
            }
            read(self).await
        };
        timeout(limit, attempts).await.unwrap_or_else(|_elapsed| {
            Err(match self.client.connection_state() {
                State::Connected => NatsFailure::TimedOut(limit),
                State::Pending | State::Disconnected => NatsFailure::ConnectTimedOut(limit),
            })
        })
    }

    /// Its requests have no timeout, so pass each to [`Self::ask`] or [`Self::wait`].
    pub(super) fn jetstream(&self) -> Result<Context, NatsFailure> {
        checked(&self.api_prefix)?;
        Ok(self.jetstream.clone())
    }

    pub(super) fn custom_api_prefix(&self) -> Option<&str> {
        (self.api_prefix != DEFAULT_API_PREFIX).then_some(&self.api_prefix)
    }

    pub(super) fn max_payload(&self) -> usize {
        self.client.max_payload()
    }

    /// Calls a `JetStream` API endpoint and waits for the reply.
    pub(super) async fn request(
        &mut self,
        endpoint: &str,
        body: String,
    ) -> Result<Message, NatsFailure> {
        let subject = format!("{}.{endpoint}", self.api_prefix);
        let client = self.client.clone();
        let reply = client.request(checked(&subject)?.to_owned(), body.into());
        self.wait(&subject, reply).await?.map_err(|error| failure_of(&error, ""))
    }

    /// Like [`Self::wait`], for a request about a stream whose errors need no special treatment.
    pub(super) async fn ask<T, E: std::error::Error + 'static>(
        &mut self,
        stream: &str,
        reply: impl Future<Output = Result<T, E>>,
    ) -> Result<T, NatsFailure> {
        self.wait(stream, reply).await?.map_err(|error| failure_of(&error, stream))
    }

    /// Waits for the reply to a request. Its `subject`, or a part of that, identifies a denial.
    pub(super) async fn wait<T>(
        &mut self,
        subject: &str,
        reply: impl Future<Output = T>,
    ) -> Result<T, NatsFailure> {
        // A server removes the prefix of its own domain before it checks permissions.
        let subject = subject.strip_prefix(&format!("{}.", self.api_prefix)).unwrap_or(subject);
        self.watch(Some(subject), reply).await
    }

    /// No event tells of a request that a cluster loses with its leader, or of a connection that a
    /// firewall has forgotten. So after [`MAX_SILENCE`], the next attempt gets a new connection.
    async fn watch<T>(
        &mut self,
        published: Option<&str>,
        reply: impl Future<Output = T>,
    ) -> Result<T, NatsFailure> {
        let mut reply = pin!(reply);
        loop {
            let received = received_bytes(&self.client);
            let reply = tokio::select! {
                biased;
                reply = timeout(MAX_SILENCE, &mut reply) => reply,
                failure = obstacle(&mut self.events, published) => return Err(failure),
            };
            match reply {
                Ok(reply) => return Ok(reply),
                // While the client reconnects, the request has not left yet.
                Err(_elapsed) if self.client.connection_state() != State::Connected => {}
                Err(_elapsed) if received_bytes(&self.client) > received + PING_BYTES => {}
                Err(_elapsed) => {
                    self.client.force_reconnect().await.map_err(|it| broken(&it))?;
                    // The event of this disconnection must not end the next attempt too.
                    obstacle(&mut self.events, None).await;
                    return Err(NatsFailure::Connection("the server does not answer".to_owned()));
                }
            }
        }
    }

    /// Publishes a message, and waits until the server has it.
    pub(super) async fn announce(&self, subject: &str, payload: &[u8]) -> Result<(), NatsFailure> {
        let published = self.client.publish(checked(subject)?.to_owned(), payload.to_vec().into());
        published.await.map_err(|it| broken(&it))?;
        self.client.flush().await.map_err(|it| broken(&it))
    }

    /// See [`Nats::listen`](super::Nats::listen).
    pub(super) async fn listen(
        &mut self,
        subject: &str,
        wake: Arc<dyn Fn() + Send + Sync>,
    ) -> Result<(), NatsFailure> {
        if self.listening.contains(subject) {
            return Ok(());
        }
        let messages = self.client.subscribe(checked(subject)?.to_owned()).await;
        let mut messages = messages.map_err(|it| broken(&it))?;
        let mut events = self.events.resubscribe();
        tokio::spawn(async move {
            loop {
                tokio::select! {
                    Some(_) = messages.next() => wake(),
                    event = events.recv() => match event {
                        Ok(Event::Connected) | Err(RecvError::Lagged(_)) => wake(),
                        Ok(_) => {}
                        Err(RecvError::Closed) => return,
                    },
                }
            }
        });
        self.listening.insert(subject.to_owned());
        Ok(())
    }

    /// Subscribes to a new inbox, and returns its subject too.
    pub(super) async fn inbox(&self) -> Result<(String, Subscriber), NatsFailure> {
        let subject = self.client.new_inbox();
        let messages = self.client.subscribe(subject.clone()).await.map_err(|it| broken(&it))?;
        Ok((subject, messages))
    }

    /// `published` is the subject of a message that must get through first.
    pub(super) async fn next_message(
        &mut self,
        messages: &mut Subscriber,
        published: Option<&str>,
    ) -> Result<Message, NatsFailure> {
        self.watch(published, messages.next()).await?.ok_or_else(interrupted)
    }

    pub(super) async fn acknowledge(&self, subject: &str) -> Result<(), NatsFailure> {
        self.client.publish(checked(subject)?.to_owned(), "".into()).await.map_err(|it| broken(&it))
    }

    /// A name that no other client uses.
    pub(super) fn unique_name(&self) -> String {
        self.client.new_inbox().rsplit('.').next().unwrap_or_default().to_owned()
    }
}

fn received_bytes(client: &Client) -> u64 {
    client.statistics().in_bytes.load(std::sync::atomic::Ordering::Relaxed)
}

/// Waits for an event that rules out an answer. `published` is the subject of the request.
async fn obstacle(events: &mut broadcast::Receiver<Event>, published: Option<&str>) -> NatsFailure {
    loop {
        match events.recv().await {
            Ok(Event::Disconnected | Event::Closed) | Err(RecvError::Closed) => {
                return NatsFailure::Connection("the server closed the connection".to_owned());
            }
            Ok(Event::ServerError(ServerError::AuthorizationViolation)) => {
                return NatsFailure::CredentialsRefused;
            }
            // For a failed reconnect, the library passes on only the text of the error's kind.
            Ok(Event::ClientError(ClientError::Other(kind)))
                if kind == ConnectErrorKind::AuthorizationViolation.to_string() =>
            {
                return NatsFailure::CredentialsRefused;
            }
            Ok(Event::ServerError(ServerError::Other(error))) if denies(&error, published) => {
                return NatsFailure::NoAnswer;
            }
            Ok(_) | Err(RecvError::Lagged(_)) => {}
        }
    }
}

/// The protocol has no error codes. It defines these strings instead (client protocol, "+OK/ERR").
fn denies(error: &str, published: Option<&str>) -> bool {
    let error = error.to_lowercase();
    match error.strip_prefix("permissions violation for publish") {
        Some(rest) => published.is_some_and(|subject| rest.contains(&subject.to_lowercase())),
        None => error.starts_with("permissions violation"),
    }
}

pub(super) fn interrupted() -> NatsFailure {
    NatsFailure::Connection("the download was interrupted".to_owned())
}

pub(super) fn broken(error: &(dyn std::error::Error + 'static)) -> NatsFailure {
    NatsFailure::Connection(net::root_cause(error))
}

pub(super) fn checked(subject: &str) -> Result<&str, NatsFailure> {
    if is_subject(subject) {
        Ok(subject)
    } else {
        Err(NatsFailure::BadSubject { subject: subject.to_owned() })
    }
}

/// Whether a subject is safe to put in a control line, where whitespace separates arguments and commands.
pub(super) fn is_subject(subject: &str) -> bool {
    !subject.is_empty() && !subject.contains(|c: char| c == ' ' || c.is_control())
}

//! Requests and subscriptions that end as soon as their answer can no longer arrive.
//!
//! `async-nats` reports a lost connection or a missing permission as an event, and lets the request
//! wait for its timeout. So each wait here also watches the events.

use std::future::ready;
use std::time::Duration;

use async_nats::connection::State;
use async_nats::{
    Client, ClientError, ConnectError, ConnectErrorKind, ConnectOptions, Event, Message,
    RequestErrorKind, ServerAddr, ServerError, Subscriber,
};
use futures_util::StreamExt as _;
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::timeout;

use super::failure::NatsFailure;
use super::options::NatsOptions;
use crate::net;

/// How often a read starts over after losing its connection.
const MAX_RETRIES: u32 = 3;

const KEPT_EVENTS: usize = 64;

pub(super) struct Connection {
    client: Client,
    events: broadcast::Receiver<Event>,
    api_prefix: String,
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
            (None, None) => "$JS.API".to_owned(),
        };
        Ok(Self { client: settings.connect(pool).await?, events, api_prefix })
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

    /// Calls a `JetStream` API endpoint and waits for the reply.
    pub(super) async fn request(
        &mut self,
        endpoint: &str,
        body: String,
    ) -> Result<Message, NatsFailure> {
        let subject = format!("{}.{endpoint}", self.api_prefix);
        let reply = self.client.request(checked(&subject)?.to_owned(), body.into());
        let reply = tokio::select! {
            biased;
            reply = reply => reply,
            failure = obstacle(&mut self.events, Some(&subject)) => return Err(failure),
        };
        reply.map_err(|error| match error.kind() {
            RequestErrorKind::NoResponders => NatsFailure::NoJetStream,
            _ => broken(&error),
        })
    }

    /// Subscribes to a new inbox, and returns its subject too.
    pub(super) async fn inbox(&self) -> Result<(String, Subscriber), NatsFailure> {
        let subject = self.client.new_inbox();
        let messages = self.client.subscribe(subject.clone()).await.map_err(|it| broken(&it))?;
        Ok((subject, messages))
    }

    /// Treats the connection as broken if no message arrives within `max_silence`. `published` is
    /// the subject of a message that must get through first.
    pub(super) async fn next_message(
        &mut self,
        messages: &mut Subscriber,
        max_silence: Duration,
        published: Option<&str>,
    ) -> Result<Message, NatsFailure> {
        loop {
            let received = self.received_bytes();
            let next = tokio::select! {
                biased;
                next = timeout(max_silence, messages.next()) => next,
                failure = obstacle(&mut self.events, published) => return Err(failure),
            };
            match next {
                Ok(message) => return message.ok_or_else(interrupted),
                // On a slow link, one large message can take that long. Pings are far smaller.
                Err(_elapsed) if self.received_bytes() > received + 1024 => {}
                Err(_elapsed) => {
                    self.client.force_reconnect().await.map_err(|it| broken(&it))?;
                    return Err(interrupted());
                }
            }
        }
    }

    pub(super) async fn acknowledge(&self, subject: &str) -> Result<(), NatsFailure> {
        self.client.publish(checked(subject)?.to_owned(), "".into()).await.map_err(|it| broken(&it))
    }

    /// A name that no other client uses.
    pub(super) fn unique_name(&self) -> String {
        self.client.new_inbox().rsplit('.').next().unwrap_or_default().to_owned()
    }

    fn received_bytes(&self) -> u64 {
        self.client.statistics().in_bytes.load(std::sync::atomic::Ordering::Relaxed)
    }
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

fn broken(error: &(dyn std::error::Error + 'static)) -> NatsFailure {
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

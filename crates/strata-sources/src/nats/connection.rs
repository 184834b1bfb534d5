//! Requests and subscriptions (client protocol, "PUB", "SUB", "UNSUB" and "PING/PONG").

use std::io::{self, BufRead as _, BufReader};
use std::time::Duration;

use ring::rand::{SystemRandom, generate};

use super::failure::NatsFailure;
use super::options::NatsOptions;
use super::wire::{Frame, Message, is_subject, read_frame};
use crate::net::{Deadline, Stream};

pub(super) struct Connection {
    stream: BufReader<Stream>,
    timeout: Duration,
    deadline: Deadline,
    api_prefix: String,
    inbox_prefix: String,
    /// Replies arrive on `{inbox}.{id}`.
    inbox: String,
    last_id: u64,
}

impl Connection {
    pub(super) fn new(
        stream: BufReader<Stream>,
        options: &NatsOptions,
        timeout: Duration,
    ) -> Result<Self, NatsFailure> {
        let api_prefix = match (&options.js_api_prefix, &options.js_domain) {
            (Some(prefix), _) => prefix.trim_end_matches('.').to_owned(),
            (None, Some(domain)) => format!("$JS.{domain}.API"),
            (None, None) => "$JS.API".to_owned(),
        };
        let inbox_prefix = options.inbox_prefix.as_deref().unwrap_or("_INBOX").to_owned();
        let inbox = unique_subject(&inbox_prefix)?;
        let replies = format!("{inbox}.*");
        let deadline = Deadline::after(timeout);
        let mut connection =
            Self { stream, timeout, deadline, api_prefix, inbox_prefix, inbox, last_id: 0 };
        connection.set_deadline(deadline);
        connection.subscribe(&replies)?;
        Ok(connection)
    }

    pub(super) fn set_deadline(&mut self, deadline: Deadline) {
        self.deadline = deadline;
        self.stream.get_mut().set_deadline(deadline);
    }

    /// Calls a `JetStream` API endpoint and waits for the reply.
    pub(super) fn request(&mut self, endpoint: &str, body: &str) -> Result<Message, NatsFailure> {
        let reply_to = self.start_request(endpoint, body)?;
        loop {
            let message = self.next_message(Duration::MAX)?;
            if message.subject == reply_to {
                return Ok(message);
            }
        }
    }

    /// Returns the subject on which the reply will arrive.
    pub(super) fn start_request(
        &mut self,
        endpoint: &str,
        body: &str,
    ) -> Result<String, NatsFailure> {
        self.last_id += 1;
        let reply_to = format!("{}.{}", self.inbox, self.last_id);
        let subject = format!("{}.{endpoint}", self.api_prefix);
        self.send(&format!("PUB {} {reply_to} {}\r\n{body}\r\n", checked(&subject)?, body.len()))?;
        Ok(reply_to)
    }

    pub(super) fn acknowledge(&mut self, subject: &str) -> Result<(), NatsFailure> {
        self.send(&format!("PUB {} 0\r\n\r\n", checked(subject)?))
    }

    pub(super) fn new_inbox(&self) -> Result<String, NatsFailure> {
        unique_subject(&self.inbox_prefix)
    }

    /// Returns the subscription's id.
    pub(super) fn subscribe(&mut self, subject: &str) -> Result<String, NatsFailure> {
        self.last_id += 1;
        self.send(&format!("SUB {} {}\r\n", checked(subject)?, self.last_id))?;
        Ok(self.last_id.to_string())
    }

    pub(super) fn unsubscribe(&mut self, subscription: &str) -> Result<(), NatsFailure> {
        self.send(&format!("UNSUB {subscription}\r\n"))
    }

    /// Treats the connection as broken if no message starts to arrive within `max_silence`.
    pub(super) fn next_message(&mut self, max_silence: Duration) -> Result<Message, NatsFailure> {
        let expected_by = Deadline::after(max_silence);
        loop {
            if expected_by < self.deadline {
                self.stream.get_mut().set_deadline(expected_by);
                self.stream
                    .fill_buf()
                    .map_err(|error| NatsFailure::from_io(&error, interrupted()))?;
                self.stream.get_mut().set_deadline(self.deadline);
            }
            match read_frame(&mut self.stream).map_err(|error| self.failure(&error))? {
                Frame::Message(message) => return Ok(message),
                Frame::Ping => self.send("PONG\r\n")?,
                Frame::Info(_) | Frame::Pong | Frame::Ok | Frame::FlowControlDenied => {}
                Frame::AuthorizationViolation => return Err(NatsFailure::CredentialsRefused),
                Frame::PermissionsViolation => return Err(NatsFailure::NoAnswer),
            }
        }
    }

    fn send(&mut self, command: &str) -> Result<(), NatsFailure> {
        self.stream.get_mut().send(command.as_bytes()).map_err(|error| self.failure(&error))
    }

    fn failure(&self, error: &io::Error) -> NatsFailure {
        NatsFailure::from_io(error, NatsFailure::TimedOut(self.timeout))
    }
}

pub(super) fn interrupted() -> NatsFailure {
    NatsFailure::Connection("the download was interrupted".to_owned())
}

fn checked(subject: &str) -> Result<&str, NatsFailure> {
    let invalid = || NatsFailure::BadSubject { subject: subject.to_owned() };
    is_subject(subject).then_some(subject).ok_or_else(invalid)
}

fn unique_subject(prefix: &str) -> Result<String, NatsFailure> {
    let random = generate(&SystemRandom::new())
        .map_err(|_| NatsFailure::Connection("cannot get random numbers".to_owned()))?;
    Ok(format!("{prefix}.{:032x}", u128::from_be_bytes(random.expose())))
}

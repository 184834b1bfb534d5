//! Finds out why a connection failed, for HTTP and NATS alike.

use std::error::Error;
use std::io::{self, ErrorKind};

use crate::tls;

/// The connection errors that get their own message.
pub(crate) enum ErrorClass {
    Refused,
    Tls(String),
    Other,
}

pub(crate) fn classify(error: &(dyn Error + 'static)) -> ErrorClass {
    if let Some(error) = find::<rustls::Error>(error) {
        return ErrorClass::Tls(tls::reason(error));
    }
    match find::<io::Error>(error).map(io::Error::kind) {
        Some(ErrorKind::ConnectionRefused) => ErrorClass::Refused,
        _ => ErrorClass::Other,
    }
}

/// Returns the outermost cause of a type.
pub(crate) fn find<'e, E: Error + 'static>(error: &'e (dyn Error + 'static)) -> Option<&'e E> {
    causes(error).find_map(|cause| cause.downcast_ref())
}

/// Returns the message of the innermost cause. The outer ones say little, and may quote a URL.
pub(crate) fn root_cause(error: &(dyn Error + 'static)) -> String {
    let message = causes(error).last().unwrap_or(error).to_string();
    // It may quote the server.
    message.replace(char::is_control, " ")
}

/// Yields an error and its causes. Unlike `source`, this includes the error inside an `io::Error`.
fn causes<'e>(error: &'e (dyn Error + 'static)) -> impl Iterator<Item = &'e (dyn Error + 'static)> {
    std::iter::successors(Some(error), |&error| match error.downcast_ref::<io::Error>() {
        Some(wrapper) => Some(wrapper.get_ref()?),
        None => error.source(),
    })
}

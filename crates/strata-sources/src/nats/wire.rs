//! The NATS client protocol: text control lines, some followed by a payload.
//!
//! See its sections "Protocol conventions", "MSG", "HMSG" and "+OK/ERR", and ADR-4 for headers.

use std::io::{self, BufRead, Read as _};

use serde_json::Value;

use crate::net::{closed, invalid};

const MAX_LINE_BYTES: u64 = 1024 * 1024;

/// Fits the largest payload that a server allows (64 MiB), even in Base64.
const MAX_MESSAGE_BYTES: usize = 96 * 1024 * 1024;

pub(super) enum Frame {
    Info(Value),
    Message(Message),
    Ping,
    Pong,
    Ok,
    AuthorizationViolation,
    PermissionsViolation,
    /// Not fatal: the rest of the object may fit in the current flow control window.
    FlowControlDenied,
}

#[derive(Default)]
pub(super) struct Message {
    pub subject: String,
    pub subscription: String,
    pub reply_to: Option<String>,
    /// A line `NATS/1.0 [STATUS]`, followed by `Name: value` lines.
    pub headers: String,
    pub payload: Vec<u8>,
}

impl Message {
    pub(super) fn status(&self) -> Option<u16> {
        self.headers.lines().next()?.split_whitespace().nth(1)?.parse().ok()
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        let mut lines = self.headers.lines().skip(1);
        lines.find_map(|line| Some(line.strip_prefix(name)?.strip_prefix(':')?.trim()))
    }
}

pub(super) fn read_frame(input: &mut impl BufRead) -> io::Result<Frame> {
    let mut line = Vec::new();
    input.take(MAX_LINE_BYTES).read_until(b'\n', &mut line)?;
    if !line.ends_with(b"\n") {
        return Err(if line.is_empty() { closed() } else { malformed() });
    }
    let line = str::from_utf8(line.trim_ascii()).map_err(|_| malformed())?;
    let (verb, rest) = line.split_once([' ', '\t']).unwrap_or((line, ""));
    match verb.to_ascii_uppercase().as_str() {
        "INFO" => serde_json::from_str(rest).map(Frame::Info).map_err(|_| malformed()),
        "MSG" => read_message(input, rest, false).map(Frame::Message),
        "HMSG" => read_message(input, rest, true).map(Frame::Message),
        "PING" => Ok(Frame::Ping),
        "PONG" => Ok(Frame::Pong),
        "+OK" => Ok(Frame::Ok),
        // The protocol has no error codes. Its specification defines these strings instead.
        "-ERR" => match rest.trim_matches([' ', '\'']).to_lowercase().as_str() {
            "authorization violation" => Ok(Frame::AuthorizationViolation),
            error if error.starts_with("permissions violation for publish to \"$js.fc.") => {
                Ok(Frame::FlowControlDenied)
            }
            error if error.starts_with("permissions violation") => Ok(Frame::PermissionsViolation),
            error => Err(io::Error::other(error.replace(char::is_control, ""))),
        },
        _ => Err(malformed()),
    }
}

/// The arguments are `SUBJECT SUBSCRIPTION [REPLY_TO] [HEADER_BYTES] TOTAL_BYTES`.
fn read_message(
    input: &mut impl BufRead,
    arguments: &str,
    has_headers: bool,
) -> io::Result<Message> {
    let mut words = arguments.split_ascii_whitespace();
    let mut length = |limit: usize| {
        let length = words.next_back().and_then(|word| word.parse().ok());
        length.filter(|length| *length <= limit).ok_or_else(malformed)
    };
    let total = length(MAX_MESSAGE_BYTES)?;
    let mut headers = vec![0; if has_headers { length(total)? } else { 0 }];
    let mut payload = vec![0; total - headers.len()];
    let mut end = [0; 2];
    for part in [&mut headers[..], &mut payload, &mut end] {
        input.read_exact(part)?;
    }
    let mut word = || words.next().map(str::to_owned);
    let (Some(subject), Some(subscription), reply_to, b"\r\n") = (word(), word(), word(), &end)
    else {
        return Err(malformed());
    };
    let headers = String::from_utf8_lossy(&headers).into_owned();
    Ok(Message { subject, subscription, reply_to, headers, payload })
}

/// Whether a subject is safe to put in a control line, where whitespace separates arguments and commands.
pub(super) fn is_subject(subject: &str) -> bool {
    !subject.is_empty() && !subject.contains(|c: char| c == ' ' || c.is_control())
}

pub(super) fn malformed() -> io::Error {
    invalid("the response does not follow the NATS protocol")
}

#[cfg(test)]
mod tests {
    use super::{Frame, read_frame};

    const MESSAGE: &[u8] = b"HMSG a 1 b 22 25\r\nNATS/1.0 100\r\nK: v\r\n\r\nx\r\n\r\n";

    #[test]
    fn reads_status_headers_and_payload() {
        let Ok(Frame::Message(message)) = read_frame(&mut { MESSAGE }) else { panic!() };
        assert_eq!((message.status(), message.header("K")), (Some(100), Some("v")));
        assert_eq!((message.reply_to.as_deref(), &*message.payload), (Some("b"), &b"x\r\n"[..]));
    }

    #[test]
    fn rejects_truncated_and_malformed_frames() {
        for end in 0..MESSAGE.len() {
            assert!(read_frame(&mut &MESSAGE[..end]).is_err(), "{end}");
        }
        for line in
            ["MSG", "MSG 1", "MSG a 1 0", "MSG a 1 99999999999", "HMSG a 1 2 1", "INFO {", "?"]
        {
            assert!(read_frame(&mut format!("{line}\r\nx\r\n").as_bytes()).is_err(), "{line}");
        }
    }
}

//! Blocking TCP and TLS connections with deadlines.

use std::error::Error;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream, ToSocketAddrs as _};
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};
use std::{fmt, thread};

use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection, StreamOwned};
use url::Url;

use crate::tls;

/// The head start that each of a host's addresses gets over the next (RFC 8305, section 5).
const ATTEMPT_DELAY: Duration = Duration::from_millis(250);

/// Caps timeouts so that adding one to an `Instant` cannot overflow.
const MAX_TIMEOUT: Duration = Duration::from_secs(365 * 24 * 60 * 60);

/// Bounds a whole operation, so a server cannot extend it by sending one byte at a time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Deadline(Instant);

impl Deadline {
    pub(crate) fn after(timeout: Duration) -> Self {
        Self(Instant::now() + timeout.min(MAX_TIMEOUT))
    }

    pub(crate) fn remaining(self) -> io::Result<Duration> {
        let remaining = self.0.saturating_duration_since(Instant::now());
        if remaining.is_zero() { Err(ErrorKind::TimedOut.into()) } else { Ok(remaining) }
    }

    /// Runs a socket call with the remaining time, and again if it wakes up early.
    fn run(self, mut call: impl FnMut(Duration) -> io::Result<usize>) -> io::Result<usize> {
        loop {
            match call(self.remaining()?) {
                Err(error)
                    if matches!(error.kind(), ErrorKind::Interrupted | ErrorKind::WouldBlock) => {}
                result => return result,
            }
        }
    }
}

/// A connection. TLS nests when `https` goes through an `https` proxy.
pub(crate) enum Stream {
    Tcp(TcpStream, Deadline),
    Tls(Box<StreamOwned<ClientConnection, Stream>>),
}

impl Stream {
    /// Connects to whichever address accepts first.
    pub(crate) fn connect(addresses: &[SocketAddr], deadline: Deadline) -> io::Result<Self> {
        let (sender, attempts) = mpsc::channel();
        let mut result = Err(io::Error::other(Unresolved));
        for &address in addresses {
            let (sender, timeout) = (sender.clone(), deadline.remaining()?);
            thread::Builder::new()
                .spawn(move || sender.send(TcpStream::connect_timeout(&address, timeout)))?;
            result = attempts.recv_timeout(ATTEMPT_DELAY).unwrap_or(result);
            if result.is_ok() {
                break;
            }
        }
        drop(sender);
        while result.is_err()
            && let Ok(attempt) = attempts.recv()
        {
            result = attempt;
        }
        let socket = result?;
        socket.set_nodelay(true)?;
        Ok(Self::Tcp(socket, deadline))
    }

    /// Completes a TLS handshake and verifies the certificate against `host`.
    pub(crate) fn start_tls(mut self, host: &str, config: &Arc<ClientConfig>) -> io::Result<Self> {
        let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        let mut session =
            ClientConnection::new(Arc::clone(config), name).map_err(io::Error::other)?;
        session.complete_io(&mut self)?;
        Ok(Self::Tls(Box::new(StreamOwned::new(session, self))))
    }

    pub(crate) fn set_deadline(&mut self, new: Deadline) {
        match self {
            Self::Tcp(_, deadline) => *deadline = new,
            Self::Tls(tls) => tls.sock.set_deadline(new),
        }
    }

    pub(crate) fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.write_all(bytes)?;
        self.flush()
    }
}

impl Read for Stream {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self {
            Self::Tcp(socket, deadline) => deadline.run(|timeout| {
                match socket.set_read_timeout(Some(timeout)) {
                    // macOS rejects the option on a closed socket, which may still hold unread data.
                    Err(error) if error.kind() != ErrorKind::InvalidInput => Err(error),
                    _ => socket.read(buffer),
                }
            }),
            Self::Tls(tls) => tls.read(buffer),
        }
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Tcp(socket, deadline) => deadline.run(|timeout| {
                socket.set_write_timeout(Some(timeout))?;
                socket.write(bytes)
            }),
            Self::Tls(tls) => tls.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::Tcp(..) => Ok(()),
            Self::Tls(tls) => tls.flush(),
        }
    }
}

/// The host of a URL, without the brackets around an IPv6 address.
pub(crate) fn host(url: &Url) -> &str {
    url.host_str().unwrap_or_default().trim_matches(['[', ']'])
}

/// The system resolver has no timeout, so it runs on a thread that is abandoned at the deadline.
pub(crate) fn resolve(host: &str, port: u16, deadline: Deadline) -> io::Result<Vec<SocketAddr>> {
    let (sender, receiver) = mpsc::channel();
    let target = (host.to_owned(), port);
    thread::Builder::new().spawn(move || sender.send(target.to_socket_addrs()))?;
    let addresses =
        receiver.recv_timeout(deadline.remaining()?).map_err(|_| ErrorKind::TimedOut)?;
    addresses.map(Iterator::collect).map_err(|_| io::Error::other(Unresolved))
}

/// Marks a failed name lookup, for which `io::ErrorKind` has no variant.
#[derive(Debug)]
struct Unresolved;

impl fmt::Display for Unresolved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("cannot resolve the host name")
    }
}

impl Error for Unresolved {}

/// The connection errors that get their own message.
pub(crate) enum ErrorClass {
    Dns,
    Refused,
    TimedOut,
    Tls(String),
    Protocol,
    Other,
}

pub(crate) fn classify(error: &io::Error) -> ErrorClass {
    if let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref()) {
        return ErrorClass::Tls(tls::reason(error));
    }
    match (error.kind(), error.get_ref()) {
        (_, Some(inner)) if inner.is::<Unresolved>() => ErrorClass::Dns,
        (ErrorKind::ConnectionRefused, _) => ErrorClass::Refused,
        (ErrorKind::TimedOut, _) => ErrorClass::TimedOut,
        (ErrorKind::InvalidData, _) => ErrorClass::Protocol,
        _ => ErrorClass::Other,
    }
}

pub(crate) fn invalid(reason: impl Into<Box<dyn Error + Send + Sync>>) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, reason)
}

pub(crate) fn closed() -> io::Error {
    io::Error::new(ErrorKind::UnexpectedEof, "the server closed the connection early")
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn skips_addresses_that_refuse() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let up = listener.local_addr().unwrap();
        let down = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let connect = |addresses: &[_]| Stream::connect(addresses, Deadline::after(MAX_TIMEOUT));
        assert!(connect(&[down, up, down]).is_ok());
        assert!(matches!(classify(&connect(&[down, down]).err().unwrap()), ErrorClass::Refused));
    }
}

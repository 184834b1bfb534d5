//! Connections, with one thread each. Every request is a `GET` without a body, so no more is needed.

use std::io::{self, Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use crate::problem::Problem;
use crate::{Explorer, Response, limits, request};

/// The time to wait for a client to read a last response.
const LINGER: Duration = Duration::from_secs(1);

/// Answers the connections of a listener, in the background, until the process ends.
pub fn listen(listener: TcpListener, explorer: Arc<Explorer>) -> io::Result<()> {
    crate::spawn(move || {
        // Each connection holds a clone.
        let open = Arc::new(());
        for stream in listener.incoming() {
            let Ok(mut stream) = stream else {
                // The process is out of file descriptors, or the client has left (accept(2), "Errors").
                thread::sleep(Duration::from_millis(10));
                continue;
            };
            // A connection that fails concerns only its client.
            if Arc::strong_count(&open) > limits::CONNECTIONS {
                let _ = send(&mut stream, &Response::error(&Problem::busy()));
                continue;
            }
            let (open, explorer) = (Arc::clone(&open), Arc::clone(&explorer));
            let _ = crate::spawn(move || drop((serve(stream, &explorer), open)));
        }
    })
}

fn serve(mut stream: TcpStream, explorer: &Explorer) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let mut buffer = Vec::new();
    loop {
        let deadline = Instant::now() + limits::TRANSFER_TIME;
        let length = loop {
            match request::length(&buffer) {
                Some(length) => break length,
                None => read(&mut stream, &mut buffer, deadline)?,
            }
        };
        let response = explorer.respond(&buffer[..length]);
        buffer.drain(..length);
        send(&mut stream, &response)?;
        if !response.is_persistent {
            break;
        }
    }
    // Closing with unread input would discard the response (RFC 9112, 9.6).
    stream.shutdown(Shutdown::Write)?;
    let deadline = Instant::now() + LINGER;
    loop {
        buffer.clear();
        read(&mut stream, &mut buffer, deadline)?;
    }
}

/// Appends at least one byte. The end of the stream is an error.
fn read(stream: &mut TcpStream, buffer: &mut Vec<u8>, deadline: Instant) -> io::Result<()> {
    let mut chunk = [0; 4096];
    stream.set_read_timeout(Some(time_left(deadline)?))?;
    match stream.read(&mut chunk)? {
        0 => return Err(io::ErrorKind::UnexpectedEof.into()),
        size => buffer.extend(&chunk[..size]),
    }
    Ok(())
}

/// The body is not copied, because the allocator would keep that much for each connection.
fn send(stream: &mut TcpStream, response: &Response) -> io::Result<()> {
    let deadline = Instant::now() + limits::TRANSFER_TIME;
    for part in [response.head().as_str(), if response.is_head { "" } else { response.body() }] {
        let mut bytes = part.as_bytes();
        while !bytes.is_empty() {
            stream.set_write_timeout(Some(time_left(deadline)?))?;
            bytes = &bytes[stream.write(bytes)?..];
        }
    }
    Ok(())
}

/// A socket's own timeout starts again with each byte, so a slow client could stay forever.
fn time_left(deadline: Instant) -> io::Result<Duration> {
    let left = deadline.saturating_duration_since(Instant::now());
    if left.is_zero() { Err(io::ErrorKind::TimedOut.into()) } else { Ok(left) }
}

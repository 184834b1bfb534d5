//! The socket that `hyper` uses, with the two rules that it has no setting for.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::time::{Sleep, sleep};

use crate::limits;
use crate::request::TargetEscaper;

/// Escapes the targets of requests, and limits the time that a client takes to read a response.
pub(crate) struct Socket<'s> {
    stream: &'s mut TcpStream,
    escaper: TargetEscaper,
    /// Escaped input that `hyper` has not read yet.
    unread: Vec<u8>,
    /// Runs from the first time that a response has to wait, until all of it is sent.
    deadline: Option<Pin<Box<Sleep>>>,
}

impl<'s> Socket<'s> {
    pub(crate) fn new(stream: &'s mut TcpStream) -> Self {
        Self { stream, escaper: TargetEscaper::default(), unread: Vec::new(), deadline: None }
    }
}

impl AsyncRead for Socket<'_> {
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        if this.unread.is_empty() {
            let mut bytes = [0; 4096];
            let mut received = ReadBuf::new(&mut bytes);
            ready!(Pin::new(&mut *this.stream).poll_read(context, &mut received))?;
            this.unread = this.escaper.escape(received.filled());
        }
        let length = buffer.remaining().min(this.unread.len());
        buffer.put_slice(this.unread.drain(..length).as_slice());
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Socket<'_> {
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(context, &[io::IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        let written = Pin::new(&mut *this.stream).poll_write_vectored(context, parts);
        if written.is_ready() {
            return written;
        }
        let deadline = this.deadline.get_or_insert_with(|| Box::pin(sleep(limits::TRANSFER_TIME)));
        ready!(deadline.as_mut().poll(context));
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }

    /// Otherwise `hyper` copies each body into a buffer that the connection keeps.
    fn is_write_vectored(&self) -> bool {
        true
    }

    /// `hyper` flushes when it has written all that it has.
    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.get_mut().deadline = None;
        Poll::Ready(Ok(()))
    }

    /// The owner of the stream closes it.
    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

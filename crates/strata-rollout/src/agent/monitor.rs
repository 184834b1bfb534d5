//! Serves `/metrics` on a thread of its own.

use std::convert::Infallible;
use std::future::ready;
use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use http_body_util::Full;
use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Response, StatusCode};
use hyper_util::rt::TokioIo;
use strata_diagnostics::Diagnostic;
use tokio::sync::Semaphore;
use tokio::task::AbortHandle;

use super::metrics::Metrics;
use crate::Result;

/// The open connections. Further ones wait, so that clients cannot take the file descriptors that a
/// run needs.
const MAX_CONNECTIONS: usize = 32;
const CONNECTION_TIME: Duration = Duration::from_secs(10);

/// Listens on all addresses, as `ccm agent` does.
pub(super) fn listen(port: u16) -> Result<TcpListener> {
    let addresses: [SocketAddr; 2] =
        [(Ipv6Addr::UNSPECIFIED, port).into(), (Ipv4Addr::UNSPECIFIED, port).into()];
    TcpListener::bind(&addresses[..]).map_err(|error| {
        Diagnostic::error("io", format!("cannot listen on port {port}: {error}"))
            .hint("stop the other agent, or change `monitor_port`")
            .into()
    })
}

/// Aborting the task frees the port.
pub(super) fn serve(port: u16, metrics: Metrics) -> Result<AbortHandle> {
    spawn(listen(port)?, metrics)
        .map_err(|error| Diagnostic::error("io", format!("cannot serve metrics: {error}")).into())
}

fn spawn(listener: TcpListener, metrics: Metrics) -> io::Result<AbortHandle> {
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let listener = runtime.block_on(async { tokio::net::TcpListener::from_std(listener) })?;
    let task = runtime.spawn(accept(listener, metrics));
    let handle = task.abort_handle();
    thread::Builder::new().spawn(move || runtime.block_on(task))?;
    Ok(handle)
}

async fn accept(listener: tokio::net::TcpListener, metrics: Metrics) {
    let places = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    while let Ok(place) = Arc::clone(&places).acquire_owned().await {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(Duration::from_secs(1)).await;
            continue;
        };
        let metrics = metrics.clone();
        tokio::spawn(async move {
            let answer = service_fn(|request| {
                ready(Ok::<_, Infallible>(response(request.uri().path(), &metrics)))
            });
            let connection = http1::Builder::new()
                .keep_alive(false)
                .serve_connection(TokioIo::new(stream), answer);
            // A client that fails or stalls concerns nobody else.
            let _ = tokio::time::timeout(CONNECTION_TIME, connection).await;
            drop(place);
        });
    }
}

fn response(path: &str, metrics: &Metrics) -> Response<Full<Bytes>> {
    let is_found = path == "/metrics";
    let mut response =
        Response::new(if is_found { metrics.text().into() } else { "see /metrics\n".into() });
    if !is_found {
        *response.status_mut() = StatusCode::NOT_FOUND;
    }
    response
        .headers_mut()
        .insert(CONTENT_TYPE, HeaderValue::from_static("text/plain; version=0.0.4; charset=utf-8"));
    response
}

//! Connections. `hyper` speaks HTTP/1.1 on one thread, and hands each request to the [`Explorer`].

use std::convert::Infallible;
use std::io;
use std::net::TcpListener;
use std::sync::Arc;
use std::time::{Duration, Instant};

use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};

use crate::problem::Problem;
use crate::request::FromOwner;
use crate::socket::Socket;
use crate::{Explorer, Response, limits, peer};

/// The time to wait for a client to read a last response.
const LINGER: Duration = Duration::from_secs(1);

/// `hyper` refuses a request without an explanation. So its limits are this many times ours, and a
/// request between the two gets a message.
const SLACK: usize = 3;

/// Pages take turns for this many threads, because each thread keeps most of a megabyte.
static THREADS: Semaphore = Semaphore::const_new(2 * limits::COMPUTED);

/// Answers the connections of a listener, in the background, until the process ends.
pub fn listen(listener: TcpListener, explorer: Arc<Explorer>) -> io::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        // A request holds one of these threads while it waits for its turn, or for a change.
        .max_blocking_threads(limits::CONNECTIONS)
        .thread_stack_size(crate::STACK_BYTES)
        .build()?;
    listener.set_nonblocking(true)?;
    let listener = {
        let _context = runtime.enter();
        tokio::net::TcpListener::from_std(listener)?
    };
    crate::spawn(move || runtime.block_on(accept(listener, explorer)))
}

async fn accept(listener: tokio::net::TcpListener, explorer: Arc<Explorer>) {
    let open = Arc::new(Semaphore::new(limits::CONNECTIONS));
    loop {
        let Ok((mut stream, _)) = listener.accept().await else {
            // The process is out of file descriptors, or the client has left (accept(2), "Errors").
            sleep(Duration::from_millis(10)).await;
            continue;
        };
        // A connection that fails concerns only its client.
        let Ok(permit) = Arc::clone(&open).try_acquire_owned() else {
            let busy = Response::error(&Problem::busy());
            let _ = timeout(LINGER, stream.write_all((busy.head() + busy.body()).as_bytes())).await;
            continue;
        };
        let explorer = Arc::clone(&explorer);
        tokio::spawn(async move {
            let _ = serve(stream, explorer).await;
            drop(permit);
        });
    }
}

async fn serve(mut stream: TcpStream, explorer: Arc<Explorer>) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let (own, client) = (stream.local_addr()?, stream.peer_addr()?);
    let is_owner = explorer.access.is_for_owner && {
        let _turn = THREADS.acquire().await;
        tokio::task::spawn_blocking(move || peer::is_same_user(own, client)).await?
    };
    let is_admitted = is_owner || explorer.access.may_admit_others();
    let service = service_fn(move |mut request: http::Request<Incoming>| {
        if is_owner {
            request.extensions_mut().insert(FromOwner);
        }
        answer(request, Arc::clone(&explorer), is_admitted)
    });
    // After an error, `hyper` has sent what there was to say.
    let _ = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(limits::TRANSFER_TIME)
        .max_buf_size(SLACK * limits::REQUEST_BYTES)
        .max_headers(SLACK * limits::HEADERS)
        .keep_alive(is_admitted)
        .half_close(true)
        .title_case_headers(true)
        .serve_connection(TokioIo::new(Socket::new(&mut stream)), service)
        .await;
    // Closing with unread input would discard the response (RFC 9112, 9.6).
    stream.shutdown().await?;
    timeout(LINGER, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await??;
    Ok(())
}

async fn answer(
    request: http::Request<Incoming>,
    explorer: Arc<Explorer>,
    is_admitted: bool,
) -> Result<http::Response<String>, Infallible> {
    if !is_admitted {
        let message = "only the user who started this explorer can read it";
        let hint = "to share it, start it with `--token-file FILE`";
        let problem = Problem::new(http::StatusCode::FORBIDDEN, "serve-access", message, hint);
        return Ok(Response::error(&problem).into_http());
    }
    let (head, _body) = request.into_parts();
    let version = head.version;
    let start = Instant::now();
    // A program may wait long for a change or a result, and must not hold up the pages meanwhile.
    let may_wait = head.uri.path().split('/').any(|segment| matches!(segment, "api" | "csv"));
    let _turn = if may_wait {
        None
    } else if let Ok(turn) = timeout(limits::WAITING_TIME, THREADS.acquire()).await {
        Some(turn)
    } else {
        return Ok(Response::error(&Problem::busy()).into_http());
    };
    let response = tokio::task::spawn_blocking(move || explorer.answer(head)).await;
    let mut response = response.unwrap_or_else(|_| Response::error(&Problem::internal()));
    response.time = start.elapsed();
    let mut response = response.into_http();
    // Otherwise `hyper` adds `keep-alive` to the `Connection: close` for HTTP/1.0.
    *response.version_mut() = version;
    Ok(response)
}

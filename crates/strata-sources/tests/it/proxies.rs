//! HTTP, HTTPS and SOCKS proxies. The client runs in a child process, which has its own environment.

use std::io::{Read, Write};
use std::net::TcpListener;
use std::sync::Arc;
use std::{env, fs, thread};

use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::{ServerConnection, StreamOwned};
use strata_sources::{Fetcher, Options};

use crate::framing::read_head;

trait Duplex: Read + Write {}
impl<T: Read + Write> Duplex for T {}

/// A step of a mock that plays both the proxy and the server behind it.
enum Step<'a> {
    Reconnect,
    Tls,
    Expect(&'a [u8]),
    /// The rest of the headers, with or without the proxy's credentials.
    Headers(bool),
    Send(&'a [u8]),
}
use Step::{Expect, Headers, Reconnect, Send, Tls};

const DOCUMENT: Step<'_> = Send(b"HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello");
const GET: Step<'_> = Expect(b"GET /a HTTP/1.1");

#[test]
#[ignore = "other tests start it"]
fn child() {
    let Ok(url) = env::var("STRATA_TEST_URL") else { return };
    let options = Options {
        proxy_from_environment: true,
        ca_file: Some("ca.pem".into()),
        ..Options::default()
    };
    let result = Fetcher::new(options).fetch(&url);
    fs::write(
        "result",
        result.map_or_else(|error| error.message(), |found| found.text.to_string()),
    )
    .unwrap();
}

fn fetch(proxy_scheme: &str, url: &str, script: &[Step<'_>]) -> String {
    let made =
        rcgen::generate_simple_self_signed(["localhost".into(), "127.0.0.1".into()]).unwrap();
    let key = PrivatePkcs8KeyDer::from(made.signing_key.serialize_der());
    let tls = crate::web::tls_server().with_no_client_auth();
    let tls = Arc::new(tls.with_single_cert(vec![made.cert.der().clone()], key.into()).unwrap());
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("ca.pem"), made.cert.pem()).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let mut child = strata_testing::command(env::current_exe().unwrap());
    child.args(["--ignored", "--exact", "proxies::child"]).current_dir(&directory);
    child
        .env("all_proxy", format!("{proxy_scheme}://me:p%40ss@{}", listener.local_addr().unwrap()));
    child.env("STRATA_TEST_URL", url);
    let client = thread::spawn(move || child.output().unwrap());

    let mut stream: Box<dyn Duplex> = Box::new(listener.accept().unwrap().0);
    for step in script {
        match *step {
            Reconnect => stream = Box::new(listener.accept().unwrap().0),
            Tls => {
                stream = Box::new(StreamOwned::new(
                    ServerConnection::new(Arc::clone(&tls)).unwrap(),
                    stream,
                ));
            }
            Expect(expected) => {
                let mut actual = vec![0; expected.len()];
                stream.read_exact(&mut actual).unwrap();
                assert_eq!(actual.escape_ascii().to_string(), expected.escape_ascii().to_string());
            }
            Headers(authorized) => {
                let head =
                    read_head(&mut stream).replace("Proxy-Authorization", "proxy-authorization");
                assert_eq!(
                    head.contains("proxy-authorization: Basic bWU6cEBzcw=="),
                    authorized,
                    "{head}"
                );
            }
            Send(bytes) => stream.write_all(bytes).and_then(|()| stream.flush()).unwrap(),
        }
    }
    assert!(client.join().unwrap().status.success());
    fs::read_to_string(directory.path().join("result")).unwrap()
}

/// Reserves a port for the target URL. Nothing should connect to it.
fn target() -> (TcpListener, u16) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = listener.local_addr().unwrap().port();
    (listener, port)
}

#[test]
fn forwards_http_with_the_full_url() {
    let (_target, port) = target();
    let url = format!("http://localhost:{port}/a?b");
    let line = format!("GET {url} HTTP/1.1");
    let script = [Tls, Expect(line.as_bytes()), Headers(true), DOCUMENT];
    assert_eq!(fetch("https", &url, &script), "hello");
    assert_eq!(fetch("http", &url, &script[1..]), "hello");
}

#[test]
fn reports_rejected_proxy_credentials() {
    let (_target, port) = target();
    let script = [Headers(true), Send(b"HTTP/1.1 407 No\r\nContent-Length: 0\r\n\r\n")];
    for scheme in ["http", "https"] {
        let error = fetch("http", &format!("{scheme}://localhost:{port}/a"), &script);
        assert!(error.contains("(407") && !error.contains('@'), "{error}");
    }
}

#[test]
fn tunnels_https() {
    let (_target, port) = target();
    let url = format!("https://localhost:{port}/a");
    let line = format!("CONNECT localhost:{port} HTTP/1.1");
    let accept = Send(b"HTTP/1.0 200 Connected\r\n\r\n");
    let script =
        [Tls, Expect(line.as_bytes()), Headers(true), accept, Tls, GET, Headers(false), DOCUMENT];
    assert_eq!(fetch("https", &url, &script), "hello");
    assert_eq!(fetch("http", &url, &script[1..]), "hello");
    let refuse = || [Expect(line.as_bytes()), Headers(true), Send(b"HTTP/1.1 403 No\r\n\r\n")];
    let script: Vec<_> = refuse().into_iter().chain([Reconnect]).chain(refuse()).collect();
    let error = fetch("http", &url, &script);
    assert!(
        error.ends_with("it refused the tunnel (403 Forbidden)") && !error.contains('@'),
        "{error}"
    );
}

#[test]
fn tunnels_through_socks() {
    let (_target, port) = target();
    for (scheme, host, address) in [
        ("socks5h", "localhost", &b"\x03\x09localhost"[..]),
        ("socks5", "127.0.0.1", &[1, 127, 0, 0, 1]),
    ] {
        let url = format!("https://{host}:{port}/a");
        let request = [&[5, 1, 0], address, &port.to_be_bytes()].concat();
        let mut script = [
            Expect(&[5, 1, 2]),
            Send(&[5, 2]),
            Expect(b"\x01\x02me\x04p@ss"),
            Send(&[1, 0]),
            Expect(&request),
            Send(&[5, 0, 0, 1, 0, 0, 0, 0, 0, 0]),
            Tls,
            GET,
            Headers(false),
            DOCUMENT,
        ];
        assert_eq!(fetch(scheme, &url, &script), "hello");
        script[3] = Send(&[1, 1]);
        assert!(
            fetch(scheme, &url, &script[..4]).ends_with("it rejected the user name or password")
        );
    }
}

#[test]
fn a_socks_proxy_need_not_want_the_credentials() {
    let (_target, port) = target();
    let url = format!("http://127.0.0.1:{port}/a");
    let request = [&[5, 1, 0, 1, 127, 0, 0, 1][..], &port.to_be_bytes()].concat();
    // Some answer with the method that they want, and some with "none".
    for refusal in [[5, 0], [5, 0xff]] {
        let mut script = [
            Expect(&[5, 1, 2]),
            Send(&refusal),
            Reconnect,
            Expect(&[5, 1, 0]),
            Send(&[5, 0]),
            Expect(&request),
            Send(&[5, 0, 0, 1, 0, 0, 0, 0, 0, 0]),
            GET,
            Headers(false),
            DOCUMENT,
        ];
        assert_eq!(fetch("socks5", &url, &script), "hello");
        script[4] = Send(&[5, 0xff]);
        assert!(fetch("socks5", &url, &script[..5]).ends_with("it requires authentication"));
    }
}

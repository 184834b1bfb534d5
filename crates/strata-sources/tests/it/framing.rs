//! HTTP message framing, tested with raw responses.

use std::io::{Read, Write as _};
use std::net::TcpListener;
use std::thread;
use std::time::Duration;

use strata_sources::{FetchError, Fetcher, HttpFailure, Options};

pub(crate) fn read_head(stream: &mut impl Read) -> String {
    let (mut head, mut byte) = (String::new(), [0]);
    while !head.ends_with("\r\n\r\n") {
        stream.read_exact(&mut byte).unwrap();
        head.push(byte[0].into());
    }
    head
}

/// Fetches from a server that sends `response` in pieces of `step` bytes, a millisecond apart.
fn fetch(response: &str, step: usize, timeout: Duration) -> Result<String, HttpFailure> {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/", listener.local_addr().unwrap());
    let response = response.to_owned();
    thread::spawn(move || {
        let mut stream = listener.accept()?.0;
        read_head(&mut stream);
        response.as_bytes().chunks(step).try_for_each(|piece| {
            thread::sleep(Duration::from_millis(1));
            stream.write_all(piece)
        })
    });
    let options = Options { whole_limit: timeout, ..Options::default() };
    match Fetcher::new(options).fetch(&url) {
        Ok(document) => Ok(document.text.to_string()),
        Err(FetchError::Http { failure, .. }) => Err(failure),
        Err(other) => panic!("{other:?}"),
    }
}

const CHUNKED: &str = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;signature=0123456789abcdef0123456789\r\nhe\r\n3;a=\"another long extension\"\r\nllo\r\n";

#[test]
fn reads_every_kind_of_body() {
    for response in [
        "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello, and more",
        "HTTP/1.0 200 OK\r\n\r\nhello",
        "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n\r\nhello",
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 200 OK\r\n\r\nhello",
        "HTTP/1.1 200\nContent-Length: 5, 5\n\nhello",
        &format!("{CHUNKED}0\r\n\r\n"),
        &format!("{CHUNKED}0\r\nTrailer: x\r\n\r\n"),
    ] {
        for step in [1, 1000] {
            assert_eq!(fetch(response, step, Duration::MAX).unwrap(), "hello", "{response}");
        }
    }
}

#[test]
fn rejects_truncated_responses() {
    for response in
        ["", "HTTP/1.1 200 OK\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nhello", CHUNKED]
    {
        let result = fetch(response, 1000, Duration::MAX);
        assert!(matches!(result, Err(HttpFailure::Connection(_))), "{response}: {result:?}");
    }
}

#[test]
fn limits_header_size_and_total_time() {
    let endless = format!("HTTP/1.1 200 OK\r\nX: {}", "x".repeat(1 << 20));
    assert!(matches!(fetch(&endless, 1 << 16, Duration::MAX), Err(HttpFailure::Protocol(_))));
    assert!(matches!(
        fetch(&endless, 1, Duration::from_millis(300)),
        Err(HttpFailure::TimedOut(_))
    ));
}

#[test]
fn keeps_semicolons_in_chunks() {
    for step in [1, 7, 1000] {
        let response = format!("{CHUNKED}5\r\n1;a\r\n\r\n0\r\n\r\n");
        assert_eq!(fetch(&response, step, Duration::MAX).unwrap(), "hello1;a\r\n");
    }
}

#[test]
fn rejects_ambiguous_framing() {
    for response in [
        &CHUNKED.replace("1.1", "1.0"),
        "HTTP/1.1 200 OK\r\nContent-Length: 4\r\nContent-Length: 5\r\n\r\nhello",
    ] {
        let result = fetch(response, 1000, Duration::MAX);
        assert!(matches!(result, Err(HttpFailure::Protocol(_))), "{response}: {result:?}");
    }
}

#[test]
fn stops_reading_an_endless_body_over_ipv4_and_ipv6() {
    for listener in ["127.0.0.1:0", "[::1]:0"].into_iter().flat_map(TcpListener::bind) {
        let address = listener.local_addr().unwrap();
        thread::spawn(move || {
            let mut stream = listener.accept()?.0;
            assert!(read_head(&mut stream).contains(&format!("host: {address}\r\n")));
            std::io::copy(&mut b"HTTP/1.1 200 OK\r\n\r\n".chain(std::io::repeat(b'x')), &mut stream)
        });
        let options = Options { max_bytes: 1 << 20, ..Options::default() };
        let error = Fetcher::new(options).fetch(&format!("http://{address}/")).unwrap_err();
        assert!(matches!(error, FetchError::TooLarge { .. }), "{error:?}");
    }
}

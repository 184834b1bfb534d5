//! POST requests, client certificates and streamed answers.

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, mpsc};
use std::thread;

use flate2::Compression;
use flate2::write::GzEncoder;
use rustls::pki_types::PrivatePkcs8KeyDer;
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConnection, StreamOwned};
use strata_sources::{Address, DownloadError, HttpFailure, Options, Post};

use crate::framing::read_head;
use crate::web::{Web, answer};

fn post(url: &str) -> Post {
    let Ok(Address::Http(address)) = Address::parse(url) else { panic!("{url}") };
    Post::json(address, r#"{"query":"nodes"}"#)
}

/// Handles one connection, and returns the address.
fn serve(handle: impl FnOnce(TcpStream) + Send + 'static) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    thread::spawn(move || handle(listener.accept().unwrap().0));
    address
}

/// Returns the head and the body of the request that [`post`] makes.
fn read_request(stream: &mut impl std::io::Read) -> String {
    let head = read_head(stream);
    let mut body = [0; 17];
    stream.read_exact(&mut body).unwrap();
    head + str::from_utf8(&body).unwrap()
}

#[test]
fn sends_json_and_returns_any_status() {
    let address = serve(|mut stream| {
        let request = read_request(&mut stream);
        write!(stream, "HTTP/1.1 400 Bad Request\r\n\r\n{request}").unwrap();
    });
    let mut request = post(&format!("http://me:secret@{address}/query"));
    request.set_header("X-Authentication", "secret").unwrap();
    assert!(!format!("{request:?}").contains("secret"));
    let response = request.send(&Options::default()).unwrap();
    assert_eq!(response.status(), 400);
    let echo = std::io::read_to_string(response).unwrap();
    for part in [
        "POST /query HTTP/1.1\r\n",
        "content-type: application/json\r\n",
        "authorization: Basic bWU6c2VjcmV0\r\n",
        "x-authentication: secret\r\n",
        "\r\n\r\n{\"query\":\"nodes\"}",
    ] {
        assert!(echo.contains(part), "{part}: {echo}");
    }
}

#[test]
fn follows_no_redirect() {
    let web = Web::plain(|_| answer(307, &[("Location", "/elsewhere")], ""));
    assert_eq!(post(&web.url("/")).send(&Options::default()).unwrap().status(), 307);
    assert_eq!(web.asked().len(), 1);
}

#[test]
fn decompresses_as_the_answer_arrives_and_notices_a_cut() {
    for is_complete in [true, false] {
        let (was_read, wait) = mpsc::channel();
        let address = serve(move |mut stream| {
            read_request(&mut stream);
            stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n").unwrap();
            let mut body = GzEncoder::new(stream, Compression::default());
            body.write_all(b"first").and_then(|()| body.flush()).unwrap();
            wait.recv().unwrap();
            if is_complete {
                body.write_all(b"second").unwrap();
            } else {
                body.get_ref().shutdown(std::net::Shutdown::Write).unwrap();
            }
        });
        let mut response = post(&format!("http://{address}/")).send(&Options::default()).unwrap();
        let mut first = [0; 5];
        response.read_exact(&mut first).unwrap();
        assert_eq!(&first, b"first");
        was_read.send(()).unwrap();
        let rest = std::io::read_to_string(response).ok();
        assert_eq!(rest.as_deref(), is_complete.then_some("second"));
    }
}

#[test]
fn presents_a_client_certificate() {
    let directory = tempfile::tempdir().unwrap();
    let [known, unknown] = ["known", "unknown"].map(|name| {
        let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        let path = directory.path().join(name);
        fs::write(&path, made.cert.pem() + &made.signing_key.serialize_pem()).unwrap();
        (path, made)
    });
    let mut roots = RootCertStore::empty();
    roots.add(known.1.cert.der().clone()).unwrap();
    let key = PrivatePkcs8KeyDer::from(known.1.signing_key.serialize_der());
    let verifier =
        WebPkiClientVerifier::builder_with_provider(roots.into(), crate::web::provider());
    let tls = crate::web::tls_server()
        .with_client_cert_verifier(verifier.build().unwrap())
        .with_single_cert(vec![known.1.cert.der().clone()], key.into());
    let tls = Arc::new(tls.unwrap());
    let send = |cert_file, key_file| {
        let session = ServerConnection::new(Arc::clone(&tls)).unwrap();
        let address = serve(move |stream| {
            let mut stream = StreamOwned::new(session, stream);
            if stream.conn.complete_io(&mut stream.sock).is_ok() {
                read_request(&mut stream);
                stream.write_all(b"HTTP/1.1 204 No Content\r\n\r\n").unwrap();
            }
            // Closing with unread input would discard the alert.
            drop(std::io::copy(&mut stream.sock, &mut std::io::sink()));
        });
        let options =
            Options { ca_file: Some(known.0.clone()), cert_file, key_file, ..Options::default() };
        post(&format!("https://{address}/")).send(&options)
    };
    assert_eq!(send(Some(known.0.clone()), None).unwrap().status(), 204);
    for cert_file in [None, Some(unknown.0.clone())] {
        let rejected = send(cert_file, None).unwrap_err();
        assert!(matches!(rejected, DownloadError::Http(HttpFailure::Tls(_))), "{rejected}");
        assert!(rejected.help().contains("client certificate"), "{rejected}");
    }
    let mismatch = send(Some(known.0.clone()), Some(unknown.0)).unwrap_err();
    assert!(matches!(mismatch, DownloadError::Http(HttpFailure::ClientCertificate { .. })));
}

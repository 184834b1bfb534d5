//! A bug fails one request, and not the server.

use std::io::{self, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use strata_files::Memory;
use strata_hiera::{Facts, Tree};
use strata_server::{Access, Checkout, Explorer};

use crate::api;

/// Only the snapshot can open a tree. `lint` panics, and so does a request for `staging`.
fn buggy() -> Arc<Explorer> {
    let files =
        Memory::from_iter([("hiera.yaml", "version: 5"), ("data/common.yaml", "port: 443")]);
    let hosts = [Facts::default().with_name("web1")].into();
    let was_opened = AtomicBool::new(false);
    let mut checkout = Checkout::new(hosts, Arc::new(files), move |_, files| {
        assert!(!was_opened.swap(true, Ordering::Relaxed), "hunter2");
        Tree::open_in(".", files)
    });
    checkout.environments = vec!["production".to_owned(), "staging".to_owned()];
    Explorer::new(checkout, Access::loopback()).unwrap()
}

#[test]
fn a_panic_gives_status_500() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    strata_server::listen(listener, buggy()).unwrap();
    let get = |target: &str| {
        let mut stream = TcpStream::connect(address).unwrap();
        write!(stream, "GET {target} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
            .unwrap();
        io::read_to_string(stream).unwrap()
    };
    // More often than there are threads that compute responses.
    for _ in 0..=strata_server::limits::COMPUTED {
        let response = get("/api/v1/environments/staging/nodes/web1/keys");
        assert!(response.starts_with("HTTP/1.1 500 "), "{response}");
        assert!(
            response.contains(r#""code":"internal""#) && !response.contains("hunter2"),
            "{response}"
        );
    }
    assert!(get("/api/hosts/web1/keys/port").contains(r#""value":443"#));
}

#[test]
fn a_panic_in_lint_is_a_finding() {
    assert_eq!(api(&buggy(), 200, "/findings")["findings"][0]["code"], "internal");
}

//! A bug fails one request, and not the server.

use std::io::{self, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::Arc;

use strata_hiera::{FactSource, Facts, UnknownFact};
use strata_server::{Access, Explorer};
use strata_value::{Key, Map, Value};

use crate::checkout;

/// Facts that panic when they are read.
struct Buggy;

impl FactSource for Buggy {
    fn fact(&self, name: Key, _: &[Key]) -> Result<Option<Value>, UnknownFact> {
        assert!(name != Key::new("role"), "hunter2");
        Ok(None)
    }

    fn all(&self) -> Result<Map, UnknownFact> {
        Ok(Map::default())
    }

    fn names(&self) -> Vec<&str> {
        Vec::new()
    }
}

/// It does not show the host `buggy`. But a new host like it reads its facts.
fn buggy() -> Arc<Explorer> {
    let mut checkout = checkout(&[("facts/web1", "{}"), ("data/common.yaml", "port: 443")]);
    let buggy = Facts::default().with_name("buggy").with_source(Arc::new(Buggy)).unwrap();
    checkout.all_hosts = [checkout.hosts[0].clone(), buggy].into();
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
        let response = get("/api/hosts/like:buggy/keys/port");
        assert!(response.starts_with("HTTP/1.1 500 "), "{response}");
        assert!(
            response.contains(r#""code":"internal""#) && !response.contains("hunter2"),
            "{response}"
        );
    }
    assert!(get("/api/hosts/web1/keys/port").contains(r#""value":443"#));
}

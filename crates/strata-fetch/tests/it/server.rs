//! A web server with prepared answers.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;

#[derive(Clone)]
pub(crate) struct Stub {
    pub url: String,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    answers: BTreeMap<String, Vec<u8>>,
    requests: String,
}

impl Stub {
    /// Starts a server with an answer for all paths.
    pub(crate) fn new(status: u16, body: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let stub = Self { url, state: Arc::default() };
        stub.answer("/", status, body);
        let server = stub.clone();
        thread::spawn(move || {
            for stream in listener.incoming() {
                server.serve(&stream.expect("a client"));
            }
        });
        stub
    }

    /// Sets the answer for the paths with a prefix. The longest prefix wins.
    pub(crate) fn answer(&self, prefix: &str, status: u16, body: impl AsRef<[u8]>) {
        let head = format!("HTTP/1.0 {status} X\r\n\r\n");
        self.state().answers.insert(prefix.to_owned(), [head.as_bytes(), body.as_ref()].concat());
    }

    pub(crate) fn redirect(&self, prefix: &str, status: u16, location: &str) {
        let head = format!("HTTP/1.0 {status} X\r\nLocation: {location}\r\n\r\n");
        self.state().answers.insert(prefix.to_owned(), head.into_bytes());
    }

    /// Returns the text of the requests since the last call.
    pub(crate) fn take_requests(&self) -> String {
        std::mem::take(&mut self.state().requests)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }

    fn serve(&self, mut stream: &TcpStream) {
        let mut reader = BufReader::new(stream);
        let mut request = String::new();
        while !request.ends_with("\r\n\r\n") {
            assert!(reader.read_line(&mut request).expect("a line") > 0);
        }
        let length = request.lines().find_map(|it| it.strip_prefix("content-length: "));
        let length = length.unwrap_or("0").parse().expect("a number");
        reader.take(length).read_to_string(&mut request).expect("a body");

        let mut state = self.state();
        state.requests.push_str(&request);
        let path = request.split(' ').nth(1).expect("a path");
        let found = state.answers.iter().rfind(|(prefix, _)| path.starts_with(*prefix));
        stream.write_all(found.expect("`/` has an answer").1).expect("the client waits");
    }
}

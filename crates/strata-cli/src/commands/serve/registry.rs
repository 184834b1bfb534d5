//! Finds the server of a site. Each server leaves its address in the user's cache directory.

use std::fs;
use std::io::{self, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::time::Duration;

use serde_json::Value;

use crate::directories;

/// Another program may have the port now, and need not answer.
const TIMEOUT: Duration = Duration::from_secs(3);
const MAX_BYTES: u64 = 64 << 20;

/// A failure only means that `--open` starts another server, so it is ignored.
pub(super) fn record(id: &str, address: SocketAddr) {
    if let Some(directory) = directory() {
        let _ = fs::create_dir_all(&directory)
            .and_then(|()| fs::write(directory.join(id), address.to_string()));
    }
}

/// A record outlives its server, so the address is asked which site it serves.
pub(crate) fn find(id: &str) -> Option<SocketAddr> {
    let address = fs::read_to_string(directory()?.join(id)).ok()?.parse().ok()?;
    let site = get(address, "/api/site").ok()?;
    // A server with a token does not tell. The browser will ask for the token.
    (site["id"] == id || site["error"]["code"] == "serve-access").then_some(address)
}

/// Returns the JSON of a response, whatever its status.
pub(crate) fn get(address: SocketAddr, target: &str) -> io::Result<Value> {
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.write_all(format!("GET {target} HTTP/1.0\r\nHost: {address}\r\n\r\n").as_bytes())?;
    let mut response = String::new();
    stream.take(MAX_BYTES).read_to_string(&mut response)?;
    Ok(serde_json::from_str(response.split_once("\r\n\r\n").unwrap_or_default().1)?)
}

fn directory() -> Option<PathBuf> {
    Some(directories::cache()?.join("servers"))
}

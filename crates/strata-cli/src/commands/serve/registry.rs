//! Finds the server of a site. Each server leaves a record in the user's cache directory.
//!
//! A record is one line:
//!
//! ```text
//! 127.0.0.1:7878 public          from `strata serve`
//! 127.0.0.1:7878 private TOKEN   from `lookup --open`
//! ```
//!
//! Older versions wrote only the address. Such a record is ignored, because it may be of a server
//! that `--open` started without a token, and each use would keep that server alive.
//!
//! A record outlives its server, and any user's program may take the port afterwards. So a token is
//! sent only after the program at the address has shown that it knows the token.

use std::fs;
use std::io::{self, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::PathBuf;
use std::time::Duration;

use serde_json::Value;
use strata_server::{Access, Address};

use crate::directories;

/// Another program may have the port now, and need not answer.
const TIMEOUT: Duration = Duration::from_secs(3);
const MAX_BYTES: u64 = 64 << 20;

/// The way to reach a server. It has no `Debug`, because of the token.
pub(crate) struct Record {
    pub address: SocketAddr,
    pub token: Option<String>,
}

impl Record {
    /// Returns the record of the server that runs for a site.
    pub(crate) fn find(site_id: &str) -> Option<Self> {
        let record = Self::parse(&fs::read_to_string(directory()?.join(site_id)).ok()?)?;
        let is_right_server = match &record.token {
            Some(token) => knows_token(record.address, token),
            None => serves_site(record.address, site_id),
        };
        if is_right_server { Some(record) } else { None }
    }

    /// Writes the record to a file that only the user can read.
    pub(super) fn save(&self, site_id: &str) {
        let Some(directory) = directory() else { return };
        let path = directory.join(site_id);
        // A failure only means that `--open` starts another server, so it is ignored.
        let _ = fs::create_dir_all(&directory);
        // Writing into an old file would keep its mode.
        let _ = fs::remove_file(&path);
        let _ = strata_sources::publish::create_new(&path, self.line().as_bytes());
    }

    pub(super) fn line(&self) -> String {
        match &self.token {
            Some(token) => format!("{} private {token}", self.address),
            None => format!("{} public", self.address),
        }
    }

    pub(super) fn parse(line: &str) -> Option<Self> {
        let mut words = line.split_whitespace();
        let address = words.next()?.parse().ok()?;
        let token = match words.next()? {
            "public" => None,
            "private" => Some(words.next()?.to_owned()),
            _ => return None,
        };
        Some(Self { address, token })
    }

    /// Returns the URL of a page, with the token if the server has one.
    pub(crate) fn url(&self, page: &Address) -> String {
        format!("http://{}{}{page}", self.address, self.prefix())
    }

    /// Returns the JSON of a response, whatever its status.
    pub(crate) fn get(&self, target: &str) -> io::Result<Value> {
        get(self.address, &format!("{}{target}", self.prefix()))
    }

    pub(super) fn prefix(&self) -> String {
        self.token.as_ref().map_or_default(|token| format!("/{token}"))
    }
}

/// Returns 256 random bits in hexadecimal.
pub(super) fn random_word() -> io::Result<String> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|error| io::Error::other(error.to_string()))?;
    Ok(hex::encode(bytes))
}

/// Asks for a proof, so that a stranger on the port never sees the token.
fn knows_token(address: SocketAddr, token: &str) -> bool {
    let Ok(challenge) = random_word() else { return false };
    let answer = get(address, &format!("/proof?challenge={challenge}"));
    answer.is_ok_and(|answer| answer["proof"] == Access::proof(token, &challenge))
}

fn serves_site(address: SocketAddr, site_id: &str) -> bool {
    let Ok(site) = get(address, "/api/site") else { return false };
    // A server with `--token-file` does not tell. The browser will ask for the token.
    site["id"] == site_id || site["error"]["code"] == "serve-access"
}

fn get(address: SocketAddr, target: &str) -> io::Result<Value> {
    let request = format!("GET {target} HTTP/1.0\r\nHost: {address}\r\n\r\n");
    let mut stream = TcpStream::connect_timeout(&address, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.write_all(request.as_bytes())?;
    let mut response = String::new();
    stream.take(MAX_BYTES).read_to_string(&mut response)?;
    let (_head, body) = response.split_once("\r\n\r\n").unwrap_or_default();
    Ok(serde_json::from_str(body)?)
}

fn directory() -> Option<PathBuf> {
    Some(directories::cache()?.join("servers"))
}

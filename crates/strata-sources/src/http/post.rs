//! Queries whose answer may not fit in memory.

use std::fmt;
use std::io::{self, Read};

use url::Url;

use super::body;
use super::client::Client;
use super::failure::HttpFailure;
use crate::download::{self, Download, DownloadError};
use crate::{HttpAddress, Options};

/// A POST request with a JSON body. It uses no cache and follows no redirect, so its headers reach
/// only the named server. `Debug` shows neither headers nor body.
///
/// ```no_run
/// use strata_sources::{Address, Options, Post};
///
/// let Address::Http(address) = Address::parse("https://puppetdb:8081/pdb/query/v4")? else { panic!() };
/// let mut options = Options::default();
/// options.cert_file = Some("client.pem".into());
///
/// let mut response = Post::json(address, r#"{"query": "nodes {}"}"#).send(&options)?;
/// assert_eq!(response.status(), 200);
/// std::io::copy(&mut response, &mut std::io::stdout())?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct Post {
    address: HttpAddress,
    headers: Vec<(String, String)>,
    json: String,
}

impl Post {
    /// Prepares the request, without connecting.
    pub fn json(address: HttpAddress, json: impl Into<String>) -> Self {
        Self { address, headers: Vec::new(), json: json.into() }
    }

    /// Sets a header, like [`Download::set_header`].
    pub fn set_header(&mut self, name: &str, value: &str) -> Result<(), DownloadError> {
        self.headers.push(download::header(name, value)?);
        Ok(())
    }

    /// Sends the request, and returns the response whatever its status.
    ///
    /// [`Options::whole_limit`] limits the wait for the response, and then each wait for more data.
    pub fn send(&self, options: &Options) -> Result<PostResponse, DownloadError> {
        Download::require_possible(options)?;
        self.exchange(options).map_err(DownloadError::Http)
    }

    fn exchange(&self, options: &Options) -> Result<PostResponse, HttpFailure> {
        let url = Url::parse(self.address.request_url()).map_err(|_| HttpFailure::BadUrl)?;
        let authorization = self.address.authorization();
        let mut headers = vec![("content-type", "application/json")];
        headers.extend(super::private_headers(authorization.as_deref(), &self.headers));
        let mut response = Client::new(options)?.send(&url, &headers, Some(&self.json))?;
        response.limit_only_pauses();
        Ok(PostResponse { status: response.status().as_u16(), body: body::decoded(response)? })
    }
}

impl fmt::Debug for Post {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Post({})", self.address)
    }
}

/// The answer to a [`Post`]. Reading decompresses the body as it arrives, and fails if the body is
/// cut off. The caller limits its size.
pub struct PostResponse {
    status: u16,
    body: Box<dyn Read + Send>,
}

impl PostResponse {
    /// Returns the HTTP status.
    pub fn status(&self) -> u16 {
        self.status
    }
}

impl Read for PostResponse {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.body.read(buffer)
    }
}

impl fmt::Debug for PostResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PostResponse({})", self.status)
    }
}

//! Queries whose answer may not fit in memory.

use std::fmt;

use url::Url;

use super::client::Client;
use super::failure::HttpFailure;
use super::response::HttpResponse;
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
    pub fn send(&self, options: &Options) -> Result<HttpResponse, DownloadError> {
        Download::require_possible(options)?;
        self.exchange(options).map_err(DownloadError::Http)
    }

    fn exchange(&self, options: &Options) -> Result<HttpResponse, HttpFailure> {
        let url = Url::parse(self.address.request_url()).map_err(|_| HttpFailure::BadUrl)?;
        let authorization = self.address.authorization();
        let mut headers = vec![("content-type", "application/json")];
        headers.extend(super::private_headers(authorization.as_deref(), &self.headers));
        let response = Client::new(options)?.send(&url, &headers, Some(&self.json))?;
        HttpResponse::new(response, &url)
    }
}

impl fmt::Debug for Post {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Post({})", self.address)
    }
}

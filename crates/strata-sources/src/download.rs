//! Downloads files that may not fit in memory.

use std::fmt;
use std::io::{self, Write};

#[cfg(feature = "http")]
use crate::http::{self, HttpFailure, HttpResponse};
use crate::{Address, HttpAddress, Options};

/// A GET request for a file of any size. It uses no cache and ignores `Content-Encoding`.
///
/// Credentials and headers follow a redirect only to the same host and port, and never from `https`
/// to `http`. `Debug` shows neither.
#[derive(Clone)]
pub struct Download {
    address: HttpAddress,
    headers: Vec<(String, String)>,
}

impl Download {
    /// Prepares the request, without connecting.
    pub fn new(address: HttpAddress) -> Self {
        Self { address, headers: Vec::new() }
    }

    /// Sets a header, which replaces a default of the same name. Surrounding whitespace is dropped.
    pub fn set_header(&mut self, name: &str, value: &str) -> Result<(), DownloadError> {
        self.headers.push(header(name, value)?);
        Ok(())
    }

    /// Returns the address of the first request.
    pub fn address(&self) -> &HttpAddress {
        &self.address
    }

    /// Returns the strings that must not be shown: user info, query values and header values.
    pub fn secrets(&self) -> impl Iterator<Item = String> {
        self.address.secrets().chain(self.headers.iter().map(|(_, value)| value.clone()))
    }

    /// Fails if this build or these options rule out all downloads. It does not connect.
    pub fn require_possible(options: &Options) -> Result<(), DownloadError> {
        match (cfg!(feature = "http"), options.offline) {
            (false, _) => Err(DownloadError::NotBuilt),
            (true, true) => Err(DownloadError::Offline),
            (true, false) => Ok(()),
        }
    }

    /// Writes the file to `out`. After an error, `out` may hold a part of it.
    ///
    /// [`Options::whole_limit`] limits the wait for the response, and then each wait for more data.
    #[cfg_attr(not(feature = "http"), expect(unused_variables, reason = "only HTTP writes"))]
    pub fn write_to(&self, out: &mut dyn Write, options: &Options) -> Result<(), DownloadError> {
        Self::require_possible(options)?;
        #[cfg(feature = "http")]
        http::download(&self.address, &self.headers, out, options)?;
        Ok(())
    }

    /// Sends the request to an API, and returns the decoded response whatever its status.
    ///
    /// It returns a redirect that the headers may not follow, instead of going on without them.
    #[cfg(feature = "http")]
    pub fn send(&self, options: &Options) -> Result<HttpResponse, DownloadError> {
        Self::require_possible(options)?;
        http::get_from_one_server(&self.address, &self.headers, options)
            .map_err(DownloadError::Http)
    }

    /// Like [`Self::write_to`], into memory. The file may have up to `limit` bytes.
    pub fn read(&self, limit: u64, options: &Options) -> Result<Vec<u8>, DownloadError> {
        let mut out = Bounded { bytes: Vec::new(), limit };
        match self.write_to(&mut out, options) {
            Err(DownloadError::Write(_)) => Err(DownloadError::TooLarge(limit)),
            result => result.map(|()| out.bytes),
        }
    }
}

/// Reads a file of up to `limit` bytes from `http(s)://…` or `s3://…` into memory.
pub fn download_whole(
    address: &str,
    limit: u64,
    options: &Options,
) -> Result<Vec<u8>, DownloadError> {
    Download::require_possible(options)?;
    #[cfg(feature = "s3")]
    if let Some((bucket, key)) = crate::S3::split(address).filter(|(_, key)| !key.is_empty()) {
        let object = crate::S3::open(bucket, options).and_then(|it| it.get(key, limit));
        let object = object.map_err(DownloadError::S3)?;
        let content = object.ok_or(DownloadError::Http(HttpFailure::NotFound))?.content;
        return if content.len() as u64 > limit {
            Err(DownloadError::TooLarge(limit))
        } else {
            Ok(content)
        };
    }
    let Ok(Address::Http(address)) = Address::parse(address) else {
        return Err(DownloadError::Address);
    };
    Download::new(address).read(limit, options)
}

/// Takes bytes up to a limit.
struct Bounded {
    bytes: Vec<u8>,
    limit: u64,
}

impl Write for Bounded {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if (self.bytes.len() + bytes.len()) as u64 > self.limit {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.bytes.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Checks a header, and trims its value (RFC 9110, sections 5.5 and 5.6.2).
pub(crate) fn header(name: &str, value: &str) -> Result<(String, String), DownloadError> {
    let is_token = |c: char| c.is_ascii_alphanumeric() || "!#$%&'*+-.^_`|~".contains(c);
    let is_control = |c: char| c.is_ascii_control() && c != '\t';
    let value = value.trim_ascii();
    if name.is_empty() || !name.chars().all(is_token) || value.contains(is_control) {
        return Err(DownloadError::Header);
    }
    Ok((name.to_owned(), value.to_owned()))
}

impl fmt::Debug for Download {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Download({})", self.address)
    }
}

/// The reason why a [`Download`] or a `Post` failed. It quotes neither the request nor the response body.
#[derive(Debug)]
pub enum DownloadError {
    /// A header's name or value is invalid.
    Header,
    /// The feature `http` was disabled at build time.
    NotBuilt,
    /// [`Options::offline`] is set.
    Offline,
    /// The request failed.
    #[cfg(feature = "http")]
    Http(HttpFailure),
    /// Writing the file failed.
    Write(io::Error),
    /// The address is malformed.
    Address,
    /// The file has more than this many bytes.
    TooLarge(u64),
    /// The request to S3 failed.
    #[cfg(feature = "s3")]
    S3(crate::S3Failure),
}

impl DownloadError {
    fn describe(&self) -> (String, String) {
        let (message, help): (&str, &str) = match self {
            Self::Header => {
                ("a header is not valid", "use a name such as `X-Token`, and a value on one line")
            }
            Self::NotBuilt => {
                ("this build does not support HTTP", "rebuild with the `http` feature")
            }
            Self::Offline => ("downloads are not available offline", "run it again while online"),
            #[cfg(feature = "http")]
            Self::Http(
                failure @ (HttpFailure::CredentialsMissing | HttpFailure::CredentialsRefused),
            ) => (&failure.message(), "check the credentials; they go to the first host only"),
            #[cfg(feature = "http")]
            Self::Http(failure) => (&failure.message(), &failure.help()),
            #[cfg(feature = "s3")]
            Self::S3(failure) => (&failure.message(), &failure.help()),
            Self::Address => {
                ("the address is not valid", "write `https://HOST/PATH` or `s3://BUCKET/KEY`")
            }
            Self::TooLarge(limit) => {
                (&format!("the file is larger than {limit} bytes"), "use a smaller file")
            }
            Self::Write(error) => {
                (&format!("cannot write the file: {error}"), "check the free disk space")
            }
        };
        (message.to_owned(), help.to_owned())
    }
}

message_and_help!(DownloadError);

impl std::error::Error for DownloadError {}

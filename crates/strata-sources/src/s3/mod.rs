//! Reads and writes objects in Amazon S3, and in servers with the same API.
//!
//! The requests are those of the S3 API reference: `GetObject`, `PutObject`, `DeleteObject` and
//! `ListObjectsV2`. `reqsign` signs them, and gets credentials from single sign-on, programs, containers and
//! instances. Settings, roles and retries follow botocore, the library of the AWS CLI.
//!
//! The crate `object_store` (0.14) does not fit. It cannot name the key `a//b`, and reads `a` for `/a` or
//! `a/`. One key like `a//b` fails a whole listing, so a stray report would hide all others. It also has
//! the code of an error only within a message, which quotes the server's answer with any token in it.

mod conditional;
mod credentials;
mod failure;
mod profiles;
mod request;
mod retry;
mod session;
mod settings;
mod sts;
mod system;

use std::sync::Mutex;

use hyper::header::ETAG;
use serde::Deserialize;

use crate::fetch::Options;
use crate::http::HttpFailure;
use credentials::Credentials;
pub use failure::S3Failure;
use request::{BucketRequest, header};
use session::Session;
use settings::DEFAULT_REGION;

/// The limit for an answer that is not an object. A page of 1,000 long keys has less.
const MAX_ANSWER_BYTES: u64 = 4 << 20;

/// One bucket. Calls block, and may come from many threads.
///
/// The credentials, the region and the endpoint are those of the AWS tools: from `AWS_…` variables, from
/// `~/.aws`, or from the role of the container or the instance. A request is sent up to five times, and
/// the timeouts of [`Options`] apply to each attempt.
pub struct S3 {
    bucket: String,
    /// The server's answers correct it.
    region: Mutex<String>,
    credentials: Credentials,
    session: Session,
}

/// An object, as it was read.
pub struct S3Object {
    /// At most one chunk more than the limit.
    pub content: Vec<u8>,
    /// Its entity tag, for [`S3::replace`].
    pub version: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Listing {
    #[serde(default)]
    contents: Vec<Listed>,
    #[serde(default)]
    is_truncated: String,
    next_continuation_token: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Listed {
    key: String,
}

impl S3 {
    /// Splits `s3://BUCKET/KEY`. The key may be empty.
    pub fn split(address: &str) -> Option<(&str, &str)> {
        let rest = address.strip_prefix("s3://")?;
        let (bucket, key) = rest.split_once('/').unwrap_or((rest, ""));
        let is_in_name = |byte: u8| byte.is_ascii_alphanumeric() || b"-._".contains(&byte);
        let is_valid = !bucket.is_empty() && bucket.bytes().all(is_in_name) && !has_dot_step(rest);
        is_valid.then_some((bucket, key))
    }

    /// Reads the settings, without connecting.
    pub fn open(bucket: &str, options: &Options) -> Result<Self, S3Failure> {
        let session = Session::open(options)?;
        let region = session.settings.region.as_deref().unwrap_or(DEFAULT_REGION);
        Ok(Self {
            bucket: bucket.to_owned(),
            region: Mutex::new(region.to_owned()),
            credentials: Credentials::default(),
            session,
        })
    }

    /// Reads an object, or returns `None` if there is none. Stops soon after `limit` bytes.
    pub fn get(&self, key: &str, limit: u64) -> Result<Option<S3Object>, S3Failure> {
        match self.send(&BucketRequest::get(key, limit)) {
            Ok(response) => {
                let version = header(&response, ETAG.as_str()).unwrap_or_default().to_owned();
                Ok(Some(S3Object { content: response.into_body().into(), version }))
            }
            Err(S3Failure::Refused { code, .. }) if code == "NoSuchKey" => Ok(None),
            Err(failure) => Err(failure),
        }
    }

    /// Creates or replaces an object. Readers see the old content or the new one.
    pub fn put(&self, key: &str, content: &[u8]) -> Result<(), S3Failure> {
        self.send(&BucketRequest::put(key, content, None)).map(drop)
    }

    /// Deletes an object. One that is missing already is not an error.
    pub fn delete(&self, key: &str) -> Result<(), S3Failure> {
        // The URL of such a key names another object, or the bucket itself.
        if key.is_empty() || has_dot_step(key) {
            return Err(HttpFailure::BadUrl.into());
        }
        match self.send(&BucketRequest::delete(key)) {
            Err(S3Failure::Refused { status: 404, code }) if code != "NoSuchBucket" => Ok(()),
            result => result.map(drop),
        }
    }

    /// Lists the keys that start with a prefix. Stops soon after `limit` of them.
    pub fn list(&self, prefix: &str, limit: usize) -> Result<Vec<String>, S3Failure> {
        let invalid = |reason: &str| S3Failure::Http(HttpFailure::Protocol(reason.to_owned()));
        let mut keys = Vec::new();
        let mut token: Option<String> = None;
        // A page may be empty, so a server could go on forever.
        for _ in 0..=limit {
            let response = self.send(&BucketRequest::list(prefix, token.as_deref()))?;
            let page: Listing = quick_xml::de::from_reader(&response.body()[..])
                .map_err(|_| invalid("the listing is not valid"))?;
            keys.extend(page.contents.into_iter().map(|it| it.key));
            let next = page.next_continuation_token.filter(|it| !it.is_empty());
            if keys.len() > limit || next.is_none() && page.is_truncated != "true" {
                return Ok(keys);
            }
            if next.is_none() || next == token {
                return Err(invalid("the listing is incomplete, and names no further page"));
            }
            token = next;
        }
        Err(invalid("the listing does not end"))
    }
}

/// A URL cannot name a key with `.` or `..` as a step.
fn has_dot_step(key: &str) -> bool {
    key.split('/').any(|step| matches!(step, "." | ".."))
}

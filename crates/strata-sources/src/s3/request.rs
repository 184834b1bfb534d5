//! Gets one request through to a bucket, in whichever region that is.

use std::sync::PoisonError;

use base64ct::{Base64, Encoding as _};
use hyper::body::Bytes;
use hyper::header::{CONTENT_LENGTH, HeaderName};
use hyper::http::{Method, Request, Response, StatusCode};
use md5::{Digest as _, Md5};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use super::failure::ErrorBody;
use super::retry::Retries;
use super::{MAX_ANSWER_BYTES, S3, S3Failure};
use crate::http::HttpFailure;

/// What Signature Version 4 escapes in a query. In a path, `/` stays too.
const IN_QUERY: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
const IN_PATH: &AsciiSet = &IN_QUERY.remove(b'/');

pub(super) struct BucketRequest<'a> {
    method: Method,
    /// What follows the bucket in the URL.
    target: String,
    condition: Option<(HeaderName, &'a str)>,
    body: Bytes,
    /// The limit in bytes, if the answer is an object.
    object_limit: Option<u64>,
}

impl<'a> BucketRequest<'a> {
    pub(super) fn get(key: &str, limit: u64) -> Self {
        Self { object_limit: Some(limit), ..Self::new(Method::GET, key) }
    }

    pub(super) fn put(key: &str, content: &[u8], condition: Option<(HeaderName, &'a str)>) -> Self {
        Self { body: Bytes::copy_from_slice(content), condition, ..Self::new(Method::PUT, key) }
    }

    pub(super) fn delete(key: &str) -> Self {
        Self::new(Method::DELETE, key)
    }

    pub(super) fn list(prefix: &str, token: Option<&str>) -> Self {
        let mut target = format!("?list-type=2&prefix={}", utf8_percent_encode(prefix, IN_QUERY));
        if let Some(token) = token {
            target.push_str("&continuation-token=");
            target.extend(utf8_percent_encode(token, IN_QUERY));
        }
        Self { target, ..Self::new(Method::GET, "") }
    }

    fn new(method: Method, key: &str) -> Self {
        let target = utf8_percent_encode(key, IN_PATH).to_string();
        Self { method, target, condition: None, body: Bytes::new(), object_limit: None }
    }

    fn to_http(&self, bucket_url: &str) -> Result<Request<Bytes>, HttpFailure> {
        let url = format!("{bucket_url}/{}", self.target);
        let mut request = Request::builder().method(&self.method).uri(url);
        if let Some((name, value)) = &self.condition {
            request = request.header(name, *value);
        }
        // A bucket with Object Lock refuses an object without a checksum. Every server knows this one.
        if self.method == Method::PUT {
            request =
                request.header("content-md5", Base64::encode_string(&Md5::digest(&self.body)));
        }
        // S3 requires a length, and hyper leaves it out if it is zero.
        if self.method == Method::PUT && self.body.is_empty() {
            request = request.header(CONTENT_LENGTH, 0);
        }
        request.body(self.body.clone()).map_err(|_| HttpFailure::BadUrl)
    }

    fn has_succeeded(&self, response: &Response<Bytes>) -> bool {
        if self.object_limit.is_some() {
            return response.status() == StatusCode::OK;
        }
        // S3 may meet an error after it has sent the status.
        response.status().is_success() && ErrorBody::of(response).code.is_empty()
    }
}

impl S3 {
    pub(super) fn send(&self, request: &BucketRequest<'_>) -> Result<Response<Bytes>, S3Failure> {
        Retries::new(self.session.settings.attempts).run(|| self.attempt(request))
    }

    /// Corrects the region and renews the credentials, each at most once.
    pub(super) fn attempt(
        &self,
        request: &BucketRequest<'_>,
    ) -> Result<Response<Bytes>, S3Failure> {
        let session = &self.session;
        let limit = MAX_ANSWER_BYTES.max(request.object_limit.unwrap_or(0));
        let mut has_moved = false;
        let mut has_renewed = false;
        loop {
            let region = self.region.lock().unwrap_or_else(PoisonError::into_inner).clone();
            let unsigned = request.to_http(&session.settings.bucket_url(&self.bucket, &region))?;
            let credential = self.credentials.get(session)?;
            let response =
                session.send(session.sign(unsigned, &credential, "s3", &region)?, limit)?;
            if request.has_succeeded(&response) {
                return Ok(response);
            }
            let failure = S3Failure::of_response(&response);
            if !has_moved && let Some(other) = bucket_region(&response).filter(|it| *it != region) {
                *self.region.lock().unwrap_or_else(PoisonError::into_inner) = other;
                has_moved = true;
            } else if !has_renewed && failure.blames_credentials() {
                // An agent outlives its keys, and another program may have written new ones.
                self.credentials.forget(&credential);
                has_renewed = true;
            } else {
                return Err(failure);
            }
        }
    }
}

pub(super) fn header<'r>(response: &'r Response<Bytes>, name: &str) -> Option<&'r str> {
    response.headers().get(name)?.to_str().ok()
}

fn bucket_region(response: &Response<Bytes>) -> Option<String> {
    let name = match header(response, "x-amz-bucket-region") {
        Some(name) => name.to_owned(),
        None => ErrorBody::of(response).region,
    };
    // A region becomes part of a host name.
    let is_valid =
        !name.is_empty() && name.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'-');
    is_valid.then_some(name)
}

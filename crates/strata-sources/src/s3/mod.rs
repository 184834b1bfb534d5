//! Reads and writes objects in Amazon S3, and in servers with the same API.
//!
//! `reqsign` finds the credentials and signs the requests. The requests are those of the S3 API reference:
//! `GetObject`, `PutObject` and `ListObjectsV2`.

mod failure;
mod system;

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use hyper::body::Bytes;
use hyper::header::{ETAG, IF_MATCH, IF_NONE_MATCH};
use hyper::http::{Method, Request, Response, StatusCode};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqsign_aws_v4::{Credential, DefaultCredentialProvider, RequestSigner, SharedConfig};
use reqsign_core::{Context, Signer};
use serde::Deserialize;

use crate::fetch::Options;
use crate::http::{HttpFailure, Pool};
use crate::runtime::Runtime;
pub use failure::S3Failure;

/// What Signature Version 4 escapes in a query. In a path, `/` stays too.
const IN_QUERY: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
const IN_PATH: &AsciiSet = &IN_QUERY.remove(b'/');

const DEFAULT_REGION: &str = "us-east-1";
/// The limit for an answer that is not an object. A page of 1,000 long keys has less.
const MAX_ANSWER_BYTES: u64 = 4 << 20;
/// S3 answers some requests with status 500 or 503, and expects them again.
const PAUSES: [Duration; 3] =
    [Duration::from_millis(100), Duration::from_millis(500), Duration::from_secs(2)];

/// One bucket. Calls block, and may come from many threads.
///
/// The credentials, the region and the endpoint are those of the AWS tools: from `AWS_…` variables, from
/// `~/.aws`, or from the role of the container or the instance.
pub struct S3 {
    bucket: String,
    endpoint: Option<String>,
    context: Context,
    region: Mutex<Region>,
    pool: Pool,
    runtime: Runtime,
}

#[derive(Clone)]
struct Region {
    name: String,
    signer: Signer<Credential>,
}

/// An object, as it was read.
#[non_exhaustive]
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
        // A URL cannot name a key with `.` or `..` as a step.
        let is_valid = !bucket.is_empty()
            && bucket.bytes().all(is_in_name)
            && rest.split('/').all(|step| !matches!(step, "." | ".."));
        is_valid.then_some((bucket, key))
    }

    /// Reads the settings, without connecting.
    pub fn open(bucket: &str, options: &Options) -> Result<Self, S3Failure> {
        let runtime = Runtime::start().map_err(HttpFailure::Connection)?;
        let pool = Pool::new(options)?;
        let context = system::context(pool.clone());
        let profile = runtime.block_on(SharedConfig::new().load(&context));
        let profile = profile.map_err(|_| S3Failure::Settings)?;
        let own_endpoint = context.env_var("AWS_ENDPOINT_URL_S3");
        let endpoint =
            own_endpoint.as_deref().or(profile.endpoint_url()).filter(|it| !it.is_empty());
        let region = profile.region().filter(|it| !it.is_empty()).unwrap_or(DEFAULT_REGION);
        Ok(Self {
            bucket: bucket.to_owned(),
            endpoint: endpoint.map(|it| it.trim_end_matches('/').to_owned()),
            region: Mutex::new(Region::new(region, &context)),
            context,
            pool,
            runtime,
        })
    }

    /// Reads an object, or returns `None` if there is none. Stops soon after `limit` bytes.
    pub fn get(&self, key: &str, limit: u64) -> Result<Option<S3Object>, S3Failure> {
        let limit = limit.max(MAX_ANSWER_BYTES);
        match self.send(&Method::GET, &path(key), None, &Bytes::new(), limit) {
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
        let content = Bytes::copy_from_slice(content);
        self.send(&Method::PUT, &path(key), None, &content, MAX_ANSWER_BYTES).map(drop)
    }

    /// Like [`Self::put`], if the object still has this version, or is still absent. Returns whether it was.
    pub fn replace(
        &self,
        key: &str,
        content: &[u8],
        version: Option<&str>,
    ) -> Result<bool, S3Failure> {
        let condition =
            version.map_or((IF_NONE_MATCH.as_str(), "*"), |version| (IF_MATCH.as_str(), version));
        let content = Bytes::copy_from_slice(content);
        match self.send(&Method::PUT, &path(key), Some(condition), &content, MAX_ANSWER_BYTES) {
            Ok(_) => Ok(true),
            Err(S3Failure::Refused { status: 409 | 412, .. }) => Ok(false),
            Err(failure) => Err(failure),
        }
    }

    /// Lists the keys that start with a prefix. Stops soon after `limit` of them.
    pub fn list(&self, prefix: &str, limit: usize) -> Result<Vec<String>, S3Failure> {
        let first_page = format!("?list-type=2&prefix={}", utf8_percent_encode(prefix, IN_QUERY));
        let mut query = first_page.clone();
        let mut keys = Vec::new();
        // A page may be empty, so a server could go on forever.
        for _ in 0..=limit {
            let response =
                self.send(&Method::GET, &query, None, &Bytes::new(), MAX_ANSWER_BYTES)?;
            let page: Listing = quick_xml::de::from_reader(&response.body()[..])
                .map_err(|_| HttpFailure::Protocol("the listing is not valid".to_owned()))?;
            keys.extend(page.contents.into_iter().map(|it| it.key));
            let token = page.next_continuation_token.filter(|it| !it.is_empty());
            let Some(token) = token.filter(|_| keys.len() <= limit) else { return Ok(keys) };
            query = format!(
                "{first_page}&continuation-token={}",
                utf8_percent_encode(&token, IN_QUERY)
            );
        }
        Err(HttpFailure::Protocol("the listing does not end".to_owned()).into())
    }

    /// `target` is what follows the bucket in the URL.
    fn send(
        &self,
        method: &Method,
        target: &str,
        condition: Option<(&str, &str)>,
        body: &Bytes,
        limit: u64,
    ) -> Result<Response<Bytes>, S3Failure> {
        let digest = system::hex_sha256(body);
        let mut pauses = PAUSES.into_iter();
        loop {
            let region = self.region.lock().unwrap_or_else(PoisonError::into_inner).clone();
            let mut request = Request::builder()
                .method(method)
                .uri(format!("{}/{target}", self.base(&region.name)))
                .header("x-amz-content-sha256", &digest);
            if let Some((name, value)) = condition {
                request = request.header(name, value);
            }
            let (mut head, ()) = request.body(()).map_err(|_| HttpFailure::BadUrl)?.into_parts();
            let signed = self.runtime.block_on(region.signer.sign(&mut head, None));
            signed.map_err(|_| S3Failure::NoCredentials)?;
            let request = Request::from_parts(head, body.clone());
            let response = self.runtime.block_on(self.pool.send(request, limit))?;
            if response.status() == StatusCode::OK {
                return Ok(response);
            }
            let own_region = header(&response, "x-amz-bucket-region")
                .filter(|it| *it != region.name && is_region(it));
            match (pauses.next(), own_region) {
                (Some(_), Some(name)) => {
                    let mut region = self.region.lock().unwrap_or_else(PoisonError::into_inner);
                    *region = Region::new(name, &self.context);
                }
                (Some(pause), None) if response.status().is_server_error() => {
                    std::thread::sleep(pause);
                }
                _ => return Err(S3Failure::of_response(&response)),
            }
        }
    }

    fn base(&self, region: &str) -> String {
        let bucket = &self.bucket;
        let domain = if region.starts_with("cn-") { "amazonaws.com.cn" } else { "amazonaws.com" };
        match &self.endpoint {
            Some(endpoint) => format!("{endpoint}/{bucket}"),
            // Amazon's certificates do not cover a name with more dots.
            None if bucket.contains('.') => format!("https://s3.{region}.{domain}/{bucket}"),
            None => format!("https://{bucket}.s3.{region}.{domain}"),
        }
    }
}

impl Region {
    fn new(name: &str, context: &Context) -> Self {
        let provider = DefaultCredentialProvider::new();
        let signer = Signer::new(context.clone(), provider, RequestSigner::new("s3", name));
        Self { name: name.to_owned(), signer }
    }
}

fn path(key: &str) -> String {
    utf8_percent_encode(key, IN_PATH).to_string()
}

fn header<'r>(response: &'r Response<Bytes>, name: &str) -> Option<&'r str> {
    response.headers().get(name)?.to_str().ok()
}

/// A region becomes part of a host name.
fn is_region(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}

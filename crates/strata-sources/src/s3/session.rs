//! Signs and sends single requests, for S3 and for the services that give out credentials.

use hyper::body::Bytes;
use hyper::http::{Request, Response};
use reqsign_aws_v4::{Credential, RequestSigner};
use reqsign_core::{Context, ProvideCredential, SignRequest as _};

use super::settings::Settings;
use super::{S3Failure, system};
use crate::fetch::Options;
use crate::http::{HttpFailure, Pool};
use crate::runtime::Runtime;

/// Its calls drop the errors of `reqsign`, which can quote credentials.
pub(super) struct Session {
    pub settings: Settings,
    pub context: Context,
    pool: Pool,
    runtime: Runtime,
}

impl Session {
    pub(super) fn open(options: &Options) -> Result<Self, S3Failure> {
        let context = system::context();
        let settings = Settings::read(&context)?;
        let ca_file = options.ca_file.clone().or_else(|| settings.ca_bundle.clone());
        let pool = Pool::new(&Options { ca_file, ..options.clone() })?;
        let runtime = Runtime::start().map_err(HttpFailure::Connection)?;
        Ok(Self { settings, context: context.with_http_send(pool.clone()), pool, runtime })
    }

    /// Returns `None` if this source of credentials is not configured.
    pub(super) fn ask(
        &self,
        source: &impl ProvideCredential<Credential = Credential>,
    ) -> Result<Option<Credential>, S3Failure> {
        let answer = self.runtime.block_on(source.provide_credential(&self.context));
        answer.map_err(|_| S3Failure::NoCredentials)
    }

    pub(super) fn sign(
        &self,
        request: Request<Bytes>,
        credential: &Credential,
        service: &str,
        region: &str,
    ) -> Result<Request<Bytes>, S3Failure> {
        let (mut head, body) = request.into_parts();
        if !matches!(head.uri.scheme_str(), Some("http" | "https")) {
            return Err(HttpFailure::BadUrl.into());
        }
        let digest = system::hex_sha256(&body).parse().expect("hexadecimal digits fit a header");
        head.headers.insert("x-amz-content-sha256", digest);
        // Only the server can tell expired credentials from a wrong clock.
        let credential = Credential { expires_in: None, ..credential.clone() };
        let signer = RequestSigner::new(service, region);
        let signing = signer.sign_request(&self.context, &mut head, Some(&credential), None);
        self.runtime.block_on(signing).map_err(|_| S3Failure::NoCredentials)?;
        Ok(Request::from_parts(head, body))
    }

    /// See [`Pool::send`].
    pub(super) fn send(
        &self,
        request: Request<Bytes>,
        limit: u64,
    ) -> Result<Response<Bytes>, HttpFailure> {
        self.runtime.block_on(self.pool.send(request, limit))
    }
}

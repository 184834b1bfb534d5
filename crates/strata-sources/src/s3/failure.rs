//! S3 errors.

use hyper::body::Bytes;
use hyper::http::Response;
use serde::Deserialize;

use super::retry;
use crate::http::HttpFailure;
use crate::tls;

/// The reason why a request to S3 failed. It quotes no credential.
#[derive(Debug)]
pub enum S3Failure {
    /// A file in `~/.aws` is malformed.
    Settings,
    /// No source has valid credentials.
    NoCredentials,
    /// The server did not answer.
    Http(HttpFailure),
    /// The server answered with an error.
    Refused {
        /// The HTTP status.
        status: u16,
        /// Such as `AccessDenied`. It is empty if the answer has none.
        code: String,
    },
    /// A profile is missing, or its settings do not work.
    Profile {
        /// The profile's name.
        name: String,
        /// What is wrong with it.
        problem: String,
    },
    /// The request for the credentials of a role failed.
    Role {
        /// The role.
        arn: String,
        /// The error of that request.
        cause: Box<S3Failure>,
    },
    /// The server cannot keep two writers apart, for this reason.
    NoConditionalWrites(&'static str),
    /// The environment has the id of a key, but not its secret.
    NoSecretKey,
}

/// The other elements can quote the key and the signed request.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct ErrorBody {
    pub code: String,
    pub region: String,
    /// The Security Token Service wraps its errors in another element.
    error: Option<WrappedError>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct WrappedError {
    code: String,
}

impl ErrorBody {
    /// Its fields are empty if the body is anything else, such as the page of a proxy.
    pub(super) fn of(response: &Response<Bytes>) -> Self {
        quick_xml::de::from_reader(&response.body()[..]).unwrap_or_default()
    }
}

impl S3Failure {
    pub(super) fn of_response(response: &Response<Bytes>) -> Self {
        let body = ErrorBody::of(response);
        let mut code = body.error.map_or(body.code, |inner| inner.code);
        if code.len() >= 100 || !code.chars().all(char::is_alphanumeric) {
            code.clear();
        }
        Self::Refused { status: response.status().as_u16(), code }
    }

    pub(super) fn profile(name: &str, problem: impl Into<String>) -> Self {
        Self::Profile { name: name.to_owned(), problem: problem.into() }
    }

    pub(super) fn for_role(self, arn: &str) -> Self {
        Self::Role { arn: arn.to_owned(), cause: Box::new(self) }
    }

    /// Returns whether newer credentials from the same source may work.
    pub(super) fn blames_credentials(&self) -> bool {
        let codes = [
            "ExpiredToken",
            "InvalidAccessKeyId",
            "InvalidToken",
            "SignatureDoesNotMatch",
            "TokenRefreshRequired",
        ];
        matches!(self, Self::Refused { code, .. } if codes.contains(&code.as_str()))
    }

    fn describe(&self) -> (String, String) {
        let (message, help): (String, &str) = match self {
            Self::Settings => (
                "the AWS settings are not valid".to_owned(),
                "check `~/.aws/config` and `~/.aws/credentials`",
            ),
            Self::NoCredentials => (
                "cannot find valid AWS credentials".to_owned(),
                "set `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`, or `AWS_PROFILE`; with single sign-on, log in again",
            ),
            Self::NoSecretKey => (
                "`AWS_ACCESS_KEY_ID` is set, but `AWS_SECRET_ACCESS_KEY` is not".to_owned(),
                "set both, or neither to use a profile",
            ),
            Self::Profile { name, problem } => (
                format!("cannot use the AWS profile `{name}`: {problem}"),
                "check `~/.aws/config`, `AWS_PROFILE` and the other `AWS_…` variables",
            ),
            Self::Role { arn, cause } => {
                (format!("cannot assume the role `{arn}`: {}", cause.message()), &cause.role_help())
            }
            Self::NoConditionalWrites(reason) => (
                format!("the server does not support conditional writes: {reason}"),
                "upgrade the server, or use another store; without them, two publishers can overwrite each other",
            ),
            Self::Http(failure @ HttpFailure::Tls(reason)) if reason == tls::UNTRUSTED => (
                failure.message(),
                "name the CA's certificate file in `AWS_CA_BUNDLE`, or in the profile's `ca_bundle`",
            ),
            Self::Http(HttpFailure::BadUrl) => (
                "the endpoint, the region and the key do not form a valid URL".to_owned(),
                "write `AWS_ENDPOINT_URL` or `endpoint_url` as `https://HOST`, and check the region",
            ),
            Self::Http(failure) => (failure.message(), &failure.help()),
            Self::Refused { status, code } => {
                let help = self.common_help().unwrap_or_else(|| bucket_help(*status, code));
                (format!("the server answers {status} {code}").trim_end().to_owned(), help)
            }
        };
        (message, help.to_owned())
    }

    /// Covers the answers that mean the same for a bucket and for a role.
    fn common_help(&self) -> Option<&'static str> {
        let Self::Refused { status, code } = self else { return None };
        Some(match code.as_str() {
            "ExpiredToken" | "ExpiredTokenException" | "TokenRefreshRequired" => {
                "the temporary credentials have expired; log in again, or renew `AWS_SESSION_TOKEN` and its keys"
            }
            "RequestTimeTooSkewed" | "RequestExpired" => {
                "the clock of this machine differs from the server's; set the right time on both, for example with NTP"
            }
            "InvalidAccessKeyId" | "InvalidClientTokenId" => {
                "the server does not know the access key; check that and the endpoint, and give a temporary key its `AWS_SESSION_TOKEN`"
            }
            "InvalidToken" => "check that `AWS_SESSION_TOKEN` belongs to the access key",
            "SignatureDoesNotMatch" => "check the secret access key",
            "QuotaExceeded" | "XMinioStorageFull" => {
                "free some space on the server, or raise the quota"
            }
            _ if *status == 407 => "add `USER:PASSWORD@` before the proxy's host",
            _ if retry::first_pause(self).is_some() => {
                "try again later, or raise `AWS_MAX_ATTEMPTS`"
            }
            _ => return None,
        })
    }

    fn role_help(&self) -> String {
        let Self::Refused { code, .. } = self else { return self.help() };
        let help = match code.as_str() {
            "AccessDenied" => {
                "check the role's trust policy and `external_id`; Strata does not ask for the code of an `mfa_serial`"
            }
            "ExpiredTokenException" | "InvalidIdentityToken" => {
                "renew the token of the web identity"
            }
            // This service has no separate code for a wrong clock.
            "SignatureDoesNotMatch" => "check the secret access key, and the clock of this machine",
            _ => self
                .common_help()
                .unwrap_or("check the role's settings, and `AWS_ENDPOINT_URL_STS`"),
        };
        help.to_owned()
    }
}

fn bucket_help(status: u16, code: &str) -> &'static str {
    match (status, code) {
        (301 | 307, _)
        | (_, "AuthorizationHeaderMalformed" | "IllegalLocationConstraintException") => {
            "set `AWS_REGION` to the region of the bucket, and check that any endpoint is for that region"
        }
        (_, "NoSuchBucket") => "create the bucket, or check its name and `AWS_ENDPOINT_URL`",
        (_, "InvalidObjectState") => {
            "the object is archived; restore it, and check the bucket's lifecycle rules"
        }
        (413, _) | (_, "EntityTooLarge") => "raise the size limit of the server, or of its proxy",
        (401 | 403, _) => {
            "check the credentials and their permissions; without `s3:ListBucket`, a missing object is forbidden too"
        }
        (404, _) | (_, "InvalidBucketName") => {
            "check the name of the bucket, and `AWS_ENDPOINT_URL`"
        }
        (405 | 501, _) => "the server does not support this request; check `AWS_ENDPOINT_URL`",
        _ => "look for the reason in the server's manual or log",
    }
}

message_and_help!(S3Failure);

impl std::error::Error for S3Failure {}

impl From<HttpFailure> for S3Failure {
    fn from(failure: HttpFailure) -> Self {
        Self::Http(failure)
    }
}

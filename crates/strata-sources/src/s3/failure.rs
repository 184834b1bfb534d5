//! S3 errors.

use hyper::body::Bytes;
use hyper::http::Response;
use serde::Deserialize;

use crate::http::HttpFailure;

/// The reason why a request to S3 failed. It quotes no credential.
#[derive(Debug)]
#[non_exhaustive]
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
}

/// The other elements can quote the key and the signed request.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Answer {
    code: String,
}

impl S3Failure {
    pub(super) fn of_response(response: &Response<Bytes>) -> Self {
        let answer: Option<Answer> = quick_xml::de::from_reader(&response.body()[..]).ok();
        let is_name = |code: &String| code.len() < 100 && code.chars().all(char::is_alphanumeric);
        let code = answer.map(|it| it.code).filter(is_name).unwrap_or_default();
        Self::Refused { status: response.status().as_u16(), code }
    }

    fn describe(&self) -> (String, String) {
        let (message, help) = match self {
            Self::Settings => (
                "the AWS settings are not valid".to_owned(),
                "check `~/.aws/config` and `~/.aws/credentials`",
            ),
            Self::NoCredentials => (
                "cannot find valid AWS credentials".to_owned(),
                "set `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`, or `AWS_PROFILE`; with single sign-on, log in again",
            ),
            Self::Http(failure) => return (failure.message(), failure.help()),
            Self::Refused { status, code } => {
                let help = match status {
                    401 | 403 => {
                        "check the credentials and their permissions; without `s3:ListBucket`, a missing object is forbidden too"
                    }
                    404 => "check the name of the bucket, and `AWS_ENDPOINT_URL`",
                    500.. => "try again later",
                    _ => "check `AWS_REGION` and `AWS_ENDPOINT_URL`",
                };
                (format!("the server answers {status} {code}").trim_end().to_owned(), help)
            }
        };
        (message, help.to_owned())
    }
}

message_and_help!(S3Failure);

impl std::error::Error for S3Failure {}

impl From<HttpFailure> for S3Failure {
    fn from(failure: HttpFailure) -> Self {
        Self::Http(failure)
    }
}

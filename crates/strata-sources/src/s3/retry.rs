//! Sends a request again after an error that may pass.
//!
//! The errors are those of botocore's `retries/standard.py` and `data/_retry.json`, and status 409, with
//! which S3 answers writes that overlap. Each pause is twice as long as the last. A random part of it
//! keeps the hosts of a fleet from coming back together.

use std::time::Duration;

use super::S3Failure;
use crate::http::HttpFailure;

const FIRST_PAUSE: Duration = Duration::from_millis(200);
const FIRST_PAUSE_IF_THROTTLED: Duration = Duration::from_millis(500);
const MAX_PAUSE: Duration = Duration::from_secs(20);
/// With more, a silent server would hold up a command for many times the user's timeout.
const MAX_TIMEOUTS: u32 = 2;

const THROTTLED: [&str; 9] = [
    "BandwidthLimitExceeded",
    "RequestLimitExceeded",
    "RequestThrottled",
    "RequestThrottledException",
    "SlowDown",
    "ThrottledException",
    "Throttling",
    "ThrottlingException",
    "TooManyRequestsException",
];
const TRANSIENT: [&str; 6] = [
    "BadDigest",
    "IDPCommunicationError",
    "InternalError",
    "PriorRequestNotComplete",
    "RequestTimeout",
    "RequestTimeoutException",
];

/// The attempts at one request.
pub(super) struct Retries {
    max_attempts: u32,
    /// Whether the server may have carried out an attempt that failed.
    pub is_in_doubt: bool,
}

impl Retries {
    pub(super) fn new(max_attempts: u32) -> Self {
        Self { max_attempts, is_in_doubt: false }
    }

    /// Returns the first success, or the last error.
    pub(super) fn run<T>(
        &mut self,
        attempt: impl Fn() -> Result<T, S3Failure>,
    ) -> Result<T, S3Failure> {
        let mut attempts = 0;
        let mut timeouts = 0;
        loop {
            let failure = match attempt() {
                Ok(answer) => return Ok(answer),
                Err(failure) => failure,
            };
            let Some(first_pause) = first_pause(&failure) else { return Err(failure) };
            self.is_in_doubt |= !matches!(failure, S3Failure::Refused { status: 400..500, .. });
            attempts += 1;
            if let S3Failure::Http(HttpFailure::TimedOut(_) | HttpFailure::ConnectTimedOut(_)) =
                failure
            {
                timeouts += 1;
            }
            if attempts >= self.max_attempts || timeouts >= MAX_TIMEOUTS {
                return Err(failure);
            }
            let pause = MAX_PAUSE.min(first_pause * 2_u32.saturating_pow(attempts - 1));
            std::thread::sleep(pause.mul_f64(1.0 - fastrand::f64() / 2.0));
        }
    }
}

/// Returns `None` if waiting does not help.
pub(super) fn first_pause(failure: &S3Failure) -> Option<Duration> {
    match failure {
        S3Failure::Refused { status, code } if *status == 429 || THROTTLED.contains(&&**code) => {
            Some(FIRST_PAUSE_IF_THROTTLED)
        }
        S3Failure::Refused { code, .. } if TRANSIENT.contains(&&**code) => Some(FIRST_PAUSE),
        S3Failure::Refused { status: 408 | 409 | 500 | 502.., .. }
        | S3Failure::Http(
            HttpFailure::Dns
            | HttpFailure::Refused
            | HttpFailure::Connection(_)
            | HttpFailure::ConnectTimedOut(_)
            | HttpFailure::TimedOut(_)
            | HttpFailure::Protocol(_),
        ) => Some(FIRST_PAUSE),
        _ => None,
    }
}

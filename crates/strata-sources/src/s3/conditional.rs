//! Writes that happen only if nobody else has written meanwhile.
//!
//! A refusal does not prove that there was another writer, so Strata then reads the object:
//!
//! | the object has | meaning |
//! | --- | --- |
//! | the new content, after an attempt without an answer | that attempt has succeeded |
//! | another version | another writer came first |
//! | the expected version | the server wants the tag in another form |
//!
//! For example, some versions of Ceph send `ETag: "abc"`, refuse `If-Match: "abc"`, and accept
//! `If-Match: abc`. Each attempt has a condition, so none can overwrite the work of another writer.

use hyper::header::{HeaderName, IF_MATCH, IF_NONE_MATCH};

use super::request::BucketRequest;
use super::retry::Retries;
use super::{S3, S3Failure};

const CHECK_CONTENT: &[u8] = b"Strata uses this object to check conditional writes.\n";
const WRONG_TAG: &str = "\"00000000000000000000000000000000\"";

impl S3 {
    /// Like [`Self::put`], if the object still has this version, or is still absent. Returns whether it was.
    ///
    /// It also returns false if the answer was lost, and another writer has replaced the object since.
    pub fn replace(
        &self,
        key: &str,
        content: &[u8],
        version: Option<&str>,
    ) -> Result<bool, S3Failure> {
        if version == Some("") {
            return Err(S3Failure::NoConditionalWrites("it sends no `ETag`"));
        }
        let mut retries = Retries::new(self.session.settings.attempts);
        for (name, value) in conditions(version) {
            let request = BucketRequest::put(key, content, Some((name, &value)));
            let Err(failure) = retries.run(|| self.attempt(&request)) else { return Ok(true) };
            let is_conflict = matches!(failure, S3Failure::Refused { status: 409, .. });
            if !(is_unmet(&failure) || is_conflict || retries.is_in_doubt) {
                return Err(failure);
            }
            let stored = self.get(key, content.len() as u64)?;
            if retries.is_in_doubt && stored.as_ref().is_some_and(|it| it.content == content) {
                return Ok(true);
            }
            if stored.as_ref().map(|it| bare(&it.version)) != version.map(bare) {
                return Ok(false);
            }
            if !is_unmet(&failure) {
                return Err(failure);
            }
        }
        Err(S3Failure::NoConditionalWrites("it refuses one, though the object has not changed"))
    }

    /// Fails unless the server refuses a write whose `If-Match` is wrong. Some servers ignore that header.
    ///
    /// It overwrites `scratch_key` with a fixed line, and leaves that there. So many callers can share the key.
    pub fn check_conditional_writes(&self, scratch_key: &str) -> Result<(), S3Failure> {
        // Servers disagree about `If-Match` for an object that does not exist.
        self.put(scratch_key, CHECK_CONTENT)?;
        match self.send(&BucketRequest::put(
            scratch_key,
            CHECK_CONTENT,
            Some((IF_MATCH, WRONG_TAG)),
        )) {
            Ok(_) => Err(S3Failure::NoConditionalWrites("it ignores `If-Match`")),
            Err(failure) if is_unmet(&failure) => Ok(()),
            // Some servers answer every unmet condition with this status.
            Err(S3Failure::Refused { status: 409, .. }) => Ok(()),
            Err(S3Failure::Refused { status, code })
                if status == 501 || code == "NotImplemented" =>
            {
                Err(S3Failure::NoConditionalWrites("it does not implement `If-Match`"))
            }
            Err(failure) => Err(failure),
        }
    }
}

/// Returns the forms of the condition to try, starting with the server's own.
fn conditions(version: Option<&str>) -> Vec<(HeaderName, String)> {
    let Some(version) = version else { return vec![(IF_NONE_MATCH, "*".to_owned())] };
    let mut forms = vec![(IF_MATCH, version.to_owned())];
    for tag in [format!("\"{}\"", bare(version)), bare(version).to_owned()] {
        // A server may take an empty header for no condition.
        if tag != version && !tag.is_empty() {
            forms.push((IF_MATCH, tag));
        }
    }
    forms
}

/// A proxy may mark a tag as weak, with `W/`.
fn bare(tag: &str) -> &str {
    tag.trim_start_matches("W/").trim_matches('"')
}

/// Amazon answers `NoSuchKey` if the object was deleted, and some servers 304 to `If-None-Match`.
fn is_unmet(failure: &S3Failure) -> bool {
    matches!(failure, S3Failure::Refused { status, code } if matches!(status, 304 | 412) || code == "NoSuchKey")
}

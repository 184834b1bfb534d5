//! Reads one path ("Reading, writing, and listing secrets" in the manual of Vault's HTTP API).
//!
//! After a missing or denied secret, a lookup goes on to a lower level. So only Vault's own words count as
//! either. A status alone does not, because proxies send 403 and 404 too, and an expired token gets 403.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use strata_codec::{Limits, json};
use strata_diagnostics::{SourceFile, one_line, redact};
use strata_sources::Options;
use strata_value::{Map, Value};

const ESCAPED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'/').remove(b'-').remove(b'_').remove(b'.').remove(b':');

/// Vault has no codes for errors. It sends this for a valid token whose policies do not allow the path.
const DENIED_BY_POLICY: &str = "1 error occurred:\n\t* permission denied\n\n";

/// The user's Vault. It has no `Debug`, because of the token.
#[derive(Default)]
pub struct Server {
    /// As in `VAULT_ADDR`.
    pub address: String,
    /// As in `VAULT_TOKEN`.
    pub token: String,
    /// As in `VAULT_NAMESPACE`.
    pub namespace: Option<String>,
    /// Timeouts, proxies and certificates.
    pub http: Options,
}

pub(super) enum Answer {
    Data(Map),
    Missing,
    Denied,
}

/// No message quotes a body, which may repeat the token.
struct Reply {
    status: u16,
    /// `None` if it is not JSON.
    body: Option<Value>,
}

impl Server {
    /// The error is a message.
    pub(super) fn read(&self, path: &str) -> Result<Answer, String> {
        self.answer(path).map_err(|why| {
            format!("cannot read `{}` from `{}`: {why}", one_line(path), redact(&self.address))
        })
    }

    fn answer(&self, path: &str) -> Result<Answer, String> {
        let reply = self.get(path, self.namespace.as_deref())?;
        let answer = match (reply.status, reply.member("data").and_then(Value::as_map)) {
            (200, Some(data)) => return Ok(Answer::Data(data.clone())),
            (404, _) if reply.says_missing() => Answer::Missing,
            (403, _) if self.is_denied_by_policy(&reply)? => Answer::Denied,
            _ => return Err(reply.problem()),
        };
        self.check_address()?;
        Ok(answer)
    }

    fn is_denied_by_policy(&self, reply: &Reply) -> Result<bool, String> {
        match reply.errors().as_deref() {
            Some([DENIED_BY_POLICY]) => Ok(true),
            // This does not say whether the token or the path is the cause.
            Some(["permission denied"]) => {
                let token = self.get("auth/token/lookup-self", self.namespace.as_deref())?;
                Ok(token.status == 200 && token.member("data").is_some())
            }
            _ => Ok(false),
        }
    }

    /// Below a wrong path, as in `https://vault/v1`, Vault calls every secret missing or denied.
    fn check_address(&self) -> Result<(), String> {
        let has_path = self.address.trim_end_matches('/').split('/').count() > 3;
        if has_path && self.get("sys/seal-status", None)?.member("sealed").is_none() {
            return Err("Vault's API is not there; check the path in `VAULT_ADDR`".to_owned());
        }
        Ok(())
    }

    fn get(&self, path: &str, namespace: Option<&str>) -> Result<Reply, String> {
        let base = self.address.trim_end_matches('/');
        let url = format!("{base}/v1/{}", utf8_percent_encode(path, ESCAPED));
        let mut headers = vec![("X-Vault-Token", self.token.as_str())];
        if let Some(namespace) = namespace {
            headers.push(("X-Vault-Namespace", namespace));
        }
        let (status, body) = send(&url, &headers, &self.http)?;
        Ok(Reply { status, body: str::from_utf8(&body).ok().and_then(parse) })
    }
}

impl Reply {
    fn member(&self, name: &str) -> Option<&Value> {
        self.body.as_ref()?.member(name)
    }

    fn errors(&self) -> Option<Vec<&str>> {
        let mut errors = Vec::new();
        for error in self.member("errors")?.as_seq()? {
            errors.push(error.as_str()?);
        }
        Some(errors)
    }

    fn says_missing(&self) -> bool {
        match self.errors().as_deref() {
            Some([]) => true,
            // The mount does not exist, or its engine has no such path.
            Some([error]) => {
                error.contains("no handler for route") || error.contains("unsupported path")
            }
            Some(_) => false,
            // Version 2 of the store has deleted the secret, or got a path of version 1.
            None => self.member("lease_id").is_some() && self.member("data").is_some(),
        }
    }

    /// See "HTTP status codes" in the manual.
    fn problem(&self) -> String {
        let problem = match self.status {
            403 if self.errors().is_some() => {
                "Vault rejects the token; run `vault login`, or set a valid `VAULT_TOKEN`"
            }
            200 | 403 | 404 => "the answer is not that of Vault; check `VAULT_ADDR` and any proxy",
            429 => "Vault limits the rate of requests; try again later",
            503 => "Vault is sealed or down",
            _ => "the request fails",
        };
        format!("{problem} (status {})", self.status)
    }
}

/// Returns the status and the body.
#[cfg(feature = "http")]
fn send(url: &str, headers: &[(&str, &str)], options: &Options) -> Result<(u16, Vec<u8>), String> {
    use strata_sources::{Address, Download};

    /// The size of an answer. A larger one is an error. Vault refuses larger secrets by default.
    const MAX_ANSWER_BYTES: usize = 32 << 20;

    let Ok(Address::Http(address)) = Address::parse(url) else {
        return Err("`VAULT_ADDR` is not a web address".to_owned());
    };
    let mut request = Download::new(address);
    for (name, value) in headers {
        request.set_header(name, value).map_err(|error| error.message())?;
    }
    let mut response = request.send(options).map_err(|error| error.message())?;
    if let Some(other) = response.redirected_to() {
        return Err(format!(
            "it redirects to `{other}`, which gets no token; set `VAULT_ADDR` to the active node"
        ));
    }
    let mut body = crate::bounded::Bounded::new(MAX_ANSWER_BYTES);
    std::io::copy(&mut response, &mut body).map_err(|error| error.to_string())?;
    Ok((response.status(), body.bytes))
}

#[cfg(not(feature = "http"))]
fn send(_: &str, _: &[(&str, &str)], _: &Options) -> Result<(u16, Vec<u8>), String> {
    Err(strata_sources::DownloadError::NotBuilt.message())
}

/// An error would quote the secret, so there is none.
pub(super) fn parse(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    Some(json::read(&file, json::Mode::Strict, &Limits::default()).ok()?.value)
}

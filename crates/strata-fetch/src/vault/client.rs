//! Reads one path ("Reading, writing, and listing secrets" in the manual of Vault's HTTP API).

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use strata_codec::{Limits, json};
use strata_diagnostics::{SourceFile, one_line, redact};
use strata_sources::{Address, Download, DownloadError, Options};
use strata_value::{Key, Map, Value};

use crate::bounded::Bounded;

/// Vault refuses larger secrets by default.
const MAX_ANSWER_BYTES: usize = 32 << 20;

const ESCAPED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'/').remove(b'-').remove(b'_').remove(b'.').remove(b':');

/// The user's Vault. It has no `Debug`, because of the token.
#[derive(Default)]
#[non_exhaustive]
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
    #[cfg_attr(not(feature = "http"), expect(dead_code, reason = "only a server denies"))]
    Denied,
}

impl Server {
    /// The error is a message.
    pub(super) fn read(&self, path: &str) -> Result<Answer, String> {
        let shown = format!("cannot read `{}` from `{}`", one_line(path), redact(&self.address));
        let url = format!(
            "{}/v1/{}",
            self.address.trim_end_matches('/'),
            utf8_percent_encode(path, ESCAPED)
        );
        let Ok(Address::Http(address)) = Address::parse(&url) else {
            return Err("`VAULT_ADDR` is not a web address".to_owned());
        };
        let mut body = Bounded::new(MAX_ANSWER_BYTES);
        match self.get(Download::new(address), &mut body) {
            Ok(()) => {}
            #[cfg(feature = "http")]
            Err(DownloadError::Http(failure)) => {
                use strata_sources::HttpFailure;
                return match failure {
                    HttpFailure::NotFound => Ok(Answer::Missing),
                    HttpFailure::Forbidden => Ok(Answer::Denied),
                    HttpFailure::Server(status) if status == 503 => {
                        Err(format!("{shown}: Vault is sealed or down"))
                    }
                    other => Err(format!("{shown}: {}", other.message())),
                };
            }
            Err(error) => return Err(format!("{shown}: {}", error.message())),
        }
        let answer = String::from_utf8(body.bytes).ok().and_then(|text| parse(&text));
        let data = answer.as_ref().and_then(|it| it.as_map()?.get(Key::new("data")));
        let data = data.ok_or_else(|| format!("{shown}: the answer is not that of Vault"))?;
        Ok(data.as_map().cloned().map_or(Answer::Missing, Answer::Data))
    }

    fn get(&self, mut download: Download, body: &mut Bounded) -> Result<(), DownloadError> {
        download.set_header("X-Vault-Token", &self.token)?;
        if let Some(namespace) = &self.namespace {
            download.set_header("X-Vault-Namespace", namespace)?;
        }
        download.write_to(body, &self.http)
    }
}

/// An error would quote the secret, so there is none.
pub(super) fn parse(text: &str) -> Option<Value> {
    let file = SourceFile::without_place("", text.into());
    Some(json::read(&file, json::Mode::Strict, &Limits::default()).ok()?.value)
}

//! Resolves settings that refer to a secret stored elsewhere.
//!
//! The schemes come from `natscontext` in nats-io/jsm.go: `file://PATH`, `env://NAME` and
//! `data:;base64,…`, which `nats context save` writes. Strata rejects `op://` and `nsc://` because
//! they run other programs.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use base64ct::{Base64, Encoding as _};
use strata_diagnostics::is_key_material;

use super::failure::NatsFailure;

/// The part of a context or credentials file that is read. The rest is ignored.
const MAX_BYTES: u64 = 1024 * 1024;

/// A value that may be a reference. `name` is its field in a context file.
#[derive(Clone, Copy)]
pub(super) struct Setting<'a> {
    pub name: &'static str,
    pub value: &'a str,
    pub home: Option<&'a Path>,
}

impl<'a> Setting<'a> {
    /// Resolves a setting whose plain form is the secret itself.
    pub(super) fn secret(self) -> Result<String, NatsFailure> {
        match self.dereference()? {
            Some(text) => Ok(text.trim_end_matches(['\r', '\n']).to_owned()),
            None => Ok(self.value.to_owned()),
        }
    }

    /// Resolves a setting whose plain form is a path, and reads the file.
    pub(super) fn content(self) -> Result<String, NatsFailure> {
        match self.dereference()? {
            Some(text) => Ok(text),
            None => self.read(self.value),
        }
    }

    /// Resolves a setting that must be a file.
    pub(super) fn path(self) -> Result<PathBuf, NatsFailure> {
        match self.scheme() {
            Some(("file", path)) => self.file(path),
            Some((scheme, _)) => Err(self.unsupported(scheme)),
            None => self.file(self.value),
        }
    }

    fn dereference(self) -> Result<Option<String>, NatsFailure> {
        let setting = self.name;
        match self.scheme() {
            None => Ok(None),
            Some(("file", path)) => self.read(path).map(Some),
            Some(("env", name)) => match std::env::var(name) {
                Ok(text) if !text.is_empty() => Ok(Some(text)),
                _ => Err(NatsFailure::NoVariable { setting, variable: name.to_owned() }),
            },
            // RFC 2397, with Base64 only.
            Some(("data", data)) => {
                let encoded = data.split_once(',').filter(|(head, _)| head.ends_with(";base64"));
                let bytes = encoded.and_then(|(_, text)| Base64::decode_vec(text).ok());
                let text = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
                text.map(Some).ok_or(NatsFailure::BadData { setting })
            }
            Some((scheme, _)) => Err(self.unsupported(scheme)),
        }
    }

    fn scheme(self) -> Option<(&'static str, &'a str)> {
        ["file://", "env://", "data:", "op://", "nsc://"].into_iter().find_map(|prefix| {
            let (start, rest) = self.value.split_at_checked(prefix.len())?;
            start.eq_ignore_ascii_case(prefix).then(|| (prefix.trim_end_matches([':', '/']), rest))
        })
    }

    fn unsupported(self, scheme: &'static str) -> NatsFailure {
        NatsFailure::UnsupportedReference { setting: self.name, scheme }
    }

    /// Rejects a secret pasted in place of a path, which a "not found" error would print.
    fn file(self, path: &str) -> Result<PathBuf, NatsFailure> {
        let path = expand(path, self.home);
        if is_key_material(&path.to_string_lossy()) && !path.exists() {
            return Err(NatsFailure::NoFile { setting: self.name });
        }
        Ok(path)
    }

    fn read(self, path: &str) -> Result<String, NatsFailure> {
        let path = self.file(path)?;
        let mut text = String::new();
        let read = File::open(&path)
            .and_then(|file| file.take(MAX_BYTES).read_to_string(&mut text))
            .map_err(|source: io::Error| NatsFailure::File { path, source });
        read.map(|_| text)
    }
}

/// Expands a leading `~`, `$NAME` and `${NAME}`.
fn expand(path: &str, home: Option<&Path>) -> PathBuf {
    let mut expanded = String::new();
    let mut parts = path.split('$');
    expanded.push_str(parts.next().unwrap_or_default());
    for part in parts {
        let (name, rest) = match part.strip_prefix('{').and_then(|part| part.split_once('}')) {
            Some(braced) => braced,
            None => part.split_at(
                part.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(part.len()),
            ),
        };
        expanded.push_str(&std::env::var(name).unwrap_or_default());
        expanded.push_str(rest);
    }
    match (expanded.strip_prefix('~'), home) {
        (Some(rest), Some(home)) if rest.is_empty() || rest.starts_with('/') => {
            home.join(rest.trim_start_matches('/'))
        }
        _ => PathBuf::from(expanded),
    }
}

//! Loads the private key from a file or an environment variable.

use std::env;
use std::fs;
use std::path::Path;

use strata_diagnostics::is_key_material;
use zeroize::Zeroizing;

use super::error::{EyamlError, KeyKind, bad_key};
use super::keys::Keys;
use super::pem::decode_base64;

/// The key options of an eyaml level. Paths are relative to the working directory.
#[derive(Debug, Clone, Copy, Default)]
pub struct KeySources<'a> {
    /// `pkcs7_private_key`
    pub private_key: Option<&'a Path>,
    /// `pkcs7_public_key`: ignored, because decryption does not need it
    pub public_key: Option<&'a Path>,
    /// `pkcs7_private_key_env_var`: the name of a variable that contains the PEM key
    pub private_key_env_var: Option<&'a str>,
    /// `pkcs7_public_key_env_var`: ignored
    pub public_key_env_var: Option<&'a str>,
}

/// Loads the private key. The variable, if set, takes precedence over the file.
pub fn load_keys(sources: &KeySources<'_>) -> Result<Keys, EyamlError> {
    load_keys_with_base64(sources, None)
}

/// Like [`load_keys`], but also supports `pkcs7_b64_private_key_env_var`, a variable with the PEM
/// key in Base64.
///
/// As in hiera-eyaml 5, it is tried after the plain variable and before the file.
pub fn load_keys_with_base64(
    sources: &KeySources<'_>,
    base64_variable: Option<&str>,
) -> Result<Keys, EyamlError> {
    let kind = KeyKind::Private;
    if let Some(text) = sources.private_key_env_var.and_then(value) {
        return Keys::from_private_pem(&text);
    }
    if let Some(text) = base64_variable.and_then(value) {
        let bytes = decode_base64(&text);
        let text = bytes.as_ref().and_then(|bytes| std::str::from_utf8(bytes).ok());
        return Keys::from_private_pem(
            text.ok_or(EyamlError::BadKey { kind, reason: bad_key::VARIABLE_NOT_BASE64 })?,
        );
    }
    if let Some(path) = sources.private_key {
        return match fs::read_to_string(path).map(Zeroizing::new) {
            Ok(text) => Keys::from_private_pem(&text),
            Err(_) if is_key_material(&path.to_string_lossy()) => Err(MISPLACED),
            Err(source) => Err(EyamlError::UnreadableKey { kind, path: path.to_owned(), source }),
        };
    }
    Err(match sources.private_key_env_var.or(base64_variable) {
        Some(variable) if is_key_material(variable) => MISPLACED,
        Some(variable) => EyamlError::NoVariable { kind, variable: variable.to_owned() },
        None => EyamlError::NoKey { kind },
    })
}

const MISPLACED: EyamlError =
    EyamlError::BadKey { kind: KeyKind::Private, reason: bad_key::INLINE };

/// Reads an environment variable, treating an invalid name as unset.
fn value(name: &str) -> Option<Zeroizing<String>> {
    if name.is_empty() || name.contains(['=', '\0']) {
        return None;
    }
    env::var(name).ok().map(Zeroizing::new)
}

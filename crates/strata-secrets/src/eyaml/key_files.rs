//! Loads the private key from a file or an environment variable.

use std::path::Path;
use std::{env, fs};

use strata_diagnostics::is_key_material;
use zeroize::Zeroizing;

use super::error::{EyamlError, bad_key};
use super::keys::Keys;
use super::pem::decode_base64;

/// The key options of an eyaml level. Paths are relative to the working directory.
#[derive(Debug, Clone, Copy, Default)]
pub struct KeySources<'a> {
    /// `pkcs7_private_key`
    pub private_key: Option<&'a Path>,
    /// `pkcs7_private_key_env_var`: the name of a variable that contains the PEM key
    pub private_key_env_var: Option<&'a str>,
    /// `pkcs7_b64_private_key_env_var`: the same in Base64
    pub base64_variable: Option<&'a str>,
}

/// Loads the private key. As in hiera-eyaml 5, it tries the plain variable, the one in Base64, and then the file.
pub fn load_keys(sources: &KeySources<'_>) -> Result<Keys, EyamlError> {
    if let Some(text) = sources.private_key_env_var.and_then(value) {
        return Keys::from_private_pem(&text);
    }
    if let Some(text) = sources.base64_variable.and_then(value) {
        let bytes = decode_base64(&text);
        let text = bytes.as_ref().and_then(|bytes| std::str::from_utf8(bytes).ok());
        return Keys::from_private_pem(
            text.ok_or(EyamlError::BadKey { reason: bad_key::VARIABLE_NOT_BASE64 })?,
        );
    }
    if let Some(path) = sources.private_key {
        return match fs::read_to_string(path).map(Zeroizing::new) {
            Ok(text) => Keys::from_private_pem(&text),
            Err(_) if is_key_material(&path.to_string_lossy()) => Err(MISPLACED),
            Err(source) => Err(EyamlError::UnreadableKey { path: path.to_owned(), source }),
        };
    }
    Err(match sources.private_key_env_var.or(sources.base64_variable) {
        Some(variable) if is_key_material(variable) => MISPLACED,
        Some(variable) => EyamlError::NoVariable { variable: variable.to_owned() },
        None => EyamlError::NoKey,
    })
}

const MISPLACED: EyamlError = EyamlError::BadKey { reason: bad_key::INLINE };

/// Reads an environment variable, treating an invalid name as unset.
fn value(name: &str) -> Option<Zeroizing<String>> {
    if name.is_empty() || name.contains(['=', '\0']) {
        return None;
    }
    env::var(name).ok().map(Zeroizing::new)
}

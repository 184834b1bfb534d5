//! Implements [`Decrypt`] for Hiera's eyaml levels.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::is_key_material;
use strata_files::path::PathExt as _;
use strata_files::{Decrypt, DecryptError};
use strata_value::{Key, Map};

use crate::eyaml::{
    EyamlError, KeySources, Keys, Scheme, decrypt_blocks, envelope, gpg, is_encrypted, load_keys,
};

/// Decrypts the values in eyaml levels.
///
/// Each private key is loaded on first use and cached. The option `pkcs7_private_key` is a path
/// relative to the directory of `hiera.yaml`, or the PEM key itself. `pkcs7_private_key_env_var`
/// and `pkcs7_b64_private_key_env_var` name environment variables. Public key options are ignored.
/// For `ENC[GPG,…]` it runs `gpg`.
#[derive(Default)]
pub struct HieraEyaml {
    keys: Mutex<BTreeMap<KeyOptions, Arc<Keys>>>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct KeyOptions {
    /// A path or the PEM text.
    key: Option<String>,
    variable: Option<String>,
    base64_variable: Option<String>,
}

impl HieraEyaml {
    /// Creates a decrypter with no keys loaded.
    pub fn new() -> Self {
        Self::default()
    }

    fn keys(&self, options: &KeyOptions) -> Result<Arc<Keys>, EyamlError> {
        let mut cache = self.keys.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(keys) = cache.get(options) {
            return Ok(Arc::clone(keys));
        }
        let keys = Arc::new(options.load()?);
        cache.insert(options.clone(), Arc::clone(&keys));
        Ok(keys)
    }
}

impl Decrypt for HieraEyaml {
    fn decrypt(
        &self,
        text: &str,
        options: &Map,
        root: &str,
        strict: bool,
    ) -> Result<Option<Vec<u8>>, DecryptError> {
        if strict && !is_encrypted(text) {
            return Ok(None);
        }
        let gpg_home = options.get(Key::new("gpg_gnupghome")).and_then(|it| it.as_str());
        let plain = decrypt_blocks(text, |scheme, message| match scheme {
            Scheme::Pkcs7 => envelope::open(message, &*self.keys(&KeyOptions::new(options, root))?),
            Scheme::Gpg => gpg::decrypt(message, gpg_home, root),
        })
        .map_err(|error| DecryptError {
            message: error.message(),
            hint: error.help().map(Cow::into_owned),
        })?;
        // An unchanged string had no encrypted blocks.
        Ok((plain.expose_bytes() != text.as_bytes()).then(|| plain.expose_bytes().to_vec()))
    }
}

impl fmt::Debug for HieraEyaml {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("HieraEyaml(..)")
    }
}

impl KeyOptions {
    fn new(options: &Map, root: &str) -> Self {
        let text = |name: &str| options.get(Key::new(name))?.as_str().map(str::to_owned);
        let key = text("pkcs7_private_key").map(|key| {
            let path = Path::new(root).join(&key);
            if is_key_material(&key) && !path.exists() { key } else { path.slashed().into_owned() }
        });
        let variable = text("pkcs7_private_key_env_var");
        Self { key, variable, base64_variable: text("pkcs7_b64_private_key_env_var") }
    }

    fn load(&self) -> Result<Keys, EyamlError> {
        match &self.key {
            Some(key) if is_pem(key) => Keys::from_private_pem(key),
            key => {
                let sources = KeySources {
                    private_key: key.as_deref().map(Path::new),
                    private_key_env_var: self.variable.as_deref(),
                    base64_variable: self.base64_variable.as_deref(),
                };
                load_keys(&sources)
            }
        }
    }
}

fn is_pem(text: &str) -> bool {
    text.trim_start().starts_with("-----BEGIN")
}

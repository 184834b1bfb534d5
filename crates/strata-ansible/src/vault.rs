//! Decrypts Ansible Vault, in the formats 1.1 and 1.2.
//!
//! After its first line, a text is hexadecimal. That decodes to three more such lines: a salt, an HMAC and the ciphertext.

use std::fmt;

use ctr::cipher::{KeyIvInit as _, StreamCipher as _};
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;
use strata_diagnostics::Work;
use strata_value::{Kind, Origin, Value, json};
use zeroize::Zeroizing;

use crate::cache::Cache;
use crate::jinja::is_template;
use crate::tagged::{self, SECRET, SECRET_TEMPLATE, VAULT, as_data, text_of};

const ITERATIONS: u32 = 10_000;

type Plaintext = Zeroizing<String>;

/// The passwords of Ansible Vault.
pub struct Vault {
    passwords: Vec<Zeroizing<Vec<u8>>>,
    /// By ciphertext. Deriving a key is slow on purpose, and two revisions share most texts.
    known: Cache<String, Option<Plaintext>>,
}

impl fmt::Debug for Vault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Vault").finish_non_exhaustive()
    }
}

impl Vault {
    /// Takes the content of each password file.
    pub fn new(contents: impl IntoIterator<Item = Vec<u8>>) -> Self {
        let trimmed = |content| Zeroizing::<Vec<u8>>::new(content).trim_ascii().to_vec().into();
        Self { passwords: contents.into_iter().map(trimmed).collect(), known: Cache::default() }
    }

    /// Returns `None` if no password fits, or if the text is damaged or hides something other than UTF-8.
    pub(crate) fn decrypt(&self, text: &str) -> Option<Plaintext> {
        self.known.get_or_make(text, || {
            self.passwords.iter().find_map(|password| Self::open(text, password))
        })
    }

    fn open(text: &str, password: &[u8]) -> Option<Plaintext> {
        Work::Decryption.add();
        let (header, body) = text.trim_start().split_once('\n')?;
        if header.split(';').nth(2)?.trim() != "AES256" {
            return None;
        }
        let envelope = hex::decode(body.split_whitespace().collect::<String>()).ok()?;
        let mut parts =
            envelope.splitn(3, |byte| *byte == b'\n').map(|part| hex::decode(part).ok());
        let (salt, signature, data) = (parts.next()??, parts.next()??, parts.next()??);

        let mut keys = Zeroizing::new([0; 80]);
        pbkdf2::pbkdf2_hmac::<Sha256>(password, &salt, ITERATIONS, &mut *keys);
        let mac = Hmac::<Sha256>::new_from_slice(&keys[32..64]).ok()?;
        mac.chain_update(&data).verify_slice(&signature).ok()?;
        let mut data = Zeroizing::new(data);
        let mut cipher =
            ctr::Ctr128BE::<aes::Aes256>::new_from_slices(&keys[..32], &keys[64..]).ok()?;
        cipher.apply_keystream(&mut data);
        let length = data.len().checked_sub(usize::from(*data.last()?))?;
        Some(str::from_utf8(&data[..length]).ok()?.to_owned().into())
    }
}

fn secret(scalar: &Value) -> Option<Value> {
    Some(tagged::new(SECRET, &json::write(scalar, &json::Options::default()).ok()?))
}

/// Makes each scalar in the data of a decrypted file a secret. All of it gets the `origin` of that file.
pub(crate) fn with_all_secret(value: &Value, origin: Origin) -> Value {
    let hidden = match value.kind() {
        Kind::List(list) => Value::list(
            list.iter().map(|member| with_all_secret(member, origin)).collect::<Vec<_>>(),
        ),
        Kind::Map(map) => {
            let entries = map.iter().map(|entry| strata_value::Entry {
                key: entry.key,
                key_origin: origin,
                value: with_all_secret(&entry.value, origin),
            });
            Value::map(entries.collect::<Vec<_>>())
        }
        Kind::String(text) if is_template(text) => tagged::new(SECRET_TEMPLATE, text),
        _ if text_of(VAULT, value).is_some() => value.clone(),
        // JSON lacks only the floats that are not finite.
        _ => secret(&as_data(value).unwrap_or_else(|| value.clone()))
            .unwrap_or_else(|| tagged::new(VAULT, "")),
    };
    hidden.at(origin)
}

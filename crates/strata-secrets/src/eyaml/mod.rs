//! Hiera's eyaml format: strings that contain `ENC[PKCS7,…]` blocks.
//!
//! A block is a Base64-encoded CMS `EnvelopedData` message (RFC 5652, section 6; PKCS #7). AES-CBC
//! encrypts the content, and RSA encrypts the AES key. Decryption needs only the private key.
//!
//! Block syntax and the handling of surrounding text follow hiera-eyaml 5.0.1 and Puppet's
//! `eyaml_lookup_key`.

mod asn1;
mod bare;
pub(crate) mod envelope;
mod error;
pub(crate) mod gpg;
mod key_files;
mod keys;
mod pem;
mod text;
mod token;

pub use bare::rsa_decrypt;
pub use error::EyamlError;
pub use key_files::{KeySources, load_keys};
pub use keys::Keys;
pub(crate) use text::{Scheme, decrypt_blocks};
pub use text::{decrypt_text, decrypt_text_with, is_encrypted};

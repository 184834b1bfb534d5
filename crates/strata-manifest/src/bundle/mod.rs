//! Bundles: the desired state of a host in one file.
//!
//! A bundle is an uncompressed `tar` archive: `catalog.json`, then each asset as `assets/SHA256`,
//! sorted by name. It contains sensitive values in plain text, so treat it as a secret. The format
//! is `tar` because anyone can inspect that. It is uncompressed so that its bytes do not depend on
//! a compressor's version.
//!
//! The encoding is canonical. Modes, owners and times are constant, and a catalog has exactly one
//! serialization. [`Bundle::read`] accepts only the bytes that [`encode`] would produce, so it
//! detects any changed byte.
//!
//! The catalog's digest is the SHA-256 of its own text without the members before `outputs`. That
//! text lists each asset's SHA-256, so the digest covers the assets too, but not the names of the host and the project.
//!
//! ```
//! use strata_manifest::bundle::{Bundle, encode};
//! use strata_manifest::{Catalog, Output};
//! use strata_value::{Key, Marks, Value};
//!
//! let value = Value::string("hunter2").marked(Marks::SENSITIVE);
//! let outputs = vec![Output { name: Key::new("password"), value }];
//! let encoded = encode(&Catalog { outputs, ..Catalog::default() }).unwrap();
//!
//! let bundle = Bundle::read(&encoded.bytes).unwrap();
//! assert_eq!(bundle.digest(), encoded.digest);
//! assert!(bundle.catalog_json(false).contains(r#""password":{"value":"(sensitive)","sensitive":true}"#));
//! ```

mod damage;
mod decode;
mod digest;
mod encode;
mod read;
mod tar;
#[cfg(test)]
mod tests;
mod text;

pub use damage::{Damage, Part};
pub use digest::Digest;
pub(crate) use digest::from_hex;
pub use encode::{EncodeError, Encoded, Project, encode, encode_for, encode_in};
pub use read::Bundle;
pub use strata_diagnostics::messages::BUNDLES as PAGES;

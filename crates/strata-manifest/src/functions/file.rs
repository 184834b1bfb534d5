//! `file`, `asset`, and the functions that hash or encode a file.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use base64ct::{Base64, Encoding};
use md5::Md5;
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};
use strata_eval::Custom;
use strata_value::{Key, Type, Value};

use super::cache::FileCache;
use super::path_parameter;
use crate::Asset;

pub(super) type Encoder = fn(&[u8]) -> String;

pub(super) const DIGESTS: [(&str, Encoder); 7] = [
    ("filebase64", |bytes| Base64::encode_string(bytes)),
    ("filebase64sha256", |bytes| Base64::encode_string(&Sha256::digest(bytes))),
    ("filebase64sha512", |bytes| Base64::encode_string(&Sha512::digest(bytes))),
    ("filemd5", |bytes| hexadecimal(&Md5::digest(bytes))),
    ("filesha1", |bytes| hexadecimal(&Sha1::digest(bytes))),
    ("filesha256", |bytes| hexadecimal(&Sha256::digest(bytes))),
    ("filesha512", |bytes| hexadecimal(&Sha512::digest(bytes))),
];

pub(super) fn hexadecimal(bytes: &[u8]) -> String {
    let digit = |value: u8| char::from_digit(u32::from(value), 16).unwrap_or('0');
    bytes.iter().flat_map(|byte| [digit(byte >> 4), digit(byte & 15)]).collect()
}

pub(super) fn text(cache: &Arc<FileCache>, directory: &str) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    Custom {
        description: "Reads a file in the module as a string.".to_owned(),
        parameters: vec![path_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::String)),
        body: Box::new(move |arguments| Ok(cache.file(&directory, arguments)?.text()?.clone())),
    }
}

pub(super) fn computed(
    cache: &Arc<FileCache>,
    directory: &str,
    name: &str,
    encode: Encoder,
) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    Custom {
        description: format!("Applies `{}` to a file's bytes.", name.trim_start_matches("file")),
        parameters: vec![path_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::String)),
        body: Box::new(move |arguments| {
            Ok(Value::string(encode(&cache.file(&directory, arguments)?.bytes)))
        }),
    }
}

/// One host's assets, keyed by SHA-256.
#[derive(Clone, Default)]
pub(crate) struct Assets(Arc<Mutex<BTreeMap<[u8; 32], Asset>>>);

impl Assets {
    pub(crate) fn take(&self) -> BTreeMap<[u8; 32], Asset> {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn add(&self, digest: [u8; 32], content: &Arc<[u8]>) {
        let mut assets = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        assets.entry(digest).or_insert_with(|| Asset { content: Arc::clone(content) });
    }
}

pub(super) fn asset(cache: &Arc<FileCache>, directory: &str, collected: &Assets) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    let collected = collected.clone();
    Custom {
        description: "Adds a file in the module to the bundle.".to_owned(),
        parameters: vec![path_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::object([("sha256", Type::String), ("size", Type::Number)]))),
        body: Box::new(move |arguments| {
            let content = cache.file(&directory, arguments)?;
            let digest = content.digest();
            collected.add(digest, &content.bytes);
            let size = i64::try_from(content.bytes.len()).unwrap_or(i64::MAX);
            let attributes = [
                (Key::new("sha256"), Value::string(hexadecimal(&digest))),
                (Key::new("size"), Value::int(size)),
            ];
            Ok(Value::object(attributes.into_iter().collect::<strata_value::Map>()))
        }),
    }
}

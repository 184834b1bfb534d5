//! `file`, `asset`, and the functions that hash or encode a file.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use base64ct::{Base64, Encoding};
use strata_eval::Custom;
use strata_eval::functions::hash_of_bytes;
use strata_value::{Key, Map, Type, Value};

use super::cache::{Content, FileCache};
use super::path_parameter;
use crate::Asset;
use crate::bundle::Hex;

pub(super) type Encoder = fn(&[u8]) -> String;

/// Each name, prefixed with `file`, is a function of a file's bytes.
pub(super) fn encoders() -> impl Iterator<Item = (&'static str, Encoder)> {
    let hashes = ["md5", "sha1", "sha256", "sha512", "base64sha256", "base64sha512"];
    let hashes = hashes.map(|name| (name, hash_of_bytes(name).expect("a built-in hash")));
    hashes.into_iter().chain([("base64", Base64::encode_string as Encoder)])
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
        description: format!("Applies `{name}` to a file's bytes."),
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

    /// Adds a file, and returns the value that stands for it.
    fn add(&self, content: &Content) -> Value {
        let digest = content.digest();
        let mut assets = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        assets.entry(digest).or_insert_with(|| Asset { content: Arc::clone(&content.bytes) });
        let size = i64::try_from(content.bytes.len()).unwrap_or(i64::MAX);
        let attributes = [
            (Key::new("sha256"), Value::string(Hex(&digest).to_string())),
            (Key::new("size"), Value::int(size)),
        ];
        Value::object(attributes.into_iter().collect::<Map>())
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
        body: Box::new(move |arguments| Ok(collected.add(&*cache.file(&directory, arguments)?))),
    }
}

pub(super) fn assets(cache: &Arc<FileCache>, directory: &str, collected: &Assets) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    let collected = collected.clone();
    Custom {
        description: "Adds the files below a directory of the module to the bundle.".to_owned(),
        parameters: vec![path_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::Dynamic)),
        body: Box::new(move |arguments| {
            let files = cache.tree(&directory, arguments)?;
            let assets = files.into_iter().map(|(name, content)| (name, collected.add(&content)));
            Ok(Value::object(assets.collect::<Map>()))
        }),
    }
}

//! `file`, and the functions that hash or encode a file.

use std::sync::Arc;

use base64ct::{Base64, Encoding};
use strata_eval::Custom;
use strata_eval::functions::hash_of_bytes;
use strata_value::{Type, Value};

use super::cache::FileCache;
use super::path_parameter;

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
        body: Box::new(move |arguments| {
            let content = cache.file(&directory, arguments)?;
            Ok(content.text()?.clone().marked(content.marks()))
        }),
    }
}

pub(super) fn computed(
    cache: &Arc<FileCache>,
    directory: &str,
    name: &str,
    encode: Encoder,
) -> Custom {
    let (cache, directory) = (Arc::clone(cache), directory.to_owned());
    let is_hash = name != "base64";
    Custom {
        description: format!("Applies `{name}` to a file's bytes."),
        parameters: vec![path_parameter()],
        variadic: None,
        result: Box::new(|_| Ok(Type::String)),
        body: Box::new(move |arguments| {
            let content = cache.file(&directory, arguments)?;
            let encoded = Value::string(encode(&content.bytes));
            Ok(if is_hash { encoded } else { encoded.marked(content.marks()) })
        }),
    }
}

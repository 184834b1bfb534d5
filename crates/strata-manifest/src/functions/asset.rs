//! `asset` and `assets`, which add files to a host's bundle.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use strata_diagnostics::Span;
use strata_eval::{Custom, FunctionError};
use strata_value::{Key, Map, Type, Value};

use super::cache::{Content, FileCache};
use super::{path_parameter, string_parameter};
use crate::bundle::from_hex;
use crate::{Asset, RemoteAsset};

const SCHEMES: [&str; 3] = ["https://", "http://", "s3://"];

/// The assets of one host, which its functions share.
#[derive(Clone, Default)]
pub(crate) struct Assets(Arc<Mutex<Collected>>);

#[derive(Default)]
pub(crate) struct Collected {
    /// By their SHA-256. One that only a server has is empty.
    pub assets: BTreeMap<[u8; 32], Asset>,
    /// The assets from servers, in the order of their calls.
    pub remote: Vec<RemoteAsset>,
}

impl Assets {
    pub(crate) fn take(&self) -> Collected {
        std::mem::take(&mut self.collected())
    }

    /// Notes that an expression has made the latest calls. A function cannot know where it is called.
    pub(crate) fn locate_new(&self, expression: Span) {
        for asset in self.collected().remote.iter_mut().rev() {
            if !asset.span.is_none() {
                break;
            }
            asset.span = expression;
        }
    }

    /// Adds a file, and returns the value that stands for it.
    fn add(&self, content: &Content) -> Value {
        let digest = content.digest();
        self.collected().assets.insert(digest, Asset { content: Arc::clone(&content.bytes) });
        let size = i64::try_from(content.bytes.len()).unwrap_or(i64::MAX);
        Value::object(Map::from_iter([
            sha256_attribute(&digest),
            (Key::new("size"), Value::int(size)),
        ]))
    }

    /// Its value has no `size`, which only the server knows.
    fn add_remote(&self, asset: RemoteAsset) -> Value {
        let digest = asset.sha256;
        let Collected { assets, remote } = &mut *self.collected();
        assets.entry(digest).or_insert_with(|| Asset { content: Arc::default() });
        remote.push(asset);
        Value::object(Map::from_iter([sha256_attribute(&digest)]))
    }

    fn collected(&self) -> MutexGuard<'_, Collected> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn sha256_attribute(digest: &[u8; 32]) -> (Key, Value) {
    (Key::new("sha256"), Value::string(hex::encode(digest)))
}

pub(super) fn file(cache: &Arc<FileCache>, directory: &str, collected: &Assets) -> Custom {
    let cache = Arc::clone(cache);
    let directory = directory.to_owned();
    let collected = collected.clone();
    let sha256 = string_parameter("sha256", "The SHA-256 of a file on a server.");
    Custom {
        description: "Adds a file in the module, or one from a server, to the bundle.".to_owned(),
        parameters: vec![path_parameter()],
        variadic: Some(sha256),
        result: Box::new(|arguments| {
            Ok(match arguments.len() {
                1 => Type::object([("sha256", Type::String), ("size", Type::Number)]),
                _ => Type::object([("sha256", Type::String)]),
            })
        }),
        body: Box::new(move |arguments| {
            Ok(match remote(arguments)? {
                Some(asset) => collected.add_remote(asset),
                None => collected.add(&*cache.file(&directory, arguments)?),
            })
        }),
    }
}

/// Returns `None` for a file in the module.
fn remote(arguments: &[Value]) -> Result<Option<RemoteAsset>, FunctionError> {
    let wrong = |at, message: &str, hint: &str| {
        Err(FunctionError::argument(at, message.to_owned())
            .code("config-asset")
            .hint(hint.to_owned()))
    };
    let usage = "write `asset(\"https://…\", \"SHA256\")`, with the output of `sha256sum`";
    let address = arguments[0].as_str().unwrap_or_default();
    let is_remote = SCHEMES.iter().any(|scheme| address.starts_with(scheme));
    match &arguments[1..] {
        [] if is_remote => wrong(0, "a file from a server needs its SHA-256", usage),
        [] => Ok(None),
        [_, ..] if !is_remote => wrong(
            1,
            "only an address with `https://`, `http://` or `s3://` takes a SHA-256",
            "remove it",
        ),
        [digest] => match from_hex(&digest.as_str().unwrap_or_default().to_ascii_lowercase()) {
            Some(sha256) => {
                Ok(Some(RemoteAsset { address: address.to_owned(), sha256, span: Span::NONE }))
            }
            None => wrong(1, "a SHA-256 has 64 hexadecimal digits", usage),
        },
        _ => wrong(2, "`asset` takes at most two arguments", usage),
    }
}

pub(super) fn tree(cache: &Arc<FileCache>, directory: &str, collected: &Assets) -> Custom {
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

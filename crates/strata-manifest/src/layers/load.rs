//! Reads, checks and caches layer files.
//!
//! A layer is first parsed without locations. Only a layer with errors is added to the source map
//! and parsed again, so the source map does not grow with the number of hosts. An
//! [`Inspector`](super::Inspector) keeps all layers instead.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};

use super::cache::Generations;
use super::data::{self, Data};
use super::layer::{Content, Rules};
use super::opaque;
use super::schema::Layer;
use super::usage::{Exceeded, Usage};
use crate::limits::MAX_READ;
use crate::{Cause, DecryptSops, Failure, FileError, Files, Variables};

/// The capacity of the layer cache, in source bytes. Parsed values take several times more.
const CACHED_BYTES: u64 = 4 << 20;

#[derive(Clone)]
pub(super) enum Loaded {
    Missing,
    Content(Arc<Content>),
    Failed(Arc<Failure>),
}

type Cell = Arc<OnceLock<Loaded>>;

pub(super) struct Loader<'s> {
    pub(super) sources: &'s SourceMap,
    pub(super) files: Arc<dyn Files>,
    pub(super) sops: Option<Arc<dyn DecryptSops>>,
    pub(super) variables: Arc<Variables>,
    /// Whether each variable is deep-merged, and so may be partial.
    pub(super) deep: Vec<bool>,
    /// The manifest's directory as given, with a trailing `/`. May be empty.
    pub(super) directory: String,
    keeps_everything: bool,
    cache: Mutex<Generations<(String, bool), Cell>>,
}

impl<'s> Loader<'s> {
    pub(super) fn new(
        sources: &'s SourceMap,
        files: Arc<dyn Files>,
        variables: Arc<Variables>,
        deep: Vec<bool>,
        directory: String,
    ) -> Self {
        let cache = Mutex::new(Generations::new(CACHED_BYTES));
        Self {
            sources,
            files,
            sops: None,
            variables,
            deep,
            directory,
            keeps_everything: false,
            cache,
        }
    }

    /// Gives each layer its locations, and never reads one twice.
    pub(super) fn keep_everything(&mut self) {
        self.keeps_everything = true;
        self.cache = Mutex::new(Generations::new(u64::MAX));
    }

    /// Loads a layer's file. Concurrent requests for the same file share one read.
    pub(super) fn load(&self, layer: &Layer, path: &str) -> Loaded {
        let key = (path.to_owned(), layer.is_encrypted);
        let cell = {
            let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
            cache.get(&key).unwrap_or_else(|| {
                let cell = Arc::new(OnceLock::new());
                cache.insert(key.clone(), Arc::clone(&cell), 0);
                cell
            })
        };
        let mut is_new = false;
        let loaded = cell.get_or_init(|| {
            is_new = true;
            match self.read(layer, path) {
                Ok(Some(content)) => Loaded::Content(Arc::new(content)),
                Ok(None) => Loaded::Missing,
                Err(failure) => Loaded::Failed(Arc::new(failure)),
            }
        });
        if is_new {
            let size = match loaded {
                Loaded::Content(content) => content.usage.read,
                _ => 0,
            };
            let weight = size + key.0.len() as u64 + 64;
            let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
            cache.insert(key, Arc::clone(&cell), weight);
        }
        loaded.clone()
    }

    fn read(&self, layer: &Layer, path: &str) -> Result<Option<Content>, Failure> {
        let name = format!("{}{path}", self.directory);
        let bytes = self.files.read(path, MAX_READ);
        let Some(bytes) = bytes.map_err(|error| unreadable(layer, &name, error))? else {
            return Ok(None);
        };
        self.sources.add_name(name.as_str());
        if self.keeps_everything && !(layer.is_encrypted && self.sops.is_some()) {
            return self.located(layer, &name, bytes.into_vec()).map(Some);
        }
        if layer.is_encrypted {
            return self.decrypted(layer, &name, &bytes).map(Some);
        }
        let rules = self.rules(false);
        let text = decoded(layer, &name, bytes.into_vec())?;
        let read = rules.read(&SourceFile::without_place(name.as_str(), Arc::clone(&text)));
        match read {
            Ok(content) => Ok(Some(content)),
            // Parse again to get locations for the errors.
            Err(_) => rules
                .read(&self.sources.add_private(name, text))
                .map(Some)
                .map_err(Failure::of_configuration),
        }
    }

    /// Reads a layer into the source map. An encrypted one stays so.
    fn located(&self, layer: &Layer, name: &str, bytes: Vec<u8>) -> Result<Content, Failure> {
        let file = self.sources.add_private(name, decoded(layer, name, bytes)?);
        let content = if layer.is_encrypted {
            let data = data::read(&file).map_err(Failure::of_configuration)?;
            let map = opaque::read_without_key(&data.map)
                .ok_or_else(|| not_encrypted(layer, name, file.text()))?;
            self.rules(true).content(Data { map, ..data })
        } else {
            self.rules(false).read(&file)
        };
        Ok(Content { source: Some(file), ..content.map_err(Failure::of_configuration)? })
    }

    /// Checks a plain layer again, hiding member names of variables that the host's other layers
    /// make secret.
    #[cold]
    pub(super) fn redacted_failure(
        &self,
        secret: &[usize],
        layer: &Layer,
        path: &str,
    ) -> Option<Failure> {
        let name = format!("{}{path}", self.directory);
        let text = decoded(layer, &name, self.files.read(path, MAX_READ).ok()??.into_vec()).ok()?;
        let rules = Rules { secret_elsewhere: secret, ..self.rules(false) };
        rules.read(&self.sources.add_private(name, text)).err().map(Failure::of_configuration)
    }

    fn rules(&self, is_secret: bool) -> Rules<'_> {
        Rules {
            variables: &self.variables,
            partial: &self.deep,
            is_secret,
            is_layer: true,
            secret_elsewhere: &[],
        }
    }

    /// Checks the structure of the ciphertext before passing it to `sops`.
    fn decrypted(&self, layer: &Layer, name: &str, cipher: &[u8]) -> Result<Content, Failure> {
        let text = decoded(layer, name, cipher.to_vec())?;
        let encrypted = data::read(&SourceFile::without_place(name, Arc::clone(&text)))
            .or_else(|_| data::read(&self.sources.add_private(name, Arc::clone(&text))))
            .map_err(Failure::of_configuration)?;
        let limit = MAX_READ.saturating_sub(cipher.len() as u64);
        let Some(sops) = &self.sops else {
            let error = FileError::new(Cause::Operation, "no decryptor is configured");
            return Err(decryption_failure(
                layer,
                name,
                error.with_help("call `Inputs::with_sops`"),
            ));
        };
        let plain = sops.decrypt_sops(cipher, data::is_json(name), limit);
        let plain = plain.map_err(|error| {
            if error.too_large || encrypted.map.get("sops".into()).is_some() {
                decryption_failure(layer, name, error)
            } else {
                not_encrypted(layer, name, &text)
            }
        })?;
        let read = cipher.len() as u64 + plain.len() as u64;
        let content = strata_codec::decode(name, plain.to_vec())
            .map_err(Diagnostics::from)
            .and_then(|text| {
                let file = SourceFile::without_place(format!("{name}.json"), text);
                self.rules(true).read(&file)
            });
        match content {
            Ok(content) => Ok(Content { usage: Usage { read, ..content.usage }, ..content }),
            Err(errors) => Err(Failure::of_configuration(plaintext_errors(layer, name, errors))),
        }
    }
}

fn decoded(layer: &Layer, name: &str, bytes: Vec<u8>) -> Result<Arc<str>, Failure> {
    strata_codec::decode(name, bytes).map_err(|error| {
        Failure::of_configuration(chosen_by(layer, name, error.at(span(layer.path.origin()), "")))
    })
}

/// Adds a note that names the layer, unless the file name already does.
fn chosen_by(layer: &Layer, name: &str, error: Diagnostic) -> Diagnostic {
    let template = layer.template.text();
    if name.ends_with(template) {
        error
    } else {
        error.note(format!("selected by the layer `{template}`"))
    }
}

#[cold]
fn unreadable(layer: &Layer, name: &str, error: FileError) -> Failure {
    if error.too_large {
        return Failure::of_configuration(Exceeded::Read.diagnostic(name));
    }
    let message = format!("`{name}` cannot be read: {}", error.message);
    file_failure("manifest-read", message, layer, name, error)
}

#[cold]
fn decryption_failure(layer: &Layer, name: &str, error: FileError) -> Failure {
    if error.too_large {
        let failure = Failure::of_configuration(Exceeded::Read.diagnostic(name));
        return Failure { cause: error.cause, ..failure };
    }
    let message = format!("`{name}` cannot be decrypted: {}", error.message);
    file_failure("sops-decrypt", message, layer, name, error)
}

/// Explains why `sops` rejected a file that has no metadata.
#[cold]
fn not_encrypted(layer: &Layer, name: &str, text: &str) -> Failure {
    let (message, hint) = if text.contains("ENC[AES256_GCM,") {
        (
            "cannot be decrypted because its `sops` metadata is missing",
            "restore the file".to_owned(),
        )
    } else {
        ("is not encrypted", format!("run `sops encrypt --in-place {name}`"))
    };
    let error = FileError::new(Cause::Operation, message).with_help(hint);
    file_failure("sops-decrypt", format!("`{name}` {message}"), layer, name, error)
}

fn file_failure(
    code: &'static str,
    message: String,
    layer: &Layer,
    name: &str,
    error: FileError,
) -> Failure {
    let diagnostic = Diagnostic::error(code, message).at(span(layer.path.origin()), "the layer");
    let diagnostic = chosen_by(layer, name, Diagnostic { hint: error.hint, ..diagnostic });
    match error.cause {
        Cause::Configuration => Failure::of_configuration(diagnostic),
        Cause::Operation => Failure::of_operation(diagnostic),
    }
}

#[cold]
pub(super) fn missing(layer: &Layer, name: &str) -> Failure {
    let diagnostic = Diagnostic::error("manifest-read", format!("`{name}` does not exist"))
        .at(span(layer.path.origin()), "the layer")
        .hint("create the file, or mark the layer `optional: true`");
    Failure::of_operation(chosen_by(layer, name, diagnostic))
}

/// Rewrites errors in decrypted content, which has no file and must not be quoted.
#[cold]
fn plaintext_errors(layer: &Layer, name: &str, errors: Diagnostics) -> Diagnostics {
    let mut redacted = Diagnostics::new();
    for error in errors {
        let message = match error.code {
            "manifest-type" | "manifest-variable" | "manifest-mapping" => error.message,
            code if code.starts_with("limit-") => error.message,
            "json-duplicate-key" => "duplicate key".to_owned(),
            _ => "it is not JSON".to_owned(),
        };
        let message = format!("the decrypted content of `{name}` is invalid: {message}");
        let shown = Diagnostic::error("sops-output", message)
            .at(span(layer.path.origin()), "the layer")
            .hint("inspect it with `sops decrypt` and fix it with `sops edit`")
            .hide_source();
        redacted.push(Diagnostic { path: error.path, ..shown });
    }
    redacted
}

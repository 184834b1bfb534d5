//! [`Settings`]: the layers of a program, merged.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fmt, io};

use serde::de::DeserializeOwned;
use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_value::{Map, Value};

use crate::deserialize::Reader;
use crate::mismatch::Mismatch;
use crate::shared::{self, sops};
use crate::{Error, variables};

/// Layers of settings. Each method that adds a layer merges it over the earlier ones.
///
/// Maps merge, and everything else replaces. `Debug` shows only the names of the layers.
#[derive(Default)]
pub struct Settings {
    values: Map,
    /// The text of each file and of each variable.
    sources: SourceMap,
    /// The members of `sources` that are variables.
    variables: Vec<Arc<SourceFile>>,
}

/// The place that set a value. It displays as `live.yaml:3` or `APP_PORT`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Origin {
    /// A line of a file.
    #[non_exhaustive]
    File {
        /// The path, as the program gave it.
        path: PathBuf,
        /// The line, counted from 1.
        line: usize,
    },
    /// The environment variable with this name.
    Variable(String),
}

impl Settings {
    /// Starts without any layer.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a file. A `.json` file is JSON, a `.toml` file is TOML, and any other is YAML 1.2.
    ///
    /// Fails if the file cannot be read, is not valid, or is not a map. A `sops` file is not
    /// decrypted: [`deserialize`](Self::deserialize) fails if it needs one of the encrypted values.
    pub fn file(self, path: impl AsRef<Path>) -> Result<Self, Error> {
        let path = path.as_ref();
        self.add_file(path, read(path))
    }

    /// Like [`file`](Self::file), but skips a file that does not exist.
    pub fn optional_file(self, path: impl AsRef<Path>) -> Result<Self, Error> {
        let path = path.as_ref();
        match read(path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(self),
            bytes => self.add_file(path, bytes),
        }
    }

    /// Adds the environment variables whose names start with `prefix`, such as `APP_`.
    ///
    /// * Two underscores separate keys, so `APP_DB__PORT` sets `db.port`.
    /// * One is enough if an earlier layer has the key, as in `APP_DB_PORT`.
    /// * A name matches an earlier key in any case, and `_` matches `-`. A new key is in lower case.
    ///
    /// The text becomes the type that the field needs. Write a list as `[a, b]`, and a boolean as
    /// `true`, `false`, `1` or `0`. An empty variable gives `None` for an `Option`.
    ///
    /// Fails if such a variable is not Unicode.
    #[expect(clippy::disallowed_methods, reason = "the caller asks for the environment")]
    pub fn env(self, prefix: &str) -> Result<Self, Error> {
        self.env_from(prefix, std::env::vars_os())
    }

    /// Like [`env`](Self::env), with these names and values instead of those of the process.
    pub fn env_from(
        mut self,
        prefix: &str,
        variables: impl IntoIterator<Item = (impl AsRef<OsStr>, impl AsRef<OsStr>)>,
    ) -> Result<Self, Error> {
        let mut own = Vec::new();
        for (name, text) in variables {
            let name = name.as_ref();
            if !name.as_encoded_bytes().starts_with(prefix.as_bytes()) {
                continue;
            }
            let (Some(name), Some(text)) = (name.to_str(), text.as_ref().to_str()) else {
                let message = format!("the variable `{}` is not UTF-8", name.display());
                return Err(Diagnostic::error("encoding", message).into());
            };
            own.push((name.to_owned(), Arc::<str>::from(text)));
        }
        // The order of the environment is arbitrary. Sorted, `APP_DB` comes before `APP_DB__PORT`.
        own.sort();
        for (name, text) in own {
            let variable = self.sources.add(name, text);
            let layer = variables::layer(&variable, prefix, &self.values);
            self.values = shared::overlay(&self.values, &layer);
            self.variables.push(variable);
        }
        Ok(self)
    }

    /// Converts the merged values to your type.
    ///
    /// The error names the key, and the file and line or the variable that set it. It does not
    /// quote the value, unless your own `Deserialize` does.
    ///
    /// Inside `#[serde(flatten)]` and in untagged or internally tagged enums, serde does not say
    /// which value is wrong. There the error names the enclosing map.
    pub fn deserialize<T: DeserializeOwned>(&self) -> Result<T, Error> {
        let whole = Value::map(self.values.clone());
        T::deserialize(Reader::new(&whole, &self.variables)).map_err(|error| self.report(error))
    }

    /// Returns the place that set the value at a path such as `db.port` or `servers.0.name`.
    ///
    /// For a merged map, that is the highest layer that adds to it. Returns `None` if no layer has the path.
    pub fn origin(&self, path: &str) -> Option<Origin> {
        let address = origin_at(&Value::map(self.values.clone()), path)?.address()?;
        if let Some(variable) = variables::at(address, &self.variables) {
            return Some(Origin::Variable(variable.name().to_owned()));
        }
        let file = self.sources.file_at(address)?;
        Some(Origin::File { path: file.name().into(), line: file.line_at(address - file.base()) })
    }

    fn add_file(mut self, path: &Path, bytes: io::Result<Vec<u8>>) -> Result<Self, Error> {
        let name = path.to_string_lossy();
        let bytes = bytes
            .map_err(|error| Diagnostic::error("io", format!("cannot read `{name}`: {error}")))?;
        let text = strata_codec::decode(&name, bytes)?;
        let file = self.sources.add(name, text);
        let (mut layer, _) = shared::read(&file).map_err(|all| Error::for_file(all, &file))?;
        if sops::has_metadata(&layer) {
            layer = sops::without_ciphertext(&layer);
        }
        self.values = shared::overlay(&self.values, &layer);
        Ok(self)
    }

    fn report(&self, mismatch: Mismatch) -> Error {
        let address = mismatch.origin().address();
        let mut error = mismatch.into_diagnostic();
        // A line and a column would mean nothing in a variable.
        if let Some(variable) = address.and_then(|at| variables::at(at, &self.variables)) {
            error.message = format!("{}: {}", variable.name(), error.message);
            error.primary = None;
        }
        Error::new(error, &self.sources)
    }
}

// Any value may be a secret.
impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Settings").field("layers", &self.sources.names()).finish_non_exhaustive()
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::File { path, line } => write!(f, "{}:{line}", path.display()),
            Self::Variable(name) => f.write_str(name),
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "the caller names the file")]
fn read(path: &Path) -> io::Result<Vec<u8>> {
    std::fs::read(path)
}

/// Follows a dotted path. A key may have dots itself, so this tries each key that the path starts with.
fn origin_at(value: &Value, path: &str) -> Option<strata_value::Origin> {
    let mut members = Vec::new();
    for entry in value.as_map().into_iter().flatten() {
        members.push((entry.key.to_string(), &entry.value));
    }
    for (index, element) in value.as_seq().into_iter().flatten().enumerate() {
        members.push((index.to_string(), element));
    }
    for (name, member) in members {
        let found = match path.strip_prefix(&name) {
            Some("") => Some(member.origin()),
            Some(rest) => rest.strip_prefix('.').and_then(|rest| origin_at(member, rest)),
            None => None,
        };
        if found.is_some() {
            return found;
        }
    }
    None
}

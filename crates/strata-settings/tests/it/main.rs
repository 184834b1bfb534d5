//! Tests of `strata-settings`, through files as a user writes them.

#![expect(clippy::disallowed_methods, reason = "the tests write their files")]

mod errors;
mod laws;
mod layers;
mod toml;
mod variables;

use serde::de::DeserializeOwned;
use strata_settings::{Error, Settings};

/// Some files in a scratch directory.
struct Scratch(tempfile::TempDir);

impl Scratch {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    /// Writes the files, and merges them in this order.
    fn merge(&self, files: &[(&str, &str)]) -> Result<Settings, Error> {
        let mut settings = Settings::new();
        for (name, text) in files {
            let path = self.0.path().join(name);
            std::fs::write(&path, text).unwrap();
            settings = settings.file(path)?;
        }
        Ok(settings)
    }

    /// Displays something without the path of the directory.
    fn show(&self, shown: impl std::fmt::Display) -> String {
        shown.to_string().replace(&self.0.path().join("").display().to_string(), "")
    }

    fn error<T: DeserializeOwned>(&self, files: &[(&str, &str)]) -> String {
        let result = self.merge(files).and_then(|settings| settings.deserialize::<T>());
        self.show(result.err().expect("an error"))
    }
}

/// Writes the merged values as JSON, which keeps the order of the keys.
fn as_json(settings: &Settings) -> String {
    settings.deserialize::<serde_json::Value>().unwrap().to_string()
}

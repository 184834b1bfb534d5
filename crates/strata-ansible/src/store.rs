//! Reads each file of a repository once.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};
use strata_files::Files;
use strata_value::Value;

/// The files of one revision. All paths are clean, and are those of `files`.
pub(crate) struct Store {
    pub files: Arc<dyn Files>,
    pub sources: Arc<SourceMap>,
}

/// A file of YAML or JSON.
pub(crate) struct Document {
    pub path: String,
    /// `None` if it is encrypted, or cannot be read.
    pub source: Option<Arc<SourceFile>>,
    pub content: Content,
    /// Duplicate keys, and scalars that YAML 1.1 reads in a surprising way.
    pub warnings: Diagnostics,
}

pub(crate) enum Content {
    /// An empty file is null.
    Plain(Value),
    /// A whole file of Vault or of `sops`, with the SHA-256 of its bytes.
    Encrypted([u8; 32]),
    Broken(Diagnostics),
}

impl Store {
    pub(crate) fn new(files: Arc<dyn Files>, sources: Arc<SourceMap>) -> Self {
        Self { files, sources }
    }

    /// Returns `None` if there is no such file. Any thread may call it.
    pub(crate) fn document(&self, _path: &str) -> Option<Arc<Document>> {
        None
    }

    /// Lists the files that Ansible reads for a name in a directory such as `group_vars`, weakest first.
    ///
    /// Each directory is listed once.
    pub(crate) fn variable_files(&self, _directory: &str, _name: &str) -> Vec<String> {
        Vec::new()
    }

    pub(crate) fn is_file(&self, _path: &str) -> bool {
        false
    }

    pub(crate) fn is_directory(&self, _path: &str) -> bool {
        false
    }
}

//! Reads each file of a repository once.

mod data;
mod text;

use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::path::file_name;
use strata_files::{Entries, FileError, Files, path};
use strata_value::{Origin, Value};

use crate::cache::Cache;
use crate::given::Given;
use crate::vault::with_all_secret;
pub(crate) use data::{loses_digits, parse};
pub(crate) use text::Text;

/// The endings of a file of variables, in the order in which Ansible tries them.
pub(crate) const EXTENSIONS: [&str; 4] = ["", ".yml", ".yaml", ".json"];

/// Ends a walk through symbolic links that [`Files::identity`] does not resolve.
const MAX_FOLDER_DEPTH: usize = 32;

/// The files of one revision. All paths are clean, and are those of `files`.
pub(crate) struct Store {
    pub files: Arc<dyn Files>,
    pub sources: Arc<SourceMap>,
    pub given: Given,
    /// Where the machine of a run has the project, and the directory of the project.
    pub deployed_at: Option<(String, String)>,
    working_directory: String,
    existence: Cache<String, bool>,
    texts: Cache<String, Result<Option<Text>, Diagnostics>>,
    documents: Cache<String, Option<Arc<Document>>>,
    listings: Cache<String, Listing>,
}

/// A file of YAML or JSON.
pub(crate) struct Document {
    /// `None` if it is encrypted, or cannot be read.
    pub source: Option<Arc<SourceFile>>,
    pub content: Content,
    /// Duplicate keys, and scalars that YAML 1.1 reads in a surprising way.
    pub warnings: Diagnostics,
}

pub(crate) enum Content {
    /// An empty file is null.
    Plain(Value),
    /// Each scalar is a [secret](crate::tagged::SECRET).
    Decrypted(Value),
    /// A whole file of Vault or of `sops`.
    Encrypted,
    Broken(Diagnostics),
}

/// The names in a directory, if there is one.
type Listing = Result<Option<Arc<[String]>>, FileError>;

impl Store {
    pub(crate) fn new(files: Arc<dyn Files>, sources: Arc<SourceMap>, given: Given) -> Self {
        Self {
            deployed_at: None,
            working_directory: files.identity("."),
            files,
            sources,
            given,
            existence: Cache::default(),
            texts: Cache::default(),
            documents: Cache::default(),
            listings: Cache::default(),
        }
    }

    /// Returns `None` if there is no such file. Any thread may call it.
    pub(crate) fn document(&self, path: &str) -> Option<Arc<Document>> {
        self.documents.get_or_make(path, || self.read_document(path).map(Arc::new))
    }

    fn read_document(&self, path: &str) -> Option<Document> {
        let mut warnings = Diagnostics::new();
        let (source, content) = match self.text(path).transpose()? {
            Ok(Text::Encrypted) => (None, self.content_of_encrypted(path)),
            Ok(Text::Plain(text)) => {
                let value = text.parse(&mut warnings);
                (Some(text.source), value.map_or_else(Content::Broken, Content::Plain))
            }
            Err(errors) => (None, Content::Broken(errors)),
        };
        Some(Document { source, content, warnings })
    }

    fn content_of_encrypted(&self, path: &str) -> Content {
        let text = self.given.vault.as_ref().and_then(|_| crate::discover::text_of(self, path));
        let decrypted = text.and_then(|text| {
            self.decrypted(&text, &self.sources.add_private(self.files.display(path), "\n".into()))
        });
        match decrypted {
            Some(Ok(value)) => Content::Decrypted(value),
            Some(Err(errors)) => Content::Broken(errors),
            None => Content::Encrypted,
        }
    }

    /// Reads the data in a whole file of Vault, if the password fits. Its plain text is in no source, so nothing can quote it.
    pub(crate) fn decrypted(
        &self,
        text: &str,
        place: &SourceFile,
    ) -> Option<Result<Value, Diagnostics>> {
        let plaintext = self.given.vault.as_ref()?.decrypt(text)?;
        let file = SourceFile::without_place("", plaintext.as_str().into());
        Some(match parse(&file, &mut Diagnostics::new()) {
            Ok(value) if value.is_null() => Ok(Value::NULL),
            Ok(value) => Ok(with_all_secret(&value, Origin::at(place.base()))),
            Err(_) => {
                let error =
                    Diagnostic::error("ansible-structure", "the decrypted text is not YAML");
                Err(error.at(place.span(0..0), "").hint("run `ansible-vault edit`").into())
            }
        })
    }

    /// Returns `None` if there is no such file.
    pub(crate) fn text(&self, path: &str) -> Result<Option<Text>, Diagnostics> {
        self.texts.get_or_make(path, || Text::read(self, path))
    }

    /// Lists the files that Ansible reads for a name in a directory such as `group_vars`, weakest first.
    ///
    /// Each directory is listed once. One that cannot be listed counts as a file, whose document is broken.
    pub(crate) fn variable_files(&self, directory: &str, name: &str) -> Vec<String> {
        if let Some((folder, name)) = name.rsplit_once('/') {
            return self.variable_files(&path::join(directory, folder), name);
        }
        let names = match self.listing(directory) {
            Ok(Some(names)) => names,
            Ok(None) => return Vec::new(),
            Err(_) => return vec![directory.to_owned()],
        };
        for extension in EXTENSIONS {
            let name = format!("{name}{extension}");
            if names.binary_search(&name).is_err() {
                continue;
            }
            let path = path::join(directory, &name);
            if self.is_directory(&path) {
                return self.files_below(&path, &has_variables);
            }
            if !self.is_dangling(&path) {
                return vec![path];
            }
        }
        Vec::new()
    }

    /// Lists a tree, depth first and in byte order. `is_wanted` gets a name, and whether it is a directory.
    pub(crate) fn files_below(
        &self,
        directory: &str,
        is_wanted: &dyn Fn(&str, bool) -> bool,
    ) -> Vec<String> {
        let mut found = Vec::new();
        let mut visited = HashSet::new();
        let mut pending = vec![(directory.to_owned(), 0)];
        while let Some((path, depth)) = pending.pop() {
            let Ok(Some(names)) = self.listing(&path) else {
                if !self.is_dangling(&path) {
                    found.push(path);
                }
                continue;
            };
            if depth > MAX_FOLDER_DEPTH {
                // Reading the directory as a file reports it.
                found.push(path);
                break;
            }
            if !visited.insert(self.files.identity(&path)) {
                continue;
            }
            for name in names.iter().rev() {
                let inner = path::join(&path, name);
                if is_wanted(name, self.is_directory(&inner)) {
                    pending.push((inner, depth + 1));
                }
            }
        }
        found
    }

    fn listing(&self, path: &str) -> Result<Option<Arc<[String]>>, FileError> {
        self.listings.get_or_make(path, || Ok(self.files.list(path, Entries::All)?.map(Arc::from)))
    }

    /// Whether a listed name is a symbolic link to nothing.
    fn is_dangling(&self, path: &str) -> bool {
        matches!(self.files.read(path, 0), Ok(None))
    }

    /// Joins paths. One that leaves the working directory and comes back gets the usual spelling.
    pub(crate) fn join(&self, directory: &str, name: &str) -> String {
        let joined = path::join(directory, name);
        if joined.starts_with("../") { self.path_of_identity(&joined) } else { joined }
    }

    pub(crate) fn path_of_identity(&self, identity: &str) -> String {
        path::from_directory(
            &self.working_directory,
            &path::join(&self.working_directory, identity),
        )
    }

    /// Returns the path that an absolute name of a run has here, if it is in the repository.
    pub(crate) fn path_of_absolute(&self, name: &str) -> Option<String> {
        if let Some(inside) = name.strip_prefix(crate::shape::TOP) {
            return Some(self.join(".", inside));
        }
        let (place, home) = self.deployed_at.as_ref()?;
        Some(self.join(home, path::below(place, &path::clean(name))?))
    }

    pub(crate) fn exists(&self, path: &str) -> bool {
        self.existence.get_or_make(path, || self.files.exists(path))
    }

    pub(crate) fn is_file(&self, path: &str) -> bool {
        self.exists(path) && !self.is_directory(path)
    }

    pub(crate) fn is_directory(&self, path: &str) -> bool {
        matches!(self.listing(path), Ok(Some(_)))
    }
}

/// Whether Ansible reads an entry in a folder of variables.
fn has_variables(name: &str, is_directory: bool) -> bool {
    let extension = extension(name);
    let fits = if is_directory { extension.is_empty() } else { EXTENSIONS.contains(&extension) };
    fits && !name.starts_with('.') && !name.ends_with('~')
}

/// Returns the extension with its dot, or an empty string.
pub(crate) fn extension(path: &str) -> &str {
    let name = file_name(path).trim_start_matches('.');
    name.rfind('.').map_or("", |dot| &name[dot..])
}

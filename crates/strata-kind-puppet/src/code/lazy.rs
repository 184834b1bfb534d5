//! [`LazyCode`]: a site's handle on its Puppet code. It finds the files, indexes them and prepares the evaluator,
//! each on first use. It dereferences to the index, [`Code`], so the first such use parses all files.

use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::Diagnostic;
use strata_files::{FileError, Files};
use strata_hiera::{Store, Tree};
use strata_puppet::{Environment, Language, NameKind, ParsedFile, ParsedFiles, Part, UnknownName};

use super::layout::{Layout, Module, Place, tidy};
use super::sensitive::SensitiveKeys;
use super::sensitive_types::SensitiveTypes;
use super::{Code, CodeEdit};

/// Code that is read on first use. Clones share it.
#[derive(Clone)]
pub(crate) struct LazyCode {
    shared: Arc<Shared>,
    pub(super) sensitive_keys: Arc<SensitiveKeys>,
}

struct Shared {
    tree: Tree,
    parsed: Arc<ParsedFiles>,
    layout: Arc<OnceLock<Layout>>,
    code: OnceLock<Code>,
    environment: OnceLock<Environment>,
    sensitive_types: Arc<SensitiveTypes>,
}

impl Shared {
    fn new(tree: &Tree, files: Arc<dyn Files>, parsed: Arc<ParsedFiles>) -> Self {
        // The code outlives the versions of the data. Its tree gets an empty store, so that it does not keep those in memory.
        let empty_store = Arc::new(Store::new(Arc::clone(tree.sources())));
        Self {
            tree: tree.reopened(files, empty_store),
            parsed,
            layout: Arc::default(),
            code: OnceLock::new(),
            environment: OnceLock::new(),
            sensitive_types: Arc::default(),
        }
    }
}

impl LazyCode {
    pub(crate) fn new(tree: &Tree, parsed: Arc<ParsedFiles>) -> Self {
        let shared = Arc::new(Shared::new(tree, tree.shared_files(), parsed));
        Self { shared, sensitive_keys: Arc::default() }
    }

    /// Returns the code that is [attached](Self::attach_to) to a tree, or else starts from nothing.
    pub(crate) fn of(tree: &Tree) -> Self {
        match tree.attachment::<Self>() {
            Some(code) if code.is_of(tree) => code.clone(),
            _ => Self::new(tree, Arc::new(ParsedFiles::new(Arc::clone(tree.sources())))),
        }
    }

    /// Makes a tree take its main manifest and its aliases from this code.
    pub(crate) fn attach_to(&self, tree: Tree) -> Tree {
        tree.with_attachment(Arc::new(self.clone()))
    }

    /// Returns the same code, but with a narrower search for secrets: only these modules, the environment and a key's
    /// own module can make a key secret.
    pub(crate) fn with_secrets_of(&self, modules: BTreeSet<String>) -> Self {
        let sensitive_keys = Arc::new(SensitiveKeys::among(modules));
        Self { shared: Arc::clone(&self.shared), sensitive_keys }
    }

    /// Returns the code after an edit. `parsed` must lack the old versions of its files.
    pub(crate) fn after_edit(
        &self,
        edit: &CodeEdit,
        files: &Arc<dyn Files>,
        parsed: Arc<ParsedFiles>,
    ) -> Self {
        let old = &*self.shared;
        let mut shared = Shared::new(&old.tree, Arc::clone(files), parsed);
        shared.layout = Arc::clone(&old.layout);
        let mut sensitive_keys = SensitiveKeys::default();
        if edit.is_contained {
            shared.sensitive_types = Arc::clone(&old.sensitive_types);
            sensitive_keys = self.sensitive_keys.after_edit(edit.places(self));
            if let Some(environment) = old.environment.get() {
                let parsed = Arc::clone(&shared.parsed);
                shared.environment = environment.after_edit(Arc::clone(files), parsed).into();
            }
        }
        let new = Self { shared: Arc::new(shared), sensitive_keys: Arc::new(sensitive_keys) };
        new.shared.code.get_or_init(|| self.read().after_edit(edit, &new));
        new
    }

    /// Returns the index only if it was made already.
    pub(crate) fn if_read(&self) -> Option<&Code> {
        self.shared.code.get()
    }

    /// Whether a tree has the same code.
    pub(crate) fn is_of(&self, tree: &Tree) -> bool {
        self.tree().layout() == tree.layout()
            && self.tree().dialect() == tree.dialect()
            && Arc::ptr_eq(self.tree().sources(), tree.sources())
    }

    /// The same code for the evaluator, which reads only the files that it needs.
    pub(crate) fn environment(&self) -> &Environment {
        let Shared { tree, parsed, environment, .. } = &*self.shared;
        environment.get_or_init(|| crate::catalog::environment(tree, Arc::clone(parsed)))
    }

    /// Reads the code now, on all cores. A first use in parallel work would have only one.
    pub(crate) fn read(&self) -> &Code {
        self.shared.code.get_or_init(|| Code::read(self, |_| true))
    }

    /// Lists the variables of a host that templates and functions in Ruby may read.
    pub(crate) fn variables_read_by_ruby(&self) -> Vec<String> {
        let mut names = Vec::new();
        for file in &self.read().files {
            let language = match file.place.language {
                Some(language @ (Language::Erb | Language::Ruby)) => language,
                // `template` takes a file with any extension.
                None if file.place.directory == "templates" => Language::Erb,
                _ => continue,
            };
            if let Ok(Some(parsed)) = self.file(&file.place.path, u64::MAX) {
                names.extend(parsed.variables_read_by_ruby(language));
            }
        }
        names
    }

    /// Lists the computed class names in the main manifest. `"role::${role}"` gives `("role::", "role")`.
    pub(crate) fn computed_classes(&self) -> Vec<(String, String)> {
        let mut all = Vec::new();
        for file in self.read().files.iter().filter(|file| file.place.is_main_manifest()) {
            // Errors are skipped, as the index reports them. The index has lost the variables' names, so this asks the file.
            let Ok(Some(parsed)) = self.file(&file.place.path, u64::MAX) else { continue };
            let Ok(written) = parsed.signatures(Language::Manifest) else { continue };
            for declaration in &written.declarations {
                match declaration.class.parts() {
                    [Part::Literal(start), Part::Variable(name)] => {
                        all.push((start.clone(), name.clone()));
                    }
                    [Part::Variable(name)] => all.push((String::new(), name.clone())),
                    _ => {}
                }
            }
        }
        all
    }

    /// Lists the text of each manifest that does not look like part of a library.
    pub(crate) fn own_manifests(&self) -> Vec<&str> {
        let libraries =
            self.layout().roots.iter().filter(|root| root.is_like_library(self.tree().files()));
        let libraries: BTreeSet<_> = libraries.map(Module::name).collect();
        let mut texts = Vec::new();
        for file in self.read().files.iter().filter(|file| file.place.directory == "manifests") {
            if file.place.module().is_none_or(|module| !libraries.contains(module)) {
                texts.extend(file.source.as_ref().map(|source| &**source.text()));
            }
        }
        texts
    }

    /// Checks the names in one manifest, without reading the others. It skips a file that looks like part of a library.
    pub(crate) fn unknown_names_in_own_file(&self, path: &str) -> Vec<UnknownName> {
        let is_own = |module: &Module| {
            self.layout().modules.own.as_deref() == Some(module.name())
                || !module.is_like_library(self.tree().files())
        };
        match self.own_place(path, is_own) {
            Some(place) if place.language == Some(Language::Manifest) => {
                let name = place.name.as_deref();
                self.environment().unknown_names(&place.path, name, Language::Manifest)
            }
            _ => Vec::new(),
        }
    }

    /// Returns the language of a manifest or a template, unless the file is in a fetched module.
    pub(crate) fn language_of_own_file(&self, path: &str) -> Option<Language> {
        self.own_place(path, |_| true)?.language.filter(|language| *language != Language::Ruby)
    }

    /// Finds a file in the environment or in a wanted module. It skips the fetched modules.
    fn own_place(&self, path: &str, is_wanted: impl Fn(&Module) -> bool) -> Option<&Place> {
        let layout = self.layout();
        let mut listings = vec![&layout.environment];
        for module in &layout.roots {
            if module.contains(path) && is_wanted(module) {
                listings.push(module.listing(self.tree().files()));
            }
        }
        let wanted = tidy(path);
        let file_name = path.rsplit('/').next().unwrap_or(path);
        let mut places = listings.into_iter().flat_map(|listing| &listing.places);
        places.find(|place| {
            !place.is_external && place.path.ends_with(file_name) && tidy(&place.path) == wanted
        })
    }

    /// Returns the first error for which Puppet refuses a file. The file need not be in the module path.
    pub(crate) fn syntax_error(&self, path: &str, language: Language) -> Option<Diagnostic> {
        let file = self.file(path, u64::MAX).ok()??;
        if let Err(errors) = file.signatures(language) {
            // Only syntax errors count. Others, such as a limit of Strata, say nothing about Puppet.
            return errors.into_iter().find(|error| error.code == "puppet-syntax");
        }
        // Puppet also validates the code that it has parsed.
        let mut checked = self.environment().unknown_names(path, None, language).into_iter();
        Some(checked.find(|found| found.kind == NameKind::Syntax)?.error)
    }

    pub(crate) fn layout(&self) -> &Layout {
        self.shared.layout.get_or_init(|| Layout::find(self.tree()))
    }

    pub(crate) fn tree(&self) -> &Tree {
        &self.shared.tree
    }

    pub(super) fn sensitive_types(&self) -> &SensitiveTypes {
        &self.shared.sensitive_types
    }

    pub(crate) fn file(
        &self,
        path: &str,
        limit: u64,
    ) -> Result<Option<Arc<ParsedFile>>, FileError> {
        self.shared.parsed.read(self.tree().files(), path, limit)
    }
}

impl Deref for LazyCode {
    type Target = Code;

    fn deref(&self) -> &Code {
        self.read()
    }
}

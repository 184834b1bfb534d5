//! Finds definitions, plugins and files by their names ("Module fundamentals" in Puppet's manual).

use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Diagnostic;
use strata_files::{Entries, escape_glob, path};
use strata_value::Key;

use super::{Environment, Loaded, Reads};
use crate::ast::{Definition, DefinitionKind, Manifest};
pub(crate) use crate::loading::module_of;
use crate::loading::{file_of, namespaces};

impl Environment {
    /// Whether the environment needs a module that is not installed, or may do so.
    pub(crate) fn is_missing(&self, module: &str, reads: &mut Reads) -> bool {
        self.layout.missing_modules.contains(module)
            || self.layout.may_lack_modules
                && is_segment(module)
                && self.module(module, reads).is_none()
    }

    /// Finds a class or a defined type by its name in lower case.
    pub(crate) fn definition(
        &self,
        name: Key,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<Definition>>> {
        self.definitions.find(name, reads, |reads| self.search_definition(name, reads))
    }

    fn search_definition(&self, name: Key, reads: &mut Reads) -> Loaded<Option<Arc<Definition>>> {
        if let Some(definition) = self.main()?.definitions.get(&name) {
            return Ok(Some(Arc::clone(definition)));
        }
        let text = name.as_str().unwrap_or_default();
        let module = module_of(text);
        if !text.split("::").all(is_segment) {
            return Ok(None);
        }
        let Some(directory) = self.module(module, reads) else { return Ok(None) };
        for namespace in namespaces(text) {
            let path = manifest_path(&directory, "manifests", namespace);
            if let Some(manifest) = self.manifest(&path, Some(Key::new(module)), reads)? {
                check_placement(&manifest, namespace)?;
                let is_wanted =
                    |it: &&Arc<Definition>| it.name == name && it.kind != DefinitionKind::Function;
                if let Some(definition) = manifest.definitions.iter().find(is_wanted) {
                    self.main()?.check_class_name(definition)?;
                    self.ahead.offer(definition);
                    return Ok(Some(Arc::clone(definition)));
                }
            }
        }
        Ok(None)
    }

    /// Finds a function that is written in Puppet.
    pub(crate) fn function(&self, name: Key, reads: &mut Reads) -> Loaded<Option<Arc<Definition>>> {
        if let Some(function) = self.main()?.functions.get(&name) {
            return Ok(Some(Arc::clone(function)));
        }
        self.functions.find(name, reads, |reads| {
            let manifest =
                self.autoloaded("functions", name.as_str().unwrap_or_default(), reads)?;
            Ok(manifest.and_then(|it| it.definitions.iter().find(|it| it.name == name).cloned()))
        })
    }

    /// Finds a type alias. Returns its name as it is defined, and the text of its type.
    pub(super) fn alias(&self, name: &str, reads: &mut Reads) -> Loaded<Option<(String, String)>> {
        let is_wanted = |alias: &&(String, String)| alias.0.eq_ignore_ascii_case(name);
        if let Some(alias) = self.main()?.files.iter().flat_map(|it| &it.aliases).find(is_wanted) {
            return Ok(Some(alias.clone()));
        }
        let manifest = self.autoloaded("types", &name.to_ascii_lowercase(), reads)?;
        let find = |it: Arc<Manifest>| it.aliases.iter().find(is_wanted).cloned();
        Ok(manifest
            .and_then(find)
            .or_else(|| self.beside_class(&name.to_ascii_lowercase(), reads, find)))
    }

    /// Finds `web::site::port` in the file of `web::site` or `web`. Puppet has it once it has loaded that class.
    pub(crate) fn beside_class<T>(
        &self,
        name: &str,
        reads: &mut Reads,
        find: impl Fn(Arc<Manifest>) -> Option<T>,
    ) -> Option<T> {
        let (class, _) = name.rsplit_once("::").filter(|_| name.split("::").all(is_segment))?;
        self.in_files_of_class(class, reads, find)
    }

    /// Searches the files that Puppet may read to load a class.
    pub(crate) fn in_files_of_class<T>(
        &self,
        class: &str,
        reads: &mut Reads,
        find: impl Fn(Arc<Manifest>) -> Option<T>,
    ) -> Option<T> {
        let module = module_of(class);
        let directory = self.module(module, reads)?;
        namespaces(class).find_map(|namespace| {
            let path = manifest_path(&directory, "manifests", namespace);
            let found =
                find(self.manifest(&path, Some(Key::new(module)), &mut Reads::new()).ok()??)?;
            reads.insert(Key::new(&path));
            Some(found)
        })
    }

    /// Reads the file for `a::b::c` in the directory `kind` of a module, or of the environment.
    fn autoloaded(
        &self,
        kind: &str,
        name: &str,
        reads: &mut Reads,
    ) -> Loaded<Option<Arc<Manifest>>> {
        let Some((path, module)) = self.autoload_path(kind, name, reads) else { return Ok(None) };
        self.manifest(&path, module, reads)
    }

    /// Returns the path of that file, and the name of its module.
    pub(super) fn autoload_path(
        &self,
        kind: &str,
        name: &str,
        reads: &mut Reads,
    ) -> Option<(String, Option<Key>)> {
        if !name.split("::").all(is_segment) {
            return None;
        }
        match name.split_once("::") {
            Some(("environment", _)) | None => {
                let own = path::join(&self.layout.directory, kind);
                Some((format!("{own}/{}.pp", name.replace("::", "/")), None))
            }
            Some((module, _)) => {
                let directory = self.module(module, reads)?;
                Some((manifest_path(&directory, kind, name), Some(Key::new(module))))
            }
        }
    }

    /// Finds a Ruby file such as `lib/puppet/type/firewall.rb` in the environment or in any module.
    pub(crate) fn plugin(&self, below: &str, reads: &mut Reads) -> Option<String> {
        self.plugins.find(Key::new(below), reads, |reads| {
            let own = path::join(&self.layout.directory, below);
            reads.insert(Key::new(&own));
            for base in &self.layout.module_path {
                reads.insert(Key::new(&format!("{}/*/{below}", escape_glob(base))));
            }

            let of_modules = self.module_directories().iter().map(|it| format!("{it}/{below}"));
            [own].into_iter().chain(of_modules).find(|path| self.files.exists(path))
        })
    }

    pub(crate) fn module_directories(&self) -> &[String] {
        self.module_directories.get_or_init(|| {
            let mut all = Vec::new();
            let mut seen = HashSet::new();
            for base in &self.layout.module_path {
                let names = self.files.list(base, Entries::All).ok().flatten().unwrap_or_default();
                for name in names {
                    let directory = path::join(base, &name);
                    if seen.insert(name) {
                        all.push(directory);
                    }
                }
            }
            all
        })
    }

    /// The reverse of [`Self::module_path_of`].
    pub(crate) fn name_in_module(&self, kind: &str, path: &str) -> Option<String> {
        let mut bases = self.layout.module_path.iter();
        let below = bases.find_map(|base| path.strip_prefix(base.as_str())?.strip_prefix('/'))?;
        let (module, rest) = below.split_once('/')?;
        Some(format!("{module}/{}", rest.strip_prefix(kind)?.strip_prefix('/')?))
    }

    /// Returns the path of `web/site.conf` in the directory `kind` of its module, whether or not it exists.
    pub(crate) fn module_path_of(
        &self,
        kind: &str,
        name: &str,
        reads: &mut Reads,
    ) -> Option<Arc<str>> {
        self.module_paths.find(Key::new(&[kind, name].join(" ")), reads, |reads| {
            let (module, rest) = name.split_once('/')?;
            let directory = self.module(module, reads)?;
            // A file must stay inside its module.
            let inside = path::clean(&format!("{kind}/{rest}"));
            let is_inside = inside.split('/').next() != Some("..");
            is_inside.then(|| path::clean(&format!("{directory}/{inside}")).into())
        })
    }
}

/// Returns the file of `a::b` in the directory `kind` of a module. A module's own repository is `.`.
fn manifest_path(module: &str, kind: &str, name: &str) -> String {
    let below = file_of(kind, name);
    if module == "." { below } else { format!("{module}/{below}") }
}

fn is_segment(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(crate::lexer::is_word)
}

/// A file of a module may only define names that start like its own. Puppet accepts even `webserver` in that of `web`.
pub(crate) fn check_placement(manifest: &Manifest, namespace: &str) -> Loaded<()> {
    let error = |message: String, span| Diagnostic::error("puppet-error", message).at(span, "");
    if let Some(statement) = manifest.statements.first() {
        let message = "a manifest of a module may have only definitions".to_owned();
        return Err(error(message, statement.span).hint("move this into a class").into());
    }
    for definition in &manifest.definitions {
        let name = definition.name.as_str().unwrap_or_default();
        if !name.starts_with(namespace) {
            let message =
                format!("`{}` cannot be defined in the file of `{namespace}`", definition.name);
            return Err(error(message, definition.span).hint("rename it, or move it").into());
        }
    }
    Ok(())
}

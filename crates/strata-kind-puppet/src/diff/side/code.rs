//! Recognizes the files that Puppet runs, renders or serves, by their place in a module or an environment.
//!
//! Only catalogs show what a change of such a file does. So each kind of file is named by the [`Gap`] that it
//! leaves without them, such as [`gaps::TEMPLATE`]. See "Module structure" in Puppet's manual.

use std::path::{Path, PathBuf};

use strata_files::Changes;
use strata_files::path::PathExt as _;
use strata_site::diff::{Gap, is_document};

use super::{TreeSide, is_for_tests};
use crate::diff::{gaps, is_manifest};

impl TreeSide<'_> {
    /// Classifies a file by its own path, or else by the paths through links that lead to it.
    ///
    /// Returns `None` if Puppet uses the file under none of them.
    pub(crate) fn gap_of_linked_code(&self, path: &str, changes: &Changes) -> Option<Gap> {
        if let Some(gap) = self.gap_of_code(path, changes) {
            return Some(gap);
        }
        for (link, target) in &changes.links {
            let Ok(below_target) = Path::new(path).strip_prefix(target) else { continue };
            let through_link = Path::new(link).join(below_target);
            if let Some(gap) = self.gap_of_code(&through_link.slashed(), changes) {
                return Some(gap);
            }
        }
        None
    }

    /// Classifies a file by its directory in a module.
    ///
    /// It walks down from the file's home: its known module, or else its environment or the repository.
    /// In `dist/web/templates/a.erb`, the name `templates` counts if `dist/web` is that home or has
    /// `manifests`. So modules outside the module path are found too.
    fn gap_of_code(&self, path: &str, changes: &Changes) -> Option<Gap> {
        // An editor's backup, which Puppet does not load.
        if path.ends_with(".pp~") {
            return None;
        }
        let inside = self.inside_home(path, changes);
        let path = Path::new(path);
        if self.is_puppetfile_above(path) {
            return Some(gaps::PUPPETFILE);
        }
        let is_manifest = is_manifest(path);
        if path == self.main_manifest || (is_manifest && path.starts_with(&self.main_manifest)) {
            return Some(gaps::CODE);
        }

        let home = self.home_of(path).map(|(home, _)| &home.identity);
        let mut parent = home.cloned().unwrap_or_else(|| PathBuf::from(&changes.root));
        for name in inside {
            if is_for_tests(Path::new(name)) || name == "plans" {
                return None;
            }
            if let Some(gap) = self.gap_of_entry(&parent, name.to_str().unwrap_or_default())
                && (Some(&parent) == home || self.has_entry(&parent, "manifests"))
            {
                // Puppet serves and renders files of any name, but does not run a README.
                return if gap == gaps::CODE && is_document(path) { None } else { Some(gap) };
            }
            parent.push(name);
        }
        if is_manifest || self.is_module(path) { Some(gaps::CODE) } else { None }
    }

    /// Classifies a name in `parent`, supposing that `parent` is the top of a module or an environment.
    fn gap_of_entry(&self, parent: &Path, name: &str) -> Option<Gap> {
        match name {
            "manifests" | "functions" | "types" | "lib" | "facts.d" | "environment.conf" => {
                Some(gaps::CODE)
            }
            "templates" => Some(gaps::TEMPLATE),
            "files" => Some(Gap::FILE),
            // Puppet serves the scripts of modules only.
            "scripts" if parent != self.environment.identity => Some(Gap::FILE),
            // Such as `Puppetfile.lock`, or a part that the Puppetfile loads. The Puppetfile itself is
            // compared line by line.
            _ if name.starts_with("Puppetfile") && name != "Puppetfile" => Some(gaps::PUPPETFILE),
            _ => None,
        }
    }

    /// Whether a file is a Puppetfile above the environment. It may install modules into the environment.
    fn is_puppetfile_above(&self, path: &Path) -> bool {
        let Some(name) = path.file_name() else { return false };
        let mut directories_above = self.environment.identity.ancestors().skip(1);
        name.to_string_lossy().starts_with("Puppetfile")
            && directories_above.any(|directory| Some(directory) == path.parent())
    }

    /// Whether a path is an entry of the module path. If git lists it as a file, it is a link to a module.
    fn is_module(&self, path: &Path) -> bool {
        for module in &self.modules {
            // Resolve only the parent, because the identity of the module would follow that link.
            let (parent, name) = module.name.rsplit_once('/').unwrap_or((".", &module.name));
            if path == Path::new(&self.site.tree.files().identity(parent)).join(name) {
                return true;
            }
        }
        false
    }
}

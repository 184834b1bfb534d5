//! Updates the index of the code when an editor changes one file, at a cost that hardly depends on the size of the site.
//!
//! The indexes are made of the [`Interface`] of each file. If an edit keeps that, as a keystroke inside a resource does,
//! they all stay. Otherwise they are all made again, from the files that are parsed already.

use std::sync::Arc;

use strata_files::Files;
use strata_files::path::clean;
use strata_puppet::{Definition, Language};

use super::calls::Calls;
use super::clues::{defined_types, loaded_files};
use super::file::{lossy, read_lossy};
use super::layout::Place;
use super::modules::Declared;
use super::{Code, CodeFile, LazyCode, Variables, unparsed_among};

/// A change to the content of one file.
pub(crate) struct CodeEdit {
    /// The positions of the file in [`Code::files`]. Symbolic links give it several.
    positions: Vec<usize>,
    /// Whether the file is a class, a defined type, a plan or a template, with no type alias in either version.
    /// Such an edit leaves the main manifest, the functions and the types as they are.
    pub(super) is_contained: bool,
}

impl CodeEdit {
    pub(crate) fn is_empty(&self) -> bool {
        self.positions.is_empty()
    }

    pub(crate) fn places<'c>(&'c self, code: &'c Code) -> impl Iterator<Item = &'c Place> {
        self.positions.iter().map(|at| &code.files[*at].place)
    }
}

impl LazyCode {
    /// Classifies an edit of the file with this identity. `files` have the new version.
    ///
    /// Returns `None` if the code must be read again as a whole.
    pub(crate) fn edit(&self, identity: &str, files: &dyn Files) -> Option<CodeEdit> {
        let code = self.if_read()?;
        let positions = code.positions_of(identity, files);
        let mut is_contained = true;
        for file in positions.iter().map(|at| &code.files[*at]) {
            let Place { path, directory, language, .. } = &file.place;
            if *language == Some(Language::Ruby) {
                return None;
            }
            let old = lossy(self.file(path, u64::MAX).ok()??.bytes());
            let new = read_lossy(files, path)?;
            if loaded_files(&old) != loaded_files(&new) {
                return None;
            }
            // `defined_types` searches the text, and finds more than aliases. So only a difference between the versions counts.
            let has_alias = !file.found.aliases.is_empty()
                || file.unparsed.as_ref().is_some_and(|unparsed| !unparsed.aliases.is_empty())
                || !defined_types(&old).eq(defined_types(&new));
            is_contained &= matches!(*directory, "manifests" | "templates" | "plans")
                && !file.place.is_main_manifest()
                && !(has_alias && *directory == "manifests");
        }
        Some(CodeEdit { positions, is_contained })
    }

    /// Whether each host reads the same files as with the code before an edit. `variables` are those in the levels.
    pub(crate) fn keeps_hierarchy_of<'v>(
        &self,
        old: &Self,
        mut variables: impl Iterator<Item = &'v str>,
    ) -> bool {
        let keeps_file = |(old_file, new_file): (&Arc<CodeFile>, &Arc<CodeFile>)| {
            let place = &new_file.place;
            Arc::ptr_eq(old_file, new_file)
                || place.directory != "functions"
                    && !place.is_main_manifest()
                    && !old.environment().has_read_for_variables(&place.path)
        };
        let keeps_variable = |written: &str| {
            let name = written.split('.').next().unwrap_or(written);
            self.sets_variable(name) == old.sets_variable(name)
        };
        self.files.len() == old.files.len()
            && old.files.iter().zip(&self.files).all(keeps_file)
            && variables.all(keeps_variable)
    }
}

impl Code {
    /// Finds the file with this [identity](Files::identity), and the links to it.
    pub(super) fn positions_of(&self, identity: &str, files: &dyn Files) -> Vec<usize> {
        let is_it = |file: &CodeFile| files.identity(&file.place.path) == identity;
        // Resolving a path is slow, so the likely files go first, and then only those of the same size.
        let name = identity.rsplit('/').next().unwrap_or(identity);
        let named = || self.files.iter().filter(|candidate| candidate.place.path.ends_with(name));
        let exact = named().find(|candidate| clean(&candidate.place.path) == identity);
        let Some(known) = exact.or_else(|| named().find(|candidate| is_it(candidate))) else {
            return Vec::new();
        };
        let is_same = |candidate: &Arc<CodeFile>| {
            Arc::ptr_eq(candidate, known) || candidate.size == known.size && is_it(candidate)
        };
        (0..self.files.len()).filter(|at| is_same(&self.files[*at])).collect()
    }

    /// Parses the edited file again, and keeps the indexes that the edit cannot affect.
    pub(super) fn after_edit(&self, edit: &CodeEdit, lazy: &LazyCode) -> Self {
        let mut files = self.files.clone();
        for at in &edit.positions {
            files[*at] = Arc::new(CodeFile::read(lazy, &files[*at].place));
        }
        let edited = || edit.positions.iter().map(|at| [&*self.files[*at], &*files[*at]]);
        let loaded_files = Arc::clone(&self.loaded_files);
        let keeps_interface = |[old, new]: [&CodeFile; 2]| Interface::of(old) == Interface::of(new);
        if !(edit.is_contained && edited().all(keeps_interface)) {
            return Self { loaded_files, ..Self::of(files, self.errors.clone(), lazy) };
        }
        // The index of calls has locations, which any edit moves. So it is built again if the file has or had a call.
        let has_calls = edited().flatten().any(|file| !file.found.lookups.is_empty());
        Self {
            calls: if has_calls { Calls::new(&files).into() } else { Arc::clone(&self.calls) },
            unparsed: unparsed_among(&files),
            files,
            loaded_files,
            errors: self.errors.clone(),
            aliases: Arc::clone(&self.aliases),
            modules: Arc::clone(&self.modules),
            declared: Arc::clone(&self.declared),
            classes: Arc::clone(&self.classes),
            defined_types: Arc::clone(&self.defined_types),
            variables: Arc::clone(&self.variables),
            ..Self::default()
        }
    }
}

/// The names that a file defines, sets and declares.
#[derive(PartialEq)]
struct Interface<'f> {
    classes: Vec<&'f str>,
    defined_types: Vec<&'f str>,
    modules: Vec<&'f String>,
    variables: Variables,
    declared: Declared,
}

impl<'f> Interface<'f> {
    fn of(file: &'f CodeFile) -> Self {
        let names =
            |all: &'f [Definition]| all.iter().map(|definition| definition.name.as_str()).collect();
        Self {
            classes: names(&file.found.classes),
            defined_types: names(&file.found.defined_types),
            modules: file.found.modules.iter().collect(),
            variables: Variables::of([file]),
            declared: Declared::of([file]),
        }
    }
}

//! Walks a repository for the files of Terraform and its tools.

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::{self, below};
use strata_files::{Entries, Files, walk};

use super::Repository;
use super::tfvars::is_automatic;
use crate::declarations::{names, stem, unreadable};
use crate::limits::MAX_DIRECTORIES;
use crate::terragrunt::{STACK_DIRECTORY, STACK_FILE, UNIT_FILE};

/// The files of a repository that may belong to stacks. All paths start at its top, and are sorted.
#[derive(Clone, Debug, Default)]
pub struct Listing {
    /// The directories with code.
    pub modules: Vec<String>,
    /// The directories with `terragrunt.hcl`.
    pub terragrunt_units: Vec<String>,
    /// The directories with `terragrunt.stack.hcl`, from which Terragrunt generates further units.
    pub(super) terragrunt_stacks: Vec<String>,
    /// All `.tfvars` and `.tfvars.json` files.
    pub(super) variable_files: Vec<String>,
    /// All other files, and the directories that the walk has not entered. They are not sorted.
    pub(super) other_files: Vec<String>,
    /// The directories with code that a survey reads only if it finds a call.
    pub(super) distant_modules: Vec<String>,
}

impl Listing {
    /// Walks the whole repository. It follows no links.
    ///
    /// Hidden directories mostly belong to other tools, but Terragrunt runs the units in them too. So a hidden
    /// directory counts only if it has units.
    pub fn read(files: &dyn Files, repository: &Repository) -> Result<Self, Diagnostics> {
        let mut listing = Self::default();
        let mut pending = vec![".".to_owned()];
        while let Some(directory) = pending.pop() {
            let tree = Tree::walk(files, repository, &directory);
            pending.extend(tree.hidden);
            // The directory of another tool may be unreadable.
            if directory != "." && !tree.listing.has_units() {
                continue;
            }
            if let Some(failure) = tree.failure {
                return Err(failure);
            }
            listing.other_files.retain(|other| *other != directory);
            listing.append(tree.listing);
        }
        listing.modules.sort();
        listing.terragrunt_units.sort();
        listing.terragrunt_stacks.sort();
        listing.variable_files.sort();
        Ok(listing)
    }

    fn append(&mut self, other: Self) {
        self.modules.extend(other.modules);
        self.terragrunt_units.extend(other.terragrunt_units);
        self.terragrunt_stacks.extend(other.terragrunt_stacks);
        self.variable_files.extend(other.variable_files);
        self.other_files.extend(other.other_files);
    }

    const fn has_units(&self) -> bool {
        !self.terragrunt_units.is_empty() || !self.terragrunt_stacks.is_empty()
    }

    /// Whether the code in a directory with this name is a copy, which a tool has made from a source elsewhere.
    pub fn has_only_copies(name: &str) -> bool {
        [".external_modules", ".git", ".terraform", ".terragrunt-cache", STACK_DIRECTORY]
            .contains(&name)
    }

    /// Lists the files that are neither code nor variables.
    pub fn other_files(&self) -> &[String] {
        &self.other_files
    }

    /// Drops the modules, the units and the variable files outside a directory.
    pub fn keep_below(&mut self, directory: &str) {
        for paths in [&mut self.modules, &mut self.terragrunt_units, &mut self.variable_files] {
            paths.retain(|path| below(directory, path).is_some());
        }
    }

    /// Keeps only the files that can give a root at or below a directory its variable files and its workspaces.
    ///
    /// A survey of the result may take a module for a root although a module elsewhere calls it.
    /// It may also give a root more files.
    pub fn keep_near(&mut self, directory: &str) {
        let is_inside = |path: &str| below(directory, path).is_some();
        let mut files = std::mem::take(&mut self.variable_files);
        files.retain(|file| is_inside(file) || !self.is_loaded_by_own_module(file));
        // A module around a variable file may be the owner of that file.
        let is_near = |module: &String| {
            is_inside(module) || files.iter().any(|file| below(module, file).is_some())
        };
        (self.modules, self.distant_modules) = self.modules.drain(..).partition(is_near);
        self.variable_files = files;
    }

    /// Whether a variable file is in a module that loads it automatically.
    fn is_loaded_by_own_module(&self, file: &str) -> bool {
        let directory = path::parent(file);
        is_automatic(file)
            && self.modules.binary_search_by(|module| module.as_str().cmp(directory)).is_ok()
    }

    /// Whether a file with this name makes its directory a module or a unit.
    pub fn is_code(name: &str) -> bool {
        stem(name).is_some() || name == UNIT_FILE || name == STACK_FILE
    }

    /// Sorts the files of one directory into the lists.
    fn add(&mut self, directory: &str, names: &[String]) {
        if names.iter().any(|name| stem(name).is_some()) {
            self.modules.push(directory.to_owned());
        }
        for name in names {
            if name == UNIT_FILE {
                self.terragrunt_units.push(directory.to_owned());
            } else if name == STACK_FILE {
                self.terragrunt_stacks.push(directory.to_owned());
            } else if name.ends_with(".tfvars") || name.ends_with(".tfvars.json") {
                self.variable_files.push(path::join(directory, name));
            } else if stem(name).is_none() {
                self.other_files.push(path::join(directory, name));
            }
        }
    }
}

/// What is at and below a directory, down to the hidden directories there.
#[derive(Default)]
struct Tree {
    listing: Listing,
    /// The hidden directories that may have code of their own.
    hidden: Vec<String>,
    /// The first reason why the listing is incomplete.
    failure: Option<Diagnostics>,
}

impl Tree {
    fn walk(files: &dyn Files, repository: &Repository, top: &str) -> Self {
        let mut tree = Self::default();
        let mut pending = vec![top.to_owned()];
        for _ in 0..MAX_DIRECTORIES {
            let Some(directory) = pending.pop() else { return tree };
            let full = repository.locate(&directory);
            // People keep further work trees in hidden directories.
            if top != "." && files.exists(&path::join(&full, ".git")) {
                continue;
            }
            match tree.add(files, &directory, &full) {
                Ok(children) => pending.extend(children),
                Err(failure) => tree.failure = tree.failure.or(Some(failure)),
            }
        }
        let message = format!("the repository has more than {MAX_DIRECTORIES} directories");
        let error =
            Diagnostic::error("module-limit", message).hint("name one module with `--module`");
        tree.failure = tree.failure.or_else(|| Some(error.into()));
        tree
    }

    /// Adds the files of one directory, which `files` has at `full`. Returns the directories to enter next.
    fn add(
        &mut self,
        files: &dyn Files,
        directory: &str,
        full: &str,
    ) -> Result<Vec<String>, Diagnostics> {
        let mut children = Vec::new();
        let names = names(files, full)?;
        if names.iter().any(|name| name == walk::CACHE_TAG) {
            return Ok(children);
        }
        self.listing.add(directory, &names);
        for name in files.list(full, Entries::Directories).map_err(unreadable)?.iter().flatten() {
            let child = path::join(directory, name);
            if walk::enters(name) {
                children.push(child);
                continue;
            }
            if name.starts_with('.') && !Listing::has_only_copies(name) {
                self.hidden.push(child.clone());
            }
            if name != ".terraform" {
                self.listing.other_files.push(child);
            }
        }
        Ok(children)
    }
}

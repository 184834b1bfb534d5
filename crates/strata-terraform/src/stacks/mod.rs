//! Finds the stacks of a repository. A *stack* is a root module with its variable files and its workspace.
//!
//! ```text
//! app/main.tf               has a backend: a root module
//! app/env/common.tfvars     goes with each of the others
//! app/env/live.tfvars       the stack app:live
//! app/env/test.tfvars       the stack app:test
//! dns/main.tf               no module calls it: the stack dns
//! modules/net/main.tf       app calls it: no stack
//! live/db/terragrunt.hcl    a unit of Terragrunt: the stack live/db
//! ```
//!
//! A [`Listing`] has the paths of the files, and a [`Survey`] has their declarations. The survey
//! finds the stacks:
//!
//! 1. `roots` picks the root modules, and `units` finds the units of Terragrunt.
//! 2. `variants` gives each root module its variable files, and `labels` groups them into stacks.
//! 3. `workspaces` reads the names of workspaces from the code, and `environments` the values for `get_env`.
//! 4. `atlantis` replaces these guesses for the root modules that `atlantis.yaml` lists.
//!
//! A [`Checkout`] opens a stack of either kind. `reach`, `outlook` and `indirect` find the files
//! that a stack can read.

mod alignment;
mod atlantis;
mod broken;
mod environments;
mod indirect;
mod labels;
mod listing;
mod open;
mod outlook;
mod reach;
mod repository;
mod roots;
mod sops;
mod survey;
mod tfvars;
mod units;
mod variants;
mod workspaces;

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_files::path;
pub(crate) use strata_files::path::from_directory;
use strata_value::{Key, Map, Value};

use crate::inputs::WorkspaceChoice;
use crate::variable_files::variable_file;
use crate::{Input, Inputs, ParsedModules};
pub use listing::Listing;
pub(crate) use open::PLACE_OF_SOURCE;
pub use open::{Checkout, OpenStack};
pub(crate) use outlook::ModuleTextScan;
pub use reach::Reach;
pub use repository::{Repository, RepositoryHost};
pub use sops::SopsInputs;
pub use survey::Survey;
pub(crate) use tfvars::TfvarsScan;

/// The file that lists the projects of Atlantis, at the top of a repository.
pub const ATLANTIS_FILE: &str = "atlantis.yaml";

/// A stack. Its paths start at the top of the repository.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StackDefinition {
    /// For example `envs/live`, or `app:live` if the root module has several.
    pub name: String,
    /// The directory of the root module, or of the unit of Terragrunt.
    pub directory: String,
    /// The files for `-var-file`. The last one wins.
    pub var_files: Vec<String>,
    /// The arguments for `-var`, as `NAME=VALUE`. They win over the files. A name alone has an unknown value.
    pub vars: Vec<String>,
    /// The name of the workspace. `None` stands for any.
    pub workspace: Option<String>,
    /// The environment variables that are known, for `get_env` and as `TF_VAR_…`.
    pub environment: BTreeMap<String, String>,
}

impl StackDefinition {
    /// Returns the stack of a root module without variable files. It is named after the directory.
    pub fn new(directory: &str) -> Self {
        let directory = path::clean(directory);
        Self {
            name: directory.clone(),
            directory,
            var_files: Vec::new(),
            vars: Vec::new(),
            workspace: None,
            environment: BTreeMap::new(),
        }
    }

    /// Reads the variable files and the variables of the stack.
    pub fn inputs(
        &self,
        files: &dyn Files,
        repository: &Repository,
        parsed: &Arc<ParsedModules>,
        sources: &SourceMap,
    ) -> Result<Inputs, Diagnostics> {
        let mut inputs =
            Inputs { parsed: Arc::clone(parsed), starts_in_root: true, ..Inputs::default() };
        inputs.workspace =
            self.workspace.clone().map_or(WorkspaceChoice::None, WorkspaceChoice::Named);
        for file in &self.var_files {
            let source = if repository.ignores(files, file) {
                sources.add(repository.locate(file), crate::encrypted::OF_IGNORED_FILE.into())
            } else {
                variable_file(files, &repository.locate(file), sources)?
            };
            inputs.options.push(Input::File(source));
        }
        let mut unknown = Vec::new();
        for assignment in &self.vars {
            if let Some((name, value)) = assignment.split_once('=') {
                let value = sources.add_private(format!("-var {name}"), value.into());
                inputs.options.push(Input::Variable(name.to_owned(), value));
            } else {
                unknown.push((Key::new(assignment), Value::dynamic()));
            }
        }
        if !unknown.is_empty() {
            inputs.given =
                Map::from_iter([(Key::new("var"), Value::object(Map::from_iter(unknown)))]);
        }
        Ok(inputs)
    }

    /// Makes its paths start at the directory `start` instead of the top.
    #[must_use]
    pub fn seen_from(mut self, start: &str) -> Self {
        for path in self.var_files.iter_mut().chain([&mut self.directory]) {
            *path = from_directory(start, path);
        }
        self
    }

    /// Undoes [`Self::seen_from`].
    #[must_use]
    pub fn seen_from_top(mut self, start: &str) -> Self {
        for path in self.var_files.iter_mut().chain([&mut self.directory]) {
            *path = path::join(start, path);
        }
        self
    }

    /// Shortens a name that starts with its directory, for a user in `start`.
    pub fn name_from(&mut self, start: &str) {
        let mut from_top = self.directory.clone();
        if !self.name.starts_with(&from_top) {
            from_top = units::short_name(&from_top);
        }
        let directory = from_directory(start, &from_top);
        let Some(rest) = self.name.strip_prefix(&from_top) else { return };
        if rest.is_empty() {
            self.name = directory;
        } else if let Some(label) = rest.strip_prefix(':') {
            self.name = with_label(&directory, label);
        }
    }

    /// Names the stack `DIRECTORY:LABEL`, to tell it from the other stacks of its root module.
    fn labeled(mut self, label: &str) -> Self {
        self.name = with_label(&self.directory, label);
        self
    }

    fn has_var_file(&self, path: &str) -> bool {
        self.var_files.iter().any(|file| file == path)
    }
}

fn with_label(directory: &str, label: &str) -> String {
    if directory == "." { label.to_owned() } else { format!("{directory}:{label}") }
}

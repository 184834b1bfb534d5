//! Finds the *reach* of a stack: the files that it can read, as far as the text of its modules shows.
//!
//! This is much cheaper than evaluating the modules. In doubt, the reach is larger.

use std::collections::BTreeSet;

use super::outlook::{Exits, ModuleTextScan};
use super::{StackDefinition, Survey};
use crate::Mention;

/// The files that a stack can read, as far as the text of its own files shows.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Reach {
    /// The directories of its root module and its local modules.
    pub directories: BTreeSet<String>,
    /// The files and directories that Terragrunt reads or looks for.
    pub files: BTreeSet<String>,
    /// Those among them that the module may read too: the directory of the unit, and the paths in its inputs.
    pub passed: BTreeSet<String>,
    /// See [`Footprint::unseen`](crate::Footprint::unseen).
    pub unseen: BTreeSet<Mention>,
    /// Whether the stack may name a path outside its directories, for example with `..`.
    pub may_leave: bool,
    /// Whether the stack may call a function that reads files. Those files may name further ones.
    pub reads_files: bool,
    /// Whether the stack may have a `terraform_remote_state`.
    pub reads_states: bool,
    /// Whether a file of the stack has an error that keeps it from loading.
    pub is_broken: bool,
    pub(super) uses_workspace: bool,
    pub(super) exits: Exits,
    /// The exits in the values and the files that Terragrunt gives the module.
    pub(super) passed_exits: Exits,
}

impl Reach {
    /// Whether the text of the stack's files may name this path, which is outside its directories.
    pub fn may_name(&self, path: &str) -> bool {
        self.exits.may_lead_to(path)
    }
}

impl Survey<'_> {
    /// Finds the files that a stack can read.
    pub fn reach(&self, stack: &StackDefinition) -> Reach {
        let mut reach = Reach::default();
        let first_modules = if self.is_unit(stack) {
            self.reach_of_unit(stack, &mut reach)
        } else {
            vec![stack.directory.clone()]
        };
        let mut pending: Vec<_> = first_modules.iter().collect();
        while let Some(directory) = pending.pop() {
            if !reach.directories.insert(directory.clone()) {
                continue;
            }
            // The listing lacks a module that is hidden, or behind a link.
            let Some(module) = self.modules.get(directory.as_str()) else {
                reach.exits.allow_any_path();
                continue;
            };
            pending.extend(&module.calls);
            reach.is_broken |= !module.errors.is_empty();
            let outlook = ModuleTextScan::of(&module.declared);
            reach.exits.extend(&outlook.exits);
            reach.reads_files |= outlook.reads_files;
            reach.reads_states |= outlook.reads_states;
            reach.uses_workspace |= outlook.uses_workspace;
        }
        // The value of a variable may be a path too.
        for file in &self.tfvars_files {
            if file.directory() == stack.directory || stack.has_var_file(file.path) {
                reach.exits.extend(&file.scan.exits);
            }
        }
        reach.may_leave = !reach.exits.is_empty();
        reach
    }
}

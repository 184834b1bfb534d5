//! Says what a changed file is to Ansible, whichever hosts it reaches.

use super::Reach;
use crate::discover::{file_name, is_inside, is_jinja, is_yaml};
use crate::layers::owner_of;
use crate::plays::Target;

/// What a file is to Ansible.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileRole {
    /// Nothing is known about it.
    Other,
    /// It belongs to a role, or is among variables, but no host needs to have it.
    Optional,
    /// It may matter to a run in a way that Strata does not follow.
    Unfollowed,
    /// It is `ansible.cfg`, or an inventory that Strata cannot run.
    Settings,
    /// It names the roles or the collections to install.
    Requirements,
    /// The hosts and the values show all that it does.
    Compared,
}

impl<'p> Reach<'p> {
    /// Says what a file is, apart from the hosts that it [reaches](Self::of_file).
    pub fn role_of(&self, file: &str) -> FileRole {
        let project = self.project;
        let is_among = |paths: &mut dyn Iterator<Item = &'p String>| {
            paths.map(|path| self.identity(path)).any(|own| own == file)
        };
        let store = &project.layers.store;
        let name = file_name(file);
        let is_named = |path: &String| {
            file_name(path) == name || !store.files.identity(path).ends_with(file_name(path))
        };
        let looked_up = project.lookups.files();
        let mut levels =
            self.hosts.iter().flat_map(|values| &values.levels).map(|level| &level.layer);
        let is_playbook = is_among(&mut project.plays.by_playbook.keys());
        let is_broken_playbook = is_playbook && is_among(&mut project.plays.errors.keys());

        if is_among(&mut project.fleets.iter().flat_map(|fleet| &fleet.inventory.unread))
            || is_among(&mut project.config.path.iter())
        {
            FileRole::Settings
        } else if is_broken_playbook || self.is_shared_plugin(file) {
            FileRole::Unfollowed
        } else if is_among(&mut project.fleets.iter().flat_map(|fleet| &fleet.inventory.files))
            || is_playbook
            || looked_up
                .iter()
                .filter(|path| is_named(path))
                .any(|path| store.files.identity(path) == file)
            || project
                .layers
                .files()
                .iter()
                .any(|layer| layer.errors.has_errors() && store.files.identity(&layer.file) == file)
            || levels.any(|layer| layer.is_whole_file && self.identity(&layer.file) == file)
        {
            FileRole::Compared
        } else if !self.is_at_home(file) {
            FileRole::Other
        } else if name.starts_with("requirements") && is_yaml(name) {
            FileRole::Requirements
        } else if let Some(role) = self.role_of_variables(file) {
            role
        } else if let Some(role) = self.role_around(file) {
            // Strata does not follow a role with a computed name to the roles that it needs.
            let may_be_needed = !self.is_used(role) && self.has_computed_role();
            if may_be_needed { FileRole::Unfollowed } else { FileRole::Optional }
        } else if is_jinja(file)
            || file.split('/').any(|part| ["files", "templates", "tasks", "vars"].contains(&part))
        {
            FileRole::Unfollowed
        } else {
            FileRole::Other
        }
    }

    /// Whether a file is code that any task may use. The plug-ins of a role in use reach the hosts of that role.
    fn is_shared_plugin(&self, file: &str) -> bool {
        let config = &self.project.config;
        let mut directories = config.plugins_path.iter().chain(&config.modules_path);
        let is_usual = |part: &str| {
            part.ends_with("_plugins") || ["library", "module_utils", "plugins"].contains(&part)
        };
        let is_plugin = file.split('/').any(is_usual) && self.is_at_home(file)
            || directories.any(|directory| is_inside(file, &self.identity(directory)));
        is_plugin && self.role_around(file).is_none_or(|role| !self.is_used(role))
    }

    /// Classifies a file in `group_vars` or `host_vars` that none of the hosts loads.
    fn role_of_variables(&self, file: &str) -> Option<FileRole> {
        let project = self.project;
        let (top, inside) =
            file.split_once("/group_vars/").or_else(|| file.split_once("/host_vars/"))?;
        let name = owner_of(inside.split('/').next().unwrap_or(inside));
        let mut role = FileRole::Other;
        for fleet in &project.fleets {
            if project
                .variable_directories(&fleet.inventory)
                .into_iter()
                .any(|own| self.identity(own) == top)
            {
                let is_dynamic = fleet.real_hosts < fleet.inventory.hosts.len();
                // A wrapper may pass the variables of a known name, although no playbook is beside them.
                let inventory = &fleet.inventory;
                let has_hosts = inventory.host(name).is_some()
                    || inventory
                        .group(name)
                        .is_some_and(|group| !inventory.groups[group].hosts.is_empty());
                let may_apply =
                    is_dynamic || has_hosts || name == "localhost" || project.may_make_group(name);
                role = role.max(if may_apply { FileRole::Unfollowed } else { FileRole::Optional });
            }
        }
        Some(role)
    }

    fn has_computed_role(&self) -> bool {
        let mut uses = self.project.plays.all.iter().flat_map(|play| &play.effects.uses);
        uses.any(|used| matches!(used.target, Target::Role(_)))
    }

    fn is_used(&self, role: &str) -> bool {
        let scopes = self.project.plays.all.iter().flat_map(|play| &play.scopes);
        scopes.filter_map(|scope| scope.directories.first()).any(|own| self.identity(own) == role)
    }
}

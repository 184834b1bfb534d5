//! Says what a file is to Ansible, whichever hosts it reaches, and which errors it has.

use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_files::path::file_name;
use strata_value::Value;

use crate::discover::{is_inside, is_jinja, is_yaml};
use crate::layers::owner_of;
use crate::plays::Action;
use crate::project::Project;
use crate::search::Search;
use crate::shape;
use crate::store::Content;

/// What a file is to Ansible.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileRole {
    /// Nothing is known about it.
    Other,
    /// It is in a role or in a folder of Ansible, but no host reads it.
    Optional,
    /// It has the variables of a group or a host that only a run may have.
    Unfollowed,
    /// The hosts, the values and the tasks show all that it does.
    Compared,
    /// It is `ansible.cfg`, a plug-in, an inventory that Strata cannot run, or a broken playbook.
    Settings,
    /// It names the roles or the collections to install.
    Requirements,
}

impl Project {
    /// Says what a file is. It counts as compared if the evaluation so far has read it.
    pub fn role_of_file(&self, file: &str) -> FileRole {
        let name = file_name(file);
        let is_broken_playbook =
            self.plays.by_playbook.contains_key(file) && self.plays.errors.contains_key(file);
        if self
            .inventories()
            .flat_map(|it| &it.unread)
            .chain(&self.config.path)
            .any(|own| own == file)
            || is_broken_playbook
            || self.is_plugin(file)
        {
            FileRole::Settings
        } else if name.starts_with("requirements")
            && is_yaml(name)
            && self.is_at_home(file)
            && !file.contains("/files/")
        {
            FileRole::Requirements
        } else if self.inventories().flat_map(|it| &it.files).any(|own| own == file)
            || self.plays.files.contains(file)
            || self.layers.has_read(file)
            || self.changed(file).is_some_and(|changed| self.has_read(&changed.identity))
        {
            FileRole::Compared
        } else if !self.is_at_home(file) {
            FileRole::Other
        } else if let Some(role) = self.role_of_variables(file) {
            role
        } else if self.role_around(file).is_some()
            || is_jinja(file)
            || self.may_load_by_name(file)
            || file.split('/').any(|part| ["files", "templates", "tasks", "vars"].contains(&part))
        {
            FileRole::Optional
        } else {
            FileRole::Other
        }
    }

    /// Whether a file fits a name in `vars_files` or in an include, whatever the host.
    pub(crate) fn may_load_by_name(&self, file: &str) -> bool {
        let fits = |search: &Search, name: &Value| {
            let name = shape::of_written(name.as_str().unwrap_or_default());
            !shape::is_blank(&name) && self.find(search, &name).files.iter().any(|it| it == file)
        };
        self.plays.all.iter().any(|play| {
            let of_play = Search::new("vars", &[path::parent(&play.file).to_owned()]);
            play.effects.loaded_files.contains(file)
                || play.variable_files.iter().flatten().any(|name| fits(&of_play, name))
                || play.effects.steps.iter().any(|step| match &step.action {
                    Action::Choice { search, .. } => fits(search, &step.arguments),
                    _ => false,
                })
        })
    }

    /// Whether a file is in the project's directory, or among its roles.
    pub fn is_at_home(&self, file: &str) -> bool {
        let is_below = |top: &String| {
            let inside = path::from_directory(top, file);
            !inside.starts_with("../") && !path::is_absolute(&inside)
        };
        [&self.directory].into_iter().chain(&self.config.roles_path).any(is_below)
    }

    /// Whether a file is code that any task may use.
    fn is_plugin(&self, file: &str) -> bool {
        let mut directories = self.config.plugins_path.iter().chain(&self.config.modules_path);
        let is_usual = |part: &str| {
            part.ends_with("_plugins") || ["library", "module_utils", "plugins"].contains(&part)
        };
        let mut folders = file.split('/').take_while(|part| !["files", "templates"].contains(part));
        folders.any(is_usual) && self.is_at_home(file) && !self.plays.files.contains(file)
            || directories.any(|directory| is_inside(file, directory))
    }

    /// Classifies a file in `group_vars` or `host_vars` that none of the hosts loads.
    fn role_of_variables(&self, file: &str) -> Option<FileRole> {
        let file = format!("./{file}");
        let (top, inside) =
            file.split_once("/group_vars/").or_else(|| file.split_once("/host_vars/"))?;
        let top = path::clean(top);
        let name = owner_of(inside.split('/').next().unwrap_or(inside));
        let mut role = FileRole::Other;
        for fleet in
            self.fleets.iter().filter(|it| self.variable_directories(&it.inventory).contains(&top))
        {
            let inventory = &fleet.inventory;
            let is_dynamic = fleet.real_hosts < inventory.hosts.len();
            // A wrapper may pass the variables of a known name, although no playbook is beside them.
            let has_hosts = inventory.host(name).is_some()
                || inventory
                    .group(name)
                    .is_some_and(|group| !inventory.groups[group].hosts.is_empty());
            let may_apply =
                is_dynamic || has_hosts || name == "localhost" || self.may_make_group(name);
            role = role.max(if may_apply { FileRole::Unfollowed } else { FileRole::Optional });
        }
        Some(role)
    }

    /// Returns the content of a file of plays, tasks or variables that a play reads.
    pub(crate) fn data_in(&self, file: &str) -> Option<Value> {
        let is_data = self.plays.files.contains(file) || self.layers.has_read(file);
        let document = is_data.then(|| self.layers.store.document(file))??;
        if let Content::Plain(value) = &document.content { Some(value.clone()) } else { None }
    }

    /// Returns the errors in some playbooks, files of roles, variables or templates, for each of them.
    pub fn errors_in(&self, files: &[&str]) -> Vec<Diagnostics> {
        let (layers, templates) =
            (self.layers.files(), std::cell::LazyCell::new(|| self.templates()));
        let errors_of = |file: &&str| {
            let mut errors = self.plays.errors.get(*file).cloned().unwrap_or_default();
            if self.plays.files.contains(*file) {
                errors.extend(self.errors_in_tasks(file));
            } else if let Some(layer) = layers.iter().find(|layer| layer.file == *file) {
                errors.extend(self.errors_in_values(layer));
            } else if templates.contains(*file) {
                errors.extend(self.error_in_template(file));
            }
            errors
        };
        files.iter().map(errors_of).collect()
    }
}

//! Registers Ansible as a kind of site. Its hosts are those of its inventories.

mod draft;
mod revisions;
mod search;

use std::path::PathBuf;
use std::sync::Arc;

use strata_ansible::{FileRole, Layout, Project, Reach, Selection};
use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_kind_ansible as ansible;
use strata_site::About;
use strata_site::layers::{LayeredFleet, Reading};

use crate::compare::Wanted;
use crate::kinds::{Draft, Kind, Search, SiteKind};
use crate::{DiffRequest, SiteDiff, TreeOptions, Workspace};

pub(crate) const KIND: Kind = Kind {
    about: ansible::ABOUT,
    signs: "`ansible.cfg`, `group_vars` or `roles` of Ansible",
    options: "--environment --play --role",
    instead_of_options: "select a host with `--node`, and an inventory with `--environment`",
    is_guessed: true,
    find,
};

#[derive(Debug)]
struct AnsibleSite {
    layout: Layout,
    selection: Selection,
}

#[expect(clippy::unnecessary_wraps, reason = "the search of another kind can fail")]
fn find(search: &Search<'_>, mut tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    let layout = if let Some(listed) = &search.settings.ansible {
        listed.clone()
    } else if let Some(home) = search::home(search) {
        tree.guess = Some("Ansible's inventories".to_owned());
        Layout::new(&home.slashed())
    } else {
        return Ok(None);
    };
    let mut selection = Selection::default();
    selection.play.clone_from(&tree.play);
    selection.role.clone_from(&tree.role);
    Ok(Some(tree.with_site(AnsibleSite { layout, selection })))
}

impl AnsibleSite {
    /// Reads the working tree. It fails if an inventory is broken, or if the options name nothing.
    fn project_of(&self, site: &Workspace) -> Result<Project, Diagnostics> {
        let project = Project::read(
            Arc::clone(&site.version.files),
            Arc::clone(site.sources()),
            &self.layout,
        );
        if project.errors().has_errors() {
            return Err(project.errors().clone());
        }
        self.check_selection(&project)?;
        Ok(project)
    }

    fn check_selection(&self, project: &Project) -> Result<(), Diagnostics> {
        if !self.selection.is_given() || project.has_scope(&self.selection) {
            return Ok(());
        }
        let message = match (&self.selection.role, &self.selection.play) {
            (Some(role), Some(play)) => format!("`{play}` has no play with the role `{role}`"),
            (Some(role), None) => format!("no play has the role `{role}`"),
            (None, play) => {
                format!("there is no play in `{}`", play.as_deref().unwrap_or_default())
            }
        };
        let hint = "`strata lookup KEY --explain` names the plays and roles of a host";
        Err(Diagnostic::error("site-selection", message).hint(hint).into())
    }
}

impl SiteKind for AnsibleSite {
    fn about(&self) -> &'static About {
        ansible::ABOUT
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        let directory = &self.layout.directory;
        Ok(if directory == "." { PathBuf::new() } else { directory.into() })
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        self.compare(site, request, keys)
    }

    fn lint_layers(
        &self,
        fleet: &LayeredFleet,
        settings: &strata_site::lint::Settings,
    ) -> strata_site::lint::Report {
        strata_kind_ansible::lint(fleet, settings)
    }

    fn layers(
        &self,
        _: &Workspace,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        Ok(ansible::fleet_of(
            ansible::read_project(&self.layout, reading),
            &self.selection,
            reading,
            hosts,
        ))
    }

    fn own_hosts(&self, site: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let project = self.project_of(site)?;
        Ok((
            in_inventory(ansible::listed_hosts_of(&project), site.environment())?,
            note_of_guess(site, &project),
        ))
    }

    fn hosts_of_all_environments(
        &self,
        site: &Workspace,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        if site.environment().is_none() {
            return Ok(None);
        }
        Ok(Some(ansible::listed_hosts_of(&self.project_of(site)?)))
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("add a host to the inventory, or list `inventories` under `[ansible]` in `strata.toml`"
            .to_owned())
    }

    /// Tasks and templates count too, so that an editor shows their errors.
    fn reads(&self, site: &Workspace, paths: &[PathBuf]) -> Vec<PathBuf> {
        let project = ansible::read_project(
            &self.layout,
            &crate::layers::reading(&site.version.files, &Arc::default()),
        );
        let reach = Reach::new(&project, Vec::new());
        let mut read = paths.to_vec();
        read.retain(|path| {
            reach.role_of(&site.files().identity(&path.slashed())) != FileRole::Other
        });
        read
    }

    fn draft(&self, site: &Workspace) -> Result<Option<Draft>, Diagnostics> {
        Ok(Some(draft::of(&self.project_of(site)?.layout(), site.settings.home())))
    }
}

/// Keeps the hosts of the inventory that `--environment` names.
fn in_inventory(mut hosts: Vec<Facts>, name: Option<&str>) -> Result<Vec<Facts>, Diagnostics> {
    let Some(name) = name else { return Ok(hosts) };
    let mut names: Vec<_> = hosts.iter().filter_map(|host| host.environment.as_deref()).collect();
    names.dedup();
    if !names.contains(&name) {
        return Err(strata_site::Selection::default()
            .with_noun("environment")
            .unmatched(name, &names)
            .into());
    }
    hosts.retain(|host| host.environment.as_deref() == Some(name));
    Ok(hosts)
}

/// Names the inventories that neither `ansible.cfg` nor the site file does.
fn note_of_guess(site: &Workspace, project: &Project) -> Diagnostics {
    let sources = project.guessed_sources();
    if site.options.tree.guess.is_none() || sources.is_empty() {
        return Diagnostics::new();
    }
    let message =
        format!("guessed the inventory from {}; `strata init` saves this", first_of(sources));
    Diagnostic::info("site-found", message).into()
}

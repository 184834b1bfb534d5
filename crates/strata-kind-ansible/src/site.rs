//! An Ansible project as a site. Its hosts are those of its inventories.

use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

use strata_ansible::{FileRole, Given, Layout, Project, Selection};
use strata_diagnostics::{Diagnostic, Diagnostics, first_of};
use strata_files::OldAndNew;
use strata_files::path::PathExt as _;
use strata_lookup::Facts;
use strata_repository::{
    Description, DiffRequest, Draft, Editor, Follower, HostSource, LayerChecks, OpenSite, Sides,
    SiteDiff, SiteKind, reading,
};
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::secrets::trail_of;

use crate::settings::draft;
use crate::{ABOUT, fleet_of, listed_hosts_of, read_project};

pub(crate) struct AnsibleSite {
    pub layout: Layout,
    pub selection: Selection,
    /// The passwords, facts and variables of the command line. They are read only once, because a pipe gives its password only once.
    given: OnceLock<Result<Given, Diagnostics>>,
}

impl AnsibleSite {
    pub(crate) const fn new(layout: Layout, selection: Selection) -> Self {
        Self { layout, selection, given: OnceLock::new() }
    }

    /// Adds the password, the facts and the variables of the command line to a layout.
    pub(crate) fn completed(
        &self,
        layout: &Layout,
        site: &OpenSite,
    ) -> Result<Layout, Diagnostics> {
        let given = self.given.get_or_init(|| crate::given::read(site, &self.layout)).clone()?;
        let top = site.repository().ok().map(|repository| repository.root.slashed().into_owned());
        let trail = Some(trail_of(Some(site.settings.secrets()), &[]));
        Ok(Layout { given, top, trail, ..layout.clone() })
    }

    /// Reads the working tree. It fails if an inventory is broken, or if the options name nothing.
    fn project_of(&self, site: &OpenSite) -> Result<Project, Diagnostics> {
        let layout = self.completed(&self.layout, site)?;
        let project = Project::outline(site.working_tree(), Arc::clone(site.sources()), &layout);
        if project.errors().has_errors() {
            return Err(project.errors().clone());
        }
        // The outline lacks the roles behind computed names. So read the whole project before refusing a `--role`.
        if self.check_selection(&project).is_err() {
            self.check_selection(&Project::read(site.working_tree(), Arc::default(), &layout))?;
        }
        Ok(project)
    }

    pub(crate) fn check_selection(&self, project: &Project) -> Result<(), Diagnostics> {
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
    fn description(&self) -> Description {
        Description { checks: LayerChecks::of(crate::lint), ..Description::of(ABOUT) }
    }

    fn home(&self) -> Result<PathBuf, Diagnostics> {
        let directory = &self.layout.directory;
        Ok(if directory == "." { PathBuf::new() } else { directory.into() })
    }

    fn compare_revisions(
        &self,
        site: &OpenSite,
        sides: &Sides,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        self.compare(site, sides, request)
    }

    fn compare_between(
        &self,
        site: &OpenSite,
        names: OldAndNew<&str>,
        request: &DiffRequest<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        site.compare_pair_with(names, request, crate::diff::diff_pair)
    }

    fn layers(
        &self,
        site: &OpenSite,
        reading: &Reading,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        let layout = self.completed(&self.layout, site)?;
        Ok(fleet_of(read_project(&layout, reading), &self.selection, reading, hosts))
    }

    /// Picks the paths that Ansible reads. Tasks and templates count too, so that an editor shows their errors.
    fn reads(&self, site: &OpenSite, paths: &[PathBuf]) -> Vec<PathBuf> {
        let project = read_project(&self.layout, &reading(&site.working_tree(), &Arc::default()));
        let here = site.files().identity(".");
        let mut read = paths.to_vec();
        read.retain(|path| {
            let path =
                strata_files::path::from_directory(&here, &site.files().identity(&path.slashed()));
            project.role_of_file(&path) != FileRole::Other
        });
        read
    }

    fn draft(&self, site: &OpenSite) -> Result<Option<Draft>, Diagnostics> {
        Ok(Some(draft(&self.project_of(site)?.layout(), site.settings.home())))
    }
}

impl HostSource for AnsibleSite {
    fn read_hosts(
        &self,
        site: &OpenSite,
        _: Option<&str>,
    ) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        let project = self.project_of(site)?;
        Ok((
            in_inventory(listed_hosts_of(&project), site.environment())?,
            note_of_guess(site, &project),
        ))
    }

    fn hosts_of_all_environments(
        &self,
        site: &OpenSite,
    ) -> Result<Option<Vec<Facts>>, Diagnostics> {
        if site.environment().is_none() {
            return Ok(None);
        }
        Ok(Some(listed_hosts_of(&self.project_of(site)?)))
    }

    fn hint_for_hosts(&self, _: &OpenSite) -> Result<String, Diagnostics> {
        Ok("add a host to the inventory, or list `inventories` under `[ansible]` in `strata.toml`"
            .to_owned())
    }
}

impl Editor for AnsibleSite {}

impl Follower for AnsibleSite {}

/// Keeps the hosts of the inventory that `--environment` names.
pub(crate) fn in_inventory(
    mut hosts: Vec<Facts>,
    name: Option<&str>,
) -> Result<Vec<Facts>, Diagnostics> {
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
pub(crate) fn note_of_guess(site: &OpenSite, project: &Project) -> Diagnostics {
    let sources = project.guessed_sources();
    if site.guess.is_none() || sources.is_empty() {
        return Diagnostics::new();
    }
    let message =
        format!("guessed the inventory from {}; `strata init` saves this", first_of(sources));
    Diagnostic::info("site-found", message).into()
}

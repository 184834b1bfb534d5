//! Chooses between the kinds of site. A layered manifest or a CCM document is a *project*.

pub mod compile;
mod lock;
mod outside;
mod revisions;
mod saved;
mod variables_only;

use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};
use std::time::{SystemTime, UNIX_EPOCH};

use strata_diagnostics::{
    Diagnostic, Diagnostics, SourceMap, did_you_mean, is_short_for, one_line,
};
use strata_files::{DecryptSops, Files};
use strata_hiera::Facts;
use strata_site::AnyFleet;
use strata_site::layered::{LayeredFleet, Project, Reading};

use crate::hosts::host_names;
use crate::terraform::InCache;
use crate::{Options, Settings, Workspace};
pub use lock::{LockUpdate, ModuleLocker};
use outside::Outside;
pub(crate) use revisions::Revisions;
pub(crate) use variables_only::VariablesOnly;

/// Both sides of a diff must have the same time.
static START: LazyLock<Option<i128>> = LazyLock::new(|| {
    i128::try_from(SystemTime::now().duration_since(UNIX_EPOCH).ok()?.as_nanos()).ok()
});

impl Workspace {
    /// The layered manifest or the CCM document, unless the site is a Hiera tree.
    pub fn project(&self) -> Option<&Project> {
        self.options.tree.project.as_ref().map(|(project, _)| project)
    }

    /// Like [`Self::fleet`], for any kind of site.
    pub fn any_fleet(&self) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
        match self.project() {
            Some(project) => Ok(Arc::new(self.layered_fleet(project, &self.real_hosts()?)?)),
            None => Ok(self.fleet()?),
        }
    }

    /// Resolves the [project](Self::project) for one host. Without `sops`, encrypted values are opaque.
    pub fn project_of_one(
        &self,
        host: Facts,
        sops: Option<Arc<dyn DecryptSops>>,
    ) -> Result<LayeredFleet, Diagnostics> {
        let Some(project) = self.project() else {
            return Err(Diagnostic::error("usage", "the site is a Hiera tree").into());
        };
        let mut reading = reading(&self.version.files, &self.outside(), self.sources());
        reading.wants_all_files = false;
        reading.sops = sops;
        self.checked_project(LayeredFleet::new(project, &reading, &[host].into()))
    }

    /// Returns the selected hosts. Without facts it fails, because only a Hiera tree has samples.
    pub(crate) fn real_hosts(&self) -> Result<Arc<[Facts]>, Diagnostics> {
        let site = self.hosts()?;
        if site.all.is_empty() && site.new.is_none() {
            return Err(self.no_hosts()?.into());
        }
        self.selected_hosts()
    }

    pub(crate) fn layered_fleet(
        &self,
        project: &Project,
        hosts: &Arc<[Facts]>,
    ) -> Result<LayeredFleet, Diagnostics> {
        self.checked_project(LayeredFleet::new(
            project,
            &reading(&self.version.files, &self.outside(), self.sources()),
            hosts,
        ))
    }

    pub(crate) fn revisions_of(&self, project: &Project) -> Result<Revisions, Diagnostics> {
        let host_files = self.host_files()?;
        Ok(Revisions {
            project: project.clone(),
            settings: self.settings.clone(),
            tree: self.options.tree.clone(),
            host_files,
            outside: self.outside(),
            overrides: self.options.overrides.clone(),
        })
    }

    pub(crate) fn outside(&self) -> Arc<Outside> {
        let beside = Options { facts: None, ..self.options.clone() }.facts_path().ok();
        let of_site = self.settings.facts.clone().or(beside).filter(|path| path.exists());
        Arc::new(Outside::new(self.options.tree.cache.clone(), self.given.facts.clone(), of_site))
    }

    fn checked_project(&self, fleet: LayeredFleet) -> Result<LayeredFleet, Diagnostics> {
        self.warn(fleet.warnings());
        match fleet.errors() {
            Some(errors) => Err(errors.clone()),
            None => Ok(fleet),
        }
    }
}

impl Settings {
    /// Returns the facts that the site file names, or else the directory `facts` beside the site file of a project.
    ///
    /// Without a site file, it looks for nothing.
    pub fn find_facts(&self) -> Result<Option<PathBuf>, Diagnostics> {
        if self.facts.is_some() || self.project.is_none() {
            return self.existing_facts();
        }
        let path = Options::default().in_site(self)?.facts_path()?;
        Ok(path.is_dir().then_some(path))
    }

    /// Returns a note if the site has facts for its hosts, but none for this name. With `--fact`, that is a new host.
    pub fn new_host_note(&self, name: &str) -> Result<Option<Diagnostic>, Diagnostics> {
        let Some(names) = self.find_facts()?.as_deref().and_then(host_names) else {
            return Ok(None);
        };
        if names.iter().any(|known| known == name || is_short_for(name, known)) {
            return Ok(None);
        }
        let message =
            format!("the site has no facts for `{}`, so it is a new host", one_line(name));
        let note = Diagnostic::info("site-no-facts", message);
        Ok(Some(match did_you_mean(name, names.iter().map(String::as_str)) {
            Some(close) => note.hint(format!("did you mean `{}`?", one_line(close))),
            None => note,
        }))
    }
}

/// Lists the files and directories in which a project has all of its parts.
pub(crate) fn paths(project: &Project) -> Vec<PathBuf> {
    let file = Path::new(project.file());
    match project {
        Project::Manifest { configuration, .. } => {
            vec![configuration.into(), file.parent().unwrap_or(file).join(".")]
        }
        _ => vec![file.to_owned()],
    }
}

pub(crate) fn reading(
    files: &Arc<dyn Files>,
    outside: &Arc<Outside>,
    sources: &Arc<SourceMap>,
) -> Reading {
    let mut reading = Reading::new(Arc::clone(files), Arc::clone(sources));
    reading.now = *START;
    reading.fetched = InCache::of(outside.cache.as_ref());
    reading.outside = Some(outside.clone());
    reading
}

/// Returns the error for a command or an option that a project does not have.
pub fn only_for_hiera(what: &str) -> Diagnostics {
    Diagnostic::error("usage", format!("{what} is only for a Hiera tree"))
        .note("the site is a layered manifest, a CCM document, a Terraform repository or plain settings")
        .hint("remove it, or name a tree with `--config`")
        .into()
}

//! [`Reach`]: which hosts a file matters to, other than through their values. All paths here are identities.

mod breaks;
mod classify;
mod readers;
mod users;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, OnceLock, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::Value;

use crate::discover::{file_name, is_inside};
use crate::plays::ScopeId;
use crate::project::Project;
use crate::store::Content;
use crate::values::Values;
pub use breaks::BrokenReference;
pub use classify::FileRole;
pub(crate) use readers::add_mentions;
pub use users::FileReach;

/// Finds the users of files in one state of a project.
pub struct Reach<'p> {
    pub(crate) project: &'p Project,
    /// The values of the hosts in question.
    hosts: Vec<&'p Values>,
    identities: Mutex<HashMap<&'p str, String>>,
    /// The texts of `requirements.yml` and the like.
    lists_of_roles: OnceLock<Vec<String>>,
    templates: OnceLock<BTreeSet<String>>,
    texts: OnceLock<Vec<readers::SourceText>>,
    strings_like_paths: OnceLock<HashMap<String, Vec<usize>>>,
}

/// The plays of a playbook, by the position of the host. `None` has those whose hosts only a run can tell.
type Runs = BTreeMap<Option<usize>, Vec<(ScopeId, Value)>>;

impl<'p> Reach<'p> {
    /// `hosts` are the values of the hosts to look at.
    pub fn new(project: &'p Project, hosts: Vec<&'p Values>) -> Self {
        Self {
            project,
            hosts,
            identities: Mutex::default(),
            lists_of_roles: OnceLock::new(),
            templates: OnceLock::new(),
            texts: OnceLock::new(),
            strings_like_paths: OnceLock::new(),
        }
    }

    /// Whether a file of variables is encrypted as a whole.
    pub fn is_encrypted(&self, file: &str) -> bool {
        let store = &self.project.layers.store;
        self.project
            .layers
            .files()
            .iter()
            .any(|layer| layer.is_encrypted && store.files.identity(&layer.file) == file)
    }

    /// For each host, describes what a playbook runs there. It is the same in two states if nothing differs.
    pub fn runs_of(&self, playbook: &str) -> Option<Runs> {
        let project = self.project;
        let (file, plays) =
            project.plays.by_playbook.iter().find(|(file, _)| self.identity(file) == playbook)?;
        let mut runs: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for &position in plays {
            let play = &project.plays.all[position];
            let step = if play.file == *file || play.playbook == *file {
                play.body.clone()
            } else {
                Value::string(&play.file)
            };
            let scope = ScopeId { play: position, scope: 0 };
            for values in self.hosts_in(position) {
                runs.entry(Some(values.host)).or_default().push((scope, step.clone()));
            }
            if self.is_unplaced(position) {
                let variables = play
                    .variables
                    .levels
                    .iter()
                    .map(|level| Value::map(level.layer.values.clone()));
                let files = play.variable_file_names().cloned();
                let parts: Vec<_> = [step, play.pattern.clone()]
                    .into_iter()
                    .chain(variables)
                    .chain(files)
                    .collect();
                runs.entry(None).or_default().push((scope, Value::list(parts)));
            }
        }
        Some(runs)
    }

    /// Returns the content of a file of YAML, which is the same in two states if only its form differs.
    pub fn data_in(&self, file: &str) -> Option<Value> {
        let own = self.project.plays.files.iter().find(|own| self.identity(own) == file)?;
        if let Content::Plain(value) = &self.project.layers.store.document(own)?.content {
            Some(value.clone())
        } else {
            None
        }
    }

    /// Returns the errors in a playbook, in a file of a role, in variables, or in a template.
    pub fn errors_in(&self, file: &str) -> Diagnostics {
        let project = self.project;
        let is_file = |own: &String| {
            file_name(own) == file_name(file) && project.layers.store.files.identity(own) == file
        };
        let mut errors = Diagnostics::new();
        if let Some((_, own)) =
            project.plays.errors.iter().find(|(own, _)| self.identity(own) == file)
        {
            errors.extend(own.clone());
        }
        if let Some(own) = project.plays.files.iter().find(|own| is_file(own)) {
            errors.extend(project.errors_in_tasks(own));
        } else if let Some(layer) = project.layers.files().iter().find(|layer| is_file(&layer.file))
        {
            errors.extend(project.errors_in_values(layer));
        } else if let Some(own) =
            self.templates.get_or_init(|| project.templates()).iter().find(|own| is_file(own))
        {
            errors.extend(project.error_in_template(own));
        }
        errors
    }

    fn identity(&self, path: &'p str) -> String {
        let mut known = self.identities.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(path).or_insert_with(|| self.project.layers.store.files.identity(path)).clone()
    }

    /// Whether a file is in the project's directory, or among its roles.
    pub fn is_at_home(&self, file: &str) -> bool {
        let project = self.project;
        let mut tops = [&project.directory].into_iter().chain(&project.config.roles_path);
        tops.any(|top| is_inside(file, &self.identity(top)))
    }

    fn is_unplaced(&self, play: usize) -> bool {
        self.project.fleets.iter().any(|fleet| fleet.placements[play].is_incomplete())
    }

    fn hosts_in(&self, play: usize) -> impl Iterator<Item = &&'p Values> {
        self.hosts.iter().filter(move |values| {
            self.project.hosts()[values.host].plays.binary_search(&play).is_ok()
        })
    }

    /// Returns the directory of the role that has a file.
    fn role_around<'f>(&self, file: &'f str) -> Option<&'f str> {
        let store = &self.project.layers.store;
        let home = self.identity(&self.project.directory);
        let mut directories = file
            .rmatch_indices('/')
            .map(|(at, _)| &file[..at])
            .take_while(|directory| !is_inside(&home, directory));
        directories.find(|directory| {
            let has_main =
                |folder| !store.variable_files(&path::join(directory, folder), "main").is_empty();
            file_name(path::parent(directory)) == "roles"
                || ["tasks", "defaults", "meta"].into_iter().any(has_main)
        })
    }
}

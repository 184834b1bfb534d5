//! Checks that the name of a project and the records of a host agree.
//!
//! A name alone does not tell two projects apart: a site file can be copied, and a guessed name can change.
//! The things in a record do. Where those disagree with the name, the run stops and the user decides.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, one_line};

use super::declared::{Declared, Resolver};
use super::file::RecordFile;
use super::inspect::shown_path;
use super::item::ItemKey;
use super::record::Record;
use super::{Leftover, Memory};
use crate::host::Host;
use crate::problem::Result;
use crate::source::{Owner, OwnerName, Resource};
use crate::types::{Desired, Shape};

/// The record of another project.
pub(super) struct OtherProject {
    name: String,
    file: RecordFile,
    record: Record,
}

/// What a project has taken over from another one.
pub(crate) struct Handover {
    pub(crate) project: String,
    pub(crate) things: Vec<Leftover>,
}

impl Memory<'_> {
    /// Refuses a prune under a guessed name.
    pub(crate) fn unnamed_prune(&self, host: &Host) -> Option<Diagnostic> {
        let guess = self.owner.name.project()?;
        if !self.owner.prunes || !self.owner.is_name_guessed {
            return None;
        }
        // The run fails anyway, so a record that cannot be read only costs the better advice.
        let former = self.former_name(host).ok().flatten();
        Some(Owner::unnamed_prune(former.as_deref().unwrap_or(guess)))
    }

    /// Finds the name under which the host knows these resources, if the present one is new to it.
    fn former_name(&self, host: &Host) -> Result<Option<String>> {
        if self.file.exists() {
            return Ok(None);
        }
        let declared = Declared::new(self.list, host)?;
        let mut others = self.other_projects(host)?.into_iter();
        let former = others.find(|other| other.record.shares_with(self.list, &declared));
        Ok(former.map(|other| other.name))
    }

    /// Adds the records of the projects that this one replaces to its own.
    ///
    /// It takes all of their items. Any that stayed behind would be nobody's leftover, and would keep a prune away.
    pub(crate) fn take_over(&mut self, host: &Host) -> Result<Vec<Handover>> {
        let names = self.projects_to_take_over();
        if names.is_empty() {
            return Ok(Vec::new());
        }
        let mut replaced = self.other_projects(host)?;
        replaced.retain(|other| names.contains(&other.name));
        let mut record = self.take_record(&Declared::new(self.list, host)?, host)?;
        let mut handovers = Vec::new();
        for other in replaced {
            let mut things = Vec::new();
            for (key, item) in other.record.items {
                if item.is_created || !item.is_implied {
                    things.push(Leftover::of(&item.resource, item.subject(&key)));
                }
                record.inherit(key, item);
            }
            handovers.push(Handover { project: other.name, things });
            self.taken_over.push(other.file);
            self.is_changed = true;
        }
        self.record = Some(record);
        Ok(handovers)
    }

    /// Refuses a project that is new to the host, and declares a whole file of another one.
    pub(crate) fn rival_claim(&self, host: &Host) -> Result<Option<Diagnostic>> {
        if self.file.exists() || self.owner.name.project().is_none() {
            return Ok(None);
        }
        let taken_over = self.projects_to_take_over();
        for other in self.other_projects(host)? {
            if taken_over.contains(&other.name) {
                continue;
            }
            let managed = other.record.whole_paths(host);
            let mut resolver = Resolver::default();
            for resource in self.list {
                if let Some(path) = whole_file(resource)
                    && managed.contains(&resolver.resolve(path, host))
                {
                    let message = format!(
                        "{} is new to this host, but the project `{}` manages the file of {} ({})",
                        self.owner.name,
                        one_line(&other.name),
                        resource.id,
                        shown_path(path, resource.secrets.occur_in(&path.to_string_lossy())),
                    );
                    let error = Diagnostic::error(Owner::NAME_ERROR, message);
                    return Ok(Some(error.hint(format!(
                        "{}; to hand over only some files, remove them from `{}` and run that first, without a prune",
                        Owner::rename_or_handover(&other.name),
                        one_line(&other.name)
                    ))));
                }
            }
        }
        Ok(None)
    }

    /// Refuses a prune of what looks like another project of the same name.
    pub(crate) fn foreign_prune(&mut self, host: &Host) -> Result<Option<Diagnostic>> {
        let Some(name) = self.owner.name.project() else { return Ok(None) };
        let is_rollback = self.owner.has_undone(self.file.release());
        let is_confirmed = !self.taken_over.is_empty()
            || self.projects_to_take_over().iter().any(|other| other == name);
        if is_rollback || is_confirmed {
            return Ok(None);
        }
        let doomed = self.doomed(host)?;
        let first = doomed.iter().find(|doomed| !doomed.leftover.undone);
        let Some((first, record)) = first.zip(self.record.as_ref()) else { return Ok(None) };
        // If the last run has declared nothing, it has already named all of these as leftovers.
        if record.items.values().all(|item| item.is_dropped)
            || record.shares_with(self.list, &Declared::new(self.list, host)?)
        {
            return Ok(None);
        }
        let name = one_line(name);
        if self.list.is_empty() {
            let message = format!(
                "this host has no resources any more, and a prune would undo {}",
                first.leftover
            );
            let hint =
                format!("check its facts; to undo all of `{name}`, pass `--take-over {name}` once");
            return Ok(Some(Diagnostic::error(Owner::NAME_ERROR, message).hint(hint)));
        }
        let message = format!(
            "this project shares nothing with the last run of `{name}` on this host, \
             and its prune would remove {}",
            first.leftover
        );
        Ok(Some(Diagnostic::error(Owner::NAME_ERROR, message).hint(format!(
            "if that run was of another project, rename this one with `project` under `[site]`; \
             if this project replaces all of it, pass `--take-over {name}` once"
        ))))
    }

    pub(crate) fn projects_to_take_over(&self) -> Vec<String> {
        let mut names = self.owner.decisions.take_over.clone();
        for missed in self.missed_decisions() {
            names.extend_from_slice(&missed.decisions.take_over);
        }
        names
    }

    fn other_projects(&self, host: &Host) -> Result<Vec<OtherProject>> {
        let mut others = Vec::new();
        for file in RecordFile::all(host, std::slice::from_ref(&self.owner.name))? {
            let parsed = file.parse(host)?;
            if let Some(OwnerName::Project(name)) = parsed.owner {
                others.push(OtherProject { name, file, record: parsed.record });
            }
        }
        Ok(others)
    }
}

impl Record {
    /// Whether its last run has declared a thing or a label that these resources have.
    fn shares_with(&self, list: &[Resource<'_>], declared: &Declared) -> bool {
        let labels: HashSet<_> = list.iter().map(|resource| label_of(&resource.id)).collect();
        if self.other_labels.iter().any(|label| labels.contains(label.as_str())) {
            return true;
        }
        // A parent directory keeps the label of the resource that created it, whoever needs it now.
        let mut of_last_run =
            self.items.iter().filter(|(_, item)| !item.is_dropped && !item.is_implied);
        of_last_run.any(|(key, item)| {
            declared.has_exactly(key) || labels.contains(label_of(&item.resource))
        })
    }

    /// Lists the paths that its last run has declared as a whole.
    fn whole_paths(&self, host: &Host) -> HashSet<PathBuf> {
        let mut resolver = Resolver::default();
        let mut paths = HashSet::new();
        for (key, item) in &self.items {
            if let ItemKey::Path(path) = key
                && !item.is_dropped
                && !item.is_implied
            {
                paths.insert(resolver.resolve(path, host));
            }
        }
        paths
    }
}

/// Returns the [`Record::other_labels`] for a run.
pub(super) fn labels_without_items(list: &[Resource<'_>]) -> BTreeSet<String> {
    let mut labels = BTreeSet::new();
    for resource in list {
        let has_path = resource.desired().and_then(Desired::whole_path).is_some();
        if !has_path && !resource.things.iter().any(|thing| thing.is_present) {
            labels.insert(label_of(&resource.id).to_owned());
        }
    }
    labels
}

/// All instances of a block with `for_each` have one label.
fn label_of(id: &str) -> &str {
    id.split_once('[').map_or(id, |(label, _)| label)
}

fn whole_file<'r>(resource: &'r Resource<'_>) -> Option<&'r Path> {
    let whole = resource.desired().and_then(Desired::whole_path)?;
    (whole.shape == Shape::File && whole.sets_content).then_some(whole.path)
}

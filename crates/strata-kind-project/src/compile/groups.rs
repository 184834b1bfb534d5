//! Sorts the hosts of a deployment into the `[[group]]`s of the site file, which `deploy` finishes one after the other.
//!
//! A host is in the first group whose `where` fits its saved facts.

use std::collections::BTreeSet;
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_manifest::Failure;
use strata_repository::Settings;
use strata_rollout::deploy::{GroupStep, HostGroup};
use strata_site::Selection;

use super::hosts::{HostFinder, ProjectHost, failure};
use crate::settings::ProjectSettings;
use crate::settings::groups::{GroupSettings, StepSettings};

impl HostFinder {
    /// Returns the groups in their order. They also have the unselected hosts in `from`, because a step may run on those.
    pub fn groups(
        &self,
        site: &Settings,
        selected: &[ProjectHost],
        from: Option<&Path>,
        sources: &SourceMap,
    ) -> Result<Vec<HostGroup>, Failure> {
        let listed = site.of_kind::<ProjectSettings>().map_or(&[][..], |own| &own.groups);
        if listed.is_empty() {
            return Ok(Vec::new());
        }
        // Use a finder without the overrides of `--fact`, because those are only for the selected hosts.
        let known = Self { select: self.select.clone(), ..Self::default() }.known(from, sources)?;
        let names: BTreeSet<_> = selected.iter().map(|host| &host.name).collect();
        let others = known.iter().filter(|host| !names.contains(&host.name));
        let all: Vec<_> = selected.iter().chain(others).collect();
        let mut left = all.clone();
        let mut members = Vec::new();
        for group in listed {
            let hosts = self.matching(group, &left, &all, sources);
            let hosts = hosts.map_err(|errors| in_group(errors, group))?;
            left.retain(|host| !hosts.contains(&host.name));
            members.push(hosts);
        }
        if let Some(host) = left.iter().find(|host| names.contains(&host.name)) {
            let error =
                Diagnostic::error("site-setting", format!("`{}` is in no group", host.name));
            let hint =
                "give it the facts of one, or end the site file with a `[[group]]` without `where`";
            return Err(Failure::of_configuration(error.hint(hint)));
        }
        let mut groups = Vec::new();
        for (group, hosts) in listed.iter().zip(&members) {
            let whole = with_steps(group, hosts, listed, &members);
            groups.push(whole.map_err(|errors| in_group(errors, group))?);
        }
        Ok(groups)
    }

    /// Returns the names of the hosts in `left` that fit a group. `all` has the hosts of earlier groups too.
    fn matching(
        &self,
        group: &GroupSettings,
        left: &[&ProjectHost],
        all: &[&ProjectHost],
        sources: &SourceMap,
    ) -> Result<BTreeSet<String>, Diagnostics> {
        let selection = Selection::new(&[], group.condition.as_deref(), sources)?;
        selection
            .require_environment(all.len(), |at| self.facts_for_condition(all[at], sources))?;
        let names: Vec<_> = left.iter().map(|host| host.name.as_str()).collect();
        let facts = |at: usize| self.facts_for_condition(left[at], sources);
        let found = selection.any_of_names(&names, None, facts)?;
        Ok(found.into_iter().map(|at| names[at].to_owned()).collect())
    }
}

/// Completes a group with its batch and its steps. `members` has the hosts of each group in `all`.
fn with_steps(
    group: &GroupSettings,
    hosts: &BTreeSet<String>,
    all: &[GroupSettings],
    members: &[BTreeSet<String>],
) -> Result<HostGroup, Diagnostics> {
    let step = |settings: &StepSettings| {
        let mut runners = Vec::new();
        if let Some(name) = &settings.group {
            let position = all.iter().position(|group| group.name == *name);
            runners = position.map_or_default(|at| members[at].iter().cloned().collect());
            if runners.is_empty() {
                let message = format!("the group `{name}` has no host to run a step on");
                let hint = "check its `where`, and save the facts of its hosts";
                return Err(Diagnostics::from(
                    Diagnostic::error("site-setting", message).hint(hint),
                ));
            }
        }
        Ok(GroupStep {
            command: settings.command.clone(),
            hosts: runners,
            is_once: settings.is_once,
        })
    };
    let invalid = |hint: &str| Diagnostic::error("site-setting", "`batch` is not valid").hint(hint);
    Ok(HostGroup {
        hosts: hosts.clone(),
        batch: group.batch.as_deref().map(str::parse).transpose().map_err(invalid)?,
        before: group.before.iter().map(step).collect::<Result<_, _>>()?,
        after: group.after.iter().map(step).collect::<Result<_, _>>()?,
    })
}

fn in_group(errors: Diagnostics, group: &GroupSettings) -> Failure {
    let note = format!("in the group `{}` of `{}`", group.name, Settings::FILE_NAME);
    let mut all = Diagnostics::new();
    all.extend(errors.into_iter().map(|error| error.note(note.clone())));
    failure(all)
}

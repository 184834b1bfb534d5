//! Says what each level of a host does to one variable, for `strata lookup --explain`.
//!
//! A *level* is one source of variables, such as `group_vars/web.yml`, at its step of Ansible's precedence. Different
//! levels may win in the different *scopes* of a host: its plays, and the roles in them.

use strata_ansible::{Level, Values};
use strata_lookup::{Dialect, LevelReport, LookupKey, Outcome, Reference};
use strata_site::layers::level_report;
use strata_value::{Key, Origin};

use super::AnsibleForm;

impl AnsibleForm {
    /// Reports on each level, highest first.
    pub(super) fn explain(&self, values: &Values, key: &LookupKey) -> Vec<LevelReport> {
        let winners = values.winners(key.root());
        let has_key = |level: &&Level| level.layer.values.get(key.root()).is_some();
        let is_merged =
            self.project.merges_maps() && values.levels.iter().filter(has_key).count() > 1;
        let mut reports = Vec::new();
        // With `hash_behaviour = merge`, maps merge down to the first value that is not a map.
        let mut has_only_maps = true;
        for (position, level) in values.levels.iter().enumerate().rev() {
            let mut name = format!("{}: {}", Level::STEPS[level.step()], level.owner);
            let outcome = match level.layer.values.entry(key.root()) {
                None if level.layer.is_encrypted => Outcome::Failed("encrypted".to_owned()),
                None if level.layer.values.is_empty() => Outcome::NoKeys,
                None => Outcome::NoSuchKey,
                Some(entry) => {
                    let part = key.dig(&entry.value, Dialect::Hiera).ok().flatten();
                    let origin = part.map_or(Origin::NONE, |part| part.origin());
                    let origin = origin.or(entry.value.origin()).or(entry.key_origin);
                    has_only_maps &= entry.value.as_map().is_some();
                    if is_merged && has_only_maps {
                        Outcome::Merged(origin)
                    } else if winners.contains(&entry.key_origin) {
                        if let Some(next) = values.levels[..position].iter().rfind(has_key)
                            && level.wins_by_name(next)
                        {
                            name = format!("{name}, by the alphabet over {}", next.owner);
                        }
                        Outcome::Won(origin)
                    } else {
                        Outcome::Shadowed(origin)
                    }
                }
            };
            let file = Some(level.layer.file.clone());
            reports.push(level_report(&name, Origin::NONE, file, outcome));
        }
        reports
    }

    /// Lists the variables of the host that the winning templates name.
    pub(super) fn inputs(&self, values: &Values, key: &LookupKey) -> Vec<Reference> {
        let winners = values.winners(key.root());
        let mut references = Vec::new();
        for entry in values.levels.iter().filter_map(|level| level.layer.values.entry(key.root())) {
            if !winners.contains(&entry.key_origin) {
                continue;
            }
            let part = key.dig(&entry.value, Dialect::Hiera).ok().flatten();
            for (name, asked_at) in self.project.inputs_of(part.as_ref().unwrap_or(&entry.value)) {
                for variant in values.variants(Key::new(&name)) {
                    let found_at = Some(variant.answer.definition);
                    let reference = Reference { key: name.clone(), asked_at, found_at };
                    if !references.contains(&reference) {
                        references.push(reference);
                    }
                }
            }
        }
        references
    }
}

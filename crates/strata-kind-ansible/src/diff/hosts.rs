//! Compares the groups, the roles and the values of one host.

use std::collections::{BTreeMap, BTreeSet};

use strata_ansible::{Answer, Flaw, KeyChange, Project, ScopeId, Values};
use strata_files::{DiffSide, OldAndNew};
use strata_site::AnyFleet;
use strata_site::diff::{Change, DiffPaths, Edit, Kind, WHOLE_HOST};
use strata_site::layers::LayeredFleet;
use strata_site::model::{HostId, State};
use strata_value::{Key, Marks, Value};

use super::{HostChanges, named_change};
use crate::fleet::{AnsibleForm, error_of};

pub(super) struct HostComparison<'f> {
    pub fleets: OldAndNew<&'f LayeredFleet>,
    pub forms: OldAndNew<&'f AnsibleForm>,
    pub hosts: OldAndNew<HostId>,
    pub paths: DiffPaths<'f>,
}

/// The uses of each role, or of the plays' own tasks, by the role and the playbook.
type Uses<'p> = BTreeMap<(Option<&'p str>, &'p str), Vec<ScopeId>>;

impl HostComparison<'_> {
    pub(super) fn compare(&self) -> HostChanges {
        let mut found = HostChanges::default();
        let (Some(old), Some(new)) =
            (self.forms.old.values_of(self.hosts.old), self.forms.new.values_of(self.hosts.new))
        else {
            found.changes.push(Change::new(self.edit_of_whole_host()));
            found.is_of_all_scopes = true;
            return found;
        };
        let values = OldAndNew { old, new };
        if self.compare_groups(&mut found) {
            found.keys.push(Key::new("group_names"));
        }
        self.compare_roles(values, &mut found);
        let has_other_roles = found.changes.iter().any(|change| !change.scopes.is_empty());

        let project = &self.forms.new.project;
        let changes = self.forms.old.project.changed_keys(old, (project, new));
        found.keys.extend(changes.iter().map(|change| change.key));
        for change in &changes {
            if !(has_other_roles && comes_with_role(change, values)) {
                found.changes.extend(self.changes_of(change, &found.keys));
            }
        }
        found
    }

    /// Adds a doubt for each unknown value that two different hosts have written alike. Each host has its own facts.
    pub(super) fn add_unknown_values(&self, found: &mut HostChanges) {
        let Some(values) = self.forms.new.values_of(self.hosts.new) else { return };
        for &key in values.keys.iter().filter(|key| !found.keys.contains(key)) {
            let variants = values.variants(key);
            let Some(flaw) = variants.iter().find_map(|variant| unknown_part(&variant.answer))
            else {
                continue;
            };
            let name = key.to_string();
            let location = self.fleets.new.place(flaw.origin);
            found.changes.push(Change::doubtful(&name, &name, "it is unknown", location));
        }
    }

    /// Returns the edit of a host that only one side has, or that fails on some side.
    fn edit_of_whole_host(&self) -> Edit {
        let is_in =
            |side: DiffSide| self.forms[side].positions[self.hosts[side] as usize].is_some();
        let failure = |side: DiffSide| {
            self.fleets[side].failure(self.hosts[side]).map_or(State::Missing, State::Failed)
        };
        let (old, new) = (failure(DiffSide::Old), failure(DiffSide::New));
        if !is_in(DiffSide::New) {
            Edit::whole(WHOLE_HOST, Kind::Removed, State::Missing, State::Missing)
        } else if !is_in(DiffSide::Old) && new.error().is_none() {
            Edit::whole(WHOLE_HOST, Kind::Added, State::Missing, State::Missing)
        } else {
            Edit::of_failure(WHOLE_HOST, old, new)
        }
    }

    /// Returns whether the groups differ.
    fn compare_groups(&self, found: &mut HostChanges) -> bool {
        let groups_on = |side: DiffSide| {
            let form = self.forms[side];
            let position = form.positions[self.hosts[side] as usize];
            position
                .iter()
                .flat_map(|position| &form.project.hosts()[*position].groups)
                .collect::<BTreeSet<_>>()
        };
        let (old, new) = (groups_on(DiffSide::Old), groups_on(DiffSide::New));
        for group in old.symmetric_difference(&new) {
            let kind = if new.contains(group) { Kind::Added } else { Kind::Removed };
            found.changes.push(named_change(&format!("group {group}"), kind));
        }
        old != new
    }

    fn compare_roles(&self, values: OldAndNew<&Values>, found: &mut HostChanges) {
        let old = uses_of(&self.forms.old.project, values.old);
        let new = uses_of(&self.forms.new.project, values.new);
        let has_role = |uses: &Uses<'_>, role| uses.keys().any(|(other, _)| *other == role);
        for entry @ (role, playbook) in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
            let kind = match (old.get(entry), new.get(entry)) {
                (Some(before), Some(after)) if before.len() == after.len() => continue,
                (None, _) if role.is_none() || !has_role(&old, *role) => Kind::Added,
                (_, None) if role.is_none() || !has_role(&new, *role) => Kind::Removed,
                _ => Kind::Changed,
            };
            let name = role.map_or_else(|| "tasks".to_owned(), |role| format!("role {role}"));
            let scopes = BTreeSet::from([format!("in {playbook}")]);
            found.changes.push(Change { scopes, ..named_change(&name, kind) });
        }
    }

    /// `keys` are all variables that differ.
    fn changes_of(&self, change: &KeyChange, keys: &[Key]) -> Vec<Change> {
        let name = change.key.to_string();
        let old = self.state(DiffSide::Old, change.key, change.old.as_ref());
        let new = self.state(DiffSide::New, change.key, change.new.as_ref());
        let mut edits = Edit::between_at(&name, self.paths, &old, &new);
        if let (Some(before), Some(after)) = (&change.old, &change.new) {
            edits.extend(edits_of_secrets(&name, before, after));
            if edits.is_empty() && old == new {
                let location = self.fleets.new.place(after.definition);
                let reason = if !before.is_like(after) {
                    "one side is unknown".to_owned()
                } else if before.has_symbols_of(after) {
                    "its keys are in another order".to_owned()
                } else {
                    format!("it is unknown, and reads {}", self.changed_input(&after.value, keys))
                };
                return vec![Change::doubtful(&name, &name, &reason, location)];
            }
        }
        let mut changes = Change::located(
            edits,
            OldAndNew { old: &self.fleets.old.sources, new: &self.fleets.new.sources },
        );
        for own in &mut changes {
            own.scopes.extend(
                change.scopes.iter().map(|scope| self.forms.new.project.describe(*scope, false)),
            );
        }
        changes
    }

    /// Names what makes an unknown value differ.
    fn changed_input(&self, written: &Value, keys: &[Key]) -> String {
        let inputs = self.forms.new.project.inputs_of(written);
        let own = inputs.iter().find(|(name, _)| keys.contains(&Key::new(name)));
        let of_peers = || inputs.iter().find(|(name, _)| name == "groups" || name == "hostvars");
        own.or_else(of_peers).map_or("what changes".to_owned(), |(name, _)| format!("`{name}`"))
    }

    fn state(&self, side: DiffSide, key: Key, answer: Option<&Answer>) -> State {
        let Some(answer) = answer else { return State::Missing };
        match answer.flaws.iter().find(|flaw| flaw.is_error) {
            Some(flaw) => State::failed(&error_of(flaw, key).into(), &self.fleets[side].sources),
            None => State::Value(answer.value.clone()),
        }
    }
}

/// Finds an unknown part of a value. A value of Vault is left out, because Strata compares its encrypted text.
fn unknown_part(answer: &Answer) -> Option<&Flaw> {
    for flaw in &answer.flaws {
        let part = flaw.path.get(&answer.value);
        if part.is_none_or(|part| part.marks() == Marks::NONE) {
            return Some(flaw);
        }
    }
    None
}

fn uses_of<'p>(project: &'p Project, values: &Values) -> Uses<'p> {
    let mut uses = Uses::new();
    for scope in values.scopes() {
        uses.entry((project.role_of(scope), project.playbook_of(scope))).or_default().push(scope);
    }
    uses
}

/// Whether a variable comes or goes with a role that the other side lacks, at least in some plays. The line of the role says enough.
fn comes_with_role(change: &KeyChange, values: OldAndNew<&Values>) -> bool {
    let (answer, own, other) = match (&change.old, &change.new) {
        (None, Some(answer)) => (answer, values.new, values.old),
        (Some(answer), None) => (answer, values.old, values.new),
        _ => return false,
    };
    let defines_it = |level: &&strata_ansible::Level| {
        level
            .layer
            .values
            .entry(change.key)
            .is_some_and(|entry| entry.key_origin == answer.definition)
    };
    let Some(level) = own.levels.iter().find(defines_it) else { return false };
    let is_error = answer.flaws.iter().any(|flaw| flaw.is_error);
    let is_new_file = other.levels.iter().all(|known| known.layer.file != level.layer.file);
    level.is_of_role() && !is_error && (is_new_file || !change.scopes.is_empty())
}

/// Returns an edit for each value of Vault that has another text now. Both sides look alike without it.
fn edits_of_secrets(name: &str, old: &Answer, new: &Answer) -> Vec<Edit> {
    let mut edits = Vec::new();
    for OldAndNew { old: before, new: flaw } in new.secrets_changed_since(old) {
        let secret = |origin| State::Value(Value::NULL.marked(Marks::SENSITIVE).at(origin));
        let path =
            if flaw.path.is_empty() { name.to_owned() } else { format!("{name}.{}", flaw.path) };
        edits.push(Edit {
            path,
            ..Edit::whole(name, Kind::Changed, secret(before.origin), secret(flaw.origin))
        });
    }
    edits
}

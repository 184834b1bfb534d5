//! Compares the groups, the roles and the values of one host in two revisions, or of two hosts in one.
//!
//! A *scope* is one play, or one use of a role in a play. A *flaw* is a part of a value that Strata does not know, or for
//! which Ansible fails. An unknown string stays as it is written, such as `{{ ansible_hostname }}`.

use std::collections::{BTreeMap, BTreeSet};

use strata_ansible::{Answer, Flaw, Host, KeyChange, Project, Values};
use strata_files::{DiffSide, OldAndNew};
use strata_site::AnyFleet;
use strata_site::diff::change::edit_without_values;
use strata_site::diff::{Change, DiffPaths, Edit, Kind, WHOLE_HOST};
use strata_site::layers::LayeredFleet;
use strata_site::model::{HostId, State};
use strata_value::{Key, Marks, Value};

use super::{HostChanges, named_change};
use crate::fleet::{AnsibleForm, error_of};

pub(super) struct HostComparison<'f> {
    pub fleets: OldAndNew<&'f LayeredFleet>,
    /// The project behind each fleet.
    pub forms: OldAndNew<&'f AnsibleForm>,
    pub hosts: OldAndNew<HostId>,
    /// The parts of the values that the user asks for.
    pub paths: DiffPaths<'f>,
}

/// How often each playbook runs each role on a host. The role `None` stands for the plays' own tasks.
type Uses<'p> = BTreeMap<(Option<&'p str>, &'p str), usize>;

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
        found.changes = self.compare_groups();
        if !found.changes.is_empty() {
            found.keys.push(Key::new("group_names"));
        }
        let of_roles = self.compare_roles(values);
        let has_other_roles = !of_roles.is_empty();
        found.changes.extend(of_roles);

        let project = &self.forms.new.project;
        let changes = self.forms.old.project.changed_keys(old, (project, new));
        found.keys.extend(changes.iter().map(|change| change.key));
        for change in &changes {
            // Skip a variable that comes or goes with a role, because the change of that role says enough.
            if has_other_roles && comes_with_role(change, values) {
                continue;
            }
            found.changes.extend(self.changes_of(change, &found.keys));
        }
        found
    }

    /// Adds a doubt for each unknown value that is written alike for two different hosts, because their facts may differ.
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
        let OldAndNew { old, new } = OldAndNew::from_fn(|side| {
            self.fleets[side].failure(self.hosts[side]).map_or(State::Missing, State::Failed)
        });
        if self.host_on(DiffSide::New).is_none() {
            edit_without_values(WHOLE_HOST, Kind::Removed)
        } else if self.host_on(DiffSide::Old).is_none() && new.error().is_none() {
            edit_without_values(WHOLE_HOST, Kind::Added)
        } else {
            Edit::of_failure(WHOLE_HOST, old, new)
        }
    }

    /// Returns the host as the inventory of one side has it.
    fn host_on(&self, side: DiffSide) -> Option<&Host> {
        let form = self.forms[side];
        Some(&form.project.hosts()[form.positions[self.hosts[side] as usize]?])
    }

    /// Lists the groups that the host joins or leaves.
    fn compare_groups(&self) -> Vec<Change> {
        let groups_on =
            |side| self.host_on(side).map_or_default(|host| BTreeSet::from_iter(&host.groups));
        let OldAndNew { old, new } = OldAndNew::from_fn(groups_on);
        let mut changes = Vec::new();
        for group in old.symmetric_difference(&new) {
            let kind = if new.contains(group) { Kind::Added } else { Kind::Removed };
            changes.push(named_change(&format!("group {group}"), kind));
        }
        changes
    }

    /// Lists the roles that a playbook runs more or less often. A role is new or gone only if one side never runs it.
    fn compare_roles(&self, values: OldAndNew<&Values>) -> Vec<Change> {
        let mut changes = Vec::new();
        let old = uses_of(&self.forms.old.project, values.old);
        let new = uses_of(&self.forms.new.project, values.new);
        let has_role = |uses: &Uses<'_>, role| uses.keys().any(|(other, _)| *other == role);
        for entry @ (role, playbook) in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
            let kind = match (old.get(entry), new.get(entry)) {
                (Some(before), Some(after)) if before == after => continue,
                (None, _) if role.is_none() || !has_role(&old, *role) => Kind::Added,
                (_, None) if role.is_none() || !has_role(&new, *role) => Kind::Removed,
                _ => Kind::Changed,
            };
            let name = role.map_or_else(|| "tasks".to_owned(), |role| format!("role {role}"));
            let scopes = BTreeSet::from([format!("in {playbook}")]);
            changes.push(Change { scopes, ..named_change(&name, kind) });
        }
        changes
    }

    /// Shows how one variable differs, or returns a doubt if both sides look alike. `keys` are all variables that differ.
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
        let mut changes = Change::located(edits, self.fleets.map(|fleet| &*fleet.sources));
        let project = &self.forms.new.project;
        for own in &mut changes {
            own.scopes.extend(change.scopes.iter().map(|scope| project.describe(*scope, false)));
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
    let is_plain = |part: &Value| part.marks() == Marks::NONE;
    answer.flaws.iter().find(|flaw| flaw.path.get(&answer.value).is_none_or(is_plain))
}

fn uses_of<'p>(project: &'p Project, values: &Values) -> Uses<'p> {
    let mut uses = Uses::new();
    for scope in values.scopes() {
        *uses.entry((project.role_of(scope), project.playbook_of(scope))).or_default() += 1;
    }
    uses
}

/// Whether a variable comes or goes with a role that the other side lacks, at least in some plays.
fn comes_with_role(change: &KeyChange, values: OldAndNew<&Values>) -> bool {
    let (answer, own, other) = match (&change.old, &change.new) {
        (None, Some(answer)) => (answer, values.new, values.old),
        (Some(answer), None) => (answer, values.old, values.new),
        _ => return false,
    };
    let defines_it = |level: &&strata_ansible::Level| {
        let entry = level.layer.values.entry(change.key);
        entry.is_some_and(|entry| entry.key_origin == answer.definition)
    };
    let Some(level) = own.levels.iter().find(defines_it) else { return false };
    let is_error = answer.flaws.iter().any(|flaw| flaw.is_error);
    let is_new_file = other.levels.iter().all(|known| known.layer.file != level.layer.file);
    level.is_of_role() && !is_error && (is_new_file || !change.scopes.is_empty())
}

/// Returns an edit for each value of Vault whose encrypted text differs. Comparing the values does not show that.
fn edits_of_secrets(name: &str, old: &Answer, new: &Answer) -> Vec<Edit> {
    let mut edits = Vec::new();
    for OldAndNew { old: before, new: flaw } in new.secrets_changed_since(old) {
        let secret = |origin| State::Value(Value::NULL.marked(Marks::SENSITIVE).at(origin));
        let path =
            if flaw.path.is_empty() { name.to_owned() } else { format!("{name}.{}", flaw.path) };
        let edit = Edit::whole(name, Kind::Changed, secret(before.origin), secret(flaw.origin));
        edits.push(Edit { path, ..edit });
    }
    edits
}

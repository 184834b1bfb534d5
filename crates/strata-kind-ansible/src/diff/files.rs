//! Accounts for the changed files of an Ansible project, and adds each to the hosts that it reaches.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_ansible::{FileReach, FileRole, ScopeId, SharedChanges};
use strata_diagnostics::Diagnostic;
use strata_files::path::{PathExt as _, from_directory};
use strata_files::{Changes, DiffSide, OldAndNew};
use strata_site::diff::change::host_fails;
use strata_site::diff::ledger::from_root;
use strata_site::diff::uncommented::uncommented_lines;
use strata_site::diff::{
    Change, Evidence, FileClass, Gap, Kind, Ledger, Remainder, RemainderKind, is_document,
};
use strata_site::model::state::is_among;
use strata_site::model::{HostId, parallel};
use strata_value::Value;

use super::{HostChanges, Side, named_change};

/// No file of settings is larger.
const MAX_BYTES: u64 = 1 << 20;

pub(super) struct Account<'a, 'f> {
    pub sides: &'a OldAndNew<Side<'f>>,
    pub of_hosts: &'a mut [HostChanges],
    /// Whether to list the changed files of each host. If not, as with `--key` or `--role`, they are gaps.
    pub shows_files: bool,
    /// The new errors in playbooks, roles and templates.
    pub errors: Vec<Remainder>,
    /// The changed files that a task may render or copy, with the paths that lead to them.
    pub sources: BTreeSet<String>,
}

/// What one changed file does.
struct ChangedFile {
    role: FileRole,
    /// Whether only its form differs, such as its comments.
    is_harmless: bool,
    /// The hosts that it reaches, on the side that tells.
    reaches: Vec<(DiffSide, FileReach)>,
}

impl Account<'_, '_> {
    pub(super) fn add_changed_files(&mut self, ledger: &mut Ledger<'_>) {
        let Some(changes) = ledger.changes() else { return };
        let paths = ledger.open_paths();
        let sides = self.sides;
        for (path, file) in
            paths.iter().zip(parallel::map_deep(&paths, |path| examine(sides, path, changes)))
        {
            let name = self.name_of(path);
            if file.is_harmless {
                ledger.close_harmless(path);
                continue;
            }
            self.add_errors(path, &name);
            if sides.new.reach.data_in(path).is_none() {
                self.sources.extend(names_of(path, changes));
            }
            let kind =
                match (sides.old.fleet.files.exists(path), sides.new.fleet.files.exists(path)) {
                    (false, true) => Kind::Added,
                    (true, false) => Kind::Removed,
                    _ => Kind::Changed,
                };
            let mut is_used = false;
            for (side, reach) in &file.reaches {
                is_used |= !reach.hosts.is_empty() || !reach.unplaced.is_empty();
                self.add_reach(*side, reach, &named_change(&name, kind), path, ledger);
            }
            match file.role {
                _ if changes.absent.iter().any(|absent| absent == path)
                    && sides.new.reach.is_at_home(path) =>
                {
                    ledger.leave_open(path, Gap::Submodule);
                }
                FileRole::Compared => ledger.close(path, Evidence::Compared),
                FileRole::Requirements => ledger.leave_open(path, Gap::Requirements),
                FileRole::Settings => ledger.leave_open(path, Gap::OtherFile),
                _ if is_used => ledger.close(path, Evidence::Compared),
                _ if FileClass::of(&from_root(path, changes).slashed())
                    == FileClass::Incidental =>
                {
                    ledger.close(path, Evidence::NoInput);
                }
                FileRole::Unfollowed => ledger.leave_open(path, Gap::OtherFile),
                FileRole::Optional => ledger.close(path, Evidence::Unread),
                FileRole::Other => ledger.close(path, Evidence::NoInput),
            }
        }
    }

    /// Adds a doubt for each template or file of tasks that reads what differs for other hosts of an inventory.
    pub(super) fn add_readers(
        &mut self,
        inventory: &str,
        shared: &SharedChanges,
        ledger: &mut Ledger<'_>,
    ) {
        let Some(changes) = ledger.changes().filter(|_| self.shows_files) else { return };
        let reach = &self.sides.new.reach;
        let mut readers = reach.readers_of(shared);
        // A changed playbook reaches only the hosts of its changed plays.
        readers
            .retain(|(path, _)| !changes.changed.contains(path) || reach.runs_of(path).is_some());
        let hosts_of = |(path, input): &(String, String)| reach.of_reader(path, input, shared);
        let all_hosts = self.sides.new.form.project.hosts();
        for ((path, input), mut hosts) in readers.iter().zip(parallel::map_deep(&readers, hosts_of))
        {
            hosts.hosts.retain(|position, _| all_hosts[*position].inventory == inventory);
            let name = self.name_of(path);
            let mut change = named_change(&name, Kind::Changed);
            change.edit.doubt = Some(format!("it reads `{input}`"));
            self.add_reach(DiffSide::New, &hosts, &change, &name, ledger);
        }
    }

    fn add_reach(
        &mut self,
        side: DiffSide,
        reach: &FileReach,
        change: &Change,
        path: &str,
        ledger: &mut Ledger<'_>,
    ) {
        if !reach.unplaced.is_empty() {
            ledger.leave_open(path, Gap::UnplacedPlay);
        }
        let Side { form, hosts, .. } = &self.sides[side];
        for (position, scopes) in &reach.hosts {
            let Some(&host) = hosts.get(position).filter(|host| self.is_on_both_sides(**host))
            else {
                continue;
            };
            if !self.shows_files {
                return ledger.leave_open(path, Gap::OtherFile);
            }
            let mut change = change.clone();
            change.scopes.extend(scopes.iter().map(|scope| form.project.describe(*scope, false)));
            // A playbook need not name itself.
            change.scopes.retain(|scope| *scope != change.edit.key);
            if let Some(reason) = reach.doubts.get(position) {
                change.edit.doubt.get_or_insert_with(|| (*reason).to_owned());
            }
            let of_host = &mut self.of_hosts[host as usize];
            of_host.changes.push(change);
            if side == DiffSide::New && !scopes.is_empty() {
                of_host.scopes.extend(scopes);
            } else {
                of_host.is_of_all_scopes = true;
            }
        }
    }

    /// Writes the path of a file from the working directory, as locations have it.
    fn name_of(&self, path: &str) -> String {
        from_directory(&self.sides.new.fleet.files.identity("."), path)
    }

    fn is_on_both_sides(&self, host: HostId) -> bool {
        self.sides.old.form.values_of(host).is_some()
            && self.sides.new.form.values_of(host).is_some()
    }

    fn add_errors(&mut self, path: &str, name: &str) {
        let mut errors = Vec::from_iter(self.sides.new.reach.errors_in(path));
        if errors.is_empty() {
            return;
        }
        let before = self.sides.old.reach.errors_in(path);
        errors.retain(|error| !is_among(error, &before));
        for error in errors {
            self.add_error(name, error);
        }
    }

    /// `root` is the top of the repository.
    pub(super) fn add_broken_references(&mut self, root: &str) {
        let OldAndNew { old, new } = self.sides;
        for broken in new.reach.references_broken_since(&old.reach) {
            if !new.has_ignored(root, &broken.places) {
                self.add_error(
                    &self.name_of(&new.fleet.files.identity(&broken.file)),
                    broken.error,
                );
            }
        }
    }

    fn add_error(&mut self, name: &str, error: Diagnostic) {
        let change = host_fails(error, &self.sides.new.fleet.sources);
        // An error in a value that wins is among the changes of its hosts.
        let is_shown = |other: &Change| {
            other
                .edit
                .new
                .error()
                .zip(change.edit.new.error())
                .is_some_and(|(a, b)| a.location == b.location)
        };
        if self.of_hosts.iter().flat_map(|of_host| &of_host.changes).any(is_shown) {
            return;
        }
        match self.errors.iter_mut().find(|known| known.subject == name) {
            Some(known) => known.changes.push(change),
            None => self.errors.push(Remainder {
                kind: RemainderKind::Error,
                subject: name.to_owned(),
                readers: Vec::new(),
                changes: vec![change],
            }),
        }
    }
}

fn examine(sides: &OldAndNew<Side<'_>>, path: &str, changes: &Changes) -> ChangedFile {
    let mut file = ChangedFile { role: FileRole::Other, is_harmless: false, reaches: Vec::new() };
    let is_compared = sides.new.reach.role_of(path) == FileRole::Compared;
    let names =
        if is_compared { BTreeSet::from([path.to_owned()]) } else { names_of(path, changes) };
    for name in &names {
        file.role = file.role.max(sides.old.reach.role_of(name)).max(sides.new.reach.role_of(name));
    }
    let data = sides.old.reach.data_in(path);
    file.is_harmless = data.is_some() && data == sides.new.reach.data_in(path)
        || file.role == FileRole::Settings && has_same_lines(sides, path);
    let side = if sides.new.fleet.files.exists(path) { DiffSide::New } else { DiffSide::Old };
    let is_only_prose = is_document(Path::new(path))
        && !path.contains("/files/")
        && !path.contains("/templates/")
        && !sides[side].reach.is_named_by_task(path);
    if file.is_harmless || is_only_prose {
        return file;
    }
    for name in &names {
        file.reaches.push((side, sides[side].reach.of_file(name)));
        // A file that is no longer encrypted may have had any variable.
        if side == DiffSide::New
            && sides.old.reach.is_encrypted(name)
            && !sides.new.reach.is_encrypted(name)
        {
            file.reaches.push((DiffSide::Old, sides.old.reach.of_file(name)));
        }
    }
    file.reaches.extend(reach_of_playbook(sides, path));
    file
}

/// Lists a path, and the paths that lead to it through a symbolic link.
fn names_of(path: &str, changes: &Changes) -> BTreeSet<String> {
    let mut names = BTreeSet::from([path.to_owned()]);
    for (link, target) in &changes.links {
        if let Some(rest) = path
            .strip_prefix(target.as_str())
            .filter(|rest| rest.is_empty() || rest.starts_with('/'))
        {
            names.insert(format!("{link}{rest}"));
        }
    }
    names
}

fn has_same_lines(sides: &OldAndNew<Side<'_>>, path: &str) -> bool {
    let text_on = |side: &Side<'_>| {
        String::from_utf8(side.fleet.files.read(path, MAX_BYTES).ok()??.into_vec()).ok()
    };
    let (Some(old), Some(new)) = (text_on(&sides.old), text_on(&sides.new)) else { return false };
    uncommented_lines(&old).eq(uncommented_lines(&new))
}

/// Finds the hosts for which a playbook runs something else now.
fn reach_of_playbook(sides: &OldAndNew<Side<'_>>, path: &str) -> Option<(DiffSide, FileReach)> {
    let runs = OldAndNew { old: sides.old.reach.runs_of(path), new: sides.new.reach.runs_of(path) };
    let side = if runs.new.is_some() { DiffSide::New } else { DiffSide::Old };
    let other_side = if side == DiffSide::New { DiffSide::Old } else { DiffSide::New };
    let none = BTreeMap::new();
    let (own, others) = (runs[side].as_ref()?, runs[other_side].as_ref().unwrap_or(&none));
    let steps = |run: Option<&Vec<(ScopeId, Value)>>| {
        run.into_iter().flatten().map(|(_, step)| step.clone()).collect::<Vec<_>>()
    };

    let mut reach = FileReach::default();
    for (position, host) in &sides[side].hosts {
        let other_position = sides[other_side].form.positions[*host as usize];
        let before = steps(other_position.and_then(|position| others.get(&Some(position))));
        let run = own.get(&Some(*position));
        if steps(run) != before {
            let differing = run.into_iter().flatten().filter(|(_, step)| !before.contains(step));
            reach.hosts.insert(*position, differing.map(|(scope, _)| *scope).collect());
        }
    }
    if steps(own.get(&None)) != steps(others.get(&None)) {
        let run = own.get(&None).or(others.get(&None));
        reach.unplaced.extend(run.into_iter().flatten().map(|(scope, _)| *scope));
    }
    Some((side, reach))
}

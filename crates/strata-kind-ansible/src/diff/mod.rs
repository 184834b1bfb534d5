//! Compares two revisions of an Ansible project.
//!
//! `revisions` reads both sides and pairs their hosts. A host changes if one of its values does, if it joins or leaves a group or a role, or if a changed file reaches it.
//! `hosts` finds the first two, and `files` the third. Both evaluate all hosts, because one may read another's values.
//! `rendered` then shows what those changes do to the files of each host, and `tasks` what its other tasks get.

mod files;
mod hosts;
mod rendered;
mod revisions;
mod runs;
mod tasks;

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_ansible::{Reach, ScopeId, SharedChanges, Values};
use strata_files::gitignore::is_ignored_and_absent;
use strata_files::{OldAndNew, path};
use strata_repository::DiffRequest;
use strata_site::diff::hiding::moved_in_layers;
use strata_site::diff::tally::{ChangeOfHosts, Tally};
use strata_site::diff::{
    Change, Diff, DiffPaths, Edit, GroupCollector, Kind, Ledger, WHOLE_HOST, fold,
    groups_of_resources,
};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::files::add_untracked;
use strata_site::layers::diff::{WantedKeys, diff_data_files};
use strata_site::model::{HostId, State, parallel};
use strata_value::Key;

use crate::fleet::AnsibleForm;
use crate::{ABOUT, hosts_of, position_of};
use hosts::HostComparison;
use rendered::RunComparison;
use runs::PlaybookRun;

/// What has changed for one host.
#[derive(Default)]
struct HostChanges {
    changes: Vec<Change>,
    /// The variables that differ, or may.
    keys: Vec<Key>,
    /// The scopes of the new side that a changed file reaches, or that the host joins.
    scopes: BTreeSet<ScopeId>,
    /// Whether any of its scopes may do something else now.
    is_of_all_scopes: bool,
}

/// One revision.
struct Side<'f> {
    fleet: &'f LayeredFleet,
    form: &'f AnsibleForm,
    reach: Reach<'f>,
    /// For each position in the project, its host in the diff.
    hosts: HashMap<usize, HostId>,
}

/// Compares two fleets with the same hosts, and accounts for the changed files.
///
/// If the request wants plans, it also returns the runs that show the changes on the hosts.
fn diff(
    fleets: OldAndNew<&LayeredFleet>,
    mut ledger: Ledger<'_>,
    request: &DiffRequest<'_>,
) -> (Diff, Vec<PlaybookRun>) {
    let is_wanted = request.wanted_keys();
    let (Some(old), Some(new)) = (Side::of(fleets.old), Side::of(fleets.new)) else {
        // An inventory is broken, so all hosts fail on that side.
        return (diff_data_files(fleets, ledger, is_wanted), Vec::new());
    };
    let sides = OldAndNew { old, new };
    let paths = ledger.value_paths;
    let shared = shared_changes(&sides);
    let mut of_hosts = parallel::map_deep(&fleets.old.all_hosts(), |host| {
        let forms = OldAndNew { old: sides.old.form, new: sides.new.form };
        let inventory = sides.new.inventory_of(*host);
        HostComparison { fleets, forms, hosts: OldAndNew { old: *host, new: *host }, paths }
            .compare(
                inventory.and_then(|name| shared.get(name)).unwrap_or(&SharedChanges::default()),
            )
    });
    keep_wanted(&mut of_hosts, is_wanted);

    let shows_files = is_wanted.is_none() && !sides.new.form.selection.is_given();
    let mut account = files::Account {
        sides: &sides,
        of_hosts: &mut of_hosts,
        shows_files,
        errors: Vec::new(),
        sources: BTreeSet::new(),
    };
    account.add_changed_files(&mut ledger);
    let root = ledger.changes().map_or("", |changes| &changes.root);
    account.add_broken_references(root);
    for (inventory, shared) in &shared {
        account.add_readers(inventory, shared, &mut ledger);
    }
    let files::Account { errors: remainders, sources, .. } = account;
    let comparison =
        RunComparison { sides: &sides, files: &sources, root, audience: request.audience };
    let resources = shows_files.then(|| {
        let none = SharedChanges::default();
        let changes = parallel::map_deep(&fleets.new.all_hosts(), |&host| {
            let shared = sides.new.inventory_of(host).and_then(|name| shared.get(name));
            comparison.changes_of(host, &of_hosts[host as usize], shared.unwrap_or(&none))
        });
        let tally = fold::fold(tally_of(changes), 2, |host| name_variables(&sides.new, host));
        groups_of_resources(
            tally,
            Some(&fleets.new.hosts.iter().map(strata_site::host_name).collect::<Vec<_>>()),
        )
    });
    if let Some(changes) = ledger.changes() {
        add_untracked(fleets.new, changes, &mut ledger);
    }
    let runs = if request.wants_plans { runs::runs_for(&sides.new, &of_hosts) } else { Vec::new() };

    let groups = GroupCollector::default();
    let tally = tally_of(of_hosts.into_iter().map(|of_host| of_host.changes).collect());
    groups.add(fold::fold(tally, 2, |host| name_variables(&sides.new, host)));
    let mut found = groups.finish();
    found.remainders = remainders;
    found.resources = resources;
    found.written_secrets = moved_in_layers(fleets);
    for host in ledger.host_ids() {
        ledger.close_host(host);
    }
    (Diff { about: ABOUT, ..ledger.settle(found) }, runs)
}

/// Compares two hosts.
pub(crate) fn diff_hosts(
    fleet: &LayeredFleet,
    form: &AnsibleForm,
    hosts: OldAndNew<HostId>,
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Diff {
    let fleets = OldAndNew { old: fleet, new: fleet };
    let comparison =
        HostComparison { fleets, forms: OldAndNew { old: form, new: form }, hosts, paths };
    let mut found = comparison.compare(&SharedChanges::default());
    comparison.add_unknown_values(&mut found);
    let mut of_hosts = vec![found];
    keep_wanted(&mut of_hosts, is_wanted);
    let changes = tally_of(vec![of_hosts.remove(0).changes])
        .into_sorted()
        .into_iter()
        .map(|tallied| tallied.change);
    Diff { about: ABOUT, ..Diff::of_changes(changes.collect()) }
}

impl<'f> Side<'f> {
    /// Returns `None` if the project is broken.
    fn of(fleet: &'f LayeredFleet) -> Option<Self> {
        let form: &AnsibleForm = fleet.form()?;
        let positions: Vec<_> = (0..form.project.hosts().len()).collect();
        let values =
            parallel::map_deep(&positions, |position| form.values_at(*position).as_ref().ok());
        let mut hosts = HashMap::new();
        for (host, position) in (0..).zip(&form.positions) {
            hosts.extend(position.map(|position| (position, host)));
        }
        Some(Self {
            fleet,
            form,
            reach: Reach::new(&form.project, values.into_iter().flatten().collect()),
            hosts,
        })
    }

    fn inventory_of(&self, host: HostId) -> Option<&'f str> {
        Some(&self.form.project.hosts()[self.form.positions[host as usize]?].inventory)
    }

    /// Whether the machine of a run may have a file at one of some places, since git ignores it or has it elsewhere.
    fn has_ignored(&self, root: &str, places: &[String]) -> bool {
        let files = &*self.fleet.files;
        let modules = files.read(&path::join(root, ".gitmodules"), 1 << 20).ok().flatten();
        let modules = String::from_utf8_lossy(modules.as_deref().unwrap_or_default());
        let modules = modules.lines().filter_map(|line| line.trim().strip_prefix("path = "));
        let modules: Vec<_> = modules.map(|module| path::join(root, module)).collect();
        places.iter().map(|place| path::join(&files.identity("."), place)).any(|place| {
            is_ignored_and_absent(files, root, &place)
                || modules.iter().any(|it| path::below(it, &place).is_some())
        })
    }

    fn values_at(&self, position: usize) -> Option<&'f Values> {
        self.form.values_at(position).as_ref().ok()
    }
}

/// Finds what differs, or may, for any host of each inventory, also for one that the diff leaves out.
fn shared_changes<'f>(sides: &OldAndNew<Side<'f>>) -> BTreeMap<&'f str, SharedChanges> {
    let (old, new) = (&sides.old.form.project, &sides.new.form.project);
    let of_hosts = parallel::map(&hosts_of(new), |host| {
        let before = sides.old.values_at(position_of(old, host)?)?;
        let after = sides.new.values_at(position_of(new, host)?)?;
        let mut keys = BTreeSet::new();
        for change in old.changed_keys(before, (new, after)) {
            keys.insert(change.key.to_string());
        }
        if !keys.is_empty() {
            for (key, ..) in new.keys_in_doubt(after, keys.clone(), &SharedChanges::default()) {
                keys.insert(key.to_string());
            }
        }
        Some(keys)
    });
    let mut keys_by_inventory: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (host, keys) in new.hosts().iter().zip(of_hosts) {
        let of_inventory = keys_by_inventory.entry(host.inventory.as_str()).or_default();
        of_inventory.extend(keys.into_iter().flatten());
    }
    let mut by_inventory = BTreeMap::new();
    for (inventory, keys) in keys_by_inventory {
        by_inventory.insert(inventory, old.shared_changes(new, inventory, keys));
    }
    by_inventory
}

/// Keeps the changes of some variables, and those of whole hosts.
fn keep_wanted(of_hosts: &mut [HostChanges], is_wanted: WantedKeys<'_>) {
    let Some(is_wanted) = is_wanted else { return };
    for of_host in of_hosts {
        of_host.changes.retain(|Change { edit, .. }| {
            edit.key == WHOLE_HOST || !edit.is_of_file && is_wanted(&edit.key)
        });
    }
}

/// Returns the names of a host, so that edits which differ only by those become one.
fn name_variables(side: &Side<'_>, host: HostId) -> Vec<fold::Variable<'static>> {
    let Some(position) = side.form.positions[host as usize] else { return Vec::new() };
    let name = &side.form.project.hosts()[position].limit;
    let short_name = name.split('.').next().unwrap_or(name);
    vec![("inventory_hostname", name.clone()), ("inventory_hostname_short", short_name.to_owned())]
}

fn tally_of(of_hosts: Vec<Vec<Change>>) -> Tally {
    let mut tally = Tally::default();
    for (host, of_host) in (0..).zip(of_hosts) {
        for (position, change) in of_host.into_iter().enumerate() {
            tally.merge(ChangeOfHosts::new(vec![host], change, position));
        }
    }
    tally
}

/// Returns the change of something that has no value, such as a file or a role.
fn named_change(name: &str, kind: Kind) -> Change {
    Change::new(Edit {
        is_of_file: true,
        ..Edit::whole(name, kind, State::Missing, State::Missing)
    })
}

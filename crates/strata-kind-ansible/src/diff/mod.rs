//! Compares two revisions of an Ansible project.
//!
//! `revisions` reads both sides and pairs their hosts. `hosts` compares their values, groups and roles, and `reach` what
//! their tasks read and do. `rendered` and `tasks` show the differences, and `files` accounts for each changed file.

mod files;
mod gaps;
mod hosts;
mod reach;
mod rendered;
mod revisions;
mod runs;
mod tasks;

use std::collections::BTreeSet;

use hashbrown::HashMap;
use strata_ansible::{ChangedFiles, Comparison, RunChanges, ScopeId, Values};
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

use crate::ABOUT;
use crate::fleet::AnsibleForm;
use hosts::HostComparison;
use rendered::RunComparison;
use runs::PlaybookRun;

/// What has changed for one host.
#[derive(Default)]
struct HostChanges {
    changes: Vec<Change>,
    /// The variables that differ, or may.
    keys: Vec<Key>,
    /// The scopes of the new side whose tasks differ, or may.
    scopes: BTreeSet<ScopeId>,
    /// Whether any of its scopes may do something else now.
    is_of_all_scopes: bool,
}

/// One revision.
struct Side<'f> {
    fleet: &'f LayeredFleet,
    form: &'f AnsibleForm,
    /// For each position in the project, its host in the diff.
    hosts: HashMap<usize, HostId>,
}

/// Compares two fleets with the same hosts, and accounts for the changed files.
///
/// If the request wants plans, it also returns the runs that show the changes on the hosts.
fn diff(
    fleets: OldAndNew<&LayeredFleet>,
    files: &ChangedFiles,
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
    let all_hosts = fleets.new.all_hosts();
    let mut of_hosts = parallel::map_deep(&all_hosts, |host| {
        let forms = OldAndNew { old: sides.old.form, new: sides.new.form };
        HostComparison { fleets, forms, hosts: OldAndNew::same(*host), paths }.compare()
    });
    keep_wanted(&mut of_hosts, is_wanted);

    let comparison = Comparison::new(sides.as_ref().map(|side| &side.form.project));
    let of_tasks = reach::compare_tasks(&sides, &comparison, &of_hosts);
    let none = RunChanges::default();
    let tasks_of =
        |host: HostId| sides.new.form.positions[host as usize].map_or(&none, |at| &of_tasks[at]);
    let (unplaced, read_by_unplaced) = comparison.of_unplaced_plays();
    let shows_files = is_wanted.is_none() && !sides.new.form.selection.is_given();

    // The account takes only the paths that are still open.
    let mut remainders = Vec::new();
    if let Some(changes) = ledger.changes() {
        let mut account = files::Account {
            sides: &sides,
            comparison: &comparison,
            of_hosts: &of_hosts,
            changes,
            errors: Vec::new(),
        };
        account.close_files(files, &mut ledger);
        remainders = account.errors;
        add_untracked(fleets.new, changes, &mut ledger);
    }
    for cause in unplaced.causes.keys() {
        ledger.leave_open(cause.identity.as_ref().unwrap_or(&cause.name), gaps::UNPLACED_PLAY);
    }
    let reach = reach::Reach { sides: &sides, files, read_by_unplaced, shows_files };
    for (host, found) in (0..).zip(&mut of_hosts) {
        reach.add(host, tasks_of(host), found, &mut ledger);
    }
    let resources = shows_files.then(|| {
        let root = ledger.changes().map_or("", |changes| &changes.root);
        let shown = RunComparison::new(&sides, root);
        let changes = parallel::map_deep(&all_hosts, |&host| {
            shown.changes_of(tasks_of(host), &of_hosts[host as usize])
        });
        let tally = fold::fold(tally_of(changes), 2, |host| name_variables(&sides.new, host));
        groups_of_resources(
            tally,
            Some(&fleets.new.hosts.iter().map(strata_site::host_name).collect::<Vec<_>>()),
        )
    });
    let runs = if request.wants_plans { runs::runs_for(&sides.new, &of_hosts) } else { Vec::new() };

    let groups = GroupCollector::default();
    let tally = tally_of(of_hosts.into_iter().map(|of_host| of_host.changes).collect());
    groups.add(fold::fold(tally, 2, |host| name_variables(&sides.new, host)));
    let mut found = groups.finish();
    found.remainders = remainders;
    found.resources = resources;
    found.written_secrets = moved_in_layers(fleets);
    (Diff { about: ABOUT, ..ledger.settle(found) }, runs)
}

/// Compares the two hosts of a fleet.
pub(crate) fn diff_pair(
    fleet: &LayeredFleet,
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Diff {
    let form = fleet.form().expect("a broken project has no hosts to compare");
    let hosts = OldAndNew { old: 0, new: 1 };
    let fleets = OldAndNew { old: fleet, new: fleet };
    let comparison =
        HostComparison { fleets, forms: OldAndNew { old: form, new: form }, hosts, paths };
    let mut found = comparison.compare();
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
        parallel::map_deep(&positions, |position| form.values_at(*position).is_ok());
        let mut hosts = HashMap::new();
        for (host, position) in (0..).zip(&form.positions) {
            hosts.extend(position.map(|position| (position, host)));
        }
        Some(Self { fleet, form, hosts })
    }

    /// Writes the identity of a file as locations have it.
    fn path_of(&self, identity: &str) -> String {
        path::from_directory(&self.fleet.files.identity("."), identity)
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

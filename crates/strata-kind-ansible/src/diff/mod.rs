//! Compares two revisions of an Ansible project.
//!
//! 1. `revisions` reads both sides, pairs their hosts, and calls [`diff`] for the other steps.
//! 2. `hosts` compares the values, the groups and the roles of each host.
//! 3. `reach` finds the tasks that differ for each host, and `files` accounts for each changed file.
//! 4. `rendered` and `tasks` show how these tasks differ, and `runs` writes the commands for `--to-plan`.
//!
//! A host has two numbers. Its *position* is its index in the project of one revision. Its [`HostId`] is its index among
//! the selected hosts, and is the same on both sides. A *scope* is one play, or one use of a role in a play.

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
use strata_site::diff::change::edit_without_values;
use strata_site::diff::hiding::moved_in_layers;
use strata_site::diff::tally::Tally;
use strata_site::diff::{
    Change, Diff, DiffPaths, Edit, GroupCollector, Kind, Ledger, WHOLE_HOST, fold,
    groups_of_resources,
};
use strata_site::layers::LayeredFleet;
use strata_site::layers::diff::files::add_untracked;
use strata_site::layers::diff::{WantedKeys, diff_data_files};
use strata_site::model::{HostId, host_name, parallel};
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
    /// Whether the change may affect all scopes of the host, and not only `scopes`.
    is_of_all_scopes: bool,
}

/// One revision.
struct Side<'f> {
    fleet: &'f LayeredFleet,
    form: &'f AnsibleForm,
    /// The id of the selected host at each position.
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
    let forms = sides.as_ref().map(|side| side.form);
    let mut of_hosts = parallel::map_deep(&all_hosts, |host| {
        HostComparison { fleets, forms, hosts: OldAndNew::same(*host), paths }.compare()
    });
    for of_host in &mut of_hosts {
        keep_wanted(&mut of_host.changes, is_wanted);
    }

    let comparison = Comparison::new(forms.map(|form| &form.project));
    let of_tasks = reach::compare_tasks(&sides, &comparison, &of_hosts);
    let none = RunChanges::default();
    let tasks_of =
        |host: HostId| forms.new.positions[host as usize].map_or(&none, |at| &of_tasks[at]);
    // A play is unplaced if only a run can tell its hosts, as for a group that `add_host` makes.
    let (unplaced, read_by_unplaced) = comparison.of_unplaced_plays();
    let shows_files = is_wanted.is_none() && !forms.new.selection.is_given();

    let mut remainders = Vec::new();
    if let Some(changes) = ledger.changes() {
        let account = files::FileAccount { sides: &sides, comparison: &comparison, files, changes };
        let edited = account.close_files(&mut ledger);
        remainders = account.new_errors(&edited, &of_hosts);
        add_untracked(fleets.new, changes, &mut ledger);
    }
    for cause in unplaced.causes.keys() {
        ledger.leave_open(cause.identity.as_ref().unwrap_or(&cause.name), gaps::UNPLACED_PLAY);
    }
    let reach = reach::Reach { sides: &sides, files, read_by_unplaced, shows_files };
    for (host, found) in (0..).zip(&mut of_hosts) {
        reach.add(host, tasks_of(host), found, &mut ledger);
    }
    let mut resources = None;
    if shows_files {
        let root = ledger.changes().map_or("", |changes| &changes.root);
        let shown = RunComparison::new(&sides, root);
        let changes = parallel::map_deep(&all_hosts, |&host| {
            shown.changes_of(tasks_of(host), &of_hosts[host as usize])
        });
        let names: Vec<_> = fleets.new.hosts.iter().map(host_name).collect();
        resources = Some(groups_of_resources(folded(changes, &sides.new), Some(&names)));
    }
    let runs = if request.wants_plans { runs::runs_for(&sides.new, &of_hosts) } else { Vec::new() };

    let groups = GroupCollector::default();
    groups.add(folded(of_hosts.into_iter().map(|of_host| of_host.changes), &sides.new));
    let mut found = groups.finish();
    found.remainders = remainders;
    found.resources = resources;
    found.written_secrets = moved_in_layers(fleets);
    (Diff { about: ABOUT, ..ledger.settle(found) }, runs)
}

/// Compares the values, the groups and the roles of two hosts. They are the only hosts of the fleet.
pub(crate) fn diff_pair(
    fleet: &LayeredFleet,
    is_wanted: WantedKeys<'_>,
    paths: DiffPaths<'_>,
) -> Diff {
    let form = fleet.form().expect("a broken project has no hosts to compare");
    let hosts = OldAndNew { old: 0, new: 1 };
    let comparison = HostComparison {
        fleets: OldAndNew::same(fleet),
        forms: OldAndNew::same(form),
        hosts,
        paths,
    };
    let mut found = comparison.compare();
    comparison.add_unknown_values(&mut found);
    keep_wanted(&mut found.changes, is_wanted);
    let tally = Tally::of_hosts([found.changes]);
    let changes = tally.into_sorted().into_iter().map(|tallied| tallied.change);
    Diff { about: ABOUT, ..Diff::of_changes(changes.collect()) }
}

impl<'f> Side<'f> {
    /// Evaluates all hosts on all cores, also the ones that are not selected. Returns `None` if the project is broken.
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

    /// Whether a file that seems to be missing may exist where Ansible runs: git ignores it, or it is in a submodule.
    ///
    /// `places` are the paths at which Ansible looks for the file, and `root` is the top of the repository.
    fn may_exist_elsewhere(&self, root: &str, places: &[String]) -> bool {
        let files = &*self.fleet.files;
        let config = files.read(&path::join(root, ".gitmodules"), 1 << 20).ok().flatten();
        let config = String::from_utf8_lossy(config.as_deref().unwrap_or_default());
        let submodules = config.lines().filter_map(|line| line.trim().strip_prefix("path = "));
        let submodules: Vec<_> = submodules.map(|module| path::join(root, module)).collect();
        places.iter().any(|place| {
            let place = path::join(&files.identity("."), place);
            is_ignored_and_absent(files, root, &place)
                || submodules.iter().any(|module| path::below(module, &place).is_some())
        })
    }

    fn values_at(&self, position: usize) -> Option<&'f Values> {
        self.form.values_at(position).as_ref().ok()
    }
}

/// Keeps the changes of the variables that `--key` selects, and the changes of the whole host.
fn keep_wanted(changes: &mut Vec<Change>, is_wanted: WantedKeys<'_>) {
    let Some(is_wanted) = is_wanted else { return };
    changes.retain(|Change { edit, .. }| {
        edit.key == WHOLE_HOST || (!edit.is_of_file && is_wanted(&edit.key))
    });
}

/// Like [`Tally::of_hosts`], but also joins the changes that differ only by the names of their hosts.
fn folded(of_hosts: impl IntoIterator<Item = Vec<Change>>, side: &Side<'_>) -> Tally {
    fold::fold(Tally::of_hosts(of_hosts), 2, |host| {
        let Some(position) = side.form.positions[host as usize] else { return Vec::new() };
        let name = &side.form.project.hosts()[position].limit;
        let short = name.split('.').next().unwrap_or(name);
        vec![("inventory_hostname", name.clone()), ("inventory_hostname_short", short.to_owned())]
    })
}

/// Returns the change of something that has no value, such as a file or a role.
fn named_change(name: &str, kind: Kind) -> Change {
    Change::new(Edit { is_of_file: true, ..edit_without_values(name, kind) })
}

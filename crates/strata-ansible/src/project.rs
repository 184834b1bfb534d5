//! [`Project`]: the inventories and the plays of one directory, and which hosts each play has.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, first_of};
use strata_files::{Entries, Files, path};
use strata_value::{Key, Value};

use crate::cache::Cache;
use crate::config::Config;
use crate::discover::{Candidates, Inputs, deployed_at, is_inside, name_of};
use crate::given::Given;
use crate::hidden::Hides;
use crate::inventory::{GroupId, Inventory, Section, terms_of};
use crate::layers::{Layers, Segment, owner_of};
use crate::placement::{LOCAL_NAMES, Placement};
use crate::plays::{self, Play, Plays, ScopeId, Targets};
use crate::run::{ChangedFacts, Traces};
use crate::sameness::Sameness;
use crate::search::{ChangedFiles, Searches};
use crate::shape;
use crate::store::Store;

const PLUGIN_FOLDERS: [&str; 4] =
    ["filter_plugins", "test_plugins", "lookup_plugins", "vars_plugins"];

/// Says where a project is. Its paths are those of the [`Files`].
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// Where Ansible runs, and so where `ansible.cfg` is.
    pub directory: String,
    /// The name and the sources of each inventory. Without any, they are those of `ansible.cfg` and those that look like one.
    pub inventories: Vec<(String, Vec<String>)>,
    /// Globs for the playbooks. By default, they are all files that look like one.
    pub playbooks: Option<Vec<String>>,
    /// A guess takes these files, whatever they look like.
    pub known: Inputs,
    /// The password, the facts and the variables of a run.
    pub given: Given,
    /// The top of the repository. By default, it is the directory.
    pub top: Option<String>,
    /// For a diff, the files that differ.
    pub changes: Option<Arc<ChangedFiles>>,
    /// Follows the guessed secrets into values, tasks and files.
    pub trail: Option<strata_value::SecretTrail>,
}

/// One state of a repository with Ansible's files.
pub struct Project {
    pub(crate) directory: String,
    pub(crate) config: Config,
    pub(crate) layers: Layers,
    pub(crate) fleets: Vec<Fleet>,
    pub(crate) plays: Plays,
    hosts: Vec<Host>,
    has_several_inventories: bool,
    by_name: HashMap<String, usize>,
    errors: Diagnostics,
    /// The directories of playbooks that have `group_vars` or `host_vars`.
    pub(crate) play_directories: Vec<String>,
    /// The names that a task of any play may set, or that a group has which only a task makes.
    pub(crate) set_names: HashSet<Key>,
    /// Those of the names that only tasks with the module `tempfile` set.
    pub(crate) temporary_names: HashSet<Key>,
    pub(crate) has_plugins: bool,
    pub(crate) extra_variables: Arc<Segment>,
    pub(crate) top: String,
    pub(crate) changes: Option<Arc<ChangedFiles>>,
    playbooks: Vec<String>,
    pub(crate) searches: Searches,
    pub(crate) traces: Traces,
    pub(crate) facts: ChangedFacts,
    pub(crate) sources_of_tasks: crate::readers::Sources,
    pub(crate) sameness: Arc<Sameness>,
}

/// One inventory, with the plays that its hosts have.
#[derive(Default)]
pub(crate) struct Fleet {
    pub name: String,
    pub sources: Vec<String>,
    pub inventory: Inventory,
    /// The position of its first host among those of the project.
    pub first_host: usize,
    /// The hosts from this position on stand in for groups.
    pub real_hosts: usize,
    /// Whether it gets its hosts during a run.
    pub is_dynamic: bool,
    /// For each play.
    pub placements: Vec<Placement>,
    /// The value of `groups`.
    pub groups: OnceLock<Value>,
    /// The levels of some groups, with those in one of the play directories.
    pub segments: Cache<GroupsAndDirectory, Arc<Segment>>,
}

/// With its name and its sources.
type ReadInventory = (String, Vec<String>, Result<Inventory, Diagnostics>);

type GroupsAndDirectory = (Vec<GroupId>, Option<usize>);

/// A host of an inventory, or a stand-in for the hosts of a group.
pub struct Host {
    /// With several inventories, it starts with that of its own, as in `live:web1`.
    pub name: String,
    /// The name of its inventory.
    pub inventory: String,
    /// The value of `group_names`.
    pub groups: Vec<String>,
    /// Its name for `--limit`.
    pub limit: String,
    /// Whether it stands in for the unknown hosts of a group.
    pub is_stand_in: bool,
    /// Whether it is `localhost`, which a play names although the inventory lacks it. It is in no group.
    pub is_implicit: bool,
    pub(crate) fleet: usize,
    /// Its position in that inventory.
    pub(crate) id: usize,
    pub(crate) plays: Vec<usize>,
    /// Its levels without a playbook, and then with each of the play directories.
    pub(crate) segments: Vec<OnceLock<[Arc<Segment>; 2]>>,
}

impl Fleet {
    /// Returns the position of `localhost`, if only a play names it.
    pub(crate) const fn implicit_host(&self) -> usize {
        self.inventory.hosts.len()
    }

    /// Returns the name, the groups and the variables that the inventory has for a host.
    pub(crate) fn entry_of(&self, id: usize) -> (&str, &[GroupId], &[Section]) {
        match self.inventory.hosts.get(id) {
            Some(host) => (&host.name, &host.groups, &host.variables),
            None => (LOCAL_NAMES[0], &[], &[]),
        }
    }
}

impl Layout {
    /// Leaves all but the directory to a guess.
    pub fn new(directory: &str) -> Self {
        Self { directory: path::clean(directory), ..Self::default() }
    }
}

impl Project {
    /// Reads the inventories, the playbooks and the roles. Variables are read when a host needs them.
    pub fn read(files: Arc<dyn Files>, sources: Arc<SourceMap>, layout: &Layout) -> Self {
        let mut project = Self::outline(files, sources, layout);
        let mut targets = Targets::new();
        // Each round follows one more level of computed names.
        while project.add_targets(&mut targets) {
            project.plays = project.read_plays(&targets);
            project.survey_directories();
            project.place_hosts();
            project.searches = Searches::default();
            project.traces = Traces::default();
        }
        project
    }

    /// Like [`Self::read`], without the files and the roles behind computed names. That is enough to list the hosts.
    pub fn outline(files: Arc<dyn Files>, sources: Arc<SourceMap>, layout: &Layout) -> Self {
        let store = Store::new(files, sources, layout.given.clone());
        let directory = &layout.directory;
        let mut errors = Diagnostics::new();
        let config = Config::read(&store, directory).unwrap_or_else(|broken| {
            errors = broken;
            Config::default()
        });
        let mut layers = Layers::new(store, config.merges_maps);
        layers.templates.trail.clone_from(&layout.trail);
        let candidates = Candidates::new(&layers.store, directory, &config.roles_path);
        let playbooks = match &layout.playbooks {
            Some(globs) => matches_of(globs, &layers.store, &mut errors),
            None => candidates.playbooks(&layout.known),
        };
        let inventories = inventories_of(layout, &config, &candidates, &layers.store);
        layers.store.deployed_at = deployed_at(&layers.store, directory, &playbooks)
            .map(|place| (place, directory.clone()));

        let extra_variables = layers.of_extra_variables().unwrap_or_else(|broken| {
            errors.extend(broken);
            Arc::default()
        });

        let mut project = Self {
            extra_variables,
            top: layout
                .top
                .as_ref()
                .map_or_else(|| directory.clone(), |top| layers.store.path_of_identity(top)),
            changes: layout.changes.clone(),
            playbooks,
            searches: Searches::default(),
            traces: Traces::default(),
            facts: ChangedFacts::default(),
            sources_of_tasks: crate::readers::Sources::default(),
            sameness: Arc::default(),
            directory: directory.clone(),
            config,
            layers,
            fleets: Vec::new(),
            plays: Plays::default(),
            hosts: Vec::new(),
            has_several_inventories: false,
            by_name: HashMap::new(),
            errors,
            play_directories: Vec::new(),
            set_names: HashSet::new(),
            temporary_names: HashSet::new(),
            has_plugins: false,
        };
        project.plays = project.read_plays(&Targets::new());
        project.survey_directories();
        let inventories = project.read_inventories(inventories, layout.inventories.is_empty());
        project.has_several_inventories = inventories.len() > 1;
        // Inventories without any host only hold the place of one that a run supplies.
        let are_all_empty = inventories
            .iter()
            .all(|(.., inventory)| inventory.as_ref().is_ok_and(|read| read.hosts.is_empty()));
        for (name, sources, inventory) in inventories {
            match inventory {
                Ok(inventory) => {
                    let is_dynamic =
                        are_all_empty || !inventory.unread.is_empty() || sources.is_empty();
                    project.add_fleet(name, sources, inventory, is_dynamic);
                }
                Err(errors) => project.errors.extend(errors),
            }
        }
        project.place_hosts();
        project
    }

    fn read_plays(&self, targets: &Targets) -> Plays {
        plays::read(&self.layers, &self.config, &self.directory, &self.playbooks, targets)
    }

    /// The hosts of all inventories.
    pub fn hosts(&self) -> &[Host] {
        &self.hosts
    }

    /// Returns the position of the host with this [name](Host::name).
    pub fn host(&self, name: &str) -> Option<usize> {
        self.by_name.get(name).copied()
    }

    /// The errors in `ansible.cfg` and in inventories. With any, hosts may be missing.
    pub const fn errors(&self) -> &Diagnostics {
        &self.errors
    }

    /// Whether `hash_behaviour` is `merge`.
    pub const fn merges_maps(&self) -> bool {
        self.config.merges_maps
    }

    /// The [trail](Layout::trail) of its layout.
    pub const fn trail(&self) -> Option<&strata_value::SecretTrail> {
        self.layers.templates.trail.as_ref()
    }

    /// Returns a layout that names the inventories which were read.
    pub fn layout(&self) -> Layout {
        let inventories =
            self.fleets.iter().map(|fleet| (fleet.name.clone(), fleet.sources.clone()));
        Layout { inventories: inventories.collect(), ..Layout::new(&self.directory) }
    }

    /// Lists the inputs of an `earlier` revision that are still there, but that this one has not read.
    pub fn inputs_lost_since(&self, earlier: &Self) -> Inputs {
        let store = &self.layers.store;
        let mut lost = Inputs::default();
        for source in earlier.guessed_sources() {
            let is_read = self.fleets.iter().any(|fleet| fleet.sources.contains(source));
            if !is_read && store.is_file(source) {
                lost.inventories.push(source.clone());
            }
        }
        for playbook in earlier.plays.by_playbook.keys() {
            if !self.plays.files.contains(playbook) && store.is_file(playbook) {
                lost.playbooks.push(playbook.clone());
            }
        }
        lost
    }

    /// Lists the sources of a host's inventory, unless `ansible.cfg` names them.
    pub fn sources_of(&self, host: usize) -> &[String] {
        let sources = &self.fleets[self.hosts[host].fleet].sources;
        if *sources == self.config.inventory { &[] } else { sources }
    }

    /// Lists the sources of the inventories that `ansible.cfg` does not name.
    pub fn guessed_sources(&self) -> Vec<&String> {
        let sources = self.fleets.iter().flat_map(|fleet| &fleet.sources);
        sources.filter(|source| !self.config.inventory.contains(source)).collect()
    }

    /// Returns the playbook to run for a scope.
    pub fn playbook_of(&self, scope: ScopeId) -> &str {
        &self.plays.all[scope.play].playbook
    }

    /// Returns the `NAME=VALUE` that a run needs after `-e` to have a host in a scope.
    pub fn extra_variable(&self, host: usize, scope: ScopeId) -> Option<String> {
        let host = &self.hosts[host];
        let extra = self.fleet_of(host).placements[scope.play].extra_variables.get(&host.id)?;
        let entry = extra.levels.first()?.layer.values.iter().next()?;
        Some(format!("{}={}", entry.key, entry.value.as_str()?))
    }

    /// Returns the role of a scope, unless it is that of a play's own tasks.
    pub fn role_of(&self, id: ScopeId) -> Option<&str> {
        self.plays.all[id.play].scopes[id.scope].role.as_deref()
    }

    /// Describes a scope, as in "role proxy, in web.yml".
    pub fn describe(&self, id: ScopeId, with_line: bool) -> String {
        let play = &self.plays.all[id.play];
        let place = if with_line {
            format!("{}:{}", play.file, play.scopes[id.scope].line)
        } else {
            play.playbook.clone()
        };
        match self.role_of(id) {
            Some(role) => format!("role {role}, in {place}"),
            None => place,
        }
    }

    /// Says what Strata could not read, and what it assumes instead. It covers the variables that were read so far.
    pub fn notes(&self) -> Diagnostics {
        let mut notes = self.config.warnings.clone();
        let mut note = |items: Vec<&String>, what: &str, assumption: &str| {
            if !items.is_empty() {
                let message = format!("{what} {}; {assumption}", first_of(items));
                notes.push(Diagnostic::info("ansible-unread", message));
            }
        };
        let unread: BTreeSet<_> = self.inventories().flat_map(|it| &it.unread).collect();
        note(Vec::from_iter(unread), "cannot run", "groups stand in for the hosts");
        let absent: BTreeSet<_> =
            self.plays.all.iter().flat_map(|play| &play.effects.absent_roles).collect();
        note(
            Vec::from_iter(absent),
            "cannot find the roles",
            "Strata assumes that their `vars` replace no value",
        );
        note(
            Vec::from_iter(&self.plays.unread_imports),
            "cannot find the playbooks",
            "their plays are missing",
        );
        note(
            Vec::from_iter(self.layers.store.deployed_at.as_ref().map(|(place, _)| place)),
            "cannot see",
            "Strata assumes that a run has this project there",
        );
        if let Some(first) = self.plays.errors.values().flatten().next() {
            let message = format!(
                "values may be missing, because of errors in {}",
                first_of(self.plays.errors.keys())
            );
            let warning = Diagnostic::warning("ansible-unread", message);
            notes.push(warning.note(first.message.clone()).hint("`strata lint` shows them"));
        }
        notes
    }

    /// Names the encrypted files so far that may replace a value. A diff and a rendered file assume that they do not.
    pub fn note_of_encrypted_files(&self) -> Option<Diagnostic> {
        let layers = self.layers.files();
        let hiding = layers.iter().filter(|layer| layer.hides == Hides::Anything);
        let files: Vec<_> = hiding.map(|layer| &layer.file).collect();
        (!files.is_empty()).then(|| {
            let message = format!(
                "cannot decrypt {}; Strata assumes that this replaces no plain value",
                first_of(files)
            );
            Diagnostic::info("ansible-unread", message)
        })
    }

    pub(crate) fn inventories(&self) -> impl Iterator<Item = &Inventory> {
        self.fleets.iter().map(|fleet| &fleet.inventory)
    }

    pub(crate) fn fleet_of(&self, host: &Host) -> &Fleet {
        &self.fleets[host.fleet]
    }

    /// Returns the position of a play's directory among those with variables.
    pub(crate) fn directory_of(&self, play: &Play) -> Option<usize> {
        self.play_directories.iter().position(|directory| directory == path::parent(&play.file))
    }

    /// Whether a task may make a group with this name.
    pub(crate) fn may_make_group(&self, name: &str) -> bool {
        let mut patterns = self.plays.all.iter().flat_map(|play| &play.effects.new_groups);
        patterns.any(|pattern| shape::fits(&shape::of_written(pattern), name))
    }

    /// Lists the directories that have the `group_vars` and `host_vars` of an inventory.
    pub(crate) fn variable_directories<'p>(
        &'p self,
        inventory: &'p Inventory,
    ) -> BTreeSet<&'p String> {
        inventory.directories.iter().chain(&self.play_directories).collect()
    }

    /// Lists the groups or the hosts that have an entry in `group_vars` or `host_vars`.
    pub(crate) fn names_in(&self, directory: &str) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for entry in
            self.layers.store.files.list(directory, Entries::All).ok().flatten().unwrap_or_default()
        {
            let is_other =
                entry.rsplit_once('.').is_some_and(|(_, end)| OTHER_FILES.contains(&end));
            if !entry.starts_with('.') && !entry.ends_with('~') && !is_other && entry != "README" {
                names.insert(owner_of(&entry).to_owned());
            }
        }
        names
    }

    /// A guess takes each file in `inventory/` by itself. If one needs the groups of another, the folder is the source.
    fn read_inventories(
        &self,
        listed: Vec<(String, Vec<String>)>,
        is_guess: bool,
    ) -> Vec<ReadInventory> {
        let Layers { store, templates, .. } = &self.layers;
        let read = |sources: &[String]| Inventory::read(store, &self.config, templates, sources);
        let mut all = Vec::new();
        let mut folders = BTreeSet::new();
        for (name, sources) in listed {
            let inventory = read(&sources);
            if let ([source], true) = (&sources[..], is_guess && inventory.is_err())
                && path::parent(source) != self.directory
            {
                folders.insert(path::parent(source).to_owned());
            }
            all.push((name, sources, inventory));
        }
        for folder in folders {
            let sources = vec![folder.clone()];
            // A folder skips some files that fail by themselves.
            let has_all = |inventory: &Inventory| {
                inventory.warnings.iter().all(|it| it.code != crate::inventory::CODE)
            };
            if let Some(inventory) = read(&sources).ok().filter(has_all) {
                all.retain(|(_, own, _)| !own.iter().any(|source| is_inside(source, &folder)));
                all.push((name_of(&folder, &self.directory), sources, Ok(inventory)));
            }
        }
        all
    }

    fn survey_directories(&mut self) {
        let store = &self.layers.store;
        let has_any = |directory: &str, folders: &[&str]| {
            folders.iter().any(|folder| store.is_directory(&path::join(directory, folder)))
        };
        let mut directories = BTreeSet::from([self.directory.as_str()]);
        directories.extend(self.plays.all.iter().map(|play| path::parent(&play.file)));
        self.play_directories.clear();
        for directory in &directories {
            if has_any(directory, &["group_vars", "host_vars"]) {
                self.play_directories.push((*directory).to_owned());
            }
        }
        let scopes = self.plays.all.iter().flat_map(|play| &play.scopes);
        directories
            .extend(scopes.filter_map(|scope| scope.directories.first()).map(String::as_str));
        // An absent role may bring plug-ins too.
        self.has_plugins = !self.config.plugins_path.is_empty()
            || self.plays.all.iter().any(|play| !play.effects.absent_roles.is_empty())
            || directories.iter().any(|directory| has_any(directory, &PLUGIN_FOLDERS));
    }

    /// Adds an inventory. A dynamic one gets its hosts during a run, so its groups stand in for them.
    fn add_fleet(
        &mut self,
        name: String,
        sources: Vec<String>,
        mut inventory: Inventory,
        is_dynamic: bool,
    ) {
        let real_hosts = inventory.hosts.len();
        if is_dynamic {
            inventory.add_stand_ins(&self.groups_without_hosts(&inventory));
        }
        let fleet = Fleet { name, sources, inventory, real_hosts, is_dynamic, ..Fleet::default() };
        self.fleets.push(fleet);
    }

    /// Finds the hosts of each play.
    fn place_hosts(&mut self) {
        self.hosts.clear();
        for at in 0..self.fleets.len() {
            let fleet = &self.fleets[at];
            let placements: Vec<_> =
                self.plays.all.iter().map(|play| self.place(play, fleet)).collect();
            let first_host = self.hosts.len();
            let mut placed =
                placements.iter().flat_map(|placement| placement.hosts.iter().flatten());
            let has_implicit_host = placed.any(|id| *id == fleet.implicit_host());
            for id in 0..fleet.inventory.hosts.len() + usize::from(has_implicit_host) {
                let host = self.new_host(at, id);
                self.by_name.insert(host.name.clone(), self.hosts.len());
                self.hosts.push(host);
            }
            for (position, placement) in placements.iter().enumerate() {
                for id in placement.hosts.iter().flatten() {
                    self.hosts[first_host + id].plays.push(position);
                }
            }
            self.fleets[at].first_host = first_host;
            self.fleets[at].placements = placements;
        }
        self.collect_set_names();
        self.temporary_names = self.plays.temporary_names();
    }

    fn new_host(&self, position: usize, id: usize) -> Host {
        let fleet = &self.fleets[position];
        let (name, groups, _) = fleet.entry_of(id);
        let mut groups: Vec<_> =
            groups.iter().map(|group| fleet.inventory.groups[*group].name.clone()).collect();
        groups.sort();
        let is_implicit = id == fleet.implicit_host();
        let is_stand_in = id >= fleet.real_hosts && !is_implicit;
        Host {
            name: if self.has_several_inventories {
                format!("{}:{name}", fleet.name)
            } else {
                name.to_owned()
            },
            inventory: fleet.name.clone(),
            groups,
            limit: name.strip_prefix("group=").filter(|_| is_stand_in).unwrap_or(name).to_owned(),
            is_stand_in,
            is_implicit,
            fleet: position,
            id,
            plays: Vec::new(),
            segments: (0..=self.play_directories.len()).map(|_| OnceLock::new()).collect(),
        }
    }

    /// Lists the groups that have variables or plays, but no known host.
    fn groups_without_hosts(&self, inventory: &Inventory) -> Vec<String> {
        let mut names = BTreeSet::new();
        for directory in self.variable_directories(inventory) {
            names.extend(self.names_in(&path::join(directory, "group_vars")));
        }
        for play in &self.plays.all {
            for pattern in plays::members(Some(&play.pattern)) {
                let terms = pattern.as_str().map_or_default(terms_of);
                let is_name =
                    |term: &String| term.chars().all(|c| c.is_alphanumeric() || "_-".contains(c));
                names.extend(terms.into_iter().filter(is_name));
            }
        }
        names.extend(
            inventory
                .groups
                .iter()
                .filter(|group| !group.variables.is_empty())
                .map(|group| group.name.clone()),
        );
        names.retain(|name| match inventory.group(name) {
            Some(group) => inventory.groups[group].hosts.is_empty(),
            None => inventory.host(name).is_none() && name != "localhost",
        });
        names.insert("all".to_owned());
        names.into_iter().collect()
    }

    /// The variables of a group from `group_by` may replace those of any host.
    fn collect_set_names(&mut self) {
        let mut of_groups = HashSet::new();
        for fleet in &self.fleets {
            for directory in self.variable_directories(&fleet.inventory) {
                let folder = path::join(directory, "group_vars");
                for name in self.names_in(&folder) {
                    if fleet.inventory.group(&name).is_none() && self.may_make_group(&name) {
                        let layers = self.layers.named(&folder, &name);
                        of_groups.extend(
                            layers.iter().flat_map(|layer| &layer.values).map(|entry| entry.key),
                        );
                    }
                }
            }
        }
        for play in &mut self.plays.all {
            play.effects.set_names.extend(&of_groups);
            self.set_names.extend(play.effects.set_names.iter().chain(&play.effects.loaded_names));
        }
    }
}

/// The extensions of files that people keep beside variables.
const OTHER_FILES: [&str; 8] = ["bak", "dist", "example", "j2", "md", "orig", "sample", "txt"];

fn matches_of(globs: &[String], store: &Store, errors: &mut Diagnostics) -> Vec<String> {
    let mut files = Vec::new();
    for glob in globs {
        match store.files.glob(glob) {
            Ok(found) => files.extend(found.iter().map(|file| path::clean(file))),
            Err(error) => errors
                .push(Diagnostic::error("io", format!("cannot list `{glob}`: {}", error.message))),
        }
    }
    files
}

/// Returns at least one inventory, which may have no source.
fn inventories_of(
    layout: &Layout,
    config: &Config,
    candidates: &Candidates<'_>,
    store: &Store,
) -> Vec<(String, Vec<String>)> {
    if !layout.inventories.is_empty() {
        return layout.inventories.clone();
    }
    let mut inventories = Vec::new();
    // A source that git ignores is missing from a clone.
    let mut named = config.inventory.clone();
    named.retain(|source| store.files.exists(source));
    if let Some(first) = named.first() {
        inventories.push((name_of(first, &layout.directory), named.clone()));
    }
    for (mut name, sources) in candidates.inventories(&layout.known, &named) {
        if inventories.iter().any(|(other, _)| *other == name) {
            let first = &sources[0];
            let inside = first
                .strip_prefix(&layout.directory)
                .filter(|_| is_inside(first, &layout.directory));
            inside.unwrap_or(first).trim_start_matches('/').clone_into(&mut name);
        }
        inventories.push((name, sources));
    }
    if inventories.is_empty() {
        inventories.push(("inventory".to_owned(), Vec::new()));
    }
    inventories
}

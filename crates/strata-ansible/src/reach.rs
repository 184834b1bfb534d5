//! [`Reach`]: which hosts a file matters to, other than through their values.
//!
//! A file of a role reaches each host that runs the role. If tasks name the file, it reaches only the hosts that may
//! run one of those. Any other file reaches the hosts whose tasks or values name it. All paths here are identities.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, OnceLock, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::Value;

use crate::changes::SharedChanges;
use crate::discover::{file_name, files_below, is_inside, is_yaml, text_of};
use crate::jinja::is_template;
use crate::layers::Rank;
use crate::names::{fits, has_lookup, has_only_extension, has_word, is_any_name, may_name};
use crate::plays::{Condition, Play, ScopeId, Target, Use};
use crate::project::Project;
use crate::stack::Stack;
use crate::store::Content;
use crate::values::Values;

/// These parts of a role do not run on hosts.
const IDLE_IN_ROLE: [&str; 4] = ["docs", "molecule", "test", "tests"];

/// Finds the users of files in one state of a project.
#[non_exhaustive]
pub struct Reach<'p> {
    project: &'p Project,
    /// The values of the hosts in question.
    hosts: Vec<&'p Values>,
    identities: Mutex<HashMap<&'p str, String>>,
    /// The text of each template, and of each file of tasks.
    texts: OnceLock<Vec<(String, String)>>,
}

/// The hosts that a file reaches.
#[derive(Default)]
#[non_exhaustive]
pub struct FileReach {
    /// By the position of the host, the scopes that use the file. There are none if only a value names it.
    pub hosts: BTreeMap<usize, BTreeSet<ScopeId>>,
    /// The scopes that use it in plays whose hosts only a run can tell.
    pub unplaced: BTreeSet<ScopeId>,
    /// For some of the hosts, why the file may not matter to them after all.
    pub doubts: BTreeMap<usize, &'static str>,
}

/// What a file is to Ansible.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum FileRole {
    /// Nothing is known about it.
    Other,
    /// It belongs to a role, or is among variables, but no host needs to have it.
    Optional,
    /// It may matter to a run in a way that Strata does not follow.
    Unfollowed,
    /// It is `ansible.cfg`, or an inventory that Strata cannot run.
    Settings,
    /// It names the roles or the collections to install.
    Requirements,
    /// The hosts and the values show all that it does.
    Compared,
}

/// The plays of a playbook, by the position of the host. `None` has those whose hosts only a run can tell.
type Runs = BTreeMap<Option<usize>, Vec<(ScopeId, Value)>>;

/// One way from a scope to a file.
struct Way<'p> {
    scope: ScopeId,
    conditions: &'p [Condition],
    /// A computed name, which must give the file for the host.
    name: Option<&'p Value>,
    /// Whether the name says too little to count while it is unknown.
    needs_name: bool,
}

impl FileReach {
    fn add_doubtful(&mut self, more: Self, reason: &'static str) {
        for (host, scopes) in more.hosts {
            if !self.hosts.contains_key(&host) {
                self.doubts.insert(host, reason);
            }
            self.hosts.entry(host).or_default().extend(scopes);
        }
    }
}

impl<'p> Reach<'p> {
    /// `hosts` are the values of the hosts to look at.
    pub fn new(project: &'p Project, hosts: Vec<&'p Values>) -> Self {
        Self { project, hosts, identities: Mutex::default(), texts: OnceLock::new() }
    }

    /// Says what a file is, apart from the hosts that it [reaches](Self::of_file).
    pub fn role_of(&self, file: &str) -> FileRole {
        let project = self.project;
        let is_among = |paths: &mut dyn Iterator<Item = &'p String>| {
            paths.map(|path| self.identity(path)).any(|own| own == file)
        };
        let store = &project.layers.store;
        let name = file_name(file);
        let is_named = |path: &String| {
            file_name(path) == name || !store.files.identity(path).ends_with(file_name(path))
        };
        let looked_up = project.lookups.files();
        let mut levels =
            self.hosts.iter().flat_map(|values| &values.levels).map(|level| &level.layer);

        if is_among(&mut project.fleets.iter().flat_map(|fleet| &fleet.inventory.unread))
            || is_among(&mut project.config.path.iter())
        {
            FileRole::Settings
        } else if file
            .split('/')
            .any(|part| part.ends_with("_plugins") || part == "library" || part == "plugins")
            && self.is_at_home(file)
            && self.role_around(file).is_none_or(|role| !self.is_used(role))
        {
            FileRole::Unfollowed
        } else if is_among(&mut project.fleets.iter().flat_map(|fleet| &fleet.inventory.files))
            || is_among(&mut project.plays.by_playbook.keys())
            || looked_up
                .iter()
                .filter(|path| is_named(path))
                .any(|path| store.files.identity(path) == file)
            || project
                .layers
                .files()
                .iter()
                .any(|layer| layer.errors.has_errors() && store.files.identity(&layer.file) == file)
            || levels.any(|layer| layer.is_whole_file && self.identity(&layer.file) == file)
        {
            FileRole::Compared
        } else if !self.is_at_home(file) {
            FileRole::Other
        } else if name.starts_with("requirements") && is_yaml(name) {
            FileRole::Requirements
        } else if let Some(role) = self.role_of_variables(file) {
            role
        } else if self.role_around(file).is_some() {
            FileRole::Optional
        } else if file
            .split('/')
            .any(|part| ["files", "templates", "tasks", "vars"].contains(&part))
        {
            FileRole::Unfollowed
        } else {
            FileRole::Other
        }
    }

    /// Finds the hosts whose tasks may use a file, or that load it while it is encrypted.
    pub fn of_file(&self, file: &str) -> FileReach {
        let mut reach = FileReach::default();
        let mut inventories = self.project.fleets.iter().flat_map(|fleet| &fleet.inventory.files);
        let mut is_layer = inventories.any(|own| self.identity(own) == file);
        let mut is_in_play = false;
        for values in &self.hosts {
            for level in values.levels.iter().filter(|level| {
                level.layer.is_whole_file && self.identity(&level.layer.file) == file
            }) {
                is_layer = true;
                is_in_play |= level.rank == Rank::PlayFile;
                if level.layer.is_encrypted {
                    reach.hosts.entry(values.host).or_default();
                }
            }
        }
        let mut files = vec![file.to_owned()];
        let mut next = 0;
        while let Some(file) = files.get(next).cloned() {
            self.add_users(&file, is_layer, &mut reach);
            if !is_layer && !self.is_of_plays(&file) {
                for host in self.hosts_that_name(&file, false).hosts.into_keys() {
                    reach.hosts.entry(host).or_default();
                }
                // A template may include another.
                for (other, text) in self.texts() {
                    let may_include = !is_yaml(other)
                        && ["include", "import", "extends", "lookup"]
                            .iter()
                            .any(|it| text.contains(it));
                    if may_include && text.contains(file_name(&file)) && !files.contains(other) {
                        files.push(other.clone());
                    }
                }
            }
            next += 1;
        }
        if !is_in_play {
            self.add_computed_variable_files(file, &mut reach);
        }
        // Most values that name a directory are only the start of a task's path.
        if reach.hosts.is_empty() && !is_layer && !self.is_of_plays(file) {
            reach.add_doubtful(self.hosts_that_name(file, true), "a value names its directory");
        }
        reach
    }

    /// A name with a fact or a default may lead to a file that no host loads in Strata's view.
    fn add_computed_variable_files(&self, file: &str, reach: &mut FileReach) {
        let mut found = FileReach::default();
        for (position, play) in self.project.plays.all.iter().enumerate() {
            let directory = self.identity(path::parent(&play.file));
            let is_beside = [&directory, &path::join(&directory, "vars")]
                .iter()
                .any(|own| *own == path::parent(file));
            let may_be_file = |name: &str| {
                let is_vague = is_any_name(name) || has_only_extension(name);
                is_template(name)
                    && is_yaml(file)
                    && !self.is_of_plays(file)
                    && (is_beside || !is_vague)
                    && may_name(name, file)
            };
            if play.variable_files.iter().flatten().filter_map(Value::as_str).any(may_be_file) {
                let scope = ScopeId { play: position, scope: 0 };
                found.hosts.extend(
                    self.hosts_in(position).map(|values| (values.host, BTreeSet::from([scope]))),
                );
                reach.unplaced.extend(self.is_unplaced(position).then_some(scope));
            }
        }
        reach.add_doubtful(found, "`vars_files` may name it");
    }

    /// Whether a file has plays, tasks or dependencies.
    fn is_of_plays(&self, file: &str) -> bool {
        self.project.plays.files.iter().any(|own| self.identity(own) == file)
    }

    /// Whether a file of variables is encrypted as a whole.
    pub fn is_encrypted(&self, file: &str) -> bool {
        let store = &self.project.layers.store;
        self.project
            .layers
            .files()
            .iter()
            .any(|layer| layer.is_encrypted && store.files.identity(&layer.file) == file)
    }

    /// For each host, describes what a playbook runs there. It is the same in two states if nothing differs.
    pub fn runs_of(&self, playbook: &str) -> Option<Runs> {
        let project = self.project;
        let (file, plays) =
            project.plays.by_playbook.iter().find(|(file, _)| self.identity(file) == playbook)?;
        let mut runs: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for &position in plays {
            let play = &project.plays.all[position];
            let step = if play.file == *file || play.playbook == *file {
                play.body.clone()
            } else {
                Value::string(&play.file)
            };
            let scope = ScopeId { play: position, scope: 0 };
            for values in self.hosts_in(position) {
                runs.entry(Some(values.host)).or_default().push((scope, step.clone()));
            }
            if self.is_unplaced(position) {
                let variables = play
                    .variables
                    .levels
                    .iter()
                    .map(|level| Value::map(level.layer.values.clone()));
                let files = play.variable_files.iter().flatten().cloned();
                let parts: Vec<_> = [step, play.pattern.clone()]
                    .into_iter()
                    .chain(variables)
                    .chain(files)
                    .collect();
                runs.entry(None).or_default().push((scope, Value::list(parts)));
            }
        }
        Some(runs)
    }

    /// Lists the templates and the tasks that may read something which differs for other hosts, each with its name.
    pub fn readers_of(&self, shared: &SharedChanges) -> Vec<(String, String)> {
        let mut readers = Vec::new();
        if shared.groups.is_empty() && shared.keys.is_empty() {
            return readers;
        }
        for (file, text) in self.texts() {
            let names_group = |group: &&String| {
                let forms = [
                    format!("groups.{group}"),
                    format!("groups['{group}']"),
                    format!("groups[\"{group}\"]"),
                ];
                has_word(text, &forms[0]) || text.contains(&forms[1]) || text.contains(&forms[2])
            };
            if let Some(group) = shared.groups.iter().find(names_group) {
                readers.push((file.clone(), format!("groups.{group}")));
            } else if text.contains("hostvars")
                && let Some(key) = shared.keys.iter().find(|key| {
                    text.lines().any(|line| line.contains("hostvars") && has_word(line, key))
                })
            {
                readers.push((file.clone(), key.clone()));
            }
        }
        readers
    }

    /// Whether the tasks or the templates of a scope may read a variable.
    pub fn may_read(&self, id: ScopeId, key: &str) -> bool {
        let play = &self.project.plays.all[id.play];
        let role =
            play.scopes[id.scope].directories.first().map(|directory| self.identity(directory));
        let is_own = |file: &str| match &role {
            Some(role) => is_inside(file, role),
            None => {
                self.role_around(file).is_none() && (!is_yaml(file) || self.is_of_play(file, play))
            }
        };
        // The playbook has the conditions and the keywords of its roles.
        let playbooks = [self.identity(&play.file), self.identity(&play.playbook)];
        key.starts_with("ansible_")
            || id.scope == 0 && play.effects.unseen_source.is_some()
            || self.texts().iter().any(|(file, text)| {
                has_word(text, key) && (is_own(file) || playbooks.contains(file))
            })
    }

    /// Returns the content of a file of YAML, which is the same in two states if only its form differs.
    pub fn data_in(&self, file: &str) -> Option<Value> {
        let own = self.project.plays.files.iter().find(|own| self.identity(own) == file)?;
        if let Content::Plain(value) = &self.project.layers.store.document(own)?.content {
            Some(value.clone())
        } else {
            None
        }
    }

    /// Returns the errors in a playbook, in a file of a role, or in a template that a task names.
    pub fn errors_in(&self, file: &str) -> Diagnostics {
        let mut errors =
            self.project.plays.errors.iter().filter(|(own, _)| self.identity(own) == file);
        if let Some((_, errors)) = errors.next() {
            return errors.clone();
        }
        let mut templates = self
            .project
            .named_templates()
            .into_iter()
            .filter(|own| file_name(own) == file_name(file));
        let own = templates.find(|own| self.project.layers.store.files.identity(own) == file);
        own.and_then(|own| self.project.error_in_template(&own))
            .map(Diagnostics::from)
            .unwrap_or_default()
    }

    fn identity(&self, path: &'p str) -> String {
        let mut known = self.identities.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(path).or_insert_with(|| self.project.layers.store.files.identity(path)).clone()
    }

    /// Whether a file is in the project's directory, or among its roles.
    pub fn is_at_home(&self, file: &str) -> bool {
        let project = self.project;
        let mut tops = [&project.directory].into_iter().chain(&project.config.roles_path);
        tops.any(|top| is_inside(file, &self.identity(top)))
    }

    fn is_of_play(&self, file: &str, play: &'p Play) -> bool {
        let is_included = |used: &'p Use| matches!(&used.target, Target::File { path, .. } if self.identity(path) == file);
        self.identity(&play.file) == file || play.effects.uses.iter().any(is_included)
    }

    fn is_used(&self, role: &str) -> bool {
        let scopes = self.project.plays.all.iter().flat_map(|play| &play.scopes);
        scopes.filter_map(|scope| scope.directories.first()).any(|own| self.identity(own) == role)
    }

    fn is_unplaced(&self, play: usize) -> bool {
        self.project.fleets.iter().any(|fleet| fleet.placements[play].hosts.is_none())
    }

    fn hosts_in(&self, play: usize) -> impl Iterator<Item = &&'p Values> {
        self.hosts.iter().filter(move |values| {
            self.project.hosts()[values.host].plays.binary_search(&play).is_ok()
        })
    }

    /// Returns the directory of the role that has a file.
    fn role_around<'f>(&self, file: &'f str) -> Option<&'f str> {
        let store = &self.project.layers.store;
        let home = self.identity(&self.project.directory);
        let mut directories = file
            .rmatch_indices('/')
            .map(|(at, _)| &file[..at])
            .take_while(|it| !is_inside(&home, it));
        directories.find(|directory| {
            let has_main =
                |folder| !store.variable_files(&path::join(directory, folder), "main").is_empty();
            file_name(path::parent(directory)) == "roles"
                || ["tasks", "defaults", "meta"].into_iter().any(has_main)
        })
    }

    /// Classifies a file in `group_vars` or `host_vars` that none of the hosts loads.
    fn role_of_variables(&self, file: &str) -> Option<FileRole> {
        let project = self.project;
        let (top, inside) =
            file.split_once("/group_vars/").or_else(|| file.split_once("/host_vars/"))?;
        let entry = inside.split('/').next().unwrap_or(inside);
        let name = [".yml", ".yaml", ".json"]
            .iter()
            .find_map(|end| entry.strip_suffix(end))
            .unwrap_or(entry);
        let mut role = FileRole::Other;
        for fleet in &project.fleets {
            if project
                .variable_directories(&fleet.inventory)
                .into_iter()
                .any(|own| self.identity(own) == top)
            {
                let is_dynamic = fleet.real_hosts < fleet.inventory.hosts.len();
                // A wrapper may pass the variables of a known name, although no playbook is beside them.
                let inventory = &fleet.inventory;
                let has_hosts = inventory.host(name).is_some()
                    || inventory
                        .group(name)
                        .is_some_and(|group| !inventory.groups[group].hosts.is_empty());
                let may_apply =
                    is_dynamic || has_hosts || name == "localhost" || project.may_make_group(name);
                role = role.max(if may_apply { FileRole::Unfollowed } else { FileRole::Optional });
            }
        }
        Some(role)
    }

    /// `is_layer` says that the values show what the file does, unless a task loads it.
    fn add_users(&self, file: &str, is_layer: bool, reach: &mut FileReach) {
        let role = self.role_around(file);
        let inside = role.map(|role| &file[role.len() + 1..]);
        if inside.is_some_and(|inside| IDLE_IN_ROLE.iter().any(|idle| is_inside(inside, idle))) {
            return;
        }
        let mut spared = FileReach::default();
        for (position, play) in self.project.plays.all.iter().enumerate() {
            let ways = self.ways_to(file, role, is_layer, position, play);
            if self.is_unplaced(position) {
                reach
                    .unplaced
                    .extend(ways.iter().filter(|way| !way.needs_name).map(|way| way.scope));
            }
            for values in self.hosts_in(position).take_while(|_| !ways.is_empty()) {
                let stack =
                    Stack::of_play(self.project, &self.project.hosts()[values.host], position);
                for way in &ways {
                    let name = way
                        .name
                        .and_then(|name| stack.argument(&play.scopes[way.scope.scope], name));
                    let name = name.as_ref().and_then(Value::as_str);
                    if name.map_or(!way.needs_name, |name| may_name(name, file)) {
                        let is_spared = stack.rules_out(way.conditions, way.scope.scope);
                        if is_spared { &mut spared } else { &mut *reach }
                            .hosts
                            .entry(values.host)
                            .or_default()
                            .insert(way.scope);
                    }
                }
            }
        }
        let has_all_hosts = self.hosts.len() == self.project.hosts().len();
        if reach.hosts.is_empty() && !spared.hosts.is_empty() && has_all_hosts {
            reach.add_doubtful(spared, "only if a run turns it on");
        }
    }

    fn ways_to(
        &self,
        file: &str,
        role: Option<&str>,
        is_layer: bool,
        position: usize,
        play: &'p Play,
    ) -> Vec<Way<'p>> {
        let mut ways = Vec::new();
        let mut is_named = false;
        for Use { target, scope, conditions } in &play.effects.uses {
            let (name, is_way) = match target {
                Target::File { path, name } => (name, self.identity(path) == file),
                Target::Source { name, .. } => {
                    (name, !is_layer && self.may_be_source(name, file, role, play, *scope))
                }
                Target::Role(name) => {
                    let fits_role =
                        |role| name.as_str().is_some_and(|text| fits(text, file_name(role)));
                    (name, role.is_some_and(fits_role))
                }
            };
            if is_way {
                let is_computed = name.as_str().is_some_and(is_template);
                is_named |= !is_computed || matches!(target, Target::File { .. });
                ways.push(Way {
                    scope: ScopeId { play: position, scope: *scope },
                    conditions,
                    name: is_computed.then_some(name),
                    needs_name: matches!(target, Target::Source { .. })
                        && role.is_none()
                        && name.as_str().is_some_and(has_only_extension)
                        && !self.is_in_own_folders(file, play, *scope),
                });
            }
        }
        // A file of tasks that nothing includes does not run.
        let is_of_tasks = role.is_some_and(|role| is_inside(file, &format!("{role}/tasks")));
        let is_whole_role = !is_named && !is_of_tasks && (!is_layer || self.is_unplaced(position));
        for (scope, own) in play.scopes.iter().enumerate().filter(|_| is_whole_role) {
            if own
                .directories
                .first()
                .is_some_and(|directory| Some(&*self.identity(directory)) == role)
            {
                ways.push(Way {
                    scope: ScopeId { play: position, scope },
                    conditions: &own.conditions,
                    name: None,
                    needs_name: false,
                });
            }
        }
        ways
    }

    fn may_be_source(
        &self,
        name: &Value,
        file: &str,
        role: Option<&str>,
        play: &'p Play,
        scope: usize,
    ) -> bool {
        let Some(name) = name.as_str() else { return false };
        let directories = &play.scopes[scope].directories;
        let Some(role) = role else {
            if is_any_name(name) {
                return self.is_in_own_folders(file, play, scope);
            }
            return may_name(name, self.path_from_home(file));
        };
        let inside = &file[role.len() + 1..];
        if directories.iter().any(|directory| self.identity(directory) == role) {
            let is_content = is_inside(inside, "files") || is_inside(inside, "templates");
            return if is_any_name(name) { is_content } else { may_name(name, inside) };
        }
        has_word(name, file_name(role))
            && name.contains('/')
            && may_name(name, self.path_from_home(file))
    }

    /// Whether a scope is that of a play's own tasks, and a file is where those look first.
    fn is_in_own_folders(&self, file: &str, play: &'p Play, scope: usize) -> bool {
        let directory = self.identity(path::parent(&play.file));
        let is_in = |folder| is_inside(file, &path::join(&directory, folder));
        play.scopes[scope].directories.is_empty()
            && ["files", "templates", "vars"].into_iter().any(is_in)
    }

    fn path_from_home<'f>(&self, file: &'f str) -> &'f str {
        let home = self.identity(&self.project.directory);
        file.strip_prefix(&home)
            .filter(|_| is_inside(file, &home))
            .map_or(file, |inside| inside.trim_start_matches('/'))
    }

    /// A plain word may be anything, so a value must have a dot or a slash to name a file.
    fn hosts_that_name(&self, file: &str, or_directory: bool) -> FileReach {
        let mut reach = FileReach::default();
        let role = self.role_around(file);
        let inside = self.path_from_home(file);
        let templates = &self.project.layers.templates;
        let names_file = |text: &str| {
            let is_name = |text: &str| {
                let is_vague = is_any_name(text) || has_only_extension(text);
                let last_part = text.rsplit('/').next().unwrap_or(text).replace('*', "{{ }}");
                text.contains(['.', '/'])
                    && !is_vague
                    && may_name(text, inside)
                    && (or_directory || fits(&last_part, file_name(file)))
            };
            if is_template(text) && has_lookup(text) {
                return templates.mentions(text).words.iter().any(|word| is_name(word));
            }
            // Many roles have a file such as `nginx.conf`.
            role.is_none_or(|role| has_word(text, file_name(role)))
                && !text.contains('\n')
                && is_name(text)
        };
        let mut verdicts: HashMap<Value, bool> = HashMap::new();
        for values in &self.hosts {
            for variant in values.keys.iter().flat_map(|key| values.variants(*key)) {
                let value = variant.answer.value;
                let is_named = *verdicts.entry(value.clone()).or_insert_with(|| {
                    value.leaves().any(|(_, leaf)| leaf.as_str().is_some_and(names_file))
                });
                if is_named {
                    reach.hosts.entry(values.host).or_default();
                }
            }
        }
        reach
    }

    fn texts(&self) -> &[(String, String)] {
        self.texts.get_or_init(|| {
            let project = self.project;
            let store = &project.layers.store;
            let mut tops = BTreeSet::new();
            for play in &project.plays.all {
                tops.insert(path::parent(&play.file));
                tops.extend(
                    play.scopes
                        .iter()
                        .filter_map(|scope| scope.directories.first())
                        .map(String::as_str),
                );
            }
            let mut files = project.plays.files.clone();
            files.extend(project.named_templates());
            for top in tops {
                files.extend(files_below(store, &path::join(top, "templates"), &|_| true));
            }
            files
                .iter()
                .filter_map(|file| Some((store.files.identity(file), text_of(store, file)?)))
                .collect()
        })
    }
}

//! Finds the hosts that use a file.
//!
//! A file of a role reaches each host that runs the role. If tasks name the file, it reaches only the hosts that may
//! run one of those. Any other file reaches the hosts whose tasks or values name it.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashMap;
use strata_files::path;
use strata_value::Value;

use super::Reach;
use super::readers::SourceText;
use crate::discover::{file_name, is_inside, is_yaml};
use crate::jinja::is_template;
use crate::layers::Rank;
use crate::names::{fits, has_lookup, has_only_extension, has_word, is_any_name, may_name};
use crate::plays::{Condition, Play, ScopeId, Target, Use};
use crate::stack::Stack;

/// These parts of a role do not run on hosts.
const IDLE_IN_ROLE: [&str; 4] = ["docs", "molecule", "test", "tests"];

/// The hosts that a file reaches.
#[derive(Default)]
pub struct FileReach {
    /// By the position of the host, the scopes that use the file. There are none if only a value names it.
    pub hosts: BTreeMap<usize, BTreeSet<ScopeId>>,
    /// The scopes that use it in plays whose hosts only a run can tell.
    pub unplaced: BTreeSet<ScopeId>,
    /// For some of the hosts, why the file may not matter to them after all.
    pub doubts: BTreeMap<usize, &'static str>,
}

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
                for source in self.texts() {
                    if self.may_include(source, &file) && !files.contains(&source.file) {
                        files.push(source.file.clone());
                    }
                }
            }
            next += 1;
        }
        if !is_in_play {
            self.add_unloaded_variable_files(file, &mut reach);
        }
        // Most values that name a directory are only the start of a task's path.
        if reach.hosts.is_empty() && !is_layer && !self.is_of_plays(file) {
            reach.add_doubtful(self.hosts_that_name(file, true), "a value names its directory");
            if self.role_around(file).is_none() {
                reach.add_doubtful(self.hosts_that_search(file), "a template names its directory");
            }
        }
        reach
    }

    /// Whether a template may include a file, or read it with a lookup.
    fn may_include(&self, source: &SourceText, file: &str) -> bool {
        let SourceText { text, data: None, .. } = source else { return false };
        let name = file_name(file);
        if !has_word(text, name) {
            return false;
        }
        let mentions = self.mentions_of(source);
        let mut strings = mentions.words.iter().chain(&mentions.paths);
        (has_lookup(text) || mentions.reads_by_name) && strings.any(|own| file_name(own) == name)
    }

    /// Finds the hosts of the templates with a lookup in a directory above a file, as in `lookup('file', 'keys/' + user)`.
    fn hosts_that_search(&self, file: &str) -> FileReach {
        let mut reach = FileReach::default();
        let inside = self.path_from_home(file);
        for source in self.texts() {
            if source.data.is_none()
                && has_lookup(&source.text)
                && self.mentions_of(source).paths.iter().any(|path| may_name(path, inside))
            {
                self.add_users(&source.file, false, &mut reach);
            }
        }
        reach
    }

    /// Finds the `vars_files` that no host loads in Strata's view, because their name or their hosts need a run.
    fn add_unloaded_variable_files(&self, file: &str, reach: &mut FileReach) {
        let mut found = FileReach::default();
        for (position, play) in self.project.plays.all.iter().enumerate() {
            let directory = self.identity(path::parent(&play.file));
            let is_beside = [&directory, &path::join(&directory, "vars")]
                .iter()
                .any(|own| *own == path::parent(file));
            let may_be_file = |name: &str| {
                let is_vague = is_any_name(name) || has_only_extension(name);
                (is_template(name) || self.is_unplaced(position))
                    && is_yaml(file)
                    && !self.is_of_plays(file)
                    && (is_beside || !is_vague)
                    && may_name(name, file)
            };
            if play.variable_file_names().filter_map(Value::as_str).any(may_be_file) {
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
                    let name =
                        way.name.and_then(|name| stack.path(&play.scopes[way.scope.scope], name));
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
        for used @ Use { target, scope, conditions } in &play.effects.uses {
            let (name, is_way) = match target {
                Target::File { path, name } => (name, self.identity(path) == file),
                // Many a role has a template called `hosts`, which is not the inventory.
                Target::Source { name, .. } if is_layer => (name, self.is_source(used, file, play)),
                Target::Source { name, .. } => {
                    (name, self.may_be_source(name, file, role, play, *scope))
                }
                Target::Role(name) => {
                    let fits_role =
                        |role| name.as_str().is_some_and(|text| fits(text, file_name(role)));
                    (name, role.is_some_and(fits_role))
                }
            };
            if is_way {
                let is_computed = name.as_str().is_some_and(is_template);
                let is_exact = is_layer && matches!(target, Target::Source { .. });
                is_named |= !is_computed || matches!(target, Target::File { .. });
                ways.push(Way {
                    scope: ScopeId { play: position, scope: *scope },
                    conditions,
                    name: (is_computed && !is_exact).then_some(name),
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

    /// Whether a task has a file as its `src`, or reads it with a lookup. A computed name does not count.
    pub fn is_named_by_task(&self, file: &str) -> bool {
        let mut plays = self.project.plays.all.iter();
        plays.any(|play| play.effects.uses.iter().any(|used| self.is_source(used, file, play)))
    }

    fn is_source(&self, used: &Use, file: &str, play: &Play) -> bool {
        let Target::Source { name, is_template } = &used.target else { return false };
        let Some(name) = name.as_str() else { return false };
        let project = self.project;
        let is_file = |path: &String| project.layers.store.files.identity(path) == file;
        let mut inventories = project.fleets.iter().map(|fleet| &fleet.inventory);
        if has_word(name, "inventory_file") {
            return inventories.any(|inventory| inventory.files.iter().any(is_file));
        } else if file_name(name) != file_name(file) {
            return false;
        }
        match name.split_once("}}/") {
            Some((start, rest)) if has_word(start, "inventory_dir") => {
                let mut directories = inventories.flat_map(|inventory| &inventory.directories);
                directories.any(|directory| is_file(&path::join(directory, rest)))
            }
            Some((start, rest)) if has_word(start, "playbook_dir") => {
                is_file(&path::join(path::parent(&play.file), rest))
            }
            _ => {
                let folder = if *is_template { "templates" } else { "files" };
                project.find_source(play, used.scope, folder, name).as_ref().is_some_and(is_file)
            }
        }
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

    /// Finds the hosts with a value that names a file.
    fn hosts_that_name(&self, file: &str, or_directory: bool) -> FileReach {
        let mut reach = FileReach::default();
        let role = self.role_around(file);
        let inside = self.path_from_home(file);
        let templates = &self.project.layers.templates;
        let names_file = |text: &str| {
            let is_name = |text: &str| {
                let is_vague = is_any_name(text) || has_only_extension(text);
                let last_part = text.rsplit('/').next().unwrap_or(text).replace('*', "{{ }}");
                let names_it = !is_any_name(&last_part) && fits(&last_part, file_name(file));
                !is_vague && may_name(text, inside) && (or_directory || names_it)
            };
            if is_template(text) && has_lookup(text) {
                return templates.mentions(text).paths.iter().any(|path| is_name(path));
            }
            // Many roles have a file such as `nginx.conf`.
            role.is_none_or(|role| has_word(text, file_name(role)))
                && !text.contains('\n')
                && is_name(text)
        };
        for (text, hosts) in self.strings_like_paths() {
            if names_file(text) {
                reach.hosts.extend(hosts.iter().map(|host| (*host, BTreeSet::new())));
            }
        }
        reach
    }

    /// Lists the strings in all values that may name a file, each with its hosts.
    ///
    /// A plain word may be anything, so a string must have a dot, a slash or a lookup.
    fn strings_like_paths(&self) -> &HashMap<String, Vec<usize>> {
        self.strings_like_paths.get_or_init(|| {
            let mut strings: HashMap<String, Vec<usize>> = HashMap::new();
            for values in &self.hosts {
                for variant in values.keys.iter().flat_map(|key| values.variants(*key)) {
                    for (_, leaf) in variant.answer.value.leaves() {
                        let Some(text) = leaf.as_str() else { continue };
                        if text.contains(['.', '/']) || is_template(text) && has_lookup(text) {
                            strings.entry_ref(text).or_default().push(values.host);
                        }
                    }
                }
            }
            strings
        })
    }
}

//! Finds the templates and the tasks that may read a variable or a group. It searches their text, and parses none.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use hashbrown::HashMap;
use strata_files::path;

use super::{FileReach, Reach};
use crate::discover::{files_below, is_inside, is_yaml, text_of};
use crate::names::{has_word, may_read_any_group};
use crate::plays::{Play, ScopeId, Target, Use};
use crate::shared::{HOSTS_OF_PLAY, SharedChanges};

impl<'p> Reach<'p> {
    /// Lists the templates and the tasks that may read something which differs for other hosts, each with its name.
    pub fn readers_of(&self, shared: &SharedChanges) -> Vec<(String, String)> {
        let mut readers = Vec::new();
        if shared.groups.is_empty() && shared.keys.is_empty() && shared.plays.is_empty() {
            return readers;
        }
        for (file, text) in self.texts() {
            readers.extend(shared.input_of(text).map(|input| (file.clone(), input)));
        }
        readers
    }

    /// Finds the hosts of one of the [readers](Self::readers_of). In a playbook, those are the hosts of the reading plays.
    pub fn of_reader(&self, file: &str, input: &str, shared: &SharedChanges) -> FileReach {
        let mut reach = self.of_reading_plays(file, shared).unwrap_or_else(|| self.of_file(file));
        if HOSTS_OF_PLAY.contains(&input) {
            reach.unplaced.clear();
            reach.hosts.retain(|_, scopes| {
                scopes.retain(|scope| shared.plays.contains(&scope.play));
                !scopes.is_empty()
            });
        }
        reach
    }

    fn of_reading_plays(&self, playbook: &str, shared: &SharedChanges) -> Option<FileReach> {
        let mut reach = FileReach::default();
        let mut verdicts = HashMap::new();
        for (host, plays) in self.runs_of(playbook)? {
            for (scope, body) in plays {
                let is_reader = *verdicts.entry((scope, host.is_some())).or_insert_with(|| {
                    let mut text = String::new();
                    for (path, leaf) in body.leaves() {
                        // The path has keywords such as `with_inventory_hostnames`.
                        let _ = writeln!(text, "{path}: {}", leaf.as_str().unwrap_or_default());
                    }
                    shared.input_of(&text).is_some()
                });
                if is_reader {
                    match host {
                        Some(host) => reach.hosts.entry(host).or_default().insert(scope),
                        None => reach.unplaced.insert(scope),
                    };
                }
            }
        }
        Some(reach)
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

    fn is_of_play(&self, file: &str, play: &'p Play) -> bool {
        let is_included = |used: &'p Use| matches!(&used.target, Target::File { path, .. } if self.identity(path) == file);
        self.identity(&play.file) == file || play.effects.uses.iter().any(is_included)
    }

    pub(super) fn texts(&self) -> &[(String, String)] {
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

impl SharedChanges {
    /// Names something that differs, and that a template or a task may read.
    fn input_of(&self, text: &str) -> Option<String> {
        for group in &self.groups {
            let name = format!("groups.{group}");
            if has_word(text, &name)
                || text.contains(&format!("groups['{group}']"))
                || text.contains(&format!("groups[\"{group}\"]"))
            {
                return Some(name);
            }
        }
        if !self.groups.is_empty() && may_read_any_group(text) {
            return Some("groups".to_owned());
        }

        let mut lines: Vec<_> = text.lines().filter(|line| line.contains("hostvars")).collect();
        if lines.iter().any(|line| makes_alias(line)) {
            lines = vec![text];
        }
        for key in &self.keys {
            if lines.iter().any(|line| has_word(line, key)) {
                return Some(key.clone());
            }
        }

        if self.plays.is_empty() {
            return None;
        }
        HOSTS_OF_PLAY.into_iter().find(|name| has_word(text, name)).map(str::to_owned)
    }
}

/// Whether a line has a statement such as `set peer = hostvars[name]`. After it, any line may read another host.
fn makes_alias(line: &str) -> bool {
    for rest in line.split("{%").skip(1) {
        let statement = rest.split("%}").next().unwrap_or(rest);
        let binds_name = has_word(statement, "set") || has_word(statement, "for");
        if binds_name && statement.contains("hostvars") {
            return true;
        }
    }
    false
}

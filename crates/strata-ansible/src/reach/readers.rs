//! Finds the templates and the tasks that may read a variable or a group. It searches their text, and parses none.

use std::collections::BTreeSet;

use strata_files::path;

use super::Reach;
use crate::changes::SharedChanges;
use crate::discover::{files_below, is_inside, is_yaml, text_of};
use crate::names::{has_word, may_read_any_group};
use crate::plays::{Play, ScopeId, Target, Use};

impl<'p> Reach<'p> {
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
            let has_alias =
                text.lines().any(|line| line.contains("hostvars") && line.contains(" set "));
            let names_key = |key: &&String| {
                let is_near = |line: &&str| line.contains("hostvars") || has_alias;
                text.contains("hostvars")
                    && text.lines().filter(is_near).any(|line| has_word(line, key))
            };
            if let Some(group) = shared.groups.iter().find(names_group) {
                readers.push((file.clone(), format!("groups.{group}")));
            } else if !shared.groups.is_empty() && may_read_any_group(text) {
                readers.push((file.clone(), "groups".to_owned()));
            } else if let Some(key) = shared.keys.iter().find(names_key) {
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

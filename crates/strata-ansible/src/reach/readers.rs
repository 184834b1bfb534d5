//! Finds the templates and the tasks that may read a variable or a group.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use hashbrown::HashMap;
use strata_files::path;
use strata_value::Value;

use super::{FileReach, Reach};
use crate::discover::{files_below, is_inside, loose_templates, text_of};
use crate::jinja::{Mentions, Templates, is_template};
use crate::names::has_word;
use crate::plays::{Play, ScopeId, Target, Use};
use crate::shared::{HOSTS_OF_PLAY, SharedChanges, may_be_named};
use crate::store::Content;

/// A text without any of these reads nothing of other hosts, and needs no parsing.
const SIGNS_OF_PEERS: [&str; 5] =
    ["groups", "hostvars", "inventory_hostnames", "play_batch", "play_hosts"];

/// The keywords and arguments that take Jinja without braces.
const EXPRESSIONS: [&str; 6] = ["changed_when", "failed_when", "that", "until", "var", "when"];

/// A template, or a file of YAML that a play reads.
pub(super) struct SourceText {
    pub file: String,
    pub text: String,
    /// `None` for a template.
    pub data: Option<Value>,
    mentions: OnceLock<Arc<Mentions>>,
}

impl<'p> Reach<'p> {
    /// Lists the templates and the tasks that may read something which differs for other hosts, each with its name.
    pub fn readers_of(&self, shared: &SharedChanges) -> Vec<(String, String)> {
        let mut readers = Vec::new();
        if shared.is_empty() {
            return readers;
        }
        for source in self.texts() {
            if SIGNS_OF_PEERS.iter().any(|sign| source.text.contains(sign))
                && let Some(input) = shared.input_of(self.mentions_of(source))
            {
                readers.push((source.file.clone(), input));
            }
        }
        readers
    }

    pub(super) fn mentions_of<'s>(&self, source: &'s SourceText) -> &'s Mentions {
        source.mentions.get_or_init(|| match &source.data {
            Some(data) => Arc::new(self.mentions_in(data)),
            None => self.project.layers.templates.mentions_in_file(&source.text),
        })
    }

    fn mentions_in(&self, data: &Value) -> Mentions {
        let mut mentions = Mentions::default();
        add_mentions(data, false, &self.project.layers.templates, &mut mentions);
        mentions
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
                let is_reader = *verdicts
                    .entry((scope, host.is_some()))
                    .or_insert_with(|| shared.input_of(&self.mentions_in(&body)).is_some());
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
        if key.starts_with("ansible_")
            || id.scope == 0 && play.effects.any_unseen_source().is_some()
        {
            return true;
        }
        for source in self.texts() {
            // `vars`, `hostvars` and the lookup `vars` take a computed name.
            let names_key = has_word(&source.text, key)
                || source.text.contains("vars") && may_be_named(key, self.mentions_of(source));
            if names_key && self.may_use(id, source) {
                return true;
            }
        }
        false
    }

    /// Whether any task or template reads a variable.
    pub(crate) fn is_read(&self, name: &str) -> bool {
        self.texts()
            .iter()
            .any(|it| has_word(&it.text, name) && self.mentions_of(it).variables.contains(name))
    }

    /// Lists the lines of the tasks, the templates and the values that read a variable, each with its file.
    pub fn lines_that_read(&self, name: &str) -> BTreeSet<(String, usize)> {
        let store = &self.project.layers.store;
        let home = store.files.identity(".");
        let mut lines = BTreeSet::new();
        for source in self.texts().iter().filter(|source| has_word(&source.text, name)) {
            let mentions = self.mentions_of(source);
            let is_of_peers =
                mentions.variables.contains("hostvars") && mentions.words.contains(name);
            if !mentions.variables.contains(name) && !is_of_peers {
                continue;
            }
            for (number, line) in (1..).zip(source.text.lines()) {
                // In YAML, a name before a colon is a key. In a template, plain text may have the same word.
                let code = match &source.data {
                    Some(_) => line
                        .trim_start_matches([' ', '-'])
                        .strip_prefix(&format!("{name}:"))
                        .unwrap_or(line),
                    None => line.find('{').map_or(line, |start| &line[start..]),
                };
                let is_plain = source.data.is_none() && !line.contains(['{', '}']);
                if has_word(code, name) && !is_plain && !line.trim_start().starts_with("- name:") {
                    lines.insert((path::from_directory(&home, &source.file), number));
                }
            }
        }
        let layers = self.hosts.iter().flat_map(|values| &values.levels).map(|level| &level.layer);
        let mut seen = hashbrown::HashSet::new();
        for layer in layers.filter(|layer| seen.insert(Arc::as_ptr(layer))) {
            for entry in &layer.values {
                let inputs = self.project.inputs_of(&entry.value);
                let origins =
                    inputs.iter().filter(|(input, _)| input == name).map(|(_, origin)| origin);
                let places = origins.filter_map(|origin| store.sources.locate(origin.address()?));
                lines.extend(places.map(|place| (place.file.name().to_owned(), place.line)));
            }
        }
        lines
    }

    /// Whether a scope may run a file of tasks, or render a template.
    fn may_use(&self, id: ScopeId, source: &SourceText) -> bool {
        let play = &self.project.plays.all[id.play];
        let role = play.scopes[id.scope].directories.first();
        let file = &source.file;
        // The playbook has the conditions and the keywords of its roles.
        if *file == self.identity(&play.file) || *file == self.identity(&play.playbook) {
            return true;
        }
        if role.is_some_and(|role| is_inside(file, &self.identity(role))) {
            return true;
        }
        if self.role_around(file).is_some() {
            return false;
        }
        // Any task may use a template outside of the roles.
        source.data.is_none() || role.is_none() && self.is_of_play(file, play)
    }

    fn is_of_play(&self, file: &str, play: &'p Play) -> bool {
        let is_included = |used: &'p Use| matches!(&used.target, Target::File { path, .. } if self.identity(path) == file);
        self.identity(&play.file) == file || play.effects.uses.iter().any(is_included)
    }

    pub(super) fn texts(&self) -> &[SourceText] {
        self.texts.get_or_init(|| {
            let project = self.project;
            let store = &project.layers.store;
            let mut tops = BTreeSet::new();
            let mut data_files = project.plays.files.clone();
            for play in &project.plays.all {
                tops.insert(path::parent(&play.file));
                for scope in &play.scopes {
                    tops.extend(scope.directories.first().map(String::as_str));
                }
                for used in &play.effects.uses {
                    if let Target::File { path, .. } = &used.target {
                        data_files.insert(path.clone());
                    }
                }
            }
            let mut files = data_files.clone();
            files.extend(project.named_templates());
            files.extend(loose_templates(store, &project.directory));
            for top in tops {
                files.extend(files_below(store, &path::join(top, "templates"), &|_| true));
            }

            let mut texts = Vec::new();
            for file in &files {
                let Some(text) = text_of(store, file) else { continue };
                let mut data = None;
                if data_files.contains(file)
                    && let Some(document) = store.document(file)
                    && let Content::Plain(value) = &document.content
                {
                    data = Some(value.clone());
                }
                texts.push(SourceText {
                    file: store.files.identity(file),
                    text,
                    data,
                    mentions: OnceLock::new(),
                });
            }
            texts
        })
    }
}

/// Adds the mentions of all strings in YAML. Below some keys, a string without braces is an expression.
pub(crate) fn add_mentions(
    value: &Value,
    is_expression: bool,
    templates: &Templates,
    all: &mut Mentions,
) {
    if let Some(map) = value.as_map() {
        for entry in map {
            let name = entry.key.as_str().unwrap_or_default();
            if name.starts_with("with_") && name.ends_with("inventory_hostnames") {
                all.variables.insert("groups".to_owned());
            }
            add_mentions(&entry.value, EXPRESSIONS.contains(&name), templates, all);
        }
    } else if let Some(members) = value.as_seq() {
        for member in members {
            add_mentions(member, is_expression, templates, all);
        }
    } else if let Some(text) = value.as_str() {
        if is_template(text) {
            all.add(&templates.mentions(text));
        } else if is_expression {
            all.add(&templates.mentions(&format!("{{{{ {text} }}}}")));
        }
    }
}

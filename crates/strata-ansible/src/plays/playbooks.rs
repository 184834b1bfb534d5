//! Reads playbooks, and follows their imports.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::Diagnostic;
use strata_files::path;
use strata_value::{Key, Origin, Value};

use super::roles::{PlayReader, Position};
use super::steps::Phase;
use super::{
    Condition, Missing, Play, Plays, Targets, member, members, short_name, without_repeats,
};
use crate::config::Config;
use crate::layers::{Layers, Level, Rank, variables_in};
use crate::search::Search;
use crate::shape::{self, TOP};
use crate::store::Content;

/// The most plays of one project. Imports with variables could multiply them without end.
const MAX_PLAYS: usize = 20_000;

/// The deepest nesting of imports, includes and roles.
pub(super) const MAX_DEPTH: usize = 40;

/// In the order in which Ansible loads them, which decides between the roles that they import.
const TASK_LISTS: [(&str, Phase); 4] = [
    ("handlers", Phase::Handlers),
    ("pre_tasks", Phase::Before),
    ("post_tasks", Phase::After),
    ("tasks", Phase::Tasks),
];

pub(super) struct Loader<'l> {
    pub layers: &'l Layers,
    pub config: &'l Config,
    /// Where Ansible runs.
    pub home: &'l str,
    pub targets: &'l Targets,
    pub plays: Plays,
    /// The playbooks that are being read, outermost first.
    open: Vec<String>,
}

/// What the imports around a playbook add to its plays.
#[derive(Clone, Default)]
struct Import {
    /// The outermost playbook that adds anything.
    playbook: Option<String>,
    /// Weakest first.
    variables: Vec<Level>,
    conditions: Vec<Condition>,
    /// The playbooks that add anything.
    files: Vec<String>,
}

/// Reads some playbooks. One that another of them imports counts only with what that import adds.
pub(crate) fn read(
    layers: &Layers,
    config: &Config,
    home: &str,
    paths: &[String],
    targets: &Targets,
) -> Plays {
    let mut loader =
        Loader { layers, config, home, targets, plays: Plays::default(), open: Vec::new() };
    let mut imported = BTreeSet::new();
    for file in paths {
        for entry in loader.list_in(file) {
            imported.extend(import_of(&entry).and_then(|name| loader.imported_path(file, name)));
        }
    }
    let (inner, outer): (Vec<_>, Vec<_>) = paths.iter().partition(|file| imported.contains(*file));
    for file in outer.into_iter().chain(inner) {
        if !loader.plays.by_playbook.contains_key(file) {
            let positions = loader.playbook(file, &Import::default());
            loader.pass_on_names(&positions);
        }
    }
    loader.plays
}

impl Loader<'_> {
    /// Returns the members of a file of plays or tasks. After an error, there are none.
    pub(super) fn list_in(&mut self, file: &str) -> Vec<Value> {
        let Some(value) = self.value_in(file) else { return Vec::new() };
        if value.as_seq().is_none() {
            self.error(
                file,
                value.origin(),
                "expected a list of plays or tasks",
                "start each with `- `",
            );
            return Vec::new();
        }
        members(Some(&value))
    }

    /// Returns `None` for a file that is missing, empty, encrypted or broken.
    pub(super) fn value_in(&mut self, file: &str) -> Option<Value> {
        let document = self.layers.store.document(file)?;
        self.plays.files.insert(file.to_owned());
        match &document.content {
            Content::Plain(value) if !value.is_null() => return Some(value.clone()),
            Content::Broken(errors) => {
                self.plays.errors.insert(file.to_owned(), errors.clone());
            }
            _ => {}
        }
        None
    }

    pub(super) fn error(&mut self, file: &str, origin: Origin, message: &str, hint: &str) {
        let error = Diagnostic::error("ansible-structure", message).at(span(origin), "").hint(hint);
        self.plays.errors.entry(file.to_owned()).or_default().push_once(error);
    }

    /// Returns the level for the `vars` of a play, a role or a task.
    pub(super) fn level_of(
        &mut self,
        owner: &Value,
        file: &str,
        rank: Rank,
        name: &Arc<str>,
    ) -> Option<Level> {
        let written = member(owner, "vars")?;
        let Some(variables) = variables_in(written) else {
            self.error(
                file,
                written.origin(),
                "variables must be a map",
                "write each as `name: value`",
            );
            return None;
        };
        let layer = self.layers.of_section(file, &variables)?;
        Some(Level::new(rank, name, layer))
    }

    pub(super) fn line_of(&self, value: &Value) -> usize {
        let Some(address) = value.origin().address() else { return 0 };
        let file = self.layers.store.sources.file_at(address);
        file.map_or(0, |file| file.line_at(address - file.base()))
    }

    /// Returns the positions of its plays.
    fn playbook(&mut self, file: &str, import: &Import) -> Vec<usize> {
        if import.playbook.is_none()
            && let Some(known) = self.plays.by_playbook.get(file)
            && known.iter().all(|at| self.plays.all[*at].playbook == self.plays.all[*at].file)
        {
            return known.clone();
        }
        self.open.push(file.to_owned());
        let mut positions = Vec::new();
        for entry in self.list_in(file) {
            if self.plays.all.len() >= MAX_PLAYS || positions.len() >= MAX_PLAYS {
                let message = format!("there are more than {MAX_PLAYS} plays");
                self.error(
                    file,
                    entry.origin(),
                    &message,
                    "list fewer `playbooks` in `strata.toml`",
                );
                break;
            } else if let Some(name) = import_of(&entry) {
                positions.extend(self.import(file, &entry, name, import));
            } else if let Some(pattern) = member(&entry, "hosts") {
                positions.push(self.add_play(file, &entry, pattern, import));
            } else {
                self.error(
                    file,
                    entry.origin(),
                    "the play has no `hosts`",
                    "name a group or a host",
                );
            }
        }
        self.open.pop();
        let known = self.plays.by_playbook.entry(file.to_owned()).or_default();
        known.extend(&positions);
        positions
    }

    fn import(&mut self, file: &str, entry: &Value, name: &Value, outer: &Import) -> Vec<usize> {
        let target = self.imported_path(file, name).filter(|path| self.layers.store.is_file(path));
        let Some(target) = target else {
            // It has a computed name, or comes from a collection. A play without a pattern stands for it.
            self.plays.unread_imports.extend(name.as_str().map(str::to_owned));
            let position = self.add_play(file, entry, &Value::NULL, outer);
            let places =
                self.imported_path(file, name).filter(|path| crate::discover::is_yaml(path));
            self.plays.all[position].effects.missing.extend(places.map(|place| Missing {
                noun: "playbook",
                name: name.clone(),
                file: file.to_owned(),
                places: vec![place],
                scope: 0,
                conditions: None,
            }));
            return vec![position];
        };
        if self.open.contains(&target) || self.open.len() > MAX_DEPTH {
            self.error(
                file,
                name.origin(),
                "the imports of playbooks form a cycle",
                "remove one of them",
            );
            return Vec::new();
        }
        let mut import = outer.clone();
        let owner = format!("import in {file}").into();
        import.variables.splice(0..0, self.level_of(entry, file, Rank::Play, &owner));
        for expression in members(member(entry, "when")) {
            import.conditions.push(Condition { expression, scope: None });
        }
        if !import.variables.is_empty() || !import.conditions.is_empty() {
            import.playbook.get_or_insert_with(|| file.to_owned());
            import.files.push(file.to_owned());
        }
        self.playbook(&target, &import)
    }

    /// Returns the position of the new play.
    fn add_play(&mut self, file: &str, play: &Value, pattern: &Value, import: &Import) -> usize {
        let line = self.line_of(play);
        let owner = format!("play in {file}").into();
        let mut variables = Vec::from_iter(self.level_of(play, file, Rank::Play, &owner));
        variables.extend(import.variables.iter().cloned());

        let layers = self.layers;
        let mut position = Position::of_play(file, line, import.conditions.clone());
        position.keywords.sources.clone_from(&import.files);
        position.keywords.inherit(play);
        let files = members(member(play, "vars_files"));
        // The values show what a plain file adds, but not what an encrypted, absent or computed one does.
        let mut unseen_files = files.clone();
        unseen_files.retain(|name| !self.is_plain_variable_file(file, name));
        position.keywords.add("vars_files", unseen_files);

        let mut reader = PlayReader::new(self, path::parent(file), &position);
        if pattern.is_null() {
            reader.add_unread("playbook", import_of(play).unwrap_or(play), &position);
        }
        reader.listed_roles(&members(member(play, "roles")), &position.in_phase(Phase::Roles));
        for (name, phase) in TASK_LISTS {
            reader.tasks(&members(member(play, name)), &position.in_phase(phase));
        }
        reader.effects.steps.sort_by_key(|step| step.keywords.phase);
        for prompt in members(member(play, "vars_prompt")) {
            reader
                .effects
                .set_names
                .extend(member(&prompt, "name").and_then(Value::as_str).map(Key::new));
        }

        let play = Play {
            playbook: import.playbook.clone().unwrap_or_else(|| file.to_owned()),
            file: file.to_owned(),
            line,
            name: member(play, "name").and_then(Value::as_str).map(str::to_owned),
            pattern: pattern.clone(),
            variables: layers.segment(variables),
            variable_files: files.iter().map(|entry| members(Some(entry))).collect(),
            defaults: layers.segment(without_repeats(reader.defaults)),
            exports: layers.segment(without_repeats(reader.exports)),
            scopes: reader.scopes,
            effects: reader.effects,
        };
        self.plays.all.push(play);
        self.plays.all.len() - 1
    }

    /// A fact that a task sets lasts until the end of the run.
    fn pass_on_names(&mut self, positions: &[usize]) {
        for pair in positions.windows(2) {
            let earlier = &self.plays.all[pair[0]].effects;
            let names = (earlier.set_names.clone(), earlier.loaded_names.clone());
            let later = &mut self.plays.all[pair[1]].effects;
            later.set_names.extend(names.0);
            later.loaded_names.extend(names.1);
        }
    }

    /// Finds the file for a name in a playbook that needs no host.
    fn path_of(&self, playbook: &str, name: &Value, folder: &'static str) -> Vec<String> {
        let directory = path::parent(playbook);
        let mut name = name.as_str().unwrap_or_default().to_owned();
        if let Some((start, rest)) = name.split_once("}}")
            && start.replace(' ', "") == "{{playbook_dir"
        {
            name = format!("{TOP}{directory}{rest}");
        }
        let search = Search::new(folder, &[directory.to_owned()]);
        let is_exact = !name.is_empty() && shape::is_exact(&shape::of_written(&name));
        if is_exact { search.places(&name, &self.layers.store) } else { Vec::new() }
    }

    fn imported_path(&self, playbook: &str, name: &Value) -> Option<String> {
        self.path_of(playbook, name, ".").pop()
    }

    fn is_plain_variable_file(&mut self, playbook: &str, name: &Value) -> bool {
        let places = self.path_of(playbook, name, "vars");
        let Some(layer) = places.iter().find_map(|it| self.layers.of_vars_files(it)) else {
            return false;
        };
        self.plays.variable_files.insert(layer.file.clone());
        if layer.errors.has_errors() {
            self.plays.errors.insert(layer.file.clone(), layer.errors.clone());
        }
        !layer.is_encrypted && !layer.errors.has_errors()
    }
}

/// Lists the names of files in a play or in an import of one, other than those in tasks.
pub(crate) fn names_of_files(entry: &Value) -> Vec<Value> {
    members(import_of(entry).or(member(entry, "vars_files")))
}

fn import_of(entry: &Value) -> Option<&Value> {
    let is_import = |key: Key| key.as_str().map(short_name) == Some("import_playbook");
    entry.as_map()?.iter().find(|entry| is_import(entry.key)).map(|entry| &entry.value)
}

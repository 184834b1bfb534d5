//! [`Trace`]: what a task reads on a host, and two hashes of what it does there.
//!
//! The *digest* covers what is known, and the *symbol* what the unknown parts are made of. If the digests of two
//! revisions differ, the task does something else. If only the symbols do, it may.

use std::sync::{Arc, OnceLock};

use strata_value::{Entry, Key, Map, Value};

use super::Details;
use super::walk::{Turn, Walk};
use crate::jinja::{Record, Sketch, digest, digest_of_value, shape_of};
use crate::layers::Layer;
use crate::placement::LOCAL_NAMES;
use crate::plays::{Action, Phase, is_expression, is_inherited, is_keyword, member};
use crate::search::Search;
use crate::shape::{self, HOLE, OR, TOP};

#[derive(Default)]
pub(crate) struct Trace {
    /// One for each time that the task runs, or may.
    pub(super) turns: Vec<TracedTurn>,
    /// For each of the includes around the task, and then for the task.
    pub(super) records: Vec<Record>,
    /// For a computed name, its shapes.
    pub(super) names: Vec<String>,
    /// The files of `include_vars`, each with whether it is certain.
    pub(super) loaded: Vec<(Arc<Layer>, bool)>,
    pub(super) details: OnceLock<Details>,
}

#[derive(Clone, Copy)]
pub(super) struct TracedTurn {
    pub digest: u64,
    pub symbol: u64,
    /// Whether a name with an unknown part has led to it.
    pub is_guess: bool,
}

impl TracedTurn {
    /// The order of the parts plays no part, as that of a task's arguments does not.
    fn add(&mut self, name: &str, known: u64, symbol: u64) {
        self.digest = self.digest.wrapping_add(digest(&(name, known)));
        self.add_symbol(name, symbol);
    }

    fn add_symbol(&mut self, name: &str, symbol: u64) {
        if symbol != 0 {
            self.symbol = self.symbol.wrapping_add(digest(&(name, symbol)));
        }
    }
}

impl Walk<'_> {
    /// Returns `None` if the task does nothing in this turn.
    pub(super) fn trace_turn(&mut self, turn: &Turn) -> Option<TracedTurn> {
        let step = self.step();
        let mut traced = TracedTurn {
            digest: digest(&step.module),
            symbol: turn.symbol,
            is_guess: turn.is_guess,
        };
        match &step.action {
            Action::Choice { .. } => return Some(traced),
            Action::Load { search, name } => {
                self.trace_load(search, name, turn, &mut traced);
                return Some(traced);
            }
            Action::Unread => self.trace_unread(turn, &mut traced),
            _ => {}
        }
        let source = step.source();
        // The content of a file counts, and not its name.
        let is_source = |value: &Value| {
            matches!(step.action, Action::Template | Action::Copy)
                && source.is_some_and(|it| std::ptr::eq(it.0, value))
        };
        for entry in
            step.arguments.as_map().into_iter().flatten().filter(|it| !is_source(&it.value))
        {
            let sketch = self.trace_entry(entry, turn, &mut traced);
            self.trace_paths_in(entry.key, &sketch, turn, &mut traced);
        }
        let of_groups =
            step.keywords.defaults.iter().filter(|it| it.key.to_string().starts_with("group/"));
        for entry in self.own_keywords().chain(&step.keywords.inherited).chain(of_groups) {
            self.trace_entry(entry, turn, &mut traced);
        }
        for handler in &step.keywords.notify {
            let sketch = self.sketch(self.last(), turn, handler);
            traced.add("notify", sketch.digest(), sketch.symbol);
        }
        let lacks_source = matches!(step.action, Action::Template | Action::Copy)
            && ["src", "content"].iter().all(|name| member(&step.arguments, name).is_none());
        if let Some((written, folder)) = source {
            let name = self.name_of_source(written, turn);
            self.trace_source(&name, folder, turn, &mut traced)?;
        } else if lacks_source {
            // All arguments come from one template.
            let folder = if step.action == Action::Template { "templates" } else { "files" };
            self.trace_source(HOLE, folder, turn, &mut traced)?;
        }
        Some(traced)
    }

    /// Lists the keywords that only the task itself has, other than those whose effect shows in its turns and arguments.
    fn own_keywords(&self) -> impl Iterator<Item = &'_ Entry> + use<'_> {
        let step = self.step();
        step.task.as_map().into_iter().flatten().filter(move |entry| {
            let name = entry.key.as_str().unwrap_or_default();
            let is_shown = ["args", "loop", "loop_control", "notify", "tags", "vars", "when"]
                .contains(&name)
                || name.starts_with("with_")
                || name == "name" && step.keywords.phase != Phase::Handlers;
            is_keyword(name) && !is_inherited(name) && !is_shown
        })
    }

    fn trace_entry(&self, entry: &Entry, turn: &Turn, traced: &mut TracedTurn) -> Sketch {
        let name = entry.key.as_str().unwrap_or_default();
        let sketch = if is_expression(&self.step().module, name) {
            self.with_evaluator(self.last(), turn, |it| it.sketch_expressions(&entry.value))
        } else {
            self.sketch(self.last(), turn, &entry.value)
        };
        if !sketch.is_omitted() {
            traced.add(name, sketch.digest(), sketch.symbol);
        }
        sketch
    }

    /// Any word of an argument may be a file that the task reads on the machine of the run.
    fn trace_paths_in(&self, key: Key, argument: &Sketch, turn: &Turn, traced: &mut TracedTurn) {
        for (_, leaf) in
            argument.value.leaves().filter(|_| !matches!(key.as_str(), Some("dest" | "msg")))
        {
            let text = shape_of(leaf);
            for word in shape::arguments(&text).filter(|word| word.contains(['.', '/'])) {
                let is_relative = !word.starts_with(['/', '~', '$', '-']) && !shape::is_blank(word);
                if word.starts_with(TOP) || is_relative && self.is_local(turn) {
                    let name =
                        format!("{}{HOLE}", word.trim_start_matches("./").replace('*', HOLE));
                    traced.add_symbol(word, self.changes_at(self.last(), "files", &name).digest);
                }
            }
        }
    }

    /// Whether the task runs on the machine that has the repository.
    fn is_local(&self, turn: &Turn) -> bool {
        let is_local = |value: &Value| {
            value.as_str().is_some_and(|it| it == "local" || LOCAL_NAMES.contains(&it))
        };
        let step = self.step();
        member(&step.task, "local_action").is_some()
            || step.keywords.inherited.iter().any(|entry| is_local(&entry.value))
            || self
                .with_context(self.last(), turn, |it| it.find("ansible_connection"))
                .values()
                .iter()
                .any(is_local)
    }

    /// Returns `None` if `first_found` finds nothing.
    fn trace_source(
        &self,
        name: &str,
        folder: &'static str,
        turn: &Turn,
        traced: &mut TracedTurn,
    ) -> Option<()> {
        let project = self.tasks.project;
        let changes = self.changes_at(self.last(), folder, name);
        let found = project.find(&self.step().search(folder, self.play()), name);
        if found.files.is_empty() && name.contains(OR) && shape::is_exact(name) {
            return None;
        }
        if !found.is_certain {
            traced.add("src", digest(name), self.symbol_of_source(turn));
            traced.add_symbol("files", changes.digest);
        }
        for file in &found.files {
            let sketch = (folder == "templates").then(|| self.sketch_template(file, turn));
            match sketch {
                Some(sketch) if found.is_certain => {
                    traced.add("content", sketch.digest(), sketch.symbol);
                    traced.add_symbol(
                        "files",
                        if project.plain_text(file).is_none() { changes.digest } else { 0 },
                    );
                }
                Some(sketch) => traced.add_symbol(file, digest(&(sketch.digest(), sketch.symbol))),
                // The path stands for all that has not changed, so Strata need not read it.
                None if found.is_certain => {
                    let path = Some(file).filter(|file| project.changed(file).is_none());
                    traced.add("content", digest(&(path, changes.digest)), 0);
                }
                None => break,
            }
        }
        // Git also has the mode of a file, but Strata does not. The address tells the revisions apart.
        let mode = member(&self.step().arguments, "mode").and_then(Value::as_str);
        if mode == Some("preserve") && !changes.identities.is_empty() {
            traced.add_symbol("mode", digest(&std::ptr::from_ref(project)));
        }
        // A directory as `dest` gets a file with the name of the source.
        if member(&self.step().arguments, "dest")
            .and_then(Value::as_str)
            .is_some_and(|it| it.ends_with('/'))
        {
            traced.add(
                "name",
                digest(&found.files.first().map(|it| strata_files::path::file_name(it))),
                0,
            );
        }
        traced.add("directory", name.ends_with('/').into(), 0);
        Some(())
    }

    fn symbol_of_source(&self, turn: &Turn) -> u64 {
        self.step()
            .source()
            .map_or(0, |(written, _)| self.sketch(self.last(), turn, written).symbol)
    }

    fn trace_load(&mut self, search: &Search, name: &Value, turn: &Turn, traced: &mut TracedTurn) {
        let project = self.tasks.project;
        let name = self.sketch(self.last(), turn, name).shape();
        traced.add_symbol("files", self.changes_at(self.last(), search.folder, &name).digest);
        let found = project.find(search, &name);
        for mut layer in found.files.iter().filter_map(|file| project.layers.of_file(file)) {
            let values =
                Value::map(layer.definitions.iter().map(|it| it.entry.clone()).collect::<Vec<_>>());
            traced.add(&layer.file, digest_of_value(&values), 0);
            if let Some(container) = member(&self.step().arguments, "name").and_then(Value::as_str)
            {
                let inside = Map::from_iter([(Key::new(container), values)]);
                layer = project.layers.of_section(&layer.file, &inside).unwrap_or(layer);
            }
            self.trace.loaded.push((layer, found.is_certain && turn.doubt.is_none()));
        }
    }

    /// A role that Strata cannot read may read any file outside of the other roles. An unknown one may be any of those.
    fn trace_unread(&self, turn: &Turn, traced: &mut TracedTurn) {
        let project = self.tasks.project;
        let name = self.step().task.as_str().unwrap_or_default();
        let in_project = format!("{TOP}{}/{HOLE}", project.directory);
        let in_repository = format!("{HOLE}/{HOLE}");
        let mut places = vec![("files", HOLE), ("files", &in_project), ("files", name)];
        places.extend((!shape::is_exact(name)).then_some(("roles", &*in_repository)));
        for (folder, name) in places {
            traced.add_symbol(name, self.changes_at(self.last(), folder, name).digest);
        }
        for file in project.spare_templates_of_peers() {
            let sketch = self.sketch_template(file, turn);
            traced.add_symbol(file, digest(&(sketch.digest(), sketch.symbol)));
        }
    }
}

//! The files that the modules `template` and `copy` write.

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::Span;
use strata_files::path;
use strata_files::path::file_name;
use strata_value::{Key, Map, Marks, Value};

use super::TaskFailure;
use super::lines::{Line, lines_of};
use super::walk::{Turn, Walk};
use crate::discover::{files_below, is_jinja};
use crate::jinja::record_pieces;
use crate::jinja::{Page, Piece, Syntax, TemplateFile, add_new, is_template};
use crate::plays::{Action, member};
use crate::shape::{self, OR};

/// The content of a larger file is unknown, and counts as unchanged.
const MAX_BYTES: u64 = 64 << 20;

/// A file that a task gives a host.
#[derive(Clone)]
pub struct RenderedFile {
    /// Its path on the host. It may have unknown and hidden pieces, as a line does.
    pub destination: String,
    /// Its content. Hosts that read the same share it.
    pub lines: Arc<[Line]>,
    /// Its `mode`, `owner` and `group`, as far as they are known.
    pub attributes: Map,
    /// The names of those that the task sets to an unknown value.
    pub unknown_attributes: Vec<Key>,
    /// The path of its template or its source, as the project's files have it.
    pub source: Option<String>,
    /// The task.
    pub span: Span,
    /// The handlers that a change triggers.
    pub handlers: Vec<String>,
    /// Why the host may not get it.
    pub doubt: Option<String>,
    /// Why a change of it may be none, as behind a name with an unknown part.
    pub guess: Option<String>,
    /// It is equal in two revisions if the known parts are.
    pub digest: u64,
    /// It is equal in two revisions if the unknown parts are.
    pub symbol: u64,
    /// The variables that decide whether it does, and where.
    pub inputs: Vec<String>,
}

impl RenderedFile {
    /// The names that its [attributes](Self::attributes) may have.
    pub const ATTRIBUTES: [&str; 3] = ["mode", "owner", "group"];
}

impl Walk<'_> {
    pub(super) fn write(&mut self, turn: &Turn) {
        let step = self.step();
        let Some(written) = member(&step.arguments, "dest") else { return };
        let lines = lines_of(&self.page_of_string(written, turn).pieces, false);
        let destination: String = lines.iter().map(|line| line.shown.as_str()).collect();
        let mut turn = turn.clone();
        turn.inputs.extend(lines.into_iter().flat_map(|line| line.names));
        if self.flag("force", &turn) == Some(false) {
            turn.doubt = Some("it keeps an existing file".to_owned());
        }
        let Some((name, folder)) = step.source() else {
            if let Some(content) = member(&step.arguments, "content") {
                let page = self.page_of_string(content, &turn);
                self.add_file(destination, None, &page, &turn);
            }
            return;
        };
        turn.inputs.extend(self.names_read_by(name));
        match self.sources(name, folder, &turn) {
            Ok(sources) => {
                for (source, inside) in sources {
                    let destination = match inside {
                        Some(inside) => format!("{}/{inside}", destination.trim_end_matches('/')),
                        None if destination.ends_with('/') => {
                            destination.clone() + file_name(&source)
                        }
                        None => destination.clone(),
                    };
                    let page = self.page_of_file(&source, &turn);
                    self.add_file(destination, Some(source), &page, &turn);
                }
            }
            Err(reason) => {
                let page = self.unknown_page(name, reason);
                self.add_file(destination, None, &page, &turn);
            }
        }
    }

    /// Lists the files of a `src`. Those of a directory come with their paths below the destination.
    fn sources(
        &mut self,
        written: &Value,
        folder: &'static str,
        turn: &Turn,
    ) -> Result<Vec<(String, Option<String>)>, String> {
        let store = &self.tasks.project.layers.store;
        let name = self.name_of_source(written, turn);
        let search = self.step().search(folder, self.play());
        let found = self.tasks.project.find(&search, &name);
        let Some(source) = found.files.first().filter(|_| found.is_certain) else {
            let places = search.places(&name, store);
            if !shape::is_exact(&name) || name.contains(OR) {
                return Err("only a run can tell its source".to_owned());
            } else if places.is_empty() {
                return Err("its source is outside of the repository".to_owned());
            }
            // A name without Jinja needs no host, and is checked for all at once.
            if written.as_str().is_some_and(is_template) {
                let message = format!("the file `{}` does not exist", shape::shown(&name));
                self.add_failure(TaskFailure {
                    places,
                    ..Self::failure(message, span(written.origin()), turn)
                });
            }
            return Err("the repository lacks its source".to_owned());
        };
        if !store.is_directory(source) {
            return Ok(vec![(source.clone(), None)]);
        }
        let top = if name.ends_with('/') { source } else { path::parent(source) };
        let with_path = |file: String| {
            let inside = path::from_directory(top, &file);
            (file, Some(inside))
        };
        Ok(files_below(store, source, &|_| true).into_iter().map(with_path).collect())
    }

    fn page_of_file(&mut self, source: &str, turn: &Turn) -> Page {
        let (step, store) = (self.step(), &self.tasks.project.layers.store);
        let path: Arc<str> = store.files.display(source).into();
        let text = self.tasks.project.plain_text(source).filter(|_| !step.has_own_syntax());
        let Some(text) = text else {
            let bytes = store.files.read(source, MAX_BYTES).ok().flatten();
            let reason = if step.has_own_syntax() {
                "the task changes the syntax of its template"
            } else {
                "its source is encrypted, large or no text"
            };
            let bytes = bytes.as_deref().unwrap_or_default();
            return Page::of(Piece::of_unknown_file(&path, 1, bytes, reason.to_owned()));
        };
        if step.action == Action::Copy {
            let text = text.to_string();
            return Page::of(Piece { text, file: path, line: 1, ..Piece::default() });
        }
        let (inner, syntax) = self.for_template(source, turn);
        let (file, syntax) = (TemplateFile { path, text }, syntax.unwrap_or(Syntax::OF_FILES));
        let page = self.with_evaluator(self.last(), &inner, |it| it.page(&file, 1, syntax));
        if let Some((failure, position)) = &page.failure {
            let piece = page
                .pieces
                .get(*position)
                .filter(|piece| *piece.file == *store.files.display(source));
            let place =
                self.tasks.project.span_of_line(source, piece.map_or(1, |piece| piece.line));
            // The check of the changed files has a syntax error already, if it can tell that this is a template.
            let is_computed =
                step.source().and_then(|(name, _)| name.as_str()).is_some_and(is_template);
            let is_checked = is_jinja(source) || !is_computed;
            if !is_checked || self.tasks.project.error_in_template(source).is_none() {
                self.fail(failure, place, turn);
            }
        }
        page
    }

    /// Renders an argument of the task.
    pub(super) fn page_of_string(&self, written: &Value, turn: &Turn) -> Page {
        let is_of_words = self
            .step()
            .task
            .as_map()
            .into_iter()
            .flatten()
            .any(|it| it.value.origin() == written.origin());
        // In `content="a\nb"`, Ansible replaces the escapes.
        let Some(text) = written.as_str().filter(|text| !is_of_words || !text.contains('\\'))
        else {
            return self.unknown_page(
                written,
                "Strata does not evaluate this form of argument".to_owned(),
            );
        };
        let (path, line) = self.place_of(written);
        if !is_template(text) {
            return Page::of(Piece { text: text.to_owned(), file: path, line, ..Piece::default() });
        }
        let file = TemplateFile { path, text: text.into() };
        self.with_evaluator(self.last(), turn, |it| it.page(&file, line, Syntax::OF_VALUES))
    }

    fn unknown_page(&self, written: &Value, reason: String) -> Page {
        let (path, line) = self.place_of(written);
        let names = self.names_read_by(written);
        let source = crate::jinja::digest(written).to_le_bytes();
        Page::of(Piece { names, ..Piece::of_unknown_file(&path, line, &source, reason) })
    }

    /// Returns the file of an argument, and the line on which its text starts.
    fn place_of(&self, written: &Value) -> (Arc<str>, usize) {
        let store = &self.tasks.project.layers.store;
        let address = written.origin().address().unwrap_or_default();
        let line = store.sources.file_at(address).map_or(1, |file| {
            let offset = address - file.base();
            let is_block =
                file.text().get(offset as usize..).is_some_and(|rest| rest.starts_with(['|', '>']));
            file.line_at(offset) + usize::from(is_block)
        });
        (store.files.display(&self.step().file).into(), line)
    }

    /// Returns an argument of the task, if it is known.
    pub(super) fn argument(&self, name: &str, turn: &Turn) -> Option<Value> {
        self.known(member(&self.step().arguments, name)?, turn)
    }

    pub(super) fn known(&self, written: &Value, turn: &Turn) -> Option<Value> {
        let (value, is_secret) =
            self.with_evaluator(self.last(), turn, |it| it.watching(|| it.evaluate(written)));
        value.ok().map(|value| if is_secret { value.marked(Marks::SENSITIVE) } else { value })
    }

    pub(super) fn flag(&self, name: &str, turn: &Turn) -> Option<bool> {
        let value = self.argument(name, turn)?;
        let of_word =
            || Some(["yes", "true", "on", "1"].contains(&&*value.as_str()?.to_lowercase()));
        value.as_bool().or_else(of_word)
    }

    fn add_file(&mut self, destination: String, source: Option<String>, page: &Page, turn: &Turn) {
        let step = self.step();
        record_pieces(self.tasks.project.trail(), "content", &page.pieces);
        let mut lines = lines_of(&page.pieces, step.keywords.is_hidden);
        for line in &mut lines {
            self.add_indirect_inputs(&mut line.names, turn);
            self.add_indirect_inputs(&mut line.conditions, turn);
        }
        let mut attributes = Vec::new();
        let mut unknown_attributes = Vec::new();
        for name in RenderedFile::ATTRIBUTES {
            let Some(written) = member(&step.arguments, name) else { continue };
            let Some(value) = self.known(written, turn) else {
                unknown_attributes.push(Key::new(name));
                continue;
            };
            // YAML has read `0644` as a number.
            let mode = value.as_int().filter(|_| name == "mode").map(|mode| format!("{mode:04o}"));
            attributes.push((Key::new(name), mode.map_or(value, Value::string)));
        }
        let handlers = step
            .keywords
            .notify
            .iter()
            .map(|written| self.known(written, turn).unwrap_or(written.clone()));
        let handlers: Vec<_> = handlers.flat_map(|it| crate::plays::members(Some(&it))).collect();
        let mut inputs = turn.inputs.clone();
        self.add_indirect_inputs(&mut inputs, turn);
        self.details.get_or_insert_default().files.push(RenderedFile {
            destination,
            lines: lines.into(),
            attributes: Map::from_iter(attributes),
            unknown_attributes,
            source,
            span: span(step.task.origin()),
            handlers: handlers.iter().filter_map(Value::as_str).map(str::to_owned).collect(),
            doubt: turn.doubt.clone(),
            guess: turn.doubt.clone().filter(|_| turn.is_guess),
            digest: turn.digest,
            symbol: turn.symbol,
            inputs,
        });
    }

    /// Returns the variables that the templates in a value name.
    pub(super) fn names_read_by(&self, written: &Value) -> Vec<String> {
        self.tasks.project.inputs_of(written).into_iter().map(|(name, _)| name).collect()
    }

    /// Adds the variables of the host behind a loop's item, or behind one of the task's own `vars`.
    pub(super) fn add_indirect_inputs(&self, names: &mut Vec<String>, turn: &Turn) {
        let mut next = 0;
        while let Some(name) = names.get(next).cloned() {
            next += 1;
            for (_, inputs) in turn.inputs_of_loops.iter().filter(|(own, _)| *own == name) {
                add_new(names, inputs);
            }
            for level in self.step().variables.iter().flatten() {
                if let Some(written) = Key::known(&name).and_then(|key| level.layer.values.get(key))
                {
                    add_new(names, &self.names_read_by(written));
                }
            }
        }
    }
}

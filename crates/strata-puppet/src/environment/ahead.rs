//! Reads code on a second thread, before the evaluation asks for it.
//!
//! The first catalog spends most of its time reading. Each class or defined type that is loaded goes to a reader,
//! which loads those that it names. The reader starts with the last name, since the evaluation starts with the first.
//! With no name left, it goes on to types, templates, functions and patterns.
//! It only fills the caches, so no result depends on how far it gets.

use std::sync::mpsc::{Receiver, Sender, TryRecvError, channel};
use std::sync::{Arc, Mutex, PoisonError};

use arcstr::ArcStr;
use strata_value::Key;

use super::{Environment, Reads};
use crate::Language;
use crate::ast::{Definition, Expr, Form};
use crate::functions::{Effect, FileUse};
use crate::slice::is_class;
use crate::value::{View, view};

/// The way to the reader, while there is one.
#[derive(Default)]
pub(super) struct Ahead(Mutex<Option<Sender<Arc<Definition>>>>);

impl Ahead {
    pub(super) fn offer(&self, definition: &Arc<Definition>) {
        if let Some(reader) = &*self.0.lock().unwrap_or_else(PoisonError::into_inner) {
            // Without a reader, the evaluation parses all by itself.
            let _ = reader.send(Arc::clone(definition));
        }
    }

    fn set(&self, reader: Option<Sender<Arc<Definition>>>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = reader;
    }
}

/// Ends the reader when it is dropped.
struct End<'a>(&'a Ahead);

impl Drop for End<'_> {
    fn drop(&mut self) {
        self.0.set(None);
    }
}

impl Environment {
    /// Returns a reader to run beside an evaluation, and a guard whose end stops it.
    ///
    /// The reader parses the manifests that the evaluation may need next. It needs as much stack.
    pub fn reader_ahead(&self) -> (impl FnOnce() + Send, impl Sized) {
        let (sender, loaded) = channel();
        self.ahead.set(Some(sender));
        (move || self.read_ahead(&loaded), End(&self.ahead))
    }

    fn read_ahead(&self, loaded: &Receiver<Arc<Definition>>) {
        let mut backlog = Backlog::default();
        loop {
            let next = match loaded.try_recv() {
                Err(TryRecvError::Empty) => {
                    match backlog.definitions.pop().or_else(|| backlog.others.pop()) {
                        Some(need) => {
                            self.prepare(need);
                            continue;
                        }
                        None => loaded.recv().ok(),
                    }
                }
                other => other.ok(),
            };
            let Some(definition) = next else { return };
            backlog.add(&definition.code.body);
            for ty in definition.code.parameters().iter().filter_map(|it| it.ty.as_ref()) {
                backlog.add(ty);
            }
            backlog.definitions.extend(definition.parent.map(Need::Definition));
        }
    }

    /// The evaluation finds any error in the cache, if it gets there.
    fn prepare(&self, need: Need) {
        let reads = &mut Reads::new();
        match need {
            Need::Definition(name) => drop(self.definition(name, reads)),
            Need::ResourceType(name) => drop(self.resource_type(name, reads)),
            Need::Function(name) => drop(self.script(name, reads)),
            Need::DataType(text) => drop(self.type_info(&text)),
            Need::Template(name) => drop(self.erb_file(&name, reads)),
            Need::Pattern(source) => drop(self.reader.pattern(&source).check()),
        }
    }
}

/// Something that code names literally.
enum Need {
    Definition(Key),
    ResourceType(Key),
    Function(Key),
    DataType(ArcStr),
    Template(ArcStr),
    Pattern(ArcStr),
}

#[derive(Default)]
struct Backlog {
    definitions: Vec<Need>,
    others: Vec<Need>,
}

impl Backlog {
    fn add(&mut self, expr: &Expr) {
        let class = |expr: &Expr| {
            Some(Need::Definition(Key::new(expr.literal_text()?.trim_start_matches("::"))))
        };
        match &expr.kind {
            Form::Call(call) => match call.name.as_str().and_then(Effect::of) {
                Some(Effect::Includes) => {
                    self.definitions.extend(call.arguments.iter().filter_map(class));
                }
                Some(Effect::ReadsFile(FileUse::Rendered(Language::Erb))) => self.others.extend(
                    call.arguments
                        .iter()
                        .filter_map(Expr::literal_text)
                        .cloned()
                        .map(Need::Template),
                ),
                None if call.name.as_str().is_some_and(|name| name.contains("::")) => {
                    self.others.push(Need::Function(call.name));
                }
                _ => {}
            },
            Form::Resource(it) if is_class(&it.ty) => {
                self.definitions.extend(it.bodies.iter().filter_map(|(title, _)| class(title)));
            }
            Form::Resource(it) => self.definitions.extend(it.type_name.map(Need::ResourceType)),
            Form::Type(written) => self.others.push(Need::DataType(written.text.clone())),
            Form::Literal(value) => {
                if let View::Regexp(source) = view(value) {
                    self.others.push(Need::Pattern(source.clone()));
                }
            }
            _ => {}
        }
        expr.for_each_child(&mut |child| self.add(child));
    }
}

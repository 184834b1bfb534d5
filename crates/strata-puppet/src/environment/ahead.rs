//! Parses manifests on a second thread, before the evaluation asks for them.
//!
//! The first catalog spends half of its time parsing. Each class or defined type that is loaded goes to a reader,
//! which loads those that it names. The reader starts with the last name, since the evaluation starts with the first.
//! It only fills the caches, so no result depends on how far it gets.

use std::sync::mpsc::{Receiver, Sender, TryRecvError, channel};
use std::sync::{Arc, Mutex, PoisonError};

use strata_value::Key;

use super::{Environment, Reads};
use crate::ast::{Definition, Expr, Form};
use crate::slice::is_class;
use crate::value::text_of;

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
        let mut names = Vec::new();
        loop {
            let next = match loaded.try_recv() {
                Err(TryRecvError::Empty) => match names.pop() {
                    Some(name) => {
                        // The evaluation finds any error in the cache, if it gets there.
                        let _ = self.definition(name, &mut Reads::new());
                        continue;
                    }
                    None => loaded.recv().ok(),
                },
                other => other.ok(),
            };
            let Some(definition) = next else { return };
            add_names(&definition.code.body, &mut names);
            names.extend(definition.parent);
        }
    }
}

/// Adds the classes and the defined types that code names literally.
fn add_names(expr: &Expr, names: &mut Vec<Key>) {
    let literal = |expr: &Expr| match &expr.kind {
        Form::Literal(value) => Some(Key::new(text_of(value)?.trim_start_matches("::"))),
        _ => None,
    };
    match &expr.kind {
        Form::Call(call)
            if matches!(call.name.as_str(), Some("include" | "contain" | "require")) =>
        {
            names.extend(call.arguments.iter().filter_map(literal));
        }
        Form::Resource(it) if is_class(&it.ty) => {
            names.extend(it.bodies.iter().filter_map(|(title, _)| literal(title)));
        }
        Form::Resource(it) => names.extend(literal(&it.ty)),
        _ => {}
    }
    expr.for_each_child(&mut |child| add_names(child, names));
}

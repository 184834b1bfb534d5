//! Records the values that a configuration makes sensitive, so that their sources can be hidden too.

use std::sync::{Arc, Mutex, PoisonError};

use strata_eval::{Accepts, Custom, Function, OwnedParameter};
use strata_value::{Marks, Type, Value};

use crate::BY_CONTENT;

/// The values as they were before they got the mark. Clones share the list.
#[derive(Clone, Default)]
pub(super) struct Concealed(Arc<Mutex<Vec<Value>>>);

impl Concealed {
    pub(super) fn add(&self, value: &Value) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).push(value.clone());
    }

    pub(super) fn take(&self) -> Vec<Value> {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Whether a string had no mark before it was concealed.
    pub(super) fn has_plain(&self, text: &str) -> bool {
        let values = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        values.iter().flat_map(Value::leaves).any(|(_, leaf)| leaf.as_str() == Some(text))
    }

    /// Returns a `sensitive` that also records its argument.
    pub(super) fn function(&self) -> Function {
        let concealed = self.clone();
        let description = "Marks a value as sensitive, which hides it in output.";
        of_any_value(description, move |value| {
            concealed.add(value);
            value.clone().marked(Marks::SENSITIVE)
        })
    }
}

/// Returns a `nonsensitive` that also lifts the mark of a secret by its content.
pub(super) fn nonsensitive() -> Function {
    let description = "Removes the sensitive mark from a value, but not from its elements.";
    of_any_value(description, |value| value.reveal(Marks::SENSITIVE | BY_CONTENT))
}

fn of_any_value(
    description: &str,
    body: impl Fn(&Value) -> Value + Send + Sync + 'static,
) -> Function {
    let parameter = OwnedParameter {
        name: "value".to_owned(),
        description: "Any value.".to_owned(),
        ty: Type::Dynamic,
        accepts: Accepts { null: true, unknown: true, dynamic: true, marked: true },
    };
    Function::Custom(Arc::new(Custom {
        description: description.to_owned(),
        parameters: vec![parameter],
        variadic: None,
        result: Box::new(|arguments| Ok(arguments[0].ty())),
        body: Box::new(move |arguments| Ok(body(&arguments[0]))),
    }))
}

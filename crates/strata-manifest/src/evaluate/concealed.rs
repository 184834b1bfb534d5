//! Records the values that a configuration makes sensitive, so that their sources can be hidden too.

use std::sync::{Arc, Mutex, PoisonError};

use strata_eval::{Accepts, Custom, Function, OwnedParameter};
use strata_value::{Marks, Type, Value};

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

    /// Returns a `sensitive` that also records its argument.
    pub(super) fn function(&self) -> Function {
        let concealed = self.clone();
        let parameter = OwnedParameter {
            name: "value".to_owned(),
            description: "Any value.".to_owned(),
            ty: Type::Dynamic,
            accepts: Accepts { null: true, unknown: true, dynamic: true, marked: true },
        };
        Function::Custom(Arc::new(Custom {
            description: "Marks a value as sensitive, which hides it in output.".to_owned(),
            parameters: vec![parameter],
            variadic: None,
            result: Box::new(|arguments| Ok(arguments[0].ty())),
            body: Box::new(move |arguments| {
                concealed.add(&arguments[0]);
                Ok(arguments[0].clone().marked(Marks::SENSITIVE))
            }),
        }))
    }
}

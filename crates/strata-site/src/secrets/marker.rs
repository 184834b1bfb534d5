//! Marks the secret inputs of HCL, so that an evaluation marks all that is computed from them.
//!
//! No search for its text finds a password in `base64encode("app:${var.login}")`. So the caller evaluates again, and
//! passes each variable, each local and each file through an [`InputMarker`]. The mark is not Terraform's own, so
//! `issensitive` and `nonsensitive` ignore it.

use std::sync::Arc;

use base64ct::{Base64, Encoding as _};
use hashbrown::HashSet;
use strata_eval::{Custom, Function, Functions};
use strata_value::{Key, Marks, Value};

use super::content;
use super::texts::{MIN_CONTAINED_BYTES, text_of};
use crate::model::marks::replace_leaves;

pub(super) const OF_SECRET_INPUT: Marks = Marks::custom(27).expect("27 is a custom mark");

/// Knows the secrets that HCL takes as plain values. It holds them in plain text, so it has no `Debug`.
pub struct InputMarker {
    texts: HashSet<String>,
}

impl InputMarker {
    pub fn new(mut texts: HashSet<String>) -> Self {
        // A short one equals other values by chance.
        texts.retain(|text| text.len() >= MIN_CONTAINED_BYTES);
        Self { texts }
    }

    /// Adds the marked leaves of some values, however short they are.
    #[must_use]
    pub fn with_marked(mut self, values: &[Value]) -> Self {
        for (_, leaf) in values.iter().flat_map(Value::leaves) {
            if leaf.contains_marks() {
                self.texts.extend(text_of(&leaf.unmark_deep().0));
            }
        }
        self
    }

    /// Marks those secrets in a value, and the secrets by content.
    pub fn mark(&self, value: &Value) -> Value {
        if content::has_secret_collection(value) {
            return value.clone().marked(OF_SECRET_INPUT);
        }
        replace_leaves(value, |leaf| {
            let text = text_of(leaf)?;
            let is_secret = self.texts.contains(&text) || content::is_secret(&text);
            is_secret.then(|| leaf.clone().marked(OF_SECRET_INPUT))
        })
    }

    /// Makes the functions that read a file mark one that is a secret by its content.
    pub fn mark_files(functions: &mut Functions) {
        mark_results(functions, "file", content::is_secret);
        mark_results(functions, "templatefile", content::is_secret);
        mark_results(functions, "filebase64", |encoded| {
            let bytes = Base64::decode_vec(encoded).unwrap_or_default();
            content::is_secret(&String::from_utf8_lossy(&bytes))
        });
    }
}

fn mark_results(functions: &mut Functions, name: &str, is_secret: fn(&str) -> bool) {
    let Some(Function::Custom(original)) = functions.get(Key::new(name)) else { return };
    let for_result = Arc::clone(original);
    let for_body = Arc::clone(original);
    let replacement = Custom {
        description: original.description.clone(),
        parameters: original.parameters.clone(),
        variadic: original.variadic.clone(),
        result: Box::new(move |arguments| (for_result.result)(arguments)),
        body: Box::new(move |arguments| {
            let text = (for_body.body)(arguments)?;
            Ok(if text.as_str().is_some_and(is_secret) {
                text.marked(OF_SECRET_INPUT)
            } else {
                text
            })
        }),
    };
    functions.insert(name, Function::Custom(Arc::new(replacement)));
}

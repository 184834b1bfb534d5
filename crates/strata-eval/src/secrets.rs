//! Lets the evaluations of a thread continue a [`SecretTrail`].

use std::cell::RefCell;

use strata_value::{SecretTrail, Value, secret_content};

use crate::Function;

thread_local! {
    /// Functions receive only their arguments, but the templates that they render must continue the trail.
    static FOLLOWED: RefCell<Option<SecretTrail>> = const { RefCell::new(None) };
}

/// Follows the secrets of a trail through all that `evaluate` computes.
pub fn follow<T>(trail: &SecretTrail, evaluate: impl FnOnce() -> T) -> T {
    let outer = FOLLOWED.replace(Some(trail.clone()));
    let result = evaluate();
    FOLLOWED.set(outer);
    result
}

/// Shows a variable, a local or an argument to the trail that is being followed, before anything reads it.
pub fn visit(name: &str, value: &Value) {
    if let Some(trail) = followed() {
        trail.add_named(name, value);
        trail.record(name, value);
    }
}

/// Adds the trail of a cached evaluation to the one that is being followed.
pub fn resume(earlier: &SecretTrail) {
    if let Some(trail) = followed() {
        trail.extend(earlier);
    }
}

pub(crate) fn followed() -> Option<SecretTrail> {
    FOLLOWED.with_borrow(Clone::clone)
}

/// Follows the secrets from the arguments of a call, or from the file that it reads, to its result.
pub(crate) fn add_call(
    trail: &SecretTrail,
    name: &str,
    function: &Function,
    arguments: &[Value],
    result: &Value,
) {
    // The keys of an object can name secrets too, as in `jsonencode({ password = var.word })`.
    if let ("jsonencode" | "yamlencode", [document]) = (name, arguments) {
        trail.add_named("", document);
    }
    let text = result.as_str().unwrap_or_default();
    let reads_secret = match name {
        // A template has followed its variables by itself.
        "file" | "templatefile" => secret_content::has_plain_secret(text),
        #[cfg(feature = "functions")]
        "filebase64" => {
            use base64ct::{Base64, Encoding as _};
            secret_content::is_in_file(&Base64::decode_vec(text).unwrap_or_default())
        }
        // The functions that take marked values only move them, as `lookup` and `merge` do.
        _ if function.parameter(0).is_some_and(|first| first.accepts.marked) => false,
        _ => return trail.add_call(arguments, result),
    };
    if reads_secret {
        trail.add_computed(text, std::iter::once(0..text.len()).collect());
    }
}

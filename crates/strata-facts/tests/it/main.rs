//! Integration tests for `strata-facts`.

mod any_text;
mod fact_files;
mod families;
mod hosts;
mod laws;
mod manager;

use strata_value::{Key, Value};

/// Returns the value at a dotted path.
fn at<'v>(value: &'v Value, path: &str) -> Option<&'v Value> {
    path.split('.').try_fold(value, |value, key| value.as_map()?.get(Key::new(key)))
}

//! Checks a step's `expect` section.

mod bundle;
mod disk;
mod explain;
mod paths;
mod streams;

use strata_value::{Value, json};

use super::read::{map, pairs};
use super::step::Observed;

/// Returns the failed expectations, or an error if one is malformed.
pub(super) fn check(observed: &Observed<'_>, expected: &Value) -> Result<Vec<String>, String> {
    map(expected, "expect")?;
    let mut failed = streams::always(observed.finished);
    for (key, value) in pairs(expected, "expect")? {
        let found = match key {
            "exit" => streams::exit(observed.finished, value)?,
            "stdout_json" | "stdout_json_at" | "stdout_json_empty_at" | "json_length_at" => {
                streams::json(key, &observed.finished.stdout, value)?
            }
            "stdout_contains" | "stdout_excludes" => {
                streams::text(key, &observed.finished.stdout, value)?
            }
            "stderr_contains" | "stderr_excludes" => {
                streams::text(key, &observed.finished.stderr, value)?
            }
            "stderr_paths" | "stderr_path_prefixes" | "stderr_nothing_below" => {
                paths::arrays(key, &observed.finished.stderr, value)?
            }
            "stderr_position" => paths::position(&observed.finished.stderr),
            "stderr_positions" => paths::positions(&observed.finished.stderr, value)?,
            "explain_text" => explain::text(&observed.finished.stdout, value)?,
            "explain" | "explain_includes" => explain::data(key, &observed.finished.stdout, value)?,
            "outputs"
            | "outputs_as_sets"
            | "output_sensitive"
            | "resources"
            | "resources_any_order"
            | "assets" => bundle::catalog(key, observed.record, value)?,
            "same_digest_as" | "different_digest_from" | "same_bytes_as" => {
                bundle::other(key, observed, value)?
            }
            "file_mode" | "no_file" | "dir_entries" | "unchanged" | "file_text" | "same_file" => {
                disk::check(key, observed, value)?
            }
            "dead_pids" => disk::dead(&observed.tree.root, value)?,
            other => return Err(format!("unknown expectation {other}")),
        };
        failed.extend(found);
    }
    Ok(failed)
}

fn display(value: &Value) -> String {
    json::write(value, &json::Options::default()).unwrap_or_else(|_| format!("{value:?}"))
}

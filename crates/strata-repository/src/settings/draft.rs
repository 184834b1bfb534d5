//! Writes the parts of a new `strata.toml` that all kinds share, for `strata init`.

use std::path::Path;

/// Returns the table `[site]` with some settings and the facts, and the examples that follow it.
pub fn site_table(settings: &str, directory: &Path, example_key: &str) -> String {
    let facts = setting("facts", facts_in(directory), "facts");
    let comment =
        "# A facts file, or a directory with one file per host. Choose a host with --node.";
    format!("[site]\n{settings}\n\n{comment}\n{facts}\n\n{}", common_settings(example_key))
}

/// Returns the usual name under which a directory has facts.
pub fn facts_in(directory: &Path) -> Option<&'static str> {
    let names = ["facts", "facts.json", "facts.yaml", "facts.yml"];
    names.into_iter().find(|name| directory.join(name).exists())
}

pub fn common_settings(example_key: &str) -> String {
    format!(
        r#"# Rules that `strata lint` skips.
# [lint]
# ignore = ["redundant"]

# Keys that a rule leaves alone, for example because something outside the site reads them.
# [lint.allow]
# unused-key = ["{example_key}"]

# `strata diff --format markdown` hides the values under names such as `password`.
# [secrets]
# names = ["*_dsn"]        # hide these too
# plain = ["csrf_token"]   # show these
"#
    )
}

/// Returns the line that sets a value, or a commented example.
pub fn setting(name: &str, value: Option<&str>, example: &str) -> String {
    match value {
        Some(value) => format!("{name} = {}", quoted(value)),
        None => format!("# {name} = \"{example}\""),
    }
}

pub fn quoted(value: &str) -> String {
    format!("\"{}\"", value.replace('\\', r"\\").replace('"', "\\\""))
}

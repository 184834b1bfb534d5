//! Tests for the formatter.

mod cases;
mod laws;
mod layout_law;
mod vectors;

/// Reads a file from the repository or `../shared`, and prints a notice if it is missing.
#[expect(clippy::disallowed_methods, clippy::print_stderr, reason = "tests read fixtures")]
fn shared(name: &str) -> Option<String> {
    let root = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
    let read = |path: String| std::fs::read_to_string(path).ok();
    let text = read(format!("{root}/{name}")).or_else(|| read(format!("{root}/../shared/{name}")));
    if text.is_none() {
        eprintln!("skipped: {name} not found");
    }
    text
}

/// Reads a JSON Lines file. A missing file counts as empty.
fn lines(name: &str) -> Vec<serde_json::Value> {
    let text = shared(name).unwrap_or_default();
    text.lines().map(|line| serde_json::from_str(line).expect("one object per line")).collect()
}

fn vector_inputs() -> Vec<String> {
    let input = |case: &serde_json::Value| case["in"].as_str().map(str::to_owned);
    lines("conformance/hcl/format.jsonl").iter().filter_map(input).collect()
}

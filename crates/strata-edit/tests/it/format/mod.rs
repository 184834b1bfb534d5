//! Tests for the formatter.

mod cases;
mod laws;
mod layout_law;
mod vectors;

fn json_lines(text: &str) -> Vec<serde_json::Value> {
    text.lines().map(|line| serde_json::from_str(line).expect("one object per line")).collect()
}

fn format_vectors() -> Vec<serde_json::Value> {
    json_lines(include_str!("../../../../../conformance/hcl/format.jsonl"))
}

fn vector_inputs() -> Vec<String> {
    let input = |case: &serde_json::Value| case["in"].as_str().map(str::to_owned);
    format_vectors().iter().filter_map(input).collect()
}

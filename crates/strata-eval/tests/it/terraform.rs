//! Compares the Terraform functions with Terraform.
//!
//! Each line of `terraform.jsonl` has an expression and its `jsonencode` result in
//! `terraform console` 1.11.4, or null for an error.

use strata_eval::{Scope, functions};
use strata_value::Map;

use crate::support::program;

#[test]
fn results_match_terraform_console() {
    let scope = Scope::new().with_variables(Map::default()).with_functions(functions::terraform());
    let mut different = Vec::new();
    for line in include_str!("terraform.jsonl").lines() {
        let (expression, expected): (String, Option<String>) =
            serde_json::from_str(line).expect("an expression and its result");
        let result = program(&format!("jsonencode({expression})")).evaluate(&scope);
        let found = result.ok().and_then(|text| text.as_str().map(str::to_owned));
        if found != expected {
            different.push(format!("{expression}: {found:?} instead of {expected:?}"));
        }
    }
    assert!(different.is_empty(), "{}", different.join("\n"));
}

#[test]
fn standard_functions_keep_go_cty_behavior() {
    let scope = Scope::new().with_functions(functions::standard());
    let value = |text: &str| program(text).evaluate(&scope).ok().map(|value| format!("{value:?}"));
    assert_eq!(value("coalesce(\"\", \"a\")"), value("\"\""));
    assert_eq!(value("replace(\"a/l/\", \"/l/\", \"-\")"), value("\"a-\""));
    assert_eq!(value("index([5, 6], 1)"), value("6"));
    assert_eq!(value("length(\"abc\")"), None);
}

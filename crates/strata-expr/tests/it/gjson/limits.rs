//! Paths and data that exceed the limits.

use strata_expr::gjson::{Limit, MAX_DEPTH, MAX_PATH, Path};

fn find(json: &str, path: &str) -> Result<Option<String>, Limit> {
    Ok(Path::parse(path)?.find(json)?.map(|found| found.raw))
}

#[test]
fn long_paths_are_refused() {
    assert!(Path::parse(&"a".repeat(MAX_PATH)).is_ok());
    assert_eq!(Path::parse(&"a".repeat(MAX_PATH + 1)).err(), Some(Limit::Length));
}

#[test]
fn deep_paths_terminate() {
    for part in ["a.", "0.", "#.", "@this|", "#(", "[", "{a.", r"\", "*.", "a|"] {
        let path = part.repeat(MAX_PATH / part.len());
        // Any result is fine, as long as the search terminates without a crash.
        let _ = find(r#"{"a":[[1]]}"#, &path);
    }
    assert_eq!(find("1", &"@this|".repeat(MAX_DEPTH + 1)), Err(Limit::Depth));
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_deep_data_terminates() {
    let json = "[".repeat(100_000);
    assert_eq!(find(&json, "@flatten:{\"deep\":true}"), Err(Limit::Depth));
    assert_eq!(find(&json, "@dig:0"), Err(Limit::Depth));
    assert_eq!(find(&json, "@pretty"), Err(Limit::Depth));
    assert_eq!(find(&json, "#"), Ok(Some("1".to_owned())));
}

#[test]
fn dots_in_operands_do_not_add_depth() {
    let dots = ".".repeat(3 * MAX_DEPTH);
    let json = format!(r#"[{{"t":"{dots}","a":{{"b":{{"c":1}}}}}}]"#);
    assert_eq!(find(&json, &format!(r#"#(t=="{dots}").a.b.c"#)), Ok(Some("1".to_owned())));
}

/// Each step doubles the previous result.
#[test]
fn exponential_growth_is_limited() {
    let path = ["[@this,@this]"; 60].join("|");
    assert_eq!(find("[1]", &path), Err(Limit::Work));
}

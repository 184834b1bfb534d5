//! The `hcl/bodies` suite: the structure of native syntax files, or the location of their first
//! error.
//!
//! Following `hcl-structure.md`, the suite skips letters from newer Unicode versions
//! (`unicode-newer`) and invalid UTF-8 that the reference accepts. It ignores columns in
//! `grapheme-gb9c` cases.

use std::path::Path;

use serde_json::Value;
use strata_syntax::parse_body_bytes;

use super::location::{first_error, same_first_error};
use super::structure::native;
use crate::conformance::Suite;
use crate::conformance::vectors::{check, difference, has_tag, id, read, source};

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    for case in read(path)? {
        let accepted = case["ok"] == true;
        if has_tag(&case, "unicode-newer") || has_tag(&case, "utf8-bad") && accepted {
            continue;
        }
        check(suite, id(&case)?, || check_case(&case));
    }
    Ok(())
}

fn check_case(case: &Value) -> Result<(), String> {
    let columns = !has_tag(case, "grapheme-gb9c");
    let tree = parse_body_bytes(&source(case, "src")?);
    if case["ok"] == false || !tree.errors().is_empty() {
        return same_first_error(first_error(&tree), &case["first_error"], columns);
    }
    let (mut found, mut recorded) = (native(&tree)?, case["body"].clone());
    if !columns {
        blank_columns(&mut found);
        blank_columns(&mut recorded);
    }
    difference(&found, &recorded, "").map_or(Ok(()), Err)
}

/// Zeroes the columns in every range. A range is an array of six numbers.
fn blank_columns(value: &mut Value) {
    match value {
        Value::Array(range) if range.len() == 6 && range.iter().all(Value::is_number) => {
            range[1] = 0.into();
            range[4] = 0.into();
        }
        Value::Array(values) => values.iter_mut().for_each(blank_columns),
        Value::Object(map) => map.values_mut().for_each(blank_columns),
        _ => {}
    }
}

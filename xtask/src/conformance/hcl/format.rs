//! The `hcl/format` suite: canonical formatting.
//!
//! For valid input, the output must match byte for byte. For invalid input, `hcl-structure.md`
//! requires only that formatting is idempotent and changes nothing but spaces and tabs. It also
//! excludes input that is not UTF-8.

use std::path::Path;

use serde_json::Value;
use strata_edit::format::format;

use crate::conformance::Suite;
use crate::conformance::vectors::{check, has_tag, id, read, source, text};

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    let mut others = 0;
    for case in read(path)?.iter().filter(|case| !has_tag(case, "utf8-bad")) {
        let (input, recorded) = (text(source(case, "in")?)?, text(source(case, "out")?)?);
        others += usize::from(format(&input) != recorded);
        check(suite, id(case)?, || check_case(case, &input, &recorded));
    }
    suite.note = (others > 0).then(|| format!("{others} inputs are formatted differently"));
    Ok(())
}

fn check_case(case: &Value, input: &str, recorded: &str) -> Result<(), String> {
    let found = format(input);
    if format(&found) != found {
        return Err(format!("a second run changes {found:?}"));
    }
    if case["parses"] == true && found != recorded {
        return Err(format!("{found:?}, recorded {recorded:?}"));
    }
    if without_blanks(&found) != without_blanks(input) {
        return Err(format!("more than whitespace changed: {found:?}"));
    }
    Ok(())
}

/// Removes spaces, tabs and the byte order mark.
fn without_blanks(text: &str) -> String {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    text.chars().filter(|c| !matches!(c, ' ' | '\t')).collect()
}

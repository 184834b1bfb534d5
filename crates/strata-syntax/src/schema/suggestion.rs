//! Suggestions for unknown names.
//!
//! These must match Go HCL's suggestions, so they do not use `strata_diagnostics::did_you_mean`.

const MAX_DISTANCE: usize = 2;

/// Returns the first candidate within two edits.
pub(super) fn nearest<'c>(
    name: &str,
    candidates: impl IntoIterator<Item = &'c str>,
) -> Option<&'c str> {
    let length = name.chars().count();
    candidates.into_iter().find(|candidate| {
        // The names of a schema are short, so this bounds the quadratic comparison.
        candidate.chars().count().abs_diff(length) <= MAX_DISTANCE
            && strsim::levenshtein(name, candidate) <= MAX_DISTANCE
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_near_name_is_taken() {
        assert_eq!(nearest("regoin", ["origin", "region"]), Some("region"));
        assert_eq!(nearest("ab", ["xy", "ab"]), Some("xy"));
        assert_eq!(nearest("größe", ["grösse", "x"]), Some("grösse"));
        assert_eq!(nearest("abcd", ["a"]), None);
        let long = "x".repeat(1_000_000);
        assert_eq!(nearest("x", [long.as_str()]), None);
        assert_eq!(nearest(&long, ["x", "y"]), None);
    }
}

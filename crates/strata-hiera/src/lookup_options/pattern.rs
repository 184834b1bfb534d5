//! The `^patterns` that `lookup_options` has as keys.

use fancy_regex::{Error, Regex};

/// As in Ruby, `^` and `$` match at line boundaries.
#[derive(Debug)]
pub(crate) enum KeyPattern {
    /// `^vault::` or `^vault::.*`. Compiling these would take longer than the rest of a small lookup.
    Prefix(String),
    Regex(Regex),
}

impl KeyPattern {
    pub(crate) fn new(text: &str) -> Result<Self, Box<Error>> {
        match literal_prefix(text) {
            Some(prefix) => Ok(Self::Prefix(prefix.to_owned())),
            None => Ok(Self::Regex(Regex::new(&format!("(?m){text}"))?)),
        }
    }

    /// Fails if the pattern backtracks too much.
    pub(crate) fn is_match(&self, key: &str) -> Result<bool, Box<Error>> {
        match self {
            Self::Prefix(prefix) => Ok(key.split('\n').any(|line| line.starts_with(prefix))),
            Self::Regex(regex) => Ok(regex.is_match(key)?),
        }
    }
}

fn literal_prefix(pattern: &str) -> Option<&str> {
    let rest = pattern.strip_prefix('^')?;
    let prefix = rest.trim_suffix(".*");
    let is_literal = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | ':' | '-');
    prefix.chars().all(is_literal).then_some(prefix)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_prefix_matches_the_same_keys_as_its_regular_expression(
            text in r"\^[ab:.-]{0,2}(\.\*)?",
            key in "[ab:\n\r.-]{0,5}",
        ) {
            let expected = Regex::new(&format!("(?m){text}")).unwrap().is_match(&key).unwrap();
            prop_assert_eq!(KeyPattern::new(&text).unwrap().is_match(&key).unwrap(), expected);
        }
    }
}

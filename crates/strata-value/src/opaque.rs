//! How a value that Strata cannot know is written, so that all printers recognize it.

use crate::Marks;

/// Marks a string whose content is not known, because it is encrypted or still has `%{…}` tokens.
pub const UNKNOWN: Marks = Marks::custom(30).expect("30 is the last custom mark");

/// Starts an opaque part of a string of Puppet. The part has a reason, ` #` and an identity.
pub const OPEN: char = '\u{fdd0}';
/// Ends that part.
pub const CLOSE: char = '\u{fdd1}';
/// The length of an identity.
pub const IDENTITY_DIGITS: usize = 16;

/// Starts the placeholder for an unknown value of Terraform. Its console has the same words.
pub const AFTER_APPLY: &str = "(known after apply";

/// Starts that placeholder if only variables without a value keep it from being known.
pub const UNSET: &str = "(no value: set ";

/// Whether a string stands for an unknown value of Terraform.
pub fn is_placeholder(text: &str) -> bool {
    text.starts_with(AFTER_APPLY) || text.starts_with(UNSET)
}

/// Returns the reason and the identity of the usual text, which is nothing but one opaque part.
pub fn only_part(text: &str) -> Option<(&str, &str)> {
    let marker = text.strip_prefix(OPEN)?.strip_suffix(CLOSE).filter(|it| it.is_ascii())?;
    let (reason, identity) = marker.split_at(marker.len().saturating_sub(IDENTITY_DIGITS));
    Some((reason.strip_suffix(" #")?, identity))
}

/// Lists the addresses that a placeholder of Terraform names. Returns `None` for any other string.
pub fn addresses_in_placeholder(text: &str) -> Option<Vec<&str>> {
    let causes = text.strip_prefix(AFTER_APPLY)?.strip_suffix(')')?;
    Some(causes.split(", ").filter_map(|it| it.split_whitespace().last()).collect())
}

//! Identifiers.

use strata_diagnostics::without_bom;

use unicode_id_start::{is_id_continue, is_id_start};

/// Returns whether `text` is a single identifier.
///
/// An identifier starts with `ID_Start` or `_` and continues with `ID_Continue` or `-`, as defined
/// by Unicode 17 (specification, "Identifiers"). A leading byte order mark is ignored, as in any
/// input.
pub fn is_identifier(text: &str) -> bool {
    let text = without_bom(text);
    identifier_len(text) == text.len() && !text.is_empty()
}

/// Returns the length of the leading identifier, or 0.
pub(super) fn identifier_len(text: &str) -> usize {
    let first = text.chars().next().filter(|first| *first == '_' || is_id_start(*first));
    first.map_or(0, |first| first.len_utf8() + continuation_len(&text[first.len_utf8()..]))
}

/// Returns the length of the leading characters that can continue an identifier.
pub(super) fn continuation_len(text: &str) -> usize {
    text.find(|c| c != '-' && !is_id_continue(c)).unwrap_or(text.len())
}

#[cfg(test)]
mod tests {
    use super::is_identifier;

    #[test]
    fn identifiers_follow_unicode_17() {
        for good in ["a", "_", "a-b", "a1", "größe", "日本", "a-", "__", "ℕ", "a\u{301}", "Ა"]
        {
            assert!(is_identifier(good), "{good}");
        }
        assert!(is_identifier("می\u{200c}خواهم"), "Persian words contain joiners");
        for bad in ["", "1", "-a", "a b", "a.b", "é!", "\u{301}", "🦀", "a ", "\u{200c}a"] {
            assert!(!is_identifier(bad), "{bad}");
        }
    }
}

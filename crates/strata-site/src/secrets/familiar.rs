//! Tells the strings that are hardly a password from all others, where no catalog can.
//!
//! Code may join any string into a URL, as its password. While a host fails, nothing says which. Hiding all strings then
//! would blank most hovers at each keystroke, so the *familiar* ones stay visible. A string is familiar if each of its
//! pieces between blanks is one of these:
//!
//! | a piece that | for example |
//! | --- | --- |
//! | is short, a number or a path | `eth0`, `10.0.0.1`, `/srv/www` |
//! | is a version | `2.462.3-jdk17`, `1:9.2p1`, `v1.4.0` |
//! | names a host | `db1.example.com:5432`, `ops@example.com`, `https://example.com/debian` |
//! | has only words that are common in the site's code | `installed`, `www-data` |
//!
//! So neither `orchid` nor `hunter2-Live` is familiar.

use strata_value::Value;

use super::marks::has_leaf;
use super::texts::{MIN_CONTAINED_BYTES, is_plain_word, may_be_password};
use crate::Site;
use crate::code::WordSearch;

/// In how many files a common word is. Two may well share a password: that of a server and that of its client.
const MIN_FILES: usize = 3;

/// Whether each string in a value is familiar.
pub(super) fn is_familiar(site: &Site, value: &Value) -> bool {
    let code = site.code.word_search();
    is_familiar_with(value, |word| is_common(&code, word))
}

/// Like [`is_familiar`], without an index of the code. Each plain word counts as common, and so does one such as `t3`.
pub(super) fn looks_familiar(value: &Value) -> bool {
    let is_short = |word: &str| {
        word.len() < MIN_CONTAINED_BYTES && is_plain_word(word.trim_end_matches(char::is_numeric))
    };
    is_familiar_with(value, |word| is_plain_word(word) || is_short(word))
}

pub(super) fn is_common(code: &WordSearch<'_>, word: &str) -> bool {
    code.files_with_word(word).nth(MIN_FILES - 1).is_some()
}

fn is_familiar_with(value: &Value, is_common: impl Fn(&str) -> bool) -> bool {
    let is_common = |word: &str| word.bytes().all(|it| it.is_ascii_digit()) || is_common(word);
    let is_familiar_piece = |piece: &str| {
        let mut words = piece.split(|c: char| !c.is_alphanumeric());
        !may_be_password(piece)
            || is_version(piece)
            || names_host(piece, is_common)
            || words.all(is_common)
    };
    let is_strange = |text: &str| !text.split_whitespace().all(is_familiar_piece);
    !has_leaf(value, &|leaf| leaf.as_str().is_some_and(is_strange))
}

fn is_version(text: &str) -> bool {
    let Some((major, rest)) = text.trim_start_matches('v').split_once('.') else { return false };
    let is_number = |it: &str| it.parse::<u32>().is_ok();
    major.split(':').all(is_number) && rest.starts_with(|c: char| c.is_ascii_digit())
}

/// A URL counts, because one with a password is a secret by its content.
fn names_host(text: &str, is_common: impl Fn(&str) -> bool) -> bool {
    if text.contains("://") {
        return true;
    }
    let name = text.trim_end_matches(|c: char| c.is_ascii_digit()).trim_end_matches([':', '.']);
    let is_in_name = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "._-@*".contains(c);
    let Some((_, last)) = name.rsplit_once('.') else { return false };
    let is_short = matches!(last.len(), 2 | 3) && last.bytes().all(|it| it.is_ascii_lowercase());
    name.chars().all(is_in_name) && (is_short || is_common(last))
}

//! Takes secrets out of documentation, which often repeats a default.
//!
//! ```puppet
//! # Logs in to the database with orchid, or else with Zq7vR2mX.
//! class db ($password = pick($logins['database'], 'orchid'), $url = 'pg://app:Zq7vR2mX@db') { }
//! ```
//!
//! `orchid` is a literal of a hidden default. So is `database`, but that word is common in the code, and stays.
//! `Zq7vR2mX` is not a whole literal, but it is *cryptic*: a rare word of both letters and digits.

use std::cmp::Reverse;

use super::familiar::is_common;
use super::texts::MIN_CONTAINED_BYTES;
use crate::Site;
use crate::records::{MAY_BE_SECRET, SENSITIVE};

/// A comment, a description or a type.
#[doc(hidden)]
pub struct Prose<'s> {
    pub text: String,
    /// Without one, no word is common.
    site: Option<&'s Site>,
}

impl<'s> Prose<'s> {
    pub const fn new(text: String, site: Option<&'s Site>) -> Self {
        Self { text, site }
    }

    pub fn hide(&mut self, secret: &str) {
        if self.repeats(secret) {
            self.text = self.text.replace(secret.trim(), SENSITIVE);
        }
    }

    /// Hides the literals of some code if that `is_hidden`. The answer may need catalogs, so this asks last.
    pub fn hide_literals(&mut self, literals: &[String], is_hidden: impl FnOnce() -> bool) {
        let is_common_word = |it: &str| it.chars().all(char::is_alphabetic) && self.is_common(it);
        let mut literals: Vec<_> =
            literals.iter().filter(|it| self.repeats(it) && !is_common_word(it)).collect();
        if literals.is_empty() || !is_hidden() {
            return;
        }
        // One may be a part of another.
        literals.sort_by_key(|it| Reverse(it.len()));
        for literal in literals {
            self.hide(literal);
        }
    }

    /// Hides each cryptic word that `is_suspect`, up to the blanks around it.
    pub fn hide_cryptic_words(&mut self, is_suspect: impl Fn(&str) -> bool) {
        let must_hide = |word: &str| {
            word.len() >= MIN_CONTAINED_BYTES
                && word.contains(char::is_alphabetic)
                && word.contains(char::is_numeric)
                && is_suspect(word)
                && !self.is_common(word)
        };
        let mut text = String::new();
        for piece in self.text.split_inclusive(char::is_whitespace) {
            let core = piece.trim_end().trim_end_matches(['.', ',']);
            let hides = core.split(|c: char| !c.is_alphanumeric()).any(must_hide);
            text.extend([if hides { MAY_BE_SECRET } else { core }, &piece[core.len()..]]);
        }
        self.text = text;
    }

    fn repeats(&self, secret: &str) -> bool {
        secret.trim().len() >= MIN_CONTAINED_BYTES && self.text.contains(secret.trim())
    }

    fn is_common(&self, word: &str) -> bool {
        self.site.is_some_and(|site| is_common(&site.code.word_search(), word))
    }
}

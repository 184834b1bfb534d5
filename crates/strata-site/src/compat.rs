//! Released names that Strata itself no longer uses.

use std::ops::Range;

use strata_puppet::follow::Share;
use strata_value::Value;

use crate::kinds::AnyFleet;
use crate::kinds::project::LayeredFleet;
use crate::kinds::puppet::{Fleet, Site};
use crate::model::Row;
use crate::model::marks::has_leaf;
use crate::model::records::MAY_BE_SECRET;
use crate::secrets::{Names, is_distinctive, without_texts};

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
#[doc(hidden)]
#[non_exhaustive]
pub enum Secrecy {
    #[default]
    Plain,
    Unknown,
    Secret,
}

/// Whether a fleet has all of the site's data.
#[derive(Clone, Copy, PartialEq, Eq)]
#[doc(hidden)]
#[non_exhaustive]
pub enum DataState {
    Whole,
    /// An editor has left out a half-typed entry, or some HCL. That may be the part that leads a value into a secret.
    Partial,
}

#[doc(hidden)]
#[non_exhaustive]
pub struct ModuleRows {
    pub rows: Vec<Row>,
    pub has_guess: bool,
}

/// A comment, a description or a type.
#[doc(hidden)]
pub struct Prose<'s> {
    pub text: String,
    _site: Option<&'s Site>,
}

impl<'s> Prose<'s> {
    pub const fn new(text: String, site: Option<&'s Site>) -> Self {
        Self { text, _site: site }
    }

    pub fn hide(&mut self, secret: &str) {
        self.text = without_texts(&self.text, &[secret.to_owned()]);
    }

    pub fn hide_literals(&mut self, literals: &[String], is_hidden: impl FnOnce() -> bool) {
        if is_hidden() {
            self.text = without_texts(&self.text, literals);
        }
    }

    /// Hides each word of letters and digits that `is_suspect`.
    pub fn hide_cryptic_words(&mut self, is_suspect: impl Fn(&str) -> bool) {
        for word in self.text.clone().split(|c: char| !c.is_alphanumeric()) {
            if is_distinctive(word) && word.contains(char::is_numeric) && is_suspect(word) {
                self.text = self.text.replace(word, MAY_BE_SECRET);
            }
        }
    }
}

impl Row {
    /// Hides its value if that may be a secret, given how much of it may go into one. Returns whether it has.
    #[doc(hidden)]
    pub fn hide_on_guess(&mut self, share: Share) -> bool {
        let is_suspect = |leaf: &Value| match share {
            Share::None => false,
            Share::Part => leaf.as_str().is_some_and(is_distinctive),
            Share::Whole => !leaf.is_null() && leaf.as_bool().is_none(),
        };
        let hides =
            self.state.value().is_some_and(|it| it.marks().is_empty() && has_leaf(it, &is_suspect));
        if hides {
            self.hide();
        }
        hides
    }

    #[doc(hidden)]
    pub fn hide_unless_familiar(&mut self) -> bool {
        self.hide_on_guess(Share::Part)
    }
}

impl dyn AnyFleet + '_ {
    /// Hides all that code could make secret, and returns whether there was any.
    #[doc(hidden)]
    #[deprecated(note = "evaluate a catalog, which marks its secrets")]
    pub fn hide_made_secrets(&self, _key: &str, rows: &mut [Row], _: DataState) -> bool {
        let mut has_hidden = false;
        for row in rows {
            has_hidden |= row.hide_on_guess(Share::Whole);
        }
        has_hidden
    }
}

impl Fleet {
    #[doc(hidden)]
    #[deprecated(note = "evaluate a catalog, which marks its secrets")]
    pub fn secrecy_of_code(
        &self,
        _path: &str,
        _text: &str,
        _: &Range<usize>,
        _: DataState,
    ) -> Secrecy {
        Secrecy::Unknown
    }
}

impl LayeredFleet {
    #[doc(hidden)]
    #[deprecated(note = "use `rows_of_name`")]
    pub fn rows_in_module(
        &self,
        identity: &str,
        address: &str,
        names: &Names,
        _share_in_secret: impl Fn(&str, &str) -> Share,
    ) -> Option<ModuleRows> {
        Some(ModuleRows { rows: self.rows_of_name(identity, address, names)?, has_guess: false })
    }
}

//! The levels and the data files of any kind of site.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use super::listing::{Contents, line_in};
use crate::secrets::CodeSecrets;
use crate::{HostId, Line, Location};
use strata_diagnostics::Report;
use strata_lookup::Layer;

/// A data file of any kind of site.
pub trait AnyFile: Sync {
    /// The path, as in a [`Location`].
    fn path(&self) -> &str;

    /// The level that names the file.
    fn level(&self) -> LevelName<'_>;

    /// Lists the hosts that read the file, in ascending order.
    fn readers(&self) -> Vec<HostId>;

    /// Returns the errors and warnings of reading the file.
    fn messages(&self) -> Report;

    /// Lists the root keys, each with its line. A document can have a key in several sections.
    fn keys(&self) -> Vec<(&'static str, usize)>;

    /// Counts the hosts for which one of [`Self::keys`] wins, is merged, or loses.
    fn fate(&self, key: &str, line: usize) -> Fate;

    /// Returns the file's lines without its secrets, or `None` if it cannot locate them.
    fn listing(&self) -> Option<Vec<Line>>;

    /// Returns the last line of the value of one of [`Self::keys`], given the line of the key.
    fn last_line(&self, line: usize) -> usize;

    /// Returns the text and the root values, or `None` if the file cannot be read.
    fn contents(&self) -> Option<Contents<'_>>;
}

impl dyn AnyFile + '_ {
    /// Like [`AnyFile::listing`], but it lists a file whose secrets cannot be located as code. Only then does it call `secrets`.
    pub fn lines<'s>(&self, secrets: impl FnOnce() -> &'s CodeSecrets) -> Vec<Line> {
        let as_code =
            || self.contents().map_or_default(|contents| secrets().listing_of_data(&contents));
        self.listing().unwrap_or_else(as_code)
    }

    /// Returns the lines that decide one of the [keys](AnyFile::keys), given its line: its own, and those
    /// that it takes from anchors.
    pub fn lines_of(&self, line: usize) -> Vec<RangeInclusive<usize>> {
        let own = line..=self.last_line(line);
        let Some(Contents { text, values }) = self.contents() else { return vec![own] };
        let mut others = BTreeSet::new();
        for root in values.iter().filter(|root| root.line == line) {
            others.extend(root.value.leaves().filter_map(|(_, leaf)| line_in(text, leaf.origin())));
        }
        let mut all = vec![own.clone()];
        for other in others.into_iter().filter(|other| !own.contains(other)) {
            match all.last_mut() {
                Some(last) if *last.end() + 1 == other => *last = *last.start()..=other,
                _ => all.push(other..=other),
            }
        }
        all
    }
}

/// The outcomes for one value of a file. Each number counts hosts that read the file.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Fate {
    /// The value is the answer.
    pub won: usize,
    /// The value is merged with others.
    pub merged: usize,
    /// The locations of the values that win instead.
    pub shadowed: BTreeMap<Location, usize>,
    /// The result depends on a level that Strata cannot run, or on a token in `lookup_options`.
    pub unknown: usize,
    /// A broken file makes the lookup fail.
    pub failed: usize,
}

/// What to call a level.
#[derive(Clone, Copy)]
pub struct LevelName<'f> {
    /// Its name, or its path as written if it has none.
    pub name: &'f str,
    /// Hiera's layer. All other levels count as those of the environment.
    pub layer: &'f Layer,
    /// The function that reads it, such as `yaml_data`.
    pub function: &'f str,
    /// Whether Strata can run that function.
    pub is_known: bool,
}

/// A level, resolved for one host.
pub struct LevelOfHost<'f> {
    /// The level.
    pub level: LevelName<'f>,
    /// What it searches, highest first.
    pub places: Vec<Place>,
    /// Whether it has further places, whose variables the host does not know.
    pub is_open: bool,
}

/// A file, or a section of a document.
pub struct Place {
    /// The path or the name.
    pub name: String,
    /// The path of the file that has it. `None` if it does not exist.
    pub file: Option<String>,
    /// The number of its root keys.
    pub keys: usize,
}

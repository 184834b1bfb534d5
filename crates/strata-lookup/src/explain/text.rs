//! The text form of an explanation, sized to fit one screen.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt::Write as _;

use strata_diagnostics::SourceMap;
use strata_merge::Decision;
use strata_value::json::is_printable;
use strata_value::{Origin, Path, Value};

use super::rows::{is_long, level_lines, origin_of};
use super::table::{BOLD, FAINT, painted};
use super::{Explanation, LevelReport, Outcome, StrategySource, Terms, below, brief};
use crate::{Answer, FoundIn};

/// How much detail an explanation shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Detail {
    /// The answer, the strategy and the levels.
    #[default]
    Levels,
    /// Also the origin of each leaf.
    Leaves,
}

/// The choices for [`Explanation::text_with`].
#[derive(Clone, Copy)]
pub struct TextOptions<'w> {
    /// The kind of site.
    pub terms: Terms,
    /// Whether to list the leaves.
    pub detail: Detail,
    /// Whether to list every level of a long hierarchy.
    pub is_full: bool,
    /// Whether to use escape codes.
    pub color: bool,
    /// Whether a person reads it. Otherwise, the first line of a long hierarchy has the location too, for `head`.
    pub is_for_terminal: bool,
    /// The columns that values are cut to fit into.
    pub width: usize,
    /// Returns the value that starts at an origin, with its secrets marked. Then the levels show theirs.
    pub written: Option<&'w dyn Fn(Origin) -> Option<Value>>,
}

impl Default for TextOptions<'_> {
    fn default() -> Self {
        Self {
            terms: Terms::Hiera,
            detail: Detail::Levels,
            is_full: false,
            color: false,
            is_for_terminal: false,
            width: 100,
            written: None,
        }
    }
}

/// The maximum number of decisions or references to list.
const SHOWN: usize = 8;

impl Explanation {
    /// Formats the result, the strategy and the levels.
    ///
    /// In a long hierarchy, levels without the key are summarized.
    pub fn text(&self, detail: Detail, sources: &SourceMap) -> String {
        self.text_with(&TextOptions { detail, ..TextOptions::default() }, sources)
    }

    /// Like [`Self::text`], with more choices.
    pub fn text_with(&self, options: &TextOptions<'_>, sources: &SourceMap) -> String {
        let mut out = String::new();
        self.headline(options, sources, &mut out);
        let locator = Locator::new(self, sources);
        self.strategy_line(options.terms, &locator, &mut out);
        let answer = self.result.as_ref().ok().and_then(Option::as_ref);
        level_lines(&self.levels, answer.map(|it| &it.value), options, &locator, &mut out);
        self.decision_lines(&locator, &mut out);
        self.reference_lines(&locator, &mut out);
        if options.detail == Detail::Leaves {
            self.leaf_lines(&locator, &mut out);
        }
        if let Some(difference) = &self.difference {
            let _ = writeln!(out, "  dialect    {difference}");
        }
        strata_diagnostics::escape_invisible(&out)
    }

    fn headline(&self, options: &TextOptions<'_>, sources: &SourceMap, out: &mut String) {
        let key = shown(&self.key);
        let name = painted(&key, BOLD, options.color);
        let _ = match &self.result {
            Ok(Some(answer)) => {
                let place = self.place_of(answer, options, sources);
                let room = options.width.saturating_sub(key.len() + place.len() + 6).max(24);
                let place = painted(&place, FAINT, options.color);
                let line = format!("{name} = {}  {place}", brief(&answer.value, room));
                writeln!(out, "{}", line.trim_end())
            }
            Ok(None) => writeln!(out, "{name}: not found"),
            Err(diagnostics) => {
                let message = diagnostics.iter().next().map(|f| f.message.as_str());
                writeln!(out, "{name}: failed: {}", message.unwrap_or_default())
            }
        };
    }

    /// Says where an answer comes from, unless the table of levels says the same.
    fn place_of(&self, answer: &Answer, options: &TextOptions<'_>, sources: &SourceMap) -> String {
        match answer.found_in {
            FoundIn::Data => {
                let own = place(answer.value.origin(), sources);
                let locator = Locator::new(self, sources);
                let is_in_table = self.levels.iter().any(|it| locator.of(origin_of(it)) == own);
                if is_in_table && (options.is_for_terminal || !is_long(&self.levels)) {
                    String::new()
                } else {
                    own
                }
            }
            FoundIn::Overrides => "from the overrides".to_owned(),
            FoundIn::DefaultValues => "from the default values".to_owned(),
            FoundIn::Default => "the default: no level has the key".to_owned(),
        }
    }

    fn strategy_line(&self, terms: Terms, locator: &Locator<'_>, out: &mut String) {
        let _ = match &self.strategy_source {
            StrategySource::Default => {
                let unknown = |level: &LevelReport| matches!(level.outcome, Outcome::Failed(_));
                let known = if self.levels.iter().any(unknown) {
                    ", unless an unknown level overrides it"
                } else {
                    ""
                };
                writeln!(out, "  strategy   {} (default{known})", self.strategy)
            }
            StrategySource::Query => writeln!(out, "  strategy   {} (requested)", self.strategy),
            StrategySource::LookupOptions { origin, .. } if terms != Terms::Hiera => {
                writeln!(out, "  strategy   {}, set at {}", self.strategy, locator.of(*origin))
            }
            StrategySource::LookupOptions { pattern, origin } => {
                let place = locator.of(*origin);
                writeln!(
                    out,
                    "  strategy   {}, set for `{pattern}` in lookup_options at {place}",
                    self.strategy
                )
            }
        };
        if let Some((convert_to, origin)) = &self.convert_to {
            let place = locator.of(*origin);
            let _ = writeln!(out, "  converted  to {convert_to}, set at {place}");
        }
    }

    fn decision_lines(&self, locator: &Locator<'_>, out: &mut String) {
        let lines: Vec<String> = self
            .decisions
            .iter()
            .filter_map(|(path, decision)| describe(&self.key, path, decision, locator))
            .collect();
        section("merge", &lines, out);
    }

    fn reference_lines(&self, locator: &Locator<'_>, out: &mut String) {
        let mut lines: Vec<String> = self
            .references
            .iter()
            .map(|reference| match reference.found_at {
                Some(origin) => format!("`{}` from {}", reference.key, locator.of(origin)),
                None => format!("`{}` was not found", reference.key),
            })
            .collect();
        let mut seen = BTreeSet::new();
        lines.retain(|line| seen.insert(line.clone()));
        section("looked up", &lines, out);
    }

    fn leaf_lines(&self, locator: &Locator<'_>, out: &mut String) {
        let leaves = self.leaves();
        let widest = leaves.iter().map(|leaf| leaf.path.chars().count()).max().unwrap_or(0);
        let _ = writeln!(out, "  leaves");
        for leaf in leaves {
            let _ = writeln!(out, "    {:widest$}  {}", leaf.path, locator.of(leaf.origin));
        }
    }
}

/// Escapes a key that contains control characters.
fn shown(key: &str) -> Cow<'_, str> {
    if key.chars().all(is_printable) { Cow::Borrowed(key) } else { format!("{key:?}").into() }
}

/// Writes a titled group of at most [`SHOWN`] lines.
fn section(title: &str, lines: &[String], out: &mut String) {
    for (at, line) in lines.iter().take(SHOWN).enumerate() {
        let title = if at == 0 { title } else { "" };
        let _ = writeln!(out, "  {title:<10} {line}");
    }
    if lines.len() > SHOWN {
        let _ = writeln!(out, "  {:<10} … and {} more", "", lines.len() - SHOWN);
    }
}

/// Formats locations relative to their layer's directory, which the heading already shows.
pub(super) struct Locator<'a> {
    sources: &'a SourceMap,
    /// The directories of the layers, longest first.
    roots: Vec<&'a str>,
}

impl<'a> Locator<'a> {
    fn new(explanation: &'a Explanation, sources: &'a SourceMap) -> Self {
        let mut roots: Vec<&str> = explanation.levels.iter().map(|l| l.root.as_str()).collect();
        roots.sort_unstable_by_key(|root| std::cmp::Reverse(root.len()));
        roots.dedup();
        Self { sources, roots }
    }

    pub(super) fn of(&self, origin: Origin) -> String {
        let place = place(origin, self.sources);
        self.shorten(&place).to_owned()
    }

    pub(super) fn shorten<'p>(&self, path: &'p str) -> &'p str {
        let below = |root: &&str| path.strip_prefix(root)?.strip_prefix('/');
        self.roots.iter().find_map(below).unwrap_or(path)
    }
}

/// Formats an origin as `file:line`.
fn place(origin: Origin, sources: &SourceMap) -> String {
    origin
        .address()
        .and_then(|address| sources.locate(address))
        .map_or_else(|| "(no location)".to_owned(), |l| format!("{}:{}", l.file.name(), l.line))
}

/// Describes a decision. Decisions that lose no data are omitted.
fn describe(key: &str, path: &Path, decision: &Decision, locator: &Locator<'_>) -> Option<String> {
    let at = below(key, path);
    let place = |origin: &Origin| locator.of(*origin);
    Some(match decision {
        Decision::Merged { .. } | Decision::Duplicate { .. } => return None,
        Decision::Shadowed { kept, lost } => {
            format!("{at}: {} overrides {}", place(kept), place(lost))
        }
        Decision::Replaced { kept, lost } => {
            format!("{at}: {} replaces another kind of value at {}", place(kept), place(lost))
        }
        Decision::Ignored { kept, lost } => {
            format!("{at}: no value at {}, so {} is kept", place(lost), place(kept))
        }
        Decision::KnockedOut { by, lost } => {
            format!("{at}: {} knocks out {}", place(by), place(lost))
        }
        Decision::Idle { by } => format!("{at}: the marker at {} matches nothing", place(by)),
        Decision::Removed { by, lost } => format!("{at}: {} removes {}", place(by), place(lost)),
    })
}

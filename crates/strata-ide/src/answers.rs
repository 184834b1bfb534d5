//! The results of the questions. All offsets count bytes.

use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Code, Severity};

use crate::request::Request;

/// The most candidates of one completion. The rest are left out.
const MAX_COMPLETIONS: usize = 200;
/// The most results of a search. The rest are left out.
pub(crate) const MAX_FOUND: usize = 100;

/// A range in any file.
#[derive(Clone, PartialEq, Eq)]
pub struct Place {
    /// Where the disk has the file. See [`path_in_module`](crate::path_in_module).
    pub path: PathBuf,
    /// The whole file, for counting lines. It may have secrets.
    pub text: Arc<str>,
    /// The range in `text`.
    pub range: Range<usize>,
}

/// An error or a warning in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// It is empty at the end of the file, or at the start if it concerns the whole.
    pub range: Range<usize>,
    /// How serious it is.
    pub severity: Severity,
    /// The name for `strata explain`.
    pub code: Code,
    /// What is wrong, and in further lines the notes and the help.
    pub message: String,
    /// Other places that explain it.
    pub related: Vec<(Place, String)>,
}

/// Replaces a range of the file that was asked about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextEdit {
    /// The old text.
    pub range: Range<usize>,
    /// The new text.
    pub text: String,
}

/// A change that removes a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// Says what it does.
    pub title: String,
    /// What it removes.
    pub finding: Finding,
    /// The change.
    pub edit: TextEdit,
}

/// What there is to say about a name. All parts are plain text, and may be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Hover {
    /// That of the name.
    pub range: Range<usize>,
    /// The language of `declaration`: `puppet` or `hcl`.
    pub language: &'static str,
    /// The type and the default, or the signature.
    pub declaration: String,
    /// The comment or the description.
    pub documentation: String,
    /// Which hosts get which value, in aligned columns.
    pub values: Vec<String>,
}

/// The candidates at an offset.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Completions {
    /// What was typed so far. A candidate replaces it.
    pub range: Range<usize>,
    /// The best come first. Further typing may bring others.
    pub items: Vec<Completion>,
    typed: String,
}

/// One candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Completion {
    /// The name.
    pub label: String,
    /// What it names.
    pub kind: SymbolKind,
    /// Its type or its signature. It may be empty.
    pub detail: String,
    /// What to insert after the name, such as ` => `.
    pub suffix: &'static str,
}

/// A short text to show at an offset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The end of a line.
    pub offset: usize,
    /// For example "wins for 3 of 12 hosts".
    pub text: String,
}

/// An entry in the outline of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Symbol {
    /// As people call it.
    pub name: String,
    /// What it is.
    pub kind: SymbolKind,
    /// All of it.
    pub range: Range<usize>,
    /// The name, inside `range`.
    pub name_range: Range<usize>,
    /// The entries inside it.
    pub children: Vec<Self>,
}

/// Chooses the icon of a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names say it")]
pub enum SymbolKind {
    Block,
    Class,
    Directory,
    File,
    Function,
    Key,
    Module,
    Property,
    Type,
    Variable,
    Member,
}

/// Leaves out the text.
impl std::fmt::Debug for Place {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}@{:?}", self.path.display(), self.range)
    }
}

impl TextEdit {
    /// Returns the shortest edit of whole lines that turns one text into another.
    pub(crate) fn between(old: &str, new: &str) -> Self {
        let lines = |text| str::split_inclusive(text, '\n');
        let same = |(a, b): (&str, &str)| (a == b).then_some(a.len());
        let start: usize = lines(old).zip(lines(new)).map_while(same).sum();
        let end: usize =
            lines(&old[start..]).rev().zip(lines(&new[start..]).rev()).map_while(same).sum();
        Self { range: start..old.len() - end, text: new[start..new.len() - end].to_owned() }
    }
}

impl Completions {
    /// `typed` ends at the cursor.
    pub(crate) fn new(typed: &str, offset: usize) -> Self {
        let range = offset.saturating_sub(typed.len())..offset;
        Self { range, items: Vec::new(), typed: typed.to_ascii_lowercase() }
    }

    /// Whether a name, or a segment of it, starts with what was typed. `web` fits `profile::web`.
    pub(crate) fn fits(&self, label: &str) -> bool {
        let starts = label.match_indices("::").map(|(at, _)| at + "::".len());
        starts.chain([0]).any(|start| self.is_start_of(&label[start..]))
    }

    fn is_start_of(&self, text: &str) -> bool {
        text.get(..self.typed.len()).is_some_and(|it| it.eq_ignore_ascii_case(&self.typed))
    }

    pub(crate) fn add(
        &mut self,
        label: &str,
        kind: SymbolKind,
        detail: &str,
        suffix: &'static str,
    ) {
        if self.fits(label) && !label.contains(char::is_control) {
            let words: Vec<_> = detail.split_whitespace().collect();
            self.items.push(Completion {
                label: label.into(),
                kind,
                detail: words.join(" "),
                suffix,
            });
        }
    }

    pub(crate) fn add_string(&mut self, text: &str, needs_quotes: bool) {
        if self.fits(text) && !text.contains(char::is_control) {
            let label = if needs_quotes { format!("'{text}'") } else { text.to_owned() };
            let kind = SymbolKind::Member;
            self.items.push(Completion { label, kind, detail: String::new(), suffix: "" });
        }
    }

    /// Adds the names of the facts below a path.
    pub(crate) fn add_facts(&mut self, request: &Request<'_>, path: &[&str]) {
        for name in request.fleet().map_or_default(|it| it.fact_names(path)) {
            self.add(name, SymbolKind::Property, "", "");
        }
    }

    pub(crate) const fn is_full(&self) -> bool {
        self.items.len() >= MAX_COMPLETIONS
    }

    pub(crate) fn finish(mut self) -> Self {
        let mut items = std::mem::take(&mut self.items);
        items.sort_by(|a, b| a.label.cmp(&b.label));
        items.dedup_by(|a, b| a.label == b.label);
        items.sort_by_key(|item| !self.is_start_of(&item.label));
        items.truncate(MAX_COMPLETIONS);
        Self { items, ..self }
    }
}

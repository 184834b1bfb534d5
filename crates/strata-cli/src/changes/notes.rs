//! Prints the notes after a diff. Those with a code are messages, and go to standard error.

use strata_diagnostics::{Diagnostic, Severity, SourceMap};
use strata_site::Location;
use strata_site::diff::layout::Layout;
use strata_site::diff::outline::{FittedNotes, Note, Topic};

use super::Changes;
use crate::global::{Global, MessageFormat};
use crate::output::brief::{count, width};
use crate::report::{Report, one_line};
use crate::terminal;

/// On a terminal, a longer note is cut, so that it leaves room for others.
const MAX_HEIGHT: usize = 3;

/// All that follows the sections.
#[derive(Default)]
pub(super) struct Closing {
    /// The last lines of the result.
    pub(super) lines: Vec<String>,
    short_messages: Vec<String>,
    whole_messages: Vec<strata_diagnostics::Report>,
}

impl Closing {
    /// Keeps all messages in their usual form. `warnings` are those of reading the inputs.
    pub(super) fn whole(notes: Vec<Note>, warnings: &[strata_diagnostics::Report]) -> Self {
        let mut closing = Self { whole_messages: warnings.to_vec(), ..Self::default() };
        for note in notes {
            match note.diagnostic {
                Some(message) => closing
                    .whole_messages
                    .push(strata_diagnostics::Report::new(message, &SourceMap::default())),
                None => closing.lines.push(note.text),
            }
        }
        closing
    }

    pub(super) fn new(
        notes: Vec<Note>,
        changes: &Changes<'_>,
        layout: &Layout,
        global: Global,
    ) -> Self {
        if global.verbose || global.quiet || global.message_format != MessageFormat::Full {
            return Self::whole(notes, changes.warnings);
        }
        let no_sources = SourceMap::default();
        let mut all = Vec::new();
        for report in changes.warnings {
            all.extend(
                report.diagnostics().iter().map(|it| (Note::from(it.clone()), report.sources())),
            );
        }
        all.extend(notes.into_iter().map(|note| (note, &no_sources)));

        let mut closing = Self::default();
        let mut short = Vec::new();
        let mut has_more = layout.is_cut;
        for (mut note, sources) in all {
            let severity = note.diagnostic.as_ref().map_or(Severity::Note, |it| it.severity);
            // The errors of a module are on both sides, and the first line counts their values.
            if severity == Severity::Error && changes.layout.has_plans() {
                note.topic = Topic::Background;
            }
            match &note.diagnostic {
                _ if !is_worth_showing(&note, layout) => has_more |= severity != Severity::Note,
                Some(message) if severity == Severity::Error => closing
                    .whole_messages
                    .push(strata_diagnostics::Report::new(message.clone(), sources)),
                message => {
                    let start = message.as_ref().map(|it| prefix(it, sources)).unwrap_or_default();
                    note.text = clipped(start + &note.text);
                    short.push(note);
                }
            }
        }
        if has_more {
            point_to_verbose(&mut short);
        }
        closing.add_short(short);
        closing
    }

    fn add_short(&mut self, notes: Vec<Note>) {
        let mut columns = terminal_columns().unwrap_or_else(width);
        let fitted = |columns| FittedNotes::new(notes.clone(), |text| height(text, columns));
        // In a log, a long line is better than a lost note.
        if terminal_columns().is_none() && !fitted(columns).rest.is_empty() {
            columns = usize::MAX;
        }
        let FittedNotes { shown, rest, .. } = FittedNotes::new(notes, |text| height(text, columns));
        for note in shown {
            let lines =
                if note.diagnostic.is_some() { &mut self.short_messages } else { &mut self.lines };
            lines.push(terminal::wrapped(&one_line(&note.text), columns));
        }
        if !rest.is_empty() {
            self.short_messages
                .push(format!("`--verbose` shows {}", count(rest.len(), "more note")));
        }
    }

    pub(super) fn show_messages(&self, report: &Report) {
        // On a terminal, both streams are one text.
        let needs_gap = self.lines.is_empty() && terminal::columns().is_some();
        report.show_lines(&self.short_messages, needs_gap);
        for messages in &self.whole_messages {
            report.show(messages.diagnostics(), messages.sources());
        }
    }
}

/// A terminal has no room for the code of a mere note.
fn prefix(message: &Diagnostic, sources: &SourceMap) -> String {
    let mut prefix = String::new();
    if message.severity != Severity::Note || terminal::message_columns().is_none() {
        prefix = format!("{}[{}]: ", message.severity.name(), message.code);
    }
    let span = message.primary.as_ref().map(|it| it.span).filter(|it| !it.is_none());
    match span.and_then(|it| Location::at(it.start, sources)) {
        Some(location) => format!("{prefix}{location}: "),
        None => prefix,
    }
}

/// Every run would repeat how Strata has read the site. That matters only if it has found nothing.
pub(super) fn is_worth_showing(note: &Note, layout: &Layout) -> bool {
    note.topic != Topic::Background || layout.blocks.is_empty()
}

/// Adds a sentence to the footer, which is one line.
fn point_to_verbose(notes: &mut Vec<Note>) {
    const SENTENCE: &str = "`--verbose` shows more.";
    match notes.iter_mut().find(|it| it.topic == Topic::Samples && it.diagnostic.is_none()) {
        Some(footer) => footer.text = format!("{} {SENTENCE}", footer.text),
        None => notes.push(Note::new(Topic::Background, SENTENCE.to_owned())),
    }
}

fn terminal_columns() -> Option<usize> {
    terminal::message_columns().or_else(terminal::columns)
}

fn height(text: &str, columns: usize) -> usize {
    terminal::wrapped(&one_line(text), columns).lines().count()
}

fn clipped(mut text: String) -> String {
    while terminal_columns().is_some_and(|it| height(&text, it) > MAX_HEIGHT)
        && let Some((start, _)) = text.trim_end_matches(" …").rsplit_once(' ')
    {
        text = format!("{start} …");
    }
    text
}

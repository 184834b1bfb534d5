//! Prints the notes after a diff.
//!
//! A note with a diagnostic code is a *message*, and goes to standard error. The other notes are the last lines
//! of the result. By default, each message loses its source lines and hints, and only the most important
//! notes are shown, so that the diff stays in view.

use strata_diagnostics::{Diagnostic, Severity, SourceMap};
use strata_site::Location;
use strata_site::diff::layout::Layout;
use strata_site::diff::outline::{FittedNotes, Note, Topic};

use super::PrintableDiff;
use crate::global::{Global, MessageFormat};
use crate::output::brief::{count, width};
use crate::report::{Report, one_line};
use crate::terminal;

/// On a terminal, a note of more lines is cut, so that it leaves room for others.
const MAX_HEIGHT: usize = 3;

/// All notes that follow the changes, divided by where and how they are printed.
#[derive(Default)]
pub(super) struct ClosingNotes {
    /// The last lines of the result.
    pub(super) lines: Vec<String>,
    /// The messages that are printed without their source lines and hints.
    short_messages: Vec<String>,
    /// The messages that are printed in their usual form.
    whole_messages: Vec<strata_diagnostics::Report>,
}

impl ClosingNotes {
    /// Keeps all messages in their usual form. `warnings` are the messages from reading the inputs.
    pub(super) fn whole(notes: Vec<Note>, warnings: &[strata_diagnostics::Report]) -> Self {
        let mut closing = Self { whole_messages: warnings.to_vec(), ..Self::default() };
        for note in notes {
            match note.diagnostic {
                Some(message) => closing.add_whole(message, &SourceMap::default()),
                None => closing.lines.push(note.text),
            }
        }
        closing
    }

    /// Shortens all notes except errors, unless an option asks for another form of messages.
    pub(super) fn new(
        notes: Vec<Note>,
        changes: &PrintableDiff<'_>,
        layout: &Layout,
        global: Global,
    ) -> Self {
        let is_other_form = global.quiet || global.message_format != MessageFormat::Full;
        if global.verbose || global.strict || is_other_form {
            return Self::whole(notes, changes.warnings);
        }
        let no_sources = SourceMap::default();
        let mut notes_with_sources = Vec::new();
        for report in changes.warnings {
            for warning in report.diagnostics().iter().cloned() {
                notes_with_sources.push((Note::from(warning), report.sources()));
            }
        }
        for note in notes {
            notes_with_sources.push((note, &no_sources));
        }

        let mut closing = Self::default();
        let mut short_notes = Vec::new();
        let mut verbose_shows_more = layout.is_cut;
        for (mut note, sources) in notes_with_sources {
            let severity = match &note.diagnostic {
                Some(message) => message.severity,
                None => Severity::Note,
            };
            // These errors of Terraform exist on both sides, and the headline already counts the values that they
            // keep from being compared. So they are background.
            if severity == Severity::Error && changes.layout.has_plans() {
                note.topic = Topic::Background;
            }
            if !is_worth_showing(&note, layout) {
                verbose_shows_more |= severity != Severity::Note;
                continue;
            }
            if let Some(message) = &note.diagnostic {
                if severity == Severity::Error {
                    closing.add_whole(message.clone(), sources);
                    continue;
                }
                note.text = prefix(message, sources) + &note.text;
            }
            note.text = clipped(note.text);
            short_notes.push(note);
        }
        if verbose_shows_more {
            short_notes.push(Note::new(Topic::Background, "`--verbose` shows more.".to_owned()));
        }
        closing.add_short(short_notes);
        closing
    }

    fn add_whole(&mut self, message: Diagnostic, sources: &SourceMap) {
        self.whole_messages.push(strata_diagnostics::Report::new(message, sources));
    }

    /// Adds as many notes as fit, and counts the others.
    fn add_short(&mut self, notes: Vec<Note>) {
        let columns = match terminal_columns() {
            Some(columns) => columns,
            None if fitted(notes.clone(), width()).rest.is_empty() => width(),
            // In a log, a long line is better than a lost note.
            None => usize::MAX,
        };
        let FittedNotes { shown, rest, .. } = fitted(notes, columns);
        for note in shown {
            let text = terminal::wrapped(&one_line(&note.text), columns);
            if note.diagnostic.is_some() {
                self.short_messages.push(text);
            } else {
                self.lines.push(text);
            }
        }
        if !rest.is_empty() {
            let more_notes = count(rest.len(), "more note");
            self.short_messages.push(format!("`--verbose` shows {more_notes}"));
        }
    }

    /// Prints the messages on standard error.
    pub(super) fn show_messages(&self, report: &Report) {
        // On a terminal, both streams are one text.
        let needs_gap = self.lines.is_empty() && terminal::columns().is_some();
        report.show_lines(&self.short_messages, needs_gap);
        for messages in &self.whole_messages {
            report.show(messages.diagnostics(), messages.sources());
        }
    }
}

/// Returns the start of a short message: its severity and code, and its location if it has one.
fn prefix(message: &Diagnostic, sources: &SourceMap) -> String {
    let mut prefix = String::new();
    // A terminal has no room for the code of a mere note.
    if message.severity != Severity::Note || terminal::message_columns().is_none() {
        prefix = format!("{}[{}]: ", message.severity.name(), message.code);
    }
    if let Some(label) = &message.primary
        && !label.span.is_none()
        && let Some(location) = Location::at(label.span.start, sources)
    {
        return format!("{prefix}{location}: ");
    }
    prefix
}

/// Whether to show a note without `--verbose`.
///
/// A background note says how Strata has read the site, and every run would repeat it. It matters only if
/// the diff has found nothing. The headline says if the hosts are samples.
pub(super) fn is_worth_showing(note: &Note, layout: &Layout) -> bool {
    match note.topic {
        Topic::Samples | Topic::Guess => false,
        Topic::Background => layout.blocks.is_empty(),
        _ => true,
    }
}

/// Returns the width of the terminal, or `None` if neither stream goes to one.
fn terminal_columns() -> Option<usize> {
    terminal::message_columns().or_else(terminal::columns)
}

/// Selects the notes that fit when they are wrapped at `columns`.
fn fitted(notes: Vec<Note>, columns: usize) -> FittedNotes {
    FittedNotes::new(notes, |text| height(text, columns))
}

fn height(text: &str, columns: usize) -> usize {
    terminal::wrapped(&one_line(text), columns).lines().count()
}

/// Drops the last words of a note until it has at most [`MAX_HEIGHT`] lines on the terminal.
fn clipped(mut text: String) -> String {
    let Some(columns) = terminal_columns() else { return text };
    while height(&text, columns) > MAX_HEIGHT
        && let Some((start, _last_word)) = text.trim_end_matches(" …").rsplit_once(' ')
    {
        text = format!("{start} …");
    }
    text
}

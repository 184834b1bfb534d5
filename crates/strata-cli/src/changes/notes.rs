//! Prints the notes after a diff. Those with a code are messages, and go to standard error.

use strata_diagnostics::{Diagnostic, Severity, SourceMap};
use strata_site::Location;
use strata_site::diff::outline::{FittedNotes, Note};

use crate::global::{Global, MessageFormat};
use crate::output::brief::count;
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
    /// `warnings` are those of reading the inputs. Programs and `--verbose` get all messages in their usual form.
    pub(super) fn new(
        notes: Vec<Note>,
        warnings: &[strata_diagnostics::Report],
        is_for_people: bool,
        global: Global,
    ) -> Self {
        let is_short = is_for_people
            && !global.verbose
            && !global.quiet
            && global.message_format == MessageFormat::Full;
        let no_sources = SourceMap::default();
        let mut all = Vec::new();
        for report in warnings {
            all.extend(
                report.diagnostics().iter().map(|it| (Note::from(it.clone()), report.sources())),
            );
        }
        all.extend(notes.into_iter().map(|note| (note, &no_sources)));

        let mut closing = Self::default();
        let mut short = Vec::new();
        for (mut note, sources) in all {
            match &note.diagnostic {
                Some(message) if !is_short || message.severity == Severity::Error => {
                    closing
                        .whole_messages
                        .push(strata_diagnostics::Report::new(message.clone(), sources));
                }
                None if !is_short => closing.lines.push(note.text),
                message => {
                    let start = message.as_ref().map(|it| prefix(it, sources)).unwrap_or_default();
                    note.text = clipped(start + &note.text);
                    short.push(note);
                }
            }
        }
        closing.add_short(FittedNotes::new(short, height));
        closing
    }

    fn add_short(&mut self, FittedNotes { shown, rest, .. }: FittedNotes) {
        for note in shown {
            let lines =
                if note.diagnostic.is_some() { &mut self.short_messages } else { &mut self.lines };
            lines.push(one_line(&note.text));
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

fn height(text: &str) -> usize {
    let columns = terminal::message_columns().or_else(terminal::columns);
    columns.map_or(1, |columns| terminal::wrapped(&one_line(text), columns).lines().count())
}

fn clipped(mut text: String) -> String {
    while height(&text) > MAX_HEIGHT
        && let Some((start, _)) = text.trim_end_matches(" …").rsplit_once(' ')
    {
        text = format!("{start} …");
    }
    text
}

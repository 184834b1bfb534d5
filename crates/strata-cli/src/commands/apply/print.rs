//! Prints events and the summary, as text or as JSON lines.

use std::io::{self, Write as _};

use serde_json::{Value as Json, json};
use strata_apply::{Event, Mode, Outcome, Run};

use super::Format;
use crate::global::Global;

/// More actions than these, such as those for a whole tree, get a line each.
const MAX_INLINE_ACTIONS: usize = 12;

const RED: &str = "31";
const GREEN: &str = "32";
const YELLOW: &str = "33";
const CYAN: &str = "36";

/// Each outcome with its name in the JSON summary, and its words in a plan.
const COUNTS: [(Outcome, &str, &str); 8] = [
    (Outcome::Created, "created", "to create"),
    (Outcome::Changed, "changed", "to change"),
    (Outcome::Removed, "removed", "to remove"),
    (Outcome::Refreshed, "refreshed", "to refresh"),
    (Outcome::Unknown, "unknown", "unknown"),
    (Outcome::Failed, "failed", "will fail"),
    (Outcome::Skipped, "skipped", "skipped"),
    (Outcome::AsDesired, "as_desired", "as desired"),
];

pub(super) struct Printer {
    format: Format,
    mode: Mode,
    global: Global,
    color: bool,
    /// With the id of each resource.
    outcomes: Vec<(String, Outcome)>,
    /// Counts changes of any kind, including those of resources that then fail.
    changes: usize,
    /// A closed output must not stop a run halfway, so the error waits for the end.
    error: Option<io::Error>,
}

impl Printer {
    pub(super) fn new(format: Format, mode: Mode, global: Global) -> Self {
        let color = global.colors(&io::stdout());
        Self { format, mode, global, color, outcomes: Vec::new(), changes: 0, error: None }
    }

    pub(super) fn event(&mut self, event: &Event) {
        self.changes += usize::from(event.changed && !event.noop);
        if event.is_recheck
            && let Some(at) = self.outcomes.iter().rposition(|(id, _)| *id == event.resource)
        {
            self.outcomes.remove(at);
        }
        let outcome = if event.noop && event.changed { Outcome::Skipped } else { event.outcome };
        self.outcomes.push((event.resource.clone(), outcome));
        if self.format == Format::Json {
            return self.write(&object(event).to_string());
        }
        let is_shown = match event.outcome {
            Outcome::Failed => true,
            _ if self.global.quiet => false,
            Outcome::AsDesired => self.global.verbose || !event.messages.is_empty(),
            _ => true,
        };
        if is_shown {
            self.text(event);
        }
    }

    pub(super) fn finish(mut self, run: &Run<'_>, is_interrupted: bool) -> io::Result<()> {
        let (not_reached, owed) = (run.not_reached(), run.owed());
        if self.format == Format::Json {
            let mut summary: Json =
                COUNTS.iter().map(|&(outcome, name, _)| (name, self.count(outcome))).collect();
            // A script that tests `changed` must not miss a created file.
            summary["modified"] = std::mem::replace(&mut summary["changed"], self.changes.into());
            summary["interrupted"] = is_interrupted.into();
            (summary["not_reached"], summary["owed"]) = (not_reached.into(), owed.into());
            self.write(&json!({ "summary": summary }).to_string());
        } else {
            if is_interrupted {
                self.line(RED, "interrupted");
            }
            for (title, ids) in
                [("not reached", not_reached), ("left for the next run to refresh", owed)]
            {
                if !ids.is_empty() {
                    self.line(YELLOW, &format!("{title}: {}", ids.join(", ")));
                }
            }
            if !self.global.quiet {
                self.line("", &self.summary());
            }
        }
        self.error.filter(|error| error.kind() != io::ErrorKind::BrokenPipe).map_or(Ok(()), Err)
    }

    fn text(&mut self, event: &Event) {
        let (sign, style) = match event.outcome {
            Outcome::Created => ('+', GREEN),
            Outcome::Changed => ('~', YELLOW),
            Outcome::Removed => ('-', RED),
            Outcome::Refreshed => ('!', CYAN),
            Outcome::Unknown => ('?', CYAN),
            Outcome::Failed => ('x', RED),
            Outcome::AsDesired | Outcome::Skipped => (' ', ""),
        };
        let is_in_id = |subject: &&str| {
            event.resource.strip_suffix(subject).is_some_and(|ty| ty.ends_with(['.', '#']))
        };
        let subject = event.subject.as_deref().filter(|subject| !is_in_id(subject));
        let noop = if event.noop { "(noop)" } else { "" };
        let columns = [&event.resource, subject.unwrap_or_default(), &self.detail(event), noop];
        let columns: Vec<_> = columns.into_iter().filter(|column| !column.is_empty()).collect();
        self.line(style, &format!("{sign} {}", columns.join("  ")));
        if event.actions.len() > MAX_INLINE_ACTIONS {
            for action in &event.actions {
                self.line("", &format!("    {action}"));
            }
        }
        for line in event.diff.iter().flat_map(|diff| diff.split_terminator('\n')) {
            let style = match line.chars().next() {
                Some('+') => GREEN,
                Some('-') => RED,
                _ => CYAN,
            };
            self.line(style, &format!("    {line}"));
        }
        for message in &event.messages {
            self.line("", &format!("    {message}"));
        }
    }

    fn detail(&self, event: &Event) -> String {
        let actions = match event.actions.len() {
            0..=MAX_INLINE_ACTIONS => event.actions.join(", "),
            count => format!("{count} changes"),
        };
        match (&event.reason, event.outcome) {
            (Some(reason), Outcome::Skipped) => format!("skipped: {reason}"),
            (Some(reason), Outcome::Unknown) if !actions.is_empty() => {
                format!("{actions}; {reason}")
            }
            (Some(reason), _) if event.changed => format!("changed, but {reason}"),
            (Some(reason), _) => reason.clone(),
            (None, Outcome::Refreshed) => {
                let verb = match (self.mode, event.because.len()) {
                    _ if event.owed => "changed in an earlier run",
                    (Mode::Plan, 1) => "changes",
                    (Mode::Plan, _) => "change",
                    _ => "changed",
                };
                format!("{actions}: {} {verb}", event.because.join(", "))
            }
            (None, _) => actions,
        }
    }

    fn summary(&self) -> String {
        let counts = COUNTS.iter().filter_map(|&(outcome, done, planned)| {
            let (count, words) =
                (self.count(outcome), if self.mode == Mode::Plan { planned } else { done });
            (count > 0 && outcome != Outcome::AsDesired).then(|| format!("{count} {words}"))
        });
        let counts = counts.collect::<Vec<_>>().join(", ");
        let rest = self.count(Outcome::AsDesired);
        match (self.mode, counts.as_str()) {
            (Mode::Monitor, "") => "no health check failed".to_owned(),
            (Mode::Monitor, _) => counts,
            (_, "") => format!("no changes; {rest} as desired"),
            _ => format!("{counts}; {rest} as desired"),
        }
    }

    fn count(&self, outcome: Outcome) -> usize {
        self.outcomes.iter().filter(|(_, seen)| *seen == outcome).count()
    }

    /// Escapes control characters, so that a file or a program cannot forge or hide a line.
    fn line(&mut self, style: &str, text: &str) {
        let mut line = String::with_capacity(text.len());
        for c in text.chars() {
            let reorders = matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
            if c.is_control() && c != '\t' || reorders {
                line.extend(c.escape_default());
            } else {
                line.push(c);
            }
        }
        if self.color && !style.is_empty() {
            line = format!("\x1b[{style}m{line}\x1b[0m");
        }
        self.write(&line);
    }

    fn write(&mut self, line: &str) {
        if self.error.is_none() {
            self.error = writeln!(io::stdout().lock(), "{line}").err();
        }
    }
}

fn object(event: &Event) -> Json {
    let mut object = json!({ "resource": event.resource });
    let flags = [
        ("changed", event.changed && !event.noop),
        ("failed", event.outcome == Outcome::Failed),
        ("skipped", event.outcome == Outcome::Skipped),
        // Also if a health check fails afterwards.
        ("refreshed", event.changed && !event.noop && !event.because.is_empty()),
        ("unknown", event.outcome == Outcome::Unknown),
        ("noop", event.noop),
        ("recheck", event.is_recheck),
    ];
    for (name, _) in flags.into_iter().filter(|(_, is_set)| *is_set) {
        object[name] = true.into();
    }
    // In text, the sign or the diff says this.
    let implied = match event.outcome {
        Outcome::Created => Some("create"),
        Outcome::Removed => Some("remove"),
        _ => event.diff.as_ref().map(|_| "content"),
    };
    object["actions"] =
        implied.into_iter().chain(event.actions.iter().map(String::as_str)).collect();
    object["messages"] = event.reason.iter().chain(&event.messages).cloned().collect();
    object["because"] = event.because.clone().into();
    if let Some(diff) = &event.diff {
        object["diff"] = diff.as_str().into();
    }
    object["seconds"] = ((event.duration.as_secs_f64() * 1e3).round() / 1e3).into();
    object
}

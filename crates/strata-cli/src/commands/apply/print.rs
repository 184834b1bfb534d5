//! Prints events and the summary, as text or as JSON lines.

use std::io::{self, Write as _};

use serde_json::{Value as Json, json};
use strata_apply::{Event, Mode, Outcome, Run, Tally};

use super::Format;
use super::lines;
use crate::global::Global;
use crate::output::brief::{RED, YELLOW};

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
    tally: Tally,
    /// A closed output must not stop a run halfway, so the error waits for the end.
    error: Option<io::Error>,
}

impl Printer {
    pub(super) fn new(format: Format, mode: Mode, global: Global) -> Self {
        let color = global.colors(&io::stdout());
        Self { format, mode, global, color, tally: Tally::default(), error: None }
    }

    pub(super) fn event(&mut self, event: &Event) {
        self.tally.add(event);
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
            for (style, text) in lines::of_event(event, self.mode) {
                self.line(style, &text);
            }
        }
    }

    pub(super) fn finish(
        mut self,
        run: &Run<'_>,
        is_interrupted: bool,
        prunes: bool,
    ) -> io::Result<()> {
        let (not_reached, owed) = (run.not_reached(), run.owed());
        if self.format == Format::Json {
            let mut summary: Json = COUNTS
                .iter()
                .map(|&(outcome, name, _)| (name, self.tally.count(outcome)))
                .collect();
            // A script that tests `changed` must not miss a created file.
            summary["modified"] =
                std::mem::replace(&mut summary["changed"], self.tally.changes().into());
            summary["interrupted"] = is_interrupted.into();
            (summary["not_reached"], summary["owed"]) = (not_reached.into(), owed.into());
            summary["leftovers"] = json!(run.leftovers());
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
                for (style, text) in
                    lines::of_leftovers(run.leftovers(), prunes || self.global.verbose).concat()
                {
                    self.line(style, &text);
                }
                self.line("", &self.summary());
            }
        }
        self.error.filter(|error| error.kind() != io::ErrorKind::BrokenPipe).map_or(Ok(()), Err)
    }

    fn summary(&self) -> String {
        let counts = COUNTS.iter().filter_map(|&(outcome, done, planned)| {
            let (count, words) =
                (self.tally.count(outcome), if self.mode == Mode::Plan { planned } else { done });
            (count > 0 && outcome != Outcome::AsDesired).then(|| format!("{count} {words}"))
        });
        let counts = counts.collect::<Vec<_>>().join(", ");
        let rest = self.tally.count(Outcome::AsDesired);
        match (self.mode, counts.as_str()) {
            (Mode::Monitor, "") => "no health check failed".to_owned(),
            (Mode::Monitor, _) => counts,
            (_, "") => format!("no changes; {rest} as desired"),
            _ => format!("{counts}; {rest} as desired"),
        }
    }

    fn line(&mut self, style: &str, text: &str) {
        self.write(&lines::shown(style, text, self.color));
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

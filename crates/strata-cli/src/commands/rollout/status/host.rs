//! The state of this host.

use std::io::{self, Write};
use std::path::Path;

use serde_json::{Value as Json, json};
use strata_apply::Leftover;
use strata_diagnostics::Diagnostics;
use strata_rollout::{HostState, Pause, Record, Trigger};

use super::State;
use crate::commands::apply::lines::{Line, of_leftovers, shown};
use crate::global::Global;
use crate::output::brief::{RED, YELLOW};

pub(super) struct Host {
    runs: Vec<Record>,
    problems: Vec<String>,
    is_running: bool,
    is_personal: bool,
    /// Each subscriber, with the resource that has changed.
    owed: Vec<(String, String)>,
    leftovers: Vec<Leftover>,
    pause: Option<Pause>,
}

impl Host {
    pub(super) fn read(root: Option<&Path>) -> Result<Self, Diagnostics> {
        let state = HostState::new(root)?;
        let runs = state.last_runs()?;
        let is_open = runs.first().is_some_and(|run| !run.finished && run.error.is_none());
        let is_running = is_open && state.directory().is_locked()?;
        let mut problems = state.doubts(&runs)?;
        let leftovers = state.directory().leftovers().unwrap_or_else(|errors| {
            problems.extend(
                errors
                    .into_iter()
                    .map(|error| format!("the leftovers are unknown: {}", error.message)),
            );
            Vec::new()
        });
        Ok(Self {
            problems,
            leftovers,
            runs,
            is_running,
            is_personal: state.is_personal(),
            owed: state.directory().owed()?,
            pause: state.pause()?,
        })
    }
}

impl State for Host {
    fn needs_attention(&self) -> bool {
        self.runs.is_empty()
            || !self.runs.iter().all(Record::is_clean)
            || !self.problems.is_empty()
            || !self.owed.is_empty()
            || self.pause.is_some()
    }

    fn json(&self) -> Json {
        let owed: Vec<_> = self
            .owed
            .iter()
            .map(|(id, cause)| json!({ "resource": id, "because": cause }))
            .collect();
        json!({ "runs": self.runs, "running": self.is_running, "owed": owed, "paused": self.pause, "problems": self.problems, "leftovers": self.leftovers })
    }

    fn print(&self, global: Global, out: &mut dyn Write) -> io::Result<()> {
        let mut lines = Vec::new();
        if self.runs.is_empty() {
            lines.push((YELLOW, "no run is on record".to_owned()));
        }
        if self.is_personal {
            lines.push((
                YELLOW,
                "this shows only your own runs; for those of root, use `sudo`".to_owned(),
            ));
        }
        for (at, run) in self.runs.iter().enumerate() {
            lines.extend(of_run(run, at == 0 && self.is_running));
        }
        lines.extend(self.problems.iter().map(|problem| (RED, problem.clone())));
        lines.extend(of_leftovers(&self.leftovers, global.verbose).concat());
        for (id, cause) in &self.owed {
            lines.push((
                YELLOW,
                format!("the next run refreshes {id}, because {cause} has changed"),
            ));
        }
        if let Some(pause) = &self.pause {
            let since = if pause.since.is_empty() {
                String::new()
            } else {
                format!(" (since {})", pause.since)
            };
            lines.push((YELLOW, format!("{pause}{since}")));
        }
        let color = global.colors(&io::stdout());
        lines.iter().try_for_each(|(style, text)| writeln!(out, "{}", shown(style, text, color)))
    }
}

fn of_run(run: &Record, is_running: bool) -> Vec<Line> {
    let command = match run.by {
        Trigger::Agent => "agent",
        Trigger::Deploy => "deploy",
        Trigger::Apply if run.partial => "apply --only",
        Trigger::Apply => "apply",
    };
    let source = match &run.release {
        Some(release) => format!(", {release} of {}", run.source),
        None if run.by == Trigger::Deploy => String::new(),
        None => format!(", {}", run.source),
    };
    let mut lines = vec![("", format!("last run: {}, by `strata {command}`{source}", run.start))];
    for resource in &run.resources {
        let colon = if resource.message.is_empty() { "" } else { ": " };
        let text = format!("  {}  {}{colon}{}", resource.id, resource.outcome, resource.message);
        lines.push((if resource.has_failed() { RED } else { "" }, text));
    }
    lines.extend(run.notes.iter().map(|note| (YELLOW, format!("  warning: {note}"))));
    lines.push(match &run.error {
        Some(error) => (RED, format!("  not applied: {error}")),
        None if is_running => (YELLOW, "  it is still running".to_owned()),
        None if !run.finished => (RED, "  it did not finish".to_owned()),
        None => ("", format!("  {}", run.counts)),
    });
    lines
}

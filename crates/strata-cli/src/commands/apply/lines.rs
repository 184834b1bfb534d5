//! The lines of text for an event, which `apply` and `deploy` share.

use strata_apply::{Event, Leftover, Mode, Outcome};

use crate::output::brief::{CYAN, GREEN, RED, YELLOW, painted};

/// More actions than these, such as those for a whole tree, get a line each.
const MAX_INLINE_ACTIONS: usize = 12;

/// A style, and a text that may have control characters.
pub(in crate::commands) type Line = (&'static str, String);

pub(in crate::commands) fn of_event(event: &Event, mode: Mode) -> Vec<Line> {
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
    let columns = [&event.resource, subject.unwrap_or_default(), &detail(event, mode), noop];
    let columns: Vec<_> = columns.into_iter().filter(|column| !column.is_empty()).collect();
    let mut lines = vec![(style, format!("{sign} {}", columns.join("  ")))];
    if event.actions.len() > MAX_INLINE_ACTIONS {
        lines.extend(event.actions.iter().map(|action| ("", format!("    {action}"))));
    }
    for line in event.diff.iter().flat_map(|diff| diff.split_terminator('\n')) {
        let style = match line.chars().next() {
            Some('+') => GREEN,
            Some('-') => RED,
            _ => CYAN,
        };
        lines.push((style, format!("    {line}")));
    }
    lines.extend(event.messages.iter().map(|message| ("", format!("    {message}"))));
    lines
}

/// Names leftovers in one line. `in_detail`, each gets its own lines, with its reason and its removal.
pub(in crate::commands) fn of_leftovers(leftovers: &[Leftover], in_detail: bool) -> Vec<Vec<Line>> {
    let styled = |lines: Vec<String>| lines.into_iter().map(|line| (YELLOW, line)).collect();
    if in_detail {
        leftovers.iter().map(|leftover| styled(leftover.details())).collect()
    } else {
        Leftover::summary(leftovers, 0).into_iter().map(|line| styled(vec![line])).collect()
    }
}

fn detail(event: &Event, mode: Mode) -> String {
    let actions = match event.actions.len() {
        0..=MAX_INLINE_ACTIONS => event.actions.join(", "),
        count => format!("{count} changes"),
    };
    match (&event.reason, event.outcome) {
        (Some(reason), Outcome::Skipped) => format!("skipped: {reason}"),
        (Some(reason), Outcome::Unknown) if !actions.is_empty() => format!("{actions}; {reason}"),
        (Some(reason), _) if event.changed => format!("changed, but {reason}"),
        (Some(reason), _) => reason.clone(),
        (None, Outcome::Refreshed) => {
            let verb = match (mode, event.because.len()) {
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

/// Escapes control characters, so that a file or a program cannot forge or hide a line.
pub(in crate::commands) fn shown(style: &str, text: &str, color: bool) -> String {
    let mut line = String::with_capacity(text.len());
    for c in text.chars() {
        if c.is_control() && c != '\t' || strata_diagnostics::is_invisible(c) {
            line.extend(c.escape_default());
        } else {
            line.push(c);
        }
    }
    painted(&line, style, color)
}

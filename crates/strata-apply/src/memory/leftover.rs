//! How a run reports a leftover.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The most leftovers that a summary names.
const MAX_NAMED: usize = 8;

/// Something that has left the configuration, and is still on the host. It has no secrets.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leftover {
    /// The id that it had last.
    pub resource: String,
    /// Its path or its name.
    pub subject: Option<String>,
    /// Why a prune leaves it. `None` if a prune takes it.
    pub reason: Option<String>,
    /// The declaration that removes it, in HCL or, for a manifest, in YAML.
    pub removal: Option<String>,
    /// Whether it is the work of a release that a rollback has undone.
    pub undone: bool,
}

impl Leftover {
    pub(super) fn of(id: &str, subject: Option<String>) -> Self {
        Self { resource: id.to_owned(), subject, ..Self::default() }
    }

    /// Says why something stays that this one needs.
    pub(crate) fn reason_to_keep(&self) -> String {
        format!("{} stays, and needs it", self.resource)
    }

    /// Names some leftovers in one line, and those of a rollback in another. `unlisted` counts further ones.
    pub fn summary(all: &[Self], unlisted: usize) -> Vec<String> {
        let (undone, others): (Vec<_>, Vec<_>) = all.iter().partition(|leftover| leftover.undone);
        let mut lines = Vec::new();
        if !undone.is_empty() {
            let with_reason = |leftover: &&Self| match &leftover.reason {
                Some(reason) => format!("{leftover}: {reason}"),
                None => leftover.to_string(),
            };
            let unlisted = if others.is_empty() { unlisted } else { 0 };
            lines.push(format!(
                "not rolled back: {}",
                first_few(undone.iter().map(with_reason).collect(), unlisted, "; ")
            ));
        }
        if !others.is_empty() {
            let names = first_few(others.iter().map(ToString::to_string).collect(), unlisted, ", ");
            let advice = match others.iter().filter(|leftover| leftover.reason.is_none()).count() {
                0 => String::new(),
                1 if others.len() == 1 => "; `--prune` undoes it".to_owned(),
                count if count == others.len() => "; `--prune` undoes them".to_owned(),
                count => format!("; `--prune` undoes {count} of them"),
            };
            lines.push(format!("no longer managed: {names}{advice}"));
        }
        lines
    }

    /// Says why it stays, and how to remove it. The lines after the first are indented.
    pub fn details(&self) -> Vec<String> {
        let Some(reason) = &self.reason else {
            return vec![format!("{self} is no longer managed; `--prune` undoes it")];
        };
        let mut lines = vec![format!("{self} stays: {reason}")];
        if let Some(removal) = &self.removal {
            lines[0] += "; to remove it, declare:";
            lines.extend(removal.lines().map(|line| format!("    {line}")));
        }
        lines
    }
}

fn first_few(mut names: Vec<String>, unlisted: usize, separator: &str) -> String {
    let more = names.len().saturating_sub(MAX_NAMED) + unlisted;
    names.truncate(MAX_NAMED);
    let text = names.join(separator);
    if more == 0 { text } else { format!("{text} and {more} more") }
}

impl fmt::Display for Leftover {
    /// Such as `file.motd (/etc/motd)`, or `package.nginx`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_in_id = |subject: &str| {
            self.resource.strip_suffix(subject).is_some_and(|ty| ty.ends_with(['.', '#']))
        };
        match &self.subject {
            Some(subject) if !is_in_id(subject) => write!(f, "{} ({subject})", self.resource),
            _ => f.write_str(&self.resource),
        }
    }
}

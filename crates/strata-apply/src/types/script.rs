//! The `script` type: a thing that commands read, set and remove.

use std::collections::HashMap;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::service::reload;
use super::{Desired, Refresh, file};
use crate::change::{Change, Step};
use crate::host::Host;
use crate::original::{Original, Writing, changed};
use crate::problem::{Context as _, Problem, ProblemKind, Result};
use crate::schema::command::Command;
use crate::schema::script::{Commands, Script, without_newlines};
use crate::secret::Text;
use crate::{Diffs, Outcome, diff};

/// The status with which `set` or `remove` declines. It is `EX_NOPERM` of `sysexits(3)`.
const DECLINED: i32 = 77;

/// The reason for which a new thing without `remove` stays.
pub(crate) const NO_REMOVE: &str = "Strata never removes it";

/// What `get` printed before Strata changed the thing.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct ScriptOriginal {
    pub(crate) name: String,
    old: String,
    /// The SHA-256 of the state that Strata has set.
    written: String,
    /// The same for the state before that. A run that fails or is killed notes its state, but never sets it.
    written_earlier: Option<String>,
    is_secret: bool,
}

/// The state that a plan has given each thing so far, by its name.
#[derive(Clone, Default)]
struct PlannedStates(HashMap<String, String>);

/// Runs `set` or `remove`.
struct Write {
    name: String,
    state: String,
    command: Command,
}

impl Desired for Script {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let found = self.get(host)?;
        self.compare(host, found)
    }

    fn subject(&self) -> Option<String> {
        Some(self.name.clone())
    }

    fn writing(&self) -> Writing {
        Writing::of_script(self.commands.clone())
    }
}

impl Script {
    fn is_secret(&self, host: &Host) -> bool {
        self.state.is_secret || host.guessed_resources.contains(&host.pending.current)
    }

    /// Whether the state comes from a file whose diff a plan would not show.
    fn is_private(&self, host: &Host) -> bool {
        let Some(path) = &self.commands.file else { return false };
        let Ok(entry) = host.files.target(path) else { return true };
        let is_public = host.files.is_public(&entry.path) && !host.is_declared_private(&entry.path);
        host.has_secret(&entry.path) || !is_public && host.options.diffs != Diffs::All
    }

    fn get(&self, host: &mut Host) -> Result<String> {
        if let Some(planned) = host.caches.get::<PlannedStates>().0.get(&self.name) {
            return Ok(planned.clone());
        }
        if host.is_plan() && !host.options.guards {
            return Err(Problem::unknown("`get` was not run"));
        }
        if let Some(package) = &host.pending.package {
            return Err(Problem::unknown(format!("`get` must wait for {package}")));
        }
        let output =
            self.command(host, &self.commands.get).and_then(|get| host.ask(&get)?.success());
        match (output, &host.pending.change) {
            (Ok(output), _) => Ok(without_newlines(&output.text).to_owned()),
            // It may need a service or a file that the plan has only assumed.
            (Err(_), Some(_)) => Err(Problem::unknown("`get` fails now, and decides at its turn")),
            (Err(problem), None) if problem.kind == ProblemKind::Unknown => Err(problem),
            (Err(problem), None) => Err(problem.prefixed("`get` failed")),
        }
    }

    fn compare(&self, host: &mut Host, found: String) -> Result<Change> {
        let state = self.state.reveal();
        if found == state {
            return Ok(Change::none());
        }
        let (outcome, line) = match &self.commands.remove {
            Some(remove) if state.is_empty() => (Outcome::Removed, remove),
            None if state.is_empty() => return Err(Problem::certain(NO_REMOVE)),
            _ if found.is_empty() => (Outcome::Created, &self.commands.set),
            _ => (Outcome::Changed, &self.commands.set),
        };
        let command = self.command(host, line)?.stdin(format!("{state}\n"));
        let write = Write { name: self.name.clone(), state: state.to_owned(), command };
        let change = self.describe(host, &found, Change::new(outcome))?;
        let original = ScriptOriginal {
            name: self.name.clone(),
            old: found,
            written: diff::sha256_of(state.as_bytes()),
            written_earlier: None,
            is_secret: self.is_secret(host),
        };
        Ok(change.step(write).replacing([Original::Script(original)]))
    }

    fn describe(&self, host: &Host, found: &str, mut change: Change) -> Result<Change> {
        let with_newline =
            |text: &str| if text.is_empty() { String::new() } else { format!("{text}\n") };
        if self.is_secret(host) {
            return Ok(change.action("state (sensitive)"));
        }
        if host.options.diffs == Diffs::None {
            return Ok(change.action("state"));
        }
        if self.is_private(host) {
            return Ok(change.action("state (of a private file)"));
        }
        let name = Path::new(&self.name);
        let shown = |text: &str| file::shown_lines(host, name, text);
        let new = with_newline(self.state.reveal());
        change.diff = diff::describe(with_newline(found).as_bytes(), new.as_bytes(), &shown)
            .or_cannot("compare", name)?;
        Ok(if change.diff.is_none() { change.action("state (sensitive)") } else { change })
    }

    fn command(&self, host: &mut Host, line: &str) -> Result<Command> {
        let Commands { are_secret, environment, is_environment_secret, user, .. } = &self.commands;
        let mut command =
            Command::parse(Text::new(line, *are_secret), true).map_err(Problem::certain)?;
        command.environment.extend_from_slice(environment);
        command.hides_output |=
            *is_environment_secret || self.is_secret(host) || self.is_private(host);
        command.directory.clone_from(&self.commands.directory);
        command.timeout = self.commands.timeout;
        host.command_as(user.as_deref(), command)
    }
}

impl Step for Write {
    fn perform(&self, host: &mut Host) -> Result<()> {
        reload::before_command(host);
        let output = host.run(&self.command)?;
        if output.status != DECLINED {
            return output.success().map(drop);
        }
        let reason = output.lines().pop().filter(|_| !self.command.hides_output);
        let problem = Problem::new(reason.unwrap_or_else(|| "its script has declined".to_owned()));
        Err(Problem { kind: ProblemKind::Declined, ..problem.harmless() })
    }

    fn assume(&self, host: &mut Host) {
        host.caches.get::<PlannedStates>().0.insert(self.name.clone(), self.state.clone());
        host.pending.may_change_anything();
    }
}

impl ScriptOriginal {
    pub(crate) fn follow(&mut self, later: &Self) -> bool {
        self.is_secret |= later.is_secret;
        if self.written != later.written {
            self.written_earlier =
                Some(std::mem::replace(&mut self.written, later.written.clone()));
        }
        true
    }

    /// Whether no command can undo it, because the thing was absent.
    pub(crate) fn lacks_remove(&self, writing: &Writing) -> bool {
        self.old.is_empty()
            && writing.script.as_ref().is_some_and(|commands| commands.remove.is_none())
    }

    pub(crate) fn check(&self, host: &mut Host, writing: &Writing) -> Result<Change> {
        let commands = writing.script.as_deref().cloned().unwrap_or_default();
        if commands.set.is_empty() && !self.old.is_empty() {
            return Err(Problem::certain("it has no `set`"));
        }
        let state = Text::new(&self.old, self.is_secret);
        let script = Script { name: self.name.clone(), state, commands };
        let found = script.get(host)?;
        let digest = diff::sha256_of(found.as_bytes());
        let is_written = digest == self.written || Some(digest) == self.written_earlier;
        if is_written || found == self.old {
            script.compare(host, found)
        } else if found.is_empty() {
            // Somebody has removed it.
            Ok(Change::none())
        } else {
            Err(changed())
        }
    }
}

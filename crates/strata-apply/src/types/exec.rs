//! The `exec` type.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::service::reload;
use super::{Desired, Refresh, Subscriber};
use crate::Outcome;
use crate::change::{Change, Step};
use crate::host::Host;
use crate::original::Original;
use crate::problem::{Problem, Result};
use crate::schema::command::Exec;

impl Desired for Exec {
    fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change> {
        if refresh.is_none() && !self.is_due(host)? {
            return Ok(Change::none());
        }
        let command = host.command_as(self.user.as_deref(), self.command.clone())?;
        host.locate(&command)?;
        let line = self.command.written.as_ref().map_or_default(ToString::to_string);
        let more = if line.trim().contains('\n') { " …" } else { "" };
        let outcome = if refresh.is_some() { Outcome::Refreshed } else { Outcome::Changed };
        let first_line = line.trim().lines().next().unwrap_or_default();
        let mut change = Change::new(outcome).action(format!("run `{first_line}{more}`"));
        if let Some(user) = &self.user {
            change = change.action(format!("as {user}"));
        }
        if refresh.is_none()
            && self.creates.is_none()
            && self.onlyif.is_none()
            && self.unless.is_none()
        {
            change = change.action("every time (no `creates`, `onlyif` or `unless`)");
        }
        if self.command.is_secret() {
            host.warn("other users can see a program's arguments; pass secrets in `environment`");
        }
        change.removals.push(Original::Lasting("Strata cannot undo a command".to_owned()));
        Ok(change.step(Self { command, ..self.clone() }))
    }

    fn assume_unknown(&self, host: &mut Host) {
        self.assume(host);
    }

    fn subject(&self) -> Option<String> {
        None
    }

    fn paths(&self) -> Vec<PathBuf> {
        self.creates.iter().cloned().collect()
    }

    fn subscriber(&self) -> Option<Subscriber> {
        Some(Subscriber::Command)
    }

    fn converges(&self) -> bool {
        false
    }
}

impl Exec {
    fn is_due(&self, host: &mut Host) -> Result<bool> {
        if self.refresh_only {
            return Ok(false);
        }
        if let Some(creates) = &self.creates {
            let target = host.files.target(creates)?;
            host.pending.require_known(&target.path)?;
            if target.exists() {
                return Ok(false);
            }
            if let Some(package) = &host.pending.package {
                return Err(Problem::unknown(format!("`creates` may come with {package}")));
            }
        }
        for (name, guard, wanted) in
            [("onlyif", &self.onlyif, true), ("unless", &self.unless, false)]
        {
            let Some(guard) = guard else { continue };
            if host.is_plan() && !host.options.guards {
                return Err(Problem::unknown(format!("`{name}` was not run")));
            }
            if host.pending.change.is_some() {
                return Err(Problem::unknown(format!("`{name}` decides at its turn")));
            }
            let guard = host.command_as(self.user.as_deref(), guard.clone())?;
            let output = host.run(&guard).map_err(|it| it.prefixed(&format!("`{name}` failed")))?;
            if (output.status == 0) != wanted {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

impl Step for Exec {
    fn perform(&self, host: &mut Host) -> Result<()> {
        reload::before_command(host);
        let output = host.run(&self.command)?;
        if !self.returns.iter().any(|status| i32::from(*status) == output.status) {
            return Err(output.failure());
        }
        if self.logs_output {
            host.note_output(output.lines());
        }
        if let Some(path) = &self.creates
            && !host.files.target(path)?.exists()
        {
            host.warn(format!("the command did not create `{}`", path.display()));
        }
        Ok(())
    }

    /// A command can do anything. The paths that it names are the likely ones.
    fn assume(&self, host: &mut Host) {
        host.pending.may_change_anything();
        let arguments = || self.command.words.iter().skip(1).map(String::as_str);
        let is_separator = |c: char| c.is_whitespace() || "<>|&;()='\"".contains(c);
        let words = arguments().chain(arguments().flat_map(|script| script.split(is_separator)));
        let directory = self.command.directory.as_deref().unwrap_or(Path::new("/"));
        // Without `cwd`, the `run` of `npm run build` does not mean `/run`.
        let is_path = |word: &&str| {
            word.contains('/') || self.command.directory.is_some() && !word.is_empty()
        };
        let paths = words.filter(is_path).map(|word| directory.join(word));
        let paths = paths.filter(|path| path.parent().is_some()).chain(self.creates.clone());
        for path in paths.collect::<BTreeSet<_>>() {
            host.may_change(&path);
            let above = path.ancestors().skip(1).flat_map(|path| host.files.target(path));
            for missing in above.take_while(|entry| !entry.exists()) {
                host.pending.may_change(missing.path);
            }
        }
    }
}

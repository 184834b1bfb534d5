//! The `exec` type.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_value::Value;

use super::{Desired, Refresh, Subscriber};
use crate::Outcome;
use crate::change::{Change, Problem, Result, Step};
use crate::host::{Command, Host};
use crate::properties::{Properties, scalar};

#[derive(Clone)]
struct Exec {
    command: Command,
    creates: Option<PathBuf>,
    onlyif: Option<Command>,
    unless: Option<Command>,
    refresh_only: bool,
    returns: Vec<u8>,
    logs_output: bool,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("ensure", &[("present", ())]);
    p.instead_of("env", "write `environment`");
    let is_shell = p.choice("provider", &[("posix", false), ("shell", true)]).unwrap_or(false);
    let (directory, timeout) = (p.absolute_path("cwd"), p.duration("timeout"));
    let expected = "a list of `NAME=value` strings or, in HCL, a map";
    let mut environment = p.parse("environment", expected, variables).unwrap_or_default();
    environment.extend(p.parse("path", "absolute directories, separated by `:`", |value| {
        let path =
            scalar(value).filter(|path| path.split(':').all(|part| part.starts_with('/')))?;
        Some(("PATH".to_owned(), path))
    }));
    let is_named = p.is_manifest() && p.value("name").is_some() && p.value("command").is_none();
    let main = if is_named { "name" } else { "command" };
    p.require(main);
    let [command, onlyif, unless] = [main, "onlyif", "unless"].map(|name| {
        let mut command = Command::read(p, name, is_shell)?;
        command.environment.extend(environment.iter().cloned());
        command.hides_output |= p.is_secret("environment");
        (command.directory, command.timeout) = (directory.clone(), timeout);
        Some(command)
    });
    let returns = p.parse("returns", "a list of exit statuses from 0 to 255", |value| {
        let list = value.as_seq().filter(|list| !list.is_empty())?;
        list.iter().map(|status| status.as_int()?.try_into().ok()).collect()
    });
    Box::new(Exec {
        command: command.unwrap_or_default(),
        creates: p.absolute_path("creates"),
        onlyif,
        unless,
        refresh_only: p.flag("refreshonly"),
        returns: returns.unwrap_or_else(|| vec![0]),
        logs_output: p.flag("logoutput"),
    })
}

fn variables(value: &Value) -> Option<Vec<(String, String)>> {
    let pair = |name: &str, value: &str| {
        (!name.is_empty() && !name.contains(['=', '\0']))
            .then(|| (name.to_owned(), value.to_owned()))
    };
    if let Some(map) = value.as_map() {
        return map.iter().map(|entry| pair(entry.key.as_str()?, &scalar(&entry.value)?)).collect();
    }
    let split = |line| scalar(line)?.split_once('=').and_then(|(name, value)| pair(name, value));
    value.as_seq()?.iter().map(split).collect()
}

impl Desired for Exec {
    fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change> {
        if refresh.is_none() && !self.is_due(host)? {
            return Ok(Change::none());
        }
        let is_operator =
            |word: &String| matches!(word.as_str(), ">" | ">>" | "<" | "|" | "&&" | "||" | "2>&1");
        if self.command.words.iter().any(is_operator) {
            host.note(
                "warning: `>`, `|` and `&&` are plain arguments unless `provider` is `shell`",
            );
        }
        host.locate(&self.command)?;
        let line = self.command.written.as_ref().map(ToString::to_string).unwrap_or_default();
        let more = if line.trim().contains('\n') { " …" } else { "" };
        let outcome = if refresh.is_some() { Outcome::Refreshed } else { Outcome::Changed };
        let first_line = line.trim().lines().next().unwrap_or_default();
        let mut change = Change::new(outcome).action(format!("run `{first_line}{more}`"));
        if refresh.is_none()
            && self.creates.is_none()
            && self.onlyif.is_none()
            && self.unless.is_none()
        {
            change = change.action("every time (no `creates`, `onlyif` or `unless`)");
        }
        if self.command.is_secret() {
            host.note(
                "warning: other users can see a program's arguments; pass secrets in `environment`",
            );
        }
        Ok(change.step(self.clone()))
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
            if let Some(id) = &host.pending.change {
                return Err(Problem::unknown(format!("`{name}` may depend on {id}")));
            }
            let output = host.run(guard).map_err(|problem| Problem {
                message: format!("`{name}` failed: {}", problem.message),
                ..problem
            })?;
            if (output.status == 0) != wanted {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

impl Step for Exec {
    fn perform(&self, host: &mut Host) -> Result<()> {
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
            host.note(format!("warning: the command did not create `{}`", path.display()));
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

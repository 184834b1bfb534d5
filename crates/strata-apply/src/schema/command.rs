//! Commands, and the properties of an `exec` and a health check.

use std::path::PathBuf;
use std::time::Duration;

use strata_value::Value;

use super::Desired;
use super::account::Database;
use super::claims::{Claims, Declared, Thing};
use crate::properties::{Properties, scalar};
use crate::secret::Text;

/// Where a command without `cwd` runs.
pub(crate) const DEFAULT_DIRECTORY: &str = "/";

/// The exit status that an `exec` without `returns` expects.
const SUCCESS: u8 = 0;

#[derive(Clone, Default)]
pub(crate) struct Command {
    /// The program and its arguments.
    pub(crate) words: Vec<String>,
    pub(crate) environment: Vec<(String, String)>,
    pub(crate) directory: Option<PathBuf>,
    /// Zero disables the timeout, as in `ccm`.
    pub(crate) timeout: Option<Duration>,
    pub(crate) hides_output: bool,
    /// The command as the source has it. Strata's own commands have none, and inherit its environment.
    pub(crate) written: Option<Text>,
    pub(crate) input: Option<Vec<u8>>,
    /// Set if it runs as another user than Strata.
    pub(crate) login: Option<Login>,
}

/// A user of the host, as a process needs it.
#[derive(Clone)]
pub(crate) struct Login {
    pub(crate) name: String,
    pub(crate) uid: u32,
    pub(crate) gid: u32,
    /// The groups in the host's own files, with the primary one.
    pub(crate) groups: Vec<u32>,
}

#[derive(Clone)]
pub(crate) struct Exec {
    pub(crate) command: Command,
    pub(crate) user: Option<String>,
    pub(crate) creates: Option<PathBuf>,
    pub(crate) onlyif: Option<Command>,
    pub(crate) unless: Option<Command>,
    pub(crate) refresh_only: bool,
    pub(crate) returns: Vec<u8>,
    pub(crate) logs_output: bool,
}

pub(crate) struct HealthCheck {
    pub(crate) name: Option<String>,
    pub(crate) command: Command,
    pub(crate) format: CheckFormat,
    pub(crate) tries: u32,
    pub(crate) pause: Duration,
}

/// How to read the exit status of a health check.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum CheckFormat {
    /// Any status but 0 is a failure.
    Plain,
    /// Status 1 is only a warning.
    Nagios,
    Goss,
}

/// The words to which only a shell gives a meaning.
const SHELL_OPERATORS: [&str; 9] =
    [">", ">>", "<", "|", "&&", "||", "2>&1", ">/dev/null", "2>/dev/null"];

impl Command {
    /// A program that Strata starts on its own account. Never pass it a secret as an argument.
    pub(crate) fn system(program: &str) -> Self {
        Self::default().args([program])
    }

    /// Splits a command line into words, or hands it to `/bin/sh`.
    pub(crate) fn parse(line: Text, is_shell: bool) -> Result<Self, &'static str> {
        let shell = || Self::default().args(["/bin/sh", "-c"]);
        let command = match (is_shell, line.is_secret) {
            (false, _) => Self::default().args(strata_ccm::words::split(line.reveal())?),
            (true, false) => shell().args([line.reveal()]),
            // Other users can read a process's arguments, but not its environment.
            (true, true) => shell()
                .args(["eval \"unset STRATA_SCRIPT; $STRATA_SCRIPT\""])
                .env("STRATA_SCRIPT", line.reveal()),
        };
        Ok(Self { hides_output: line.is_secret, written: Some(line), ..command })
    }

    pub(crate) fn read(p: &mut Properties<'_>, name: &'static str, is_shell: bool) -> Option<Self> {
        let invalid = |reason| format!("`{name}` is not a valid command: {reason}");
        let command = Self::parse(p.text(name)?, is_shell)
            .map_err(|reason| p.invalid(name, invalid(reason), "quote its words as in a shell"))
            .ok()?;
        if let Some(operator) = command.shell_operator() {
            let message = format!("`{name}` has `{operator}`, but runs without a shell");
            let help = "use `sh -c '…'`, or `provider = \"shell\"` in an `exec`; to pass it as an argument, quote it";
            p.invalid(name, message, help);
        }
        Some(command)
    }

    /// Finds an operator without quotes, which the program would get as an argument.
    fn shell_operator(&self) -> Option<&'static str> {
        let line = self.written.as_ref()?.reveal();
        SHELL_OPERATORS.into_iter().find(|operator| {
            let is_argument = self.words.iter().any(|word| word == operator);
            is_argument && line.split_whitespace().any(|word| word == *operator)
        })
    }

    pub(crate) fn args(mut self, arguments: impl IntoIterator<Item: Into<String>>) -> Self {
        self.words.extend(arguments.into_iter().map(Into::into));
        self
    }

    pub(crate) fn env(mut self, name: &str, value: &str) -> Self {
        self.environment.push((name.to_owned(), value.to_owned()));
        self
    }

    pub(crate) fn stdin(self, input: impl Into<Vec<u8>>) -> Self {
        Self { input: Some(input.into()), ..self }
    }
}

pub(super) fn read_exec(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("ensure", &[("present", ())]);
    p.instead_of("env", "write `environment`");
    let is_shell = p.choice_or_first("provider", &[("posix", false), ("shell", true)]);
    let (directory, timeout) = (p.absolute_path("cwd"), p.duration("timeout"));
    p.note_default("cwd", Value::text(DEFAULT_DIRECTORY));
    let environment = read_environment_and_path(p);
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
    p.note_default("returns", Value::list(vec![Value::int(SUCCESS.into())]));
    Box::new(Exec {
        command: command.unwrap_or_default(),
        user: read_user(p),
        creates: p.absolute_path("creates"),
        onlyif,
        unless,
        refresh_only: p.flag("refreshonly"),
        returns: returns.unwrap_or_else(|| vec![SUCCESS]),
        logs_output: p.flag("logoutput"),
    })
}

pub(super) fn read_environment_and_path(p: &mut Properties<'_>) -> Vec<(String, String)> {
    let mut environment = read_environment(p);
    environment.extend(p.parse("path", "absolute directories, separated by `:`", |value| {
        let path =
            scalar(value).filter(|path| path.split(':').all(|part| part.starts_with('/')))?;
        Some(("PATH".to_owned(), path))
    }));
    environment
}

pub(super) fn read_environment(p: &mut Properties<'_>) -> Vec<(String, String)> {
    let expected = "a list of `NAME=value` strings or, in HCL, a map";
    p.parse("environment", expected, variables).unwrap_or_default()
}

pub(super) fn read_user(p: &mut Properties<'_>) -> Option<String> {
    if p.is_manifest() {
        return None;
    }
    p.require_public("user");
    p.parse("user", "a user name or id", |value| scalar(value).filter(|name| !name.is_empty()))
}

impl Declared for Exec {
    fn claims(&self) -> Claims {
        let program = self.command.words.first().map(PathBuf::from).filter(|it| it.has_root());
        Claims::default()
            .needing(program.into_iter().chain(self.command.directory.clone()).map(Thing::Path))
            .needing(self.user.clone().map(|name| Thing::Account(Database::Users, name)))
    }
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

impl HealthCheck {
    pub(crate) fn read_all(properties: &mut Properties<'_>) -> Vec<Self> {
        let name = if properties.is_manifest() { "health_checks" } else { "health_check" };
        properties.blocks(name, Self::read)
    }

    pub(crate) fn read(p: &mut Properties<'_>) -> Self {
        p.choice("format", &[(if p.has("goss_rules") { "goss" } else { "nagios" }, ())]);
        if p.has("command") == p.has("goss_rules") {
            let message = "a health check needs either `command` or `goss_rules`";
            p.invalid("command", message, "set exactly one of them");
        }
        let goss = p.parse("goss_rules", "a map or a string of YAML", goss_file).map(|rules| {
            let mut goss = Command::system("goss").args(["--gossfile", "-", "validate"]);
            goss.hides_output = p.is_secret("goss_rules");
            goss.stdin(rules)
        });
        let format = if goss.is_some() {
            CheckFormat::Goss
        } else if p.is_null("format") && !p.is_manifest() {
            // The compiler writes this null, so a check without `format` is from an older bundle.
            CheckFormat::Plain
        } else {
            CheckFormat::Nagios
        };
        let mut command = Command::read(p, "command", false).or(goss).unwrap_or_default();
        command.timeout = p.duration("timeout");
        Self {
            name: p.string("name"),
            command,
            format,
            tries: p.number_or("tries", 1),
            pause: p.duration_or("try_sleep", "1s"),
        }
    }
}

fn goss_file(rules: &Value) -> Option<String> {
    match rules.as_str() {
        Some(text) => Some(text.to_owned()),
        None => rules.as_map().map(|_| strata_codec::yaml::write(rules)),
    }
}

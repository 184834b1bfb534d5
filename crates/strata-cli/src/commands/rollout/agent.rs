//! `strata agent`.

use std::io::{self, Write as _};
use std::path::Path;

use strata_apply::{ManifestFiles, Mode, Options};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_rollout::HostState;
use strata_rollout::agent::{
    Agent, Config, Invocation, Level, Supervisor, Surroundings, check_sources, restore_settings,
};
use strata_sources::{Archive, Fetcher};
use strata_value::Map;

use super::{AgentArgs, status_of};
use crate::commands::apply::lines::shown;
use crate::commands::render::{Outside, environ};
use crate::global::{Global, MessageFormat};
use crate::remote::variable;
use crate::report::{Report, Status, usage};
use crate::{input, interrupt};

/// The agent logs to standard error.
enum Process {
    Text,
    Json,
    /// The journal has its own times, and reads a level before each line (`sd-daemon(3)`).
    Journal,
}

pub(crate) fn run(args: &AgentArgs, report: &Report) -> Status {
    let sources = SourceMap::default();
    args.run(&sources, report).unwrap_or_else(|errors| {
        report.show(&errors, &sources);
        status_of(&errors)
    })
}

impl AgentArgs {
    fn run(&self, sources: &SourceMap, report: &Report) -> Result<Status, Diagnostics> {
        let state = HostState::new(self.root.as_deref())?;
        if (self.pause.is_some() || self.resume) && state.is_personal() && !state.has_agent() {
            return Err(usage("only root can pause or resume this host", "use `sudo`"));
        }
        if let Some(reason) = &self.pause {
            let user = ["SUDO_USER", "USER", "LOGNAME"].into_iter().find_map(variable);
            return state.start_pause(reason, &user.unwrap_or_default()).map(|()| Status::Success);
        }
        if self.resume {
            return state.end_pause().map(|_| Status::Success);
        }
        if self.check_sources {
            let config = self.config(sources, report)?;
            return check_sources(&config, &self.options(&config), &state)
                .map(|()| Status::Success);
        }
        if !self.once
            && let Some(status) = supervise().map_err(|error| {
                Diagnostic::error("io", format!("cannot start the agent: {error}"))
            })?
        {
            return Ok(status);
        }
        let process = match report.global.message_format {
            MessageFormat::Json => Process::Json,
            _ if is_in_journal() => Process::Journal,
            _ => Process::Text,
        };
        let start = || {
            let config = self.config(sources, report)?;
            Agent::start(&config, self.options(&config), &process)
        };
        let agent = match start() {
            Err(errors) if restore_settings(&state, self.root.as_deref())? => {
                report.show(&errors, sources);
                process.log(
                    Level::Warn,
                    "the settings and signers are back as before the last run, which was killed",
                );
                start()?
            }
            result => result?,
        };
        let wake = agent.waker();
        interrupt::catch_and_wake(move || wake())
            .map_err(|error| Diagnostic::error("io", format!("cannot handle signals: {error}")))?;
        if self.once {
            return Ok(if agent.run_once() { Status::Success } else { Status::Operational });
        }
        agent.run();
        Ok(Status::Success)
    }

    fn options(&self, config: &Config) -> Options {
        let mut options = Options::new(Mode::Apply);
        options.root.clone_from(&self.root);
        options.is_strict = config.strict;
        options.fetch = self.servers.clone().or_context(config.nats_context.as_deref()).options();
        options.interrupt = Some(interrupt::flag());
        options
    }

    fn config(&self, sources: &SourceMap, report: &Report) -> Result<Config, Diagnostics> {
        let invocation = self.invocation(report.global);
        // A file that cannot be seen must give an error, not the next file.
        let found = invocation.files.iter().find(|path| !matches!(path.try_exists(), Ok(false)));
        let mut config = Config::default();
        if let Some(path) = self.config.as_ref().or(found) {
            let name = input::name(path);
            let text = strata_codec::decode(&name, input::bytes(path).map_err(|error| *error)?)?;
            let mut warnings = Diagnostics::new();
            // An address may have a password, so messages never quote the file.
            let read = Config::read(&sources.add_private(&*name, text), &mut warnings);
            report.show(&warnings, sources);
            config = read?;
        }
        if self.once {
            // A timer's run must not fail because the service has the port.
            config.monitor_port = None;
        }
        if report.global.quiet {
            config.log_level = Level::Error;
        } else if report.global.verbose {
            config.log_level = Level::Debug;
        }
        Ok(config.with(invocation))
    }

    fn invocation(&self, global: Global) -> Invocation {
        let defaults =
            Config::FILES.iter().map(|path| Config::default_path(path, self.root.as_deref()));
        // systemd sets this for the processes of a unit.
        let is_service = self.root.is_none() && variable("INVOCATION_ID").is_some();
        Invocation {
            files: self.config.clone().map_or_else(|| defaults.collect(), |path| vec![path]),
            needs_file: self.config.is_some(),
            store: self.from.clone(),
            signers: self.signers.clone(),
            node: self.node.clone(),
            identity: self.identity.clone(),
            strict: global.strict,
            environment_file: is_service.then(|| "/etc/strata/agent.env".into()),
        }
    }
}

/// Returns `None` if this process is to be the agent itself.
fn supervise() -> io::Result<Option<Status>> {
    let Some(supervisor) = Supervisor::start()? else { return Ok(None) };
    interrupt::catch_and_wake(supervisor.stopper())?;
    Ok(Some(match supervisor.wait()?.code() {
        Some(0) => Status::Success,
        Some(2) => Status::Invalid,
        _ => Status::Operational,
    }))
}

/// `JOURNAL_STREAM` has the device and the inode of the stream, because children inherit it (`systemd.exec(5)`).
fn is_in_journal() -> bool {
    use std::os::unix::fs::MetadataExt as _;
    let own = std::fs::metadata("/dev/stderr").map(|it| format!("{}:{}", it.dev(), it.ino()));
    own.is_ok_and(|own| variable("JOURNAL_STREAM") == Some(own))
}

impl Surroundings for Process {
    fn log(&self, level: Level, message: &str) {
        let (word, priority) = match level {
            Level::Error => ("error", 3),
            Level::Warn => ("warn", 4),
            Level::Info => ("info", 6),
            Level::Debug => ("debug", 7),
        };
        let time = format!("{:.0}", jiff::Timestamp::now());
        let line = match self {
            Self::Text => format!("{time} {word:5} {}\n", shown("", message, false)),
            Self::Json => format!(
                "{}\n",
                serde_json::json!({ "time": time, "level": word, "message": message })
            ),
            Self::Journal => format!("<{priority}>{}\n", shown("", message, false)),
        };
        // A full disk or a lost reader must not stop the agent.
        let _ = io::stderr().write_all(line.as_bytes());
    }

    fn environ(&self) -> Map {
        environ::of_process()
    }

    fn files(
        &self,
        directory: &Path,
        archive: Option<Archive>,
        fetcher: Fetcher,
    ) -> Box<dyn ManifestFiles> {
        Box::new(Outside::within(directory, archive, fetcher))
    }
}

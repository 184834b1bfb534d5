//! The agent's settings. They are those of `ccm agent` (`agent/config.go` of Choria CCM), four for releases, and `strict`.

use std::path::{Path, PathBuf};
use std::time::Duration;

use strata_apply::{Options, is_same_host};
use strata_codec::yaml::{self, Flavor};
use strata_codec::{Limits, span};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, did_you_mean};
use strata_value::Value;

use crate::{Result, code};

pub(super) const MIN_INTERVAL: Duration = Duration::from_secs(30);

const NAMES: [&str; 14] = [
    "interval",
    "health_check_interval",
    "manifests",
    "external_data_url",
    "nats_context",
    "cache_dir",
    "log_level",
    "monitor_port",
    "registration",
    "store",
    "signers",
    "node",
    "identity",
    "strict",
];

/// The settings of an [`Agent`](super::Agent). The fields have the names of the file's keys.
#[derive(Clone)]
pub struct Config {
    /// The time between two runs.
    pub interval: Duration,
    /// The time between two rounds of health checks, apart from those of a run.
    pub health_check_interval: Option<Duration>,
    /// Files, or archives at `obj://…` or `http(s)://…`.
    pub manifests: Vec<String>,
    /// A document whose data is merged over that of each manifest.
    pub external_data_url: Option<String>,
    /// A context of the `nats` CLI.
    pub nats_context: Option<String>,
    /// Has the last good manifests, data and facts. By default it is `/etc/choria/ccm/source`.
    pub cache_dir: Option<PathBuf>,
    /// The least level that is logged.
    pub log_level: Level,
    /// The port that serves `/metrics`, on all addresses.
    pub monitor_port: Option<u16>,
    /// How `register_when_stable` is published.
    pub registration: Option<Registration>,
    /// The address of the store whose releases to follow.
    pub store: Option<String>,
    /// The file with the keys that may sign releases. By default it is `/etc/strata/signers`.
    pub signers: Option<PathBuf>,
    /// The host's name in a release, if that is not its own.
    pub node: Option<String>,
    /// The private key that decrypts bundles. By default, those of the SSH server are tried.
    pub identity: Option<PathBuf>,
    /// Whether warnings about the settings, the manifests, their data and their facts are errors.
    pub strict: bool,
    /// Those about the file. The command line may yet make them errors.
    warnings: Diagnostics,
    pub(super) invocation: Invocation,
}

/// The command line of an agent. It tells which settings the next start will have.
#[derive(Clone, Default)]
pub struct Invocation {
    /// The first of these that exists has the settings.
    pub files: Vec<PathBuf>,
    /// Whether a missing file is an error.
    pub needs_file: bool,
    /// Replaces [`Config::store`].
    pub store: Option<String>,
    /// Replaces [`Config::signers`].
    pub signers: Option<PathBuf>,
    /// Replaces [`Config::node`].
    pub node: Option<String>,
    /// Replaces [`Config::identity`].
    pub identity: Option<PathBuf>,
    /// Sets [`Config::strict`].
    pub strict: bool,
    /// The `EnvironmentFile=` of its unit. The program must have the option `--check-sources`.
    pub environment_file: Option<PathBuf>,
}

/// The weight of a line in the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Each resource.
    Debug,
    /// Each run.
    Info,
    /// Changes and warnings.
    Warn,
    /// Failures.
    Error,
}

/// Where registrations go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Registration {
    /// To whoever listens.
    Nats,
    /// To the stream `REGISTRATION`.
    JetStream,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            interval: Duration::from_secs(300),
            health_check_interval: None,
            manifests: Vec::new(),
            external_data_url: None,
            nats_context: None,
            cache_dir: None,
            log_level: Level::Info,
            monitor_port: None,
            registration: None,
            store: None,
            signers: None,
            node: None,
            identity: None,
            strict: false,
            warnings: Diagnostics::new(),
            invocation: Invocation::default(),
        }
    }
}

impl Config {
    /// The files to look for, in this order. The manual of `ccm` names the second, and its packages have the third.
    pub const FILES: &[&str] =
        &["/etc/strata/agent.yaml", "/etc/choria/ccm/config.yaml", "/etc/choria/ccm/agent.yaml"];

    /// Reads YAML. As in `ccm`, an unknown key only gets a warning.
    pub fn read(file: &SourceFile, warnings: &mut Diagnostics) -> Result<Self> {
        let document = yaml::read(file, Flavor::Goccy, &Limits::default())?;
        let mut config = Self { warnings: document.warnings, ..Self::default() };
        if document.value.is_null() {
            warnings.extend(config.warnings.clone());
            return Ok(config);
        }
        let Some(map) = document.value.as_map() else {
            let error = Diagnostic::error(code::AGENT_CONFIG, "the settings must be a map");
            return Err(error
                .at(span(document.value.origin()), "")
                .hint("write lines such as `interval: 5m`")
                .into());
        };
        let mut errors = Diagnostics::new();
        for entry in
            map.iter().filter(|entry| !entry.value.is_null() && entry.value.as_str() != Some(""))
        {
            let name = entry.key.to_string();
            if !NAMES.contains(&&*name) {
                let hint = did_you_mean(&name, NAMES)
                    .map_or("remove it".to_owned(), |it| format!("did you mean `{it}`?"));
                let warning =
                    Diagnostic::warning(code::AGENT_CONFIG, format!("unknown setting `{name}`"));
                config.warnings.push(warning.at(span(entry.key_origin), "").hint(hint));
            } else if let Err(expected) = config.set(&name, &entry.value) {
                let error = Diagnostic::error(code::AGENT_CONFIG, format!("`{name}` is not valid"));
                errors.push(
                    error.at(span(entry.value.origin()), "").hint(format!("write {expected}")),
                );
            }
        }
        warnings.extend(config.warnings.clone());
        if errors.is_empty() { Ok(config) } else { Err(errors) }
    }

    /// Lays a command line over the settings. The agent then keeps its runs from breaking their file.
    #[must_use]
    pub fn with(self, invocation: Invocation) -> Self {
        Self {
            store: invocation.store.clone().or(self.store),
            signers: invocation.signers.clone().or(self.signers),
            node: invocation.node.clone().or(self.node),
            identity: invocation.identity.clone().or(self.identity),
            strict: invocation.strict || self.strict,
            invocation,
            ..self
        }
    }

    pub(super) const fn has_source(&self) -> bool {
        self.store.is_some() || !self.manifests.is_empty()
    }

    /// Fails if the agent has no source, or would do something else than the settings and the command line say.
    pub(super) fn check(&self, options: &Options) -> Result<()> {
        let error = |message: &str, hint: &str| {
            Err(Diagnostic::error(code::AGENT_CONFIG, message).hint(hint).into())
        };
        if !self.has_source() {
            let hint =
                format!("pass `--from URL`, or set `store` or `manifests` in {}", Self::FILES[0]);
            return error("the agent has nothing to apply", &hint);
        }
        if let (Some(node), None) = (&self.invocation.node, &self.store)
            && !options.host_name().is_some_and(|own| is_same_host(&own, node))
        {
            return error(
                "`--node` selects a host in a store, but the agent has none",
                "remove it; a manifest gets the facts of the host that applies it",
            );
        }
        if let Some(warning) = self.warnings.iter().next()
            && self.strict
        {
            let message =
                format!("the agent is strict, and refuses its settings: {}", warning.message);
            return error(&message, warning.hint.as_deref().unwrap_or("correct them"));
        }
        Ok(())
    }

    pub(super) fn identity_paths(&self, options: &Options) -> Vec<PathBuf> {
        if let Some(path) = &self.identity {
            return vec![path.clone()];
        }
        let of_server = ["/etc/ssh/ssh_host_ed25519_key", "/etc/ssh/ssh_host_rsa_key"];
        of_server.map(|path| Self::default_path(path, options.root.as_deref())).into()
    }

    pub(super) fn signers_path(&self, options: &Options) -> PathBuf {
        let default = || Self::default_path("/etc/strata/signers", options.root.as_deref());
        self.signers.clone().unwrap_or_else(default)
    }

    /// The error says what is expected.
    fn set(&mut self, name: &str, value: &Value) -> Result<(), &'static str> {
        let string = |value: &Value| value.as_str().map(str::to_owned).ok_or("a string");
        let path = || string(value).map(|it| Some(it.into()));
        match name {
            "interval" => {
                let interval = duration(value).filter(|it| *it >= MIN_INTERVAL);
                self.interval =
                    interval.ok_or("a duration of at least 30 seconds, such as `5m`")?;
            }
            "health_check_interval" => {
                let interval = duration(value).ok_or("a duration such as `1m`")?;
                self.health_check_interval = Some(interval).filter(|it| !it.is_zero());
            }
            "manifests" => {
                let list = value.as_seq().ok_or("a list of files and addresses")?;
                for source in list {
                    let source = string(source)?;
                    if !self.manifests.contains(&source) {
                        self.manifests.push(source);
                    }
                }
            }
            "log_level" => {
                self.log_level = match value.as_str() {
                    Some("debug") => Level::Debug,
                    Some("info") => Level::Info,
                    Some("warn") => Level::Warn,
                    Some("error") => Level::Error,
                    _ => return Err("`debug`, `info`, `warn` or `error`"),
                };
            }
            "monitor_port" => {
                let port = value.as_int().and_then(|port| u16::try_from(port.max(0)).ok());
                self.monitor_port =
                    Some(port.ok_or("a number up to 65535")?).filter(|port| *port > 0);
            }
            "registration" => {
                self.registration = Some(match value.as_str() {
                    Some("nats") => Registration::Nats,
                    Some("jetstream") => Registration::JetStream,
                    _ => return Err("`nats` or `jetstream`"),
                });
            }
            "strict" => self.strict = value.as_bool().ok_or("`true` or `false`")?,
            "external_data_url" => self.external_data_url = Some(string(value)?),
            "nats_context" => self.nats_context = Some(string(value)?),
            "store" => self.store = Some(string(value)?),
            "node" => self.node = Some(string(value)?),
            "cache_dir" => self.cache_dir = path()?,
            "signers" => self.signers = path()?,
            _ => self.identity = path()?,
        }
        Ok(())
    }

    /// Returns where a default path is. An image has its own.
    pub fn default_path(path: &str, root: Option<&Path>) -> PathBuf {
        root.unwrap_or(Path::new("/")).join(path.trim_start_matches('/'))
    }
}

fn duration(value: &Value) -> Option<Duration> {
    /// It keeps a time in the future from overflowing.
    const LONGEST: Duration = Duration::from_hours(8784);
    let nanoseconds = value
        .as_int()
        .filter(|it| *it == 0)
        .or_else(|| strata_ccm::duration::nanoseconds(value.as_str()?))?;
    Some(Duration::from_nanos(nanoseconds.try_into().ok()?).min(LONGEST))
}

//! Keeps a run from cutting the agent off: it guards the settings, the signers and the environment.
//!
//! One check serves twice. Before a new release runs, it reads the files as a plan leaves them, and
//! refuses the release. A plan cannot see inside a command, so after a run it reads the disk, and the
//! files are put back. For a run that is killed, a copy of them waits in the state directory.

use std::path::Path;

use strata_apply::{Diffs, Mode, Options, Resources, Run};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};

use super::follower::{Accepted, Follower};
use super::guarded_file::{GuardedFile, on_disk, path_on_host};
use super::service::environment;
use super::worker::Worker;
use super::{Config, monitor, renaming};
use crate::release::{Signers, fingerprint_of_identity, refusal};
use crate::{HostState, Result, code, summary, to_json};

const COPY: &str = "settings.json";
const COPY_OF_ENVIRONMENT: &str = "environment.json";

/// Returns the content of a file, if it has any.
type Reader<'a> = &'a dyn Fn(&Path) -> Option<Vec<u8>>;

/// The guarded files as they were before a run.
pub(super) struct Lifeline<'a> {
    /// The settings that this process has started with.
    running: &'a Config,
    /// Those of the next start, unless they were broken already.
    next: Option<Config>,
    options: &'a Options,
    state: &'a HostState,
    files: Vec<GuardedFile>,
    /// Only a run can check it, because it may name new files.
    environment: Option<GuardedFile>,
    host_names: Vec<String>,
}

/// For an agent that cannot start: puts back its settings and signers as they were before a killed run.
///
/// Returns whether there was such a run.
pub fn restore_settings(state: &HostState, root: Option<&Path>) -> Result<bool> {
    let Some(files) = state.read_json::<Vec<GuardedFile>>(COPY)? else { return Ok(false) };
    if state.directory.is_locked()? || !state.has_agent() {
        return Ok(false);
    }
    for file in files {
        // The state of an image has no say about other files.
        if path_on_host(&file.path, root).is_some() {
            file.restore(root)?;
        }
    }
    state.directory.remove(COPY)
}

/// Puts the environment back as it was before a killed run, unless the new one can fetch. Returns whether it did.
pub(super) fn restore_environment(state: &HostState) -> Result<bool> {
    let Some(file) = state.read_json::<GuardedFile>(COPY_OF_ENVIRONMENT)? else { return Ok(false) };
    if state.directory.is_locked()? {
        return Ok(false);
    }
    let is_cut_off = environment::has_changed(&file) && !environment::can_fetch(&file);
    if is_cut_off {
        file.restore(None)?;
    }
    state.directory.remove(COPY_OF_ENVIRONMENT)?;
    Ok(is_cut_off)
}

impl<'a> Lifeline<'a> {
    pub(super) fn new(running: &'a Config, options: &'a Options, state: &'a HostState) -> Self {
        let environment = running.invocation.environment_file.clone().map(GuardedFile::read);
        let host_names = renaming::names(options);
        let mut lifeline = Self {
            running,
            next: None,
            options,
            state,
            files: Vec::new(),
            environment,
            host_names,
        };
        lifeline.next = lifeline.settings(&on_disk).ok().filter(Config::has_source);
        let mut paths = running.invocation.files.clone();
        for config in lifeline.next.iter().chain([running]).filter(|it| it.store.is_some()) {
            paths.push(config.signers_path(options));
        }
        paths.dedup();
        lifeline.files = paths.into_iter().map(GuardedFile::read).collect();
        lifeline
    }

    /// Fails if a plan shows that a release cuts the agent off.
    pub(super) fn check_plan(&self, resources: &Resources<'_>, release: &Accepted) -> Result<()> {
        let mut options = self.options.clone();
        options.mode = Mode::Plan;
        options.guards = false;
        options.diffs = Diffs::None;
        let mut plan = Run::start(resources, &options)?;
        plan.by_ref().for_each(drop);
        let planned = |path: &Path| match path_on_host(path, options.root.as_deref()) {
            Some(path) => plan.planned_file(&path),
            None => on_disk(path),
        };
        let check = || {
            let mut new = None;
            if self.has_changes(&planned) {
                self.check(&planned, Some(&release.signer))?;
                if let Some(old) = &self.next {
                    self.check_port(old, new.insert(self.settings(&planned)?))?;
                }
            }
            let config = new.as_ref().or(self.next.as_ref()).unwrap_or(self.running);
            if release.entry.key.is_some() { self.check_identity(config, &planned) } else { Ok(()) }
        };
        check().map_err(|errors| {
            let message = format!("the new release would lock the agent out: {}", summary(&errors));
            refusal(message, "publish a release without that change")
        })
    }

    /// Keeps the files for [`restore_settings`] and [`restore_environment`].
    pub(super) fn save(&self, is_untried: bool) {
        // A full disk must not stop the run that would free it.
        if is_untried {
            let _ = self.state.directory.write(COPY, &to_json(&self.files));
        }
        if let Some(file) = &self.environment {
            let _ = self.state.directory.write(COPY_OF_ENVIRONMENT, &to_json(file));
        }
    }

    /// Puts the files back if a run has cut the agent off. Returns notes for its record.
    pub(super) fn repair(&self, run: &Run<'_>, release: Option<&Accepted>) -> Vec<String> {
        let signer = release.map(|it| it.signer.as_str());
        let mut notes = Vec::new();
        // Otherwise a person has made the change, perhaps to revoke a key.
        if run.has_acted()
            && self.has_changes(&on_disk)
            && let Err(errors) = self.check(&on_disk, signer)
        {
            notes.push(format!(
                "the agent puts back its settings and signers, because the run has locked it out: {}",
                summary(&errors)
            ));
            notes.extend(self.put_back(&self.files));
        }
        if let Some(file) = &self.environment {
            if run.has_acted() {
                notes.extend(self.repair_access(file));
            }
            notes.extend(
                self.state.directory.remove(COPY_OF_ENVIRONMENT).err().as_ref().map(summary),
            );
        }
        if let Some(release) = release.filter(|_| run.has_acted()) {
            notes.extend(self.secure_next_bundle(release).err().as_ref().map(summary));
        }
        notes.extend(self.state.directory.remove(COPY).err().as_ref().map(summary));
        notes
    }

    /// Fails if the host can no longer find its bundle, or decrypt it.
    fn secure_next_bundle(&self, release: &Accepted) -> Result<()> {
        renaming::note(&release.host, &self.host_names, self.options, self.state)?;
        if release.entry.key.is_none() {
            return Ok(());
        }
        let next = self.settings(&on_disk).ok();
        self.check_identity(next.as_ref().unwrap_or(self.running), &on_disk)
    }

    /// New credentials stay only if they can fetch. After an outage, the next run brings them again.
    fn repair_access(&self, environment: &GuardedFile) -> Vec<String> {
        let has_new_context = self.next.as_ref().is_some_and(|old| {
            self.settings(&on_disk).is_ok_and(|new| new.nats_context != old.nats_context)
        });
        if !has_new_context && !environment::has_changed(environment)
            || environment::can_fetch(environment)
        {
            return Vec::new();
        }
        let name = if has_new_context {
            "nats_context".into()
        } else {
            environment.path.to_string_lossy()
        };
        let mut notes = vec![format!(
            "the agent puts back `{name}`, because it does not work with the new one; see its journal, and correct the release"
        )];
        if has_new_context {
            notes.extend(self.put_back(&self.files));
        }
        notes.extend(self.put_back(std::slice::from_ref(environment)));
        notes
    }

    /// Returns a note for each failure.
    fn put_back(&self, files: &[GuardedFile]) -> Vec<String> {
        let failures = files.iter().filter_map(|it| it.restore(self.options.root.as_deref()).err());
        failures.map(|it| summary(&it)).collect()
    }

    fn has_changes(&self, read: Reader<'_>) -> bool {
        self.files.iter().any(|file| read(&file.path) != file.content)
    }

    /// Both this process and the next one must be able to get the next release.
    fn check(&self, read: Reader<'_>, signer: Option<&str>) -> Result<()> {
        if self.running.store.is_some() {
            self.signers(self.running, read, signer)?;
        }
        let Some(old) = &self.next else { return Ok(()) };
        let new = self.settings(read)?;
        Worker::all(&new, self.options, self.state)?;
        let Some(address) = &new.store else {
            if signer.is_some() && old.store.is_some() {
                return Err(refusal(
                    "its settings have no `store`",
                    "leave a store with `strata deploy`",
                ));
            }
            return Ok(());
        };
        if let Some(path) = &new.identity
            && new.identity != old.identity
        {
            required(path, read)?;
        }
        // Another store has its own key.
        let signer = if new.store == self.running.store { signer } else { None };
        let signers = self.signers(&new, read, signer)?;
        if new.store != old.store || new.node != old.node {
            Follower::new(address, &new, self.options, self.state)?.probe(&signers).map_err(
                |errors| {
                    let message = format!("with the new `store` and `node`, {}", summary(&errors));
                    refusal(message, "first publish there, with a higher `--sequence`")
                },
            )?;
        }
        Ok(())
    }

    /// A release may bring a new key, because the publisher can encrypt to that. But it must leave one.
    fn check_identity(&self, config: &Config, read: Reader<'_>) -> Result<()> {
        let paths = config.identity_paths(self.options);
        if paths.iter().any(|path| read(path).and_then(fingerprint_of_identity).is_some()) {
            return Ok(());
        }
        Err(refusal("no key is left to decrypt a bundle with", "keep the host's SSH key"))
    }

    /// This only works before a run. Afterwards, the next agent may have the port.
    fn check_port(&self, old: &Config, new: &Config) -> Result<()> {
        if let Some(port) = new.monitor_port
            && ![old.monitor_port, self.running.monitor_port].contains(&Some(port))
        {
            monitor::listen(port)?;
        }
        Ok(())
    }

    fn settings(&self, read: Reader<'_>) -> Result<Config> {
        let invocation = &self.running.invocation;
        let mut config = Config::default();
        for path in &invocation.files {
            let bytes = match read(path) {
                None if !invocation.needs_file => continue,
                _ => required(path, read)?,
            };
            let name = path.display().to_string();
            let sources = SourceMap::default();
            let file = sources.add_private(&*name, strata_codec::decode(&name, bytes)?);
            config = Config::read(&file, &mut Diagnostics::new()).map_err(|errors| {
                Diagnostic::error(code::AGENT_CONFIG, super::located(&errors, &sources))
            })?;
            break;
        }
        Ok(config.with(invocation.clone()))
    }

    fn signers(&self, config: &Config, read: Reader<'_>, signer: Option<&str>) -> Result<Signers> {
        let path = config.signers_path(self.options);
        // As at a start, anything but UTF-8 has no keys.
        let text = String::from_utf8(required(&path, read)?).unwrap_or_default();
        let signers = Signers::parse(&text, &path)?;
        match signer {
            Some(key) if !signers.has(key) => {
                let message =
                    format!("`{}` loses {key}, the signer of the release", path.display());
                Err(Diagnostic::error(code::KEY, message).into())
            }
            _ => Ok(signers),
        }
    }
}

fn required(path: &Path, read: Reader<'_>) -> Result<Vec<u8>> {
    read(path).ok_or_else(|| {
        Diagnostic::error(code::AGENT_CONFIG, format!("`{}` is missing", path.display())).into()
    })
}

//! The data and files that a manifest's expressions see.
//!
//! A relative path names a file that comes with the manifest. An absolute one names a file of the host.

use std::cell::RefCell;
use std::path::{Path, PathBuf};

use strata_ccm::Environment;
use strata_ccm::environment::World;
use strata_ccm::manifest::DataKeys;
use strata_diagnostics::Diagnostics;
use strata_expr::value::string_of_bytes;
use strata_value::{Marks, Value};

use super::ManifestSource;
use crate::host::{Files, Host};
use crate::problem::{Problem, ProblemKind, Result};

#[derive(Clone)]
pub(super) struct Scope<'a> {
    pub(super) source: ManifestSource<'a>,
    pub(super) machine: Machine<'a>,
    /// Absolute, or relative to the main manifest's directory.
    pub(super) directory: PathBuf,
    pub(super) data: Value,
    pub(super) keys: DataKeys,
    pub(super) is_image: bool,
    /// Whether the manifest is read only for its ids and paths.
    pub(super) is_left_out: bool,
}

/// The host for which a manifest is loaded.
#[derive(Clone)]
pub(super) enum Machine<'a> {
    /// Its files before the run.
    Present(Files),
    /// The manifest is only [checked](ManifestSource::check).
    Absent { has_guessed: &'a dyn Fn() -> bool },
}

impl Scope<'_> {
    pub(super) const fn only_checks(&self) -> bool {
        matches!(self.machine, Machine::Absent { .. })
    }

    /// Returns a scope for text that never reaches the host, and so may print a missing value.
    pub(super) fn lenient(&self) -> Self {
        let source = ManifestSource { inputs: self.source.inputs.lenient(), ..self.source };
        Self { source, ..self.clone() }
    }

    /// Whether a check has lacked an answer since the last call. The results since then mean nothing.
    pub(super) fn has_guessed(&self) -> bool {
        match self.machine {
            Machine::Present(_) => false,
            Machine::Absent { has_guessed } => has_guessed(),
        }
    }

    /// Reads the host as it is before the run.
    pub(super) fn now(&self) -> impl World {
        let read_host = |path: &Path| match &self.machine {
            Machine::Present(files) => read(files, path),
            Machine::Absent { .. } => Err(Problem::unknown("there is no host")),
        };
        View { scope: self, read_host }
    }

    /// Lists a directory before the run, sorted by name. See [`super::ManifestFiles::list`].
    pub(super) fn list(&self, directory: &Path) -> Result<Vec<(PathBuf, bool)>> {
        let directory = self.directory.join(directory);
        let (Machine::Present(files), true) = (&self.machine, directory.is_absolute()) else {
            let mut entries = self.source.files.list(&directory).map_err(Problem::certain)?;
            entries.sort();
            return Ok(entries);
        };
        let entries = files.list(&files.target(&directory)?.path)?;
        Ok(entries
            .iter()
            .filter_map(|entry| Some((entry.path.file_name()?.into(), entry.is_directory())))
            .collect())
    }

    /// Evaluates before the run. Returns `None` if that takes a file of the host.
    pub(super) fn early<T>(
        &self,
        evaluate: impl FnOnce(&Environment<'_>) -> Result<T, Diagnostics>,
    ) -> Result<Option<T>, Diagnostics> {
        match self.evaluate(|_| Err(Problem::unknown("")), evaluate) {
            (result, false) => result.map(Some),
            (_, true) => Ok(None),
        }
    }

    /// Evaluates against the host as the earlier resources leave it.
    pub(super) fn when_due<T>(
        &self,
        host: &mut Host,
        evaluate: impl FnOnce(&Environment<'_>) -> Result<T, Diagnostics>,
    ) -> Result<T> {
        let read_host = |path: &Path| {
            let target = host.files.target(path)?.path;
            host.pending.require_known(&target)?;
            host.pending.require_no_opaque(&format!("change `{}`", path.display()))?;
            let marks =
                if host.secret_files.contains(&target) { Marks::SENSITIVE } else { Marks::NONE };
            let content = read(&host.files, path)?.marked(marks);
            host.secrets.add_marked(&content);
            Ok(content)
        };
        match self.evaluate(read_host, evaluate) {
            (result, false) => result.map_err(|errors| self.problem(&errors)),
            // The error of the expression names the file, unless its path is a secret.
            (Err(errors), true) => {
                Err(Problem { kind: ProblemKind::Unknown, ..self.problem(&errors) })
            }
            (Ok(_), true) => Err(Problem::unknown("a template reads a file that may change")),
        }
    }

    /// Converts errors that are found during the run.
    pub(super) fn problem(&self, errors: &Diagnostics) -> Problem {
        let lines = errors.iter().map(|error| {
            let place = error
                .primary
                .as_ref()
                .and_then(|label| self.source.inputs.sources().describe(label.span));
            place.map_or_else(
                || error.message.clone(),
                |place| format!("{} ({place})", error.message),
            )
        });
        let help = errors.iter().find_map(|error| error.hint.clone());
        Problem { help, ..Problem::certain(lines.collect::<Vec<_>>().join("; ")) }
    }

    /// A gate may exist to keep a host away from a server.
    fn services(&self) -> &dyn World {
        if self.is_left_out { &() } else { self.source.files }
    }

    /// Also reports a read with an unknown result, since a template may catch the error.
    fn evaluate<T>(
        &self,
        mut read_host: impl FnMut(&Path) -> Result<Value>,
        evaluate: impl FnOnce(&Environment<'_>) -> T,
    ) -> (T, bool) {
        let mut is_unknown = false;
        let read_host = RefCell::new(|path: &Path| {
            read_host(path)
                .inspect_err(|problem| is_unknown |= problem.kind == ProblemKind::Unknown)
        });
        let view = View { scope: self, read_host: |path: &Path| read_host.borrow_mut()(path) };
        let result = evaluate(&self.source.inputs.in_world(&view).environment(&self.data));
        (result, self.has_guessed() || is_unknown)
    }
}

/// Marks the content unless every user can read it.
fn read(files: &Files, path: &Path) -> Result<Value> {
    let is_public = files.is_public(&files.target(path)?.path);
    Ok(string_of_bytes(files.read(path)?).marked(if is_public {
        Marks::NONE
    } else {
        Marks::SENSITIVE
    }))
}

struct View<'v, F> {
    scope: &'v Scope<'v>,
    read_host: F,
}

impl<F: Fn(&Path) -> Result<Value>> World for View<'_, F> {
    fn read_file(&self, path: &str) -> Result<Value, String> {
        let path = self.scope.directory.join(path);
        if path.is_absolute() && !self.scope.only_checks() {
            return (self.read_host)(&path).map_err(|problem| problem.message);
        }
        self.scope.source.files.read_file(&path.to_string_lossy())
    }

    fn note_environ(&self) {
        self.scope.source.files.note_environ();
    }

    fn kv_get(&self, bucket: &str, key: &str) -> Result<Value, String> {
        self.scope.services().kv_get(bucket, key)
    }

    fn registrations(
        &self,
        cluster: &str,
        protocol: &str,
        service: &str,
        ip: &str,
    ) -> Result<Value, String> {
        self.scope.services().registrations(cluster, protocol, service, ip)
    }
}

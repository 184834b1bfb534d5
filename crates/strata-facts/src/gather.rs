//! Gathers all sources in parallel under one deadline, then merges them in order.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity};
use strata_merge::{Lists, MergeError, NoLog, Strategy};
use strata_value::Value;

use crate::code;
use crate::families::{Context, Family, Found, empty_map, record};
use crate::files::Files;
use crate::host_files::HostFiles;
use crate::jobs::{Job, JobError, Jobs};
use crate::options::Options;

/// Gathered facts and any warnings.
#[derive(Clone, Debug)]
pub struct Gathered {
    /// The merged facts, as a map.
    pub facts: Value,
    /// Warnings about skipped sources. They have no spans: any location is part of the message.
    /// They never show file contents.
    pub warnings: Diagnostics,
}

/// The last successful result of each source, by name.
pub(crate) type LastGood = BTreeMap<String, Value>;

/// The facts files read by the latest run.
pub(crate) type ReadFiles = Arc<Mutex<Vec<PathBuf>>>;

struct Part {
    name: String,
    job: Job<Found>,
    /// The fallback if the source has never succeeded.
    empty: Value,
    /// The code of the warning if the source takes too long.
    late_code: Code,
}

/// A source that fails or times out keeps its previous facts.
pub(crate) fn gather(
    options: &Options,
    providers: &[Arc<dyn Provider>],
    jobs: &Jobs,
    last_good: &mut LastGood,
    read_files: &ReadFiles,
    timeout: Duration,
) -> Gathered {
    let deadline = Instant::now() + timeout;
    let context = Context {
        files: HostFiles::of_this_host(),
        image: options.image.clone(),
        jobs: jobs.clone(),
        swap: !options.no_swap_facts,
        // Leave families time to return partial results before the overall deadline.
        deadline: Instant::now() + timeout * 3 / 4,
    };
    let families = Family::ALL.map(|family| {
        let is_wanted = family.is_selected(options) && family.is_available();
        (family, is_wanted.then(|| start_family(family, &context)))
    });
    let others: Vec<Part> = providers
        .iter()
        .map(|provider| start_provider(provider, jobs))
        .chain([start_files(options, jobs, read_files)])
        .collect();
    let mut all = Gathered { facts: empty_map(), warnings: Diagnostics::new() };
    all.warnings.extend(unavailable(options));
    for (family, started) in families {
        let facts = match started {
            Some(part) => part.finish(deadline, last_good, &mut all.warnings),
            None => family.empty(),
        };
        all.add("host facts", &record([(family.name(), facts)]));
    }
    for part in others {
        let name = part.name.clone();
        let facts = part.finish(deadline, last_good, &mut all.warnings);
        all.add(&name, &facts);
    }
    all
}

/// Names all families that this operating system lacks, in one message.
fn unavailable(options: &Options) -> Option<Diagnostic> {
    let missing =
        Family::ALL.into_iter().filter(|it| it.is_selected(options) && !it.is_available());
    let names: Vec<_> = missing.map(Family::name).collect();
    let message = format!("these facts are empty on this system: `{}`", names.join("`, `"));
    let hint = "to work with a Linux host's facts, save its `strata facts` and pass `--host-facts`";
    (!names.is_empty()).then(|| Diagnostic::info(code::PLATFORM, message).hint(hint))
}

fn start_family(family: Family, context: &Context) -> Part {
    let context = context.clone();
    let name = family.source_name();
    let job = context.jobs.clone().start(&name, move || family.gather(&context));
    Part { name, job, empty: family.empty(), late_code: code::LATE }
}

fn start_provider(provider: &Arc<dyn Provider>, jobs: &Jobs) -> Part {
    let name = format!("facts from `{}`", provider.name());
    let provider = Arc::clone(provider);
    let job = jobs.start(&name, move || {
        let facts = provider.facts()?;
        match facts.as_map() {
            Some(_) => Ok((facts, Diagnostics::new())),
            None => Err(format!("expected a map, found {}", facts.kind_phrase())),
        }
    });
    Part { name, job, empty: empty_map(), late_code: code::LATE }
}

fn start_files(options: &Options, jobs: &Jobs, read_files: &ReadFiles) -> Part {
    let name = "facts from files".to_owned();
    let system = options.system_config_directory.clone();
    let user = options.user_config_directory.clone();
    let read_files = Arc::clone(read_files);
    let job = jobs.start(&name, move || {
        let Files { facts, warnings, paths, .. } = Files::of(&system, &user);
        *read_files.lock().unwrap_or_else(PoisonError::into_inner) = paths;
        Ok((facts, warnings))
    });
    Part { name, job, empty: empty_map(), late_code: code::FILE }
}

impl Part {
    /// Waits for the facts, falling back to the previous ones and then to `empty`.
    fn finish(
        self,
        deadline: Instant,
        last_good: &mut LastGood,
        warnings: &mut Diagnostics,
    ) -> Value {
        let warning = match self.job.wait_until(deadline) {
            Ok(Ok((facts, more))) => {
                warnings.extend(more);
                last_good.insert(self.name, facts.clone());
                return facts;
            }
            Ok(Err(reason)) | Err(JobError::Failed(reason)) => {
                Diagnostic::warning(code::GATHER, format!("cannot gather {}: {reason}", self.name))
                    .hint("fix the cause, or disable this source")
            }
            Err(JobError::TimedOut) => {
                Diagnostic::warning(self.late_code, format!("timed out gathering {}", self.name))
                    .hint("check for an unresponsive mount or disk, or raise the timeout")
            }
            Err(JobError::StillRunning) => Diagnostic::warning(
                self.late_code,
                format!("an earlier request for {} is still pending", self.name),
            )
            .note("no new request was made")
            .hint("check for an unresponsive mount or disk"),
        };
        let (facts, note) = match last_good.get(&self.name) {
            Some(facts) => (facts.clone(), "using the previous facts"),
            None => (self.empty, "other facts are not affected"),
        };
        warnings.push(warning.note(note));
        facts
    }
}

impl Gathered {
    /// Turns each warning about a facts file that was not read whole into an error.
    ///
    /// Call it before you change a host. Without a fact such as its role, it would get another configuration.
    pub fn require_whole_files(&self) -> Result<(), Diagnostics> {
        let mut errors = Diagnostics::new();
        for warning in &self.warnings {
            if [code::FILE, code::SYNTAX].contains(&warning.code) {
                errors.push(Diagnostic { severity: Severity::Error, ..warning.clone() });
            }
        }
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    fn add(&mut self, name: &str, facts: &Value) {
        match merged(&self.facts, facts) {
            Ok(all) => self.facts = all,
            Err(reason) => self.warnings.push(
                Diagnostic::warning(code::GATHER, format!("skipping {name}: {reason}"))
                    .hint("reduce the nesting"),
            ),
        }
    }
}

/// A custom source of facts.
///
/// Providers override the built-in families, and facts files override providers. Each runs on its
/// own thread, so a failure or timeout does not affect the others.
pub trait Provider: Send + Sync {
    /// Returns the name used in warnings. It must be unique within a manager.
    fn name(&self) -> &str;

    /// Returns a map of facts. The error message must not contain secrets.
    fn facts(&self) -> Result<Value, String>;
}

/// Deep-merges `higher` over `lower`. Maps merge, lists concatenate, and any other value, including
/// null, replaces the lower one. Fails if the data is nested too deeply.
pub fn merged(lower: &Value, higher: &Value) -> Result<Value, MergeError> {
    let layers = [higher.clone(), lower.clone()];
    let merged = strata_merge::merge(&Strategy::Overlay(Lists::Append), &layers, &mut NoLog)?;
    Ok(merged.unwrap_or(Value::NULL))
}

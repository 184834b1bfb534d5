//! Loads one source and runs it, with the log, the metrics and the registrations.

use std::sync::Arc;
use std::time::{Duration, Instant};

use strata_apply::{Event, Health, ManifestSource, Mode, Options, Outcome, Owner, Resources, Run};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_value::Value;

use super::fallback::{Ingredient, run_newest};
use super::follower::{Accepted, Follower};
use super::inputs::Inputs;
use super::last_good::{Trial, Versions};
use super::lifeline::Lifeline;
use super::manifest::ManifestFile;
use super::metrics::{self, Metrics};
#[cfg(feature = "nats")]
use super::registration::Registrar;
use super::service::Service;
use super::watchdog::Watchdog;
use super::{Config, Level, Log, Source, located};
use crate::{HostState, Record, RecordedResource, Recorder, Result};

/// The most that one resource may take before the agent counts as hung. systemd then restarts it.
pub(super) const RESOURCE_TIME: Duration = Duration::from_hours(6);

pub(super) struct Runner<'a> {
    pub log: Log<'a>,
    pub config: Config,
    pub service: Arc<Service>,
    pub state: HostState,
    pub options: Options,
    pub metrics: Metrics,
    pub watchdog: Watchdog,
    pub inputs: Inputs,
    #[cfg(feature = "nats")]
    pub registrar: Option<Registrar>,
}

/// What a run is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Apply,
    /// The health checks of the newest versions. If only such a check has failed, those are not the last good ones.
    CheckNewest,
    CheckLastGood,
}

/// What a run has found.
#[derive(Default)]
pub(super) struct Findings {
    /// `None` for health checks alone.
    pub record: Option<Record>,
    pub has_critical_check: bool,
    /// Each failed resource, with the reason.
    pub failures: Vec<String>,
    /// Why the run could not use the newest versions.
    pub refusal: Option<String>,
}

/// Why no resource had its turn.
pub(super) enum Obstacle {
    /// The source, its data or its facts are at fault.
    Refused(String),
    /// Another run has the lock, or the state directory is not usable.
    State(String),
    /// There is no last good version, or it is damaged.
    NoCopy,
    /// The agent is asked to stop.
    Stopping,
}

/// One choice of versions, ready to run.
struct Loaded<'a> {
    resources: &'a Resources<'a>,
    sources: &'a SourceMap,
    versions: &'a Versions<'a>,
    /// `None` for a manifest.
    release: Option<&'a Accepted>,
    is_untried: bool,
}

impl From<String> for Obstacle {
    fn from(why: String) -> Self {
        Self::Refused(why)
    }
}

impl Runner<'_> {
    /// `record` describes the run so far, and gets what the source adds. `problem` says why the source cannot be fetched.
    pub(super) fn run(
        &self,
        source: &Source,
        problem: Option<&String>,
        purpose: Purpose,
        record: &mut Record,
    ) -> Result<Findings, Obstacle> {
        let mut options = self.options.clone();
        options.mode = if purpose == Purpose::Apply { Mode::Apply } else { Mode::Monitor };
        let mut ingredients = vec![Ingredient {
            note: "the source is the last one that was applied",
            lack: "",
            current: problem.map(Err).or(source.untried().map(Ok)),
            last_good: source.last_good(),
        }];
        if let Source::Manifest(manifest) = source {
            // Somebody who deletes the file wants it no longer applied.
            if let Some(problem) = problem
                && manifest.is_local()
            {
                return Err(problem.clone().into());
            }
            ingredients.push(Ingredient {
                note: "the facts are the last good ones",
                lack: "cannot gather the facts: ",
                current: Some(self.inputs.facts.as_deref()),
                last_good: &manifest.last_facts,
            });
            ingredients.extend(manifest.last_data.as_ref().map(|last_good| Ingredient {
                note: "the external data is the last good one",
                lack: "cannot get the external data: ",
                current: Some(self.inputs.document.as_deref()),
                last_good,
            }));
            record.notes.clone_from(&self.inputs.notes);
        }
        if purpose == Purpose::CheckLastGood {
            for ingredient in &mut ingredients {
                ingredient.current = None;
            }
        }
        run_newest(&ingredients, record, |versions, record| match source {
            Source::Releases(follower) => self.run_bundle(follower, versions, &options, record),
            Source::Manifest(manifest) => self.run_manifest(manifest, versions, &options, record),
        })
    }

    fn run_bundle(
        &self,
        follower: &Follower,
        versions: &Versions<'_>,
        options: &Options,
        record: &mut Record,
    ) -> Result<Findings, Obstacle> {
        let sources = &SourceMap::default();
        let obstacle = |errors| self.obstacle(&errors, sources);
        let file = versions[0].1;
        let (bundle, accepted) =
            follower.bundle(file).map_err(obstacle)?.ok_or(Obstacle::NoCopy)?;
        record.digest = Some(bundle.digest().to_string());
        record.release = Some(accepted.release.clone());
        let mut resources = Resources::of_catalog(bundle.catalog(), false).map_err(obstacle)?;
        resources.owner = accepted.entry.ownership.owner(accepted.release.sequence);
        let resources = &resources;
        let is_untried = follower.untried.as_deref() == Some(file);
        if is_untried && options.mode == Mode::Apply {
            self.lifeline().check_plan(resources, &accepted).map_err(obstacle)?;
        }
        let release = Some(&accepted);
        self.run_loaded(
            &Loaded { resources, sources, versions, release, is_untried },
            options,
            record,
        )
    }

    /// The versions are those of the manifest, the facts and any external data.
    fn run_manifest(
        &self,
        manifest: &ManifestFile,
        versions: &Versions<'_>,
        options: &Options,
        record: &mut Record,
    ) -> Result<Findings, Obstacle> {
        let sources = &SourceMap::default();
        let obstacle = |errors| self.obstacle(&errors, sources);
        let content = versions[0].1;
        record.digest = Some(Record::digest_of(content));
        let facts = &self.inputs.facts_in(versions[1].1)?;
        let external =
            versions.get(2).map(|(_, text)| self.inputs.data_in(text, facts)).transpose()?;
        let opened =
            manifest.open(content.to_vec(), sources, self.log.surroundings).map_err(obstacle)?;
        let environ = self.log.surroundings.environ();
        let mut inputs = strata_ccm::manifest::Inputs::new(facts, sources, &*opened.files)
            .built_in_facts(strata_facts::built_in_names())
            .environ(&environ)
            .at_time(jiff::Timestamp::now().as_nanosecond());
        if let Some(external) = &external {
            inputs = inputs.external(&external.data).external_document(&external.document);
        }
        let mut source = ManifestSource::new(inputs, &*opened.files);
        source.is_strict = self.config.strict;
        #[cfg(feature = "nats")]
        {
            source.registers = self.registrar.is_some();
        }
        let mut warnings = Diagnostics::new();
        let mut loaded = source.load(&opened.file, options, &mut warnings).map_err(obstacle)?;
        loaded.resources.owner = Owner::manifest(manifest.name.as_ref());
        if options.mode == Mode::Apply {
            warnings.concise(sources).for_each(|warning| self.log.write(Level::Warn, &warning));
        }
        let is_untried = manifest.untried.is_some();
        let resources = &loaded.resources;
        self.run_loaded(
            &Loaded { resources, sources, versions, release: None, is_untried },
            options,
            record,
        )
    }

    fn run_loaded(
        &self,
        loaded: &Loaded<'_>,
        options: &Options,
        record: &Record,
    ) -> Result<Findings, Obstacle> {
        self.watchdog.allow(RESOURCE_TIME);
        let mut run = Run::start(loaded.resources, options)
            .map_err(|errors| self.obstacle(&errors, loaded.sources))?;
        if options.mode == Mode::Monitor {
            return Ok(self.take_turns(&mut run, &record.source, |_| {}));
        }
        self.service.begin_applying();
        if options.is_interrupted() {
            return Err(Obstacle::Stopping);
        }
        let lifeline = self.lifeline();
        lifeline.save(loaded.is_untried);
        let mut recorder = Recorder::start(&self.state, record.clone());
        let trial = Trial::begin(loaded.versions, recorder.notes());
        let findings = self.take_turns(&mut run, &record.source, |event| recorder.add(event));
        recorder.add_ending(&run);

        // The run still has the lock.
        let repairs = lifeline.repair(&run, loaded.release);
        if run.has_acted() {
            if !repairs.is_empty() {
                self.service.renew_successor();
            }
            self.service.note_action();
        } else if !findings.failures.is_empty() || options.is_interrupted() {
            trial.undo(recorder.notes());
        }
        recorder.notes().extend(repairs);
        Ok(Findings {
            record: Some(recorder.finish_with_notes(options.is_interrupted())),
            ..findings
        })
    }

    fn take_turns(
        &self,
        run: &mut Run<'_>,
        source: &str,
        mut on_event: impl FnMut(&Event),
    ) -> Findings {
        let start = Instant::now();
        let mut findings = Findings::default();
        let mut registrations = Vec::new();
        for event in run {
            let event = &event;
            on_event(event);
            findings.failures.extend(RecordedResource::failure_of(event));
            self.watchdog.allow(RESOURCE_TIME);
            self.metrics.add_event(event);
            self.log_event(event);
            findings.has_critical_check |=
                event.health.iter().any(|check| check.health == Health::Critical);
            // A later change can undo a resource, so its services wait for the end.
            registrations.retain(|(id, _)| !event.is_recheck || *id != event.resource);
            #[cfg(feature = "nats")]
            registrations.extend(
                Registrar::due(event).iter().map(|entry| (event.resource.clone(), entry.clone())),
            );
        }
        self.metrics.observe(&metrics::MANIFEST_TIME, &[source], start.elapsed());
        self.register(&registrations);
        findings
    }

    fn lifeline(&self) -> Lifeline<'_> {
        Lifeline::new(&self.config, &self.options, &self.state)
    }

    fn obstacle(&self, errors: &Diagnostics, sources: &SourceMap) -> Obstacle {
        if self.options.is_interrupted() {
            Obstacle::Stopping
        } else if errors.iter().any(|error| Run::OPERATIONAL.contains(&error.code)) {
            Obstacle::State(located(errors, sources))
        } else {
            Obstacle::Refused(located(errors, sources))
        }
    }

    #[cfg_attr(
        not(feature = "nats"),
        expect(clippy::unused_self, unused_variables, reason = "only NATS takes them")
    )]
    fn register(&self, registrations: &[(String, Value)]) {
        #[cfg(feature = "nats")]
        for (id, entry) in registrations {
            if let Some(Err(why)) =
                self.registrar.as_ref().map(|registrar| registrar.publish(entry))
            {
                self.log.write(Level::Error, &format!("{id}: cannot register its service: {why}"));
            }
        }
    }

    fn log_event(&self, event: &Event) {
        let level = match event.outcome {
            Outcome::Failed => Level::Error,
            _ if event.changed || !event.messages.is_empty() => Level::Warn,
            _ => Level::Debug,
        };
        let what = match (RecordedResource::of(event), &event.reason) {
            (Some(RecordedResource { outcome, message, .. }), _) if message.is_empty() => outcome,
            (Some(RecordedResource { outcome, message, .. }), _) => format!("{outcome}: {message}"),
            (None, Some(reason)) => format!("skipped: {reason}"),
            (None, None) if event.changed => "would change".to_owned(),
            (None, None) => "as desired".to_owned(),
        };
        for line in [&what].into_iter().chain(&event.messages) {
            self.log.write(level, &format!("{}: {line}", event.resource));
        }
    }
}

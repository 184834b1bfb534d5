//! Loads one source and runs it, with the log, the metrics and the registrations.

use std::time::{Duration, Instant};

use strata_apply::{Event, Health, ManifestSource, Mode, Options, Outcome, Resources};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_value::Value;

use super::follower::Follower;
use super::inputs::Inputs;
use super::manifest::ManifestFile;
use super::metrics::{self, Metrics};
#[cfg(feature = "nats")]
use super::registration::Registrar;
use super::watchdog::Watchdog;
use super::{Level, Log, Source, located};
use crate::{HostState, Record, RecordedResource, Result, record};

/// The most that one resource may take before the agent counts as hung.
const RESOURCE_TIME: Duration = Duration::from_secs(6 * 3600);

pub(super) struct Runner<'a> {
    pub log: Log<'a>,
    pub state: HostState,
    pub options: Options,
    pub metrics: Metrics,
    pub watchdog: Watchdog,
    pub inputs: Inputs,
    #[cfg(feature = "nats")]
    pub registrar: Option<Registrar>,
}

/// What a run has found.
#[derive(Default)]
pub(super) struct Findings {
    /// `None` for health checks alone, and if there was nothing to run.
    pub record: Option<Record>,
    pub has_critical_check: bool,
}

impl Runner<'_> {
    /// `record` describes the run so far, and gets what the source adds. After an error, no resource had its turn.
    pub(super) fn run(
        &self,
        source: &mut Source,
        mode: Mode,
        record: &mut Record,
    ) -> Result<Findings, String> {
        let mut options = self.options.clone();
        options.mode = mode;
        let sources = SourceMap::default();
        let findings = match source {
            Source::Releases(follower) => self.run_bundle(follower, &options, record),
            Source::Manifest(manifest) => self.run_manifest(manifest, &options, record, &sources),
        };
        findings.map_err(|errors| located(&errors, &sources))
    }

    fn run_bundle(
        &self,
        follower: &mut Follower,
        options: &Options,
        record: &mut Record,
    ) -> Result<Findings> {
        let Some((bundle, release)) = follower.bundle(&mut record.notes)? else {
            return Ok(Findings::default());
        };
        record.digest = Some(bundle.digest().to_string());
        record.release = Some(release);
        self.run_resources(&Resources::of_catalog(bundle.catalog(), false)?, options, record)
    }

    fn run_manifest(
        &self,
        manifest: &mut ManifestFile,
        options: &Options,
        record: &mut Record,
        sources: &SourceMap,
    ) -> Result<Findings> {
        let Some(facts) = self.inputs.facts.as_ref().filter(|_| self.inputs.are_complete()) else {
            return Ok(Findings::default());
        };
        let Some(opened) = manifest.open(sources, self.log.surroundings, &mut record.notes)? else {
            return Ok(Findings::default());
        };
        record.digest = Some(opened.digest);
        let environ = self.log.surroundings.environ();
        let mut inputs = strata_ccm::manifest::Inputs::new(facts, sources, &*opened.files)
            .environ(&environ)
            .at_time(jiff::Timestamp::now().as_nanosecond());
        if let Some(data) = &self.inputs.data {
            inputs = inputs.external(data);
        }
        let mut source = ManifestSource::new(inputs, &*opened.files);
        #[cfg(feature = "nats")]
        {
            source.registers = self.registrar.is_some();
        }
        let mut warnings = Diagnostics::new();
        let loaded = source.load(&opened.file, options, &mut warnings)?;
        if options.mode == Mode::Apply {
            warnings.concise(sources).for_each(|warning| self.log.write(Level::Warn, &warning));
        }
        self.run_resources(&loaded.resources, options, record)
    }

    fn run_resources(
        &self,
        resources: &Resources<'_>,
        options: &Options,
        record: &Record,
    ) -> Result<Findings> {
        let start = Instant::now();
        let mut has_critical_check = false;
        let mut registrations = Vec::new();
        self.watchdog.allow(RESOURCE_TIME);
        let finished =
            record::run(resources, options, &self.state, record.clone(), &mut |event| {
                self.watchdog.allow(RESOURCE_TIME);
                self.metrics.add_event(event);
                self.log_event(event);
                has_critical_check |=
                    event.health.iter().any(|check| check.health == Health::Critical);
                // A later change can undo a resource, so its services wait for the end.
                registrations.retain(|(id, _)| !event.is_recheck || *id != event.resource);
                #[cfg(feature = "nats")]
                registrations.extend(
                    Registrar::due(event)
                        .iter()
                        .map(|entry| (event.resource.clone(), entry.clone())),
                );
            })?;
        self.metrics.observe(&metrics::MANIFEST_TIME, &[&record.source], start.elapsed());
        self.register(&registrations);
        Ok(Findings { record: finished, has_critical_check })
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

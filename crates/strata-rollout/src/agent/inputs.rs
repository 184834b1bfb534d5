//! The facts and the external data of manifests, as they are now.

use std::time::{Duration, Instant};

use strata_apply::Options;
use strata_ccm::Document;
use strata_ccm::document::FactNames;
use strata_ccm::environment::Environment;
use strata_diagnostics::{Diagnostics, SourceMap, redact_url};
use strata_sources::Fetcher;
use strata_value::{Map, Value};

use super::Config;
use super::metrics::{self, Metrics};
use crate::facts::{self, Gatherer};

/// Facts are gathered at most this often.
const FACTS_LIFE: Duration = Duration::from_secs(120);

/// The current version of something that a manifest needs, or why there is none.
pub(super) type Fetched = Result<Vec<u8>, String>;

/// An external document, with its data for this host.
pub(super) struct ExternalData {
    pub document: Document,
    pub data: Value,
}

pub(super) struct Inputs {
    gatherer: Gatherer,
    data_url: Option<String>,
    is_strict: bool,
    servers: strata_sources::Options,
    gathered_at: Option<Instant>,
    /// As JSON, which is how they are kept.
    pub facts: Fetched,
    /// The same facts. JSON has no marks for secrets.
    gathered: Map,
    /// The warnings about the facts.
    pub notes: Vec<String>,
    /// The text of the external document. It is empty if the agent has none.
    pub document: Fetched,
}

impl Inputs {
    pub(super) fn new(options: &Options, config: &Config) -> Self {
        Self {
            gatherer: Gatherer::new(options),
            data_url: config.external_data_url.clone(),
            is_strict: config.strict,
            servers: options.fetch.clone(),
            gathered_at: None,
            facts: Err("no run has gathered them yet".to_owned()),
            gathered: Map::default(),
            notes: Vec::new(),
            document: Ok(Vec::new()),
        }
    }

    pub(super) fn refresh(&mut self, metrics: &Metrics) {
        // An agent that has never had facts may have nothing to fall back on, so it does not wait.
        if self.gathered.is_empty() || self.gathered_at.is_none_or(|it| it.elapsed() >= FACTS_LIFE)
        {
            let start = Instant::now();
            self.gathered_at = Some(start);
            self.facts = self.gather();
            metrics.observe(&metrics::GATHER_TIME, &[], start.elapsed());
            metrics.observe(&metrics::FACTS_TIME, &[], start.elapsed());
            if self.facts.is_err() {
                metrics.count(&metrics::FACTS_ERRORS, &[]);
            }
        }
        if let Some(url) = &self.data_url {
            let start = Instant::now();
            self.document = self.fetch(url);
            metrics.observe(&metrics::DATA_TIME, &[], start.elapsed());
            if self.document.is_err() {
                metrics.count(&metrics::DATA_ERRORS, &[&redact_url(url)]);
            }
        }
    }

    /// Reads the current facts or earlier ones.
    pub(super) fn facts_in(&self, json: &[u8]) -> Result<Map, String> {
        if self.facts.as_deref() == Ok(json) {
            return Ok(self.gathered.clone());
        }
        let facts = str::from_utf8(json).ok().and_then(facts::from_json);
        facts.ok_or_else(|| "the copy of the facts is damaged".to_owned())
    }

    /// Returns the data that an external document has for a host with these facts.
    pub(super) fn data_in(&self, text: &[u8], facts: &Map) -> Result<ExternalData, String> {
        let name = redact_url(self.data_url.as_deref().unwrap_or_default());
        let sources = SourceMap::default();
        let resolve = || {
            let file = sources.add_private(&*name, strata_codec::decode(&name, text.to_vec())?);
            let document = Document::read(&file, Document::DATA_KEY)?;
            let mut warnings = Diagnostics::new();
            document.refuse_slips(&mut warnings)?;
            let built_in = strata_facts::built_in_names();
            document.refuse_misspelled_levels(FactNames { present: facts, built_in })?;
            warnings.deny_warnings();
            if self.is_strict && warnings.has_errors() {
                return Err(warnings);
            }
            let environment = Environment::of_facts(facts.clone()).tracking_missing();
            let data =
                document.resolve(&environment.at_time(jiff::Timestamp::now().as_nanosecond()))?;
            let broken = document.rules().check(&data);
            if broken.is_empty() { Ok(ExternalData { document, data }) } else { Err(broken) }
        };
        let external = resolve().map_err(|errors| super::located(&errors, &sources))?;
        // As in `ccm`, this is taken for an accident. Every manifest would fall back on its defaults.
        if external.data.as_map().is_none_or(Map::is_empty) {
            return Err(format!("`{name}` has no data for this host"));
        }
        Ok(external)
    }

    fn gather(&mut self) -> Fetched {
        self.notes.clear();
        let (facts, warnings) = self.gatherer.gather()?;
        if self.is_strict && !warnings.is_empty() {
            return Err(warnings.join("; "));
        }
        self.gathered = facts;
        self.notes = warnings;
        Ok(facts::to_json(&self.gathered)?.into_bytes())
    }

    fn fetch(&self, url: &str) -> Fetched {
        let text =
            Fetcher::new(self.servers.clone()).bytes(url).map_err(|error| error.message())?;
        if self.facts.is_ok() {
            self.data_in(&text, &self.gathered)?;
        }
        Ok(text)
    }
}

//! The facts and the external data of manifests. Each falls back on its last good state.

use std::time::{Duration, Instant};

use strata_apply::Options;
use strata_ccm::Document;
use strata_ccm::environment::Environment;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, redact_url};
use strata_sources::Fetcher;
use strata_value::{Map, Value};

use super::cache::Cache;
use super::metrics::{self, Metrics};
use crate::facts::{self, Gatherer};
use crate::{Result, code};

/// Facts are gathered at most this often.
const FACTS_LIFE: Duration = Duration::from_secs(120);
const FACTS: &str = "facts";

pub(super) struct Inputs {
    gatherer: Gatherer,
    cache: Cache,
    data_url: Option<String>,
    servers: strata_sources::Options,
    /// The last attempt to gather, with its notes.
    gathered: Option<(Instant, Vec<String>)>,
    pub facts: Option<Map>,
    /// The text of the last good document, and its data for this host.
    document: Option<Vec<u8>>,
    pub data: Option<Value>,
}

impl Inputs {
    pub(super) fn new(options: &Options, data_url: Option<String>, cache: Cache) -> Self {
        Self {
            gatherer: Gatherer::new(options),
            cache,
            data_url,
            servers: options.fetch.clone(),
            gathered: None,
            facts: None,
            document: None,
            data: None,
        }
    }

    /// Whether there is all that a manifest needs.
    pub(super) const fn are_complete(&self) -> bool {
        self.facts.is_some() && (self.data_url.is_none() || self.data.is_some())
    }

    /// Returns whether the data is fresh. It fails only if there is nothing to fall back on.
    pub(super) fn refresh(&mut self, metrics: &Metrics, notes: &mut Vec<String>) -> Result<bool> {
        if self.gathered.as_ref().is_none_or(|(time, _)| time.elapsed() >= FACTS_LIFE) {
            self.gathered = Some((Instant::now(), self.gather(metrics)?));
        }
        notes.extend(self.gathered.iter().flat_map(|(_, notes)| notes).cloned());
        let Some(url) = self.data_url.clone() else { return Ok(true) };
        let start = Instant::now();
        let result = self.fetch(&url, notes);
        metrics.observe(&metrics::DATA_TIME, &[], start.elapsed());
        let Err(why) = result else { return Ok(true) };
        metrics.count(&metrics::DATA_ERRORS, &[&redact_url(&url)]);
        let earlier = self.document.clone().or_else(|| self.cache.read(&url));
        self.data = earlier.and_then(|text| self.resolve(&url, text).ok()).or(self.data.take());
        if self.data.is_none() {
            return Err(missing(format!("cannot get the external data: {why}")));
        }
        notes.push(format!("the external data is the last good one: {why}"));
        Ok(false)
    }

    fn gather(&mut self, metrics: &Metrics) -> Result<Vec<String>> {
        let start = Instant::now();
        let result = self.gatherer.gather();
        metrics.observe(&metrics::GATHER_TIME, &[], start.elapsed());
        metrics.observe(&metrics::FACTS_TIME, &[], start.elapsed());
        match result {
            Ok((all, mut notes)) => {
                let kept =
                    facts::to_json(&all).and_then(|json| self.cache.write(FACTS, json.as_bytes()));
                notes.extend(kept.err());
                self.facts = Some(all);
                Ok(notes)
            }
            Err(why) => {
                metrics.count(&metrics::FACTS_ERRORS, &[]);
                let cached = || facts::from_json(str::from_utf8(&self.cache.read(FACTS)?).ok()?);
                self.facts = self.facts.take().or_else(cached);
                match self.facts {
                    Some(_) => Ok(vec![format!("the facts are the last good ones: {why}")]),
                    None => Err(missing(format!("cannot gather the facts: {why}"))),
                }
            }
        }
    }

    fn fetch(&mut self, url: &str, notes: &mut Vec<String>) -> Result<(), String> {
        let text =
            Fetcher::new(self.servers.clone()).bytes(url).map_err(|error| error.message())?;
        self.data = Some(self.resolve(url, text.clone())?);
        if self.document.as_ref() != Some(&text) {
            match self.cache.write(url, &text) {
                Ok(()) => self.document = Some(text),
                Err(note) => notes.push(note),
            }
        }
        Ok(())
    }

    fn resolve(&self, url: &str, text: Vec<u8>) -> Result<Value, String> {
        let name = redact_url(url);
        let sources = SourceMap::default();
        let resolve = || {
            let file = sources.add_private(&*name, strata_codec::decode(&name, text)?);
            let document = Document::read(&file, Document::DATA_KEY)?;
            let environment = Environment::of_facts(self.facts.clone().unwrap_or_default());
            let data =
                document.resolve(&environment.at_time(jiff::Timestamp::now().as_nanosecond()))?;
            let broken = document.rules().check(&data);
            if broken.is_empty() { Ok(data) } else { Err(broken) }
        };
        let data = resolve().map_err(|errors| super::located(&errors, &sources))?;
        // As in `ccm`, this is taken for an accident. Every manifest would fall back on its defaults.
        if data.as_map().is_none_or(Map::is_empty) {
            return Err(format!("`{name}` has no data for this host"));
        }
        Ok(data)
    }
}

fn missing(message: String) -> Diagnostics {
    Diagnostic::error(code::AGENT_INPUT, message).hint("the agent tries again by itself").into()
}

//! The metrics of `ccm agent`, with its names and labels (`internal/metrics` of Choria CCM).
//!
//! Its counters end in `_count`, which `promtool` refuses for that type. So each series is untyped here,
//! and a summary is its `_sum` and its `_count`. Queries see no difference.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric as _, prometheus_text};
use prometheus_client::metrics::MetricType;
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::registry::Registry;
use strata_apply::{Event, Health, Outcome};

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Metric {
    name: &'static str,
    labels: &'static [&'static str],
    help: &'static str,
}

const fn metric(name: &'static str, labels: &'static [&'static str], help: &'static str) -> Metric {
    Metric { name, labels, help }
}

const RESOURCE: &[&str] = &["type", "name"];

#[rustfmt::skip]
mod all {
    use super::{Metric, RESOURCE, metric};

    pub(in crate::agent) static MANIFEST_TIME: Metric = metric("manifest_apply_duration_seconds", &["source"], "Runs of the resources of a source");
    pub(in crate::agent) static RUN_TIME: Metric = metric("agent_apply_duration_seconds", &["manifest"], "Runs of a source, with its loading");
    pub(in crate::agent) static HEALTH_TIME: Metric = metric("agent_healthcheck_duration_seconds", &["manifests"], "Rounds of health checks");
    pub(in crate::agent) static REMEDIATIONS: Metric = metric("agent_healthcheck_remediations_count", &["manifest"], "Runs that a critical check has caused");
    pub(in crate::agent) static DATA_TIME: Metric = metric("agent_data_resolve_duration_seconds", &[], "Attempts to get the external data");
    pub(in crate::agent) static DATA_ERRORS: Metric = metric("agent_data_resolve_error_count", &["url"], "Failures to get the external data");
    pub(in crate::agent) static GATHER_TIME: Metric = metric("facts_gather_duration_seconds", &[], "Gatherings of facts");
    pub(in crate::agent) static FACTS_TIME: Metric = metric("agent_facts_resolve_duration_seconds", &[], "Attempts to get the facts");
    pub(in crate::agent) static FACTS_ERRORS: Metric = metric("agent_facts_resolve_error_count", &[], "Failures to get the facts");
    pub(in crate::agent) static FETCHES: Metric = metric("agent_manifest_fetch_count", &["manifest"], "Downloads of a new source");
    pub(in crate::agent) static FETCH_ERRORS: Metric = metric("agent_manifest_fetch_error_count", &["manifest"], "Failures to get a source");

    pub(super) static RESOURCE_TIME: Metric = metric("resource_apply_duration_seconds", &["type", "provider", "name"], "Turns of a resource");
    pub(super) static CHECK_TIME: Metric = metric("healthcheck_duration_seconds", &["type", "name", "check"], "Runs of a health check");
    pub(super) static CHECKS: Metric = metric("healthcheck_status_count", &["type", "name", "status", "check"], "Results of a health check");
    pub(super) static TOTAL: Metric = metric("resource_state_total_count", RESOURCE, "Turns of a resource");
    pub(super) static NOOP: Metric = metric("resource_state_noop_count", RESOURCE, "Turns that only reported");
    pub(super) static CHANGED: Metric = metric("resource_state_changed_count", RESOURCE, "Turns that changed the host");
    pub(super) static SKIPPED: Metric = metric("resource_state_skipped_count", RESOURCE, "Turns that were skipped");
    pub(super) static REFRESHED: Metric = metric("resource_state_refreshed_count", RESOURCE, "Turns that refreshed");
    pub(super) static FAILED: Metric = metric("resource_state_failed_count", RESOURCE, "Turns that failed");
    pub(super) static STABLE: Metric = metric("resource_state_stable_count", RESOURCE, "Turns with nothing to do");
}
pub(super) use all::*;

/// For each metric and suffix, the value by the values of its labels.
type Series = BTreeMap<(&'static Metric, &'static str), BTreeMap<Vec<String>, f64>>;

/// Clones share their values. The default keeps none, for an agent that serves none.
#[derive(Clone, Debug, Default)]
pub(super) struct Metrics(Option<Arc<Mutex<Series>>>);

impl Metrics {
    pub(super) fn kept() -> Self {
        Self(Some(Arc::default()))
    }

    pub(super) fn count(&self, metric: &'static Metric, labels: &[&str]) {
        self.add(metric, "", labels, 1.0);
    }

    pub(super) fn observe(&self, metric: &'static Metric, labels: &[&str], duration: Duration) {
        self.add(metric, "_sum", labels, duration.as_secs_f64());
        self.add(metric, "_count", labels, 1.0);
    }

    pub(super) fn add_event(&self, event: &Event) {
        let (ty, name) = type_and_name(&event.resource);
        for check in &event.health {
            let status = match check.health {
                Health::Ok => "OK",
                Health::Warning => "WARNING",
                Health::Critical => "CRITICAL",
                Health::Unknown => "UNKNOWN",
            };
            self.observe(&CHECK_TIME, &[ty, name, &check.name], check.duration);
            self.count(&CHECKS, &[ty, name, status, &check.name]);
        }
        self.observe(&RESOURCE_TIME, &[ty, provider_of(ty), name], event.duration);
        self.count(&TOTAL, &[ty, name]);
        let state = match event.outcome {
            _ if event.noop => &NOOP,
            Outcome::Failed => &FAILED,
            Outcome::Skipped => &SKIPPED,
            Outcome::AsDesired | Outcome::Unknown => &STABLE,
            Outcome::Created | Outcome::Changed | Outcome::Removed | Outcome::Refreshed => &CHANGED,
        };
        self.count(state, &[ty, name]);
        if event.outcome == Outcome::Refreshed && !event.noop {
            self.count(&REFRESHED, &[ty, name]);
        }
    }

    /// Returns the text format of Prometheus.
    pub(super) fn text(&self) -> String {
        let mut registry = Registry::with_prefix("choria_ccm");
        registry.register_collector(Box::new(self.clone()));
        let mut text = String::new();
        prometheus_text::encode(&mut text, &registry).expect("writing to a string cannot fail");
        text
    }

    fn add(&self, metric: &'static Metric, suffix: &'static str, labels: &[&str], amount: f64) {
        let Some(mut series) = self.series() else { return };
        let labels = labels.iter().map(|label| (*label).to_owned()).collect();
        *series.entry((metric, suffix)).or_default().entry(labels).or_default() += amount;
    }

    fn series(&self) -> Option<MutexGuard<'_, Series>> {
        Some(self.0.as_ref()?.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Collector for Metrics {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let Some(series) = self.series() else { return Ok(()) };
        for ((metric, suffix), values) in series.iter() {
            let name = [metric.name, suffix].concat();
            let mut family =
                encoder.encode_descriptor(&name, metric.help, None, MetricType::Unknown)?;
            for (labels, value) in values {
                let labels: Vec<_> =
                    metric.labels.iter().copied().zip(labels.iter().map(String::as_str)).collect();
                ConstCounter::new(*value).encode(family.encode_family(&labels)?)?;
            }
        }
        Ok(())
    }
}

/// Splits `file#/etc/motd` of a manifest. For a bundle's `module.web.file.motd`, the name is the whole id.
fn type_and_name(id: &str) -> (&str, &str) {
    if let Some((ty, name)) = id.split_once('#').filter(|(ty, _)| !ty.contains('.')) {
        return (ty, name);
    }
    let mut rest = id;
    while let Some(call) = rest.strip_prefix("module.") {
        // The key of a call is quoted, and may have dots.
        let end = match call.find(['.', '[']) {
            Some(at) if call[at..].starts_with('[') => call.find("].").map(|at| at + 1),
            at => at,
        };
        rest = end.map_or("", |end| &call[end + 1..]);
    }
    (rest.split('.').next().unwrap_or_default(), id)
}

/// The provider that `ccm` has for a type, if it has only one.
fn provider_of(ty: &str) -> &'static str {
    match ty {
        "file" | "exec" => "posix",
        "service" => "systemd",
        "archive" => "http",
        "scaffold" => "choria",
        "apply" => "ccmmanifest",
        _ => "",
    }
}

#[cfg(test)]
mod tests {
    use super::type_and_name;

    #[test]
    fn ids_have_their_types() {
        assert_eq!(type_and_name("file#/etc/a.b#c"), ("file", "/etc/a.b#c"));
        for id in [
            "file.motd",
            "file.a[\"x#y\"]",
            "module.web.file.a",
            "module.a[\"x.y\"].module.b[0].file.c",
        ] {
            assert_eq!(type_and_name(id), ("file", id));
        }
    }
}

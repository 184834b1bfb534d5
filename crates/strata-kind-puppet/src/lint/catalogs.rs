//! The rules of `--catalogs`, which evaluate each host: `failing-host`, those about [resources], and `unused-key`
//! for the keys that no catalog asks for.
//!
//! [`survey`] compiles the catalogs and keeps what matters of each. [`check`] turns that into findings.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use hashbrown::HashSet;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Severity, Span, count};
use strata_hiera::Dialect;
use strata_site::diff::listed;
use strata_site::lint::{Report, Rule, Settings, has_rule, location};
use strata_site::model::hosts::affected;
use strata_site::model::state::is_among;
use strata_site::model::{Assumption, HostId, parallel};

use super::upgrade::{self, Impact};
use super::{keys, resources};
use crate::catalog::exports::{self, ExportsAndCollectors};
use crate::catalog::reason_of;
use crate::code::CLASSES;
use crate::{Fleet, Site};

const HOSTS_AT_ONCE: usize = 256;

/// What the catalogs of some hosts have shown.
#[derive(Default)]
pub(super) struct Survey {
    /// The errors of hosts. An error that rests on the assumptions of a sample is only a warning.
    failures: Findings,
    warnings: Findings,
    /// What each host exports and collects.
    exchanges: Vec<(HostId, ExportsAndCollectors)>,
    legacy_facts: Vec<(HostId, Impact)>,
    /// The root keys that the catalogs look up.
    keys: HashSet<&'static str>,
    /// A place that may read any key, with the reason.
    blind_spot: Option<(Span, String)>,
    empty_catalogs: usize,
    lacks_catalog: bool,
    /// The resource types whose checks in Ruby could not run, each with the reason.
    unchecked_types: BTreeMap<&'static str, String>,
    missing_modules: BTreeSet<String>,
    assumptions: BTreeSet<Assumption>,
}

/// Each finding with its hosts, by its place and its message.
#[derive(Default)]
struct Findings(BTreeMap<(Span, String), (Diagnostic, BTreeSet<HostId>)>);

impl Findings {
    fn add(&mut self, finding: Diagnostic, hosts: impl IntoIterator<Item = HostId>) {
        let severity = finding.severity;
        let identity = (location(&finding), finding.message.clone());
        let (first, all) = self.0.entry(identity).or_insert((finding, BTreeSet::new()));
        first.severity = first.severity.min(severity);
        all.extend(hosts);
    }

    fn append(&mut self, other: Self) {
        for (finding, hosts) in other.0.into_values() {
            self.add(finding, hosts);
        }
    }

    /// Lists the findings, each with a note that names its hosts.
    fn with_hosts(self, names: &[&str]) -> impl Iterator<Item = Diagnostic> {
        self.0.into_values().map(|(mut finding, hosts)| {
            let name = |host: HostId| Some(names[host as usize]);
            finding.notes.extend(affected(&Vec::from_iter(hosts), names.len(), "host", name));
            finding
        })
    }
}

pub(super) fn survey(fleet: &Fleet) -> Survey {
    fleet.prepare_typical_catalogs();
    let hosts: Vec<_> = (0..fleet.hosts().len() as HostId).collect();
    let mut all = Survey::default();
    // The keys of all hosts at once would take much memory.
    for hosts in hosts.chunks(HOSTS_AT_ONCE) {
        for one in parallel::map_deep(hosts, |host| Survey::of_host(fleet, *host)) {
            all.append(one);
        }
    }
    let exchanges = std::mem::take(&mut all.exchanges);
    let exchanges: Vec<_> = exchanges.iter().map(|(host, exchange)| (*host, exchange)).collect();
    for (host, error) in exports::duplicates(&exchanges, &fleet.names()) {
        all.failures.add(error, [host]);
    }
    all
}

/// Reports the results of a [`survey`]. `fleet` has the files of `site`, and its hosts or samples.
pub(super) fn check(
    site: &Site,
    fleet: &Fleet,
    all: Survey,
    settings: &Settings,
    report: &mut Report,
) {
    report.catalogs = Some(fleet.hosts().len());
    if !fleet.hosts().is_empty() && !fleet.has_samples() {
        all.check_keys(site, report);
    }
    add_limits(fleet, &all.missing_modules, &all.assumptions, report);
    // For real hosts, `check_keys` has already mentioned the empty catalogs.
    if fleet.has_samples() && all.empty_catalogs > 0 {
        let message =
            format!("no code declares anything for {}", count(all.empty_catalogs, "sample"));
        report.notices.push(unchecked(message).hint("`strata catalog` lists them"));
    }
    if !all.unchecked_types.is_empty() {
        let mut notice = unchecked("cannot run all checks of some types in Ruby");
        for (ty, reason) in &all.unchecked_types {
            notice.notes.push(format!("`{ty}`: {reason}"));
        }
        report.notices.push(notice);
    }
    let names = fleet.names();
    upgrade::add_findings(site, &names, all.legacy_facts, Vec::new(), report);
    report.findings.extend(all.warnings.with_hosts(&names));
    if settings.ignore.contains(&Rule::FailingHost) {
        return;
    }
    for error in all.failures.with_hosts(&names) {
        let mut finding = Diagnostic { severity: error.severity, ..Rule::FailingHost.adopt(error) };
        take_over(site, &mut finding, &mut report.findings);
        if finding.severity != Severity::Error {
            finding =
                finding.note("a real host may not fail, because the samples rest on assumptions");
        }
        report.findings.push(finding);
    }
}

fn unchecked(message: impl Into<String>) -> Diagnostic {
    Diagnostic::info("puppet-unchecked", message)
}

/// Removes the findings about unknown names on the line where a host fails. The `failure` gets their severity and hint.
fn take_over(site: &Site, failure: &mut Diagnostic, findings: &mut Vec<Diagnostic>) {
    let line = |message: &Diagnostic| {
        site.sources().locate(location(message).start).map(|place| (place.file.base(), place.line))
    };
    let own_line = line(failure);
    let is_same = |other: &mut Diagnostic| {
        has_rule(other, &[Rule::UnknownClass, Rule::UnknownName])
            && other.path.is_none()
            && line(other) == own_line
    };
    for other in findings.extract_if(.., is_same) {
        failure.severity = failure.severity.min(other.severity);
        // A hint that only says why Strata assumes this version of Puppet is less useful than the failure's own.
        if other.hint.as_deref() != site.tree.dialect_reason() {
            failure.hint = other.hint.or(failure.hint.take());
        }
    }
}

/// Says what the catalogs lack, and what they assume.
pub(super) fn add_limits(
    fleet: &Fleet,
    missing_modules: &BTreeSet<String>,
    assumptions: &BTreeSet<Assumption>,
    report: &mut Report,
) {
    if !missing_modules.is_empty() {
        let message = format!("the catalogs lack the modules {}", listed(missing_modules));
        report.notices.push(unchecked(message).hint("run `strata fetch modules`"));
    }
    let mut assumptions = assumptions.clone();
    assumptions.remove(&Assumption::NoErrors);
    if !assumptions.is_empty() {
        let message = format!("the samples assume {}", Assumption::summary(&assumptions));
        let mut notice = unchecked(message);
        if !fleet.is_of_module() {
            notice = notice
                .hint("describe your hosts in `strata-hosts.yaml`, or run `strata fetch hosts`");
        }
        report.notices.push(notice);
    }
}

impl Survey {
    fn of_host(fleet: &Fleet, host: HostId) -> Self {
        let mut survey = Self::default();
        let mut errors = survey.evaluate(fleet.typical().unwrap_or(fleet), host);
        if fleet.has_samples() {
            // A real host may have data or a classifier that avoids an error of the compiler. So a sample's error stays
            // one only if the agent raises it, and does so without the assumptions about the typical host too.
            let of_all_hosts = LazyCell::new(|| Self::default().evaluate(fleet, host));
            for error in &mut errors {
                if error.code != "puppet-agent" || !is_among(error, of_all_hosts.iter()) {
                    error.severity = Severity::Warning;
                }
            }
        }
        for error in errors {
            survey.failures.add(error, [host]);
        }
        survey
    }

    /// Compiles one host, records what its catalog shows, and returns its errors.
    fn evaluate(&mut self, fleet: &Fleet, host: HostId) -> Vec<Diagnostic> {
        let compiled = match fleet.catalog(host) {
            Ok(compiled) => compiled,
            Err(errors) => {
                self.lacks_catalog = true;
                let first = errors.into_iter().find(|error| error.severity == Severity::Error);
                return Vec::from_iter(first);
            }
        };
        let is_whole = compiled.catalog.tolerated_errors.is_empty()
            && (fleet.is_typical() || !fleet.has_samples());
        if fleet.tree(host).dialect() == Dialect::Puppet8 && is_whole {
            let absent = upgrade::absent_facts(fleet, host, &compiled);
            self.legacy_facts.extend(absent.into_iter().map(|fact| (host, fact)));
        }
        let run = fleet.check_run(host, &compiled);
        self.keys.extend(compiled.root_keys());
        let catalog = compiled.catalog;
        for warning in resources::check(&catalog) {
            self.warnings.add(warning, [host]);
        }
        if !fleet.has_samples() {
            self.exchanges.push((host, ExportsAndCollectors::of(&catalog)));
        }
        let widest = catalog.blind_spots.iter().max_by_key(|spot| spot.range);
        self.blind_spot = widest.map(|spot| (spot.span, reason_of(&spot.cause)));
        self.empty_catalogs = usize::from(catalog.resources.is_empty() && catalog.gaps.is_empty());
        self.missing_modules.extend(catalog.missing_modules);
        self.unchecked_types = run.unchecked;
        self.assumptions = compiled.assumptions;
        catalog.tolerated_errors.into_iter().chain(run.errors).collect()
    }

    fn append(&mut self, other: Self) {
        self.failures.append(other.failures);
        self.warnings.append(other.warnings);
        self.exchanges.extend(other.exchanges);
        self.legacy_facts.extend(other.legacy_facts);
        self.keys.extend(other.keys);
        self.blind_spot = self.blind_spot.take().or(other.blind_spot);
        self.empty_catalogs += other.empty_catalogs;
        self.lacks_catalog |= other.lacks_catalog;
        self.unchecked_types.extend(other.unchecked_types);
        self.missing_modules.extend(other.missing_modules);
        self.assumptions.extend(other.assumptions);
    }

    /// Reports the keys that no catalog looks up, or else says why those are unknown.
    fn check_keys(&self, site: &Site, report: &mut Report) {
        let message = "cannot tell which keys the catalogs leave unread";
        let notice = |reason: &str| Diagnostic::info("puppet-computed-key", message).note(reason);
        if self.lacks_catalog {
            report.notices.push(notice("some hosts do not compile"));
        } else if let Some((place, reason)) = &self.blind_spot {
            report.notices.push(notice(reason).at(*place, "this may read any key"));
        } else if self.empty_catalogs > 0 {
            let hint = "pass a node classifier's output with `--classified`";
            report.notices.push(notice("no code declares anything for some hosts").hint(hint));
        } else {
            add_unread(site, &self.keys, report);
        }
    }
}

/// Reports the keys that are not among the `read` ones. They get no fix, as a new host or another program may need them.
fn add_unread(site: &Site, read: &HashSet<&str>, report: &mut Report) {
    let is_about_name =
        |finding: &&Diagnostic| has_rule(finding, &[Rule::UnusedKey, Rule::UnknownParameter]);
    let reported: HashSet<_> = report.findings.iter().filter(is_about_name).map(location).collect();
    for file in site.hierarchy.files_in_use() {
        if file.layer.is_module() || site.code.loads(file.text.name()) {
            continue;
        }
        let aliased = keys::aliased(file);
        for (_, key, entry) in file.entries() {
            let is_used = read.contains(key)
                || key == CLASSES
                || aliased.contains(key)
                || site.lacks_module_of(key);
            if !is_used && !reported.contains(&span(entry.key_origin)) {
                let finding =
                    Rule::UnusedKey.finding(format!("no host runs code that reads `{key}`"));
                let hint = "declare the class that reads it, or remove it";
                report.findings.push(finding.at(span(entry.key_origin), "").path(key).hint(hint));
            }
        }
    }
}

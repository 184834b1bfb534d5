//! The rules of lint for a layered project or a CCM document.

pub(crate) mod refusals;
mod resources;

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Severity, did_you_mean};
use strata_site::layers::lint::{LayerLint, ResourceCheck};
use strata_site::layers::{Choice, Layer, LayeredFleet};
use strata_site::lint::{Report, Rule, Settings, file_and_offset, location};

use crate::catalog::configuration_of;
use crate::document::DocumentForm;
use crate::has_ccm_resources;
pub use resources::Depth;

/// Checks the layers against the variables and the hosts.
pub fn lint(fleet: &LayeredFleet, settings: &Settings, depth: Depth<'_>) -> Report {
    let evaluates = match depth {
        Depth::Values => false,
        Depth::Catalogs | Depth::CatalogsWithoutValues => fleet.has_catalogs(),
        Depth::Run(_) => fleet.has_catalogs() || has_ccm_resources(fleet),
    };
    let check: ResourceCheck<'_> = &|hosts, messages| {
        resources::check(fleet, hosts, depth, settings.secrets.as_ref(), messages);
    };
    let mut lint = LayerLint::of_hosts(fleet, settings, evaluates.then_some(check));
    if fleet.form::<DocumentForm>().is_some() {
        lint.unread_layer = unread_section;
    }
    for warning in fleet.table.warnings.clone() {
        let is_skipped_check =
            warning.code == "document-section" && warning.severity == Severity::Note;
        if is_skipped_check {
            lint.report.notices.push(warning);
        } else {
            lint.report.findings.push(Rule::IgnoredData.adopt(warning));
        }
    }
    lint.report.findings.extend(unused_variables(fleet));
    let strays = strays(fleet, &lint.report.findings);
    lint.report.findings.extend(strays);
    lint.add_unread_layers();
    lint.add_dead_values();
    lint.finish()
}

/// Reports a section of a CCM document that no host reads. It is silent if a host fails, as that host may read it.
fn unread_section(fleet: &LayeredFleet, layer: &Layer) -> Option<Diagnostic> {
    let is_reported = fleet.table.warnings.iter().any(|warning| location(warning) == layer.start);
    // By convention, a section with such a name only holds YAML anchors.
    let is_for_anchors = ["x-", "_", "."].iter().any(|start| layer.name.starts_with(start));
    if is_reported || is_for_anchors || fleet.table.results.iter().any(Result::is_err) {
        return None;
    }
    let finding = Rule::UnreachableFile
        .finding(format!("no host reads the section `{}`", layer.name))
        .hint("rename or remove it, or add the facts of a host that reads it");
    Some(finding)
}

fn unused_variables(fleet: &LayeredFleet) -> Vec<Diagnostic> {
    let Some(configuration) = configuration_of(fleet) else { return Vec::new() };
    let mut findings = Vec::new();
    for (name, span) in configuration.unused_variables() {
        let finding = Rule::UnusedKey.finding(format!("nothing reads the variable `{name}`"));
        let hint = "use it, or remove it and its values";
        findings.push(finding.at(*span, "").path(name.to_string()).hint(hint));
    }
    findings
}

/// Reports the files that no level can name, unless an `earlier` finding is about them.
fn strays(fleet: &LayeredFleet, earlier: &[Diagnostic]) -> Vec<Diagnostic> {
    let Some(strays) = &fleet.table.strays else { return Vec::new() };
    // A stray file may be a misspelling of one that hosts look for in vain.
    let mut missing = Vec::new();
    for choice in fleet.table.choices.iter().flatten() {
        if let Choice::Missing(name) = choice {
            missing.push(name.as_str());
        }
    }
    let places = earlier.iter().filter_map(|finding| file_and_offset(finding, &fleet.sources));
    let reported: BTreeSet<_> = places.map(|(file, _)| file).collect();
    let mut findings = Vec::new();
    for path in strays.iter().filter(|path| !reported.contains(*path)) {
        let hint = match did_you_mean(path, missing.iter().copied()) {
            Some(close) => format!("rename it to `{close}`, which a host looks for"),
            None => "move or remove it, or add a layer for it".to_owned(),
        };
        let start = fleet.sources.add_private(path.as_str(), "".into()).span(0..0);
        let finding = Rule::UnreachableFile.finding("no path in the manifest matches this file");
        findings.push(finding.at(start, "").hint(hint));
    }
    findings
}

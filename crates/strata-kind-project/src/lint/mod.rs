//! The rules of lint for a layered project or a CCM document.

pub(crate) mod refusals;
mod resources;

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Severity, Span, did_you_mean};
use strata_site::layers::lint::{LayerLint, ResourceCheck};
use strata_site::layers::{Choice, Layer, LayeredFleet};
use strata_site::lint::{Report, Rule, Settings, location};
use strata_value::Key;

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

/// Reports a section of a document without hosts, unless a host whose search has failed may be one.
fn unread_section(fleet: &LayeredFleet, layer: &Layer) -> Option<Diagnostic> {
    let is_reported = fleet.table.warnings.iter().any(|warning| location(warning) == layer.start);
    // Such names are for anchors.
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
    let finding = |(name, span): &(Key, Span)| {
        Rule::UnusedKey
            .finding(format!("nothing reads the variable `{name}`"))
            .at(*span, "")
            .path(name.to_string())
            .hint("use it, or remove it and its values")
    };
    configuration_of(fleet)
        .iter()
        .flat_map(|configuration| configuration.unused_variables())
        .map(finding)
        .collect()
}

/// Reports the files that no level can name, unless an `earlier` finding is about them.
fn strays(fleet: &LayeredFleet, earlier: &[Diagnostic]) -> Vec<Diagnostic> {
    let Some(strays) = &fleet.table.strays else { return Vec::new() };
    let missing = missing_names(fleet);
    let finding = |path: &String| {
        let hint = match did_you_mean(path, missing.iter().copied()) {
            Some(close) => format!("rename it to `{close}`, which a host looks for"),
            None => "move or remove it, or add a layer for it".to_owned(),
        };
        let start = fleet.sources.add_private(path.as_str(), "".into()).span(0..0);
        Rule::UnreachableFile
            .finding("no path in the manifest matches this file")
            .at(start, "")
            .hint(hint)
    };
    let reported: BTreeSet<String> = earlier
        .iter()
        .filter_map(|finding| {
            Some(fleet.sources.file_at(location(finding).start)?.name().to_owned())
        })
        .collect();
    strays.iter().filter(|path| !reported.contains(*path)).map(finding).collect()
}

/// Lists the layers that hosts look for in vain.
fn missing_names(fleet: &LayeredFleet) -> Vec<&str> {
    let choices = fleet.table.choices.iter().flatten();
    choices
        .filter_map(
            |choice| if let Choice::Missing(name) = choice { Some(name.as_str()) } else { None },
        )
        .collect()
}

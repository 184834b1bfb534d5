//! The rules that hold for any table of layers. A kind runs the steps of a [`LayerLint`], and adds its own findings.

mod dead;
pub mod fix;
pub mod hosts;

use strata_diagnostics::Diagnostic;

use super::{Choice, Keys, Layer, LayerId, LayeredFleet};
use crate::lint::allow::{self, LintedSite};
use crate::lint::{Joined, Report, Rule, Settings, has_rule};
use fix::LayerEntry;
use fix::doubt::Doubts;
pub use hosts::ResourceCheck;

/// One run of lint over a table of layers.
pub struct LayerLint<'l> {
    fleet: &'l LayeredFleet,
    settings: &'l Settings,
    pub report: Report,
    /// Makes the finding for a layer that no host reads. It gives `None` if a host that fails may be a reader.
    pub unread_layer: fn(&LayeredFleet, &Layer) -> Option<Diagnostic>,
    /// Gives the reason, if any, why `--fix` must leave a whole layer alone.
    pub keeps_layer: fn(&LayeredFleet, LayerId) -> Option<&'static str>,
    /// Gives the reason, if any, why `--fix` must keep one redundant entry.
    pub keeps_entry: fn(&Doubts<'_>, &LayerEntry<'_>) -> Option<&'static str>,
}

impl<'l> LayerLint<'l> {
    /// Starts a run with the errors in the values of each host. With `check_resources`, it checks their resources too.
    pub fn of_hosts(
        fleet: &'l LayeredFleet,
        settings: &'l Settings,
        check_resources: Option<ResourceCheck<'_>>,
    ) -> Self {
        let mut report = Report::default();
        report.findings =
            fleet.errors_of_hosts(check_resources, settings.secrets.as_ref(), &mut report);
        Self {
            fleet,
            settings,
            report,
            unread_layer: unread_file,
            keeps_layer: |_, _| None,
            keeps_entry: |_, _| None,
        }
    }

    /// Adds the layers that no host reads, with their errors. Those of the other layers are errors of their hosts.
    pub fn add_unread_layers(&mut self) {
        for (layer, readers) in self.fleet.table.layers.iter().zip(&self.fleet.readers) {
            if readers.is_empty() {
                self.report.findings.extend(layer.errors.iter().cloned().map(adopt));
                self.report.findings.extend(self.unread(layer));
            }
        }
    }

    /// Adds the values that never win, or that repeat the one below.
    pub fn add_dead_values(&mut self) {
        self.report.findings.extend(dead::check(self.fleet));
    }

    /// Offers fixes, and drops the findings that the user accepts.
    pub fn finish(mut self) -> Report {
        let Self { fleet, settings, .. } = self;
        let mut report = std::mem::take(&mut self.report);
        let mut findings = std::mem::take(&mut report.findings);
        findings.retain(|finding| !has_rule(finding, &settings.ignore));
        if settings.fixes_layers {
            fix::offer(&self, &mut findings);
        }

        let files = fleet.table.layers.iter().filter_map(|layer| layer.source.clone());
        let site = LintedSite {
            sources: &fleet.sources,
            files: &*fleet.files,
            checked: files.chain(fleet.table.main_file.clone()).map(|file| (file, None)).collect(),
            is_judged: &|_, _| {
                !fleet.hosts.is_empty() && fleet.table.results.iter().all(Result::is_ok)
            },
        };
        let joined = findings.into_iter().map(|finding| Joined { finding, covered: Vec::new() });
        report.findings = allow::apply(site, settings, joined.collect());
        report.sort(&fleet.sources);

        report.files = fleet.by_file.len();
        if fleet.table.rules.keys == Keys::Declared {
            report.values = fleet.table.layers.iter().map(|layer| layer.values.len()).sum();
            report.typed_values = report.values;
        }
        report
    }

    fn unread(&self, layer: &Layer) -> Option<Diagnostic> {
        if self.fleet.hosts.is_empty() || layer.start.is_none() {
            return None;
        }
        Some((self.unread_layer)(self.fleet, layer)?.at(layer.start, ""))
    }
}

/// Reports a file that no host reads. It is silent if some host lacks the fact that chooses among such files.
fn unread_file(fleet: &LayeredFleet, layer: &Layer) -> Option<Diagnostic> {
    if fleet.table.choices.iter().any(|choices| matches!(choices[layer.level], Choice::Undefined)) {
        return None;
    }
    let template = &fleet.table.levels[layer.level].template;
    let finding = Rule::UnreachableFile
        .finding("no host reads this file")
        .note(format!("the layer `{template}` gives this name for no host"))
        .hint("rename or remove the file, or add the facts of a host that reads it");
    Some(finding)
}

/// Gives an error of a layer or a document the rule that says the same about Hiera's data.
fn adopt(error: Diagnostic) -> Diagnostic {
    let rule = match error.code {
        "manifest-type" | "document-rule" | "module-variable" => Rule::TypeMismatch,
        "manifest-unset" | "manifest-incomplete" => Rule::MissingValue,
        "manifest-variable" => Rule::UnknownParameter,
        "manifest-fact" | "document-fact" => Rule::UndefinedFact,
        "manifest-extension" => Rule::UnreachableFile,
        "manifest-remove" => Rule::MergeConflict,
        "manifest-read" => Rule::FailingHost,
        _ => Rule::Syntax,
    };
    rule.adopt(error)
}

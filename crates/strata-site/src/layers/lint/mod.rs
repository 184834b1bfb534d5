//! The rules that hold for any table of layers. A kind runs the steps of a [`LayerLint`], and adds its own findings.

mod dead;
pub mod fix;
pub mod hosts;

use std::sync::Arc;

use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, SourceFile};

use super::{Choice, Keys, Layer, LayerId, LayeredFleet};
use crate::lint::allow::{self, Subject};
use crate::lint::{Joined, Report, Rule, Settings};
use fix::LayerEntry;
use fix::doubt::Doubts;
pub use hosts::ResourceCheck;

/// One run of lint over a table of layers.
pub struct LayerLint<'l> {
    fleet: &'l LayeredFleet,
    settings: &'l Settings,
    pub report: Report,
    /// Reports a layer without hosts, unless a host whose search has failed may be one.
    pub unread_layer: fn(&LayeredFleet, &Layer) -> Option<Diagnostic>,
    /// Says why another reader of the files may need any redundant entry of a layer.
    pub keeps_layer: fn(&LayeredFleet, LayerId) -> Option<&'static str>,
    /// Says the same about one entry.
    pub keeps_entry: fn(&Doubts<'_>, &LayerEntry<'_>) -> Option<&'static str>,
}

impl<'l> LayerLint<'l> {
    /// Starts with the errors of the hosts. `check_resources` follows them past their values.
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
        findings.retain(|finding| !settings.ignore.iter().any(|rule| rule.code() == finding.code));
        if settings.fixes_layers {
            fix::offer(&self, &mut findings);
        }

        let subject = Subject {
            sources: &fleet.sources,
            files: &*fleet.files,
            checked: fleet.checked_files(),
            is_judged: &|_, _| {
                !fleet.hosts.is_empty() && fleet.table.results.iter().all(Result::is_ok)
            },
        };
        let joined = findings.into_iter().map(|finding| Joined { finding, covered: Vec::new() });
        report.findings = allow::apply(subject, settings, joined.collect());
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

impl LayeredFleet {
    fn checked_files(&self) -> Vec<(Arc<SourceFile>, Option<Outline>)> {
        let layers = self.table.layers.iter().filter_map(|layer| layer.source.clone());
        layers.chain(self.table.main_file.clone()).map(|file| (file, None)).collect()
    }
}

/// Reports a file without hosts, unless a host that lacks a fact of its level may be one.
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

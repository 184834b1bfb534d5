//! The rules for the kinds of site that are not a Hiera tree.

mod ansible;
mod dead;
mod fix;
mod hosts;
mod settings;
mod stacks;

use std::sync::Arc;

use strata_diagnostics::Severity;
use strata_diagnostics::{Diagnostic, SourceFile, Span, did_you_mean};
use strata_hiera::index::Reader;
use strata_value::Key;

use super::allow::{self, Subject};
use super::overlap::Joined;
use super::{Report, Rule, Settings, location};
use crate::kinds::project::{Choice, DocumentForm, Layer, LayeredFleet, ManifestForm};
use crate::kinds::settings::SettingsForm;
use crate::kinds::stacks::Stacks;
use hosts::Depth;
pub use hosts::RunCheck;

impl LayeredFleet {
    /// Checks the layers against the variables and the hosts. With `has_catalogs`, it also evaluates each host.
    pub fn lint(&self, settings: &Settings, has_catalogs: bool) -> Report {
        self.lint_to(settings, if has_catalogs { Depth::Catalogs } else { Depth::Values })
    }

    /// Like [`Self::lint`] with catalogs, and also reports the hosts that a run would refuse.
    pub fn lint_for_run(&self, settings: &Settings, check: &dyn RunCheck) -> Report {
        self.lint_to(settings, Depth::Run(check))
    }

    /// Like [`Self::lint`] with catalogs, but their errors quote no value.
    #[doc(hidden)]
    pub fn lint_without_values(&self, settings: &Settings) -> Report {
        self.lint_to(settings, Depth::CatalogsWithoutValues)
    }

    fn lint_to(&self, settings: &Settings, depth: Depth<'_>) -> Report {
        let mut report = Report::default();
        let mut findings = self.errors_of_hosts(depth, &settings.secret_names, &mut report);
        for warning in self.warnings() {
            let is_skipped_check =
                warning.code == "document-section" && warning.severity == Severity::Note;
            if is_skipped_check {
                report.notices.push(warning);
            } else {
                findings.push(Rule::IgnoredData.adopt(warning));
            }
        }
        findings.extend(self.unused_variables());
        findings.extend(self.strays());
        for (layer, readers) in self.table.layers.iter().zip(&self.readers) {
            if readers.is_empty() {
                // Those of the other layers are errors of their hosts.
                findings.extend(layer.errors.iter().cloned().map(adopt));
                findings.extend(self.unread(layer));
            }
        }
        if let Some(SettingsForm { warnings, .. }) = self.form() {
            findings.extend(settings::check(self, warnings));
        } else if let Some(form) = self.form() {
            findings.extend(ansible::check(form));
        } else {
            findings.extend(dead::check(self));
        }
        // The findings say more than a warning about broken files.
        report.notices.extend(
            self.notes()
                .into_iter()
                .filter(|note| note.code != "ansible-unread" || note.severity == Severity::Note),
        );
        if let Some(stacks) = self.form::<Stacks>() {
            // People repeat a default on purpose, so that the environments read alike.
            if !settings.select.contains(&Rule::Redundant) {
                findings.retain(|finding| finding.code != Rule::Redundant.code());
            }
            // A file that the guess puts above another may be an alternative to it.
            findings.retain(|it| stacks.are_listed() || it.code != Rule::NeverWins.code());
            findings.extend(stacks::check(self, stacks));
        }
        findings.retain(|finding| !settings.ignore.iter().any(|rule| rule.code() == finding.code));
        if settings.fixes_layers {
            fix::offer(self, &mut findings);
        }

        let subject = Subject {
            sources: &self.sources,
            files: &*self.files,
            checked: self.checked_files(),
            is_judged: &|_, _| {
                !self.hosts.is_empty() && self.table.results.iter().all(Result::is_ok)
            },
        };
        let joined = findings.into_iter().map(|finding| Joined { finding, covered: Vec::new() });
        report.findings = allow::apply(&subject, settings, joined.collect());
        report.sort(&self.sources);

        report.files = self.by_file.len();
        if self.about.has_variables {
            report.values = self.table.layers.iter().map(|layer| layer.values.len()).sum();
            report.typed_values = report.values;
        }
        report
    }

    fn unused_variables(&self) -> Vec<Diagnostic> {
        let finding = |(name, span): &(Key, Span)| {
            Rule::UnusedKey
                .finding(format!("nothing reads the variable `{name}`"))
                .at(*span, "")
                .path(name.to_string())
                .hint("use it, or remove it and its values")
        };
        self.configuration().iter().flat_map(|it| it.unused_variables()).map(finding).collect()
    }

    fn strays(&self) -> Vec<Diagnostic> {
        let Some(ManifestForm { strays, .. }) = self.form() else { return Vec::new() };
        let missing = self.missing_names();
        let finding = |path: &String| {
            if let Some(error) = self.misnamed_layer(path) {
                return error;
            }
            let hint = match did_you_mean(path, missing.iter().copied()) {
                Some(close) => format!("rename it to `{close}`, which a host looks for"),
                None => "move or remove it, or add a layer for it".to_owned(),
            };
            let start = self.sources.add_private(path.as_str(), "".into()).span(0..0);
            Rule::UnreachableFile
                .finding("no path in the manifest matches this file")
                .at(start, "")
                .hint(hint)
        };
        strays.iter().map(finding).collect()
    }

    /// Reports a layer without hosts, unless a host whose search has failed may be one.
    fn unread(&self, layer: &Layer) -> Option<Diagnostic> {
        if self.hosts.is_empty() || layer.start.is_none() {
            return None;
        }
        let finding = if let Some(DocumentForm { warnings, .. }) = self.form() {
            let is_reported = warnings.iter().any(|warning| location(warning) == layer.start);
            // Such names are for anchors.
            let is_for_anchors = ["x-", "_", "."].iter().any(|start| layer.name.starts_with(start));
            if is_reported || is_for_anchors || self.table.results.iter().any(Result::is_err) {
                return None;
            }
            Rule::UnreachableFile
                .finding(format!("no host reads the section `{}`", layer.name))
                .hint("rename or remove it, or add the facts of a host that reads it")
        } else {
            if self.table.choices.iter().any(|it| matches!(it[layer.level], Choice::Undefined)) {
                return None;
            }
            let template = &self.table.levels[layer.level].template;
            Rule::UnreachableFile
                .finding("no host reads this file")
                .note(format!("the layer `{template}` gives this name for no host"))
                .hint("rename or remove the file, or add the facts of a host that reads it")
        };
        Some(finding.at(layer.start, ""))
    }

    /// Lists the layers that hosts look for in vain.
    fn missing_names(&self) -> Vec<&str> {
        let choices = self.table.choices.iter().flatten();
        choices
            .filter_map(
                |it| if let Choice::Missing(name) = it { Some(name.as_str()) } else { None },
            )
            .collect()
    }

    fn checked_files(&self) -> Vec<(Arc<SourceFile>, Option<Reader>)> {
        let layers = self.table.layers.iter().filter_map(|layer| layer.source.clone());
        let manifest = self.form().map(|it: &ManifestForm| it.file.clone());
        layers.chain(manifest).map(|file| (file, None)).collect()
    }
}

/// Gives an error of a layer or a document the rule that says the same about Hiera's data.
fn adopt(error: Diagnostic) -> Diagnostic {
    let rule = match error.code {
        "manifest-type" | "document-rule" | "module-variable" => Rule::TypeMismatch,
        "manifest-unset" | "manifest-incomplete" => Rule::MissingValue,
        "manifest-variable" => Rule::UnknownParameter,
        "manifest-fact" => Rule::UndefinedFact,
        "manifest-remove" => Rule::MergeConflict,
        "manifest-read" => Rule::FailingHost,
        _ => Rule::Syntax,
    };
    rule.adopt(error)
}

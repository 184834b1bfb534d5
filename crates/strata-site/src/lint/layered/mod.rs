//! The rules for a layered manifest or a document.

mod dead;

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Severity, SourceFile, Span, did_you_mean};
use strata_hiera::index::Reader;
use strata_value::Key;

use super::allow::{self, Subject};
use super::overlap::Joined;
use super::{Report, Rule, Settings, location};
use crate::hosts::{affected, by_columns};
use crate::layered::{Choice, Form, Layer, LayeredFleet};
use crate::{HostId, parallel};

#[derive(Default)]
struct HostMessages {
    errors: Vec<Diagnostic>,
    /// They name what an encrypted value keeps from being checked.
    notices: Vec<Diagnostic>,
}

impl LayeredFleet {
    /// Checks the layers against the variables and the hosts. With `has_catalogs`, it also evaluates each host.
    pub fn lint(&self, settings: &Settings, has_catalogs: bool) -> Report {
        let mut report = Report::default();
        let mut findings = self.errors_of_hosts(has_catalogs, &mut report);
        findings.extend(self.warnings().into_iter().map(|it| Rule::IgnoredData.adopt(it)));
        findings.extend(self.unused_variables());
        findings.extend(self.strays());
        for (layer, readers) in self.table.layers.iter().zip(&self.readers) {
            if readers.is_empty() {
                // Those of the other layers are errors of their hosts.
                findings.extend(layer.errors.iter().cloned().map(adopt));
                findings.extend(self.unread(layer));
            }
        }
        findings.extend(dead::check(self));
        findings.retain(|finding| !settings.ignore.iter().any(|rule| rule.code() == finding.code));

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
        if self.has_catalogs() {
            report.values = self.table.layers.iter().map(|layer| layer.values.len()).sum();
            report.typed_values = report.values;
        }
        report
    }

    /// Reports each error once, with the hosts that it affects.
    fn errors_of_hosts(&self, has_catalogs: bool, report: &mut Report) -> Vec<Diagnostic> {
        if let Some(errors) = self.errors() {
            return errors.iter().cloned().map(adopt).collect();
        }
        let evaluates = has_catalogs && self.has_catalogs();
        let column = if evaluates { self.catalog_column() } else { self.table.result_of.clone() };
        let groups = by_columns(&self.all_hosts(), [column]);
        let messages = parallel::map_deep(&groups, |hosts| self.messages_of(hosts[0], evaluates));
        let mut all: BTreeMap<(Span, String), (Diagnostic, Vec<HostId>)> = BTreeMap::new();
        for (hosts, HostMessages { errors, notices }) in groups.iter().zip(messages) {
            for notice in notices {
                report.notices.push_once(notice);
            }
            for error in errors {
                let identity = (location(&error), error.message.clone());
                all.entry(identity).or_insert((error, Vec::new())).1.extend(hosts);
            }
        }
        report.catalogs = evaluates.then_some(self.hosts.len());

        let mut findings = Vec::new();
        for (mut error, mut hosts) in all.into_values() {
            hosts.sort_unstable();
            hosts.dedup();
            error.notes.extend(affected(&hosts, self.hosts.len(), |it| {
                self.hosts[it as usize].name.as_deref()
            }));
            findings.push(error);
        }
        findings
    }

    fn messages_of(&self, host: HostId, evaluates: bool) -> HostMessages {
        let mut messages = HostMessages::default();
        if let Err(errors) = self.result(host) {
            messages.errors.extend(errors.iter().cloned().map(adopt));
            return messages;
        }
        if !evaluates {
            return messages;
        }
        match self.compile(host) {
            Ok(compiled) if compiled.may_fail() => {
                let message = "did not run the validations that depend on an encrypted value";
                let hint = "run `strata validate` with the key";
                messages.notices.push(Diagnostic::info("config-opaque", message).hint(hint));
            }
            Ok(_) => {}
            Err(failure) if failure.is_opaque() => {
                let note = |error| Diagnostic { severity: Severity::Note, ..error };
                messages.notices.extend(failure.diagnostics.into_iter().map(note));
            }
            Err(failure) => {
                let finding = |error| Rule::FailingHost.adopt(error);
                messages.errors.extend(failure.diagnostics.into_iter().map(finding));
            }
        }
        messages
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
        let Form::Manifest { strays, .. } = &self.table.form else { return Vec::new() };
        let missing = self.missing_names();
        let finding = |path: &String| {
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
        let finding = if let Form::Document { warnings, .. } = &self.table.form {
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
        let manifest = if let Form::Manifest { file, .. } = &self.table.form {
            Some(file.clone())
        } else {
            None
        };
        layers.chain(manifest).map(|file| (file, None)).collect()
    }
}

/// Gives an error of a layer or a document the rule that says the same about Hiera's data.
fn adopt(error: Diagnostic) -> Diagnostic {
    let rule = match error.code {
        "manifest-type" | "document-rule" => Rule::TypeMismatch,
        "manifest-unset" | "manifest-incomplete" => Rule::MissingValue,
        "manifest-variable" => Rule::UnknownParameter,
        "manifest-fact" => Rule::UndefinedFact,
        "manifest-remove" => Rule::MergeConflict,
        "manifest-read" => Rule::FailingHost,
        _ => Rule::Syntax,
    };
    rule.adopt(error)
}

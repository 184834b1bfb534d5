//! Finds the hosts that fail: in their layers, in the evaluation, or before a run.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, SourceFile};
use strata_hiera::Facts;
use strata_manifest::{Catalog, Configuration, Inspection};
use strata_value::Value;

use super::adopt;
use crate::kinds::project::{Choice, DocumentForm, LayeredFleet};
use crate::model::hosts::{affected, by_columns};
use crate::model::{HostId, parallel};
use crate::questions::lint::{Report, Rule, location};
use crate::secrets::messages::without_values;
use crate::secrets::{Names, content, hide_in_message, is_distinctive};

/// The checks of the engines that publish and apply resources. Those do I/O, so the caller provides them.
///
/// An error fails the host, a warning is about resources that overlap, and a note says what was not checked.
pub trait RunCheck: Sync {
    /// Checks a catalog, once for all hosts that share it.
    fn catalog(&self, inspection: &Inspection<'_>, configuration: &Configuration) -> Diagnostics;

    /// Checks one of the hosts that get a catalog.
    fn host(&self, host: &Facts, catalog: &Catalog) -> Diagnostics;

    /// Checks the resources of a CCM manifest for a host.
    fn ccm_manifest(&self, host: &Facts, file: &SourceFile) -> Diagnostics;
}

/// How far lint follows each host.
#[derive(Clone, Copy)]
pub(super) enum Depth<'c> {
    Values,
    Catalogs,
    /// The same, but its errors quote no value. A host that fails cannot tell which values its code makes secret.
    CatalogsWithoutValues,
    Run(&'c dyn RunCheck),
}

#[derive(Default)]
struct HostMessages<'h> {
    findings: Vec<(Diagnostic, &'h [HostId])>,
    /// They name what could not be checked.
    notices: Diagnostics,
}

impl LayeredFleet {
    /// Reports each error once, with the hosts that it affects.
    pub(super) fn errors_of_hosts(
        &self,
        depth: Depth<'_>,
        names: &Names,
        report: &mut Report,
    ) -> Vec<Diagnostic> {
        if let Some(errors) = self.errors() {
            return errors.iter().cloned().map(adopt).collect();
        }
        let evaluates = match depth {
            Depth::Values => false,
            Depth::Catalogs | Depth::CatalogsWithoutValues => self.has_catalogs(),
            Depth::Run(_) => self.has_catalogs() || self.has_ccm_resources(),
        };
        report.catalogs = evaluates.then_some(self.hosts.len());
        let column = if evaluates { self.catalog_column() } else { self.table.result_of.clone() };
        let groups = by_columns(&self.all_hosts(), [column]);

        let mut all: BTreeMap<_, (Diagnostic, Vec<HostId>)> = BTreeMap::new();
        for messages in parallel::map_deep(&groups, |hosts| self.messages_of(hosts, depth, names)) {
            for notice in messages.notices {
                report.notices.push_once(notice);
            }
            for (finding, hosts) in messages.findings {
                // Each host reads its own copy of a child manifest, so equal locations have different spans.
                let identity = (self.sources.describe(location(&finding)), finding.message.clone());
                all.entry(identity).or_insert((finding, Vec::new())).1.extend(hosts);
            }
        }

        let mut findings = Vec::new();
        for (mut finding, mut hosts) in all.into_values() {
            hosts.sort_unstable();
            hosts.dedup();
            finding.notes.extend(affected(&hosts, self.hosts.len(), self.about.noun, |it| {
                self.hosts[it as usize].name.as_deref()
            }));
            findings.push(finding);
        }
        findings
    }

    /// The hosts have the same values and, if `depth` asks for it, the same catalog.
    fn messages_of<'h>(
        &self,
        hosts: &'h [HostId],
        depth: Depth<'_>,
        names: &Names,
    ) -> HostMessages<'h> {
        let mut messages = HostMessages::default();
        match (self.result(hosts[0]), self.configuration(), self.form(), depth) {
            (Err(errors), ..) => {
                let layers = self.table.choices[hosts[0] as usize].iter().filter_map(Choice::layer);
                let written = |layer: usize| {
                    content::mark(&Value::map(self.table.layers[layer].values.clone()))
                };
                let secrets =
                    Vec::from_iter(names.secret_texts_in(&layers.map(written).collect::<Vec<_>>()));
                for mut error in errors.clone() {
                    hide_in_message(&mut error, &secrets);
                    messages.findings.push((adopt(error), hosts));
                }
            }
            (.., Depth::Values) => {}
            (_, Some(configuration), ..) => {
                self.check_catalog(hosts, configuration, depth, names, &mut messages);
            }
            // No two hosts of a document share their values.
            (.., Some(DocumentForm { file, resources: Some(_), .. }), Depth::Run(check)) => {
                let found = check.ccm_manifest(&self.hosts[hosts[0] as usize], file);
                messages.add(found, hosts, |_| self.files.is_secret(file.name()));
            }
            _ => {}
        }
        messages
    }

    fn check_catalog<'h>(
        &self,
        hosts: &'h [HostId],
        configuration: &Configuration,
        depth: Depth<'_>,
        names: &Names,
        messages: &mut HostMessages<'h>,
    ) {
        let quotes_password = |message: &Diagnostic| {
            let values: Vec<_> = self.result(hosts[0]).iter().cloned().map(Value::map).collect();
            let secrets = names.secret_texts_in(&values);
            let mut passwords = secrets.iter().filter(|it| is_distinctive(it));
            passwords.any(|password| texts_of(message).any(|text| text.contains(password)))
        };
        let compiled = match self.compile(hosts[0]) {
            Ok(compiled) => compiled,
            Err(failure) if failure.is_opaque() => {
                let note = |error| Diagnostic { severity: Severity::Note, ..error };
                messages.notices.extend(failure.diagnostics.into_iter().map(note));
                return;
            }
            Err(failure) => {
                for mut error in failure.diagnostics {
                    if matches!(depth, Depth::CatalogsWithoutValues)
                        || quotes_password(&error)
                        || quotes_secret(&error)
                    {
                        error = without_values(error);
                    }
                    messages.findings.push((Rule::FailingHost.adopt(error), hosts));
                }
                return;
            }
        };
        if compiled.may_fail() {
            let message = "did not run the validations that depend on an encrypted value";
            let hint = "run `strata validate` with the key";
            messages.notices.push(Diagnostic::info("config-opaque", message).hint(hint));
        }
        let Depth::Run(check) = depth else { return };
        messages.add(check.catalog(&compiled.inspection, configuration), hosts, quotes_password);
        let catalog = compiled.inspection.catalog();
        let of_hosts =
            parallel::map(hosts, |host| check.host(&self.hosts[*host as usize], catalog));
        for (found, host) in of_hosts.into_iter().zip(hosts.chunks(1)) {
            messages.add(found, host, quotes_password);
        }
    }
}

impl<'h> HostMessages<'h> {
    /// Adds the result of a [`RunCheck`]. `is_secret` says whether a message may quote a secret.
    fn add(
        &mut self,
        found: Diagnostics,
        hosts: &'h [HostId],
        is_secret: impl Fn(&Diagnostic) -> bool,
    ) {
        for message in found {
            let rule = match message.severity {
                Severity::Error => Rule::FailingHost,
                Severity::Warning => Rule::DuplicateKey,
                Severity::Note => {
                    self.notices.push_once(message);
                    continue;
                }
            };
            let finding = if is_secret(&message) || quotes_secret(&message) {
                rule.finding("this resource is not valid")
                    .at(location(&message), "")
                    .note("the reason is not shown, because it may quote a secret")
                    .hint("run `strata validate` or `strata plan` to see it")
            } else {
                rule.adopt(message)
            };
            self.findings.push((finding.hide_source(), hosts));
        }
    }
}

/// The engines hide marked values, but not a string that is a secret by its content.
fn quotes_secret(found: &Diagnostic) -> bool {
    texts_of(found).any(|text| content::mark(&Value::text(text)).contains_marks())
}

fn texts_of(found: &Diagnostic) -> impl Iterator<Item = &str> {
    let texts =
        [&found.message].into_iter().chain(&found.path).chain(&found.notes).chain(&found.hint);
    let labels = found.primary.iter().chain(&found.labels).map(|label| &*label.message);
    texts.map(String::as_str).chain(labels)
}

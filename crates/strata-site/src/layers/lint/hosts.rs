//! The first step of a [`LayerLint`](super::LayerLint): finds the hosts whose values or resources have errors.

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, Diagnostics};

use super::adopt;
use crate::layers::LayeredFleet;
use crate::lint::{Report, location};
use crate::model::hosts::{affected, by_columns};
use crate::model::{HostId, parallel};
use crate::secrets::{Secrets, content, hide_in_message, texts_in};

/// A kind's check of the resources that a group of hosts shares.
pub type ResourceCheck<'c> = &'c (dyn for<'h> Fn(&'h [HostId], &mut HostMessages<'h>) + Sync);

/// The messages about a group of hosts.
#[derive(Default)]
pub struct HostMessages<'h> {
    pub findings: Vec<(Diagnostic, &'h [HostId])>,
    /// The notes about what could not be checked.
    pub notices: Diagnostics,
}

impl LayeredFleet {
    /// Reports each error once, with the hosts that it affects.
    pub(super) fn errors_of_hosts(
        &self,
        check_resources: Option<ResourceCheck<'_>>,
        secrets: Option<&Secrets>,
        report: &mut Report,
    ) -> Vec<Diagnostic> {
        if let Some(errors) = self.errors() {
            return errors.iter().cloned().map(adopt).collect();
        }
        let evaluates = check_resources.is_some();
        report.catalogs = evaluates.then_some(self.hosts.len());
        // Hosts with the same number in the column share one check.
        let column = if evaluates {
            self.table.form.catalog_column(self)
        } else {
            self.table.result_of.clone()
        };
        let groups = by_columns(&self.all_hosts(), [column]);

        let mut all: BTreeMap<_, (Diagnostic, Vec<HostId>)> = BTreeMap::new();
        for messages in
            parallel::map_deep(&groups, |hosts| self.messages_of(hosts, check_resources, secrets))
        {
            for notice in messages.notices {
                report.notices.push_once(notice);
            }
            for (finding, hosts) in messages.findings {
                // Each host reads its own copy of a child manifest, so equal locations have different spans. Compare them as text.
                let identity = (self.sources.describe(location(&finding)), finding.message.clone());
                all.entry(identity).or_insert((finding, Vec::new())).1.extend(hosts);
            }
        }

        let mut findings = Vec::new();
        for (mut finding, mut hosts) in all.into_values() {
            hosts.sort_unstable();
            hosts.dedup();
            let name = |host: HostId| self.hosts[host as usize].name.as_deref();
            finding.notes.extend(affected(&hosts, self.hosts.len(), self.about.noun, name));
            findings.push(finding);
        }
        findings
    }

    /// Checks a group of hosts that have the same values and, with `check_resources`, the same catalog.
    fn messages_of<'h>(
        &self,
        hosts: &'h [HostId],
        check_resources: Option<ResourceCheck<'_>>,
        secrets: Option<&Secrets>,
    ) -> HostMessages<'h> {
        let mut messages = HostMessages::default();
        match (self.result(hosts[0]), check_resources) {
            (Err(errors), _) => {
                let written = self.table.layers_of(hosts[0]).map(|layer| &layer.values);
                let marked =
                    written.map(|map| map.map_values(|_, entry| content::mark(&entry.value)));
                // An error may quote a value, so the secrets of the hosts' layers are cut out of it.
                let secrets = texts_in(secrets, marked);
                for mut error in errors.clone() {
                    hide_in_message(&mut error, &secrets);
                    messages.findings.push((adopt(error), hosts));
                }
            }
            (Ok(_), Some(check)) => check(hosts, &mut messages),
            (Ok(_), None) => {}
        }
        messages
    }
}

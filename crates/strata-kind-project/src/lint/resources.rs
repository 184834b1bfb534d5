//! The part of a project's lint that evaluates resources: `failing-host`, and `duplicate-key` for those that overlap.

use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_site::layers::LayeredFleet;
use strata_site::layers::lint::hosts::HostMessages;
use strata_site::lint::{Rule, location};
use strata_site::secrets::messages::without_values;
use strata_site::secrets::{Secrets, texts_in};
use strata_site::{HostId, parallel};

use super::refusals;
use crate::catalog::{compile, configuration_of};
use crate::check::{self, quotes_secret, texts_of};

/// How far lint follows each host.
#[derive(Clone, Copy)]
pub enum Depth<'c> {
    Values,
    Catalogs,
    /// Like `Catalogs`, but errors quote no value. If a host fails, it is unknown which values its code makes secret.
    CatalogsWithoutValues,
    /// Also finds what `publish` or a run refuses. It holds the errors from listing the hosts, which apply to each host.
    Run(&'c Diagnostics),
}

/// Checks the resources of some hosts that share them.
pub(super) fn check<'h>(
    fleet: &LayeredFleet,
    hosts: &'h [HostId],
    depth: Depth<'_>,
    guesses: Option<&Secrets>,
    messages: &mut HostMessages<'h>,
) {
    let Some(configuration) = configuration_of(fleet) else {
        // This is a CCM document. No two of its hosts share their values, so the group has one host.
        if matches!(depth, Depth::Run(_)) {
            add_checked(messages, check::of_ccm_manifest(fleet, hosts[0]), hosts, |_| false);
        }
        return;
    };
    let quotes_password = |message: &Diagnostic| {
        let passwords = texts_in(guesses, fleet.result(hosts[0]).iter().cloned());
        passwords.iter().any(|password| texts_of(message).any(|text| text.contains(password)))
    };
    let compiled = match compile(fleet, hosts[0]) {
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
    let Depth::Run(of_listing) = depth else { return };
    let mut found = of_listing.clone();
    found.extend(refusals::of_catalog(&compiled.inspection, configuration));
    add_checked(messages, found, hosts, quotes_password);
    let catalog = compiled.inspection.catalog();
    let of_hosts =
        parallel::map(hosts, |host| refusals::of_host(&fleet.hosts[*host as usize], catalog));
    for (found, host) in of_hosts.into_iter().zip(hosts.chunks(1)) {
        add_checked(messages, found, host, quotes_password);
    }
}

/// Adds the result of a check. `is_secret` says whether a message may quote a secret.
fn add_checked<'h>(
    messages: &mut HostMessages<'h>,
    found: Diagnostics,
    hosts: &'h [HostId],
    is_secret: impl Fn(&Diagnostic) -> bool,
) {
    for message in found {
        let rule = match message.severity {
            Severity::Error => Rule::FailingHost,
            Severity::Warning => Rule::DuplicateKey,
            Severity::Note => {
                messages.notices.push_once(message);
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
        messages.findings.push((finding.hide_source(), hosts));
    }
}

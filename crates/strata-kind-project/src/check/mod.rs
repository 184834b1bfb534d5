//! Finds what a run would refuse before it looks at its host.
//!
//! `validate`, `compile`, `publish`, `deploy`, `lint --catalogs`, `compiles: true` and `diff` all ask here, so they agree.

mod ccm;

use strata_apply::CatalogCheck;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_lookup::Facts;
use strata_manifest::{Catalog, Configuration};
use strata_site::HostId;
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::secrets::content;
use strata_site::secrets::messages::without_values;
use strata_value::{Map, Value};

use crate::document::DocumentForm;

/// Returns the errors for which a run refuses a catalog, and warnings about resources that overlap.
pub(crate) fn of_catalog(catalog: &Catalog, configuration: &Configuration) -> Diagnostics {
    let check = CatalogCheck::new(catalog, configuration);
    let mut found = check.refusals();
    #[cfg(unix)]
    found.extend(strata_rollout::release::check_signers(catalog).err().unwrap_or_default());
    found.extend(check.overlaps());
    found
}

/// Returns the errors for which a host refuses a CCM manifest, and notes about what was not checked.
pub(crate) fn of_ccm_manifest(fleet: &LayeredFleet, host: HostId) -> Diagnostics {
    let Some(DocumentForm { file, resources: Some(_), now, .. }) = fleet.form() else {
        return Diagnostics::new();
    };
    let facts = match all_facts(&fleet.hosts[host as usize]) {
        Ok(facts) => facts,
        Err(errors) => return errors,
    };
    let reading = Reading { now: *now, ..Reading::new(fleet.files.clone(), fleet.sources.clone()) };
    let is_secret = fleet.files.is_secret(file.name());
    let mut found = Diagnostics::new();
    for message in ccm::check(file, &facts, &reading) {
        let is_hidden =
            message.severity != Severity::Note && (is_secret || quotes_secret(&message));
        found.push(if is_hidden { without_values(message) } else { message });
    }
    found
}

/// Fails with the errors among some messages, if there are any.
pub(crate) fn require_no_errors(messages: Diagnostics) -> Result<(), Diagnostics> {
    let mut errors = Diagnostics::new();
    errors.extend(messages.into_iter().filter(|message| message.severity == Severity::Error));
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

pub(crate) fn all_facts(host: &Facts) -> Result<Map, Diagnostics> {
    // A new host has only the facts that it was given.
    if host.is_sample() {
        return Ok(host.clone().without_unknowns().values);
    }
    host.all().map_err(|unknown| {
        let message = format!("cannot read all facts of the host: {}", unknown.reason());
        Diagnostic::error("io", message).hint(unknown.help()).into()
    })
}

/// Whether a message has a string that is a secret by its content. The engines hide only marked values.
pub(crate) fn quotes_secret(found: &Diagnostic) -> bool {
    texts_of(found).any(|text| content::mark(&Value::text(text)).contains_marks())
}

/// Lists all texts of a message that may quote a value.
pub(crate) fn texts_of(found: &Diagnostic) -> impl Iterator<Item = &str> {
    let texts =
        [&found.message].into_iter().chain(&found.path).chain(&found.notes).chain(&found.hint);
    let labels = found.primary.iter().chain(&found.labels).map(|label| &*label.message);
    texts.map(String::as_str).chain(labels)
}

//! Finds the hosts that a release would lock out, or that will refuse it.
//!
//! A publisher sees only the bundles and the reports. Each agent checks again on its own host.

use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_manifest::Catalog;
use strata_value::{Key, Value};

use super::signature::bad_key;
use super::{Entry, Part, Signers, refusal, some_of};
use crate::fleet::Report;
use crate::{ReleaseStore, Result, code};

const SIGNERS: &str = "/etc/strata/signers";

/// Returns the fingerprints that a catalog leaves in the default file of signers, if it decides all of that file.
pub(super) fn signers_in(catalog: &Catalog) -> Result<Option<Vec<String>>> {
    for resource in catalog.resources.iter().filter(|it| it.ty.as_str() == Some("file")) {
        let attribute = |name| match resource.attributes.get(Key::new(name)) {
            Some(value) => value.unmark_deep().0,
            None => Value::NULL,
        };
        if attribute("path").as_str() != Some(SIGNERS) {
            continue;
        }
        if attribute("ensure").as_str() == Some("absent") {
            return Ok(Some(Vec::new()));
        }
        if attribute("replace").as_bool() == Some(false) {
            return Ok(None);
        }
        let content = attribute("content");
        let source = attribute("source");
        let asset = source.member("sha256").and_then(|it| catalog.asset(it.as_str()?));
        let text = match (content.as_str(), asset) {
            (Some(text), _) => text.into(),
            (None, Some(asset)) => String::from_utf8_lossy(&asset.content),
            (None, None) => continue,
        };
        return Ok(Some(Signers::parse(&text, Path::new(SIGNERS))?.fingerprints()));
    }
    Ok(None)
}

/// Fails if a bundle takes the key that signs the release out of its host's signers.
pub(super) fn require_own_signer(entries: &Part, signer: &String) -> Result<()> {
    let mut hosts = Vec::new();
    for (host, entry) in entries {
        if entry.signers.as_ref().is_some_and(|signers| !signers.contains(signer)) {
            hosts.push(host);
        }
    }
    if hosts.is_empty() {
        return Ok(());
    }
    Err(bad_key(
        format!(
            "the release leaves its own key {signer} out of `{SIGNERS}` on {}",
            some_of(&hosts)
        ),
        "publish a configuration whose signers have this key; remove a key only in a release that another key signs",
    ))
}

/// Returns a warning if the `restored` bundles bring back signers that the `current` ones have retired.
pub(super) fn revived_signers(restored: &Part, current: &Part) -> Option<Diagnostic> {
    for (host, entry) in restored {
        let Some(trusted) = current.get(host).and_then(|it| it.signers.as_ref()) else { continue };
        if let Some(key) = entry.signers.iter().flatten().find(|key| !trusted.contains(key)) {
            let message = format!("the rollback makes hosts trust the retired signer {key} again");
            let hint = "to remove it, publish the earlier configuration with today's signers";
            return Some(Diagnostic::warning(code::KEY, message).hint(hint));
        }
    }
    None
}

/// Returns a warning if releases bring the signers today, but the `restored` entries do not say which they bring.
pub(super) fn unknown_signers(restored: &Part, current: &Part) -> Option<Diagnostic> {
    let is_managed = |host| current.get(host).is_some_and(|it: &Entry| it.signers.is_some());
    if !restored.iter().any(|(host, entry)| entry.signers.is_none() && is_managed(host)) {
        return None;
    }
    let message = "another key signed the restored release, and its bundles may have the signers of that time";
    let hint =
        "agents refuse a bundle that removes its signer; check them with `strata status --from`";
    Some(Diagnostic::warning(code::KEY, message).hint(hint))
}

/// Returns what the agents' last reports say against a release: an error if a host will refuse it.
///
/// A stolen host can report anything, so none of this may keep a release from going out.
pub(super) fn objections(
    store: &ReleaseStore,
    entries: &Part,
    sequence: u64,
    signer: &String,
) -> Result<Diagnostics> {
    let mut ahead = Vec::new();
    let mut highest = 0;
    let mut distrusting = Vec::new();
    let mut is_distrust_certain = false;
    let mut rekeyed = Vec::new();
    let mut outdated = Vec::new();
    let limit = store.limit_of_earlier_agents()?;
    for (host, report) in Report::all_in(store)? {
        let Some((host, entry)) = entries.get_key_value(&host) else { continue };
        let Some(report) = report else { continue };
        let applied = report.runs.iter().filter_map(|run| Some(run.release.as_ref()?.sequence));
        if let Some(seen) = applied.chain(report.sequence).max().filter(|seen| *seen > sequence) {
            ahead.push(host);
            highest = highest.max(seen);
        }
        // Only earlier agents report no sequence.
        if report.sequence.is_none() && entry.size > limit {
            outdated.push(host);
        }
        if report.signers.is_some_and(|signers| !signers.contains(signer)) {
            distrusting.push(host);
            // Otherwise somebody may have copied the key by hand since the report.
            is_distrust_certain |= entry.signers.is_some() || !report.problems.is_empty();
        }
        if entry.key.is_some() && entry.key == report.missing_key {
            rekeyed.push(host);
        }
    }

    let mut objections = Diagnostics::new();
    if !ahead.is_empty() {
        objections.extend(refusal(
            format!(
                "{} will refuse release {sequence}, after seeing release {highest}",
                some_of(&ahead)
            ),
            &format!(
                "if the store was restored, publish with `--sequence {}`",
                highest.saturating_add(1)
            ),
        ));
    }
    if !rekeyed.is_empty() {
        objections.extend(refusal(
            format!("the SSH key in the facts of {} is no longer the host's", some_of(&rekeyed)),
            "run `strata deploy --plan --save-facts --accept-machine HOST`, and publish again",
        ));
    }
    if !outdated.is_empty() {
        objections.extend(refusal(
            format!(
                "the agent of {} cannot read a bundle of more than {limit} bytes from this store",
                some_of(&outdated)
            ),
            "upgrade the agent, or let the store take values of 1 MB",
        ));
    }
    if !distrusting.is_empty() {
        let message =
            format!("{} did not trust the key {signer} at the last report", some_of(&distrusting));
        let hint =
            "add it to their signers: by hand, or in a release that a key which they trust signs";
        let objection = if is_distrust_certain {
            Diagnostic::error(code::REFUSED, message)
        } else {
            Diagnostic::warning(code::REFUSED, message)
        };
        objections.push(objection.hint(hint));
    }
    Ok(objections)
}

//! The rules that evaluate each host: `failing-host`, and `unused-key` for the keys that no catalog asks for.

use std::collections::BTreeMap;

use hashbrown::HashSet;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity, Span};

use super::{Report, Rule, keys, location, span};
use crate::catalog::reason_of;
use crate::code::CLASSES;
use crate::{Fleet, HostId, Site, parallel};

/// What the catalog of one host has read.
struct Reads {
    keys: HashSet<&'static str>,
    /// A place that may read any key, with the reason.
    blind_spot: Option<(Span, String)>,
    is_empty: bool,
}

/// `fleet` has the hosts and the files of `site`.
pub(super) fn check(site: &Site, fleet: &Fleet, report: &mut Report) {
    fleet.prepare_catalogs();
    let hosts: Vec<_> = (0..fleet.hosts().len() as HostId).collect();
    let mut failures: BTreeMap<(Span, String), (Diagnostic, Vec<HostId>)> = BTreeMap::new();
    let mut all = Reads { keys: HashSet::new(), blind_spot: None, is_empty: false };
    // The keys of all hosts at once would take much memory.
    for hosts in hosts.chunks(HOSTS_AT_ONCE) {
        for (host, result) in
            hosts.iter().zip(parallel::map_deep(hosts, |host| reads(fleet, *host)))
        {
            match result {
                Ok(reads) => {
                    all.keys.extend(reads.keys);
                    all.blind_spot = all.blind_spot.or(reads.blind_spot);
                    all.is_empty |= reads.is_empty;
                }
                Err(errors) => {
                    let Some(error) = errors.into_iter().find(|it| it.severity == Severity::Error)
                    else {
                        continue;
                    };
                    let identity = (location(&error), error.message.clone());
                    failures.entry(identity).or_insert((error, Vec::new())).1.push(*host);
                }
            }
        }
    }
    report.catalogs = Some(hosts.len());

    let notice = |label: &str| {
        Diagnostic::info("puppet-computed-key", "cannot tell which keys the catalogs leave unread")
            .note(label)
    };
    if !failures.is_empty() {
        report.notices.push(notice("some hosts do not compile"));
    } else if let Some((place, reason)) = all.blind_spot {
        report.notices.push(notice(&reason).at(place, "this may read any key"));
    } else if all.is_empty {
        report.notices.push(
            notice("no code declares anything for some hosts")
                .hint("pass a node classifier's output with `--classified`"),
        );
    } else if !hosts.is_empty() {
        add_unread(site, &all.keys, report);
    }
    for (error, hosts) in failures.into_values() {
        let mut finding = Rule::FailingHost.adopt(error);
        finding.notes.extend(site.hosts.affected(&hosts));
        report.findings.push(finding);
    }
}

const HOSTS_AT_ONCE: usize = 256;

fn reads(fleet: &Fleet, host: HostId) -> Result<Reads, Diagnostics> {
    let compiled = fleet.catalog(host)?;
    let catalog = &compiled.catalog;
    Ok(Reads {
        keys: compiled.root_keys().collect(),
        blind_spot: catalog
            .blind_spots
            .iter()
            .max_by_key(|it| it.range)
            .map(|it| (it.span, reason_of(&it.cause))),
        is_empty: catalog.resources.is_empty() && catalog.gaps.is_empty(),
    })
}

/// It makes no fix, because a new host or another program may need the key.
fn add_unread(site: &Site, read: &HashSet<&str>, report: &mut Report) {
    let is_about_name = |it: &&Diagnostic| {
        [Rule::UnusedKey, Rule::UnknownParameter].iter().any(|rule| rule.code() == it.code)
    };
    let reported: HashSet<_> = report.findings.iter().filter(is_about_name).map(location).collect();
    for file in site.hierarchy.files_in_use() {
        if file.layer.is_module() || site.code.loads(file.text.name()) {
            continue;
        }
        let aliased = keys::aliased(file);
        for (_, key, entry) in file.entries() {
            let is_used = read.contains(key)
                || key == CLASSES
                || aliased.contains(key)
                || site.lacks_module_of(key);
            if !is_used && !reported.contains(&span(entry.key_origin)) {
                let finding =
                    Rule::UnusedKey.finding(format!("no host runs code that reads `{key}`"));
                let hint = "declare the class that reads it, or remove it";
                report.findings.push(finding.at(span(entry.key_origin), "").path(key).hint(hint));
            }
        }
    }
}

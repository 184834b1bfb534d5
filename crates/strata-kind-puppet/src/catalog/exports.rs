//! Finds the hosts that would collect a title twice, which Puppet refuses.
//!
//! Say that `web1` and `web2` both export `File[/etc/pool]`, and that `lb1` has `File <<| |>>`. Each of the three
//! compiles alone. Once both exports are stored, `lb1` fails. It also fails if it declares that file itself.
//!
//! This only compares titles. No host gets the resources of another.

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Span};
use strata_puppet::catalog::Import;
use strata_value::Value;

use super::{Catalog, Resource, forms};
use strata_site::model::HostId;

/// A type and a title.
type Name = (&'static str, Value);

/// What a host gives to the others, and takes from them.
#[derive(Default)]
pub(crate) struct ExportsAndCollectors {
    /// The exported resources that are certain, and have a known title.
    exports: Vec<Resource>,
    /// The collectors, such as `File <<| |>>`, each with its location.
    pub imports: Vec<(Import, Span)>,
    /// The resources that the host declares itself, of the types that it collects.
    own: Vec<(Name, Span)>,
}

/// The hosts that export one title, each with its resource.
type Exporters<'t> = Vec<(HostId, &'t Resource)>;

impl ExportsAndCollectors {
    pub(crate) fn of(catalog: &Catalog) -> Self {
        let mut summary = Self::default();
        for gap in &catalog.gaps {
            summary.imports.extend(gap.import.clone().map(|import| (import, gap.span)));
        }
        for resource in &catalog.resources {
            let is_collected = summary.imports.iter().any(|(import, _)| import.ty == resource.ty);
            let is_relevant = is_collected || resource.is_exported;
            if !is_relevant || resource.condition.is_some() || forms::is_opaque(&resource.title) {
                continue;
            }
            if is_collected {
                summary.own.push((name_of(resource), resource.span));
            }
            if resource.is_exported {
                summary.exports.push(resource.clone());
            }
        }
        summary
    }

    /// Whether the host has a new collector or a new resource of its own, which could clash with unchanged exports.
    pub(crate) fn risks_more_than(&self, old: &Self) -> bool {
        let old_names: hashbrown::HashSet<_> = old.own.iter().map(|(name, _)| name).collect();
        self.own.iter().any(|(name, _)| !old_names.contains(name))
            || self.imports.iter().any(|(new, _)| old.imports.iter().all(|(old, _)| old != new))
    }

    /// Lists the exports of other hosts that `host` is certain to collect, each with its exporter and the collector's span.
    fn takes<'t>(
        &self,
        host: HostId,
        exporters: &Exporters<'t>,
    ) -> impl Iterator<Item = (HostId, &'t Resource, Span)> {
        exporters.iter().filter(move |(other, _)| *other != host).filter_map(|&(other, export)| {
            let mut certain = self.imports.iter().filter(|(import, _)| import.is_certain);
            let (_, collector) = certain.find(|(import, _)| import.takes(export) == Some(true))?;
            Some((other, export, *collector))
        })
    }
}

/// Returns the first error of each host that fails. The hosts must be real ones, because samples overlap.
pub(crate) fn duplicates(
    hosts: &[(HostId, &ExportsAndCollectors)],
    names: &[&str],
) -> Vec<(HostId, Diagnostic)> {
    let mut by_name: HashMap<Name, Exporters<'_>> = HashMap::new();
    // The names with several exporters, in an order that does not depend on hashes.
    let mut shared = Vec::new();
    for (host, summary) in hosts {
        for export in &summary.exports {
            let exporters = by_name.entry(name_of(export)).or_default();
            exporters.push((*host, export));
            if exporters.len() == 2 {
                shared.push(name_of(export));
            }
        }
    }

    let name = |host: HostId| names[host as usize];
    let mut errors = Vec::new();
    for &(host, summary) in hosts.iter().filter(|(_, summary)| !summary.imports.is_empty()) {
        let of_own = summary.own.iter().find_map(|(own, declaration)| {
            let (other, export, collector) = summary.takes(host, by_name.get(own)?).next()?;
            let note = format!("`{}` exports it, and `{}` declares it", name(other), name(host));
            Some(error(export, collector).label(*declaration, "declared here").note(note))
        });
        let of_two_others = || {
            let is_collected =
                |(ty, _): &&Name| summary.imports.iter().any(|import| import.0.ty == *ty);
            shared.iter().filter(is_collected).find_map(|shared| {
                let mut taken = summary.takes(host, &by_name[shared]);
                let ((first, ..), (second, export, collector)) = (taken.next()?, taken.next()?);
                let note = format!("`{}` and `{}` both export it", name(first), name(second));
                Some(error(export, collector).note(note))
            })
        };
        errors.extend(of_own.or_else(of_two_others).map(|error| (host, error)));
    }
    errors
}

fn name_of(resource: &Resource) -> Name {
    (resource.ty, resource.title.unmark().0)
}

fn error(export: &Resource, collector: Span) -> Diagnostic {
    let message = format!("the host would get `{}` twice", export.reference());
    let mut error = Diagnostic::error("puppet-error", message)
        .at(export.span, "exported here")
        .label(collector, "collected here")
        .hint("put the name of the exporting host into the title");
    error.hide_source = forms::has_secret(&export.title)
        || export.parameters.iter().any(|entry| forms::has_secret(&entry.value));
    error
}

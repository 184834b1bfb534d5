//! Warns about resources at compile time, once for all instances and hosts.

use std::cell::LazyCell;
use std::collections::{BTreeMap, HashMap};
use std::sync::{Mutex, PoisonError};

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, Span};
use strata_manifest::{Catalog, Configuration, InstanceKey, Resource};
use strata_value::Key;

use super::{Loader, in_pieces};
use crate::schema::TYPES;
use crate::source::relations::Relations;
use crate::source::resource::unknown_type;

/// Warnings about the properties and values that a run would refuse, and about unknown types,
/// and about resources that manage the same thing or contradict each other.
#[derive(Default)]
pub struct Warnings(Mutex<Tally>);

#[derive(Default)]
struct Tally {
    hosts: usize,
    /// By location and brief message.
    found: BTreeMap<(Option<u32>, String), Shared>,
}

#[derive(Default)]
struct Shared {
    /// The first host by name and its warning, so that the output is stable.
    first: Option<(String, Diagnostic)>,
    hosts: usize,
    /// The number of the host that was counted last.
    last: usize,
}

impl Warnings {
    /// Checks the catalog that `configuration` gave for `host`.
    pub fn check(&self, host: &str, catalog: &Catalog, configuration: &Configuration) {
        let locate = |resource: &Resource| configuration.locate(resource).unwrap_or(Span::NONE);
        let loader = Loader::new(catalog);
        let errors =
            |at, is_brief| loader.read(at, locate(&catalog.resources[at]), is_brief)?.err();
        let (mut valid, mut invalid, mut others) = (Vec::new(), Vec::new(), Vec::new());
        for (at, declared) in catalog.resources.iter().enumerate() {
            // Suggestions cost more than compiling the host, so only warnings that are kept get them.
            match loader.read(at, locate(declared), true) {
                Some(Ok(mut resource)) => {
                    // Their indices would be wrong without the invalid ones, and order does not matter here.
                    resource.requires.clear();
                    resource.subscribes.clear();
                    valid.push(resource);
                }
                Some(Err(brief)) => invalid.push((at, brief)),
                None => others.push(declared),
            }
        }
        let (list, _) = in_pieces(valid);
        let mut overlaps: Vec<_> = overlaps(catalog, locate).collect();
        overlaps
            .extend(Relations::of(&list).contradictions().iter().map(|it| it.diagnostic(&list)));

        let mut tally = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        tally.hosts += 1;
        for (at, brief) in invalid {
            let full = LazyCell::new(|| errors(at, false).unwrap_or_default());
            for (nth, brief) in brief.into_iter().enumerate() {
                tally.count(host, brief, || full.iter().nth(nth).cloned());
            }
        }
        for declared in others {
            let ty = declared.ty.as_str().unwrap_or_default();
            let brief = Diagnostic::error("resource-type", ty).at(locate(declared), "");
            let full = || unknown_type(ty, &TYPES.map(|(name, _)| name)).at(locate(declared), "");
            tally.count(host, brief, || Some(full().path(&*declared.id)));
        }
        for overlap in overlaps {
            tally.count(host, overlap.clone(), || Some(overlap));
        }
    }

    /// Returns the warnings about one catalog, as errors.
    pub fn as_errors(catalog: &Catalog, configuration: &Configuration) -> Diagnostics {
        let own = Self::default();
        own.check("", catalog, configuration);
        let mut errors = Diagnostics::new();
        errors.extend(
            own.list().into_iter().map(|it| Diagnostic { severity: Severity::Error, ..it }),
        );
        errors
    }

    /// Lists the warnings in source order. One that only some hosts have names the first of them.
    ///
    /// They quote no source line: it may hold a secret, and warnings end up in every build log.
    pub fn list(&self) -> Diagnostics {
        let tally = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut list = Diagnostics::new();
        list.extend(tally.found.values().filter_map(|shared| {
            let (host, mut warning) = shared.first.clone()?;
            warning.severity = Severity::Warning;
            let suffix = match shared.hosts - 1 {
                _ if shared.hosts == tally.hosts => String::new(),
                0 => format!(", for the host `{host}`"),
                more => format!(", for the host `{host}` and {more} more"),
            };
            warning.message += &suffix;
            Some(warning.hide_source())
        }));
        list
    }
}

impl Tally {
    fn count(&mut self, host: &str, brief: Diagnostic, full: impl FnOnce() -> Option<Diagnostic>) {
        let key = (brief.primary.map(|label| label.span.start), brief.message);
        let shared = self.found.entry(key).or_default();
        shared.hosts += usize::from(shared.last != self.hosts);
        shared.last = self.hosts;
        if shared.first.as_ref().is_none_or(|(first, _)| host < first.as_str()) {
            shared.first = full().map(|warning| (host.to_owned(), warning));
        }
    }
}

/// A run accepts these, but they are rarely intended.
fn overlaps(
    catalog: &Catalog,
    locate: impl Fn(&Resource) -> Span,
) -> impl Iterator<Item = Diagnostic> {
    let [name, path] = ["name", "path"].map(Key::new);
    let mut paths = HashMap::new();
    catalog.resources.iter().filter_map(move |resource| {
        let warning = |message| {
            Diagnostic::warning("resource-value", message)
                .at(locate(resource), "")
                .path(&*resource.id)
        };
        match resource.ty.as_str()? {
            "group" | "package" | "service" | "user" => {
                // A `count` of 0 or 1 is only a condition.
                resource.key.filter(|key| *key != InstanceKey::Index(0))?;
                resource.attributes.get(name).is_none().then(|| {
                    warning("all instances use the label as their name")
                        .hint("set `name`, for example to `each.key`")
                })
            }
            "archive" | "directory" | "file" | "symlink" => {
                let other = paths.insert(resource.attributes.get(path)?.as_str()?, resource)?;
                (other.ty != resource.ty || other.attributes != resource.attributes).then(|| {
                    warning("two resources manage this path differently")
                        .label(locate(other), "the other resource")
                        .hint("merge them, or each run may change the path back and forth")
                })
            }
            _ => None,
        }
    })
}

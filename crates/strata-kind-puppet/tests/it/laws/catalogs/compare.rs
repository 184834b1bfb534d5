//! Compares a catalog with the one that Puppet has compiled. Strata may leave things open, but never be wrong.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use strata_value::{Key, Map, Value};

/// What may be opaque, or only possible.
#[derive(Clone, Copy, PartialEq, Eq)]
#[allow(dead_code, reason = "`xtask` and the law each use only some")]
pub(super) enum Tolerance {
    /// What the vector lists in `opaque` and `maybe`.
    Listed,
    Any,
    /// Like `Any`, and what first happens under an opaque condition may come in another order.
    AnyOrder,
}

/// How much Strata knows of what Puppet has compiled.
#[derive(Clone, Copy, Debug, Default)]
#[allow(unreachable_pub, reason = "`xtask` exports it")]
pub struct Counts {
    /// The hosts that Puppet compiles.
    pub hosts: usize,
    /// Their resources.
    pub resources: usize,
    /// Those that Strata has for certain.
    pub certain: usize,
    /// Those that it calls possible.
    pub maybe: usize,
    /// The attributes of both.
    pub attributes: usize,
    /// Those with an opaque part.
    pub opaque: usize,
    /// The attributes named `content`.
    pub contents: usize,
    /// Those with an opaque part.
    pub opaque_contents: usize,
    /// The hosts that fail in Puppet where Strata has named a possible error, or cannot see.
    pub unseen_errors: usize,
}

pub(super) struct Comparison<'c> {
    found: &'c Value,
    recorded: &'c Value,
    tolerance: Tolerance,
    counts: &'c mut Counts,
    /// Whether Ruby or a missing module may declare resources that the catalog cannot name.
    has_gaps: bool,
    differences: Vec<String>,
}

impl<'c> Comparison<'c> {
    pub(super) fn new(
        found: &'c Value,
        recorded: &'c Value,
        tolerance: Tolerance,
        counts: &'c mut Counts,
    ) -> Self {
        let has_gaps = items(found, "gaps").iter().any(|it| member(it, "exported").is_null())
            || items(found, "resources").iter().any(|it| member(it, "title").as_str().is_none());
        Self { found, recorded, tolerance, counts, has_gaps, differences: Vec::new() }
    }

    pub(super) fn run(mut self) -> Result<(), String> {
        const MAX_SHOWN: usize = 6;
        let errors = [self.found, self.recorded].map(|it| member(it, "error"));
        if errors.iter().any(|error| !error.is_null()) {
            return self.errors(errors);
        }
        self.counts.hosts += 1;
        self.values(
            "node_block",
            member(self.found, "node_block"),
            member(self.recorded, "node_block"),
        );
        self.named_values("$", member(self.found, "variables"), member(self.recorded, "variables"));
        self.resources();
        self.classes();
        self.lookups();
        if self.is_all_certain() && self.tolerance != Tolerance::AnyOrder {
            self.notices();
        }
        self.differences.truncate(MAX_SHOWN);
        if self.differences.is_empty() { Ok(()) } else { Err(self.differences.join("\n")) }
    }

    fn errors(&mut self, [found, recorded]: [&Value; 2]) -> Result<(), String> {
        if found.is_null() {
            let has_doubt = ["possible_errors", "opaque", "gaps"]
                .iter()
                .any(|it| !items(self.found, it).is_empty());
            if has_doubt && self.tolerance != Tolerance::Listed {
                self.counts.unseen_errors += 1;
                return Ok(());
            }
            return Err(format!("Puppet fails, but Strata does not: {}", shown(recorded)));
        }
        if recorded.is_null() {
            return Err(format!("only Strata fails: {}", shown(found)));
        }
        let Some(file) = member(recorded, "file").as_str() else { return Ok(()) };
        // The recorder names all modules outside the site `modules/…`.
        let place =
            format!("{}:{}", file.trim_start_matches("modules/"), shown(member(recorded, "line")));
        if items(found, "places")
            .iter()
            .any(|it| it.as_str().is_some_and(|it| it.ends_with(&place)))
        {
            return Ok(());
        }
        Err(format!("{}, recorded {}", shown(found), shown(recorded)))
    }

    /// Only then is the order of evaluation that of Puppet.
    fn is_all_certain(&self) -> bool {
        !self.has_gaps
            && ["maybe", "possible_errors"].iter().all(|it| items(self.found, it).is_empty())
    }

    fn resources(&mut self) {
        let found = items(self.found, "resources");
        let recorded = items(self.recorded, "resources");
        let by_reference: BTreeMap<_, _> = found.iter().map(|it| (reference(it), it)).collect();
        let is_tolerant = self.tolerance != Tolerance::Listed;
        self.counts.resources += recorded.len();
        for wanted in recorded {
            let name = reference(wanted);
            match by_reference.get(&name) {
                Some(own) => self.resource(&name, own, wanted),
                None if is_tolerant && self.has_gaps => {}
                None => self.differences.push(format!("{name} is missing")),
            }
        }
        let recorded_names: Vec<_> = recorded.iter().map(reference).collect();
        let is_recorded: BTreeSet<_> = recorded_names.iter().collect();
        for own in found.iter().filter(|it| member(it, "title").as_str().is_some() || !is_tolerant)
        {
            let name = reference(own);
            if member(own, "maybe").is_null() && !is_recorded.contains(&name) {
                self.differences.push(format!("Puppet has no {name}"));
            } else if !member(own, "maybe").is_null() && !self.may_leave_open("maybe", &name) {
                self.differences
                    .push(format!("{name} is only possible: {}", shown(member(own, "maybe"))));
            }
        }
        self.order("resources", found.iter().map(reference), &recorded_names);
    }

    fn resource(&mut self, name: &str, found: &Value, recorded: &Value) {
        if member(found, "maybe").is_null() {
            self.counts.certain += 1;
        } else {
            self.counts.maybe += 1;
        }
        let [mut own, mut of_puppet] = [found, recorded].map(|it| member(it, "parameters").clone());
        if !member(found, "other_parameters").is_null() {
            of_puppet = only(&of_puppet, |name| !member(&own, name).is_null());
            own = only(&own, |name| !member(&of_puppet, name).is_null());
        }
        if self.has_gaps {
            // An arrow in code that Strata does not see adds to these.
            [own, of_puppet] =
                [&own, &of_puppet].map(|it| only(it, |name| !matches!(name, "before" | "notify")));
        }
        self.named_values(&format!("{name}."), &own, &of_puppet);
        let flags = if self.is_all_certain() && !is_opaque(member(found, "contained_in")) {
            &["exported", "collected", "contained_in"][..]
        } else {
            &["exported"]
        };
        for flag in flags {
            self.values(&format!("{name} {flag}"), member(found, flag), member(recorded, flag));
        }
    }

    fn classes(&mut self) {
        let [found, recorded] =
            [self.found, self.recorded].map(|it| items(it, "classes").iter().map(shown));
        // The classes are resources too, so only their order is left.
        self.order("classes", found, &recorded.collect::<Vec<_>>());
    }

    fn lookups(&mut self) {
        let text = |lookup: &Value| {
            ["key", "merge", "found", "nested"].map(|it| shown(member(lookup, it))).join(" ")
        };
        let found = items(self.found, "lookups");
        let recorded: Vec<_> = items(self.recorded, "lookups").iter().map(text).collect();
        let mut all: BTreeSet<_> = found.iter().map(text).collect();
        // An opaque result may be that of a key which no level has.
        let uncertain = found.iter().filter(|it| !member(it, "maybe").is_null());
        all.extend(uncertain.map(|it| text(it).replace(" true null", " false null")));
        for own in found.iter().filter(|it| member(it, "maybe").is_null()).map(text) {
            if !recorded.contains(&own) {
                self.differences.push(format!("Puppet does not look up {own}"));
            }
        }
        if !self.has_gaps {
            // Its tokens may look up further keys.
            let is_open = |text: &str| {
                text.ends_with(" true") && found.iter().any(|it| !member(it, "maybe").is_null())
            };
            let missing = recorded.iter().filter(|it| !all.contains(*it) && !is_open(it));
            self.differences.extend(missing.map(|it| format!("the lookup {it} is missing")));
        }
        if found.iter().all(|it| member(it, "maybe").is_null()) {
            self.order("lookups", found.iter().map(text), &recorded);
        }
    }

    fn notices(&mut self) {
        let [found, recorded] = [self.found, self.recorded].map(|it| member(it, "notices"));
        let is_subset = items(self.found, "notices").len() < items(self.recorded, "notices").len();
        // A notice under an opaque condition is not listed.
        if !(is_subset && self.tolerance != Tolerance::Listed) {
            self.values("notices", found, recorded);
        }
    }

    fn order(&mut self, what: &str, found: impl Iterator<Item = String>, recorded: &[String]) {
        let found: Vec<_> = found.collect();
        let counts = self.tolerance != Tolerance::AnyOrder && self.is_all_certain();
        if counts && self.differences.is_empty() && found != recorded {
            let at = found.iter().zip(recorded).take_while(|(a, b)| a == b).count();
            let message =
                format!("{what}[{at}]: {:?}, recorded {:?}", found.get(at), recorded.get(at));
            self.differences.push(message);
        }
    }

    /// Compares variables or attributes, whose order does not count.
    fn named_values(&mut self, prefix: &str, found: &Value, recorded: &Value) {
        let entries = [found, recorded].into_iter().filter_map(Value::as_map).flatten();
        let names: BTreeSet<_> = entries.map(|entry| entry.key.to_string()).collect();
        for name in names {
            let own = member(found, &name);
            // The recorder keeps the name if the title was a number.
            if name == "name"
                && member(recorded, "name")
                    .as_str()
                    .is_some_and(|it| prefix.ends_with(&format!("[{it}].")))
            {
                continue;
            }
            if prefix != "$" {
                self.counts.attributes += 1;
                self.counts.opaque += usize::from(is_opaque(own));
                if name == "content" {
                    self.counts.contents += 1;
                    self.counts.opaque_contents += usize::from(is_opaque(own));
                }
            }
            self.values(&format!("{prefix}{name}"), own, member(recorded, &name));
        }
    }

    fn values(&mut self, name: &str, found: &Value, recorded: &Value) {
        if !agrees(found, recorded) || is_opaque(found) && !self.may_leave_open("opaque", name) {
            let [own, of_puppet] = [found, recorded].map(strata_site::records::json);
            // Long values start shortly before their first difference.
            let same = own.chars().zip(of_puppet.chars()).take_while(|(a, b)| a == b).count();
            let part = |text: &str| {
                text.chars().skip(same.saturating_sub(60)).take(200).collect::<String>()
            };
            self.differences.push(format!("{name}: {}, recorded {}", part(&own), part(&of_puppet)));
        }
    }

    fn may_leave_open(&self, list: &str, name: &str) -> bool {
        self.tolerance != Tolerance::Listed
            || items(self.recorded, list).iter().any(|it| it.as_str() == Some(name))
    }
}

/// Whether all that is known of a value is as recorded. The order of keys counts.
fn agrees(found: &Value, recorded: &Value) -> bool {
    if !member(found, "$opaque").is_null() {
        let text = recorded.as_str().or_else(|| member(recorded, "$ref").as_str());
        return match (member(found, "text").as_str(), text) {
            (Some(pattern), Some(text)) => has_known_parts(text, pattern),
            // A reference with an opaque title may stand for any number of them.
            (pattern, _) => pattern.is_none() || recorded.as_seq().is_some(),
        };
    }
    match (found.as_seq(), recorded.as_seq(), found.as_map(), recorded.as_map()) {
        (Some(own), Some(other), ..)
            if own.len() == other.len() && own.iter().zip(other).all(|(a, b)| agrees(a, b)) =>
        {
            true
        }
        // A list of references is flat, so an opaque element stands for any number.
        (Some(own), ..)
            if is_opaque(found)
                && own.iter().all(|it| is_opaque(it) || !member(it, "$ref").is_null()) =>
        {
            let others = recorded.as_seq().map_or(&[][..], |it| &it[..]);
            own.iter().all(|it| is_opaque(it) || others.contains(it))
        }
        (.., Some(own), Some(other)) => {
            own.len() == other.len()
                && own.iter().zip(other).all(|(a, b)| a.key == b.key && agrees(&a.value, &b.value))
        }
        _ => found.kind_name() == recorded.kind_name() && found == recorded,
    }
}

/// Matches a text against `known«reason»known`.
fn has_known_parts(text: &str, pattern: &str) -> bool {
    let pieces: Vec<_> = pattern.split('«').collect();
    let mut parts = pieces.into_iter().enumerate().map(|(at, part)| match part.split_once('»') {
        Some((_, known)) if at > 0 => known,
        _ => part,
    });
    let mut rest = parts.next().and_then(|first| text.strip_prefix(first));
    rest = rest.and_then(|rest| rest.strip_suffix(parts.next_back().unwrap_or_default()));
    parts.try_fold(rest, |rest, part| Some(Some(rest?.split_once(part)?.1))).flatten().is_some()
}

fn only(map: &Value, is_kept: impl Fn(&str) -> bool) -> Value {
    let kept = map
        .as_map()
        .into_iter()
        .flatten()
        .filter(|it| is_kept(it.key.as_str().unwrap_or_default()));
    Value::map(Map::new(kept.cloned().collect()))
}

fn is_opaque(value: &Value) -> bool {
    !member(value, "$opaque").is_null()
        || value.as_seq().is_some_and(|list| list.iter().any(is_opaque))
        || value.as_map().is_some_and(|map| map.iter().any(|entry| is_opaque(&entry.value)))
}

pub(super) fn items<'v>(record: &'v Value, name: &str) -> &'v [Value] {
    member(record, name).as_seq().map_or(&[], |list| list)
}

fn reference(resource: &Value) -> String {
    let title = member(resource, "title");
    let title = title.as_str().map_or_else(|| shown(title), str::to_owned);
    format!("{}[{title}]", member(resource, "type").as_str().unwrap_or_default())
}

impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            hosts,
            resources,
            certain,
            maybe,
            attributes,
            opaque,
            contents,
            opaque_contents,
            unseen_errors,
        } = *self;
        write!(
            f,
            "{hosts} hosts compile, with {resources} resources: {certain} certain, {maybe} maybe, {} in gaps; \
             {opaque} of {attributes} attributes and {opaque_contents} of {contents} contents are opaque; \
             {unseen_errors} more hosts fail only in Puppet",
            resources - certain - maybe
        )
    }
}

/// Returns null for a member that is missing.
pub(super) fn member<'v>(record: &'v Value, name: &str) -> &'v Value {
    static NULL: Value = Value::NULL;
    record.as_map().and_then(|map| map.get(Key::new(name))).unwrap_or(&NULL)
}

pub(super) fn shown(value: &Value) -> String {
    strata_site::records::json(value).chars().take(400).collect()
}

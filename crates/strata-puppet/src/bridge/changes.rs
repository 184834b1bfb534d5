//! Shows Puppet code what Ruby has changed in place.
//!
//! ```puppet
//! $list  = ['b', 'a']
//! $outer = [$list]
//! notify { 'n': message => $list }
//! inline_template('<% @list.sort! %>')    # changes $list and $outer, but not the message
//! ```
//!
//! Strata's values never change. So a changed one gets a *successor*, which takes its place in every variable and in
//! every collection around it. That needs values to have one address exactly where Puppet has one object:
//!
//! | Puppet | Strata |
//! | --- | --- |
//! | builds new collections for a literal, a lookup, an attribute or a legacy function | [copies](Changes::separate) them |
//! | shares strings everywhere, also with the cache of Hiera | also replaces them in later lookups |
//! | freezes facts, keys and literals in single quotes, and copies them for a parameter | checks that after the change |

use std::mem;

use arcstr::ArcStr;
use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Span;
use strata_ruby::{Result, Ruby, Stop, Type, Value};
use strata_value::{Key, Kind, Marks, Origin, Seq};

use super::values::Address;
use super::{Data, Session};
use crate::eval::Evaluator;
use crate::eval::provenance::Cause;
use crate::eval::scopes::ScopeId;
use crate::eval::stop::Outcome;
use crate::opaque;
use crate::value::content;

/// After so many elements, an evaluation copies no more. A collection that Ruby changes is opaque from then on.
const MAX_COPIED_ELEMENTS: usize = 1 << 18;

#[derive(Default)]
pub(crate) struct Changes {
    successors: HashMap<Address, Data>,
    /// The values that have or had a successor. This keeps their addresses from being used again.
    overwritten: Vec<Data>,
    /// The unmarked collections among the successors.
    owned: HashSet<Address>,
    pub(super) has_strings: bool,
    pub copied_elements: usize,
    /// The elements that were searched, but not yet paid for.
    unpaid: usize,
}

impl Changes {
    /// It grows with each change.
    pub(crate) const fn count(&self) -> usize {
        self.overwritten.len()
    }

    pub(super) fn overwritten_since(&self, count: usize) -> &[Data] {
        &self.overwritten[count..]
    }

    /// Whether anything but these tables still has a value that was overwritten since `count`.
    ///
    /// Most templates change only a variable of their own scope. Counting owners spares them a search of the catalog.
    fn may_be_in_use(&self, count: usize) -> bool {
        self.overwritten_since(count).iter().any(|old| {
            let is_successor = Address::of(old).is_some_and(|it| self.owned.contains(&it));
            old.owners() != Some(1 + usize::from(is_successor))
        })
    }

    /// Whether values may have one address although Puppet has copied them.
    pub(super) const fn shares_copies(&self) -> bool {
        self.copied_elements > MAX_COPIED_ELEMENTS
    }

    /// Makes a value share no collection with any other.
    #[inline]
    pub(crate) fn separate(&mut self, data: &mut Data) {
        if is_collection(data) {
            self.copied_elements += 1 + data.content_len() as usize;
            if !self.shares_copies() {
                *data = copy(data);
            }
        }
    }
}

#[inline]
fn is_collection(data: &Data) -> bool {
    matches!(content(data), Kind::List(_) | Kind::Map(_))
}

/// Whether code may go on after it has tried to change a frozen value.
pub(crate) fn may_notice_frozen(code: &str) -> bool {
    code.contains("rescue") || code.contains("frozen?")
}

pub(super) fn copy(data: &Data) -> Data {
    with_elements(data, &mut |_, element| copy(element))
}

fn with_elements(data: &Data, make: &mut dyn FnMut(usize, &Data) -> Data) -> Data {
    let new = match content(data) {
        Kind::List(list) => {
            Data::list(Seq::of_exact(list.iter().enumerate().map(|(at, it)| make(at, it))))
        }
        Kind::Map(map) => Data::map(map.map_values(|at, entry| make(at, &entry.value))),
        _ => return data.clone(),
    };
    new.marked(data.marks()).at(data.origin())
}

fn elements(data: &Data) -> impl Iterator<Item = &Data> {
    let (list, entries) = match content(data) {
        Kind::List(list) => (&list[..], &[][..]),
        Kind::Map(map) => (&[][..], map.entries()),
        _ => (&[][..], &[][..]),
    };
    list.iter().chain(entries.iter().map(|it| &it.value))
}

impl Session<'_, '_> {
    /// Like [`Self::value_of`], for code that may notice whether the value is frozen. That takes a search.
    pub(super) fn perhaps_frozen(&mut self, data: &Data) -> Result {
        let ruby = self.ruby;
        let value = self.value_of(data)?;
        if Address::of(data).is_none() {
            return Ok(value);
        }
        ruby.spend(self.evaluator.resources.all.len() / 16)?;
        if !self.evaluator.is_frozen(data) {
            return Ok(value);
        }
        // The twin of a string may later serve a parameter.
        Ok(ruby.freeze(if is_collection(data) {
            value
        } else {
            ruby.with(self).send(value, "dup", &[])?
        }))
    }

    /// Gives a successor to each value whose twin has changed.
    pub(super) fn publish_changes(&mut self) -> Result<()> {
        let ruby = self.ruby;
        let mut changed = Vec::new();
        for object in ruby.take_changed() {
            self.note_change_in_caches(object);
            let twins = &mut self.evaluator.bridge.twins;
            if let Some(old) = object.address().and_then(|it| twins.data.remove(&it)) {
                Address::of(&old).and_then(|it| twins.objects.remove(&it));
                changed.push((old, object.bare()));
            }
        }
        if changed.is_empty() {
            return Ok(());
        }
        let mut result = Ok(());
        let mut pairs = Vec::new();
        for (old, object) in changed {
            let new =
                ruby.apart(|| check_depth(ruby, object, 0).and_then(|()| self.export(object, 0)));
            let new = match new {
                Ok(new) => new,
                // The session ends as opaque, which adds all of its inputs to the identity.
                Err(Stop::Opaque(obstacle)) => {
                    let cause = self.cause_of(&obstacle);
                    result = Err(Stop::Opaque(obstacle));
                    opaque::derived("change", &[&cause, &old])
                }
                Err(stop) => return Err(stop),
            };
            if self.evaluator.is_frozen(&old) {
                return Err(ruby.error_in_own_words(
                    &strata_ruby::errors::FROZEN_ERROR,
                    "Ruby cannot change a fact or a literal string, because Puppet freezes them",
                ));
            }
            pairs.push((old, new));
        }
        let outcome = self.evaluator.overwrite(pairs, self.span);
        self.unless_stopped(outcome).and(result)
    }
}

/// Stops at a value that contains itself. A conversion would not notice, because it ends at each unchanged twin.
fn check_depth(ruby: &Ruby, value: Value, depth: u32) -> Result<()> {
    if depth >= Data::MAX_DEPTH {
        return Err(ruby.unsupported("a value that is nested so deeply"));
    }
    let check = |inner: Value| ruby.nested(|| check_depth(ruby, inner, depth + 1));
    match ruby.type_of(value) {
        Ok(Type::Array) => ruby.items(value)?.iter().copied().try_for_each(check),
        Ok(Type::Hash) => ruby.table(value)?.pairs().map(|it| it.1).try_for_each(check),
        _ => Ok(()),
    }
}

impl Evaluator<'_> {
    /// Brings a value up to date that was outside all variables while Ruby ran. `count` is that of the changes before.
    #[inline]
    pub(crate) fn refresh(&mut self, data: &mut Data, count: usize) {
        if self.bridge.changes.count() != count
            && let Some(new) = self.as_changed(data)
        {
            *data = new;
        }
    }

    /// Returns a value of the host's data with new collections, and with the strings that Ruby has changed.
    pub(crate) fn as_looked_up(&mut self, mut data: Data) -> Data {
        self.bridge.changes.separate(&mut data);
        if self.bridge.changes.has_strings { self.changed(&data).unwrap_or(data) } else { data }
    }

    /// Returns `None` if no part of the value has a successor.
    #[inline]
    pub(crate) fn as_changed(&mut self, data: &Data) -> Option<Data> {
        let changes = &self.bridge.changes;
        let may_have_changed =
            !changes.successors.is_empty() && (changes.has_strings || is_collection(data));
        if may_have_changed { self.changed(data) } else { None }
    }

    fn changed(&mut self, data: &Data) -> Option<Data> {
        let is_string = !is_collection(data);
        let address = self.address_of(data)?;

        let mut last = None;
        let mut next = Some(address);
        while let Some(successor) = next.and_then(|it| self.bridge.changes.successors.get(&it)) {
            self.bridge.changes.unpaid += 1;
            next = self.address_of(successor).filter(|it| Some(*it) != next);
            last = Some(successor);
        }
        if let Some(last) = last.cloned() {
            let last = if is_string { last } else { self.changed(&last).unwrap_or(last) };
            return Some(last.marked(data.marks().without(opaque::UNKNOWN)));
        }
        if data.depth() <= 1 && !self.bridge.changes.has_strings {
            return None;
        }
        let mut new_elements = HashMap::new();
        for (at, element) in elements(data).enumerate() {
            self.bridge.changes.unpaid += 1;
            new_elements.extend(self.as_changed(element).map(|it| (at, it)));
        }
        if new_elements.is_empty() {
            return None;
        }
        let new = with_elements(data, &mut |at, old| {
            new_elements.remove(&at).unwrap_or_else(|| old.clone())
        });

        // It is still one object for all of its aliases, and for Ruby unless the change was uncertain.
        self.add_successor(address, data.clone(), new.reveal(new.marks()));
        if let Some(twin) = self.bridge.twins.objects.remove(&address)
            && !opaque::is_in(&new)
        {
            self.bridge.twins.insert(&new.reveal(Marks::SENSITIVE), twin);
        }
        Some(new)
    }

    fn add_successor(&mut self, address: Address, old: Data, new: Data) {
        let changes = &mut self.bridge.changes;
        changes.unpaid += 16 * elements(&new).count();
        changes.has_strings |= !is_collection(&old);
        if new.owners().is_some() {
            changes.owned.extend(Address::of(&new));
        }
        if let Some(replaced) =
            changes.successors.insert(address, new).as_ref().and_then(Address::of)
        {
            changes.owned.remove(&replaced);
        }
        changes.overwritten.push(old);
    }

    /// Like [`Address::of`], but the same with and without an explanation.
    fn address_of(&self, data: &Data) -> Option<Address> {
        let address = Address::of(data)?;
        Some(Address { origin: self.written_at(address.origin), ..address })
    }

    fn written_at(&self, origin: Origin) -> Origin {
        if origin == Origin::NONE || !self.provenance.is_kept() {
            return origin;
        }
        let mut written = Origin::NONE;
        for cause in self.provenance.causes(origin) {
            match cause {
                Cause::Default(_, place) => written = place,
                Cause::Code(place) | Cause::Data(_, place) => return place,
                Cause::Host(_) => break,
            }
        }
        written
    }

    /// Makes the collections in some values opaque, because code that Strata has not run may change them.
    pub(crate) fn blur_values(&mut self, values: &[Data], cause: &Data, span: Span) -> Outcome<()> {
        let mut pending: Vec<_> =
            values.iter().map(|it| self.as_changed(it).unwrap_or_else(|| it.clone())).collect();
        pending.retain(|it| Address::of(it).is_some() && !self.is_frozen(it));
        let mut seen = HashSet::new();
        let mut pairs = Vec::new();
        while let Some(old) = pending.pop() {
            if seen.insert(Address::of(&old)) {
                pending.extend(elements(&old).filter(|it| is_collection(it)).cloned());
                let derive =
                    if is_collection(&old) { opaque::derived } else { opaque::derived_string };
                pairs.push((old.clone(), derive("change", &[cause, &old])));
            }
        }
        if pairs.is_empty() { Ok(()) } else { self.overwrite(pairs, span) }
    }

    /// Replaces the first of each pair with the second.
    fn overwrite(&mut self, pairs: Vec<(Data, Data)>, span: Span) -> Outcome<()> {
        let doubt = self.conditions.current_doubt();
        let ambiguity = || opaque::value("Ruby changes a value in place that may be this one", &[]);
        let count_before = self.bridge.changes.count();
        let mut literals = Vec::new();
        for (old, mut new) in pairs {
            let Some(address) = self.address_of(&old) else { continue };
            if !is_collection(&old) && old == new {
                continue;
            }
            if is_collection(&old) && self.bridge.changes.shares_copies() {
                new = opaque::derived("change", &[&ambiguity(), &old, &new]);
            } else if let Some(doubt) = &doubt {
                new = opaque::derived("change", &[doubt, &old, &new]);
            }
            if !is_collection(&old) && (self.is_interned_or_literal(&old) || self.is_in_fact(&old))
            {
                literals
                    .push((address, opaque::derived_string("change", &[&ambiguity(), &old, &new])));
            }
            self.add_successor(address, old, new);
        }

        // Each parameter has its own copy of a frozen string. Strata cannot tell which of the others are this one.
        let own = self.scopes.current;
        self.refresh_scope(own);
        self.refresh_resource(self.scopes.all[own].resource);
        if self.bridge.changes.may_be_in_use(count_before) {
            let overwritten = self.bridge.changes.overwritten_since(count_before);
            if self.replay.has_played() && overwritten.iter().any(|it| self.may_have_double(it)) {
                self.replay.start_over();
            }
            self.bridge.changes.successors.extend(literals.iter().cloned());
            self.refresh_all();
            for (address, _) in literals {
                self.bridge.changes.successors.remove(&address);
            }
            // A node classifier's variables are not frozen.
            let mut of_host = mem::take(&mut self.known.facts);
            of_host.values_mut().flatten().for_each(|it| self.refresh(it, 0));
            self.known.facts = of_host;
        }
        let unpaid = mem::take(&mut self.bridge.changes.unpaid);
        self.spend(unpaid / 2 + self.resources.all.len(), span)
    }

    fn refresh_all(&mut self) {
        for scope in 0..self.scopes.all.len() {
            self.refresh_scope(scope);
        }
        for resource in 0..self.resources.all.len() {
            self.refresh_resource(resource);
        }
    }

    pub(crate) fn refresh_scope(&mut self, id: ScopeId) {
        let scope = &mut self.scopes.all[id];
        let mut lists = [mem::take(&mut scope.variables), mem::take(&mut scope.local.variables)];
        for binding in lists.iter_mut().flatten() {
            self.bridge.changes.unpaid += 1;
            self.refresh(&mut binding.value, 0);
        }
        let scope = &mut self.scopes.all[id];
        [scope.variables, scope.local.variables] = lists;
    }

    fn refresh_resource(&mut self, id: usize) {
        if !self.bridge.changes.has_strings
            && !self.resources[id].attributes.iter().any(|it| is_collection(&it.value))
        {
            return;
        }
        let mut attributes = mem::take(&mut self.resources[id].attributes);
        for at in 0..attributes.len() {
            self.bridge.changes.unpaid += 1;
            // Only a write makes a copy of shared attributes.
            if let Some(new) = self.as_changed(&attributes[at].value) {
                attributes[at].value = new;
            }
        }
        self.resources[id].attributes = attributes;
    }

    /// Copies the frozen strings in a value, as Puppet does for a legacy function.
    pub(crate) fn thawed(&self, data: &Data) -> Data {
        /// From this size on, it pays to go through the facts once, and not for each string.
        const LARGE: usize = 4;
        if !is_collection(data) || (data.content_len() as usize) < LARGE {
            return self.thawed_with(data, &|_| true);
        }
        let pointer = |data: &Data| Address::of(data).map(|it| it.pointer);
        let mut of_facts = HashSet::new();
        let mut pending: Vec<_> = self.known.facts.values().flatten().collect();
        while let Some(part) = pending.pop() {
            of_facts.insert(pointer(part));
            pending.extend(elements(part));
        }
        self.thawed_with(data, &|string| of_facts.contains(&pointer(string)))
    }

    fn thawed_with(&self, data: &Data, may_be_fact: &dyn Fn(&Data) -> bool) -> Data {
        match content(data) {
            Kind::String(text)
                if self.is_interned_or_literal(data)
                    || may_be_fact(data) && self.is_in_fact(data) =>
            {
                Data::string(text.as_str()).marked(data.marks())
            }
            _ => with_elements(data, &mut |_, element| self.thawed_with(element, may_be_fact)),
        }
    }

    fn is_frozen(&self, data: &Data) -> bool {
        let bodies = self.resources.all.iter().filter(|it| it.has_begun);
        let mut parameters = bodies.flat_map(|body| body.attributes.iter()).map(|it| &it.value);
        let is_literal = self.is_frozen_literal(data);
        if !is_literal && !self.is_in_fact(data)
            || parameters.clone().any(|it| self.contains(it, data))
        {
            return false;
        }
        // After a replay, a parameter has another host's copy of the fact.
        if !is_literal
            && self.replay.has_played()
            && parameters.any(|it| it.leaves().any(|(_, leaf)| leaf == data))
        {
            self.replay.start_over();
        }
        true
    }

    fn is_interned_or_literal(&self, data: &Data) -> bool {
        matches!(content(data), Kind::String(text) if ArcStr::is_static(text))
            || self.is_frozen_literal(data)
    }

    /// Whether a string is a bare word, or is in single quotes.
    fn is_frozen_literal(&self, data: &Data) -> bool {
        let Kind::String(text) = content(data) else { return false };
        let place = super::span_at(self.written_at(data.origin()));
        let Some((file, range)) = self.environment.sources.resolve(place) else { return false };
        let code = file.text().get(range.start..).unwrap_or_default();
        let is_written_there = match code.strip_prefix('\'') {
            Some(quoted) => quoted
                .strip_prefix(text.as_str())
                .is_some_and(|it| it.starts_with('\'') && !it.starts_with("'.")),
            None => ArcStr::is_static(text) && !text.is_empty() && code.starts_with(text.as_str()),
        };
        is_written_there && file.name().rsplit('.').next() == Some("pp")
    }

    fn is_in_fact(&self, data: &Data) -> bool {
        self.known.facts.iter().any(|(id, value)| {
            if !value.as_ref().is_some_and(|it| self.contains(it, data)) {
                return false;
            }
            let name =
                Key::new(id.as_str().and_then(|it| it.split('.').next()).unwrap_or_default());
            let facts = || self.host.variable(Key::new("facts"), &[name]);
            crate::eval::variables::RESERVED.contains(&name)
                || facts().is_some_and(|it| it.as_map().is_some_and(|it| it.get(name).is_some()))
        })
    }

    pub(crate) fn contains(&self, outer: &Data, inner: &Data) -> bool {
        if outer.depth() > inner.depth() {
            return elements(outer)
                .any(|it| it.depth() >= inner.depth() && self.contains(it, inner));
        }
        let pointer = |data| Address::of(data).map(|it| it.pointer);
        pointer(outer) == pointer(inner) && self.address_of(outer) == self.address_of(inner)
    }
}

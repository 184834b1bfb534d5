//! Converts values between Puppet and Ruby.
//!
//! Real Puppet converts nothing, so two variables with one array are one object in a template. Here, each string or
//! collection gets one *twin* in Ruby, which is found by its address. A large hash is thus converted once for all
//! templates. The marks and the origin belong to each use of a value, so they go on the handle and not on the twin.

use hashbrown::HashMap;
use strata_puppet_types::UNKNOWN;
use strata_ruby::{Result, Type, Value, View};
use strata_value::{BigNumber, Kind, Marks, Origin};

use super::foreign::Foreign;
use super::{Data, Session, server_paths};
use crate::texts::Piece;
use crate::value::{self, View as DataView, content, key_value, view};
use crate::{SECRET, opaque};

/// The identity of a string or a collection, for as long as it is alive.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Address {
    pub pointer: usize,
    /// Distinguishes the interned strings with one text.
    pub origin: Origin,
}

impl Address {
    pub(super) fn of(data: &Data) -> Option<Self> {
        let (pointer, origin) = match content(data) {
            Kind::String(text) if arcstr::ArcStr::is_static(text) => {
                (text.as_ptr().addr(), data.origin())
            }
            Kind::String(text) => (text.as_ptr().addr(), Origin::NONE),
            Kind::List(list) => (list.as_ptr().addr(), Origin::NONE),
            Kind::Map(map) => (map.entries().as_ptr().addr(), Origin::NONE),
            _ => return None,
        };
        Some(Self { pointer, origin })
    }
}

#[derive(Default)]
pub(super) struct Twins {
    pub objects: HashMap<Address, Value>,
    /// By the address of an object in Ruby. This keeps the data alive.
    pub data: HashMap<u32, Data>,
}

impl Twins {
    pub(super) fn insert(&mut self, data: &Data, object: Value) {
        if let (Some(address), Some(slot)) = (Address::of(data), object.address()) {
            self.objects.insert(address, object.bare());
            self.data.insert(slot, data.clone());
        }
    }
}

impl Session<'_, '_> {
    pub(super) fn value_of(&mut self, data: &Data) -> Result {
        self.import(data, false)
    }

    pub(super) fn values_of(&mut self, all: &[Data]) -> Result<Vec<Value>> {
        all.iter().map(|it| self.value_of(it)).collect()
    }

    pub(super) fn import(&mut self, data: &Data, freezes: bool) -> Result {
        let ruby = self.ruby;
        let mut is_secret = data.marks().contains(SECRET);
        let value = match (view(data), content(data)) {
            (DataView::Undef, _) => Value::NIL,
            (DataView::Default, _) => Value::symbol("default"),
            (DataView::Bool(bool), _) => bool.into(),
            (DataView::Int(number), _) => number.into(),
            (DataView::Float(number), _) => number.into(),
            (DataView::String(_) | DataView::Opaque, Kind::String(_)) => {
                // Several pieces have their own marks and origins.
                if let Some(pieces @ [_, _, ..]) = self.evaluator.texts.pieces(data)
                    && !pieces.iter().all(|it| it.is_secret)
                {
                    return self.twin_of(data, freezes);
                }
                self.twin_of(data, freezes)?
            }
            (DataView::Array(_) | DataView::Hash(_), _) => self.twin_of(data, freezes)?,
            (DataView::Regexp(source), _) => ruby.regexp(source)?,
            (DataView::Other("symbol", name), _) => Value::symbol(name),
            (DataView::Other(..), Kind::Big(BigNumber::Integer(number))) => {
                ruby.big(number.clone())?
            }
            (DataView::Opaque, _) => ruby.opaque(data.clone()),
            _ => {
                is_secret &= !data.marks().contains(Marks::SENSITIVE);
                self.foreign(data)?
            }
        };
        Ok(ruby.at(if is_secret { value.secret() } else { value }, data.origin()))
    }

    fn twin_of(&mut self, data: &Data, freezes: bool) -> Result {
        let ruby = self.ruby;
        if let Some(twin) =
            Address::of(data).and_then(|it| self.evaluator.bridge.twins.objects.get(&it))
        {
            // A host that replays this may not have given the value to Ruby before.
            if self.evaluator.replay.is_recording() {
                self.evaluator.log.ruby_inputs.push(data.clone());
            }
            return Ok(*twin);
        }
        let twin = match content(data) {
            Kind::List(list) => {
                let items = list.iter().map(|it| self.element(it, data, freezes));
                ruby.array(items.collect::<Result<Vec<_>>>()?)
            }
            Kind::Map(map) => {
                let mut pairs = Vec::with_capacity(map.len());
                for entry in map {
                    let key = self.evaluator.provenance.part_of(key_value(entry), data);
                    let key = match key.kind() {
                        Kind::String(text) => {
                            ruby.at(ruby.freeze(ruby.string(text.clone())), key.origin())
                        }
                        _ => self.value_of(&key)?,
                    };
                    pairs.push((key, self.element(&entry.value, data, freezes)?));
                }
                ruby.apart(|| ruby.hash(pairs))?
            }
            Kind::String(text) => {
                self.evaluator.log.ruby_inputs.push(data.clone());
                ruby.apart(|| self.import_string(data, text))?
            }
            _ => Value::NIL,
        };
        ruby.watch(twin);
        self.evaluator.bridge.twins.insert(data, twin);
        Ok(if freezes { ruby.freeze(twin) } else { twin })
    }

    fn element(&mut self, element: &Data, collection: &Data, freezes: bool) -> Result {
        let element = self.evaluator.provenance.part_of(element.clone(), collection);
        self.ruby.nested(|| self.import(&element, freezes))
    }

    fn import_string(&self, data: &Data, text: &arcstr::ArcStr) -> Result {
        let ruby = self.ruby;
        let whole = [Piece { range: 0..text.len(), is_secret: false, origins: Vec::new() }];
        let pieces = match self.evaluator.texts.pieces(data) {
            Some(pieces) => pieces,
            None if opaque::is(data) => &whole,
            None => return Ok(ruby.string(text.clone())),
        };
        let string = ruby.string("");
        for piece in pieces {
            for (part, is_marker) in opaque::split(&text[piece.range.clone()]) {
                let mut part = if is_marker && opaque::is(data) {
                    ruby.opaque(Data::string(part).marked(UNKNOWN))
                } else {
                    ruby.string(part)
                };
                for origin in &piece.origins {
                    part = ruby.at(part, *origin);
                }
                ruby.append(string, if piece.is_secret { part.secret() } else { part })?;
            }
        }
        Ok(string)
    }

    /// Returns a value as Puppet gets it. All that Ruby has changed so far goes with it.
    pub(super) fn data_of(&mut self, value: Value) -> Result<Data> {
        self.publish_changes()?;
        let data = self.ruby.apart(|| self.export(value, 0))?;
        Ok(self.evaluator.as_changed(&data).unwrap_or(data))
    }

    pub(super) fn all_data_of(&mut self, values: &[Value]) -> Result<Vec<Data>> {
        values.iter().map(|it| self.data_of(*it)).collect()
    }

    pub(super) fn export(&mut self, value: Value, depth: u32) -> Result<Data> {
        let ruby = self.ruby;
        let is_secret = ruby.is_secret(value);
        let twin =
            value.address().and_then(|it| self.evaluator.bridge.twins.data.get(&it)).cloned();
        let data = match twin.or_else(|| ruby.opaque_data(value)) {
            // The pieces of the twin would show parts of a string that is now secret as a whole.
            Some(twin) if is_secret && self.evaluator.texts.pieces(&twin).is_some() => {
                self.text_of(value)?
            }
            Some(twin) => twin,
            None => ruby.nested(|| self.new_data(value, depth))?,
        };
        let data = if is_secret { data.marked(SECRET) } else { data };
        if data.origin() != Origin::NONE {
            return Ok(data);
        }
        Ok(self.evaluator.provenance.computed(data, self.span, ruby.origins(value)))
    }

    fn new_data(&mut self, value: Value, depth: u32) -> Result<Data> {
        let ruby = self.ruby;
        if depth >= Data::MAX_DEPTH {
            return Err(ruby.unsupported("a value that is nested so deeply"));
        }
        let data = match ruby.type_of(value)? {
            Type::String => self.text_of(value)?,
            Type::Array => {
                let items = ruby.items(value)?;
                Data::list(
                    items
                        .iter()
                        .map(|it| self.export(*it, depth + 1))
                        .collect::<Result<Vec<_>>>()?,
                )
            }
            Type::Hash => {
                let table = ruby.table(value)?;
                let mut pairs = Vec::new();
                for (key, value) in table.pairs() {
                    pairs.push((self.export(key, depth + 1)?, self.export(value, depth + 1)?));
                }
                value::hash(pairs)
            }
            _ => return self.scalar(value),
        };
        // A collection can have one element many times, and so be far larger than the work that has made it.
        ruby.check_elements(data.content_len() as usize)?;
        // All empty strings have one address. A path must come back as opaque as it has left.
        if value::text_of(&data).is_none_or(|it| !it.is_empty())
            && !(opaque::is(&data) && server_paths::made_up(&data).is_some())
        {
            ruby.watch(value);
            self.evaluator.bridge.twins.insert(&data, value);
        }
        Ok(data)
    }

    fn scalar(&self, value: Value) -> Result<Data> {
        let ruby = self.ruby;
        Ok(match ruby.view(value)? {
            View::Nil => Data::NULL,
            View::Bool(bool) => Data::bool(bool),
            View::Integer(number) => Data::int(number),
            View::Big(number) => Data::big(BigNumber::Integer((*number).clone())),
            View::Float(number) if number.is_finite() => Data::float(number),
            View::Symbol(name) => value::capsule("symbol", name.as_str().unwrap_or_default()),
            _ => match (ruby.as_native::<Foreign>(value)?, ruby.as_regexp(value)?) {
                (Some(foreign), _) => foreign.data.clone(),
                (_, Some((source, 0))) => value::capsule("regexp", source),
                _ => {
                    let class = ruby.class_name(ruby.class_of(value)?);
                    return Err(ruby.unsupported(format!("this `{class}` as a value in Puppet")));
                }
            },
        })
    }

    /// Converts a string to a new one, and records its pieces.
    pub(super) fn text_of(&mut self, string: Value) -> Result<Data> {
        let (known, parts) = self.ruby.pieces(string)?;
        self.ruby.spend(parts.len() + known.bytes().len() / 32)?;
        let mut marks = Marks::NONE;
        let mut bytes = Vec::with_capacity(known.bytes().len());
        let mut pieces = Vec::with_capacity(parts.len());
        let mut origins = Vec::new();
        for mut part in parts {
            let start = bytes.len();
            let mut is_secret = part.is_secret;
            let written = &known.bytes()[part.range];
            if let Some(text) = server_paths::hidden(written) {
                marks |= UNKNOWN;
                bytes.extend_from_slice(text.as_bytes());
            } else {
                bytes.extend_from_slice(written);
            }
            if let Some(unknown) = &part.opaque {
                marks |= UNKNOWN;
                is_secret |= unknown.marks().contains(SECRET);
                bytes.extend_from_slice(marker(unknown).as_bytes());
            }
            if is_secret {
                marks |= SECRET;
            }
            if self.evaluator.provenance.is_kept() {
                part.origins.extend(part.opaque.as_ref().map(Data::origin));
                // A literal of a function has no origin, and must not get those of the whole string.
                if part.origins.is_empty() {
                    part.origins.push(Origin::at(self.span.start));
                }
            }
            origins.extend(&part.origins);
            pieces.push(Piece { range: start..bytes.len(), is_secret, origins: part.origins });
        }
        let unknown = |reason| {
            opaque::string(reason, &[&Data::string(bytes.escape_ascii().to_string()).marked(marks)])
        };
        let data = match str::from_utf8(&bytes) {
            Ok(text) if text.contains(server_paths::SERVER) => unknown(server_paths::SERVER_PATH),
            Ok(text) if known.valid().is_some() => {
                let data = Data::string(text).marked(marks);
                self.evaluator.texts.record(&data, pieces);
                data
            }
            _ => unknown("Ruby gives a string that is not UTF-8"),
        };
        Ok(self.evaluator.provenance.computed(data, self.span, origins))
    }
}

/// Returns the text that stands for an opaque value in a string. Ruby writes all but strings unlike Puppet.
fn marker(unknown: &Data) -> String {
    match content(unknown) {
        Kind::String(text) => text.to_string(),
        _ => marker(&opaque::derived_string("to_s in Ruby", &[unknown])),
    }
}

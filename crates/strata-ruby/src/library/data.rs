//! What the readers and writers of JSON and YAML share.

use hashbrown::HashMap;
use strata_value::{BigNumber, Capsule, CapsuleData, Entry, Key, Kind, Origin};

use crate::core::regexp::from_slashes;
use crate::{Call, Data, Result, Ruby, Stop, Table, Value, Vm};

/// Turns parsed data into objects.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct Import<'a> {
    pub(super) symbolizes_names: bool,
    pub(super) freezes: bool,
    /// The source, from address 1, if it is YAML. The reader drops the colon of a symbol that is a key.
    pub(super) yaml: &'a str,
    /// If the source has aliases, the objects so far.
    pub(super) shared: Option<HashMap<Identity, Value>>,
    /// Whether the source has had a symbol.
    pub(super) has_symbols: bool,
    /// Whether each symbol that starts with a slash stands for a regular expression.
    pub(super) has_regexps: bool,
}

/// An alias shares the memory of its anchor. An empty value has no memory of its own, but keeps its origin within the alias.
#[derive(PartialEq, Eq, Hash)]
pub(super) enum Identity {
    Memory(usize),
    Empty(Origin),
}

impl Identity {
    fn of(data: &Data) -> Option<Self> {
        let address = match data.kind() {
            Kind::String(text) => text.as_ptr().addr(),
            Kind::List(list) => list[..].as_ptr().addr(),
            Kind::Map(map) => map.entries().as_ptr().addr(),
            _ => return None,
        };
        let is_empty = data.as_str().map_or(data.content_len() == 0, str::is_empty);
        Some(if is_empty { Self::Empty(data.origin()) } else { Self::Memory(address) })
    }
}

impl Import<'_> {
    pub(super) fn value(&mut self, ruby: &Ruby, data: &Data) -> Result {
        let identity = Identity::of(data);
        if let (Some(shared), Some(identity)) = (&self.shared, &identity)
            && let Some(value) = shared.get(identity)
        {
            return Ok(*value);
        }
        let value = ruby.nested(|| self.new_value(ruby, data))?;
        if let (Some(shared), Some(identity)) = (&mut self.shared, identity) {
            shared.insert(identity, value);
        }
        Ok(if self.freezes { ruby.freeze(value) } else { value })
    }

    fn new_value(&mut self, ruby: &Ruby, data: &Data) -> Result {
        Ok(match data.kind() {
            Kind::Null => Value::NIL,
            Kind::Bool(bool) => bool.into(),
            Kind::Int(number) => number.into(),
            Kind::Big(BigNumber::Integer(number)) => ruby.big(number.clone())?,
            Kind::Float(number) => number.into(),
            Kind::String(text) => ruby.string(text.clone()),
            Kind::Capsule(Capsule { type_name: "symbol", data: CapsuleData::Text(name) }) => {
                if self.has_regexps && name.starts_with('/') {
                    return from_slashes(ruby, name);
                }
                self.has_symbols = true;
                Value::symbol(name)
            }
            Kind::List(list) => {
                ruby.check_elements(list.len())?;
                ruby.array(list.iter().map(|it| self.value(ruby, it)).collect::<Result<Vec<_>>>()?)
            }
            Kind::Map(map) => {
                ruby.check_elements(map.len())?;
                let mut table = Table::default();
                for entry in map {
                    table.insert(
                        ruby.new_key(self.key(ruby, entry)?)?,
                        self.value(ruby, &entry.value)?,
                    );
                }
                ruby.hash_of(table)
            }
            _ => return Err(ruby.unsupported("this kind of value in JSON or YAML")),
        })
    }

    fn key(&mut self, ruby: &Ruby, entry: &Entry) -> Result {
        let data = entry.key.to_value();
        let Some(name) = entry.key.as_str() else { return self.new_value(ruby, &data) };
        let written = entry.key_origin.address().and_then(|at| self.yaml.get(at as usize - 1..));
        let is_symbol = name != ":" && written.is_some_and(|it| it.starts_with(':'));
        self.has_symbols |= is_symbol;
        if is_symbol || self.symbolizes_names {
            return Ok(entry.key.into());
        }
        Ok(ruby.freeze(self.new_value(ruby, &data)?))
    }
}

/// Returns the piece of text for an element that `stop` has shown to be opaque. `format` has all else that the piece depends on.
pub(super) fn opaque_piece(vm: &Vm<'_>, stop: Stop, element: Value, format: String) -> Result {
    let Stop::Opaque(obstacle) = &stop else { return Err(stop) };
    let arguments = [vm.string(format)];
    vm.skip_call(&Call::new(element, Key::new("to_s"), &arguments), obstacle)?.ok_or(stop)
}

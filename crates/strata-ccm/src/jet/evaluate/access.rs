//! Names, fields, indices and slices.

use strata_diagnostics::did_you_mean;
use strata_expr::missing::{Missing, StandIn};
use strata_value::{Key, Kind, Map, Marks, Value};

use super::Renderer;
use crate::jet::builtins::{self, Function};
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::number::Number;
use crate::jet::term::{Root, Term};

impl Renderer<'_> {
    /// Variables shadow functions.
    pub(super) fn resolve(&self, name: Key, location: Location) -> Result<Term> {
        match self.scopes.get(name) {
            Some(Term::Root(root)) => Ok(Term::Value(self.root_value(*root))),
            Some(term) => Ok(term.clone()),
            None => match name.as_str().and_then(builtins::named) {
                Some(function) => Ok(Term::Function(function)),
                None => Err(Self::unknown_name(name, location)),
            },
        }
    }

    pub(super) fn unknown_name(name: Key, location: Location) -> Error {
        let text = name.as_str().unwrap_or_default();
        let error = Error::new(ErrorKind::UnknownName, location, format!("unknown name `{text}`"));
        let known = Root::ALL.into_iter().map(Root::name).chain(builtins::names());
        match did_you_mean(text, known) {
            Some(close) => error.hint(format!("did you mean `{close}`?")),
            None => error.hint(format!("declare it with `{text} := …`, or use a field of `Data`")),
        }
    }

    /// Asks the environment only on use, so that it can tell whether a template reads `Environ`.
    pub(super) fn root_value(&self, root: Root) -> Value {
        match &self.roots[root as usize] {
            Some(assigned) => assigned.clone(),
            None => {
                self.environment.variable(Key::new(root.name())).cloned().unwrap_or(Value::NULL)
            }
        }
    }

    pub(super) fn field(&self, of: &Term, name: Key, location: Location) -> Result<Term> {
        let refuse = |what: &str| Err(access(location, format!("{what} has no field `{name}`")));
        match of {
            Term::Value(value) => {
                let (bare, marks) = value.unmark();
                match bare.kind() {
                    Kind::Map(map) | Kind::Object(map) => {
                        let missing = Missing::named(name, StandIn::Nil);
                        Ok(self.entry(map, Some(name), missing, marks))
                    }
                    _ => {
                        match self.environment.method(value, name.as_str().unwrap_or_default(), &[])
                        {
                            Some(Ok(result)) => Ok(Term::Function(Function::Method(name, result))),
                            Some(Err(message)) => {
                                Err(Error::new(ErrorKind::Function, location, message))
                            }
                            None => refuse(&of.phrase()),
                        }
                    }
                }
            }
            Term::Environment => match Root::named(name) {
                Some(root) => Ok(Term::Value(self.root_value(root))),
                None => refuse("the environment").map_err(|error: Error| {
                    error.hint("its fields are `Data`, `Facts` and `Environ`")
                }),
            },
            Term::Error(text) if name.as_str() == Some("Error") => {
                Ok(Term::Function(Function::Method(name, text.clone())))
            }
            other => refuse(&other.phrase()),
        }
    }

    /// `key` is `None` for a name that no map has.
    fn entry(&self, map: &Map, key: Option<Key>, missing: Missing, marks: Marks) -> Term {
        let value = key.and_then(|key| map.get(key));
        let is_tracked = value.is_none()
            && self.environment.tracks_missing()
            && !key.is_some_and(|key| self.environment.omits_empty(map, key));
        if is_tracked { Term::Value(missing.value().marked(marks)) } else { found(value, marks) }
    }

    /// Indexes a list, a map, or the bytes of a string.
    pub(super) fn index(&self, of: &Term, index: &Term, location: Location) -> Result<Term> {
        let Term::Value(index) = index else {
            return Err(access(location, format!("cannot use {} as an index", index.phrase())));
        };
        let (index, index_marks) = index.unmark();
        if let (Some(name), Term::Environment | Term::Error(_)) = (index.as_str(), of) {
            return self.field(of, Key::new(name), location);
        }
        let Term::Value(of) = of else {
            return Err(access(location, format!("cannot index {}", of.phrase())));
        };
        let (of, marks) = of.unmark();
        let marks = marks | index_marks;
        match (of.kind(), index.kind()) {
            (Kind::Map(map) | Kind::Object(map), Kind::String(name)) => {
                Ok(self.entry(map, Key::known(name), Missing::unnamed(StandIn::Nil), marks))
            }
            (Kind::List(list) | Kind::Tuple(list) | Kind::Set(list), _) => {
                let at = position(&index, list.len(), location)?;
                Ok(found(list.get(at), marks))
            }
            (Kind::String(text), _) => {
                let at = position(&index, text.len(), location)?;
                let byte = text.as_bytes().get(at).copied().unwrap_or_default();
                Ok(Term::Value(Value::int(i64::from(byte)).marked(marks)))
            }
            (Kind::Map(_) | Kind::Object(_), _) => {
                let message = format!("cannot use {} as a map key", index.kind_phrase());
                Err(access(location, message).hint("use a string"))
            }
            _ => Err(access(location, format!("cannot index {}", of.kind_phrase()))),
        }
    }

    /// Slices a list or string. Both bounds must be in range.
    pub(super) fn slice(
        &mut self,
        of: &Term,
        from: Option<&Term>,
        to: Option<&Term>,
        location: Location,
    ) -> Result<Term> {
        let Term::Value(of) = of else {
            return Err(access(location, format!("cannot index {}", of.phrase())));
        };
        let (of, mut marks) = of.unmark();
        let length = match of.kind() {
            Kind::String(text) => text.len(),
            Kind::List(list) | Kind::Tuple(list) => list.len(),
            _ => return Err(access(location, format!("cannot slice {}", of.kind_phrase()))),
        };
        let mut bound = |term: Option<&Term>, default: usize| -> Result<usize> {
            let value = match term {
                None => return Ok(default),
                Some(Term::Value(value)) => value,
                Some(other) => {
                    return Err(access(
                        location,
                        format!("cannot use {} as an index", other.phrase()),
                    ));
                }
            };
            marks |= value.marks();
            // A bound may equal the length.
            position(&value.unmark().0, length + 1, location)
        };
        let (from, to) = (bound(from, 0)?, bound(to, length)?);
        if from > to {
            return Err(access(location, format!("slice starts at {from} but ends at {to}")));
        }
        let slice = if let Kind::String(text) = of.kind() {
            let part = text.get(from..to).ok_or_else(|| {
                access(location, "slice bound is not on a character boundary")
                    .hint("string indices are byte offsets")
            })?;
            self.budget.make_text(part.len())?;
            Value::string(part)
        } else {
            self.budget.spend(to - from)?;
            let elements = of.as_seq().and_then(|list| list.get(from..to)).unwrap_or_default();
            Value::list(elements.to_vec())
        };
        Ok(Term::Value(slice.marked(marks)))
    }
}

fn found(value: Option<&Value>, marks: Marks) -> Term {
    value.map_or(Term::Missing, |value| Term::Value(value.clone().marked(marks)))
}

/// Truncates `index` to an integer and checks that it is in range.
fn position(index: &Value, length: usize, location: Location) -> Result<usize> {
    let Some(number) = Number::of(index) else {
        return Err(access(location, format!("cannot use {} as an index", index.kind_phrase())));
    };
    let position = usize::try_from(number.to_int()).ok().filter(|at| *at < length);
    position.ok_or_else(|| {
        let message = match length {
            0 => "index out of range: there are no elements".to_owned(),
            length => format!("index out of range: the maximum is {}", length - 1),
        };
        access(location, message).hint("check with `isset` or `len` first")
    })
}

fn access(location: Location, message: impl Into<String>) -> Error {
    Error::new(ErrorKind::Access, location, message)
}

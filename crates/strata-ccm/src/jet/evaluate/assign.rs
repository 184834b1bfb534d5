//! Assignments.

use strata_value::{Entry, Key, Kind as ValueKind, Map, Value};

use super::Renderer;
use crate::jet::ast::{Expression, Kind, Set, Step, Target};
use crate::jet::error::{Error, ErrorKind, Location, Result};
use crate::jet::number::Number;
use crate::jet::term::{Root, Term};

impl<'t> Renderer<'t> {
    pub(super) fn assign(&mut self, set: &'t Set) -> Result<()> {
        self.budget.here = set.location;
        if let ([value, exists], [of]) = (set.targets.as_slice(), set.values.as_slice()) {
            // `value, exists := map[key]`
            let found = self.expression(of)?;
            let there = Value::bool(!found.is_missing());
            self.set(set.declares, value, found)?;
            return self.set(set.declares, exists, Term::Value(there));
        }
        for (target, value) in set.targets.iter().zip(&set.values) {
            let value = self.expression(value)?;
            self.set(set.declares, target, value)?;
        }
        Ok(())
    }

    pub(super) fn set(&mut self, declares: bool, target: &'t Target, term: Term) -> Result<()> {
        match target {
            Target::Nothing => {}
            Target::Variable(name, _) if declares => self.scopes.declare(*name, term),
            Target::Variable(name, location) => {
                let Some(variable) = self.scopes.get_mut(*name) else {
                    let message = format!("the variable `{name}` is not declared");
                    return Err(Error::new(ErrorKind::Assignment, *location, message)
                        .hint(format!("declare it with `{name} := …`")));
                };
                *variable = term;
            }
            Target::Field(field) => self.set_field(field, term)?,
        }
        Ok(())
    }

    /// Sets a field of a variable or of the environment.
    fn set_field(&mut self, field: &'t Expression, term: Term) -> Result<()> {
        let location = field.location;
        let value = match term {
            Term::Value(value) => Some(value),
            Term::Missing => None,
            other => {
                let message = format!("cannot assign {} to a field", other.phrase());
                return Err(Error::new(ErrorKind::Assignment, location, message));
            }
        };
        let Kind::Steps(base, steps) = &field.kind else { return Err(not_assignable(location)) };
        let mut path = Vec::with_capacity(steps.len());
        for step in steps {
            path.push(match step {
                Step::Field { name, .. } => name.to_value(),
                Step::Index(index) => match self.expression(index)? {
                    Term::Value(index) => index,
                    _ => return Err(not_assignable(index.location)),
                },
                _ => return Err(not_assignable(step.location())),
            });
        }
        let (holder, path) = self.holder(base, &path, location)?;
        let old = match &holder {
            Holder::Root(root) => self.root_value(*root),
            Holder::Variable(_, value) => value.clone(),
        };
        let new = match path {
            [] => value.unwrap_or(Value::NULL),
            path => self.changed(&old, path, value, location)?,
        };
        match holder {
            Holder::Root(root) => self.roots[root as usize] = Some(new),
            Holder::Variable(name, _) => {
                if let Some(variable) = self.scopes.get_mut(name) {
                    *variable = Term::Value(new);
                }
            }
        }
        Ok(())
    }

    fn holder<'p>(
        &self,
        base: &Expression,
        path: &'p [Value],
        location: Location,
    ) -> Result<(Holder, &'p [Value])> {
        match &base.kind {
            Kind::Name(name) => match self.scopes.get(*name) {
                Some(Term::Root(root)) => Ok((Holder::Root(*root), path)),
                Some(Term::Value(value)) => Ok((Holder::Variable(*name, value.clone()), path)),
                Some(_) => Err(not_assignable(base.location)),
                None => Err(Self::unknown_name(*name, base.location)),
            },
            Kind::Context if matches!(self.context, Term::Environment) => {
                let name = path.first().and_then(Value::as_str).and_then(Key::known);
                let root = name.and_then(Root::named).ok_or_else(|| not_assignable(location))?;
                Ok((Holder::Root(root), &path[1..]))
            }
            _ => Err(not_assignable(base.location)),
        }
    }

    /// Returns `old` with the value at `path` replaced, or removed if `new` is `None`.
    fn changed(
        &mut self,
        old: &Value,
        path: &[Value],
        new: Option<Value>,
        location: Location,
    ) -> Result<Value> {
        let parents = path.split_last().map_or(path, |(_, parents)| parents);
        let mut holders = vec![old.clone()];
        for step in parents {
            let holder = holders.last().unwrap_or(old);
            let index = Term::Value(step.clone());
            let inner = self.index(&Term::Value(holder.clone()), &index, location)?;
            let Term::Value(inner) = inner else {
                let message = "cannot assign through a missing field";
                return Err(Error::new(ErrorKind::Access, location, message));
            };
            holders.push(inner);
        }
        let mut new = new;
        for (holder, step) in holders.iter().zip(path).rev() {
            new = Some(self.with_change(holder, step, new, location)?);
        }
        new.ok_or_else(|| not_assignable(location))
    }

    fn with_change(
        &mut self,
        holder: &Value,
        step: &Value,
        new: Option<Value>,
        location: Location,
    ) -> Result<Value> {
        let (bare, marks) = holder.unmark();
        let (step, step_marks) = step.unmark();
        let changed = match (bare.kind(), step.kind()) {
            (ValueKind::Map(map) | ValueKind::Object(map), ValueKind::String(name)) => {
                self.budget.spend(map.len())?;
                Value::map(with_entry(map, Key::new(name), new))
            }
            (ValueKind::List(list) | ValueKind::Tuple(list), _) => {
                self.budget.spend(list.len())?;
                let at = Number::of(&step).and_then(|n| usize::try_from(n.to_int()).ok());
                match (at, new) {
                    (Some(at), Some(new)) => Value::list(list.with_changes([(at, new)])),
                    _ => return Err(not_assignable(location)),
                }
            }
            _ => {
                let message = format!("cannot set a field on {}", holder.kind_phrase());
                return Err(Error::new(ErrorKind::Assignment, location, message));
            }
        };
        Ok(changed.marked(marks | step_marks))
    }
}

enum Holder {
    Root(Root),
    Variable(Key, Value),
}

fn with_entry(map: &Map, key: Key, new: Option<Value>) -> Map {
    match (map.position(key), new) {
        (Some(at), Some(new)) => map.with_changes([(at, new)], Vec::new()),
        (None, Some(value)) => {
            let entry = Entry { key, key_origin: value.origin(), value };
            map.with_changes([], vec![entry])
        }
        (Some(_), None) => map.iter().filter(|e| e.key != key).cloned().collect::<Vec<_>>().into(),
        (None, None) => map.clone(),
    }
}

fn not_assignable(location: Location) -> Error {
    Error::new(ErrorKind::Assignment, location, "invalid assignment target")
        .hint("assign to a variable or one of its fields")
}

//! Reads and assigns variables.

use std::sync::LazyLock;

use strata_diagnostics::Span;
use strata_value::{Key, Map, Value};

use super::Evaluator;
use super::scopes::TOP;
use super::stop::{Outcome, Stop};
use crate::ast::{Expr, Form, Place, Variable};
use crate::opaque;
use crate::value::{View, secrecy, type_phrase, view};

/// No scope may set these.
pub(crate) static RESERVED: LazyLock<[Key; 3]> =
    LazyLock::new(|| ["facts", "trusted", "server_facts"].map(Key::new));

/// For `$facts['os']`, a host may give all of its facts. Hosts that share a result must agree only along this path.
pub(crate) fn path_into_facts(name: Key, path: &[Key]) -> &[Key] {
    if RESERVED.contains(&name) { path } else { &[] }
}

/// Leaves out the entries beside a path.
pub(crate) fn pruned(value: &Value, path: &[Key]) -> Value {
    let (Some(map), [key, rest @ ..]) = (value.as_map(), path) else { return value.clone() };
    Value::map(Map::from_iter(map.get(*key).map(|inner| (*key, pruned(inner, rest)))))
}

impl Evaluator<'_> {
    /// Returns a literal or a variable of the current scope without a copy. It is `None` for all else.
    #[expect(clippy::inline_always, reason = "the call costs more than the usual case")]
    #[inline(always)]
    pub(super) fn at_hand<'v>(&'v self, expr: &'v Expr) -> Option<&'v Value> {
        match &expr.kind {
            Form::Literal(value) => Some(value),
            // A recording must see the variables that a function reads in the top scope.
            Form::Variable(Variable { name, place: Place::Nearest, .. })
                if !self.replay.is_recording() =>
            {
                Some(&self.scopes.current().find(*name)?.value)
            }
            _ => None,
        }
    }

    #[inline(never)]
    pub(super) fn variable(&mut self, variable: &Variable, span: Span) -> Outcome<Value> {
        if variable.place == Place::Nearest && self.scopes.current().is_pending(variable.name) {
            let message =
                format!("a default cannot use `${}`, which has no value yet", variable.name);
            return Err(Stop::error(span, message).hint("declare that parameter earlier"));
        }
        self.forget_facts();
        let found = self.find_variable(variable);
        self.place_variable(variable, span);
        if let Some(value) = found {
            return Ok(value);
        }
        if variable.name.as_str() != Some("caller_module_name") {
            self.refuse_if_strict(|| {
                let name = match variable.place {
                    Place::Class(class) => format!("{class}::{}", variable.name),
                    Place::Nearest | Place::Top => variable.name.to_string(),
                };
                let usual = "set it in every branch, or read it with `getvar`";
                let hint = self.hint_for_unset(Key::new(&name), usual);
                Stop::error(span, format!("unknown variable `{name}`")).hint(hint)
            })?;
        }
        Ok(Value::NULL)
    }

    /// For a legacy fact, the `usual` hint would turn the error into a silently wrong catalog.
    pub(crate) fn hint_for_unset(&self, name: Key, usual: &str) -> String {
        match self.host.replacement_of_fact(name) {
            Some(advice) => format!("agents of Puppet 8 do not send this legacy fact; {advice}"),
            None => usual.to_owned(),
        }
    }

    /// Returns `None` if the variable is certain to be unset.
    pub(crate) fn find_variable(&mut self, variable: &Variable) -> Option<Value> {
        let found = self.search_variable(variable);
        if self.replay.is_recording() {
            self.note_variable(variable, found.as_ref());
        }
        found
    }

    #[inline]
    fn search_variable(&mut self, variable: &Variable) -> Option<Value> {
        let binding = match variable.place {
            Place::Nearest => self.scopes.nearest(variable.name),
            Place::Top => self.scopes.all[TOP].own(variable.name),
            Place::Class(class) => return self.class_variable(class, variable.name),
        };
        match binding {
            Some(binding) => Some(binding.value.clone()),
            None if self.is_typical && variable.place == Place::Nearest => {
                let value = self.host_variable(variable)?;
                (!opaque::is_any(&value) || !self.sets_somewhere(variable.name)).then_some(value)
            }
            None => self.host_variable(variable),
        }
    }

    /// Like [`Self::find_variable`], for a plain name.
    pub(crate) fn visible(&mut self, name: Key) -> Option<Value> {
        self.find_variable(&Variable::new(name, Place::Nearest))
    }

    fn host_variable(&mut self, variable: &Variable) -> Option<Value> {
        self.note_fact(variable);
        if let Some(known) = self.known.facts.get(&variable.id) {
            return known.clone();
        }
        let value = self.host.variable(variable.name, &variable.path);
        let value = value.map(|value| self.provenance.of_host(value, variable.id));
        self.known.facts.insert(variable.id, value.clone());
        value
    }

    fn class_variable(&mut self, class: Key, name: Key) -> Option<Value> {
        let Some(&scope) = self.scopes.of_classes.get(&class) else {
            let inputs = [class.to_value(), name.to_value()];
            let class = class.as_str()?;
            if class == "settings" {
                return Some(opaque::value(
                    "it is a setting of the Puppet server",
                    &inputs.each_ref(),
                ));
            }
            // What Strata has not seen may have included the class.
            let unseen = self.resources.unseen.clone()?;
            let cause = self.missing_module(class).unwrap_or(unseen);
            return Some(opaque::derived("variable", &[&cause, &inputs[0], &inputs[1]]));
        };
        let value = self.scopes.in_class(scope, name).map(|binding| binding.value.clone());
        let condition = self.resources[self.scopes.all[scope].resource].condition;
        if self.conditions.holds(condition) {
            return value;
        }
        if !self.conditions.is_possible(condition) {
            return None;
        }
        Some(opaque::derived(
            "variable",
            &[self.conditions.cause(condition), &value.unwrap_or(Value::NULL)],
        ))
    }

    #[inline(never)]
    pub(super) fn match_group(&mut self, number: usize) -> Value {
        if self.scopes.current().local.groups.is_none() {
            self.stop_recording();
        }
        self.stop_recording_outside_body();
        let mut scopes = self.scopes.outwards(self.scopes.current);
        let Some(groups) = scopes.find_map(|scope| scope.local.groups.as_ref()) else {
            return Value::NULL;
        };
        match view(groups) {
            View::Array(list) => {
                list.get(number).cloned().unwrap_or(Value::NULL).marked(secrecy(groups.marks()))
            }
            _ => opaque::derived("group", &[groups, &crate::value::integer(number)]),
        }
    }

    pub(super) fn assign(&mut self, target: &Expr, value: &Value, span: Span) -> Outcome<()> {
        match &target.kind {
            Form::Variable(variable) => {
                let value = super::parameters::as_guessed(self.host, variable.name, value.clone());
                self.set_variable(variable.name, value, span)
            }
            Form::Array(targets) => {
                for (at, inner) in targets.iter().enumerate() {
                    let part = self.part_for(inner, at, targets.len(), value, span)?;
                    self.assign(inner, &part.marked(secrecy(value.marks())), span)?;
                }
                Ok(())
            }
            Form::Literal(empty) if empty.as_seq().is_some_and(|it| it.is_empty()) => Ok(()),
            _ => Err(Stop::error(target.span, "cannot assign to this")),
        }
    }

    /// Returns the value for one of the `count` targets in `[$a, $b] = …`.
    fn part_for(
        &mut self,
        target: &Expr,
        at: usize,
        count: usize,
        value: &Value,
        span: Span,
    ) -> Outcome<Value> {
        let name =
            if let Form::Variable(variable) = &target.kind { Some(variable.name) } else { None };
        let part = match (view(value), name) {
            (View::Opaque, _) => {
                let name = name.map_or(Value::NULL, Key::to_value);
                Some(opaque::derived("part", &[value, &name, &crate::value::integer(at)]))
            }
            (View::Hash(map), Some(name)) => map.get(name).cloned(),
            (View::Hash(map), None) => map.get(Key::of(&names_in(target))).cloned(),
            (View::Reference(text), Some(name)) if text.starts_with("Class[") => {
                let class = text["Class[".len()..text.len() - 1].to_ascii_lowercase();
                let place = Place::Class(Key::new(&class));
                self.find_variable(&Variable::new(name, place))
            }
            (View::Array(list), _) if list.len() == count => Some(list[at].clone()),
            (View::Array(list), _) => {
                let message = format!("cannot assign {} values to {count} variables", list.len());
                return Err(Stop::error(span, message));
            }
            _ if count == 1 => Some(value.clone()),
            _ => {
                let message = format!("cannot assign {} to {count} variables", type_phrase(value));
                return Err(Stop::error(span, message));
            }
        };
        part.ok_or_else(|| {
            Stop::error(target.span, "the right side has no value for this variable")
        })
    }

    pub(crate) fn set_variable(&mut self, name: Key, value: Value, span: Span) -> Outcome<()> {
        if RESERVED.contains(&name) {
            return Err(Stop::error(
                span,
                format!("cannot assign to the reserved variable `${name}`"),
            ));
        }
        let is_global = self.scopes.current == self.scopes.current().global
            && self.scopes.current().local.frame.is_none();
        let is_fact = is_global
            && self.scopes.current == TOP
            && self.host.variable(name, &[]).is_some_and(|it| !opaque::is_any(&it));
        if is_fact && (self.outline.is_some() || self.host.is_sample()) {
            // A user may pass a variable to see what another value would do.
            self.log.overruled.push((name, value, self.conditions.current));
            return Ok(());
        }
        if is_global {
            self.log.assignments.push((name, span));
        }
        let scope = self.scopes.current_mut();
        match scope.assigned(name) {
            // If the earlier assignment has happened, this one does not.
            Some(earlier) if !earlier.is_certain => {
                earlier.value = opaque::derived("assignment", &[&earlier.value, &value]);
            }
            None if !is_fact => scope.bind(name, value, true),
            _ => return Err(Stop::error(span, format!("cannot reassign the variable `${name}`"))),
        }
        Ok(())
    }
}

/// Turns the target `[$b, $c]` into `[b, c]`, which is its key in a hash.
fn names_in(target: &Expr) -> Value {
    match &target.kind {
        Form::Variable(variable) => variable.name.to_value(),
        Form::Array(targets) => crate::value::array(targets.iter().map(names_in)),
        _ => crate::value::array([]),
    }
}

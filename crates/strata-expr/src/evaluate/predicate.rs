//! Built-in functions that take a predicate, such as `filter` and `map`.

use strata_value::{Entry, Key, Kind, Map, Origin, Seq, Value};

use super::operator::add;
use super::{EvalResult, Evaluator, Order, Scope, describe, sort};
use crate::parser::{ExprId, Predicate};
use crate::value::{as_bytes, string_bytes};

impl Evaluator<'_> {
    pub(super) fn predicate(
        &mut self,
        id: ExprId,
        function: Predicate,
        over: ExprId,
        body: Option<ExprId>,
        extra: Option<ExprId>,
    ) -> EvalResult<Value> {
        let value = self.value(over)?;
        let value = self.unmarked(value);
        let made;
        let elements: &Seq = if let Some(seq) = value.as_seq() {
            seq
        } else if let Some(of) = as_bytes(&value).or_else(|| string_bytes(&value)) {
            self.charge_elements(id, of.len())?;
            made = Seq::new(of.iter().map(|byte| Value::int(i64::from(*byte))).collect());
            &made
        } else if value.as_map().is_some_and(Map::is_empty) {
            // An empty map is accepted because it is never indexed.
            made = Seq::new(Vec::new());
            &made
        } else {
            let name = function.name();
            let message = format!("`{name}` takes an array, not {}", describe(value.kind()));
            let hint = match value.kind() {
                Kind::Null => {
                    format!("provide a default for the missing array: `{name}(x ?? [], …)`")
                }
                Kind::Map(_) => {
                    "convert the map with `values(…)`, `keys(…)` or `toPairs(…)`".into()
                }
                _ => return Err(self.error(id, message)),
            };
            return Err(self.error_with_hint(id, message, hint));
        };
        if body.is_none() {
            self.budget.steps(elements.len()).map_err(|reason| self.error(id, reason))?;
        }
        let outside = match extra {
            Some(extra) => Some(self.value(extra)?),
            None => None,
        };
        let scope = Scope { element: Value::NULL, index: 0, accumulator: Value::NULL };
        self.scopes.push(scope);
        let result = self.run(id, function, elements, body, outside);
        self.scopes.pop();
        result
    }

    fn run(
        &mut self,
        id: ExprId,
        function: Predicate,
        elements: &Seq,
        body: Option<ExprId>,
        outside: Option<Value>,
    ) -> EvalResult<Value> {
        match function {
            Predicate::All => {
                Ok(Value::bool(self.first(elements.iter().enumerate(), body, false)?.is_none()))
            }
            Predicate::None => {
                Ok(Value::bool(self.first(elements.iter().enumerate(), body, true)?.is_none()))
            }
            Predicate::Any => {
                Ok(Value::bool(self.first(elements.iter().enumerate(), body, true)?.is_some()))
            }
            Predicate::Find | Predicate::FindIndex => {
                let found = self.first(elements.iter().enumerate(), body, true)?;
                Ok(search_result(function == Predicate::Find, elements, found))
            }
            Predicate::FindLast | Predicate::FindLastIndex => {
                let found = self.first(elements.iter().enumerate().rev(), body, true)?;
                Ok(search_result(function == Predicate::FindLast, elements, found))
            }
            Predicate::One | Predicate::Count => {
                let mut count = 0;
                for (at, element) in elements.iter().enumerate() {
                    count += i64::from(self.holds(id, body, at, element)?);
                }
                let one = function == Predicate::One;
                Ok(if one { Value::bool(count == 1) } else { Value::int(count) })
            }
            Predicate::Filter => {
                let mut kept = Vec::new();
                for (at, element) in elements.iter().enumerate() {
                    if self.holds(id, body, at, element)? {
                        self.charge_elements(id, 1)?;
                        kept.push(element.clone());
                    }
                }
                Ok(Value::list(kept))
            }
            Predicate::Map => {
                self.charge_elements(id, elements.len())?;
                let mut made = Vec::with_capacity(elements.len());
                for (at, element) in elements.iter().enumerate() {
                    self.bind(at, element);
                    made.push(match body {
                        Some(body) => self.element(body)?,
                        None => element.clone(),
                    });
                }
                self.check_depth(id, Value::list(made))
            }
            Predicate::Sum => self.sum(id, elements, body),
            Predicate::GroupBy => self.group(id, elements, body),
            Predicate::SortBy => self.sorted(id, elements, body, outside.as_ref()),
            Predicate::Reduce => self.reduce(id, elements, body, outside),
        }
    }

    /// Binds `#` and `#index`.
    fn bind(&mut self, at: usize, element: &Value) {
        if let Some(scope) = self.scopes.last_mut() {
            scope.index = i64::try_from(at).unwrap_or(i64::MAX);
            scope.element = element.clone();
        }
    }

    /// Evaluates the predicate for an element. Without a predicate, returns the element.
    fn apply_predicate(
        &mut self,
        body: Option<ExprId>,
        at: usize,
        element: &Value,
    ) -> EvalResult<Value> {
        self.bind(at, element);
        let value = match body {
            Some(body) => self.value(body)?,
            None => element.clone(),
        };
        Ok(self.unmarked(value))
    }

    fn holds(
        &mut self,
        id: ExprId,
        body: Option<ExprId>,
        at: usize,
        element: &Value,
    ) -> EvalResult<bool> {
        let value = self.apply_predicate(body, at, element)?;
        value.as_bool().ok_or_else(|| {
            let what = describe(value.kind());
            let message = format!("a predicate must be true or false, not {what}");
            self.error(body.unwrap_or(id), message)
        })
    }

    /// Finds the first element for which the predicate has the wanted result.
    fn first<'v>(
        &mut self,
        elements: impl Iterator<Item = (usize, &'v Value)>,
        body: Option<ExprId>,
        wanted: bool,
    ) -> EvalResult<Option<usize>> {
        let id = body.unwrap_or(self.tree.root);
        for (at, element) in elements {
            if self.holds(id, body, at, element)? == wanted {
                return Ok(Some(at));
            }
        }
        Ok(None)
    }

    fn sum(&mut self, id: ExprId, elements: &Seq, body: Option<ExprId>) -> EvalResult<Value> {
        let mut sum = Value::int(0);
        for (at, element) in elements.iter().enumerate() {
            let value = self.apply_predicate(body, at, element)?;
            // A sum of durations starts from the first duration instead of the integer 0.
            let begins = at == 0 && crate::value::as_duration(&value).is_some();
            sum = if begins { value } else { self.plus(id, &sum, &value)? };
        }
        Ok(sum)
    }

    fn plus(&self, id: ExprId, sum: &Value, value: &Value) -> EvalResult<Value> {
        add(sum, value).ok_or_else(|| {
            self.error(
                id,
                format!("`sum` takes numbers or durations, not {}", describe(value.kind())),
            )
        })
    }

    fn group(&mut self, id: ExprId, elements: &Seq, body: Option<ExprId>) -> EvalResult<Value> {
        let mut groups: Vec<(Key, Vec<Value>)> = Vec::new();
        let mut places = std::collections::HashMap::new();
        for (at, element) in elements.iter().enumerate() {
            let by = self.apply_predicate(body, at, element)?;
            if by.as_seq().is_some() || by.as_map().is_some() || as_bytes(&by).is_some() {
                let message = format!("cannot group by {}", describe(by.kind()));
                return Err(self.error(id, message));
            }
            let key = Key::of(&by);
            self.charge_elements(id, 1)?;
            let place = *places.entry(key).or_insert(groups.len());
            match groups.get_mut(place) {
                Some((_, group)) => group.push(element.clone()),
                None => groups.push((key, vec![element.clone()])),
            }
        }
        let entry =
            |(key, group)| Entry { key, key_origin: Origin::NONE, value: Value::list(group) };
        self.check_depth(id, Value::map(Map::new(groups.into_iter().map(entry).collect())))
    }

    fn sorted(
        &mut self,
        id: ExprId,
        elements: &Seq,
        body: Option<ExprId>,
        order: Option<&Value>,
    ) -> EvalResult<Value> {
        let order = match order {
            Some(order) => {
                Order::named(self.open(order)).map_err(|reason| self.error(id, reason))?
            }
            None => Order::Ascending,
        };
        self.charge_elements(id, elements.len())?;
        let mut pairs = Vec::with_capacity(elements.len());
        for (at, element) in elements.iter().enumerate() {
            pairs.push((self.apply_predicate(body, at, element)?, element.clone()));
        }
        sort(&mut pairs, order, &mut self.budget).map_err(|reason| self.error(id, reason))?;
        Ok(Value::list(pairs.into_iter().map(|(_, element)| element).collect::<Vec<_>>()))
    }

    fn reduce(
        &mut self,
        id: ExprId,
        elements: &Seq,
        body: Option<ExprId>,
        start: Option<Value>,
    ) -> EvalResult<Value> {
        let skipped = usize::from(start.is_none());
        let Some(mut accumulator) = start.or_else(|| elements.first().cloned()) else {
            let message = "`reduce` on an empty array needs an initial value";
            let hint = "pass it as the third argument: `reduce(x, #acc + #, 0)`".to_owned();
            return Err(self.error_with_hint(id, message, hint));
        };
        for (at, element) in elements.iter().enumerate().skip(skipped) {
            self.bind(at, element);
            if let Some(scope) = self.scopes.last_mut() {
                scope.accumulator = std::mem::replace(&mut accumulator, Value::NULL);
            }
            if let Some(body) = body {
                accumulator = self.value(body)?;
            }
        }
        Ok(accumulator)
    }
}

/// Returns the matching element or its index, or null if nothing matched.
fn search_result(element: bool, elements: &Seq, found: Option<usize>) -> Value {
    match found {
        Some(at) if element => elements[at].clone(),
        Some(at) => Value::int(i64::try_from(at).unwrap_or(i64::MAX)),
        None => Value::NULL,
    }
}

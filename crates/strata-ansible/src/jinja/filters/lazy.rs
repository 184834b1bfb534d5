//! The filters that evaluate only the parts of their input that they need.

use strata_value::{Kind, Map, Value};

use super::collections;
use crate::jinja::arguments::{Argument, Arguments};
use crate::jinja::expression::truth;
use crate::jinja::parse::Callee;
use crate::jinja::render::Rendering;
use crate::jinja::{Outcome, python, special};

pub(super) fn default(subject: &Value, arguments: &Arguments<'_, '_>) -> Outcome<Option<Value>> {
    let Some([fallback, boolean]) = arguments.bind(["default_value", "boolean"]) else {
        return Ok(None);
    };
    let Some(replaces_false) = boolean.0.map_or(Some(false), Value::as_bool) else {
        return Ok(None);
    };
    if special::is(special::UNDEFINED, subject) || (replaces_false && !truth(subject)?) {
        return Ok(Some(fallback.0.cloned().unwrap_or(python::string(""))));
    }
    Ok(Some(subject.clone()))
}

pub(super) fn ternary(subject: &Value, arguments: &Arguments<'_, '_>) -> Outcome<Option<Value>> {
    let Some([Argument(Some(then)), Argument(Some(otherwise)), for_null]) =
        arguments.bind(["true_val", "false_val", "none_val"])
    else {
        return Ok(None);
    };
    if subject.is_null()
        && let Some(value) = for_null.unless_null().0
    {
        return Ok(Some(value.clone()));
    }
    Ok(Some(if truth(subject)? { then } else { otherwise }.clone()))
}

impl Rendering<'_> {
    pub(in crate::jinja) fn entries(&self, map: &Map) -> Outcome<Vec<(Value, Value)>> {
        self.evaluator.budget.spend(map.len() as u64)?;
        let mut entries = Vec::with_capacity(map.len());
        for (key, value) in python::pairs(map) {
            entries.push((key, self.evaluator.known(&value)?));
        }
        Ok(entries)
    }

    pub(super) fn of_elements(&self, name: &str, subject: &Value) -> Outcome<Option<Value>> {
        if subject.as_str().is_some() {
            self.evaluator.budget.spend_on(subject)?;
        }
        match (name, subject.kind()) {
            ("length" | "count", _) if python::length(subject).is_some() => {
                return Ok(python::length(subject).map(python::count));
            }
            ("list", Kind::Set(_) | Kind::List(_)) if !subject.contains_capsule() => {
                return Ok(Some(subject.clone()));
            }
            ("first", Kind::List(elements)) if !elements.is_empty() => {
                return Ok(Some(self.evaluator.force(&elements[0])));
            }
            ("reverse", Kind::String(text)) => {
                return Ok(Some(Value::string(text.chars().rev().collect::<String>())));
            }
            _ => {}
        }
        let mut elements = self.elements(name, subject)?;
        if matches!(name, "last" | "reverse") {
            elements.reverse();
        }
        Ok(Some(match (name, elements.first()) {
            ("length" | "count", _) => python::count(elements.len()),
            ("first" | "last", Some(element)) => self.evaluator.force(element),
            ("first" | "last", None) => special::new(special::UNDEFINED, name),
            _ => {
                for element in &mut elements {
                    *element = self.evaluator.known(element)?;
                }
                Value::list(elements)
            }
        }))
    }

    /// Follows a path such as `a.0.b`.
    fn follow(&self, element: &Value, path: &Value, default: Argument<'_>) -> Outcome {
        let mut value = self.evaluator.force(element);
        let Some(path) = path.as_str() else { return self.item(&value, path) };
        for part in path.split('.') {
            self.evaluator.budget.spend(1)?;
            let index = part.parse::<u32>().ok().filter(|_| !part.starts_with('+'));
            value = self.item(
                &value,
                &index.map_or(python::string(part), |index| Value::int(index.into())),
            )?;
            if let Some(default) = default.unless_null().0 {
                if special::is(special::UNDEFINED, &value) {
                    value = default.clone();
                }
                special::raise(&value).map_err(special::doubt)?;
            }
        }
        Ok(value)
    }

    /// Like [`Self::elements`], but a false value such as null has none.
    fn elements_if_true(&self, name: &str, subject: &Value) -> Outcome<Vec<Value>> {
        if python::truth(subject) == Some(false) {
            Ok(Vec::new())
        } else {
            self.elements(name, subject)
        }
    }

    pub(super) fn map(
        &self,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        let mut elements = self.elements_if_true("map", subject)?;
        if let Some((filter, rest)) = arguments.split_first() {
            let Some(filter) =
                filter.as_str().filter(|name| super::missing(Callee::Filter, name).is_none())
            else {
                return Ok(None);
            };
            for element in &mut elements {
                *element =
                    self.plugin(Callee::Filter, filter, &self.evaluator.force(element), &rest);
            }
        } else {
            let Some([Argument(Some(path)), default]) = arguments.bind(["attribute", "default"])
            else {
                return Ok(None);
            };
            if path.is_null() {
                return Ok(None);
            }
            for element in &mut elements {
                *element = self.follow(element, path, default)?;
            }
        }
        Ok(Some(Value::list(elements)))
    }

    pub(super) fn select(
        &self,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        let (path, positional) = match arguments.positional {
            [path, rest @ ..] if name.ends_with("attr") && !path.is_null() => (Some(path), rest),
            _ if name.ends_with("attr") => return Ok(None),
            all => (None, all),
        };
        let test = Arguments { positional, named: arguments.named }.split_first();
        let mut kept = Vec::new();
        for element in self.elements_if_true(name, subject)? {
            let element = self.evaluator.force(&element);
            let mut verdict = match path {
                Some(path) => self.follow(&element, path, Argument(None))?,
                None => element.clone(),
            };
            if let Some((test, rest)) = &test {
                let Some(test) =
                    test.as_str().filter(|name| super::missing(Callee::Test, name).is_none())
                else {
                    return Ok(None);
                };
                verdict = self.plugin(Callee::Test, test, &verdict, rest);
            }
            if truth(&verdict)? == name.starts_with("select") {
                kept.push(element);
            }
        }
        Ok(Some(Value::list(kept)))
    }

    pub(super) fn extract(
        &self,
        key: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        let Some([Argument(Some(container)), more]) = arguments.bind(["container", "morekeys"])
        else {
            return Ok(None);
        };
        let mut value = self.item(container, key)?;
        if let Some(more) = more.unless_null().0 {
            let more = self.evaluator.operand(more)?;
            let keys =
                if let Kind::List(keys) = more.kind() { keys } else { std::slice::from_ref(&more) };
            for key in keys {
                value = self.item(&value, key)?;
            }
        }
        Ok(Some(value))
    }

    pub(super) fn dict2items(
        &self,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        let (Some(map), Some([key_name, value_name])) =
            (subject.as_map(), arguments.bind(["key_name", "value_name"]))
        else {
            return Ok(None);
        };
        let key_name = key_name.0.cloned().unwrap_or(python::string("key"));
        let value_name = value_name.0.cloned().unwrap_or(python::string("value"));
        let mut items = Vec::with_capacity(map.len());
        for (key, value) in self.entries(map)? {
            let Some(item) = python::map([(key_name.clone(), key), (value_name.clone(), value)])
            else {
                return Ok(None);
            };
            items.push(item);
        }
        Ok(Some(Value::list(items)))
    }

    /// Applies a filter that looks at each element, or only at one attribute of each.
    pub(super) fn by_attribute(
        &self,
        name: &str,
        subject: &Value,
        arguments: &Arguments<'_, '_>,
    ) -> Outcome<Option<Value>> {
        let (path, named): (Vec<_>, Vec<_>) =
            arguments.named.iter().cloned().partition(|(name, _)| *name == "attribute");
        let path = path.first().map(|(_, path)| path);
        if path.is_some_and(|path| {
            path.is_null()
                || path.as_str().is_some_and(|path| path.is_empty() || path.contains(','))
        }) {
            return Ok(None);
        }
        let elements = match subject.kind() {
            Kind::Set(elements) if path.is_none() && collections::hides_order(name, elements) => {
                elements.to_vec()
            }
            _ => self.elements(name, subject)?,
        };
        let mut keys = Vec::with_capacity(elements.len());
        for element in &elements {
            let key = match path {
                Some(path) => self.follow(element, path, Argument(None)).map_err(special::doubt)?,
                None if name == "join" => self.evaluator.resolve(element)?,
                None => element.clone(),
            };
            keys.push(self.evaluator.operand(&key)?);
        }
        let arguments = Arguments { positional: arguments.positional, named: &named };
        let result = collections::by_keys(name, &elements, &keys, path.is_some(), &arguments);
        let Some(result) = result else { return Ok(None) };
        self.evaluator.budget.spend_on(&result)?;
        Ok(Some(self.evaluator.force(&result)))
    }
}

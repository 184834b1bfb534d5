//! `lookup`, and the functions of Hiera 3.

use strata_diagnostics::Span;
use strata_value::{Entry, Key, Value};

use super::Effect::LooksUp;
use super::Flow::Own;
use super::LookupForm::{Classes, Fixed, Full};
use super::collections::option;
use super::{Builtin, Call, builtin};
use crate::ast::Variable;
use crate::catalog::Lookup;
use crate::eval::Evaluator;
use crate::eval::stop::{Outcome, Stop};
use crate::value::text::shown;
use crate::value::{UNDEF, View, flattened, is_undef, key_of, secrecy, text_of, view};
use crate::{Question, opaque};

pub(super) const ALL: &[Builtin] = &[
    builtin("lookup", 1..=4, Own, lookup).with(LooksUp(Full)),
    builtin("hiera", 1..=3, Own, |call| hiera(call, "first")).with(LooksUp(Fixed(None))),
    builtin("hiera_array", 1..=3, Own, |call| hiera(call, "unique"))
        .with(LooksUp(Fixed(Some("unique")))),
    builtin("hiera_hash", 1..=3, Own, |call| hiera(call, "hash"))
        .with(LooksUp(Fixed(Some("hash")))),
    builtin("hiera_include", 1..=3, Own, hiera_include).with(LooksUp(Classes)),
];

const OPTIONS: [&str; 6] =
    ["name", "value_type", "merge", "default_value", "default_values_hash", "override"];

/// The arguments of a call, however they were passed.
struct Request<'r> {
    names: &'r Value,
    ty: &'r Value,
    merge: &'r Value,
    default: Option<&'r Value>,
    /// Has `override` and `default_values_hash`.
    options: &'r Value,
    is_legacy: bool,
}

impl Evaluator<'_> {
    /// Asks the host's data, and notes the question.
    pub(crate) fn look_up(&mut self, question: Question<'_>, span: Span) -> Outcome<Option<Value>> {
        self.look_up_with(question, &[], span)
    }

    /// Like [`Self::look_up`], with variables that hide those of the scope.
    pub(crate) fn look_up_with(
        &mut self,
        question: Question<'_>,
        extra: &[Entry],
        span: Span,
    ) -> Outcome<Option<Value>> {
        const STEPS_OF_A_LOOKUP: usize = 50;
        self.spend(STEPS_OF_A_LOOKUP, span)?;
        let start = self.log.lookups.len();
        let found =
            self.ask_host(question, extra, span).map_err(|it| it.via(span, "looked up here"))?;
        self.spend(found.elements_read / 2, span)?;
        // An opaque result does not even say whether the key exists.
        let is_certain = !found.value.as_ref().is_some_and(opaque::is_any);
        let own = Lookup {
            key: question.sibling.unwrap_or_else(|| Key::new(question.key)),
            merge: question.merge.cloned(),
            is_found: found.value.is_some(),
            is_nested: false,
            is_certain,
        };
        // Backends may have looked up other keys since the start.
        for (inner, _) in &mut self.log.lookups[start..] {
            inner.is_nested = true;
        }
        if question.tokens.is_none() {
            self.log.lookups.insert(start, (own, self.conditions.current));
        }
        for (key, is_found) in found.nested {
            let nested =
                Lookup { key: Key::new(&key), merge: None, is_found, is_nested: true, is_certain };
            self.log.lookups.push((nested, self.conditions.current));
        }
        if let (Some(value), Some(bound)) = (&found.value, &found.bound) {
            self.log.bounds.add(value, &[bound]);
        }
        let value = found.value.map(|value| self.as_looked_up(value));
        Ok(value.map(|value| self.provenance.of_data(value, question.key)))
    }
}

fn lookup(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let options = call.arguments.iter().take(2).find(|it| matches!(view(it), View::Hash(_)));
    let Some(options) = options else {
        let (names, ty, merge, default) =
            (call.get(0), call.get(1), call.get(2), call.arguments.get(3));
        if default.is_some() && call.block.is_some() {
            return Err(call.error("cannot take both a default and a lambda"));
        }
        return answer(
            call,
            &Request { names, ty, merge, default, options: &UNDEF, is_legacy: false },
        );
    };
    if let View::Hash(map) = view(options)
        && let Some(unknown) =
            map.iter().find(|it| !OPTIONS.contains(&it.key.as_str().unwrap_or_default()))
    {
        return Err(call.error(&format!("has no option `{}`", unknown.key)));
    }
    let given = |name| option(options, name).unwrap_or(&UNDEF);
    let names = if call.arguments.len() == 1 { given("name") } else { call.get(0) };
    let default = option(options, "default_value");
    answer(
        call,
        &Request {
            names,
            ty: given("value_type"),
            merge: given("merge"),
            default,
            options,
            is_legacy: false,
        },
    )
}

fn hiera(call: &mut Call<'_, '_>, merge: &str) -> Outcome<Value> {
    // One array may hold all the arguments.
    let arguments = match call.arguments {
        [only] if matches!(view(only), View::Array(_)) => &call.array(0)?[..],
        all => all,
    };
    if arguments.get(2).is_some_and(|level| !is_undef(level)) && call.evaluator.host.has_hiera_3() {
        // The third argument adds a level to such a hierarchy.
        return unseen(call, opaque::derived("hiera", &[&Value::list(arguments.to_vec())]));
    }
    let default = arguments.get(1).filter(|_| call.block.is_none());
    let names = arguments.first().unwrap_or(&UNDEF);
    answer(
        call,
        &Request {
            names,
            ty: &UNDEF,
            merge: &Value::string(merge),
            default,
            options: &UNDEF,
            is_legacy: true,
        },
    )
}

fn hiera_include(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let classes = hiera(call, "unique")?;
    if is_undef(&classes) {
        return Err(call.error("finds no classes"));
    }
    if matches!(view(&classes), View::Array(list) if list.is_empty()) {
        return Ok(Value::NULL);
    }
    call.evaluator.call_function("include".into(), &[classes], None, call.span)
}

/// Any key may be read, so no change of the data is certain to miss this place.
fn unseen(call: &mut Call<'_, '_>, cause: Value) -> Outcome<Value> {
    call.evaluator.add_gap(cause.clone(), call.span);
    call.evaluator.add_unseen_lookup(cause, call.span);
    Err(Stop::Unsupported)
}

fn answer(call: &mut Call<'_, '_>, request: &Request<'_>) -> Outcome<Value> {
    if let Some(keys) = call.evaluator.outline.as_mut().and_then(|it| it.keys.as_mut()) {
        keys.push((request.names.clone(), call.span));
        return Err(Stop::Unsupported);
    }
    if [request.names, request.merge].into_iter().any(opaque::is_in) {
        let result = unseen(call, opaque::derived("lookup", &[request.names, request.merge]));
        call.evaluator.narrow_blind_spot(request.names);
        return result;
    }
    let ty = match view(request.ty) {
        View::Type(text) => Some(call.evaluator.type_named(text, call.span)?),
        View::Undef | View::Opaque | View::Reference(_) => None,
        _ => {
            return Err(call
                .error("expects a type as its second argument")
                .hint("the default is the fourth"));
        }
    };
    let names = flattened([request.names]);
    let value = match (search(call, request, &names)?, request.default, call.block) {
        (Some(found), Some(default), _) if opaque::is_any(&found) => {
            let value = opaque::derived("default", &[&found, default]);
            call.evaluator.log.bounds.add(&value, &[&found, default]);
            value
        }
        // The lambda gives the value if no level has the key, so the data does not bound it.
        (Some(found), _, Some(_)) if opaque::is_any(&found) => {
            opaque::derived("default", &[&found])
        }
        (Some(found), ..) => found,
        (None, _, Some(_)) => call.yield_to(std::slice::from_ref(request.names))?,
        (None, Some(default), None) => default.clone(),
        (None, None, None) => {
            if let Some(unseen) = call.evaluator.host.unseen_value(&shown(request.names)) {
                return Ok(unseen);
            }
            let message = format!("no level has the key `{}`", shown(request.names));
            return call.evaluator.tolerate(
                Stop::error(call.span, message).hint("set it in the data, or pass a default"),
            );
        }
    };
    match ty.and_then(|ty| call.evaluator.require_type(&ty, &value, call.span)) {
        Some(mismatch) => Err(Stop::error(
            call.span,
            format!("wrong type for `{}`: {mismatch}", shown(request.names)),
        )),
        None => Ok(value),
    }
}

fn search(
    call: &mut Call<'_, '_>,
    request: &Request<'_>,
    names: &[Value],
) -> Outcome<Option<Value>> {
    let given = |source, name: &Value| match option(request.options, source).map(view) {
        Some(View::Hash(map)) => map.get(key_of(name)).cloned(),
        _ => None,
    };
    let merge = Some(request.merge).filter(|merge| !is_undef(merge));
    // Both hashes also give variables to the tokens in the data.
    let entries =
        |source| option(request.options, source).and_then(Value::as_map).into_iter().flatten();
    let mut extra: Vec<_> = entries("override").cloned().collect();
    for default in entries("default_values_hash") {
        if call.evaluator.find_variable(&Variable::named(&default.key.to_string())).is_none() {
            extra.push(default.clone());
        }
    }
    for name in names {
        let key = text_of(name).ok_or_else(|| call.error("expects a String as the key"))?;
        let logged = call.evaluator.log.lookups.len();
        let found = match given("override", name) {
            Some(value) => Some(value),
            None => call.evaluator.look_up_with(
                Question { merge, is_legacy: request.is_legacy, ..Question::plain(key) },
                &extra,
                call.span,
            )?,
        };
        if name.contains_marks()
            && let Some((lookup, _)) = call.evaluator.log.lookups.get_mut(logged)
        {
            lookup.key = Key::new(&shown(name));
        }
        if let Some(mut found) = found {
            // In Puppet, the tokens that look up keys read both hashes too.
            let is_given = |(lookup, _): &(Lookup, _)| {
                let key = lookup.key.to_value();
                lookup.is_nested
                    && (given("override", &key).is_some()
                        || !lookup.is_found && given("default_values_hash", &key).is_some())
            };
            let lookups = &mut call.evaluator.log.lookups[logged..];
            if lookups.iter().any(is_given) {
                for (lookup, _) in lookups {
                    lookup.is_certain &= !lookup.is_nested;
                }
                found = opaque::derived(call.name, &[&found, request.options]);
            }
            return Ok(Some(found.marked(secrecy(name.marks()))));
        }
    }
    Ok(names.iter().find_map(|name| given("default_values_hash", name)))
}

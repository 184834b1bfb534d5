//! Functions that declare, ask about the catalog, log, or end the evaluation.

use strata_value::{Key, Seq, Value};

use super::Effect::{
    CallsByName, ChangesCatalog, DeclaresHash, Includes, Leaves, ReadsCatalog, TestsDefinition,
};
use super::Flow::Own;
use super::{Builtin, Call, MANY, builtin};
use crate::ast::Variable;
use crate::eval::declarations::{Attributes, Statement};
use crate::eval::stop::{Exit, Outcome, Stop};
use crate::value::compare;
use crate::value::text::{Text, shown};
use crate::value::{self, View, flattened, key_value, reference, secrecy, view};
use crate::{SECRET, opaque};

pub(super) const ALL: &[Builtin] = &[
    builtin("include", 1..=MANY, Own, |call| include(call, |_, _| Ok(()))).with(Includes),
    builtin("contain", 1..=MANY, Own, contain).with(Includes),
    builtin("require", 1..=MANY, Own, require).with(Includes),
    builtin("create_resources", 2..=3, Own, create_resources).with(DeclaresHash).legacy(),
    builtin("realize", 1..=MANY, Own, realize).with(ChangesCatalog),
    builtin("defined", 1..=MANY, Own, defined).with(TestsDefinition),
    builtin("tag", 0..=MANY, Own, tag).with(ChangesCatalog),
    builtin("tagged", 0..=MANY, Own, tagged).with(ReadsCatalog),
    builtin("fail", 0..=MANY, Own, fail).with(Leaves),
    builtin("notice", 0..=MANY, Own, notice),
    builtin("alert", 0..=MANY, Own, nothing),
    builtin("crit", 0..=MANY, Own, nothing),
    builtin("debug", 0..=MANY, Own, nothing),
    builtin("emerg", 0..=MANY, Own, nothing),
    builtin("err", 0..=MANY, Own, nothing),
    builtin("info", 0..=MANY, Own, nothing),
    builtin("warning", 0..=MANY, Own, nothing),
    builtin("return", 0..=1, Own, |call| Err(exit(call, Exit::Return))).with(Leaves),
    builtin("next", 0..=1, Own, |call| Err(exit(call, Exit::Next))),
    builtin("break", 0..=0, Own, |call| Err(exit(call, Exit::Break))),
    builtin("import", 0..=MANY, Own, |call| Err(call.error("is no longer supported"))),
    builtin("call", 1..=MANY, Own, call_by_name).with(CallsByName),
];

#[expect(clippy::unnecessary_wraps, reason = "all functions have this type")]
pub(super) fn nothing(_: &mut Call<'_, '_>) -> Outcome<Value> {
    Ok(Value::NULL)
}

fn exit(call: &Call<'_, '_>, kind: Exit) -> Stop {
    Stop::Exit(kind, Box::new((call.get(0).clone(), call.span)))
}

/// Includes the classes in the arguments, and calls `then` with each.
pub(super) fn include(
    call: &mut Call<'_, '_>,
    then: fn(&mut Call<'_, '_>, usize) -> Outcome<()>,
) -> Outcome<Value> {
    let classes = call.evaluator.include(call.arguments, call.span)?;
    for class in &classes {
        then(call, *class)?;
    }
    if call.arguments.iter().any(opaque::is_in) {
        return Err(Stop::Unsupported);
    }
    Ok(Value::list(Seq::of_exact(
        classes.iter().map(|class| call.evaluator.resources[*class].as_value()),
    )))
}

fn contain(call: &mut Call<'_, '_>) -> Outcome<Value> {
    include(call, |call, class| {
        let evaluator = &mut *call.evaluator;
        let place = strata_value::Origin::at(call.span.start);
        let container = (evaluator.scopes.current().resource, evaluator.conditions.current, place);
        evaluator.resources[class].containers.push(container);
        Ok(())
    })
}

fn require(call: &mut Call<'_, '_>) -> Outcome<Value> {
    call.evaluator.stop_recording_outside_body();
    let unknown: Vec<_> = flattened(call.arguments).into_iter().filter(opaque::is).collect();
    let own = call.evaluator.scopes.current().resource;
    if !unknown.is_empty() {
        call.evaluator.append_references(own, Key::new("require"), unknown, call.span)?;
    }
    include(call, |call, class| {
        let own = call.evaluator.scopes.current().resource;
        let class = call.evaluator.resources[class].as_value();
        call.evaluator.append_references(own, Key::new("require"), vec![class], call.span)
    })
}

fn create_resources(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let (ty, marks) = match call.view(0) {
        View::String(ty) => {
            let name = ty.trim_start_matches('@');
            (Value::string(name).marked(call.get(0).marks()), ty.len() - name.len())
        }
        View::Opaque => (call.get(0).clone(), 0),
        _ => return Err(call.wrong(0, "the name of a type")),
    };
    let span = call.span;
    let statement =
        Statement { is_virtual: marks > 0, is_exported: marks > 1, ..Statement::new(&ty, span) };
    let defaults = if call.arguments.len() > 2 {
        call.evaluator.attributes_in(call.get(2), span)?
    } else {
        Attributes::default()
    };
    for (titles, attributes) in instances(call, 1)? {
        let mut attributes = call.evaluator.attributes_in(&attributes, span)?;
        attributes.fill_from(&defaults);
        for title in flattened([&titles]) {
            call.evaluator.declare_copy(statement, &title, &attributes)?;
        }
    }
    Ok(Value::NULL)
}

/// Lists the titles and attributes in a hash. An opaque one gives a single entry that stands for all.
pub(super) fn instances(call: &mut Call<'_, '_>, at: usize) -> Outcome<Vec<(Value, Value)>> {
    let hash = call.get(at);
    if opaque::is(hash) {
        return Ok(vec![(opaque::derived("keys", &[hash]), opaque::derived("values", &[hash]))]);
    }
    let marks = secrecy(hash.marks());
    let mut instances = Vec::new();
    for entry in call.hash(at)? {
        let attributes = call.evaluator.provenance.part_of(entry.value.clone().marked(marks), hash);
        instances.push((key_value(entry).marked(marks), attributes));
    }
    Ok(instances)
}

#[expect(clippy::unnecessary_wraps, reason = "all functions have this type")]
fn realize(call: &mut Call<'_, '_>) -> Outcome<Value> {
    for unknown in flattened(call.arguments).into_iter().filter(opaque::is) {
        call.evaluator.add_gap(unknown, call.span);
    }
    call.evaluator.realize(call.arguments, call.span);
    Ok(Value::NULL)
}

fn defined(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut doubts = Vec::new();
    for at in 0..call.arguments.len() {
        let answer = is_defined(call, at)?;
        match view(&answer) {
            View::Bool(true) => return Ok(answer),
            View::Bool(false) => {}
            _ => doubts.push(answer),
        }
    }
    Ok(if doubts.is_empty() {
        Value::bool(false)
    } else {
        opaque::derived("defined", &[&Value::list(doubts)])
    })
}

fn is_defined(call: &mut Call<'_, '_>, at: usize) -> Outcome<Value> {
    let argument = call.get(at);
    if let Some(text) = reference::text_of(argument) {
        return Ok(is_declared(call, text, argument));
    }
    if argument.marks().contains(SECRET) {
        // The catalog would list it among the files and facts that were looked for.
        return Err(Stop::Unsupported);
    }
    let name = match call.view(at) {
        View::String(name) => name.as_str(),
        View::Type(text) if text == "Class" || text == "Resource" => {
            return Err(call.error(&format!("needs a name after `{text}`")));
        }
        View::Type(text) => text.strip_circumfix("Type[", ']').unwrap_or(text),
        View::Opaque => return Ok(argument.clone()),
        _ => return Err(call.wrong(at, "a name or a reference")),
    };
    if let Some(variable) = name.strip_prefix('$') {
        let found = call.evaluator.find_variable(&Variable::named(variable));
        return Ok(found
            .as_ref()
            .filter(|it| opaque::is_any(it))
            .cloned()
            .unwrap_or(Value::bool(found.is_some())));
    }
    let name = reference::parts(name).map_or(name, |(_, title)| title.trim_matches(['\'', '"']));
    let lower_case = name.trim_start_matches("::").to_ascii_lowercase();
    if let Some(cause) = call.evaluator.missing_module(&lower_case) {
        return Ok(cause);
    }
    let exists = name == "main"
        || !name.is_empty()
            && (call.evaluator.definition(Key::new(&lower_case))?.is_some()
                || call.evaluator.resource_type(name)?.is_some());
    Ok(Value::bool(exists))
}

fn is_declared(call: &Call<'_, '_>, text: &str, reference: &Value) -> Value {
    let evaluator = &*call.evaluator;
    let doubt = match evaluator.find_resource(text).map(|id| evaluator.resources[id].condition) {
        Some(condition) if evaluator.conditions.holds(condition) => return Value::bool(true),
        Some(condition) => Some(evaluator.conditions.cause(condition).clone()),
        None if opaque::is(reference) => Some(reference.clone()),
        None => evaluator.may_exist(text),
    };
    doubt.map_or(Value::bool(false), |doubt| opaque::derived("defined", &[&doubt, reference]))
}

fn tag(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let own = call.evaluator.scopes.current().resource;
    call.evaluator.add_tags(own, &Value::list(call.arguments.to_vec()))?;
    Ok(Value::NULL)
}

fn tagged(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let evaluator = &*call.evaluator;
    let own = evaluator.scopes.current().resource;
    let answers = call.arguments.iter().map(|tag| {
        let text = value::text_of(tag)?;
        let answer =
            compare::any([evaluator.is_tagged(own, text), evaluator.is_any_class_tagged(text)]);
        answer.filter(|it| *it || evaluator.resources.unseen.is_none())
    });
    compare::all(answers).map(Value::bool).ok_or(Stop::Unsupported)
}

fn fail(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let words: Vec<_> = call.arguments.iter().map(shown).collect();
    Err(Stop::error(call.span, words.join(" ")))
}

fn notice(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let mut text = Text::default();
    for (at, argument) in call.arguments.iter().enumerate() {
        text.text.push_str(if at == 0 { "" } else { " " });
        call.evaluator.append(&mut text, argument, call.span)?;
    }
    call.spend(10)?;
    let condition = call.evaluator.conditions.current;
    call.evaluator.log.notices.push((text.into_value(), condition));
    Ok(Value::NULL)
}

fn call_by_name(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if call.get(0).marks().contains(SECRET) {
        return Err(Stop::Unsupported);
    }
    if let (View::Deferred, [deferred]) = (call.view(0), call.arguments) {
        return super::deferred::resolved(call, deferred);
    }
    let name = Key::new(call.string(0)?);
    call.evaluator.call_function(name, &call.arguments[1..], call.block, call.span)
}

//! The functions of stdlib that declare resources, or read the catalog or the scope.

use arcstr::ArcStr;
use strata_value::{Key, Value};

use crate::eval::collectors::reference_text;
use crate::eval::declarations::{Attributes, Statement};
use crate::eval::stop::{Outcome, Stop};
use crate::functions::Effect::{
    ChangesCatalog, DeclaresHash, DeclaresTitles, ReadsCatalog, ReadsFacts, ReadsFile,
    ReadsNamedFact, TestsFunction,
};
use crate::functions::FileUse::Metadata;
use crate::functions::Flow::{Names, Own, Reads};
use crate::functions::catalog::{instances, nothing};
use crate::functions::collections::{dig, dotted, variable_along};
use crate::functions::{Builtin, Call, MANY, builtin};
use crate::opaque;
use crate::value::compare::{self, ruby_equals};
use crate::value::text::{Text, ruby, shown};
use crate::value::{self, View, flattened, is_undef, reference, text_of, view};

pub(super) const ALL: &[Builtin] = &[
    builtin("ensure_resource", 2..=3, Own, ensure_resource).with(DeclaresTitles),
    builtin("ensure_resources", 2..=3, Own, ensure_resources).with(DeclaresHash),
    builtin("ensure_packages", 1..=2, Own, ensure_packages).with(ChangesCatalog),
    builtin("defined_with_params", 1..=2, Own, defined_with_params).with(ReadsCatalog),
    builtin("getparam", 2..=2, Reads, getparam).with(ReadsCatalog),
    builtin("assert_private", 0..=1, Own, assert_private),
    builtin("deprecation", 2..=MANY, Own, deprecation),
    builtin("fact", 1..=1, Names, |call| fact(call, &dotted(call, call.string(0)?)?))
        .with(ReadsNamedFact),
    builtin("has_interface_with", 1..=2, Reads, has_interface_with)
        .with(ReadsFacts(&["networking"])),
    builtin("has_function", 1..=1, Names, has_function).with(TestsFunction),
    builtin("load_module_metadata", 1..=2, Names, load_module_metadata)
        .with(ReadsFile(Metadata))
        .legacy(),
];

fn optional_attributes(call: &mut Call<'_, '_>, hash: &Value) -> Outcome<Attributes> {
    if is_undef(hash) {
        Ok(Attributes::default())
    } else {
        call.evaluator.attributes_in(hash, call.span)
    }
}

/// Whether a resource has these attributes, or `None` if an opaque value decides.
fn has_attributes(call: &Call<'_, '_>, id: usize, wanted: &Attributes) -> Option<bool> {
    let answers = wanted.known.iter().map(|attribute| {
        let own = call.evaluator.attribute_of(id, attribute.name);
        let is_equal = ruby_equals(&own, &attribute.value);
        (is_equal || !opaque::is_in(&own) && !opaque::is_in(&attribute.value)).then_some(is_equal)
    });
    compare::all(answers.chain(wanted.others.as_ref().map(|_| None)))
}

/// Declares each title, unless the catalog has it with these attributes.
fn ensure(
    call: &mut Call<'_, '_>,
    ty: &Value,
    titles: &Value,
    attributes: &Attributes,
) -> Outcome<()> {
    let type_name = Text::of(ty).text;
    for title in flattened([titles]) {
        let title = if matches!(view(&title), View::Int(_)) {
            Text::of(&title).into_value()
        } else {
            title
        };
        let evaluator = &*call.evaluator;
        let existing =
            evaluator.find_resource(&reference::text(&type_name, &Text::of(&title).text));
        let existing =
            existing.filter(|id| evaluator.conditions.holds(evaluator.resources[*id].condition));
        // If the attributes differed, the host would not compile.
        if existing.is_some_and(|id| has_attributes(call, id, attributes) != Some(false)) {
            continue;
        }
        let statement = Statement::new(ty, call.span);
        let reference = call.evaluator.declare_copy(statement, &title, attributes)?;
        call.evaluator.join_with_candidates(&reference);
    }
    Ok(())
}

fn ensure_resource(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let attributes = optional_attributes(call, call.get(2))?;
    ensure(call, call.get(0), call.get(1), &attributes)?;
    Ok(Value::NULL)
}

fn ensure_resources(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let defaults = optional_attributes(call, call.get(2))?;
    for (title, own) in instances(call, 1)? {
        let mut attributes = optional_attributes(call, &own)?;
        attributes.fill_from(&defaults);
        ensure(call, call.get(0), &title, &attributes)?;
    }
    Ok(Value::NULL)
}

/// `present` and `installed` mean the same, and the version of stdlib decides which one it writes.
fn ensure_packages(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let version = call.evaluator.stdlib_version().unwrap_or(super::USUAL_VERSION);
    let installed = Value::string(if version < 8 { "present" } else { "installed" });
    let is_synonym =
        |it: &Value| text_of(it).is_some_and(|it| it == "present" || it == "installed");
    let name = Key::new("ensure");
    let mut defaults = optional_attributes(call, call.get(1))?;
    defaults.known.retain(|it| it.name != name || !is_synonym(&it.value));
    defaults.fill_from(
        &call.evaluator.attributes_in(&value::hash([(name.to_value(), installed)]), call.span)?,
    );

    let packages = match call.view(0) {
        View::Hash(_) => instances(call, 0)?,
        _ => flattened([call.get(0)]).into_iter().map(|title| (title, Value::NULL)).collect(),
    };
    for (title, own) in packages {
        let mut attributes = optional_attributes(call, &own)?;
        attributes.fill_from(&defaults);
        let existing =
            call.evaluator.find_resource(&reference::text("Package", &Text::of(&title).text));
        let declared = existing.map(|id| call.evaluator.attribute_of(id, name)).filter(is_synonym);
        if let Some(declared) = declared.filter(|_| version >= 9) {
            for attribute in
                attributes.known.iter_mut().filter(|it| it.name == name && is_synonym(&it.value))
            {
                attribute.value = declared.clone();
            }
        }
        ensure(call, &Value::string("package"), &title, &attributes)?;
    }
    Ok(Value::NULL)
}

fn defined_with_params(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let text =
        reference_text(call.get(0)).filter(|it| !it.ends_with("[]")).ok_or(Stop::Unsupported)?;
    let is_empty = text_of(call.get(1)).is_some_and(ArcStr::is_empty);
    let found = call.evaluator.find_resource(&text);
    let wanted = if is_empty || found.is_none() {
        Attributes::default()
    } else {
        optional_attributes(call, call.get(1))?
    };
    let evaluator = &*call.evaluator;
    let answer = match found {
        Some(id) if id == evaluator.scopes.current().resource => Some(false),
        Some(id) => has_attributes(call, id, &wanted)
            .filter(|it| !it || evaluator.conditions.holds(evaluator.resources[id].condition)),
        None => (evaluator.may_exist(&text).is_none() && !opaque::is(call.get(0))).then_some(false),
    };
    answer.map(Value::bool).ok_or(Stop::Unsupported)
}

fn getparam(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let text = reference_text(call.get(0)).ok_or(Stop::Unsupported)?;
    let name = call.string_or(1, "")?;
    let evaluator = &*call.evaluator;
    let value = match evaluator.find_resource(&text) {
        Some(id) if evaluator.conditions.holds(evaluator.resources[id].condition) => {
            evaluator.attribute_of(id, Key::new(name))
        }
        None if evaluator.may_exist(&text).is_none() => Value::NULL,
        _ => return Err(Stop::Unsupported),
    };
    Ok(if is_undef(&value) { Value::string("") } else { value })
}

fn assert_private(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if variable_along(call, "module_name", &[]) == variable_along(call, "caller_module_name", &[]) {
        return Ok(Value::NULL);
    }
    let source = call.evaluator.scopes.current().source;
    Err(Stop::error(
        call.span,
        if call.has(0) {
            shown(call.get(0))
        } else {
            format!("`{source}` is private to its module")
        },
    ))
}

/// Puppet 8 makes a deprecation an error, unless the call opts out.
fn deprecation(call: &mut Call<'_, '_>) -> Outcome<Value> {
    if !matches!(call.view(2), View::Bool(false)) {
        call.evaluator.refuse_if_strict(|| {
            Stop::error(call.span, format!("deprecated: {}", shown(call.get(1))))
        })?;
    }
    nothing(call)
}

fn fact(call: &mut Call<'_, '_>, path: &[Value]) -> Outcome<Value> {
    let facts = variable_along(call, "::facts", path);
    match dig(call, facts, path) {
        // The path leads below a string or a number.
        Err(Stop::Error(_)) => Ok(Value::NULL),
        other => other,
    }
}

fn has_interface_with(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let interfaces = fact(call, &["networking", "interfaces"].map(Value::string))?;
    // Before version 9, it reads the legacy facts.
    let is_modern = call.evaluator.stdlib_version().is_some_and(|version| version >= 9);
    let (View::Hash(interfaces), true) = (view(&interfaces), is_modern) else {
        return Err(Stop::Unsupported);
    };
    if !call.has(1) {
        return Ok(Value::bool(interfaces.get(Key::new(call.string(0)?)).is_some()));
    }
    let kind = Key::new(match call.string(0)? {
        "ipaddress" => "ip",
        "macaddress" => "mac",
        other => other,
    });
    let mut values = interfaces.iter().filter_map(|interface| interface.value.as_map()?.get(kind));
    Ok(Value::bool(values.any(|value| ruby(value) == ruby(call.get(1)))))
}

fn has_function(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let exists = call.evaluator.function(Key::new(call.string(0)?))?.is_some();
    if call.evaluator.environment.layout.lacks_modules() {
        return Err(Stop::Unsupported);
    }
    Ok(Value::bool(exists))
}

fn load_module_metadata(call: &mut Call<'_, '_>) -> Outcome<Value> {
    let name = call.string(0)?;
    let evaluator = &mut *call.evaluator;
    let directory =
        evaluator.environment.module(name, &mut evaluator.log.reads).ok_or(Stop::Unsupported)?;
    match evaluator
        .environment
        .text(&format!("{directory}/metadata.json"), &mut evaluator.log.reads)?
    {
        Some(file) => super::json::parse(file.text())
            .ok_or_else(|| call.error("finds an invalid `metadata.json`")),
        None if call.flag(1) => Ok(value::hash([])),
        None => Err(call.error("finds no `metadata.json`")),
    }
}

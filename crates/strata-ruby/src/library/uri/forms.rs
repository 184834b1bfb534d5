//! The escapes of `URI` and of its default parser.

use strata_value::Key;

use super::syntax::cut;
use crate::errors::ARGUMENT_ERROR;
use crate::library::escapes::{
    SAFE_IN_URI, decode, decode_form, encode, encode_form, escaped, has_valid_escapes,
};
use crate::library::options::{expect_string, parsed_str};
use crate::{Call, Method, Result, Type, Value, Vm, method};

pub(super) const OF_URI: &[Method] = &[
    method("encode_www_form_component", 1..=2, |vm, call| component(vm, sole(vm, call)?)),
    method("encode_www_form", 1..=2, encode_fields),
    method("decode_www_form", 1..=3, decode_fields),
    method("decode_www_form_component", 1..=2, |vm, call| {
        let text = parsed_str(vm, expect_string(vm, sole(vm, call)?)?)?;
        if !has_valid_escapes(&text) {
            return Err(vm.error(&ARGUMENT_ERROR, format!("invalid %-encoding ({})", &*text)));
        }
        Ok(vm.string(decode_form(&text)))
    }),
    // A server with an older Ruby still has these.
    method("escape encode unescape decode", 0..=2, |vm, call| {
        Err(vm.unsupported(format!("`URI.{}`, which Ruby 3.0 has removed", call.word())))
    }),
];

pub(super) const OF_PARSER: &[Method] = &[
    method("escape", 1..=2, escape),
    method("unescape", 1..=2, |vm, call| {
        Ok(vm.string(decode(&parsed_str(vm, expect_string(vm, sole(vm, call)?)?)?)))
    }),
];

fn sole(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match call.arguments {
        [argument] => Ok(*argument),
        _ => Err(vm.unsupported(format!("`{}` with options", call.word()))),
    }
}

fn escape(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = expect_string(vm, call.get(0))?;
    let Some(mut pattern) = call.optional(1) else {
        return Ok(vm.string(encode(vm, text, SAFE_IN_URI)?));
    };
    if vm.type_of(pattern)? == Type::String {
        let set = vm.send((&crate::core::regexp::REGEXP).into(), "escape", &[pattern])?;
        pattern = vm.regexp(&format!("[{}]", &*vm.str(set)?))?;
    }
    let block = vm.native_proc(1, |vm, call| {
        Ok(vm.string(
            vm.text(call.get(0))?.bytes().iter().flat_map(|it| escaped(*it)).collect::<String>(),
        ))
    });
    // The caller's `$~` is not that of a library.
    let last_match = vm.last_match()?;
    let result =
        vm.call(&Call { block: Some(block), ..Call::new(text, Key::new("gsub"), &[pattern]) });
    vm.reading(|| vm.set_last_match(last_match));
    result
}

fn component(vm: &Vm<'_>, value: Value) -> Result {
    vm.traced(|| encode_form(vm, vm.to_s(value)?, "*-._"))
}

fn encode_fields(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let given = sole(vm, call)?;
    if !matches!(vm.type_of(given)?, Type::Array | Type::Hash) {
        return Err(vm.unsupported("this kind of form"));
    }
    let join = |parts: Vec<Value>, separator: &str| {
        vm.send(vm.array(parts), "join", &[vm.string(separator)])
    };
    let listed =
        |value| vm.items(vm.as_array(value, "to_ary")?.unwrap_or_else(|| vm.array([value])));
    let mut fields = Vec::new();
    for pair in vm.items(vm.send(given, "to_a", &[])?)?.iter() {
        let pair = listed(*pair)?;
        let name = component(vm, pair.first().copied().into())?;
        let values = pair.get(1).copied().into();
        if vm.is_nil(values)? {
            fields.push(name);
            continue;
        }
        let mut repeated = Vec::new();
        for value in listed(values)?.iter() {
            repeated.push(if vm.is_nil(*value)? {
                *value
            } else {
                join(vec![name, component(vm, *value)?], "=")?
            });
        }
        fields.push(join(repeated, "&")?);
    }
    join(fields, "&")
}

fn decode_fields(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = parsed_str(vm, expect_string(vm, sole(vm, call)?)?)?;
    if !text.is_ascii() {
        return Err(
            vm.error_in_own_words(&ARGUMENT_ERROR, "a form must have only ASCII characters")
        );
    }
    let decoded = |text| vm.string(&*String::from_utf8_lossy(decode_form(text).bytes()));
    let mut fields = Vec::new();
    for field in text.split_terminator('&') {
        vm.spend(4)?;
        let (name, value) = cut(field, '=');
        fields.push(vm.array([decoded(name), decoded(value.unwrap_or_default())]));
    }
    Ok(vm.array(fields))
}

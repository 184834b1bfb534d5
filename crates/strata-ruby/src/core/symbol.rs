//! `Symbol`. Most of its methods are those of its name.

use super::comparable::COMPARABLE;
use super::object::is_same;
use super::string::encoding::{Known, narrowest};
use crate::call::word;
use crate::{Builtin, Call, MANY, OBJECT, Result, Ruby, Type, Value, View, Vm, method};

pub(crate) static SYMBOL: Builtin =
    Builtin::class("Symbol", &OBJECT).includes(&[&COMPARABLE]).methods(&[&[
        method("== ===", 1..=1, |vm, call| Ok(is_same(vm, call.this, call.get(0))?.into())),
        method("to_sym intern", 0..=0, |_, call| Ok(call.this)),
        method("to_s id2name", 0..=0, |vm, call| string(vm, call.this)),
        method("name", 0..=0, |vm, call| Ok(vm.freeze(string(vm, call.this)?))),
        method("to_proc", 0..=0, |vm, call| Ok(vm.symbol_proc(vm.name(call.this)?))),
        method("inspect", 0..=0, inspect),
        method("encoding", 0..=0, |vm, call| {
            let is_ascii = vm.text(string(vm, call.this)?)?.is_ascii();
            if is_ascii { Known::Ascii } else { Known::Utf8 }.object(vm)
        }),
        method("<=> casecmp casecmp?", 1..=1, |vm, call| match vm.type_of(call.get(0))? {
            Type::Symbol => of_name(vm, &Call { arguments: &[string(vm, call.get(0))?], ..*call }),
            _ => Ok(Value::NIL),
        }),
        method(
            "=~ [] slice empty? length size match match? start_with? end_with?",
            0..=MANY,
            of_name,
        ),
        method("upcase downcase capitalize swapcase succ next", 0..=MANY, |vm, call| {
            vm.send(of_name(vm, call)?, "to_sym", &[])
        }),
    ]]);

/// Reads a value, and returns its name if it is a symbol.
pub(super) fn name_of(ruby: &Ruby, value: Value) -> Result<Option<&'static str>> {
    Ok(if let View::Symbol(name) = ruby.view(value)? { Some(word(name)) } else { None })
}

fn string(ruby: &Ruby, symbol: Value) -> Result {
    Ok(name_of(ruby, symbol)?.map(|name| ruby.string(narrowest(name))).into())
}

fn of_name(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.call(&Call { this: string(vm, call.this)?, ..*call })
}

fn inspect(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let name = name_of(vm, call.this)?.unwrap_or_default();
    vm.spend(name.len() / 2)?;
    let mut out = String::new();
    strata_ruby_text::inspect_symbol(name, &mut out);
    // Ruby 3.1 takes some of these for setters, and omits the quotes.
    if out.ends_with("=\"") {
        return Err(vm.unsupported("`inspect` of this symbol"));
    }
    Ok(vm.string(out))
}

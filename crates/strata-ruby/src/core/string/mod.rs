//! `String`

mod characters;
mod comparing;
mod dump;
pub(super) mod encoding;
mod format;
mod indexing;
mod joining;
mod letters;
mod packing;
mod searching;
mod splitting;
mod substitution;
mod successor;
mod trimming;

pub(super) use comparing::is_string;
pub(super) use format::FUNCTIONS;
pub(crate) use packing::PACKING;
pub(super) use searching::find;

use super::{comparable, numeric, regexp, symbol};
use crate::errors::{COMPATIBILITY_ERROR, RANGE_ERROR};
use crate::{Builtin, Call, OBJECT, Result, Ruby, Text, Value, View, Vm, library};

pub(crate) static STRING: Builtin = Builtin::class("String", &OBJECT)
    .includes(&[&comparable::COMPARABLE])
    .class_methods(&[joining::CLASS_METHODS])
    .methods(&[
        characters::METHODS,
        comparing::METHODS,
        dump::METHODS,
        encoding::METHODS,
        format::METHODS,
        indexing::METHODS,
        joining::METHODS,
        letters::METHODS,
        packing::METHODS,
        searching::METHODS,
        splitting::METHODS,
        substitution::METHODS,
        successor::METHODS,
        trimming::METHODS,
        numeric::OF_STRING,
        library::OF_STRING,
    ]);

pub(super) static ALL: &[&Builtin] =
    &[&STRING, &encoding::ENCODING, &symbol::SYMBOL, &regexp::REGEXP, &regexp::MATCH_DATA];

/// Like [`Ruby::text`], for a method that does not pass over the string.
fn glance(ruby: &Ruby, value: Value) -> Result<Text> {
    if let View::String(text) = ruby.view(value)? { Ok(text) } else { ruby.text(value) }
}

/// Like [`glance`], for a method that counts characters.
fn counted(ruby: &Ruby, value: Value) -> Result<Text> {
    let text = glance(ruby, value)?;
    ruby.spend(text.price_of_counting())?;
    Ok(text)
}

/// Reads a string to look for in another. Wherever its bytes occur there, they are whole characters.
pub(super) fn operand(ruby: &Ruby, within: &Text, value: Value) -> Result<Text> {
    let text = ruby.text(value)?;
    if !text.goes_with(within) {
        return Err(
            ruby.error_in_own_words(&COMPATIBILITY_ERROR, "incompatible character encodings")
        );
    }
    if text.is_broken() { Err(ruby.unsupported("a search for invalid UTF-8")) } else { Ok(text) }
}

/// Resolves an index, which counts from the end if it is negative. It may be the end itself.
pub(super) fn position(index: i64, length: usize) -> Option<usize> {
    let distance = usize::try_from(index.unsigned_abs()).ok().filter(|it| *it <= length)?;
    Some(if index < 0 { length - distance } else { distance })
}

/// Returns the name of a method without its `!`. With one, the receiver must not be frozen.
fn begin_edit(ruby: &Ruby, call: &Call<'_>) -> Result<&'static str> {
    let Some(name) = call.word().strip_suffix('!') else { return Ok(call.word()) };
    ruby.check_unfrozen(call.this).map(|()| name)
}

/// Ends a method whose form with `!` changes the receiver, or gives nil if nothing has changed.
fn end_edit(ruby: &Ruby, call: &Call<'_>, result: Value, has_changed: bool) -> Result {
    if !call.word().ends_with('!') {
        return Ok(result);
    }
    if !has_changed {
        return Ok(Value::NIL);
    }
    ruby.replace_string(call.this, result).map(|()| call.this)
}

/// Like [`end_edit`], with new bytes in the encoding of the old ones.
fn rewritten(ruby: &Ruby, call: &Call<'_>, old: &Text, new: impl Into<Vec<u8>>) -> Result {
    let new = old.with_bytes(new);
    ruby.check_bytes(new.size())?;
    let has_changed = new != *old;
    end_edit(ruby, call, ruby.string(new), has_changed)
}

/// Ends a method such as `chars` or `each_char`: it yields the items, or lists them.
fn yield_or_list(vm: &Vm<'_>, call: &Call<'_>, items: impl Iterator<Item = Value>) -> Result {
    if call.block.is_none() && call.word().starts_with("each_") {
        return super::enumerator::of(vm, call);
    }
    let mut list = Vec::new();
    for item in items {
        vm.spend(1)?;
        if let Some(block) = call.block {
            vm.call_block(block, &[item])?;
        } else {
            list.push(item);
            vm.check_elements(list.len())?;
        }
    }
    Ok(if call.block.is_some() { call.this } else { vm.array(list) })
}

/// Returns the values of some keywords, or nil. Any other keyword is an obstacle.
fn keywords<const N: usize>(ruby: &Ruby, call: &Call<'_>, names: [&str; N]) -> Result<[Value; N]> {
    let mut values = [Value::NIL; N];
    let Some(hash) = call.split_keywords().1 else { return Ok(values) };
    for (key, value) in ruby.table(hash)?.pairs() {
        let name = symbol::name_of(ruby, key)?;
        let at = names.iter().position(|it| Some(*it) == name);
        values[at.ok_or_else(|| ruby.unsupported(format!("this option of `{}`", call.name)))?] =
            value;
    }
    Ok(values)
}

/// Returns the arguments before the keywords.
fn positional<'a>(
    ruby: &Ruby,
    call: &Call<'a>,
    arity: std::ops::RangeInclusive<usize>,
) -> Result<&'a [Value]> {
    let arguments = call.split_keywords().0;
    ruby.check_arity(arguments.len(), &arity).map(|()| arguments)
}

/// Reads an argument that Ruby keeps in 32 bits.
pub(super) fn small_integer(ruby: &Ruby, value: Value) -> Result<i64> {
    let number = ruby.integer(value)?;
    if i32::try_from(number).is_ok() {
        Ok(number)
    } else {
        Err(ruby.error_in_own_words(&RANGE_ERROR, "the integer does not fit 32 bits"))
    }
}

/// Fails if a block has changed the string that its method walks. Ruby would have seen some of the new bytes.
fn check_unchanged(ruby: &Ruby, string: Value, before: &Text) -> Result<()> {
    if ruby.reading(|| ruby.text(string)).0? == *before {
        return Ok(());
    }
    Err(ruby.unsupported("a change of a string during a loop over it"))
}

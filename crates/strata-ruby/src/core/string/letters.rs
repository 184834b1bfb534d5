//! Changes a string character by character.

use strata_ruby_text::{Selector, case};

use super::{begin_edit, end_edit, rewritten};
use crate::core::symbol::name_of;
use crate::errors::ARGUMENT_ERROR;
use crate::{Call, MANY, Method, Result, Ruby, Text, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("upcase upcase! downcase downcase!", 0..=MANY, change_case),
    method("capitalize capitalize! swapcase swapcase!", 0..=MANY, change_case),
    method("count", 1..=MANY, count),
    method("delete delete! squeeze squeeze!", 0..=MANY, remove),
    method("tr tr! tr_s tr_s!", 2..=2, translate),
];

pub(super) fn with_known_case<'t>(ruby: &Ruby, text: &'t Text) -> Result<&'t str> {
    ruby.spend(text.size())?;
    let text = ruby.valid(text)?;
    if text.chars().all(case::is_exact) {
        Ok(text)
    } else {
        Err(ruby.unsupported("the case of this letter"))
    }
}

fn change_case(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let only_ascii = match call.arguments {
        [] => text.is_narrow(),
        [option] if name_of(vm, *option)? == Some("ascii") && !text.is_broken() => true,
        _ => return Err(vm.unsupported("this option for a change of case")),
    };
    let name = begin_edit(vm, call)?;
    if text.size() == 0 && call.word() == "capitalize" {
        return Ok(call.this);
    }
    if !only_ascii {
        let change = match name {
            "upcase" => str::to_uppercase,
            "downcase" => case::downcase,
            "capitalize" => case::capitalize,
            _ => case::swapcase,
        };
        return rewritten(vm, call, &text, change(with_known_case(vm, &text)?));
    }
    let mut bytes = text.bytes().to_ascii_lowercase();
    match name {
        "upcase" => bytes.make_ascii_uppercase(),
        "capitalize" => bytes[..text.size().min(1)].make_ascii_uppercase(),
        "swapcase" => {
            for (new, old) in bytes.iter_mut().zip(text.bytes()) {
                if new == old {
                    new.make_ascii_uppercase();
                }
            }
        }
        _ => {}
    }
    rewritten(vm, call, &text, bytes)
}

/// Reads a selector, and pays for trying it on each character of a string.
fn selector(
    ruby: &Ruby,
    text: &Text,
    value: Value,
    parse: fn(&str) -> Option<Selector>,
) -> Result<Selector> {
    let written = ruby.str(value)?;
    ruby.spend((text.size() + 8).saturating_mul(written.len() + 8) / 64)?;
    parse(&written).ok_or_else(|| {
        ruby.error_in_own_words(&ARGUMENT_ERROR, "invalid range in string transliteration")
    })
}

fn selectors(ruby: &Ruby, text: &Text, call: &Call<'_>) -> Result<Vec<Selector>> {
    call.arguments.iter().map(|it| selector(ruby, text, *it, Selector::new)).collect()
}

fn count(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let selectors = selectors(vm, &text, call)?;
    Ok(vm.valid(&text)?.matches(|c| selectors.iter().all(|it| it.contains(c))).count().into())
}

fn remove(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let deletes = call.word().starts_with("delete");
    if deletes && text.size() == 0 {
        return rewritten(vm, call, &text, "");
    }
    vm.check_arity(call.arguments.len(), &(usize::from(deletes)..=MANY))?;
    let selectors = selectors(vm, &text, call)?;
    begin_edit(vm, call)?;
    let old = vm.valid(&text)?;
    let new = if deletes {
        old.replace(|c| selectors.iter().all(|it| it.contains(c)), "")
    } else {
        strata_ruby_text::squeeze(old, &selectors)
    };
    rewritten(vm, call, &text, new)
}

fn translate(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    vm.text(call.get(0))?;
    // Ruby notices a backward range here only if it gets that far.
    if Selector::list(&vm.str(call.get(1))?).is_none() {
        return Err(vm.unsupported("a backward range in `tr`"));
    }
    if text.size() == 0 {
        return rewritten(vm, call, &text, "");
    }
    let from = selector(vm, &text, call.get(0), Selector::new)?;
    let to = selector(vm, &text, call.get(1), Selector::list)?;
    let squeezes = begin_edit(vm, call)? == "tr_s";
    let mut out = String::with_capacity(text.size());
    let mut previous = None;
    let mut has_matched = false;
    for c in vm.valid(&text)?.chars() {
        if from.contains(c) {
            has_matched = true;
            let new = from.translate(c, &to);
            if !squeezes || new != previous {
                out.extend(new);
            }
            previous = new;
        } else {
            out.push(c);
            previous = None;
        }
    }
    vm.check_bytes(out.len())?;
    end_edit(
        vm,
        call,
        vm.string(if out.is_ascii() { text.with_bytes(out) } else { out.into() }),
        has_matched,
    )
}

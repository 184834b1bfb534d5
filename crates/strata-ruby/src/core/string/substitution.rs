//! `sub` and `gsub`. The bytes that stay keep their pieces, and a replacement gets the marks of what it replaces.

use strata_ruby_text::matches::Replacement;

use super::{begin_edit, check_unchanged, end_edit};
use crate::core::enumerator;
use crate::core::regexp::Matcher;
use crate::{Call, MANY, Method, Result, Type, Vm, method};

pub(super) const METHODS: &[Method] = &[method("sub sub! gsub gsub!", 0..=MANY, substitute)];

fn substitute(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let is_global = call.word().starts_with("gsub");
    // `sub!` checks its arguments first.
    if is_global {
        begin_edit(vm, call)?;
    }
    let required = if is_global || call.block.is_some() { 1 } else { 2 };
    vm.check_arity(call.arguments.len(), &(required..=2))?;
    let Some(with) = call.optional(1).or(call.block) else { return enumerator::of(vm, call) };
    let has_block = call.arguments.len() == 1;
    let (written, written_trace) = vm.reading(|| match vm.type_of(with)? {
        _ if has_block => Ok(None),
        Type::Hash => Ok(None),
        Type::Object if vm.responds_to(with, "to_hash")? => {
            Err(vm.unsupported("an implicit `to_hash`"))
        }
        _ => vm.str(with).map(Some),
    });
    let written = written?;

    let source = vm.source(call.this)?;
    let text = source.text();
    let matcher = Matcher::new(vm, call.get(0), text)?.marking(source.trace());
    let replacement = match &written {
        Some(written) => Some(
            Replacement::new(written, matcher.names())
                .ok_or_else(|| vm.unsupported("an unknown group in a replacement"))?,
        ),
        None => None,
    };

    begin_edit(vm, call)?;
    let out = vm.string(text.part(0..0));
    let mut done = 0;
    let mut last = None;
    while (is_global || last.is_none())
        && let Some(found) = matcher.after(last.as_ref())?
    {
        let whole = found.whole();
        source.copy_to(vm, out, done..whole.start)?;
        done = whole.end;
        let trace = vm.join(source.trace_of(vm, &whole), written_trace);
        if let Some(replacement) = &replacement {
            for (literal, range) in replacement.parts(&found.groups, text.size()) {
                vm.spend(1)?;
                if !literal.is_empty() {
                    vm.append_text(out, literal, trace)?;
                }
                source.copy_to(vm, out, range)?;
            }
        } else {
            matcher.publish(Some(&found));
            let old = [source.slice(vm, whole)];
            let new =
                if has_block { vm.call_block(with, &old)? } else { vm.send(with, "[]", &old)? };
            vm.append_as_it_is(out, vm.tainted(vm.to_s(new)?, trace))?;
        }
        last = Some(found);
    }
    source.copy_to(vm, out, done..text.size())?;
    check_unchanged(vm, call.this, text)?;
    // After `sub`, `$~` stays as the block has left it.
    if is_global || replacement.is_some() || last.is_none() {
        matcher.publish(last.as_ref());
    }
    end_edit(vm, call, out, last.is_some())
}

//! `Shellwords`

use super::data::opaque_piece;
use super::options::{expect_string, parsed_str};
use crate::errors::ARGUMENT_ERROR;
use crate::{Builtin, Result, Type, Value, Vm, method};

pub(super) static SHELLWORDS: Builtin = Builtin::module("Shellwords")
    .functions(&[&[
        method("shellescape", 1..=1, |vm, call| escape_value(vm, call.get(0))),
        method("shellsplit shellwords", 1..=1, |vm, call| split_value(vm, call.get(0))),
        method("shelljoin", 1..=1, |vm, call| join(vm, call.get(0))),
    ]])
    .class_methods(&[&[method("escape split join", 1..=1, |vm, call| {
        vm.send(call.this, &format!("shell{}", call.word()), call.arguments)
    })]]);

/// Writes a string as one word of the Bourne shell.
pub fn escape(text: &str) -> String {
    let mut word = String::from(if text.is_empty() { "''" } else { "" });
    for char in text.chars() {
        match char {
            '\n' => word.push_str("'\n'"),
            _ if char.is_ascii_alphanumeric() || "_-.,:+/@".contains(char) => word.push(char),
            _ => word.extend(['\\', char]),
        }
    }
    word
}

/// Splits a line into words. Returns `None` if a quote is not closed.
pub fn split(line: &str) -> Option<Vec<String>> {
    let mut chars = line.chars();
    let mut words = Vec::new();
    let mut word: Option<String> = None;
    let mut quote = None;
    while let Some(char) = chars.next() {
        if quote.is_none() && matches!(char, ' ' | '\t'..='\r') {
            words.extend(word.take());
            continue;
        }
        let word = word.get_or_insert_default();
        match (quote, char) {
            (None, '\'' | '"') => quote = Some(char),
            (Some(open), _) if open == char => quote = None,
            (None | Some('"'), '\\') => {
                let next = chars.next().unwrap_or('\\');
                let is_escape =
                    if quote.is_some() { "$`\"\\\n".contains(next) } else { next != '\n' };
                if !is_escape {
                    word.push('\\');
                }
                word.push(next);
            }
            _ => word.push(char),
        }
    }
    words.extend(word);
    quote.is_none().then_some(words)
}

pub(super) fn escape_value(vm: &Vm<'_>, value: Value) -> Result {
    let value = vm.to_s(value)?;
    match parsed_str(vm, value) {
        Ok(text) => Ok(vm.string(escape(&text))),
        Err(stop) => opaque_piece(vm, stop, value, "shell".to_owned()),
    }
}

pub(super) fn split_value(vm: &Vm<'_>, line: Value) -> Result {
    let Some(words) = split(&parsed_str(vm, expect_string(vm, line)?)?) else {
        return Err(vm.error(&ARGUMENT_ERROR, format!("Unmatched quote: {}", vm.shown(line)?)));
    };
    vm.check_elements(words.len())?;
    Ok(vm.array(words.into_iter().map(|it| vm.string(it)).collect::<Vec<_>>()))
}

pub(super) fn join(vm: &Vm<'_>, words: Value) -> Result {
    if vm.type_of(words)? != Type::Array {
        return Err(vm.unsupported("`Shellwords.join` without an array"));
    }
    let mut escaped = Vec::new();
    for word in vm.items(words)?.iter() {
        escaped.push(vm.traced(|| escape_value(vm, *word))?);
    }
    vm.send(vm.array(escaped), "join", &[vm.string(" ")])
}

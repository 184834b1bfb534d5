//! Writes a regular expression as text.

use std::fmt::Write as _;

use strata_ruby_text::trim::is_space;
use strata_ruby_text::{Fidelity, Pattern, is_printable};

use super::{EXTENDED, IGNORE_CASE, MULTILINE, NO_ENCODING, this};
use crate::{Call, Method, Result, Ruby, Vm, method};

pub(super) const METHODS: &[Method] =
    &[method("inspect", 0..=0, inspect), method("to_s", 0..=0, to_s)];

const LETTERS: [(char, u8); 3] = [('m', MULTILINE), ('i', IGNORE_CASE), ('x', EXTENDED)];

pub(super) fn letters(flags: u8) -> String {
    LETTERS.iter().filter(|(_, flag)| flags & flag != 0).map(|(letter, _)| letter).collect()
}

/// Reads the form `/source/flags`.
pub(crate) fn from_slashes(ruby: &Ruby, text: &str) -> Result {
    let refusal = || ruby.unsupported("this form of a regular expression");
    let (source, letters) =
        text.strip_prefix('/').and_then(|it| it.rsplit_once('/')).ok_or_else(refusal)?;
    let mut flags = 0;
    for letter in letters.trim_end_matches('\n').chars() {
        flags |= LETTERS.iter().find(|it| it.0 == letter).ok_or_else(refusal)?.1;
    }
    super::compile(ruby, source.into(), flags)
}

fn inspect(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let regexp = this(vm, call)?;
    let encoding = if regexp.flags & NO_ENCODING == 0 { "" } else { "n" };
    Ok(vm.string(format!("/{}/{}{encoding}", escaped(vm, &regexp.source)?, letters(regexp.flags))))
}

fn to_s(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let regexp = this(vm, call)?;
    if let Some(text) = regexp.text.get() {
        return Ok(vm.string(text.clone()));
    }
    if regexp.source.starts_with("(?") {
        vm.spend(regexp.source.len())?;
    }
    let (source, flags) =
        unwrapped(&regexp.source, regexp.flags).unwrap_or((&regexp.source, regexp.flags));
    let options = format!("{}-{}", letters(flags), letters(!flags));
    let text = format!("(?{}:{})", options.trim_end_matches('-'), escaped(vm, source)?);
    Ok(vm.string(regexp.text.get_or_init(|| text.into()).clone()))
}

/// Moves options that cover the whole source into the flags, so that `(?i:a)` gets no second group.
fn unwrapped(mut source: &str, mut flags: u8) -> Option<(&str, u8)> {
    while let Some(rest) = source.strip_prefix("(?") {
        let (options, rest) = rest.split_at(rest.find(|c| !"mix-".contains(c))?);
        let (on, off) = options.split_once('-').unwrap_or((options, ""));
        for (letter, flag) in LETTERS {
            if off.contains(letter) {
                flags &= !flag;
            } else if on.contains(letter) {
                flags |= flag;
            }
        }
        if let Some(group) = rest.strip_prefix(':') {
            let inner = group.strip_suffix(')')?;
            let alone = Pattern::lazy(&format!("(?i{}){inner}", letters(flags & EXTENDED)));
            return (alone.fidelity() != Fidelity::Invalid).then_some((inner, flags));
        }
        source = rest.strip_prefix(')')?;
    }
    Some((source, flags))
}

fn escaped(ruby: &Ruby, source: &str) -> Result<String> {
    ruby.spend(source.len() / 4)?;
    let mut out = String::with_capacity(source.len());
    let mut chars = source.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' => out.extend([c].into_iter().chain(chars.next())),
            '/' => out.push_str("\\/"),
            _ if c.is_ascii_control() && !is_space(c as u8) => {
                // Writing to a string cannot fail.
                let _ = write!(out, "\\x{:02X}", c as u8);
            }
            _ if c.is_ascii() || is_printable(c) => out.push(c),
            _ => return Err(ruby.unsupported("this character in a regular expression")),
        }
    }
    Ok(out)
}

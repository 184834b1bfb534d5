//! `Encoding`, and the methods of strings that concern it. Strata has UTF-8 and binary, and US-ASCII for ASCII.

use strata_ruby_text::is_printable;
use strata_value::Key;
use unicode_normalization::UnicodeNormalization as _;

use super::{begin_edit, end_edit, glance, keywords, operand, positional};
use crate::core::symbol::name_of;
use crate::errors::ARGUMENT_ERROR;
use crate::{
    Builtin, Call, Encoding, MANY, Method, Native, OBJECT, Result, Ruby, Text, Type, Value, Vm,
    method,
};

pub(super) static ENCODING: Builtin = Builtin::class("Encoding", &OBJECT)
    .constants(&[
        ("UTF_8", |ruby| Known::Utf8.object(ruby)),
        ("ASCII_8BIT", |ruby| Known::Binary.object(ruby)),
        ("BINARY", |ruby| Known::Binary.object(ruby)),
        ("US_ASCII", |ruby| Known::Ascii.object(ruby)),
        ("ASCII", |ruby| Known::Ascii.object(ruby)),
    ])
    .class_methods(&[&[method("find", 1..=1, |vm, call| Known::read(vm, call.get(0))?.object(vm))]])
    .methods(&[&[
        method("name to_s", 0..=0, |vm, call| {
            Ok(vm.freeze(vm.string(Known::read(vm, call.this)?.name())))
        }),
        method("inspect", 0..=0, |vm, call| {
            Ok(vm.string(format!("#<Encoding:{}>", Known::read(vm, call.this)?.name())))
        }),
        method("ascii_compatible?", 0..=0, |_, _| Ok(true.into())),
        method("dummy?", 0..=0, |_, _| Ok(false.into())),
    ]]);

pub(super) const METHODS: &[Method] = &[
    method("encoding", 0..=0, |vm, call| Known::of(vm, &glance(vm, call.this)?)?.object(vm)),
    method("ascii_only?", 0..=0, |vm, call| Ok(glance(vm, call.this)?.is_ascii().into())),
    method("valid_encoding?", 0..=0, |vm, call| Ok((!glance(vm, call.this)?.is_broken()).into())),
    method("force_encoding", 1..=1, |vm, call| force(vm, call.this, call.get(0))),
    method("b", 0..=0, |vm, call| Known::Binary.label(vm, vm.copy_string(call.this)?)),
    method("encode encode!", 0..=MANY, encode),
    method("scrub scrub!", 0..=1, scrub),
    method("unicode_normalize unicode_normalize! unicode_normalized?", 0..=1, normalize),
];

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Known {
    Utf8,
    Binary,
    Ascii,
}

impl Native for Known {}

impl Known {
    const fn name(self) -> &'static str {
        match self {
            Self::Utf8 => "UTF-8",
            Self::Binary => "ASCII-8BIT",
            Self::Ascii => "US-ASCII",
        }
    }

    /// A run has one object for each. It is kept under a name that no constant can have.
    pub(crate) fn object(self, ruby: &Ruby) -> Result {
        let name = Key::new(self.name());
        if let Some(object) = ruby.own_constant((&ENCODING).into(), name)? {
            return Ok(object);
        }
        let object = ruby.freeze(ruby.wrap(&ENCODING, self));
        ruby.set_constant((&ENCODING).into(), name, object);
        Ok(object)
    }

    fn of(ruby: &Ruby, text: &Text) -> Result<Self> {
        match text.encoding() {
            _ if text.may_be_us_ascii() => {
                Err(ruby.unsupported("the encoding of a computed string"))
            }
            Encoding::Utf8 => Ok(Self::Utf8),
            Encoding::Binary => Ok(Self::Binary),
        }
    }

    fn read(ruby: &Ruby, value: Value) -> Result<Self> {
        if let Some(known) = ruby.as_native::<Self>(value)? {
            return Ok(*known);
        }
        match ruby.str(value)?.to_ascii_uppercase().as_str() {
            "UTF-8" => Ok(Self::Utf8),
            "ASCII-8BIT" | "BINARY" => Ok(Self::Binary),
            "US-ASCII" | "ASCII" => Ok(Self::Ascii),
            _ => Err(ruby.unsupported("this encoding")),
        }
    }

    /// Gives a string this encoding.
    fn label(self, ruby: &Ruby, string: Value) -> Result {
        let bytes = ruby.source(string)?.text().bytes().to_vec();
        let text = match self {
            Self::Utf8 => Text::new(bytes, Encoding::Utf8).declared(),
            Self::Binary => Text::new(bytes, Encoding::Binary).declared(),
            Self::Ascii if bytes.is_ascii() => narrowest(&String::from_utf8_lossy(&bytes)),
            Self::Ascii => return Err(ruby.unsupported("this string in US-ASCII")),
        };
        ruby.relabel(string, text).map(|()| string)
    }
}

/// For a string that Ruby makes in US-ASCII if it can. That shows rare control characters as a binary string does.
pub(crate) fn narrowest(text: &str) -> Text {
    let is_plain = |byte| matches!(byte, 0x07..=0x0d | 0x1b | b' '..=b'~');
    if text.bytes().all(is_plain) || !text.is_ascii() {
        text.into()
    } else {
        Text::new(text.into(), Encoding::Binary)
    }
}

pub(super) fn force(ruby: &Ruby, string: Value, name: Value) -> Result {
    ruby.check_unfrozen(string)?;
    Known::read(ruby, name)?.label(ruby, string)
}

/// Returns the character with a code in the encoding of a string, if there is one.
pub(super) fn character(ruby: &Ruby, like: &Text, code: i64) -> Result<Option<Text>> {
    if code < 0x80 || Known::of(ruby, like)? == Known::Binary {
        return Ok(u8::try_from(code).ok().map(|byte| like.with_bytes([byte])));
    }
    Ok(u32::try_from(code).ok().and_then(char::from_u32).map(|it| it.to_string().into()))
}

/// Fails for a character that is newer than Ruby's tables.
pub(super) fn in_known_unicode<'t>(ruby: &Ruby, text: &'t Text) -> Result<&'t str> {
    ruby.spend(text.size() / 2)?;
    let text = ruby.valid(text)?;
    if text.chars().all(|it| it.is_ascii() || is_printable(it)) {
        Ok(text)
    } else {
        Err(ruby.unsupported("this character"))
    }
}

/// Between these encodings, only ASCII has a conversion.
fn encode(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    begin_edit(vm, call)?;
    let unsupported = || vm.unsupported("this form of `encode`");
    let [invalid, undefined, filler] = keywords(vm, call, ["invalid", "undef", "replace"])?;
    for option in [invalid, undefined] {
        if !vm.is_nil(option)? && name_of(vm, option)? != Some("replace") {
            return Err(unsupported());
        }
    }
    let names = positional(vm, call, 0..=2)?;
    let target = Known::read(vm, *names.first().ok_or_else(unsupported)?)?;
    let default = if target == Known::Utf8 { "\u{fffd}" } else { "?" };
    let filler = if vm.is_nil(filler)? { vm.string(default) } else { filler };
    let filler_text = vm.str(filler)?;
    let mut result = vm.copy_string(call.this)?;
    if let Some(name) = names.get(1) {
        force(vm, result, *name)?;
    }
    let source = vm.source(result)?;
    if !source.text().is_ascii() && Known::of(vm, source.text())? != target {
        let text = vm.text(result)?;
        if vm.is_nil(undefined)?
            || text.is_broken()
            || target != Known::Utf8 && !filler_text.is_ascii()
        {
            return Err(unsupported());
        }
        vm.spend(text.size() / 8)?;
        let mut converted = Vec::new();
        for character in text.characters() {
            let bytes = &text.bytes()[character];
            converted.extend(if bytes.is_ascii() { bytes } else { filler_text.as_bytes() });
            vm.check_bytes(converted.len())?;
        }
        result = vm.string(text.with_bytes(converted));
    } else if !vm.is_nil(invalid)? {
        result = vm.send(result, "scrub", &[filler])?;
    }
    end_edit(vm, call, target.label(vm, result)?, true)
}

fn scrub(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let has_filler = !vm.is_nil(call.get(0))?;
    if has_filler && call.block.is_some() {
        return Err(vm.error(&ARGUMENT_ERROR, "both of block and replacement given"));
    }
    if !vm.source(call.this)?.text().is_broken() {
        // Ruby checks the replacement unless it has already found the string valid.
        if has_filler && vm.type_of(call.get(0))? != Type::String {
            return Err(vm.unsupported("this replacement in `scrub`"));
        }
        return if call.word() == "scrub" { vm.copy_string(call.this) } else { Ok(call.this) };
    }
    let text = vm.text(call.this)?;
    let mut bytes = Vec::new();
    for chunk in text.bytes().utf8_chunks() {
        vm.spend(1)?;
        bytes.extend(chunk.valid().bytes());
        let filler = match call.block {
            _ if chunk.invalid().is_empty() => break,
            Some(block) => vm.call_block(block, &[vm.string(text.with_bytes(chunk.invalid()))])?,
            None if has_filler => call.get(0),
            None => vm.string("\u{fffd}"),
        };
        bytes.extend(operand(vm, &text, filler)?.bytes());
        vm.check_bytes(bytes.len())?;
    }
    super::rewritten(vm, call, &text, bytes)
}

fn normalize(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let text = vm.text(call.this)?;
    let old = in_known_unicode(vm, &text)?;
    let form = call.optional(0).map_or(Ok(Some("nfc")), |it| name_of(vm, it))?;
    let new: String = match form.filter(|_| text.encoding() == Encoding::Utf8) {
        Some("nfc") => old.nfc().collect(),
        Some("nfd") => old.nfd().collect(),
        Some("nfkc") => old.nfkc().collect(),
        Some("nfkd") => old.nfkd().collect(),
        _ => return Err(vm.unsupported("this normalization")),
    };
    vm.check_bytes(new.len())?;
    if call.word().ends_with('?') {
        Ok((new == old).into())
    } else {
        end_edit(vm, call, vm.string(new), true)
    }
}

//! `JSON.generate`. Each key and value is a piece with its own marks, and punctuation has those of its collection.

use arcstr::{ArcStr, literal};
use strata_value::json::write_string;

use super::{GENERATOR_ERROR, MAX_DEPTH, max_depth, too_deep};
use crate::library::data::opaque_piece;
use crate::library::options::{options, unknown_option};
use crate::runtime::Trace;
use crate::{
    Builtin, Call, Encoding, Native, OBJECT, Result, Text, Type, Value, Version, View, Vm,
};

/// The argument that the `to_json` of an object gets, and passes on.
static STATE: Builtin = Builtin::class("JSON::Ext::Generator::State", &OBJECT);

#[derive(Clone, Debug, Default)]
pub(super) struct Format {
    indent: ArcStr,
    before_colon: ArcStr,
    after_colon: ArcStr,
    object_break: ArcStr,
    array_break: ArcStr,
    depth: usize,
    max_depth: usize,
    allows_nan: bool,
    escapes_slash: bool,
    is_pson: bool,
}

impl Native for Format {}

impl Format {
    pub(super) fn compact() -> Self {
        Self { max_depth: MAX_DEPTH, ..Self::default() }
    }

    pub(super) fn lenient(max_depth: usize) -> Self {
        Self { max_depth, allows_nan: true, ..Self::default() }
    }

    pub(super) fn pretty() -> Self {
        Self {
            indent: literal!("  "),
            after_colon: literal!(" "),
            object_break: literal!("\n"),
            array_break: literal!("\n"),
            ..Self::compact()
        }
    }

    /// Applies a hash of options, or a state.
    pub(super) fn with(mut self, vm: &Vm<'_>, given: Value) -> Result<Self> {
        if let Some(state) = vm.as_native::<Self>(given)? {
            return Ok((*state).clone());
        }
        for (name, value) in options(vm, given)? {
            let text = || vm.str(value).map(|it| ArcStr::from(&it));
            match name {
                "max_nesting" => self.max_depth = max_depth(vm, value)?,
                _ if !vm.is_true(value)? => {}
                "indent" => self.indent = text()?,
                "space" => self.after_colon = text()?,
                "space_before" => self.before_colon = text()?,
                "object_nl" => self.object_break = text()?,
                "array_nl" => self.array_break = text()?,
                "allow_nan" => self.allows_nan = true,
                "escape_slash" => self.escapes_slash = true,
                "ascii_only" | "depth" | "buffer_initial_length" => return Err(unknown_option(vm)),
                // Ruby ignores all others.
                _ => {}
            }
        }
        Ok(self)
    }
}

pub(in crate::library) fn to_json(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let is_object = matches!(vm.type_of(call.this)?, Type::Object | Type::Class);
    let value = if is_object { vm.to_s(call.this)? } else { call.this };
    generate(vm, value, Format::compact().with(vm, call.get(0))?)
}

/// For plain data, Puppet's PSON is JSON as a binary string.
pub(in crate::library) fn to_pson(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if !call.arguments.is_empty() || vm.options.version > Version::Ruby31 {
        return Err(vm.unsupported("`to_pson` with arguments, or in Puppet 8"));
    }
    generate(vm, call.this, Format { is_pson: true, ..Format::lenient(usize::MAX) })
}

pub(super) fn generate(vm: &Vm<'_>, value: Value, format: Format) -> Result {
    let mut writer = Writer { vm, format, out: vm.string("") };
    writer.value(value, Trace::NONE)?;
    Ok(writer.out)
}

struct Writer<'a, 'h> {
    vm: &'a Vm<'h>,
    format: Format,
    out: Value,
}

impl Writer<'_, '_> {
    /// `outer` is the trace of the collections around the value.
    fn value(&mut self, value: Value, outer: Trace) -> Result<()> {
        let vm = self.vm;
        let (view, own) = vm.reading(|| vm.view(value));
        let trace = vm.join(outer, own);
        let value = vm.tainted(value, outer);
        let piece = match view {
            Ok(View::Array(items)) => {
                return self.collection(["[", "]"], items.iter().map(|it| (None, *it)), trace);
            }
            Ok(View::Hash(table)) => {
                return self.collection(
                    ["{", "}"],
                    table.pairs().map(|it| (Some(it.0), it.1)),
                    trace,
                );
            }
            Ok(View::Object(_) | View::Class(_)) => self.object(value)?,
            Ok(_) => return self.text(trace, || self.scalar(value)),
            Err(stop) => opaque_piece(vm, stop, value, format!("JSON {:?}", self.format))?,
        };
        vm.append(self.out, piece)
    }

    fn text(&self, outer: Trace, compute: impl FnOnce() -> Result<String>) -> Result<()> {
        let (text, own) = self.vm.reading(compute);
        let encoding = if self.format.is_pson { Encoding::Binary } else { Encoding::Utf8 };
        self.vm.append_text(
            self.out,
            Text::new(text?.into_bytes(), encoding),
            self.vm.join(outer, own),
        )
    }

    fn object(&self, object: Value) -> Result {
        if self.format.is_pson {
            return Err(self.vm.unsupported("`to_pson` of an object"));
        }
        self.vm.send(object, "to_json", &[self.vm.wrap(&STATE, self.format.clone())])
    }

    fn scalar(&self, value: Value) -> Result<String> {
        let vm = self.vm;
        match vm.view(value)? {
            View::Nil => Ok("null".to_owned()),
            View::String(_) | View::Symbol(_) => self.quoted(value),
            View::Float(number) if !number.is_finite() && self.format.is_pson => {
                Err(vm.unsupported("`to_pson` of this number"))
            }
            View::Float(number) if !number.is_finite() && !self.format.allows_nan => {
                Err(vm.error_in_own_words(&GENERATOR_ERROR, "JSON allows only finite numbers"))
            }
            _ => vm.shown(value),
        }
    }

    fn quoted(&self, value: Value) -> Result<String> {
        let text = self.vm.text(self.vm.to_s(value)?)?;
        self.vm.spend(text.bytes().len() / 8)?;
        let mut out = String::with_capacity(text.bytes().len() + 2);
        if !str::from_utf8(text.bytes()).is_ok_and(|it| write_string(it, &mut out).is_ok()) {
            return Err(self.vm.unsupported("JSON of a string that is not UTF-8"));
        }
        Ok(if self.format.escapes_slash { out.replace('/', "\\/") } else { out })
    }

    fn collection(
        &mut self,
        [open, close]: [&str; 2],
        members: impl Iterator<Item = (Option<Value>, Value)>,
        trace: Trace,
    ) -> Result<()> {
        let vm = self.vm;
        let is_array = open == "[";
        let line_break =
            if is_array { &self.format.array_break } else { &self.format.object_break }.clone();
        self.format.depth += 1;
        if self.format.depth > self.format.max_depth {
            return Err(too_deep(vm, self.format.depth - 1));
        }
        // An empty array has both of its line breaks, and an empty object only the last.
        self.signs(&[open, if is_array { &line_break } else { "" }], trace)?;
        let indentation = self.indentation()?;
        for (at, (key, value)) in members.enumerate() {
            let comma = if at > 0 { "," } else { "" };
            self.signs(
                &[comma, if at > 0 || !is_array { &line_break } else { "" }, &indentation],
                trace,
            )?;
            if let Some(key) = key {
                self.text(trace, || self.quoted(vm.tainted(key, trace)))?;
                self.signs(&[&self.format.before_colon, ":", &self.format.after_colon], trace)?;
            }
            vm.nested(|| self.value(value, trace))?;
        }
        self.format.depth -= 1;
        let indentation = if line_break.is_empty() { String::new() } else { self.indentation()? };
        self.signs(&[&line_break, &indentation, close], trace)
    }

    fn signs(&self, parts: &[&str], trace: Trace) -> Result<()> {
        self.vm.spend(2)?;
        self.vm.append_text(self.out, parts.concat(), trace)
    }

    fn indentation(&self) -> Result<String> {
        let length = self.format.indent.len().saturating_mul(self.format.depth);
        self.vm.check_bytes(length)?;
        self.vm.spend(length / 32)?;
        Ok(self.format.indent.as_str().repeat(self.format.depth))
    }
}

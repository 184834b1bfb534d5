//! `format` and `%`. Each directive is a piece of its own.

use dashu_int::IBig;
use strata_ruby_text::format::{self, Fault, Formatter, Layout};

use super::{encoding, small_integer};
use crate::core::kernel::KERNEL;
use crate::errors::{ARGUMENT_ERROR, KEY_ERROR};
use crate::runtime::Trace;
use crate::{Call, MANY, Method, Result, Stop, Text, Type, Value, View, Vm, method};

/// Those of `Kernel`.
pub(crate) const FUNCTIONS: &[Method] =
    &[method("format sprintf", 0..=MANY, |vm, call| match call.arguments {
        [template, arguments @ ..] => render(vm, *template, arguments),
        [] => Err(vm.error(&ARGUMENT_ERROR, "too few arguments")),
    })];

pub(super) const METHODS: &[Method] = &[method("%", 1..=1, operator)];

fn operator(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let result = match vm.as_array(call.get(0), "to_ary")? {
        Some(array) => render(vm, call.this, &vm.items(array)?),
        None => render(vm, call.this, call.arguments),
    };
    match result {
        // The gem `fast_gettext`, which many programs load, makes `%` ignore this error.
        Err(Stop::Raise(error)) if vm.is_a(error, &KEY_ERROR)? => {
            Err(vm.unsupported("`%` with a missing key"))
        }
        result => result,
    }
}

fn render(vm: &Vm<'_>, template: Value, arguments: &[Value]) -> Result {
    let template = &vm.text(template)?;
    vm.spend(template.size() / 8)?;
    let mut output = Output { vm, template, arguments, string: vm.string(template.part(0..0)) };
    format::render(vm.valid(template)?, &mut output)?;
    Ok(output.string)
}

struct Output<'a, 'v> {
    vm: &'a Vm<'v>,
    template: &'a Text,
    arguments: &'a [Value],
    string: Value,
}

impl Formatter for Output<'_, '_> {
    type Value = Value;
    type Error = Stop;

    fn argument(&self, at: usize) -> Result {
        self.arguments
            .get(at)
            .copied()
            .ok_or_else(|| self.vm.error(&ARGUMENT_ERROR, "too few arguments"))
    }

    fn entry(&self, bracketed: &str) -> Result {
        let vm = self.vm;
        let hash = match *self.arguments {
            [hash] if vm.type_of(hash)? == Type::Hash => hash,
            [other] if vm.responds_to(other, "to_hash")? => {
                return Err(vm.unsupported("an implicit `to_hash`"));
            }
            _ => return Err(vm.error(&ARGUMENT_ERROR, "one hash required")),
        };
        let key = Value::symbol(&bracketed[1..bracketed.len() - 1]);
        if let Some(value) = vm.table(hash)?.get(vm, key)? {
            return Ok(value);
        }
        let default = vm.send(hash, "[]", &[key])?;
        if vm.is_nil(default)? {
            Err(vm.error(&KEY_ERROR, format!("key{bracketed} not found")))
        } else {
            Ok(default)
        }
    }

    fn width(&self, value: Value) -> Result<i64> {
        small_integer(self.vm, value)
    }

    fn copy(&mut self, text: &str) -> Result<()> {
        self.vm.spend(1)?;
        self.vm.append_text(self.string, text, Trace::NONE)
    }

    fn write(&mut self, layout: &Layout, value: Value) -> Result<()> {
        let vm = self.vm;
        let piece = vm.traced(|| match layout.letter {
            's' => padded(vm, layout, vm.to_s(value)?),
            'p' => padded(vm, layout, vm.inspect(value)?),
            'c' => Ok(vm.string(layout.widen(vm.valid(&character(vm, self.template, value)?)?))),
            _ => Ok(vm.string(number(vm, layout, value)?)),
        })?;
        vm.append_as_it_is(self.string, piece)
    }

    fn fail(&self, fault: Fault) -> Stop {
        if fault == Fault::Malformed {
            return self.vm.error_in_own_words(&ARGUMENT_ERROR, "malformed format string");
        }
        self.vm.unsupported("this format")
    }
}

fn padded(vm: &Vm<'_>, layout: &Layout, string: Value) -> Result {
    if layout.width.is_none() && layout.precision.is_none() {
        return Ok(string);
    }
    Ok(vm.string(layout.pad(&vm.str(string)?)))
}

fn character(vm: &Vm<'_>, template: &Text, value: Value) -> Result<Text> {
    let character = if super::is_string(vm, value)? {
        Some(super::counted(vm, value)?).filter(|it| it.length() == 1)
    } else {
        encoding::character(vm, template, small_integer(vm, value)?)?
    };
    // The releases of Ruby differ here.
    character.ok_or_else(|| vm.unsupported("`%c` without exactly one character"))
}

fn number(vm: &Vm<'_>, layout: &Layout, value: Value) -> Result<String> {
    let number = match vm.type_of(value)? {
        Type::Integer if layout.takes_integer() || layout.letter == 'f' => value,
        _ => vm.send(
            (&KERNEL).into(),
            if layout.takes_integer() { "Integer" } else { "Float" },
            &[value],
        )?,
    };
    let integer = if layout.takes_integer() { format::integer } else { format::integer_as_float };
    let text = match vm.view(number)? {
        View::Integer(number) => integer(layout, &IBig::from(number)),
        View::Big(number) => integer(layout, &number),
        View::Float(number) => format::float(layout, number),
        _ => return Err(vm.unsupported("this number in a format")),
    };
    vm.spend(4 + text.len() / 2)?;
    Ok(text)
}

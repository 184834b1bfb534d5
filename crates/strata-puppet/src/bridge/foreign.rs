//! The values of Puppet that are objects in Ruby: `Sensitive`, types, references and the like.

use strata_puppet_types::code::PASSED_REFERENCE;
use strata_ruby::{Builtin, Call, Method, Native, OBJECT, Result, Ruby, Value, Vm, hosted, method};
use strata_value::{Key, Kind, Marks};

use super::{Data, Session, name_in, unsupported};
use crate::opaque;
use crate::value::text::Text;
use crate::value::{View, content, reference, view};

pub(super) static SENSITIVE: Builtin =
    Builtin::class("Puppet::Pops::Types::PSensitiveType::Sensitive", &OBJECT)
        .methods(&[&[
            method("unwrap", 0..=0, inner),
            method("to_s", 0..=0, |vm, _| Ok(vm.string("Sensitive [value redacted]"))),
            method("inspect", 0..=0, |vm, _| Ok(vm.string("#<Sensitive [value redacted]>"))),
            EQUAL,
        ]])
        .class_methods(&[&[hosted("new", 1..=1)]])
        .lacking("hash");
pub(super) static TYPE: Builtin = Builtin::class("Puppet::Pops::Types::PAnyType", &OBJECT)
    .methods(&[&[TO_S, EQUAL, hosted("instance?", 1..=1), hosted("class ===", 0..=1)]]);
pub(super) static RESOURCE_TYPE: Builtin =
    Builtin::class("Puppet::Pops::Types::PResourceType", &TYPE)
        .methods(&[&[method("type_name title", 0..=0, part_of_reference), CLASS]]);
pub(super) static CLASS_TYPE: Builtin = Builtin::class("Puppet::Pops::Types::PClassType", &TYPE)
    .methods(&[&[method("class_name", 0..=0, part_of_reference), CLASS]]);
/// A reference that has been a parameter.
pub(super) static REFERENCE: Builtin = Builtin::class("Puppet::Resource", &OBJECT).methods(&[&[
    TO_S,
    EQUAL,
    method("ref", 0..=0, inner),
    method("to_json", 0..=1, |vm, call| Err(super::unsupported(vm, call))),
    method("type title", 0..=0, part_of_reference),
]]);
pub(super) static TYPE_CALCULATOR: Builtin =
    Builtin::class("Puppet::Pops::Types::TypeCalculator", &OBJECT).class_methods(&[&[
        hosted("instance?", 2..=2),
        hosted("infer infer_set", 1..=1),
        ITSELF,
    ]]);
pub(super) static TYPE_PARSER: Builtin = Builtin::class("Puppet::Pops::Types::TypeParser", &OBJECT)
    .class_methods(&[&[hosted("parse", 1..=2), ITSELF]]);

/// These classes have no state, so each stands for its own objects.
const ITSELF: Method = method("new singleton", 0..=0, |_, call| Ok(call.this));
/// Other types have a class of their own that Strata lacks, so the host refuses their `class`.
const CLASS: Method = method("class", 0..=0, |vm, call| Ok(vm.class_of(call.this)?.into()));
const TO_S: Method = method("to_s", 0..=0, |vm, call| vm.send(inner(vm, call)?, "dup", &[]));
const EQUAL: Method =
    method("== eql?", 1..=1, |vm, call| match vm.as_native::<Foreign>(call.get(0))? {
        Some(other) if vm.class_of(call.this)? == vm.class_of(call.get(0))? => {
            vm.send(inner(vm, call)?, "eql?", &[other.inner])
        }
        _ => Ok(false.into()),
    });

/// A version or a time. Only its text is known.
static PRINTABLE: Builtin = Builtin::class("value of Puppet", &OBJECT)
    .methods(&[&[TO_S, hosted("class == === <=> eql?", 0..=1)]]);

pub(super) struct Foreign {
    pub data: Data,
    /// The content of a `Sensitive`, or else the text.
    inner: Value,
}

impl Native for Foreign {
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![self.inner]))
    }
}

fn inner(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.native::<Foreign>(call.this)?.inner)
}

fn part_of_reference(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let foreign = vm.native::<Foreign>(call.this)?;
    let parts = reference::text_of(&foreign.data).and_then(|it| reference::parts(it));
    let (ty, title) = parts.ok_or_else(|| unsupported(vm, call))?;
    Ok(match call.word() {
        "title" => vm.string(title),
        "class_name" => vm.string(title.to_lowercase()),
        _ => vm.string(ty),
    })
}

impl Session<'_, '_> {
    pub(super) fn foreign(&mut self, data: &Data) -> Result {
        let ruby = self.ruby;
        let class = match (view(data), content(data)) {
            (View::Sensitive, _) => {
                self.evaluator.texts.forget(data);
                let inner = self.value_of(&data.reveal(Marks::SENSITIVE))?.secret();
                return Ok(ruby.wrap(&SENSITIVE, Foreign { data: data.clone(), inner }));
            }
            (View::Reference(_), Kind::Capsule(it)) if it.type_name == PASSED_REFERENCE => {
                &REFERENCE
            }
            (View::Reference(text), _) if text.starts_with("Class[") => &CLASS_TYPE,
            (View::Reference(_), _) => &RESOURCE_TYPE,
            (View::Type(_), _) => &TYPE,
            _ => &PRINTABLE,
        };
        let mut text = Text::default();
        let outcome = self.evaluator.append(&mut text, data, self.span);
        self.unless_stopped(outcome)?;
        let inner = self.value_of(&text.into_value())?;
        Ok(ruby.wrap(class, Foreign { data: data.clone(), inner }))
    }

    /// `Sensitive.new`
    pub(super) fn conceal(&mut self, value: Value) -> Result {
        let data = self.data_of(value)?;
        self.evaluator.log.concealed.push(data.clone());
        self.foreign(&data.marked(Marks::SENSITIVE))
    }

    pub(super) fn call_about_types(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        match (call.word(), call.arguments) {
            ("instance?", &[value]) => self.is_instance(call.this, value),
            ("instance?", &[ty, value]) => self.is_instance(ty, value),
            ("infer" | "infer_set", &[value]) => {
                let fidelity =
                    ruby.string(if call.word() == "infer" { "reduced" } else { "detailed" });
                self.call_puppet(
                    self.evaluator.scopes.current,
                    Key::new("type"),
                    &[value, fidelity],
                    None,
                )
            }
            ("parse", &[text, ..]) => {
                let ty = self.evaluator.type_named(name_in(ruby, text)?, self.span);
                let ty = ty.map_err(|_| unsupported(ruby, call))?;
                self.value_of(&ty.value)
            }
            _ => Err(unsupported(ruby, call)),
        }
    }

    fn is_instance(&mut self, ty: Value, value: Value) -> Result {
        let ty = self.data_of(ty)?;
        let value = self.data_of(value)?;
        let answer = match view(&ty) {
            View::Type(text) => {
                let info = self.evaluator.type_named(text, self.span);
                self.unless_stopped(info)?.test(&value)
            }
            _ => None,
        };
        self.value_of(&answer.map_or_else(|| opaque::derived("=~", &[&value, &ty]), Data::bool))
    }
}

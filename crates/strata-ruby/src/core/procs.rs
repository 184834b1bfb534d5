//! `Proc` and `Method`.

use super::kernel::block_of;
use crate::eval::{Proc, ProcBody};
use crate::{Builtin, Call, MANY, Method, OBJECT, Result, Vm, method};

pub(crate) static PROC: Builtin = Builtin::class("Proc", &OBJECT)
    .methods(&[
        CALLING,
        &[
            method("to_proc", 0..=0, |_, call| Ok(call.this)),
            method("arity", 0..=0, |vm, call| Ok(vm.block_arity(call.this)?.into())),
            method("lambda?", 0..=0, |vm, call| Ok(vm.native::<Proc>(call.this)?.is_lambda.into())),
        ],
    ])
    .class_methods(&[&[method("new", 0..=0, |vm, call| block_of(vm, call))]]);

static METHOD: Builtin = Builtin::class("Method", &OBJECT).methods(&[
    CALLING,
    &[method("to_proc", 0..=0, |vm, call| {
        Ok(vm.wrap(&PROC, (*vm.native::<Proc>(call.this)?).clone()))
    })],
]);

const CALLING: &[Method] = &[
    method("call [] yield ===", 0..=MANY, |vm, call| vm.call_proc(call.this, call)),
    method(">> <<", 1..=1, |vm, call| {
        let (first, second) =
            if call.word() == ">>" { (call.this, call.get(0)) } else { (call.get(0), call.this) };
        if !vm.native::<Proc>(first)?.is_lambda || !vm.native::<Proc>(second)?.is_lambda {
            return Err(vm.unsupported("composing anything but lambdas"));
        }
        Ok(vm.native_proc(-1, move |vm, call| {
            vm.send(
                second,
                "call",
                &[vm.call(&Call { this: first, name: "call".into(), ..*call })?],
            )
        }))
    }),
];

pub(super) const FUNCTIONS: &[Method] = &[
    method("proc", 0..=0, |vm, call| block_of(vm, call)),
    method("lambda", 0..=0, |vm, call| {
        let body = vm.native::<Proc>(block_of(vm, call)?)?.body.clone();
        Ok(vm.wrap(&PROC, Proc { body, is_lambda: true }))
    }),
];

/// `Kernel#method`
pub(super) fn bound_method(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let this = call.this;
    let found = vm.find_method(this, vm.name(call.get(0))?)?;
    let found = found
        .filter(|it| it.name != "lambda".into())
        .ok_or_else(|| vm.unsupported("`method` for this name"))?;
    let arity = match vm.code_of_method(this, found.name).map(|it| it.parameters.arity()) {
        Some(arity) if arity.start() == arity.end() => i64::from(*arity.start() as u32),
        _ => -1,
    };
    let function = std::rc::Rc::new(move |vm: &Vm<'_>, call: &Call<'_>| {
        vm.invoke(&found, &Call { this, ..*call })
    });
    Ok(vm.wrap(&METHOD, Proc { body: ProcBody::Native { function, arity }, is_lambda: true }))
}

//! Exceptions.
#![expect(missing_docs, reason = "each static has the name of its class")]

use strata_value::Origin;

use crate::{
    Builtin, Call, Class, MANY, Method, Native, OBJECT, Result, Ruby, Stop, Text, Type, Value, Vm,
    method,
};

pub static EXCEPTION: Builtin =
    error("Exception", &OBJECT).methods(&[METHODS]).class_methods(&[&[method(
        "exception",
        0..=MANY,
        |vm, call| vm.send(call.this, "new", call.arguments),
    )]]);
pub static STANDARD_ERROR: Builtin = error("StandardError", &EXCEPTION);
pub static ARGUMENT_ERROR: Builtin = error("ArgumentError", &STANDARD_ERROR);
pub static NAME_ERROR: Builtin = error("NameError", &STANDARD_ERROR);
pub static NO_METHOD_ERROR: Builtin = error("NoMethodError", &NAME_ERROR);
pub static RUNTIME_ERROR: Builtin = error("RuntimeError", &STANDARD_ERROR);
pub static TYPE_ERROR: Builtin = error("TypeError", &STANDARD_ERROR);
pub static SYNTAX_ERROR: Builtin = error("SyntaxError", &SCRIPT_ERROR);
pub static LOAD_ERROR: Builtin = error("LoadError", &SCRIPT_ERROR);
pub(crate) static COMPATIBILITY_ERROR: Builtin =
    error("Encoding::CompatibilityError", &ENCODING_ERROR);
pub(crate) static ENCODING_ERROR: Builtin = error("EncodingError", &STANDARD_ERROR);
pub(crate) static FLOAT_DOMAIN_ERROR: Builtin = error("FloatDomainError", &RANGE_ERROR);
pub static FROZEN_ERROR: Builtin = error("FrozenError", &RUNTIME_ERROR);
pub(crate) static INDEX_ERROR: Builtin = error("IndexError", &STANDARD_ERROR);
pub(crate) static KEY_ERROR: Builtin = error("KeyError", &INDEX_ERROR);
pub(crate) static LOCAL_JUMP_ERROR: Builtin = error("LocalJumpError", &STANDARD_ERROR);
pub(crate) static RANGE_ERROR: Builtin = error("RangeError", &STANDARD_ERROR);
pub(crate) static REGEXP_ERROR: Builtin = error("RegexpError", &STANDARD_ERROR);
pub(crate) static STOP_ITERATION: Builtin = error("StopIteration", &INDEX_ERROR);
pub(crate) static ZERO_DIVISION_ERROR: Builtin = error("ZeroDivisionError", &STANDARD_ERROR);
pub(crate) static IO_ERROR: Builtin = error("IOError", &STANDARD_ERROR);
pub static NOT_IMPLEMENTED_ERROR: Builtin = error("NotImplementedError", &SCRIPT_ERROR);
static SCRIPT_ERROR: Builtin = error("ScriptError", &EXCEPTION);

pub(super) static ALL: &[&Builtin] = &[
    &ARGUMENT_ERROR,
    &COMPATIBILITY_ERROR,
    &ENCODING_ERROR,
    &EXCEPTION,
    &FLOAT_DOMAIN_ERROR,
    &FROZEN_ERROR,
    &INDEX_ERROR,
    &IO_ERROR,
    &KEY_ERROR,
    &LOAD_ERROR,
    &LOCAL_JUMP_ERROR,
    &NAME_ERROR,
    &NO_METHOD_ERROR,
    &NOT_IMPLEMENTED_ERROR,
    &RANGE_ERROR,
    &REGEXP_ERROR,
    &RUNTIME_ERROR,
    &SCRIPT_ERROR,
    &STANDARD_ERROR,
    &STOP_ITERATION,
    &SYNTAX_ERROR,
    &TYPE_ERROR,
    &ZERO_DIVISION_ERROR,
];

/// Declares a class of exceptions.
pub const fn error(name: &'static str, parent: &'static Builtin) -> Builtin {
    Builtin::class(name, parent).open().methods(&[&[INITIALIZE]])
}

const INITIALIZE: Method = method("initialize", 0..=MANY, |vm, call| {
    if call.has_keywords {
        return Err(vm.unsupported("an exception with keywords"));
    }
    vm.set_native(call.this, Exception { message: call.optional(0), ..Exception::default() })?;
    Ok(Value::NIL)
});

const METHODS: &[Method] = &[
    INITIALIZE,
    method("to_s", 0..=0, to_s),
    method("message", 0..=0, |vm, call| vm.to_s(call.this)),
    method("cause", 0..=0, |vm, call| Ok(state(vm, call.this)?.cause.into())),
    method("inspect", 0..=0, |vm, call| {
        let class = vm.class_name(vm.class_of(call.this)?);
        let message = vm.str(vm.to_s(call.this)?)?;
        Ok(vm.string(if message.is_empty() {
            class.to_string()
        } else {
            format!("#<{class}: {}>", &*message)
        }))
    }),
    method("exception", 0..=1, |vm, call| {
        let Some(message) = call.optional(0) else { return Ok(call.this) };
        let copy = vm.send(call.this, "dup", &[])?;
        vm.set_native(
            copy,
            Exception { message: Some(message), has_own_words: false, ..state(vm, copy)? },
        )?;
        Ok(copy)
    }),
];

#[derive(Clone, Copy, Default)]
struct Exception {
    message: Option<Value>,
    /// Ruby's message is another, so code must not read this one.
    has_own_words: bool,
    /// Where it was first raised.
    place: Origin,
    cause: Option<Value>,
}

impl Native for Exception {}

fn state(ruby: &Ruby, exception: Value) -> Result<Exception> {
    Ok(ruby.as_native::<Exception>(exception)?.map_or_default(|it| *it))
}

fn to_s(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Exception { message, has_own_words, .. } = state(vm, call.this)?;
    match message {
        Some(message) if has_own_words => vm.unknown_text("the wording of this error", message),
        Some(message) if !vm.is_nil(message)? => vm.to_s(message),
        _ => vm.to_s(vm.class_of(call.this)?.into()),
    }
}

impl Ruby {
    /// Raises with Ruby's own message. That is a secret if the running method has read one.
    #[cold]
    pub fn error(&self, class: impl Into<Class>, message: impl Into<Text>) -> Stop {
        self.new_error(class.into(), message.into(), false)
    }

    /// Raises with another message than Ruby's. Users see it, but for code it is opaque.
    #[cold]
    pub fn error_in_own_words(&self, class: impl Into<Class>, message: impl Into<Text>) -> Stop {
        self.new_error(class.into(), message.into(), true)
    }

    fn new_error(&self, class: Class, message: Text, has_own_words: bool) -> Stop {
        let message = Some(self.derived(self.string(message)));
        let cause = self.state.exception.get();
        Stop::Raise(
            self.wrap(class, Exception { message, has_own_words, place: self.place(), cause }),
        )
    }
}

impl Vm<'_> {
    /// Returns the message of an exception, which may have secret [pieces](Ruby::pieces), and where it was raised.
    pub fn report(&self, exception: Value) -> Result<(Value, Origin)> {
        let state = state(self, exception)?;
        let message = self.traced(|| match state.message {
            Some(message) if state.has_own_words => Ok(message),
            _ => self.to_s(self.send(exception, "message", &[])?),
        })?;
        Ok((message, state.place))
    }
}

/// `Kernel#raise`
pub(super) fn raise(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let current = vm.state.exception.get();
    if call.has_keywords {
        return Err(vm.unsupported("`raise` with keywords"));
    }
    let exception = match call.arguments {
        [] => {
            return Err(current.map_or_else(
                || vm.error_in_own_words(&RUNTIME_ERROR, "unhandled exception"),
                Stop::Raise,
            ));
        }
        [message] if vm.type_of(*message)? == Type::String => {
            vm.send((&RUNTIME_ERROR).into(), "new", &[*message])?
        }
        // The third argument is a backtrace.
        [first, rest @ ..] if vm.responds_to(*first, "exception")? => {
            vm.send(*first, "exception", &rest[..rest.len().min(1)])?
        }
        _ => Value::NIL,
    };
    if !vm.is_a(exception, &EXCEPTION)? {
        return Err(vm.error(&TYPE_ERROR, "exception class/object expected"));
    }
    let old = state(vm, exception)?;
    if !vm.is_frozen(exception) {
        let cause = old.cause.or(current.filter(|it| it.address() != exception.address()));
        vm.set_native(exception, Exception { place: old.place.or(vm.place()), cause, ..old })?;
    }
    Err(Stop::Raise(exception))
}

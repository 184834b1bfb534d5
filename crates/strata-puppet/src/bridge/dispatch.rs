//! The signatures of a function, and the choice among them ("Writing custom functions in Ruby" in Puppet's manual).

use std::cell::RefCell;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;

use strata_ruby::errors::ARGUMENT_ERROR;
use strata_ruby::{Builtin, Call, Cause, MANY, Native, OBJECT, Result, Type, Value, Vm, method};
use strata_value::Key;

use super::foreign::Foreign;
use super::{Session, name_in, unsupported};
use crate::environment::types::TypeInfo;
use crate::opaque;

/// The `self` within `dispatch` and `local_types`.
pub(super) static BUILDER: Builtin =
    Builtin::class("Puppet::Functions::DispatcherBuilder", &OBJECT).methods(&[&[
        method("param required_param optional_param", 2..=2, declare),
        method("repeated_param optional_repeated_param required_repeated_param", 2..=2, declare),
        method("block_param required_block_param optional_block_param", 0..=2, declare),
        method("return_type type", 1..=1, declare),
        method("scope_param", 0..=0, declare),
    ]]);

#[derive(Default)]
pub(super) struct Builder(pub RefCell<Signature>);

impl Native for Builder {}

#[derive(Default)]
pub(super) struct Signature {
    /// The last one repeats.
    types: Vec<&'static str>,
    least: usize,
    most: usize,
    /// Its type, and whether it is required.
    block: Option<(&'static str, bool)>,
    returns: Option<&'static str>,
    /// Where the caller's scope goes among the arguments.
    pub scope_at: Option<usize>,
    /// The aliases that a `local_types` block has defined.
    pub aliases: Vec<(&'static str, &'static str)>,
}

pub(super) struct Dispatch {
    pub method: Key,
    pub signature: Signature,
    /// Whether the method only words an error.
    pub is_mismatch: bool,
}

/// All that `create_function` has learned about a function.
#[derive(Clone)]
pub(super) struct Interface {
    pub name: &'static str,
    pub dispatches: Vec<Rc<Dispatch>>,
    pub aliases: Vec<(&'static str, &'static str)>,
}

enum Fit {
    Certain,
    /// This opaque value decides.
    Possible(strata_value::Value),
    /// The reason goes after the name of the function.
    Refused(String),
}

impl Signature {
    pub(super) fn untyped(arity: RangeInclusive<usize>) -> Self {
        Self { least: *arity.start(), most: *arity.end(), ..Self::default() }
    }

    fn type_at(&self, at: usize) -> &'static str {
        self.types.get(at).or(self.types.last()).unwrap_or(&"Any")
    }
}

fn declare(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let builder = vm.native::<Builder>(call.this)?;
    let signature = &mut *builder.0.borrow_mut();
    let text = || name_in(vm, call.get(0));
    match call.word() {
        "return_type" => signature.returns = Some(text()?),
        "scope_param" => signature.scope_at = Some(signature.types.len()),
        "type" => {
            let (name, ty) = text()?.split_once('=').ok_or_else(|| unsupported(vm, call))?;
            signature.aliases.push((name.trim(), ty.trim()));
        }
        word if word.ends_with("block_param") => {
            let ty = if call.arguments.len() == 2 { text()? } else { "Callable" };
            signature.block = Some((ty, word != "optional_block_param"));
        }
        word => {
            let is_required = word == "param" || word.starts_with("required");
            if signature.block.is_some()
                || signature.most == MANY
                || is_required && signature.least < signature.most
            {
                return Err(vm.error_in_own_words(
                    &ARGUMENT_ERROR,
                    format!("`{word}` cannot follow the parameters before it"),
                ));
            }
            if vm.type_of(call.get(1))? == Type::String {
                return Err(vm.error_in_own_words(
                    &ARGUMENT_ERROR,
                    "the name of a parameter must be a symbol",
                ));
            }
            signature.types.push(text()?);
            signature.least += usize::from(is_required);
            signature.most = if word.contains("repeated") { MANY } else { signature.most + 1 };
        }
    }
    Ok(Value::NIL)
}

/// Returns how many arguments a type such as `Callable[1, 2]` or `Callable[String]` passes to a block.
fn passed_counts(ty: &str) -> Option<RangeInclusive<usize>> {
    let inside = ty.strip_circumfix("Callable[", ']')?;
    let mut depth = 0;
    let is_separator = |it| {
        depth += i32::from(it == '[') - i32::from(it == ']');
        it == ',' && depth == 0
    };
    let parts: Vec<_> = inside.split(is_separator).map(str::trim).collect();
    match parts[..] {
        _ if parts.iter().all(|it| it.starts_with(char::is_uppercase)) => {
            Some(parts.len()..=parts.len())
        }
        [.., least, most] => Some(least.parse().ok()?..=most.parse().ok()?),
        _ => None,
    }
}

impl Session<'_, '_> {
    /// Calls the method whose signature is the first to fit. `call` has the function's object, arguments and block.
    pub(super) fn dispatch(
        &mut self,
        interface: &Interface,
        scope: Value,
        call: &Call<'_>,
    ) -> Result {
        let ruby = self.ruby;
        let Dispatch { method, signature, is_mismatch } = self.choose(interface, call)?;
        let mut arguments = call.arguments.to_vec();
        if let Some(at) = signature.scope_at {
            arguments.insert(at.min(arguments.len()), scope);
        }
        let mut inner = Call::new(call.this, *method, &arguments);
        inner.block = call.block;
        let result = ruby.with(self).call(&inner)?;
        if *is_mismatch {
            let vm = ruby.with(self);
            let message = ruby.string(format!("'{}' ", interface.name));
            ruby.append(message, vm.to_s(result)?)?;
            return vm.send(call.this, "raise", &[(&ARGUMENT_ERROR).into(), message]);
        }
        if let Some(ty) = signature.returns
            && let Fit::Refused(reason) = self.fit_of_value(interface, ty, result, true)?
        {
            let message = format!("`{}` returns the wrong type: {reason}", interface.name);
            return Err(ruby.error_in_own_words(&super::errors::TYPE_ASSERTION_ERROR, message));
        }
        Ok(result)
    }

    /// If only one signature may fit opaque arguments, a host that compiles has taken that one.
    fn choose<'i>(&mut self, interface: &'i Interface, call: &Call<'_>) -> Result<&'i Dispatch> {
        let mut possible = None;
        let mut reasons = Vec::new();
        for dispatch in &interface.dispatches {
            match (self.fit(interface, &dispatch.signature, call, false)?, &possible) {
                (Fit::Refused(reason), _) => reasons.push(reason),
                (Fit::Certain, None) => return Ok(dispatch),
                (Fit::Possible(doubt), None) => possible = Some((dispatch, doubt)),
                (_, Some((_, doubt))) => {
                    return Err(self.ruby.obstacle(Cause::Input(doubt.clone())));
                }
            }
        }
        if let Some((dispatch, _)) = possible {
            self.fit(interface, &dispatch.signature, call, true)?;
            return Ok(dispatch);
        }
        let reason =
            if let [only] = &reasons[..] { only } else { "has no signature for these arguments" };
        Err(self.ruby.error_in_own_words(&ARGUMENT_ERROR, format!("`{}` {reason}", interface.name)))
    }

    /// With `assumes`, the catalog notes the types that opaque values must have.
    fn fit(
        &mut self,
        interface: &Interface,
        signature: &Signature,
        call: &Call<'_>,
        assumes: bool,
    ) -> Result<Fit> {
        if !(signature.least..=signature.most).contains(&call.arguments.len()) {
            return Ok(Fit::Refused(format!("cannot take {} arguments", call.arguments.len())));
        }
        let mut fit = Fit::Certain;
        for (at, argument) in call.arguments.iter().enumerate() {
            match self.fit_of_value(interface, signature.type_at(at), *argument, assumes)? {
                Fit::Certain => {}
                Fit::Refused(reason) => {
                    return Ok(Fit::Refused(format!(
                        "gets the wrong type as argument {}: {reason}",
                        at + 1
                    )));
                }
                possible @ Fit::Possible(_) => fit = possible,
            }
        }
        let refusal = match (signature.block, call.block) {
            (None, Some(_)) => "takes no lambda",
            (Some((_, true)), None) => "needs a lambda",
            (Some((ty, _)), Some(block)) if ty != "Callable" && !self.takes_block(ty, block)? => {
                "needs a lambda with other parameters"
            }
            _ => return Ok(fit),
        };
        Ok(Fit::Refused(refusal.to_owned()))
    }

    fn takes_block(&self, ty: &str, block: Value) -> Result<bool> {
        match (passed_counts(ty), usize::try_from(self.ruby.block_arity(block)?)) {
            (Some(counts), Ok(count)) => Ok(counts == (count..=count)),
            _ => Err(self.ruby.unsupported("this type of a lambda")),
        }
    }

    fn fit_of_value(
        &mut self,
        interface: &Interface,
        ty: &str,
        value: Value,
        assumes: bool,
    ) -> Result<Fit> {
        let ruby = self.ruby;
        // An object such as a `Puppet::LookupContext` is not a value of Strata.
        let is_object = matches!(ruby.type_of(value), Ok(Type::Object))
            && ruby.apart(|| ruby.as_native::<Foreign>(value))?.is_none();
        if ty == "Any" || is_object && ruby.class_name(ruby.class_of(value)?) == ty {
            return Ok(Fit::Certain);
        }
        if self.evaluator.bridge.backends.is_key_of_probe(value) {
            return if super::backend::probe::takes_every_key(ty) {
                Ok(Fit::Certain)
            } else {
                Err(ruby.unsupported("this type of a key"))
            };
        }
        let info = self.type_in(interface, ty)?;
        let data = self.data_of(value)?;
        ruby.spend(data.content_len() as usize / 16)?;
        Ok(match info.test(&data) {
            Some(true) => Fit::Certain,
            Some(false) => Fit::Refused(
                info.mismatch(&data).map_or_else(|| format!("expected {ty}"), |it| it.to_string()),
            ),
            None => {
                if assumes {
                    self.evaluator.require_type(&info, &data, self.span);
                }
                Fit::Possible(opaque::derived("dispatch", &[&data, info.identity()]))
            }
        })
    }

    fn type_in(&mut self, interface: &Interface, text: &str) -> Result<Arc<TypeInfo>> {
        let info = self.evaluator.environment.type_with_aliases(text, &interface.aliases);
        self.evaluator.log.reads.extend(&info.reads);
        self.unless_stopped(info.error.clone().map_or(Ok(info), |error| Err(error.into())))
    }
}

//! Loads and calls the functions that `Puppet::Functions.create_function` makes.

use std::rc::Rc;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_diagnostics::Span;
use strata_ruby::errors::{ARGUMENT_ERROR, NAME_ERROR};
use strata_ruby::{Builtin, Call, Class, MANY, OBJECT, Result, Value, hosted, method};
use strata_value::Key;

use super::callbacks::Lambda;
use super::dispatch::{BUILDER, Builder, Dispatch, Interface, Signature};
use super::legacy::LegacyFunction;
use super::scope::ScopeHandle;
use super::{Attempt, Data, Session, name_in, unsupported};
use crate::ast::Callable;
use crate::eval::Evaluator;
use crate::eval::scopes::TOP;
use crate::eval::stop::{Outcome, Stop};
use crate::functions::ruby::Script;

pub(super) static FUNCTIONS: Builtin =
    Builtin::module("Puppet::Functions").class_methods(&[&[hosted("create_function", 1..=2)]]);
pub(super) static FUNCTION: Builtin = Builtin::class("Puppet::Functions::Function", &OBJECT)
    .open()
    .methods(&[&[
        method("initialize", 2..=2, |_, _| Ok(Value::NIL)),
        hosted("call call_function", 1..=MANY),
        hosted("closure_scope", 0..=0),
    ]])
    .class_methods(&[&[
        hosted("dispatch argument_mismatch", 1..=1),
        hosted("local_types name", 0..=0),
        method("dispatcher", 0..=0, |vm, _| Ok(vm.object(&DISPATCHER))),
    ]])
    .lacking("loader internal_call_function loader_injected_arg");
pub(super) static INTERNAL_FUNCTION: Builtin =
    Builtin::class("Puppet::Functions::InternalFunction", &FUNCTION)
        .open()
        .methods(&[&[hosted("call_function_with_scope", 2..=MANY)]])
        .lacking("");
pub(super) static DISPATCHER: Builtin =
    Builtin::class("Puppet::Pops::Functions::Dispatcher", &OBJECT)
        .methods(&[&[hosted("dispatch", 3..=3)]]);

/// Puppet runs the file of a function within a class, which thus gets its constants.
static LOADER: Builtin = Builtin::class("Puppet::Pops::Loader::RubyFunctionInstantiator", &OBJECT);

#[derive(Default)]
pub(crate) struct Functions {
    interfaces: HashMap<Class, Rc<Interface>>,
    /// Each function has one object, which keeps its state between calls.
    objects: HashMap<Key, Value>,
    pub(super) legacy: HashMap<Key, LegacyFunction>,
    /// The legacy functions that the file of another one has defined.
    pub siblings: HashMap<Key, Arc<Script>>,
    /// For a function that keeps a state, this stands for its arguments so far.
    histories: HashMap<Key, Data>,
    /// The functions that may or may not have changed a constant, each with the opaque value that decides.
    doubts: HashMap<Key, Data>,
}

impl Evaluator<'_> {
    pub(crate) fn run_function(
        &mut self,
        script: &Script,
        arguments: &[Data],
        block: Option<&Arc<Callable>>,
        span: Span,
    ) -> Outcome<Attempt> {
        self.note_ruby(script.isolation.as_ref());
        let scope = self.scopes.current;
        let lambda = block.map(|code| Rc::new(Lambda { code: Arc::clone(code), scope }));
        let mut attempt = self.attempt(span, None, |session| {
            let ruby = session.ruby;
            let scope = session.scope_object(scope);
            session.require_known_state(script)?;
            if let Some(data) = session.load_data(script, arguments)? {
                return Ok(data);
            }
            let convert = if script.may_notice_frozen && !script.is_legacy {
                Session::perhaps_frozen
            } else {
                Session::value_of
            };
            let mut arguments =
                arguments.iter().map(|it| convert(session, it)).collect::<Result<Vec<_>>>()?;
            let (this, result) = if script.is_legacy {
                (scope, session.run_legacy(script, scope, &arguments))
            } else {
                let this = session.function_object(script)?;
                arguments.insert(0, scope);
                let mut call = Call::new(this, Key::new("call"), &arguments);
                call.block = lambda.as_ref().map(|it| session.block_for(it));
                (this, ruby.with(session).call(&call))
            };
            session.forget_uncertain_state(script, this);
            session.data_of(result?)
        })?;
        if script.has_state {
            self.note_state(script, arguments, &mut attempt);
        }
        Ok(attempt)
    }

    /// Runs the file of a function, unless that has happened.
    pub(crate) fn load_function(&mut self, script: &Script, span: Span) -> Outcome<()> {
        if self.bridge.functions.objects.contains_key(&script.name) {
            return Ok(());
        }
        let attempt =
            self.attempt(span, None, |it| it.function_object(script).map(|_| Data::NULL))?;
        attempt.map(drop).map_err(|_| Stop::Unsupported)
    }

    /// Makes later calls depend on this one.
    pub(super) fn note_state(
        &mut self,
        script: &Script,
        arguments: &[Data],
        attempt: &mut Attempt,
    ) {
        let Functions { histories, doubts, .. } = &mut self.bridge.functions;
        let history = histories.entry(script.name).or_insert(Data::NULL);
        let mut doubt = self.conditions.current_doubt();
        let inputs: Vec<_> = arguments.iter().chain(&doubt).chain([&*history]).collect();
        let next = crate::opaque::string("", &inputs);
        let before = std::mem::replace(history, next);
        if let Err(unfinished) = attempt {
            unfinished.inputs.push(before);
            doubt = Some(unfinished.cause.clone());
        }
        if script.changes_constant {
            doubts.extend(doubt.map(|it| (script.name, it)));
        }
    }
}

impl Session<'_, '_> {
    pub(super) fn require_known_state(&self, script: &Script) -> Result<()> {
        self.require_known(self.evaluator.bridge.functions.doubts.get(&script.name).cloned())
    }

    /// Ends a call, which under an opaque condition may not have happened.
    pub(super) fn forget_uncertain_state(&self, script: &Script, this: Value) {
        if script.has_state && self.evaluator.conditions.current_doubt().is_some() {
            self.ruby.spoil(this);
        }
    }

    /// Runs the file of a function, and returns its last value.
    pub(super) fn load(&mut self, script: &Script) -> Result {
        let program = self.program_of(&script.file)?;
        self.ruby.with(self).run(&program, (&LOADER).into(), &[(&LOADER).into()])
    }

    pub(super) fn function_object(&mut self, script: &Script) -> Result {
        let ruby = self.ruby;
        if let Some(object) = self.evaluator.bridge.functions.objects.get(&script.name) {
            return Ok(*object);
        }
        let class = self.load(script)?;
        let interface =
            class.as_class().and_then(|it| self.evaluator.bridge.functions.interfaces.get(&it));
        if interface.map(|it| it.name) != script.name.as_str() {
            return Err(misnamed(ruby, script));
        }
        let object = ruby.with(self).send(class, "new", &[Value::NIL, (&LOADER).into()])?;
        self.evaluator.bridge.functions.objects.insert(script.name, object);
        Ok(object)
    }

    pub(super) fn create_function(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let name = name_in(ruby, call.get(0))?;
        let parent = call.optional(1).unwrap_or((&FUNCTION).into()).as_class();
        let (Some(parent), Some(block)) = (parent, call.block) else {
            return Err(unsupported(ruby, call));
        };
        let class = ruby.new_class(Some(parent))?;
        let interface = Interface { name, dispatches: Vec::new(), aliases: Vec::new() };
        self.evaluator.bridge.functions.interfaces.insert(class, Rc::new(interface));
        ruby.with(self).class_eval(class, block)?;

        let interface = Rc::make_mut(self.interface(class)?);
        if interface.dispatches.is_empty() {
            let method = Key::new(name.rsplit("::").next().unwrap_or(name));
            let Some(code) = ruby.code_of_method(ruby.object(class), method) else {
                if ruby.is_written_name(method) {
                    return Err(unsupported(ruby, call));
                }
                return Err(ruby.error_in_own_words(
                    &ARGUMENT_ERROR,
                    format!("`{name}` has no dispatch, and no method `{method}`"),
                ));
            };
            let parameters = &code.parameters;
            if parameters.block.is_some()
                || !parameters.keywords.is_empty()
                || parameters.other_keywords.is_some()
            {
                return Err(ruby.error_in_own_words(
                    &ARGUMENT_ERROR,
                    format!("`{name}` needs a dispatch to take a block or keywords"),
                ));
            }
            let signature = Signature::untyped(parameters.arity());
            interface.dispatches.push(Rc::new(Dispatch { method, signature, is_mismatch: false }));
        }
        Ok(class.into())
    }

    fn interface(&mut self, class: Class) -> Result<&mut Rc<Interface>> {
        let found = self.evaluator.bridge.functions.interfaces.get_mut(&class);
        found.ok_or_else(|| self.ruby.unsupported("a function without `create_function`"))
    }

    pub(super) fn call_on_function_class(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let class = call.this.as_class().ok_or_else(|| unsupported(ruby, call))?;
        if call.word() == "name" {
            return Ok(ruby.string(self.interface(class)?.name));
        }
        let builder = ruby.wrap(&BUILDER, Builder::default());
        ruby.with(self).instance_exec(
            builder,
            call.block.ok_or_else(|| unsupported(ruby, call))?,
            &[builder],
        )?;
        let signature = ruby.native::<Builder>(builder)?.0.take();
        if signature.scope_at.is_some() && !ruby.is_a(ruby.object(class), &INTERNAL_FUNCTION)? {
            return Err(ruby
                .error_in_own_words(&NAME_ERROR, "only an `InternalFunction` has `scope_param`"));
        }
        let interface = Rc::make_mut(self.interface(class)?);
        if call.word() == "local_types" {
            interface.aliases.extend(signature.aliases);
        } else {
            let is_mismatch = call.word() == "argument_mismatch";
            interface.dispatches.push(Rc::new(Dispatch {
                method: ruby.name(call.get(0))?,
                signature,
                is_mismatch,
            }));
        }
        Ok(Value::NIL)
    }

    pub(super) fn call_on_function(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let (this, scope, arguments) = match (call.word(), call.arguments) {
            ("closure_scope", _) => return Ok(self.scope_object(TOP)),
            ("call_function", [name, rest @ ..]) => {
                return self.call_puppet(TOP, ruby.name(*name)?, rest, call.block);
            }
            ("call_function_with_scope", [scope, name, rest @ ..]) => {
                return self.call_puppet(
                    ruby.native::<ScopeHandle>(*scope)?.0,
                    ruby.name(*name)?,
                    rest,
                    call.block,
                );
            }
            ("call", [scope, rest @ ..]) => (call.this, *scope, rest.to_vec()),
            ("dispatch", [this, scope, list]) => (*this, *scope, self.arguments_in(*list)?),
            _ => return Err(unsupported(ruby, call)),
        };
        let interface = Rc::clone(self.interface(ruby.class_of(this)?)?);
        let mut inner = Call::new(this, call.name, &arguments);
        inner.block = call.block;
        self.dispatch(&interface, scope, &inner)
    }
}

pub(super) fn misnamed(ruby: &strata_ruby::Ruby, script: &Script) -> strata_ruby::Stop {
    let message = format!(
        "`{}` does not end with the definition of `{}`",
        script.file.source().name(),
        script.name
    );
    ruby.error_in_own_words(&ARGUMENT_ERROR, message)
}

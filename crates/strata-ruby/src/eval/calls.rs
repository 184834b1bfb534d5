//! Calls methods.

use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;

use arcstr::ArcStr;
use strata_value::Key;

use super::expressions::Values;
use super::{Context, Frame, Visibility};
use crate::call::word;
use crate::classes::{Body, Found, Owner};
use crate::errors::{ARGUMENT_ERROR, LOCAL_JUMP_ERROR, NAME_ERROR, NO_METHOD_ERROR};
use crate::runtime::Trace;
use crate::syntax::{self, Arguments, Block, Kind, Node};
use crate::{Call, MANY, OBJECT, Result, Ruby, Stop, Value, Vm};

impl syntax::Call {
    /// Whether it may reach a private method.
    pub(super) fn is_on_self(&self) -> bool {
        self.receiver.as_ref().is_none_or(|it| matches!(it.kind, Kind::This))
    }

    /// Returns the string of `receiver['key']`, which is a third of all calls in templates.
    fn literal_index(&self) -> Option<&ArcStr> {
        let [Node { kind: Kind::String { text, .. }, .. }] = &self.arguments.values[..] else {
            return None;
        };
        (self.arguments.block.is_none() && word(self.name) == "[]").then_some(text)
    }
}

impl Vm<'_> {
    /// Calls a method, also a private one.
    pub fn send(&self, this: Value, name: &str, arguments: &[Value]) -> Result {
        self.call(&Call::new(this, Key::new(name), arguments))
    }

    /// Like [`Self::send`], with keywords or a block.
    pub fn call(&self, call: &Call<'_>) -> Result {
        self.passing(call, |call| self.nested(|| self.dispatch(call, true)))
    }

    /// Marks the values that the running built-in method passes on with all that it has read.
    #[inline]
    pub(super) fn passing(&self, call: &Call<'_>, run: impl FnOnce(&Call<'_>) -> Result) -> Result {
        if self.read_so_far() == Trace::NONE {
            return run(call);
        }
        let arguments: Values = call.arguments.iter().map(|it| self.derived(*it)).collect();
        run(&Call { this: self.derived(call.this), arguments: &arguments, ..*call })
    }

    /// Returns `None` if `&.` skips the call.
    pub(super) fn receiver(&self, call: &syntax::Call, frame: &Rc<Frame>) -> Result<Option<Value>> {
        let Some(node) = &call.receiver else { return Ok(Some(frame.context.this)) };
        let receiver = self.eval(node, frame)?;
        Ok(if call.skips_nil && self.is_nil(receiver)? { None } else { Some(receiver) })
    }

    pub(super) fn eval_call(&self, node: &syntax::Call, frame: &Rc<Frame>) -> Result {
        let Some(this) = self.receiver(node, frame)? else { return Ok(Value::NIL) };
        if let Some(key) = node.literal_index()
            && let Some(value) = self.plain_entry(this, key)
        {
            return Ok(value);
        }
        let call = Call { path: &node.path, ..Call::new(this, node.name, &[]) };
        self.with_arguments(&call, &node.arguments, frame, &|call| {
            self.place.set(frame.context.program.place(node.name_at));
            // `lambda(&block)` differs between releases.
            if matches!(node.arguments.block, Some(Block::Passed(_))) && call.word() == "lambda" {
                return Err(self.unsupported("`lambda` without a literal block"));
            }
            if node.is_word && self.find_method(this, call.name)?.is_none() {
                return self.missing(call, true);
            }
            self.dispatch(call, node.is_on_self())
        })
    }

    pub(super) fn eval_super(&self, arguments: &Arguments, frame: &Rc<Frame>) -> Result {
        let Context { this, method, block, .. } = *frame.context;
        let (owner, name) = method.ok_or_else(|| self.unsupported("`super` here"))?;
        let call = Call { block, ..Call::new(this, name, &[]) };
        self.with_arguments(&call, arguments, frame, &|call| match self
            .find_method_after(this, owner, name)?
        {
            Some(found) => self.invoke(&found, call),
            None => self.missing(call, false),
        })
    }

    pub(super) fn eval_yield(&self, arguments: &Arguments, frame: &Rc<Frame>) -> Result {
        let call = Call::new(Value::NIL, Key::new("call"), &[]);
        self.with_arguments(&call, arguments, frame, &|call| match frame.context.block {
            Some(block) => self.traced(|| self.call_proc(block, call)),
            None => Err(self.error(&LOCAL_JUMP_ERROR, "no block given (yield)")),
        })
    }

    /// Completes a call, runs it, and takes a `break` from its block.
    fn with_arguments(
        &self,
        call: &Call<'_>,
        nodes: &Arguments,
        frame: &Rc<Frame>,
        run: &dyn Fn(&Call<'_>) -> Result,
    ) -> Result {
        if nodes.values.is_empty() && nodes.block.is_none() {
            return run(call);
        }
        let mut values = self.eval_list(&nodes.values, frame)?;
        let mut has_keywords = nodes.has_keywords;
        // `**{}` passes nothing.
        if has_keywords && self.table(values.last().copied().into())?.entries.is_empty() {
            values.pop();
            has_keywords = false;
        }
        let call = Call { arguments: &values, has_keywords, ..*call };
        match &nodes.block {
            None => run(&call),
            Some(Block::Passed(node)) => {
                run(&Call { block: self.to_block(self.eval(node, frame)?)?, ..call })
            }
            Some(Block::Written(code)) => {
                let end = self.label();
                end.land(run(&Call { block: Some(self.closure(code, frame, Some(end))), ..call }))
            }
        }
    }

    pub(crate) fn dispatch(&self, call: &Call<'_>, sees_private: bool) -> Result {
        let result = match self.find_method(call.this, call.name) {
            Ok(Some(found)) if sees_private || self.may_call(&found)? => self.invoke(&found, call),
            Ok(_) => return self.missing(call, false),
            Err(stop) => Err(stop),
        };
        match result {
            Err(Stop::Opaque(obstacle)) => {
                self.skip_call(call, &obstacle)?.ok_or(Stop::Opaque(obstacle))
            }
            result => result,
        }
    }

    /// Whether the running code may call a method with a receiver.
    pub(super) fn may_call(&self, found: &Found) -> Result<bool> {
        match (found.visibility, found.owner) {
            (Visibility::Public, _) => Ok(true),
            (Visibility::Protected, Owner::Class(class)) => self.is_a(self.caller()?.this, class),
            (Visibility::Protected, Owner::Singleton(_)) => {
                Err(self.unsupported("a protected method of one object"))
            }
            _ => Ok(false),
        }
    }

    pub(crate) fn invoke(&self, found: &Found, call: &Call<'_>) -> Result {
        match &found.body {
            Body::Builtin(method) => self.traced(|| {
                let given = call.arguments.len();
                if given > 1 && method.arity == (0..=1) {
                    // Some of Ruby's methods say "expected 1" here.
                    let message =
                        format!("wrong number of arguments (given {given}, expected 0..1)");
                    return Err(self.error_in_own_words(&ARGUMENT_ERROR, message));
                }
                self.check_arity(given, &method.arity)?;
                (method.run)(self, &Call { name: found.name, ..*call })
            }),
            Body::Lacking => Err(self.unsupported(self.method_name(call.this, found.name)?)),
            Body::Written(code, outer) => {
                let mut context = Context::new(
                    Arc::clone(&outer.program),
                    call.this,
                    Rc::clone(&outer.nesting),
                    outer.definee,
                );
                context.method = Some((found.owner, found.name));
                context.block = call.block;
                let frame = Frame::new(code, Rc::new(context), None, self.label());
                let result = frame.returned(self.run_code(code, &frame, call, true));
                if let Err(Stop::Opaque(_)) = result {
                    self.spoil(call.this);
                }
                result
            }
            Body::Block(block) => self.traced(|| self.call_as_method(*block, call)),
            Body::Reader(name) => {
                self.check_arity(call.arguments.len(), &(0..=0))?;
                Ok(self.instance_variable(call.this, *name, &[])?.into())
            }
            Body::Writer(name) => {
                self.check_arity(call.arguments.len(), &(1..=1))?;
                self.set_instance_variable(call.this, *name, call.get(0))?;
                Ok(call.get(0))
            }
        }
    }

    #[cold]
    fn missing(&self, call: &Call<'_>, is_word: bool) -> Result {
        let handler = self.find_method(call.this, Key::new("method_missing"))?;
        if let Some(handler) = handler.filter(|it| !matches!(it.body, Body::Lacking)) {
            let arguments = [&[call.name.into()], call.arguments].concat();
            return self.invoke(&handler, &Call { arguments: &arguments, ..*call });
        }
        // At the top of a file, `self` passes these on to `Object`.
        if matches!(
            call.word(),
            "include" | "public" | "private" | "define_method" | "using" | "ruby2_keywords"
        ) && self.class_of(call.this)? == (&OBJECT).into()
            && self.caller()?.this.id() == call.this.id()
        {
            return self.dispatch(&Call { this: (&OBJECT).into(), ..*call }, true);
        }
        self.confirm_missing(call.this, call.name)?;
        let name = call.name;
        let class = self.class_name(self.class_of(call.this)?);
        self.traced(|| {
            Err(if is_word {
                self.error_in_own_words(
                    &NAME_ERROR,
                    format!("undefined local variable or method `{name}`"),
                )
            } else if self.is_nil(call.this)? {
                self.error_in_own_words(
                    &NO_METHOD_ERROR,
                    format!("undefined method `{name}` for nil"),
                )
            } else {
                self.error_in_own_words(
                    &NO_METHOD_ERROR,
                    format!("undefined method `{name}` for an instance of {class}"),
                )
            })
        })
    }
}

impl Ruby {
    /// Raises unless a method takes so many arguments.
    #[inline]
    pub fn check_arity(&self, given: usize, arity: &RangeInclusive<usize>) -> Result<()> {
        if arity.contains(&given) {
            return Ok(());
        }
        let expected = match (*arity.start(), *arity.end()) {
            (least, MANY) => format!("{least}+"),
            (least, most) if least == most => least.to_string(),
            (least, most) => format!("{least}..{most}"),
        };
        Err(self.error(
            &ARGUMENT_ERROR,
            format!("wrong number of arguments (given {given}, expected {expected})"),
        ))
    }
}

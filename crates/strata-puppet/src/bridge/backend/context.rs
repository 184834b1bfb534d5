//! `Puppet::LookupContext`, the last argument of a backend.

use strata_ruby::{Builtin, Call, Native, OBJECT, Result, Ruby, Stop, Value, Vm, hosted, method};
use strata_value::Key;

use crate::ast::Variable;
use crate::bridge::{Data, Session, unsupported};
use crate::eval::scopes::TOP;
use crate::{BackendCall, Question};

pub(super) const NOT_FOUND: &str = "no_such_key";

pub(in crate::bridge) static CONTEXT: Builtin = Builtin::class("Puppet::LookupContext", &OBJECT)
    .methods(&[&[
        method("not_found", 0..=0, |vm, _| vm.throw(Value::symbol(NOT_FOUND), Value::NIL)),
        // Puppet runs the block only for its own explanations.
        method("explain", 0..=0, |_, _| Ok(Value::NIL)),
        method("module_name", 0..=0, |vm, call| Ok(vm.native::<Context>(call.this)?.module)),
        method("cache", 2..=2, |vm, call| on_cache(vm, call, "store")),
        method("cache_all", 1..=1, |vm, call| on_cache(vm, call, "merge!").map(|_| Value::NIL)),
        method("cache_has_key", 1..=1, |vm, call| on_cache(vm, call, "key?")),
        method("cached_value", 1..=1, |vm, call| on_cache(vm, call, "[]")),
        method("cached_entries", 0..=0, cached_entries),
        hosted("interpolate cached_file_data", 1..=1),
        hosted("environment_name", 0..=0),
    ]]);

struct Context {
    cache: Value,
    module: Value,
}

impl Native for Context {}

pub(super) fn new(ruby: &Ruby, call: &BackendCall, cache: Value) -> Value {
    let module = call.module.as_deref().map_or(Value::NIL, |it| ruby.string(it));
    ruby.wrap(&CONTEXT, Context { cache, module })
}

fn on_cache(vm: &Vm<'_>, call: &Call<'_>, method: &str) -> Result {
    match vm.send(vm.native::<Context>(call.this)?.cache, method, call.arguments) {
        Err(Stop::Raise(_)) => Err(unsupported(vm, call)),
        result => result,
    }
}

fn cached_entries(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut each = Call::new(vm.native::<Context>(call.this)?.cache, Key::new("each"), &[]);
    each.block = call.block;
    let entries = vm.call(&each)?;
    if call.block.is_none() {
        return Ok(entries);
    }
    // Puppet never ends this iteration, so some versions of Ruby refuse a new key afterwards.
    vm.freeze(each.this);
    Ok(Value::NIL)
}

impl Session<'_, '_> {
    pub(super) fn cache_of(&mut self, call: &BackendCall) -> Result {
        let empty = self.ruby.hash([])?;
        Ok(*self.evaluator.bridge.backends.caches.entry(call.context).or_insert(empty))
    }

    pub(in crate::bridge) fn call_on_context(&mut self, call: &Call<'_>) -> Result {
        match call.word() {
            "interpolate" => self.interpolate(call),
            "cached_file_data" => self.cached_file_data(call),
            _ => {
                let name = self.variable(TOP, Variable::named("::environment"), &[]);
                let name =
                    self.value_of(&name.ok_or_else(|| self.ruby.outside("`environment_name`"))?)?;
                self.ruby.with(self).send(name, "to_sym", &[])
            }
        }
    }

    fn interpolate(&mut self, call: &Call<'_>) -> Result {
        let data = self.data_of(call.get(0))?;
        let frame = self.evaluator.bridge.backends.running.last();
        let extra = frame.ok_or_else(|| unsupported(self.ruby, call))?.extra.clone();
        let question = Question { tokens: Some(&data), ..Question::plain("") };
        self.ruby.spend(data.content_len() as usize)?;
        let found =
            self.ruby.with_large_stack(|| self.evaluator.look_up_with(question, &extra, self.span));
        let mut result = self.unless_stopped(found)?.unwrap_or(Data::NULL);
        self.evaluator.bridge.changes.separate(&mut result);
        if let Some(frame) = self.evaluator.bridge.backends.running.last_mut() {
            frame.inputs.push(result.clone());
        }
        self.value_of(&result)
    }

    fn cached_file_data(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let path = ruby.str(call.get(0))?.to_string();
        if let Some(known) = self.evaluator.bridge.backends.file_data.get(&path) {
            return Ok(*known);
        }
        let vm = ruby.with(self);
        let mut data =
            vm.send(crate::bridge::library::constant(&vm, "File")?, "read", call.arguments)?;
        if let Some(block) = call.block {
            data = vm.call_block(block, &[data])?;
        }
        self.evaluator.bridge.backends.file_data.insert(path, data);
        Ok(data)
    }
}

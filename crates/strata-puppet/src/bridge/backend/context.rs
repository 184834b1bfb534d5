//! `Puppet::LookupContext`, the last argument of a backend.
//!
//! A backend also has its options, `closure_scope` and `call_function`, and can set
//! `lookup_options`. If its level has a path, it can read the environment's files that are not
//! hidden. Hosts share no cache, and in `strata lookup` each call starts with an empty one. The
//! block of `context.explain` does not run. A value's location is the function's name in
//! `hiera.yaml`.

use strata_ruby::{
    Builtin, Call, Cause, Native, OBJECT, Result, Ruby, Stop, Value, hosted, method,
};

use super::FileData;
use crate::ast::Variable;
use crate::bridge::{Data, Session, unsupported};
use crate::environment::Reads;
use crate::eval::Evaluator;
use crate::eval::scopes::TOP;
use crate::{BackendCall, Question};

pub(super) const NOT_FOUND: &str = "no_such_key";

pub(in crate::bridge) static CONTEXT: Builtin = Builtin::class("Puppet::LookupContext", &OBJECT)
    .methods(&[&[
        method("not_found", 0..=0, |vm, _| vm.throw(Value::symbol(NOT_FOUND), Value::NIL)),
        // Puppet runs the block only for its own explanations.
        method("explain", 0..=0, |_, _| Ok(Value::NIL)),
        method("module_name", 0..=0, |vm, call| Ok(vm.native::<Context>(call.this)?.module)),
        hosted("cache", 2..=2),
        hosted("cache_all cache_has_key cached_value cached_file_data interpolate", 1..=1),
        hosted("cached_entries environment_name", 0..=0),
    ]]);

struct Context {
    /// See [`BackendCall::context`].
    number: u64,
    module: Value,
}

impl Native for Context {}

pub(super) fn new(ruby: &Ruby, call: &BackendCall) -> Value {
    let module = call.module.as_deref().map_or(Value::NIL, |it| ruby.string(it));
    ruby.wrap(&CONTEXT, Context { number: call.context, module })
}

impl Session<'_, '_> {
    pub(in crate::bridge) fn call_on_context(&mut self, call: &Call<'_>) -> Result {
        match call.word() {
            "interpolate" => self.interpolate(call),
            "cached_file_data" => self.cached_file_data(call),
            "environment_name" => {
                let name = self.variable(TOP, Variable::named("::environment"), &[]);
                let name =
                    self.value_of(&name.ok_or_else(|| self.ruby.outside("`environment_name`"))?)?;
                self.ruby.with(self).send(name, "to_sym", &[])
            }
            _ => self.call_on_cache(self.ruby.native::<Context>(call.this)?.number, call),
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
        let Evaluator { bridge, log, .. } = self.evaluator;
        if let Some(known) = bridge.backends.file_data.get(&path) {
            log.reads.extend(&known.reads);
            let result = known.result.clone();
            if !known.is_plain {
                bridge.backends.stop_sharing();
            }
            return result.map_err(|cause| ruby.obstacle(Cause::Input(cause)));
        }
        let vm = ruby.with(self);
        let text =
            vm.send(crate::bridge::library::constant(&vm, "File")?, "read", call.arguments)?;
        let result = call.block.map_or(Ok(text), |block| vm.call_block(block, &[text]));
        let kept = match &result {
            Ok(data) => Ok(*data),
            Err(Stop::Opaque(obstacle)) => Err(self.cause_of(obstacle)),
            Err(_) => return result,
        };
        if let Ok(data) = kept {
            ruby.watch(data);
        }
        // The log has only the reads of the running call.
        let Evaluator { bridge, log, .. } = self.evaluator;
        let is_plain = bridge.backends.running.last().is_some_and(|it| it.is_plain);
        let reads = if is_plain { log.reads.clone() } else { Reads::new() };
        bridge.backends.file_data.insert(path, FileData { result: kept, reads, is_plain });
        result
    }
}

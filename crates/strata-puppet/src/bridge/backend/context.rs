//! `Puppet::LookupContext`, the last argument of a backend.
//!
//! A backend also has its options, `closure_scope` and `call_function`, and can set
//! `lookup_options`. If its level has a path, it can read the environment's files that are not
//! hidden. Each host has its own cache, and in `strata lookup` each call starts with an empty one. The
//! block of `context.explain` does not run. A value's location is the function's name in
//! `hiera.yaml`.

use strata_ruby::{
    Builtin, Call, Cause, Native, OBJECT, Result, Ruby, Stop, Value, hosted, method,
};
use strata_value::Kind;

use super::{FileData, Interpolation};
use crate::BackendCall;
use crate::ast::Variable;
use crate::bridge::{Data, Session, changes, unsupported};
use crate::environment::Reads;
use crate::eval::Evaluator;
use crate::eval::scopes::TOP;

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
        self.ruby.spend(data.content_len() as usize)?;
        let result = if is_literal(&data) {
            // This copy is not counted, because the hosts that share the answer do not make it.
            changes::copy(&data)
        } else {
            let resolve = || self.evaluator.resolve_tokens(&data, &extra, self.span);
            let result = self.ruby.with_large_stack(resolve);
            if let Some(frame) = self.evaluator.bridge.backends.running.last_mut() {
                frame.is_plain &= frame.interpolated.is_none() && !data.contains_marks();
                let result = result.as_ref().ok().cloned();
                frame.is_plain &= result.is_some();
                frame.interpolated = result.map(|result| Interpolation { written: data, result });
            }
            self.unless_stopped(result)?
        };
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
        if bridge.backends.is_probing() {
            return Err(unsupported(ruby, call));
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
            ruby.watch_deeply(data);
        }
        // The log has only the reads of the running call.
        let Evaluator { bridge, log, .. } = self.evaluator;
        let is_plain = bridge.backends.running.last().is_some_and(|it| it.is_plain);
        let reads = if is_plain { log.reads.clone() } else { Reads::new() };
        bridge.backends.file_data.insert(path, FileData { result: kept, reads, is_plain });
        result
    }
}

/// Whether a value has no token and no mark, so that interpolation leaves it as it is.
fn is_literal(data: &Data) -> bool {
    let has_token = |text: Option<&str>| text.is_some_and(|text| text.contains("%{"));
    match data.kind() {
        _ if data.contains_marks() => false,
        Kind::List(list) => list.iter().all(is_literal),
        Kind::Map(map) => {
            map.iter().all(|entry| !has_token(entry.key.as_str()) && is_literal(&entry.value))
        }
        _ => !has_token(data.as_str()),
    }
}

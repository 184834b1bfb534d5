//! `Puppet::Parser::Scope`, which is also the `self` of a legacy function.

use hashbrown::HashSet;
use strata_ruby::errors::ARGUMENT_ERROR;
use strata_ruby::{
    Builtin, Call, Cause, MANY, Native, OBJECT, Result, Stop, Type, Value, Vm, hosted, method,
};
use strata_value::Key;

use super::catalog::Part;
use super::errors::{ERROR, PARSE_ERROR};
use super::library::LOGGING;
use super::renderings::Read;
use super::{Data, Session, name_in, unsupported};
use crate::ast::{Place, Variable};
use crate::eval::outline::undeclared;
use crate::eval::scopes::{ScopeId, TOP};
use crate::eval::variables::RESERVED;
use crate::opaque;
use crate::value::is_undef;

pub(super) static SCOPE: Builtin = Builtin::class("Puppet::Parser::Scope", &OBJECT).methods(&[
    LOGGING,
    &[
        hosted("[] lookupvar findresource", 1..=2),
        hosted("[]= setvar", 2..=3),
        hosted("include? exist? bound? class_scope find_hostclass", 1..=1),
        hosted("to_hash", 0..=1),
        hosted("call_function", 2..=2),
        hosted("notice", 1..=1),
        hosted("method_missing", 1..=MANY),
        hosted("catalog compiler environment resource source parent parent_module_name", 0..=0),
        hosted("find_global_scope is_topscope? is_nodescope? is_classscope?", 0..=0),
        method("fail", 0..=MANY, fail),
    ],
]);

pub(super) struct ScopeHandle(pub ScopeId);

impl Native for ScopeHandle {}

/// Unlike that of `Kernel#fail`, its default class is Puppet's.
fn fail(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    match *call.arguments {
        [class, message, ..] if class.as_class().is_some() => {
            vm.send(call.this, "raise", &[class, message])
        }
        [message, ..] if vm.type_of(message)? == Type::String => {
            vm.send(call.this, "raise", &[(&ERROR).into(), message])
        }
        _ => Err(unsupported(vm, call)),
    }
}

impl Session<'_, '_> {
    pub(super) fn scope_object(&mut self, id: ScopeId) -> Value {
        *self
            .evaluator
            .bridge
            .scopes
            .entry(id)
            .or_insert_with(|| self.ruby.wrap(&SCOPE, ScopeHandle(id)))
    }

    pub(super) fn call_on_scope(&mut self, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let id = ruby.native::<ScopeHandle>(call.this)?.0;
        let scopes = &self.evaluator.scopes;
        let scope = &scopes.all[id];
        Ok(match call.word() {
            "[]" | "lookupvar" => self.look_up_variable(id, call)?,
            "call_function" => {
                let arguments = self.arguments_in(call.get(1))?;
                self.call_puppet(id, ruby.name(call.get(0))?, &arguments, call.block)?
            }
            "method_missing" => self.call_as_legacy(id, call)?,
            "[]=" | "setvar" => self.assign(id, call)?,
            "include?" => self.has_value(id, self.variable_name(call)?)?,
            "exist?" => {
                let name = self.variable_name(call)?;
                (self.certain_variable(id, name)?.is_some() || is_built_in(name)).into()
            }
            "bound?" => {
                let name = self.variable_name(call)?;
                let is_own =
                    id == TOP || self.evaluator.scopes.all[id].assigned(Key::new(name)).is_some();
                (self.certain_variable(id, name)?.is_some() && is_own).into()
            }
            "to_hash" => self.scope_as_hash(id, call)?,
            "notice" => self.call_puppet(id, call.name, call.arguments, None)?,
            "compiler" => Part::Compiler.wrap(ruby),
            "catalog" | "environment" | "findresource" | "class_scope" | "find_hostclass" => {
                self.call_on_catalog(&Part::Compiler, call)?
            }
            "is_topscope?" => (id == TOP).into(),
            "is_nodescope?" => (id != TOP && id == scope.global).into(),
            // In outline, a body has no resource, and nothing has declared it.
            _ if self.evaluator.outline.is_some() && id != scope.global => {
                return Err(ruby.obstacle(Cause::Input(undeclared(call.name))));
            }
            "is_classscope?" => self.evaluator.resources[scope.resource].is_class().into(),
            "resource" => Part::Resource(scope.resource).wrap(ruby),
            "source" => Part::Source(id).wrap(ruby),
            "find_global_scope" => self.scope_object(scope.global),
            "parent" => {
                if self.evaluator.replay.is_including {
                    self.evaluator.replay.start_over();
                }
                scope.parent.map(|it| self.scope_object(it)).into()
            }
            "parent_module_name" => scope.parent.map(|it| self.module_name(it)).into(),
            _ => return Err(unsupported(ruby, call)),
        })
    }

    /// Takes a list apart as `*list` does.
    pub(super) fn arguments_in(&mut self, list: Value) -> Result<Vec<Value>> {
        let ruby = self.ruby;
        let list = if ruby.type_of(list)? == Type::Array {
            list
        } else {
            ruby.with(self).send(list, "Array", &[list])?
        };
        Ok(ruby.items(list)?.iter().map(|it| ruby.derived(*it)).collect())
    }

    fn variable_name(&self, call: &Call<'_>) -> Result<&'static str> {
        if self.ruby.type_of(call.get(0))? != Type::String {
            return Err(self
                .ruby
                .error_in_own_words(&PARSE_ERROR, "the name of a variable must be a string"));
        }
        let name = name_in(self.ruby, call.get(0))?;
        if !name.is_empty() && name.bytes().all(|it| it.is_ascii_digit()) {
            return Err(self.ruby.unsupported("a group of a match in Puppet"));
        }
        Ok(name)
    }

    /// Returns `None` if the variable is certain to be unset. Only `path` is read of a fact.
    pub(super) fn variable(
        &mut self,
        scope: ScopeId,
        mut variable: Variable,
        path: &[Key],
    ) -> Option<Data> {
        self.evaluator.in_scope(scope, |evaluator| {
            if variable.place == Place::Nearest
                && !evaluator.replay.is_recording()
                && let Some(binding) = evaluator.scopes.nearest(variable.name)
            {
                return Some(binding.value.clone());
            }
            let is_outlined_body =
                evaluator.outline.is_some() && scope != evaluator.scopes.current().global;
            if is_outlined_body
                && variable.place == Place::Nearest
                && !RESERVED.contains(&variable.name)
            {
                // It may be one of a parent class.
                return Some(undeclared(variable.name));
            }
            for key in path {
                variable.follow(key.as_str().unwrap_or_default());
            }
            evaluator.find_variable(&variable)
        })
    }

    pub(super) fn value_of_variable(&mut self, name: Key, data: &Data) -> Result {
        let is_reserved = RESERVED.contains(&name);
        if !is_reserved && self.template.is_some_and(|it| it.may_notice_frozen) {
            return self.perhaps_frozen(data);
        }
        self.import(data, is_reserved)
    }

    /// A wholly opaque value may stand for undef, or for a variable that does not exist.
    fn certain_variable(&mut self, scope: ScopeId, name: &str) -> Result<Option<Data>> {
        match self.variable(scope, Variable::named(name), &[]) {
            Some(data) if opaque::is_any(&data) => Err(self.ruby.obstacle(Cause::Input(data))),
            found => Ok(found),
        }
    }

    pub(super) fn has_value(&mut self, scope: ScopeId, name: &str) -> Result {
        Ok(self.certain_variable(scope, name)?.is_some_and(|it| !is_undef(&it)).into())
    }

    pub(super) fn is_pending(&self, scope: ScopeId, variable: &Variable) -> bool {
        variable.place == Place::Nearest
            && self.evaluator.scopes.all[scope].is_pending(variable.name)
    }

    fn look_up_variable(&mut self, scope: ScopeId, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let written = self.variable_name(call)?;
        let variable = Variable::named(written);
        let name = variable.name;
        if self.is_pending(scope, &variable) {
            return Err(ruby.unsupported("a parameter that has no value yet"));
        }
        if let Some(data) = self.variable(scope, variable, call.path) {
            self.record(|| Read::Scope(written, call.path.into()), Some(&data));
            return self.value_of_variable(name, &data);
        }
        self.recording = None;
        if is_built_in(written) {
            return Ok(Value::NIL);
        }
        match ruby.throw(Value::symbol("undefined_variable"), Value::NIL) {
            Err(caught @ Stop::Leap(_)) => Err(caught),
            _ if self.evaluator.environment.layout.is_strict && ruby.is_rescuing() => {
                Err(ruby
                    .error_in_own_words(&ARGUMENT_ERROR, format!("unknown variable `{written}`")))
            }
            _ if ruby.is_rescuing() => Ok(Value::NIL),
            _ => {
                let hint =
                    self.evaluator.hint_for_unset(name, "set it, or test it with `scope.exist?`");
                let error = || {
                    crate::eval::stop::Stop::error(
                        super::span_at(ruby.place()),
                        format!("unknown variable `{written}`"),
                    )
                    .hint(hint)
                };
                let outcome = self.evaluator.refuse_if_strict(error);
                self.unless_stopped(outcome).map(|()| Value::NIL)
            }
        }
    }

    fn assign(&mut self, scope: ScopeId, call: &Call<'_>) -> Result {
        let written = self.variable_name(call)?;
        if written.contains("::") || call.arguments.len() > 2 {
            return Err(unsupported(self.ruby, call));
        }
        let name = Key::new(written);
        let mut data = self.data_of(call.get(1))?;
        let before = self.evaluator.visible(name);
        self.evaluator.bridge.templates.hidden.push((name, before));
        // An opaque test joins only the variables of the scope that it is in.
        let doubt = if scope == self.evaluator.scopes.current {
            None
        } else {
            self.evaluator.conditions.current_doubt()
        };
        if let Some(doubt) = &doubt {
            data = opaque::derived("assignment", &[doubt, &data]);
        }
        let span = self.span;
        if let Err(stop) = self.evaluator.in_scope(scope, |it| it.set_variable(name, data, span)) {
            let exception = self.exception_for(&stop, &PARSE_ERROR);
            return Err(self.stopped(stop, Some(exception)));
        }
        if let Some(binding) = self.evaluator.scopes.all[scope].assigned(name) {
            binding.is_certain &= doubt.is_none();
        }
        Ok(call.get(1))
    }

    fn scope_as_hash(&mut self, scope: ScopeId, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let is_recursive = call.optional(0).map_or(Ok(true), |it| ruby.is_true(it))?;
        let variables = match call.path.split_first() {
            Some((&name, path)) if is_recursive => {
                let variable = Variable::new(name, Place::Nearest);
                Vec::from_iter(self.variable(scope, variable, path).map(|it| (name, it)))
            }
            _ => self.all_variables(scope, is_recursive)?,
        };
        let mut pairs = Vec::new();
        for (name, data) in variables {
            pairs.push((ruby.string(name.to_string()), self.value_of_variable(name, &data)?));
        }
        ruby.hash(pairs)
    }

    /// Lists the variables that are not undef, from the outermost scope inwards.
    pub(super) fn all_variables(
        &mut self,
        scope: ScopeId,
        is_recursive: bool,
    ) -> Result<Vec<(Key, Data)>> {
        self.evaluator.stop_recording();

        if self.evaluator.outline.is_some() {
            return Err(self.ruby.obstacle(Cause::Input(undeclared(Key::new("scope")))));
        }
        let mut names = Vec::new();
        if is_recursive || scope == TOP {
            self.evaluator.note_all_variables();
            let facts = self.certain_variable(TOP, "facts")?.unwrap_or(Data::NULL);
            names.extend(facts.as_map().into_iter().flatten().map(|it| it.key));
            let last = [
                "servername",
                "serverip",
                "serverversion",
                "environment",
                "trusted",
                "server_facts",
                "facts",
            ];
            let others =
                self.evaluator.host.variable_names().into_iter().filter(|it| !last.contains(it));
            names.extend(others.chain(last).map(Key::new));
        }
        let count = if is_recursive { usize::MAX } else { 1 };
        let scopes: Vec<_> = self.evaluator.scopes.outwards(scope).take(count).collect();
        for scope in scopes.into_iter().rev() {
            // Puppet sets these before the parameters.
            let first = ["module_name", "caller_module_name", "title", "name"].map(Key::new);
            names.extend(first.into_iter().filter(|it| scope.own(*it).is_some()));
            names.extend(scope.variables.iter().chain(&scope.local.variables).map(|it| it.name));
        }
        self.ruby.spend(4 * names.len())?;
        let mut seen = HashSet::new();
        let mut all = Vec::new();
        for name in names.into_iter().filter(|it| seen.insert(*it)) {
            let scope = self.evaluator.scopes.seen_by_template(scope, name);
            let found = self.certain_variable(scope, name.as_str().unwrap_or_default())?;
            all.extend(found.filter(|it| !is_undef(it)).map(|it| (name, it)));
        }
        Ok(all)
    }
}

/// These count as defined everywhere.
fn is_built_in(name: &str) -> bool {
    matches!(name, "module_name" | "caller_module_name")
}

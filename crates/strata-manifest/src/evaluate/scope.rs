//! Builds scopes and evaluates expressions in them.

use strata_diagnostics::{Code, Diagnostic, Span};
use strata_eval::{Scope, functions};
use strata_value::{Entry, Key, Kind, Map, Origin, Value};

use super::instance::{Called, Declared, Slot};
use super::keys::KEYS;
use super::run::{Blocked, Run};
use crate::expression::Expression;
use crate::reference::{Target, Uses};
use crate::types::Mismatch;

pub(super) const LEFT_OUT: Code = "config-left-out";
pub(crate) const OPAQUE: Code = "config-opaque";

/// Where an expression is evaluated.
#[derive(Clone, Copy)]
pub(super) struct Site<'s> {
    /// The module instance.
    pub(super) instance: usize,
    /// The references of the declaration that contains the expression.
    pub(super) uses: &'s Uses,
    pub(super) scope: &'s Scope<'s>,
}

pub(super) fn entry(key: Key, value: Value) -> Entry {
    Entry { key, key_origin: Origin::NONE, value }
}

pub(super) fn object(mut entries: Vec<Entry>) -> Value {
    entries.sort_by(|a, b| a.key.cmp_text(b.key));
    Value::object(Map::new(entries))
}

impl Run<'_> {
    /// Calls `inside` with a scope that contains everything `uses` refers to.
    pub(super) fn with_scope<T>(
        &mut self,
        instance: usize,
        uses: &Uses,
        each: Option<&Map>,
        inside: impl FnOnce(&mut Self, &Scope<'_>) -> T,
    ) -> Result<T, Blocked> {
        let mut names = self.names(instance, uses)?;
        names.extend(each.into_iter().flatten().cloned());
        let base = self.instances[instance].base.clone();
        let module = self.configuration.tree.paths[self.instances[instance].path].module;
        let shared = &self.configuration.functions[module];
        // Move the functions out, because `inside` borrows the run mutably while the scope is
        // alive.
        let per_host = std::mem::take(&mut self.functions[module]);
        let standard = Scope::new().with_functions(functions::terraform());
        let trace = self.trace.clone();
        let standard =
            standard.with_interrupt(self.interrupt).keeping_marks().with_trace(trace.as_ref());
        let of_module = standard.child().with_functions(shared);
        let outer = of_module.child().with_functions(&per_host).with_variables(base);
        let result = if names.is_empty() {
            inside(self, &outer)
        } else {
            inside(self, &outer.child().with_variables(Map::new(names)))
        };
        self.functions[module] = per_host;
        Ok(result)
    }

    pub(super) fn value(
        &mut self,
        instance: usize,
        uses: &Uses,
        each: Option<&Map>,
        expression: &Expression,
    ) -> Result<Value, Blocked> {
        self.with_scope(instance, uses, each, |run, scope| {
            run.evaluate(Site { instance, uses, scope }, expression)
        })?
    }

    pub(super) fn evaluate(
        &mut self,
        site: Site<'_>,
        expression: &Expression,
    ) -> Result<Value, Blocked> {
        let result = expression.program.evaluate(site.scope);
        self.collected.locate_new(expression.span);
        if let Some(listed) = &mut self.listed {
            listed.record(site.instance, expression.span, site.scope);
        }
        match result {
            Ok(value) if self.has_opaque_values || !value.contains_unknown() => Ok(value),
            Ok(_) => Err(self.fail(
                Diagnostic::error("config-unknown", "the value is not known")
                    .at(expression.span, "a required value is null")
                    .hint("provide a fallback, for example with `coalesce(…)`"),
            )),
            Err(errors) => {
                for error in errors {
                    let error = self.explained(site, error);
                    self.errors.push(error);
                }
                Err(Blocked)
            }
        }
    }

    /// Fails if an encrypted value decides which resources or blocks there are.
    pub(super) fn check_decided(&mut self, value: &Value, span: Span) -> Result<(), Blocked> {
        let is_open = match value.kind() {
            Kind::Unknown(_) => true,
            Kind::Set(_) => value.contains_unknown(),
            _ => false,
        };
        if !is_open {
            return Ok(());
        }
        let error = Diagnostic::error(OPAQUE, "the resources depend on an encrypted value");
        Err(self.fail(error.at(span, "").hint("`strata compile` decrypts it")))
    }

    pub(super) fn report_mismatches(
        &mut self,
        found: &[Mismatch],
        code: Code,
        name: &str,
        span: Span,
        hidden: bool,
    ) -> Blocked {
        for mismatch in found {
            let mut error = mismatch.diagnostic(code, name, span, hidden);
            // Point at the expression, even if its value came from somewhere else.
            if let Some(written) = error.primary.take().filter(|label| label.span != span) {
                error = error.label(written.span, "the value");
            }
            self.errors.push(error.at(span, ""));
        }
        Blocked
    }

    pub(super) fn fail(&mut self, error: Diagnostic) -> Blocked {
        self.errors.push(error);
        Blocked
    }

    /// Substitutes a clearer error if the cause is a reference to a disabled resource or module.
    pub(super) fn explained(&self, site: Site<'_>, error: Diagnostic) -> Diagnostic {
        let Some(span) = error.primary.as_ref().map(|label| label.span) else { return error };
        let asked = site.uses.list.iter().filter(|used| used.name_span == span);
        for used in asked {
            let (of, module) = (&self.instances[site.instance], self.module(site.instance));
            match used.target {
                Target::Resource(at, _) => {
                    if let Declared::Disabled(control) = of.resources[at] {
                        return disabled(&module.resources[at].address(), control, used.span);
                    }
                }
                Target::Output { call, .. } | Target::Whole(call) => {
                    if let Called::Disabled(control) = of.calls[call] {
                        let address = format!("module.{}", module.calls[call].name);
                        return disabled(&address, control, used.span);
                    }
                }
                _ => {}
            }
        }
        error
    }

    fn names(&self, instance: usize, uses: &Uses) -> Result<Vec<Entry>, Blocked> {
        let (of, members, module) =
            (&self.instances[instance], &uses.members, self.module(instance));
        let mut names = Vec::new();
        let mut add = |root: Key, entries: Vec<Entry>| {
            if !entries.is_empty() {
                names.push(entry(root, Value::object(Map::new(entries))));
            }
        };
        // The root module's variables are already in its base scope.
        if instance != 0 {
            let variables = members.variables.iter();
            let variable = |at: &usize| {
                let value = known(&of.variables[*at])?;
                Ok(entry(module.variables[*at].declared.name, value))
            };
            add(KEYS.var, variables.map(variable).collect::<Result<_, _>>()?);
        }
        let local = |at: &usize| Ok(entry(module.locals[*at].name, known(&of.locals[*at])?));
        add(KEYS.local, members.locals.iter().map(local).collect::<Result<_, _>>()?);
        let mut types = Vec::new();
        for (ty, resources) in &members.resources {
            let mut of_type = Vec::new();
            for at in resources {
                match &of.resources[*at] {
                    Declared::Failed => return Err(Blocked),
                    Declared::Disabled(_) => {}
                    Declared::Known { value, .. } => {
                        of_type.push(entry(module.resources[*at].name, value.clone()));
                    }
                }
            }
            types.push(entry(*ty, Value::object(Map::new(of_type))));
        }
        add(KEYS.resource, types);
        let mut calls = Vec::new();
        for (at, outputs) in &members.calls {
            let value = match (&of.calls[*at], outputs) {
                (Called::Disabled(_), _) => continue,
                (_, None) => known(&of.wholes[*at])?,
                (_, Some(outputs)) => self.outputs_of(instance, *at, outputs)?,
            };
            calls.push(entry(module.calls[*at].name, value));
        }
        if !members.calls.is_empty() {
            names.push(entry(KEYS.module, Value::object(Map::new(calls))));
        }
        Ok(names)
    }

    /// Selects outputs of a single-instance call.
    fn outputs_of(
        &self,
        instance: usize,
        call: usize,
        outputs: &[usize],
    ) -> Result<Value, Blocked> {
        let [(_, child)] = self.instances[instance].calls[call].children() else {
            return Err(Blocked);
        };
        let module = self.module(*child);
        let output = |at: &usize| {
            let value = known(&self.instances[*child].outputs[*at])?;
            Ok(entry(module.outputs[*at].name, value))
        };
        Ok(object(outputs.iter().map(output).collect::<Result<_, _>>()?))
    }
}

/// The error for a secret that would decide which resources there are, or their order.
pub(super) fn sensitive(subject: &str, why: &str) -> Diagnostic {
    Diagnostic::error("config-sensitive", format!("{subject} is sensitive"))
        .note(why)
        .hint("use a different value, or wrap it in `nonsensitive(…)` if it is not a secret")
}

fn disabled(address: &str, control: Span, used: Span) -> Diagnostic {
    let message = format!("`{address}` is disabled by its `control` block");
    Diagnostic::error(LEFT_OUT, message)
        .at(used, "used here")
        .label(control, "disabled here for this host")
        .hint("put this under the same condition, or use `try(…)`")
}

pub(super) fn known(slot: &Slot) -> Result<Value, Blocked> {
    match slot {
        Slot::Known(value, _) => Ok(value.clone()),
        Slot::Failed => Err(Blocked),
    }
}

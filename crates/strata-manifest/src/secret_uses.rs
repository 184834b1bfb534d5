//! Finds the variables that a configuration uses as secrets, without evaluating it for a host.
//!
//! The search starts at `sensitive(…)`, at the sensitive variables and outputs of modules, and at credentials. It
//! follows locals, arguments, outputs and `each.value` back to the root module. Here it finds `users.*.pin`:
//!
//! ```hcl
//! resource "user" "all" {
//!   for_each = var.users
//!   password = each.value.pin
//! }
//! ```

use std::collections::HashSet;

use strata_diagnostics::Span;
use strata_syntax::ast::Expression as Syntax;
use strata_value::{Key, Step};

use crate::Configuration;
use crate::credentials::OF_REQUEST;
use crate::declaration::{Expansion, Module};
use crate::expression::{Expression, Syntax as FileSyntax};
use crate::reference::{Target, Use, Uses};

/// A longer path stands for its start. That ends any chain of locals.
const MAX_MEMBERS: usize = 8;

/// A variable of the root module that goes into a secret.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SecretUse {
    /// Its name.
    pub variable: Key,
    /// The path to the part that does. The name `*` stands for each element.
    pub members: Vec<Key>,
    /// Whether that part is the secret, and not just one of its inputs.
    pub is_whole: bool,
}

/// The part of a value that goes into a secret.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Wanted {
    members: Vec<Key>,
    is_whole: bool,
}

/// The references of some expressions, and what they can refer to.
#[derive(Clone, Copy)]
struct Place<'c> {
    module: usize,
    uses: &'c Uses,
    expansion: Option<&'c Expansion>,
}

struct Search<'c> {
    modules: &'c [Module],
    /// Each has the span of a secret expression.
    pending: Vec<(Place<'c>, Span, Wanted)>,
    found: Vec<SecretUse>,
}

impl Configuration {
    /// Lists the variables that go into a secret for any host.
    pub fn secret_uses(&self) -> Vec<SecretUse> {
        let mut search = Search { modules: &self.modules, pending: Vec::new(), found: Vec::new() };
        for module in 0..self.modules.len() {
            search.start_in(module);
        }
        let mut seen = HashSet::new();
        while let Some((place, span, wanted)) = search.pending.pop() {
            if seen.insert((std::ptr::from_ref(place.uses), span, wanted.clone())) {
                search.follow(place, span, &wanted);
            }
        }
        search.found
    }
}

impl Wanted {
    const ALL: Self = Self { members: Vec::new(), is_whole: true };
}

impl<'c> Search<'c> {
    fn start_in(&mut self, at: usize) {
        let module = &self.modules[at];
        let place = |uses, expansion| Place { module: at, uses, expansion };
        let mut places = Vec::new();
        places.extend(module.locals.iter().map(|local| place(&local.uses, None)));
        for output in &module.outputs {
            places.push(place(&output.uses, None));
            if let Some(value) = output.value.as_ref().filter(|_| output.sensitive) {
                self.add(place(&output.uses, None), value, Wanted::ALL);
            }
        }
        for call in &module.calls {
            let arguments = call.arguments.iter();
            places.extend(arguments.map(|it| place(&it.uses, call.expansion.as_ref())));
        }
        for resource in &module.resources {
            let place = place(&resource.uses, resource.expansion.as_ref());
            places.push(place);
            for attribute in &resource.body.attributes {
                if attribute.name.as_str().is_some_and(|name| OF_REQUEST.contains(&name)) {
                    self.add(place, &attribute.value, Wanted::ALL);
                }
            }
        }
        for span in wrapped_expressions(module) {
            self.pending.extend(places.iter().map(|place| (*place, span, Wanted::ALL)));
        }
        for variable in module.variables.iter().filter(|variable| variable.declared.sensitive) {
            self.add_arguments(at, variable.declared.name, &Wanted::ALL);
        }
    }

    fn add(&mut self, place: Place<'c>, expression: &Expression, wanted: Wanted) {
        self.pending.push((place, expression.span, wanted));
    }

    /// Adds what all calls of a module give one of its variables.
    fn add_arguments(&mut self, called: usize, variable: Key, wanted: &Wanted) {
        for (module, caller) in self.modules.iter().enumerate() {
            for call in caller.calls.iter().filter(|call| call.module == called) {
                let Some(argument) = call.argument(variable) else { continue };
                let place =
                    Place { module, uses: &argument.uses, expansion: call.expansion.as_ref() };
                self.add(place, &argument.expression, wanted.clone());
            }
        }
    }

    fn follow(&mut self, place: Place<'c>, span: Span, wanted: &Wanted) {
        let is_inside = |used: &&Use| span.start <= used.span.start && used.span.end <= span.end;
        for used in place.uses.list.iter().filter(is_inside) {
            let mut members: Vec<_> = used.path.steps().iter().map(name_of).collect();
            let is_copy = used.span == span;
            if is_copy {
                members.extend(&wanted.members);
                members.truncate(MAX_MEMBERS);
            }
            self.follow_use(place, used, Wanted { members, is_whole: is_copy && wanted.is_whole });
        }
    }

    fn follow_use(&mut self, place: Place<'c>, used: &Use, mut wanted: Wanted) {
        let module = &self.modules[place.module];
        let without_each = |uses| Place { uses, expansion: None, ..place };
        match used.target {
            Target::Variable(at) if place.module == 0 => {
                let Wanted { members, is_whole } = wanted;
                let variable = module.variables[at].declared.name;
                self.found.push(SecretUse { variable, members, is_whole });
            }
            Target::Variable(at) => {
                self.add_arguments(place.module, module.variables[at].declared.name, &wanted);
            }
            Target::Local(at) => {
                let local = &module.locals[at];
                self.add(without_each(&local.uses), &local.value, wanted);
            }
            Target::Output { call, output } => {
                let called = module.calls[call].module;
                let output = &self.modules[called].outputs[output];
                let place = Place { module: called, uses: &output.uses, expansion: None };
                if let Some(value) = &output.value {
                    self.add(place, value, wanted);
                }
            }
            Target::Instance => {
                if let Some(expansion) = place.expansion
                    && let Some(first) = wanted.members.first_mut()
                    && first.as_str() == Some("value")
                {
                    *first = Key::new("*");
                    self.add(without_each(&expansion.uses), &expansion.expression, wanted);
                }
            }
            _ => {}
        }
    }
}

/// Lists the arguments of `sensitive` in a module.
fn wrapped_expressions(module: &Module) -> Vec<Span> {
    let mut spans = Vec::new();
    for parsed in module.files.iter().filter(|parsed| parsed.file.text().contains("sensitive")) {
        match &parsed.syntax {
            FileSyntax::Native(tree) => {
                for node in tree.root().descendants() {
                    if let Some(Syntax::Call(call)) = Syntax::cast(node)
                        && call.name() == "sensitive"
                    {
                        spans.extend(call.arguments().map(|it| parsed.file.span(it.range())));
                    }
                }
            }
            // The expressions of JSON have no nodes, so each reference in the file may be an input.
            FileSyntax::Json(_) if parsed.file.text().contains("sensitive(") => {
                spans.push(parsed.file.span(0..parsed.file.text().len()));
            }
            FileSyntax::Json(_) => {}
        }
    }
    spans
}

fn name_of(step: &Step) -> Key {
    match step {
        Step::Key(name) => *name,
        Step::Index(_) => Key::new("*"),
    }
}

//! Finds what a reference is to (Terraform, "References to named values").

use std::collections::BTreeMap;

use strata_diagnostics::{Diagnostic, Diagnostics, Span, did_you_mean};
use strata_value::{Key, Step};

use crate::Source;
use crate::configuration::Configuration;
use crate::expression::Reference;
use crate::state::Kind;

pub(crate) enum Target<'c> {
    /// Variables, locals or outputs. A reference without a name is to all of them.
    Values(Kind, Vec<Key>),
    /// Resources, data sources or module calls. A reference that stops early is to several.
    Objects(Vec<Object<'c>>),
    /// A constant, or something that evaluation will report.
    Other,
}

pub(crate) struct Object<'c> {
    pub(crate) address: &'c [String],
    pub(crate) source: Source,
    /// How many steps of the reference belong to the address.
    pub(crate) steps: usize,
}

impl Object<'_> {
    pub(crate) fn key(&self) -> Key {
        Key::new(&self.address.join("."))
    }

    /// Returns the steps that lead into its value. `all` start at the root of the reference.
    pub(crate) fn steps_inside<'s>(&self, all: &'s [Step]) -> &'s [Step] {
        all.get(self.steps..).unwrap_or_default()
    }
}

impl Configuration {
    /// Resolves a reference in the module at a position.
    pub(crate) fn target(
        &self,
        module: usize,
        reference: &Reference,
    ) -> Result<Target<'_>, Diagnostics> {
        let declared = &self.modules[module].declarations;
        let is_root = module == 0;
        let root = reference.root.as_str().unwrap_or_default();
        match root {
            "var" if is_root => named(Kind::Variable, reference, &self.variables),
            "var" => named(Kind::Variable, reference, &declared.variables),
            _ if is_root && self.given.get(reference.root).is_some() => Ok(Target::Other),
            "local" => named(Kind::Local, reference, &declared.locals),
            "output" if is_root => named(Kind::Output, reference, &declared.outputs),
            "data" | "ephemeral" | "module" | "resource" => self.objects(module, reference),
            // The names of resource types have a provider's name and `_` at their start.
            _ if root.contains('_') || declared.objects.keys().any(|it| it[0] == root) => {
                self.objects(module, reference)
            }
            _ => Ok(Target::Other),
        }
    }

    fn objects(&self, module: usize, reference: &Reference) -> Result<Target<'_>, Diagnostics> {
        let declared = &self.modules[module].declarations.objects;
        let steps = (0..2).map_while(|at| reference.name(at));
        let mut start: Vec<String> =
            [reference.root].into_iter().chain(steps).map(|it| it.to_string()).collect();
        let is_prefixed = start[0] == "resource";
        match &*start[0] {
            "resource" => drop(start.remove(0)),
            "data" | "ephemeral" => {}
            _ => start.truncate(2),
        }
        let mut objects = Vec::new();
        for (address, source) in declared.range(start.clone()..) {
            if !address.starts_with(&start) {
                break;
            }
            let steps = if is_prefixed { address.len() } else { address.len() - 1 };
            objects.push(Object { address, source: *source, steps });
        }
        if !objects.is_empty() {
            return Ok(Target::Objects(objects));
        }
        if start.len() < 2 {
            return Ok(Target::Other);
        }
        let all: Vec<String> = declared.keys().map(|it| it.join(".")).collect();
        Err(undeclared(reference.span, &start.join("."), &all))
    }
}

fn named(
    kind: Kind,
    reference: &Reference,
    declared: &BTreeMap<String, impl Sized>,
) -> Result<Target<'static>, Diagnostics> {
    let names = match reference.name(0) {
        None => declared.keys().map(|name| Key::new(name)).collect(),
        Some(name) if declared.contains_key(name.as_str().unwrap_or_default()) => vec![name],
        Some(name) => {
            let all: Vec<String> =
                declared.keys().map(|it| format!("{}.{it}", reference.root)).collect();
            return Err(undeclared(reference.span, &format!("{}.{name}", reference.root), &all));
        }
    };
    Ok(Target::Values(kind, names))
}

/// As in Terraform, `try` does not catch this.
pub(crate) fn undeclared(span: Span, address: &str, declared: &[String]) -> Diagnostics {
    let error = Diagnostic::error("module-undeclared", format!("the module has no `{address}`"));
    let hint = match did_you_mean(address, declared.iter().map(String::as_str)) {
        Some(close) => format!("did you mean `{close}`?"),
        None => "declare it, or name the directory of the module that has it".to_owned(),
    };
    error.at(span, "").hint(hint).into()
}

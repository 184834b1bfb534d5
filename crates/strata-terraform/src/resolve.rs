//! Finds what a reference is to (Terraform, "References to named values").

use std::collections::BTreeMap;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Diagnostics, Span, did_you_mean};
use strata_value::{Key, Map, Step, Value};

use crate::Source;
use crate::configuration::{Configuration, nested};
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

/// A name that the module lacks. Its error takes long to make, and most callers need none.
pub(crate) enum Undeclared {
    Value(Kind),
    Object(Vec<Key>),
}

pub(crate) struct Object<'c> {
    pub(crate) address: &'c [Key],
    /// The address with its dots.
    pub(crate) key: Key,
    pub(crate) source: Source,
    /// How many steps of the reference belong to the address.
    pub(crate) steps: usize,
}

/// The resources, data sources and calls of a module, under each start of their addresses.
#[derive(Debug)]
pub(crate) struct ObjectIndex {
    by_start: HashMap<Vec<Key>, Vec<IndexedObject>>,
    /// All of them as unknown values, nested by their addresses.
    pub(crate) unknown: Map,
}

#[derive(Clone, Debug)]
struct IndexedObject {
    address: Vec<Key>,
    key: Key,
    source: Source,
}

impl ObjectIndex {
    pub(crate) fn new(objects: &BTreeMap<Vec<String>, Source>) -> Self {
        let mut by_start: HashMap<_, Vec<_>> = HashMap::new();
        let mut unknown = Vec::new();
        for (names, source) in objects {
            let object = IndexedObject {
                address: names.iter().map(|it| Key::new(it)).collect(),
                key: Key::new(&names.join(".")),
                source: *source,
            };
            for length in 0..=names.len() {
                by_start.entry(object.address[..length].to_vec()).or_default().push(object.clone());
            }
            unknown.push((object.address, Value::dynamic()));
        }
        Self { by_start, unknown: nested(unknown) }
    }
}

impl Object<'_> {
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
    ) -> Result<Target<'_>, Undeclared> {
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
            _ if root.contains('_')
                || declared.index().by_start.contains_key(&[reference.root][..]) =>
            {
                self.objects(module, reference)
            }
            _ => Ok(Target::Other),
        }
    }

    pub(crate) fn error_of(
        &self,
        module: usize,
        reference: &Reference,
        undeclared_name: Undeclared,
    ) -> Diagnostics {
        let declared = &self.modules[module].declarations;
        let names: Vec<_> = match undeclared_name {
            Undeclared::Object(start) => {
                let address: Vec<_> = start.iter().map(Key::to_string).collect();
                let all: Vec<_> = declared.objects.keys().map(|it| it.join(".")).collect();
                return undeclared(reference.span, &address.join("."), &all);
            }
            Undeclared::Value(Kind::Variable) if module == 0 => self.variables.keys().collect(),
            Undeclared::Value(Kind::Variable) => declared.variables.keys().collect(),
            Undeclared::Value(Kind::Local) => declared.locals.keys().collect(),
            Undeclared::Value(_) => declared.outputs.keys().collect(),
        };
        let root = reference.root;
        let all: Vec<_> = names.iter().map(|it| format!("{root}.{it}")).collect();
        let name = reference.name(0).unwrap_or(root);
        undeclared(reference.span, &format!("{root}.{name}"), &all)
    }

    fn objects(&self, module: usize, reference: &Reference) -> Result<Target<'_>, Undeclared> {
        let mut start = vec![reference.root];
        start.extend((0..2).map_while(|at| reference.name(at)));
        let root = reference.root.as_str().unwrap_or_default();
        match root {
            "resource" => drop(start.remove(0)),
            "data" | "ephemeral" => {}
            _ => start.truncate(2),
        }
        let Some(found) = self.modules[module].declarations.index().by_start.get(&start) else {
            return if start.len() < 2 {
                Ok(Target::Other)
            } else {
                Err(Undeclared::Object(start))
            };
        };
        let mut objects = Vec::new();
        for IndexedObject { address, key, source } in found {
            let steps = if root == "resource" { address.len() } else { address.len() - 1 };
            objects.push(Object { address, key: *key, source: *source, steps });
        }
        Ok(Target::Objects(objects))
    }
}

fn named(
    kind: Kind,
    reference: &Reference,
    declared: &BTreeMap<String, impl Sized>,
) -> Result<Target<'static>, Undeclared> {
    let names = match reference.name(0) {
        None => declared.keys().map(|name| Key::new(name)).collect(),
        Some(name) if declared.contains_key(name.as_str().unwrap_or_default()) => vec![name],
        Some(_) => return Err(Undeclared::Value(kind)),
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

//! Resolves references to declarations.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use strata_diagnostics::Diagnostic;
use strata_eval::static_analysis::StepKind;
use strata_value::{Key, Kind, Path, Step};

use super::{Members, Target, Use, Uses, message};
use crate::InstanceKey;
use crate::declaration::{DeclaredNames, ExpansionKind};
use crate::expression::RawReference;
use crate::limits::MAX_ERRORS;

pub(crate) struct Resolver<'a> {
    pub(crate) declared: &'a DeclaredNames,
    /// Each resource's type and expansion.
    pub(crate) resources: Vec<(Key, Option<ExpansionKind>)>,
    pub(crate) calls: Vec<(Option<ExpansionKind>, &'a DeclaredNames)>,
    pub(crate) errors: &'a mut Vec<Diagnostic>,
}

impl Resolver<'_> {
    pub(crate) fn resolve(&mut self, uses: &mut Uses, is_depends_on: bool) {
        let (written, expansion) = (std::mem::take(&mut uses.written), uses.expansion);
        for written in &written {
            let target = if is_depends_on {
                self.dependency(written).map(Some)
            } else {
                self.target(written, expansion)
            };
            match target {
                Ok(Some(target)) => {
                    let step = if written.root() == "module" { 1 } else { 2 };
                    let name_span = written.steps.get(step).map_or(written.span, |(_, span)| *span);
                    let path = path_into(target, written);
                    uses.list.push(Use { target, span: written.span, name_span, path });
                }
                Err(error) if self.errors.len() < MAX_ERRORS => self.errors.push(*error),
                Ok(None) | Err(_) => {}
            }
        }
        uses.members = self.members(&uses.list);
    }

    /// Resolves an entry of `depends_on`.
    fn dependency(&self, written: &RawReference) -> Result<Target, Box<Diagnostic>> {
        match written.root() {
            "resource" => self.resource(written),
            "module" => self.call(written).map(Target::Everything),
            _ => Err(message::no_dependency(written.span).into()),
        }
    }

    /// Returns `None` for names that are always in scope, such as `path`.
    fn target(
        &self,
        written: &RawReference,
        expansion: Option<ExpansionKind>,
    ) -> Result<Option<Target>, Box<Diagnostic>> {
        let instance = |kind| match expansion {
            Some(expansion) if expansion == kind => Ok(Some(Target::Instance)),
            _ => Err(message::no_instance(written.root(), written.span).into()),
        };
        match written.root() {
            "facts" => Ok(Some(Target::Facts)),
            "hosts()" => Ok(Some(Target::Hosts)),
            // Types may be the second argument of `convert`.
            "path" | "string" | "number" | "bool" | "any" => Ok(None),
            "each" => instance(ExpansionKind::ForEach),
            "count" => instance(ExpansionKind::Count),
            "var" => {
                let at = find(&self.declared.variables, written, "variable")?;
                Ok(Some(Target::Variable(at)))
            }
            "local" => {
                let at = find(&self.declared.locals, written, "local value")?;
                Ok(Some(Target::Local(at)))
            }
            "resource" => self.resource(written).map(Some),
            "module" => self.output(written).map(Some),
            root => {
                let meant = self.declared_as(written);
                Err(message::no_root(root, meant.as_deref(), written.span).into())
            }
        }
    }

    /// Suggests the full form of a reference, such as `resource.file.motd` for Terraform's
    /// `file.motd`.
    fn declared_as(&self, written: &RawReference) -> Option<String> {
        let root = Key::text(written.root());
        if let Some((name, _)) = written.name(1)
            && self.declared.resources.contains_key(&(root, Key::text(name)))
        {
            return Some(format!("resource.{root}.{name}"));
        }
        let DeclaredNames { variables, locals, calls, .. } = self.declared;
        let mut kinds = [("var", variables), ("local", locals), ("module", calls)].into_iter();
        let (kind, _) = kinds.find(|(_, names)| names.contains_key(&root))?;
        Some(format!("{kind}.{root}"))
    }

    fn resource(&self, written: &RawReference) -> Result<Target, Box<Diagnostic>> {
        let (Some((ty, ty_span)), Some((name, name_span))) = (written.name(1), written.name(2))
        else {
            return Err(message::incomplete("resource.TYPE.NAME", written.span).into());
        };
        let resources = &self.declared.resources;
        let Some(at) = resources.get(&(Key::text(ty), Key::text(name))) else {
            let same_type = resources.keys().filter(|(known, _)| *known == Key::text(ty));
            let names: Vec<Key> = same_type.map(|(_, known)| *known).collect();
            if names.is_empty() {
                let types: Vec<Key> = resources.keys().map(|(ty, _)| *ty).collect();
                let error = message::unknown("resource of type", ty, &types, ty_span);
                return Err(error.into());
            }
            let what = format!("resource of type `{ty}` named");
            return Err(message::unknown(&what, name, &names, name_span).into());
        };
        let (_, expansion) = self.resources[*at];
        Ok(Target::Resource(*at, expansion.and_then(|_| instance_key(written, 3))))
    }

    fn call(&self, written: &RawReference) -> Result<usize, Box<Diagnostic>> {
        find(&self.declared.calls, written, "module")
    }

    /// Resolves `module.NAME.OUTPUT`, or `module.NAME["key"].OUTPUT` for an expanded call.
    fn output(&self, written: &RawReference) -> Result<Target, Box<Diagnostic>> {
        let call = self.call(written)?;
        let (expansion, outputs) = &self.calls[call];
        let step = if expansion.is_some() { 3 } else { 2 };
        let Some((name, span)) = written.name(step) else { return Ok(Target::Whole(call)) };
        let Some(output) = outputs.outputs.get(&Key::text(name)) else {
            let names: Vec<Key> = outputs.outputs.keys().copied().collect();
            return Err(message::unknown("module output", name, &names, span).into());
        };
        Ok(match expansion {
            None => Target::Output { call, output: *output },
            Some(_) => Target::Whole(call),
        })
    }

    fn members(&self, uses: &[Use]) -> Members {
        let (mut variables, mut locals) = (BTreeSet::new(), BTreeSet::new());
        let (mut resources, mut outputs) = (BTreeSet::new(), BTreeSet::new());
        let mut calls: BTreeMap<usize, Option<Vec<usize>>> = BTreeMap::new();
        for used in uses {
            match used.target {
                Target::Variable(at) => drop(variables.insert(at)),
                Target::Local(at) => drop(locals.insert(at)),
                Target::Resource(at, _) => drop(resources.insert(at)),
                Target::Whole(call) => drop(calls.insert(call, None)),
                Target::Output { call, output } => drop(outputs.insert((call, output))),
                Target::Everything(_) | Target::Instance | Target::Facts | Target::Hosts => {}
            }
        }
        for (call, output) in outputs {
            // A call that is used as a whole already includes every output.
            if let Some(list) = calls.entry(call).or_insert_with(|| Some(Vec::new())) {
                list.push(output);
            }
        }
        let calls = calls.into_iter().collect();
        // Resources are sorted by type.
        let mut by_type: Vec<(Key, Vec<usize>)> = Vec::new();
        for at in resources {
            let (ty, _) = self.resources[at];
            match by_type.last_mut() {
                Some((known, of_type)) if *known == ty => of_type.push(at),
                _ => by_type.push((ty, vec![at])),
            }
        }
        let (variables, locals) = (variables.into_iter().collect(), locals.into_iter().collect());
        Members { variables, locals, resources: by_type, calls }
    }
}

/// Looks up the name in the reference's second step.
fn find(
    names: &HashMap<Key, usize>,
    written: &RawReference,
    what: &str,
) -> Result<usize, Box<Diagnostic>> {
    let Some((name, span)) = written.name(1) else {
        let form = format!("{}.NAME", written.root());
        return Err(message::incomplete(&form, written.span).into());
    };
    names.get(&Key::text(name)).copied().ok_or_else(|| {
        let known: Vec<Key> = names.keys().copied().collect();
        message::unknown(what, name, &known, span).into()
    })
}

/// Returns the steps after those that name the target.
fn path_into(target: Target, written: &RawReference) -> Path {
    let name_length = match target {
        Target::Facts | Target::Hosts | Target::Instance => 1,
        Target::Variable(_) | Target::Local(_) | Target::Whole(_) | Target::Everything(_) => 2,
        Target::Resource(..) | Target::Output { .. } => 3,
    };
    let step = |at| match instance_key(written, at)? {
        InstanceKey::Name(name) => Some(Step::Key(name)),
        InstanceKey::Index(index) => usize::try_from(index).ok().map(Step::Index),
    };
    (name_length..).map_while(step).collect()
}

fn instance_key(written: &RawReference, at: usize) -> Option<InstanceKey> {
    match &written.steps.get(at)?.0 {
        StepKind::Attribute(name) => Some(InstanceKey::Name(Key::text(name))),
        StepKind::Index(index) => match index.kind() {
            Kind::String(name) => Some(InstanceKey::Name(Key::text(name))),
            Kind::Int(index) => u64::try_from(index).ok().map(InstanceKey::Index),
            _ => None,
        },
        _ => None,
    }
}

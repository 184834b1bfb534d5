//! Finds what a Puppet agent would refuse in a catalog that compiles.
//!
//! The steps are those of the agent. Each type checks its resources and names what they need, and then
//! all relationships must give an order. Only certain resources and known values count, so each error is real.
//!
//! The checks run on a finished catalog, so their errors know which values are secrets. The rules of Puppet's
//! own types are tables here. The type of a module runs its own `ruby`.

mod automatic;
mod built_in;
mod cycles;
mod index;
mod order;
mod platform;
pub(crate) mod ruby;
pub(crate) mod sources;
pub(crate) mod values;

use std::collections::BTreeMap;

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostic, Span, did_you_mean};
use strata_value::{Entry, Key, Origin, Value};

use crate::catalog::{Cause, Resource, forms};
use crate::environment::Reads;
use crate::eval::resource_types::{METAPARAMETERS, TypeKind};
use crate::value::text_of;
use crate::{Catalog, Environment};
use index::Index;
use order::Requirement;
use platform::Platform;

/// The result of [`Environment::check_run`].
#[derive(Debug, Default)]
pub struct RunReport {
    /// Each makes the run fail. Its message stays the same when code moves.
    pub errors: Vec<Diagnostic>,
    /// The types in Ruby whose checks could not all run, each with the first reason.
    pub unchecked: BTreeMap<&'static str, String>,
}

/// What [`Environment::check_run`] needs to know besides the catalog.
#[derive(Clone, Copy)]
pub struct Machine {
    platform: Platform,
    is_sample: bool,
    suggests_secret: fn(&str) -> bool,
}

impl Machine {
    /// `kernel` is the fact of that name. No error quotes an attribute whose name `suggests_secret`.
    pub fn new(kernel: Option<&str>, is_sample: bool, suggests_secret: fn(&str) -> bool) -> Self {
        Self { platform: Platform::of(kernel), is_sample, suggests_secret }
    }
}

/// The check of one catalog. A resource is known by its position in `index`.
struct Run<'c> {
    environment: &'c Environment,
    catalog: &'c Catalog,
    machine: Machine,
    index: Index<'c>,
    /// For each resource, whether it is a class, a stage or an instance of a defined type.
    containers: Vec<bool>,
    requirements: Vec<Requirement>,
    report: RunReport,
}

impl Environment {
    /// Checks a catalog of this environment as its agent would. Its secrets must be marked by now.
    pub fn check_run(&self, catalog: &Catalog, machine: Machine) -> RunReport {
        let index = Index::new(catalog);
        let mut run = Run {
            environment: self,
            catalog,
            machine,
            containers: index
                .all
                .iter()
                .map(|it| matches!(it.ty, "Class" | "Node" | "Stage"))
                .collect(),
            index,
            requirements: Vec::new(),
            report: RunReport::default(),
        };
        for (ty, positions) in by_type(catalog) {
            run.check_type(ty, &positions);
        }
        run.check_order();
        run.report
    }
}

/// Lists the certain resources of each type, in the order of the catalog.
fn by_type(catalog: &Catalog) -> Vec<(&'static str, Vec<usize>)> {
    let mut types: HashMap<_, Vec<_>> = HashMap::new();
    for (at, resource) in catalog.resources.iter().enumerate() {
        if resource.condition.is_none() && resource.ty != "Class" {
            types.entry(resource.ty).or_default().push(at);
        }
    }
    let mut types = Vec::from_iter(types);
    types.sort_unstable_by_key(|(_, positions)| positions[0]);
    types
}

impl Run<'_> {
    fn check_type(&mut self, ty: &'static str, positions: &[usize]) {
        let Ok(Some(found)) = self.environment.resource_type(Key::new(ty), &mut Reads::new())
        else {
            return;
        };
        let file = match found.kind {
            TypeKind::Core(_) => None,
            TypeKind::Ruby(_) => self.environment.ruby_type(ty),
            TypeKind::Written(_) | TypeKind::Missing(_) => {
                for at in positions {
                    self.containers[*at] = true;
                }
                return;
            }
        };
        let mut applied = positions.to_vec();
        applied.retain(|at| self.index.all[*at].is_collected);
        if let Some(file) = file {
            self.check_ruby_type(ty, &file, positions, &applied);
        } else {
            if let Some(names) = self.environment.vendored_attributes(ty) {
                self.check_names(positions, &names);
            }
            for &at in &applied {
                self.check_built_in(at);
                self.add_requirements(at);
            }
        }
        for at in applied {
            self.check_source(at);
        }
    }

    fn check_names(&mut self, positions: &[usize], names: &[Key]) {
        for &at in positions {
            let resource = self.index.all[at];
            for entry in &resource.parameters {
                if names.contains(&entry.key) || METAPARAMETERS.contains(&entry.key) {
                    continue;
                }
                let name = entry.key.to_string();
                let close = did_you_mean(&name, names.iter().filter_map(|it| it.as_str()));
                // The name may be a key of a secret hash.
                let shown = if forms::has_secret(&entry.value) { "(sensitive)" } else { &name };
                let error = self.refuse(at, Some(&name), &format!("has no attribute `{shown}`"));
                error.hint = close.map(|it| format!("did you mean `{it}`?"));
            }
        }
    }

    /// Adds an error whose message goes on after the reference, as in ``has no attribute `x` ``.
    fn refuse(&mut self, at: usize, attribute: Option<&str>, predicate: &str) -> &mut Diagnostic {
        const MAX_DECLARERS: usize = 3;
        let all = &self.index.all;
        let resource = all[at];
        let entry = attribute.and_then(|name| entry_of(resource, name));
        let place = entry.and_then(|it| self.place_of(it.key_origin)).unwrap_or(resource.span);
        let message = format!("`{}` {predicate}", resource.reference());
        let mut error = Diagnostic::error("puppet-agent", message).at(place, "");
        error.hide_source = has_secret(resource);

        let written = entry.and_then(|it| self.place_of(it.value.origin()));
        if let Some(written) = written.filter(|it| self.line_of(*it) != self.line_of(place)) {
            error = error.label(written, "the value is from here");
        }
        let outer = |it: &Resource| Some(all[it.declared_by?]).filter(|it| it.ty != "Class");
        for instance in std::iter::successors(outer(resource), |it| outer(it)).take(MAX_DECLARERS) {
            error = error.label(instance.span, "declared here");
            error.hide_source |= has_secret(instance);
        }
        self.report.errors.push_mut(error)
    }

    /// Gives a resource the name by which its type tells it from the others.
    fn claim_name(&mut self, at: usize, name: String) {
        if let Some(other) = self.index.claim(at, name) {
            let other = self.index.all[other];
            let error =
                self.refuse(at, None, &format!("has the same name as `{}`", other.reference()));
            error.hide_source |= has_secret(other);
            *error = error.clone().label(other.span, "the other declaration");
        }
    }

    fn place_of(&self, origin: Origin) -> Option<Span> {
        match *self.catalog.causes(origin).first()? {
            Cause::Code(place) | Cause::Data(_, place) | Cause::Default(_, place) => {
                place.address().map(Span::at)
            }
            Cause::Host(_) => None,
        }
    }

    /// Returns a text such as `manifests/site.pp:3`.
    fn line_of(&self, span: Span) -> Option<String> {
        let place = self.environment.sources.locate(span.start).filter(|_| !span.is_none())?;
        Some(format!("{}:{}", place.file.name(), place.line))
    }
}

/// Whether an excerpt of its declaration could show a secret.
fn has_secret(resource: &Resource) -> bool {
    forms::has_secret(&resource.title)
        || resource.parameters.iter().any(|it| forms::has_secret(&it.value))
}

/// A resource has few attributes, so this is faster than making a key.
fn entry_of<'r>(resource: &'r Resource, name: &str) -> Option<&'r Entry> {
    resource.parameters.iter().find(|it| it.key.as_str() == Some(name))
}

fn value_of<'r>(resource: &'r Resource, name: &str) -> Option<&'r Value> {
    entry_of(resource, name).map(|it| &it.value)
}

/// Returns an attribute that is a known string. It may be a secret.
fn string_of<'r>(resource: &'r Resource, name: &str) -> Option<&'r str> {
    Some(text_of(value_of(resource, name)?)?)
}

/// Returns the attribute that the title stands for, unless an opaque value may set it.
fn namevar_of<'r>(resource: &'r Resource, name: &str) -> Option<&'r Value> {
    value_of(resource, name).or((!resource.has_opaque_attributes).then_some(&resource.title))
}

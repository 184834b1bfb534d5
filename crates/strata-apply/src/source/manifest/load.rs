//! Turns declarations into resources: ids, references, gates and groups.

use std::collections::BTreeMap;
use std::rc::Rc;

use strata_ccm::manifest::{Declaration, Declared, ResourceKind};
use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_value::{Key, Map, Value};

use super::late::Unlisted;
use super::scope::Scope;
use super::{child, gate, scaffold, single};
use crate::problem::Problem;
use crate::properties::{Dialect, Properties, scalar, suggestion};
use crate::schema::command::HealthCheck;
use crate::secret::{HIDDEN, Text};
use crate::source::resource::{Body, Gate, Resource, unknown_type};
use crate::{Mode, Resources};

#[derive(Default)]
pub(super) struct Loader<'a> {
    pub(super) resources: Resources<'a>,
    pub(super) errors: Diagnostics,
    pub(super) warnings: Diagnostics,
    /// Set at the nesting limit. Manifests in a cycle would report it on every path.
    pub(super) is_too_deep: bool,
    /// Set once a check has skipped a child manifest, which may declare any id.
    pub(super) has_unknown_ids: bool,
    /// Set once a group cannot be read, so that it may own any file. Only a manifest that is left out goes on.
    pub(super) has_unknown_paths: bool,
    /// Indices by `KIND#NAME` and `KIND#ALIAS`, across all manifests.
    earlier: BTreeMap<String, Vec<usize>>,
}

/// The settings that a group passes on to its members.
#[derive(Clone)]
pub(super) struct Inherited<'a> {
    pub(super) requires: Vec<usize>,
    pub(super) gates: Vec<Gate<'a>>,
    pub(super) mode: Mode,
    pub(super) depth: usize,
}

/// A declaration in its manifest.
pub(super) struct Item<'a> {
    pub(super) declaration: Declaration,
    pub(super) scope: Rc<Scope<'a>>,
    pub(super) name: Text,
    pub(super) id: String,
}

impl<'a> Loader<'a> {
    pub(super) fn manifest(
        &mut self,
        declared: Declared,
        scope: Scope<'a>,
        inherited: &Inherited<'a>,
    ) {
        let scope = Rc::new(Scope { data: declared.data, keys: declared.keys, ..scope });
        let mut own = Vec::new();
        for declaration in declared.resources {
            let item = Rc::new(Item::new(declaration, scope.clone()));
            let resource = self.resource(&item, inherited).unwrap_or_else(|errors| {
                self.errors.extend(errors);
                self.has_unknown_paths |= item.is_group();
                // References to it are not errors too.
                item.left_out("invalid")
            });
            own.push(self.push(&item, resource));
        }
        // As in `ccm`, monitoring continues after a failure.
        if declared.fail_on_error && inherited.mode != Mode::Monitor {
            for index in own {
                self.resources.list[index].after_failure = Some(self.resources.list.len());
            }
        }
    }

    /// Lets the next resource stand for everything in a manifest that is left out.
    pub(super) fn stand_for(&mut self, left_out: Self) -> Body<'a> {
        self.has_unknown_ids |= left_out.has_unknown_ids;
        for id in left_out.earlier.into_keys() {
            self.earlier.entry(id).or_default().push(self.resources.list.len());
        }
        if left_out.has_unknown_paths {
            return Body::Single(Box::new(Unlisted::Anywhere));
        }
        let paths = left_out.resources.list.iter().flat_map(Resource::paths);
        Body::LeftOut(String::new(), paths.collect())
    }

    fn push(&mut self, item: &Item<'_>, resource: Resource<'a>) -> usize {
        let (index, kind) = (self.resources.list.len(), item.declaration.kind());
        for name in ["name", "alias"].into_iter().filter_map(|name| text(item.get(name)?)) {
            self.earlier.entry(format!("{kind}#{}", name.reveal())).or_default().push(index);
        }
        let other_id = Some(format!("{kind}#{}", item.name)).filter(|id| *id != item.id);
        self.resources.list.push(Resource { other_id, span: item.declaration.span(), ..resource });
        index
    }

    fn resource(
        &mut self,
        item: &Rc<Item<'a>>,
        inherited: &Inherited<'a>,
    ) -> Result<Resource<'a>, Diagnostics> {
        let Some(kind) = ResourceKind::of_name(item.declaration.kind()) else {
            return item.of_unknown_type();
        };
        let registrations = item.get("register_when_stable");
        if let Some(value) = registrations.filter(|_| !item.scope.source.registers) {
            let warning =
                Diagnostic::warning("resource-property", "`register_when_stable` is ignored");
            self.warnings.push(
                warning
                    .at(item.span_of(value), "")
                    .hint("only `strata agent` registers services, if it has `registration`"),
            );
        }
        self.resources.secrets.add_marked(&Value::map(item.declaration.properties().clone()));
        let requires = [inherited.requires.clone(), self.references(item, "require")].concat();
        let subscribes = self
            .references(item, "subscribe")
            .into_iter()
            .flat_map(|at| self.with_members(at))
            .collect();
        let gates = if item.scope.is_left_out { None } else { gate::read(item)? };
        let is_managed = gates.is_some();
        let (shared, own): (Vec<_>, Vec<_>) = gates.into_iter().flatten().map(gate::share).unzip();
        let [shared, gates] = [shared, own].map(|gates| [inherited.gates.clone(), gates].concat());
        let members = Inherited { requires: requires.clone(), gates: shared, ..*inherited };
        let resource = match kind {
            ResourceKind::Apply => child::load(self, item, members, is_managed)?,
            ResourceKind::Scaffold => scaffold::load(self, item, is_managed.then_some(&members))?,
            _ => single::load(self, item, is_managed)?,
        };
        if !is_managed {
            // It has no dependencies, so it counts as met even if they fail.
            return Ok(item.left_out_by_control(resource));
        }
        let mode = if inherited.mode == Mode::Apply { resource.mode } else { inherited.mode };
        let registrations =
            registrations.and_then(Value::as_seq).into_iter().flatten().cloned().collect();
        Ok(Resource { gates, requires, subscribes, registrations, mode, ..resource })
    }

    fn references(&mut self, item: &Item<'_>, name: &str) -> Vec<usize> {
        let mut found = Vec::new();
        for value in item.get(name).and_then(Value::as_seq).into_iter().flatten() {
            let Some(reference) = text(value) else { continue };
            if let Some(indices) = self.earlier.get(reference.reveal()) {
                found.extend(indices);
                continue;
            }
            if self.has_unknown_ids {
                continue;
            }
            let ids = self
                .resources
                .list
                .iter()
                .flat_map(|r| r.other_id.as_deref().into_iter().chain([&*r.id]));
            let help = suggestion(value.as_str().unwrap_or(HIDDEN), ids)
                .unwrap_or_else(|| "write `TYPE#NAME`, and declare that resource first".into());
            let error = Diagnostic::error(
                "resource-reference",
                format!("`{reference}` is not an earlier resource"),
            );
            self.errors.push(error.at(item.span_of(value), "").path(&item.id).hint(help));
        }
        found
    }

    fn with_members(&self, index: usize) -> std::ops::RangeInclusive<usize> {
        match &self.resources.list[index].body {
            Body::Group(members) => members.start..=index,
            _ => index..=index,
        }
    }
}

impl<'a> Item<'a> {
    fn new(declaration: Declaration, scope: Rc<Scope<'a>>) -> Self {
        let [name, alias] =
            ["name", "alias"].map(|name| text(declaration.properties().get(Key::new(name))?));
        let name = name.unwrap_or_else(|| Text::new("", false));
        let id = format!("{}#{}", declaration.kind(), alias.as_ref().unwrap_or(&name));
        Self { declaration, scope, name, id }
    }

    pub(super) fn get(&self, name: &str) -> Option<&Value> {
        self.declaration.properties().get(Key::new(name)).filter(|value| !value.is_null())
    }

    /// Starts to read `map`, with the properties that every type has.
    pub(super) fn properties<'p>(&'p self, map: &'p Map) -> Properties<'p> {
        let (kind, span) = (self.declaration.kind(), self.declaration.span());
        let mut p = Properties::new(kind, self.name.reveal(), map, span, Dialect::Manifest);
        for name in ["name", "alias", "require", "control", "register_when_stable"] {
            p.value(name);
        }
        p.strings("subscribe");
        p.require("name");
        if !matches!(kind, "service" | "exec" | "apply") {
            p.require("ensure");
        }
        p.instead_of("depends_on", "write `require`");
        p.instead_of("notify", "add `subscribe` to the other resource");
        p
    }

    /// Finishes reading a group. It has no members yet.
    pub(super) fn group(&self, mut p: Properties<'_>) -> Result<Resource<'a>, Diagnostics> {
        let (health_checks, secrets) = (HealthCheck::read_all(&mut p), p.secrets.clone());
        p.finish_resource(&self.id)?;
        Ok(Resource { health_checks, secrets, ..Resource::new(&self.id, Body::Group(0..0)) })
    }

    pub(super) fn error(&self, problem: Problem) -> Diagnostics {
        problem
            .diagnostic("manifest-resource")
            .at(self.declaration.span(), "")
            .path(&self.id)
            .into()
    }

    pub(super) fn span_of(&self, value: &Value) -> Span {
        value.origin().address().map_or(self.declaration.span(), Span::at)
    }

    fn is_group(&self) -> bool {
        matches!(self.declaration.kind(), "apply" | "scaffold")
    }

    fn left_out_by_control(&self, resource: Resource<'a>) -> Resource<'a> {
        if self.is_group() && resource.desired().is_some() {
            // It is `Unlisted`, and must stay so to keep `purge` away from its files.
            let never: Gate<'a> = Rc::new(|_| Ok(false));
            return Resource { gates: vec![never], ..Resource::new(&self.id, resource.body) };
        }
        Resource::new(&self.id, Body::LeftOut("left out by `control`".into(), resource.paths()))
    }

    fn left_out(&self, reason: &str) -> Resource<'a> {
        let path = Some(self.name.reveal()).filter(|name| name.starts_with('/'));
        Resource::new(
            &self.id,
            Body::LeftOut(reason.into(), path.into_iter().map(Into::into).collect()),
        )
    }

    fn of_unknown_type(&self) -> Result<Resource<'a>, Diagnostics> {
        if self.scope.source.skip_unknown {
            return Ok(Resource { is_of_unknown_type: true, ..self.left_out("unknown type") });
        }
        let kind = self.declaration.kind();
        let error = unknown_type(kind, &ResourceKind::ALL.map(ResourceKind::name));
        let error = match kind {
            "directory" => error.hint("write a `file` with `ensure: directory`"),
            _ if crate::schema::reader(kind).is_some() => {
                error.hint("only bundles have this type; use an `exec`")
            }
            _ => error,
        };
        Err(error.at(self.declaration.span(), "").into())
    }
}

fn text(value: &Value) -> Option<Text> {
    Some(Text::new(scalar(&value.unmark().0)?, value.contains_marks()))
}

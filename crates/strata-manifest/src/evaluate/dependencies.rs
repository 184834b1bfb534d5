//! Tracks the resources that each value depends on.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Span};
use strata_value::{Key, Kind, Map, Value};

use super::instance::{Called, Declared, find};
use super::keys::KEYS;
use super::run::{Blocked, Run};
use crate::InstanceKey;
use crate::declaration::{DependsOn, KeyedEntry};
use crate::limits::MAX_DEPENDENCIES;
use crate::reference::{Target, Uses};
use crate::types::Handles;

/// A shared, sorted set of indices into [`Run::resources`].
#[derive(Clone, Debug, Default)]
pub(super) struct Dependencies(Option<Arc<[u32]>>);

/// Builds a union of [`Dependencies`]. Allocates only if there are several distinct sets.
#[derive(Default)]
pub(super) struct Union {
    first: Dependencies,
    /// All indices, including those of `first`, once a second set is added.
    more: Vec<u32>,
}

impl Dependencies {
    pub(super) const NONE: Self = Self(None);

    pub(super) fn one(at: u32) -> Self {
        Self(Some(Arc::from([at])))
    }

    pub(super) fn of(mut list: Vec<u32>) -> Self {
        list.sort_unstable();
        list.dedup();
        Self((!list.is_empty()).then(|| list.into()))
    }

    pub(super) fn list(&self) -> &[u32] {
        self.0.as_deref().unwrap_or_default()
    }
}

impl Union {
    pub(super) fn is_empty(&self) -> bool {
        self.first.0.is_none()
    }

    pub(super) fn add(&mut self, other: &Dependencies) {
        match (&self.first.0, &other.0) {
            (_, None) => {}
            (None, Some(_)) => self.first = other.clone(),
            (Some(first), Some(added)) if Arc::ptr_eq(first, added) => {}
            (Some(first), Some(added)) => {
                if self.more.is_empty() {
                    self.more.extend_from_slice(first);
                }
                self.more.extend_from_slice(added);
            }
        }
    }
}

impl Run<'_> {
    /// Collects the dependencies of `uses`. References to `each` and `count` contribute `each`.
    pub(super) fn dependencies(
        &mut self,
        instance: usize,
        uses: &Uses,
        each: &Dependencies,
    ) -> Result<Dependencies, Blocked> {
        let mut joined = Union::default();
        self.join(instance, uses, each, &mut joined);
        let span = uses.list.first().map_or(Span::NONE, |used| used.span);
        self.joined(joined, span)
    }

    pub(super) fn joined(&mut self, joined: Union, span: Span) -> Result<Dependencies, Blocked> {
        if joined.more.is_empty() {
            return Ok(joined.first);
        }
        let dependencies = Dependencies::of(joined.more);
        self.count_dependencies(dependencies.list().len(), span)?;
        Ok(dependencies)
    }

    /// Charges `more` dependencies against the limit that bounds their memory.
    pub(super) fn count_dependencies(&mut self, more: usize, span: Span) -> Result<(), Blocked> {
        self.dependency_count = self.dependency_count.saturating_add(more);
        if self.dependency_count <= MAX_DEPENDENCIES {
            return Ok(());
        }
        let message =
            format!("the resources of a host have more than {MAX_DEPENDENCIES} dependencies");
        let error = Diagnostic::error("config-limit", message);
        Err(self.fail(error.at(span, "the limit is reached here")))
    }

    pub(super) fn join(
        &self,
        instance: usize,
        uses: &Uses,
        each: &Dependencies,
        joined: &mut Union,
    ) {
        for used in &uses.list {
            self.join_one(instance, used.target, each, joined);
        }
    }

    pub(super) fn join_one(
        &self,
        instance: usize,
        target: Target,
        each: &Dependencies,
        joined: &mut Union,
    ) {
        let of = &self.instances[instance];
        match target {
            Target::Variable(at) => joined.add(of.variables[at].dependencies()),
            Target::Local(at) => joined.add(of.locals[at].dependencies()),
            Target::Whole(at) => joined.add(of.wholes[at].dependencies()),
            Target::Output { call, output } => {
                if let [(_, child)] = of.calls[call].children() {
                    joined.add(self.instances[*child].outputs[output].dependencies());
                }
            }
            Target::Resource(at, key) => joined.add(&of.resources[at].dependencies(key)),
            Target::Everything(call) => joined.add(&self.everything(instance, call)),
            Target::Instance => joined.add(each),
            Target::Facts | Target::Hosts => {}
        }
    }

    /// Adds the entries of `depends_on` that name one instance to those that all instances share.
    pub(super) fn with_keyed(
        &mut self,
        instance: usize,
        depends_on: &DependsOn,
        each: Option<&Map>,
        shared: &Dependencies,
    ) -> Result<Dependencies, Blocked> {
        let mut joined = Union::default();
        joined.add(shared);
        for entry in &depends_on.keyed {
            joined.add(&self.keyed(instance, entry, each)?);
        }
        self.joined(joined, depends_on.keyed.first().map_or(Span::NONE, |entry| entry.key.span))
    }

    fn keyed(
        &mut self,
        instance: usize,
        entry: &KeyedEntry,
        each: Option<&Map>,
    ) -> Result<Dependencies, Blocked> {
        let value = self.value(instance, &entry.uses, each, &entry.key)?;
        self.check_decided(&value, entry.key.span)?;
        let key = match value.unmark().0.kind() {
            Kind::String(name) => Some(InstanceKey::Name(Key::text(name))),
            Kind::Int(index) => u64::try_from(index).ok().map(InstanceKey::Index),
            _ => None,
        };
        let of = &self.instances[instance];
        let found = match entry.target.list.first().map(|used| used.target) {
            Some(Target::Resource(at, _)) => match &of.resources[at] {
                Declared::Failed => return Err(Blocked),
                // There is nothing to wait for.
                Declared::Disabled(_) => Some(Dependencies::NONE),
                Declared::Known { instances, .. } => {
                    key.and_then(|key| find(instances, key)).map(Dependencies::one)
                }
            },
            Some(Target::Everything(call)) => match &of.calls[call] {
                Called::Failed => return Err(Blocked),
                Called::Disabled(_) => Some(Dependencies::NONE),
                Called::Known(children) => {
                    let child = children.iter().find(|(own, _)| own.is_some() && *own == key);
                    child.map(|(_, child)| self.everything_in(vec![*child]))
                }
            },
            _ => return Err(Blocked),
        };
        found.ok_or_else(|| {
            let error = Diagnostic::error("config-reference", "there is no instance with this key");
            self.fail(error.at(entry.key.span, ""))
        })
    }

    /// Collects all resources in a call, including those of nested modules.
    fn everything(&self, instance: usize, call: usize) -> Dependencies {
        let children = self.instances[instance].calls[call].children();
        self.everything_in(children.iter().map(|(_, child)| *child).collect())
    }

    /// The same for some module instances.
    fn everything_in(&self, mut open: Vec<usize>) -> Dependencies {
        let children = |at: usize, call: usize| {
            self.instances[at].calls[call].children().iter().map(|(_, child)| *child)
        };
        let mut found = Vec::new();
        while let Some(at) = open.pop() {
            for declared in &self.instances[at].resources {
                found.extend_from_slice(declared.dependencies(None).list());
            }
            for call in 0..self.instances[at].calls.len() {
                open.extend(children(at, call));
            }
        }
        Dependencies::of(found)
    }
}

/// Accepts only handles of resources that the expression refers to. An equal object from a data
/// file is not a handle, because it would create no dependency.
pub(super) struct ReferencedHandles<'c, 'r> {
    pub(super) run: &'c Run<'r>,
    pub(super) dependencies: &'c Dependencies,
}

impl Handles for ReferencedHandles<'_, '_> {
    fn is_handle(&self, value: &Value, resource_type: &str) -> bool {
        let shown = value.reveal(value.marks());
        let Kind::Object(map) = shown.kind() else { return false };
        let id = map.get(KEYS.id).and_then(Value::as_str);
        let Some(at) = id.and_then(|id| self.run.by_id.get(id)) else { return false };
        let evaluated = &self.run.resources[*at];
        self.dependencies.list().binary_search(&(*at as u32)).is_ok() && {
            evaluated.resource.ty.as_str() == Some(resource_type) && evaluated.handle == shown
        }
    }
}

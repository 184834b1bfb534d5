//! The evaluation state of module instances.

use std::cmp::Ordering;
use std::sync::Arc;

use strata_diagnostics::Span;
use strata_value::{Map, Value};

use super::dependencies::Dependencies;
use crate::InstanceKey;
use crate::declaration::Module;

pub(super) struct Instance {
    /// An index into the call tree's paths.
    pub(super) path: usize,
    /// The calling instance.
    pub(super) parent: Option<usize>,
    /// The prefix of resource addresses, such as `module.a["k"].`.
    pub(super) prefix: String,
    /// The calls that lead here, such as `a["k"]`.
    pub(super) steps: Arc<[Arc<str>]>,
    /// The `each` or `count` variable for the call's arguments.
    pub(super) each: Option<(Map, Dependencies)>,
    /// Dependencies that every resource in the instance inherits.
    pub(super) after: Dependencies,
    /// Variables in scope in every expression.
    pub(super) base: Map,
    /// Set when a variable fails validation. Only other validations run after that.
    pub(super) is_invalid: bool,
    pub(super) variables: Vec<Slot>,
    pub(super) locals: Vec<Slot>,
    pub(super) outputs: Vec<Slot>,
    /// The combined outputs of each call.
    pub(super) wholes: Vec<Slot>,
    pub(super) calls: Vec<Called>,
    pub(super) resources: Vec<Declared>,
}

/// The keys and instance indices of a call.
pub(super) type Children = Vec<(Option<InstanceKey>, usize)>;

/// The state of a module call.
#[derive(Clone, Debug, Default)]
pub(super) enum Called {
    /// An error was already reported.
    #[default]
    Failed,
    /// Disabled by the `control` block at this span.
    Disabled(Span),
    Known(Children),
}

/// The state of a variable, local value or output.
#[derive(Clone, Debug, Default)]
pub(super) enum Slot {
    /// An error was already reported.
    #[default]
    Failed,
    Known(Value, Dependencies),
}

/// The state of a `resource` block.
#[derive(Clone, Debug, Default)]
pub(super) enum Declared {
    /// An error was already reported.
    #[default]
    Failed,
    /// Disabled by the `control` block at this span.
    Disabled(Span),
    Known {
        /// Indices into the run's resources, sorted by key.
        instances: Vec<(Option<InstanceKey>, u32)>,
        all: Dependencies,
        /// The value of a reference to the whole block.
        value: Value,
    },
}

impl Instance {
    pub(super) fn new(module: &Module, path: usize, parent: Option<usize>) -> Self {
        Self {
            path,
            parent,
            prefix: String::new(),
            steps: Arc::default(),
            each: None,
            after: Dependencies::NONE,
            base: Map::default(),
            is_invalid: false,
            variables: vec![Slot::Failed; module.variables.len()],
            locals: vec![Slot::Failed; module.locals.len()],
            outputs: vec![Slot::Failed; module.outputs.len()],
            wholes: vec![Slot::Failed; module.calls.len()],
            calls: vec![Called::Failed; module.calls.len()],
            resources: vec![Declared::Failed; module.resources.len()],
        }
    }
}

impl Called {
    pub(super) fn children(&self) -> &[(Option<InstanceKey>, usize)] {
        match self {
            Self::Known(children) => children,
            Self::Failed | Self::Disabled(_) => &[],
        }
    }
}

impl Slot {
    pub(super) fn dependencies(&self) -> &Dependencies {
        match self {
            Self::Known(_, dependencies) => dependencies,
            Self::Failed => &Dependencies::NONE,
        }
    }
}

impl Declared {
    /// Returns the instance with `key`, or all instances if there is no key.
    pub(super) fn dependencies(&self, key: Option<InstanceKey>) -> Dependencies {
        let Self::Known { instances, all, .. } = self else { return Dependencies::NONE };
        match key {
            None => all.clone(),
            Some(key) => find(instances, key).map_or(Dependencies::NONE, Dependencies::one),
        }
    }
}

/// `instances` must be sorted by key.
pub(super) fn find(instances: &[(Option<InstanceKey>, u32)], key: InstanceKey) -> Option<u32> {
    let found = match key {
        InstanceKey::Index(index) => usize::try_from(index).ok()?,
        InstanceKey::Name(name) => {
            let order = |(own, _): &(Option<InstanceKey>, u32)| match own {
                Some(InstanceKey::Name(own)) => own.cmp_text(name),
                _ => Ordering::Less,
            };
            instances.binary_search_by(order).ok()?
        }
    };
    instances.get(found).filter(|(own, _)| *own == Some(key)).map(|(_, at)| *at)
}

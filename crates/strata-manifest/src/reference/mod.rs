//! Static analysis of references.

pub(crate) mod message;
mod resolve;

use strata_diagnostics::Span;
use strata_value::{Key, Path};

use crate::InstanceKey;
use crate::declaration::{ExpansionKind, Module};
use crate::expression::RawReference;

pub(crate) use resolve::Resolver;

/// The references of a group of expressions that share one scope.
#[derive(Debug, Default)]
pub(crate) struct Uses {
    pub(super) written: Vec<RawReference>,
    /// Whether `each` or `count` is in scope.
    pub(super) expansion: Option<ExpansionKind>,
    /// The resolved references, in source order.
    pub(crate) list: Vec<Use>,
    pub(crate) members: Members,
}

#[derive(Clone, Debug)]
pub(crate) struct Use {
    pub(crate) target: Target,
    pub(crate) span: Span,
    /// The step that names the resource or module. Evaluation fails there if the target is
    /// disabled.
    pub(crate) name_span: Span,
    /// The literal steps into the target, such as `port` in `var.web.port`.
    pub(crate) path: Path,
}

/// The target of a reference, as an index into the module's declarations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    Variable(usize),
    Local(usize),
    /// A resource, or one of its instances.
    Resource(usize, Option<InstanceKey>),
    /// An output of a single-instance call.
    Output {
        call: usize,
        output: usize,
    },
    /// A call with all outputs and instances.
    Whole(usize),
    /// All resources in a call, for `depends_on`.
    Everything(usize),
    /// `each` or `count`.
    Instance,
    Facts,
    /// A call of `hosts`.
    Hosts,
}

/// The declarations that must be in scope, without duplicates.
#[derive(Debug, Default)]
pub(crate) struct Members {
    pub(crate) variables: Vec<usize>,
    pub(crate) locals: Vec<usize>,
    /// Grouped by type.
    pub(crate) resources: Vec<(Key, Vec<usize>)>,
    /// Each call with the outputs in use, or `None` if it is used as a whole.
    pub(crate) calls: Vec<(usize, Option<Vec<usize>>)>,
}

impl Uses {
    pub(crate) fn written(written: Vec<RawReference>, expansion: Option<ExpansionKind>) -> Self {
        Self { written, expansion, ..Self::default() }
    }
}

impl Module {
    /// Visits every group of references in the module. The flag is `true` for `depends_on`.
    pub(crate) fn each_uses(&mut self, mut each: impl FnMut(&mut Uses, bool)) {
        for validation in self.variables.iter_mut().flat_map(|v| &mut v.validations) {
            each(&mut validation.uses, false);
        }
        self.locals.iter_mut().for_each(|local| each(&mut local.uses, false));
        self.outputs.iter_mut().for_each(|output| each(&mut output.uses, false));
        for call in &mut self.calls {
            call.control.iter_mut().for_each(|control| each(&mut control.uses, false));
            call.expansion.iter_mut().for_each(|expansion| each(&mut expansion.uses, false));
            call.depends_on.each_uses(&mut each);
            call.arguments.iter_mut().for_each(|argument| each(&mut argument.uses, false));
        }
        for resource in &mut self.resources {
            resource.control.iter_mut().for_each(|control| each(&mut control.uses, false));
            resource.expansion.iter_mut().for_each(|expansion| each(&mut expansion.uses, false));
            each(&mut resource.uses, false);
            resource.depends_on.each_uses(&mut each);
            resource.notify.iter_mut().for_each(|notify| each(&mut notify.uses, false));
        }
    }
}

//! What the names in one file of Ruby stand for.

use std::cell::OnceCell;

use hashbrown::HashSet;
use strata_ruby::Program;
use strata_ruby::syntax::{Call, Kind, Node};
use strata_value::Key;

use super::flows::Flows;
use crate::ruby::nodes::{is_own, name_of, word};

const SCOPE_PARAMETERS: [&str; 2] = ["scope", "_scope"];

#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(super) struct RubyFile<'p> {
    pub program: &'p Program,
    pub is_template: bool,
    /// A function for Puppet 3 is a method of the scope.
    pub is_legacy: bool,
    /// Whether the function passes the scope to its own methods, as the wrappers of stdlib do.
    pub dispatches: bool,
    /// Whether a method gets the scope under another name than those in [`SCOPE_PARAMETERS`].
    pub hides_scope: bool,
    /// The local variables that may hold a scope.
    scope_names: HashSet<Key>,
    flows: OnceCell<Flows<'p>>,
}

impl<'p> RubyFile<'p> {
    pub(super) fn new(program: &'p Program) -> Self {
        let mut file = Self {
            program,
            is_template: program.code.locals.iter().any(|it| word(*it) == "_erbout"),
            is_legacy: false,
            dispatches: false,
            hides_scope: false,
            scope_names: HashSet::new(),
            flows: OnceCell::new(),
        };
        if !file.is_template {
            file.scope_names.extend(SCOPE_PARAMETERS.map(Key::new));
        }
        let mut scopes_passed = 0_usize;
        let mut scopes_named = 0;
        for node in program.code.body.descendants() {
            match &node.kind {
                Kind::Call(call) => match word(call.name) {
                    "newfunction" => file.is_legacy = true,
                    "dispatcher" => file.dispatches = true,
                    "scope_param" => scopes_passed += 1,
                    _ => {}
                },
                Kind::Def { code, .. } => {
                    let first = code.parameters.leading.first().map_or("", name_of);
                    scopes_named += usize::from(SCOPE_PARAMETERS.contains(&first));
                }
                Kind::Assign { target, value } if file.is_scope(value) => {
                    if let Kind::Local(local) = &target.kind {
                        file.scope_names.insert(local.name);
                    }
                }
                _ => {}
            }
        }
        file.hides_scope = scopes_named < scopes_passed;
        file
    }

    pub(super) fn flows(&self) -> &Flows<'p> {
        self.flows.get_or_init(|| Flows::of(&self.program.code.body))
    }

    /// Whether the value of an expression may be one of Puppet's scopes.
    pub(super) fn is_scope(&self, node: &Node) -> bool {
        match &node.kind {
            Kind::This => self.is_legacy,
            Kind::Local(local) => self.scope_names.contains(&local.name),
            Kind::InstanceVariable { name, .. } => word(*name) == "__scope__",
            Kind::Call(call) if call.arguments.values.is_empty() => match word(call.name) {
                "scope" => is_own(call),
                "closure_scope" | "find_global_scope" => true,
                _ => false,
            },
            _ => false,
        }
    }

    pub(super) fn is_on_scope(&self, call: &Call) -> bool {
        call.receiver.as_ref().map_or(self.is_legacy, |it| self.is_scope(it))
    }

    /// Whether a statement only gives a scope another name, as in `top = closure_scope`.
    pub(super) fn renames_scope(&self, statement: &Node) -> bool {
        let Kind::Assign { target, value } = &statement.kind else { return false };
        self.is_scope(target) && self.is_scope(value) && value.children().is_empty()
    }
}

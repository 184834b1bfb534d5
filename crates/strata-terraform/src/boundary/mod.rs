//! Finds the *boundary* of a stack: all that connects it with other stacks, and with those who run it.
//!
//! That is its state, its variables and outputs, the outputs that it reads, and the directories that it names.
//! Finding it evaluates only the backend and the blocks of `terraform_remote_state`, so it costs much less than a plan.

mod reads;
mod state;
mod statements;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::Span;
use strata_eval::Scope;
use strata_files::path;
use strata_value::{Key, Value};

use crate::declarations::Declarations;
use crate::run::Run;
use crate::state::Place;
use crate::{Footprint, Module, early};
pub(crate) use reads::Fallback;
pub use reads::{OutputRead, OutputSource};
pub use state::{Likeness, StateAddress};

/// The boundary of one stack. It may hold secrets, so it has no `Debug`.
pub struct Boundary {
    /// Where its state is.
    pub state: StateAddress,
    /// The variables of its root module.
    pub variables: BTreeMap<String, RootVariable>,
    /// The names of its outputs.
    pub outputs: BTreeSet<String>,
    /// The outputs of other stacks that it reads.
    pub reads: Vec<OutputRead>,
    /// The local sources that have no module, and the files of dependencies that do not exist.
    pub missing: Vec<MissingPath>,
    /// Whether it is a unit that Terragrunt may leave out.
    pub may_be_excluded: bool,
    /// The values in its variable files and its `inputs`, whether or not the module declares them.
    written: BTreeMap<String, Value>,
    declared: Arc<Declarations>,
}

/// A variable of a root module.
pub struct RootVariable {
    /// Where it is declared.
    pub span: Span,
    /// Whether it has neither a default nor a value.
    pub is_unset: bool,
    /// Whether it is sensitive or ephemeral.
    pub is_secret: bool,
}

/// A path that a stack names in vain.
pub struct MissingPath {
    /// The address of the call, or `terragrunt`.
    pub address: String,
    /// The absolute path.
    pub path: String,
    /// Where it is named.
    pub span: Span,
}

/// A value that still has the name which its variable had in an older version of the module.
pub struct StaleValue {
    /// The name of the value.
    pub old_name: String,
    /// The name that the variable has now.
    pub new_name: String,
    /// Where the value is written.
    pub span: Span,
}

impl Module {
    /// Finds its boundary. `top` is the absolute path of the repository, and `unit` is what Terragrunt has read for it.
    pub fn boundary(&mut self, scope: &Scope<'_>, top: &str, unit: Option<&Footprint>) -> Boundary {
        let mut missing = self.missing_modules();
        if let Some(unit) = unit
            && !unit.has_assumed_source
        {
            missing.extend(self.missing_paths_of_unit(top));
            missing.retain(|file| !unit.optional_dependencies.contains(path::parent(&file.path)));
        }
        let configuration = &self.configuration;
        let declared = &configuration.modules[0].declarations;
        let mut variables = BTreeMap::new();
        for (name, variable) in &declared.variables {
            let is_unset = variable.default.is_none() && !configuration.settings.contains_key(name);
            let is_secret = !variable.marks.is_empty();
            variables
                .insert(name.clone(), RootVariable { span: variable.span, is_unset, is_secret });
        }
        let mut written = BTreeMap::new();
        for file in &configuration.variable_files {
            for entry in &file.values {
                written.insert(entry.key.to_string(), entry.value.clone());
            }
        }
        let may_be_excluded = self.may_be_excluded();

        let mut run = Run::new(configuration, &mut self.state, scope);
        let mut reads = reads::of_remote_states(&mut run);
        if let Some(unit) = unit {
            reads.extend_from_slice(&unit.named_reads);
        }
        Boundary {
            state: StateAddress::of_root(&mut run),
            variables,
            outputs: declared.outputs.keys().cloned().collect(),
            reads,
            missing,
            may_be_excluded,
            written,
            declared: Arc::clone(declared),
        }
    }

    /// Whether the resource at an address without keys, such as `module.db.aws_vpc.main`, has `prevent_destroy`.
    ///
    /// The resource needs no instance, and neither do the calls that lead to it.
    pub fn prevents_destroy(&self, address: &str) -> Option<Span> {
        let modules = &self.configuration.modules;
        let mut module = &modules[0];
        let mut rest = address;
        while let Some(inside) = rest.strip_prefix("module.") {
            let (call, inner) = inside.split_once('.')?;
            module = &modules[*module.children.get(call)?];
            rest = inner;
        }
        let lifecycle = module.declarations.blocks().texts.get(&format!("{rest}.lifecycle"))?;
        let is_protected = lifecycle.written.as_ref()?.member("prevent_destroy")?.as_bool()?;
        is_protected.then_some(lifecycle.span)
    }

    /// Lists the resources whose `prevent_destroy` is computed and true, with the keys of the calls around them.
    ///
    /// Call [`Self::items`] first, which finds the instances of the modules.
    pub fn computed_protections(&mut self, scope: &Scope<'_>) -> BTreeMap<String, Span> {
        let mut run = Run::new(&self.configuration, &mut self.state, scope);
        let mut protected = BTreeMap::new();
        for frame in 0..run.state.frames.len() {
            for text in
                run.state.module(run.configuration, frame).declarations.blocks().texts.values()
            {
                let mut flags = text.expressions.iter();
                if let Some((_, flag)) =
                    flags.rfind(|(name, _)| *name == Key::new("prevent_destroy"))
                    && let Some(owner) = &text.owner
                    && !flag.references.is_empty()
                    && run
                        .evaluate(&Place::of(frame), flag)
                        .is_ok_and(|it| it.as_bool() == Some(true))
                {
                    protected
                        .insert(format!("{}{owner}", run.state.frames[frame].prefix), text.span);
                }
            }
        }
        protected
    }

    /// Lists the calls whose constant, local source has no module.
    fn missing_modules(&self) -> Vec<MissingPath> {
        let mut missing = Vec::new();
        for module in &self.configuration.modules {
            for (name, expression) in &module.declarations.module_sources {
                if !module.children.contains_key(name)
                    && let Ok(source) = expression.evaluate(&Scope::new())
                    && let Some(source) = source.as_str()
                    && early::is_local(source)
                {
                    let from_root = path::join(&module.directory, &source.replace('\\', "/"));
                    missing.push(MissingPath {
                        address: format!("module.{name}"),
                        path: path::join(&self.configuration.home, &from_root),
                        span: expression.span,
                    });
                }
            }
        }
        missing
    }

    fn missing_paths_of_unit(&self, top: &str) -> Vec<MissingPath> {
        let Some(unit) = &self.configuration.unit else { return Vec::new() };
        let Some(paths) = unit.settings.member("missing").and_then(Value::as_seq) else {
            return Vec::new();
        };
        let mut missing = Vec::new();
        for value in paths {
            let Some(from_top) = value.as_str() else { continue };
            missing.push(MissingPath {
                address: "terragrunt".to_owned(),
                path: path::join(top, from_top),
                span: value.origin().address().map_or_else(|| unit.file.span(0..0), Span::at),
            });
        }
        missing
    }

    fn may_be_excluded(&self) -> bool {
        let Some(unit) = &self.configuration.unit else { return false };
        let exclusion = unit.settings.member("exclude").and_then(|block| block.member("if"));
        let mut conditions = exclusion.into_iter().chain(unit.settings.member("skip"));
        conditions.any(|condition| condition.as_bool() != Some(false))
    }
}

impl Boundary {
    /// Whether a variable file or the `inputs` of the stack have a value with this name.
    pub fn writes(&self, name: &str) -> bool {
        self.written.contains_key(name)
    }

    /// Lists the values that lose their effect because the module has renamed their variable since `old`.
    ///
    /// A variable counts as renamed if a new one stands where it stood, as in `size = var.servers` for `size = var.count`.
    pub fn stale_values(&self, old: &Self) -> Vec<StaleValue> {
        let mut stale = Vec::new();
        for (old_name, value) in &self.written {
            let has_lost_variable =
                old.variables.contains_key(old_name) && !self.variables.contains_key(old_name);
            if has_lost_variable && let Some(new_name) = self.successor(old, old_name, value) {
                stale.push(StaleValue {
                    old_name: old_name.clone(),
                    new_name: new_name.to_owned(),
                    span: strata_codec::span(value.origin()),
                });
            }
        }
        stale
    }

    /// Finds the new variable that replaces `old_name`, if that does not get the `value`.
    fn successor(&self, old: &Self, old_name: &str, value: &Value) -> Option<&str> {
        let old_uses = statements::uses_of_variable(&old.declared, old_name);
        let mut unset_successor = None;
        for (name, variable) in &self.declared.variables {
            if old.variables.contains_key(name) {
                continue;
            }
            let uses = statements::uses_of_variable(&self.declared, name);
            if uses.is_disjoint(&old_uses) {
                continue;
            }
            // The stack knows of the new name, and has only kept the old one too.
            if self.writes(name) {
                return None;
            }
            let is_affected = match &variable.default {
                // The plan succeeds, so only the same variable under another name is a sure sign.
                Some(default) => {
                    let has_same_type =
                        old.declared.variables[old_name].type_code == variable.type_code;
                    has_same_type && uses == old_uses && default.value != *value
                }
                None => self.variables[name].is_unset,
            };
            if is_affected {
                unset_successor = Some(name.as_str());
            }
        }
        unset_successor
    }
}

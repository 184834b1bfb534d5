//! Shares the text of a template among the hosts that give it the same variables.
//!
//! Which variable a template reads next depends only on the values so far. So its renderings form a tree:
//!
//! ```text
//! <% if @tls %>port <%= @port %><% end %>      @tls ─ false ─► ""
//!                                                └─── true ──► @port ─ 443 ─► "port 443"
//! ```
//!
//! A host that follows the tree reads exactly the variables that a run would. If a value has no branch, the template
//! runs and adds one. A run adds nothing if it reads a secret or an opaque value, is not [isolated](strata_ruby::Program::isolation),
//! or calls a function other than `versioncmp` and the isolated ones in Ruby.

use std::sync::{Arc, PoisonError, RwLock};

use hashbrown::HashMap;
use strata_ruby::{Call, Isolation, Program, Result};
use strata_value::{Capsule, CapsuleData, Key, Kind, Origin};

use super::templates::TEMPLATE;
use super::{Data, Session, name_in};
use crate::ast::Variable;
use crate::eval::variables::{path_into_facts, pruned};
use crate::functions::Callee;

/// The tree of one template stops growing at about this size.
const MAX_TREE_BYTES: usize = 1 << 20;
const BYTES_PER_NODE: usize = 96;

/// A larger value takes long to compare.
const MAX_VALUE_BYTES: usize = 1 << 15;
const MAX_READS: usize = 256;

const ROOT: usize = 0;

pub(crate) struct Renderings {
    pub(super) isolation: Arc<Isolation>,
    tree: RwLock<Tree>,
}

#[derive(Default)]
struct Tree {
    nodes: Vec<Node>,
    /// From the number of a node and the [bytes](write_value) of a value to the next node.
    branches: HashMap<Box<[u8]>, usize>,
    bytes: usize,
}

enum Node {
    Read(Read),
    End(Box<str>),
}

/// A variable has the path by which the code reads into it.
#[derive(Clone, PartialEq)]
pub(super) enum Read {
    /// `@name`
    Instance(Key, Box<[Key]>),
    /// `scope['name']`
    Scope(&'static str, Box<[Key]>),
    /// Whether `versioncmp` is the built-in function, whose result depends only on its arguments.
    VersionFunction,
    /// A function in Ruby that only computes. Each host calls it, because that also loads it and reads its files.
    Call(Key, Box<[Data]>),
}

/// The distinct reads of a run so far. An unset variable counts as undef.
pub(super) type Recording = Vec<(Read, Data)>;

impl Renderings {
    pub(crate) fn of(program: &Program) -> Option<Self> {
        Some(Self { isolation: Arc::new(program.isolation(&["scope"])?), tree: RwLock::default() })
    }
}

impl Session<'_, '_> {
    /// Returns an earlier text, or else runs the template and keeps its text.
    pub(super) fn render_once(
        &mut self,
        renderings: &Renderings,
        run: impl FnOnce(&mut Self) -> Result<Data>,
    ) -> Result<Data> {
        let ruby = self.ruby;
        let is_isolated = || ruby.isolates(&renderings.isolation, &TEMPLATE);
        if self.evaluator.provenance.is_kept() || !is_isolated() {
            return run(self);
        }
        let tree = renderings.tree.read().unwrap_or_else(PoisonError::into_inner);
        if let Some(text) = self.follow(&tree) {
            ruby.spend(text.len() / 32)?;
            return Ok(Data::string(text).at(Origin::at(self.span.start)));
        }
        self.recording = (tree.bytes < MAX_TREE_BYTES).then(Vec::new);
        drop(tree);

        let changes_before = ruby.attempted_changes();
        let result = run(self)?;
        if let (Some(reads), Some(text)) = (self.recording.take(), result.as_str())
            && ruby.attempted_changes() == changes_before
            && is_isolated()
        {
            let mut tree = renderings.tree.write().unwrap_or_else(PoisonError::into_inner);
            tree.add(reads, text);
        }
        Ok(result)
    }

    pub(super) fn record(&mut self, read: impl FnOnce() -> Read, found: Option<&Data>) {
        let Some(reads) = &mut self.recording else { return };
        let read = read();
        if reads.len() == MAX_READS {
            self.recording = None;
        } else if reads.iter().all(|(earlier, _)| *earlier != read) {
            reads.push((read, found.cloned().unwrap_or(Data::NULL)));
        }
    }

    /// Ends the recording, unless a call only reads a variable of the template's scope or computes a value.
    pub(super) fn record_call(&mut self, call: &Call<'_>) {
        if self.recording.is_none() {
            return;
        }
        let ruby = self.ruby;
        let function = || ruby.apart(|| name_in(ruby, call.get(0))).ok();
        match call.word() {
            "scope" | "[]" | "lookupvar" => {}
            "method_missing" | "call_function"
                if matches!(function(), Some("function_versioncmp" | "versioncmp"))
                    && self.has_built_in_versioncmp() =>
            {
                self.record(|| Read::VersionFunction, Some(&Data::bool(true)));
            }
            "call_function"
                if call.block.is_none()
                    && function().is_some_and(|it| {
                        !it.starts_with(':') && self.only_computes(Key::new(it))
                    }) => {}
            _ => self.recording = None,
        }
    }

    /// Notes the result of a call that [`Self::record_call`] has accepted.
    pub(super) fn record_result(&mut self, function: Key, arguments: &[Data], result: &Data) {
        // A host that leaves the tree makes the call twice, and one with an opaque result has effects.
        if result.contains_marks()
            || arguments.iter().any(|it| it.depth() > 0 || it.contains_marks())
        {
            self.recording = None;
        }
        self.record(|| Read::Call(function, arguments.into()), Some(result));
    }

    fn only_computes(&mut self, function: Key) -> bool {
        let Ok(Some(Callee::Script(script))) = self.evaluator.function(function) else {
            return false;
        };
        script
            .isolation
            .as_ref()
            .is_some_and(|it| !it.uses("call_function") && self.evaluator.bridge.isolates(it))
    }

    fn has_built_in_versioncmp(&mut self) -> bool {
        matches!(self.evaluator.function(Key::new("versioncmp")), Ok(Some(Callee::Builtin(_))))
    }

    fn follow<'t>(&mut self, tree: &'t Tree) -> Option<&'t str> {
        let scope = self.evaluator.scopes.current;
        let mut branch = Vec::with_capacity(256);
        let mut at = ROOT;
        loop {
            let value = match tree.nodes.get(at)? {
                Node::End(text) => return Some(text),
                Node::Read(Read::Instance(name, path)) => {
                    let value = self.visible_variable(scope, *name, path).unwrap_or(Data::NULL);
                    pruned(&value, path_into_facts(*name, path))
                }
                Node::Read(Read::VersionFunction) => Data::bool(self.has_built_in_versioncmp()),
                Node::Read(Read::Call(function, arguments)) => {
                    if !self.only_computes(*function) {
                        return None;
                    }
                    self.evaluator.call_function(*function, arguments, None, self.span).ok()?
                }
                Node::Read(Read::Scope(written, path)) => {
                    let variable = Variable::named(written);
                    if self.is_pending(scope, &variable) {
                        return None;
                    }
                    self.variable(scope, variable, path)?
                }
            };
            write_branch(&mut branch, at, &value)?;
            self.ruby.spend(branch.len() / 16).ok()?;
            at = *tree.branches.get(&branch[..])?;
            if value.depth() > 0 || value.as_str().is_some() {
                self.evaluator.log.ruby_inputs.push(value);
            }
        }
    }
}

impl Tree {
    /// Stops at a value that cannot label a branch. The nodes up to there are still right.
    fn add(&mut self, reads: Recording, text: &str) -> Option<()> {
        let mut branch = Vec::new();
        for (read, mut value) in reads {
            if let Read::Instance(name, path) = &read {
                value = pruned(&value, path_into_facts(*name, path));
            }
            let at = self.node_after(&branch, Node::Read(read));
            write_branch(&mut branch, at, &value)?;
        }
        self.bytes += text.len();
        self.node_after(&branch, Node::End(text.into()));
        Some(())
    }

    /// Adds the node unless the branch has one. The empty branch leads to the root.
    fn node_after(&mut self, branch: &[u8], node: Node) -> usize {
        *self.branches.entry(branch.into()).or_insert_with(|| {
            self.bytes += BYTES_PER_NODE + branch.len();
            self.nodes.push(node);
            self.nodes.len() - 1
        })
    }
}

fn write_branch(branch: &mut Vec<u8>, node: usize, value: &Data) -> Option<()> {
    branch.clear();
    branch.extend(node.to_le_bytes());
    write_value(branch, value)
}

/// Unlike `==`, these bytes keep the order of keys and the type of a number. Returns `None` for all but plain data.
fn write_value(bytes: &mut Vec<u8>, value: &Data) -> Option<()> {
    let (kind, number) = match value.kind() {
        Kind::Bool(bool) => (b'b', u64::from(bool)),
        Kind::Int(number) => (b'i', number.cast_unsigned()),
        Kind::Float(number) => (b'f', number.to_bits()),
        Kind::String(text) => (b's', text.len() as u64),
        Kind::List(list) => (b'l', list.len() as u64),
        Kind::Map(map) => (b'm', map.len() as u64),
        Kind::Capsule(Capsule { type_name: "symbol", data: CapsuleData::Text(name) }) => {
            bytes.push(b':');
            return write_value(bytes, &Data::string(name.clone()));
        }
        _ if value.is_null() && value.marks().is_empty() => (b'n', 0),
        _ => return None,
    };
    if bytes.len() + value.as_str().map_or(0, str::len) > MAX_VALUE_BYTES {
        return None;
    }
    bytes.push(kind);
    bytes.extend(number.to_le_bytes());
    match value.kind() {
        Kind::String(text) => bytes.extend(text.as_bytes()),
        Kind::List(list) => list.iter().try_for_each(|it| write_value(bytes, it))?,
        Kind::Map(map) => {
            for entry in map {
                write_value(bytes, &entry.key.to_value())?;
                write_value(bytes, &entry.value)?;
            }
        }
        _ => {}
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use strata_ruby::syntax::Form;

    use super::*;

    #[test]
    fn an_ordinary_template_is_shared() {
        let text =
            "<% Array(@ports).sort.each do |it| %>listen <%= it %> <%= scope['a::b'] %><% end %>";
        let program =
            Program::parse("t".into(), text.into(), Form::Erb { trims: true }, Origin::NONE);
        assert!(program.is_ok_and(|it| Renderings::of(&it).is_some()));
    }
}

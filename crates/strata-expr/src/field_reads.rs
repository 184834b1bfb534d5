//! Lists the literal paths that an expression reads from a variable, to find misspelled keys.

use std::ops::Range;

use strata_value::Key;

use crate::parser::{Binary, ExprId, ExprKind, Tree};

/// The uses of one variable in an expression.
#[derive(Clone, Debug, Default)]
pub struct FieldReads {
    /// The reads that expect a value.
    pub required: Vec<FieldRead>,
    /// The paths whose absence the expression tests for: with `??`, `?.`, `in`, a comparison with nil or a default.
    pub tested: Vec<FieldRead>,
}

impl FieldReads {
    /// Adds the reads of an expression that starts at the byte `start` of a longer text.
    pub fn add(&mut self, other: Self, start: usize) {
        let moved = |read: FieldRead| FieldRead {
            range: start + read.range.start..start + read.range.end,
            ..read
        };
        self.required.extend(other.required.into_iter().map(moved));
        self.tested.extend(other.tested.into_iter().map(moved));
    }

    /// Whether some expression tests for the absence of exactly this path.
    pub fn tests_for(&self, path: &[Key]) -> bool {
        self.tested.iter().any(|read| read.path == path)
    }
}

/// The ways in which expressions name one map.
#[derive(Clone, Copy, Debug)]
pub struct FieldSource {
    /// The variable, such as `Facts`.
    pub variable: Key,
    /// The start of the paths by which `lookup(path, default)` reads it, such as `facts.`.
    pub lookup_prefix: Option<&'static str>,
}

/// A chain of fields, such as `Data.backup.keep`.
#[derive(Clone, Debug)]
pub struct FieldRead {
    /// The keys after the variable.
    pub path: Vec<Key>,
    /// The byte range in the source.
    pub range: Range<usize>,
}

pub(crate) fn field_reads(tree: &Tree, source: FieldSource) -> FieldReads {
    let mut search = Search { tree, source, found: FieldReads::default() };
    search.visit(tree.root, Use::Required);
    search.found
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Use {
    Required,
    Tested,
}

struct Search<'t> {
    tree: &'t Tree,
    source: FieldSource,
    found: FieldReads,
}

impl Search<'_> {
    /// The parser limits the depth of the recursion.
    fn visit(&mut self, id: ExprId, usage: Use) {
        let tree = self.tree;
        let kind = &tree.node(id).kind;
        if let Some(read) = self.read_at(id) {
            self.add_optional_steps(id);
            self.add(read, usage);
            return;
        }
        self.add_lookup(kind, usage);
        match *kind {
            ExprKind::Chain(of) => self.visit(of, usage),
            ExprKind::Local { value, .. } if usage == Use::Tested => {
                self.found.tested.extend(self.read_at(value));
            }
            ExprKind::Binary(Binary::Coalesce, value, default) => {
                self.visit(value, Use::Tested);
                self.visit(default, usage);
            }
            ExprKind::Binary(Binary::Equal | Binary::NotEqual, left, right) => {
                self.visit(left, self.use_beside(right));
                self.visit(right, self.use_beside(left));
            }
            _ => {
                if let ExprKind::Binary(Binary::In, key, map) = *kind {
                    self.add_membership(key, map);
                }
                tree.children(kind, |child| self.visit(child, Use::Required));
            }
        }
    }

    fn add(&mut self, read: FieldRead, usage: Use) {
        match usage {
            Use::Required => self.found.required.push(read),
            Use::Tested => self.found.tested.push(read),
        }
    }

    /// Adds the read if the node is a call such as `lookup('facts.os.name')`.
    fn add_lookup(&mut self, kind: &ExprKind, usage: Use) {
        if let Some(prefix) = self.source.lookup_prefix
            && let ExprKind::Call { name, arguments } = *kind
            && name.as_str() == Some("lookup")
            && let [first, default @ ..] = self.tree.list(arguments)
            && let ExprKind::Constant(path) = &self.tree.node(*first).kind
            && let Some(path) = path.as_str().and_then(|path| path.strip_prefix(prefix))
        {
            let at = &self.tree.node(*first).at;
            let read =
                FieldRead { path: plain_keys(path), range: at.start as usize..at.end as usize };
            self.add(read, if default.is_empty() { usage } else { Use::Tested });
        }
    }

    fn use_beside(&self, other: ExprId) -> Use {
        match &self.tree.node(other).kind {
            ExprKind::Constant(value) if value.is_null() => Use::Tested,
            _ => Use::Required,
        }
    }

    /// Returns the read if the node is the variable with nothing but fields after it.
    fn read_at(&self, id: ExprId) -> Option<FieldRead> {
        let node = self.tree.node(id);
        let range = node.at.start as usize..node.at.end as usize;
        match node.kind {
            ExprKind::Variable(name) if name == self.source.variable => {
                Some(FieldRead { path: Vec::new(), range })
            }
            ExprKind::Field { of, name, .. } => {
                let mut read = self.read_at(of)?;
                read.path.push(name);
                read.range.end = range.end;
                Some(read)
            }
            _ => None,
        }
    }

    /// `Data.backup?.keep` tests for `backup`.
    fn add_optional_steps(&mut self, mut id: ExprId) {
        while let ExprKind::Field { of, optional, .. } = self.tree.node(id).kind {
            if optional {
                self.found.tested.extend(self.read_at(of));
            }
            id = of;
        }
    }

    /// `"keep" in Data.backup` tests for `backup.keep`.
    fn add_membership(&mut self, key: ExprId, map: ExprId) {
        if let ExprKind::Constant(key) = &self.tree.node(key).kind
            && let Some(key) = key.as_str()
            && let Some(mut read) = self.read_at(map)
        {
            read.path.push(Key::new(key));
            self.found.tested.push(read);
        }
    }
}

/// Returns the keys that a GJSON path starts with, up to its first query, wildcard or modifier.
fn plain_keys(path: &str) -> Vec<Key> {
    let is_plain = |step: &&str| {
        !step.is_empty() && step.chars().all(|c| c.is_alphanumeric() || matches!(c, '_' | '-'))
    };
    path.split(['.', '|']).take_while(is_plain).map(Key::new).collect()
}

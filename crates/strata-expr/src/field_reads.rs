//! Lists the literal paths that an expression reads from a variable, to find misspelled keys.

use std::ops::Range;

use strata_value::Key;

use crate::parser::{Binary, ExprId, ExprKind, Tree};

/// The uses of one variable in an expression.
#[derive(Clone, Debug, Default)]
pub struct FieldReads {
    /// The reads that expect a value.
    pub required: Vec<FieldRead>,
    /// The paths whose absence the expression tests for: with `??`, `?.`, `in` or a comparison with nil.
    pub tested: Vec<Vec<Key>>,
}

/// A chain of fields, such as `Data.backup.keep`.
#[derive(Clone, Debug)]
pub struct FieldRead {
    /// The keys after the variable.
    pub path: Vec<Key>,
    /// The byte range in the source.
    pub range: Range<usize>,
}

pub(crate) fn field_reads(tree: &Tree, variable: Key) -> FieldReads {
    let mut search = Search { tree, variable, found: FieldReads::default() };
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
    variable: Key,
    found: FieldReads,
}

impl Search<'_> {
    /// The parser limits the depth of the recursion.
    fn visit(&mut self, id: ExprId, usage: Use) {
        let tree = self.tree;
        let kind = &tree.node(id).kind;
        if let Some(read) = self.read_at(id) {
            self.add_optional_steps(id);
            match usage {
                Use::Required => self.found.required.push(read),
                Use::Tested => self.found.tested.push(read.path),
            }
            return;
        }
        match *kind {
            ExprKind::Chain(of) => self.visit(of, usage),
            ExprKind::Local { value, .. } if usage == Use::Tested => {
                self.found.tested.extend(self.read_at(value).map(|read| read.path));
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
            ExprKind::Variable(name) if name == self.variable => {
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
                self.found.tested.extend(self.read_at(of).map(|read| read.path));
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
            self.found.tested.push(read.path);
        }
    }
}

//! The syntax tree, stored as an array in which children precede their parents.

use std::ops::Range;

use strata_value::{Key, Value};

use super::operator::{Binary, Unary};
use crate::builtins::Builtin;
use crate::evaluate::Pattern;

pub(crate) type ExprId = u32;

#[derive(Clone, Debug)]
pub(crate) struct ExprNode {
    pub(crate) kind: ExprKind,
    /// The range of the node's own token: its operator, name or bracket.
    pub(crate) at: Range<u32>,
}

/// Children in [`Tree::lists`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct List {
    start: u32,
    len: u32,
}

#[derive(Clone, Debug)]
pub(crate) enum ExprKind {
    /// A literal or a folded constant.
    Constant(Value),
    Variable(Key),
    /// `$env`
    Environment,
    /// A function name without a call.
    FunctionName,
    /// A reference to a `let` variable.
    Local {
        slot: u32,
        value: ExprId,
    },
    Unary(Unary, ExprId),
    Binary(Binary, ExprId, ExprId),
    /// `matches` with a precompiled pattern.
    Match(ExprId, Pattern),
    /// The extent that `?.` short-circuits.
    Chain(ExprId),
    /// `of.name`
    Field {
        of: ExprId,
        name: Key,
        optional: bool,
        keys: Keys,
    },
    /// `of[by]`
    Index {
        of: ExprId,
        by: ExprId,
        optional: bool,
        keys: Keys,
    },
    Slice {
        of: ExprId,
        from: Option<ExprId>,
        to: Option<ExprId>,
    },
    Method {
        of: ExprId,
        name: Key,
        arguments: List,
        optional: bool,
    },
    /// A call to a function from the environment.
    Call {
        name: Key,
        arguments: List,
    },
    Builtin {
        function: &'static Builtin,
        arguments: List,
    },
    /// A call such as `filter(over, body)` or `reduce(over, body, extra)`.
    Predicate {
        function: Predicate,
        over: ExprId,
        body: Option<ExprId>,
        extra: Option<ExprId>,
    },
    /// `#`, `#index` or `#acc`.
    Pointer {
        pointer: Pointer,
        over: ExprId,
    },
    /// `let name = value; body`
    Let {
        name: Key,
        slot: u32,
        value: ExprId,
        body: ExprId,
        shadows: bool,
    },
    /// `a; b; c`
    Sequence(List),
    Conditional {
        condition: ExprId,
        yes: ExprId,
        no: ExprId,
    },
    List(List),
    /// Alternating keys and values.
    Map(List),
}

/// The static type of a map, as far as it affects lookups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Keys {
    /// String keys. A missing key yields null.
    Text,
    /// Keys of any type. A missing key yields null.
    Any,
    /// String keys and values. A missing key yields `""`.
    TextToText,
}

/// An implicit variable in a predicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pointer {
    /// `#`
    Element,
    /// `#index`
    Index,
    /// `#acc`
    Accumulator,
    /// Any other name.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Predicate {
    All,
    None,
    Any,
    One,
    Filter,
    Map,
    Count,
    Sum,
    Find,
    FindIndex,
    FindLast,
    FindLastIndex,
    GroupBy,
    SortBy,
    Reduce,
}

pub(crate) const PREDICATES: [(&str, Predicate); 15] = [
    ("all", Predicate::All),
    ("none", Predicate::None),
    ("any", Predicate::Any),
    ("one", Predicate::One),
    ("filter", Predicate::Filter),
    ("map", Predicate::Map),
    ("count", Predicate::Count),
    ("sum", Predicate::Sum),
    ("find", Predicate::Find),
    ("findIndex", Predicate::FindIndex),
    ("findLast", Predicate::FindLast),
    ("findLastIndex", Predicate::FindLastIndex),
    ("groupBy", Predicate::GroupBy),
    ("sortBy", Predicate::SortBy),
    ("reduce", Predicate::Reduce),
];

impl Predicate {
    pub(crate) fn of(name: &str) -> Option<Self> {
        PREDICATES.iter().find(|(known, _)| *known == name).map(|(_, predicate)| *predicate)
    }

    pub(crate) fn name(self) -> &'static str {
        PREDICATES.iter().find(|(_, known)| *known == self).map_or("", |(name, _)| name)
    }

    pub(super) const fn body_is_optional(self) -> bool {
        matches!(self, Self::Count | Self::Sum)
    }

    /// Whether an argument may follow the predicate.
    pub(super) const fn has_extra(self) -> bool {
        matches!(self, Self::SortBy | Self::Reduce)
    }

    /// Whether the predicate must return a boolean.
    pub(crate) const fn requires_bool(self) -> bool {
        !matches!(self, Self::Map | Self::Sum | Self::GroupBy | Self::SortBy | Self::Reduce)
    }

    /// Whether the predicate may use this variable.
    pub(super) const fn provides(self, pointer: Pointer) -> bool {
        match pointer {
            Pointer::Element => true,
            Pointer::Index => matches!(self, Self::Map | Self::Reduce),
            Pointer::Accumulator => matches!(self, Self::Reduce),
            Pointer::Unknown => false,
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Tree {
    pub(crate) nodes: Vec<ExprNode>,
    lists: Vec<ExprId>,
    /// The height of each node's subtree; 1 for a leaf.
    depths: Vec<u16>,
    pub(crate) root: ExprId,
    /// The number of slots for `let` variables.
    pub(crate) slots: u32,
}

impl Tree {
    pub(crate) fn node(&self, id: ExprId) -> &ExprNode {
        &self.nodes[id as usize]
    }

    pub(crate) fn list(&self, list: List) -> &[ExprId] {
        &self.lists[list.start as usize..(list.start + list.len) as usize]
    }

    pub(super) fn add_list(&mut self, ids: &[ExprId]) -> List {
        let start = self.lists.len() as u32;
        self.lists.extend_from_slice(ids);
        List { start, len: ids.len() as u32 }
    }

    /// Adds a node and returns its id and height.
    pub(super) fn add(&mut self, kind: ExprKind, at: Range<usize>) -> (ExprId, u16) {
        let id = self.nodes.len() as ExprId;
        let mut below = 0;
        self.children(&kind, |child| below = below.max(self.depths[child as usize]));
        self.nodes.push(ExprNode { kind, at: at.start as u32..at.end as u32 });
        self.depths.push(below.saturating_add(1));
        (id, below.saturating_add(1))
    }

    pub(crate) fn children(&self, kind: &ExprKind, mut visit: impl FnMut(ExprId)) {
        match kind {
            ExprKind::Constant(_)
            | ExprKind::Variable(_)
            | ExprKind::Environment
            | ExprKind::FunctionName
            | ExprKind::Local { .. }
            | ExprKind::Pointer { .. } => {}
            ExprKind::Unary(_, of)
            | ExprKind::Match(of, _)
            | ExprKind::Chain(of)
            | ExprKind::Field { of, .. } => visit(*of),
            ExprKind::Binary(_, a, b)
            | ExprKind::Index { of: a, by: b, .. }
            | ExprKind::Let { value: a, body: b, .. } => {
                visit(*a);
                visit(*b);
            }
            ExprKind::Slice { of, from, to } => {
                visit(*of);
                from.iter().chain(to).for_each(|id| visit(*id));
            }
            ExprKind::Method { of, arguments, .. } => {
                visit(*of);
                self.list(*arguments).iter().for_each(|id| visit(*id));
            }
            ExprKind::Call { arguments: list, .. }
            | ExprKind::Builtin { arguments: list, .. }
            | ExprKind::Sequence(list)
            | ExprKind::List(list)
            | ExprKind::Map(list) => self.list(*list).iter().for_each(|id| visit(*id)),
            ExprKind::Predicate { over, body, extra, .. } => {
                visit(*over);
                body.iter().chain(extra).for_each(|id| visit(*id));
            }
            ExprKind::Conditional { condition, yes, no } => {
                visit(*condition);
                visit(*yes);
                visit(*no);
            }
        }
    }
}

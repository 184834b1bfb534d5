//! The changes of a block as a tree, before they are cut and broken into lines.

use super::{Block, Piece};
use crate::model::diff::outline::Weight;

/// The turn of a node that only a whole layout shows.
pub(super) const NEVER: usize = usize::MAX;

pub(super) struct Tree {
    /// It has no lines yet.
    pub heading: Block,
    pub nodes: Vec<Node>,
}

#[derive(Clone)]
pub(super) struct Node {
    pub kind: NodeKind,
    pub sign: char,
    pub name: String,
    pub detail: Detail,
    /// Follows the detail, as the reason of a doubt does.
    pub remark: String,
    pub place: Vec<Piece>,
    pub children: Vec<Self>,
    pub weight: Weight,
    /// The root key or the resources that it stands for.
    pub subjects: Vec<String>,
    /// The changed key or file that it is about. The first node of each cause is never cut.
    pub cause: Option<String>,
    /// How long it waits for a line after its parent has one.
    pub turn: usize,
    /// Whether it stands for nodes that are cut.
    pub is_count: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum NodeKind {
    Key,
    Resource,
    /// A failure or a doubt of a whole host, or of many resources.
    Statement,
    /// A part of the key or the resource above it.
    Attribute,
    /// A line of a file.
    Text,
    /// Goes on about the node above it.
    Aside,
}

/// What a node says after its name.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Detail {
    /// Prose, which may wrap.
    Words(String),
    /// The old and the new value.
    Pair([String; 2]),
    /// The items that do not fit in `lines` are counted.
    List { start: String, items: Vec<String>, end: String, lines: usize },
    /// A line of a file, with the one in its place on the other side.
    Row { text: String, other: Option<String> },
}

impl Node {
    pub(super) const fn new(kind: NodeKind, sign: char, name: String, detail: Detail) -> Self {
        Self {
            kind,
            sign,
            name,
            detail,
            remark: String::new(),
            place: Vec::new(),
            children: Vec::new(),
            weight: Weight::Vague,
            subjects: Vec::new(),
            cause: None,
            turn: 0,
            is_count: false,
        }
    }

    pub(super) const fn aside(detail: Detail) -> Self {
        Self::new(NodeKind::Aside, ' ', String::new(), detail)
    }

    /// Lists it and all below it.
    pub(super) fn all(&self) -> Vec<&Self> {
        [self].into_iter().chain(self.children.iter().flat_map(Self::all)).collect()
    }

    pub(super) fn worst_weight(&self) -> Weight {
        self.children.iter().map(Self::worst_weight).fold(self.weight, Weight::min)
    }

    /// Returns all that it says, except for its own name and the locations.
    pub(super) fn wording(&self) -> Vec<(char, String, Detail, String)> {
        let mut all: Vec<_> = self
            .all()
            .iter()
            .map(|it| (it.sign, it.name.clone(), it.detail.clone(), it.remark.clone()))
            .collect();
        all[0].1.clear();
        all
    }

    /// Refers to an earlier node with the same wording, unless they may differ in what is cut.
    pub(super) fn refer_above(&mut self) {
        if self.all().iter().any(|it| it.is_count) {
            return;
        }
        self.children.clear();
        self.detail = Detail::words("as above");
    }
}

impl Detail {
    pub(super) const NONE: Self = Self::Words(String::new());

    pub(super) fn words(text: &str) -> Self {
        Self::Words(strata_diagnostics::one_line(text))
    }

    pub(super) fn list(start: &str, items: Vec<String>, lines: usize) -> Self {
        Self::List { start: start.to_owned(), items, end: String::new(), lines }
    }
}

//! The changes of a block as a tree, before they are cut and broken into lines.
//!
//! A *node* is one item of the output, and usually takes one line. Its children are indented below it.
//!
//! ```text
//! ~ port  80 → 8080  (a remark)        data/common.yaml:4
//! ^ ^     ^          ^                 ^
//! | name  detail     remark            place
//! sign
//! ```

use strata_diagnostics::one_line;
use strata_files::OldAndNew;

use super::sign::Sign;
use super::{Block, Piece, Style};
use crate::diff::outline::Weight;

/// The cut rank of a node that a brief layout only counts, however much room it has.
pub(super) const ALWAYS_CUT: usize = usize::MAX;

/// A block whose lines are still nodes.
pub struct Tree {
    /// The block, without its lines.
    pub heading: Block,
    pub nodes: Vec<Node>,
}

/// One item of the output, with the items below it.
#[derive(Clone)]
pub struct Node {
    pub kind: NodeKind,
    pub sign: Sign,
    pub name: String,
    pub detail: Detail,
    /// The words after the detail, such as the reason for a doubt.
    pub remark: String,
    /// The locations to show at the right edge.
    pub place: Vec<Piece>,
    pub children: Vec<Self>,
    /// How much the change matters. A smaller weight matters more.
    pub weight: Weight,
    /// The root key or the resources that the node stands for.
    pub subjects: Vec<String>,
    /// A label for the reason of the change, such as a changed key or file. The first node of each cause is never cut.
    pub cause: Option<String>,
    /// The node's rank among its siblings. A cut drops the highest ranks first.
    pub cut_rank: usize,
    /// Whether every cut keeps the node. `cut` sets it.
    pub is_essential: bool,
    /// The node's rank in the whole diff. `cut` computes it from the ranks of the node and its ancestors.
    pub cut_round: usize,
    /// Whether the node counts siblings that were cut, as in "… and 3 more changes".
    pub is_count: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum NodeKind {
    /// A root key, or a path into it.
    Key,
    Resource,
    /// A failure or a doubt of a whole host, or of many resources.
    Statement,
    /// A part of the key or the resource above it.
    Attribute,
    /// A line of a file.
    Text,
    /// More words about the node above it, such as a hint.
    Aside,
}

/// The words or values after the name of a node.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Detail {
    /// Prose, which may wrap.
    Words(String),
    /// The old and the new value.
    Pair(OldAndNew<String>),
    List(ItemList),
    /// A line of a file. Its `counterpart` is the line in its place on the other side.
    Row {
        text: String,
        counterpart: Option<String>,
    },
}

/// Items to write with commas between them.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct ItemList {
    /// The text before the first item.
    pub start: String,
    pub items: Vec<String>,
    /// The text after the last item.
    pub end: String,
    /// The number of lines that the list may take. The items that do not fit are counted.
    pub max_lines: usize,
}

/// The text of one node, for finding nodes that read the same.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct NodeWording {
    sign: Sign,
    name: String,
    detail: Detail,
    remark: String,
}

impl Node {
    pub(super) const fn new(kind: NodeKind, sign: Sign, name: String, detail: Detail) -> Self {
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
            cut_rank: 0,
            is_essential: false,
            cut_round: 0,
            is_count: false,
        }
    }

    /// Makes a node that only has a name. Its children say what changes.
    pub(super) const fn parent(kind: NodeKind, name: String) -> Self {
        Self::new(kind, Sign::Changed, name, Detail::NONE)
    }

    pub(super) const fn unnamed(kind: NodeKind, sign: Sign, detail: Detail) -> Self {
        Self::new(kind, sign, String::new(), detail)
    }

    pub(super) const fn aside(detail: Detail) -> Self {
        Self::unnamed(NodeKind::Aside, Sign::Blank, detail)
    }

    /// Returns the first key or resource that the node stands for, or an empty string.
    pub(super) fn first_subject(&self) -> &str {
        self.subjects.first().map_or("", String::as_str)
    }

    /// Returns the file of the node's first location, if that is on the new side.
    pub(super) fn file(&self) -> Option<&str> {
        match &self.place.first()?.style {
            Style::Place(location) => Some(&location.file),
            _ => None,
        }
    }

    /// Lists the node and all nodes below it, in the order of the output.
    pub(super) fn with_descendants(&self) -> Vec<&Self> {
        let mut nodes = vec![self];
        for child in &self.children {
            nodes.extend(child.with_descendants());
        }
        nodes
    }

    /// Returns the weight of the most important change in the node or below it.
    pub(super) fn worst_weight(&self) -> Weight {
        self.children.iter().map(Self::worst_weight).fold(self.weight, Weight::min)
    }

    /// Returns all that the node and its descendants say, except for its own name and the locations.
    pub(super) fn wording(&self) -> Vec<NodeWording> {
        let mut wording = vec![self.wording_with_name(String::new())];
        for descendant in self.children.iter().flat_map(Self::with_descendants) {
            wording.push(descendant.wording_with_name(descendant.name.clone()));
        }
        wording
    }

    fn wording_with_name(&self, name: String) -> NodeWording {
        NodeWording {
            sign: self.sign,
            name,
            detail: self.detail.clone(),
            remark: self.remark.clone(),
        }
    }
}

/// Counts the attributes and the lines of text, which come before any other siblings.
pub(super) fn count_leading_details(siblings: &[Node]) -> usize {
    let is_detail = |node: &&Node| matches!(node.kind, NodeKind::Attribute | NodeKind::Text);
    siblings.iter().take_while(is_detail).count()
}

impl Detail {
    pub(super) const NONE: Self = Self::Words(String::new());

    pub(super) fn words(text: &str) -> Self {
        Self::Words(one_line(text))
    }

    pub(super) const fn pair(old: String, new: String) -> Self {
        Self::Pair(OldAndNew { old, new })
    }

    /// Makes a list that takes one line.
    pub(super) fn list(start: &str, items: Vec<String>) -> Self {
        Self::wrapped_list(start, items, 1)
    }

    pub(super) fn wrapped_list(start: &str, items: Vec<String>, max_lines: usize) -> Self {
        Self::List(ItemList { start: start.to_owned(), items, end: String::new(), max_lines })
    }
}

//! Sorts sibling nodes, and ranks them for a cut, which drops the highest ranks first.
//!
//! A *family* is a key, or the resources of one type that change in the same attributes. The ranks count up within
//! each family, so a cut shows one node of each family and of each module before it shows a second of any.
//!
//! Suppose that three files change their `mode`, and one service its `ensure`. The files get the ranks 0, 1 and 2, and
//! the service gets 0. A tight cut keeps the first file and the service.

use hashbrown::{HashMap, HashSet};

use super::grouping::module_of;
use super::node::{Node, NodeKind};
use super::sign::Sign;
use crate::diff::ledger::FACTS;
use crate::diff::outline::Weight;
use crate::diff::subject::type_of;

/// The number of families, or of modules, that start at the same rank. Further ones start at higher ranks.
const STARTS_PER_RANK: usize = 6;

/// The number of ranks by which a family starts later if its changes say little.
const MINOR_FAMILY_DELAY: usize = 2;

/// The position of a node among its siblings. The fields are compared in this order, and `false` comes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct SortKey {
    is_absent_addition: bool,
    weight: Weight,
    /// Orders the changes of keys by their signs.
    sign_position: u8,
    is_not_key: bool,
    lacks_cause: bool,
}

#[derive(PartialEq, Eq, Hash)]
struct NodeFamily {
    weight: Weight,
    type_name: String,
    attributes: Vec<String>,
}

/// Sorts siblings, the worst first, and sets their cut ranks.
pub(super) fn sort_and_rank(siblings: &mut [Node]) {
    siblings.sort_by_cached_key(SortKey::of);

    let mut next_ranks = HashMap::new();
    let mut seen_modules = HashSet::new();
    for node in siblings {
        // Failures and removals are never cut, so they need no rank.
        if node.weight.is_alarming() {
            continue;
        }
        let mut first_rank = next_ranks.len() / STARTS_PER_RANK;
        if node.worst_weight() >= Weight::Structure {
            first_rank += MINOR_FAMILY_DELAY;
        }
        let next_rank = next_ranks.entry(NodeFamily::of(node)).or_insert(first_rank);
        node.cut_rank = *next_rank;
        *next_rank += 1;

        let is_first_of_module = seen_modules.insert(module_of(node.first_subject()).to_owned());
        if is_first_of_module {
            node.cut_rank = node.cut_rank.min(seen_modules.len() / STARTS_PER_RANK);
        }
    }
}

/// Moves the changed keys before the resources that follow from no key. Failures and new or retired hosts stay first.
///
/// The cut ranks stay as they are, so that many keys do not crowd out the resources.
pub(super) fn put_keys_first(siblings: &mut [Node]) {
    siblings.sort_by_key(Precedence::of);
}

/// The kinds of node at the top of a block, in their order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Precedence {
    /// A failure, or a new or retired host.
    WholeHost,
    /// A changed fact of a listed host. It explains the keys.
    Fact,
    Key,
    Other,
}

impl Precedence {
    fn of(node: &Node) -> Self {
        match node.kind {
            _ if node.worst_weight() == Weight::Failure => Self::WholeHost,
            NodeKind::Statement if node.sign != Sign::Doubtful => Self::WholeHost,
            NodeKind::Key if node.first_subject() == FACTS => Self::Fact,
            NodeKind::Key => Self::Key,
            _ => Self::Other,
        }
    }
}

impl SortKey {
    fn of(node: &Node) -> Self {
        let weight = node.worst_weight();
        let sign_position = match (weight, node.sign) {
            (Weight::Key, Sign::Removed) => 1,
            (Weight::Key, Sign::Changed) => 2,
            (Weight::Key, Sign::Added) => 3,
            (Weight::Key, Sign::Doubtful) => 4,
            _ => 0,
        };
        Self {
            is_absent_addition: node.weight == Weight::AbsentAddition,
            weight,
            sign_position,
            is_not_key: node.kind != NodeKind::Key,
            lacks_cause: node.cause.is_none(),
        }
    }
}

impl NodeFamily {
    fn of(node: &Node) -> Self {
        let attributes = node.children.iter().filter(|child| child.kind == NodeKind::Attribute);
        Self {
            weight: node.weight,
            type_name: type_of(node.first_subject()).to_owned(),
            attributes: attributes.map(|attribute| attribute.name.clone()).collect(),
        }
    }
}

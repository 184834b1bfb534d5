//! Writes the line that stands for the nodes which a cut leaves out, such as "… and 2 more changes: mode, owner".

use std::collections::BTreeSet;

use strata_diagnostics::{count, one_line};

use super::grouping::count_by_type;
use super::node::{Detail, Node, NodeKind};
use super::sign::Sign;

/// Says which of some sibling nodes are left out.
#[derive(Clone, Copy)]
pub(super) enum Omitted {
    /// No sibling is shown: "… 3 changes".
    AllSiblings,
    /// Some siblings are shown above the count: "… and 3 more changes".
    FurtherSiblings,
}

impl Omitted {
    /// Returns the first words of the line.
    const fn start(self) -> &'static str {
        match self {
            Self::AllSiblings => "… ",
            Self::FurtherSiblings => "… and ",
        }
    }

    /// Writes a number with its noun, as "3 changes" or "3 more changes".
    fn count(self, number: usize, noun: &str) -> String {
        match self {
            Self::AllSiblings => count(number, noun),
            Self::FurtherSiblings => count(number, &format!("more {noun}")),
        }
    }
}

/// Builds the node that counts some siblings. Returns `None` if there is nothing to count.
pub(super) fn count_omitted(nodes: &[Node], omitted: Omitted) -> Option<Node> {
    let detail = match nodes.first()?.kind {
        NodeKind::Text => count_text_lines(nodes, omitted)?,
        NodeKind::Attribute => count_attributes(nodes, omitted),
        _ => count_subjects(nodes, omitted),
    };
    Some(Node::aside(detail))
}

/// Counts the lines of a text by how they change. Returns `None` if none of them changes.
fn count_text_lines(lines: &[Node], omitted: Omitted) -> Option<Detail> {
    let mut changed = 0;
    let mut repeated = 0;
    let mut doubtful = 0;
    for line in lines {
        match line.sign {
            Sign::Removed | Sign::Added | Sign::Changed => changed += 1,
            Sign::Repeated => repeated += 1,
            Sign::Doubtful => doubtful += 1,
            _ => {}
        }
    }

    let mut counts = Vec::new();
    if changed > 0 {
        counts.push(omitted.count(changed, "changed line"));
    }
    if repeated > 0 {
        counts.push(count(repeated, "moved or repeated line"));
    }
    if doubtful > 0 {
        counts.push(count(doubtful, "line") + " that may change");
    }
    if counts.is_empty() { None } else { Some(Detail::list(omitted.start(), counts)) }
}

/// Counts changed attributes, and lists their names.
fn count_attributes(attributes: &[Node], omitted: Omitted) -> Detail {
    let mut names: Vec<_> = attributes.iter().map(|attribute| attribute.name.clone()).collect();
    names.retain(|name| !name.is_empty());
    names.dedup();
    let changes = omitted.count(attributes.len(), "change");
    let colon = if names.is_empty() { "" } else { ": " };
    Detail::list(&format!("{}{changes}{colon}", omitted.start()), names)
}

/// Counts the doubts and the resources in some nodes and below them, and names the keys.
fn count_subjects(nodes: &[Node], omitted: Omitted) -> Detail {
    let mut doubts = 0;
    let mut resources = BTreeSet::new();
    let mut keys = BTreeSet::new();
    for node in nodes.iter().flat_map(Node::with_descendants) {
        let subjects = node.subjects.iter().map(String::as_str);
        match node.kind {
            // A certain statement is never cut, so this one is a doubt.
            NodeKind::Statement => doubts += 1,
            NodeKind::Resource => resources.extend(subjects),
            NodeKind::Key => keys.extend(subjects),
            _ => {}
        }
    }

    let mut items = Vec::new();
    if doubts > 0 {
        items.push(count(doubts, "doubt"));
    }
    items.extend(count_by_type(resources));
    items.extend(keys.into_iter().map(one_line));
    Detail::list(omitted.start(), items)
}

//! The statements of a manifest whose values go nowhere but into resources.

use std::ops::Range;

use crate::Language;
use crate::tree::{Expr, Kind};

/// Lists the bytes of each declaration and chain of arrows that is a statement, and sets only accepted attributes.
///
/// It leaves out any that assigns a variable, calls a function or a type, or is inside a value. Invalid code has none.
pub fn resource_statements(code: &str, accepts: impl Fn(&str) -> bool) -> Vec<Range<usize>> {
    let Ok(root) = crate::parse(code, Language::Manifest) else { return Vec::new() };
    let is_plain = |part: &Expr<'_>| match part.kind {
        Kind::Attribute | Kind::Append => accepts(&part.text),
        kind => !matches!(kind, Kind::Assignment | Kind::Call),
    };
    let mut found = Vec::new();
    let mut pending = vec![&root];
    while let Some(node) = pending.pop() {
        match node.kind {
            Kind::Resource | Kind::Relationship if node.descendants().all(is_plain) => {
                found.push(node.range.clone());
            }
            Kind::Block
            | Kind::If
            | Kind::Case
            | Kind::Arm
            | Kind::Class
            | Kind::Define
            | Kind::Node => {
                pending.extend(&node.children);
            }
            _ => {}
        }
    }
    found
}

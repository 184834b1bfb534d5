//! The rewrites that `terraform fmt` and `tofu fmt` apply before the layout.

use std::borrow::Cow;

use strata_syntax::SyntaxKind::{
    HeredocClose, LParen, LineComment, Newline, QuoteClose, QuoteOpen, QuotedTemplate, RParen,
    SequenceClose, Whitespace,
};
use strata_syntax::ast::{Block, Body, Item, Label, Part, Template};
use strata_syntax::{NodeRef, Tree};
use unicode_normalization::UnicodeNormalization as _;

use super::format;
use crate::edit::{TextEdit, apply, ends_its_line, fits_in_attribute};
use crate::quote::quote;

/// Formats a file as `terraform fmt` does, or returns `None` if it has errors.
///
/// Besides the layout of [`format()`], this quotes labels, unwraps a value that is one
/// interpolation, and updates the legacy types of variables. It differs only where Terraform
/// damages the file: it keeps labels with `$` or `%` and the key of `a[true]`, and adds the
/// parentheses that an unwrapped value needs.
///
/// ```
/// use strata_edit::format::format_terraform;
/// use strata_syntax::parse_body;
///
/// let tree = parse_body("variable size {\ntype=\"list\"\ndefault=\"${[1]}\"\n}\n");
/// let formatted = "variable \"size\" {\n  type    = list(string)\n  default = [1]\n}\n";
/// assert_eq!(format_terraform(&tree).as_deref(), Some(formatted));
/// ```
pub fn format_terraform(tree: &Tree) -> Option<Cow<'_, str>> {
    let body = Body::cast(tree.root()).filter(|_| tree.errors().is_empty())?;
    let mut edits = Vec::new();
    rewrite(body, Within::File, &mut edits);
    if edits.is_empty() {
        return Some(format(tree.text()));
    }
    Some(Cow::Owned(format(&apply(tree.text(), &edits)?).into_owned()))
}

#[derive(Clone, Copy, PartialEq)]
enum Within {
    File,
    Variable,
    Other,
}

fn rewrite(body: Body<'_>, within: Within, edits: &mut Vec<TextEdit>) {
    for item in body.items() {
        match item {
            Item::Attribute(attribute) => {
                let Some(value) = attribute.node().expressions().next() else { continue };
                let is_type = within == Within::Variable && attribute.name() == "type";
                let text = if is_type { current_type(value.text()) } else { unwrapped(value) };
                edits.extend(text.map(|text| TextEdit { range: value.range(), text }));
            }
            Item::Block(block) => {
                edits.extend(quoted_labels(block));
                let is_variable = within == Within::File && block.block_type() == "variable";
                let within = if is_variable { Within::Variable } else { Within::Other };
                block.body().into_iter().for_each(|body| rewrite(body, within, edits));
            }
        }
    }
}

/// Terraform 0.11 quoted its types, and its collections held strings.
fn current_type(source: &str) -> Option<String> {
    match source {
        "list" | "map" | "set" => Some(format!("{source}(any)")),
        "\"string\"" => Some("string".to_owned()),
        "\"list\"" => Some("list(string)".to_owned()),
        "\"map\"" => Some("map(string)".to_owned()),
        _ => None,
    }
}

/// Writes the labels again, which also drops any comment before one.
fn quoted_labels(block: Block<'_>) -> Option<TextEdit> {
    let range = block.type_range().end..block.def_range().end;
    let old = &block.node().tree().text()[range.clone()];
    let is_plain = |byte: u8| (b' '..=b'~').contains(&byte) && !matches!(byte, b'\\' | b'*');
    if old.bytes().all(is_plain) && block.labels().all(Label::is_quoted) {
        return None;
    }
    let labels = block.labels().map(|label| quote(&label.value().nfc().collect::<String>()));
    let text: String = labels.flat_map(|label| [" ".to_owned(), label]).collect();
    (text != old).then_some(TextEdit { range, text })
}

/// Turns `"${a}"` into `a`.
fn unwrapped(value: NodeRef<'_>) -> Option<String> {
    let mut parts = Template::cast(value).filter(|_| value.kind() == QuotedTemplate)?.parts();
    let (Part::Interpolation(only), None) = (parts.next()?, parts.next()) else { return None };
    let leaves: Vec<_> = only.node().leaves().filter(|leaf| leaf.kind() != Whitespace).collect();
    let inner = leaves.get(1..leaves.len() - 1)?;
    if has_sequence_in_heredoc(inner) {
        return None;
    }
    // To Terraform, the newline that ends a comment is part of the comment.
    let is_break =
        |at: usize| inner[at].kind() == Newline && (at == 0 || inner[at - 1].kind() != LineComment);
    let first = (0..inner.len()).find(|at| !is_break(*at))?;
    let last = (0..inner.len()).rfind(|at| !is_break(*at))?;
    let text = &value.tree().text()[inner[first].range().start..inner[last].range().end];
    let is_enclosed = (inner[first].kind(), inner[last].kind()) == (LParen, RParen);
    let stays_bare = is_enclosed || !(first..last).any(is_break);
    let newline = if inner[last].kind() == HeredocClose { "\n" } else { "" };
    // A heredoc or a line comment would swallow whatever follows the value.
    let needs_line = matches!(inner[last].kind(), HeredocClose | Newline);
    let fits =
        !text.contains('\n') || fits_in_attribute(text) && (!needs_line || ends_its_line(value));
    Some(if stays_bare && fits { text.to_owned() } else { format!("({text}{newline})") })
}

/// Terraform takes any `${` or `%{` outside quotes for a second part of the string.
fn has_sequence_in_heredoc(leaves: &[NodeRef<'_>]) -> bool {
    let mut quotes = 0;
    leaves.iter().any(|leaf| {
        quotes += i32::from(leaf.kind() == QuoteOpen) - i32::from(leaf.kind() == QuoteClose);
        quotes == 0 && leaf.kind() == SequenceClose
    })
}

//! Properties of edits to valid files, including that they can be undone.

use strata_edit::edit::{BlockPath, Document, EditError, Expr, ItemName, Position};
use strata_syntax::SyntaxKind;

use super::Target;
use super::edit::new_block;

/// A name that is unlikely to occur in the input.
const FRESH: &str = "fresh_name";

/// Checks each property, starting from the same document.
pub(super) fn check(document: &Document, target: &Target, to: &Target) {
    if document.text().contains(FRESH) {
        return;
    }
    setting_back(document.clone(), target);
    renaming_back(document.clone(), target);
    appending_and_removing(document.clone(), &target.inside());
    comments_are_read_as_set(document.clone(), target);
    moving_keeps_comments(document.clone(), target, to);
}

/// Returns whether the edit was applied. Panics on any failure but the depth limit.
fn applied(result: Result<bool, EditError>) -> bool {
    match result {
        Ok(done) => {
            assert!(done, "the edit's target was not found");
            true
        }
        Err(error) if is_depth_limit(&error) => false,
        Err(error) => panic!("{error:?}"),
    }
}

/// Only the depth limit may block an edit to a valid file.
pub(super) fn is_depth_limit(error: &EditError) -> bool {
    matches!(error, EditError::Breaks(why) if why.ends_with("(hcl-limit-depth)"))
}

fn setting_back(mut document: Document, target: &Target) {
    let (Some(name), Some(old)) = (target.attribute(), target.expression(&document)) else {
        return;
    };
    let (path, before) = (&target.path, document.text().to_owned());
    let old = Expr::text(old);
    applied(document.set_attribute(path, name, &old));
    assert_eq!(document.text(), before, "setting the same expression changed the file");
    for value in ["2", "[\n1,\n2]", "a\n+ b"] {
        if applied(document.set_attribute(path, name, &Expr::text(value))) {
            applied(document.set_attribute(path, name, &old));
            assert_eq!(document.text(), before, "setting {value:?} could not be undone");
        }
    }
    // Spaces after a heredoc marker are part of its token, so they are replaced too.
    if applied(document.set_attribute(path, name, &Expr::text("<<E\nhi\nE"))) {
        applied(document.set_attribute(path, name, &old));
        assert_eq!(
            trimmed(document.text()),
            trimmed(&before),
            "setting a heredoc could not be undone"
        );
    }
}

fn trimmed(text: &str) -> Vec<&str> {
    text.split('\n').map(str::trim_ascii_end).collect()
}

fn renaming_back(mut document: Document, target: &Target) {
    let (path, before) = (&target.path, document.text().to_owned());
    match &target.item {
        None => return,
        Some(ItemName::Attribute(name)) => {
            applied(document.rename_attribute(path, name, FRESH));
            applied(document.rename_attribute(path, FRESH, name));
        }
        Some(ItemName::Block(step)) => {
            let named = |name: &str| path.clone().block(name, step.labels.clone());
            applied(document.set_type(&named(&step.block_type), FRESH));
            applied(document.set_type(&named(FRESH), &step.block_type));
        }
    }
    assert_eq!(document.text(), before);
}

fn appending_and_removing(mut document: Document, path: &BlockPath) {
    // The first newline ends the line or expands the block. The second keeps a preceding comment
    // from attaching to the new item.
    if !applied(document.append_newline(path)) || !applied(document.append_newline(path)) {
        return;
    }
    let before = document.text().to_owned();
    if applied(document.set_attribute(path, FRESH, &Expr::text("1"))) {
        applied(document.remove_attribute(path, FRESH));
        assert_eq!(document.text(), before);
    }
    let (inner, block) = new_block(path);
    let is_new = document.append_block(&inner, &block) == Ok(false);
    if is_new && applied(document.append_block(path, &block)) {
        applied(document.remove_block(&inner));
        assert_eq!(document.text(), before);
    }
}

fn comments_are_read_as_set(mut document: Document, target: &Target) {
    let Target { path, item: Some(item) } = target else { return };
    let lead = ["# x", "/* y */"];
    if applied(document.set_lead_comments(path, item, &lead)) {
        assert_eq!(document.lead_comments(path, item).as_deref(), Some(&lead[..]));
    }
    if applied(document.set_trailing_comments(path, item, &["// z"])) {
        assert_eq!(document.trailing_comments(path, item), Some(vec!["// z"]));
    }
}

fn moving_keeps_comments(mut document: Document, target: &Target, to: &Target) {
    let Target { path, item: Some(item) } = target else { return };
    let before = (comments(&document), items(&document));
    match document.move_item(path, item, &to.inside(), &Position::End) {
        Ok(_) | Err(EditError::IntoItself) => {}
        error => {
            applied(error);
        }
    }
    assert_eq!((comments(&document), items(&document)), before);
}

fn items(document: &Document) -> usize {
    let nodes = document.tree().root().descendants();
    nodes.filter(|node| matches!(node.kind(), SyntaxKind::Attribute | SyntaxKind::Block)).count()
}

/// Returns all comments. A final `\r` is part of the last comment until a `\n` follows it.
fn comments(document: &Document) -> Vec<String> {
    let comments = document.tree().leaves().filter(|leaf| leaf.kind().is_comment());
    let mut texts: Vec<String> =
        comments.map(|leaf| leaf.text().trim_end_matches('\r').to_owned()).collect();
    texts.sort();
    texts
}

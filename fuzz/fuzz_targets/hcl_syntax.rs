//! Fuzzes the HCL parser for files, bodies, expressions, templates and traversals.
#![no_main]

mod showing;

use strata_syntax::{
    NodeRef, Positions, Token, Tree, lex, lex_template, parse_body, parse_body_bytes,
    parse_expression, parse_template, parse_traversal_abs, parse_traversal_partial,
};

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
    let tree = parse_body_bytes(bytes);
    assert_eq!(tree.text().len(), bytes.len(), "offsets do not match the file");
    check(&tree);
    let Ok(text) = std::str::from_utf8(bytes) else {
        assert!(!tree.errors().is_empty(), "invalid UTF-8 was not reported");
        return;
    };
    cover(text, &lex(text));
    cover(text, &lex_template(text));
    for tree in [
        parse_body(text),
        parse_expression(text),
        parse_template(text),
        parse_traversal_abs(text),
        parse_traversal_partial(text),
    ] {
        assert_eq!(&**tree.text(), text);
        check(&tree);
    }
});

/// Checks that the tokens cover the source and that none is empty.
fn cover(text: &str, tokens: &[Token]) {
    let mut at = 0;
    for token in tokens {
        assert!(token.end > at && text.is_char_boundary(token.end as usize), "{token:?} at {at}");
        at = token.end;
    }
    assert_eq!(at as usize, text.len(), "the tokens do not reach the end");
}

/// Checks that leaves cover the source, nodes nest, and errors have locations and messages.
fn check(tree: &Tree) {
    let text = tree.text();
    let leaves: String = tree.leaves().map(NodeRef::text).collect();
    assert_eq!(leaves, **text, "the leaves do not match the source");
    for node in tree.root().descendants() {
        let mut at = node.start();
        for child in node.children() {
            assert!(at <= child.start() && child.start() <= child.end(), "{child:?} in {node:?}");
            at = child.end();
        }
        assert!(at <= node.end(), "{node:?} is shorter than its children");
    }
    assert!(tree.errors().is_sorted_by_key(|error| error.start));
    let mut positions = Positions::new(tree);
    for error in tree.errors() {
        let places = [(error.start, error.end), error.other.unwrap_or_default()];
        for (start, end) in places {
            assert!(text.get(start as usize..end as usize).is_some(), "{error:?}");
        }
        assert_eq!(positions.at(error.start), Positions::new(tree).at(error.start));
    }
    let told = showing::check(text, |file| tree.diagnostics(file));
    assert_eq!(told, tree.errors().len());
}

//! The examples in `docs/messages` give the errors they describe.

use super::PAGES;
use crate::schema::{Body, ErrorKind, Schema};
use crate::{json, parse_body};

fn codes(text: &str, free: bool) -> Vec<&'static str> {
    let (tree, document) = (parse_body(text), json::parse(text));
    let body = if text.starts_with('{') { Body::of_json(&document) } else { Body::of_tree(&tree) };
    let schema = Schema::new()
        .required("region")
        .optional("count")
        .block("service", ["name"])
        .block("limits", [""; 0]);
    let errors = if free { body.just_attributes().1 } else { body.content(&schema).1 };
    errors.iter().map(|error| error.kind.code()).collect()
}

#[test]
fn every_code_has_a_page_whose_examples_are_as_said() {
    for code in ErrorKind::ALL.iter().map(|kind| kind.code()) {
        let pages = PAGES.iter().filter(|page| page.code == code).count();
        // An argument that is set twice is a matter of the text in native syntax.
        assert_eq!(pages, usize::from(code != "hcl-duplicate-attribute"), "{code}");
    }
    for page in PAGES {
        let free = page.code == "hcl-unexpected-block";
        assert_eq!(codes(page.right, free), [""; 0], "{}", page.code);
        assert_eq!(codes(page.wrong, free), [page.code], "{}", page.code);
    }
}

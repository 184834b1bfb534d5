//! The examples in `docs/messages` give the errors they describe.

use strata_diagnostics::SourceMap;
use strata_syntax::parse_body;
use strata_syntax::schema::Schema;

use super::PAGES;
use crate::Scope;
use crate::body::Body;

fn codes(text: &str) -> Vec<&'static str> {
    let file = SourceMap::default().add("main.hcl", text.into());
    let (tree, scope) = (parse_body(text), Scope::new());
    let body = Body::of_tree(&tree, &file).expanded(&scope);
    let (_, errors) = body.content(&Schema::new().block("server", ["name"]));
    errors.iter().map(|error| error.code).collect()
}

#[test]
fn examples_of_pages_are_as_said() {
    for page in PAGES {
        assert_eq!(codes(page.right), [""; 0], "{}", page.code);
        assert_eq!(codes(page.wrong), [page.code]);
    }
}

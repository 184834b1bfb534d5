//! The examples in `docs/messages` give the errors they describe.

use strata_diagnostics::{Diagnostic, SourceMap};
use strata_syntax::parse_body;
use strata_value::Type;

use super::PAGES;
use crate::body::Body;
use crate::decode::{BlockSpec, Spec, SpecFile, Transform};
use crate::{Functions, Scope};

fn spec(code: &str) -> Spec {
    let empty = || Spec::object([("", Spec::Tuple(Vec::new()))]);
    let port = Box::new(Spec::attribute("port", Type::Number));
    match code {
        "hcl-missing-block" => Spec::Tuple(vec![*port, Spec::required_block("network", empty())]),
        "hcl-duplicate-block" => Spec::block("network", empty()),
        "hcl-block-count" => {
            Spec::BlockList(BlockSpec { max: Some(2), ..BlockSpec::new("listener", empty()) })
        }
        "hcl-block-types" => Spec::block_list("rule", Spec::attribute("value", Type::Dynamic)),
        _ => Spec::Transform(
            port,
            Transform::function(Type::clone, |value| match value.as_int() {
                Some(70000) => Err("a port is at most 65535".to_owned()),
                _ => Ok(value.clone()),
            }),
        ),
    }
}

fn codes(code: &str, text: &str) -> Vec<&'static str> {
    let file = SourceMap::default().add("main.hcl", text.into());
    let tree = parse_body(text);
    let body = Body::of_tree(&tree, &file);
    let errors: Vec<Diagnostic> = if code.starts_with("hcl-spec-") {
        SpecFile::read(&body, &Functions::new()).err().unwrap_or_default()
    } else {
        spec(code).decode(&body, &Scope::new()).1
    };
    errors.iter().map(|error| error.code).collect()
}

#[test]
fn examples_of_pages_are_as_said() {
    for page in PAGES {
        assert_eq!(codes(page.code, page.right), [""; 0], "{}", page.code);
        assert_eq!(codes(page.code, page.wrong), [page.code]);
    }
}

//! The examples in `docs/messages` produce the errors that they describe.

use std::sync::atomic::AtomicBool;

use strata_diagnostics::messages::page;
use strata_diagnostics::{Diagnostic, Page};
use strata_eval::body::{self, Body};
use strata_eval::decode::{self, BlockSpec, Spec, SpecFile, Transform};
use strata_eval::user_functions::{self, Surroundings, user_functions};
use strata_eval::{Functions, Scope, functions};
use strata_syntax::Parsed;
use strata_syntax::schema::Schema;
use strata_value::Type;

use crate::support::{file, program};

#[test]
fn dynamic_blocks() {
    check(body::PAGES, |_, body| {
        body.expanded(&Scope::new()).content(&Schema::new().block("server", ["name"])).1
    });
}

#[test]
fn decoding() {
    check(decode::PAGES, |code, body| {
        if code.starts_with("hcl-spec-") {
            SpecFile::read(&body, &Functions::new()).err().unwrap_or_default()
        } else {
            spec(code).decode(&body, &Scope::new()).1
        }
    });
}

#[test]
fn function_definitions() {
    check(user_functions::PAGES, |_, body| {
        user_functions(&body, "function", Surroundings::default()).2
    });
}

#[test]
fn reading_into_a_struct() {
    #[derive(Debug, serde::Deserialize)]
    struct Server {
        port: u16,
    }
    let page = page("hcl-decode").unwrap();
    let read = |text| strata_eval::serde::from_file::<Server>(&file(text), &Scope::new());
    assert_eq!(read(page.right).unwrap().port, 7000);
    let errors = read(page.wrong).unwrap_err();
    assert_eq!(errors.iter().map(|error| error.code).collect::<Vec<_>>(), [page.code]);
}

#[test]
fn an_interruption() {
    static PRESSED: AtomicBool = AtomicBool::new(true);
    let page = page("hcl-interrupted").unwrap();
    let scope = Scope::new().with_functions(functions::standard()).with_interrupt(&PRESSED);
    assert_eq!(program(page.wrong).evaluate(&scope).unwrap_err()[0].code, page.code);
}

fn check(pages: &[Page], errors: fn(&str, Body<'_>) -> Vec<Diagnostic>) {
    for page in pages {
        let codes = |text| -> Vec<_> {
            let parsed = Parsed::body(file(text));
            errors(page.code, Body::from(&parsed)).iter().map(|error| error.code).collect()
        };
        assert_eq!(codes(page.right), [""; 0], "{}", page.code);
        assert_eq!(codes(page.wrong), [page.code]);
    }
}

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

//! Shared test helpers.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_eval::{Program, Scope, functions};
use strata_syntax::parse_expression;
use strata_value::{Key, Map, Value};

pub(crate) fn file(text: &str) -> Arc<SourceFile> {
    SourceMap::default().add("test.hcl", text.into())
}

pub(crate) fn program(text: &str) -> Program {
    let tree = parse_expression(text);
    assert!(tree.errors().is_empty(), "{text}: {:?}", tree.errors());
    Program::of_tree(&tree, &file(text))
}

pub(crate) fn variables<const N: usize>(named: [(&str, Value); N]) -> Map {
    named.into_iter().map(|(name, value)| (Key::new(name), value)).collect()
}

pub(crate) fn evaluate(text: &str, variables: Map) -> Result<Value, Vec<Diagnostic>> {
    let scope = Scope::new().with_variables(variables).with_functions(functions::standard());
    program(text).evaluate(&scope)
}

pub(crate) fn code(text: &str, variables: Map) -> &'static str {
    match evaluate(text, variables) {
        Ok(value) => panic!("{text} is {value:?}"),
        Err(errors) => errors[0].code,
    }
}

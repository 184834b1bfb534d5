//! Runs one snippet. The tests use this too.

use std::sync::Arc;

use serde_json::json;
use strata_ruby::limits::MAX_STEPS;
use strata_ruby::syntax::{Form, ParseError};
use strata_ruby::{Alone, Cause, OBJECT, Program, Ruby, Stop};
use strata_value::Origin;

/// A smaller budget than the real one, so that an endless snippet ends soon in a debug build.
const STEPS: u64 = 500_000;

pub(crate) fn outcome(code: &str) -> serde_json::Value {
    outcome_within(code, STEPS)
}

pub(crate) fn outcome_within(code: &str, steps: u64) -> serde_json::Value {
    let program = match Program::parse("(eval)".into(), code.into(), Form::Ruby, Origin::at(1)) {
        Ok(program) => Arc::new(program),
        Err(ParseError::Syntax { message, .. }) => return json!(["syntax", message]),
        Err(ParseError::TooDeep(_)) => return json!(["limit", "MAX_SYNTAX_DEPTH"]),
        Err(ParseError::Unsupported(construct)) => return json!(["opaque", construct]),
    };
    let ruby = Ruby::default();
    let mut host = Alone;
    let vm = ruby.with(&mut host);
    let text = |value, method| vm.str(vm.send(value, method, &[])?).map(|it| it.to_string());
    let run = |()| vm.run(&program, vm.object(&OBJECT), &[]);
    match vm
        .spend((MAX_STEPS - steps) as usize)
        .and_then(run)
        .and_then(|value| text(value, "inspect"))
    {
        Ok(inspected) => json!(["value", inspected]),
        Err(Stop::Raise(error)) => {
            let class = vm.class_of(error).ok().map(|it| vm.class_name(it).to_string());
            json!(["error", class, text(error, "message").ok()])
        }
        Err(Stop::Limit(name, _)) => json!(["limit", name]),
        Err(Stop::Opaque(obstacle)) => match obstacle.cause {
            Cause::Outside(construct) | Cause::Unsupported(construct) => {
                json!(["opaque", construct])
            }
            Cause::Input(_) => json!(["opaque", "an input"]),
        },
        Err(_) => json!(["opaque", "a jump out of the code"]),
    }
}

//! The `ccm/expr` suite: evaluates expressions with untyped variables.
//!
//! The suite compares success and the value, and distinguishes integers from floats.

use std::path::Path;

use serde_json::Value as Json;
use strata_expr::{Environment, Names, compile};
use strata_value::{Key, Map, Value};

use super::run_cases;
use super::value::{compare, variables};
use crate::conformance::Suite;

pub(crate) fn run(path: &Path, suite: &mut Suite) -> Result<(), String> {
    run_cases(path, suite, check_case)
}

/// The case's variables and a fixed clock.
struct Variables(Map);

impl Environment for Variables {
    fn variable(&self, name: Key) -> Option<&Value> {
        self.0.get(name)
    }

    fn variables(&self) -> Map {
        self.0.clone()
    }

    fn now(&self) -> Option<i128> {
        Some(1_700_000_000_000_000_000)
    }
}

fn check_case(case: &Json) -> Result<(), String> {
    let text = case["expr"].as_str().ok_or("the case has no `expr`")?;
    let variables = Variables(variables(&case["env"])?);
    let result = compile(text, &Names::open()).and_then(|program| program.evaluate(&variables));
    let with_context = |what: String| format!("{text}\n{what}");
    match (result, case["expect"].get("error")) {
        (Err(_), Some(_)) => Ok(()),
        (Ok(value), None) => compare(&value, &case["expect"]["value"]).map_err(with_context),
        (Ok(value), Some(error)) => Err(with_context(format!("got {value:?}, recorded {error}"))),
        (Err(error), None) => {
            Err(with_context(format!("{error}, recorded {}", case["expect"]["value"])))
        }
    }
}

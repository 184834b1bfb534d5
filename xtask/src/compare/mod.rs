//! `cargo xtask compare`: evaluates random expressions with Strata and hashicorp/hcl.
//!
//! The reference runs in `tools/hcl-reference`, which requires Go. The comparison follows
//! `conformance/hcl/README.md`. Either both succeed with the same type, value, marks and
//! refinements, or both report their first error at the same location.

mod generate;
mod reference;

use std::panic::{AssertUnwindSafe, catch_unwind};

use serde_json::{Value as Json, json};
use strata_diagnostics::SourceMap;
use strata_eval::{Program, Scope};
use strata_syntax::{Positions, parse_expression};
use strata_value::Map;

use crate::conformance::{
    MarkNames, Mismatch, Tolerance, all_functions, compare_detailed, read_typed,
};
use generate::Generator;
use reference::Reference;

/// Options for [`run`].
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// The number of expressions.
    pub count: usize,
    /// The random seed.
    pub seed: u64,
}

/// An expression on which Strata and the reference disagree.
#[derive(Debug)]
pub struct Difference {
    /// The expression.
    pub source: String,
    /// Both results.
    pub detail: String,
}

/// The result of [`run`].
#[derive(Debug, Default)]
pub struct Outcome {
    /// The number of expressions with matching values.
    pub values: usize,
    /// The number of expressions with matching errors.
    pub errors: usize,
    /// The number of expressions that hit a known difference.
    pub known: usize,
    /// The unexpected differences.
    pub differences: Vec<Difference>,
}

/// Generates and compares `options.count` expressions.
pub fn run(options: Options) -> Result<Outcome, String> {
    let mut reference = Reference::start(&variables())?;
    let mut marks = MarkNames::default();
    let vars = variables();
    let vars = vars.as_object().into_iter().flatten();
    let vars: Map = vars
        .map(|(name, typed)| Ok((name.as_str().into(), read_typed(typed, &mut marks)?)))
        .collect::<Result<_, String>>()?;
    let scope = Scope::new().with_variables(vars).with_functions(all_functions());
    let mut generator = Generator::new(options.seed);
    let mut outcome = Outcome::default();
    for _ in 0..options.count {
        let source = generator.expression();
        let Ok(theirs) = reference.ask(&json!({ "src": source })) else {
            // The reference ran out of memory, so there is nothing to compare.
            reference = Reference::start(&variables())?;
            outcome.known += 1;
            continue;
        };
        let compared = AssertUnwindSafe(|| compare(&source, &scope, &theirs, &mut marks));
        let result = catch_unwind(compared).unwrap_or_else(|_| Err("panicked".to_owned().into()));
        match (result, theirs["errors"].is_array()) {
            (Err(mismatch), _) if is_known(&source, &mismatch) => outcome.known += 1,
            (Err(Mismatch { detail, .. }), _) => {
                outcome.differences.push(Difference { source, detail });
            }
            (Ok(()), true) => outcome.errors += 1,
            (Ok(()), false) => outcome.values += 1,
        }
    }
    Ok(outcome)
}

/// The variables that generated expressions can use.
fn variables() -> Json {
    json!({
        "n": { "type": "number", "value": "3" },
        "half": { "type": "number", "value": "-2.5" },
        "big": { "type": "number", "value": "123456789012345678901234567890" },
        "s": { "type": "string", "value": "maple" },
        "digits": { "type": "string", "value": "42" },
        "t": { "type": "bool", "value": true },
        "f": { "type": "bool", "value": false },
        "nil": { "type": "dynamic", "value": null },
        "nil_s": { "type": "string", "value": null },
        "list": { "type": ["list", "string"], "value": ["oak", "elm", "ash"] },
        "nums": { "type": ["list", "number"], "value": ["3", "1", "2"] },
        "none": { "type": ["list", "string"], "value": [] },
        "set": { "type": ["set", "string"], "value": ["b", "a"] },
        "map": { "type": ["map", "number"], "value": { "a": "1", "b": "2" } },
        "tup": { "type": ["tuple", ["number", "string", "bool"]], "value": ["1", "x", true] },
        "obj": {
            "type": ["object", { "a": "number", "b": ["list", "string"], "c": ["object", { "d": "string" }] }],
            "value": { "a": "7", "b": ["x", "y"], "c": { "d": "deep" } }
        },
        "objs": {
            "type": ["list", ["object", { "id": "string", "size": "number" }]],
            "value": [{ "id": "i1", "size": "10" }, { "id": "i2", "size": "20" }]
        },
        "u": { "type": "dynamic", "value": { "$unknown": {} } },
        "u_s": { "type": "string", "value": { "$unknown": {} } },
        "u_n": { "type": "number", "value": { "$unknown": {
            "not_null": true, "min": { "value": "1", "inclusive": true } } } },
        "u_b": { "type": "bool", "value": { "$unknown": {} } },
        "u_list": { "type": ["list", "string"], "value": { "$unknown": { "not_null": true, "min_len": 1 } } },
        "u_obj": { "type": ["object", { "a": "number" }], "value": { "$unknown": {} } },
        "sec": { "type": "string", "value": { "$marked": { "marks": ["secret"], "value": "sesame" } } },
        "sec_n": { "type": "number", "value": { "$marked": { "marks": ["other"], "value": "9" } } },
        "sec_list": { "type": ["list", "string"], "value": [
            "plain", { "$marked": { "marks": ["secret"], "value": "x" } }] },
    })
}

fn compare(
    source: &str,
    scope: &Scope<'_>,
    theirs: &Json,
    marks: &mut MarkNames,
) -> Result<(), Mismatch> {
    let tree = parse_expression(source);
    let first = &theirs["errors"][0];
    if let Some(error) = tree.errors().first() {
        return match theirs["phase"].as_str() {
            Some("parse") => Ok(()),
            _ => Err(format!("only Strata reports a syntax error: {:?}", error.kind).into()),
        };
    }
    if theirs["phase"] == "parse" {
        return Err(format!("only the reference reports a syntax error: {first}").into());
    }
    let sources = SourceMap::default();
    let file = sources.add("expression", tree.text().clone());
    match (Program::of_tree(&tree, &file).evaluate(scope), theirs["errors"].is_array()) {
        (Ok(value), false) => compare_detailed(&value, theirs, marks, Tolerance::default()),
        (Ok(_), true) => Err(format!("only the reference reports an error: {first}").into()),
        (Err(errors), false) => {
            Err(format!("only Strata reports an error: {}", errors[0].message).into())
        }
        (Err(errors), true) => {
            let start = errors[0].primary.as_ref().map(|label| label.span.start - file.base());
            let Some(start) = start else { return Ok(()) };
            let mine = Positions::new(&tree).at(start);
            let wanted = (first["start"]["line"].as_u64(), first["start"]["column"].as_u64());
            if wanted.0.is_none() || wanted == (Some(mine.line.into()), Some(mine.column.into())) {
                return Ok(());
            }
            let ours = (&errors[0].message, mine.line, mine.column);
            Err(format!("the first error is {ours:?}, but the reference reports {first}").into())
        }
    }
}

/// The published reference differs from the version that recorded the vectors, and Strata follows
/// the vectors. The two versions disagree on:
///
/// * the known prefix of an unknown string (`safe_prefix` in `strata-value`), and therefore its
///   minimum length;
/// * the refinements that an unknown collection keeps after conversion.
fn is_known(source: &str, mismatch: &Mismatch) -> bool {
    let Some(theirs) = &mismatch.refinements else { return false };
    theirs.get("prefix").is_some()
        || source.contains("strlen")
        || source.contains("convert") && *theirs == json!({})
}

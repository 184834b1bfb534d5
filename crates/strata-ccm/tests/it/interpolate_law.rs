//! The interpolation property shared by the tests and the `template` fuzz target.

use strata_ccm::environment::{Environment, Scope};
use strata_ccm::interpolate::Template;
use strata_expr::ExprError;
use strata_value::{Key, Map, Value};

/// Any input renders or gives an error with a valid range.
pub(crate) fn any_text_is_rendered_or_told(text: &str) {
    let reported = |error: &ExprError| {
        assert!(text.get(error.range.clone()).is_some(), "{:?} is outside the input", error.range);
        assert!(!error.message.is_empty() && !error.message.ends_with('.'));
    };
    let template = match Template::compile(text, Scope::Full) {
        Ok(template) => template,
        Err(error) => return reported(&error),
    };
    let list = Value::list(vec![Value::int(1), Value::string("a")]);
    let facts: Map =
        [(Key::new("os"), Value::string("linux")), (Key::new("list"), list)].into_iter().collect();
    let environment = Environment::new(facts, Map::default(), Map::default(), &());
    let value = template.value(&environment);
    let entry = template.entry(&environment);
    match template.text(&environment) {
        Ok(rendered) => {
            assert!(rendered.as_str().is_none_or(|text| template.may_give(text)), "{rendered:?}");
            assert_eq!(entry.expect("`entry` matches `text`").text, rendered);
            // With literal text around the expressions, `value` matches `text`.
            let value = value.expect("`value` succeeds if `text` does");
            assert!(value == rendered || value.as_str() != rendered.as_str());
        }
        Err(error) => {
            reported(&error);
            assert!(entry.is_err(), "`entry` fails if `text` does");
        }
    }
}

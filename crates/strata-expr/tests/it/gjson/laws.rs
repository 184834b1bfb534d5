//! Properties of paths, shared with the `gjson` fuzz target.

use strata_expr::gjson::Path;
use strata_value::Value;
use strata_value::json::{self, Options, Order};

/// Searching a value and searching its JSON text give the same result.
pub(crate) fn both_forms_agree(root: &Value, path: &str) {
    let Ok(path) = Path::parse(path) else { return };
    let text = Path::parse("@tostr").expect("short").lookup(root).expect("small").expect("text");
    let text = text.as_str().expect("text");
    let found = path.find(text).and_then(|found| found.map(|found| found.value()).transpose());
    let found = found.map(|value| value.as_ref().map(shown));
    let looked_up = path.lookup(root).map(|value| value.as_ref().map(shown));
    assert_eq!(looked_up, found, "{path} of {text}");
}

/// Every search terminates without a panic.
pub(crate) fn any_text_is_a_path(json: &str, path: &str) {
    if let Ok(path) = Path::parse(path) {
        let _ = path.warnings();
        let _ = path.find(json);
        let _ = path.lookup(&Value::text(json));
    }
}

/// Serializes a value so that integers and floats differ.
pub(crate) fn shown(value: &Value) -> String {
    let options = Options { order: Order::Sorted, non_finite_as_text: true, ..Options::default() };
    json::write(value, &options).expect("data")
}

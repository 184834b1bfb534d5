//! Conversion properties that hold for any input. Shared by a test and a fuzz target.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_edit::convert::Texts::{Plain, Templates};
use strata_edit::convert::{Options, Texts, data_to_hcl, hcl_to_data, json_to_data};
use strata_edit::format::format;
use strata_syntax::{NodeRef, ast, json, parse_body};
use strata_value::Value;

/// HCL or JSON either survives a round trip through data and HCL, or is rejected with an error.
pub(crate) fn any_text_is_converted_or_told(text: &str) {
    let text: Arc<str> = text.into();
    let sources = SourceMap::default();
    let file = sources.add("f", Arc::clone(&text));
    let tree = parse_body(Arc::clone(&text));
    for texts in [Templates, Plain] {
        match hcl_to_data(&tree, &file, texts) {
            Ok(data) => {
                if let Some(blocks) = blocks(tree.root()) {
                    check_round_trip(&data, &Options { texts, blocks });
                }
            }
            Err(errors) => check_errors(&errors, &sources),
        }
    }
    let document = json::parse(text);
    for texts in [Plain, Templates] {
        let options = Options { texts, blocks: [("a".to_owned(), 0), ("b".to_owned(), 1)].into() };
        match json_to_data(&document, &file, &options) {
            Ok(data) if texts == Plain => {
                check_round_trip(&data, &Options { texts, blocks: BTreeMap::new() });
            }
            Ok(data) => is_stable(&data, &options, &sources),
            Err(errors) => check_errors(&errors, &sources),
        }
    }
}

/// Returns each block type's label count, or `None` if a name is used in conflicting ways.
fn blocks(root: NodeRef<'_>) -> Option<BTreeMap<String, usize>> {
    let mut found: BTreeMap<String, usize> = BTreeMap::new();
    for block in root.descendants().filter_map(ast::Block::cast) {
        let labels = block.labels().count();
        let earlier = found.insert(block.block_type().to_owned(), labels);
        if earlier.is_some_and(|earlier| earlier != labels) {
            return None;
        }
    }
    let mut attributes = root.descendants().filter_map(ast::Attribute::cast);
    let is_clear = !attributes.any(|attribute| found.contains_key(attribute.name()));
    is_clear.then_some(found)
}

fn check_round_trip(data: &Value, options: &Options) {
    let hcl = match data_to_hcl(data, options) {
        Ok(hcl) => hcl,
        Err(errors) => {
            assert!(errors.has_errors());
            return;
        }
    };
    assert_eq!(format(&hcl), hcl, "the output is not formatted");
    let again = data_of(&hcl, options.texts);
    assert_eq!(
        shown(&again, options.texts),
        shown(data, options.texts),
        "the round trip changed it: {hcl}"
    );
}

/// HCL generated from HCL JSON is unchanged by another round trip.
fn is_stable(data: &Value, options: &Options, sources: &SourceMap) {
    match data_to_hcl(data, options) {
        // A `//` property becomes a comment.
        Ok(hcl) if !hcl.contains('#') => {
            let again = data_to_hcl(&data_of(&hcl, Templates), options);
            assert!(again.is_ok_and(|again| again == hcl), "it is not stable: {hcl}");
        }
        Ok(_) => {}
        Err(errors) => check_errors(&errors, sources),
    }
}

fn data_of(hcl: &str, texts: Texts) -> Value {
    let file = SourceMap::default().add("again", hcl.into());
    let data = hcl_to_data(&parse_body(hcl), &file, texts);
    data.unwrap_or_else(|errors| panic!("{:?} in {hcl}", codes(&errors)))
}

fn codes(errors: &Diagnostics) -> Vec<&'static str> {
    errors.iter().map(|error| error.code).collect()
}

/// Prints a value for comparison. In templates, this ignores spaces, which formatting changes, and
/// byte order marks, which parsing may drop.
fn shown(value: &Value, texts: Texts) -> String {
    let shown = format!("{value:?}");
    if texts == Plain {
        shown
    } else {
        shown.replace("\\t", "").replace("\\u{feff}", "").replace(' ', "")
    }
}

/// A failed conversion has errors, and they point into the file.
fn check_errors(errors: &Diagnostics, sources: &SourceMap) {
    assert!(errors.has_errors(), "it failed without an error");
    for error in errors {
        let location = error.primary.as_ref().and_then(|label| sources.resolve(label.span));
        assert!(location.is_some(), "{error:?}");
    }
}

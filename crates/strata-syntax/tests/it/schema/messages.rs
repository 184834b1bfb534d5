//! Messages for schema errors.

use strata_diagnostics::{Diagnostics, Format, SourceMap};
use strata_syntax::schema::{Body, Schema};
use strata_syntax::{json, parse_body};

fn schema() -> Schema {
    Schema::new()
        .required("region")
        .optional("count")
        .block("service", ["name"])
        .block("limits", [""; 0])
}

fn native(text: &str) -> Vec<String> {
    let sources = SourceMap::default();
    let file = sources.add("main.hcl", text.into());
    let tree = parse_body(text);
    assert!(tree.errors().is_empty(), "{:?}", tree.errors());
    let (_, errors) = Body::of_tree(&tree).content(&schema());
    lines(errors.iter().map(|error| error.diagnostic(&file)).collect(), &sources)
}

fn of_json(text: &str) -> Vec<String> {
    let sources = SourceMap::default();
    let file = sources.add("main.hcl.json", text.into());
    let document = json::parse(text);
    assert!(document.errors().is_empty(), "{:?}", document.errors());
    let (_, errors) = Body::of_json(&document).content(&schema());
    lines(errors.iter().map(|error| error.diagnostic(&file)).collect(), &sources)
}

fn lines(found: Vec<strata_diagnostics::Diagnostic>, sources: &SourceMap) -> Vec<String> {
    let mut diagnostics = Diagnostics::new();
    diagnostics.extend(found);
    let mut out = String::new();
    diagnostics.render(sources, Format::Concise, false, &mut out);
    out.lines().map(ToOwned::to_owned).collect()
}

#[test]
fn a_mistyped_argument() {
    assert_eq!(
        native("regoin = 1\n"),
        [
            "main.hcl:1:1: error[hcl-missing-argument]: the argument `region` is missing (help: \
             add `region`)",
            "main.hcl:1:1: error[hcl-unsupported-argument]: unsupported argument `regoin` (help: \
             did you mean `region`?)",
        ]
    );
}

#[test]
fn arguments_and_blocks_mixed_up() {
    assert_eq!(
        native("region = 1\nlimits = {}\ncount {\n}\n"),
        [
            "main.hcl:2:1: error[hcl-unsupported-argument]: unsupported argument `limits` (help: \
             `limits` is a block: write `limits { … }` without `=`)",
            "main.hcl:3:1: error[hcl-unsupported-block]: unsupported block type `count` (help: \
             `count` is an argument: write `count = …`)",
        ]
    );
}

#[test]
fn wrong_label_count() {
    assert_eq!(
        native("region = 1\nservice {\n}\nlimits \"a\" {\n}\nservice \"a\" {\n}\n"),
        [
            "main.hcl:2:9: error[hcl-block-labels]: the block `service` has too few labels (help: \
             write `service \"name\" {`)",
            "main.hcl:4:8: error[hcl-block-labels]: the block `limits` has too many labels (help: \
             this block takes no labels)",
        ]
    );
}

#[test]
fn json_of_the_wrong_shape() {
    assert_eq!(
        of_json("{\"region\": 1, \"service\": {}, \"limits\": 1, \"region\": 2, \"cuont\": 1}"),
        [
            "main.hcl.json:1:26: error[hcl-block-labels]: the block's `name` label is missing \
             (help: use an object keyed by the `name` label)",
            "main.hcl.json:1:40: error[hcl-json-type]: expected an object or an array of objects \
             for the block `limits`",
            "main.hcl.json:1:43: error[hcl-duplicate-attribute]: the argument `region` is set \
             twice (help: remove one of them)",
            "main.hcl.json:1:56: error[hcl-unsupported-argument]: `cuont` is neither an argument \
             nor a block here (help: did you mean `count`?)",
        ]
    );
}

#[test]
fn json_blocks_in_all_their_forms() {
    let text = r#"{
        "//": "a comment",
        "region": "eu",
        "service": [{"a": {"x": 1}}, {"b": [{}, {}], "c": null}],
        "limits": {"//": 1}
    }"#;
    let document = json::parse(text);
    let (content, errors) = Body::of_json(&document).content(&schema());
    assert!(errors.is_empty(), "{errors:?}");
    let headers: Vec<String> = content
        .blocks
        .iter()
        .map(|block| {
            let labels: Vec<&str> = block.labels.iter().map(|label| &*label.value).collect();
            format!("{} {}", block.block_type, labels.join(" "))
        })
        .collect();
    assert_eq!(headers, ["service a", "service b", "service b", "limits "]);
    let (attributes, errors) = content.blocks[3].body.just_attributes();
    assert!(attributes.is_empty() && errors.is_empty());
}

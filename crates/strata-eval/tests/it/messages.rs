//! The wording of evaluation errors.

use strata_value::Value;

use crate::support::{evaluate, variables};

/// Returns the message, labels, notes and hint of the first error.
fn summarize(text: &str) -> String {
    let object = Value::object(variables([
        ("name", Value::string("web")),
        ("port", Value::int(80)),
        ("tags", Value::list(vec![Value::string("a")])),
    ]));
    let vars = variables([
        ("service", object.clone()),
        ("services", Value::list(vec![object])),
        ("port", Value::string("http")),
        ("nothing", Value::NULL),
    ]);
    let errors = match evaluate(text, vars) {
        Ok(value) => panic!("{text} is {value:?}"),
        Err(errors) => errors,
    };
    let error = &errors[0];
    let mut lines = vec![format!("{}: {}", error.code, error.message)];
    lines.extend(error.labels.iter().map(|label| format!("label: {}", label.message)));
    lines.extend(error.notes.iter().map(|note| format!("note: {note}")));
    lines.extend(error.hint.iter().map(|hint| format!("hint: {hint}")));
    lines.join("\n")
}

#[test]
fn errors_explain_how_to_fix_them() {
    let rows = [
        (
            "servise.name",
            "hcl-unknown-variable: unknown variable `servise`\nhint: did you mean `service`?",
        ),
        (
            "service.prot",
            "hcl-unsupported-attribute: the object has no attribute `prot`\n\
             note: `service` is an object with `name`, `port`, `tags`\n\
             hint: did you mean `port`?",
        ),
        (
            "services.name",
            "hcl-unsupported-attribute: `name` is an attribute of the elements, not of the list\n\
             note: `services` is a list of 1 element\n\
             hint: write `[0].name` for one element, or `[*].name` for all",
        ),
        (
            "port + 1",
            "hcl-operand-type: the left operand must be a number, found string\n\
             note: the string is not a number\n\
             note: the string is \"http\"\n\
             note: `port` is the string \"http\"",
        ),
        (
            "services[1].name",
            "hcl-invalid-index: index out of range\n\
             note: the collection has 1 element, so the last index is 0\n\
             note: `services` is a list of 1 element",
        ),
        (
            "\"a ${nothing}\"",
            "hcl-template-value: cannot interpolate null into a string\n\
             note: `nothing` is null\n\
             hint: provide a fallback, for example `${coalesce(…, \"none\")}`",
        ),
        (
            "uper(\"a\")",
            "hcl-unknown-function: unknown function `uper`\nhint: did you mean `upper`?",
        ),
        (
            "lookup(service)",
            "hcl-argument-count: missing argument `key` in call to `lookup`\n\
             note: expected 3 arguments, found 1\n\
             note: the signature is `lookup(inputMap, key, default)`",
        ),
        (
            "true ? { a = 1 } : { a = [1] }",
            "hcl-branch-types: the branches of the conditional have incompatible types\n\
             label: if true: object\n\
             label: if false: object\n\
             note: at `a`: the types are number and tuple\n\
             note: both branches must convert to the same type\n\
             hint: give both objects the same attributes, using null for missing values",
        ),
        (
            "{ for s in [service, service] : s.name => s }",
            "hcl-duplicate-key: duplicate key \"web\" in `for` expression\n\
             hint: add `...` after the value to group values by key",
        ),
    ];
    for (text, expected) in rows {
        assert_eq!(summarize(text), expected, "{text}");
    }
}

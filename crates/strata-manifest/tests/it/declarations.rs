//! Valid and invalid declarations.

use crate::site::{check, check_fails, result};

fn variable(body: &str) -> String {
    format!("variable \"v\" {{\n{body}\n}}\n")
}

#[test]
fn variable_declarations_are_checked() {
    for (body, expected) in [
        ("default = 1", "`type`"),
        ("type = integer", "unknown type `integer`"),
        ("type = any", "`any` is not allowed"),
        ("type = list", "`list` takes one argument"),
        ("type = list(string, bool)", "`list` takes one argument"),
        ("type = string(5)", "the type `string` takes no arguments"),
        ("type = optional(string)", "only object attributes can be `optional`"),
        ("type = list(optional(string))", "only object attributes can be `optional`"),
        ("type = \"string\"", "expected a type"),
        ("type = object({ a = string, a = number })", "the attribute `a` is declared twice"),
        ("type = object({ a = optional() })", "`optional` requires a type"),
        ("type = resource(file)", "`resource` takes one argument"),
        ("type = tuple(string)", "`tuple` takes a list of types"),
        ("type = string\nnullable = \"false\"", "`nullable` must be true or false"),
        ("type = string\nsensitive = facts.x", "variables are not allowed here"),
        ("type = string\ndescription = 5", "`description` must be a quoted string"),
        ("type = string\ndefault = facts.x", "variables are not allowed here"),
        ("type = string\nnullable = false\ndefault = null", "the default is null"),
        ("type = string\ndefalt = \"x\"", "did you mean `default`"),
    ] {
        let report = check_fails(&variable(body), "{}", &[expected]);
        assert!(report.contains("main.hcl:"), "{report}");
    }
}

#[test]
fn errors_are_reported_together_in_source_order() {
    check(
        "variable \"a\" {\n  type = strin\n}\nvariable \"b\" {\n  type = object({ x = lst(string), y = map() })\n}\noutput \"o\" { valu = var.c }\nlocals { l = var.nope }\n",
        "main.hcl:2:10: error[config-type]: unknown type `strin`\nmain.hcl:5:23: error[config-type]: unknown type `lst`\nmain.hcl:5:43: error[config-type]: `map` takes one argument: the type of its elements\nmain.hcl:7:14: error[hcl-missing-argument]: the argument `value` is missing\nmain.hcl:7:14: error[hcl-unsupported-argument]: unsupported argument `valu`\nmain.hcl:8:17: error[config-reference]: there is no variable `nope`",
    );
}

#[test]
fn names_are_declared_once() {
    let twice = "==> a.hcl <==\nlocals { a = 1 }\noutput \"o\" { value = 1 }\nresource \"t\" \"n\" {}\nvariable \"v\" {\n  type = string\n  default = \"\"\n}\n";
    let again = "==> b.hcl <==\nlocals { a = 2 }\noutput \"o\" { value = 2 }\nresource \"t\" \"n\" {}\nvariable \"v\" {\n  type = string\n  default = \"\"\n}\n";
    let report = check_fails(
        &format!("{twice}{again}"),
        "{}",
        &[
            "the local value `a` is declared twice",
            "a.hcl:1:10",
            "the output `o`",
            "the resource `resource.t.n`",
            "the variable `v`",
        ],
    );
    assert_eq!(report.matches("error[").count(), 4, "{report}");
    check("resource \"a\" \"n\" {}\nresource \"b\" \"n\" {}\n", "a.n {}\nb.n {}");
}

#[test]
fn names_in_addresses_are_identifiers() {
    check_fails("resource \"a b\" \"c\" {}\n", "{}", &["not a valid resource type name"]);
    check_fails("resource \"a\" \"c.d\" {}\n", "{}", &["not a valid resource name"]);
}

#[test]
fn syntax_errors_are_reported_first() {
    let report = check_fails("locals {\n  a = var.x +\n}\n", "{}", &["main.hcl:"]);
    assert!(!report.contains("config-reference"), "{report}");
    check_fails("varable \"x\" {}\n", "{}", &["did you mean `variable`"]);
}

#[test]
fn all_files_of_the_directory_are_one_module() {
    let files = "==> a.hcl <==\noutput \"o\" { value = local.a }\n==> b.hcl <==\nlocals { a = 1 }\n==> notes.txt <==\nnot read\n==> .hidden.hcl <==\nnot read either\n";
    assert_eq!(result(files, "{}", "{}"), "o = 1\n");
    check(
        "==> notes.txt <==\nx\n",
        "error[config-module-empty]: the directory `.` contains no configuration",
    );
}

#[test]
fn outputs_may_have_a_type() {
    let of =
        |ty: &str, value: &str| format!("output \"o\" {{\n  type = {ty}\n  value = {value}\n}}\n");
    check(
        &of("object({ a = number, b = optional(string) })", "{ a = 1 }"),
        "o = {\"a\":1,\"b\":null}",
    );
    check(&of("number", "null"), "o = null");
    check_fails(&of("number", "\"1\""), "{}", &["config-output", "main.hcl:"]);
}

#[test]
fn type_errors_in_json_point_into_the_string() {
    for (ty, expected) in [
        ("5", ["expected a type", "json:2:1"]),
        (r#""list(""#, ["expected a type", "json:2:1"]),
        (r#""list(any)""#, ["`any` is not allowed", "json:2:7"]),
        (r#""object({a = optional(bool, x)})""#, ["hcl-variables-not-allowed", "json:2:29"]),
    ] {
        let json = format!("{{\"variable\": {{\"v\": {{\"type\":\n{ty}}}}}}}");
        check_fails(&format!("==> main.hcl.json <==\n{json}"), "{}", &expected);
    }
}

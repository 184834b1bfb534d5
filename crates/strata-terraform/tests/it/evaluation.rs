//! Variables, files, instances and child modules.

use strata_terraform::doubts;
use strata_value::json;

use crate::{Checkout, sides};

/// Lists each item with its value, or the code of its error.
fn listed(checkout: Checkout) -> Vec<String> {
    let mut lines = Vec::new();
    for item in checkout.load().expect("a module").0 {
        let result = match item.with_placeholders() {
            Ok(value) if value.contains_marks() => "secret".to_owned(),
            Ok(value) => json::write(&value, &json::Options::default()).expect("JSON"),
            Err(errors) => errors.iter().next().expect("an error").code.to_owned(),
        };
        lines.push(format!("{} {result}", item.address).replace('"', ""));
    }
    lines
}

#[track_caller]
fn check(text: &str, expected: &[&str]) {
    assert_eq!(listed(Checkout::new(text)), expected);
}

#[test]
fn the_last_setting_wins() {
    let mut checkout = Checkout::new(
        "variable a { default = 0 }\nvariable b {}\nvariable c {}\nvariable d {}
        ==> terraform.tfvars\nb = 2\nc = 2
        ==> .hidden.auto.tfvars\nc = 3\nd = 3",
    );
    checkout.environment = vec![("TF_VAR_a", "1"), ("TF_VAR_b", "1"), ("TF_CLI_ARGS", "-var d=4")];
    assert_eq!(listed(checkout), ["var.a 1", "var.b 2", "var.c 3", "var.d 4"]);
}

#[test]
fn a_variable_completes_and_checks_its_value() {
    check(
        "variable a {\ntype = object({ n = optional(number, 2) })\ndefault = {}\n}",
        &["var.a {n:2}"],
    );
    check(
        "variable a {\nnullable = false\ndefault = 1\n}\n==> terraform.tfvars\na = null",
        &["var.a 1"],
    );
    check("variable a { type = number }\n==> terraform.tfvars\na = []", &["var.a module-variable"]);
    check("variable a {}", &["var.a (no value: set var.a)"]);
    check(
        "variable a {\nsensitive = true\ndefault = 1\n}\nlocals { b = [var.a] }",
        &["var.a secret", "local.b secret"],
    );
}

#[test]
fn files_override_and_replace_others() {
    check("locals { a = 1 }\n==> a_override.tf\nlocals { a = 2 }", &["local.a 2"]);
    check("locals { a = 1 }\n==> main.tofu\nlocals { b = 2 }", &["local.b 2"]);
    assert!(Checkout::new("locals { a = 1 }\n==> more.tf\nlocals { a = 2 }").load().is_err());
}

#[test]
fn switches_make_instances() {
    check("resource a_b c {\ncount = 2\nn = count.index\n}", &["a_b.c[0] {n:0}", "a_b.c[1] {n:1}"]);
    check("resource a_b c {\nfor_each = { x = 1 }\nn = each.value\n}", &["a_b.c[x] {n:1}"]);
    check("resource a_b c { for_each = [1] }", &["a_b.c module-instances"]);
    check("resource a_b c { count = 1e9 }", &["a_b.c module-limit"]);
}

#[test]
fn an_error_fails_only_what_needs_it() {
    check(
        "locals {\na = local.a\nb = try(local.x, 1)\nc = 1\n}",
        &["local.a module-cycle", "local.b module-undeclared", "local.c 1"],
    );
}

#[test]
fn a_source_can_use_locals_and_variables() {
    let text = r#"variable kind { default = "NET" }
        locals { base = "./modules" }
        module m { source = "${local.base}/${lower(var.kind)}" }
        ==> modules/net/main.tf
        resource a_b c { at = path.module }"#;
    check(text, &["var.kind NET", "local.base ./modules", "module.m.a_b.c {at:modules/net}"]);
}

#[test]
fn a_doubt_spreads_to_the_readers_of_an_argument() {
    let text = "resource a_b c { size = «1|2» }\nlocals {\nsize = a_b.c.size\nid = a_b.c.id\n}";
    let [old, new] = sides(text).map(|it| Checkout::new(&it).load().expect("a module").0);
    let addresses: Vec<_> = doubts(&old, &new, false).into_iter().map(|it| it.address).collect();
    assert_eq!(addresses, ["local.size"]);
}

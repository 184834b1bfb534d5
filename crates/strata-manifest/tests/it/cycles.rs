//! Dependency cycles.

use crate::site::{check, check_fails};

#[test]
fn a_cycle_shows_the_location_of_each_step() {
    let files = r#"
==> a.hcl <==
locals {
  one = local.two
}
resource "file" "f" {
  text = local.one
}
==> b.hcl <==
locals {
  idle = 1
  two  = "${resource.file.f.text}!"
}
"#;
    let expected = [
        "`local.one`, `local.two`, `resource.file.f` form a dependency cycle",
        "a.hcl:2:9: `local.one` depends on `local.two`",
        "b.hcl:3:13: `local.two` depends on `resource.file.f`",
        "a.hcl:5:10: `resource.file.f` depends on `local.one`",
    ];
    check_fails(files.trim_start(), "{}", &expected);
}

#[test]
fn a_self_reference_is_a_cycle() {
    check_fails(
        "locals { a = [local.a] }",
        "{}",
        &["`local.a` depends on itself", "main.hcl:1:15"],
    );
    check_fails(
        "resource \"a\" \"b\" {\n  depends_on = [resource.a.b]\n}\n",
        "{}",
        &["`resource.a.b` depends on itself", "main.hcl:2:"],
    );
    check_fails(
        "resource \"a\" \"b\" {\n  control { if = resource.a.b.on }\n  on = true\n}\n",
        "{}",
        &["`resource.a.b` depends on itself"],
    );
}

#[test]
fn a_module_is_cyclic_only_if_an_output_depends_on_itself() {
    let module = "==> m/main.hcl <==\nvariable \"a\" {\n  type = string\n}\nvariable \"b\" {\n  type = string\n}\noutput \"a\" { value = var.a }\noutput \"b\" { value = var.b }\n";
    let calls = |a: &str, b: &str| {
        format!(
            "==> main.hcl <==\nmodule \"m\" {{\n  source = \"m\"\n  a = {a}\n  b = {b}\n}}\noutput \"b\" {{ value = module.m.b }}\n{module}"
        )
    };
    check(&calls("\"x\"", "\"${module.m.a}y\""), "b = \"xy\"");
    let report =
        check_fails(&calls("module.m.b", "module.m.a"), "{}", &["module.m.var.a", "main.hcl:4:"]);
    assert_eq!(report.matches("error[").count(), 1, "{report}");
}

#[test]
fn each_cycle_is_reported_once() {
    let report = check_fails(
        "locals {\n  a = local.b\n  b = local.a\n  c = local.d\n  d = [local.c, local.c]\n}\n",
        "{}",
        &["`local.a`, `local.b`", "`local.c`, `local.d`"],
    );
    assert_eq!(report.matches("error[").count(), 2, "{report}");
}

#[test]
fn a_diamond_is_not_a_cycle() {
    check(
        "locals {\n  top = [local.left, local.right]\n  left = local.base\n  right = local.base\n  base = 1\n}\noutput \"top\" { value = local.top }\n",
        "top = [1,1]",
    );
}

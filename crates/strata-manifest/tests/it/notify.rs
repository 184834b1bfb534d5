//! `notify`, which compiles to the `subscribe` of other resources.

use crate::site::{check_fails, result};

const SERVICES: &str = r#"
resource "f" "other" {}
resource "s" "one" { subscribe = resource.f.other }
resource "s" "each" { for_each = { a = 1, b = 2 } }
resource "s" "off" {
  control { if = false }
}
locals { some = [resource.s.one, try(resource.s.off, null)] }
"#;

fn site(body: &str) -> String {
    format!("resource \"f\" \"x\" {{\n{body}\n}}{SERVICES}")
}

/// Returns the resources that mention `f.x`, in order.
fn compiled(text: &str) -> Vec<String> {
    let all = result(text, "{}", "{}");
    all.lines().filter(|line| line.contains("f.x")).map(str::to_owned).collect()
}

#[test]
fn targets_subscribe_to_the_notifier() {
    let one = r#"s.one {"subscribe":["f.other","f.x"]} <- f.other, f.x"#;
    let a = r#"s.each["a"] {"subscribe":["f.x"]} <- f.x"#;
    let b = r#"s.each["b"] {"subscribe":["f.x"]} <- f.x"#;
    for (value, targets) in [
        ("resource.s.one", &[one][..]),
        ("local.some", &[one]),
        ("[resource.s.each, resource.s.off]", &[a, b]),
        ("[for key, s in resource.s.each : s if key == \"b\"]", &[b]),
        ("[resource.s.off]", &[]),
    ] {
        let found = compiled(&site(&format!("notify = {value}")));
        assert_eq!(found, [&["f.x {}"], targets].concat(), "{value}");
    }
    let pairs = site("for_each = { a = 1 }\nnotify = resource.s.each[each.key]");
    assert_eq!(
        compiled(&pairs),
        [r#"f.x["a"] {}"#, r#"s.each["a"] {"subscribe":["f.x[\"a\"]"]} <- f.x["a"]"#]
    );
}

#[test]
fn a_module_notifies_a_service_that_depends_on_it() {
    let text = r#"==> main.hcl <==
resource "a" "web" { depends_on = [module.m] }
module "m" {
  source   = "m"
  services = [resource.a.web]
}
==> m/main.hcl.json <==
{
  "variable": {"services": {"type": "list(resource(\"a\"))"}},
  "resource": {"f": {"x": {"notify": "${var.services}"}}}
}
"#;
    assert_eq!(
        compiled(text),
        ["module.m.f.x {}", r#"a.web {"subscribe":["module.m.f.x"]} <- module.m.f.x"#]
    );
}

#[test]
fn free_form_values_compile_like_any_attribute() {
    for value in ["true", "null", "[]", r#"["s.one"]"#, "[resource.s.one.type]"] {
        let with = |name| result(&site(&format!("{name} = {value}\nz = 1")), "{}", "{}");
        assert_eq!(with("notify"), with("plain").replace("plain", "notify"), "{value}");
    }
    let read = "locals { to = \"ops\" }\noutput \"to\" { value = resource.f.x.notify }";
    assert!(result(&(site("notify = local.to") + read), "{}", "{}").contains("to = \"ops\""));
}

#[test]
fn impossible_notifications_are_errors() {
    let free_form = "resource \"s\" \"free\" { subscribe = \"news\" }";
    for (body, message) in [
        ("notify = resource.f.x", "`f.x` depends on itself"),
        ("notify = resource.s.one\nfor_service = resource.s.one.name", "form a dependency cycle"),
        ("notify = sensitive([resource.s.one])", "`notify` is sensitive"),
        ("notify = resource.s.free", "the `subscribe` of `s.free` is not a list"),
    ] {
        check_fails(&(site(body) + free_form), "{}", &[message, "main.hcl:2:"]);
    }
}

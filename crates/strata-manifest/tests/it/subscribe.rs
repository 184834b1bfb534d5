//! `subscribe`, and the order around disabled blocks.

use crate::site::{check_fails, result};

const SITE: &str = r#"
resource "f" "one" { content = sensitive("hunter2") }
resource "f" "each" { for_each = { id = 1 } }
resource "f" "many" { count = 2 }
resource "f" "off" {
  control { if = false }
  for_each   = facts.missing
  depends_on = [resource.f.one]
}
resource "f" "none" {
  count      = 0
  depends_on = [resource.f.off]
}
module "on" {
  source = "m"
  given  = resource.f.one
}
module "off" {
  control { if = false }
  source     = "m"
  given      = resource.f.one
  depends_on = [resource.f.none]
}
locals { some = [resource.f.one, try(resource.f.off, null)] }
==> m/main.hcl <==
variable "given" { type = resource("f") }
resource "f" "own" {}
output "both" { value = [var.given, resource.f.own] }
"#;

fn site(body: &str) -> String {
    format!("==> main.hcl <==\nresource \"a\" \"b\" {{ {body} }}{SITE}")
}

fn compiled(body: &str) -> String {
    let all = result(&site(body), "{}", "{}");
    all.lines().find_map(|line| line.strip_prefix("a.b ")).unwrap_or(&all).to_owned()
}

#[test]
fn resources_become_ids_and_dependencies() {
    for (value, ids) in [
        ("resource.f.one", &["f.one"][..]),
        ("[resource.f.one, resource.f.one.id]", &["f.one"]),
        ("[resource.f.many, resource.f.each]", &["f.each[\"id\"]", "f.many[0]", "f.many[1]"]),
        ("local.some", &["f.one"]),
        ("module.on.both", &["f.one", "module.on.f.own"]),
        ("[resource.f.off, resource.f.off[\"k\"], module.off.both, resource.f.one]", &["f.one"]),
        ("concat([resource.f.one], values(resource.f.off))", &["f.one"]),
        ("[try(resource.f.off, resource.f.one), resource.f.off]", &["f.one"]),
    ] {
        let list = format!("{ids:?}").replace(' ', "");
        let expected = format!("{{\"subscribe\":{list}}} <- {}", ids.join(", "));
        assert_eq!(compiled(&format!("subscribe = {value}")), expected, "{value}");
    }
    assert_eq!(compiled("subscribe = resource.f.off"), r#"{"subscribe":[]}"#);
}

#[test]
fn free_form_values_are_kept() {
    for value in ["true", "null", "{}", r#"["z","f.one"]"#, r#"{"id":"f.one"}"#] {
        assert_eq!(compiled(&format!("subscribe = {value}")), format!("{{\"subscribe\":{value}}}"));
    }
}

#[test]
fn a_disabled_resource_hides_no_subscription_and_no_error() {
    check_fails(&site("subscribe = merge(resource.f.each, resource.f.off)"), "{}", &["disabled"]);
    check_fails(&site("subscribe = [resource.f.off, facts.typo]"), "{}", &["`typo`"]);
}

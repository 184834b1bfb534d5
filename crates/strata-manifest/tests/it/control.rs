//! `control` blocks.

use crate::site::{check_fails, result};

const SITE: &str = r#"
resource "repo" "apt" {
  control { if = facts.os == "debian" }
  suite = facts.debian.codename
}
resource "repo" "dnf" {
  control { unless = facts.os == "debian" }
  release = facts.redhat.release
}
"#;

#[test]
fn disabled_blocks_are_not_evaluated() {
    let debian = r#"{"os": "debian", "debian": {"codename": "trixie"}}"#;
    assert_eq!(result(SITE, debian, "{}"), "repo.apt {\"suite\":\"trixie\"}\n");
    let redhat = r#"{"os": "redhat", "redhat": {"release": 9}}"#;
    assert_eq!(result(SITE, redhat, "{}"), "repo.dnf {\"release\":9}\n");
    check_fails(SITE, r#"{"os": "debian"}"#, &["main.hcl:4:", "`debian`"]);
}

#[test]
fn a_reference_to_a_disabled_block_points_at_its_control() {
    let redhat = r#"{"os": "redhat", "redhat": {"release": 9}}"#;
    let with = |more: &str| format!("{SITE}{more}");
    let expected =
        ["`resource.repo.apt` is disabled by its `control` block", "disabled here for this host"];
    for wrong in [
        "output \"x\" { value = resource.repo.apt.suite }",
        "output \"x\" { value = resource.repo[\"apt\"].id }",
    ] {
        let report = check_fails(&with(wrong), redhat, &expected);
        assert_eq!(report.matches("error[").count(), 1, "{report}");
    }
    for fine in [
        "output \"x\" { value = try(resource.repo.apt.suite, resource.repo.dnf.id) }",
        "output \"x\" { value = facts.os == \"debian\" ? resource.repo.apt.id : resource.repo.dnf.id }",
    ] {
        let expected = "x = \"repo.dnf\"\nrepo.dnf {\"release\":9}\n";
        assert_eq!(result(&with(fine), redhat, "{}"), expected, "{fine}");
    }
}

#[test]
fn depends_on_ignores_disabled_blocks() {
    let waiting =
        "resource \"a\" \"b\" {\n  depends_on = [resource.repo.apt, resource.repo.dnf]\n}";
    let redhat = r#"{"os": "redhat", "redhat": {"release": 9}}"#;
    let expected = "repo.dnf {\"release\":9}\na.b {} <- repo.dnf\n";
    assert_eq!(result(&format!("{SITE}{waiting}"), redhat, "{}"), expected);
}

#[test]
fn modules_support_control() {
    let files = |more: &str| {
        format!(
            "==> main.hcl <==\nmodule \"web\" {{\n  source = \"web\"\n  control {{ if = facts.web }}\n  port = facts.port\n}}\n{more}\n==> web/main.hcl <==\nvariable \"port\" {{ type = number }}\nresource \"pkg\" \"nginx\" {{ port = var.port }}\noutput \"port\" {{ value = var.port }}\n"
        )
    };
    let (on, off) = (r#"{"web": true, "port": 80}"#, r#"{"web": false}"#);
    let port = files("output \"port\" { value = try(module.web.port, 0) }");
    assert_eq!(result(&port, on, "{}"), "port = 80\nmodule.web.pkg.nginx {\"port\":80}\n");
    assert_eq!(result(&port, off, "{}"), "port = 0\n");
    let waiting = files("resource \"a\" \"b\" { depends_on = [module.web] }");
    assert_eq!(result(&waiting, off, "{}"), "a.b {}\n");
    for needed in ["module.web.port", "module.web"] {
        let files = files(&format!("output \"x\" {{ value = {needed} }}"));
        let report = check_fails(&files, off, &["`module.web` is disabled by its `control` block"]);
        assert_eq!(report.matches("error[").count(), 1, "{report}");
    }
}

#[test]
fn control_is_evaluated_once_before_expansion() {
    let gated = "resource \"a\" \"b\" {\n  control {\n    if     = facts.on\n    unless = facts.off\n  }\n  for_each = facts.missing\n}\n";
    for (on, off) in [(false, false), (true, true), (false, true)] {
        let facts = format!("{{\"on\": {on}, \"off\": {off}}}");
        assert_eq!(result(gated, &facts, "{}"), "");
    }
    check_fails(gated, r#"{"on": true, "off": false}"#, &["main.hcl:6:", "missing"]);
    check_fails(
        "resource \"a\" \"b\" {\n  for_each = { x = 1 }\n  control { if = each.key == \"x\" }\n}\n",
        "{}",
        &["`each` is not available here"],
    );
}

#[test]
fn a_condition_must_be_a_non_sensitive_bool() {
    let control =
        |value: &str| format!("resource \"a\" \"b\" {{\n  control {{ if = {value} }}\n}}\n");
    check_fails(
        &control("\"true\""),
        "{}",
        &["a `control` condition must be true or false", "main.hcl:2:"],
    );
    check_fails(&control("null"), "{}", &["a `control` condition must be true or false"]);
    check_fails(&control("sensitive(true)"), "{}", &["the `control` condition is sensitive"]);
    check_fails(
        "resource \"a\" \"b\" {\n  control {}\n}\n",
        "{}",
        &["the `control` block is empty"],
    );
    let twice = "resource \"a\" \"b\" {\n  control { if = true }\n  control { if = true }\n}\n";
    check_fails(twice, "{}", &["only one `control` block is allowed"]);
}

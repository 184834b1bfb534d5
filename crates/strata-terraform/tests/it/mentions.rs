//! The files that a module can name.

use crate::Checkout;

/// Checks that the body of a resource can name one file of the repository, but not another.
#[track_caller]
fn check(body: &str, named: &str, other: &str) {
    let text = format!(
        r#"variable stage {{}}
        locals {{
          path  = "${{path.module}}/../conf/${{var.stage}}.yaml"
          paths = {{ live = "../live", test = "../test" }}
        }}
        resource a_b c {{
          {body}
        }}
        ==> outer.tftpl
        ${{file("../inner/${{name}}")}}"#
    );
    let mentions = Checkout::new(&text).review().mentions;
    let covers = |file| mentions.iter().any(|it| it.covers(&format!("/repo/{file}"), "/repo"));
    assert!(covers(named), "{body} misses {named}");
    assert!(!covers(other), "{body} names {other}");
}

#[test]
fn a_function_may_read_any_file_that_fits_its_path() {
    for call in [
        r#"file("../conf/${var.stage}.yaml")"#,
        "try(yamldecode(file(local.path)), {})",
        "core::filemd5(abspath(local.path))",
        r#"file(format("%s/../conf/%s.yaml", path.root, var.stage))"#,
        r#"fileexists(join("/", ["..", "conf", "${var.stage}.yaml"]))"#,
        r#"file("${var.stage}/../live.yaml")"#,
        r#"fileset("../${var.stage}", "**/*.yaml")"#,
        r#"[for name in var.stage : file("../conf/${name}.yaml")]"#,
    ] {
        check(&format!("a = {call}"), "conf/live.yaml", "conf/README.md");
    }
    check(r#"a = templatefile("outer.tftpl", { name = var.stage })"#, "inner/a", "app/README.md");
}

#[test]
fn an_argument_names_all_below_its_path() {
    check("source_dir = path.module", "app/README.md", "README.md");
    check(r#"a = { b = ["../src/"] }"#, "src/deep/.env", "src2/a");
    check(r#"a = "../src/${var.stage}/lib""#, "src/live/lib/a", "src/live/a");
    check("a = local.paths[var.stage]", "live/a", "conf/a");
    check(r#"a = var.stage ? "../src" : "/""#, "src/a", "README.md");
    check("provisioner x { command = \"sh ../bin/up ${self.id}\" }", "bin/up", "bin/down");
}

#[test]
fn names_and_separators_are_no_paths() {
    check(
        r#"a = ["../src", "", "/*", "*", var.stage, join(".", var.stage)]"#,
        "src/a",
        "app/README.md",
    );
}

#[test]
fn a_path_from_the_user_can_be_any() {
    for block in [
        "locals { a = file(var.a) }",
        "resource a_b c { source_dir = var.a }",
        "module m { source = var.a }",
    ] {
        let mentions = Checkout::new(&format!("variable a {{}}\n{block}")).review().mentions;
        assert!(mentions.iter().any(|it| it.covers("/repo/x/y", "/repo")), "{block}");
        assert!(mentions.iter().all(|it| it.is_vague), "{block}");
    }
}

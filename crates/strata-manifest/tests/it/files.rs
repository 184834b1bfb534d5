//! Files that expressions read.

use strata_manifest::Cause;

use crate::site::{Files, Site, check_fails, shown};

fn compiled(files: Files) -> String {
    let site = Site::new(files);
    match site.catalog("{}", "{}") {
        Ok(catalog) => shown(&catalog),
        Err(failure) => site.concise(&failure),
    }
}

#[test]
fn file_paths_are_relative_to_the_module() {
    let files = Files::of(
        r#"
==> main.hcl <==
module "m" { source = "m" }
output "text" { value = [file("t/a.txt"), module.m.text] }
output "asset" { value = asset("t/raw") }
output "again" { value = asset("t/same").size }
output "hash" { value = filesha256("t/a.txt") == sha256(file("t/a.txt")) }
output "page" { value = templatefile("t/page", { names = ["ann", "bob"] }) }
==> m/main.hcl <==
output "text" { value = file("t/a.txt") }
==> m/t/a.txt <==
module
==> t/a.txt <==
root
==> t/page <==
%{ for name in names ~}
${upper(name)}
%{ endfor ~}
"#
        .trim_start(),
    );
    let files = files.with("t/raw", &[0, 255, 7]).with("t/same", &[0, 255, 7]);
    let text = compiled(files);
    assert!(text.contains("text = [\"root\\n\",\"module\\n\"]"), "{text}");
    assert!(text.contains("page = \"ANN\\nBOB\\n\""), "{text}");
    assert!(text.contains("hash = true"), "{text}");
    assert!(text.contains("again = 3"), "{text}");
    assert_eq!(text.lines().filter(|line| line.starts_with("asset ")).count(), 2, "{text}");
}

#[test]
fn a_path_may_start_with_path_module() {
    let files = |path: &str| {
        let module = format!("output \"text\" {{ value = file(\"{path}\") }}\n");
        let root = "output \"text\" { value = [file(\"${path.module}/a\"), module.m.text] }\nmodule \"m\" { source = \"./m\" }\n";
        Files::of(root).with("a", b"root").with("m/main.hcl", module.as_bytes()).with("m/a", b"m")
    };
    for path in ["a", "${path.module}/a"] {
        assert_eq!(compiled(files(path)), "text = [\"root\",\"m\"]\n");
    }
    // Now `m/a` could mean either file, so it is an error.
    let both = files("${path.module}/a").with("m/m/a", b"inner");
    assert!(compiled(both).contains("the path is ambiguous"));
    let inner = files("${path.module}/m/a").with("m/m/a", b"inner");
    assert_eq!(compiled(inner), "text = [\"root\",\"inner\"]\n");
}

#[test]
fn fileset_matches_patterns() {
    let set = |arguments: &str| {
        let module = format!("output \"set\" {{ value = fileset({arguments}) }}\n");
        let root = "output \"set\" { value = module.m.set }\nmodule \"m\" { source = \"m\" }\n";
        let files = Files::of(root).with("m/main.hcl", module.as_bytes());
        let names = ["a.conf", "b.conf", "._a.conf", "a.conf~", "x/c.conf", "x/y/d.conf", ".z"];
        let files = names.iter().fold(files, |files, name| files.with(&format!("m/u/{name}"), b""));
        compiled(files).trim_end().to_owned()
    };
    for (arguments, expected) in [
        (r#""u", "*.conf""#, r#"["a.conf","b.conf"]"#),
        (r#""u/", "*""#, r#"[".z","a.conf","b.conf"]"#),
        (r#""u", "**/*.conf""#, r#"["a.conf","b.conf","x/c.conf","x/y/d.conf"]"#),
        (r#""u", "{a,x/c}.conf""#, r#"["a.conf","x/c.conf"]"#),
        (r#""u", "*/*""#, r#"["x/c.conf"]"#),
        (r#"path.module, "u/[^b].conf""#, r#"["u/a.conf"]"#),
        (r#""${path.module}/u/x", "?.conf""#, r#"["c.conf"]"#),
        (r#""u", "*.none""#, "[]"),
    ] {
        assert_eq!(set(arguments), format!("set = {expected}"), "{arguments}");
    }
}

#[test]
fn fileset_refuses_a_missing_directory() {
    let files = "output \"x\" {\n  value = fileset(\"none\", \"*\")\n}\n";
    check_fails(files, "{}", &["config-file-missing", "main.hcl:2:"]);
}

#[test]
fn paths_that_leave_the_directory_are_refused() {
    for path in ["../x", "/etc/passwd", "a/../b", "a/./b", "a//b", ""] {
        for function in ["file", "asset"] {
            let files = format!("output \"x\" {{\n  value = {function}(\"{path}\")\n}}\n");
            check_fails(&files, "{}", &["config-file-path", "main.hcl:2:"]);
        }
    }
}

#[test]
fn file_errors_determine_the_cause() {
    let cause = |expressions: &[&str]| {
        let outputs = expressions.iter().enumerate();
        let text: Vec<String> =
            outputs.map(|(at, e)| format!("output \"o{at}\" {{ value = {e} }}\n")).collect();
        let text = text.concat();
        let site = Site::new(Files::of(&text).with("raw", &[255]).with("t", b"${file(\"none\")}"));
        site.catalog("{}", "{}").expect_err("it is wrong").cause
    };
    assert_eq!(cause(&["file(\"none\")", "asset(\"none\")"]), Cause::Operation);
    assert_eq!(cause(&["templatefile(\"t\", {})"]), Cause::Operation);
    assert_eq!(cause(&["file(\"none\")", "facts.x"]), Cause::Configuration);
    assert_eq!(cause(&["file(\"link\")"]), Cause::Configuration);
    assert_eq!(cause(&["file(\"raw\")"]), Cause::Configuration);
    let nowhere = Site::new(Files::default());
    assert_eq!(nowhere.catalog("{}", "{}").expect_err("nothing is there").cause, Cause::Operation);
}

#[test]
fn disabled_resources_add_no_assets() {
    let files =
        Files::of("resource \"a\" \"b\" {\n  control { if = false }\n  data = asset(\"x\")\n}\n");
    assert_eq!(compiled(files.with("x", b"x")), "");
}

#[test]
fn template_errors_have_locations() {
    let files = Files::of("output \"x\" { value = templatefile(\"t\", { a = 1 }) }\n");
    let site = Site::new(files.with("t", b"first\n  ${b}\n"));
    let failure = site.catalog("{}", "{}").expect_err("there is no b");
    let report = site.rendered(&failure);
    assert!(report.contains("t:2:5: unknown variable `b`"), "{report}");
}

#[test]
fn file_hashes_match_string_hashes() {
    let hashes = ["md5", "sha1", "sha256", "sha512", "base64sha256", "base64sha512"];
    for (suffix, function) in
        hashes.map(|name| (name, name)).into_iter().chain([("base64", "base64encode")])
    {
        let hcl = format!(r#"output "same" {{ value = file{suffix}("a") == {function}("abc") }}"#);
        assert_eq!(compiled(Files::of(&hcl).with("a", b"abc")), "same = true\n", "{suffix}");
    }
}

#[test]
fn assets_gives_a_map_of_the_files_in_a_directory() {
    let with = |value: &str| {
        let module = format!("output \"tree\" {{ value = {value} }}\n");
        let root = "output \"tree\" { value = module.m.tree }\nmodule \"m\" { source = \"m\" }\n";
        let mut files = Files::of(root).with("m/main.hcl", module.as_bytes());
        for name in ["a", "a~", ".z", "x/.y/sha256"] {
            files = files.with(&format!("m/u/{name}"), name.as_bytes());
        }
        compiled(files)
    };
    let expected = with(r#"{ for f in fileset("u", "**") : f => asset("u/${f}") }"#);
    assert_eq!(expected.lines().filter(|line| line.starts_with("asset ")).count(), 3);
    for path in ["u", "u/", "${path.module}/u"] {
        assert_eq!(with(&format!("assets(\"{path}\")")), expected, "{path}");
    }
    for path in ["typo", "u/a"] {
        assert!(with(&format!("assets(\"{path}\")")).contains("no such directory"), "{path}");
    }
}

//! What a diff of Terraform makes of each changed file, and what it hides.

#![cfg(unix)]

use std::fs;
use std::os::unix::fs::symlink;
use std::sync::Arc;

use strata_files::{Disk, Files};
use strata_kind_terraform::Stack;
use strata_kind_terraform::gaps;
use strata_repository::{DiffRequest, Options, Settings};
use strata_site::diff::{Diff, Gap, Verdict};
use strata_site::secrets::Audience;
use strata_terraform::Host;
use strata_testing::needs;

struct Machine(Disk);

impl Host for Machine {
    fn files(&self) -> &dyn Files {
        &self.0
    }
}

/// Compares the module in `app` before and after an edit of one file.
fn diff(main: &str, path: &str, [old, new]: [&str; 2]) -> Diff {
    let top = tempfile::tempdir().expect("a directory");
    let write = |path: &str, text: &str| {
        let path = top.path().join(path);
        fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
        fs::write(path, text).expect("a file");
    };
    write("app/main.tf", &format!("variable stage {{}}\n{main}\n"));
    write("other/main.tf", "variable stage {}\n");
    write(
        "child/main.tf",
        "variable a { sensitive = true }\nvariable password { default = null }\n",
    );
    write("src/index.js", "");
    write(path, old);
    symlink("../shared", top.path().join("src/lib")).expect("a link");
    strata_testing::commit(&top);
    write(path, new);
    let machine = Arc::new(Machine(Disk::unconfined()));
    let stack = Stack::new(&top.path().join("app"), Vec::new(), machine, Arc::default());
    stack
        .into_site(Settings::default())
        .diff(&DiffRequest::new(Audience::Private))
        .expect("a comparison")
        .diff
}

#[test]
fn a_file_that_may_be_an_input_is_named() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let archive = r#"data archive_file a { source_dir = "../src" }"#;
    for (main, path, gap) in [
        (archive, "src/README.md", Gap::FILE),
        (archive, "shared/.env", Gap::FILE),
        (r#"module m { source = "../modules/${var.stage}" }"#, "modules/a/main.tf", Gap::FILE),
        ("locals { a = file(var.stage) }", "keys/a.pub", Gap::FILE),
        ("", "app/.terraform.lock.hcl", Gap::FILE),
        ("", "values/live.tfvars", gaps::VARIABLE_FILE),
        ("", "values/live.hcl", gaps::VARIABLE_FILE),
    ] {
        let name = if gap == gaps::VARIABLE_FILE { "stage" } else { "other" };
        let diff = diff(main, path, [&format!("{name} = 1"), &format!("{name} = 2")]);
        assert!(diff.gaps.get(&gap).is_some_and(|it| it.contains(path)), "{path}: {diff:?}");
    }
}

#[test]
fn a_change_that_nothing_can_notice_is_clear() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let main = r#"locals {
        size = { live = 2 }[terraform.workspace]
        conf = file("../conf/${var.stage}.yaml")
    }"#;
    for (path, texts) in [
        ("app/README.md", ["a", "b"]),
        ("conf/README.md", ["a", "b"]),
        ("app/more.tf", ["# a", "# b"]),
        ("values/live.tfvars", ["stage = 1", "stage = 1 # a"]),
        ("values/dns.tfvars", ["zone = 1", "zone = 2"]),
        ("other/live.tfvars", ["stage = 1", "stage = 2"]),
        ("other/more.tf", ["", "resource a_b c {}"]),
        ("app/examples/main.tf", ["", "resource a_b c {}"]),
    ] {
        assert_eq!(diff(main, path, texts).verdict(), Verdict::Clear, "{path}");
    }
}

#[test]
fn a_working_directory_does_not_ship_its_documents() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let main = "data external a { working_dir = path.module }";
    assert_eq!(diff(main, "app/README.md", ["1", "2"]).verdict(), Verdict::Clear);
    assert_eq!(diff(main, "app/build.sh", ["1", "2"]).verdict(), Verdict::Incomplete);
}

#[test]
fn the_input_of_a_secret_is_hidden() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let strings = [r#"stage = "orchid-one""#, r#"stage = "orchid-two""#];
    // A name such as `orchid-one` may be the public part of a secret.
    let random = [r#"stage = "orchid7Kq1""#, r#"stage = "orchid7Kq2""#];
    let numbers = ["stage = 731", "stage = 842"];
    let encoded = r#"resource a_b c {
        a = yamlencode({ kind = "Secret", data = { b = base64encode(var.stage) } })
    }"#;
    let with_address = r#"resource a_b d {}
        resource kubernetes_secret a { data = { b = "${var.stage}@${a_b.d.id}" } }"#;
    let partly_unknown = r#"resource a_b d {}
        resource a_b c { a = "kind: Secret\ntype: ${a_b.d.id}\nstringData:\n  b: ${var.stage}" }"#;
    for (main, texts) in [
        ("module m {\nsource = \"../child\"\na = var.stage\n}", numbers),
        ("module m {\nsource = \"../child\"\na = 1\npassword = var.stage\n}", strings),
        ("locals { a = sha256(sensitive(var.stage)) }", strings),
        ("output a {\nvalue = { b = var.stage }\nsensitive = true\n}", strings),
        ("resource aws_ssm_parameter a {\ntype = \"SecureString\"\nvalue = var.stage\n}", strings),
        ("resource kubernetes_secret a { data = { b = var.stage } }", strings),
        ("resource helm_release a {\nset_sensitive { value = var.stage }\n}", strings),
        ("resource a_b c { secret_string = jsonencode({ a = var.stage }) }", strings),
        ("resource a_b c { header = sensitive(\"Bearer ${var.stage}\") }", strings),
        ("resource a_b c { a = { kind = \"Secret\", stringData = { b = var.stage } } }", strings),
        (r#"resource a_b c { a = "kind: Secret\nstringData:\n  b: ${var.stage}" }"#, strings),
        (
            r#"resource a_b c { a = "kind: Secret\ndata: {b: ${base64encode(var.stage)}}" }"#,
            strings,
        ),
        ("resource kubernetes_secret a { binary_data = { b = base64encode(var.stage) } }", strings),
        (r#"resource a_b c { a = "{\n kind: Secret,\n data: {b: ${var.stage}}\n}" }"#, strings),
        (r#"resource a_b c { a = "{kind: Secret, data: {b: ${var.stage}}}" }"#, strings),
        (&encoded.replace("yamlencode", "jsonencode"), strings),
        (encoded, strings),
        (partly_unknown, strings),
        (with_address, random),
        (r#"resource a_b c { password = "${var.stage}-1" }"#, random),
        ("resource a_b c { a = { \"Password [Required]\" = var.stage } }", strings),
        ("resource a_b c { command = \"mysql --password ${var.stage} -v\" }", strings),
        ("resource a_b c { values = [\"auth:\\n  password: ${var.stage}\"] }", strings),
        ("resource a_b c { password = var.stage }", numbers),
        ("resource a_b c {\nconnection { password = var.stage }\n}", strings),
    ] {
        let diff = diff(main, "app/terraform.tfvars", texts);
        let edit = &diff.groups[0].changes[0].edit;
        assert_eq!(edit.key, "var.stage");
        assert!(edit.old.has_secret() && edit.new.has_secret(), "{main}");
        assert!(!format!("{diff:?}").contains("orchid"), "{main}");
    }
}

#[test]
fn data_that_is_taken_out_of_a_manifest_is_hidden() {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let main = r#"locals {
        body = file("db.yaml")
        entries = yamldecode(local.body).stringData
    }"#;
    let texts = [
        "kind: Secret\nstringData: {db: Orchid-71a}",
        "kind: Secret\nstringData: {db: Orchid-82b}",
    ];
    let shown = format!("{:?}", diff(main, "app/db.yaml", texts));
    assert!(shown.contains("local.entries") && !shown.contains("Orchid"), "{shown}");
}

#[test]
fn the_options_of_a_site_are_refused() {
    let mut options = Options::default();
    assert!(Stack::check_options(&options).is_ok());
    options.select.names.push("web1".to_owned());
    assert!(Stack::check_options(&options).is_err());
}

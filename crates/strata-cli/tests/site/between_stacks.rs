//! The gate between stacks, moved stacks, and needless alarms. `tools/laws/between.py` has the real programs judge the errors.

use crate::Scratch;
use crate::stacks::has;

/// `backend DIRECTORY KEY` gives a root module its state, and `unit DIRECTORY TEXT…` writes a unit of `modules/web`.
const HELPERS: &str = r#"
backend() { put "$1/backend.tf" 'terraform {' 'backend "s3" {' 'bucket = "states"' "key = \"$2\"" '}' '}'; }
unit() { d=$1; shift; put "$d/terragrunt.hcl" 'terraform { source = "../../modules//web" }' "$@"; }
"#;

const ROOTS: &str = r#"
put shop/main.tf 'variable "size" {}' 'resource "aws_instance" "web" { cpus = var.size }'
put shop/env/live.tfvars 'size = 3'
put shop/env/test.tfvars 'size = 1'
backend shop shop; backend net net; backend dns dns; backend mail mail
put net/main.tf 'output "range" { value = "10" }' 'output "spare" { value = "a" }'
put net/db.tf 'resource "aws_db_instance" "db" {' 'count = 2' 'lifecycle { prevent_destroy = true }' '}'
reader() { put "$1/state.tf" 'data "terraform_remote_state" "it" {' 'backend = "s3"' "config = { bucket = \"states\", key = \"$2\" }" '}'; }
reader dns net; reader mail dns
put dns/main.tf 'locals { net = data.terraform_remote_state.it.outputs }' 'output "zone" { value = local.net.range }'
put mail/main.tf 'output "mx" { value = try(data.terraform_remote_state.it.outputs.zone, "") }'
put .gitignore '*.pem' 'secret*'
"#;

const UNITS: &str = r#"
put modules/web/main.tf 'variable "size" { default = 1 }' 'variable "zone" {}' 'resource "aws_instance" "web" {' 'cpus = var.size' 'zone = var.zone' '}'
put modules/web/outputs.tf 'output "address" { value = "a" }' 'output "port" { value = 80 }'
unit live/db 'inputs = { zone = "a", size = 2 }'
unit live/app 'dependency "db" {' 'config_path = "../db"' '}' 'inputs = { zone = dependency.db.outputs.address }'
put .gitignore 'secret*'
"#;

fn repository(setup: &str) -> Option<Scratch> {
    let site = Scratch::with(&["git"])?;
    site.run(&format!("{HELPERS}\nrm -rf ./* ./.[a-z]*\n{setup}\ncommit"));
    Some(site)
}

/// Runs the gate after a change, and undoes the change.
#[track_caller]
fn gate(site: &Scratch, status: i32, change: &str) -> String {
    let script = format!("{HELPERS}\n{change}\ngit add -A\nstrata diff --fail-on errors");
    let text = site.expect(status, &script);
    site.run("git reset -q --hard");
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

const NEW_VARIABLE: &str =
    r#"put shop/new.tf 'variable "zone" {}'; echo 'zone = "a"' >>shop/env/test.tfvars"#;

#[test]
fn the_gate_stops_errors_between_root_modules() {
    let Some(site) = repository(ROOTS) else { return };
    for (change, wanted) in [
        (NEW_VARIABLE, "`var.zone` has no value here, but has one in `shop:test`"),
        (": >shop/env/live.tfvars", "`var.size` has no value here"),
        ("sed -i s/size/cores/ shop/main.tf", "renamed `size` to `cores`"),
        ("sed -i s/range/block/ net/main.tf", "`net` has no output `range`"),
        ("sed -i s/range/rnage/ dns/main.tf", "`net` has no output `rnage`"),
        (r#"put net/a.tf 'module "a" { source = "../gone" }'"#, "`gone` does not exist"),
        ("cp -R net copy", "`net` has the same state"),
        ("backend mail shop", "`shop:live` has the same state"),
        ("sed -i 's/= 2/= 1/' net/db.tf", "`aws_db_instance.db[1]` has `prevent_destroy`"),
        (
            "sed -i 's/= 2/= 0/' net/db.tf",
            "`aws_db_instance.db[0]` and 1 more have `prevent_destroy`",
        ),
    ] {
        has(&gate(&site, 4, change), wanted);
    }
}

#[test]
fn the_gate_passes_what_may_work() {
    let Some(site) = repository(ROOTS) else { return };
    for change in [
        r#"put shop/new.tf 'variable "zone" {}'"#,
        &format!("{NEW_VARIABLE}; put .ci/plan 'export TF_VAR_zone=b'"),
        &format!("{NEW_VARIABLE}; sed -i 's/{{}}/{{ sensitive = true }}/' shop/new.tf"),
        "sed -i s/spare/other/ net/main.tf",
        // `mail` reads it in `try`.
        "sed -i s/zone/domain/ dns/main.tf",
        "cp -R net copy; backend copy copy",
        "cp -R net copy; put Makefile 'tofu init -backend-config=key=$DIRECTORY'",
        r#"put net/a.tf 'module "a" { source = "../secret-module" }'"#,
        // Terraform does not protect a resource whose block is gone.
        "rm net/db.tf",
        r#"put net/a.tf 'output "key" { value = file("keys/a.pem") }'"#,
    ] {
        gate(&site, 0, change);
    }
    has(
        &gate(&site, 4, r#"put net/a.tf 'output "a" { value = file("a.crt") }'"#),
        "does not exist",
    );
}

#[test]
fn old_errors_between_stacks_pass() {
    let errors = r#"sed -i s/range/block/ net/main.tf; cp -R mail copy; put net/a.tf 'module "a" { source = "../gone" }'"#;
    let Some(site) = repository(&format!("{ROOTS}\n{NEW_VARIABLE}\n{errors}")) else { return };
    gate(
        &site,
        0,
        r#"for d in shop net dns mail copy; do put $d/b.tf 'output "b" { value = 1 }'; done"#,
    );
}

#[test]
fn the_gate_checks_between_units() {
    let Some(site) = repository(UNITS) else { return };
    let rename_output = "sed -i s/address/host/ modules/web/outputs.tf";
    let mock = |settings: &str| {
        format!(
            r#"{rename_output}; sed -i '/config_path/a mock_outputs = {{ address = "" }}\n{settings}' live/app/*.hcl"#
        )
    };
    let merge = r#"mock_outputs_merge_strategy_with_state = "shallow""#;
    let only_plan = format!(r#"{merge}\nmock_outputs_allowed_terraform_commands = ["plan"]"#);
    for (change, wanted) in [
        (rename_output, "`live/db` has no output `address`"),
        (&mock(""), "has no output"),
        (&mock(&only_plan), "has no output"),
        ("sed -i s/size/cores/ modules/web/main.tf", "renamed `size` to `cores`"),
        ("rm -r live/db", "`live/db/terragrunt.hcl` does not exist"),
        ("sed -i s,//web,//wbe, live/db/*.hcl", "`modules/wbe` does not exist"),
        (
            r#"echo 'dependency "a" { config_path = "../app/terragrunt.hcl" }' >>live/db/terragrunt.hcl"#,
            "on itself",
        ),
        (r#"echo 'dependencies { paths = ["../app"] }' >>live/db/terragrunt.hcl"#, "on itself"),
    ] {
        has(&gate(&site, 4, change), wanted);
    }
    for change in [
        &mock(merge),
        r#"unit live/new 'dependency "a" {' 'config_path = "../gone"' 'enabled = false' '}' 'inputs = { zone = "b" }'"#,
        "sed -i s/size/cores/ modules/web/main.tf live/db/*.hcl",
        // One variable goes and an unrelated one comes.
        r#"sed -i 's/"size"/"name"/; s/cpus = var.size/name = var.name/' modules/web/main.tf"#,
        r#"unit live/new 'inputs = yamldecode(file("secrets.yaml"))'"#,
        r#"unit live/new 'inputs = yamldecode(file(find_in_parent_folders("secrets.yaml")))'"#,
        r#"unit live/new 'inputs = read_terragrunt_config("secrets.hcl").locals'"#,
    ] {
        gate(&site, 0, change);
    }
}

#[test]
fn readers_of_a_state_need_a_plan() {
    let Some(site) = repository(ROOTS) else { return };
    assert_eq!(site.to_plan_after("sed -i s/10/11/ net/main.tf"), ["dns", "mail", "net"]);
    assert_eq!(site.to_plan_after(r#"sed -i 's/"a"/"b"/' net/main.tf"#), ["net"]);
    assert_eq!(site.to_plan_after("rm -r net"), [] as [std::string::String; 0]);
}

#[test]
fn a_stack_is_its_state() {
    let plain = r#"put plain/main.tf 'resource "aws_vpc" "a" {}' 'resource "aws_vpc" "b" {}' 'resource "aws_vpc" "c" {}'"#;
    let Some(site) = repository(&format!("{ROOTS}\n{plain}")) else { return };
    let text = gate(&site, 0, r#"mv shop store; sed -i 's/"web"/"app"/' store/main.tf"#);
    has(&text, "destroys 2 resources");
    has(&text, r#""shop" → "store""#);
    assert!(!text.contains("is gone") && !text.contains("keeps its state"), "{text}");

    // Without a backend, git's renames decide.
    let text = gate(&site, 0, r#"mv plain flat; sed -i 's/"c"/"d"/' flat/main.tf"#);
    has(&text, "aws_vpc.c DESTROYED");
    has(&text, "does not show that it keeps its state");
    has(&gate(&site, 0, "mv shop/env/test.tfvars shop/env/qa.tfvars"), "keeps its state");

    has(&gate(&site, 0, "mv shop store; backend store store"), "the stack is gone");
    // Another stack takes the directory of a retired one.
    let text = gate(&site, 0, "rm -r mail; mv net mail");
    has(&text, "mail (old)");
    has(&text, r#""net" → "mail""#);
}

#[test]
fn a_guess_that_never_evaluates_fails_no_gate() {
    let broken = r#"put odd/main.tf 'variable "stage" { default = "" }' 'locals { size = { live = 1 }[var.stage] }'"#;
    let change = r#"put odd/more.tf 'output "a" { value = { live = 2 }[var.stage] }'"#;
    let Some(site) = repository(&format!("{ROOTS}\n{broken}")) else { return };
    // With its first output, the guess takes the directory for a new stack.
    has(&gate(&site, 0, change), "the stack is a guess");
    site.run(r#"put odd/b.tf 'output "b" { value = 1 }'; commit"#);
    has(&gate(&site, 0, change), "the stack is a guess");
    site.run(r#"put strata.toml '[[stack]]' 'directory = "odd"'; commit"#);
    gate(&site, 4, change);
}

#[test]
fn a_listed_variable_file_that_git_ignores_is_unknown() {
    let listed =
        r#"put strata.toml '[[stack]]' 'directory = "shop"' 'var-files = ["shop/secret.tfvars"]'"#;
    let Some(site) = repository(&format!("{ROOTS}\n{listed}")) else { return };
    has(&gate(&site, 0, r#"put shop/b.tf 'resource "aws_vpc" "b" {}'"#), "+ aws_vpc.b");
}

#[test]
fn known_text_changes_for_certain() {
    let texts = r#"
put shop/a.tf 'resource "aws_vpc" "a" { name = "one-${aws_instance.web.id}" }'
put shop/b.tf 'resource "aws_vpc" "b" { name = aws_instance.web.id == "x" ? "x" : "one-${aws_instance.web.id}" }'
"#;
    let Some(site) = repository(&format!("{ROOTS}\n{texts}")) else { return };
    has(&gate(&site, 0, "sed -i s/one/two/ shop/a.tf"), "2 of 5 stacks change");
    has(&gate(&site, 0, "sed -i s/one/two/ shop/b.tf"), "may change");
    has(&gate(&site, 0, "sed -i s/web.id/web.arn/\\;s/one/two/ shop/a.tf"), "? aws_vpc.a");
}

#[test]
fn a_cut_keeps_each_changed_word() {
    let same = "-with-a-long-part-that-is-the-same-in-both-revisions".repeat(3);
    let resource = format!(
        r#"put shop/a.tf 'resource "aws_vpc" "a" {{ name = "old1{same}-old2{same}-old3" }}'"#
    );
    let Some(site) = repository(&format!("{ROOTS}\n{resource}")) else { return };
    let text = gate(&site, 0, "sed -i s/old/new/g shop/a.tf");
    for word in ["…", "old1", "old2", "old3", "new1", "new2", "new3"] {
        has(&text, word);
    }
}

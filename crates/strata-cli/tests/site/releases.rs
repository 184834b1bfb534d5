//! The newest features of Terraform, `tofu` and Terragrunt, and those that no release has yet.
//!
//! `tools/laws/stack_files.py` and `tools/tofu` ask the real programs.

use crate::Scratch;
use crate::stacks::has;

const ROOT: &str = r#"put app/main.tf 'variable "size" { default = 1 }' 'variable "is_live" { default = true }' \
    'resource "a_disk" "data" {' 'count = 2' 'size = var.size' '#more' '}'"#;

const STACK_FILE: &str = r#"
put modules/web/main.tf 'variable "size" { type = number }' 'variable "peer" { default = "" }' 'output "size" { value = var.size }' \
    'resource "a_server" "web" { cpus = [var.size, var.peer] }'
put units/web/terragrunt.hcl 'terraform { source = "${get_repo_root()}/modules//web" }' 'inputs = { size = values.size }'
put units/web/terragrunt.values.hcl 'size = 5'
put live/terragrunt.stack.hcl 'unit "db" {' 'source = "../units/web"' 'path = "db"' '}' \
    'unit "web" {' 'expansion { for_each = { a = 3, b = 4 } }' 'source = "../units/web"' 'path = "web-${each.key}"' \
    'enabled = each.value > 0' 'values = { size = each.value }' \
    'autoinclude {' 'dependency "db" { config_path = unit.db.path }' 'inputs = { peer = dependency.db.outputs.size }' '}' '}'
"#;

fn repository(setup: &str) -> Option<Scratch> {
    let site = Scratch::with(&["git"])?;
    site.run(&format!("rm -rf ./* ./.[a-z]*\n{setup}\ncommit"));
    Some(site)
}

/// Runs the gate after a change, and undoes the change.
#[track_caller]
fn gate(site: &Scratch, status: i32, change: &str) -> String {
    let text = site.expect(status, &format!("{change}\ngit add -A\nstrata diff --fail-on errors"));
    site.run("git reset -q --hard");
    text
}

#[test]
fn the_gate_passes_what_a_later_release_may_have() {
    let Some(site) = repository(ROOT) else { return };
    for change in [
        "sed -i 's/size = var.size/size = fromthefuture(var.size)/' app/main.tf",
        "sed -i 's/default = 1/default = 1\\n  sealed = true\\n/; s/{ default/{\\ndefault/; s/true }/true\\n}/' app/main.tf",
        r#"put app/more.tf 'policy "costs" { limit = 3 }'"#,
        r#"put app/more.tf 'output "size" {' 'value = 1' 'audience { teams = ["a"] }' '}'"#,
    ] {
        let text = gate(&site, 0, change);
        assert!(text.starts_with("1 of 1 stack"), "{change}\n{text}");
    }
}

#[test]
fn a_near_miss_of_a_known_name_stays_an_error() {
    let Some(site) = repository(ROOT) else { return };
    for (change, wanted) in [
        ("sed -i 's/size = var.size/size = tonumbr(var.size)/' app/main.tf", "tonumbr"),
        (r#"put app/more.tf 'resouce "a_key" "main" {}'"#, "resouce"),
        (r#"put app/more.tf 'variable "zone" { defualt = 1 }'"#, "defualt"),
    ] {
        has(&gate(&site, 4, change), wanted);
    }
}

#[test]
fn an_output_is_converted_to_its_type() {
    let output = r#"put app/out.tf 'output "port" {' 'type = object({ number = string, is_open = optional(bool, true) })' \
        'value = { number = 80 }' '}'"#;
    let Some(site) = repository(&format!("{ROOT}\n{output}")) else { return };
    let text = site.run("cd app; strata eval output.port");
    assert_eq!(text, "{\"is_open\":true,\"number\":\"80\"}\n");
    has(&gate(&site, 4, "sed -i 's/= 80/= []/' app/out.tf"), "does not fit the output's `type`");
}

#[test]
fn a_lifecycle_says_what_becomes_of_a_removed_instance() {
    let fewer = "sed -i 's/count = 2/count = 1/' app/main.tf";
    let with = |setting: &str| {
        repository(&format!("{ROOT}\nsed -i 's/#more/lifecycle {{ {setting} }}/' app/main.tf"))
    };
    let Some(site) = with("destroy = false") else { return };
    assert!(!gate(&site, 0, fewer).contains("DESTROYED"));
    let Some(site) = with("prevent_destroy = var.is_live") else { return };
    has(&gate(&site, 4, fewer), "has `prevent_destroy`");
    has(&gate(&site, 0, &format!("{fewer}; sed -i s/true/false/ app/main.tf")), "DESTROYED");
}

#[test]
fn a_stack_file_repeats_its_units_and_adds_to_them() {
    let Some(site) = repository(STACK_FILE) else { return };
    assert_eq!(site.run("strata hosts -q --format names"), "live/db\nlive/web-a\nlive/web-b\n");
    let text = site.diff_after(4, "sed -i 's/b = 4/b = 6/' live/*.hcl");
    has(&text, "1 of 3 stacks changes\n");
    has(&text, "4 → 6");
    has(&site.diff_after(4, "sed -i 's/b = 4/b = 0/' live/*.hcl"), "live/web-b");
    // Only `db` takes the template's values, and the others read its output.
    assert_eq!(site.to_plan_after("sed -i s/5/7/ units/web/*.values.hcl").len(), 3);
    has(&gate(&site, 4, "sed -i s/outputs.size/outputs.szie/ live/*.hcl"), "has no output `szie`");
}

#[test]
fn a_wrong_path_fails_also_without_outputs() {
    let Some(site) = repository(
        r#"put modules/web/main.tf 'resource "a_server" "web" {}'
        put live/db/terragrunt.hcl 'terraform { source = "../../modules//web" }'
        put live/web/terragrunt.hcl 'terraform { source = "../../modules//web" }' \
            'dependency "db" {' 'config_path = "../db"' 'skip_outputs = true' '}'"#,
    ) else {
        return;
    };
    has(&gate(&site, 4, "sed -i s,./db,./bd, live/web/*"), "does not exist");
}

#[test]
fn a_lost_output_fails_also_if_the_bucket_is_in_a_backend_file() {
    let Some(site) = repository(
        r#"put net/main.tf 'terraform {' 'backend "s3" { key = "net" }' '}' 'output "range" { value = "10" }'
        put dns/main.tf 'terraform {' 'backend "s3" { key = "dns" }' '}' 'data "terraform_remote_state" "net" {' \
            'backend = "s3"' 'config = { bucket = "states", key = "net" }' '}' \
            'output "zone" { value = data.terraform_remote_state.net.outputs.range }'"#,
    ) else {
        return;
    };
    has(&gate(&site, 4, "sed -i s/range/block/ net/main.tf"), "`net` has no output `range`");
}

#[test]
fn a_key_under_an_unknown_generated_file_is_unknown() {
    let Some(site) = repository(
        r#"put modules/web/main.tf 'variable "size" { default = 1 }'
        unit() { put "$1/terragrunt.hcl" 'terraform { source = "../modules//web" }' 'generate "more" {' "path = \"$2\"" \
            'if_exists = "overwrite"' 'contents = run_cmd("./more")' '}'; }
        unit code more.tf; unit values more.auto.tfvars; unit notes notes.txt"#,
    ) else {
        return;
    };
    site.says(1, "strata lookup var.size --node values", "is unknown");
    site.says(1, "strata lookup local.zone --node code", "is unknown");
    assert_eq!(site.run("strata lookup var.size --node code --quiet"), "1\n");
    site.expect(3, "strata lookup local.zone --node notes");
}

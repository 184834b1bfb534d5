//! Units of Terragrunt, fetched modules, and guesses that are wrong. `tools/laws/stacks.py` asks the real programs.

use strata_testing::needs;

use crate::Scratch;
use crate::stacks::{PUT, has};

const MODULE: &str = r#"put modules/app/main.tf 'variable "size" { type = number }' 'variable "peer" { default = "" }' \
    'variable "pin" {' 'default = ""' 'sensitive = true' '}' 'output "size" { value = var.size }' \
    'resource "terraform_data" "app" { input = [var.size, var.peer, var.pin] }'"#;

/// `unit DIRECTORY LINE…` writes one that includes `root.hcl`.
const UNIT: &str = r#"unit() { d=$1; shift; put "$d/terragrunt.hcl" 'include { path = find_in_parent_folders("root.hcl") }' "$@"; }"#;

fn repository(setup: &str) -> Scratch {
    let site = Scratch::new();
    site.run(&format!("{PUT}\n{UNIT}\nrm -rf ./* ./.[a-z]*\n{MODULE}\n{setup}\ncommit"));
    site
}

fn units(setup: &str) -> Scratch {
    repository(&format!(
        r#"put root.hcl 'terraform {{ source = "${{get_repo_root()}}/modules//app" }}' \
            'inputs = yamldecode(file(find_in_parent_folders("stage.yaml")))'
        put live/stage.yaml 'pin: orchid-77' 'size: 8'; put test/stage.yaml 'size: 1'
        unit live/db; unit test/db
        {setup}"#
    ))
}

#[test]
fn a_value_leads_to_the_file_that_sets_it() {
    needs!("git");
    let site = units("unit live/web 'inputs = { size = 3 }'");
    let text = site.diff_after(4, "sed -i 's/8/9/; s/orchid/tulip/' live/stage.yaml");
    has(&text, "2 of 3 stacks change");
    has(&text, "8 → 9");
    has(&text, "live/stage.yaml:2");
    assert!(!text.contains("orchid") && !text.contains("tulip"), "{text}");
    let text = site.run("strata lookup var.size --node live/web --explain");
    has(&text, "live/web/terragrunt.hcl:2");
    has(&text, "live/stage.yaml:2");
    let text = site.run("sed -i s/1/2/ test/stage.yaml; strata diff --to-plan --quiet");
    assert_eq!(text, "(cd test/db && terragrunt plan)  # test/db\n");
}

#[test]
fn an_unknown_input_may_change_with_what_it_comes_from() {
    needs!("git");
    let site = units(
        r#"put live/peer.sh 'echo a'
        unit live/web 'dependency "db" { config_path = "../db" }' \
            'inputs = merge({ size = 3 }, { peer = dependency.db.outputs.size })'
        unit live/job 'inputs = { size = 3, peer = run_cmd("../peer.sh") }'"#,
    );
    assert_eq!(site.to_plan_after("sed -i s/8/9/ live/stage.yaml"), ["live/db", "live/web"]);
    assert_eq!(site.to_plan_after("sed -i s/outputs.size/outputs.id/ live/web/*"), ["live/web"]);
    assert_eq!(site.to_plan_after("echo 'echo b' >live/peer.sh"), ["live/job"]);
    assert!(!site.diff_after(4, "sed -i s/3/4/ live/web/*").contains("var.peer"));
}

#[test]
fn the_module_of_a_broken_unit_is_no_new_stack() {
    needs!("git");
    let site = repository(
        r#"mv modules aws; put root.hcl 'inputs = { size = 1 }'
        unit live/db 'terraform { source = "../../aws//app" }'"#,
    );
    assert_eq!(site.to_plan_after("sed -i s/1/unknown/ root.hcl"), ["live/db"]);
}

#[test]
fn a_module_that_a_unit_still_calls_can_become_a_stack() {
    needs!("git");
    let site = units(
        r#"put modules/net/main.tf 'resource "terraform_data" "net" {}'
        put modules/app/net.tf 'module "net" { source = "../net" }'"#,
    );
    let change = r#"put modules/net/state.tf 'terraform {' 'backend "local" {}' '}'"#;
    assert!(site.to_plan_after(change).iter().any(|it| it == "modules/net"));
}

#[test]
fn a_default_of_get_env_clears_no_other_branch() {
    needs!("git");
    let site = units(
        r#"put sizes/small.yaml 1; put sizes/large.yaml 9
        unit live/map 'inputs = { size = { small = 1, large = 9 }[get_env("TIER", "small")] }'
        unit live/file 'inputs = { size = trimspace(file("../../sizes/${get_env("TIER", "small")}.yaml")) }'"#,
    );
    has(&site.diff_after(4, "sed -i s/9/7/ live/map/*"), "it depends on `TIER`");
    has(&site.diff_after(4, "sed -i s/1/2/ live/map/*"), "the default of `get_env` for `TIER`");
    assert_eq!(site.to_plan_after("echo 7 >sizes/large.yaml"), ["live/file"]);
    let listed =
        r#"put strata.toml '[[stack]]' 'directory = "live/map"' 'env = { TIER = "large" }'"#;
    site.run(&format!("{PUT}\n{listed}; commit; sed -i s/9/7/ live/map/*"));
    site.says(4, "strata diff", "9 → 7");
    site.says(0, "strata diff --to-plan", "env -- TIER=large terragrunt plan");
}

#[test]
fn a_file_may_fit_a_path_with_an_unknown_part() {
    needs!("git");
    let site = units(
        r#"put live/eu.tfvars 'size = 3'
        unit live/web 'inputs = jsondecode(read_tfvars_file("../${get_env("ZONE")}.tfvars"))'
        unit live/job 'inputs = jsondecode(read_tfvars_file("${get_terragrunt_dir()}/../${get_env("ZONE")}.tfvars"))'"#,
    );
    assert_eq!(site.to_plan_after("sed -i s/3/4/ live/eu.tfvars"), ["live/job", "live/web"]);
}

#[test]
fn a_secret_of_one_module_is_hidden_for_one_that_was_not_fetched() {
    needs!("git");
    let site = units(r#"unit live/net 'terraform { source = "git::file:///missing?ref=v1" }'"#);
    let text = site.diff_after(4, "sed -i s/orchid/tulip/ live/stage.yaml")
        + &site.expect(4, "strata diff --between live/net test/db");
    has(&text, "2 of 3 stacks change");
    assert!(!text.contains("orchid") && !text.contains("tulip"), "{text}");
}

#[test]
fn a_removed_unit_needs_no_plan_but_its_dependents_do() {
    needs!("git");
    let site = units(r#"unit live/web 'dependency "db" { config_path = "../db" }'"#);
    assert_eq!(site.to_plan_after("rm -r live/db"), ["live/web"]);
    site.run("strata init; commit");
    assert_eq!(site.to_plan_after("rm -r live/db"), ["live/web"]);
    let text = site
        .diff_after(4, r#"echo 'output "a" { value = pathexpand("~/a") }' >>modules/app/main.tf"#);
    assert!(!text.contains("fail"), "{text}");
}

#[test]
fn a_list_of_plans_that_may_lack_one_is_an_error() {
    needs!("git");
    let site = units(r#"put more/terragrunt.stack.hcl 'unit "a" { source = "../units/a" }'"#);
    site.says(
        1,
        "echo '#' >>root.hcl; echo 'pin: a' >>test/stage.yaml; strata diff --to-plan",
        "`more`",
    );
}

#[test]
fn a_root_may_get_a_value_from_a_file_that_the_guess_gives_to_another() {
    needs!("git");
    let site = repository(
        r#"for root in a b c; do put $root/main.tf 'variable "zone" { default = 1 }' 'output "a" { value = var.zone }'; done
        put a/live.tfvars 'zone = 2'; put c/terraform.tfvars 'zone = 3'"#,
    );
    assert_eq!(site.to_plan_after("sed -i s/2/4/ a/live.tfvars"), ["a:live", "b"]);
    assert_eq!(site.to_plan_after("sed -i s/3/4/ c/terraform.tfvars"), ["c"]);
}

#[test]
fn lookup_sees_locals_and_arguments_but_not_their_secrets() {
    needs!("git");
    let site = repository(
        r#"put live/main.tf 'locals {' 'code = "orchid-77"' 'limits = { cpu = 4 }' '}' \
            'module "app" {' 'source = "../modules/app"' 'size = 8' 'pin = local.code' '}'"#,
    );
    assert_eq!(site.run("strata lookup module.app.size --node live --quiet"), "8\n");
    assert_eq!(site.run("strata lookup local.limits.cpu --node live --quiet"), "4\n");
    let text = site.run("strata lookup --all --node live; strata search code; strata search pin");
    assert!(!text.contains("orchid"), "{text}");
}

#[test]
fn an_upgrade_shows_what_changes_in_a_module_from_git() {
    needs!("git");
    let site = repository(
        r#"cp -R modules ~/parts; rm -r modules
        (cd ~/parts; commit; git tag v1; echo 'resource "terraform_data" "rule" {}' >>app/main.tf; commit; git tag v2; git branch next)
        put root/main.tf 'module "app" {' "source = \"git::file://$HOME/parts//app?ref=v1\"" 'size = 1' '}'
        put unit/terragrunt.hcl "terraform { source = \"git::file://$HOME/parts//app?ref=v1\" }" 'inputs = { size = 1 }'"#,
    );
    site.run("strata fetch modules; sed -i s/=v1/=next/ root/main.tf unit/terragrunt.hcl");
    let text =
        site.expect(4, r#"sed -i 's/size = 1/&\npin = "orchid-77"/' root/main.tf; strata diff"#);
    assert!(text.contains("strata fetch modules") && !text.contains("terraform_data"), "{text}");
    assert!(!text.contains("orchid"), "{text}");
    site.says(0, "strata fetch modules", "next: got ");
    let text = site.expect(4, "mv ~/parts ~/gone; strata diff");
    has(&text, "+ module.app.terraform_data.rule");
    has(&text, "+ terraform_data.rule");
    has(&text, "next as ");
    site.says(1, "sed -i s/=next/=v3/ root/main.tf; strata fetch modules", "`root` calls it");
}

#[test]
fn lint_advises_a_removal_only_for_listed_stacks() {
    needs!("git");
    let site = repository(
        "mv modules/app app; put app/env/common.tfvars 'size = 1'; put app/env/live.tfvars 'size = 2'",
    );
    assert_eq!(site.run("strata lint --quiet"), "");
    has(&site.run("strata init; strata lint || true"), "lint-never-wins");
}

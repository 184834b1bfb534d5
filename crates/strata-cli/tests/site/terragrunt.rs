//! Units of Terragrunt, fetched modules, and guesses that are wrong. `tools/laws/stacks.py` asks the real programs.

use strata_testing::needs;

use crate::Scratch;
use crate::stacks::has;

const MODULE: &str = r#"put modules/app/main.tf 'variable "size" { type = number }' 'variable "peer" { default = "" }' \
    'variable "pin" {' 'default = ""' 'sensitive = true' '}' 'output "size" { value = var.size }' \
    'resource "terraform_data" "app" { input = [var.size, var.peer, var.pin] }'"#;

/// `unit DIRECTORY LINE…` writes one that includes `root.hcl`.
const UNIT: &str = r#"unit() { d=$1; shift; put "$d/terragrunt.hcl" 'include { path = find_in_parent_folders("root.hcl") }' "$@"; }"#;

fn repository(setup: &str) -> Scratch {
    let site = Scratch::new();
    site.run(&format!("{UNIT}\nrm -rf ./* ./.[a-z]*\n{MODULE}\n{setup}\ncommit"));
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
        r#"unit live/web 'inputs = { size = startswith(get_env("TIER", "small"), "l") ? 9 : 1 }'"#,
    );
    has(&site.diff_after(4, "sed -i s/9/7/ live/web/*"), "it depends on `TIER`");
    let verbose = "sed -i s/1/2/ live/web/*; strata diff --verbose";
    site.says(4, verbose, "the default of `get_env` for `TIER`");
    site.run("git checkout -q .");
    let listed =
        r#"put strata.toml '[[stack]]' 'directory = "live/web"' 'env = { TIER = "large" }'"#;
    site.run(&format!("{listed}; commit; sed -i s/9/7/ live/web/*"));
    site.says(4, "strata diff", "9 → 7");
    site.says(0, "strata diff --to-plan", "env -- TIER=large terragrunt plan");
}

#[test]
fn files_and_keys_give_all_values_of_get_env() {
    needs!("git");
    let site = units(
        r#"put sizes/small.yaml 1; put sizes/large.yaml 9
        unit live/map 'locals { tier = lower(get_env("TIER", "small")) }' \
            'inputs = { size = { small = 1, large = 9 }[local.tier] }'
        unit live/file 'inputs = { size = trimspace(file("../../sizes/${get_env("TIER", "small")}.yaml")) }'
        unit live/web 'dependency "map" { config_path = "../map" }' \
            'inputs = { size = { small = 2, large = 3 }[get_env("TIER")], peer = dependency.map.outputs.size }'"#,
    );
    has(&site.diff_after(4, "sed -i s/9/7/ live/map/*"), "9 → 7");
    assert_eq!(
        site.to_plan_after("sed -i s/9/7/ live/map/*"),
        ["live/map:large", "live/web:large"]
    );
    assert_eq!(site.to_plan_after("echo 7 >sizes/small.yaml"), ["live/file"]);
    assert_eq!(site.to_plan_after("echo 7 >sizes/huge.yaml"), ["live/file:huge"]);
    // A file that no longer shows the values removes no variant.
    let text = site.diff_after(4, "echo '{' >>live/file/terragrunt.hcl");
    assert!(text.contains("live/file:large") && !text.contains("removed"), "{text}");

    let names = site.run("strata hosts --node live/web --format names --quiet");
    assert_eq!(names, "live/web:large\nlive/web:small\n");
    assert_eq!(site.run("strata lookup var.size --node live/map --quiet"), "1\n");
    site.run("strata init; commit");
    assert_eq!(site.to_plan_after("echo 7 >sizes/huge.yaml"), ["live/file:huge"]);
    site.says(0, "echo 7 >sizes/large.yaml; strata diff --to-plan", "env -- TIER=large terragrunt");
}

#[test]
fn a_comparison_names_only_some_values_of_get_env() {
    needs!("git");
    let site = units(
        r#"unit live/job 'inputs = { size = 5 }'
        unit live/web 'locals { tier = get_env("TIER", "s") }' \
            'inputs = { size = local.tier == "s" ? 1 : local.tier == "m" ? 4 : 9 }'"#,
    );
    has(&site.diff_after(4, "sed -i s/4/6/ live/web/*"), "4 → 6");
    assert_eq!(site.to_plan_after("sed -i s/9/7/ live/web/*"), ["live/web"]);
    // The environment is not new, only its comparison.
    let change = r#"sed -i 's/5/get_env("TIER", "s") == "m" ? 6 : 5/' live/job/*"#;
    has(&site.diff_after(4, change), "5 → 6");
}

#[test]
fn the_module_names_values_of_get_env_too() {
    needs!("git");
    let site = units(
        r#"put modules/app/index.tf 'resource "terraform_data" "index" { count = var.peer != "live" ? 1 : 0 }'
        unit live/web 'inputs = { peer = get_env("STAGE", "test") }'"#,
    );
    let change = r#"sed -i 's/var.peer != "live" ? 1 : 0/1/' modules/app/index.tf"#;
    has(&site.diff_after(4, change), "live/web:live\n  + terraform_data.index[0]");
}

#[test]
fn a_unit_in_the_directory_of_a_value_gets_only_that() {
    needs!("git");
    let site = repository(
        r#"put root.hcl 'terraform { source = "${get_repo_root()}/modules//app" }' \
            'inputs = jsondecode(read_tfvars_file("../../${get_env("STAGE")}.tfvars"))'
        put live.tfvars 'size = 8'; put test.tfvars 'size = 1'
        unit live/db; unit test/db; unit sandbox/db; unit live-copy/db; unit shared/iam"#,
    );
    // `sandbox/db` is `live/db` in another environment. The other two may get any file.
    let change = "sed -i s/8/9/ live.tfvars";
    assert_eq!(site.to_plan_after(change), ["live-copy/db", "live/db", "shared/iam"]);
    let text = site.diff_after(4, change);
    has(&text, "8 → 9");
    has(&text, "no use of `live.tfvars` in `sandbox/db`");
}

#[test]
fn a_file_may_fit_a_path_with_an_unknown_part() {
    needs!("git");
    let site = units(
        r#"put live/eu.tfvars 'size = 3'
        unit live/web 'inputs = jsondecode(read_tfvars_file("../${run_cmd("zone")}.tfvars"))'
        unit live/job 'inputs = jsondecode(read_tfvars_file("${get_terragrunt_dir()}/../${run_cmd("zone")}.tfvars"))'"#,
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
    let site = units("put more/terragrunt.hcl.json '{}'");
    site.says(
        1,
        r#"echo '{"inputs": {}}' >more/terragrunt.hcl.json; strata diff --to-plan"#,
        "`more`",
    );
}

#[test]
fn an_absent_submodule_never_gives_an_empty_list_of_plans() {
    needs!("git");
    let site = units(r#"unit live/web 'terraform { source = "../../parts//web" }'"#);
    let point = |directory: &str, digit: char| {
        let commit = digit.to_string().repeat(40);
        format!(
            "mkdir -p {directory}; git update-index --add --cacheinfo 160000,{commit},{directory}; commit"
        )
    };
    site.run(&[point("parts", '1'), point("other", '1'), point("parts", '2')].join("\n"));
    let text = site.run("strata diff HEAD~1 HEAD --to-plan --quiet");
    has(&text, "# live/web");
    site.run(&point("other", '2'));
    site.says(1, "strata diff HEAD~1 HEAD --to-plan", "`other` may change");
}

#[test]
fn the_site_file_chooses_the_program_that_plans() {
    needs!("git");
    let site = repository(
        r#"put dns/main.tf 'output "ttl" { value = 1 }'
        put dns/.terraform.lock.hcl 'provider "registry.terraform.io/hashicorp/aws" {' 'version = "5.0.0"' '}'"#,
    );
    site.says(0, "sed -i s/1/2/ dns/main.tf; strata diff --to-plan", "tool = \"terraform\"");
    let text = site
        .expect(0, r#"printf '[site]\ntool = "terraform"' >strata.toml; strata diff --to-plan"#);
    assert!(text.contains("(cd dns && terraform plan)") && !text.contains("tofu"), "{text}");
    site.says(2, "sed -i s/terraform/sh/ strata.toml; strata diff --to-plan", "unknown tool");
}

/// Two stack files, of which `live` has an inner stack.
fn stack_files() -> Scratch {
    repository(
        r#"put .gitignore .terragrunt-stack .terragrunt-cache
        put root.hcl 'terraform { source = "${get_repo_root()}/modules//app" }' \
            'inputs = { peer = "${path_relative_to_include()} ${try(values.size, 0)}" }'
        unit units/db 'inputs = { size = values.size + trimspace(file("spare.txt")) }'
        put units/db/spare.txt 100
        unit units/web 'dependencies { paths = ["../db"] }' 'inputs = { size = try(values.size, 5) }'
        put stacks/shop/terragrunt.stack.hcl 'locals { units = "${get_repo_root()}/units" }' \
            'unit "db" {' 'source = "${local.units}/db"' 'path = "db"' 'values = { size = values.size * 2 }' '}' \
            'unit "web" {' 'source = "${local.units}/web"' 'path = "web"' '}'
        put live/terragrunt.stack.hcl 'stack "shop" {' 'source = "../stacks/shop"' 'path = "eu/shop"' 'values = { size = 8 }' '}'
        put test/terragrunt.stack.hcl 'unit "db" {' 'source = "../units//db"' 'path = "db"' \
            'no_dot_terragrunt_stack = true' 'values = { size = 1 }' '}'"#,
    )
}

const LIVE_DB: &str = "live/eu/shop/db";
const LIVE_WEB: &str = "live/eu/shop/web";

#[test]
fn a_generated_unit_changes_with_its_values_and_its_template() {
    needs!("git");
    let site = stack_files();
    has(&site.diff_after(4, "sed -i s/8/9/ live/*.hcl"), "116 → 118");
    assert_eq!(site.to_plan_after("sed -i s/2/3/ stacks/shop/*"), [LIVE_DB]);
    assert_eq!(site.to_plan_after("sed -i s/5/6/ units/web/*"), [LIVE_WEB]);
    assert_eq!(site.to_plan_after("echo 7 >units/db/spare.txt"), [LIVE_DB, "test/db"]);
    assert_eq!(site.to_plan_after("echo date >units/web/hook.sh"), [LIVE_WEB]);
    assert_eq!(
        site.to_plan_after(r#"put units/web/more.tf 'output "a" { value = 1 }'"#),
        [LIVE_WEB]
    );
    site.diff_after(0, "echo '# a comment' >>live/terragrunt.stack.hcl");
}

#[test]
fn a_stack_file_stands_for_the_units_that_strata_cannot_list() {
    needs!("git");
    let site = stack_files();
    let text = site.diff_after(4, "sed -i s/8/local.lost/ live/*.hcl");
    assert!(text.contains("fail") && !text.contains("removed"), "{text}");
    has(
        &site.diff_after(4, "sed -i 's|../stacks/shop|${get_repo_root()}/live|' live/*.hcl"),
        "nest too deeply",
    );
    let unsupported = "echo 'fleet {}' >>live/terragrunt.stack.hcl";
    assert_eq!(site.to_plan_after(unsupported), ["live"]);
    site.run(&format!("{unsupported}; commit; echo 7 >units/db/spare.txt"));
    site.says(0, "strata diff --to-plan", "cd live && terragrunt run --all plan)");
}

#[test]
fn a_remote_template_shows_its_values_until_it_is_fetched() {
    needs!("git");
    let site = stack_files();
    site.run(
        r#"cp -R . ~/parts; (cd ~/parts; git tag v1; echo 200 >units/db/spare.txt; commit; git tag v2)
        sed -i "s|../units//db|git::file://$HOME/parts//units/db?ref=v1|" test/*.hcl; commit"#,
    );
    let text = site.diff_after(4, "sed -i 's/= 1/= 2/' test/*.hcl");
    has(&text, "1 → 2");
    has(&text, "strata fetch modules");
    has(&site.diff_after(4, "sed -i s/peer/zone/ root.hcl"), "test/db 0");
    site.run("strata fetch modules");
    has(&site.diff_after(4, "sed -i 's/= 1/= 2/' test/*.hcl"), "101 → 102");
    let text = site.expect(4, "sed -i s/=v1/=v2/ test/*.hcl; strata diff");
    assert!(text.contains("template") && !text.contains("terraform_data"), "{text}");
    site.says(4, "strata fetch modules; strata diff", "101 → 201");
}

#[test]
fn generated_units_get_the_values_that_terragrunt_gives_them() {
    needs!("git", "tofu", "terragrunt");
    let site = stack_files();
    let mut expected = Vec::new();
    for unit in [LIVE_DB, LIVE_WEB, "test/db"] {
        let lookup = |name| {
            site.run(&format!("strata lookup var.{name} --node {unit} --format json --quiet"))
        };
        expected.push((
            unit,
            format!(
                r#""inputs":{{"peer":{},"size":{}}}"#,
                lookup("peer").trim(),
                lookup("size").trim()
            ),
        ));
    }
    site.run("for stack in live test; do (cd $stack; terragrunt stack generate); done");
    for (unit, inputs) in expected {
        let directory =
            unit.replace("live/eu/shop", "live/.terragrunt-stack/eu/shop/.terragrunt-stack");
        has(&site.run(&format!("cd {directory}; terragrunt render --json")), &inputs);
    }
    // The printed command works, and the copies that are now on the disk do not count.
    let text = site.expect(
        0,
        r#"rm -r test/db; sed -i s/8/9/ live/*.hcl; eval "$(strata diff --to-plan --quiet)""#,
    );
    has(&text, "118");
    has(&site.expect(4, "strata diff"), "116 → 118");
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
    let text = site.run(
        "strata lookup --all --node live --format table; strata search code; strata search pin",
    );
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
    let text = site.expect(4, "mv ~/parts ~/gone; strata diff --verbose");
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

#[test]
fn a_unit_that_loads_on_neither_side_names_the_place_of_its_error() {
    needs!("git");
    let site = units(r#"unit live/web 'inputs = { peer = regex("^.+$", "") }'"#);
    let text = site.diff_after(4, "sed -i s/8/9/ live/stage.yaml");
    has(&text, "it loads on neither side: `regex` failed");
    has(&text, "live/web/terragrunt.hcl:2");
}

#[test]
fn a_unit_that_loads_on_neither_side_may_change_only_with_its_inputs() {
    needs!("git");
    for error in [r#"regex("^.+$", get_env("PIN", ""))"#, r#"find_in_parent_folders("lost.hcl")"#] {
        let site = units(&format!(
            r#"put modules/job/main.tf 'variable "list" {{}}' 'resource "terraform_data" "job" {{' \
                'input = [file(var.list), file("${{path.module}}/../job.json")]' '}}'
            put modules/job.json 1; put lists/a.txt 1; put lists/b.txt 1; put live/late.txt 1
            unit live/job 'locals {{ pin = {error} }}' 'terraform {{ source = "../../modules//job" }}' \
                'dependency "db" {{ config_path = "../../test/db" }}' \
                'inputs = {{ peer = dependency.db.outputs.size, late = file("../late.txt"),' \
                'list = "${{get_repo_root()}}/lists/a.txt" }}'"#
        ));
        for (change, is_reached) in [
            ("echo 2 >lists/b.txt", false),
            ("echo more >README.md", false),
            ("echo '# why' >>root.hcl", false),
            ("sed -i 's/input = /triggers_replace = /' modules/app/main.tf", false),
            ("echo 'skip = false' >>root.hcl", true),
            ("echo 2 >live/late.txt", true),
            ("echo 2 >lists/a.txt", true),
            ("echo 2 >modules/job.json", true),
            ("echo date >live/job/hook.sh", true),
            ("sed -i s/input/triggers_replace/ modules/job/main.tf", true),
            ("sed -i s/1/2/ test/stage.yaml", true),
        ] {
            let planned = site.to_plan_after(change);
            assert_eq!(planned.contains(&"live/job".to_owned()), is_reached, "{error}: {change}");
        }
    }
}

#[test]
fn a_unit_that_does_not_parse_may_read_what_it_names() {
    needs!("git");
    let site = units(
        r#"put live/zones.yaml 'a: 1'; put shared/sizes.yaml 'a: 1'
        unit live/web 'inputs = {' 'a = file(find_in_parent_folders("zones.yaml"))' \
            'b = file("${get_repo_root()}/shared/sizes.yaml")'"#,
    );
    site.diff_after(0, "echo more >README.md; git add -A");
    assert_eq!(site.to_plan_after("sed -i s/1/2/ test/stage.yaml"), ["test/db"]);
    for file in ["live/zones.yaml", "shared/sizes.yaml"] {
        assert_eq!(site.to_plan_after(&format!("put {file} 'a: 2'")), ["live/web"]);
    }
}

#[test]
fn generated_code_that_turns_unknown_is_not_removed() {
    needs!("git");
    let site = units(
        r#"unit live/web 'generate "more" {' 'path = "more.tf"' 'if_exists = "overwrite"' \
            'contents = "resource \"terraform_data\" \"more\" { input = \"zone-a\" }"' '}'"#,
    );
    let text = site.diff_after(4, r"sed -i 's/zone-a/${get_aws_account_id()}/' live/web/*");
    has(&text, "1 of 3 stacks may change");
    has(&text, "generate.more.contents");
    assert!(!text.contains("terraform_data"), "{text}");
}

#[test]
fn a_known_key_is_destroyed_beside_keys_from_a_dependency() {
    needs!("git");
    let site = units(
        r#"put modules/app/dns.tf 'variable "names" {' 'type = list(string)' 'default = []' '}' \
            'resource "terraform_data" "name" { for_each = { for name in var.names : "n-${name}" => 1 } }'
        unit live/web 'dependency "db" { config_path = "../db" }' \
            'inputs = { names = ["old", dependency.db.outputs.size, "kept"] }'"#,
    );
    let text = site.diff_after(4, r#"sed -i 's/"old", //' live/web/*"#);
    has(&text, "destroys 1 resource");
    has(&text, r#"- terraform_data.name["n-old"]  DESTROYED"#);
}

#[test]
fn a_whole_file_name_from_get_env_takes_the_files_that_are_alike() {
    needs!("git");
    let site = units(
        r#"put sizes/small.txt 1; put sizes/large.txt 9; put keys/a.pem 1; put keys/b.pub 2
        unit live/web 'inputs = { size = trimspace(file("../../${get_env("SIZE", "sizes/small.txt")}")) }'
        unit live/job 'inputs = { size = trimspace(file("../../sizes/${get_env("FILE")}")) }'
        unit live/key 'inputs = { peer = file("../../keys/${get_env("KEY")}"), pin = file(get_env("PIN")) }'"#,
    );
    assert_eq!(
        site.run("strata hosts --node 'live/*' --format names --quiet"),
        "live/db\nlive/job:large.txt\nlive/job:small.txt\nlive/key\nlive/web\nlive/web:sizes/large.txt\n"
    );
    has(&site.diff_after(4, "echo 7 >sizes/large.txt"), "9 → 7");
}

#[test]
fn code_in_a_hidden_directory_is_not_compared() {
    needs!("git");
    let site = units(
        r#"put .skel/env.hcl 'locals { a = 1 }'; unit .skel/db
        put .github/tf/main.tf 'output "a" { value = 1 }'; put .github/workflows/ci.yaml 'a: 1'
        put .docker/bake.hcl 'a = 1'; put .terragrunt-cache/modules/a/main.tf 'locals { a = 1 }'"#,
    );
    for (file, directory) in [(".skel/env.hcl", "`.skel`"), (".github/tf/main.tf", "`.github/tf`")]
    {
        has(&site.diff_after(1, &format!("sed -i s/1/2/ {file}")), directory);
    }
    site.diff_after(0, "sed -i s/1/2/ .github/workflows/* .docker/* .terragrunt-cache/*/a/*");
}

#[test]
fn a_generated_backend_makes_no_unit_of_shared_settings() {
    needs!("git");
    let site = repository(
        r#"put live/terragrunt.hcl 'terraform { source = "../../modules/app" }' 'inputs = { size = 8 }'
        put live/db/terragrunt.hcl 'include { path = find_in_parent_folders() }'"#,
    );
    let change = r#"put live/backend.tf 'terraform {' 'backend "s3" {}' '}'
        sed -i s/8/9/ live/terragrunt.hcl"#;
    let text = site.diff_after(4, change);
    assert!(text.contains("8 → 9") && !text.contains("2 stacks"), "{text}");
}

#[test]
fn a_unit_in_a_hidden_directory_is_a_stack() {
    needs!("git");
    let site = units(
        r#"unit live/.shared/net 'inputs = { peer = file("peer.txt") }'; put live/.shared/net/peer.txt ann
        unit live/db/.terragrunt-cache/copy"#,
    );
    let hosts = "strata hosts --format names --quiet";
    assert_eq!(site.run(hosts), "live/.shared/net\nlive/db\ntest/db\n");
    has(&site.diff_after(4, "sed -i s/8/9/ live/stage.yaml"), "2 of 3 stacks change");
    has(&site.diff_after(4, "sed -i s/ann/bob/ live/.shared/net/peer.txt"), "bob");
    has(&site.diff_after(4, "rm -r live/.shared"), "live/.shared/net");
    site.run("git checkout -q .; git worktree add -q .worktrees/other");
    assert_eq!(site.run(hosts).lines().count(), 3);
}

#[test]
fn a_diff_names_unread_code_and_no_path_of_the_checkout() {
    needs!("git");
    let site = units("");
    let remote = r#"unit live/net 'terraform { source = "git::file:///missing?ref=v1" }'"#;
    has(
        &site.diff_after(4, &format!("{UNIT}\n{remote}; git add -A")),
        "+ new stack, with code that Strata has not read\n",
    );
    let change =
        r#"echo 'inputs = { peer = "${get_terragrunt_dir()}/a" }' >>test/db/terragrunt.hcl"#;
    has(&site.diff_after(4, change), r#""(repository)/test/db/a""#);
}

#[test]
fn an_unknown_part_of_generated_code_is_a_value() {
    needs!("git");
    let site = units(
        r#"printf '%s\n' 'generate "aws" {' 'path = "aws.tf"' 'if_exists = "overwrite"' 'contents = <<-END' \
            'provider "aws" {' 'region = "north"' 'profile = "a-${get_aws_account_id()}"' \
            'max_retries = ${run_cmd("retries")}' '}' END '}' >>root.hcl"#,
    );
    has(&site.diff_after(0, "echo 'unused: 1' >>live/stage.yaml"), "no stack changes");
    has(
        &site.diff_after(4, "git restore .; sed -i s/north/south/ root.hcl"),
        r#""north" → "south""#,
    );
    has(
        &site.diff_after(4, "git restore .; sed -i s/retries\\\"/tries\\\"/ root.hcl"),
        "2 of 2 stacks may change",
    );
}

#[test]
fn a_new_unit_shows_its_inputs() {
    needs!("git");
    let text =
        units("").diff_after(4, &format!("{UNIT}\nunit live/web 'inputs = {{ size = 33 }}'"));
    has(&text, "1 new");
    has(&text, "33");
    assert!(!text.contains("orchid"), "{text}");
}

#[test]
fn a_file_of_values_gives_a_unit_its_values() {
    needs!("git");
    let site = units(
        "unit live/web 'inputs = { size = values.size }'; put live/web/terragrunt.values.hcl 'size = 3'",
    );
    let text = site.diff_after(4, "sed -i s/3/4/ live/web/terragrunt.values.hcl");
    has(&text, "1 of 3 stacks changes");
    has(&text, "3 → 4");
    has(&text, "live/web/terragrunt.values.hcl:1");
}

#[test]
fn a_stack_with_other_gaps_switches_no_check_off() {
    needs!("git");
    let site = repository(
        r#"put app/main.tf 'variable "size" {}' 'variable "bucket" {}' 'output "a" { value = [var.size, var.bucket] }'
        put app/live.tfvars 'size = 8'; put app/test.tfvars 'size = 1'; put app/state.tfvars 'bucket = "a"'"#,
    );
    site.run(r#"echo 'variable "zone" {}' >>app/main.tf; echo 'zone = "a"' >>app/test.tfvars"#);
    site.says(4, "strata diff --fail-on errors", "`var.zone` has no value here");
}

#[test]
fn a_wrong_template_fails_its_unit_and_destroys_nothing() {
    needs!("git");
    let site = repository(
        r#"put units/db/terragrunt.hcl ''; put units/db/main.tf 'resource "terraform_data" "db" {}'
        put live/terragrunt.stack.hcl 'unit "db" {' 'source = "../units/db"' 'path = "db"' 'depends_on = [unit.db]' '}'"#,
    );
    let text = site.diff_after(4, "sed -i s,units/db,units/bd, live/*");
    assert!(text.starts_with("1 stack fails; 1 of "), "{text}");
    has(&text, "live/terragrunt.stack.hcl:2");
    assert!(!text.contains("destroys"), "{text}");
}

#[test]
fn the_values_of_a_helm_release_are_compared_by_path() {
    needs!("git");
    let site = repository(
        r#"put app/main.tf 'resource "helm_release" "a" {' 'values = [yamlencode({ web = { port = 80 } })]' '}'"#,
    );
    has(&site.diff_after(4, "sed -i s/80/81/ app/main.tf"), "values.web.port: 80 → 81");
}

#[test]
fn a_new_element_of_a_list_leaves_the_instances_of_the_others() {
    needs!("git");
    let site = units(
        r#"put modules/lb/main.tf 'variable "all" { type = list(object({ name = string, size = number })) }' \
            'resource "terraform_data" "lb" {' \
            'for_each = { for lb in var.all : lb.name => lb }' 'input = each.value.size' '}'
        put lb/terragrunt.hcl 'terraform { source = "../modules/lb" }' 'dependency "db" { config_path = "../live/db" }' \
            'inputs = { all = [' '{ name = "old", size = dependency.db.outputs.size },' '] }'"#,
    );
    let add = r#"sed -i '/"old"/{p; s/old/new/; s/size }/size + 1 }/}' lb/*"#;
    let text = site.diff_after(4, add);
    assert!(text.contains(r#"lb["new"]"#) && !text.contains(r#"lb["old"]"#), "{text}");
    has(&site.diff_after(4, "git restore .; sed -i 's/size }/size + 1 }/' lb/*"), r#"lb["old"]"#);
}

#[test]
fn a_new_unit_that_fails_is_new_too() {
    needs!("git");
    let new =
        r#"put live/web/terragrunt.hcl 'include { path = find_in_parent_folders("rot.hcl") }'"#;
    let text = units("").diff_after(4, new);
    assert!(text.starts_with("1 stack fails; 1 of 3 stacks changes; 1 new\n"), "{text}");
    has(&text, "`rot.hcl`");
}

#[test]
fn one_unknown_member_leaves_the_rest_of_a_tried_file_known() {
    needs!("git");
    let site = units(
        r#"put shared.hcl 'locals {' 'account = get_aws_account_id()' 'web = { size = 3 }' '}'
        unit live/web 'locals { shared = try(read_terragrunt_config("../../shared.hcl"), {}) }' \
            'inputs = try(local.shared.locals.web, {})'"#,
    );
    let text = site.diff_after(4, "sed -i s/3/4/ shared.hcl");
    assert!(text.starts_with("1 of 3 stacks changes\n"), "{text}");
    has(&text, "3 → 4");
}

/// Terragrunt 1.0 refuses and accepts the same.
#[test]
fn try_hides_no_reference_that_locals_cannot_have() {
    needs!("git");
    let site = units("");
    let gate_with = |expression: &str| {
        format!(
            r#"{UNIT}; unit live/db 'locals {{' 'a = "a"' 'b = {expression}' '}}'
            strata diff --fail-on errors"#
        )
    };
    for (expression, message) in [
        ("try(dependency.a.outputs.n, 1)", "a local cannot use `dependency`"),
        ("true ? 1 : var.size", "a local cannot use `var`"),
        ("can(local.c)", "`local.c` is not defined"),
        ("local[local.a]", "by its name"),
        (r#"local["a"]"#, "by its name"),
    ] {
        site.says(4, &gate_with(expression), message);
    }
    site.run(&gate_with("try(include.a, values.a, feature.a.value, [for x in [local.a] : x])"));
}

#[test]
fn a_config_that_git_ignores_puts_no_other_file_in_doubt() {
    needs!("git");
    let site = units(
        r#"put .gitignore account.hcl; put notes.yaml 'a: 1'
        unit live/web 'inputs = read_terragrunt_config(find_in_parent_folders("account.hcl")).locals'"#,
    );
    let text = site.expect(0, "put notes.yaml 'a: 2'; strata diff");
    assert!(!text.contains("may read"), "{text}");
    site.says(
        4,
        "put account.hcl 'locals { size = 2 }'; git add -f account.hcl; strata diff",
        "live/web",
    );
}

#[test]
fn a_lookup_fails_for_a_value_with_an_unknown_part() {
    needs!("git");
    let site = repository(
        r#"put shop/main.tf 'terraform {' 'backend "s3" {}' '}' 'resource "aws_vpc" "main" {}' \
            'locals { net = { name = "shop", id = aws_vpc.main.id } }'
        put live/terragrunt.hcl 'terraform { source = "../modules/app" }' \
            'inputs = { size = 1, peer = run_cmd("id") }'"#,
    );
    site.says(1, "strata lookup var.peer --node live", "`var.peer` is unknown");
    site.says(1, "strata lookup var.peer --node live --explain", "`var.peer` is unknown");
    site.says(1, "strata lookup var.peer --hosts", "not known for all hosts");
    site.says(1, "strata lookup local.net --node shop", "it depends on `aws_vpc.main.id`");
    site.says(0, "strata lookup local.net.name --node shop --quiet", "shop");
}

#[test]
fn a_name_that_unknown_generated_code_may_declare_is_no_error() {
    needs!("git");
    let site = units("true");
    site.run(
        r#"put new/main.tf 'output "organization" { value = var.organization }'
        put new/terragrunt.hcl 'generate "variables" {' 'path = "variables.tf"' 'if_exists = "overwrite"' \
            'contents = <<-END' 'variable "organization" { default = "acme" }' \
            'variable "account" { default = "${get_aws_account_id()}" }' END '}'"#,
    );
    site.says(0, "strata diff --fail-on errors", "1 new");
    let known = "sed -i 's/.{get_aws_account_id()}/1/; s/organization/org/' new/terragrunt.hcl";
    site.says(4, &format!("{known}; strata diff --fail-on errors"), "has no `var.organization`");
}

#[test]
fn shared_settings_do_not_become_a_unit_with_the_end_of_their_last_one() {
    needs!("git");
    let site = units(
        r#"put cloud/terragrunt.hcl 'locals { a = read_terragrunt_config(find_in_parent_folders("account.hcl")) }'
        put cloud/one/account.hcl 'locals { id = 1 }'
        put cloud/one/app/terragrunt.hcl 'include { path = find_in_parent_folders() }'
        put cloud/one/app/main.tf 'output "a" { value = 1 }'"#,
    );
    site.run("rm -r cloud/one; commit");
    for revisions in ["HEAD~ HEAD", "HEAD HEAD~"] {
        site.says(0, &format!("strata diff --fail-on errors {revisions}"), "1 of 3 stacks");
    }
}

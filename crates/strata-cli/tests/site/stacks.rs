//! A Terraform repository as a site. `tools/laws/stacks.py` compares it with `tofu plan`.

use crate::Scratch;
use crate::layered::SERVE;

/// Commits `examples/stacks` after the script `setup`.
fn stacks(setup: &str) -> Option<Scratch> {
    let site = Scratch::with(&["git", "curl"])?;
    site.run(&format!(
        "rm -rf ./* ./.[a-z]*; cp -R \"$PROJECT/examples/stacks/.\" .\n{setup}\ncommit"
    ));
    Some(site)
}

impl Scratch {
    /// Runs a script and then `strata diff`, and undoes the change.
    #[track_caller]
    pub(crate) fn diff_after(&self, status: i32, change: &str) -> String {
        let text = self.expect(status, &format!("{change}\nstrata diff"));
        self.run("git add -A; git reset -q --hard");
        text
    }

    #[track_caller]
    pub(crate) fn to_plan_after(&self, change: &str) -> Vec<String> {
        let text = self.run(&format!("{change}\nstrata diff --to-plan --quiet"));
        self.run("git add -A; git reset -q --hard");
        text.lines().filter_map(|it| Some(it.rsplit_once("  # ")?.1.to_owned())).collect()
    }
}

#[track_caller]
pub(crate) fn has(text: &str, wanted: &str) {
    assert!(text.contains(wanted), "no `{wanted}` in\n{text}");
}

#[test]
fn moves_are_no_removals() {
    let remote = r#"module "far" { source = "acme/far/aws" }"#;
    let Some(site) = stacks(&format!(
        r#"put one/main.tf 'resource "aws_vpc" "a" {{ cidr_block = "10.0.0.0/8" }}'; put one/far.tf '{remote}'"#
    )) else {
        return;
    };
    let rename = r#"sed -i 's/"a"/"b"/' one/main.tf"#;
    let moved = |from, to| format!("put one/moved.tf 'moved {{' 'from = {from}' 'to = {to}' '}}'");
    let removed = |from| {
        format!(
            "put one/gone.tf 'removed {{' 'from = {from}' 'lifecycle {{ destroy = false }}' '}}'"
        )
    };
    has(
        &site.diff_after(4, rename),
        "destroys 1 resource\n\n1 stack  one\n  - aws_vpc.a  DESTROYED",
    );
    for (change, wanted) in [
        (
            format!("{rename}; {}", moved("aws_vpc.a", "aws_vpc.b")),
            "aws_vpc.b  moved from aws_vpc.a",
        ),
        (
            r"sed -i 's/{ /{\ncount = 1\n/; s/ }/\n}/' one/main.tf".to_owned(),
            "aws_vpc.a[0]  moved from aws_vpc.a",
        ),
        (
            format!(": >one/main.tf; {}", moved("aws_vpc.a", "module.far.aws_vpc.a")),
            "~ aws_vpc.a  moved to module.far.aws_vpc.a",
        ),
        (
            "sed -i 's/{ /{\\ncount = length(module.far.all)\\n/; s/ }/\\n}/' one/main.tf"
                .to_owned(),
            "? aws_vpc.a  gone",
        ),
        (
            r#"put one/b.tf 'resource "aws_vpc" "b" {}' 'import {' 'to = aws_vpc.b' 'id = "v-1"' '}'"#.to_owned(),
            "+ aws_vpc.b  imported",
        ),
        (format!(": >one/main.tf; {}", removed("aws_vpc.a")), "~ aws_vpc.a  no longer managed"),
        (format!("rm one/far.tf; {}", removed("module.far.aws_vpc.inner")), "? module.far  gone"),
    ] {
        let text = site.diff_after(4, &change);
        has(&text, wanted);
        assert!(!text.contains("destroys"), "{text}");
    }
}

#[test]
fn only_what_is_sure_to_go_is_destroyed() {
    let Some(site) = stacks("") else { return };
    let moved =
        |to| format!("put shop/moved.tf 'moved {{' 'from = aws_instance.web[0]' 'to = {to}' '}}'");
    let rename = r#"sed -i 's/"web"/"app"/' shop/main.tf"#;
    let text = site.diff_after(4, &format!("{rename}; {}", moved("aws_instance.app[0]")));
    has(&text, "destroys 3 resources");
    let text = site.diff_after(
        4,
        r#"sed -i 's/"orders" {/"db" {\ncount = 1/' shop/main.tf
        put shop/moved.tf 'moved {' 'from = aws_db_instance.orders' 'to = aws_db_instance.db' '}'"#,
    );
    has(&text, "aws_db_instance.orders  DESTROYED");
    for change in ["s|../../modules/zone|git::https://git.example/zone|", r"s/{/{\ncount = 1/"] {
        let text = site.diff_after(4, &format!("sed -i '{change}' dns/live/main.tf"));
        has(&text, "? module.zone.aws_route53_zone.this  gone");
    }
}

#[test]
fn a_stack_outlives_what_its_guess_rests_on() {
    let Some(site) = stacks(
        r#"put vars/live.tfvars 'memory = 8'; put vars/test.tfvars 'memory = 1'
        put app/settings.tf 'terraform { required_version = "~> 1.8" }' 'variable "memory" { default = 2 }'
        put app/main.tf 'resource "aws_instance" "a" { memory = var.memory }'"#,
    ) else {
        return;
    };
    for (change, wanted) in [
        (": >vars/live.tfvars", "memory: 8 → 2"),
        ("sed -i s/memory/memroy/ vars/live.tfvars", "memory: 8 → 2"),
        ("echo 'tags = {' >>vars/live.tfvars", "starts failing"),
        ("echo 'locals {' >>app/main.tf", "starts failing"),
        ("rm app/main.tf", "DESTROYED"),
    ] {
        has(&site.diff_after(4, change), wanted);
        assert_eq!(site.to_plan_after(change)[0], "app:live");
    }
    site.says(4, "echo 'tags = {' >>vars/live.tfvars; strata lint", "vars/live.tfvars:");
}

#[test]
fn other_workspaces_and_options_of_atlantis_count() {
    let Some(site) = stacks(
        r#"put spaces/main.tf 'output "a" { value = terraform.workspace == "live" }' \
            'output "b" { value = startswith(terraform.workspace, "pr-") ? 3 : 1 }'
        put paid/main.tf 'variable "plan" { default = "none" }' 'variable "on" { default = false }' \
            'output "a" { value = var.plan }' 'output "b" { value = var.on ? 3 : 1 }'
        put atlantis.yaml 'projects: [{dir: paid, workflow: w}]' \
            'workflows: {w: {plan: {steps: [plan: {extra_args: [-var, plan=gold, "-var=on=$ON"]}]}}}'"#,
    ) else {
        return;
    };
    assert_eq!(site.to_plan_after("sed -i s/3/4/ spaces/main.tf"), ["spaces"]);
    assert_eq!(site.to_plan_after("sed -i s/3/4/ paid/main.tf"), ["paid"]);
    has(&site.diff_after(4, "sed -i s/gold/iron/ atlantis.yaml"), r#""gold" → "iron""#);
    site.says(0, "sed -i s/3/4/ paid/main.tf; strata diff --to-plan", "plan -var 'plan=gold')");
}

#[test]
fn the_instances_of_a_resource_name_workspaces() {
    let Some(site) = stacks(
        r#"put spaces/main.tf 'resource "a_network" "main" { for_each = toset(["blue", "green"]) }' \
            'resource "a_job" "job" {' 'network = a_network.main[terraform.workspace].id' 'size = 3' '}'"#,
    ) else {
        return;
    };
    assert_eq!(site.to_plan_after("sed -i s/3/4/ spaces/main.tf"), ["spaces:blue", "spaces:green"]);
}

#[test]
fn a_path_may_be_absolute_or_lead_through_links() {
    let Some(site) = stacks(
        r#"put dns/live/paths.tf 'output "a" { value = file("${path.cwd}/note.md") }' \
            'data "local_file" "b" { filename = "${abspath(path.root)}/../../data/b.json" }'
        put dns/live/note.md old; put data/b.json 1; put dns/test/terraform.tfvars.json {}
        put .parts/a.txt 'output "c" { value = 1 }'; put .parts/b.txt 'output "c" { value = 2 }'
        ln -s a.txt .parts/current; ln -s ../../.parts/current dns/test/part.tf"#,
    ) else {
        return;
    };
    assert_eq!(site.to_plan_after("echo new >dns/live/note.md"), ["dns/live"]);
    assert_eq!(site.to_plan_after("echo 2 >data/b.json"), ["dns/live"]);
    assert_eq!(site.to_plan_after("ln -sf b.txt .parts/current"), ["dns/test"]);
    let with_mark = r"printf '\357\273\277{}' >dns/test/terraform.tfvars.json";
    assert_eq!(site.to_plan_after(with_mark), ["dns/test"]);
}

#[test]
fn the_path_of_a_linked_module_is_that_of_its_target() {
    let Some(site) = stacks(
        r#"put modules/a/net/main.tf 'output "a" { value = file("${path.module}/../net.txt") }'
        put modules/b/net/main.tf 'output "a" { value = "b" }'; put modules/a/net.txt old
        put app/main.tf 'module "net" { source = "./net" }' 'output "a" { value = module.net.a }'
        ln -s ../modules/a/net app/net"#,
    ) else {
        return;
    };
    assert_eq!(site.to_plan_after("echo new >modules/a/net.txt"), ["app"]);
    assert_eq!(site.to_plan_after("ln -sfn ../modules/b/net app/net"), ["app"]);
}

#[test]
fn data_may_name_a_file_of_another_stack() {
    let Some(site) = stacks(
        r#"put dns/live/zone.txt old
        put near/main.tf 'output "a" { value = file(jsondecode(file("in/a.json")).path) }'
        put near/in/a.json '{"path": "../dns/live/zone.txt"}'
        put far/main.tf 'output "a" { value = templatefile(trimspace(file(".hidden/name")), {}) }'
        put far/.hidden/name ../parts/a.tftpl; put parts/a.tftpl '${file("../dns/live/zone.txt")}'
        put chain/main.tf 'output "a" { value = templatefile("../parts/a.tftpl", {}) }'
        put page/main.tf 'output "a" { value = templatefile("a.md", {}) }'; cp parts/a.tftpl page/a.md
        put cut/main.tf 'output "a" { value = file(replace(abspath(path.root), "/cut$/", "dns/live/zone.txt")) }'
        put other/main.tf 'output "a" { value = file("own.txt") }'; put other/own.txt ../parts/b"#,
    ) else {
        return;
    };
    assert_eq!(
        site.to_plan_after("echo new >dns/live/zone.txt"),
        ["chain", "cut", "far", "near", "page"]
    );
}

#[test]
fn settings_show_their_values() {
    let Some(site) = stacks(
        r#"put shop/settings.tf 'terraform { required_version = "~> 1.8" }' 'resource "aws_vpc" "a" {' \
            'lifecycle { prevent_destroy = true }' '}'
        put dns/live/.terraform.lock.hcl 'provider "registry.opentofu.org/hashicorp/aws" { version = "5.1.0" }'"#,
    ) else {
        return;
    };
    let text = site.diff_after(
        4,
        "sed -i 's/1.8/1.9/; s/true/false/' shop/settings.tf; sed -i s/5.1/6.0/ dns/live/.terraform.lock.hcl",
    );
    has(&text, r#"terraform  required_version: "~> 1.8" → "~> 1.9""#);
    has(&text, "aws_vpc.a.lifecycle  prevent_destroy: true → false");
    has(&text, r#""5.1.0" → "6.0.0""#);
    site.run(r"sed -i 's/^lifecycle/count = var.servers > 2 ? 1 : 0\n&/' shop/settings.tf; commit");
    has(
        &site.diff_after(4, "sed -i s/true/false/ shop/settings.tf"),
        "1 of 5 stacks changes, 2 may",
    );
}

#[test]
fn one_module_shows_the_versions_of_its_providers() {
    let Some(site) = stacks(
        r#"rm -rf ./*; put main.tf 'output "a" { value = 1 }'
        put .terraform.lock.hcl 'provider "registry.opentofu.org/hashicorp/aws" {' 'version = "5.1.0"' 'hashes = ["h1:a"]' '}'"#,
    ) else {
        return;
    };
    has(&site.diff_after(4, "sed -i s/5.1/6.0/ .terraform.lock.hcl"), r#""5.1.0" → "6.0.0""#);
    let text = site.diff_after(4, "sed -i s/5.1/6.0/ .terraform.lock.hcl; sed -i s/1/2/ main.tf");
    has(&text, r#""5.1.0" → "6.0.0""#);
    has(&text, "1 → 2");
    site.diff_after(0, "sed -i s/h1:a/h1:b/ .terraform.lock.hcl");
    let edit = "sed -i s/5.1/6.0/ .terraform.lock.hcl; sed -i s/1/2/ main.tf";
    let text = site.expect(4, &format!("git checkout -q .; {edit}; strata diff --key output.a"));
    assert!(text.contains("1 → 2") && !text.contains("6.0.0"), "{text}");
}

#[test]
fn a_variable_may_have_the_name_of_a_kind_of_address() {
    let Some(site) = stacks(
        r#"rm -rf ./*; put main.tf 'variable "module" {}' 'terraform {' 'backend "s3" {}' '}'
        put live.tfvars 'module = { name = "shop" }'; put test.tfvars 'module = { name = "trial" }'"#,
    ) else {
        return;
    };
    let text = site.expect(0, "strata lookup var.module.name --hosts");
    has(&text, "shop");
    has(&text, "trial");
}

#[test]
fn a_nested_block_shows_what_changes_inside_it() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "k8s_pod" "a" {' 'spec {' 'limits { memory = "2Gi" }' '}' \
            'rule {' 'name = "a"' 'port = 1' 'on = true' '}' '}'"#,
    ) else {
        return;
    };
    let change = r#"sed -i 's/2Gi/4Gi/; s/port = 1/port = 2/; s/^rule {/rule { name = "new" }\n&/' one/main.tf"#;
    let text = site.diff_after(4, change);
    has(&text, r#"spec.limits.memory  "2Gi" → "4Gi""#);
    has(&text, "rule[a].port        1 → 2");
    has(&text, r#"rule                gains {"name":"new"}"#);
}

#[test]
fn an_installed_module_counts_only_while_it_fits_the_call() {
    let Some(site) = stacks(
        r#"echo .terraform >.gitignore
        put far/main.tf 'module "net" {' 'source = "acme/net/aws"' 'version = "~> 2.1"' 'size = 1' '}'
        put far/.terraform/modules/net/main.tf 'variable "size" {}' 'resource "aws_vpc" "v" { size = var.size * 8 }'
        put far/.terraform/modules/modules.json '{"Modules": [{"Key": "net", "Version": "2.4.0",' \
            '"Source": "registry.opentofu.org/acme/net/aws", "Dir": ".terraform/modules/net"}]}'"#,
    ) else {
        return;
    };
    let resize = "sed -i 's/size = 1/size = 2/' far/main.tf";
    has(&site.diff_after(4, resize), "module.net.aws_vpc.v  size: 8 → 16");
    let text = site.diff_after(4, &format!("{resize}; sed -i s/2.1/3.0/ far/main.tf"));
    has(&text, r#"version  "~> 2.1" → "~> 3.0""#);
    assert!(!text.contains("aws_vpc"), "{text}");
}

#[test]
fn a_file_reaches_the_stacks_that_may_read_it() {
    let Some(site) = stacks(
        r#"put shop/files.tf 'resource "aws_s3_object" "a" {' 'content = file("notes/${var.servers}.txt")' \
            'key = "env/${aws_db_instance.orders.id}"' '}'
        for n in 1 2 3; do put shop/notes/$n.txt old; done; put shop/run.sh old; put lambda/code.py old
        put dns/test/zip.tf 'data "archive_file" "a" { source_dir = "../../lambda" }'
        put dns/live/more.tf 'module "absent" { source = "./vendor/more" }'"#,
    ) else {
        return;
    };
    let all_shops = ["shop:live", "shop:staging", "shop:test"];
    assert_eq!(site.to_plan_after("echo new >shop/notes/2.txt"), ["shop:staging"]);
    assert_eq!(site.to_plan_after("echo new >shop/run.sh"), all_shops);
    assert_eq!(site.to_plan_after("echo new >lambda/code.py"), ["dns/test"]);
    assert_eq!(site.to_plan_after("sed -i s/30/31/ shop/env/live.tfvars"), ["shop:live"]);
    assert_eq!(site.to_plan_after("put shop/env/sandbox.tfvars 'servers = 1'"), ["shop:sandbox"]);
    has(&site.diff_after(0, "put README.md new; echo '# A' >>shop/main.tf"), "no stack changes");
}

#[test]
fn what_was_not_compared_is_named() {
    let Some(site) = stacks(r#"put modules/queue/main.tf 'resource "aws_sqs_queue" "a" {}'"#)
    else {
        return;
    };
    let text = site.diff_after(1, r#"sed -i 's/"a"/"b"/' modules/queue/main.tf"#);
    has(&text, "no stack here calls: `modules/queue`");
    has(&site.diff_after(4, "rm -r dns/test"), "the stack is gone");
    site.run(r#"echo 'output "broken" { value = { a = 1 }[var.size] }' >>shop/main.tf; commit"#);
    let change = "echo 'unused = 1' >>shop/env/test.tfvars";
    has(&site.diff_after(4, change), "a value fails on both sides");
    assert_eq!(site.to_plan_after(change), ["shop:test"]);
    // The stack is a guess that evaluates on neither side, so its new error is only a doubt.
    has(&site.diff_after(4, "sed -i s/2/0/ shop/env/staging.tfvars"), "may start failing");
}

#[test]
fn the_top_alone_is_one_module_unless_a_revision_has_more_stacks() {
    let Some(site) = stacks(r#"rm -r shop dns; put main.tf 'output "a" { value = 1 }'"#) else {
        return;
    };
    has(&site.diff_after(4, "sed -i s/1/2/ main.tf"), "1 difference between HEAD and");
    site.run("mkdir examples; cp main.tf examples; commit");
    has(&site.diff_after(0, "sed -i s/1/2/ examples/main.tf"), "not the changes in `examples`");
    site.run("mkdir more; cp main.tf more; commit");
    has(&site.diff_after(4, "rm -r more"), "the stack is gone");
}

#[test]
fn a_directory_of_variable_files_belongs_to_the_module_above() {
    let Some(site) = stacks("true") else { return };
    site.says(
        4,
        "cd shop/env; sed -i s/m5.large/m6.large/ live.tfvars; strata diff",
        "1 of 3 stacks changes",
    );
}

#[test]
fn errors_speak_of_stacks() {
    let Some(site) = stacks("true") else { return };
    site.says(2, "strata lookup size --node none", "no stack matches");
    site.says(2, "strata diff --node none", "no stack matches");
    site.says(3, "strata lookup none", "no stack has");
}

#[test]
fn puppet_and_terraform_share_a_repository() {
    let Some(site) = stacks(r#"cp -R "$PROJECT/examples/puppet/." ."#) else { return };
    let hosts = site.run("strata hosts");
    has(&hosts, "web1");
    has(&hosts, "shop:live");
    has(&site.run("strata lookup var.size --node shop:live"), "m5.large");
    site.says(4, "strata diff --between shop:test shop:live", "m5.large");
    let change = "sed -i s/m5.large/m6.large/ shop/env/live.tfvars";
    assert!(site.diff_after(4, change).starts_with("1 of 5 stacks changes"));
    for command in ["strata diff --facts facts", "cd data; strata diff", "cd shop/env; strata diff"]
    {
        site.says(4, &format!("{change}; {command}"), "m6.large");
    }
    site.says(1, "cd dns/live; strata diff", "not read  shop/env/live.tfvars");
    site.says(0, "cd modules/zone; strata search port --format json", "profile::web::port");
    has(&site.diff_after(1, "rm -r dns modules shop"), "dns/");
    let both = format!("{change}; sed -i s/443/8443/ data/roles/web.yaml");
    has(&site.diff_after(4, &both), "1 of 2 hosts changes");
    site.says(4, &format!("{both}; strata diff --json"), r#"{"hosts":7,"changed":2,"#);
    let by_keys = site.expect(4, "strata diff --key 'profile::*' --key var.size");
    has(&by_keys, "8443");
    has(&by_keys, "m6.large");
    site.says(
        0,
        "strata search m6.large --format json | tr -d ' \n'",
        r#""value":"m6.large","readers":1,"hosts":1,"site":"stacks"}"#,
    );

    site.run(
        "echo 'unread = 1' >>shop/env/live.tfvars; echo 'profile::web::prot: 1' >>data/common.yaml",
    );
    for format in ["text", "concise", "json", "sarif", "github", "gitlab", "junit"] {
        let findings = site.expect(4, &format!("strata lint --format {format}"));
        has(&findings, "live.tfvars");
        has(&findings, "common.yaml");
    }
}

#[test]
fn the_option_for_stacks_wins_over_the_variables_of_terraform() {
    let Some(site) = stacks("rm -r dns modules; mv shop/* .; rmdir shop") else { return };
    site.run("sed -i s/m5.large/m6.large/ env/live.tfvars");
    site.says(4, "TF_VAR_other=1 strata diff --stacks", "1 of 3 stacks changes");
}

#[test]
fn the_site_file_corrects_the_guess_from_any_directory() {
    let Some(site) = stacks("mkdir infra; mv shop dns modules infra; cd infra; strata init; cd ..")
    else {
        return;
    };
    site.run(r#"sed -i 's|, "shop/env/live.tfvars"|, "shop/env/test.tfvars"|' infra/strata.toml"#);
    site.says(4, "cd infra/shop; strata diff", "1 of 5 stacks changes");
    site.says(0, "cd infra/shop; strata diff --to-plan", "(cd . && tofu plan -var-file=env/common");
    site.says(0, "cd infra; strata test", "for 5 stacks: 1 passed");
}

#[test]
fn a_name_from_a_pull_request_stays_text_in_the_command() {
    let Some(site) = stacks("") else { return };
    site.run(r#"cp shop/env/test.tfvars "shop/env/a'\$(touch hit) b.tfvars"; git add -A"#);
    let text = site.run(
        r#"tofu() { printf '<%s>' "$@"; }; eval "$(strata diff --to-plan --quiet)"; test ! -e hit"#,
    );
    has(&text, "<-var-file=env/a'$(touch hit) b.tfvars>");
}

#[test]
fn no_command_shows_a_secret() {
    let Some(site) = stacks(
        r#"put shop/boot.tftpl 'connect ${host} ${pin} old'
        put shop/secret.tf 'variable "pin" { sensitive = true }' 'variable "db_password" {' 'validation {' \
            'condition = length(var.db_password) < 20' 'error_message = "Not ${var.db_password}."' '}' '}' \
            'output "encoded" { value = base64encode(var.db_password) }' \
            'resource "aws_instance" "a" {' 'password = var.db_password' \
            'user_data = templatefile("boot.tftpl", { host = aws_db_instance.orders.address, pin = var.pin })' \
            'tags = merge(aws_db_instance.orders.tags, { api_token = "orchid-5555" })' '}'
        echo 'pin = "orchid-1111"' >>shop/env/common.tfvars; echo 'db_password = "orchid-2222"' >shop/terraform.tfvars"#,
    ) else {
        return;
    };
    site.run("sed -i s/orchid-/orchid-9/ shop/env/common.tfvars shop/*.tf*; sed -i s/old/new/ shop/boot.tftpl");
    let text = site.run(&format!(
        "{SERVE}
        for format in text markdown json; do strata diff --format $format --verbose || test $? = 4; done
        strata lookup var.pin --hosts; strata lookup var.pin --node shop:test --explain; strata search 1111 || test $? = 3
        get keys/pin; get files/shop/env/common.tfvars
        for _ in $(seq 200); do get compare/revisions | grep 'stacks change' && break; sleep 0.05; done"
    ));
    has(&text, "(sensitive)");
    let text = text + &site.expect(4, "sed -i s/2222/22222222222222/ shop/*.tfvars; strata lint");
    let is_leak = |line: &&str| line.contains("orchid") || line.contains("b3JjaGlk");
    let leaks: Vec<_> = text.lines().filter(is_leak).collect();
    assert!(leaks.is_empty(), "{leaks:?}");
}

#[test]
fn the_explorer_follows_the_stacks() {
    let Some(site) = stacks("") else { return };
    let text = site.run(&format!(
        r"sed -i s/t3.small/t3.medium/ shop/env/common.tfvars; {SERVE}
        get hosts; get hosts/shop:live; get keys/size; get findings
        for _ in $(seq 200); do get compare/revisions | grep 'stacks change' && break; sleep 0.05; done
        cp shop/env/test.tfvars shop/env/sandbox.tfvars
        for _ in $(seq 200); do get hosts | grep shop:sandbox && break; sleep 0.05; done"
    ));
    for wanted in ["5 stacks", "m5.large", "2 of 5 stacks change", "shop:sandbox"] {
        has(&text, wanted);
    }
}

#[test]
fn a_sketch_takes_the_place_of_only_its_placeholder() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_a" "a" {}' 'resource "x_a" "b" {}' 'resource "x_b" "c" {' 'ids = ["1"]' 'effect = "Allow"' '}' \
        'resource "x_c" "old" {}' 'resource "x_user" "u" {' 'for_each = { ann = [x_a.a.name] }' 'groups = each.value' '}'"#,
    ) else {
        return;
    };
    let change = r#"sed -i 's/"1"/&, x_a.a.id/; s/Allow/Deny/; /old/d; s/name]/&, bob = [x_a.b.name, x_a.b.arn]/' one/main.tf"#;
    for text in [
        site.diff_after(4, change),
        site.expect(4, &format!("git checkout -q .; {change}; strata diff --module one")),
    ] {
        for wanted in ["x_c.old  DESTROYED", "Deny", "${x_a.b.name}"] {
            has(&text, wanted);
        }
        assert!(text.matches("x_a.a.id").count() == 1 && !text.contains("x_a.a.name"), "{text}");
    }
}

#[test]
fn a_trust_condition_and_the_code_of_a_failing_block_are_shown() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_role" "a" { test = { "token.example.com:sub" = "repo:old" } }' \
        'resource "x_vm" "b" {' 'size = "old-size"' 'boot = file("absent")' '}'"#,
    ) else {
        return;
    };
    let text = site.diff_after(4, "sed -i s/old/new/ one/main.tf");
    has(&text, "repo:new");
    has(&text, "new-size");
}

#[test]
fn a_lost_instance_does_not_hide_a_lost_protection() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_db" "a" {' 'count = 2' 'lifecycle { prevent_destroy = true }' '}'"#,
    ) else {
        return;
    };
    has(
        &site.expect(4, "sed -i 's/2/1/; /lifecycle/d' one/main.tf; strata diff --module one"),
        "prevent_destroy",
    );
    has(&site.expect(4, "strata diff"), "prevent_destroy");
    let text = site.expect(4, "echo 'locals {}' >one/main.tf; strata diff --module one");
    assert!(text.contains("DESTROYED") && !text.contains("lifecycle"), "{text}");
}

#[test]
fn an_error_that_many_resources_lose_is_one_line() {
    let Some(site) = stacks(
        r#"put one/main.tf 'locals { size = [][0] }' 'resource "x_a" "a" { size = local.size }' 'resource "x_a" "b" { size = local.size }'"#,
    ) else {
        return;
    };
    let text = site.diff_after(4, r"sed -i 's/\[\]/[1]/' one/main.tf");
    assert!(text.matches("failing: the collection is empty").count() == 1, "{text}");
    has(&text, "in 2 x_a\n");
}

#[test]
fn an_error_in_a_module_that_may_have_no_instance_is_a_doubt() {
    let Some(site) = stacks(
        r#"put one/main.tf 'variable "n" {}' 'module "m" {' 'source = "./m"' 'count = var.n' '}'
        put one/m/main.tf 'variable "disk" { default = null }' 'resource "x_a" "a" { count = 1 }'"#,
    ) else {
        return;
    };
    let script = "sed -i 's/= 1/= var.disk.size/' one/m/main.tf; strata diff --fail-on errors";
    site.says(0, script, "may start failing");
}

#[test]
fn a_file_of_an_absent_submodule_is_unknown() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_vm" "a" {' 'count = 1' 'boot = templatefile("../tools/boot.sh", {})' '}'"#,
    ) else {
        return;
    };
    site.run(
        "mkdir tools; git update-index --add --cacheinfo 160000,$(git rev-parse HEAD),tools; commit",
    );
    let text = site.diff_after(4, "sed -i s/1/2/ one/main.tf");
    has(&text, "+ x_vm.a[1]  boot: (known after apply)");
    has(&text, "submodules that are not checked out");
    let text = site.diff_after(4, r#"echo 'resource "x_disk" "b" {}' >>one/main.tf"#);
    assert!(!text.contains("checked out"), "{text}");
    has(&site.diff_after(4, "sed -i 's|tools/boot|boot|' one/main.tf"), "starts failing");
}

#[test]
fn an_unread_module_and_an_open_move_are_named_as_such() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_a" "a" {}' 'resource "x_a" "b" {}' 'module "far" { source = "acme/far/aws" }' 'data "x_list" "all" {}'"#,
    ) else {
        return;
    };
    has(
        &site.diff_after(4, r#"sed -i '/far/d; /"b"/d' one/main.tf"#),
        "destroys 1 resource and 1 module\n",
    );
    let change = r#"sed -i 's/"a" {}/"c" { count = length(data.x_list.all.ids) }/' one/main.tf
        put one/moved.tf 'moved {' 'from = x_a.a' 'to = x_a.c[0]' '}'"#;
    has(&site.diff_after(4, change), "? x_a.a  moved to x_a.c[0]");
}

#[test]
fn a_guessed_secret_hides_only_its_own_lines_of_a_text() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_vm" "a" { boot = file("boot.yaml") }' 'variable "pin" {' 'default = "tulip-9"' 'sensitive = true' '}' \
            'resource "x_vm" "b" { boot = "${file("b.yaml")}${base64encode(var.pin)}" }'
        put one/b.yaml 'token: orchid-c' 'count: 1'
        put one/boot.yaml 'password: |' '  orchid-a' '  orchid-b' '  orchid-c' 'size: 1'"#,
    ) else {
        return;
    };
    for (change, wanted) in [("s/1/2/", "+size: 2"), ("s/-c/-d/", "~(sensitive)")] {
        let text = site.diff_after(4, &format!("sed -i {change} one/*.yaml"));
        has(&text, wanted);
        has(&text, "x_vm.b  boot: (sensitive) changed");
        assert!(!text.contains("orchid"), "{text}");
    }
}

/// `tofu plan` accepts such a module.
#[test]
fn a_dynamic_block_without_repetitions_cannot_fail() {
    let Some(site) = stacks(r#"put one/main.tf 'resource "x_a" "a" {' '}'"#) else { return };
    for (members, status) in [("", 0), ("1", 4)] {
        let block = format!(
            r#"'dynamic "b" {{' 'for_each = [{members}]' 'content {{ c = local.gone }}' '}}'"#
        );
        let change = format!(r#"put one/main.tf 'resource "x_a" "a" {{' {block} '}}'"#);
        site.expect(status, &format!("{change}; strata diff --fail-on errors"));
    }
}

#[test]
fn a_block_without_a_name_goes_by_its_role() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_a" "a" {' 'binding = [{ role = "reader", who = "ann" }, { role = "writer", who = "bob" }]' '}'"#,
    ) else {
        return;
    };
    has(&site.diff_after(4, "sed -i s/bob/cem/ one/main.tf"), "binding[writer].who");
}

#[test]
fn a_default_that_destroys_something_is_named() {
    let Some(site) = stacks(r#"put one/main.tf 'resource "x_a" "a" { count = 1 }'"#) else {
        return;
    };
    let change =
        r#"sed -i s/1/var.size/ one/main.tf; put one/size.tf 'variable "size" { default = 0 }'"#;
    has(&site.diff_after(4, change), "(its default;");
}

#[test]
fn a_move_does_not_hide_a_lost_protection() {
    let Some(site) = stacks(
        r#"put one/main.tf 'resource "x_db" "a" {' 'lifecycle { prevent_destroy = true }' '}'"#,
    ) else {
        return;
    };
    let change = r#"sed -i 's/"a"/"b"/; s/true/false/' one/main.tf
        put one/moved.tf 'moved {' 'from = x_db.a' 'to = x_db.b' '}'"#;
    has(&site.diff_after(4, change), "prevent_destroy");
}

#[test]
fn a_call_with_the_same_code_still_changes_with_the_files_that_it_reads() {
    let Some(site) = stacks(
        r#"put one/main.tf 'module "m" { source = "./m" }'; put one/m/parts/a.txt a; put one/other.tf ''
        put one/m/main.tf 'resource "a_b" "c" {' 'parts = fileset("${path.module}/parts", "*")' \
            'code = file("other.tf")' '}'"#,
    ) else {
        return;
    };
    for change in
        ["put one/m/parts/b.txt b", "rm one/m/parts/a.txt", "put one/other.tf 'locals {}'"]
    {
        has(&site.diff_after(4, change), "~ module.m.a_b.c");
    }
}

#[test]
fn a_key_of_a_variable_does_not_deny_its_effect() {
    let setup = r#"put one/main.tf 'variable "size" { default = 1 }' 'resource "aws_vpc" "a" { count = var.size }'"#;
    let Some(site) = stacks(setup) else { return };
    let text = site.expect(4, "sed -i s/1/2/ one/main.tf; strata diff --key var.size");
    has(&text, "1 → 2");
    assert!(!text.contains("no stack changes") && !text.contains("effect"), "{text}");
}

#[test]
fn a_key_selects_the_site_that_has_it() {
    let setup = "put chart/values.yaml 'db: {host: a}'; put chart/values-live.yaml 'size: 2'";
    let Some(site) = stacks(setup) else { return };
    site.expect(0, "strata diff --key db");
    has(
        &site.expect(4, "echo 'db: {host: b}' >chart/values.yaml; strata diff --key db"),
        "db.host",
    );
    site.expect(2, "strata diff --key bd");
}

#[test]
fn a_key_must_exist_even_if_no_change_reaches_it() {
    let setup = r#"put one/main.tf 'resource "aws_vpc" "only_here" { count = 2 }'
        put two/main.tf 'module "net" {' 'source = "./net"' 'size = 1' '}'
        put two/net/main.tf 'variable "size" {}' 'resource "aws_vpc" "a" { size = var.size }'"#;
    let Some(site) = stacks(setup) else { return };
    site.expect(0, "strata diff --key module.net");
    site.expect(0, "strata diff --key aws_vpc.only_here --node two");
    site.expect(2, "strata diff --key aws_vpc.gone --node two");
    has(&site.expect(4, "sed -i s/1/2/ two/main.tf; strata diff --key module.net"), "1 → 2");
    site.expect(0, "strata diff --key aws_vpc.only_here");
    has(
        &site.expect(2, "strata diff --key aws_vpc.only_here --key aws_vpc.gone"),
        "`aws_vpc.gone`",
    );
    site.expect(2, "strata diff --key aws_vpc.gone --fail-on errors");
    site.expect(2, "strata diff --module one --key aws_vpc.gone");
    // One side is enough.
    site.expect(4, "echo 'resource {' >one/main.tf; strata diff --key aws_vpc.only_here");
    site.expect(4, "rm -r one; strata diff --key aws_vpc.only_here");
}

#[test]
fn a_new_value_shows_the_text_around_its_unknown_part_but_no_secret() {
    let setup = r#"put one/main.tf 'resource "x_bucket" "b" {}' 'resource "x_policy" "p" {' \
        'rule { on = [x_bucket.b.arn] }' '#more' '}'"#;
    let Some(site) = stacks(setup) else { return };
    let grant = r#"put one/a.tf 'resource "x_grant" "g" { on = "${x_bucket.b.arn}/only/*" }'"#;
    has(&site.diff_after(4, grant), r#"on: "${x_bucket.b.arn}/only/*""#);
    let rule =
        r#"sed -i 's|#more|rule { on = [x_bucket.b.arn, "${x_bucket.b.arn}/logs"] }|' one/*"#;
    has(&site.diff_after(4, rule), r#"[(from x_bucket.b.arn),"${x_bucket.b.arn}/logs"]"#);

    let text = site.diff_after(
        4,
        r#"put one/a.tf 'locals { link = "${x_bucket.b.arn}?orchid-77" }' \
            'output "sum" { value = nonsensitive(sha1(sensitive(local.link))) }' \
            'resource "x_grant" "g" {' 'a = local.link' 'b = "pg://u:tulip-88@${x_bucket.b.host}"' '}'"#,
    );
    assert!(!text.contains("orchid") && !text.contains("tulip"), "{text}");
}

#[test]
fn another_way_to_the_same_attribute_is_no_certain_change() {
    let setup = r#"put one/main.tf 'resource "x_bucket" "b" {}' 'resource "x_bucket" "c" {}' \
        'resource "x_acl" "a" {' 'for_each = { pdf = x_bucket.b }' 'bucket = each.value.id' '}'"#;
    let Some(site) = stacks(setup) else { return };
    let refactoring = r"sed -i 's/value.id/value/; s/x_bucket.b }/x_bucket.b.id }/' one/*";
    has(&site.diff_after(4, refactoring), "1 of 6 stacks may change");
    has(
        &site.diff_after(4, "sed -i 's/x_bucket.b }/x_bucket.c }/' one/*"),
        "1 of 6 stacks changes",
    );
}

#[test]
fn a_known_key_is_destroyed_unless_an_unknown_one_may_replace_it() {
    let setup = r#"put one/main.tf 'data "x_host" "h" {}' 'locals { all = ["kept", "old", data.x_host.h.ip] }' \
        'resource "x_record" "r" { for_each = { for name in local.all : name => 1 } }'"#;
    let Some(site) = stacks(setup) else { return };
    let text = site.diff_after(4, "sed -i s/old/new/ one/*");
    has(&text, r#"- x_record.r["old"]  DESTROYED"#);
    has(&text, r#"+ x_record.r["new"]"#);
    for change in [
        r#"sed -i 's/"old"/data.x_host.h.name/' one/*"#,
        r#"sed -i 's/=> 1/& if name != "old" || data.x_host.h.on == true/' one/*"#,
        r#"sed -i s/old/new/ one/*; put one/a.tf 'moved {' 'from = x_record.r["old"]' 'to = x_record.r["new"]' '}'"#,
    ] {
        let text = site.diff_after(4, change);
        assert!(!text.contains("DESTROYED"), "{change}\n{text}");
    }
    site.run(
        r#"sed -i s/data.x_host.h.ip/var.more/ one/*; echo 'variable "more" {}' >one/b.tf; commit"#,
    );
    has(&site.diff_after(4, "sed -i s/old/new/ one/*"), r#"? x_record.r["old"]  gone"#);
}

#[test]
fn removed_blocks_do_not_pair_by_position() {
    let block =
        |name| format!("'removed {{' 'from = x_y.{name}' 'lifecycle {{ destroy = false }}' '}}'");
    let setup = format!("put dns/live/gone.tf {} {}", block("a"), block("b"));
    let Some(site) = stacks(&setup) else { return };
    let text = site.diff_after(4, &format!("put dns/live/gone.tf {} {}", block("b"), block("c")));
    has(&text, r#"gains {"from":"x_y.c""#);
    has(&text, r#"loses {"from":"x_y.a""#);
    assert!(!text.contains("x_y.b"), "{text}");
}

#[test]
fn code_whose_change_is_shown_is_compared() {
    let setup = r#"put one/main.tf 'module "a" { source = "./jobs/a" }' 'resource "x_y" "z" { prefix = "jobs/a" }'
        put one/jobs/a/main.tf 'locals { spare = 5 }' 'resource "x_y" "z" { size = 1 }'"#;
    let Some(site) = stacks(setup) else { return };
    let text = site.diff_after(4, "sed -i s/1/2/ one/jobs/a/*");
    assert!(text.contains("1 → 2") && !text.contains("not compared"), "{text}");
    // The provider may pack that directory.
    has(&site.diff_after(4, "sed -i s/5/6/ one/jobs/a/*"), "not compared");
}

#[test]
fn a_default_hides_no_change_if_the_variables_come_from_elsewhere() {
    let setup = r#"for root in one two; do put $root/s.json 1; put $root/main.tf 'variable "on" { default = false }' \
            'resource "x_y" "z" {' 'count = var.on ? 1 : 0' 'settings = file("s.json")' '}'; done
        put one/more.tf 'variable "stage" {}' 'resource "x_y" "a" { size = var.on ? 3 : 4 }'"#;
    let Some(site) = stacks(setup) else { return };
    has(&site.diff_after(4, "echo 2 >one/s.json"), "the defaults turn it off");
    has(&site.diff_after(0, "echo 2 >two/s.json"), "the changes in `two/s.json` have no effect");
    site.diff_after(0, "sed -i 's/var.on ? 3 : 4/!var.on ? 4 : 3/' one/more.tf");
}

//! A Terraform repository as a site. `tools/laws/stacks.py` compares it with `tofu plan`.

use crate::Scratch;
use crate::layered::SERVE;

/// `put FILE TEXT…` writes a line for each text.
const PUT: &str = r#"put() { mkdir -p "$(dirname "$1")"; f=$1; shift; printf '%s\n' "$@" >"$f"; }"#;

/// Commits `examples/stacks` after the script `setup`.
fn stacks(setup: &str) -> Option<Scratch> {
    let site = Scratch::with("git --version; curl --version")?;
    site.run(&format!(
        "{PUT}\nrm -rf ./* ./.[a-z]*; cp -R \"$PROJECT/examples/stacks/.\" .\n{setup}\ncommit"
    ));
    Some(site)
}

impl Scratch {
    /// Runs a script and then `strata diff`, and undoes the change.
    #[track_caller]
    fn diff_after(&self, status: i32, change: &str) -> String {
        let text = self.expect(status, &format!("{PUT}\n{change}\nstrata diff"));
        self.run("git add -A; git reset -q --hard");
        text
    }

    #[track_caller]
    fn to_plan_after(&self, change: &str) -> Vec<String> {
        let text = self.run(&format!("{PUT}\n{change}\nstrata diff --to-plan --quiet"));
        self.run("git add -A; git reset -q --hard");
        text.lines().filter_map(|it| Some(it.rsplit_once("  # ")?.1.to_owned())).collect()
    }
}

#[track_caller]
fn has(text: &str, wanted: &str) {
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
        (format!(": >one/main.tf; {}", removed("aws_vpc.a")), "~ aws_vpc.a  no longer managed"),
        (format!("rm one/far.tf; {}", removed("module.far.aws_vpc.inner")), "- module.far  was"),
    ] {
        let text = site.diff_after(4, &change);
        has(&text, wanted);
        assert!(!text.contains("destroys"), "{text}");
    }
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
    has(&text, r#"spec.0.limits.0.memory: "2Gi" → "4Gi""#);
    has(&text, "rule.1.port: 1 → 2");
    has(&text, r#"rule: gains {"name":"new"}"#);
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
    has(&text, r#"version: "~> 2.1" → "~> 3.0""#);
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
    let Some(site) = stacks(
        r#"put units/terragrunt.hcl '# shared'; put modules/queue/main.tf 'resource "aws_sqs_queue" "a" {}'
        put units/queue/terragrunt.hcl 'terraform { source = "../../modules//queue" }'
        put units/other/terragrunt.hcl 'inputs = { a = 1 }'"#,
    ) else {
        return;
    };
    has(&site.diff_after(1, "sed -i s/1/2/ units/other/*"), "Terragrunt: `units/other`;");
    let text = site.diff_after(1, r#"sed -i 's/"a"/"b"/' modules/queue/main.tf"#);
    has(&text, "Terragrunt: `units/queue`;");
    has(&text, "no stack here calls: `modules/queue`");
    has(&site.diff_after(4, "rm -r dns/test"), "the stack is gone");
    site.run(r#"echo 'output "broken" { value = { a = 1 }[var.size] }' >>shop/main.tf; commit"#);
    let change = "echo 'unused = 1' >>shop/env/test.tfvars";
    has(&site.diff_after(4, change), "a value fails on both sides");
    assert_eq!(site.to_plan_after(change), ["shop:test"]);
    has(&site.diff_after(4, "sed -i s/2/0/ shop/env/staging.tfvars"), "starts failing");
}

#[test]
fn the_top_alone_is_one_module_unless_a_revision_has_more_stacks() {
    let Some(site) = stacks(r#"rm -r shop dns; put main.tf 'output "a" { value = 1 }'"#) else {
        return;
    };
    has(&site.diff_after(4, "sed -i s/1/2/ main.tf"), "1 difference between HEAD and");
    site.run("mkdir more; cp main.tf more; commit");
    has(&site.diff_after(4, "rm -r more"), "the stack is gone");
}

#[test]
fn puppet_and_terraform_share_a_repository() {
    let Some(site) = stacks(r#"cp -R "$PROJECT/examples/puppet/." ."#) else { return };
    let hosts = site.run("strata hosts");
    has(&hosts, "web1");
    has(&hosts, "shop:live");
    has(&site.run("strata lookup var.size --node shop:live"), "m5.large");
    let change = "sed -i s/m5.large/m6.large/ shop/env/live.tfvars";
    assert!(site.diff_after(4, change).starts_with("1 of 5 stacks changes"));
    let both = format!("{change}; sed -i s/443/8443/ data/roles/web.yaml");
    has(&site.diff_after(4, &both), "1 of 2 hosts changes");
    site.says(4, &format!("{both}; strata diff --json"), r#""stacks":{"hosts":5,"changed":1,"#);
}

#[test]
fn the_site_file_corrects_the_guess_from_any_directory() {
    let Some(site) = stacks("mkdir infra; mv shop dns modules infra; cd infra; strata init; cd ..")
    else {
        return;
    };
    site.run(r#"sed -i 's|, "shop/env/live.tfvars"|, "shop/env/test.tfvars"|' infra/strata.toml"#);
    site.says(4, "cd infra/shop; strata diff", "1 of 5 stacks changes");
    site.says(0, "cd infra/shop; strata diff --to-plan", "tofu -chdir=. plan -var-file=env/common");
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
        put shop/secret.tf 'variable "pin" { sensitive = true }' 'variable "db_password" {}' \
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
    let leaks: Vec<_> = text.lines().filter(|it| it.contains("orchid")).collect();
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

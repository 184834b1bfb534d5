//! A diff judges the edit: what is the same on both sides, or far from every site, puts nothing in doubt.

use crate::Scratch;
use crate::stacks::has;

/// Commits what the script `setup` writes into an empty directory.
fn repository(setup: &str) -> Option<Scratch> {
    let site = Scratch::with(&["git"])?;
    site.run(&format!("rm -rf ./* ./.[a-z]*\n{setup}\ncommit"));
    Some(site)
}

fn first_line(text: &str) -> &str {
    text.lines().next().unwrap_or_default()
}

/// A root module whose output is `value`.
fn stack_with(value: &str) -> String {
    format!(
        r#"put app/main.tf 'resource "a_bucket" "logs" {{}}' 'resource "a_key" "keys" {{ count = 1 }}' \
            'variable "pinned" {{ default = "v1" }}' 'output "text" {{' 'value = {value}' '}}'
        put app/job.tftpl '${{bucket}}: one'"#
    )
}

#[test]
fn a_text_changes_for_certain_around_the_same_unknown_values() {
    for value in [
        r#""${a_bucket.logs.arn}/one""#,
        r#""${a_key.keys[0].arn}/one""#,
        r#"var.pinned == null ? a_key.keys[0].id : "${a_bucket.logs.arn}/one""#,
        r#"templatefile("job.tftpl", { bucket = a_bucket.logs.arn, unused = a_key.keys[0].id })"#,
    ] {
        let Some(site) = repository(&stack_with(value)) else { return };
        let file = if value.contains("job.tftpl") { "job.tftpl" } else { "main.tf" };
        let text = site.diff_after(4, &format!("sed -i s/one/two/ app/{file}"));
        assert_eq!(first_line(&text), "1 of 1 stack changes", "{value}\n{text}");
    }
}

#[test]
fn an_unknown_value_that_chooses_leaves_a_doubt() {
    for value in [
        r#"a_bucket.logs.arn == "x" ? "${a_bucket.logs.arn}/y" : "${a_bucket.logs.arn}/one""#,
        r#"lookup({ x = "y" }, a_bucket.logs.arn, "one")"#,
    ] {
        let Some(site) = repository(&stack_with(value)) else { return };
        let text = site.diff_after(4, "sed -i s/one/two/ app/main.tf");
        assert_eq!(first_line(&text), "1 of 1 stack may change", "{value}\n{text}");
    }
}

#[test]
fn a_key_of_a_merge_is_the_same_beside_a_changed_one() {
    let Some(site) = repository(
        r#"put app/main.tf 'resource "a_bucket" "logs" {}' 'output "arn" { value = local.all.arn }' \
            'locals { all = merge({ arn = a_bucket.logs.arn }, { size = 1 }) }'"#,
    ) else {
        return;
    };
    assert_eq!(site.to_plan_after("sed -i s/1/2/ app/main.tf"), [""; 0]);
}

#[test]
fn a_file_outside_the_repository_is_unknown() {
    let setup = stack_with(r#""${file("/etc/deploy/token")}/one""#);
    let Some(site) = repository(&setup) else { return };
    let text = site.diff_after(4, "sed -i s/one/two/ app/main.tf");
    assert!(!text.contains("fail"), "{text}");
}

#[test]
fn a_file_whose_path_comes_from_data_reaches_its_stack() {
    let Some(site) = repository(
        r#"put app/main.tf 'output "text" { value = file(yamldecode(file("paths.yaml")).banner) }'
        put app/paths.yaml 'banner: ../docs/banner.md'; put docs/banner.md one"#,
    ) else {
        return;
    };
    has(&site.diff_after(4, "put docs/banner.md two"), "output.text");
}

#[test]
fn a_broken_stack_may_read_only_what_it_names() {
    let Some(site) = repository(
        r#"put old/main.tf 'module "a" {' 'source = "../modules/a"' 'b = ${file("../shared/b.json")}' '}'
        put modules/a/main.tf 'module "c" { source = "../c" }'; put modules/c/main.tf 'output "c" { value = 1 }'
        put live/main.tf 'output "d" { value = file("../shared/d.json") }'
        put shared/b.json 1; put shared/d.json 1"#,
    ) else {
        return;
    };
    for (file, stack) in
        [("shared/d.json", "live"), ("shared/b.json", "old"), ("modules/c/main.tf", "old")]
    {
        assert_eq!(site.to_plan_after(&format!("sed -i s/1/2/ {file}")), [stack], "{file}");
    }
}

#[test]
fn the_readers_of_outputs_share_one_line_and_get_a_plan() {
    let Some(site) = repository(
        r#"put module/main.tf 'variable "id" {}' 'output "id" { value = var.id }'
        unit() { name=$1; shift; put $name/terragrunt.hcl 'terraform { source = "../module" }' "$@"; }
        reader() { unit $1 "dependency \"it\" { config_path = \"../$2\" }" 'inputs = { id = dependency.it.outputs.id }'; }
        unit net 'inputs = { id = 1 }'; reader db net; reader web db; reader cdn web"#,
    ) else {
        return;
    };
    let change = "sed -i s/1/2/ net/terragrunt.hcl";
    let text = site.diff_after(4, change);
    has(&text, "3 stacks may change  cdn, db, web\n  ? each reads an output of another stack");
    assert_eq!(site.to_plan_after(change), ["cdn", "db", "net", "web"]);
}

#[test]
fn an_unread_file_fails_only_if_it_is_like_a_layer() {
    let Some(site) =
        repository("put config/default.yaml 'workers: 2'; put config/live.yaml 'workers: 8'")
    else {
        return;
    };
    for (file, content, status) in [
        ("config/locales/en.yml", "en: {workers: Workers}", 0),
        ("web/i18n/messages_de.properties", "greeting.short=Hallo", 0),
        ("web/cities.json", r#"[{"workers": 1}]"#, 0),
        ("web/layout.xml", "<workers/>", 0),
        ("config/live.ini", "threads = 1", 1),
        ("deploy/eu.yaml", "workers: 9", 1),
        ("deploy/eu.json", r#"{"workers": 9}"#, 1),
        ("deploy/eu.properties", "Workers.max=9", 1),
        ("deploy/vault.yaml", "$ANSIBLE_VAULT;1.1;AES256", 1),
    ] {
        let text = site.diff_after(status, &format!("put {file} '{content}'; git add -A"));
        has(&text, &format!("not read  {file}"));
    }
}

#[test]
fn a_moved_site_is_compared_with_itself() {
    const TREE: &str = r#"put hiera.yaml 'version: 5' 'hierarchy: [{name: All, paths: [top.yaml, base.yaml]}]'
        put data/base.yaml 'port: 80' 'user: www' 'mode: 1'; put data/top.yaml 'mode: 2'
        put facts/web1.yaml 'role: web'; put strata.toml '[site]' 'facts = "facts"'"#;
    for (from, to) in [("old", "new"), ("old", "sites/new"), (".", "new"), ("old", ".")] {
        let setup = format!("put Makefile all:; mkdir -p {from}; (cd {from}; {TREE})");
        let Some(site) = repository(&setup) else { return };
        let moved = format!(
            "mkdir -p {to}; for it in hiera.yaml data facts strata.toml; do git mv {from}/$it {to}; done"
        );
        assert!(!site.diff_after(0, &moved).contains("not read"), "{from} to {to}");
        has(&site.diff_after(4, &format!("{moved}; sed -i s/80/443/ {to}/data/*")), "80 → 443");
        let left_behind =
            format!("{moved}; mkdir -p {from}/data; git mv {to}/data/top.yaml {from}/data");
        has(&site.diff_after(4, &left_behind), "mode  2 → 1");
    }
}

#[test]
fn a_new_host_does_not_fail_for_a_module_that_the_server_has() {
    let Some(site) = repository(
        r#"put environment.conf 'modulepath = site:modules'; put data/common.yaml 'port: 80'
        put hiera.yaml 'version: 5' 'hierarchy: [{name: All, path: common.yaml}]'
        put manifests/site.pp "node 'web1' { include nginx }"
        put site/profile/manifests/db.pp 'class profile::db { include postgresql::server }'"#,
    ) else {
        return;
    };
    for (class, may_fail) in
        [("nginx", false), ("profile::db", false), ("ngnix", true), ("profile::bd", true)]
    {
        let change = format!("echo \"node 'new1' {{ include {class} }}\" >>manifests/site.pp");
        let text = site.diff_after(4, &change);
        assert_eq!(text.contains("may fail"), may_fail, "{text}");
    }
}

#[test]
fn a_name_that_equals_a_directory_is_no_path() {
    let Some(site) = repository(
        r#"put main.tf 'module "platform" { source = "./platform" }' \
            'resource "a_group" "main" { name = "platform" }' 'variable "size" { default = 1 }'
        put platform/main.tf 'resource "a_key" "main" {}'; put platform/README.md one
        put terraform.tfvars.example 'size = 2'"#,
    ) else {
        return;
    };
    let edits =
        "echo two >>platform/README.md; echo '# x' >>platform/main.tf; sed -i s/2/3/ *.example";
    has(&site.diff_after(0, edits), "no differences");
    site.run("sed -i 's/name =/source_dir =/' main.tf; commit");
    has(&site.diff_after(1, "echo three >>platform/README.md"), "README.md` was not compared");
}

#[test]
fn a_change_leaves_harmless_files_out_of_the_first_line() {
    let setup = format!("{}\nput docker/requirements.txt one", stack_with("\"one\""));
    let Some(site) = repository(&setup) else { return };
    let text = site.diff_after(4, "sed -i s/one/two/ app/main.tf docker/requirements.txt");
    assert_eq!(first_line(&text), "1 of 1 stack changes");
    has(&text, "not read  docker/requirements.txt");
}

#[test]
fn hidden_variables_that_change_alike_share_a_line() {
    let Some(site) = repository(
        r#"for name in a b c d; do
            put app/$name.tf "variable \"$name\" { sensitive = true }" "resource \"a_key\" \"$name\" { seed = var.$name }"
            echo "$name = \"old-$name\"" >>app/terraform.tfvars
        done"#,
    ) else {
        return;
    };
    let text = site.diff_after(4, "sed -i s/old/new/ app/terraform.tfvars");
    has(&text, "~ var.{a, b, c, d}  (sensitive) changed");
}

#[test]
fn hidden_attributes_that_change_alike_share_a_line() {
    let Some(site) = repository(
        r#"put app/main.tf 'resource "a_db" "main" {' a_password=\"old1\" b_password=\"old2\" c_password=\"old3\" d_password=\"old4\" '}'"#,
    ) else {
        return;
    };
    let text = site.diff_after(4, "sed -i s/old/new/ app/main.tf");
    has(&text, "{a_password, b_password, c_password, d_password}");
}

#[test]
fn data_for_a_missing_module_is_a_change_below_an_unknown_level_too() {
    let Some(site) = repository(
        r#"put hiera.yaml 'version: 5' 'hierarchy:' '  - {name: Vault, data_hash: vault_hiera_hash, uris: [kv]}' \
            '  - {name: Host, path: "nodes/%{trusted.certname}.yaml"}'
        put Puppetfile "mod 'puppet-systemd', '8.0.0'"; put manifests/site.pp 'include systemd'
        put data/nodes/web1.yaml 'systemd::timeout: 30'; put data/nodes/web2.yaml 'rack: 1'"#,
    ) else {
        return;
    };
    let text = site.diff_after(1, "sed -i s/30/60/ data/nodes/web1.yaml");
    has(first_line(&text), "gets new data for `systemd`, which is not installed");
}

//! A question costs what it reaches. These tests count work, and compare each shortcut with the full evaluation.

use crate::Scratch;

fn repository(script: &str) -> Option<Scratch> {
    let scratch = Scratch::with(&["git"])?;
    scratch.run(&format!("rm -rf ./* ./.[a-z]*\n{script}"));
    Some(scratch)
}

/// Returns one of the counts of `--verbose`.
#[track_caller]
fn count(scratch: &Scratch, command: &str, name: &str) -> usize {
    let output = scratch.run(&format!("strata {command} --verbose 2>&1 | grep work-done"));
    let (_, rest) = output.split_once(&format!("{name}: ")).expect("the note has each count");
    rest.split([';', '\n']).next().unwrap_or_default().parse().expect("a number")
}

fn teams(count: usize) -> Option<Scratch> {
    repository(&format!(
        r#"for team in $(seq {count}); do
            put $team/stacks/strata.toml '[[stack]]' 'directory = "app"'
            put $team/stacks/app/main.tf 'resource "terraform_data" "app" {{ input = 80 }}'
            put $team/puppet/strata.toml '[site]' 'config = "hiera.yaml"' 'facts = "facts"'
            put $team/puppet/hiera.yaml 'version: 5' 'hierarchy: [{{name: Common, path: common.yaml}}]'
            put $team/puppet/data/common.yaml 'port: 80'
            put $team/puppet/facts/web1.yaml 'role: web'
        done
        commit; sed -i s/80/81/ 1/stacks/app/main.tf"#
    ))
}

#[test]
fn further_sites_ask_git_nothing() {
    let (Some(few), Some(many)) = (teams(2), teams(8)) else { return };
    assert_eq!(count(&many, "diff", "runs of git"), count(&few, "diff", "runs of git"));
}

#[test]
fn further_sites_parse_only_their_own_files() {
    let (Some(few), Some(many)) = (teams(2), teams(8)) else { return };
    assert!(count(&many, "diff", "files parsed") <= 4 * count(&few, "diff", "files parsed"));
}

/// Each unit has a port from a file of another kind.
const UNITS: &str = r#"put .gitignore local.yaml
    put app/main.tf 'variable "port" {}' 'resource "terraform_data" "app" { input = var.port }'
    put root.hcl 'terraform { source = "${get_repo_root()}/app" }' 'inputs = { port = 1000 }'
    put ports.yaml 'port: 2000'; put ports/a.txt a; put region.hcl 'locals { port = 3000 }'
    unit() {
        put units/$1/terragrunt.hcl 'include { path = find_in_parent_folders("root.hcl") }' "$2"
    }
    unit included ''
    unit own 'inputs = { port = 4000 }'
    unit data 'inputs = yamldecode(file("../../ports.yaml"))'
    unit nearest 'inputs = read_terragrunt_config(find_in_parent_folders("region.hcl")).locals'
    unit listed 'inputs = { port = 5000 + length(fileset("../../ports", "*")) }'
    unit optional 'inputs = { port = fileexists("../../flag") ? 6001 : 6000 }'
    commit"#;

#[test]
fn a_unit_is_shared_only_if_both_revisions_give_it_the_same() {
    for edit in [
        "sed -i s/1000/1001/ root.hcl",
        "sed -i s/4000/4001/ units/own/terragrunt.hcl",
        "sed -i s/2000/2001/ ports.yaml",
        "put units/region.hcl 'locals { port = 3001 }'",
        "put ports/b.txt b",
        "touch flag",
    ] {
        let Some(scratch) = repository(UNITS) else { return };
        let ports = || {
            let script = "for unit in units/*/; do strata lookup port --node ${unit%/} -q; done";
            scratch.run(script).lines().map(str::to_owned).collect::<Vec<_>>()
        };
        let before = ports();
        scratch.run(&format!("{edit}; commit"));
        let changes: Vec<_> = before.into_iter().zip(ports()).filter(|(a, b)| a != b).collect();
        let [(old, new)] = &changes[..] else { panic!("`{edit}` changes {changes:?}") };
        for (revisions, change) in
            [("HEAD~ HEAD", format!("{old} → {new}")), ("HEAD HEAD~", format!("{new} → {old}"))]
        {
            let command = format!("strata diff {revisions}");
            scratch.says(4, &command, "1 of 6 stacks");
            scratch.says(4, &command, &change);
        }
    }
}

#[test]
fn a_unit_that_a_change_leaves_alone_is_parsed_once() {
    let parsed_with = |units: usize| {
        let scratch = repository(&format!(
            "{UNITS}
            for n in $(seq {units}); do unit $n ''; done
            commit; sed -i s/4000/4001/ units/own/terragrunt.hcl"
        ))?;
        Some(count(&scratch, "diff", "files parsed"))
    };
    let (Some(few), Some(many)) = (parsed_with(1), parsed_with(11)) else { return };
    assert_eq!(many - few, 10);
}

#[test]
fn a_chart_that_a_change_leaves_alone_is_parsed_once() {
    let parsed_with = |charts: usize| {
        let scratch = repository(&format!(
            "for n in $(seq {charts}); do
                put $n/values.yaml 'port: 80'; put $n/values-live.yaml 'size: 1'
            done
            commit; sed -i s/80/81/ 1/values.yaml"
        ))?;
        Some(count(&scratch, "diff", "files parsed"))
    };
    let (Some(few), Some(many)) = (parsed_with(2), parsed_with(7)) else { return };
    assert_eq!(many - few, 5 * 2);
}

/// `app DIRECTORY` writes a chart and a module of Spring.
const SETTINGS: &str = "app() {
        put $1/chart/values.yaml 'port: 1000'; put $1/chart/values-live.yaml 'size: 1'
        put $1/src/main/resources/application.yml 'port: 2000'
        put $1/src/main/resources/application-live.yml 'size: 1'
    }";

#[test]
fn settings_are_shared_only_if_both_revisions_have_the_same() {
    for edit in [
        "sed -i s/1000/1001/ a/chart/values.yaml",
        "sed -i s/2000/2001/ a/src/main/resources/application.yml",
        "sed -i s/3000/3001/ first.txt",
        "ln -sf ../../second.txt b/chart/values.yaml",
        "rm b/chart/values.yaml; cp second.txt b/chart/values.yaml",
    ] {
        let Some(scratch) = repository(&format!(
            "{SETTINGS}
            app a; app b; put first.txt 'port: 3000'; put second.txt 'port: 4000'
            ln -sf ../../first.txt b/chart/values.yaml; commit"
        )) else {
            return;
        };
        let ports = || {
            let script = "for base in */chart */src/main/resources; do
                strata lookup port --environment $base:live -q
            done";
            scratch.run(script).lines().map(str::to_owned).collect::<Vec<_>>()
        };
        let before = ports();
        scratch.run(&format!("{edit}; commit"));
        let changes: Vec<_> = before.into_iter().zip(ports()).filter(|(a, b)| a != b).collect();
        let [(old, new)] = &changes[..] else { panic!("`{edit}` changes {changes:?}") };
        scratch.says(4, "strata diff HEAD~ HEAD", &format!("{old} → {new}"));
        scratch.says(4, "strata diff HEAD HEAD~", &format!("{new} → {old}"));
    }
}

#[test]
fn a_long_list_that_hosts_share_changes_for_each() {
    let Some(scratch) = repository(
        r#"put ansible.cfg [defaults] 'inventory = hosts'
        put hosts [web]; for n in $(seq 100); do echo "web$n ip=$n" >>hosts; done
        put group_vars/web.yml 'all: "{{ groups.web | map(\"extract\", hostvars, \"ip\") | list }}"'
        commit"#,
    ) else {
        return;
    };
    scratch.says(4, "put host_vars/web7.yml 'port: 80'; strata diff", "1 of 100 hosts");
    scratch.says(4, "put host_vars/web7.yml 'ip: 777'; strata diff", "100 hosts change");
}

#[test]
fn hosts_that_read_the_same_share_a_task() {
    let tasks_for = |hosts| {
        let scratch = repository(&format!(
            r#"put ansible.cfg [defaults] 'inventory = hosts'
            put hosts [web]; for n in $(seq {hosts}); do echo "web$n ip=$n" >>hosts; done
            put hosts.j2 '{{% for h in groups.all %}}{{{{ hostvars[h].ip }}}} {{{{ hostvars[h].ansible_fqdn }}}}' '{{% endfor %}}'
            put site.yml '- hosts: all' '  tasks: [template: {{src: hosts.j2, dest: /etc/hosts}}]'
            commit; sed -i 's/ip=7$/ip=777/' hosts"#
        ))?;
        Some(count(&scratch, "diff", "tasks evaluated"))
    };
    // Each thread may evaluate a task before another has shared it.
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    assert!(tasks_for(300).is_none_or(|tasks| tasks <= 4 * threads));
}

#[test]
fn a_value_of_vault_is_decrypted_once_and_only_if_it_is_needed() {
    let Some(scratch) = repository(
        r#"put ansible.cfg [defaults] 'inventory = hosts'; put hosts [web] 'web[1:9]'
        put first one; put second two; put group_vars/web.yml 'port: 80' 'url: "pg://{{ two_b }}"'
        cp "$PROJECT/crates/strata-cli/tests/site/vault.yml" group_vars/all.yml
        put site.yml '- hosts: all' '  tasks: [debug: {var: port}, debug: {var: one_a}]'
        commit; sed -i s/80/81/ group_vars/web.yml"#,
    ) else {
        return;
    };
    let passwords = "--vault-password-file first --vault-id live@second";
    for command in ["hosts", "lookup port --hosts", "diff"] {
        let text =
            scratch.run(&format!("strata {command} {passwords} --verbose 2>&1 | grep work-done"));
        assert!(!text.contains("Vault"), "{command}: {text}");
    }
    let keys = |key| {
        count(&scratch, &format!("lookup {key} --hosts {passwords}"), "keys of Vault derived")
    };
    assert_eq!([keys("one_a"), keys("url")], [1, 2]);
    scratch.says(
        0,
        &format!("strata lookup url --node web1 --reveal {passwords}"),
        "pg://two-b-plain",
    );
}

#[test]
fn an_installed_module_of_one_site_is_no_change() {
    let Some(scratch) = teams(1) else { return };
    scratch.run("git checkout -q .; put 1/puppet/modules/ntp/manifests/init.pp 'class ntp {}'");
    scratch.says(0, "strata diff", "no host changes");
}

#[test]
fn the_modules_of_spring_share_one_question_to_git() {
    let modules = |count| {
        repository(&format!(
            "for module in $(seq {count}); do
                put $module/src/main/resources/application.yml 'port: 80'
                put $module/src/main/resources/application-dev.yml 'port: 81'
            done
            strata init; commit"
        ))
    };
    let (Some(few), Some(many)) = (modules(2), modules(8)) else { return };
    assert_eq!(count(&many, "hosts", "runs of git"), count(&few, "hosts", "runs of git"));
}

#[test]
fn a_template_over_the_inventory_gives_each_host_what_it_gets_alone() {
    let Some(scratch) = repository(
        r#"put ansible.cfg [defaults] 'inventory = hosts'
        put hosts [web] 'web1 ip=1' 'web2 ip=2 port=81' 'web3 ip=3' [db] 'db1 ip=4'
        put group_vars/db.yml 'port: "{{ ip + 5000 }}"'
        put group_vars/all.yml 'port: 80' \
            'all: "{{ groups.web | map(\"extract\", hostvars, \"ip\") | list }}"' \
            'ports: "{% for h in groups.web %}{{ hostvars[h].ip }}:{{ port }} {% endfor %}"' \
            'others: "{{ groups.web | difference([inventory_hostname]) | sort }}"' \
            'lazy: "{{ [groups.db, inner] }}"' 'inner: {own: "{{ ip }}"}' \
            'facts: "{{ hostvars[groups.db[0]].ansible_fqdn }}"' \
            'cycle: "{{ groups.db + cycle }}"'"#,
    ) else {
        return;
    };
    scratch.says(0, "strata lookup ports --node web2", "1:81 2:81 3:81");
    scratch.says(0, "strata lookup ports --node db1", "1:5004 2:5004 3:5004");
    for key in ["all", "ports", "others", "lazy", "facts", "cycle"] {
        let rows = |selection: &str| {
            let output = scratch.output(&format!(
                "strata lookup {key} --hosts {selection} --format json 2>/dev/null"
            ));
            let answer: serde_json::Value =
                serde_json::from_slice(&output.stdout).expect("it is JSON");
            answer["values"].as_array().expect("it has rows").clone()
        };
        for row in rows("") {
            for host in row["hosts"].as_array().expect("it has hosts") {
                let alone = &rows(&format!("--node {host}"))[0];
                for field in ["value", "error", "depends_on"] {
                    assert_eq!(row[field], alone[field], "{key} on {host}");
                }
            }
        }
    }
}

#[test]
fn the_file_of_a_new_host_reaches_only_that_host_beside_a_level_in_ruby() {
    let Some(scratch) = repository(
        r#"put hiera.yaml 'version: 5' 'hierarchy:' '  - {name: Host, path: "hosts/%{trusted.certname}.yaml"}' \
            '  - {name: Expanded, lookup_key: expand, path: common}'
        put lib/puppet/functions/expand.rb 'Puppet::Functions.create_function(:expand) do' \
            '  def expand(key, options, context)' \
            '    file = options["path"] + ".yaml"' \
            '    values = context.cached_file_data(file) { |text| YAML.safe_load(text) }' \
            '    values.key?(key) ? values[key] : context.not_found' '  end' end
        put manifests/site.pp "notify { 'port': message => lookup('port', Integer) }"
        put data/common.yaml 'port: 80'; put data/common/web.yaml 'web::port: 80'
        for n in $(seq 220); do put data/hosts/web$n.yaml 'rack: 1'; done
        commit; put data/hosts/new.yaml 'port: 81'"#,
    ) else {
        return;
    };
    assert!(count(&scratch, "diff --fail-on errors", "hosts evaluated") < 20);
    scratch.run("put data/hosts/new.yaml 'port: many'");
    scratch.says(4, "strata diff --fail-on errors", "Integer");
}

#[test]
fn charts_share_the_columns_of_a_csv() {
    let Some(scratch) = repository(
        "for chart in mail news shop wiki; do
            put $chart/values.yaml \"$chart: 0\"
            put $chart/values-live.yaml \"$chart: 1\"
            put $chart/values-test.yaml 'debug: true'
        done
        put shop/values-qa.yaml 'shop: 1'",
    ) else {
        return;
    };
    let csv = scratch.run("strata lookup --all --hosts --format csv -q | grep -v '^[nw]'");
    let expected = "table,path,live,test,qa\nmail,debug,,true,\nmail,mail,1,0,\nshop,debug,,true,\nshop,shop,1,0,1\n";
    assert_eq!(csv, expected);
}

#[test]
fn input_past_a_limit_is_named() {
    let inventory = "put ansible.cfg [defaults] 'inventory = hosts'";
    for (setup, command, status, message) in [
        (
            "put src/main/resources/application-dev.yml 'x: 1'
            put src/main/resources/application.yml 'a0: &a0 [1, 1, 1, 1, 1, 1, 1, 1]'
            for n in 1 2 3 4 5 6; do
                a=*a$((n - 1)); echo \"a$n: &a$n [$a, $a, $a, $a, $a, $a, $a, $a]\"
            done >>src/main/resources/application.yml",
            "lookup x --hosts",
            2,
            "more than 100000 values",
        ),
        (
            &*format!(
                "{inventory}; put hosts [g0] web1
                for n in $(seq 300); do printf '[g%s:children]\\ng%s\\n' $n $((n - 1)); done >>hosts"
            ),
            "hosts",
            2,
            "groups are nested more than 200 levels deep",
        ),
        (
            "put hiera.yaml 'version: 5'; put data/common.yaml 'x: 1'
            put strata-hosts.yaml web1: \"  ? $(printf 'a.%.0s' $(seq 100000))b\" '  : 1'",
            "lookup x --hosts",
            2,
            "a fact is nested more than 200 levels deep",
        ),
        (
            "put hiera.yaml 'version: 5'; put data/common.yaml 'x: 1'",
            "lookup x --fact $(printf 'a.%.0s' $(seq 50000))b=1",
            2,
            "a fact is nested more than 200 levels deep",
        ),
        (
            &*format!(
                "{inventory}; put hosts 'web1 x=1'; put site.yml '- hosts: all' '  tasks: [include_tasks: t1.yml]'
                for n in $(seq 41); do put t$n.yml \"- include_tasks: t$((n + 1)).yml\"; done"
            ),
            "lookup --all --hosts 2>&1 | grep -q 'more than 40 levels' || exit 9; strata lint",
            4,
            "includes are nested more than 40 levels deep",
        ),
    ] {
        let Some(scratch) = repository(setup) else { return };
        scratch.says(status, &format!("strata {command}"), message);
    }
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_large_files_are_read_or_refused() {
    let Some(scratch) = repository(
        "put group_vars/all.yml 'x: 1'; put site.yml '- hosts: web'; put production [web] 'web1 x=2'
        yes '# a comment of an inventory with more than 16 MiB' | head -n 350000 >>production
        { echo 'x = ['; yes 1, | head -n 11000000; echo ']'; } >../large.toml",
    ) else {
        return;
    };
    scratch.says(0, "strata lookup x --hosts", "production:2");
    scratch.says(2, "strata merge ../large.toml", "more than 10000000 values");
}

/// Each resource gets a word of its own from a file, in another way.
const READERS: &str = r#"put app/main.tf 'resource "a_bucket" "logs" {}' 'variable "name" { default = "each" }' \
        'locals { text = file("${path.module}/local.txt") }' \
        'resource "a_job" "local" { text = local.text }' \
        'resource "a_job" "unknown" { text = templatefile("unknown.txt", { arn = a_bucket.logs.arn }) }' \
        'resource "a_job" "twin" { text = templatefile("unknown.txt", { arn = a_bucket.logs.id }) }' \
        'resource "a_job" "nested" { text = templatefile("outer.txt", {}) }' \
        'resource "a_job" "listed" { text = join("", fileset("listed", "*")) }' \
        'resource "a_job" "each" {' 'for_each = toset([var.name])' 'text = file("${each.key}.txt")' '}' \
        'resource "a_job" "deep" {' 'for_each = toset(["deep"])' 'text = templatefile("${each.key}.tpl", {})' '}' \
        'locals { template = file("string.tpl") }' 'resource "a_job" "string" { text = templatestring(local.template, {}) }' \
        'module "child" { source = "./child" }' 'resource "a_job" "child" { text = module.child.text }'
    put app/child/main.tf 'output "text" { value = file("${path.module}/child.txt") }'
    put app/unknown.txt 'one ${arn}'; put app/outer.txt '${file("nested.txt")}'; put app/listed/one ''
    put app/deep.tpl '${file("deep.txt")}'; put app/string.tpl '${file("string.txt")}'
    for name in local nested each deep string child/child; do put app/$name.txt one; done
    commit"#;

#[test]
fn a_changed_file_reaches_each_block_that_reads_it() {
    let Some(scratch) = repository(READERS) else { return };
    for (edit, wanted) in [
        ("sed -i s/one/two/ app/local.txt", "local"),
        ("sed -i s/one/two/ app/unknown.txt", "twin unknown"),
        ("sed -i s/one/two/ app/nested.txt", "nested"),
        ("mv app/listed/one app/listed/two", "listed"),
        ("sed -i s/one/two/ app/each.txt", "each"),
        ("sed -i s/one/two/ app/deep.txt", "deep"),
        ("sed -i s/one/two/ app/string.txt", "string"),
        ("sed -i s/one/two/ app/child/child.txt", "child"),
    ] {
        let text = scratch.expect(4, &format!("{edit}; commit; strata diff HEAD~ HEAD"));
        let after_types = text.split("~ a_job.").skip(1);
        let mut names: Vec<_> = after_types
            .filter_map(|rest| rest.split(|c: char| !c.is_alphabetic()).next())
            .collect();
        names.sort_unstable();
        assert_eq!(names.join(" "), wanted, "{edit}\n{text}");
        assert!(text.contains("one") && text.contains("two"), "{edit}\n{text}");
    }
}

#[test]
fn a_stack_that_reads_no_change_is_not_evaluated_again_for_its_secrets() {
    let evaluations_with = |stacks: usize| {
        let scratch = repository(&format!(
            r#"put shop/main.tf 'resource "a_job" "job" {{ text = file("../shared.txt") }}'; put shared.txt k7Qz2xWp4
            for n in $(seq {stacks}); do
                put app$n/main.tf 'resource "a_job" "job" {{ text = file("own.txt") }}'; put app$n/own.txt a
            done
            commit; put shared.txt m3Rt8yLq5"#
        ))?;
        Some(count(&scratch, "diff", "hosts evaluated"))
    };
    let (Some(few), Some(many)) = (evaluations_with(1), evaluations_with(6)) else { return };
    assert_eq!(many - few, 5 * 2);
}

/// A unit whose inputs reach none of its resources.
const IDLE_INPUTS: &str = r#"put module/main.tf 'variable "size" {}' 'variable "url" {}' 'variable "pin" { sensitive = true }' \
        'locals {' 'stage = terraform.workspace' 'size = startswith(local.stage, "prod") ? var.size : 1' '}' \
        'output "size" { value = local.size }' 'resource "a_job" "job" { size = 1 }'
    put live/app/terragrunt.hcl 'include "root" { path = find_in_parent_folders("root.hcl") }' 'terraform { source = "../../module" }'
    put live/root.hcl 'inputs = {' 'size = 2' 'pin = "Zq8vK2mXw9Lp4Rt7"' 'url = "a.example/Zq8vK2mXw9Lp4Rt7"' '}'
    commit"#;

#[test]
fn a_value_that_no_change_reaches_still_counts() {
    let Some(scratch) = repository(IDLE_INPUTS) else { return };
    let text = scratch.expect(4, "sed -i s/a.example/b.example/ live/root.hcl; strata diff");
    assert!(text.contains("var.url") && !text.contains("Zq8vK2mXw9Lp4Rt7"), "{text}");
    let edit = "git checkout -q .; sed -i 's/size = 2/size = 3/' live/root.hcl";
    scratch.says(4, &format!("{edit}; strata diff"), "1 of 1 stack may change");
}

#[test]
fn a_used_secret_is_followed_wherever_its_use_is() {
    let uses = [
        r#"'resource "a_database" "main" { password = var.seed }'"#,
        r#"'resource "z_database" "main" { password = var.seed }'"#,
        "'locals { password = var.seed }'",
        r#"'resource "z_secret" "main" { plaintext_value = var.seed }'"#,
        r#"'resource "z_parameter" "main" {' 'type = "SecureString"' 'value = var.seed' '}'"#,
        r#"'resource "z_release" "main" {' 'set_sensitive { value = var.seed }' '}'"#,
        r#"'resource "kubernetes_secret" "main" { data = { password = var.seed } }'"#,
        r#"'resource "kubernetes_secret" "main" { data = { entry = var.seed } }'"#,
    ];
    for usage in uses {
        for (old, new) in [("a ${encoded}", "b"), ("b", "a ${encoded}")] {
            let Some(scratch) = repository(&format!(
                r#"put app/main.tf 'variable "seed" {{}}' 'locals {{ encoded = base64encode(var.seed) }}' {usage} \
                    'resource "m_job" "job" {{ text = templatefile("job.tpl", {{ encoded = local.encoded }}) }}'
                put app/job.tpl '{old}'; put app/terraform.tfvars 'seed = "orchid"'; commit
                put app/job.tpl '{new}'; put app/terraform.tfvars '# Moves the value.' 'seed = "orchid"'"#
            )) else {
                return;
            };
            let text = scratch.expect(4, "strata diff");
            assert!(text.contains("m_job.job") && !text.contains("b3JjaGlk"), "{usage}\n{text}");
        }
    }
}

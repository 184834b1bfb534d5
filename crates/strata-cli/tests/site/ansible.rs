//! Ansible repositories with git, beside Terraform, and in the explorer.

use crate::Scratch;
use crate::layered::SERVE;

/// A part of the text of the example's value of Vault.
const CIPHERTEXT: &str = "36343961316437";

const ENCRYPTED_FILE: &str = r"printf '$ANSIBLE_VAULT;1.1;AES256\n6162\n' >group_vars/test.yml";

/// Makes `examples/ansible` the repository, without its site file and with the changes of `script` committed.
pub(crate) fn ansible(programs: &[&str], script: &str) -> Option<Scratch> {
    let site = Scratch::with(&[&["git"], programs].concat())?;
    site.run(&format!(
        r#"rm -rf ./* ./.[a-z]*; cp -R "$PROJECT/examples/ansible/." .; rm strata.toml
        {script}
        commit"#
    ));
    Some(site)
}

impl Scratch {
    /// Checks the diff of one change to the last commit.
    #[track_caller]
    fn diff_of(&self, change: &str, status: i32, wanted: &str) {
        self.says(
            status,
            &format!("git reset -q --hard; git clean -fdq; {change}; strata diff"),
            wanted,
        );
    }
}

#[test]
fn a_lookup_never_picks_a_role_silently() {
    let script = "sed -i 's/- proxy/- proxy\\n    - {role: proxy, proxy_port: 81}/' web.yml";
    let Some(site) = ansible(&[], script) else { return };
    let text = site.expect(1, "strata lookup proxy_port --node web1");
    assert!(
        text.contains(r#""role proxy, in web.yml:4":81"#) && text.contains("value-ambiguous"),
        "{text}"
    );
    site.says(1, "strata lookup proxy_port --hosts", "may differ by");
    site.says(0, "strata lookup proxy_url --node web1 --play web.yml:4", "https://example.com:81");
    site.says(0, "strata lookup proxy_port --node web1 --play none", "443");
    site.says(2, "strata lookup proxy_port --node web1 --role proxi", "no play has the role");
}

#[test]
fn an_explanation_says_when_the_alphabet_decides() {
    let Some(site) = ansible(&[], "echo 'proxy_port: 1' >group_vars/web.yml") else { return };
    site.says(
        0,
        "strata lookup proxy_port --node web1 --explain",
        "group web, by the alphabet over group live",
    );
}

#[test]
fn a_path_is_known_beside_an_unknown_part() {
    let script = r#"echo 'app: {port: 80, name: "{{ ansible_fqdn }}"}' >>group_vars/all.yml"#;
    let Some(site) = ansible(&[], script) else { return };
    site.says(0, "strata lookup app.port --node web1", "80");
    site.says(1, "strata lookup app.name --node web1", "`ansible_fqdn` is a fact");
    let test = "mkdir tests; echo '[{name: a, expect: {app.name: x}}]' >tests/a.yaml; strata test";
    site.says(1, test, "unknown");
}

#[test]
fn hosts_join_and_leave() {
    let Some(site) = ansible(&[], "") else { return };
    site.diff_of("sed -i 's/^test1$/test1\\ntest2/' hosts.ini", 4, "+ role proxy");
    site.diff_of("sed -i '/test2/d; s/test.1:2./test1/' hosts.ini", 4, "retired");
    site.diff_of("sed -i 's/hosts: web/hosts: web:!test/' web.yml", 4, "- role proxy");
    // A second inventory changes all names, but no values.
    site.diff_of("printf '[web]\\nedge1\\n' >edge.ini", 4, "1 of 6 hosts changes; 1 new");
}

#[test]
fn each_changed_file_is_shown_or_named() {
    let script = format!(
        "{ENCRYPTED_FILE}; mkdir files; echo a >files/motd; echo 'motd: files/motd' >host_vars/web1.yml
        echo '- {{hosts: web1, tasks: [copy: {{src: \"{{{{ motd }}}}\", dest: /etc/motd}}]}}' >motd.yml
        echo '- {{hosts: \"{{{{ target }}}}\", tasks: [ping: ]}}' >adhoc.yml; echo '[]' >requirements.yml"
    );
    let Some(site) = ansible(&[], &script) else { return };
    for file in
        ["hosts.ini", "ansible.cfg", "web.yml", "group_vars/all.yml", "roles/proxy/tasks/main.yml"]
    {
        site.diff_of(&format!("echo '# A comment' >>{file}"), 0, "no host changes");
    }
    site.diff_of("echo 'Read me' >roles/proxy/README.md", 0, "no host changes");
    site.diff_of("echo b >files/motd", 4, "1 host  web1");
    site.diff_of("echo 63 >>group_vars/test.yml", 4, "may change  test1, test2");
    site.diff_of(
        "sed -i s/3331/3332/ host_vars/db1.yml",
        4,
        "database_password  (sensitive) changed",
    );
    site.diff_of("echo 'hash_behaviour = replace' >>ansible.cfg", 1, "not compared");
    site.diff_of("echo '[{src: acme.ntp}]' >requirements.yml", 1, "requirements");
    site.diff_of("sed -i 's/ping/reboot/' adhoc.yml", 1, "only a run can tell");
    site.says(1, "strata diff --to-plan", "cannot name the hosts");
}

#[test]
fn a_false_condition_spares_a_host() {
    let script = "echo \"  when: proxy_scheme == 'https'\" >>roles/proxy/tasks/main.yml";
    let Some(site) = ansible(&[], script) else { return };
    site.diff_of("echo a >>roles/proxy/templates/site.conf.j2", 4, "2 hosts  web1, web2");
}

#[test]
fn a_variable_in_a_pattern_takes_each_group_that_fits() {
    let script = r#"printf '[app_test]\ntest1\n[app_live]\nweb1\n' >>hosts.ini; mkdir vars
        echo 'size: 1' >vars/test.yml; echo 'size: 9' >vars/live.yml; echo 'size: 5' >vars/Debian.yml
        echo "- hosts: app_{{ stage | default('test') }}
  vars_files: [\"vars/{{ stage | default('test') }}.yml\"]
  tasks: [debug: {var: size}]" >app.yml"#;
    let Some(site) = ansible(&[], script) else { return };
    site.says(0, "strata lookup size --node web1", "9");
    site.diff_of("echo 'size: 8' >vars/live.yml", 4, "1 host  web1");
    site.says(0, "strata diff --to-plan", "app.yml -e 'stage=live' --check --diff --limit web1");
    site.diff_of("echo 'size: 6' >vars/Debian.yml", 0, "no host reads 1 changed file");
}

#[test]
fn a_vague_name_reaches_no_unrelated_host() {
    let script = r#"mkdir -p files/app; echo a >files/app/a.j2; echo 'sources: files/app' >>group_vars/all.yml
        echo '- template: {src: "{{ ansible_os_family }}.j2", dest: /a}' >>roles/proxy/tasks/main.yml
        echo '  tasks: [copy: {src: "{{ sources }}/a.j2", dest: /a}]' >>db.yml"#;
    let Some(site) = ansible(&[], script) else { return };
    site.diff_of("echo b >files/app/a.j2", 4, "2 of 5 hosts change\n");
}

#[test]
fn a_play_on_localhost_has_that_host() {
    let script = "echo '- {hosts: localhost, tasks: [debug: {var: domain}]}' >dns.yml";
    let Some(site) = ansible(&[], script) else { return };
    assert!(!site.run("strata hosts").contains("localhost"));
    site.diff_of("sed -i s/test.example/qa.example/ group_vars/all.yml", 4, "1 host  localhost");
    site.says(0, "strata diff --to-plan", "dns.yml --check --diff --limit localhost");
}

#[test]
fn a_template_may_read_a_group_by_a_computed_name() {
    let script = "echo '{{ groups[proxy_peers] }}' >>roles/proxy/templates/site.conf.j2";
    let Some(site) = ansible(&[], script) else { return };
    site.diff_of("sed -i 's/^test2$/test2\\ndb2/' hosts.ini", 4, "? groups");
}

#[test]
fn a_file_of_sops_reaches_its_hosts() {
    let text = "a: ENC[AES256_GCM,data:AAAA,iv:AA==,tag:AA==,type:str]
sops: {mac: 'ENC[AES256_GCM,data:AA==]', version: 3.9.0}";
    let Some(site) = ansible(&[], &format!("echo \"{text}\" >group_vars/test.sops.yaml")) else {
        return;
    };
    site.says(0, "strata lint", "no findings");
    site.diff_of("sed -i s/AAAA/BBBB/ group_vars/test.sops.yaml", 4, "may change  test1, test2");
}

#[test]
fn a_lookup_names_a_broken_playbook() {
    let Some(site) = ansible(&[], "echo '- [' >>web.yml") else { return };
    site.says(0, "strata lookup proxy_port --hosts", "because of errors in `web.yml`");
}

#[test]
fn the_gate_stops_only_new_errors() {
    let Some(site) = ansible(&[], "echo '- [' >>roles/database/tasks/main.yml") else { return };
    site.run("sed -i s/443/444/ group_vars/live.yml; strata diff --fail-on errors");
    for (change, wanted) in [
        ("echo '[web' >>hosts.ini", "hosts.ini:15"),
        ("echo '[all:children]\nweb\n[web:children]\ndb\n[db:children]\nweb' >>hosts.ini", "cycle"),
        ("echo 'web[0:99999999]' >>hosts.ini", "hosts.ini:15"),
        ("echo 'a: [' >>group_vars/live.yml", "group_vars/live.yml:4"),
        ("echo 'a: \"{{ a }}\"' >>group_vars/live.yml", "group_vars/live.yml:4"),
        ("echo '- [' >>roles/proxy/tasks/main.yml", "roles/proxy/tasks/main.yml:5"),
        ("echo '{% if a %}' >>roles/proxy/templates/site.conf.j2", "new error in"),
    ] {
        site.says(4, &format!("git restore .; {change}; strata diff --fail-on errors"), wanted);
    }
}

#[test]
fn a_file_that_a_change_breaks_stays_an_input() {
    let script = r"mkdir inventories; printf 'web:\n  hosts:\n    edge1:\n' >inventories/edge.yml
        printf -- '- hosts: db\n  tasks: []\n' >backup.yml";
    let Some(site) = ansible(&[], script) else { return };
    for (change, wanted) in [
        ("echo '  - [' >>inventories/edge.yml", "inventories/edge.yml:4"),
        ("sed -i s/hosts:/hsots:/ backup.yml", "backup.yml:1"),
    ] {
        site.says(4, &format!("git restore .; {change}; strata diff --fail-on errors"), wanted);
    }
    site.diff_of("git rm -q inventories/edge.yml", 4, "retired");
}

#[test]
fn no_list_of_plans_leaves_out_a_broken_file() {
    let Some(site) = ansible(&[], "") else { return };
    for file in ["db.yml", "host_vars/db1.yml"] {
        let change = format!(
            "git restore .; echo a >>roles/proxy/templates/site.conf.j2; echo '- [' >>{file}"
        );
        site.says(
            1,
            &format!("{change}; strata diff --to-plan"),
            &format!("the hosts that `{file}` may change"),
        );
    }
}

#[test]
fn a_broken_site_may_have_a_key_that_the_others_lack() {
    let script =
        r#"mkdir ../a; mv ./* ../a; mv ../a ansible; cp -R "$PROJECT/examples/stacks" infra"#;
    let Some(site) = ansible(&[], script) else { return };
    for file in ["group_vars/all.yml", "hosts.ini"] {
        let change = format!("git restore .; echo '[\"' >>ansible/{file}");
        site.says(2, &format!("{change}; strata lookup proxy_port --hosts"), file);
    }
}

#[test]
fn groups_stand_in_for_the_hosts_of_a_script() {
    let script = "printf '#!/bin/sh\\necho --list >ran\\n' >hosts.ini; chmod +x hosts.ini";
    let Some(site) = ansible(&[], script) else { return };
    site.diff_of("echo a >>roles/proxy/templates/site.conf.j2", 4, "group=web");
    site.says(0, "strata diff --to-plan; test ! -e ran", "--limit web");
}

#[test]
fn jinja_reads_no_file_outside_the_repository() {
    let script = r#"echo hunter2 >../outside; ln -s ../outside link; echo hello >inside
        for name in inside link ../outside "$HOME/outside"; do echo "- \"{{ lookup('file', '$name') }}\""; done |
            sed '1i texts:' >>group_vars/all.yml"#;
    let Some(site) = ansible(&[], script) else { return };
    let text = site.expect(1, "strata lookup texts --node web1");
    assert!(text.contains("hello") && !text.contains("hunter2"), "{text}");
}

#[test]
fn it_works_beside_terraform() {
    let script =
        "mkdir ../a; mv ./* ../a; mv ../a ansible; cp -R \"$PROJECT/examples/stacks\" infra";
    let Some(site) = ansible(&[], script) else { return };
    site.says(0, "strata lookup proxy_port --hosts", "ansible/group_vars/live.yml:3");
    site.diff_of("echo a >>ansible/roles/proxy/templates/site.conf.j2", 4, "3 of 5 hosts change");
    site.says(4, "strata diff --format json", r#""site":"ansible"}"#);
    site.says(0, "strata diff --to-plan --ansible", "(cd ansible && ansible-playbook web.yml");
    site.says(0, "strata init; git add .; strata hosts --ansible", "web1");
}

#[test]
fn no_output_has_the_text_of_vault() {
    let inline = format!(
        r#"printf -- '- hosts: db\n  vars:\n    a: 1\n  tasks:\n    - debug:\n        msg: !vault "$ANSIBLE_VAULT;1.1;AES256 {CIPHERTEXT}"\n' >>db.yml
        echo 'copy: "x{{{{ database_password }}}}"' >>host_vars/db1.yml"#
    );
    let Some(site) = ansible(&["curl"], &inline) else { return };
    let pages = "hosts hosts/db1 hosts/db1/keys/database_password keys keys/copy files files/host_vars/db1.yml
        files/db.yml compare/hosts?a=db1&b=test2 compare/revisions findings search?q=pass";
    let text = site.run(&format!(
        r#"cp host_vars/db1.yml host_vars/test2.yml; cat host_vars/db1.yml host_vars/db1.yml >group_vars/db.yml
        for command in 'lookup --all --node db1 --reveal' 'lookup --all --node db1 --blame' 'lookup --all --node db1 --explain' \
            'lookup --all --hosts' 'search ANSIBLE' lint 'diff --verbose' 'diff --format json' 'diff --format markdown'; do
            strata $command || true
        done
        {SERVE} pages='{pages}'; set -f
        for page in $pages; do get "api/$page"; get "$page"; done"#
    ));
    assert!(text.contains("database_password") && text.contains("5 hosts"), "{text}");
    assert!(!text.contains(CIPHERTEXT), "{text}");
}

#[test]
fn fetch_says_that_it_has_nothing_to_do() {
    let Some(site) = ansible(&[], "") else { return };
    site.says(2, "strata fetch modules", "Strata fetches nothing for the Ansible inventory");
    site.expect(0, "strata fetch modules --if-any");
}

//! The rendered files of Ansible, Vault, and the gate. `tools/laws/templates.py` compares them with Ansible.

use crate::ansible::ansible;

const TEMPLATE: &str = "roles/proxy/templates/site.conf.j2";
const TASKS: &str = "roles/proxy/tasks/main.yml";
const PRINT: &str = "strata catalog --node web1 --file /etc/nginx/conf.d/site.conf";

/// Sets `domain` to the [`SECRET`]. The password is `pw`.
const VAULT: &str = r"mkdir -p host_vars; cat >host_vars/web1.yml <<'END'
$ANSIBLE_VAULT;1.1;AES256
30646361633465613035666664356162626332613531336137663435666462656530333839383437
6466353665386132373665663230356538363930366365320a666431346166613133366465393237
61373564336264663763353237396363643135343135663438616133643266353831303862373733
3966643764656633380a633339326331323766303435353561366431623764653030386436313862
31623662636665373434373065326664306639326539633530306530396331373739
END";
const SECRET: &str = "orchid-lantern";

#[test]
fn changed_lines_stand_under_their_variable_with_the_handler() {
    let script = format!(
        r"sed -i '1s/$/\n  notify: reload/' {TASKS}
        mkdir -p roles/proxy/handlers; echo '- {{name: reload, command: reload}}' >roles/proxy/handlers/main.yml"
    );
    let Some(site) = ansible(&[], &script) else { return };
    let text = site.expect(4, "sed -i s/443/8443/ group_vars/live.yml; strata diff");
    let parts = ["~ proxy_port", "File[/etc/nginx/conf.d/site.conf]", "+    listen 8443;"];
    assert!(parts.map(|part| text.find(part).expect(part)).is_sorted(), "{text}");
    assert!(text.contains("Handler[reload]"), "{text}");
}

#[test]
fn facts_and_extra_variables_make_a_file_known() {
    let script = format!("echo '{{{{ ansible_facts.hostname }}}} {{{{ release }}}}' >>{TEMPLATE}");
    let Some(site) = ansible(&[], &script) else { return };
    site.says(1, PRINT, "    listen 443;\n");
    site.says(1, PRINT, "«ansible_facts.hostname» «release»\n");
    site.run(
        r#"mkdir cache; echo '{"__payload__": "{\"ansible_hostname\": \"w1\"}"}' >cache/s1_web1"#,
    );
    site.says(0, &format!("{PRINT} --facts cache -e release=7"), "}\nw1 7\n");
}

#[test]
fn an_encrypted_file_makes_a_doubt_unless_it_follows_the_convention() {
    let Some(site) = ansible(&[], VAULT) else { return };
    let lookup = "strata lookup proxy_url --node web1";
    site.says(1, lookup, "https://example.com:443");
    site.says(1, lookup, "`host_vars/web1.yml` may change `proxy_url`");
    site.expect(0, &format!("{lookup} --assume-missing host_vars/web1.yml"));
    site.says(0, PRINT, "server_name example.com;");
    site.expect(0, &format!("echo 'pin: \"{{{{ vault_pin }}}}\"' >host_vars/web2.yml; {lookup}"));
}

#[test]
fn what_is_computed_from_a_decrypted_value_is_a_secret() {
    let script = format!(
        "{VAULT}
        echo pw >password; echo 'vault_password_file = password' >>ansible.cfg"
    );
    let Some(site) = ansible(&[], &script) else { return };
    site.says(0, "strata lookup proxy_url --node web1 --reveal", SECRET);
    site.run(&format!(
        "echo '{{% set own = domain | upper %}}{{% for c in [own] %}}{{{{ c }}}}{{% endfor %}}' >>{TEMPLATE}
        sed -i s/443/8443/ group_vars/live.yml"
    ));
    for (status, command) in [
        (1, PRINT),
        (0, "strata catalog --node web1 --explain --format json"),
        (0, "strata lookup proxy_url --node web1 --explain"),
        (0, "strata lookup proxy_url --hosts"),
        (0, "strata search example"),
        (4, "strata diff"),
        (4, "strata diff --format json"),
    ] {
        let text = site.expect(status, command);
        assert!(!text.to_lowercase().contains(SECRET), "{command}: {text}");
    }
    // Strata runs no script.
    site.says(1, "chmod +x password; strata lookup domain --node web1", "may change `domain`");
}

#[test]
fn a_task_without_a_log_shows_no_line() {
    let Some(site) = ansible(&[], &format!(r"sed -i '1s/$/\n  no_log: true/' {TASKS}")) else {
        return;
    };
    let text = site.expect(4, "sed -i s/443/8443/ group_vars/live.yml; strata diff");
    assert!(text.contains("site.conf]") && !text.contains("listen"), "{text}");
}

#[test]
fn the_gate_passes_what_a_run_may_have() {
    let Some(site) = ansible(&[], "echo '*.key' >.gitignore") else { return };
    let gate = |change: &str, status, wanted| {
        let script =
            format!("git reset -q --hard; git clean -fdq; {change}; strata diff --fail-on errors");
        site.says(status, &script, wanted);
    };
    let copy = |name| format!("echo '- copy: {{src: {name}, dest: /etc/a}}' >>{TASKS}");
    gate(&copy("site.key"), 0, "File[/etc/a]");
    gate(&copy("site.crt"), 4, "the file `site.crt` does not exist");
    let role = r"sed -i 's/- proxy/- proxy\n    - ntp/' web.yml";
    gate(role, 4, "the role `ntp` does not exist");
    gate(&format!("{role}; echo '- name: ntp' >requirements.yml"), 0, "web.yml");
    gate("sed -i /^domain/d group_vars/*.yml", 4, "`domain` is not defined");
}

#[test]
fn a_variable_after_an_ampersand_may_be_any_stage() {
    let script = r#"sed -i "s/hosts: web/hosts: \"web:\&{{ stage | default('test') }}\"/" web.yml"#;
    let Some(site) = ansible(&[], script) else { return };
    let plan = format!("echo more >>{TEMPLATE}; strata diff --to-plan");
    site.says(0, &plan, "-e 'stage=live' --check --diff --limit web1,web2");
}

#[test]
fn a_search_lists_the_readers_of_a_variable() {
    let Some(site) = ansible(&[], "") else { return };
    site.says(0, "strata search proxy_port", &format!("proxy_port  {TEMPLATE}:2"));
}

#[test]
fn an_edited_task_shows_its_arguments_on_each_host() {
    let task = r#"- {name: Open the port, ufw: {port: "{{ proxy_port }}", rule: limit}}"#;
    let Some(site) = ansible(&[], &format!("echo '{task}' >>{TASKS}")) else { return };
    let text =
        site.expect(4, &format!("sed -i 's/proxy_port /proxy_port + 1 /' {TASKS}; strata diff"));
    for wanted in ["Task[Open the port]", "443 → 444", "8080 → 8081"] {
        assert!(text.contains(wanted), "{text}");
    }
    let narrow = format!("sed -i 's/ufw:/when: proxy_port == 443, ufw:/' {TASKS}");
    let text = site.expect(4, &format!("git checkout -q .; {narrow}; strata diff --node test1"));
    assert!(text.contains("Task[Open the port]  no longer managed"), "{text}");
    let hide = format!("sed -i 's/limit}}/{SECRET}}}, no_log: true/' {TASKS}");
    let text = site.expect(4, &format!("git checkout -q .; {hide}; strata diff"));
    assert!(text.contains("Task[Open the port]") && !text.contains(SECRET), "{text}");
}

#[test]
fn another_use_of_a_role_shows_its_file() {
    let script = format!(
        r#"echo '- copy: {{content: a, dest: "/etc/{{{{ site }}}}"}}' >>{TASKS}
        sed -i 's/- proxy/- {{role: proxy, vars: {{site: one}}}}/' web.yml"#
    );
    let Some(site) = ansible(&[], &script) else { return };
    let change = r"sed -i 's/one}}/&\n    - {role: proxy, vars: {site: two}}/' web.yml";
    site.says(4, &format!("{change}; strata diff"), "+ File[/etc/two]");
}

#[test]
fn an_absent_role_does_not_excuse_a_renamed_handler() {
    let script = format!(
        r"sed -i '1s/$/\n  notify: reload/' {TASKS}; sed -i 's/- proxy/- proxy\n    - acme.ntp/' web.yml
        mkdir -p roles/proxy/handlers; echo '- {{name: reload, command: a}}' >roles/proxy/handlers/main.yml"
    );
    let Some(site) = ansible(&[], &script) else { return };
    let gate =
        "sed -i s/reload/Reload/ roles/proxy/handlers/main.yml; strata diff --fail-on errors";
    site.says(4, gate, "the handler `reload` does not exist");
}

#[test]
fn the_gate_stops_broken_jinja_behind_a_computed_name() {
    let task = r#"- template: {src: "{{ name | default(\"a\") }}.conf", dest: /etc/a}"#;
    let script = format!("echo '{task}' >>{TASKS}; echo text >roles/proxy/templates/a.conf");
    let Some(site) = ansible(&[], &script) else { return };
    let gate = "echo '{% if a %}' >>roles/proxy/templates/a.conf; strata diff --fail-on errors";
    site.says(4, gate, "invalid Jinja");
}

#[test]
fn a_task_stands_under_the_variable_that_changes_it() {
    let task = r#"- {name: Open the port, ufw: {port: "{{ proxy_port + 1 }}"}}"#;
    let Some(site) = ansible(&[], &format!("echo '{task}' >>{TASKS}")) else { return };
    let text = site.expect(4, "sed -i s/443/8443/ group_vars/live.yml; strata diff --node web1");
    let parts = ["~ proxy_port", "Task[Open the port]", "444 → 8444", "~ proxy_url"];
    assert!(parts.map(|part| text.find(part).expect(part)).is_sorted(), "{text}");
}

#[test]
fn inner_projects_share_roles_but_no_playbooks() {
    let script = r#"rm -r *.yml hosts.ini ansible.cfg
        for name in eu us; do
            put $name/ansible.cfg '[defaults]' 'inventory = hosts'
            put $name/hosts '[web]' "$name-web"
            put $name/site.yml '- hosts: web' '  tasks: [command: date]'
        done"#;
    let Some(site) = ansible(&[], script) else { return };
    let plan = site.run("sed -i s/date/id/ eu/site.yml; strata diff --to-plan --quiet");
    assert!(plan.contains("eu-web") && !plan.contains("us-web"), "{plan}");
}

#[test]
fn a_value_of_vault_moves_with_its_member_of_a_list() {
    let users = |members: &str| {
        format!(
            r"mkdir -p host_vars; echo users: >host_vars/web1.yml
            for member in {members}; do
                printf -- '- name: %s\n  pin: !vault |\n    $ANSIBLE_VAULT;1.1;AES256\n    %s\n' \
                    ${{member%=*}} ${{member#*=}} >>host_vars/web1.yml
            done"
        )
    };
    let Some(site) = ansible(&[], &users("a=31 b=32 c=33")) else { return };
    for (members, changed) in [
        ("b=32 c=33", &[][..]),
        ("d=34 a=31 b=32 c=33", &[]),
        ("b=32 c=35", &["users.1.pin"]),
        ("d=34 a=31 b=32 c=35", &["users.3.pin"]),
        ("a=32 b=31 c=33", &["users.0.pin", "users.1.pin"]),
    ] {
        let text = site.expect(4, &format!("{}; strata diff", users(members)));
        assert_eq!(text.matches("(sensitive) changed").count(), changed.len(), "{text}");
        assert!(changed.iter().all(|path| text.contains(path)), "{text}");
    }
}

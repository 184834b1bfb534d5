//! A change of one Ansible host reaches the hosts whose tasks and templates read it.

use crate::ansible_plays::project;

const NEW_HOST: &str = "echo web2 >>hosts";
const NEW_PORT: &str = "sed -i s/80/81/ group_vars/web.yml";

/// Whether a change reaches `db1`, which has a role with one more file. Its usual task installs `templates/conf`.
fn reaches_db(change: &str, file: &str, text: &str) -> Option<bool> {
    let site = project(&format!(
        r#"put group_vars/web.yml 'port: 80' 'url: "{{{{ ansible_fqdn }}}}:{{{{ port }}}}"'
        put site.yml '- hosts: db' '  roles: [a]'
        put roles/a/tasks/main.yml '- include_vars: more.yml' '- template: src=conf dest=/etc/a'
        put roles/a/vars/more.yml 'a: 1'; put roles/a/templates/conf '{{{{ peers | default(0) }}}}'; mkdir roles/a/defaults
        cat >roles/a/{file} <<'END'
{text}
END"#
    ))?;
    Some(site.expect(4, &format!("{change}; strata diff")).contains("db1"))
}

#[test]
fn a_template_is_reached_by_what_it_reads() {
    let cases = [
        (NEW_HOST, true, "{{ groups[ 'web' ] }}"),
        (NEW_HOST, true, "{{ groups['w' + rest] }}"),
        (NEW_HOST, false, "{% for name in groups %}{{ name }}{% endfor %}"),
        (NEW_HOST, true, "{{ groups | dict2items }}"),
        (NEW_HOST, true, "{% for name in hostvars %}{{ name }}{% endfor %}"),
        (NEW_HOST, true, "{{ hostvars.values() | length }}"),
        (NEW_HOST, false, "{{ hostvars.web1.group_names }}"),
        (NEW_HOST, true, "{{ hostvars.web2.group_names | default(0) }}"),
        (
            NEW_HOST,
            false,
            "groups = {{ groups.db | map('extract', hostvars, 'a') }} {{ me.groups }}",
        ),
        (NEW_PORT, true, "{% set peer = hostvars.web1 %}\n{{ peer.port }}"),
        (NEW_PORT, true, "{{ groups.web | map('extract', hostvars)\n | map(attribute='port') }}"),
        (NEW_PORT, true, "{{ hostvars.web1.url }}"),
        (NEW_PORT, false, "port = {{ hostvars.web1.other }}"),
    ];
    for start in ["", "#jinja2: lstrip_blocks: True\n"] {
        for (change, is_reached, text) in cases {
            let text = format!("{start}{text}");
            let Some(found) = reaches_db(change, "templates/conf", &text) else { return };
            assert_eq!(found, is_reached, "{text}");
        }
    }
}

#[test]
fn tasks_and_variables_are_reached_by_what_they_read() {
    let tasks = "tasks/main.yml";
    let cases = [
        (NEW_HOST, true, tasks, "- debug: {msg: '{{ groups[''web''] }}'}"),
        (NEW_HOST, true, tasks, "- {debug: {var: item}, with_inventory_hostnames: web}"),
        (NEW_HOST, true, tasks, "- {ping: {}, when: [groups.web | length > 1]}"),
        (NEW_HOST, false, tasks, "- {name: groups, user: {name: a, groups: b}}"),
        (NEW_HOST, false, tasks, "- debug: {msg: \"{{ groups.get('db') }}\"}"),
        (NEW_HOST, true, "vars/more.yml", "peers: '{{ groups.web }}'"),
        (NEW_PORT, true, "defaults/main.yml", "peers: '{{ hostvars.web1 }}'"),
        (
            NEW_PORT,
            true,
            tasks,
            "- {debug: {var: item}, loop: \"{{ groups.web | map('extract', hostvars) }}\"}",
        ),
        (NEW_PORT, false, tasks, "- debug: {var: 'hostvars[inventory_hostname].port'}"),
    ];
    for (change, is_reached, file, text) in cases {
        let Some(found) = reaches_db(change, file, text) else { return };
        assert_eq!(found, is_reached, "{text}");
    }
}

#[test]
fn a_group_reaches_the_plays_that_read_it() {
    let files = "put site.yml '- hosts: db' '  tasks: [debug: {var: groups.web}]'";
    let Some(site) = project(files) else { return };
    site.says(4, "echo web2 >>hosts; strata diff", "db1");
}

#[test]
fn a_fact_reaches_the_hosts_that_read_it_from_another() {
    let files = r#"put group_vars/db.yml 'port: 5432' 'other: 1'
        put db.yml '- hosts: db' '  tasks:' '  - set_fact: {address: "db:{{ port }}"}' \
            '  - set_fact: {url: "pg://{{ address }}"}'
        put web.yml '- hosts: web' '  tasks: [debug: {var: hostvars.db1.url}]'"#;
    let Some(site) = project(files) else { return };
    site.says(4, "sed -i s/5432/5433/ group_vars/db.yml; strata diff", "web1");
    site.says(4, "git checkout -q .; sed -i s/pg:/sql:/ db.yml; strata diff", "web1");
    let text = site.expect(4, "git checkout -q .; sed -i s/1/2/ group_vars/db.yml; strata diff");
    assert!(!text.contains("web1"), "{text}");
}

#[test]
fn a_registered_result_reaches_the_hosts_that_read_it_from_another() {
    let files = r#"put group_vars/db.yml 'hours: 24'
        put db.yml '- hosts: db' '  tasks: [{command: "new-token {{ hours }}", register: token}]'
        put web.yml '- hosts: web' '  tasks: [debug: {var: hostvars.db1.token.stdout}]'"#;
    let Some(site) = project(files) else { return };
    site.says(4, "sed -i s/24/48/ group_vars/db.yml; strata diff", "web1");
    site.says(4, "git checkout -q .; sed -i s/new-/old-/ db.yml; strata diff", "web1");
}

#[test]
fn a_new_host_reaches_the_templates_that_list_the_hosts_of_its_play() {
    let files = "put roles/a/templates/peers '{{ ansible_play_hosts | join }}'
        put roles/a/tasks/main.yml '- template: src=peers dest=/etc/peers'
        put site.yml '- hosts: db' '  roles: [a]' '- hosts: web' '  roles: [a]'";
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "echo web2 >>hosts; strata diff");
    assert!(text.contains("web1") && !text.contains("db1"), "{text}");
}

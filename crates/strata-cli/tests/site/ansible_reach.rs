//! A change of Ansible reaches what reads it. `tools/laws/reach.py` compares many forms of names with Ansible.

use crate::Scratch;
use crate::ansible_plays::project;

/// Returns the plans for one change to the last commit.
#[track_caller]
fn plans(site: &Scratch, change: &str) -> String {
    site.run(&format!(
        "git reset -q --hard; git clean -fdq; {change}; strata diff --to-plan --quiet"
    ))
}

#[test]
fn an_edit_spares_the_hosts_that_skip_it() {
    let files = r#"put site.yml '- hosts: all' '  roles: [a]'
        put roles/a/tasks/main.yml '- {name: One, command: old, when: "inventory_hostname == \"db1\""}' \
            '- template: {src: a.j2, dest: /a}'
        put roles/a/templates/a.j2 '{{ ansible_fqdn }} {# note #}' '{% if "web" in group_names %}old{% endif %}'"#;
    let Some(site) = project(files) else { return };
    assert!(plans(&site, "sed -i s/old/new/ roles/a/tasks/main.yml").ends_with("--limit db1\n"));
    assert!(plans(&site, "sed -i s/old/new/ roles/a/templates/a.j2").ends_with("--limit web1\n"));
    assert_eq!(plans(&site, "sed -i s/note/hint/ roles/a/templates/a.j2"), "");
    assert_eq!(plans(&site, "sed -i s/One/Two/ roles/a/tasks/main.yml"), "");
}

#[test]
fn a_keyword_around_a_task_and_the_order_of_tasks_count() {
    let files = "put site.yml '- hosts: db' '  become: false' '  tasks:' '  - command: a b' '  - command: c'";
    let Some(site) = project(files) else { return };
    for edit in ["s/false/true/", "s/a b/a d/", "4{h;d};5G"] {
        assert!(plans(&site, &format!("sed -i '{edit}' site.yml")).contains("db1"), "{edit}");
    }
}

#[test]
fn a_value_that_no_task_reads_has_no_effect() {
    let files = "put group_vars/all.yml 'port: 80'
        put site.yml '- hosts: web' '  tasks: [debug: {var: port}]' '- hosts: db' '  tasks: [ping: {}]'";
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i s/80/81/ group_vars/all.yml; strata diff");
    assert!(
        text.starts_with("1 of 2 hosts changes\n") && text.contains("no effect: `port`"),
        "{text}"
    );
    let text = site.expect(4, "commit; echo 'ansible_user: ops' >>group_vars/all.yml; strata diff");
    assert!(text.starts_with("2 hosts change") || text.contains("2 of 2"), "{text}");
}

#[test]
fn what_strata_cannot_read_spares_no_host() {
    let readers = [
        "roles: [acme.nginx]",
        "tasks: [include_role: {name: \"{{ chosen }}\"}]",
        "tasks: [copy: {src: \"{{ chosen }}\", dest: /a}]",
        "tasks: [copy: \"{{ arguments }}\"]",
        "tasks: [template: {src: child.j2, dest: /a}]",
        "tasks: [{command: cat files/a.conf, delegate_to: localhost}]",
        "tasks: [debug: {msg: \"{{ lookup(\\\"ini\\\", \\\"a file=a.conf\\\") }}\"}]",
    ];
    for reader in readers {
        let Some(site) = project(&format!(
            r#"put files/a.conf one; put templates/child.j2 '{{% extends "base.j2" %}}'
            put templates/base.j2 '{{{{ lookup("file", "a.conf") }}}}'
            put site.yml '- hosts: web' '  tasks: [copy: {{src: a.conf, dest: /a}}]' '- hosts: db' '  {reader}'"#
        )) else {
            return;
        };
        assert!(plans(&site, "echo two >files/a.conf").contains("db1,web1"), "{reader}");
    }
}

#[test]
fn an_encrypted_file_may_replace_the_name_of_a_file() {
    let files = r#"put files/a one; put files/b one; put group_vars/all.yml 'name: a'
        put host_vars/db1.yml '$ANSIBLE_VAULT;1.1;AES256' 6162
        put site.yml '- hosts: all' '  tasks: [copy: {src: "{{ name }}", dest: /a}]'"#;
    let Some(site) = project(files) else { return };
    assert!(plans(&site, "echo two >files/b").ends_with("--limit db1\n"));
}

#[test]
fn the_name_of_a_system_fits_no_other_file() {
    let files = r#"put roles/a/tasks/main.yml '- include_vars: "{{ ansible_os_family }}.yml"' '- debug: {var: x}'
        put roles/a/vars/Debian.yml 'x: 1'; put vars/users.yml 'x: 2'
        put site.yml '- hosts: db' '  roles: [a]' '- hosts: web' '  vars_files: [users.yml]' '  tasks: [debug: {var: x}]'"#;
    let Some(site) = project(files) else { return };
    assert!(plans(&site, "echo 'x: 3' >roles/a/vars/Debian.yml").ends_with("--limit db1\n"));
    assert!(plans(&site, "echo 'x: 3' >vars/users.yml").ends_with("--limit web1\n"));
}

#[test]
fn a_computed_role_reaches_the_hosts_that_name_it() {
    let files = r#"put host_vars/db1.yml 'own: [a]'; put host_vars/web1.yml 'own: [b]'
        put roles/a/tasks/main.yml '- command: a'; put roles/b/tasks/main.yml '- command: b'
        put roles/a/defaults/main.yml 'port: 80'
        put site.yml '- hosts: all' '  tasks: [{include_role: {name: "{{ item }}"}, loop: "{{ own }}"}]'"#;
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup port --node db1 --role a", "80");
    site.expect(3, "strata lookup port --node web1");
    assert!(plans(&site, "sed -i s/a$/c/ roles/a/tasks/main.yml").ends_with("--limit db1\n"));
}

#[test]
fn later_tasks_have_the_variables_of_an_include() {
    let files = r#"put group_vars/all.yml 'port: 80'; put vars/db1.yml 'port: 81' 'spare: 1'
        put site.yml '- hosts: db' '  tasks:' '  - copy: {content: "a{{ port }}", dest: /before}' \
            '  - include_vars: "{{ inventory_hostname }}.yml"' '  - copy: {content: "a{{ port }}", dest: /after}'"#;
    let Some(site) = project(files) else { return };
    site.says(0, "strata catalog --node db1 --file /after", "a81");
    site.says(1, "strata catalog --node db1 --file /before", "«port»");
    assert_eq!(plans(&site, "sed -i 's/spare: 1/spare: 2/' vars/db1.yml"), "");
    site.says(4, "sed -i s/81/82/ vars/db1.yml; strata diff", "+a82");
    site.says(4, "rm vars/db1.yml; strata diff --fail-on errors", "`db1.yml` does not exist");
}

#[test]
fn absolute_paths_lead_into_the_project() {
    let files = r#"put vars/paths.yml 'steps: /srv/infra/steps'; put steps/a.yml '- command: a'
        put plays/db.yml '- hosts: db' '  vars_files: [/srv/infra/vars/paths.yml]' \
            '  tasks: [import_tasks: "{{ steps }}/a.yml"]'
        put site.yml '- import_playbook: /srv/infra/plays/db.yml'"#;
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i s/a$/b/ steps/a.yml; strata diff");
    assert!(text.starts_with("1 of 2 hosts changes\n"), "{text}");
    site.says(0, "strata lint", "`/srv/infra`");
}

#[test]
fn a_given_fact_beats_the_inventory_unless_it_is_not_injected() {
    let files = r#"put group_vars/all.yml 'ansible_os_family: Debian' 'family: "{{ ansible_os_family }}"'
        put facts.json '{"ansible_os_family": "RedHat"}'; put site.yml '- hosts: db' '  tasks: [ping: {}]'"#;
    let Some(site) = project(files) else { return };
    let lookup = "strata lookup family --node db1 --facts facts.json";
    site.says(0, lookup, "RedHat");
    site.says(0, &format!("echo 'inject_facts_as_vars = false' >>ansible.cfg; {lookup}"), "Debian");
    site.says(
        1,
        &format!("sed -i 1d group_vars/all.yml; {lookup}"),
        "`ansible_os_family` is not defined",
    );
}

#[test]
fn the_defaults_of_a_module_are_among_its_arguments() {
    let files = r#"put site.yml '- hosts: db' '  module_defaults: {ansible.builtin.copy: {mode: "0600"}}' \
        '  tasks: [copy: {content: a, dest: /a}]' '- hosts: web' '  module_defaults: {copy: {mode: "0600"}}' \
        '  tasks: [copy: {content: a, dest: /a, mode: "0640"}]'"#;
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i s/0600/0644/ site.yml; strata diff");
    assert!(text.contains(r#""0600" → "0644""#) && !text.contains("web1"), "{text}");
}

#[test]
fn a_folder_of_inventories_may_have_other_files() {
    let Some(site) = project("rm hosts; put hosts/main '[db]' db1") else { return };
    for file in [
        r"printf 'all:\n  hosts:\n    old1:\n' >hosts/old.yml.disabled",
        r"printf 'plugin: constructed\ngroups:\n  a: true\n' >hosts/groups.config",
        r"printf 'a: [\n' >hosts/notes.yml",
        r"printf '\211PNG\r\n\032\n\377' >hosts/racks.png",
    ] {
        assert_eq!(
            site.run(&format!("{file}; strata hosts --quiet")).trim(),
            "db1  groups=db",
            "{file}"
        );
    }
}

#[test]
fn a_new_role_shows_its_tasks_and_files() {
    let Some(site) = project("put site.yml '- hosts: db' '  roles: []'") else { return };
    site.run(
        "put roles/a/tasks/main.yml '- {name: Install, apt: {name: ntp}}' '- copy: {content: a, dest: /a}'
        put site.yml '- hosts: db' '  roles: [a]'",
    );
    let text = site.expect(4, "strata diff");
    for wanted in ["+ role a", "+ Task[Install]", "+ File[/a]"] {
        assert!(text.contains(wanted), "{text}");
    }
}

#[test]
fn a_renamed_task_shows_its_edit_and_an_unknown_condition_is_no_doubt() {
    let files = "put site.yml '- hosts: db' '  tasks:' '  - {name: A, apt: {name: a}}' \
        '  - {name: Old, apt: {name: b, state: present}, when: ansible_processor_vcpus > 1}'";
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i 's/Old/New/; s/present/latest/' site.yml; strata diff");
    for wanted in ["1 of 2 hosts changes", "~ Task[New]", r#""present" → "latest""#, "when it runs"]
    {
        assert!(text.contains(wanted), "{text}");
    }
    assert!(!text.contains("Task[Old]"), "{text}");
    site.says(4, "commit; sed -i 's/> 1/> 2/' site.yml; strata diff", "1 of 2 hosts may change");
}

#[test]
fn a_macro_reads_what_its_calls_name() {
    let files = r#"put templates/a.j2 a; put templates/b.j2 b; put group_vars/all.yml 'leaf: 1'
        load='{% macro load(name) %}{% include name %}{% endmacro %}{{ ansible_fqdn }}'
        put templates/web1.j2 "$load" '{{ load("a.j2") }}'
        put templates/db1.j2 "$load" '{% macro down(n) %}{% if n > 0 %}{{ down(n - 1) }}{{ down(n - 2) }}' \
            '{% else %}{{ load("b.j2") }}{{ leaf }}{% endif %}{% endmacro %}{{ down(ansible_processor_vcpus) }}'
        put site.yml '- hosts: all' '  tasks: [template: {src: "{{ inventory_hostname }}.j2", dest: /a}]'"#;
    let Some(site) = project(files) else { return };
    assert!(plans(&site, "echo c >templates/a.j2").ends_with("--limit web1\n"));
    assert!(plans(&site, "echo c >templates/b.j2").ends_with("--limit db1\n"));
    assert!(plans(&site, "echo 'leaf: 2' >group_vars/all.yml").ends_with("--limit db1\n"));
}

#[test]
fn an_unknown_host_has_only_the_variables_that_are_read() {
    let files = "put host_vars/db1.yml 'ip: 1' 'other: 1'
        put a.j2 '{% set all = [] %}{% do all.append(hostvars[ansible_domain].ip) %}{{ all }}'
        put site.yml '- hosts: web1' '  tasks: [template: {src: a.j2, dest: /a}]'";
    let Some(site) = project(files) else { return };
    assert!(plans(&site, "sed -i 's/ip: 1/ip: 2/' host_vars/db1.yml").ends_with("--limit web1\n"));
    assert_eq!(plans(&site, "sed -i 's/other: 1/other: 2/' host_vars/db1.yml"), "");
    assert_eq!(plans(&site, "echo web2 >>hosts"), "");
}

#[test]
fn a_loop_that_gains_or_loses_an_item_keeps_its_task() {
    let files = r#"put group_vars/db.yml 'users: [ann, bob]'
        put site.yml '- hosts: db' '  tasks:' '  - {name: Add, user: {name: "{{ item }}"}, loop: "{{ users }}"}' \
            '  - {copy: {content: a, dest: "/{{ item }}"}, loop: "{{ users }}"}'"#;
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i 's/bob/bob, eve/' group_vars/db.yml; strata diff");
    assert!(text.contains("~ Task[Add]") && text.contains("+ File[/eve]"), "{text}");
    assert!(!text.contains("/ann"), "{text}");
    let text = site.expect(4, "commit; sed -i 's/ann, //' group_vars/db.yml; strata diff");
    assert!(text.contains("loses ann") && !text.contains("/bob"), "{text}");
}

#[test]
fn another_spelling_of_an_unknown_value_may_change_a_file() {
    let files = "put a.j2 'name {{ ansible_fqdn }}'
        put site.yml '- hosts: db' '  tasks: [template: {src: a.j2, dest: /a}]'";
    let Some(site) = project(files) else { return };
    site.says(4, "sed -i s/_fqdn/_facts.fqdn/ a.j2; strata diff", "1 of 2 hosts may change");
}

#[test]
fn the_repair_of_an_import_needs_no_plan() {
    let files = "put site.yml '- import_playbook: gone.yml' '- hosts: db' '  tasks: [ping: {}]'";
    let Some(site) = project(files) else { return };
    assert_eq!(plans(&site, "sed -i 1d site.yml"), "");
}

#[test]
fn the_removal_of_an_unread_playbook_is_not_compared() {
    for name in [r#""{{ stage }}.yml""#, "acme.web.deploy"] {
        let files = format!(
            "put site.yml '- import_playbook: {name}' '- hosts: db' '  tasks: [ping: {{}}]'"
        );
        let Some(site) = project(&files) else { return };
        site.says(1, "sed -i 1d site.yml; strata diff", "not compared");
    }
}

#[test]
fn hosts_share_a_loop_but_not_what_is_their_own() {
    let files = r"put host_vars/db1.yml 'ip: 1' 'port: 5'; put host_vars/web1.yml 'ip: 2' 'port: 6'
        put a.j2 '{{ inventory_hostname }}' '{% for h in groups.all %}' '{{ hostvars[h].ip }}' '{% endfor %}' \
            '{% for h in groups.all %}' '{{ h }}:{{ port }}' '{% endfor %}'
        put site.yml '- hosts: all' '  tasks: [template: {src: a.j2, dest: /a}]'";
    let Some(site) = project(files) else { return };
    assert!(plans(&site, "sed -i s/6/7/ host_vars/web1.yml").ends_with("--limit web1\n"));
    let text = site.expect(4, "sed -i s/1/3/ host_vars/db1.yml; strata diff");
    assert!(text.contains("+db1:7") && text.contains("2 of 2 hosts change"), "{text}");
}

#[test]
fn a_known_part_of_a_condition_may_decide_it() {
    for (condition, hosts) in [
        ("ansible_domain == 1 and is_db", "db1"),
        ("not (ansible_domain == 1 or is_db)", "web1"),
        ("ansible_domain == 1 or is_db", "db1,web1"),
    ] {
        let Some(site) = project(&format!(
            "put group_vars/all.yml 'is_db: false'; put group_vars/db.yml 'is_db: true'
            put site.yml '- hosts: all' '  tasks: [{{command: old, when: {condition}}}]'"
        )) else {
            return;
        };
        let plans = plans(&site, "sed -i s/old/new/ site.yml");
        assert!(plans.ends_with(&format!("--limit {hosts}\n")), "{condition}: {plans}");
    }
}

#[test]
fn a_role_in_an_empty_submodule_is_absent_and_no_error() {
    let files = "put group_vars/all.yml 'port: 80'; put site.yml '- hosts: db' '  roles: [ufw]'";
    let Some(site) = project(files) else { return };
    site.run(
        "mkdir -p roles/ufw; git update-index --add --cacheinfo 160000,$(git rev-parse HEAD),roles/ufw
        commit; sed -i s/80/81/ group_vars/all.yml",
    );
    site.expect(0, "strata diff --fail-on errors");
    site.says(4, "strata diff", "role ufw  Strata cannot read it");
}

#[test]
fn a_role_that_runs_once_less_still_manages_its_things() {
    let files = "put roles/a/tasks/main.yml '- copy: {content: a, dest: /a}' '- apt: {name: a}'
        put site.yml '- hosts: db' '  roles: [a]' '- hosts: all' '  roles: [a]'";
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i 1,2d site.yml; strata diff");
    assert!(text.contains("db1") && !text.contains("no longer managed"), "{text}");
}

#[test]
fn a_deleted_file_of_vault_is_no_certain_change() {
    let files = r#"put group_vars/db.yml '$ANSIBLE_VAULT;1.1;AES256' 6162
        put site.yml '- hosts: db' '  tasks: [copy: {content: "{{ port | default(80) }}", dest: /a}]'"#;
    let Some(site) = project(files) else { return };
    site.says(4, "rm group_vars/db.yml; strata diff", "1 of 2 hosts may change");
}

#[test]
fn a_variable_counts_behind_an_unknown_file_or_statement() {
    for reader in [
        r#"{template: {src: "{{ item.src }}", dest: /a}, with_filetree: conf}"#,
        r#"copy: {content: "{% if ansible_fqdn %}{% macro f() %}{{ v }}{% endmacro %}{% endif %}{{ f() }}", dest: /a}"#,
        r#"copy: {content: "{% set n = namespace(a=v) %}{% for m in ansible_mounts %}{% set n.a = n.a + 1 %}{% endfor %}{{ n.a }}", dest: /a}"#,
        "template: {src: user.j2, dest: /a}",
        r#"debug: {msg: "{{ lookup(\"community.general.merge_variables\", \"^v\") }}"}"#,
    ] {
        let Some(site) = project(&format!(
            r#"put group_vars/all.yml 'v: 1'; put conf/a.yml 'a: {{{{ v }}}}'
            put user.j2 '{{% from "macros.j2" import f with context %}}{{{{ f() }}}}'
            put macros.j2 '{{% if ansible_fqdn %}}{{% endif %}}{{% macro f() %}}{{{{ v }}}}{{% endmacro %}}'
            put site.yml '- hosts: web' '  tasks: [ping: {{}}]' '- hosts: db' '  tasks: [{reader}]'"#
        )) else {
            return;
        };
        let plans = plans(&site, "echo 'v: 2' >group_vars/all.yml");
        assert!(plans.ends_with("--limit db1\n"), "{reader}: {plans}");
    }
}

#[test]
fn a_temporary_file_is_no_file_of_the_repository() {
    let with_tasks = |tasks: &str| {
        project(&format!(
            "put files/a.conf old
            put site.yml '- hosts: web' '  tasks:' '  - {{ansible.builtin.tempfile: {{state: directory}}, register: stage, tags: never}}' {tasks}"
        ))
    };
    let edit = "put files/a.conf new";
    for spared in [
        r#"'  - copy: {src: "{{ stage.path }}/{{ ansible_hostname }}", dest: /a}'"#,
        r#"'  - {net_put: {src: "{{ stage[\"path\"] }}/{{ item }}"}, loop: [a.conf], delegate_to: localhost}'"#,
        r#"'  - debug: {msg: "{{ lookup(\"file\", stage.path) }}"}'"#,
    ] {
        let Some(site) = with_tasks(spared) else { return };
        assert_eq!(plans(&site, edit), "", "{spared}");
    }
    for reached in [
        r#"'  - copy: {src: "{{ stage.path | default(\"a.conf\") }}", dest: /a}'"#,
        r#"'  - copy: {src: "{{ stage.path }}/../../a.conf", dest: /a}'"#,
        r#"'  - set_fact: {stage: {path: files}}' '  - copy: {src: "{{ stage.path }}/a.conf", dest: /a}'"#,
    ] {
        let Some(site) = with_tasks(reached) else { return };
        assert!(plans(&site, edit).contains("web1"), "{reached}");
    }
    // One host fills the file, and another one reads it.
    for (keyword, source) in [("run_once: true", "stage"), ("become: false", "hostvars.db1.stage")]
    {
        let Some(site) = project(&format!(
            r#"put files/a.conf old
            put site.yml '- hosts: db:web' '  tasks:' '  - {{tempfile: {{}}, register: stage, delegate_to: localhost, {keyword}}}' \
              '  - {{copy: {{src: a.conf, dest: "{{{{ stage.path }}}}"}}, delegate_to: localhost, when: inventory_hostname == "db1"}}' \
              '  - copy: {{src: "{{{{ {source}.path }}}}", dest: /a}}'"#
        )) else {
            return;
        };
        assert!(plans(&site, edit).contains("web1"), "{source}");
    }
}

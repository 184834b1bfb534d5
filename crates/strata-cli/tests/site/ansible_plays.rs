//! Values and diffs in Ansible's plays and roles. `tools/laws/plays.py` compares many more with Ansible.

use crate::Scratch;

/// Commits a project with the hosts `web1` and `db1`, and with the files that `script` writes.
pub(crate) fn project(script: &str) -> Option<Scratch> {
    let site = Scratch::with(&["git"])?;
    site.run(&format!(
        "rm -rf ./* ./.[a-z]*
        put ansible.cfg '[defaults]' 'inventory = hosts'
        put hosts '[db]' db1 '[web]' web1
        {script}
        commit"
    ));
    Some(site)
}

#[test]
fn a_line_selects_no_play_of_an_imported_playbook() {
    let files = "put site.yml '- hosts: web' '  vars: {x: own}' '- import_playbook: more.yml'
        put more.yml '- hosts: web' '  vars: {x: imported}'";
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup x --node web1 --play site.yml:1", "own");
}

#[test]
fn a_public_include_makes_its_names_unknown() {
    let files = "put roles/a/vars/main.yml 'x: later'; put group_vars/all.yml 'x: earlier'
        put site.yml '- hosts: web' '  tasks: [debug: {var: x}, include_role: {name: a, public: true}]'";
    let Some(site) = project(files) else { return };
    let lookup = "strata lookup x --node web1 --play site.yml";
    site.says(1, lookup, "a task may set it");
    site.says(0, &format!("sed -i 's/, public: true//' site.yml; {lookup}"), "earlier");
    site.says(
        1,
        &format!("echo 'private_role_vars = no' >>ansible.cfg; {lookup}"),
        "a task may set it",
    );
}

#[test]
fn imported_roles_beat_listed_roles() {
    let files = "for role in a b c; do put roles/$role/defaults/main.yml \"x: from_$role\"; done
        put roles/a/tasks/main.yml '- import_role: {name: c}'
        put site.yml '- hosts: web' '  roles: [a, b]' '  tasks: [debug: {var: x}]'";
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup x --node web1 --play site.yml", "from_c");
}

#[test]
fn imports_in_tasks_beat_those_in_post_tasks() {
    let files = "for role in a b; do put roles/$role/defaults/main.yml \"x: from_$role\"; done
        put site.yml '- hosts: web' '  tasks: [import_role: {name: a}, debug: {var: x}]' \
            '  post_tasks: [import_role: {name: b}]'";
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup x --node web1 --play site.yml", "from_a");
}

#[test]
fn a_repeated_dependency_keeps_its_first_place() {
    let files = "for role in b c; do put roles/$role/vars/main.yml \"x: from_$role\"; done
        put roles/a/meta/main.yml 'dependencies: [b, c]'; put roles/b/meta/main.yml 'dependencies: [c]'
        put roles/a/tasks/main.yml '- debug: {var: x}'; put site.yml '- hosts: web' '  roles: [a]'";
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup x --node web1 --role a", "from_b");
}

#[test]
fn parameters_beat_the_variables_of_an_include() {
    let files = "put roles/a/tasks/main.yml '- include_role: {name: b}' '  vars: {x: include}'
        put roles/b/tasks/main.yml '- debug: {var: x}'
        put site.yml '- hosts: web' '  roles: [{role: a, x: parameter}]'";
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup x --node web1 --role b", "parameter");
}

#[test]
fn a_fact_of_another_play_makes_a_value_unknown() {
    let files = "put site.yml '- hosts: web' '  vars: {x: 1}' '- hosts: web' '  tasks: [set_fact: {x: 2}, debug: {var: x}]'";
    let Some(site) = project(files) else { return };
    site.says(1, "strata lookup x --node web1", "a task may set it");
}

#[test]
fn maps_that_ansible_may_not_merge_are_unknown() {
    let files = "echo 'hash_behaviour = merge' >>ansible.cfg
        put site.yml '- import_playbook: web.yml' '  vars: {x: {a: 1}}'
        put web.yml '- hosts: web' '  vars: {x: {b: 1}}' '  tasks: [debug: {var: x}, debug: {var: z}]'
        put group_vars/all.yml 'z: {a: 1}'; echo 'web1 z=1' >>hosts; put host_vars/web1.yml 'z: {b: 1}'";
    let Some(site) = project(files) else { return };
    site.says(1, "strata lookup x --node web1", "may not merge");
    site.says(1, "strata lookup z --node web1", "may not merge");
}

#[test]
fn a_play_gains_a_value_that_another_play_has() {
    let files = "put one.yml '- hosts: web' '  vars: {x: 1}'; put two.yml '- hosts: web' '  tasks: [debug: {var: x}]'";
    let Some(site) = project(files) else { return };
    site.says(4, "echo '  vars: {x: 1}' >>two.yml; strata diff", "web1");
}

#[test]
fn a_variable_needs_the_playbooks_whose_conditions_read_it() {
    let files = "put group_vars/web.yml 'x: 1'; put roles/a/tasks/main.yml '- debug:'
        put one.yml '- hosts: web' '  tasks: [debug: {var: x}]'
        put two.yml '- hosts: web' '  roles: [{role: a, when: ansible_processor_vcpus > x}]'";
    let Some(site) = project(files) else { return };
    site.says(0, "echo 'x: 2' >group_vars/web.yml; strata diff --to-plan", "two.yml");
}

#[test]
fn an_import_that_strata_cannot_read_is_no_all_clear() {
    let Some(site) = project("put site.yml '- hosts: web' '  tasks: [debug: {}]'") else { return };
    for name in ["acme.base.harden", "\"{{ stage }}.yml\""] {
        let change = format!("git checkout -q .; echo '- import_playbook: {name}' >>site.yml");
        site.says(1, &format!("{change}; strata diff"), "only a run can tell");
    }
    site.says(0, "strata lint", "cannot find the playbooks");
    site.expect(0, "commit; echo '# A comment.' >>site.yml; strata diff");
}

#[test]
fn vars_files_without_known_values_reach_the_hosts_of_their_play() {
    let files = "put secrets.yml '$ANSIBLE_VAULT;1.1;AES256' 6162; put vars/empty.yml '{}'
        put site.yml '- hosts: web' '  tasks: [debug: {}]'";
    let Some(site) = project(files) else { return };
    let diff_with = |name: &str| {
        format!("git checkout -q .; echo '  vars_files: [\"{name}\"]' >>site.yml; strata diff")
    };
    for name in ["secrets.yml", "/etc/site.yml", "vars/{{ ansible_os_family }}.yml"] {
        site.says(4, &diff_with(name), "web1");
    }
    site.expect(0, &diff_with("empty.yml"));
}

#[test]
fn a_copied_inventory_reaches_the_hosts_that_get_it() {
    for source in ["hosts", "{{ inventory_file }}", "{{ inventory_dir }}/hosts"] {
        let files = format!(
            "put site.yml '- hosts: db' '  tasks: [copy: {{src: \"{source}\", dest: /etc/a}}]'"
        );
        let Some(site) = project(&files) else { return };
        site.says(4, "echo web2 >>hosts; strata diff", "db1");
    }
}

#[test]
fn a_template_with_the_name_of_the_inventory_is_another_file() {
    let files = "put roles/a/templates/hosts '127.0.0.1 localhost'
        put roles/a/tasks/main.yml '- template: src=hosts dest=/etc/hosts'
        put site.yml '- hosts: db' '  roles: [a]'";
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "echo web2 >>hosts; strata diff");
    assert!(!text.contains("db1"), "{text}");
}

#[test]
fn a_document_counts_if_a_task_installs_it() {
    let files =
        "put roles/a/templates/notice.txt one; put roles/a/README.md one; put license.txt one
        put roles/a/tasks/main.yml '- template: src={{ name }}.txt dest=/etc/issue'
        put site.yml '- hosts: db' '  roles: [a]' '  tasks: [copy: src=license.txt dest=/opt]'";
    let Some(site) = project(files) else { return };
    site.expect(0, "echo two >roles/a/README.md; strata diff");
    site.says(4, "echo two >license.txt; strata diff", "db1");
    site.says(4, "git checkout -q .; echo two >roles/a/templates/notice.txt; strata diff", "db1");
}

#[test]
fn a_playbook_that_stays_broken_is_no_all_clear() {
    let Some(site) = project("put site.yml '- hosts: web' '  tasks: ['") else { return };
    site.says(1, "sed -i s/web/db/ site.yml; strata diff", "not compared");
}

#[test]
fn a_playbook_may_be_among_files_of_tasks() {
    let files =
        "put roles/a/tasks/main.yml '- debug: {}'; put playbooks/tasks/hosts.yml '- debug: {}'
        put playbooks/tasks/install.yml '- hosts: db' '  roles: [a]'";
    let Some(site) = project(files) else { return };
    site.says(4, "echo '- ping: {}' >>roles/a/tasks/main.yml; strata diff", "1 of 2 hosts");
}

#[test]
fn hosts_with_an_unknown_value_are_not_called_alike() {
    let files = r#"echo web2 >>hosts
        put group_vars/web.yml 'port: 80' 'address: "{{ ansible_default_ipv4.address }}"'"#;
    let Some(site) = project(files) else { return };
    site.says(0, "strata lookup --all --hosts --node 'web*'", "1 is unknown");
    let text = site.expect(4, "strata diff --between web1 web2");
    assert!(text.contains("? address") && !text.contains("port"), "{text}");
}

#[test]
fn the_order_of_a_map_counts_and_that_of_variables_does_not() {
    let files = "put group_vars/db.yml 'rules: [{allow: 1, deny: 2}]' 'port: 80'";
    let Some(site) = project(files) else { return };
    site.expect(0, "sort -o group_vars/db.yml group_vars/db.yml; strata diff");
    let swap = "sed -i 's/allow: 1, deny: 2/deny: 2, allow: 1/' group_vars/db.yml";
    site.says(4, &format!("{swap}; strata diff"), "its keys are in another order");
}

#[test]
fn the_code_of_modules_is_not_compared() {
    for file in ["module_utils/net.py", "code/net.py"] {
        let files = format!("echo 'library = code' >>ansible.cfg; put {file} 'a = 1'");
        let Some(site) = project(&files) else { return };
        site.says(1, &format!("echo 'b = 1' >>{file}; strata diff"), "not compared");
    }
}

#[test]
fn a_file_outside_of_a_role_reaches_the_hosts_of_its_task() {
    let certain = [
        "copy: {src: \"{{ playbook_dir }}/conf/a.ini\"}",
        "{copy: {src: \"{{ item.src }}\"}, loop: [{src: conf/a.ini}]}",
        "{copy: {src: \"{{ file }}\"}, vars: {file: conf/a.ini}}",
    ];
    let possible = [
        "copy: {src: \"{{ playbook_dir }}/conf/{{ name }}\"}",
        "{debug: {var: item}, with_community.general.filetree: conf/}",
    ];
    for task in certain.iter().chain(&possible) {
        let Some(site) = project(&format!(
            "put conf/a.ini one; put roles/a/tasks/main.yml '- {task}'
            put site.yml '- hosts: db' '  roles: [a]'"
        )) else {
            return;
        };
        let group = if certain.contains(task) { "1 host  db1" } else { "1 host may change  db1" };
        site.says(4, "echo two >conf/a.ini; strata diff", group);
    }
}

#[test]
fn a_role_that_a_run_may_choose_reaches_the_hosts_with_its_dependencies() {
    let files = r#"put roles/base/tasks/main.yml '- ping: {}'
        put roles/app_one/meta/main.yml 'dependencies: [base]'
        put site.yml '- hosts: db' '  tasks: [include_role: {name: "app_{{ name }}"}]'"#;
    let Some(site) = project(files) else { return };
    site.says(4, "echo '- debug: {}' >>roles/base/tasks/main.yml; strata diff", "may change  db1");
}

#[test]
fn a_variable_needs_the_playbooks_that_read_it_indirectly() {
    let tasks =
        ["debug: {msg: \"{{ vars[\\\"port_\\\" + name] }}\"}", "template: {src: \"{{ file }}\"}"];
    for (task, template) in tasks.into_iter().zip(["", "{{ port_db }}"]) {
        let Some(site) = project(&format!(
            "put group_vars/db.yml 'port_db: 1' 'file: conf/a.j2'; put conf/a.j2 '{template}'
            put roles/a/tasks/main.yml '- {task}'; put site.yml '- hosts: db' '  roles: [a]'
            put other.yml '- hosts: db' '  tasks: [debug: {{var: port_db}}]'"
        )) else {
            return;
        };
        site.says(0, "sed -i s/1/2/ group_vars/db.yml; strata diff --to-plan", "site.yml");
    }
}

#[test]
fn a_file_reaches_the_hosts_whose_lookups_may_read_it() {
    let readers = [
        ("group_vars/db.yml", r#"a: x{{ ansible_fqdn }}{{ lookup("file", "alice") }}"#),
        ("group_vars/db.yml", r#"a: x{{ lookup("pipe", "files/alice --all") }}"#),
        ("roles/a/templates/keys", r#"{{ lookup("file", "files/" + user) }}"#),
    ];
    for (file, text) in readers {
        let Some(site) = project(&format!(
            "put files/alice one; put roles/a/tasks/main.yml '- template: src=keys dest=/etc/keys'
            put site.yml '- hosts: db' '  roles: [a]'; put {file} '{text}'"
        )) else {
            return;
        };
        let text = site.expect(4, "echo two >files/alice; strata diff");
        assert!(text.contains("db1") && !text.contains("web1"), "{text}");
    }
}

#[test]
fn an_argument_of_add_host_makes_a_variable_unknown() {
    let files = "put group_vars/db.yml 'port: 80'
        put site.yml '- hosts: localhost' '  tasks: [add_host: {name: db1, port: 81}]' \
            '- hosts: db' '  tasks: [ping: {}]'";
    let Some(site) = project(files) else { return };
    site.says(1, "strata lookup port --node db1", "unknown");
}

#[test]
fn a_computed_role_puts_no_test_of_another_role_in_doubt() {
    let files = r#"put roles/a/tasks/main.yml '- ping: {}'; put roles/a/molecule/one/verify.yml '[]'
        put site.yml '- hosts: db' '  roles: [a]' '  tasks: [include_role: {name: "app_{{ name }}"}]'"#;
    let Some(site) = project(files) else { return };
    site.expect(0, "echo '[1]' >roles/a/molecule/one/verify.yml; strata diff");
}

#[test]
fn a_secret_does_not_hide_that_a_task_may_set_its_map() {
    let files = r#"echo web2 >>hosts
        put group_vars/web.yml 'login:' '  password: !vault |' '    $ANSIBLE_VAULT;1.1;AES256' '    6162'
        put site.yml '- hosts: web' '  tasks: [set_fact: {login: "{{ ansible_fqdn }}"}]'"#;
    let Some(site) = project(files) else { return };
    site.says(4, "strata diff --between web1 web2", "? login");
}

#[test]
fn groups_stand_in_for_the_hosts_of_an_empty_inventory() {
    for inventory in ["", "[web]"] {
        let files = format!(
            "put hosts '{inventory}'; put group_vars/web.yml 'port: 80'
            put site.yml '- hosts: web' '  tasks: [command: old]'"
        );
        let Some(site) = project(&files) else { return };
        site.says(4, "sed -i s/old/new/ site.yml; strata diff", "group=web");
        site.says(4, "sed -i s/80/81/ group_vars/web.yml; strata diff", "80 → 81");
    }
}

#[test]
fn a_task_that_takes_the_arguments_of_another_is_changed() {
    let files = "put site.yml '- hosts: web' '  tasks:' '  - {name: T, git: {version: a}}' \
        '  - {name: T, git: {version: b}}'";
    let Some(site) = project(files) else { return };
    let text = site.expect(4, "sed -i '3s/: a/: b/' site.yml; strata diff");
    assert!(text.contains(r#""a" → "b""#) && text.contains("site.yml:3"), "{text}");
    site.says(4, "commit; sed -i '4s/: b/: c/' site.yml; strata diff", r#""b" → "c""#);

    site.run(
        r#"put site.yml '- hosts: web' '  tasks:' '  - {name: A, git: {version: "v{{ n }}"}}' \
            '  - {name: B, git: {version: "v{{ n + 1 }}"}}'
        put group_vars/all.yml 'n: 1'; commit"#,
    );
    let text = site.expect(4, "put group_vars/all.yml 'n: 2'; strata diff");
    assert!(text.contains(r#""v1" → "v2""#) && text.contains(r#""v2" → "v3""#), "{text}");
}

#[test]
fn a_further_play_with_the_same_role_takes_no_variable_away() {
    let files = "put roles/a/tasks/main.yml '- debug: {var: x}'
        put site.yml '- name: own' '  hosts: web' '  vars: {votes: 2}' '  roles: [a]'";
    let Some(site) = project(files) else { return };
    let with_play = |name| {
        format!("git checkout -q .; sed -i '1i- {{name: {name}, hosts: web, roles: [a]}}' site.yml")
    };
    for name in ["own", "other"] {
        let text = site.expect(4, &format!("{}; strata diff", with_play(name)));
        assert!(text.contains("~ role a") && !text.contains("votes"), "{text}");
    }
    site.says(4, "sed -i s/2/3/ site.yml; strata diff", "2 → 3");
}

#[test]
fn a_file_shows_the_attributes_that_it_gains_and_loses() {
    let files = "put site.yml '- hosts: web' '  tasks:' \
        '  - copy: {content: x, dest: /etc/x, owner: root, mode: \"0600\"}'";
    let Some(site) = project(files) else { return };
    let edit = "sed -i 's/owner: root/group: app/; s/0600/{{ ansible_facts.mode }}/' site.yml";
    let text = site.expect(4, &format!("{edit}; strata diff"));
    assert!(text.contains("group") && text.contains(r#""app""#), "{text}");
    assert!(text.contains("owner") && !text.contains("0600"), "{text}");
}

#[test]
fn a_variable_that_comes_or_goes_around_a_task_leaves_it_as_it_is() {
    let files = "put roles/app/tasks/main.yml '- {name: Install, apt: {name: nginx}}'
        put site.yml '- hosts: web' '  tasks:' '  - include_role: {name: app}'";
    let Some(site) = project(files) else { return };
    site.run(
        r#"echo '    vars: {restart: "{{ update }}"}' >>site.yml
        put group_vars/all.yml 'update: true'; commit"#,
    );
    for revisions in ["HEAD~ HEAD", "HEAD HEAD~"] {
        let text = site.expect(4, &format!("strata diff {revisions}"));
        assert!(text.contains("update") && !text.contains("Task[Install]"), "{text}");
    }
}

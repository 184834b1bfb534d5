//! Which errors of samples the gate counts as new.

use strata_testing::needs;

use crate::typical::site;

const GATE: &str = "strata diff --fail-on errors";
const WEB: (&str, &str) = ("modules/web/manifests/init.pp", "class web ($port) { }");

/// Returns a script that makes one change to the committed site, and runs the gate.
fn after(change: &str) -> String {
    format!("git reset -q --hard; git clean -qfd; {change}; {GATE}")
}

#[test]
fn the_old_error_of_one_sample_excuses_no_other() {
    needs!("git");
    let site = site(&[
        ("manifests/site.pp", "node a { include web, ntp }\nnode b { include web }\nnode c { }"),
        WEB,
        // A host may get the key from its role, so the error is not certain.
        ("data/roles/proxy.yaml", "web::port: 1"),
        ("data/nodes/b.yaml", "web::port: 2"),
    ]);
    let adding_to_c = |code| after(&format!("sed -i '/node c/s/{{/{{ {code}/' manifests/site.pp"));
    site.says(4, &after("echo 'a: 2' >data/nodes/b.yaml"), "may fail");
    site.says(4, &adding_to_c("include web"), "may fail");
    site.says(4, &adding_to_c("include ntp, web"), "`port` needs a value");
    // The server evidently has that module, and a new host is like the others of its kind.
    site.run(&adding_to_c("include ntp"));
    site.run(&after("echo 'node d { include web }' >>manifests/site.pp"));
}

#[test]
fn a_new_reference_is_a_doubt_beside_any_unseen_code() {
    needs!("git");
    for unseen in ["include ntp", "include $facts['classes']", "include web"] {
        let main = format!("{unseen}\nfile {{ '/a': notify => Service['old'] }}");
        let site = site(&[("manifests/site.pp", &main), WEB]);
        let add = r#"echo "file { '/b': require => Service['new'] }" >>manifests/site.pp"#;
        let output = site.run(&after(add));
        assert!(output.contains("cannot find the resource `Service['new']`"), "{output}");
        assert!(!output.contains("resource `Service['old']`"), "{output}");
    }
}

#[test]
fn a_sample_that_fails_without_its_data_file_is_retired() {
    needs!("git");
    let remove = after("rm data/nodes/web1.yaml");
    for main in ["include web", "node default { include web }", "node /^web/ { include web }"] {
        let site = site(&[
            ("manifests/site.pp", main),
            WEB,
            ("data/nodes/web1.yaml", "web::port: 1"),
            ("data/nodes/web2.yaml", "web::port: 2"),
        ]);
        site.says(0, &remove, "retired host");
        // These changes leave the host's name in the repository.
        site.says(4, &after("git mv data/nodes data/hosts"), "needs a value");
        site.says(4, &after("sed -i s,nodes/,node/, hiera.yaml"), "needs a value");
        site.run("git reset -q --hard; echo 'web1:' >strata-hosts.yaml; commit");
        site.says(4, &remove, "needs a value");
    }
    let data = ("data/nodes/web1.yaml", "web::port: 1");
    let named = site(&[("manifests/site.pp", "node web1 { include web }"), WEB, data]);
    named.says(4, &remove, "needs a value");
}

#[test]
fn an_unreadable_level_may_have_a_required_key() {
    needs!("git");
    let main = ("manifests/site.pp", "node default { }");
    for levels in [
        ":backends: [yaml, db]\n:yaml:\n  :datadir: data\n:db:\n  :datadir: data\n:hierarchy: [common]",
        "{version: 5, hierarchy: [{name: A, path: common.yaml}, {name: B, lookup_key: hiera_vault}]}",
    ] {
        for more in [&[][..], &[("facts/web1.yaml", "kernel: Linux")]] {
            let site = site(&[&[("hiera.yaml", levels), main, WEB], more].concat());
            site.run(&after("echo 'include web' >>manifests/site.pp"));
            let lookup = after("echo 'notify { lookup(motd): }' >>manifests/site.pp");
            site.says(0, &lookup, "a level that Strata cannot read");
        }
    }
}

#[test]
fn an_old_error_that_the_module_path_uncovers_is_a_doubt() {
    needs!("git");
    for code in ["file { a b }", "file { '/a': } file { '/a': }", "file { '/a': mode => 1 }"] {
        let class = format!("class queue {{ {code} }}");
        let site = site(&[
            ("environment.conf", "modulepath = modules"),
            ("manifests/site.pp", "node a { include queue }\nnode b { }"),
            ("extra/queue/manifests/init.pp", &class),
            WEB,
        ]);
        let widen = "echo 'modulepath = modules:extra' >environment.conf";
        site.says(0, &after(widen), "it may start failing");
        let new_user = "sed -i '/node b/s/{/{ include queue/' manifests/site.pp";
        site.says(4, &after(&format!("{widen}; {new_user}")), "starts failing");
    }
}

#[test]
fn a_role_that_works_for_a_named_host_passes_without_that_hosts_data() {
    needs!("git");
    let site = site(&[
        ("manifests/site.pp", "node web1 { include role::web }"),
        ("modules/role/manifests/web.pp", "class role::web { }"),
        ("data/nodes/web1.yaml", "web::port: 1"),
        WEB,
    ]);
    let include = "sed -i 's/{/{ include web/' modules/role/manifests/web.pp";
    site.run(&after(include));
    site.says(4, &after(&format!("{include}; echo 'a: 1' >data/nodes/web1.yaml")), "needs a value");
}

#[test]
fn a_reference_to_undef_is_no_error() {
    needs!("git");
    let site = site(&[("manifests/site.pp", "node web1 { }")]);
    let code =
        "notify { a: require => Class[undef], message => String(File[undef, \"/a\"].length) }";
    site.says(
        0,
        &after(&format!("echo 'node web1 {{ {code} }}' >manifests/site.pp")),
        r#"message: "1""#,
    );
}

#[test]
fn a_class_in_both_branches_of_an_opaque_condition_leaves_the_role_known() {
    needs!("git");
    let main = "node web1 { if $facts['rack'] { class { 'ntp': a => 1 } } else { class { 'ntp': a => 2 } } }
        node web2 { include web }";
    let site = site(&[
        ("Puppetfile", "mod 'puppetlabs-ntp', '1.0.0'"),
        ("manifests/site.pp", main),
        ("modules/web/manifests/init.pp", "class web ($port) { notify { a: message => $port } }"),
        ("data/common.yaml", "web::port: 1"),
    ]);
    let text = site.run(&after("echo 'web::port: 2' >data/common.yaml"));
    assert!(text.contains("1 host  web2") && !text.contains("role"), "{text}");
}

#[test]
fn a_guessed_system_refuses_no_path() {
    needs!("git");
    let site = site(&[("manifests/site.pp", "node windows1 { }")]);
    let with_file = |path| after(&format!("echo 'file {{ \"{path}\": }}' >>manifests/site.pp"));
    site.run(&with_file("/etc/motd"));
    site.says(4, &with_file("etc/motd"), "absolute path");
}

#[test]
fn the_first_line_tells_of_old_failures_and_their_repair() {
    needs!("git");
    let site = site(&[
        ("manifests/site.pp", "node web1 { notify { lookup(a): } }"),
        ("data/common.yaml", "a: ["),
    ]);
    site.says(
        4,
        "echo 'b: [' >data/common.yaml; strata diff",
        "no host was compared; 1 host fails on both sides",
    );
    site.says(0, &after("echo 'a: b' >data/common.yaml"), "1 host stops failing;");
}

#[test]
fn an_encrypted_file_that_git_ignores_may_have_a_required_key() {
    needs!("git");
    for path in ["common.eyaml", "nodes/%{trusted.certname}.eyaml"] {
        let levels = format!(
            "{{version: 5, hierarchy: [{{name: A, lookup_key: eyaml_lookup_key, path: '{path}'}}, \
            {{name: B, path: common.yaml}}]}}"
        );
        let files = [("hiera.yaml", &*levels), ("manifests/site.pp", "node default { }"), WEB];
        for more in [&[][..], &[("facts/web1.yaml", "kernel: Linux")]] {
            let site = site(&[&files, more].concat());
            let include = after("echo 'include web' >>manifests/site.pp");
            site.says(4, &include, "needs a value");
            site.run("git checkout -q .; echo '*.eyaml' >.gitignore; commit");
            site.run(&include);
        }
    }
}

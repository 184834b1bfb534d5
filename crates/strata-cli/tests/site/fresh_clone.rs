//! A repository without a site file, facts or modules.

use strata_testing::needs;

use crate::Scratch;

/// Leaves only what a control repository has in git, in the directory `puppet`.
const IN_SUBFOLDER: &str = "
    rm -rf strata.toml facts tests
    mkdir ../puppet; mv ./* ../puppet; mv ../puppet .
    mkdir -p vagrant spec/fixtures
    cp puppet/hiera.yaml vagrant; cp puppet/hiera.yaml spec/fixtures
    commit";

/// A site whose own files name only the places on its server.
const DEPLOYED: &str = r#"
    rm -rf ./*
    mkdir -p manifests hieradata/roles site/profile/manifests site/profile/files
    echo 'include profile' >manifests/site.pp
    echo 'class profile ($port) { notify { port: message => $port } }' >site/profile/manifests/init.pp
    echo 'profile::port: 80' >hieradata/common.yaml
    echo 'profile::port: 443' >hieradata/roles/web.yaml
    printf ':backends: [yaml]\n:yaml:\n  :datadir: /etc/puppet/environments/%%{environment}/hieradata\n' >site/profile/files/hiera.yaml
    echo ':hierarchy: ["roles/%{role}", common]' >>site/profile/files/hiera.yaml
    commit"#;

#[test]
fn the_site_is_found_from_anywhere_and_named() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(IN_SUBFOLDER);
    let using = "using `puppet/hiera.yaml` (not `vagrant/hiera.yaml`, `spec/fixtures/hiera.yaml`)";
    scratch.says(0, "strata lookup --all", using);
    scratch.says(0, "cd puppet/data; strata lookup --all", "using `../hiera.yaml`;");
    scratch.says(0, "strata diff", "no sample host changes");
    assert!(!scratch.run("cd puppet; strata lookup --all").contains("using"));
}

#[test]
fn several_sites_are_listed_with_those_for_tests_last() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(IN_SUBFOLDER);
    let text = scratch.expect(2, "cp -R puppet windows; strata lint");
    let listed: Vec<_> = text.lines().filter_map(|it| it.strip_prefix(" = note: ")).collect();
    let wanted = [
        "`puppet/hiera.yaml`",
        "`windows/hiera.yaml`",
        "`vagrant/hiera.yaml`, probably for tests",
        "`spec/fixtures/hiera.yaml`, probably for tests",
    ];
    assert_eq!(listed, wanted);
}

#[test]
fn a_first_lookup_says_in_five_lines_what_is_missing() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    let text = scratch
        .run("echo \"mod 'puppetlabs/ntp'\" >Puppetfile; strata lookup ntp::servers profile::port");
    assert!(
        text.contains("\n80\n") && text.contains("`role`") && text.contains("module `ntp`"),
        "{text}"
    );
    assert!(text.lines().count() <= 6, "{text}");
}

#[test]
fn init_saves_what_the_search_finds() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    let catalog = "strata catalog --node role=web Notify --quiet";
    let before = scratch.run(catalog);
    assert!(before.contains("443"), "{before}");

    let text = scratch.run("echo \"mod 'puppetlabs/ntp'\" >Puppetfile; strata init");
    for wanted in [
        "with the data in `hieradata` and modules in `site`",
        "missing hosts",
        "missing modules: `ntp`",
        "missing variables: `role`",
        "next: strata fetch modules",
    ] {
        assert!(text.contains(wanted), "no `{wanted}` in\n{text}");
    }
    assert_eq!(scratch.run(catalog), before);
    assert!(!scratch.run("strata test").contains("using"));
}

#[test]
fn a_diff_has_the_samples_of_both_sides() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    let text = scratch
        .expect(4, "mv hieradata/roles/web.yaml hieradata/roles/proxy.yaml; strata diff --quiet");
    assert!(text.starts_with("2 of 3 sample hosts change\n"), "{text}");
    assert!(text.contains("role=web\n  ~ profile::port  443 → 80"), "{text}");
    assert!(text.contains("role=proxy\n  ~ profile::port  80 → 443"), "{text}");
    scratch.says(4, "strata diff --verbose", "Samples assume no `role`");
    let query = "strata diff --quiet --format json | jq -c '[.samples, .may_change, .possible]'";
    assert_eq!(
        scratch.run(query),
        "[true,1,[{\"key\":\"profile::port\",\"hosts\":[\"any host\"],\"site\":\"hiera\"}]]\n"
    );
}

#[test]
fn a_changed_hierarchy_over_absent_data_is_not_compared() {
    needs!("git");
    let scratch = Scratch::new();
    scratch
        .run("rm -rf ./*; echo '{version: 5, defaults: {datadir: private, data_hash: yaml_data}}' >hiera.yaml; commit");
    let edit = "echo '{version: 5, defaults: {datadir: private, data_hash: yaml_data}, hierarchy: [{name: A, path: a.yaml}]}' >hiera.yaml";
    scratch.says(1, &format!("{edit}; strata diff"), "data that is not in the checkout: `private`");
}

#[test]
fn samples_prove_nothing_for_fixes() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    // No sample reads the value of `common.yaml` for sure, but a host with another role does.
    scratch.run("strata lint --fix --node role=web; git diff --exit-code");
}

#[test]
fn a_variable_that_is_computed_in_another_way_may_change_hosts() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    let manifest = |text: &str| format!("printf '{text}' >manifests/site.pp");
    scratch.run(&(manifest(r"$role = $facts[a]\ninclude profile") + "; commit"));
    let edit = manifest(r"$role = $facts[b]\ninclude profile");
    scratch.says(4, &format!("{edit}; strata diff"), "2 of 2 sample hosts may change");
    scratch.says(4, "strata diff --node role=web", "`$role` is computed in another way");
    let edit = manifest(r"include profile\n$role = $facts[a]");
    scratch.says(4, &format!("{edit}; strata diff"), "may change  any host");
}

#[test]
fn a_first_type_may_refuse_data_that_a_sample_may_read() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run("sed -i 's/($port)/(Integer[1, 99] $port)/' site/profile/manifests/init.pp");
    scratch.says(4, "strata diff --node 'any host'", "it may start failing on this type");
}

#[test]
fn a_file_in_a_subdirectory_has_a_sample() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch
        .run("mkdir hieradata/roles/app; echo 'profile::port: 5432' >hieradata/roles/app/db.yaml");
    assert_eq!(scratch.run("strata lookup profile::port --node role=app/db --quiet"), "5432\n");
    scratch.says(2, "strata lookup profile::port --node role=app", "role=app/db");
}

#[test]
fn a_secret_of_a_file_that_a_sample_may_read_stays_hidden() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run(
        r#"echo 'lookup_options: {password: {convert_to: Sensitive}}' >>hieradata/roles/web.yaml
        printf 'password: hunter2\nlogin: "app:%%{lookup(\x27password\x27)}"\n' >>hieradata/common.yaml"#,
    );
    let text = scratch.run("strata lookup login --hosts --node 'any host'");
    assert!(text.contains("(sensitive)") && !text.contains("hunter2"), "{text}");
}

#[test]
fn a_revision_keeps_a_directory_of_modules_that_has_moved() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run("git mv site/profile/files/hiera.yaml .; commit; git mv site site-modules");
    let text = scratch.expect(1, "strata diff");
    assert!(text.contains("places of data or modules: `site-modules/profile`"), "{text}");
    assert!(!text.contains("fail"), "{text}");
}

#[test]
fn a_guess_hides_no_change_of_the_layout() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run("echo 'modulepath = site' >environment.conf; commit");
    for (edit, item) in [
        ("git mv hieradata data", "hieradata/common.yaml"),
        ("git rm -rq hieradata", "hieradata/common.yaml"),
        ("sed -i s,/etc/puppet,/srv, site/profile/files/hiera.yaml", "datadir"),
        ("sed -i 's/^/#/' environment.conf", "modulepath"),
        ("git rm -q environment.conf", "modulepath"),
    ] {
        let script = format!("git reset -q --hard; {edit}; strata diff");
        scratch.says(1, &script, &format!("changed places of data or modules: `{item}`"));
    }
}

/// Gives the class `profile` another body, and commits it.
fn with_body(scratch: &Scratch, body: &str) {
    scratch
        .run(&format!("echo 'class profile {{ {body} }}' >site/profile/manifests/init.pp; commit"));
}

#[test]
fn another_check_of_an_unknown_fact_may_fail() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run("echo \"mod 'puppetlabs/stdlib'\" >Puppetfile");
    for [old, new] in [
        ["assert_type(Enum[a, b], $facts[site])", "assert_type(Enum[a], $facts[site])"],
        [r#"validate_re($facts[site], "a|b")"#, "validate_re($facts[site], a)"],
        ["", "$id = $facts[ec2][id]"],
        ["$size = $facts[cores]", "$size = 8 / $facts[cores]"],
    ] {
        with_body(&scratch, old);
        with_body(&scratch, new);
        scratch.says(4, "strata diff HEAD~1 --node role=web", "it may start");
    }
}

#[test]
fn a_number_in_the_name_of_a_file_may_be_an_integer() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run("git mv hieradata/roles/web.yaml hieradata/roles/4.yaml");
    with_body(&scratch, "if $role == 4 { notify { old: } }");
    with_body(&scratch, "if $role == 4 { notify { new: } }");
    scratch.says(4, "strata diff HEAD~1 --node role=4", "whether `role` is a string");
}

#[test]
fn an_unknown_fact_uncovers_no_secret() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    for body in [
        r#"file { "/a": content => orchid, show_diff => $facts[debug] }"#,
        r#"file { "/a": content => "orchid ${facts[site]}", show_diff => false }"#,
        r#"file { "/a": content => orchid, * => $facts[more] }"#,
        r#"if $facts[strict] { File { show_diff => false } } file { "/a": content => orchid }"#,
        r#"file { "/a": content => "mysql://${facts[user]}:orchid@db" }"#,
    ] {
        with_body(&scratch, body);
        let text = scratch.run("strata catalog --node role=web");
        assert!(text.contains("content") && !text.contains("orchid"), "{text}");
    }
}

#[test]
fn a_test_says_what_the_samples_leave_open() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    let test = |text: &str| format!("mkdir -p tests; echo '- {text}' >tests/a.yaml; strata test");
    scratch.says(
        0,
        &test(r#"assert: [lookup("profile::port") > 1]"#),
        "1 passed; not decided for 1 sample",
    );
    scratch.says(0, &test("compiles: true"), "1 passed\n");

    with_body(&scratch, "include lookup(classes)");
    scratch.run("echo 'classes: [typo]' >hieradata/common.yaml; echo 'classes: []' >hieradata/roles/web.yaml");
    scratch.says(1, "strata test --node 'any host'", "1 unknown");
    scratch.says(0, "strata catalog --node 'any host'", "cannot find the class `typo`");
}

#[test]
fn a_sample_has_one_catalog_however_it_is_selected() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(DEPLOYED);
    scratch.run(
        r#"sed -i 's|\["roles|["sites/%{site}/%{role}", "sites/%{site}", "roles|' site/profile/files/hiera.yaml
        mkdir -p hieradata/sites/fra; echo 'profile::port: 1' >hieradata/sites/fra/db.yaml"#,
    );
    let catalog =
        |node| scratch.run(&format!("strata catalog --quiet --format json --node '{node}'"));
    assert_eq!(catalog("role=web"), catalog("role=we*"));
}

#[test]
fn a_change_of_a_module_is_never_all_clear() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(
        r#"rm -rf ./*; mkdir manifests; echo 'version: 5' >hiera.yaml
        echo '{"name": "acme-web", "operatingsystem_support": [{"operatingsystem": "Debian"}]}' >metadata.json
        echo 'class web ($tls = false) { if $tls { notify { old: } } }' >manifests/init.pp
        commit; sed -i s/old/new/ manifests/init.pp"#,
    );
    scratch.says(1, "strata diff", "with other parameters, or through its other classes");
    scratch.run("mkdir data; echo 'web::proxy::port: 1' >data/common.yaml; commit");
    scratch.run("sed -i s/1/2/ data/common.yaml");
    scratch.says(4, "strata diff", "through its other classes: `web::proxy::port`");
    scratch.run("commit; echo 'lookup_options: {web::tls: {merge: deep}}' >>data/common.yaml");
    scratch.says(1, "strata diff", "through its other classes: `lookup_options`");
}

#[test]
fn the_hierarchy_for_production_is_taken_and_named() {
    needs!("git");
    let scratch = Scratch::new();
    scratch.run(IN_SUBFOLDER);
    scratch.run("cp -R puppet pre-prod; cp -R puppet prod");
    scratch.says(0, "strata lookup --all", "using `prod/hiera.yaml` (not `pre-prod/hiera.yaml`");
}

//! Changes that Strata cannot see in full must never read as "no host changes".

use crate::Scratch;

/// `put FILE TEXT` writes a file of the module `a`, and `ruby BODY` its function `a::f`, which the clock makes opaque.
const TOOLS: &str = r#"put() { mkdir -p "$(dirname "site/a/$1")"; printf '%s\n' "$2" >"site/a/$1"; }
    ruby() { put lib/puppet/functions/a/f.rb "Puppet::Functions.create_function(:'a::f') { def f(*); Time.now; $1; end }"; }"#;

#[track_caller]
fn check(main: &str, before: &str, change: &str, status: i32, wanted: &str) {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(&format!("cat >manifests/site.pp <<'END'\n{main}\nEND"));
    site.run(&format!("{TOOLS}; ruby 1; {before}; commit; {change}"));
    site.says(status, "strata diff", wanted);
}

#[test]
fn the_branch_of_an_opaque_condition_counts() {
    let main = "if a::f() { package { 'p': } } else { package { 'q': } }";
    check(
        main,
        "true",
        "sed -i 'y/pq/qp/; s/qackage/package/g' manifests/site.pp",
        4,
        "? Package[p]",
    );
    let nested = "if a::f(1) { if a::f(2) { package { 'p': } } }";
    check(nested, "true", "sed -i 's/f(1)/f(3)/' manifests/site.pp", 4, "? Package[p]");
}

#[test]
fn ruby_changes_with_what_it_calls_and_reads() {
    let main = "include a; file { '/x': content => a::f() }";
    let class = "put manifests/init.pp 'class a { $v = 1 }'";
    let edit = "sed -i 's/1/2/' site/a/manifests/init.pp";
    for body in ["closure_scope['a::v']", "closure_scope.lookupvar(name)"] {
        check(main, &format!("{class}; ruby \"{body}\""), edit, 4, "? File[/x]");
    }
    let calls = "put functions/g.pp 'function a::g() { 1 }'; ruby \"call_function('a::g')\"";
    check(
        main,
        &format!("{class}; {calls}"),
        "sed -i 's/1/2/' site/a/functions/g.pp",
        4,
        "? File[/x]",
    );
    let helper = "put lib/puppet_x/h.rb \"call_function('lookup', 'k')\"; ruby PuppetX::H.value";
    check(main, &format!("{class}; {helper}"), "echo 'k: 1' >>data/common.yaml", 4, "? File[/x]");
}

#[test]
fn a_collector_changes_with_its_type_its_attributes_and_its_arrows() {
    let main = "package { 'p': } -> A::D <<| |>> { mode => '0600' }";
    let define = "put manifests/d.pp 'define a::d ($mode) { file { $title: content => 1 } }'";
    for change in [
        "s/=> 1/=> 2/' site/a/manifests/d.pp",
        "s/0600/0644/' manifests/site.pp",
        "s/->/~>/' manifests/site.pp",
    ] {
        check(main, define, &format!("sed -i '{change}"), 4, "other hosts may export a `A::D`");
    }
    let inline = "put manifests/d.pp 'define a::d ($mode) { notify { inline_template($mode): } }'";
    check(main, inline, "echo 'class unused {}' >>manifests/site.pp", 0, "no host changes");
}

#[test]
fn a_file_outside_the_modules_counts_where_its_name_stands() {
    for value in [
        "content => generate('/srv/conf/list')",
        "content => file(\"${settings::environmentpath}/conf/list\")",
        "source => 'puppet:///conf/list'",
    ] {
        let main = format!("file {{ '/x': {value} }}");
        check(
            &main,
            "mkdir conf; touch conf/list",
            "echo 1 >conf/list",
            4,
            "the changed file `list`",
        );
        check(&main, "mkdir conf; touch conf/other", "echo 1 >conf/other", 0, "no host changes");
    }
}

#[test]
fn an_unread_file_is_not_compared_if_something_may_read_it() {
    let template = "put templates/t.epp 1";
    let edit = "put templates/t.epp 2";
    check(
        "package { 'p': }",
        template,
        edit,
        0,
        "no host reads 1 changed file: `site/a/templates/t.epp`",
    );
    let not_compared = "not compared: changed templates";
    check(
        "file { '/x': content => Deferred('epp', ['a/t.epp']) }",
        template,
        edit,
        1,
        not_compared,
    );
    let missing = format!("{template}; echo \"mod 'x-ntp'\" >Puppetfile");
    check("class { 'ntp': template => 'a/t.epp' }", &missing, edit, 1, not_compared);
    let level = "echo '  - {name: Own, data_hash: a::f}' >>hiera.yaml";
    check(
        "notify { 'n': message => lookup('k') }",
        level,
        "ruby 2",
        4,
        "not compared: changed Puppet code",
    );
}

#[test]
fn a_computed_name_counts_only_for_the_files_that_it_can_mean() {
    let main = "file { '/x': source => \"puppet:///modules/a/home/${a::f()}\" }";
    check(main, "put files/home/ann 1", "put files/home/ann 2", 4, "? File[/x]");
    check(main, "put files/motd 1", "put files/motd 2", 0, "no host changes");
    let main = "file { '/x': content => template(a::f()) }";
    check(main, "put templates/t.erb 1", "put templates/t.erb 2", 4, "may read any template");
    check(
        main,
        "put manifests/b.pp 'class a::b {}'",
        "echo 'class a::b::c {}' >>site/a/manifests/b.pp",
        0,
        "no host changes",
    );
}

#[test]
fn ruby_may_load_the_file_that_its_argument_names() {
    let before = "ruby 'YAML.load_file(path)'; put conf/users.yaml 'ann: 1'";
    check(
        "notify { 'n': message => a::f('a/conf/users.yaml') }",
        before,
        "put conf/users.yaml 'ann: 2'",
        4,
        "`users.yaml`",
    );
}

#[test]
fn a_module_that_is_not_added_is_named() {
    let module = "mkdir -p site/b/manifests; echo 'class b {}' >site/b/manifests/init.pp";
    check(
        "if defined('b') { include b }; package { 'p': }",
        "true",
        module,
        1,
        "does not track: `site/b`",
    );
    check(
        "package { 'p': }",
        "true",
        &format!("{module}; echo '{{}}' >site/b/metadata.json"),
        0,
        "no host changes",
    );
}

#[test]
fn ruby_that_raises_is_a_check_by_any_name() {
    let main = "package { 'p': }\na::f(7)";
    let edit = "sed -i s/7/1/ manifests/site.pp";
    check(main, "ruby 'raise Puppet::Error if n < 5'", edit, 4, "may start or stop failing");
    check(main, "ruby 'Puppet.debug(n)'", edit, 0, "no host changes");
}

#[test]
fn a_new_condition_for_the_same_error_may_fail() {
    let main = "package { 'p': }\nif a::f() == 7 { fail('no') }";
    check(main, "true", "sed -i s/7/1/ manifests/site.pp", 4, "may start or stop failing");
    check(main, "true", "echo 'class unused {}' >>manifests/site.pp", 0, "no host changes");
}

#[test]
fn a_new_type_for_an_opaque_value_may_fail() {
    let main = "class b (String $p) {} class { 'b': p => a::f() }";
    check(main, "true", "sed -i s/String/Integer/ manifests/site.pp", 4, "may start failing");
}

#[test]
fn a_resource_that_moves_gets_the_relationships_of_its_class() {
    let classes = "class b { package { 'p': } }\nclass c { }\ninclude b, c\n";
    let moves =
        "sed -i 's/^class b/class x/; s/^class c/class b/; s/^class x/class c/' manifests/site.pp";
    check(classes, "true", moves, 0, "no host changes");
    let ordered = format!("{classes}Class['c'] ~> service {{ 's': }}");
    check(&ordered, "true", moves, 4, "? Package[p]  it moves to Class[C]");
}

#[test]
fn the_mode_of_a_source_counts_if_the_host_takes_it() {
    let file = "file { '/x': source => 'puppet:///modules/a/f', source_permissions => use }";
    check(file, "put files/f 1", "chmod +x site/a/files/f", 4, "~ File[/x]");
    check(
        &file.replace("use", "ignore"),
        "put files/f 1",
        "chmod +x site/a/files/f",
        0,
        "no host changes",
    );
}

#[test]
fn a_file_without_a_diff_in_puppet_has_none_here() {
    let file = "file { '/x': source => 'puppet:///modules/a/f', show_diff => false }";
    check(file, "put files/f 1", "put files/f 2", 4, "source: (sensitive) changed");
    let file = "file { '/x': content => 'one', show_diff => false }";
    check(file, "true", "sed -i s/one/two/ manifests/site.pp", 4, "content: (sensitive) changed");
}

#[test]
fn two_environments_differ_in_their_puppetfiles_and_facts() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        r#"sed -i 's/"443"/443/' data/roles/web.yaml
        for name in a b; do
            mkdir -p env/$name; cp -R hiera.yaml environment.conf data manifests site env/$name
            mkdir -p env/$name/site/profile/lib/facter; echo $name >env/$name/site/profile/lib/facter/rack.rb
            echo "mod 'x-ntp', '$name'" >env/$name/Puppetfile
        done"#,
    );
    for wanted in ["`env/b/Puppetfile:1 (ntp)`", "`env/b/site/profile/lib/facter/rack.rb`"] {
        site.says(1, "strata diff --environmentpath env --facts facts --between a b", wanted);
    }
}

#[test]
fn an_alias_counts_in_code_that_only_ruby_calls() {
    let main = "file { '/x': content => a::f() }";
    let alias = "put types/t.pp 'type A::T = Integer[1]'; ruby \"call_function('a::g', 1)\"";
    for function in ["a::g(\\$n) { \\$n =~ A::T }", "a::g(A::T \\$n) { 1 }"] {
        let before = format!("{alias}; put functions/g.pp \"function {function}\"");
        check(main, &before, "sed -i 's/1/2/' site/a/types/t.pp", 4, "? File[/x]");
    }
}

#[test]
fn a_blind_spot_counts_that_only_the_old_side_has() {
    let change = "echo 'k: 1' >>data/common.yaml; echo >manifests/site.pp";
    check("lookup(a::f(), undef, undef, 1)", "true", change, 4, "may read any key");
}

#[test]
fn a_directory_on_the_server_names_all_of_its_files() {
    let before = "mkdir -p conf/skel; touch conf/skel/.bashrc";
    let change = "echo 1 >conf/skel/.bashrc";
    for source in ["'puppet:///conf/skel'", "\"puppet:///conf/skel/${a::f()}\""] {
        let main = format!("file {{ '/x': source => {source}, recurse => true }}");
        check(&main, before, change, 4, "the changed file `.bashrc`");
        check(&format!("{main} fail('no')"), before, change, 1, "`conf/skel/.bashrc`");
    }
    check("fail('no')", before, change, 0, "no host changes");
}

#[test]
fn the_files_of_the_server_and_the_classifier_are_not_compared() {
    for file in ["puppet.conf", "bin/enc.rb", "external_nodes/web.yaml"] {
        let change = format!("mkdir -p bin external_nodes; echo 1 >{file}");
        check("package { 'p': }", "true", &change, 1, &format!("`{file}`"));
    }
    let before =
        "touch version.sh; echo 'config_version = version.sh $environment' >>environment.conf";
    check("package { 'p': }", before, "echo false >version.sh", 1, "`version.sh`");
}

#[test]
fn a_link_to_other_modules_changes_them_all() {
    let before = "put manifests/init.pp 'class a {}'; mv site one; cp -R one two; ln -s one site
        echo 'class a { package { p: } }' >two/a/manifests/init.pp";
    check("include a", before, "ln -sfn two site", 4, "+ Package[p]");
}

#[test]
fn a_missing_module_may_use_the_site_unless_it_is_on_the_forge() {
    let main = "include far; package { 'p': }";
    let class = "put manifests/init.pp 'class a ($v) { package { q: } }'";
    let in_git = format!("{class}; echo \"mod 'far', git: 'https://example.com/far'\" >Puppetfile");
    let on_forge = format!("{class}; echo \"mod 'x-far'\" >Puppetfile");

    let code = "sed -i s/q:/r:/ site/a/manifests/init.pp";
    check(main, &in_git, code, 1, "not compared: changed Puppet code");
    check(main, &on_forge, code, 0, "no host reads 1 changed file");
    let data = "echo 'a::v: 1' >>data/common.yaml";
    check(main, &in_git, data, 4, "not installed: `far`");
    check(main, &on_forge, data, 4, "no effect: `a::v`");
}

#[test]
fn a_failing_host_may_collect_what_changes() {
    let main = "if $role == 'web' { @@host { 'w': ip => lookup('ip') } } else { fail('no') }";
    let before = "echo 'ip: a' >>data/roles/web.yaml";
    check(
        main,
        before,
        "sed -i 's/ip: a/ip: b/' data/roles/web.yaml",
        4,
        "both sides: `db01.example.com`",
    );
}

#[test]
fn a_template_in_a_variable_of_a_class_reads_only_what_it_names() {
    let main = r#"class b { $text = '<%= scope.call_function("lookup", ["k"]) %>' }
        define d { notify { inline_template($b::text): } }
        include b; D <<| |>>"#;
    check(main, "true", "echo 'k: 1' >>data/common.yaml", 4, "other hosts may export a `D`");
    check(main, "true", "echo 'other: 1' >>data/common.yaml", 4, "no effect: `other`");
}

#[test]
fn a_file_that_hiera_does_not_read_counts_if_code_does() {
    let main = "file { '/x': source => 'puppet:///data/racks.json' }";
    check(
        main,
        "echo 1 >data/racks.json",
        "echo 2 >data/racks.json",
        4,
        "the changed file `racks.json`",
    );
    let main = "file { '/x': source => 'puppet:///tasks/a/t.sh' }";
    check(main, "put tasks/t.sh 1", "put tasks/t.sh 2", 4, "the changed file `t.sh`");
    let main = "file { '/x': content => file('a/../README.md') }";
    check(main, "put files/f 1; put README.md 1", "put README.md 2", 4, "~ File[/x]");
    check(main, "put files/f 1; put README.md 1", "echo 2 >README.md", 0, "no host changes");
}

#[test]
fn comments_in_the_settings_are_clear_beside_failing_hosts() {
    let change = "echo '# Reviewed' | tee -a hiera.yaml environment.conf";
    check("fail('no')", "true", change, 0, "no host changes");
}

#[test]
fn changed_facts_that_change_no_resource_have_no_effect() {
    let change = "echo 'k: 1' >>data/common.yaml; echo 'role: web' >facts/db01.example.com.yaml";
    check("package { 'p': }", "true", change, 4, "no host changes (2 compared)");
}

#[test]
fn a_byte_order_mark_changes_what_puppet_reads() {
    for file in ["data/common.yaml", "hiera.yaml"] {
        let change = format!(r"sed -i '1s/^/\xef\xbb\xbf/' {file}");
        check("package { 'p': }", "true", &change, 1, "byte order mark");
    }
}

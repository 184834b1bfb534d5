//! How `--fix` writes files.

use crate::Scratch;

#[test]
fn a_file_keeps_its_mode_link_and_encoding() {
    let site = Scratch::new();
    site.run(r"printf '\357\273\277classes:  [] # kept\r\ndead: 1\r\n' >real; chmod 640 real");
    site.run("ln -s ../../real data/roles/db.yaml; strata lint --fix --select unused-key data/roles/db.yaml");
    assert_eq!(site.run("stat -c %a real; cat real"), "640\n\u{feff}classes:  [] # kept\r\n");
    site.run("test -L data/roles/db.yaml");
}

#[test]
fn files_outside_the_repository_are_left_alone() {
    let site = Scratch::new();
    site.expect(4, "mv data ..; ln -s ../data .; strata lint --fix");
    site.run(r#"diff -r ../data "$PROJECT/examples/control/data""#);
}

#[test]
fn a_read_only_file_stops_all_writing() {
    let site = Scratch::new();
    site.run("echo 'dead: 1' >>data/common.yaml; chmod a-w data/roles/web.yaml");
    site.says(1, "strata lint --fix", "it is read-only");
    site.run("grep dead data/common.yaml");
}

#[test]
fn fixes_need_the_site_file_of_the_tree() {
    let site = Scratch::new();
    site.says(
        2,
        r#"touch strata.toml; cd ..; strata lint --fix --config "$OLDPWD""#,
        "would ignore",
    );
    site.expect(4, "cd data; strata lint --fix");
}

#[test]
fn a_key_stays_if_a_reader_or_a_host_may_be_missing() {
    const DEAD: &str = "echo 'dead: 1' >>data/common.yaml";
    // Without the level of the role, the host would get 1.
    const REPEATED: &str = r#"sed -i 's|^hierarchy:|&\n  - {name: Own, path: "own/%{trusted.certname}.yaml"}|' hiera.yaml
        mkdir data/own; echo 'notify { lookup("dead"): }' >>manifests/site.pp
        echo 'dead: 1' >>data/common.yaml; echo 'dead: 2' >>data/roles/web.yaml
        echo 'dead: 2' >data/own/web01.example.com.yaml"#;
    for (key, doubt, reason) in [
        (DEAD, "echo '%w[a b].each { |it| mod it }' >Puppetfile", "the Puppetfile computes"),
        (DEAD, "mkdir -p dist/a/manifests; touch dist/a/manifests/init.pp", "the code in `dist/a`"),
        (DEAD, "echo 'apache::vhost { a: }' >>manifests/site.pp", "the module `apache`"),
        (
            DEAD,
            r#"echo 'notice(template("/etc/a.erb"))' >>manifests/site.pp"#,
            "a template outside",
        ),
        (
            DEAD,
            "mkdir site/profile/files; echo 'lookup(dead)' >site/profile/files/a",
            "mentions it",
        ),
        (
            DEAD,
            "echo '  - {name: Vault, lookup_key: hiera_vault}' >>hiera.yaml",
            "the level `Vault`",
        ),
        (
            DEAD,
            r#"echo "profile::base::timezone: <%= lookup('dead') %>" >data/roles/db.yaml"#,
            "mentions it",
        ),
        (DEAD, "echo bG9ja2Vk >data/roles/db.yaml", "cannot be read as data"),
        (REPEATED, "echo '{}' >data/own/new.example.com.yaml", "may lack a host"),
    ] {
        let count = "grep -r dead: data | wc -l";
        let site = Scratch::new();
        let before = site.run(&format!("mkdir -p manifests; {key}; {count}"));
        let fix = "strata lint --fix --select unused-key,redundant";
        site.run(&format!("cp -R . ../sure; {doubt}"));
        site.says(0, fix, reason);
        assert_eq!(site.run(count), before, "{doubt}");
        assert_ne!(
            site.run(&format!("cd ../sure; {fix} >/dev/null 2>&1; {count}")),
            before,
            "{doubt}"
        );
    }
}

#[test]
fn a_key_stays_if_an_encrypted_value_looks_it_up() {
    let Some(site) = Scratch::with(&["eyaml"]) else { return };
    site.run(
        r#"cp -R "$PROJECT/examples/site/keys" .
        echo '  - {name: Secrets, lookup_key: eyaml_lookup_key, path: secrets.eyaml,
            options: {pkcs7_private_key: keys/TEST-ONLY.private.pem, pkcs7_public_key: keys/TEST-ONLY.public.pem}}' >>hiera.yaml
        secret=$(eyaml encrypt -q -o string -s "%{alias('needed')}" --pkcs7-public-key keys/TEST-ONLY.public.pem)
        echo "profile::base::timezone: $secret" >data/secrets.eyaml
        printf 'needed: 1\ndead: 1\n' >>data/common.yaml"#,
    );
    site.says(0, "strata lint --fix --select unused-key", "`data/secrets.eyaml` mentions it");
    assert_eq!(site.run("grep -E 'needed|dead' data/common.yaml"), "needed: 1\n");

    site.run("rm keys/*private*; cp data/common.yaml before; cp data/roles/web.yaml role");
    site.says(0, "strata lint --fix --select unused-key", "cannot decrypt that value");
    site.says(4, "strata lint --fix --select unknown-parameter", "cannot decrypt that value");
    site.run("cmp before data/common.yaml; cmp role data/roles/web.yaml");
}

#[test]
fn a_sparse_checkout_gets_no_removals_and_no_all_clear() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("echo 'dead: 1' >>data/common.yaml; strata init; commit");
    site.run("git sparse-checkout set --no-cone '/*' '!/data/roles/'");
    site.says(0, "strata lint --fix --select unused-key", "partly checked");
    site.says(0, "strata test --format json -q || true", r#""not_checked":[{"code":"site-sparse""#);
    assert_eq!(site.run("git status --porcelain"), "");
}

#[test]
fn two_blocks_of_options_both_stay() {
    let site = Scratch::new();
    site.run("printf 'lookup_options: {%s: {merge: unique}}\\n' classes other >>data/common.yaml");
    site.says(4, "strata lint --fix", "meant to be combined");
    assert_eq!(site.run("grep -c lookup_options data/common.yaml"), "2\n");
}

#[test]
fn each_command_keeps_extended_attributes() {
    let Some(site) = Scratch::with(&["python3"]) else { return };
    let python = |code: &str| format!("python3 -c 'import os; {code}'");
    for (file, command) in [
        ("a.tf", "strata fmt a.tf"),
        ("a.tf", "strata edit a.tf set a 2"),
        ("data/roles/web.yaml", "strata lint --fix --select redundant"),
    ] {
        site.run(&format!("echo a=1 >a.tf; cp {file} ../old"));
        site.run(&python(&format!(r#"os.setxattr("{file}", "user.owner", b"ops")"#)));
        site.run(&format!("{command}; if cmp {file} ../old; then false; fi"));
        site.says(0, &python(&format!(r#"print(os.getxattr("{file}", "user.owner"))"#)), "ops");
    }
}

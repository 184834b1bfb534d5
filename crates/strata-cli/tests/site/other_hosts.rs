//! `hosts(…)`, on `examples/cluster`.

use crate::Scratch;

const ADD_WEB3: &str = r"printf 'role: web\naddress: 192.0.2.13\n' >facts/web3.yaml";

fn cluster() -> Option<Scratch> {
    let site = Scratch::with(&["git"])?;
    site.run(r#"rm -rf ./* ./.[a-z]*; cp -R "$PROJECT/examples/cluster/." .; commit"#);
    Some(site)
}

#[test]
fn a_new_host_changes_the_balancer() {
    let Some(site) = cluster() else { return };
    site.run(ADD_WEB3);
    for diff in
        ["strata diff", "git add facts; strata diff --staged", "commit; strata diff HEAD~ HEAD"]
    {
        let text = site.expect(4, diff);
        assert!(
            text.contains("1 host  lb1") && text.contains("+    server web3 192.0.2.13:8080"),
            "{text}"
        );
        assert!(text.contains("refreshes module.balancer.service.haproxy"), "{text}");
        assert!(
            text.contains("1 host  web3\n  + new host") && !text.contains("changed facts"),
            "{text}"
        );
    }
    site.says(
        0,
        "strata catalog --node lb1 '*.config' --explain",
        r#"hosts(…)["web3"]  facts/web3.yaml:1"#,
    );
    site.says(4, "git rm -q facts/web1.yaml; strata diff", "-    server web1");
    // Neither side is the working tree.
    let text = site.expect(4, "strata diff HEAD~ HEAD");
    assert!(text.contains("+    server web3") && !text.contains("-    server"), "{text}");
}

#[test]
fn each_side_has_its_own_facts() {
    let Some(site) = cluster() else { return };
    let text = site.expect(4, "sed -i s/.11/.31/ facts/web1.yaml; strata diff");
    assert!(text.contains("2 of 4 hosts change") && !text.contains("not compared"), "{text}");
    assert!(
        text.contains("+    server web1 192.0.2.31") && text.contains("-p 192.0.2.31"),
        "{text}"
    );
    site.says(
        0,
        "git checkout -q .; echo 'rack: 7' >>facts/web1.yaml; strata diff",
        "no host changes",
    );
    site.says(
        4,
        "git checkout -q .; sed -i s/.20/.21/ facts/db1.yaml; strata diff",
        "3 of 4 hosts change",
    );
    // A host that nothing lists is still news.
    site.says(
        4,
        "git checkout -q .; echo 'role: mail' >facts/mail1.yaml; strata diff",
        "1 host  mail1",
    );
}

#[test]
fn inputs_that_git_lacks_are_no_all_clear() {
    let Some(site) = cluster() else { return };
    site.run(r#"echo 'output "keys" { value = fileset("keys", "*.key") }' >keys.hcl"#);
    site.run(
        r"printf 'web3.yaml\n*.key\n*.log\n' >.gitignore; mkdir keys; touch keys/README; commit",
    );
    site.says(0, "touch facts/.old.log keys/old.log; strata diff", "no host changes");
    site.says(1, "touch keys/a.key; strata diff", "does not track: `keys/a.key`");
    site.run(ADD_WEB3);
    site.says(1, "rm keys/a.key; strata diff", "does not track: `facts/web3.yaml`");
    site.says(1, "cp -R facts ~/saved; strata diff --facts ~/saved", "/saved`");
}

#[test]
fn broken_groups_fail_without_a_connection() {
    let Some(site) = cluster() else { return };
    site.says(1, "strata deploy --plan --node web3 --fact role=web --ssh false", "1 unreachable");
    site.says(4, "echo 'role: mail' >facts/mail1.yaml; strata lint --catalogs", "in no group");
    site.run(r#"sed -i 's/on = "balancer"/on = "balancr"/' strata.toml"#);
    site.says(2, "strata lint", "there is no group `balancr`");
}

#[test]
fn all_commands_list_the_same_hosts() {
    let Some(site) = cluster() else { return };
    site.run(
        "strata compile . --out-dir ~/all
        strata compile . --node lb1 --out ~/selected; cmp ~/selected ~/all/lb1.bundle
        strata compile . --facts facts/lb1.yaml --node lb1 --out ~/alone; cmp ~/alone ~/all/lb1.bundle
        strata compile . --fact role=web --node lb1 --out ~/other; tar -xOf ~/other | grep -q 192.0.2.20",
    );
    site.says(0, "strata catalog --facts facts/lb1.yaml '*.config' --verbose", "server web2");
    site.says(
        2,
        "rm strata.toml; strata validate . --facts facts/lb1.yaml",
        "needs the saved facts",
    );
}

#[test]
fn a_broken_file_is_never_a_shorter_list() {
    let Some(site) = cluster() else { return };
    site.run(r#"sed -i 's/in hosts({ role = "web" })/in try(hosts({ role = "web" }), {})/' main.hcl; commit"#);
    site.run("echo '[' >facts/web2.yaml");
    for command in ["validate . --node lb1", "deploy --node lb1 --ssh false", "catalog --node lb1"]
    {
        site.says(2, &format!("strata {command}"), "facts/web2.yaml:");
    }
    site.says(2, "strata diff", "facts/web2.yaml:");
    site.says(
        1,
        "commit; git checkout -q HEAD~ facts; strata diff",
        "`facts/web2.yaml` was not compared",
    );
}

#[test]
fn a_list_beside_an_encrypted_value_may_change() {
    let Some(site) = Scratch::with(&["sops", "age-keygen"]) else { return };
    site.run(
        r#"rm -rf ./* ./.[a-z]*; cp -R "$PROJECT/examples/cluster/." .; age-keygen -o ~/key
        sops encrypt --age "$(age-keygen -y ~/key)" --in-place layers/common.yaml
        echo '    decrypt: sops' >>layers/hierarchy.yaml
        echo 'output "all" { value = [for it in split(",", var.greeting) : hosts({ role = "web" }).web1.rack] }' >all.hcl
        echo 'rack: 1' >>facts/web1.yaml; commit"#,
    );
    site.says(4, "sed -i 's/rack: 1/rack: 2/' facts/web1.yaml; strata diff", "? output.all");
}

#[test]
fn a_copy_has_its_own_name_and_the_role_of_its_model() {
    let site = crate::Scratch::new();
    site.run(
        r#"rm -rf ./*
        put hiera.yaml 'version: 5' 'hierarchy: [{name: All, paths: ["hosts/%{facts.box}.yaml", "roles/%{facts.role}.yaml"]}]'
        for name in web db; do put facts/$name.yaml "{box: $name, role: $name}"; done
        put data/hosts/web.yaml 'port: 1'; put data/roles/web.yaml 'port: 2'"#,
    );
    assert_eq!(site.run("strata lookup port --like web --quiet"), "2\n");
}

#[test]
fn a_given_fact_has_the_type_of_the_saved_ones_in_a_bundle_too() {
    let Some(site) = cluster() else { return };
    site.run(
        r#"for file in facts/*; do echo 'tls: true' >>$file; done
        put extra.hcl 'resource "file" "probe" {' 'path = "/probe"' \
          'content = "tls is ${jsonencode(facts.tls)}"' '}'"#,
    );
    for host in ["--node lb1", "--node web9 --fact role=web --fact address=192.0.2.9"] {
        for value in ["false", "False", "no"] {
            let options = format!("{host} --fact tls={value}");
            site.says(0, &format!("strata catalog {options} file.probe --verbose"), "tls is false");
            let compile =
                format!("strata compile . {options} --replace --out ~/bundle; tar -xOf ~/bundle");
            site.run(&format!("{compile} | grep -q 'tls is false'"));
        }
    }
}

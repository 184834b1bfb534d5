//! Diffs of a site whose hosts are in `strata-hosts.yaml`.

use strata_testing::needs;

use crate::Scratch;

const LIST: &str = r"printf 'web1: {role: web}\ndb1: {role: db}\n' >strata-hosts.yaml";

/// Commits a site with three roles, and no list yet.
fn site_without_list() -> Scratch {
    let site = Scratch::new();
    site.run(
        r#"rm -rf ~/control/*; mkdir -p manifests data/roles data/racks modules/role/manifests
        echo '{version: 5, hierarchy: [{name: All, paths: ["racks/%{facts.rack}.yaml", "roles/%{facts.role}.yaml"]}]}' >hiera.yaml
        echo 'node db1, web1, web2 { include "role::${facts[role]}" }' >manifests/site.pp
        for role in web db mail; do
          echo "class role::$role (\$port) { file { '/$role': content => \"\${port} \${facts[kernel]}\" } }" >modules/role/manifests/$role.pp
          echo "role::$role::port: 1" >data/roles/$role.yaml
        done
        echo 'role::web::port: 5' >data/racks/r1.yaml
        commit"#,
    );
    site
}

fn site() -> Scratch {
    let site = site_without_list();
    site.run(&format!("{LIST}; commit"));
    site
}

/// Makes one change to the committed site, and checks its diff.
#[track_caller]
fn check(site: &Scratch, change: &str, options: &str, status: i32, wanted: &str) {
    site.says(status, &format!("git checkout -q .; {change}; strata diff {options}"), wanted);
}

#[test]
fn a_changed_list_shows_new_retired_and_changed_hosts() {
    needs!("git");
    let site = site();
    let add = "echo 'web2: {role: web}' >>strata-hosts.yaml";
    check(&site, add, "", 4, "1 host  web2\n  + new host with `role::web`: File[/web]");
    check(&site, add, "--data-only", 4, "1 host  web2\n  + new host\n");
    let remove = "sed -i /db1/d strata-hosts.yaml";
    check(&site, remove, "--node db1", 4, "- retired host with `role::db`: File[/db]");
    let other_role = "sed -i 's/role: web/role: mail/' strata-hosts.yaml";
    check(&site, other_role, "", 4, "+ File[/mail]");
    check(&site, other_role, "--where 'facts.role == \"web\"'", 4, "\"web\" → \"mail\"");
    let other_system = "sed -i 's/role: web/&, os.name: FreeBSD/' strata-hosts.yaml";
    check(&site, other_system, "", 4, "\"1 Linux\" → \"1 FreeBSD\"");
    let rack = "sed -i 's/role: web/&, rack: r1/' strata-hosts.yaml";
    check(&site, rack, "", 4, "1 host  web1\n  + facts.rack");
    let unused_fact = "sed -i 's/role: web/&, row: 3/' strata-hosts.yaml";
    check(&site, unused_fact, "", 4, "1 host may change  web1\n  + facts.row  3\n");
    check(&site, "echo '# All.' >>strata-hosts.yaml", "", 0, "no sample host changes (2 compared)");
    check(&site, "rm strata-hosts.yaml", "", 1, "changed facts or classifications");
}

#[test]
fn the_gate_counts_the_errors_of_listed_hosts() {
    needs!("git");
    let site = site();
    let gate = "--fail-on errors";
    check(&site, "echo 'web2: {role: wbe}' >>strata-hosts.yaml", gate, 4, "`role::wbe`");
    check(&site, "sed -i 's/role: web/role: wbe/' strata-hosts.yaml", gate, 4, "starts failing");
    // Only the list can retire a host.
    let drop_node = "sed -i 's/db1, //' manifests/site.pp";
    check(&site, drop_node, gate, 4, "no node definition matches");
    check(&site, &format!("{drop_node}; sed -i /db1/d strata-hosts.yaml"), gate, 0, "1 retired");
}

#[test]
fn data_that_no_listed_host_reads_gets_a_sample() {
    needs!("git");
    let site = site();
    check(&site, "sed -i s/1/2/ data/roles/mail.yaml", "", 4, "1 host  role=mail");
    // A host may have this rack, and the other change must not hide that.
    let both = "sed -i s/5/6/ data/racks/r1.yaml; sed -i s/1/2/ data/roles/db.yaml";
    check(&site, both, "", 4, "1 host  rack=r1");
}

#[test]
fn a_first_list_describes_both_sides() {
    needs!("git");
    let site = site_without_list();
    site.run("sed -i s/1/2/ data/roles/db.yaml; commit");
    let changed = "1 of 2 sample hosts changes\n\n1 host  db1\n  ~ role::db::port  1 → 2";
    site.says(4, &format!("{LIST}; strata diff HEAD~1 HEAD"), changed);
    site.says(4, "commit; strata diff HEAD~2 HEAD", changed);
    site.says(0, "strata diff HEAD~1 HEAD", "the old side has no valid `strata-hosts.yaml`");

    site.run("echo 'web2: web' >>strata-hosts.yaml; commit");
    site.says(0, &format!("{LIST}; strata diff"), "the old side has no valid");
    site.says(2, "strata diff HEAD~1 HEAD", "strata-hosts.yaml:3:7");
}

#[test]
fn a_host_that_moves_to_another_tree_is_retired_there_and_new_here() {
    needs!("git");
    let site = site();
    site.run(
        "mkdir ../production; mv ./* ../production; mkdir environments; mv ../production environments
        cp -R environments/production environments/staging; commit
        sed -i 's/role: web/&, environment: staging/' environments/production/strata-hosts.yaml",
    );
    site.says(4, "strata diff --environmentpath environments", "1 new; 1 retired");
}

#[test]
fn facts_win_over_the_list() {
    needs!("git");
    let site = site();
    site.run("mkdir facts; echo '{role: mail, kernel: Linux}' >facts/web2.yaml; commit");
    check(&site, "sed -i /db1/d strata-hosts.yaml", "", 0, "no host changes (1 compared)");
}

#[test]
fn a_key_around_the_hosts_is_an_error() {
    needs!("git");
    let site = site_without_list();
    for list in ["hosts: {web1: {role: web}}", "hosts: [web1, db1]", "nodes: {web1: }"] {
        let script = format!("echo '{list}' >strata-hosts.yaml; strata hosts || true");
        site.says(0, &script, "the hosts must be at the top level");
    }
}

#[test]
fn a_given_fact_has_the_type_of_the_listed_one() {
    let site = site_without_list();
    site.run(
        r#"echo 'web1: {role: web, tls: true}' >strata-hosts.yaml
        echo 'notify { "tls is ${type($facts[tls], generalized)}": }' >manifests/site.pp"#,
    );
    for host in ["web1", "'web*'"] {
        site.says(
            0,
            &format!("strata catalog --node {host} --fact tls=false 'Notify*'"),
            "tls is Boolean",
        );
    }
}

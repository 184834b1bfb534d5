//! `strata diff`, with real git.

use crate::Scratch;

/// Defines `zone NAME`, which sets a key for both hosts.
const ZONE: &str = r#"zone() { echo "zone: $1" >>data/common.yaml; }"#;

/// Repairs the one value that keeps `web01` from compiling.
pub(crate) const COMPILES: &str = r#"sed -i 's/"443"/443/' data/roles/web.yaml"#;

#[test]
fn revisions_mean_what_they_do_in_git() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(&format!(
        "{ZONE}; zone base; commit; git checkout -qb topic; zone topic; commit
        git checkout -q main; zone main; commit; zone staged; git add -A; zone dirty"
    ));
    let state = "git status --short; cksum .git/index .git/HEAD data/common.yaml";
    let before = site.run(state);
    for (arguments, change) in [
        ("", r#""main" → "dirty""#),
        ("topic", r#""topic" → "dirty""#),
        ("main topic", r#""main" → "topic""#),
        ("main..topic", r#""main" → "topic""#),
        ("topic..", r#""topic" → "main""#),
        ("main...topic", r#""base" → "topic""#),
        ("topic...", r#""base" → "main""#),
    ] {
        site.says(4, &format!("strata diff --data-only {arguments}"), change);
    }
    site.says(0, "strata diff main HEAD", "no host changes (2 compared)");
    assert_eq!(site.run(state), before);
}

#[test]
fn each_revision_has_the_hosts_of_its_own_facts() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.says(
        4,
        "commit; echo 'role: db' >facts/db02.yaml; strata diff",
        "1 of 3 hosts changes; 1 new",
    );
    site.says(4, "commit; rm facts/db02.yaml; strata diff", "1 retired");
    // Facts that git ignores describe both sides.
    site.run("git rm -qr --cached facts; echo facts >>.gitignore; commit");
    site.says(0, "echo 'role: db' >facts/db03.yaml; strata diff", "no host changes");
}

#[test]
fn data_that_no_level_names_rules_out_the_all_clear_from_any_directory() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        "put data/other/a.yaml 'unrelated: 1'; (cd ..; commit); sed -i s/1/2/ data/other/a.yaml",
    );
    site.says(1, "strata diff", "data/other/a.yaml` was not read");
    site.says(1, "cd data; strata diff", "data/other/a.yaml` was not read");
}

#[test]
fn it_works_below_the_site_in_a_subdirectory_of_the_repository() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("strata init; (cd ..; commit); git mv data/roles/web.yaml data/roles/Web.yaml");
    site.says(4, "cd data; strata diff", "was ../data/roles/web.yaml:2");
    site.says(4, "strata diff", "no host reads 1 changed file: `data/roles/Web.yaml`");
    site.says(4, "strata diff --verbose", "check the file names against the hierarchy");
}

#[test]
fn the_options_and_types_of_the_old_revision_keep_its_secrets() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        "echo 'class profile::db (Sensitive[String] $word) {}' >site/profile/manifests/db.pp
        printf '%s\n' 'profile::db::word: planted' 'pin: planted' >>data/common.yaml
        echo 'lookup_options: {pin: {convert_to: Sensitive}}' >>data/common.yaml; commit
        rm site/profile/manifests/db.pp; sed -i '/lookup_options/d; s/planted/planted-too/' data/common.yaml",
    );
    for format in ["text", "markdown", "json"] {
        let text = site.expect(4, &format!("strata diff --verbose --format {format}"));
        assert!(text.contains("profile::db::word") && !text.contains("planted"), "{text}");
    }
}

#[test]
fn resources_show_no_secret_and_a_password_only_on_request() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        r#"cat >manifests/site.pp <<'END'
        $word = Sensitive(lookup('word'))
        file { '/etc/a': content => "user www\nword ${word.unwrap}\n" }
        exec { "/bin/login ${word.unwrap}": }
        file { '/etc/b': content => "user www\nlogin ${lookup('db_password')}\n" }
        exec { 'check': command => "/bin/check ${lookup('db_password')}" }
END
        printf '%s\n' 'word: orchid-one' 'db_password: tulip-one' >>data/common.yaml; commit
        sed -i 's/-one/-two/' data/common.yaml"#,
    );
    for format in ["text", "markdown", "json", "text --reveal", "json --reveal"] {
        let text = site.expect(4, &format!("strata diff --verbose --format {format}"));
        assert!(
            ["File[/etc/a]", "File[/etc/b]", "Exec[check]"].iter().all(|it| text.contains(it)),
            "{text}"
        );
        assert!(!text.contains("orchid"), "{text}");
        assert_eq!(text.contains("tulip"), format.ends_with("--reveal"), "{text}");
    }
    site.run(r#"echo 'exec { "/bin/a ${lookup("db_password")}": }' >>manifests/site.pp"#);
    let text = site.expect(4, "strata diff --stat --format markdown");
    assert!(text.contains("Exec[(sensitive)]") && !text.contains("tulip"), "{text}");
}

#[test]
fn each_host_reads_its_own_environment() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        "for name in production testing; do mkdir -p environments/$name; cp -R hiera.yaml data environments/$name; done
        rm hiera.yaml; mkdir facts/testing; mv facts/db01* facts/testing; strata init; commit
        echo 'new: 1' >>environments/testing/data/common.yaml",
    );
    site.says(
        4,
        "strata diff",
        "1 host  db01.example.com\n  + new  1  environments/testing/data/common.yaml:3",
    );
    site.says(0, "strata diff --environment production", "no host changes (1 compared)");
}

#[test]
fn errors_say_why_there_is_no_diff() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.says(2, "strata diff", "is not in a git repository");
    site.says(4, "git init -qb main; strata diff", "+ profile::base::timezone");
    site.run("commit; touch new; commit; git clone -q --depth 1 --no-single-branch file://$PWD ../shallow");
    site.says(2, "strata diff main..nope", "cannot find the revision `nope`");
    site.says(2, "cd ../shallow; strata diff HEAD^...HEAD", "fetch-depth");
    site.says(
        2,
        "git checkout -q --orphan other; commit; strata diff main...other",
        "no common ancestor",
    );
    site.run("rm -f .git/objects/$(git rev-parse HEAD:data/common.yaml | sed 's,..,&/,'); echo >>data/common.yaml");
    site.says(1, "strata diff", "cannot read the object");
}

/// Each of 11 roles gets another number of workers.
const FLEET: &str = r#"rm facts/*; for n in $(seq 3000); do echo "role: r$((n % 11))" >facts/host$n.example.com.yaml; done
    for n in $(seq 0 10); do echo "workers: $n" >data/roles/r$n.yaml; done
    echo facts >.gitignore; commit; sed -i 's/workers: /&1/' data/roles/r*.yaml"#;

#[test]
fn a_change_for_3000_hosts_in_11_ways_fits_a_screen() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    let text = site.expect(4, &format!("{FLEET}; strata diff --data-only"));
    assert!(
        text.starts_with(
            "3000 of 3000 hosts change\n\n273 hosts  host1.example.com … host2993.example.com\n"
        ),
        "{text}"
    );
    assert_eq!(text.matches("~ workers").count(), 11, "{text}");
    assert!(
        text.lines().count() <= 24 && text.lines().all(|line| line.chars().count() <= 80),
        "{text}"
    );
}

#[test]
fn a_change_of_code_for_many_hosts_fits_a_screen() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    let hosts = strata_testing::sample_or("110", "3000");
    site.run(&FLEET.replace("3000", hosts));
    site.run(
        r#"cat >>manifests/site.pp <<'END'
        Integer[1, 40].each |$n| { user { "${role}-${n}": comment => "${trusted['certname']}" } }
        file { '/etc/seed': content => String(fqdn_rand(1000000)) }
END"#,
    );
    let text = site.expect(4, "strata diff");
    assert!(text.starts_with(&format!("{hosts} of {hosts} hosts change\n")), "{text}");
    assert!(text.contains("+ File[/etc/seed]") && text.contains("+ User[r1-"), "{text}");
    assert!(text.lines().count() <= 60 && text.matches(" more]").count() == 11, "{text}");
}

#[test]
fn a_comment_keeps_to_its_limit_and_counts_the_rest() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(&format!("rm -r manifests; {}", FLEET.replace("3000", "11")));
    for limit in [0, 20, 100, 400, 1000, 1500] {
        let text = site.expect(4, &format!("strata diff --format markdown --limit {limit}"));
        assert!(text.chars().count() <= limit, "{text}");
        assert_eq!(text.matches("<details").count(), text.matches("</details>").count());
        // The shortest form has one group, and a line that counts the others.
        let shown = text.matches("~ workers").count();
        let rest = if text.contains("left out") {
            format!("\n{} more line", 2 - shown)
        } else {
            format!(" in {} more group", 11 - shown)
        };
        assert!(limit < 100 || text.contains(&rest), "{text}");
    }
    let text = site.expect(4, "strata diff --format markdown");
    assert!(text.matches("~ workers").count() == 11 && !text.contains("left out"), "{text}");
}

#[test]
fn whatever_is_not_compared_is_named_in_every_format() {
    for (before, change, reason, item) in [
        (
            "true",
            "echo 'class profile::web::more {}' >>site/profile/manifests/web.pp",
            "code",
            "site/profile/manifests/web.pp",
        ),
        (
            "true",
            "mkdir site/profile/templates; touch site/profile/templates/.a.epp",
            "template",
            "site/profile/templates/.a.epp",
        ),
        (
            "mkdir site/profile/files; touch site/profile/files/a",
            "rm site/profile/files/a",
            "file",
            "site/profile/files/a",
        ),
        (
            r#"echo "mod 'a-ntp', '1.0.0'" >Puppetfile"#,
            "sed -i s/1.0.0/2.0.0/ Puppetfile",
            "puppetfile",
            "Puppetfile:1 (ntp)",
        ),
        (
            r#"echo "mod 'a-ntp'" >Puppetfile; echo 'ntp::a: [1]' | tee data/roles/db.yaml >>data/roles/web.yaml"#,
            "echo 'ntp::a: [2]' >>data/common.yaml",
            "missing-module",
            "ntp",
        ),
        (
            "echo web.yaml >.gitignore",
            "echo 'a: 1' >>data/roles/web.yaml",
            "untracked",
            "data/roles/web.yaml",
        ),
        (
            "mkdir site/profile/files; touch motd; ln -s ../../../motd site/profile/files",
            "echo new >motd",
            "file",
            "motd",
        ),
        (
            "mkdir site/profile/facts.d; touch site/profile/facts.d/a",
            "chmod +x site/profile/facts.d/a",
            "code",
            "site/profile/facts.d/a",
        ),
        (
            r#"mkdir -p manifests; echo 'hiera_hash("users")' >>manifests/site.pp; echo 'users: {a: 1}' | tee data/roles/db.yaml >>data/roles/web.yaml"#,
            "echo 'users: {b: 1}' >>data/common.yaml",
            "merged-by-code",
            "users",
        ),
        ("true", "touch Puppetfile.lock", "puppetfile", "Puppetfile.lock"),
        (
            "echo a:1 >data/roles/db.yaml",
            "echo a:2 >data/roles/db.yaml",
            "no-keys",
            "data/roles/db.yaml",
        ),
        (
            "echo '  - {name: Sops, lookup_key: sops_lookup_key, path: sops.yaml}' >>hiera.yaml; echo 'a: 1' >data/sops.yaml",
            "echo 'a: 2' >data/sops.yaml",
            "unknown-level",
            "data/sops.yaml",
        ),
        (
            r#"echo '  - {name: Rack, path: "racks/%{rack}.yaml"}' >>hiera.yaml; mkdir data/racks"#,
            "echo 'a: 1' >data/racks/north.yaml",
            "unknown-variable",
            "data/racks/north.yaml",
        ),
    ] {
        let Some(site) = Scratch::with(&["git"]) else { return };
        site.run(&format!("{before}; commit; {change}"));
        let json = format!(
            r#""not_compared":[{{"reason":"{reason}","items":["{item}"],"site":"hiera"}}]"#
        );
        site.says(1, "strata diff --data-only --quiet --format json", &json);
        site.says(1, "strata diff --data-only --quiet --format markdown", &format!("`{item}`"));
        let text = site.expect(1, "strata diff --data-only");
        assert!(text.contains(item) && !text.contains("no host changes"), "{text}");

        // Catalogs cover the code that the compiler runs and the files that it can name.
        let is_covered = ["template", "file", "merged-by-code"].contains(&reason)
            || item.contains("/manifests/");
        if !is_covered {
            let site = Scratch::new();
            site.run(&format!("{COMPILES}; {before}; commit; {change}"));
            let text = site.run("strata diff --format json || true");
            assert!(
                text.contains(&format!(r#"{{"reason":"{reason}","items":["{item}"],"#)),
                "{text}"
            );
        }
    }
}

#[test]
fn a_host_that_fails_on_both_sides_is_named() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("commit; echo '# Changed' >>site/profile/manifests/base.pp");
    site.says(0, "strata diff", "no host changes");
    site.run("echo 'class profile::base::a {}' >>site/profile/manifests/base.pp");
    site.says(1, "strata diff", "hosts that fail on both sides: `web01.example.com`");
    site.run(&format!(
        "{COMPILES}; commit; echo 'class profile::base::b {{}}' >>site/profile/manifests/base.pp"
    ));
    site.says(0, "strata diff", "no host changes (2 compared)");
}

#[test]
fn committed_facts_and_removed_environments_are_named() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("commit; echo 'role: web' >facts/db01.example.com.yaml; commit");
    site.says(4, "strata diff HEAD^ HEAD", r#"facts.role            "db" → "web""#);
    site.run(
        r#"mkdir -p environments/production; mv data hiera.yaml environments/production
        cp -R environments/production environments/dev; rm -f strata.toml
        echo '{"certname": "b", "environment": "dev", "facts": {"role": "web"}}' >facts/b.json
        strata init; commit"#,
    );
    site.says(2, "strata lint environments/dev/data", "pass `--environment dev`");
    site.says(0, "strata lint --select syntax", "not checked: 1 other environment");
    site.says(1, "rm -r environments/dev; strata diff --format json", r#""items":["dev"]"#);
    site.says(1, "rm -r manifests; strata catalog --node '*'", "1 host left out");
}

#[test]
fn a_changed_classification_is_named() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("mkdir enc; echo 'parameters: {role: db}' >enc/db01.example.com.yaml; commit");
    site.run("echo 'parameters: {role: web}' >enc/db01.example.com.yaml");
    site.says(1, "strata diff --classified enc", "`enc/db01.example.com.yaml`");
    site.says(1, "strata diff --scope enc/db01.example.com.yaml", "`enc/db01.example.com.yaml`");
}

#[test]
fn changes_that_no_host_can_notice_leave_the_all_clear() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        r#"echo "mod 'a-ntp'" >Puppetfile; commit; echo '# Time' >>Puppetfile
        mkdir -p site/profile/spec/fixtures/manifests scripts/lib
        touch README.md scripts/lib/a.rb site/profile/spec/fixtures/manifests/site.pp"#,
    );
    let files = "scripts/lib/a.rb, site/profile/spec/fixtures/manifests/site.pp";
    assert_eq!(
        site.run("strata diff"),
        format!(
            "no host changes (2 compared); `scripts/lib/a.rb` and 1 more were not read\n\nnot read  {files}\n"
        )
    );
}

#[test]
fn a_partial_clone_says_why_it_cannot_fetch() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        "commit; echo 'a: 1' >>data/common.yaml; commit; git config uploadpack.allowFilter true
        git clone -q --filter=blob:none file://$PWD ../partial; rm -rf .git",
    );
    let text = site.expect(1, "cd ../partial; strata diff HEAD^");
    assert!(
        text.contains("does not appear to be a git repository") && !text.contains("fsck"),
        "{text}"
    );
}

#[test]
fn a_comment_hides_the_input_of_a_password_but_not_its_neighbours() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        r#"cat >manifests/site.pp <<'END'
        lookup('people').each |$n, $p| { user { $n: shell => $p['shell'], comment => Sensitive($p['word']) } }
        exec { '/bin/dump': environment => ["PGPASSWORD=${lookup('login')}"] }
END
        printf '%s\n' 'people: {ann: {shell: sh-one, word: orchid-one}}' 'login: tulip-one' >>data/common.yaml
        commit; sed -i 's/-one/-two/g' data/common.yaml"#,
    );
    let text = site.expect(4, "strata diff --format markdown");
    assert!(text.contains("User[ann]") && text.contains("sh-two"), "{text}");
    assert!(!text.contains("orchid") && !text.contains("tulip"), "{text}");
}

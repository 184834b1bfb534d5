//! `strata diff`, with real git.

use crate::Scratch;

const GIT: &str = "git --version";

/// Defines `zone NAME`, which sets a key for both hosts.
const ZONE: &str = r#"zone() { echo "zone: $1" >>data/common.yaml; }"#;

#[test]
fn revisions_mean_what_they_do_in_git() {
    let Some(site) = Scratch::with(GIT) else { return };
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
        site.says(4, &format!("strata diff {arguments}"), change);
    }
    site.says(0, "strata diff main HEAD", "no host changes (2 compared)");
    assert_eq!(site.run(state), before);
}

#[test]
fn facts_are_those_of_the_working_tree() {
    let Some(site) = Scratch::with(GIT) else { return };
    site.says(
        0,
        "commit; echo 'role: web' >facts/db01.example.com.yaml; strata diff",
        "no host changes",
    );
    site.says(4, "echo 'new: 1' >>data/roles/web.yaml; strata diff", "2 of 2 hosts change");
}

#[test]
fn it_works_below_the_site_in_a_subdirectory_of_the_repository() {
    let Some(site) = Scratch::with(GIT) else { return };
    site.run("strata init; (cd ..; commit); git mv data/roles/web.yaml data/roles/Web.yaml");
    site.says(4, "cd data; strata diff", "was ../data/roles/web.yaml:2");
    site.says(4, "strata diff", "no host reads 1 changed file: `data/roles/Web.yaml`");
}

#[test]
fn the_options_and_types_of_the_old_revision_keep_its_secrets() {
    let Some(site) = Scratch::with(GIT) else { return };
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
fn each_host_reads_its_own_environment() {
    let Some(site) = Scratch::with(GIT) else { return };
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
    let Some(site) = Scratch::with(GIT) else { return };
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
    site.run("rm -f .git/objects/$(git rev-parse HEAD:data/common.yaml | sed 's,..,&/,')");
    site.says(1, "strata diff", "cannot read the object");
    site.says(2, "rm -r facts; strata diff", "there are no facts");
}

/// Each of 11 roles gets another number of workers.
const FLEET: &str = r#"rm facts/*; for n in $(seq 3000); do echo "role: r$((n % 11))" >facts/host$n.example.com.yaml; done
    for n in $(seq 0 10); do echo "workers: $n" >data/roles/r$n.yaml; done
    echo facts >.gitignore; commit; sed -i 's/workers: /&1/' data/roles/r*.yaml"#;

#[test]
fn a_change_for_3000_hosts_in_11_ways_fits_a_screen() {
    let Some(site) = Scratch::with(GIT) else { return };
    let text = site.expect(4, &format!("{FLEET}; strata diff"));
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
fn a_comment_keeps_to_its_limit_and_counts_the_rest() {
    let Some(site) = Scratch::with(GIT) else { return };
    site.run(&FLEET.replace("3000", "11"));
    for limit in [0, 20, 100, 400, 1000, 1500] {
        let text = site.expect(4, &format!("strata diff --format markdown --limit {limit}"));
        assert!(text.chars().count() <= limit, "{text}");
        assert_eq!(text.matches("<details>").count(), text.matches("</details>").count());
        let rest = format!("\n{} more changes left out", 11 - text.matches("~ workers").count());
        assert!(limit < 100 || text.contains(&rest), "{text}");
    }
    let text = site.expect(4, "strata diff --format markdown");
    assert!(text.matches("~ workers").count() == 11 && !text.contains("left out"), "{text}");
}

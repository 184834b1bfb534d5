//! `--since`, with real git.

use crate::Scratch;

const LINT: &str = "strata lint --strict --since HEAD";

#[test]
fn moved_lines_and_renamed_files_are_not_new() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("commit; sed -i '1i # Moved' data/roles/web.yaml");
    site.run(LINT);
    site.run("mv data/roles data/role; sed -i s/roles/role/ hiera.yaml");
    site.run(LINT);
    site.run("grep wokers data/role/web.yaml >data/role/db.yaml");
    site.says(4, LINT, ": 1 warning since");
}

#[test]
fn a_change_to_code_causes_findings_in_data() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run("commit; sed -i s/String/Integer/ site/profile/manifests/base.pp");
    site.says(4, LINT, "--> data/common.yaml:2");
}

#[test]
fn links_lead_to_old_files_in_a_subdirectory_of_the_repository() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(
        "mv data '../the data'; ln -s '../the data' data; ln -s loop data/loop; cd ..; commit; rm control/data/loop",
    );
    site.run(LINT);
    site.run("echo 'dead: 1' >>data/common.yaml");
    site.says(4, &format!("{LINT} --format github"), "file=the data/common.yaml,line=3");
    site.says(0, &format!("{LINT} --fix"), "fixed 1 finding in");
    site.run("git diff --exit-code --diff-filter=M");
}

#[test]
fn installed_modules_come_from_the_disk() {
    for setup in [
        "echo site >.gitignore; commit",
        "mv site ..; commit; mv ../site .",
        "touch site/.keep; mv site/profile ..; commit; mv ../profile site",
        "(cd site/profile; commit); commit",
        "mv site ..; ln -s ../site .; commit",
    ] {
        let Some(site) = Scratch::with(&["git"]) else { return };
        site.run(&format!("{setup}; {LINT}"));
    }
}

#[test]
fn errors_say_why_a_revision_cannot_be_read() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.says(2, LINT, "is not in a git repository");
    site.run("commit; touch new; commit; git clone -q --depth 1 file://$PWD ../shallow");
    for name in ["nope", "--all", "^HEAD", "HEAD~..HEAD", "HEAD:data", ""] {
        site.says(2, &format!("strata lint --since={name}"), "cannot find the revision");
    }
    site.says(2, "cd ../shallow; strata lint --since HEAD~", "fetch-depth");
    site.says(1, "PATH=${PATH%%:*} strata lint --since HEAD", "cannot run git");
    site.run("rm -f .git/objects/$(git rev-parse HEAD:data/common.yaml | sed 's,..,&/,'); echo >>data/common.yaml");
    site.says(1, LINT, "cannot read the object");
}

#[test]
fn everything_is_new_before_the_first_commit() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.says(4, &format!("git init -q; git add -A; {LINT}"), "1 error, 1 warning, 1 note since");
}

#[test]
fn findings_in_ignored_data_are_new() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.says(
        4,
        &format!("echo data >.gitignore; commit; {LINT}"),
        "git ignores `data/roles/web.yaml`",
    );
}

#[test]
fn a_submodule_has_its_old_commit() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(&format!("(cd data; commit); commit; {LINT}"));
    site.run("(cd data; echo 'dead: 1' >>common.yaml; commit); commit");
    site.says(4, &format!("{LINT}^"), ": 1 note since");
}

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

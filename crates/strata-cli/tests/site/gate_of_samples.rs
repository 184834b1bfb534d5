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
    site.says(4, &after("echo 'a: 2' >data/nodes/b.yaml"), "may break");
    site.says(4, &adding_to_c("include web"), "may break");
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

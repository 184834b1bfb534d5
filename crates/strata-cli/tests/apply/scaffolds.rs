//! Scaffolds with Go templates, and the order of `purge`. `strata-ccm` tests the language itself.

use crate::harness::Host;

fn declare(host: &Host, properties: &str) {
    host.manifest(&format!(
        "data: {{port: 80, sites: [b, a]}}\nccm:\n  resources:\n  \
         - scaffold: {{name: /srv/t/s, ensure: present, source: t, {properties}}}\n"
    ));
}

#[test]
fn go_templates_are_rendered_and_keep_secrets() {
    let host = Host::folder();
    host.write("/etc/key", "hunter2");
    host.sh("chmod 600 etc/key");
    host.write("/m/t/_partials/site", "{{ .name | upper }}:{{ .port }}\n");
    host.write(
        "/m/t/sites",
        r#"{{ range .data.sites }}
             {{ render "_partials/site" (dict "name" . "port" $.data.port) | write (print "d/" .) }}
           {{ end }}"#,
    );
    host.write("/m/t/main", "[[ x ]] {{ .Data.sites | sortAlpha | join \",\" -}} \n\n");
    host.write("/m/t/private", r#"key={{ readFile "/etc/key" | b64enc }}"#);
    declare(&host, "engine: go, skip_empty: true");

    let plan = host.strata(&["plan", "source", "--diff", "all"]).exits(4).says("+[[ x ]] a,b");
    assert!(!plan.stdout.contains("aHVudGVyMg"), "{}", plan.stdout);
    assert_eq!(host.apply().exits(0).ids("changed"), ["scaffold#/srv/t/s"]);
    assert_eq!(
        host.sh("cd srv/t/s; echo *; cat d/a d/b main private"),
        "d main private\nA:80\nB:80\n[[ x ]] a,bkey=aHVudGVyMg=="
    );
    assert!(host.stat("/srv/t/s/main").starts_with("0644"));
    assert!(host.stat("/srv/t/s/private").starts_with("0600"));
    host.plan().exits(0);

    // An error in one template stops the run before any other file changes.
    let before = host.snapshot("/srv/t");
    host.write("/m/t/main", "\n{{ if false }}{{ uuidv4 }}{{ end }}");
    host.apply().exits(2).says("`t/main`, line 2, column 18").says("function `uuidv4`");
    assert_eq!(host.snapshot("/srv/t"), before);

    host.write("/m/t/main", "{{ uuidv4 }} << .data.port >>");
    declare(&host, "engine: go, left_delimiter: '<<', right_delimiter: '>>'");
    host.apply().exits(0);
    assert_eq!(host.read("/srv/t/s/main"), "{{ uuidv4 }} 80");
}

#[test]
fn purge_waits_for_every_file() {
    let host = Host::folder();
    host.write("/m/t/a", "new");
    host.write("/m/t/z", "new");
    host.write("/srv/t/s/stale", "");
    // A file never replaces a directory.
    host.sh("mkdir srv/t/s/a");
    declare(&host, "purge: true");
    let plan = host.strata(&["plan", "source"]).exits(1);
    assert!(!plan.stdout.contains("stale"), "{}", plan.stdout);
    assert_eq!(host.apply().exits(1).ids("failed"), ["scaffold#/srv/t/s"]);
    assert_eq!(host.sh("ls srv/t/s"), "a\nstale\nz\n");

    host.sh("rmdir srv/t/s/a");
    host.strata(&["plan", "source"]).exits(4).says("stale");
    host.apply().exits(0);
    assert_eq!(host.sh("ls srv/t/s"), "a\nz\n");
    host.plan().exits(0);
}

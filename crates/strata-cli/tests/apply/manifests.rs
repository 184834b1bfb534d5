//! CCM manifests, beyond the conformance vectors.

use std::fs::File;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;

use crate::harness::{Host, Run, is_root};

/// `OWN` stands for the required properties of a file.
fn yaml(host: &Host, resources: &[&str]) -> String {
    let stat = host.stat("/srv/t");
    let (owner, group) = stat[5..].split_once(':').unwrap();
    let own = format!("ensure: present, owner: {owner}, group: {group}, mode: '0644'");
    format!("ccm:\n  resources:\n  - {}\n", resources.join("\n  - ")).replace("OWN", &own)
}

fn declare(host: &Host, resources: &[&str]) {
    host.manifest(&yaml(host, resources));
}

fn assert_hidden(run: &Run) {
    let output = format!("{}{}", run.stdout, run.stderr);
    assert!(!output.contains("hunter2"), "{output}");
}

#[test]
fn errors_come_before_the_first_change() {
    let host = Host::folder();
    for (resource, message) in [
        ("file: {name: /b, OWN, conten: x, control: {if: false}}", "did you mean `content`?"),
        ("file: {name: /b, OWN, control: {unles: true}}", "did you mean `unless`?"),
        ("file: {name: /b, OWN, require: [file#/srv/t/b]}", "did you mean `file#/srv/t/a`?"),
        ("file: [defaults: {OWN}, /b: {mode: '${ 420 }'}]", "quote the mode"),
        (
            r#"file: {name: /b, OWN, content: "${ file('/a') }${ lookup('data.x') }"}"#,
            "found nothing",
        ),
        (r#"exec: {name: x, control: {if: "file('/a') == ''", unless: '1 +'}}"#, "unless"),
        ("exec: {name: x, health_checks: [{command: x, trys: 1}]}", "has no property `trys`"),
        ("user: {name: app}", "only bundles"),
        ("apply: [source: {}, source: {}]", "nested more than 10"),
        ("scaffold: {name: /b, ensure: present, source: t, engine: erb}", "`jet` or `go`"),
        ("archive: {name: /a.tar, password: hunter2}", "needs the property"),
        ("archive: {name: /a.zip, url: 'ftp://me:hunter2@127.0.0.1/a'}", "`url`"),
        (r#"archive: {name: /a.tar, password: "${ 'hunter2' }"}"#, "needs the property"),
        ("archive: {name: /a.tar, password: 'a${hunter2}'}", "invalid expression"),
        ("archive: {name: /a.tar, headers: {A: '{{1 hunter2}}'}}", "invalid expression"),
        ("exec: {name: x, creates: relative}", "absolute path"),
        ("archive: {headers: {A: hunter2]}", "error"),
    ] {
        declare(&host, &["file: {name: /srv/t/a, OWN}", resource]);
        assert_hidden(&host.apply().exits(2).says(message).says("source:4:"));
        assert!(!host.exists("/srv/t/a"));
    }
}

#[test]
fn warnings_and_messages_stay_out_of_the_json() {
    let host = Host::folder();
    let resources = [
        "cron: {name: job, at: '${ x() }'}",
        "file: {name: /srv/t/a, OWN, content: '${ Data.x ?? 1 }', source: '', alias: '', in_place: true, \
         require: [cron#job], subscribe: [cron#job], register_when_stable: [{service: web}]}",
    ];
    host.manifest(
        &(yaml(&host, &resources) + "  pre_message: '{before'\n  post_message: after ${ 1 + 1 }"),
    );
    let run = host.strata(&["apply", "source", "--format=json", "--skip-unknown"]).exits(0);
    assert_eq!(run.ids("changed"), ["file#/srv/t/a"]);
    assert_eq!(run.stdout.lines().count(), 3);
    run.says("{before").says("after 2").says("is ignored");
}

#[test]
fn expressions_see_planned_files_and_hide_private_ones() {
    let host = Host::folder();
    host.write("/etc/key", "hunter2");
    host.sh("chmod 600 etc/key");
    declare(
        &host,
        &[
            "file: {name: /srv/t/a, OWN, content: planned}",
            r#"file: {name: /srv/t/a, OWN, content: "was ${ file('/srv/t/a') }"}"#,
            r#"file: {name: /srv/t/b, OWN, content: "${ file('/etc/key') }"}"#,
            r#"file: {name: /srv/t/c, OWN, content: "${ file('/srv/t/b') }"}"#,
            "file: {name: /srv/t/d, OWN, source: /etc/key}",
            r#"exec: {name: x, cwd: "/${ file('/etc/key') }"}"#,
        ],
    );
    assert_hidden(&host.plan().exits(1).says("+was planned"));
    assert_eq!(host.apply().ids("failed"), ["exec#x"]);
    assert_eq!(host.read("/srv/t/c"), "hunter2");
}

#[test]
fn a_file_is_unknown_after_a_command() {
    if !is_root() {
        return;
    }
    let host = Host::folder();
    host.script("/bin/sh", "");
    host.script("/bin/build", "");
    declare(
        &host,
        &["exec: {name: build}", r#"file: {name: /a, OWN, content: "${ file('/etc/group') }"}"#],
    );
    assert_eq!(host.plan().says("may change `/etc/group`").ids("unknown"), ["file#/a"]);
}

#[test]
fn children_have_their_own_directory_mode_and_failures() {
    let host = Host::folder();
    host.write("/m/sub/text", "beside");
    let child = [
        "file: {name: '/srv/t/${ Data.name }', OWN, source: none/../text}",
        "file: {name: /no/x, OWN}",
        "file: {name: /srv/t/y, OWN}",
    ];
    host.write("/m/sub/c", yaml(&host, &child) + "  fail_on_error: true");
    host.write("/m/nested", yaml(&host, &["apply: {name: sub/c, data: {name: d}}"]));
    declare(
        &host,
        &[
            "apply: {name: sub/c, noop: true, data: {name: a}}",
            "apply: {name: sub/c, health_check_only: true, data: {name: b}}",
            "apply: {name: sub/c, data: {name: c}}",
            "apply: {name: nested, require: [apply#sub/c]}",
        ],
    );
    host.apply().exits(1);
    assert_eq!(host.sh("ls srv/t; cat srv/t/c"), "c\nbeside");
    declare(&host, &["apply: {name: nested, allow_apply: false}"]);
    host.apply().exits(2).says("applies other manifests");
}

#[test]
fn the_gate_of_a_child_is_evaluated_once() {
    let host = Host::folder();
    host.write("/srv/t/state", "new");
    host.write(
        "/m/c",
        yaml(&host, &["file: [/srv/t/state: {OWN, content: done}, /srv/t/a: {OWN}]"]),
    );
    declare(&host, &[r#"apply: {name: c, control: {if: "file('/srv/t/state') == 'new'"}}"#]);
    assert_eq!(host.apply().exits(0).ids("changed").len(), 3);
    assert_eq!(host.apply().exits(0).ids("skipped").len(), 3);
}

#[test]
fn a_resource_that_is_left_out_is_met_and_keeps_its_files() {
    let host = Host::folder();
    host.sh("cd srv/t; touch a b stray");
    host.write("/m/t/own", "");
    host.write("/m/c", yaml(&host, &["file: {name: /srv/t/a, OWN}", "apply: [d: {}]"]));
    host.write("/m/d", yaml(&host, &["file: {name: /srv/t/b, OWN, content: '${ invalid }'}"]));
    declare(
        &host,
        &[
            "file: {name: /no/a, OWN}",
            "apply: [defaults: {control: {if: false}, require: [file#/no/a]}, c: {}]",
            "scaffold: {name: /srv/t, ensure: present, source: t, purge: true, \
             require: [apply#c, file#/srv/t/b]}",
        ],
    );
    assert_eq!(host.apply().exits(1).ids("skipped"), ["apply#c"]);
    assert_eq!(host.sh("ls srv/t"), "a\nb\nown\n");
}

#[test]
fn the_paths_of_a_command_may_be_relative() {
    let Some(host) = Host::system() else { return };
    host.write("/m/sub/name", "made");
    declare(
        &host,
        &[r#"exec: {name: touch made, cwd: sub, creates: "sub/${ file('/m/sub/name') }"}"#],
    );
    host.apply().exits(0).says("`cwd` is relative");
    assert!(host.exists("/m/sub/made"));
    host.plan().exits(0);
}

#[test]
fn a_scaffold_is_rendered_and_removed() {
    let host = Host::folder();
    host.write("/m/t/_partials/head", "<< data.n >>");
    host.write("/m/t/_partials/item", "<< .n >>");
    host.write(
        "/m/t/a",
        r#"<< render("_partials/head", .) >> << render("_partials/item", data) >>"#,
    );
    host.write("/m/t/empty", "<< write(\"sub/b\", \" written \") >>\n");
    host.write("/m/t/late", r#"<< file("/srv/t/s/a") >>"#);
    host.write("/m/t/logo", b"\xff<<");
    let scaffold = "scaffold: {name: /srv/t/s, ensure: present, source: t, skip_empty: true, data: {n: 1}, \
                    left_delimiter: '<<', right_delimiter: '>>', purge: true}";
    declare(&host, &[scaffold]);
    assert_eq!(host.plan().exits(4).ids("changed"), ["scaffold#/srv/t/s"]);
    host.apply().exits(0);
    assert_eq!(host.sh("cd srv/t/s; echo *; cat a sub/b late"), "a late logo sub\n1 1 written 1 1");
    host.plan().exits(0);
    host.write("/srv/t/s/mine", "");
    declare(&host, &[&scaffold.replace("present", "absent")]);
    host.apply().exits(0);
    assert_eq!(host.sh("ls srv/t/s"), "mine\n");
    host.write("/m/t/a", r#"<< write("../x", "") >>"#);
    host.apply().exits(2).says("not a file inside");
}

#[test]
fn post_survives_a_kill_and_converges() {
    let Some(host) = Host::system() else { return };
    host.write("/m/t/a.sh", "raw");
    declare(
        &host,
        &[
            "scaffold: {name: /srv/t/s, ensure: present, source: t, post: ['*.sh': /m/tidy, 'a.*': 'chmod 750 {}']}",
            "exec: {name: 'true', refreshonly: true, subscribe: [scaffold#/srv/t/s]}",
        ],
    );
    host.script("/m/tidy", "kill -9 $PPID");
    assert!(!host.command(&["apply", "source"]).output().unwrap().status.success());
    assert!(!host.exists("/srv/t/s/a.sh"));
    host.script("/m/tidy", "sed -i s/raw/tidy/ \"$1\"");
    assert_eq!(host.apply().exits(0).ids("refreshed"), ["exec#true"]);
    assert_eq!(host.sh("cd srv/t/s; ls -A; cat a.sh"), "a.sh\ntidy");
    assert_eq!(host.stat("/srv/t/s/a.sh"), "0750 0:0");
    host.plan().exits(0);
    host.sh("echo edited >> srv/t/s/a.sh");
    host.plan().exits(4);
}

#[test]
fn a_remote_manifest_brings_its_files() {
    let host = Host::folder();
    host.write("/m/site/t/sub/a", "[[ Facts.role ]]");
    host.write("/m/site/c/m", yaml(&host, &["file: {name: /srv/t/b, OWN, source: ../t/sub/a}"]));
    host.write(
        "/m/site/manifest.yaml",
        yaml(
            &host,
            &["apply: {name: c/m}", "scaffold: {name: /srv/t, ensure: present, source: t}"],
        ),
    );
    host.sh("cd m; tar czf site.tgz site; rm -r site");
    let archive = std::fs::read(host.path("/m/site.tgz")).unwrap();
    let server = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}/site.tar.gz", server.local_addr().unwrap());
    std::thread::spawn(move || {
        let (mut stream, _) = server.accept().unwrap();
        BufReader::new(&stream).lines().find(|line| line.as_ref().unwrap().is_empty());
        write!(stream, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n", archive.len()).unwrap();
        stream.write_all(&archive).unwrap();
    });
    Run::of(
        host.command(&["apply", &url, "--fact", "role=web"]).env("XDG_CACHE_HOME", host.path("/m")),
    )
    .exits(0);
    assert_eq!(host.sh("cat srv/t/sub/a srv/t/b"), "web[[ Facts.role ]]");
}

#[test]
fn the_content_decides_what_a_source_is() {
    let host = Host::folder();
    let piped = |bytes: &[u8]| {
        host.write("/m/input", bytes);
        Run::of(host.command(&["plan", "-"]).stdin(File::open(host.path("/m/input")).unwrap()))
    };
    let text = format!("\u{feff}{}", yaml(&host, &["file: {name: /a, OWN}"])).replace('\n', "\r\n");
    piped(text.as_bytes()).exits(4);
    piped(&text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>())
        .exits(2)
        .says("save the file as UTF-8");
    piped(b"role: web").exits(2).says("`<stdin>` is not a bundle");
    host.hcl("resource \"file\" \"a\" { path = \"/a\" }");
    let bundle = std::fs::read(host.path("/m/source")).unwrap();
    piped(&bundle).exits(4);
    for length in [0, 5, 100, 600] {
        piped(&bundle[..length]).exits(2).says("bundle");
    }
    host.strata(&["plan", "source", "--fact", "a=b"]).exits(2).says("only applies to manifests");
    host.strata(&["plan", "."]).exits(4).says("file.a");
    host.strata(&["plan", "main.hcl"]).exits(2).says("pass the directory");
    host.strata(&["plan", "missing"]).exits(1);
}

#[test]
fn purge_removes_nothing_while_a_child_that_is_left_out_cannot_be_read() {
    for child in ["missing", "broken", "nested", "cycle"] {
        let host = Host::folder();
        host.write("/srv/t/theirs", "");
        host.write("/m/broken", "ccm: [");
        host.write("/m/nested", yaml(&host, &["apply: {name: missing}"]));
        host.write("/m/cycle", yaml(&host, &["apply: [cycle: {}, cycle: {}]"]));
        let group = format!("apply: {{name: {child}, control: {{if: false}}}}");
        declare(
            &host,
            &["file: [defaults: {OWN}, /srv/t: {ensure: directory, purge: true}]", &group],
        );
        for only in ["*", "file#*"] {
            host.strata(&["apply", "source", "--only", only]).exits(1).says("cannot purge");
            assert!(host.exists("/srv/t/theirs"));
        }
    }
}

#[test]
fn purge_spares_the_target_of_a_scaffold_that_is_left_out_and_missing() {
    let host = Host::folder();
    host.sh("mkdir srv/t/sub; touch srv/t/sub/theirs srv/t/stray");
    host.write("/m/t/own", "");
    declare(
        &host,
        &[
            "scaffold: {name: /srv/t, ensure: present, source: t, purge: true}",
            "scaffold: {name: /srv/t/sub, ensure: present, source: missing, control: {if: false}}",
        ],
    );
    assert_eq!(host.apply().exits(0).ids("skipped"), ["scaffold#/srv/t/sub"]);
    assert_eq!(host.sh("ls srv/t srv/t/sub"), "srv/t:\nown\nsub\n\nsrv/t/sub:\ntheirs\n");
}

#[test]
fn post_does_not_take_setuid_from_a_replaced_link() {
    let Some(host) = Host::system() else { return };
    host.sh("cd /srv/t; touch program; chmod 4755 program; ln -s program a");
    host.write("/m/t/a", "new");
    declare(&host, &["scaffold: {name: /srv/t, ensure: present, source: t, post: [a: 'true']}"]);
    host.apply().exits(0);
    assert_eq!(host.stat("/srv/t/a"), "0755 0:0");
}

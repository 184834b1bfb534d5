//! `line` and `ini_setting`.

use std::fs;

use crate::accounts::{converge, declare, fails};
use crate::harness::Host;

/// Applies one resource to a file, and returns the new content.
#[track_caller]
fn edit(host: &Host, ty: &str, old: &str, properties: &str) -> String {
    host.write("/srv/t/f", old);
    converge(host, &format!("{ty} f: path = \"/srv/t/f\"; {properties}"));
    host.read("/srv/t/f")
}

#[test]
fn a_line_is_added_replaced_and_removed() {
    let host = Host::folder();
    for (old, properties, new) in [
        ("a\nb", r#"line = "c""#, "a\nb\nc\n"),
        ("a\r\nb", r#"line = "c"; match = "^b$""#, "a\r\nc"),
        ("\u{feff}a\r\nb\r\n", r#"line = "c"; before = "^a""#, "\u{feff}c\r\na\r\nb\r\n"),
        ("a\nb\na\nb\n", r#"line = "c"; after = "^a""#, "a\nb\na\nc\nb\n"),
        ("match all scrub\nhost a\n", r#"line = "c""#, "match all scrub\nhost a\nc\n"),
        ("a\n", r#"line = "c"; before = "^z""#, "a\nc\n"),
        ("k=1\nx\nk=2\nk=3\n", r#"line = "k=2"; match = "^k=""#, "x\nk=2\n"),
        ("a\nb\nc\na", r#"ensure = "absent"; line = "a"; match = "c""#, "b\n"),
    ] {
        assert_eq!(edit(&host, "line", old, properties), new, "{properties}");
    }
    host.write("/srv/t/f", b"# caf\xe9\nname=Andr\xe9\n");
    converge(&host, r#"line f: path = "/srv/t/f"; line = "name=Ann"; match = "^name=.*$""#);
    assert_eq!(fs::read(host.path("/srv/t/f")).unwrap(), b"# caf\xe9\nname=Ann\n");
}

#[test]
fn a_setting_lands_in_its_section() {
    let host = Host::folder();
    let key = r#"section = "A"; setting = "k"; value = 2"#;
    let port = r#"separator = " "; setting = "Port"; value = 2"#;
    for (old, properties, new) in [
        ("[B]\nk=1\n[A]\n  k = 1\r\nkk=1\n", key, "[B]\nk=1\n[A]\n  k = 2\r\nkk=1\n"),
        ("[A]\n;k = 1\n; k is nice\nx=1\n", key, "[A]\n;k = 1\nk=2\n; k is nice\nx=1\n"),
        ("[A]\nk x = 1\n\n# About B\n[B]\n", key, "[A]\nk x = 1\nk=2\n\n# About B\n[B]\n"),
        ("[A]\nx=a \\\n k=1\nk=b \\\n c\nk=3\n", key, "[A]\nx=a \\\n k=1\nk=2\n"),
        ("[A]\nk=\n", key, "[A]\nk=2\n"),
        ("k=1", key, "k=1\n\n[A]\nk=2\n"),
        ("[A]\nk=1\n[B]\nk=1\n", &format!("{key}; ensure = \"absent\""), "[A]\n[B]\nk=1\n"),
        ("X y\nMatch User a\n\tPort 1\n", port, "X y\nPort 2\nMatch User a\n\tPort 1\n"),
        ("match all\n", port, "Port 2\nmatch all\n"),
        ("port\t1\nPorts 1\nPort=3\n", port, "port\t2\nPorts 1\n"),
        ("Port 1\nMatch all\n", r#"setting = "Port"; value = 2"#, "Port 2\nMatch all\n"),
        ("[A]\nk=C:\\php\\\nx=1\n", key, "[A]\nk=2\nx=1\n"),
        (
            "match  user a\nPort 1\nMatch User A\n",
            &format!("{port}; section = \"Match User a\""),
            "match  user a\nPort 2\nMatch User A\n",
        ),
        ("Port 1\n", &format!("{port}; section = \"Match all\""), "Port 1\n\nMatch all\nPort 2\n"),
    ] {
        assert_eq!(edit(&host, "ini_setting", old, properties), new, "{old}");
    }
}

const KEY: &str = r#"section = "A"; setting = "k"; value = 2"#;

#[test]
fn a_value_of_several_lines_is_replaced_and_removed_whole() {
    let host = Host::folder();
    for (name, before, value, after) in [
        ("f", "[A]\n", "k = 2\n    10.0.0.0/8\n", "x = 1\n"),
        ("f", "[A]\r\n", "k = a\r\n\tb\r\n\r\n# c\r\n\td>=1\r\n", "\r\n# About x\r\nx = 1\r\n"),
        ("f", "[A]\n", "k = a[b=c]\n    d[e=f]\n    https://g/?h=i\n", "  [B]\n  k = 1\n"),
        ("f", "[A]\n  x = 1\n", "  k = 1\n      10.0.0.1\n", "  y = 1\n"),
        ("tox.ini", "[A]\nx =\n  k = 1\n", "k = 1\n  y = 1\n  [z]\n", "[B]\n"),
    ] {
        let path = format!("/srv/t/{name}");
        let first_line = value.split_inclusive('\n').next().unwrap();
        let old_value = first_line.split_once("= ").unwrap().1.trim_end();
        for (ensure, new) in [("present", &*first_line.replace(old_value, "2")), ("absent", "")] {
            host.write(&path, [before, value, after].concat());
            converge(&host, &format!("ini_setting f: path = {path:?}; {KEY}; ensure = {ensure:?}"));
            assert_eq!(host.read(&path), [before, new, after].concat());
        }
    }
    assert_eq!(edit(&host, "ini_setting", "[A]\nk =\n  a\n  b\n", KEY), "[A]\nk=2\n");

    let path = "/srv/t/a.sources";
    host.write(path, "Signed-By:\n -----BEGIN-----\n .\n Version: 1\nSuites: a\n");
    let setting = r#"separator = ": "; setting = "Signed-By"; value = "/key""#;
    converge(&host, &format!("ini_setting f: path = {path:?}; {setting}"));
    assert_eq!(host.read(path), "Signed-By: /key\nSuites: a\n");
}

#[test]
fn an_indented_neighbour_stays() {
    let host = Host::folder();
    for (name, old, new) in [
        ("f", "[A]\n\tk = 1\n\tflag\n\tx = 1\n", "[A]\n\tk = 2\n\tflag\n\tx = 1\n"),
        ("f", "[A]\n\tk =\n    x y = 1\n", "[A]\n\tk=2\n    x y = 1\n"),
        ("f", "[A]\n  w = 1\nk=1\n  x = 1\n", "[A]\n  w = 1\nk=2\n  x = 1\n"),
        ("f", "[A]\n;k = 1\n  x = 1\n", "[A]\n;k = 1\n  k=2\n  x = 1\n"),
        ("smb.conf", "[A]\nk = 1\n   x = 1\n", "[A]\nk = 2\n   x = 1\n"),
        ("my.cnf", "[A]\nk = 1\n  skip-networking\n", "[A]\nk = 2\n  skip-networking\n"),
    ] {
        let path = format!("/srv/t/{name}");
        host.write(&path, old);
        converge(&host, &format!("ini_setting f: path = {path:?}; {KEY}"));
        assert_eq!(host.read(&path), new);
    }
}

#[test]
fn a_value_without_a_clear_end_is_left_alone() {
    let host = Host::folder();
    for (old, message) in [
        ("[A]\nw = a\n  b.c\nk = 1\n  x = 1\n", "whether line 5 is a part"),
        ("[A]\nquick\nk = 1\n  quiet\n", "whether line 4 is a part"),
        ("[A]\nk = \"a\nb\"\n", "may go on until line 3"),
        ("[A]\nk = [\n  1,\n]\n", "may go on until line 4"),
    ] {
        host.write("/srv/t/f", old);
        fails(&host, &format!("ini_setting f: path = \"/srv/t/f\"; {KEY}"), message);
        assert_eq!(host.read("/srv/t/f"), old);
    }
}

#[test]
fn an_anchor_chooses_one_of_repeated_sections() {
    let host = Host::folder();
    let properties = r#"line = "k=9"; match = "^k="; after = "^id=b""#;
    for (old, new) in [
        ("[P]\nid=a\nk=1\n[P]\nk=2\nid=b\n", "[P]\nid=a\nk=1\n[P]\nk=9\nid=b\n"),
        ("[P]\nid=b\n[P]\nid=c\nk=9\n", "[P]\nid=b\nk=9\n[P]\nid=c\nk=9\n"),
    ] {
        assert_eq!(edit(&host, "line", old, properties), new);
    }
}

#[test]
fn each_stanza_of_apt_keeps_its_field() {
    let host = Host::folder();
    let path = "/srv/t/a.sources";
    host.write(path, "# Two.\n\nSuites: a\nComponents: x\n\nSuites: b\nComponents: x\n");
    let setting = r#"separator = ": "; setting = "Components"; value = "y""#;
    converge(&host, &format!("ini_setting f: path = \"{path}\"; {setting}")).says("in 2 sections");
    let line = r#"line = "Components: z"; match = "^Components"; after = "^Suites: b""#;
    converge(&host, &format!("line f: path = \"{path}\"; {line}"));
    assert_eq!(host.read(path), "# Two.\n\nSuites: a\nComponents: y\n\nSuites: b\nComponents: z\n");
}

#[test]
fn a_line_that_sshd_would_ignore_gets_a_warning() {
    let host = Host::folder();
    host.write("/srv/t/sshd_config", "Port 22\nx11forwarding yes\n");
    converge(&host, r#"line f: path = "/srv/t/sshd_config"; line = "X11Forwarding no""#)
        .says("line 2 gives this setting another value first");
}

#[test]
fn repeated_sections_keep_their_lines() {
    let host = Host::folder();
    let key = r#"ini_setting f: path = "/srv/t/f"; section = "A"; setting = "k"; value = 2"#;
    host.write("/srv/t/f", "[A]\nk=0\nk=1\n[A]\n[A]\nk = 1\n");
    converge(&host, key)
        .says("in 2 sections of this name, removes 1 other line of this setting")
        .says("occurs 3 times, and the setting is only in 2");
    assert_eq!(host.read("/srv/t/f"), "[A]\nk=2\n[A]\n[A]\nk = 2\n");
    host.write("/srv/t/f", "[A]\nk=2\n[A]\nk=3\n");
    fails(&host, key, "2 sections of this name give the setting different values");
    converge(&host, &format!("{key}; ensure = \"absent\"")).says("removes 2 lines");
}

#[test]
fn a_drop_in_keeps_the_line_that_clears_a_setting() {
    let host = Host::folder();
    let path = "/etc/systemd/system/a.service.d/override.conf";
    let start = r#"section = "Service"; setting = "ExecStart"; value = "/new""#;
    for old in ["", "ExecStart=/old\n", "ExecStart=/old\\\n# why\n--flag\n"] {
        host.write(path, format!("[Service]\nExecStart=\n{old}User=a\n"));
        converge(&host, &format!("ini_setting f: path = {path:?}; {start}"));
        assert_eq!(host.read(path), "[Service]\nExecStart=\nExecStart=/new\nUser=a\n");
    }
}

#[test]
fn a_run_says_what_else_an_edit_meets() {
    let host = Host::folder();
    host.write("/srv/t/f", "Include f.d/*.conf\nPort 1\n");
    host.write("/srv/t/f.d/a.conf", "Match all\nPort 2\n");
    host.write("/srv/t/f.d/a.conf.old", "Port 2\n");
    host.write("/srv/t/f.d/b.conf", "port 3\n");
    let port = r#"ini_setting f: path = "/srv/t/f"; setting = "Port"; separator = " "; value ="#;
    converge(&host, &format!("{port} 2")).says("`/srv/t/f.d/b.conf` is read first");
    assert!(!converge(&host, &format!("{port} 3")).stdout.contains("warning"));

    host.write("/srv/t/f", "k = one\n  two\nann 1\nanna 2\n");
    converge(&host, r#"ini_setting f: path = "/srv/t/f"; setting = "k"; value = 1"#)
        .says("removes 1 other line of this setting");
    converge(&host, r#"line f: path = "/srv/t/f"; line = "ann 3"; match = "^ann""#)
        .says("removes 1 other line");
}

#[test]
fn editors_share_a_file_and_keep_its_secrets() {
    let host = Host::folder();
    host.sh("echo old > srv/t/real; chmod 664 srv/t/real; ln -s real srv/t/link");
    let run = converge(
        &host,
        r#"line a: path = "/srv/t/link"; line = "a"
           ini_setting b: path = "/srv/t/real"; setting = "b"; value = 1
           line c: path = "/srv/t/new"; line = "c"; create = true
           ini_setting d: path = "/srv/t/new"; setting = "d"; value = sensitive("Pl")
           line e: path = "/srv/t/new"; line = "Planted"; after = "^d""#,
    );
    let shown = run.says("+b=1").stdout;
    assert!(!shown.contains("warning") && !shown.contains("Pl"), "{shown}");
    assert_eq!(host.read("/srv/t/real"), "old\na\nb=1\n");
    assert!(host.stat("/srv/t/real").starts_with("0664") && host.path("/srv/t/link").is_symlink());
    assert!(host.stat("/srv/t/new").starts_with("0600"));

    declare(
        &host,
        r#"file f: path = "/srv/t/real"; content = "x\n"
           line a: path = "/srv/t/real"; line = "a""#,
    );
    host.plan().says("file.f undoes this edit in every run");
    fails(&host, r#"line a: path = "/srv/t/none"; line = "a""#, "set `create`");
}

#[test]
fn other_programs_have_a_say() {
    let Some(host) = Host::system() else { return };
    host.write("/srv/t/f", "a\n");
    declare(&host, r#"line f: path = "/srv/t/f"; line = "b"; validate = "grep -q c %""#);
    host.apply().exits(1).says("`validate` rejected");
    assert_eq!(host.read("/srv/t/f"), "a\n");
    declare(
        &host,
        r#"exec e: command = "sed -i d /srv/t/f"
           line named: path = "/srv/t/f"; line = "a"
           line missing: path = "/srv/t/new"; line = "a"; create = true
           line other: path = "/etc/fstab"; line = "a"
           package demo:
           line packaged: path = "/etc/debian_version"; line = "a""#,
    );
    assert_eq!(host.plan().ids("unknown"), ["line.named", "line.missing", "line.packaged"]);
    host.sh("ln -s /etc/shadow srv/t/link; chown -h app srv/t/link");
    fails(&host, r#"line f: path = "/srv/t/link"; line = "a""#, "another user controls the link");
}

#[test]
fn edits_that_cannot_converge_are_refused() {
    let host = Host::folder();
    let cases = [
        ("line", r#"line = "a\nb""#, "contains a line break"),
        ("line", r#"line = "a"; match = "^#?""#, "matches every line"),
        ("line", r#"line = "a"; match = sensitive("(Planted")"#, "valid regular expression"),
        ("line", r#"match = "a""#, "needs the property `line`"),
        ("ini_setting", r#"setting = "a=b"; value = 1"#, "`setting` is not a valid name"),
        ("ini_setting", r#"setting = "a"; value = "1 ""#, "outer spaces"),
        ("ini_setting", r#"setting = "a"; value = 1; section = "[a]""#, "without brackets"),
        ("ini_setting", r#"setting = "a"; value = 1; separator = """#, "`separator` is not valid"),
        ("ini_setting", r#"setting = "Match"; value = 1; separator = " ""#, "starts a block"),
    ];
    let line = |(at, (ty, body, _))| format!("{ty} r{at}: path = \"/f\"; {body}\n");
    declare(&host, &cases.into_iter().enumerate().map(line).collect::<String>());
    let run = cases.iter().fold(host.plan().exits(2), |run, (.., message)| run.says(message));
    assert!(!run.stderr.contains("Planted"));
}

#[test]
fn a_block_changes_only_what_is_between_its_markers() {
    let host = Host::folder();
    let two = r#"marker = "m"; content = "x\ny\n""#;
    for (old, properties, new) in [
        ("a", two, "a\n# BEGIN m\nx\ny\n# END m\n"),
        (
            "a\r\nb\r\n",
            &format!("{two}; before = \"^b\""),
            "a\r\n# BEGIN m\r\nx\r\ny\r\n# END m\r\nb\r\n",
        ),
        (
            "  # BEGIN m \nold\n# END m\n# BEGIN mm\nz",
            two,
            "  # BEGIN m \nx\ny\n# END m\n# BEGIN mm\nz",
        ),
        ("# BEGIN m\nold\n# END m\n", r#"marker = "m"; content = """#, "# BEGIN m\n# END m\n"),
        ("a\n# BEGIN m\nold\n# END m\nb\n", r#"marker = "m"; ensure = "absent""#, "a\nb\n"),
        (
            "<a>\n</a>\n",
            r#"marker = "m"; content = "x"; after = "<a>"; comment = "<!--"; comment_end = "-->""#,
            "<a>\n<!-- BEGIN m -->\nx\n<!-- END m -->\n</a>\n",
        ),
    ] {
        assert_eq!(edit(&host, "block", old, properties), new, "{old}");
    }
    for broken in
        ["# BEGIN m\nkeep\n", "# END m\nkeep\n# BEGIN m\n", &"# BEGIN m\n# END m\n".repeat(2)]
    {
        host.write("/srv/t/f", broken);
        fails(
            &host,
            &format!("block f: path = \"/srv/t/f\"; {two}"),
            "the markers are not one pair",
        );
        assert_eq!(host.read("/srv/t/f"), broken);
    }
}

#[test]
fn a_block_does_not_land_in_a_match_block_unannounced() {
    let host = Host::folder();
    let block =
        |properties: &str| format!(r#"block f: path = "/srv/t/f"; marker = "m"; {properties}"#);
    host.write("/srv/t/f", "Port 22\nUsePAM yes\nMatch User ann\n  PermitTTY no\n");
    let global = r#"content = "X11Forwarding no""#;
    fails(&host, &block(global), "the end of the file belongs to the `Match` block at line 3");
    converge(&host, &block(&format!("{global}; after = \"^Match\"")))
        .says("in the `Match` block at line 3");
    converge(&host, &block(r#"content = "Match User bob""#))
        .says("from line 7 on will apply to other");
}

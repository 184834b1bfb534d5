//! No secret reaches the output, a program's arguments, or a file that other users can read.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;
use std::thread;

use strata_testing::has;

use super::resource;
use crate::harness::{Host, Run};

const SECRET: &str = "pl4nted-s3cret";
/// `me:` and the secret in Base64, as Basic authentication sends them.
const ENCODED: &str = "bWU6cGw0bnRlZC1zM2NyZXQ";
const ARCHIVE: &[u8] = include_bytes!("../../../../../conformance/apply/www/app-1.0.tar");

/// `§` is the secret. Resources named `bad…` fail, and all others change the host.
///
/// Commands hand it only to the shell's builtins: a program gets the arguments that its source gives.
const RESOURCES: &[(&str, &str)] = &[
    ("file.new", r#"path = "/srv/t/new"; content = "§""#),
    ("file.public", r#"path = "/srv/t/public"; content = "key = §\n"; mode = "0640""#),
    ("file.rotated", r#"path = "/srv/t/rotated"; content = "new §\n"; in_place = true"#),
    ("file.cleared", r#"path = "/srv/t/cleared"; content = "none\n""#),
    ("file.removed", r#"path = "/srv/t/removed"; ensure = "absent""#),
    ("file.bad_content", r#"path = "/srv/t/a"; content = "§"; validate = "cat % /missing""#),
    ("file.bad_parent", r#"path = "/srv/t/missing/a"; content = "§""#),
    ("directory.bad_path", r#"path = "/etc/group/§""#),
    ("symlink.bad_path", r#"path = "/etc/passwd"; target = "§""#),
    ("exec.script", r#"command = "echo §"; provider = "shell"; logoutput = true"#),
    ("exec.guards", r#"command = ":"; provider = "shell"; onlyif = "echo §"; unless = "! echo §""#),
    ("exec.variable", r#"command = "env"; environment = { KEY = "§" }; logoutput = true"#),
    ("exec.reader", r#"command = "cat /root/key"; logoutput = true"#),
    ("exec.bad_script", r#"command = "echo § >&2 && false"; provider = "shell""#),
    ("exec.bad_variable", r#"command = "printenv KEY MISSING"; environment = ["KEY=§"]"#),
    ("exec.bad_program", r#"command = "/§ §""#),
    ("exec.bad_directory", r#"command = "true"; cwd = "/§""#),
    ("exec.bad_time", r#"command = "echo § && sleep 60"; provider = "shell"; timeout = "50ms""#),
    ("group.bad_health", r#"health_check { command = "/missing §" }"#),
    ("package.bad_health", r#"name = "dpkg"; health_check { command = "grep . /root/key /no" }"#),
    ("service.bad_health", r#"ensure = "stopped"; health_check { command = "/§" }"#),
    ("user.new", r#"password = "$6$salt$x§""#),
    ("user.daemon", r#"password = nonsensitive("$6$salt$x§")"#),
    ("user.bad_group", r#"password = "$6$salt$x§"; group = "missing""#),
];

const CREDENTIALS: [&str; 4] = [
    r#"url = "http://SERVER/a.tar"; username = "me"; password = "§""#,
    r#"url = "http://SERVER/a.tar"; headers = { X-Token = "§" }"#,
    r#"url = "http://me:§@SERVER/a.tar""#,
    r#"url = "http://SERVER/a.tar?token=§""#,
];

/// Each of these is invalid, or would have to become an argument.
const REFUSED: &[(&str, &str)] = &[
    ("file.a", r#"path = "§"; mode = "§"; ensure = "§"; contents = "§""#),
    ("exec.a", r#"command = "echo '§"; environment = ["§"]; timeout = "§""#),
    ("archive.a", r#"path = "/a.tar"; url = "§"; checksum = "§"; headers = { A = "§\n" }"#),
    ("package.a", r#"name = "§""#),
    ("package.a", r#"ensure = "1.§""#),
    ("service.a", r#"name = "§""#),
    ("group.a", r#"name = "§""#),
    ("user.a", r#"comment = "§""#),
    ("user.a", r#"password = "§:\n""#),
];

#[test]
fn secrets_stay_hidden_in_success_and_failure() {
    for format in ["text", "json"] {
        let Some(host) = planted_host() else { return };
        let resources: String = RESOURCES.iter().map(|(id, rest)| resource(id, rest)).collect();
        compile(&host, &(resources + &archives(&serve())));
        let options = ["source", "-v", "--diff", "all", "--format", format];
        watch(&host, "plan", &options);
        let run = watch(&host, "apply", &options).exits(1).says("(sensitive)");
        for event in if format == "json" { run.events() } else { Vec::new() } {
            let is_bad = event["resource"].as_str().unwrap().contains(".bad");
            assert_eq!(event["failed"] == true, is_bad, "{event}");
            assert!(is_bad || event["changed"] == true, "{event}");
        }
        watch(&host.image(), "apply", &options).exits(1);
        assert!(holders(&host).contains("/etc/shadow\n") && host.read("/srv/t/new") == SECRET);
        assert_eq!(holders(&host.as_user(1000)), "");
    }
}

#[test]
fn errors_do_not_quote_secrets() {
    let Some(host) = planted_host() else { return };
    for (id, attributes) in REFUSED {
        compile(&host, &resource(id, attributes));
        for format in ["full", "json"] {
            watch(&host, "apply", &["source", "--message-format", format]).exits(2);
        }
    }
}

/// Nothing marks these as secrets but the property that they are in.
#[test]
fn credentials_in_a_manifest_stay_hidden() {
    let Some(host) = planted_host() else { return };
    let (server, rest) = (serve(), "ensure: present, owner: root, group: root");
    for (path, status) in [("denied/a.tar", 1), ("a.tar", 0)] {
        host.manifest(&format!(
            "ccm:\n resources:\n - archive:
            - /a.tar: {{{rest}, url: 'http://me:{SECRET}@{server}/{path}'}}
            - /b.tar: {{{rest}, url: 'http://{server}/{path}', username: me, password: {SECRET}}}
            - /c.tar: {{{rest}, url: 'http://{server}/{path}', headers: {{X-Token: {SECRET}}}}}"
        ));
        watch(&host, "plan", &["source", "-v"]).exits(4);
        watch(&host, "apply", &["source", "-v"]).exits(status);
    }
}

fn planted_host() -> Option<Host> {
    let host = has(&["strace"]).then(Host::system)??;
    host.write("/srv/t/public", "key =\n");
    host.sh(&format!(
        "umask 77; echo {SECRET} | tee root/key srv/t/rotated srv/t/cleared srv/t/removed"
    ));
    Some(host)
}

fn compile(host: &Host, resources: &str) {
    let resources = resources.replace('§', "${local.secret}");
    host.hcl(&format!("locals {{ secret = sensitive({SECRET:?}) }}\n{resources}"));
    host.sh("rm m/main.hcl");
}

/// Runs Strata, and checks its output and the arguments of every program that starts.
fn watch(host: &Host, command: &str, arguments: &[&str]) -> Run {
    let options = ["--follow-forks", "--seccomp-bpf", "--trace=execve", "--string-limit=65536"];
    let (run, trace) = host.traced(&options, &[&[command], arguments].concat());
    assert!(trace.contains(r#""source""#), "the trace has no arguments: {trace}");
    let lines = run.stdout.lines().chain(run.stderr.lines()).chain(trace.lines());
    let leaks: Vec<_> = lines.filter(|line| has_secret(line)).collect();
    assert!(leaks.is_empty(), "{leaks:#?}");
    run
}

fn has_secret(text: &str) -> bool {
    text.contains(SECRET) || text.contains(ENCODED)
}

/// Lists the files in which the host's user can read the secret.
fn holders(host: &Host) -> String {
    let files = "find / -xdev -type f ! -path /usr/bin/strata";
    host.try_sh(&format!("{files} -exec grep -lsF -e {SECRET} -e {ENCODED} {{}} +")).stdout
}

fn archives(server: &str) -> String {
    let mut source = String::new();
    for (name, path) in [("good", ""), ("bad_login", "/denied"), ("bad_reply", "/garbled")] {
        for (n, credentials) in CREDENTIALS.iter().enumerate() {
            let credentials = credentials.replace("SERVER", &format!("{server}{path}"));
            let attributes = format!("path = \"/srv/t/{name}{n}.tar\"; {credentials}");
            source += &resource(&format!("archive.{name}{n}"), &attributes);
        }
    }
    source
}

/// Starts a server that wants the secret, and repeats the request in its errors.
fn serve() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap().to_string();
    thread::spawn(move || {
        for mut stream in listener.incoming().map(Result::unwrap) {
            let lines = BufReader::new(&stream).lines().map(Result::unwrap);
            let request: String = lines.take_while(|line| !line.is_empty()).collect();
            let (status, body) = if request.contains("/garbled") {
                (request.clone(), request.as_bytes())
            } else if request.contains("/denied") || !has_secret(&request) {
                (format!("403 {request}"), request.as_bytes())
            } else {
                ("200 OK".to_owned(), ARCHIVE)
            };
            let head = format!("HTTP/1.0 {status}\r\nContent-Length: {}\r\n\r\n", body.len());
            stream.write_all(&[head.as_bytes(), body].concat()).unwrap();
        }
    });
    address
}

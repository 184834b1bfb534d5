//! Archives from a web server on the loopback device.

use std::io::Write as _;
use std::sync::mpsc::Receiver;
use std::time::Duration;
use std::{fs, io, thread};

use super::{CREATES, EXTRACT, release, resource};
use crate::downloads::serve;
use crate::harness::Host;

const CREDENTIALS: &str =
    "username = \"deploy\"\npassword = \"planted-1\"\nheaders = { X-Token = \"planted-2\" }";

/// Serves `/m/a.tgz` with the `Content-Encoding` that some servers give such files.
fn serve_release(host: &Host) -> (String, Receiver<String>) {
    release(host, "1");
    let body = fs::read(host.path("/m/a.tgz")).unwrap();
    serve(move |_, out| {
        write!(out, "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n")?;
        out.write_all(&body)
    })
}

fn url(server: &str) -> String {
    format!("url = \"http://{server}/a.tgz?key=planted-3\"")
}

#[test]
fn it_downloads_only_when_it_must() {
    let host = Host::folder();
    let (server, requests) = serve_release(&host);
    host.hcl(&resource("a.tgz", &[&url(&server)]));
    host.plan().exits(4).says("nothing verifies this download");
    host.strata(&["plan", "source", "--offline"]).exits(1).says("offline");
    assert_eq!(requests.try_iter().count(), 0);

    let checksum = format!("checksum = {:?}", host.sh("sha256sum m/a.tgz")[..64].to_uppercase());
    for (before, cleanup, changes, downloads, has_archive) in [
        (":", false, 1, 1, true),
        (":", false, 0, 0, true),
        ("rm -r opt", false, 1, 0, true),
        ("echo old > a.tgz", false, 1, 1, true),
        ("rm -r opt", true, 1, 0, false),
        (":", false, 0, 0, false),
        ("rm -r opt", true, 1, 1, false),
    ] {
        host.sh(&format!("cd srv/t; {before}"));
        let cleanup = format!("cleanup = {cleanup}");
        host.hcl(&resource("a.tgz", &[&url(&server), &checksum, EXTRACT, CREATES, &cleanup]));
        let changed = host.apply().exits(0).ids("changed").len();
        let found = (changed, requests.try_iter().count(), host.exists("/srv/t/a.tgz"));
        assert_eq!(found, (changes, downloads, has_archive), "{before}, {cleanup}");
    }
}

#[test]
fn credentials_go_to_the_first_server_only() {
    let host = Host::folder();
    let (second, at_second) = serve_release(&host);
    let (first, at_first) = serve(move |request, out| {
        let next = if request.starts_with("GET /a") { "/b" } else { &format!("http://{second}/") };
        write!(out, "HTTP/1.1 302 Found\r\nLocation: {next}\r\n\r\n")
    });
    host.hcl(&resource("a.tgz", &[&url(&first), CREDENTIALS]));
    host.apply().exits(0);
    let sent = |request: String| {
        ["Basic ZGVwbG95OnBsYW50ZWQtMQ==", "x-token: planted-2"].map(|text| request.contains(text))
    };
    assert_eq!(at_first.try_iter().map(sent).collect::<Vec<_>>(), [[true; 2]; 2]);
    assert_eq!(at_second.try_iter().map(sent).collect::<Vec<_>>(), [[false; 2]]);
}

#[test]
fn a_failed_download_shows_no_secret_and_owes_no_refresh() {
    let Some(host) = Host::bare_system() else { return };
    let subscriber = "resource \"exec\" \"restart\" {\ncommand = \"true\"\nrefreshonly = true\nsubscribe = [resource.archive.app]\n}";
    for head in ["401 No", "200 OK", "200 OK\r\nContent-Length: 99999"] {
        let (server, _) =
            serve(move |request, out| write!(out, "HTTP/1.1 {head}\r\n\r\n{}", request.repeat(9)));
        let url = url(&format!("planted-4:planted-5@{server}"));
        host.hcl(&(resource("a.tgz", &[&url, CREDENTIALS, EXTRACT]) + subscriber));
        for run in [host.plan().exits(4), host.apply().exits(1)] {
            assert!(!run.to_string().contains("planted"), "{run}");
        }
        assert!(host.snapshot("/srv/t").is_empty());
    }
    host.write("/srv/t/a.tgz", "");
    host.plan().exits(0);
}

#[test]
fn the_timeout_limits_silence_not_the_whole_download() {
    let host = Host::folder();
    let (silent, _) = serve(|_, out| {
        write!(out, "HTTP/1.1 200 OK\r\n\r\nx")?;
        io::copy(out, &mut io::sink()).map(drop)
    });
    let (slow, _) = serve(|_, out| {
        write!(out, "HTTP/1.1 200 OK\r\n\r\n")?;
        (0..50).try_for_each(|_| {
            thread::sleep(Duration::from_millis(50));
            write!(out, "x")
        })
    });
    host.hcl(&resource("a.tgz", &[&url(&silent)]));
    host.strata(&["apply", "source", "--timeout", "1"]).exits(1).says("timed out");
    host.hcl(&resource("a.tgz", &[&url(&slow)]));
    host.strata(&["apply", "source", "--timeout", "2"]).exits(0);
    assert_eq!(host.read("/srv/t/a.tgz").len(), 50);
}

#[test]
fn invalid_properties_are_refused_without_quoting_secrets() {
    let host = Host::folder();
    let url = "url: 'http://u:planted@127.0.0.1/a.tgz?planted'";
    for (properties, message) in [
        (url.replace("tgz", "zip"), "different types of archive"),
        (url.replace("http", "ftp"), "`url` must be"),
        (format!("{url}, checksum: abc"), "64 hexadecimal digits"),
        (format!("{url}, headers: {{a b: planted}}"), "a header is not valid"),
        (format!("{url}, extract_parent: /opt/"), "shortest form"),
        (format!("{url}, extract_parent: /opt, creates: '', cleanup: true"), "`cleanup` needs"),
        (format!("{url}, provider: curl"), "`http`"),
    ] {
        let archive = format!("{{ensure: present, owner: root, group: root, {properties}}}");
        host.manifest(&format!(
            "ccm:\n  resources:\n    - archive:\n        - /a.tgz: {archive}\n"
        ));
        let run = host.plan().exits(2).says(message);
        assert!(!run.to_string().contains("planted"), "{run}");
    }
}

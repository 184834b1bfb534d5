//! A `file` with `url`, from a web server on the loopback device.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::mpsc::{self, Receiver};
use std::{fs, io, thread};

use crate::harness::Host;

/// Returns the server's address and the requests that it gets.
pub(crate) fn serve(
    answer: impl Fn(&str, &mut TcpStream) -> io::Result<()> + Send + 'static,
) -> (String, Receiver<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let (address, (sender, requests)) = (listener.local_addr().unwrap(), mpsc::channel());
    thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines = BufReader::new(&stream).lines().map_while(Result::ok);
            let request = lines.take_while(|line| !line.is_empty()).collect::<Vec<_>>().join("\n");
            // Both the test and Strata may have stopped listening.
            let _ = (sender.send(request.clone()), answer(&request, &mut stream));
        }
    });
    (address.to_string(), requests)
}

/// Serves the files in `/m`.
pub(crate) fn serve_files(host: &Host) -> (String, Receiver<String>) {
    let directory = host.path("/m");
    serve(move |request, out| {
        let name = request["GET /".len()..].split([' ', '?']).next().unwrap();
        let Ok(body) = fs::read(directory.join(name)) else {
            return write!(out, "HTTP/1.1 404 Not Found\r\n\r\n");
        };
        write!(out, "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n", body.len())?;
        out.write_all(&body)
    })
}

/// Returns the property for a file in `/m`.
pub(crate) fn checksum(host: &Host, name: &str) -> String {
    format!("checksum = {:?}", &host.sh(&format!("sha256sum m/{name}"))[..64])
}

#[test]
fn a_file_is_downloaded_verified_and_validated() {
    let Some(host) = Host::bare_system() else { return };
    let (server, requests) = serve_files(&host);
    let declare = |name: &str, more: &str| {
        host.hcl(&format!(
            r#"resource "file" "tool" {{
              path     = "/srv/t/tool"
              url      = "http://{server}/{name}?key=planted-1"
              headers  = {{ X-Token = "planted-2" }}
              owner    = "app"
              mode     = "0755"
              validate = "sh -n %"
              {more}
            }}
            resource "exec" "run" {{
              command     = "/srv/t/tool"
              refreshonly = true
              subscribe   = [resource.file.tool]
            }}"#
        ));
    };
    // Returns the changed resources and the number of downloads.
    let converge = || {
        let plan = host.plan();
        assert_eq!(requests.try_iter().count(), 0);
        let run = host.apply().exits(0);
        assert_eq!(plan.ids("changed"), run.ids("changed"), "{plan}");
        assert!(!format!("{plan}{run}").contains("planted"), "{plan}{run}");
        host.plan().exits(0);
        let sent = requests.try_iter().inspect(|request| assert!(request.contains("planted-2")));
        (run.ids("changed").len(), sent.count())
    };
    host.write("/m/1", "#!/bin/sh\necho 1 > /ran\n");
    host.write("/m/2", "#!/bin/sh\necho 2 > /ran\n");
    host.write("/m/broken", "(");

    declare("1", "");
    host.plan().exits(4).says("nothing verifies this download");
    assert_eq!(converge(), (2, 1));
    assert_eq!(host.stat("/srv/t/tool"), "0755 1000:0");
    declare("2", "");
    assert_eq!(converge(), (2, 1));
    assert_eq!(host.read("/ran"), "2\n");
    declare("mirror", &checksum(&host, "2"));
    assert_eq!(converge(), (0, 0));
    declare("1", &checksum(&host, "1"));
    assert_eq!(converge(), (2, 1));

    // A host without a record adopts the present address.
    assert!(!host.sh("cat var/lib/strata/download-*").contains("planted"));
    host.sh("rm var/lib/strata/download-*");
    declare("missing", "");
    assert_eq!(converge(), (0, 0));
    declare("2", "");
    assert_eq!(converge(), (2, 1));
    declare("2", &checksum(&host, "2"));
    host.sh("chmod 700 srv/t/tool");
    assert_eq!(converge(), (2, 0));
    host.sh("rm srv/t/tool; ln -s /m/2 srv/t/tool");
    assert_eq!(converge(), (2, 1));
    assert_eq!(host.stat("/m/2"), "0644 0:0");

    let before = host.snapshot("/srv");
    for (name, expected, message) in [
        ("2", "1", "the SHA-256 of"),
        ("missing", "1", "cannot download"),
        ("broken", "broken", "`validate` rejected"),
    ] {
        declare(name, &checksum(&host, expected));
        let run = host.apply().exits(1).says(message);
        assert!(!run.to_string().contains("planted"), "{run}");
        assert_eq!(host.snapshot("/srv"), before);
    }
    declare("2", "");
    host.plan().exits(0);
    host.strata(&["bundle", "extract", "source", "--root", "/tmp/x"]).exits(0);
    assert!(!host.exists("/tmp/x/srv/t/tool"));
}

#[test]
fn url_excludes_other_content_and_is_for_hcl() {
    let host = Host::folder();
    let url = "url = \"http://127.0.0.1/a\"";
    let file = |name, body: &str| {
        format!("resource \"file\" {name:?} {{\npath = \"/{name}\"\n{body}\n}}\n")
    };
    let files = [
        file("a", &format!("{url}\ncontent = \"\"")),
        file("b", &format!("{url}\nin_place = true")),
        file("c", "username = \"ann\""),
    ];
    host.hcl(&files.concat());
    let refused = host.plan().exits(2).says("both `url` and `content`");
    refused.says("cannot overwrite a file in place").says("`username` needs `url`");
    host.hcl(&file("d", &format!("{url}\nensure = \"absent\"")));
    host.plan().exits(0);
    host.manifest("ccm: {resources: [file: [/a: {ensure: absent, url: 'http://127.0.0.1/a'}]]}");
    host.plan().exits(2).says("no property `url`");
}

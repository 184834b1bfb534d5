//! Documents from a web server.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use libtest_mimic::{Failed, Trial};

use super::Client;
use super::web_server::{Answer, Asked, Web, answer};
use crate::trials::trial;

const SITE: &str = "\
hierarchy: {order: [\"env:{{ lookup('facts.env') }}\"]}
data:
  port: 80 # @validate isInt(value)
overrides:
  env:prod: {port: 443}
";

/// The `Authorization` header for `ann:s3cret`.
const ANN: &str = "Basic YW5uOnMzY3JldA==";

pub(super) fn trials() -> Vec<Trial> {
    vec![
        trial("servers: resolves a document over HTTP", resolved),
        trial("servers: credentials in a URL are sent but never shown", credentials),
        trial("servers: reports HTTP errors", failures),
        trial("servers: reports a response that is not a document", invalid_documents),
        trial("servers: an unchanged document is not downloaded again", cached),
        trial("servers: renders a template with a document fetched over HTTP", rendered),
    ]
}

fn route(asked: &Asked) -> Answer {
    match asked.path.as_str() {
        "/site.yaml" => answer(200, &[], SITE),
        "/private.yaml" | "/private.yaml?token=s3cret"
            if asked.authorization.as_deref() == Some(ANN) =>
        {
            answer(200, &[], SITE)
        }
        path if path.starts_with("/private") => answer(401, &[("www-authenticate", "Basic")], ""),
        "/broken" => answer(503, &[], "no\n"),
        "/empty.yaml" => answer(200, &[], ""),
        "/page.yaml" => answer(200, &[], "<html>\n<p title=\"a: b\n"),
        "/large.yaml" => answer(200, &[], vec![b' '; (64 << 20) + 1]),
        _ => answer(404, &[], "none\n"),
    }
}

fn client(web: &Web) -> Result<Client, Failed> {
    Client::new(&web.address.to_string(), &[("motd.txt", "port {{ Data.port }}\n")])
}

fn resolved() -> Result<(), Failed> {
    let web = Web::plain(route);
    client(&web)?.check(
        r#"$ strata resolve http://[HOST]/site.yaml env=prod
{"port":443}
$ strata resolve http://[HOST]/site.yaml env=test -D port=x
[stderr]
error[document-rule]: key "port" failed validation "isInt(value)"
 --> http://[HOST]/site.yaml:3:3
  |
3 |   port: … # @validate isInt(value)
  |   ^^^^    ------------------------ rule declared here
  |
  = note: at `port`
  = help: change the value or the rule
[exit 2]
"#,
    )
}

fn credentials() -> Result<(), Failed> {
    let web = Web::plain(route);
    client(&web)?.check(
        r#"$ strata resolve http://ann:s3cret@[HOST]/private.yaml env=test
{"port":80}
$ strata resolve http://ann:s3cret@[HOST]/private.yaml?token=s3cret --explain
hierarchy.order
  skipped: empty  http://REDACTED@[HOST]/private.yaml?REDACTED:1  env:{{ lookup('facts.env') }}
port = 80
  won  http://REDACTED@[HOST]/private.yaml?REDACTED:3  data
$ strata resolve http://ann:s3cr3t@[HOST]/private.yaml
[stderr]
error[fetch]: cannot fetch `http://REDACTED@[HOST]/private.yaml`: the server rejected the user name or password (401)
 = help: check both, and percent-encode any special characters
[exit 1]
$ strata resolve http://ann:s3cret@[HOST]/private.yaml?token=s3cret env=test -D port=x --message-format concise
[stderr]
http://REDACTED@[HOST]/private.yaml?REDACTED:3:3: error[document-rule]: key "port" failed validation "isInt(value)" (at `port`; help: change the value or the rule)
[exit 2]
$ strata resolve http://ann:s3cret@[HOST]/none.yaml
[stderr]
error[fetch]: cannot fetch `http://REDACTED@[HOST]/none.yaml`: not found (404)
 = note: the server says: none
 = help: check the path
[exit 1]
$ strata resolve http://[HOST]/private.yaml
[stderr]
error[fetch]: cannot fetch `http://[HOST]/private.yaml`: authentication required (401)
 = help: add `USER:PASSWORD@` before the host
[exit 1]
"#,
    )
}

fn failures() -> Result<(), Failed> {
    let web = Web::plain(route);
    client(&web)?.check(
        r"$ strata resolve http://[HOST]/none.yaml
[stderr]
error[fetch]: cannot fetch `http://[HOST]/none.yaml`: not found (404)
 = note: the server says: none
 = help: check the path
[exit 1]
$ strata resolve http://[HOST]/broken
[stderr]
error[fetch]: cannot fetch `http://[HOST]/broken`: server error (503 Service Unavailable)
 = note: the server says: no
 = help: try again later, or contact the server's administrator
[exit 1]
$ strata resolve ftp://[HOST]/site.yaml
[stderr]
error[usage]: unsupported scheme in `ftp://[HOST]/site.yaml`
 = help: use `http(s)://…` or `kv://BUCKET/KEY`, or put `./` before a file name
[exit 2]
",
    )?;
    let free = strata_testing::closed_address().to_string();
    Client::new(&free, &[])?.check(
        r"$ strata resolve http://[HOST]/site.yaml
[stderr]
error[fetch]: cannot fetch `http://[HOST]/site.yaml`: the connection was refused
 = help: check the port and that the server is running
[exit 1]
",
    )
}

fn invalid_documents() -> Result<(), Failed> {
    let web = Web::plain(route);
    client(&web)?.check(
        r"$ strata resolve http://[HOST]/empty.yaml
[stderr]
error[fetch]: `http://[HOST]/empty.yaml` is empty
 = help: check the address, or upload the document
[exit 1]
$ strata resolve http://[HOST]/large.yaml
[stderr]
error[fetch]: `http://[HOST]/large.yaml` exceeds the limit of 67108864 bytes
 = help: split the document
[exit 1]
$ strata resolve http://[HOST]/page.yaml
[stderr]
error[yaml-syntax]: this is HTML or XML, not YAML
 --> http://[HOST]/page.yaml:1:1
  |
1 | …
  | ^
  |
  = help: check that it is the right file
[exit 2]
",
    )
}

fn cached() -> Result<(), Failed> {
    let changed = Arc::new(AtomicBool::new(false));
    let is_changed = Arc::clone(&changed);
    let web = Web::plain(move |asked| match asked.if_none_match.as_deref() {
        _ if is_changed.load(Ordering::Relaxed) => {
            answer(200, &[("etag", "\"2\"")], "data: {port: 8080}\n")
        }
        Some("\"1\"") => answer(304, &[], ""),
        _ => answer(200, &[("etag", "\"1\"")], SITE),
    });
    let client = client(&web)?;
    let once = "$ strata resolve http://[HOST]/site.yaml env=test\n{\"port\":80}\n";
    client.check(once)?;
    client.check(once)?;
    let etags: Vec<_> = web.asked().into_iter().map(|asked| asked.if_none_match).collect();
    assert_eq!(etags, [None, Some("\"1\"".to_owned())]);
    changed.store(true, Ordering::Relaxed);
    client.check("$ strata resolve http://[HOST]/site.yaml\n{\"port\":8080}\n")?;
    drop(web);
    client.check(
        r#"$ strata resolve http://[HOST]/site.yaml --offline
{"port":8080}
$ strata resolve http://[HOST]/other.yaml --offline
[stderr]
error[fetch]: `http://[HOST]/other.yaml` is not in the offline cache
 = help: fetch it once while online
[exit 1]
"#,
    )
}

fn rendered() -> Result<(), Failed> {
    let web = Web::plain(route);
    client(&web)?.check(
        r"$ strata render motd.txt --hiera http://[HOST]/site.yaml --fact env=prod
port 443
$ strata render motd.txt --hiera http://[HOST]/none.yaml
[stderr]
error[fetch]: cannot fetch `http://[HOST]/none.yaml`: not found (404)
 = note: the server says: none
 = help: check the path
[exit 1]
",
    )
}

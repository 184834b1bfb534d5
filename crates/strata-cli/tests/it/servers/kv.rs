//! Documents and values from a NATS server.

use libtest_mimic::{Failed, Trial};

use super::Client;
use super::nats_server::NatsServer;
use crate::trials::trial;

const SITE: &str = "\
hierarchy: {order: [\"env:{{ lookup('facts.env') }}\"]}
data: {port: 80}
overrides:
  env:prod: {port: 443}
";

const MANIFEST: &str = "\
data:
  motto: \"{{ lookup('facts.motto') }}\"
ccm:
  resources:
    - package:
        - ${ kvGet('CFG', 'package') }: {ensure: present}
    - exec:
        - /bin/true:
            alias: \"{{ len(registrations('prod', '*', 'web', '*')) }}-servers\"
";

const BACKENDS: &str = "\
[[ range _, one := registrations(\"prod\", \"http\", \"web\", \"*\") -]]
server [[ one.Address ]]:[[ one.Port ]] weight [[ 256 - one.Priority ]]
[[ end -]]
";

pub(super) fn trials() -> Vec<Trial> {
    vec![
        trial("servers: resolves a document from a bucket", resolved),
        trial("servers: reports missing keys and buckets", failures),
        trial("servers: the NATS password is never shown", password),
        trial("servers: NATS ignores unreadable system certificates", unreadable),
        trial("servers: a manifest reads buckets and registrations", rendered),
    ]
}

/// A server with the bucket `CFG`, and a client.
fn site() -> Result<Option<(NatsServer, Client)>, Failed> {
    let Some(server) = NatsServer::open() else { return Ok(None) };
    let keys =
        [("site", Some(SITE)), ("package", Some("nginx")), ("empty", Some("")), ("gone", None)];
    server.fill(async_nats::ConnectOptions::new(), "CFG", &keys);
    let files = [("site.yaml", MANIFEST), ("backends.jet", BACKENDS)];
    let client = Client::new(&server.address, &files)?;
    Ok(Some((server, client)))
}

fn resolved() -> Result<(), Failed> {
    let Some((server, client)) = site()? else { return Ok(()) };
    client.check(
        r#"$ strata resolve kv://CFG/site env=prod --nats-server nats://[HOST]
{"port":443}
$ NATS_URL=nats://[HOST] strata resolve kv://CFG/site --explain
hierarchy.order
  skipped: empty  kv://CFG/site:1  env:{{ lookup('facts.env') }}
port = 80
  won  kv://CFG/site:2  data
"#,
    )?;
    drop(server);
    client.check(
        r#"$ strata resolve kv://CFG/site --nats-server nats://[HOST] --offline env=test
{"port":80}
$ strata resolve kv://CFG/site --nats-server nats://[HOST]
[stderr]
error[fetch]: cannot fetch `kv://CFG/site`: the NATS server refused the connection
 = help: check the port and that the server is running
[exit 1]
"#,
    )
}

fn failures() -> Result<(), Failed> {
    let Some((_server, client)) = site()? else { return Ok(()) };
    client.check(
        r"$ strata resolve kv://CFG/none --nats-server nats://[HOST]
[stderr]
error[fetch]: cannot fetch `kv://CFG/none`: key not found
 = help: list keys with `nats kv ls BUCKET`
[exit 1]
$ strata resolve kv://CFG/gone --nats-server nats://[HOST]
[stderr]
error[fetch]: cannot fetch `kv://CFG/gone`: the key was deleted
 = help: see `nats kv history BUCKET KEY`
[exit 1]
$ strata resolve kv://CFG/empty --nats-server nats://[HOST]
[stderr]
error[fetch]: `kv://CFG/empty` is empty
 = help: check the address, or upload the document
[exit 1]
$ strata resolve kv://NONE/site --nats-server nats://[HOST]
[stderr]
error[fetch]: cannot fetch `kv://NONE/site`: bucket `NONE` not found
 = help: list buckets with `nats kv ls`
[exit 1]
$ strata resolve kv://CFG/package --nats-server nats://[HOST]
[stderr]
error[document-structure]: a document must be a map, found a string
 --> kv://CFG/package:1:1
  |
1 | …
  | ^
  |
  = help: put the values under `data:`
[exit 2]
$ strata resolve kv://CFG --nats-server nats://[HOST]
[stderr]
error[usage]: `kv://CFG` has no key
 = help: use `kv://BUCKET/KEY`
[exit 2]
$ strata resolve kv://CFG/site
[stderr]
error[fetch]: cannot fetch `kv://CFG/site`: no NATS server is configured
 = help: set `NATS_URL`, or run `nats context select`
[exit 1]
",
    )
}

fn unreadable() -> Result<(), Failed> {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()])?;
    let pem = made.cert.pem() + &made.signing_key.serialize_pem();
    let file = tempfile::NamedTempFile::new()?;
    std::fs::write(&file, &pem)?;
    let path = file.path().display();
    let tls = format!(
        "tls {{ cert_file: '{path}', key_file: '{path}', ca_file: '{path}', verify: true }}"
    );
    let Some(server) = NatsServer::start(&tls) else { return Ok(()) };
    // Only a client that got through the handshake learns that there is no JetStream.
    let result = "strata resolve kv://CFG/site --nats-server [HOST]
[stderr]
error[fetch]: cannot fetch `kv://CFG/site`: JetStream is not available for this NATS account
 = help: enable it, or set the JetStream domain
[exit 1]
";
    let start = "$ NATS_CERT=both.pem NATS_KEY=both.pem SSL_CERT_DIR=missing";
    Client::new(&server.address, &[("both.pem", &pem)])?
        .check(&format!("{start} NATS_CA=both.pem {result}{start} SSL_CERT_FILE=both.pem {result}"))
}

fn password() -> Result<(), Failed> {
    let configuration = "jetstream { store_dir: \"{directory}\" }\n\
        authorization { user: ann, password: s3cret }\n";
    let Some(server) = NatsServer::start(configuration) else { return Ok(()) };
    let ann = async_nats::ConnectOptions::with_user_and_password("ann".into(), "s3cret".into());
    server.fill(ann, "CFG", &[("site", Some(SITE))]);
    Client::new(&server.address, &[])?.check(
        r#"$ strata resolve kv://CFG/site --nats-server nats://ann:s3cret@[HOST] env=test
{"port":80}
$ strata resolve kv://CFG/none --nats-server nats://ann:s3cret@[HOST]
[stderr]
error[fetch]: cannot fetch `kv://CFG/none`: key not found
 = help: list keys with `nats kv ls BUCKET`
[exit 1]
$ strata resolve kv://CFG/site --nats-server nats://ann:wr0ng@[HOST]
[stderr]
error[fetch]: cannot fetch `kv://CFG/site`: the NATS server did not accept the credentials, or none were given
 = help: check `user`, `creds`, `nkey` or `token`
[exit 1]
"#,
    )
}

fn rendered() -> Result<(), Failed> {
    let Some((server, client)) = site()? else { return Ok(()) };
    let web = |address: &str, priority: u8| {
        let subject =
            format!("choria.ccm.registration.v1.prod.http.web.{}.x", address.replace('.', "_"));
        let text = format!(
            r#"{{"cluster":"prod","service":"web","protocol":"http","address":"{address}","port":80,"priority":{priority}}}"#
        );
        (subject, text)
    };
    server.publish(
        "REGISTRATION",
        "choria.ccm.registration.v1.>",
        &[web("10.0.0.2", 10), web("10.0.0.1", 10), web("10.0.0.1", 20)],
    );
    client.check(
        r#"$ strata render site.yaml --nats-server nats://[HOST] --fact motto=fast
---
ccm:
  fail_on_error: false
  resources:
  - package:
      name: nginx
      ensure: present
  - exec:
      name: /bin/true
      ensure: present
      alias: "2-servers"
      command: ""
data:
  motto: fast
$ strata render backends.jet --nats-server nats://[HOST]
server 10.0.0.1:80 weight 236
server 10.0.0.2:80 weight 246
$ strata render backends.jet --nats-server nats://[HOST] --registration NONE
[stderr]
error[jet-function]: cannot fetch `nats stream NONE`: stream `NONE` not found; list streams with `nats stream ls`
 --> backends.jet:1:20
  |
1 | [[ range _, one := registrations("prod", "http", "web", "*") -]]
  |                    ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
[exit 1]
$ strata render site.yaml --fact motto=fast
[stderr]
error[expr-evaluation]: cannot fetch `kv://CFG/package`: no NATS server is configured; set `NATS_URL`, or run `nats context select`
 --> site.yaml:6:14
  |
6 |         - ${ kvGet('CFG', 'package') }…
  |              ^^^^^
  |
  = note: at `ccm.resources[0].package.${ kvGet('CFG', 'package') }.name`

error[expr-evaluation]: cannot fetch `nats stream REGISTRATION`: no NATS server is configured; set `NATS_URL`, or run `nats context select`
 --> site.yaml:9:28
  |
9 |             alias: "{{ len(registrations('prod', '*', 'web', '*')) }}…
  |                            ^^^^^^^^^^^^^
  |
  = note: at `ccm.resources[1].exec./bin/true.alias`
[exit 1]
"#,
    )
}

//! Proxies configured through environment variables.

use libtest_mimic::{Failed, Trial};

use super::Client;
use super::web_server::{Answer, Asked, Web, answer};
use crate::trials::trial;

pub(super) fn trials() -> Vec<Trial> {
    vec![
        trial("servers: a proxy receives the absolute URL", forwarded),
        trial("servers: a proxy is used only where it applies", direct),
        trial("servers: a failing proxy is not bypassed", refused),
    ]
}

/// A proxy that serves one document from a host that only it can reach.
fn proxy(asked: &Asked) -> Answer {
    match asked.path.as_str() {
        "http://config.invalid/site.yaml" => answer(200, &[], "data: {port: 80}\n"),
        "http://config.invalid/private.yaml" => answer(407, &[], ""),
        "http://config.invalid/old.yaml" => {
            answer(302, &[("Location", "http://config.invalid/site.yaml")], "")
        }
        // A direct request, then everything else, including `CONNECT`.
        "/site.yaml" => answer(200, &[], "data: {port: 8080}\n"),
        _ => answer(403, &[], "not allowed\n"),
    }
}

fn client(web: &Web) -> Result<Client, Failed> {
    Client::new(&web.address.to_string(), &[])
}

fn forwarded() -> Result<(), Failed> {
    client(&Web::plain(proxy))?.check(
        r#"$ HTTP_PROXY=http://[HOST] strata resolve http://config.invalid/site.yaml
{"port":80}
$ ALL_PROXY=[HOST] strata resolve http://config.invalid/old.yaml
{"port":80}
$ http_proxy=http://ann:s3cret@[HOST] strata resolve http://config.invalid/private.yaml
[stderr]
error[fetch]: cannot fetch `http://config.invalid/private.yaml`: proxy authentication required (407)
 = help: add `USER:PASSWORD@` before the proxy's host
[exit 1]
$ http_proxy=http://ann:s3cret@[HOST] strata resolve http://config.invalid/other.yaml
[stderr]
error[fetch]: cannot fetch `http://config.invalid/other.yaml`: access denied (403)
 = note: the server says: not allowed
 = help: ask the server's administrator for access
[exit 1]
"#,
    )
}

fn direct() -> Result<(), Failed> {
    let web = Web::plain(proxy);
    let free = strata_testing::closed_address();
    for environment in [
        format!("HTTPS_PROXY=http://{free}"),
        format!("HTTP_PROXY=http://{free} NO_PROXY='intranet.invalid, 127.0.0.0/8'"),
        format!("HTTP_PROXY=http://{free} NO_PROXY= REQUEST_METHOD=GET"),
    ] {
        client(&web)?.check(&format!(
            "$ {environment} strata resolve http://[HOST]/site.yaml\n{{\"port\":8080}}\n"
        ))?;
    }
    Ok(())
}

fn refused() -> Result<(), Failed> {
    let web = Web::plain(proxy);
    client(&web)?.check(
        r"$ https_proxy=http://ann:s3cret@[HOST] strata resolve https://config.invalid/site.yaml
[stderr]
error[fetch]: cannot fetch `https://config.invalid/site.yaml`: cannot connect through the proxy `http://[HOST]`: it refused the tunnel (403 Forbidden)
 = help: check `https_proxy` and `NO_PROXY`
[exit 1]
$ HTTP_PROXY=quic://ann:s3cret@proxy strata resolve http://config.invalid/site.yaml
[stderr]
error[fetch]: cannot fetch `http://config.invalid/site.yaml`: `HTTP_PROXY` is not a valid proxy address
 = help: use `http://HOST:PORT`, `https://HOST:PORT` or `socks5://HOST:PORT`
[exit 1]
",
    )?;
    let free = strata_testing::closed_address();
    let expected = format!(
        r"$ NO_PROXY= ALL_PROXY=socks://ann:s3cret@{free} strata resolve http://[HOST]/site.yaml
[stderr]
error[fetch]: cannot fetch `http://[HOST]/site.yaml`: cannot connect through the proxy `socks5h://{free}`: Connection refused (os error 111)
 = help: check `ALL_PROXY` and `NO_PROXY`
[exit 1]
"
    );
    client(&web)?.check(&expected)?;
    assert!(web.asked().iter().all(|asked| asked.path != "/site.yaml"), "{:?}", web.asked());
    Ok(())
}

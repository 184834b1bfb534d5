//! Checks that secrets in NATS contexts, environment variables and URLs never reach a message.

use libtest_mimic::{Failed, Trial};

use super::Client;
use super::web_server::{Web, answer};
use crate::trials::trial;

/// The secret, and the start of its Base64 encoding.
const PLANTED: [&str; 2] = ["PL4NTED", "UEw0TlRFR"];

/// Context settings that hold a secret, in every form found in practice.
const SETTINGS: [&str; 16] = [
    r#""creds": "data:;base64,UEw0TlRFRA==""#,
    r#""creds": "data:;base64,UEw0TlRFRA=""#,
    r#""creds": "op://PL4NTED/item/field""#,
    r#""creds": "nsc://PL4NTED/account/user""#,
    r#""creds": "-----BEGIN NATS USER JWT-----\nPL4NTED\n------END NATS USER JWT------""#,
    r#""creds": "eyJ0eXAiOiJKV1Qi.PL4NTED""#,
    r#""nkey": "data:;base64,UEw0TlRFRA==""#,
    r#""nkey": "op://PL4NTED""#,
    r#""nsc": "nsc://PL4NTED/account/user""#,
    r#""user": "PL4NTED", "password": "PL4NTED""#,
    r#""user": "me", "password": "op://PL4NTED""#,
    r#""token": "PL4NTED""#,
    r#""user_jwt": "PL4NTED", "user_seed": "PL4NTED""#,
    r#""socks_proxy": "socks5://me:PL4NTED@proxy""#,
    r#""password": "PL4NTED", "user": 5"#,
    r#""password": "PL4NTED" "user": 5"#,
];

pub(super) fn trials() -> Vec<Trial> {
    vec![
        trial("servers: secrets in contexts are never shown", contexts),
        trial("servers: secrets in environment variables are never shown", variables),
        trial("servers: secrets in URLs are never shown", addresses),
    ]
}

/// Checks that a command fails without printing the secret.
fn check(client: &Client, command: &str) -> Result<(), Failed> {
    let printed = client.printed(command)?;
    let is_shown = PLANTED.iter().any(|secret| printed.contains(secret));
    if is_shown || !printed.contains("error[") {
        return Err(format!("{command}\n{printed}").into());
    }
    Ok(())
}

fn contexts() -> Result<(), Failed> {
    let free = strata_testing::closed_address().to_string();
    for setting in SETTINGS {
        let text = format!(r#"{{"url": "nats://me:PL4NTED@{free}", {setting}}}"#);
        let client = Client::new(&free, &[(".config/nats/context/web.json", &text)])?;
        check(&client, "strata resolve kv://CFG/site --context web")?;
    }
    Ok(())
}

fn variables() -> Result<(), Failed> {
    let client = Client::new(&strata_testing::closed_address().to_string(), &[])?;
    for variable in [
        "NATS_URL=nats://me:PL4NTED@[HOST]",
        "NATS_URL='nats://me:PL4NTED@ho st'",
        "NATS_URL=nats://[HOST] NATS_USER=PL4NTED",
        "NATS_URL=nats://[HOST] NATS_CREDS=data:;base64,UEw0TlRFRA==",
        "NATS_URL=nats://[HOST] NATS_JWT=PL4NTED NATS_SEED=PL4NTED",
        "NATS_URL=nats://[HOST] NATS_SOCKS_PROXY=socks5://me:PL4NTED@proxy",
        "NATS_URL=nats://[HOST] NATS_TIMEOUT=PL4NTED",
    ] {
        check(&client, &format!("{variable} strata resolve kv://CFG/site"))?;
    }
    Ok(())
}

fn addresses() -> Result<(), Failed> {
    // This server echoes the credentials or the path.
    let web = Web::plain(|asked| {
        let echoed = asked.authorization.as_deref().unwrap_or(&asked.path);
        answer(403, &[], format!("{echoed} may not read this\n"))
    });
    let client = Client::new(&web.address.to_string(), &[])?;
    for address in [
        "http://me:PL4NTED@[HOST]/site.yaml",
        "http://PL4NTED@[HOST]/site.yaml",
        "http://[HOST]/site.yaml?X-Amz-Signature=PL4NTED",
        "http://me:PL4NTED@ho st/site.yaml",
        "ftp://me:PL4NTED@[HOST]/site.yaml?x=PL4NTED",
    ] {
        check(&client, &format!("strata resolve '{address}'"))?;
        check(&client, &format!("strata render '{address}'"))?;
    }
    Ok(())
}

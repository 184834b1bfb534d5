//! Who gets an answer.

use std::net::IpAddr;

use base64ct::{Base64, Encoding as _};
use http::StatusCode;
use http::uri::Authority;
use sha2::{Digest as _, Sha256};

use crate::problem::Problem;
use crate::request::Request;

/// The names that the server answers to, and the token that it asks for.
pub struct Access {
    is_loopback: bool,
    names: Vec<String>,
    /// Comparing digests takes no time that depends on the token.
    token: Option<[u8; 32]>,
}

impl Access {
    /// Answers requests for `localhost` and for loopback addresses.
    pub const fn loopback() -> Self {
        Self { is_loopback: true, names: Vec::new(), token: None }
    }

    /// Answers requests for `localhost` and for any IP address.
    pub const fn network() -> Self {
        Self { is_loopback: false, names: Vec::new(), token: None }
    }

    /// Also answers requests for these host names, on any port.
    #[must_use]
    pub fn with_names(mut self, names: impl IntoIterator<Item = String>) -> Self {
        self.names.extend(names);
        self
    }

    /// Requires a token, as a bearer token (RFC 6750) or as the password of any user (RFC 7617).
    #[must_use]
    pub fn with_token(mut self, token: &str) -> Self {
        self.token = Some(Sha256::digest(token).into());
        self
    }

    pub(crate) fn check(&self, request: &Request) -> Result<(), Problem> {
        self.check_host(request)?;
        check_initiator(request)?;
        let given = request.header("authorization").and_then(token);
        if self
            .token
            .is_some_and(|wanted| given.map(|it| Sha256::digest(it).into()) != Some(wanted))
        {
            let hint =
                "send the token as the password of any user, or as `Authorization: Bearer TOKEN`";
            let message = "the token is missing or wrong";
            return Err(Problem::new(StatusCode::UNAUTHORIZED, "serve-access", message, hint));
        }
        Ok(())
    }

    /// Another site can point its own name at this server, and would then be allowed to read it.
    fn check_host(&self, request: &Request) -> Result<(), Problem> {
        let header = request.authority().filter(|it| !it.contains('@'));
        let Some(authority) = header.and_then(|it| it.parse::<Authority>().ok()) else {
            return Err(Problem::invalid("the request needs one valid `Host` header", "add it"));
        };
        let host = authority.host().trim_end_matches('.');
        let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
        let mut names = self.names.iter().map(String::as_str).chain(["localhost"]);
        if address.is_ok_and(|it| it.is_loopback() || !self.is_loopback)
            || names.any(|name| name.eq_ignore_ascii_case(host))
        {
            return Ok(());
        }
        let message = format!("the server does not answer to the name `{host}`");
        let hint = format!("if the name is yours, start the server with `--allow-host {host}`");
        Err(Problem::new(StatusCode::FORBIDDEN, "serve-access", message, &hint))
    }
}

/// Other sites may link to a page. They may not embed or fetch one, or time it (W3C Fetch Metadata, 2).
fn check_initiator(request: &Request) -> Result<(), Problem> {
    let is_foreign = matches!(request.header("sec-fetch-site"), Some("cross-site" | "same-site"));
    if is_foreign && request.header("sec-fetch-dest") != Some("document") {
        let (message, hint) = ("another site cannot load this page", "link to it instead");
        return Err(Problem::new(StatusCode::FORBIDDEN, "serve-access", message, hint));
    }
    Ok(())
}

fn token(authorization: &str) -> Option<Vec<u8>> {
    let (scheme, credentials) = authorization.split_once(' ')?;
    if scheme.eq_ignore_ascii_case("bearer") {
        return Some(credentials.trim().into());
    }
    let pair = Base64::decode_vec(credentials.trim()).ok()?;
    let password = pair.splitn(2, |byte| *byte == b':').nth(1)?;
    scheme.eq_ignore_ascii_case("basic").then(|| password.to_vec())
}

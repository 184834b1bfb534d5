//! Who gets an answer.

use std::net::IpAddr;

use base64ct::{Base64, Base64UrlUnpadded, Encoding as _};
use http::StatusCode;
use http::uri::Authority;
use sha2::{Digest as _, Sha256};

use crate::address;
use crate::problem::Problem;
use crate::request::Request;

/// The time to compare two digests says nothing about the token.
type TokenDigest = [u8; 32];

/// The names that the server answers to, and the token that it asks for.
pub struct Access {
    is_loopback: bool,
    pub(crate) is_for_owner: bool,
    names: Vec<String>,
    token: Token,
    /// Empty, or a path without its last slash.
    base_path: String,
}

/// Where a request must have the token.
enum Token {
    NotNeeded,
    InHeader(TokenDigest),
    InPath(TokenDigest),
}

impl Access {
    /// Answers requests for `localhost` and for loopback addresses.
    pub const fn loopback() -> Self {
        Self {
            is_loopback: true,
            is_for_owner: false,
            names: Vec::new(),
            token: Token::NotNeeded,
            base_path: String::new(),
        }
    }

    /// Answers requests for `localhost` and for any IP address.
    pub const fn network() -> Self {
        let mut access = Self::loopback();
        access.is_loopback = false;
        access
    }

    /// Answers only the user who runs the server. Unless the system [can tell](crate::can_identify_clients), that is nobody.
    ///
    /// With a [token in the path](Self::with_path_token), it also answers anybody who has that.
    #[must_use]
    pub const fn for_owner(mut self) -> Self {
        self.is_for_owner = true;
        self
    }

    /// Also answers requests for these host names, on any port.
    #[must_use]
    pub fn with_names(mut self, names: impl IntoIterator<Item = String>) -> Self {
        self.names.extend(names);
        self
    }

    /// Puts a path such as `/strata` before every link. A proxy may pass it on, or remove it.
    #[must_use]
    pub fn below(mut self, path: &str) -> Self {
        let segments = path.split('/').filter(|segment| !segment.is_empty());
        self.base_path =
            segments.flat_map(|it| ["/".to_owned(), address::escaped(it).to_string()]).collect();
        self
    }

    /// Requires a token, as a bearer token (RFC 6750) or as the password of any user (RFC 7617).
    #[must_use]
    pub fn with_token(mut self, token: &str) -> Self {
        self.token = Token::InHeader(digest(token));
        self
    }

    /// Serves everything below `/TOKEN`, so that a link is enough to let a browser in. The token must
    /// consist of ASCII letters and digits.
    ///
    /// A cookie would not do. Browsers send it to every port of a host (RFC 6265, 8.5), and so to the
    /// servers of the machine's other users.
    ///
    /// `/proof?challenge=TEXT` needs no token, and answers `{"proof": …}` with the result of [`Self::proof`].
    #[must_use]
    pub fn with_path_token(mut self, token: &str) -> Self {
        self.token = Token::InPath(digest(token));
        self
    }

    /// Returns the answer to a challenge, which only a server that knows the token can give.
    ///
    /// A client sends a random challenge and compares the answer, before it sends the token itself.
    pub fn proof(token: &str, challenge: &str) -> String {
        proof(&digest(token), challenge)
    }

    /// Whether a connection of another user may send a request that gets an answer.
    pub(crate) const fn may_admit_others(&self) -> bool {
        !self.is_for_owner || matches!(self.token, Token::InPath(_))
    }

    /// Refuses a request that another web site has caused, whether or not it has the token.
    pub(crate) fn check_origin(&self, request: &Request) -> Result<(), Problem> {
        self.check_host(request)?;
        check_initiator(request)
    }

    /// Returns the proof, if the request asks for one.
    pub(crate) fn answer_challenge(&self, request: &Request) -> Option<String> {
        match &self.token {
            Token::InPath(token) if request.path() == "/proof" => {
                Some(proof(token, &request.parameter("challenge")?))
            }
            _ => None,
        }
    }

    /// Refuses a request without the token. Returns the start of all links, and the path of the route.
    pub(crate) fn admit<'r>(&self, request: &'r Request) -> Result<(String, &'r str), Problem> {
        let below = request.path().strip_prefix(&self.base_path);
        let path =
            below.filter(|it| it.is_empty() || it.starts_with('/')).unwrap_or(request.path());
        let token = self.check_token(request, path)?;
        Ok((format!("{}{token}", self.base_path), &path[token.len()..]))
    }

    /// Returns the start of the path that is not part of the route: `/TOKEN`, or nothing.
    fn check_token<'p>(&self, request: &Request, path: &'p str) -> Result<&'p str, Problem> {
        match self.token {
            Token::NotNeeded => Ok(""),
            Token::InHeader(wanted) => {
                let given = request.header("authorization").and_then(token_in_header);
                if given.map(digest) == Some(wanted) {
                    return Ok("");
                }
                let message = "the token is missing or wrong";
                let hint = "send the token as the password of any user, \
                    or as `Authorization: Bearer TOKEN`";
                Err(Problem::new(StatusCode::UNAUTHORIZED, "serve-access", message, hint))
            }
            Token::InPath(wanted) => {
                // A path starts with a slash.
                let given = path.split('/').nth(1).unwrap_or_default();
                if digest(given) == wanted {
                    return Ok(&path[..=given.len()]);
                }
                if request.is_from_owner() {
                    return Ok("");
                }
                // With status 401, a browser would ask for a password.
                let message = "only the user who started this explorer can read it";
                let hint = "run `strata lookup --open`, and use the whole address that it prints";
                Err(Problem::new(StatusCode::FORBIDDEN, "serve-open", message, hint))
            }
        }
    }

    /// Another site can point its own name at this server, and would then be allowed to read it.
    fn check_host(&self, request: &Request) -> Result<(), Problem> {
        let header = request.authority().filter(|it| !it.contains('@'));
        let Some(authority) = header.and_then(|it| it.parse::<Authority>().ok()) else {
            return Err(Problem::invalid("the request needs one valid `Host` header", "add it"));
        };
        let host = authority.host().trim_end_matches('.');
        if self.answers_to(host) {
            return Ok(());
        }
        let message = format!("the server does not answer to the name `{host}`");
        let hint = format!("if the name is yours, start the server with `--allow-host {host}`");
        Err(Problem::new(StatusCode::FORBIDDEN, "serve-access", message, &hint))
    }

    fn answers_to(&self, host: &str) -> bool {
        // An IPv6 address is in brackets.
        if let Ok(address) = host.trim_matches(['[', ']']).parse::<IpAddr>()
            && (address.is_loopback() || !self.is_loopback)
        {
            return true;
        }
        host.eq_ignore_ascii_case("localhost")
            || self.names.iter().any(|name| name.eq_ignore_ascii_case(host))
    }
}

/// Other sites may link to a page. They may not embed or fetch one, or time it (W3C Fetch Metadata, 2).
fn check_initiator(request: &Request) -> Result<(), Problem> {
    let is_foreign = matches!(request.header("sec-fetch-site"), Some("cross-site" | "same-site"));
    if is_foreign && request.header("sec-fetch-dest") != Some("document") {
        let message = "another site cannot load this page";
        let hint = "link to it instead";
        return Err(Problem::new(StatusCode::FORBIDDEN, "serve-access", message, hint));
    }
    Ok(())
}

/// Reads `Bearer TOKEN`, or `Basic` with `USER:TOKEN` in Base64.
fn token_in_header(authorization: &str) -> Option<Vec<u8>> {
    let (scheme, credentials) = authorization.split_once(' ')?;
    if scheme.eq_ignore_ascii_case("bearer") {
        return Some(credentials.trim().into());
    }
    if !scheme.eq_ignore_ascii_case("basic") {
        return None;
    }
    let pair = Base64::decode_vec(credentials.trim()).ok()?;
    let colon = pair.iter().position(|byte| *byte == b':')?;
    Some(pair[colon + 1..].to_vec())
}

fn digest(token: impl AsRef<[u8]>) -> TokenDigest {
    Sha256::digest(token).into()
}

/// Both parts have a fixed length, so no proof can be extended to that of another challenge.
fn proof(token: &TokenDigest, challenge: &str) -> String {
    let digest = Sha256::new().chain_update(token).chain_update(Sha256::digest(challenge));
    Base64UrlUnpadded::encode_string(&digest.finalize())
}

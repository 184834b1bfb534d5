//! Splits URLs like Go's `net/url`, so that Strata accepts the same addresses as Choria CCM.

use std::borrow::Cow;
use std::fmt::Write as _;

use strata_go::url::path_unescape;

/// The parts of a URL or a plain path. Only the user info is decoded.
pub(super) struct Url<'a> {
    /// Lowercase, or empty for a plain path.
    pub scheme: String,
    /// The user name and the password, which may be empty.
    pub user_info: Option<(String, String)>,
    /// Host and port.
    pub host: &'a str,
    /// Empty for an opaque URL such as `kv:x`.
    pub path: &'a str,
    /// The query, without its question mark.
    pub query: Option<&'a str>,
}

type Reason = &'static str;

const ESCAPE: Reason = "`%` must be followed by two hexadecimal digits";

pub(super) fn parse(text: &str) -> Result<Url<'_>, Reason> {
    let (text, fragment) = text.split_once('#').unwrap_or((text, ""));
    if text.bytes().any(|byte| byte.is_ascii_control()) {
        return Err("it contains a control character");
    }
    check_escapes(fragment)?;
    let (scheme, rest) = split_scheme(text)?;
    let (rest, query) = match rest.split_once('?') {
        Some((rest, query)) => (rest, Some(query)),
        None => (rest, None),
    };
    let mut url =
        Url { scheme: scheme.to_ascii_lowercase(), user_info: None, host: "", path: "", query };
    if !rest.starts_with('/') {
        if !scheme.is_empty() {
            return Ok(url);
        }
        if rest.split('/').next().is_some_and(|first| first.contains(':')) {
            return Err("the part before the first `:` is not a valid scheme");
        }
    }
    url.path = rest;
    // `///path` without a scheme is a path.
    let has_authority = !scheme.is_empty() || !rest.starts_with("///");
    if let Some(rest) = rest.strip_prefix("//").filter(|_| has_authority) {
        let (authority, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let (user_info, host) = match authority.rsplit_once('@') {
            Some((user_info, host)) => (Some(split_user_info(user_info)?), host),
            None => (None, authority),
        };
        check_host(host)?;
        url = Url { user_info, host, path, ..url };
    }
    check_escapes(url.path)?;
    Ok(url)
}

fn split_scheme(text: &str) -> Result<(&str, &str), Reason> {
    let is_part = |byte: u8| byte.is_ascii_alphanumeric() || b"+-.".contains(&byte);
    let end = text.bytes().position(|byte| !is_part(byte)).unwrap_or(text.len());
    match text[end..].strip_prefix(':') {
        Some(_) if end == 0 => Err("missing scheme before `:`"),
        Some(rest) if text.as_bytes()[0].is_ascii_alphabetic() => Ok((&text[..end], rest)),
        _ => Ok(("", text)),
    }
}

fn split_user_info(text: &str) -> Result<(String, String), Reason> {
    let is_allowed =
        |byte: u8| byte.is_ascii_alphanumeric() || b"-._:~!$&'()*+,;=%@".contains(&byte);
    if !text.bytes().all(is_allowed) {
        return Err("the user info contains a character that must be percent-encoded");
    }
    let (user, password) = text.split_once(':').unwrap_or((text, ""));
    let decode = |text| decode(text).ok_or("the user info is not valid UTF-8");
    check_escapes(text)?;
    Ok((decode(user)?, decode(password)?))
}

fn check_host(text: &str) -> Result<(), Reason> {
    let port = if text.starts_with('[') {
        let end = text.rfind(']').ok_or("missing `]` in the host")?;
        &text[end + 1..]
    } else {
        &text[text.rfind(':').unwrap_or(text.len())..]
    };
    let digits = port.trim_prefix(':');
    if (!port.is_empty() && !port.starts_with(':')) || !digits.bytes().all(|b| b.is_ascii_digit()) {
        return Err("the port is not a number");
    }
    let is_allowed = |byte: u8| {
        !byte.is_ascii()
            || byte.is_ascii_alphanumeric()
            || b"-._~!$&'()*+,;=:[]<>\"%".contains(&byte)
    };
    if !text.bytes().all(is_allowed) {
        return Err("the host contains an invalid character");
    }
    check_escapes(text)
}

fn check_escapes(text: &str) -> Result<(), Reason> {
    if path_unescape(text).is_some() { Ok(()) } else { Err(ESCAPE) }
}

/// Percent-decodes a string. Returns `None` for a malformed escape or invalid UTF-8.
pub(crate) fn decode(text: &str) -> Option<String> {
    path_unescape(text).and_then(|bytes| String::from_utf8(bytes).ok())
}

/// Percent-encodes the bytes that a URL cannot contain, leaving existing escapes alone.
pub(super) fn encode(text: &str) -> Cow<'_, str> {
    if text.bytes().all(is_url_byte) {
        return Cow::Borrowed(text);
    }
    let mut encoded = String::with_capacity(text.len() + 16);
    for byte in text.bytes() {
        if is_url_byte(byte) {
            encoded.push(char::from(byte));
        } else {
            write!(encoded, "%{byte:02X}").expect("writing to a string cannot fail");
        }
    }
    Cow::Owned(encoded)
}

/// The characters of RFC 3986, and `%` itself.
fn is_url_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-._~:/?#[]@!$&'()*+,;=%".contains(&byte)
}

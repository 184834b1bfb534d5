//! The grammar of RFC 3986, as Ruby applies it.

use std::net::Ipv6Addr;

use crate::library::escapes::has_valid_escapes;

/// The components of a URI as they are written.
#[derive(Default)]
pub(super) struct Written<'a> {
    pub(super) scheme: Option<&'a str>,
    pub(super) userinfo: Option<&'a str>,
    pub(super) host: Option<&'a str>,
    pub(super) port: Option<&'a str>,
    pub(super) path: Option<&'a str>,
    /// All that follows the scheme, if that does not start with a slash.
    pub(super) opaque: Option<&'a str>,
    pub(super) query: Option<&'a str>,
    pub(super) fragment: Option<&'a str>,
}

pub(super) fn cut(text: &str, separator: char) -> (&str, Option<&str>) {
    text.split_once(separator).map_or((text, None), |it| (it.0, Some(it.1)))
}

/// Returns `None` if the text is not a URI.
pub(super) fn split(text: &str) -> Option<Written<'_>> {
    let (mut rest, fragment) = cut(text, '#');
    let mut uri = Written { fragment, ..Written::default() };
    if let Some((scheme, after)) = rest.split_once(':')
        && !scheme.contains(['/', '?'])
    {
        uri.scheme = Some(scheme);
        rest = after;
    }
    let (mut path, query) = cut(rest, '?');
    if let Some(after) = path.strip_prefix("//") {
        let mut authority;
        (authority, path) = after.split_at(after.find('/').unwrap_or(after.len()));
        if let Some((userinfo, after)) = authority.split_once('@') {
            uri.userinfo = Some(userinfo);
            authority = after;
        }
        if let Some((host, port)) = authority.rsplit_once(':')
            && is_port(port)
        {
            uri.port = Some(port);
            authority = host;
        }
        uri.host = Some(authority);
    }
    if uri.scheme.is_some() && path.starts_with(|it| it != '/') {
        uri.opaque = Some(rest);
    } else {
        uri.path = Some(path);
        uri.query = query;
    }
    let is_valid = uri.scheme.is_none_or(is_scheme)
        && uri.userinfo.is_none_or(is_userinfo)
        && uri.host.is_none_or(is_host)
        && is_path(path)
        && fragment.is_none_or(|it| has_only(it, ":@/?"));
    is_valid.then_some(uri)
}

/// Whether a text has only what every component may have, and the `extra` punctuation.
fn has_only(text: &str, extra: &str) -> bool {
    has_valid_escapes(text)
        && text.chars().all(|it| {
            it.is_ascii_alphanumeric() || "%-._~!$&'()*+,;=".contains(it) || extra.contains(it)
        })
}

pub(super) fn is_scheme(text: &str) -> bool {
    text.starts_with(|it: char| it.is_ascii_alphabetic())
        && text.chars().all(|it| it.is_ascii_alphanumeric() || "+-.".contains(it))
}

pub(super) fn is_userinfo(text: &str) -> bool {
    has_only(text, ":")
}

pub(super) fn in_brackets(host: &str) -> Option<&str> {
    host.strip_circumfix('[', ']')
}

pub(super) fn is_host(text: &str) -> bool {
    in_brackets(text).map_or_else(|| has_only(text, ""), |it| it.parse::<Ipv6Addr>().is_ok())
}

pub(super) fn is_port(text: &str) -> bool {
    text.bytes().all(|it| it.is_ascii_digit())
}

pub(super) fn is_path(text: &str) -> bool {
    has_only(text, ":@/")
}

/// Resolves a reference against a path without `..`: `/a/b/c` and `../d` give `/a/d`.
pub(super) fn resolve(base: &str, reference: &str) -> String {
    if reference.is_empty() {
        return base.to_owned();
    }
    let (directory, relative) = match reference.strip_prefix('/') {
        Some(relative) => ("", relative),
        None => (base.rsplit_once('/').map_or("", |it| it.0), reference),
    };
    let mut names: Vec<_> = directory.split('/').collect();
    for name in relative.split('/') {
        match name {
            "." => {}
            ".." => names.truncate((names.len() - 1).max(1)),
            _ => names.push(name),
        }
    }
    if matches!(relative.rsplit('/').next(), Some("." | "..")) {
        names.push("");
    }
    names.join("/")
}

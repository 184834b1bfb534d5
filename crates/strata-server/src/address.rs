//! The addresses of the views. One type parses requests and writes links, so the two agree.

use std::fmt::{self, Write as _};

use percent_encoding::{
    AsciiSet, NON_ALPHANUMERIC, PercentEncode, percent_decode_str, utf8_percent_encode,
};
use strata_diagnostics::did_you_mean;

use crate::problem::Problem;

/// All but the characters that are common in names, and safe in a path and a query (RFC 3986, 3.3).
const ESCAPED: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b':').remove(b'@');
const ESCAPED_BUT_SLASH: &AsciiSet = &ESCAPED.remove(b'/');

/// A view, with the names in its path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Route {
    /// The list of hosts.
    Hosts,
    /// One host.
    Host(String),
    /// A host, and one of its keys.
    Key(String, String),
    /// The classes and resources of a host, or the files that it gets.
    Catalog(String),
    /// The form that describes a host that does not exist yet, with that host.
    NewHost,
    /// The list of keys.
    Keys,
    /// A key over all hosts.
    Values(String),
    /// The list of data files.
    Files,
    /// One file of data or code.
    File(String),
    /// Two hosts, side by side.
    CompareHosts,
    /// Two revisions, side by side.
    CompareRevisions,
    /// The findings of `lint`.
    Findings,
    /// Keys, hosts and files by name, and values by their text.
    Search,
    /// The last changes of a key, in each file that sets it.
    History(String),
    /// The values that differ between hosts.
    Table,
}

/// A route with its query. It displays as the path and the query of a URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    pub(crate) route: Route,
    query: Vec<(&'static str, String)>,
}

/// Who asks: a browser for a page, or a program for JSON.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Client {
    Browser,
    Program,
}

/// The parameters that only links set. They name something exactly, even with spaces around it.
const EXACT_PARAMETERS: [&str; 5] = ["key", "has", "like", "file", "host"];

impl Route {
    /// Starts an address; see [`Address::with`].
    pub fn with(self, name: &'static str, value: impl fmt::Display) -> Address {
        Address::from(self).with(name, value)
    }

    fn parse(segments: &[&str]) -> Option<Self> {
        Some(match *segments {
            [] | ["hosts"] => Self::Hosts,
            ["hosts", host] | ["hosts", host, "keys"] => Self::Host(host.into()),
            ["hosts", host, "keys", ref key @ ..] => Self::Key(host.into(), key.join("/")),
            ["hosts", host, "catalog"] => Self::Catalog(host.into()),
            ["new-host"] => Self::NewHost,
            ["keys"] => Self::Keys,
            ["keys", ref key @ ..] => Self::Values(key.join("/")),
            ["files"] => Self::Files,
            ["files", ref path @ ..] => Self::File(path.join("/")),
            ["compare"] | ["compare", "hosts"] => Self::CompareHosts,
            ["compare", "revisions"] => Self::CompareRevisions,
            ["compare", "all"] => Self::Table,
            ["findings"] => Self::Findings,
            ["search"] => Self::Search,
            ["history", ref key @ ..] if !key.is_empty() => Self::History(key.join("/")),
            _ => return None,
        })
    }

    /// Lists the parameters that the query may have.
    pub const fn parameters(&self) -> &'static [&'static str] {
        match self {
            Self::Hosts => &[
                "q", "node", "where", "file", "key", "merge", "like", "has", "from", "to", "group",
                "page", "limit",
            ],
            Self::Catalog(_) => &["facts", "q", "page", "limit"],
            Self::Host(_) | Self::Keys | Self::Files => &["q", "page", "limit"],
            Self::NewHost => &["name", "model", "facts", "q", "page", "limit"],
            Self::Key(..) => &["merge", "page"],
            Self::Values(_) => &["q", "node", "where", "merge", "page", "limit"],
            Self::File(_) => &["page", "limit"],
            Self::CompareHosts => &["a", "b", "q", "show", "page", "limit"],
            Self::CompareRevisions => &["from", "to", "q", "show", "page", "limit"],
            Self::Findings => &["q", "rule", "severity", "file", "key", "page", "limit"],
            Self::Search => &["q", "host", "kind", "limit"],
            Self::History(_) => &["host", "page"],
            Self::Table => &["q", "path", "node", "where", "like", "merge", "page", "limit"],
        }
    }
}

impl Address {
    /// Sets a parameter. An empty value removes it.
    #[must_use]
    pub fn with(mut self, name: &'static str, value: impl fmt::Display) -> Self {
        self.query.retain(|(known, _)| *known != name);
        let value = value.to_string();
        if !value.is_empty() {
            self.query.push((name, value));
        }
        self
    }

    /// Only a program gets an error for an unknown or repeated parameter. Mail and chat programs add
    /// theirs to the links that browsers follow.
    pub(crate) fn parse(segments: &[&str], query: &str, client: Client) -> Result<Self, Problem> {
        let Some(route) = Route::parse(segments) else {
            let path = format!("/{}", segments.join("/"));
            let hint = "the pages start at `/`, and the API is described at `/api/openapi.json`";
            return Err(Problem::not_found("page", &path, None).with_hint(hint));
        };
        let is_strict = client == Client::Program;
        let known = route.parameters();
        let mut address = Self::from(route);
        for (given, value) in form_urlencoded::parse(query.as_bytes()) {
            let Some(name) = known.iter().find(|name| **name == given) else {
                if is_strict {
                    return Err(unknown_parameter(&given, known));
                }
                continue;
            };
            if is_strict && address.get(name).is_some() {
                return Err(Problem::invalid(format!("`{name}` is given twice"), "keep one"));
            }
            let value = if EXACT_PARAMETERS.contains(name) { &value } else { value.trim() };
            address = address.with(name, value);
        }
        Ok(address)
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.query.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str())
    }

    /// Reads a number from 1 to `most`.
    pub(crate) fn number(&self, name: &str, most: usize) -> Result<Option<usize>, Problem> {
        let Some(text) = self.get(name) else { return Ok(None) };
        match text.parse() {
            Ok(number) if (1..=most).contains(&number) => Ok(Some(number)),
            _ => {
                let hint = format!("write a number from 1 to {most}");
                Err(Problem::invalid(format!("`{name}` cannot be `{text}`"), &hint))
            }
        }
    }

    /// Reads a parameter that must be one of `words`.
    pub(crate) fn word(&self, name: &str, words: &[&str]) -> Result<Option<&str>, Problem> {
        match self.get(name) {
            Some(text) if !words.contains(&text) => Err(Problem::invalid(
                format!("`{name}` cannot be `{text}`"),
                &format!("use one of `{}`", words.join("`, `")),
            )),
            word => Ok(word),
        }
    }

    pub(crate) fn parameters(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.query.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// Returns another route's address, with some of this one's parameters.
    pub(crate) fn carry(&self, route: Route, names: &[&str]) -> Self {
        let query = self.query.iter().filter(|(name, _)| names.contains(name));
        Self { route, query: query.cloned().collect() }
    }
}

impl From<Route> for Address {
    fn from(route: Route) -> Self {
        Self { route, query: Vec::new() }
    }
}

impl fmt::Display for Route {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let segment = escaped;
        match self {
            Self::Hosts => f.write_str("/hosts"),
            Self::Host(host) => write!(f, "/hosts/{}", segment(host)),
            Self::Key(host, key) => write!(f, "/hosts/{}/keys/{}", segment(host), segment(key)),
            Self::Catalog(host) => write!(f, "/hosts/{}/catalog", segment(host)),
            Self::NewHost => f.write_str("/new-host"),
            Self::Keys => f.write_str("/keys"),
            Self::Values(key) => write!(f, "/keys/{}", segment(key)),
            Self::Files => f.write_str("/files"),
            // A browser would remove these segments (RFC 3986, 5.2.4).
            Self::File(path) if path.split('/').any(|part| matches!(part, "" | "." | "..")) => {
                write!(f, "/files/{}", segment(path))
            }
            Self::File(path) => {
                write!(f, "/files/{}", utf8_percent_encode(path, ESCAPED_BUT_SLASH))
            }
            Self::CompareHosts => f.write_str("/compare/hosts"),
            Self::CompareRevisions => f.write_str("/compare/revisions"),
            Self::Table => f.write_str("/compare/all"),
            Self::Findings => f.write_str("/findings"),
            Self::Search => f.write_str("/search"),
            Self::History(key) => write!(f, "/history/{}", segment(key)),
        }
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.route.fmt(f)?;
        for (at, (name, value)) in self.query.iter().enumerate() {
            f.write_char(if at == 0 { '?' } else { '&' })?;
            write!(f, "{name}={}", utf8_percent_encode(value, ESCAPED_BUT_SLASH))?;
        }
        Ok(())
    }
}

/// Writes a name as one segment of a path.
///
/// A browser would remove `.` and `..`, even if they are escaped. So the stack `.` is written as `./`.
pub(crate) fn escaped(name: &str) -> PercentEncode<'_> {
    let name = match name {
        "." => "./",
        ".." => "../",
        other => other,
    };
    utf8_percent_encode(name, ESCAPED)
}

fn unknown_parameter(name: &str, known: &[&str]) -> Problem {
    let hint = match did_you_mean(name, known.iter().copied()) {
        Some(close) => format!("did you mean `{close}`?"),
        None => format!("use one of `{}`", known.join("`, `")),
    };
    Problem::invalid(format!("unknown parameter `{name}`"), &hint)
}

/// Splits a path, and then decodes its segments, so that `%2F` stays inside a name.
pub(crate) fn segments(path: &str) -> Vec<String> {
    let parts = path.split('/').filter(|part| !part.is_empty());
    parts.map(unescaped).collect()
}

/// Reverses [`escaped`].
fn unescaped(segment: &str) -> String {
    match &*percent_decode_str(segment).decode_utf8_lossy() {
        "./" => ".".to_owned(),
        "../" => "..".to_owned(),
        name => name.to_owned(),
    }
}

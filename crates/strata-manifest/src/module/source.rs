//! Resolves the `source` of a module call.
//!
//! The name of a module's directory starts at the root module, which is `.`. Its *base* says where the files are:
//!
//! | source | directory | base |
//! | --- | --- | --- |
//! | `./modules/web` | `modules/web` | none |
//! | `../../shared/web` | `../../shared/web` | `../..` |
//! | `git::https://example.com/roles.git//web?ref=v1` | `git::roles@v1/web` | `git::roles@v1` |
//! | `strata::timezone` | `strata::timezone` | `strata::timezone` |

use std::fmt;

use super::library;
use crate::credentials::is_in_git_url;

const GIT: &str = "git::";
const SCHEMES: [&str; 5] = ["https", "http", "ssh", "git", "file"];

/// A repository, and the name of a commit in it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GitSource {
    /// An address for `git`. It has no password.
    pub url: String,
    /// A tag, a branch or a commit. Without one, it is the default branch.
    pub reference: Option<String>,
}

/// What a `source` names.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Directory(String),
    /// With the directory in the repository.
    Git(GitSource, String),
    /// With the name of a module in the [library].
    Library(String),
}

impl Source {
    /// `caller` is the directory of the module that has the call.
    pub(crate) fn parse(source: &str, caller: &str) -> Result<Self, &'static str> {
        if let Some(name) = source.strip_prefix(library::PREFIX) {
            return Ok(Self::Library(name.to_owned()));
        }
        let Some(address) = source.strip_prefix(GIT) else {
            if source.contains("://") || source.starts_with("git@") {
                return Err("the address of a repository must start with `git::`");
            }
            return directory(source, caller).map(Self::Directory);
        };
        // This is the syntax of Terraform's "Generic Git Repository".
        let (address, query) = address.split_once('?').unwrap_or((address, ""));
        let after_scheme = address.find("://").map_or(0, |at| at + "://".len());
        let (url, inner) = match address[after_scheme..].split_once("//") {
            Some((rest, inner)) => (&address[..after_scheme + rest.len()], inner),
            None => (address, ""),
        };
        let inner = inner.trim_end_matches('/');
        let inner = if inner.is_empty() { ".".to_owned() } else { directory(inner, ".")? };
        if !split(&inner).0.is_empty() {
            return Err("it leaves its repository");
        }
        Ok(Self::Git(GitSource::new(url, reference(query)?)?, inner))
    }
}

impl GitSource {
    pub(super) fn new(url: &str, reference: Option<&str>) -> Result<Self, &'static str> {
        if is_in_git_url(url) {
            return Err("it has a password or a token; give that to git's credential helper");
        }
        if !Self::is_address(url) {
            return Err(
                "the address must start with `https://`, `ssh://`, `file://` or `USER@HOST:`",
            );
        }
        if !reference.is_none_or(Self::is_reference) {
            return Err("`ref` must name a tag, a branch or a commit");
        }
        Ok(Self { url: url.to_owned(), reference: reference.map(str::to_owned) })
    }

    /// Whether git takes this as an address, and not as an option or as a program to run.
    pub fn is_address(url: &str) -> bool {
        let has_form = match url.split_once("://") {
            Some((scheme, rest)) => SCHEMES.contains(&scheme) && !rest.is_empty(),
            // The short form of SSH, such as `git@example.com:roles.git`.
            None => url.split_once(':').is_some_and(|(host, path)| {
                !host.is_empty() && !host.contains('/') && !path.starts_with(':')
            }),
        };
        has_form && !url.starts_with('-') && !url.contains(char::is_control)
    }

    /// Whether git takes this as a name, and not as an option, a pattern or an expression.
    pub fn is_reference(name: &str) -> bool {
        let is_odd = |c: char| c.is_control() || " ~^:?*[\\".contains(c);
        !name.is_empty() && !name.starts_with(['-', '+']) && !name.contains(is_odd)
    }

    /// A short name for its files, such as `git::roles@v1`. Two sources may have the same.
    pub(super) fn base(&self) -> String {
        let name = self.url.trim_end_matches('/').rsplit(['/', ':']).next().unwrap_or_default();
        let name = name.trim_suffix(".git");
        match &self.reference {
            Some(reference) => format!("{GIT}{name}@{}", reference.replace('/', "-")),
            None => format!("{GIT}{name}"),
        }
    }
}

impl fmt::Display for GitSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.reference {
            Some(reference) => write!(f, "{}?ref={reference}", self.url),
            None => f.write_str(&self.url),
        }
    }
}

fn reference(query: &str) -> Result<Option<&str>, &'static str> {
    let mut reference = None;
    for parameter in query.split('&').filter(|parameter| !parameter.is_empty()) {
        match parameter.split_once('=') {
            Some(("ref", name)) if reference.is_none() => reference = Some(name),
            // Strata always fetches a single commit.
            Some(("depth", _)) => {}
            _ => return Err("only `ref` may follow `?`, and only once"),
        }
    }
    Ok(reference)
}

/// Splits a path into its base, which may be empty, and the rest.
pub(crate) fn split(path: &str) -> (&str, &str) {
    let mut end = 0;
    for name in path.split('/') {
        let is_fetched = end == 0 && is_fetched(name);
        if name != ".." && !is_fetched {
            break;
        }
        end += name.len() + 1;
        if is_fetched {
            break;
        }
    }
    let rest = path.get(end..).filter(|rest| !rest.is_empty());
    (&path[..end.saturating_sub(1)], rest.unwrap_or("."))
}

/// Whether a path is in a module from git, or from the library.
pub(crate) fn is_fetched(path: &str) -> bool {
    path.starts_with(GIT) || path.starts_with(library::PREFIX)
}

/// `source` is relative to `caller`, and has `/` between its names.
fn directory(source: &str, caller: &str) -> Result<String, &'static str> {
    if source.is_empty() {
        return Err("it is empty");
    }
    if source.starts_with('/') {
        return Err("it is an absolute path");
    }
    let mut parts: Vec<&str> = caller.split('/').filter(|part| *part != ".").collect();
    for part in source.split('/') {
        match (part, &parts[..]) {
            ("", _) => return Err("it has an empty component"),
            (".", _) => {}
            ("..", [base]) if is_fetched(base) => return Err("it leaves its repository"),
            ("..", [] | [.., ".."]) => parts.push(part),
            ("..", _) => drop(parts.pop()),
            _ if is_fetched(part) => return Err("`git::` and `strata::` must be at its start"),
            _ => parts.push(part),
        }
    }
    Ok(if parts.is_empty() { ".".to_owned() } else { parts.join("/") })
}

#[cfg(test)]
mod tests {
    use super::{Source, directory, split};

    #[test]
    fn sources_are_relative_to_the_caller() {
        for (source, caller, expected) in [
            ("modules/web", ".", "modules/web"),
            ("./modules/web", ".", "modules/web"),
            ("../db", "modules/web", "modules/db"),
            ("../../shared", "modules/web", "shared"),
            ("inner", "modules/web", "modules/web/inner"),
            ("..", "modules", "."),
            (".", "modules", "modules"),
            ("a/../../x", ".", "../x"),
            ("../../x", "../web", "../../x"),
            ("../db", "git::roles@v1/web", "git::roles@v1/db"),
        ] {
            assert_eq!(directory(source, caller).as_deref(), Ok(expected), "{source} in {caller}");
        }
        for source in ["", "/srv/modules", "modules//web", "modules/web/", "./git::roles@v1"] {
            assert!(directory(source, ".").is_err(), "{source}");
        }
        assert_eq!(directory("../..", "git::roles@v1/web"), Err("it leaves its repository"));
    }

    #[test]
    fn a_path_has_a_base() {
        for (path, expected) in [
            (".", ("", ".")),
            ("a/b", ("", "a/b")),
            ("..", ("..", ".")),
            ("../../a/..b", ("../..", "a/..b")),
            ("git::roles@v1", ("git::roles@v1", ".")),
            ("git::roles@v1/web/main.hcl", ("git::roles@v1", "web/main.hcl")),
        ] {
            assert_eq!(split(path), expected, "{path}");
        }
    }

    #[test]
    fn addresses_have_the_forms_of_terraform() {
        for (source, expected, inner) in [
            ("git::https://example.com/a.git", "https://example.com/a.git", "."),
            (
                "git::https://example.com/a.git//b/c/?ref=v1",
                "https://example.com/a.git?ref=v1",
                "b/c",
            ),
            (
                "git::ssh://git@example.com/a?depth=1&ref=x/y",
                "ssh://git@example.com/a?ref=x/y",
                ".",
            ),
            ("git::git@example.com:a.git//b?ref=v1", "git@example.com:a.git?ref=v1", "b"),
            ("git::file:///srv/a//b", "file:///srv/a", "b"),
        ] {
            let Ok(Source::Git(git, found)) = Source::parse(source, ".") else {
                panic!("{source}")
            };
            assert_eq!((&*git.to_string(), &*found), (expected, inner));
        }
        for source in [
            "https://example.com/a.git",
            "git::../a",
            "git::ext::sh -c x",
            "git::-oProxyCommand=x:y",
            "git::https://Zq7vR2mXk4@example.com/a",
            "git::ssh://git:password@example.com/a",
            "git::https://example.com/a//../b",
            "git::https://example.com/a?ref=",
            "git::https://example.com/a?ref=--upload-pack=x",
            "git::https://example.com/a?ref=v1//b&sshkey=x",
        ] {
            assert!(Source::parse(source, ".").is_err(), "{source}");
        }
    }
}

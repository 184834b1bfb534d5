//! Paths as [`Files`](crate::Files) takes them: strings with `/` between names, on every system.
//!
//! On Windows, a path may also start with a drive, as in `C:/code`, or with a share, as in
//! `//server/share`. See "File path formats on Windows systems" in Microsoft's documentation.
//! Other libraries leave drives, and the `;` between paths, to this module.

use std::borrow::Cow;
use std::path::Path;

/// Converts a path of the operating system.
pub trait PathExt {
    /// Returns the path with `/` between names. Replaces bytes that are not UTF-8.
    fn slashed(&self) -> Cow<'_, str>;
}

impl PathExt for Path {
    fn slashed(&self) -> Cow<'_, str> {
        let path = self.to_string_lossy();
        if cfg!(windows) { windows::slashed(&path).into() } else { path }
    }
}

/// Returns the start of an absolute path, such as `/` or `C:/`. It is empty for a relative path.
pub fn root(path: &str) -> &str {
    let length = if cfg!(windows) { windows::root(path) } else { None };
    &path[..length.unwrap_or_else(|| path.starts_with('/').into())]
}

/// Returns whether a path ignores the directory that it is joined to.
pub fn is_absolute(path: &str) -> bool {
    !root(path).is_empty()
}

/// Resolves `.`, `..` and repeated slashes, without looking at the disk.
pub fn clean(path: &str) -> String {
    let (volume, rest) = path.split_at(root(path).len().saturating_sub(1));
    let rest = strata_go::path::clean(rest);
    if volume.is_empty() { rest } else { format!("{volume}{rest}") }
}

/// Joins paths like Ruby's `Pathname`: an absolute `path` replaces `base`, and `..` steps up.
pub fn join(base: &str, path: &str) -> String {
    if is_absolute(path) {
        return Path::new(path).slashed().into_owned();
    }
    clean(&[if base.is_empty() { "." } else { base }, path].join("/"))
}

/// Returns the directory that contains a path.
pub fn parent(path: &str) -> &str {
    path.rfind('/').map_or(".", |at| &path[..at.max(root(path).len())])
}

/// Returns what follows the last `/` of a path, or all of it.
pub fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Splits a list of directories, such as a `modulepath`, at each `:`.
///
/// On Windows, `;` separates them too, and the `:` of a drive does not. Puppet takes only `;` there,
/// but control repositories are written for Linux servers.
pub fn split_list(list: &str) -> Vec<String> {
    let entries = if cfg!(windows) { windows::split(list) } else { list.split(':').collect() };
    let entries = entries.into_iter().filter(|entry| !entry.is_empty());
    entries.map(|entry| Path::new(entry).slashed().into_owned()).collect()
}

mod windows {
    /// Drops the `\\?\` of a canonical path. The standard library adds it again where it is needed.
    pub(super) fn slashed(path: &str) -> String {
        let path = path.replace('\\', "/");
        match path.strip_prefix("//?/") {
            Some(rest) if has_drive(rest) => rest.to_owned(),
            _ => path.strip_prefix("//?/UNC").map(|rest| format!("/{rest}")).unwrap_or(path),
        }
    }

    pub(super) fn root(path: &str) -> Option<usize> {
        if has_drive(path) {
            return Some(3);
        }
        let slashes = path.match_indices(['/', '\\']).map(|(at, _)| at);
        match slashes.take(4).collect::<Vec<_>>()[..] {
            [0, 1, _, after_share] => Some(after_share + 1),
            [0, 1, _] => Some(2),
            _ => None,
        }
    }

    pub(super) fn split(mut list: &str) -> Vec<&str> {
        let mut entries = Vec::new();
        loop {
            let skipped = if has_drive(list) { 2 } else { 0 };
            let Some(at) = list[skipped..].find([':', ';']) else { break };
            entries.push(&list[..skipped + at]);
            list = &list[skipped + at + 1..];
        }
        entries.push(list);
        entries
    }

    fn has_drive(path: &str) -> bool {
        matches!(path.as_bytes(), [letter, b':', b'/' | b'\\', ..] if letter.is_ascii_alphabetic())
    }
}

/// Returns the part of a path below a directory, or `None` if the path is outside it. Both must be clean.
///
/// For the directory itself, that part is empty.
pub fn below<'p>(directory: &str, path: &'p str) -> Option<&'p str> {
    if directory == "." {
        return Some(if path == "." { "" } else { path });
    }
    let rest = path.strip_prefix(directory.trim_end_matches('/'))?;
    if rest.is_empty() { Some(rest) } else { rest.strip_prefix('/') }
}

/// Returns the relative path from a directory to a path. Both must be clean, and start at the same place.
pub fn from_directory(directory: &str, path: &str) -> String {
    let mut up = String::new();
    let mut start = directory;
    loop {
        match below(start, path) {
            Some(rest) => return join(".", &format!("{up}{rest}")),
            None if parent(start) == start => return path.to_owned(),
            None => up.push_str("../"),
        }
        start = parent(start);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_joined_lexically() {
        assert_eq!(join("/e/data", "a/b.yaml"), "/e/data/a/b.yaml");
        assert_eq!(join("/e/data", "../x.yaml"), "/e/x.yaml");
        assert_eq!(join("/e/data", "/abs.yaml"), "/abs.yaml");
        assert_eq!(join("/", "../a"), "/a");
        assert_eq!(join(".", "data"), "data");
        assert_eq!(join("data", "../x.yaml"), "x.yaml");
        assert_eq!(join("..", "../x.yaml"), "../../x.yaml");
        assert_eq!(join("data", ".."), ".");
        assert_eq!(parent("/e/hiera.yaml"), "/e");
        assert_eq!(parent("hiera.yaml"), ".");
        assert_eq!(parent("/hiera.yaml"), "/");
    }

    #[test]
    fn windows_paths_lose_their_backslashes_and_prefix() {
        assert_eq!(windows::slashed(r"..\data/a.yaml"), "../data/a.yaml");
        assert_eq!(windows::slashed(r"\\?\C:\code"), "C:/code");
        assert_eq!(windows::slashed(r"\\?\UNC\server\share\code"), "//server/share/code");
    }

    #[test]
    fn windows_roots_are_drives_and_shares() {
        let root = |path: &'static str| windows::root(path).map(|length| &path[..length]);
        assert_eq!(root(r"c:\code"), Some(r"c:\"));
        assert_eq!(root("//wsl.localhost/Debian/home"), Some("//wsl.localhost/Debian/"));
        assert_eq!([root("data/a/b/c/d"), root("a:b.yaml"), root("/etc/a/b/c")], [None; 3]);
    }

    #[test]
    fn windows_lists_have_either_separator() {
        assert_eq!(windows::split(r"site;C:\modules;d:/more"), ["site", r"C:\modules", "d:/more"]);
        assert_eq!(
            windows::split("site:C:/m:$basemodulepath"),
            ["site", "C:/m", "$basemodulepath"]
        );
    }
}

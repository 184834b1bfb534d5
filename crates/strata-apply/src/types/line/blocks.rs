//! The `Match` and `Host` blocks of `sshd_config(5)` and `ssh_config(5)`.
//!
//! A block has no end mark, and indentation means nothing. It reaches to the next header, so a line at
//! the end of the file belongs to the last block.

use std::path::Path;

use super::Lines;
use super::lines::{is_content, words};

/// The words that can follow `Match` in `sshd_config`.
pub(super) const CRITERIA: [&str; 8] =
    ["all", "user", "group", "host", "localaddress", "localport", "rdomain", "address"];

/// The keywords whose lines add up.
const CUMULATIVE: [&str; 19] = [
    "AcceptEnv",
    "AllowGroups",
    "AllowUsers",
    "CertificateFile",
    "DenyGroups",
    "DenyUsers",
    "DynamicForward",
    "Host",
    "HostCertificate",
    "HostKey",
    "IdentityFile",
    "Include",
    "ListenAddress",
    "LocalForward",
    "Match",
    "Port",
    "RemoteForward",
    "SendEnv",
    "Subsystem",
];

/// The program of OpenSSH that reads a file.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Ssh {
    Server,
    Client,
}

/// The lines to which the same condition applies.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope {
    /// The lines before the first header, and those under `Match all` or `Host *`.
    Global,
    /// With the index of its header.
    Block(usize),
}

impl Ssh {
    /// Recognizes a file by its path, or else by a header. Other formats have `match` and `host` too.
    pub(super) fn of(path: &Path, lines: &Lines) -> Option<Self> {
        let path = path.to_string_lossy();
        if path.contains("sshd_config") {
            return Some(Self::Server);
        }
        if path.contains("ssh_config") || path.contains("/.ssh/conf") {
            return Some(Self::Client);
        }
        let mut found = None;
        for at in 0..lines.len() {
            let line = lines.get(at);
            if !line.starts_with(b"Host") && !line.starts_with(b"Match") {
                continue;
            }
            match line.split(u8::is_ascii_whitespace).collect::<Vec<_>>()[..] {
                [b"Host", name, ..] if name != b"=" && lines.is_indented(at + 1) => {
                    return Some(Self::Client);
                }
                [b"Match", word, ..] if is_one_of(word, &CRITERIA) => found = Some(Self::Server),
                _ => {}
            }
        }
        found
    }

    pub(super) fn is_header(self, line: &[u8]) -> bool {
        let keywords: &[&str] = if self == Self::Client { &["match", "host"] } else { &["match"] };
        words(line).next().is_some_and(|word| is_one_of(word, keywords))
    }

    /// Returns the scope of each line. A header belongs to its own block.
    pub(super) fn scopes(self, lines: &Lines) -> Vec<Scope> {
        let mut scopes = Vec::new();
        let mut current = Scope::Global;
        for at in 0..lines.len() {
            let line = lines.get(at);
            if self.is_header(line) {
                current = if is_unconditional(line) { Scope::Global } else { Scope::Block(at) };
            }
            scopes.push(current);
        }
        scopes
    }

    /// Adds a line that applies to all connections, but overrides no block.
    ///
    /// For the server, that is before the first header. The client takes the first value that it
    /// reads, so its defaults go under a last `Host *`, which is added if a block needs that.
    pub(super) fn add_global(self, lines: &mut Lines, text: &[u8]) {
        let first = (0..lines.len()).find(|at| self.is_header(lines.get(*at)));
        let (Some(first), None) = (first, self.defaults(lines)) else { return lines.push(text) };
        if self == Self::Client {
            let keyword = |line: &[u8]| words(line).next().map(<[u8]>::to_ascii_lowercase);
            if (first..lines.len()).any(|at| keyword(lines.get(at)) == keyword(text)) {
                lines.push("Host *");
                return lines.push(text);
            }
        }
        // The comments above a header describe its block.
        let previous = (0..first).rfind(|at| is_content(lines.get(*at)));
        lines.insert(previous.map_or(first, |at| at + 1), text);
    }

    /// Returns the index of an earlier line in the scope of `text` that gives its keyword another value.
    pub(super) fn overriding_line(self, lines: &Lines, text: &[u8]) -> Option<usize> {
        let keyword = words(text).next()?;
        if !is_content(text) || is_one_of(keyword, &CUMULATIVE) {
            return None;
        }
        let scopes = self.scopes(lines);
        let own = *lines.find(|line| line == text).first()?;
        let alike = lines
            .find(|line| words(line).next().is_some_and(|it| it.eq_ignore_ascii_case(keyword)));
        let first = alike.into_iter().find(|at| scopes[*at] == scopes[own])?;
        words(lines.get(first)).skip(1).ne(words(text).skip(1)).then_some(first)
    }

    /// Returns the warning for a header that comes or goes, if it changes the condition of the settings from `start` on.
    pub(super) fn moved_lines(self, lines: &Lines, start: usize) -> Option<String> {
        let next = (start..lines.len()).find(|at| is_content(lines.get(*at)))?;
        let line = next + 1;
        (!self.is_header(lines.get(next)))
            .then(|| format!("the settings from line {line} on will apply to other connections"))
    }

    /// Returns the index of the client's last `Host *`, which would override a block after it.
    pub(super) fn defaults(self, lines: &Lines) -> Option<usize> {
        let last = lines.find(|line| self.is_header(line)).pop()?;
        (self == Self::Client && is_unconditional(lines.get(last))).then_some(last)
    }
}

/// Whether a line is a header that applies to every connection.
pub(super) fn is_unconditional(line: &[u8]) -> bool {
    let line = line.to_ascii_lowercase();
    matches!(words(&line).collect::<Vec<_>>()[..], [b"match", b"all"] | [b"host", b"*"])
}

/// Names a block without its condition, because the file may be private.
pub(super) fn describe(lines: &Lines, header: usize) -> String {
    let keyword = if Ssh::Server.is_header(lines.get(header)) { "Match" } else { "Host" };
    format!("the `{keyword}` block at line {}", header + 1)
}

pub(super) fn is_one_of(word: &[u8], keywords: &[&str]) -> bool {
    keywords.iter().any(|keyword| word.eq_ignore_ascii_case(keyword.as_bytes()))
}

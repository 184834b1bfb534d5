//! How the file of an `ini_setting` divides into sections and continues its lines.
//!
//! There is no standard, so the default rules are those that `php.ini`, `systemd.syntax(7)` and
//! `sshd_config(5)` can share. A section starts at `[name]`, or at a line such as `Match User ann`.

use std::ops::Range;
use std::path::Path;

use super::Lines;
use super::blocks::{CRITERIA, Ssh, is_one_of, is_unconditional};
use super::lines::{indentation, is_comment, words};

/// The sections of systemd's units. Unlike a `[Route]` of a network, one that repeats only goes on.
const UNIT_SECTIONS: [&str; 10] = [
    "Unit",
    "Install",
    "Service",
    "Socket",
    "Timer",
    "Path",
    "Mount",
    "Automount",
    "Swap",
    "Slice",
];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Dialect {
    Common,
    Systemd,
    /// The sources of apt, where an empty line starts the next entry (`deb822(5)`).
    Stanzas,
    Ssh(Ssh),
}

impl Dialect {
    pub(super) fn of(path: &Path, lines: &Lines, section: Option<&str>) -> Self {
        let extension = path.extension().unwrap_or_default();
        if extension == "sources" {
            return Self::Stanzas;
        }
        let may_be_unit =
            extension == "conf" || is_one_of(extension.as_encoded_bytes(), &UNIT_SECTIONS);
        if path.iter().any(|name| name == "systemd") || may_be_unit && is_unit_section(section) {
            return Self::Systemd;
        }
        Ssh::of(path, lines).map_or(Self::Common, Self::Ssh)
    }

    /// Whether a backslash joins two lines. In `php.ini` it does not, and a path such as `C:\php\` may
    /// end with one. So outside of systemd, it counts only after a space or before an indented line.
    pub(super) fn continues(self, line: &[u8], next: &[u8]) -> bool {
        if self == Self::Systemd {
            // systemd skips the comments inside a continued line.
            let last = line.rsplit(|byte| *byte == b'\n').find(|part| !is_comment(part));
            return last.is_some_and(|last| last.ends_with(b"\\"));
        }
        let Some(before) = line.strip_suffix(b"\\") else { return false };
        !is_comment(line)
            && (before.last().is_none_or(u8::is_ascii_whitespace) || indentation(next) > 0)
    }

    /// Returns the name of the section that a line starts.
    pub(super) fn header(self, line: &[u8]) -> Option<&[u8]> {
        let line = line.trim_ascii();
        if self.is_block(line) {
            return Some(line);
        }
        let inner = line.strip_prefix(b"[")?;
        Some(inner[..inner.iter().position(|byte| *byte == b']')?].trim_ascii())
    }

    /// Returns the lines of the section around a line, if the file has another section of that name.
    pub(super) fn repeated_section(self, lines: &Lines, at: usize) -> Option<Range<usize>> {
        let is_start = |line: &[u8]| match self {
            Self::Stanzas => line.trim_ascii().is_empty(),
            _ => self.header(line).is_some(),
        };
        let starts = lines.find(is_start);
        let start = starts.iter().copied().rfind(|start| *start <= at);
        let end = starts.iter().copied().find(|start| *start > at).unwrap_or(lines.len());
        if self == Self::Stanzas {
            return Some(start.unwrap_or(0)..end);
        }
        let name = self.header(lines.get(start?));
        (lines.find(|line| self.header(line) == name).len() > 1).then_some(start?..end)
    }

    /// Whether a trimmed line starts a block of OpenSSH. In other formats, `match = x` is a setting.
    pub(super) fn is_block(self, line: &[u8]) -> bool {
        if let Self::Ssh(ssh) = self {
            return ssh.is_header(line);
        }
        Ssh::Server.is_header(line)
            && !line.contains(&b'=')
            && words(line).nth(1).is_some_and(|word| !word.starts_with(b":"))
    }

    /// Whether a section of the file is the wanted one. `None` stands for the lines before the first.
    pub(super) fn is_wanted(self, section: Option<&[u8]>, wanted: Option<&[u8]>) -> bool {
        match (section, wanted) {
            (Some(one), Some(other)) if self.is_block(one) => condition(one) == condition(other),
            // The client's defaults are under `Host *`.
            (Some(one), None) => self == Self::Ssh(Ssh::Client) && is_unconditional(one),
            _ => section == wanted,
        }
    }
}

pub(super) fn is_unit_section(section: Option<&str>) -> bool {
    section.is_some_and(|name| UNIT_SECTIONS.contains(&name))
}

/// In the header of a block, only the patterns count as they are written (`sshd_config(5)`).
fn condition(header: &[u8]) -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for word in words(header) {
        let is_keyword = all.is_empty() || is_one_of(word, &CRITERIA);
        all.push(if is_keyword { word.to_ascii_lowercase() } else { word.to_vec() });
    }
    all
}

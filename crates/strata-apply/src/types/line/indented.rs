//! Decides whether the indented lines after a setting continue its value.
//!
//! They do for Python's `configparser` and in `deb822(5)`. For Samba, git and many others, indentation means nothing:
//!
//! ```text
//! ignoreip = 127.0.0.1          workgroup = HOME
//!            203.0.113.0/24         server string = files
//! ```
//!
//! The name of a well-known file tells which is meant. In any other file the lines themselves must: an address
//! cannot be a setting, but `name = value` can. If both readings fit, Strata does not edit that setting.

use std::path::Path;

use super::Lines;
use super::dialect::Dialect;
use super::lines::{indentation, is_comment, is_content};
use crate::schema::line::Setting;

/// The names of files, or of their directories, that are read as by `configparser`.
const OF_PYTHON: &str = "ansible.cfg .aws fail2ban jail.local pip.conf setup.cfg supervisor supervisord.conf \
    supervisord.d tox.ini yum.conf yum.repos.d";

/// The same for programs that ignore indentation.
const OF_OTHERS: &str = ".git .gitconfig .gitmodules gitconfig krb5.conf .my.cnf my.cnf my.cnf.d mysql php.ini \
    samba smb.conf sysctl.conf sysctl.d";

/// What indentation means in a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Indentation {
    Ignored,
    /// A line continues a setting that is indented less.
    Continues,
    /// Any indented line continues a setting, and an empty one ends it.
    ContinuesInStanza,
    Unknown,
}

/// What the indented lines after one setting are.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reading {
    Value,
    Settings,
    Unclear,
}

/// Reads the indented lines of one file.
pub(super) struct IndentedLines {
    meaning: Indentation,
    delimiter: u8,
    /// Whether the first setting of some section is indented.
    indents_settings: bool,
    /// Whether it has a setting without a value, such as `skip-networking`.
    has_flags: bool,
}

impl Indentation {
    pub(super) fn of(path: &Path, setting: &Setting, dialect: Dialect) -> Self {
        match dialect {
            Dialect::Stanzas => return Self::ContinuesInStanza,
            Dialect::Systemd | Dialect::Ssh(_) => return Self::Ignored,
            Dialect::Common if setting.is_spaced() => return Self::Ignored,
            Dialect::Common => {}
        }
        // A directory further up says little about the file.
        for name in path.iter().rev().take(3) {
            if OF_PYTHON.split(' ').any(|known| name == known) {
                return Self::Continues;
            }
            if OF_OTHERS.split(' ').any(|known| name == known) {
                return Self::Ignored;
            }
        }
        Self::Unknown
    }
}

impl IndentedLines {
    pub(super) fn new(lines: &Lines, meaning: Indentation, delimiter: u8) -> Self {
        let mut indents_settings = false;
        let mut has_flags = false;
        let mut is_first = true;
        for at in lines.find(is_content) {
            let line = lines.get(at);
            indents_settings |= is_first && indentation(line) > 0;
            has_flags |= indentation(line) == 0 && is_word(line);
            is_first = is_header(line);
        }
        Self { meaning, delimiter, indents_settings, has_flags }
    }

    /// Makes one line of each setting and the lines that continue its value, with the comments between them.
    pub(super) fn join_values(&self, lines: &mut Lines) {
        lines.join_ranges(|lines, at| {
            let following = self.following(lines, at);
            let last = *following.last()?;
            (self.read(lines, at, &following) == Reading::Value).then_some(last)
        });
    }

    /// Returns the first line after a setting that may be either a part of its value or another setting.
    pub(super) fn unclear_line(&self, lines: &Lines, at: usize) -> Option<usize> {
        let following = self.following(lines, at);
        let first = *following.first()?;
        (self.read(lines, at, &following) == Reading::Unclear).then_some(first)
    }

    /// Lists the lines with content that could continue a line, if that is a setting.
    fn following(&self, lines: &Lines, at: usize) -> Vec<usize> {
        let setting = lines.get(at);
        let has_value = setting.contains(&b'=') || setting.contains(&b':');
        if self.meaning == Indentation::Ignored
            || !is_content(setting)
            || !has_value
            || is_header(setting)
        {
            return Vec::new();
        }
        let mut following = Vec::new();
        for next in at + 1..lines.len() {
            let line = lines.get(next);
            if self.meaning == Indentation::ContinuesInStanza
                && !is_comment(line)
                && !is_content(line)
            {
                break;
            }
            if !is_content(line) {
                continue;
            }
            // Some formats indent their inner sections.
            let starts_section = self.meaning == Indentation::Unknown && is_header(line);
            if starts_section || indentation(line) <= indentation(setting) {
                break;
            }
            following.push(next);
        }
        following
    }

    fn read(&self, lines: &Lines, at: usize, following: &[usize]) -> Reading {
        if self.meaning != Indentation::Unknown {
            return Reading::Value;
        }
        let indents_settings = self.indents_settings || lines.is_indented(at);
        if indents_settings && self.is_assignment(lines.get(following[0])) {
            return Reading::Settings;
        }
        let word_may_be_setting = indents_settings || self.has_flags;
        for line in following.iter().map(|at| lines.get(*at)) {
            if self.is_assignment(line) || word_may_be_setting && is_word(line) {
                return Reading::Unclear;
            }
        }
        Reading::Value
    }

    /// Whether a line reads as `name = value`, unlike `requests>=2`, `mail[dest=root]` or an address.
    fn is_assignment(&self, line: &[u8]) -> bool {
        let is_delimiter = |byte: &u8| [b'=', self.delimiter].contains(byte);
        let Some(at) = line.iter().position(is_delimiter) else { return false };
        let name = line[..at].trim_ascii();
        let is_comparison =
            matches!(name, [.., b'<' | b'>' | b'!' | b'~']) || line[at..].starts_with(b"==");
        let is_argument = name.contains(&b'[') && !name.contains(&b']');
        let is_address = line.windows(3).take(at + 1).any(|part| part == b"://");
        !name.is_empty() && !is_comparison && !is_argument && !is_address
    }
}

fn is_header(line: &[u8]) -> bool {
    matches!(line.trim_ascii(), [b'[', .., b']'])
}

fn is_word(line: &[u8]) -> bool {
    let word = line.trim_ascii();
    word.first().is_some_and(u8::is_ascii_alphabetic)
        && word.iter().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(byte))
}

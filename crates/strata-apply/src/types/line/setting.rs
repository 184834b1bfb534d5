//! Finds and edits a setting in an INI file, or in one with lines of `Name value`.
//!
//! There is no standard, so the rules are those that `php.ini`, `systemd.syntax(7)` and
//! `sshd_config(5)` can share. `#` and `;` start a comment only at the start of a line. A backslash
//! at the end may continue a line. A section starts at `[name]`, or at a line such as `Match User ann`.

use super::Lines;
use crate::schema::line::Setting;

/// The lines of a file, by their relation to one setting. Lists hold ascending indices.
#[derive(Default)]
struct Survey {
    /// The lines of the setting's section, with its headers.
    section: Vec<usize>,
    /// The lines in that section that assign the setting.
    found: Vec<usize>,
    warning: Option<String>,
}

impl Setting {
    /// Gives the setting its value. May return a warning.
    pub(super) fn add_to(&self, lines: &mut Lines) -> Option<String> {
        let Survey { section, found, warning } = self.survey(lines);
        if let Some(first) = found.first() {
            let text = self.rewrite(lines.get(*first));
            lines.replace(&found, |line| self.is_current(line), text);
        } else if let Some(at) = self.position(lines, &section) {
            lines.insert(at, self.line());
        } else if let Some(name) = &self.section {
            if lines.len() > 0 && !lines.get(lines.len() - 1).is_empty() {
                lines.push("");
            }
            let is_block = is_match_line(name.as_bytes());
            lines.push(if is_block { name.clone() } else { format!("[{name}]") });
            lines.push(self.line());
        }
        warning
    }

    /// Removes the setting, but not its section. May return a warning.
    pub(super) fn remove_from(&self, lines: &mut Lines) -> Option<String> {
        let survey = self.survey(lines);
        lines.remove(&survey.found);
        survey.warning
    }

    fn survey(&self, lines: &mut Lines) -> Survey {
        lines.join(continues);
        let wanted = self.section.as_ref().map(String::as_bytes);
        let mut survey = Survey::default();
        let mut current = None;
        for at in 0..lines.len() {
            let line = lines.get(at);
            let header = header(line);
            current = header.or(current);
            let is_assignment = header.is_none() && self.value_in(line).is_some();
            if is_same_section(current, wanted) {
                survey.section.push(at);
                if is_assignment {
                    survey.found.push(at);
                } else if survey.found.last().is_some_and(|found| found + 1 == at)
                    && self.may_extend(lines.get(at - 1), line)
                {
                    let line = at + 1;
                    survey.warning = Some(format!(
                        "warning: line {line} is indented, and may be a part of this setting's value"
                    ));
                }
            } else if is_assignment && wanted.is_none() && !current.is_some_and(is_match_line) {
                // PHP ignores sections, so that line would win.
                let line = at + 1;
                survey.warning = Some(format!(
                    "warning: line {line} has this setting in a section; set `section`"
                ));
            }
        }
        survey
    }

    /// Whether Python's `configparser` would add a line to the value before it.
    fn may_extend(&self, setting: &[u8], line: &[u8]) -> bool {
        !self.is_spaced()
            && indentation(line) > indentation(setting)
            && !line.trim_ascii().is_empty()
            && !is_comment(line)
    }

    /// Returns the value that a file gives to the setting. As in `sshd_config`, the first one wins.
    pub(super) fn first_value(&self, mut lines: Lines) -> Option<Vec<u8>> {
        let first = *self.survey(&mut lines).found.first()?;
        Some(self.value_in(lines.get(first))?.trim_ascii_end().to_vec())
    }

    /// Returns the index of the setting's first line.
    pub(super) fn first_line(&self, lines: &mut Lines) -> Option<usize> {
        self.survey(lines).found.first().copied()
    }

    /// Returns the index for a new line, or `None` if its section is missing.
    fn position(&self, lines: &Lines, section: &[usize]) -> Option<usize> {
        let last = |is_wanted: &dyn Fn(&[u8]) -> bool| {
            section.iter().rfind(|at| is_wanted(lines.get(**at))).map(|at| at + 1)
        };
        // Packages list the defaults as comments, such as `#Port 22`. Prose starts with a space.
        let is_default = |line: &[u8]| match line.trim_ascii_start() {
            [b'#' | b';', rest @ ..] => {
                !rest.starts_with(b" ") && !rest.starts_with(b"\t") && self.value_in(rest).is_some()
            }
            _ => false,
        };
        let is_content = |line: &[u8]| !line.trim_ascii().is_empty() && !is_comment(line);
        let position = last(&is_default).or_else(|| last(&is_content));
        // The lines before the first section always exist, even if there are none.
        if self.section.is_none() { position.or(Some(section.len())) } else { position }
    }

    /// Returns the rest of a line after the name and the separator, if it assigns this setting.
    fn value_in<'a>(&self, line: &'a [u8]) -> Option<&'a [u8]> {
        let (name, after_name) = line.trim_ascii_start().split_at_checked(self.name.len())?;
        // The keywords of `sshd_config` ignore case. Names before a `=` usually do not.
        if !name.eq_ignore_ascii_case(self.name.as_bytes()) {
            return None;
        }
        let rest = after_name.trim_ascii_start();
        if let Some(value) = rest.strip_prefix(&[self.delimiter()]) {
            let is_same = self.is_spaced() || name == self.name.as_bytes();
            return is_same.then_some(value.trim_ascii_start());
        }
        let name_ends = after_name.first().is_none_or(u8::is_ascii_whitespace);
        // In `log level = 1`, the name is not `log`.
        let is_longer_name = !self.is_spaced() && rest.contains(&self.delimiter());
        (name_ends && !is_longer_name).then_some(rest)
    }

    fn is_current(&self, line: &[u8]) -> bool {
        self.value_in(line).is_some_and(|value| value.trim_ascii_end() == self.value.as_bytes())
    }

    /// Replaces only the value, if the line has one and still reads right afterwards.
    fn rewrite(&self, line: &[u8]) -> Vec<u8> {
        let old = self.value_in(line).unwrap_or_default();
        let new = [&line[..line.len() - old.len()], self.value.as_bytes()].concat();
        if !old.is_empty() && self.is_current(&new) { new } else { self.line().into_bytes() }
    }

    fn line(&self) -> String {
        format!("{}{}{}", self.name, self.separator, self.value).trim_ascii_end().to_owned()
    }
}

/// Whether a backslash joins two lines. In `php.ini` it does not, and a path such as `C:\php\` may end
/// with one. So it counts only after a space, or before an indented line.
fn continues(line: &[u8], next: &[u8]) -> bool {
    let Some(before) = line.strip_suffix(b"\\") else { return false };
    !is_comment(line)
        && (before.last().is_none_or(u8::is_ascii_whitespace) || indentation(next) > 0)
}

fn indentation(line: &[u8]) -> usize {
    line.len() - line.trim_ascii_start().len()
}

/// In a `Match` line, only the patterns count as they are written (`sshd_config(5)`).
fn is_same_section(one: Option<&[u8]>, other: Option<&[u8]>) -> bool {
    const KEYWORDS: [&str; 9] = [
        "match",
        "all",
        "user",
        "group",
        "host",
        "localaddress",
        "localport",
        "rdomain",
        "address",
    ];
    let words = |line: &[u8]| -> Vec<Vec<u8>> {
        let mut words = Vec::new();
        for word in line.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()) {
            let is_keyword = KEYWORDS.iter().any(|it| word.eq_ignore_ascii_case(it.as_bytes()));
            words.push(if is_keyword { word.to_ascii_lowercase() } else { word.to_vec() });
        }
        words
    };
    match (one, other) {
        (Some(one), Some(other)) if is_match_line(one) => words(one) == words(other),
        _ => one == other,
    }
}

/// Returns the name of the section that a line starts.
fn header(line: &[u8]) -> Option<&[u8]> {
    let line = line.trim_ascii();
    if is_match_line(line) {
        return Some(line);
    }
    let inner = line.strip_prefix(b"[")?;
    Some(inner[..inner.iter().position(|byte| *byte == b']')?].trim_ascii())
}

/// Whether a trimmed line starts a block of `sshd_config`. `match = x` is a setting of another format.
fn is_match_line(line: &[u8]) -> bool {
    let Some((word, rest)) = line.split_at_checked("match".len()) else { return false };
    word.eq_ignore_ascii_case(b"match")
        && rest.first().is_some_and(u8::is_ascii_whitespace)
        && !rest.contains(&b'=')
        && !rest.trim_ascii_start().starts_with(b":")
}

fn is_comment(line: &[u8]) -> bool {
    matches!(line.trim_ascii_start(), [b'#' | b';', ..])
}

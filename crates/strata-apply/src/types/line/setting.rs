//! Finds and edits a setting in an INI file, or in one with lines of `Name value`.
//!
//! A section may occur several times. `wg0.conf` has a `[Peer]` for each peer, while `my.cnf` joins all its
//! `[mysqld]`. The file does not say which is meant, so each occurrence keeps a line of its own.

use super::blocks::{Ssh, is_unconditional};
use super::dialect::{Dialect, is_unit_section};
use super::indented::{Indentation, IndentedLines};
use super::lines::{indentation, is_content};
use super::{Lines, Remarks, removes_others};
use crate::problem::{Problem, Result};
use crate::schema::line::Setting;

/// The quotes and brackets in which some formats let a value go on over several lines.
const ENCLOSURES: [(&str, &str); 6] =
    [(r#"""""#, r#"""""#), ("\"", "\""), ("'", "'"), ("[", "]"), ("(", ")"), ("{", "}")];

/// The lines of a file, by their relation to one setting. Lists hold ascending indices.
#[derive(Default)]
struct Survey {
    /// The lines of the setting's section, with its headers.
    section: Vec<usize>,
    /// For each occurrence of that section, the lines that assign the setting.
    found: Vec<Vec<usize>>,
    remarks: Remarks,
}

impl Setting {
    /// Makes one line of each value, before an edit. Fails if the end of this setting's value is not clear.
    pub(super) fn join_values(
        &self,
        lines: &mut Lines,
        dialect: Dialect,
        meaning: Indentation,
    ) -> Result<()> {
        lines.join(|line, next| dialect.continues(line, next));
        let indented = IndentedLines::new(lines, meaning, self.delimiter());
        indented.join_values(lines);
        for at in self.survey(lines, dialect).found.concat() {
            if let Some(unclear) = indented.unclear_line(lines, at) {
                let number = lines.number(unclear);
                let message =
                    format!("cannot tell whether line {number} is a part of this setting's value");
                return Err(Problem::new(message)
                    .help("remove the line if it is, or indent it like the setting if it is not; or use a `line`"));
            }
            if !self.is_current(lines.get(at))
                && let Some(end) = self.closing_line(lines, at)
            {
                let message = format!("the value may go on until line {}", lines.number(end));
                return Err(Problem::new(message)
                    .help("put the value on one line, or manage the whole `file`"));
            }
        }
        Ok(())
    }

    /// Returns a later line that closes a quote or bracket with which the value starts.
    fn closing_line(&self, lines: &Lines, at: usize) -> Option<usize> {
        let value = self.value_in(lines.get(at))?;
        let (open, close) =
            ENCLOSURES.into_iter().find(|(open, _)| value.starts_with(open.as_bytes()))?;
        let closes = |text: &[u8]| text.windows(close.len()).any(|part| part == close.as_bytes());
        if closes(&value[open.len()..]) {
            return None;
        }
        (at + 1..lines.len()).find(|next| closes(lines.get(*next)))
    }

    /// Gives the setting its value.
    pub(super) fn add_to(
        &self,
        lines: &mut Lines,
        dialect: Dialect,
        meaning: Indentation,
    ) -> Result<Remarks> {
        if matches!(dialect, Dialect::Ssh(ssh) if ssh.is_header(self.name.as_bytes())) {
            let message = "`setting` starts a block in this file, and is not a setting";
            return Err(Problem::certain(message).help("name the block in `section`"));
        }
        let Survey { section, mut found, mut remarks } = self.survey(lines, dialect);
        let occurrences = found.len();
        found.retain(|own| !own.is_empty());
        // The blocks of OpenSSH with one condition all describe the same connections.
        if !matches!(dialect, Dialect::Ssh(_)) {
            self.require_alike(lines, &found)?;
            let having = found.len().max(1);
            if having < occurrences {
                remarks.warnings.push(format!(
                    "the section occurs {occurrences} times, and the setting is only in {having} of them"
                ));
            }
        }
        if found.is_empty() {
            self.insert(lines, &section, dialect, meaning);
        } else if found.len() > 1 {
            remarks.actions.push(format!("in {} sections of this name", found.len()));
        }
        let before = lines.count_in_file(0..lines.len());
        // From the end, so that the other indices stay valid.
        for own in found.iter().rev() {
            self.assign(lines, own, dialect);
        }
        let removed = before.saturating_sub(lines.count_in_file(0..lines.len()));
        remarks.actions.extend(removes_others(removed, "of this setting"));
        Ok(remarks)
    }

    /// Removes the setting, but not its section.
    pub(super) fn remove_from(&self, lines: &mut Lines, dialect: Dialect) -> Remarks {
        let Survey { found, mut remarks, .. } = self.survey(lines, dialect);
        let found = found.concat();
        remarks.count_removed(lines.count_in_file(found.iter().copied()));
        lines.remove(&found);
        remarks
    }

    /// Refuses to give one value to sections that differ in it, such as the `Endpoint` of each peer.
    fn require_alike(&self, lines: &Lines, found: &[Vec<usize>]) -> Result<()> {
        let value = |own: &[usize]| Some(self.value_in(lines.get(*own.last()?))?.trim_ascii_end());
        if found.iter().all(|own| value(own) == value(&found[0])) {
            return Ok(());
        }
        let message =
            format!("{} sections of this name give the setting different values", found.len());
        Err(Problem::new(message)
            .help("edit one of them with a `line` whose `after` leads into it, or manage the whole `file`"))
    }

    /// Leaves one value in one occurrence of the section.
    fn assign(&self, lines: &mut Lines, mut found: &[usize], dialect: Dialect) {
        // In systemd, an empty value such as `ExecStart=` clears those of earlier lines and files.
        let is_reset = |at: &usize| self.value_in(lines.get(*at)).is_some_and(<[u8]>::is_empty);
        if dialect == Dialect::Systemd
            && !self.value.is_empty()
            && let Some(reset) = found.iter().rposition(is_reset)
        {
            if reset + 1 == found.len() {
                lines.insert(found[reset] + 1, self.line());
                return;
            }
            found = &found[reset + 1..];
        }
        let text = self.rewrite(lines.get(found[0]));
        lines.replace(found, |line| self.is_current(line), text);
    }

    fn insert(&self, lines: &mut Lines, section: &[usize], dialect: Dialect, meaning: Indentation) {
        if dialect == Dialect::Ssh(Ssh::Client) && self.section.is_none() {
            Ssh::Client.add_global(lines, self.line().as_bytes());
        } else if let Some(at) = self.position(lines, section) {
            // Otherwise the next setting, if it is indented, would continue the new value.
            let next = section.iter().find(|next| **next >= at && is_content(lines.get(**next)));
            let text = match next {
                Some(next) if meaning != Indentation::Ignored => {
                    self.line_indented_like(lines.get(*next))
                }
                _ => self.line().into_bytes(),
            };
            lines.insert(at, text);
        } else if let Some(name) = &self.section {
            if let Dialect::Ssh(ssh) = dialect
                && let Some(at) = ssh.defaults(lines)
            {
                lines.insert(at, name.clone());
                return lines.insert(at + 1, self.line());
            }
            if lines.len() > 0 && !lines.get(lines.len() - 1).is_empty() {
                lines.push("");
            }
            let is_block = dialect.is_block(name.as_bytes());
            lines.push(if is_block { name.clone() } else { format!("[{name}]") });
            lines.push(self.line());
        }
    }

    fn survey(&self, lines: &mut Lines, dialect: Dialect) -> Survey {
        lines.join(|line, next| dialect.continues(line, next));
        let wanted = self.section.as_ref().map(String::as_bytes);
        let may_repeat = dialect != Dialect::Systemd || !is_unit_section(self.section.as_deref());
        let mut survey = Survey::default();
        let mut overriding = None;
        let mut current = None;
        let mut is_in_stanza = false;
        for at in 0..lines.len() {
            let line = lines.get(at);
            let header = dialect.header(line);
            current = header.or(current);
            let is_assignment = header.is_none() && self.value_in(line).is_some();
            if dialect.is_wanted(current, wanted) {
                survey.section.push(at);
                let starts_occurrence = if dialect == Dialect::Stanzas {
                    if !is_content(line) {
                        is_in_stanza &= !line.trim_ascii().is_empty();
                        continue;
                    }
                    !std::mem::replace(&mut is_in_stanza, true)
                } else {
                    header.is_some() && may_repeat
                };
                if survey.found.is_empty() || starts_occurrence {
                    survey.found.push(Vec::new());
                }
                let own = survey.found.last_mut().expect("one was just added if there was none");
                if is_assignment {
                    own.push(at);
                }
            } else if is_assignment
                && wanted.is_none()
                && current.is_some_and(|it| !dialect.is_block(it) || is_unconditional(it))
            {
                // That line would win: PHP ignores sections, and `Match all` overrides global settings.
                overriding = Some(at);
            }
        }
        if let Some(number) = overriding.map(|at| lines.number(at)) {
            let warning = format!("line {number} has this setting in a section; set `section`");
            survey.remarks.warnings.push(warning);
        }
        survey
    }

    /// Returns the value that a file gives to the setting. As in `sshd_config`, the first one wins.
    pub(super) fn first_value(&self, mut lines: Lines, dialect: Dialect) -> Option<Vec<u8>> {
        let first = self.first_line(&mut lines, dialect)?;
        Some(self.value_in(lines.get(first))?.trim_ascii_end().to_vec())
    }

    /// Returns the index of the setting's first line.
    pub(super) fn first_line(&self, lines: &mut Lines, dialect: Dialect) -> Option<usize> {
        self.survey(lines, dialect).found.into_iter().flatten().next()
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
        let start = &line[..line.len() - old.len()];
        let new = [start, self.value.as_bytes()].concat();
        if !old.is_empty() && !start.contains(&b'\n') && self.is_current(&new) {
            new
        } else {
            self.line_indented_like(line)
        }
    }

    fn line_indented_like(&self, model: &[u8]) -> Vec<u8> {
        [&model[..indentation(model)], self.line().as_bytes()].concat()
    }

    fn line(&self) -> String {
        format!("{}{}{}", self.name, self.separator, self.value).trim_ascii_end().to_owned()
    }
}

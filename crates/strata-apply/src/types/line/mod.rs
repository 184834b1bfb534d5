//! The `line` and `ini_setting` types, and what other types need to edit a file.

mod includes;
mod lines;
mod setting;
mod text_file;

use std::path::{Path, PathBuf};

use regex::Regex;

use super::{Desired, Refresh};
use crate::change::Change;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::line::{Editor, Line, Part};

pub(super) use lines::Lines;
pub(super) use text_file::{SaveOptions, TextFile, declare_secret, edited_paths};

impl Desired for Editor {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let mut file = TextFile::open(host, &self.path)?;
        if !file.target.exists() {
            host.pending.require_no_opaque("create the file")?;
            if self.is_present && !self.creates {
                let help = "depend on the package that brings it, or set `create`";
                return Err(file.target.is_not("a file").help(help));
            }
        }
        if let Some(package) = &host.pending.package {
            return Err(Problem::unknown(format!("{package} may change the file")));
        }
        let lines = &mut file.lines;
        let mut others = 0;
        match (&self.part, self.is_present) {
            (Part::Line(line), true) => others = line.add_to(lines),
            (Part::Line(line), false) => lines.remove(&line.find(lines)),
            (Part::Setting(setting), true) => host.notes.extend(setting.add_to(lines)),
            (Part::Setting(setting), false) => host.notes.extend(setting.remove_from(lines)),
        }
        if let Part::Setting(setting) = &self.part
            && let Some(other) = includes::overriding_file(host, setting, &mut file)
        {
            host.note(format!(
                "warning: `{}` is read first, and sets another value",
                other.display()
            ));
        }
        let options = SaveOptions {
            is_secret: self.is_secret,
            validate: self.validate.clone(),
            in_place: self.in_place,
            ..SaveOptions::default()
        };
        let change = file.save(host, options)?;
        // The diff may be hidden, and a pattern may match more than its author thought.
        Ok(match others {
            0 => change,
            1 => change.action("removes 1 other line that matches"),
            _ => change.action(format!("removes {others} other lines that match")),
        })
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        if self.is_secret {
            declare_secret(host, &self.path);
        }
        Ok(())
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }

    fn owns(&self, _: &Path) -> bool {
        false
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        Ok(edited_paths(host, &self.path))
    }
}

impl Line {
    /// Finds the line itself, and those that it replaces.
    fn find(&self, lines: &Lines) -> Vec<usize> {
        lines.find(|line| {
            self.text.as_ref().is_some_and(|text| text.as_bytes() == line)
                || self.pattern.as_ref().is_some_and(|pattern| is_match(pattern, line))
        })
    }

    /// Returns the number of lines that it removes, besides one that it replaces.
    fn add_to(&self, lines: &mut Lines) -> usize {
        let text = self.text.as_deref().unwrap_or_default().as_bytes();
        let found = self.find(lines);
        if found.is_empty() {
            lines.insert(self.position(lines).unwrap_or(lines.len()), text);
            return 0;
        }
        let before = lines.len();
        lines.replace(&found, |line| line == text, text);
        before - lines.len()
    }

    /// Returns the index for a new line, if `after` or `before` matches.
    fn position(&self, lines: &Lines) -> Option<usize> {
        let anchor = self.after.as_ref().or(self.before.as_ref())?;
        let found = lines.find(|line| is_match(anchor, line));
        if self.after.is_some() { found.last().map(|at| at + 1) } else { found.first().copied() }
    }
}

/// Decodes the line first, so that `.` also matches a byte of another encoding.
fn is_match(pattern: &Regex, line: &[u8]) -> bool {
    pattern.is_match(&String::from_utf8_lossy(line))
}

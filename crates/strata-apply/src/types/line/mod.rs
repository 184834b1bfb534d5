//! The `line`, `ini_setting` and `block` types, and what other types need to edit a file.
//!
//! In a plan, an edit is `?` if an earlier command names the file, or if the resource depends on a
//! package that will be installed. A missing file is `?` after any command or package.

mod blocks;
mod counts;
mod dialect;
mod includes;
mod indented;
mod lines;
mod marked;
mod original;
mod setting;
mod text_file;
mod whole_line;

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use regex::Regex;

use super::declared_edits::{self, Edit};
use super::{Desired, Refresh};
use crate::change::Change;
use crate::host::Host;
use crate::original::{Original, Writing};
use crate::problem::{Problem, Result};
use crate::schema::line::{Editor, Line, Part};

use dialect::Dialect;
use indented::Indentation;
use whole_line::LineEdit;

pub(super) use lines::Lines;
pub(crate) use original::LinesOriginal;
pub(super) use original::OwnLines;
pub(super) use text_file::{SaveOptions, TextFile, declare_secret, edited_paths};

/// What the plan says about an edit. The diff may be hidden, so these tell its reach, but quote no line.
#[derive(Default)]
struct Remarks {
    actions: Vec<String>,
    warnings: Vec<String>,
}

/// The lines that the `line` resources of the run put into each file.
#[derive(Clone, Default)]
struct DeclaredLines(HashMap<PathBuf, Vec<String>>);

impl Desired for Editor {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let unplaced = self.unplaced_line();
        if unplaced.is_some_and(|(line, pattern)| counts::has_only(host, &self.path, line, pattern))
        {
            return Ok(Change::none());
        }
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
        let remarks = self.edit(host, &mut file)?;
        for warning in &remarks.warnings {
            host.warn(warning);
        }
        if unplaced.is_some() && !file.is_edited() {
            counts::remember(host, &self.path, &file);
        }
        let options = SaveOptions {
            is_secret: self.is_secret,
            validate: self.validate.clone(),
            in_place: self.in_place,
            ..SaveOptions::default()
        };
        let mut original = file.take_original(host, self.own_lines());
        if let Some(original) = &mut original {
            original.is_scoped = matches!(self.part, Part::Setting(_));
        }
        let mut change = file.save(host, options)?.replacing(original.map(Original::Lines));
        if !change.steps.is_empty() {
            change.actions.extend(remarks.actions);
        }
        Ok(change)
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        declared_edits::declare(host, &self.path, Edit::Part(Box::new(self.clone())));
        if self.is_secret {
            declare_secret(host, &self.path);
        }
        if let Part::Line(Line { text: Some(text), .. }) = &self.part
            && self.is_present
        {
            self.declared_lines(host).push(text.clone());
        }
        Ok(())
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }

    fn writing(&self) -> Writing {
        Writing::new(self.validate.as_ref(), self.in_place)
    }

    fn may_mind(&self, line: &[u8]) -> bool {
        let has = |text: &String| original::contains(line, text);
        match &self.part {
            Part::Line(Line { text, pattern, after, before }) => {
                let mut patterns = [pattern, after, before].into_iter().flatten();
                text.as_ref().is_some_and(|text| text.as_bytes() == line)
                    || patterns.any(|pattern| whole_line::is_match(pattern, line))
            }
            Part::Setting(setting) => {
                has(&setting.name) || setting.section.as_ref().is_some_and(has)
            }
            Part::Block(block) => block.markers.iter().chain(&block.lines).any(has),
        }
    }

    fn owns(&self, _: &Path) -> bool {
        false
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        Ok(edited_paths(host, &self.path))
    }
}

impl Editor {
    fn edit(&self, host: &mut Host, file: &mut TextFile) -> Result<Remarks> {
        match &self.part {
            Part::Line(line) => {
                let dialect = Dialect::of(&self.path, &file.lines, None);
                let edit = LineEdit::new(line, &mut file.lines, dialect);
                if self.is_present {
                    edit.add(self.declared_lines(host))
                } else {
                    Ok(edit.remove())
                }
            }
            Part::Block(block) => {
                let ssh = blocks::Ssh::of(&self.path, &file.lines);
                if self.is_present {
                    block.add_to(&mut file.lines, ssh)
                } else {
                    block.remove_from(&mut file.lines, ssh)
                }
            }
            Part::Setting(setting) => {
                let dialect = Dialect::of(&self.path, &file.lines, setting.section.as_deref());
                let indentation = Indentation::of(&self.path, setting, dialect);
                setting.join_values(&mut file.lines, dialect, indentation)?;
                let mut remarks = if self.is_present {
                    setting.add_to(&mut file.lines, dialect, indentation)?
                } else {
                    setting.remove_from(&mut file.lines, dialect)
                };
                if let Some(other) = includes::overriding_file(host, setting, file, dialect) {
                    let other = other.display();
                    remarks
                        .warnings
                        .push(format!("`{other}` is read first, and sets another value"));
                }
                Ok(remarks)
            }
        }
    }

    /// Returns its line and its `match`, if the line may be anywhere.
    fn unplaced_line(&self) -> Option<(&str, Option<&Regex>)> {
        match &self.part {
            Part::Line(Line { text: Some(text), pattern, after: None, before: None })
                if self.is_present =>
            {
                Some((text, pattern.as_ref()))
            }
            _ => None,
        }
    }

    fn own_lines(&self) -> OwnLines<'_> {
        match &self.part {
            _ if !self.is_present => OwnLines::None,
            Part::Line(line) => OwnLines::With(line.text.as_deref().unwrap_or_default()),
            Part::Setting(setting) => OwnLines::With(&setting.name),
            Part::Block(block) => OwnLines::Between(&block.markers),
        }
    }

    fn declared_lines<'h>(&self, host: &'h mut Host) -> &'h mut Vec<String> {
        host.caches.get::<DeclaredLines>().0.entry(self.path.clone()).or_default()
    }
}

impl Remarks {
    /// For a resource that is to be absent, whose author may have thought of only one line.
    fn count_removed(&mut self, lines: usize) {
        if lines > 1 {
            self.actions.push(format!("removes {lines} lines"));
        }
    }

    /// Warns if the SSH settings from the line `start` on end up in another block.
    fn warn_of_moved_lines(&mut self, lines: &Lines, ssh: Option<blocks::Ssh>, start: usize) {
        self.warnings.extend(ssh.and_then(|ssh| ssh.moved_lines(lines, start)));
    }
}

/// Whether some editors give a file the same lines as they would give its `original`.
pub(super) fn have_same_result(
    host: &mut Host,
    editors: &[Editor],
    path: &Path,
    original: &[u8],
) -> Result<bool> {
    let present = TextFile::open(host, path)?;
    let mut earlier = TextFile::open(host, path)?;
    earlier.lines = Lines::parse(original);
    let mut edited = |mut file: TextFile| -> Result<Vec<Vec<u8>>> {
        for editor in editors {
            editor.edit(host, &mut file)?;
        }
        // The order of added lines depends on when each was declared.
        let mut lines: Vec<_> = file.lines.texts().into_iter().map(<[u8]>::to_vec).collect();
        lines.sort_unstable();
        Ok(lines)
    };
    Ok(edited(present)? == edited(earlier)?)
}

/// Returns the action for lines that go besides the resource's own, if there are any.
pub(super) fn removes_others(lines: usize, which: &str) -> Option<String> {
    match lines {
        0 => None,
        1 => Some(format!("removes 1 other line {which}")),
        _ => Some(format!("removes {lines} other lines {which}")),
    }
}

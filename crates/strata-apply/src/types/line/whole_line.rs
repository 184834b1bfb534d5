//! Finds and edits the lines of a `line`.
//!
//! In a file with [blocks](super::blocks), the resource works in one scope. That is the block into which
//! `after` or `before` leads, and otherwise the global one. With `line = "X11Forwarding no"` and
//! `match = "X11Forwarding"`:
//!
//! ```text
//! X11Forwarding yes        replaced
//! Match User ann
//!     X11Forwarding yes    stays; with `after = "^Match User ann"`, only this one is replaced
//! ```
//!
//! A header, an indented line and a removal by `match` alone say nothing about their scope. They apply
//! to the whole file, with a warning for each block that they change.

use std::ops::Range;

use regex::Regex;

use super::blocks::{self, Scope, Ssh};
use super::dialect::Dialect;
use super::lines::indentation;
use super::marked::outside_blocks;
use super::{Lines, Remarks};
use crate::problem::{Problem, Result};
use crate::schema::line::Line;

pub(super) const SCOPE_HELP: &str =
    "set `after` to the block's first line, or `before = \"^(Match|Host) \"` for a global line";

/// One `line` in one file.
pub(super) struct LineEdit<'e> {
    line: &'e Line,
    lines: &'e mut Lines,
    dialect: Dialect,
    ssh: Option<Ssh>,
    /// The scope of each line, before the edit.
    scopes: Vec<Scope>,
    remarks: Remarks,
}

impl<'e> LineEdit<'e> {
    pub(super) fn new(line: &'e Line, lines: &'e mut Lines, dialect: Dialect) -> Self {
        let ssh = if let Dialect::Ssh(ssh) = dialect { Some(ssh) } else { None };
        let scopes = ssh.map_or_else(|| vec![Scope::Global; lines.len()], |it| it.scopes(lines));
        Self { line, lines, dialect, ssh, scopes, remarks: Remarks::default() }
    }

    /// `declared` has the lines that the resources of this run put into the file.
    pub(super) fn add(mut self, declared: &[String]) -> Result<Remarks> {
        if self.lacks_its_block() {
            return Err(Problem::new("the file has no block that `after` matches")
                .help("add its first line with another `line`, and depend on that"));
        }
        let text = self.text();
        let found = self.find();
        if found.is_empty() {
            self.insert(declared)?;
            self.warn_if_overridden();
            return Ok(self.remarks);
        }
        let mut stale = found.clone();
        stale.retain(|at| self.lines.get(*at) != text);
        if !stale.is_empty() && found.iter().any(|at| self.scopes[*at] != self.scopes[found[0]]) {
            return Err(Problem::new("`match` finds lines in several blocks").help(SCOPE_HELP));
        }
        self.announce(&stale);
        let before = self.lines.len();
        self.lines.replace(&found, |line| line == text, text);
        self.warn_if_overridden();
        match before - self.lines.len() {
            0 => {}
            1 => self.remarks.actions.push("removes 1 other line that matches".to_owned()),
            others => self.remarks.actions.push(format!("removes {others} other lines that match")),
        }
        Ok(self.remarks)
    }

    pub(super) fn remove(mut self) -> Remarks {
        if self.lacks_its_block() {
            return self.remarks;
        }
        let found = self.find();
        self.announce(&found);
        for at in &found {
            if self.is_header(self.lines.get(*at)) {
                self.remarks.warn_of_moved_lines(self.lines, self.ssh, at + 1);
            }
        }
        self.remarks.count_removed(found.len());
        self.lines.remove(&found);
        self.remarks
    }

    fn insert(&mut self, declared: &[String]) -> Result<()> {
        let text = self.text();
        let goes_after = self.line.after.is_some();
        let position = self.position().map(|at| outside_blocks(self.lines, at, goes_after));
        if let Some(ssh) = self.ssh
            && position.is_none()
            && self.is_plain()
        {
            self.require_meant_globally(declared)?;
            ssh.add_global(self.lines, text);
            return Ok(());
        }
        let at = position.unwrap_or(self.lines.len());
        if self.is_header(text) {
            self.remarks.warn_of_moved_lines(self.lines, self.ssh, at);
        } else if at > 0 {
            self.announce(&[at - 1]);
        }
        self.lines.insert(at, text);
        Ok(())
    }

    /// Whether `after` starts as a header does, and matches nothing.
    fn lacks_its_block(&self) -> bool {
        let after = self.line.after.as_ref().map_or("", Regex::as_str);
        let start = after.trim_start_matches('^').split('\\').next().unwrap_or_default();
        self.is_header(start.as_bytes()) && self.position().is_none()
    }

    /// Refuses a line that may be meant for a block. A global `ForceCommand` would lock everyone out.
    fn require_meant_globally(&self, declared: &[String]) -> Result<()> {
        for header in self.lines.find(|line| self.is_header(line)) {
            // An author who indents the lines of a block would have indented this one too.
            let is_indented = self.lines.is_indented(header + 1);
            let is_declared = declared.iter().any(|it| it.as_bytes() == self.lines.get(header));
            if is_declared && !is_indented && self.scopes[header] != Scope::Global {
                let block = blocks::describe(self.lines, header);
                let message = format!("cannot tell whether the line belongs to {block}");
                return Err(Problem::new(message).help(SCOPE_HELP));
            }
        }
        Ok(())
    }

    /// Finds the line itself and those that it replaces, in its scope.
    fn find(&mut self) -> Vec<usize> {
        let Line { text, pattern, .. } = self.line;
        let mut found = self.lines.find(|line| {
            text.as_ref().is_some_and(|text| text.as_bytes() == line)
                || pattern.as_ref().is_some_and(|pattern| is_match(pattern, line))
        });
        if let Some(section) = self.repeated_section() {
            found.retain(|at| section.contains(at));
        }
        let Some(scope) = self.scope() else { return found };
        let first = found.first().map(|at| self.scopes[*at]);
        found.retain(|at| self.scopes[*at] == scope && !self.is_header(self.lines.get(*at)));
        if let Some(Scope::Block(header)) = first
            && found.is_empty()
            && self.position().is_none()
        {
            let block = blocks::describe(self.lines, header);
            self.remarks.warnings.push(format!(
                "{block} has such a line, which stays; to edit that one, set `after`"
            ));
        }
        found
    }

    /// Returns the one `[Peer]` of several into which `after` or `before` leads.
    fn repeated_section(&self) -> Option<Range<usize>> {
        if self.ssh.is_some() || self.dialect.header(self.text()).is_some() {
            return None;
        }
        self.dialect.repeated_section(self.lines, self.position()?.checked_sub(1)?)
    }

    /// Returns `None` for the whole file.
    fn scope(&self) -> Option<Scope> {
        if self.is_header(self.text()) {
            return None;
        }
        match self.position() {
            Some(0) => Some(Scope::Global),
            Some(at) => Some(self.scopes[at - 1]),
            None => self.is_plain().then_some(Scope::Global),
        }
    }

    /// Returns the index for a new line, if `after` or `before` matches.
    fn position(&self) -> Option<usize> {
        let Line { after, before, .. } = self.line;
        let anchor = after.as_ref().or(before.as_ref())?;
        let mut found = self.lines.find(|line| is_match(anchor, line));
        // A setting that is both global and in a block stands for the global one.
        let is_global =
            |at: &usize| self.scopes[*at] == Scope::Global && !self.is_header(self.lines.get(*at));
        if self.is_plain() && found.iter().any(is_global) {
            found.retain(is_global);
        }
        if after.is_some() { found.last().map(|at| at + 1) } else { found.first().copied() }
    }

    /// Names the blocks of these lines.
    fn announce(&mut self, edited: &[usize]) {
        let mut scopes: Vec<_> = edited.iter().map(|at| self.scopes[*at]).collect();
        scopes.dedup();
        for scope in scopes {
            let Scope::Block(header) = scope else { continue };
            let block = blocks::describe(self.lines, header);
            if self.scope().is_some() {
                self.remarks.actions.push(format!("in {block}"));
            } else {
                self.remarks.warnings.push(format!("this changes {block}"));
            }
        }
    }

    /// OpenSSH takes the first value of most keywords, so a later line has no effect.
    fn warn_if_overridden(&mut self) {
        if let Some(at) = self.ssh.and_then(|ssh| ssh.overriding_line(self.lines, self.text())) {
            let number = at + 1;
            self.remarks.warnings.push(format!(
                "line {number} gives this setting another value first; replace it with `match`"
            ));
        }
    }

    /// Whether the line is written as a global setting is.
    fn is_plain(&self) -> bool {
        self.line.text.is_some() && indentation(self.text()) == 0 && !self.is_header(self.text())
    }

    fn is_header(&self, line: &[u8]) -> bool {
        self.ssh.is_some_and(|ssh| ssh.is_header(line))
    }

    fn text(&self) -> &'e [u8] {
        self.line.text.as_deref().unwrap_or_default().as_bytes()
    }
}

/// Decodes the line first, so that `.` also matches a byte of another encoding.
pub(super) fn is_match(pattern: &Regex, line: &[u8]) -> bool {
    pattern.is_match(&String::from_utf8_lossy(line))
}

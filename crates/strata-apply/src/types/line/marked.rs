//! Finds and replaces the lines of a `block`.
//!
//! ```text
//! 127.0.0.1 localhost
//! # BEGIN cluster
//! 10.0.0.1 web1          only what is between the markers changes
//! # END cluster
//! ```
//!
//! Without exactly one pair of markers, nothing says where the block ends. The resource then fails.

use std::ops::Range;

use super::blocks::{self, Scope, Ssh};
use super::lines::is_content;
use super::whole_line::is_match;
use super::{Lines, Remarks};
use crate::problem::{Problem, Result};
use crate::schema::block::Block;

impl Block {
    pub(super) fn add_to(&self, lines: &mut Lines, ssh: Option<Ssh>) -> Result<Remarks> {
        let mut remarks = Remarks::default();
        let range = match self.find(lines)? {
            Some(range) => range,
            None => self.add_markers(lines, ssh)?,
        };
        let inside = range.start + 1..range.end - 1;
        if inside.clone().map(|at| lines.get(at)).eq(self.lines.iter().map(String::as_bytes)) {
            return Ok(remarks);
        }
        let scope_after = header_above(lines, ssh, range.end);
        lines.remove(&inside.clone().collect::<Vec<_>>());
        for (at, line) in (inside.start..).zip(&self.lines) {
            lines.insert(at, line.as_bytes());
        }
        let end = inside.start + self.lines.len() + 1;
        if header_above(lines, ssh, end) != scope_after {
            remarks.warn_of_moved_lines(lines, ssh, end);
        }
        if let Some(header) = self.enclosing_block(lines, ssh, range.start) {
            remarks.actions.push(format!("in {}", blocks::describe(lines, header)));
        }
        Ok(remarks)
    }

    pub(super) fn remove_from(&self, lines: &mut Lines, ssh: Option<Ssh>) -> Result<Remarks> {
        let mut remarks = Remarks::default();
        let Some(range) = self.find(lines)? else { return Ok(remarks) };
        let scope_after = header_above(lines, ssh, range.end);
        remarks.count_removed(range.len());
        lines.remove(&range.clone().collect::<Vec<_>>());
        if header_above(lines, ssh, range.start) != scope_after {
            remarks.warn_of_moved_lines(lines, ssh, range.start);
        }
        Ok(remarks)
    }

    /// Returns its lines with both markers.
    fn find(&self, lines: &Lines) -> Result<Option<Range<usize>>> {
        let found = |marker: &String| lines.find(|line| line.trim_ascii() == marker.as_bytes());
        let [begins, ends] = self.markers.each_ref().map(found);
        match (&begins[..], &ends[..]) {
            ([], []) => Ok(None),
            ([begin], [end]) if begin < end => Ok(Some(*begin..end + 1)),
            _ => {
                let mut all: Vec<_> = begins.iter().chain(&ends).map(|at| at + 1).collect();
                all.sort_unstable();
                let all: Vec<_> = all.iter().map(usize::to_string).collect();
                let message = format!("the markers are not one pair; see line {}", all.join(", "));
                Err(Problem::new(message)
                    .help("edit the file, so that it has one `BEGIN` and then one `END`"))
            }
        }
    }

    fn add_markers(&self, lines: &mut Lines, ssh: Option<Ssh>) -> Result<Range<usize>> {
        let anchor = self.after.as_ref().or(self.before.as_ref());
        let found = anchor.map_or_default(|it| lines.find(|line| is_match(it, line)));
        let position = if self.after.is_some() {
            found.last().map(|at| at + 1)
        } else {
            found.first().copied()
        };
        let position = position.map(|at| outside_blocks(lines, at, self.after.is_some()));
        let at = position.unwrap_or(lines.len());
        if let (None, Some(header)) = (position, self.enclosing_block(lines, ssh, at)) {
            let message =
                format!("the end of the file belongs to {}", blocks::describe(lines, header));
            return Err(Problem::new(message).help(super::whole_line::SCOPE_HELP));
        }
        lines.insert(at, self.markers[0].as_bytes());
        lines.insert(at + 1, self.markers[1].as_bytes());
        Ok(at..at + 2)
    }

    /// Returns the header of OpenSSH's block to which its first lines belong, if it starts at `at`.
    fn enclosing_block(&self, lines: &Lines, ssh: Option<Ssh>, at: usize) -> Option<usize> {
        let ssh = ssh?;
        let first = self.lines.iter().map(String::as_bytes).find(|it| is_content(it))?;
        match ssh.scopes(lines)[at.checked_sub(1)?] {
            Scope::Block(header) if !ssh.is_header(first) => Some(header),
            _ => None,
        }
    }
}

/// Moves the place for a new line to after or before the markers around it, because their owner would remove that line.
pub(super) fn outside_blocks(lines: &Lines, at: usize, goes_after: bool) -> usize {
    for begin in 0..at {
        let line = str::from_utf8(lines.get(begin)).unwrap_or_default();
        let Some((comment, name)) = line.trim().split_once(" BEGIN ") else { continue };
        let marker = format!("{comment} END {name}");
        let end = (begin..lines.len()).find(|it| lines.get(*it).trim_ascii() == marker.as_bytes());
        if let Some(end) = end.filter(|end| *end >= at) {
            return if goes_after { end + 1 } else { begin };
        }
    }
    at
}

/// Returns the header that applies at a position.
fn header_above(lines: &Lines, ssh: Option<Ssh>, at: usize) -> Option<Vec<u8>> {
    match ssh?.scopes(lines)[at.checked_sub(1)?] {
        Scope::Block(header) => Some(lines.get(header).to_vec()),
        Scope::Global => None,
    }
}

//! Walks the directory tree. One listing of a directory serves all active positions in the pattern.

use std::collections::HashSet;

use super::pattern::{Cursor, Pattern, Segment};
use super::{Candidate, Entry, Kind, Walkable, limit};
use crate::limits::{MAX_DEPTH, MAX_ENTRIES, MAX_MATCHES};
use crate::path::root;

pub(super) fn walk<W: Walkable>(files: &W, pattern: &Pattern) -> Result<Vec<String>, W::Error> {
    let mut walk = Walk { files, pattern, visited: 0, matches: Vec::new() };
    walk.visit(&Candidate::start(root(&pattern.text)), vec![Cursor::START])?;
    Ok(walk.matches)
}

struct Walk<'a, W> {
    files: &'a W,
    pattern: &'a Pattern,
    visited: usize,
    matches: Vec<String>,
}

/// The segments that can match next, grouped by how to search for them.
#[derive(Default)]
struct Ahead {
    /// `**/` segments, which subdirectories inherit.
    recursive: Vec<Cursor>,
    /// Literal and wildcard segments.
    single: Vec<Cursor>,
    /// Alternatives that each get their own walk.
    sequential: Vec<Cursor>,
    needs_listing: bool,
}

impl<W: Walkable> Walk<'_, W> {
    fn visit(&mut self, candidate: &Candidate, cursors: Vec<Cursor>) -> Result<(), W::Error> {
        if candidate.depth > MAX_DEPTH {
            return Err(self.limit("descends too many directories", MAX_DEPTH));
        }
        self.count(1)?;
        let ended = |cursor: &Cursor| self.pattern.segment(*cursor).is_none();
        if cursors.iter().any(ended) {
            self.emit(candidate)?;
        }
        if candidate.kind == Kind::File || cursors.iter().all(ended) {
            return Ok(());
        }
        let ahead = self.look_ahead(cursors);
        if ahead.needs_listing {
            self.visit_entries(candidate, &ahead)?;
        } else {
            self.visit_names(candidate, &ahead.single)?;
        }
        for alternative in ahead.sequential {
            self.visit(candidate, vec![alternative])?;
        }
        Ok(())
    }

    /// As in Ruby, alternatives share one walk after `**/` and are walked separately elsewhere.
    fn look_ahead(&self, cursors: Vec<Cursor>) -> Ahead {
        let mut ahead = Ahead::default();
        let is_recursive =
            |cursor: &Cursor| matches!(self.pattern.segment(*cursor), Some(Segment::Recursive));
        let together = cursors.iter().any(is_recursive);
        let mut seen = HashSet::new();
        let mut stack = cursors;
        stack.reverse();
        while let Some(cursor) = stack.pop() {
            match self.pattern.segment(cursor) {
                Some(_) if !seen.insert(cursor) => {}
                None => {}
                Some(Segment::Recursive) => {
                    ahead.needs_listing = true;
                    ahead.recursive.push(cursor);
                    stack.push(cursor.next());
                }
                Some(Segment::Wild(_)) => {
                    ahead.needs_listing = true;
                    ahead.single.push(cursor);
                }
                Some(Segment::Name(_)) => ahead.single.push(cursor),
                Some(Segment::Alternatives(lists)) => {
                    let each = lists.clone().map(Cursor::of_list);
                    if together {
                        stack.extend(each.rev());
                    } else {
                        ahead.sequential.extend(each);
                    }
                }
            }
        }
        ahead
    }

    /// Literal names need no directory listing.
    fn visit_names(&mut self, candidate: &Candidate, cursors: &[Cursor]) -> Result<(), W::Error> {
        let mut names: Vec<(&str, Vec<Cursor>)> = Vec::new();
        for cursor in cursors {
            let Some(Segment::Name(name)) = self.pattern.segment(*cursor) else {
                continue;
            };
            match names.iter_mut().find(|(known, _)| known == name) {
                Some((_, after)) => after.push(cursor.next()),
                None => names.push((name, vec![cursor.next()])),
            }
        }
        for (name, after) in names {
            self.visit(&candidate.child(name, None), after)?;
        }
        Ok(())
    }

    fn visit_entries(&mut self, candidate: &Candidate, ahead: &Ahead) -> Result<(), W::Error> {
        let Some(mut entries) = self.files.entries(candidate, MAX_ENTRIES - self.visited + 1)?
        else {
            return Ok(());
        };
        self.count(entries.len())?;
        // `.*/a` also matches `./a`, but Ruby omits that under a directory found by a wildcard.
        if ahead.recursive.is_empty() && !candidate.via_listing {
            entries.push(Entry { name: ".".to_owned(), is_utf8: true, kind: Kind::Directory });
        }
        entries.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        for entry in entries {
            let descends = entry.kind == Kind::Directory && !entry.name.starts_with('.');
            let inherited = ahead.recursive.iter().filter(|_| descends).copied();
            let matched = ahead.single.iter().filter(|cursor| self.matches(**cursor, &entry));
            let after: Vec<_> = inherited.chain(matched.map(|cursor| cursor.next())).collect();
            if after.is_empty() {
                continue;
            }
            let kind = entry.kind;
            self.visit(&candidate.child(&entry.into_name(&candidate.path)?, Some(kind)), after)?;
        }
        Ok(())
    }

    fn matches(&self, cursor: Cursor, entry: &Entry) -> bool {
        match self.pattern.segment(cursor) {
            Some(Segment::Name(name)) => *name == entry.name,
            Some(Segment::Wild(wild)) => wild.matches(&entry.name),
            _ => false,
        }
    }

    fn count(&mut self, names: usize) -> Result<(), W::Error> {
        self.visited += names;
        if self.visited > MAX_ENTRIES {
            return Err(self.limit("visits too many entries", MAX_ENTRIES));
        }
        Ok(())
    }

    fn emit(&mut self, candidate: &Candidate) -> Result<(), W::Error> {
        let is_file = match candidate.kind {
            Kind::Unknown => self.files.has_file(&candidate.path)?,
            Kind::File | Kind::FileOrLink => true,
            Kind::Directory => false,
        };
        if is_file {
            if self.matches.len() == MAX_MATCHES {
                return Err(self.limit("matches too many files", MAX_MATCHES));
            }
            self.matches.push(candidate.path.clone());
        }
        Ok(())
    }

    fn limit(&self, excess: &'static str, bound: usize) -> W::Error {
        limit(&self.pattern.text, excess, bound).into()
    }
}

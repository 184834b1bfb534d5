//! Checks that edits had their intended effect, and no other.
//!
//! The check walks the old and the new file together. On the old side it applies the operations, and
//! on both sides it follows YAML aliases. So it notices when an alias that was not touched now means
//! something else, as `*dns` does here once `south` is removed:
//!
//! ```yaml
//! north: &dns 192.0.2.1
//! south: &dns 192.0.2.2
//! backup: *dns
//! ```
//!
//! A merge key is an entry like any other. If it has the same position and the same resolved value,
//! every reader merges the same keys.

use std::collections::{HashMap, HashSet};
use std::ops::Range;

use strata_syntax::{NodeRef, SyntaxKind};

use super::anchors::Anchor;
use super::apply::{Entry, Operation};
use super::change::NewValue;
use super::outline::{Form, Language, Node, Outline};

struct Check<'c> {
    old: &'c Outline,
    new: &'c Outline,
    operations: HashMap<usize, Vec<&'c Operation>>,
    /// The pairs of an old and a new node that were reached. Many aliases can lead to one.
    seen: HashSet<(usize, usize)>,
}

/// A child that a node must have afterwards.
enum Child<'c> {
    Kept(usize),
    Added(&'c Entry),
}

impl Outline {
    /// Whether `new` is this file with the operations applied.
    pub(super) fn becomes(&self, new: &Self, operations: &[(usize, Operation)]) -> bool {
        let mut check = Check { old: self, new, operations: HashMap::new(), seen: HashSet::new() };
        for (id, operation) in operations {
            check.operations.entry(*id).or_default().push(operation);
        }
        check.is_kept(0, 0) && (self.has_loop() || !new.has_loop())
    }

    /// Whether `new` has each comment of this file, except for those that start in one of the ranges.
    pub(super) fn keeps_comments(&self, new: &Self, mut except: Vec<Range<usize>>) -> bool {
        except.sort_unstable_by_key(|range| range.start);
        let words = |text: &str| text.split_whitespace().collect::<String>();
        let mut available: HashMap<String, usize> = HashMap::new();
        for range in new.comment_ranges() {
            *available.entry(words(&new.text()[range])).or_default() += 1;
        }
        let mut except = except.into_iter().peekable();
        for range in self.comment_ranges() {
            while except.next_if(|it| it.end <= range.start).is_some() {}
            if except.peek().is_some_and(|it| it.contains(&range.start)) {
                continue;
            }
            match available.get_mut(&words(&self.text()[range])) {
                Some(count @ 1..) => *count -= 1,
                _ => return false,
            }
        }
        true
    }

    fn comment_ranges(&self) -> Vec<Range<usize>> {
        if self.language == Language::Json {
            return Vec::new();
        }
        let Some(tree) = &self.tree else {
            return strata_codec::yaml::Outline::new(self.text()).comments;
        };
        let comments = tree.root().leaves().filter(|leaf| SyntaxKind::is_comment(leaf.kind()));
        comments.map(NodeRef::range).collect()
    }
}

impl<'c> Check<'c> {
    fn is_kept(&mut self, old: usize, new: usize) -> bool {
        // A new value for an alias replaces the alias, and not what it stands for.
        let mut operations = self.operations.get(&old).into_iter().flatten();
        let is_replaced = operations.any(|it| matches!(it, Operation::Replace(_)));
        let old = if is_replaced { old } else { self.old.resolved(old) };
        let new = self.new.resolved(new);
        if !self.seen.insert((old, new)) {
            return true;
        }
        let mut added = Vec::new();
        for operation in self.operations.get(&old).cloned().unwrap_or_default() {
            match operation {
                Operation::Replace(value) => return self.is_value(value, old, new),
                Operation::Add(entry) => added.push(entry),
                Operation::Remove(_) | Operation::Rename(_) => {}
            }
        }
        // Only an alias of a key is still unresolved.
        if let Some(name) = self.old.alias_name(old) {
            return self.is_aliased(name, old, new);
        }
        let was_null = self.old.nodes[old].is_null() && !added.is_empty();
        if !was_null && !is_alike((self.old, old), (self.new, new)) {
            return false;
        }
        let mut expected = self.remaining_children(old);
        for entry in added {
            // Only the names of a block are all on one level.
            let count = if entry.value.is_block() { entry.names.len() } else { 1 };
            expected.push((&entry.names[..count.min(entry.names.len())], Child::Added(entry)));
        }
        let mut actual = self.new.nodes[new].children.clone();
        // In a body, a new attribute goes before the blocks.
        expected.sort_by_key(|(_, child)| match child {
            Child::Kept(id) => self.old.nodes[*id].form == Form::Body,
            Child::Added(entry) => entry.value.is_block(),
        });
        actual.sort_by_key(|id| self.new.nodes[*id].form == Form::Body);
        expected.len() == actual.len()
            && expected.into_iter().zip(actual).all(|((names, child), id)| {
                names == self.new.nodes[id].names
                    && match child {
                        Child::Kept(kept) => self.has_same_key(kept, id) && self.is_kept(kept, id),
                        Child::Added(entry) => self.is_entry(entry, old, id),
                    }
            })
    }

    fn remaining_children(&self, id: usize) -> Vec<(&'c [String], Child<'c>)> {
        let mut children = Vec::new();
        for &child in &self.old.nodes[id].children {
            let mut names = Some(&self.old.nodes[child].names);
            for operation in self.operations.get(&child).into_iter().flatten() {
                match operation {
                    Operation::Remove(_) => names = None,
                    Operation::Rename(new) => names = Some(new),
                    Operation::Replace(_) | Operation::Add(_) => {}
                }
            }
            children.extend(names.map(|names| (&names[..], Child::Kept(child))));
        }
        children
    }

    /// Compares two keys of the same name, which can still differ in their types and their aliases.
    fn has_same_key(&mut self, old: usize, new: usize) -> bool {
        let mut operations = self.operations.get(&old).into_iter().flatten();
        if !self.old.is_yaml() || operations.any(|it| matches!(it, Operation::Rename(_))) {
            return true;
        }
        if !self.is_key_written_alike(old, new) {
            return false;
        }
        // A key follows a new value of its anchor, if it stays a scalar and can hide no merged key.
        let name = self.new.aliased_key(new);
        if name != self.old.aliased_key(old)
            && (matches!(name, None | Some("<<"))
                || self.new.is_in_merge(self.new.nodes[new].parent))
        {
            return false;
        }
        let mut anchors =
            self.old.aliases_in_key(old).into_iter().zip(self.new.aliases_in_key(new));
        anchors.all(|(old, new)| old.is_none() || self.is_same_anchor(old, new))
    }

    fn is_key_written_alike(&self, old: usize, new: usize) -> bool {
        self.old.nodes[old].names == self.new.nodes[new].names
            && self
                .old
                .written_key(old)
                .split_whitespace()
                .eq(self.new.written_key(new).split_whitespace())
    }

    fn is_same_anchor(&mut self, old: Option<Anchor>, new: Option<Anchor>) -> bool {
        match old.zip(new) {
            Some((Anchor::Value(old), Anchor::Value(new))) => self.is_kept(old, new),
            Some((Anchor::Key(old), Anchor::Key(new))) => self.is_key_written_alike(old, new),
            _ => false,
        }
    }

    /// Whether the resolved node `new` is what an alias means at the end of the old node `place`.
    fn is_aliased(&mut self, name: &str, place: usize, new: usize) -> bool {
        let expected = self.old.anchor_before(name, place, self.old.nodes[place].range.end);
        let actual = match self.new.alias_name(new) {
            Some(name) => self.new.anchor_before(name, new, self.new.nodes[new].range.end),
            None => Some(Anchor::Value(new)),
        };
        self.is_same_anchor(expected, actual)
    }

    fn is_entry(&mut self, entry: &Entry, parent: usize, mut new: usize) -> bool {
        for name in entry.names.iter().skip(1).filter(|_| !entry.value.is_block()) {
            match self.new.nodes[new].children[..] {
                [only] if self.new.nodes[only].names == [name.as_str()] => new = only,
                _ => return false,
            }
        }
        let origin = entry.origin.as_ref().filter(|_| self.old.tree.is_none());
        let keeps_key = origin.is_some_and(|origin| origin.key.is_some());
        match origin.and_then(|origin| self.old.node_at(&origin.path)) {
            Some(moved) => {
                (!keeps_key || self.has_same_key(moved, new)) && self.is_kept(moved, new)
            }
            None => self.is_value(&entry.value, parent, new),
        }
    }

    /// HCL has one way to read a value, and that of a new one was checked when it was written.
    fn is_value(&mut self, value: &NewValue, place: usize, new: usize) -> bool {
        let given = match self.old.language {
            Language::Hcl => return true,
            Language::Yaml => Outline::yaml_value(value),
            Language::Json => Outline::json_value(value),
        };
        given.is_ok_and(|given| self.is_given(&given, 0, place, new))
    }

    /// Compares a node of a new value. An alias in it means an anchor at or before its `place`.
    fn is_given(&mut self, given: &Outline, id: usize, place: usize, new: usize) -> bool {
        let (id, new) = (given.resolved(id), self.new.resolved(new));
        let node = &given.nodes[id];
        if let Some(name) = given.alias_name(id) {
            return self.is_aliased(name, place, new);
        }
        let actual = &self.new.nodes[new];
        // A string may get other quotes.
        is_same_form(node, actual)
            && node.children.len() == actual.children.len()
            && node.children.iter().zip(&actual.children).all(|(child, other)| {
                given.nodes[*child].names == self.new.nodes[*other].names
                    && self.is_given(given, *child, place, *other)
            })
    }
}

/// Compares two nodes without their children.
fn is_alike((old, old_id): (&Outline, usize), (new, new_id): (&Outline, usize)) -> bool {
    let (before, after) = (&old.nodes[old_id], &new.nodes[new_id]);
    let (old_text, new_text) =
        (&old.text()[before.value.clone()], &new.text()[after.value.clone()]);
    // Without quotes, a string such as `yes` is something else in YAML 1.1.
    let is_plain = |text: &str| !text.starts_with(['"', '\'', '|', '>']);
    is_same_form(before, after)
        && match &before.form {
            Form::Opaque if before.children.is_empty() => old_text == new_text,
            // `010` and `10` are the same number only in YAML 1.2.
            Form::Scalar(value) if value.as_str().is_none() && !value.is_null() => {
                old_text == new_text
            }
            Form::Scalar(_) => is_plain(old_text) == is_plain(new_text),
            _ => true,
        }
}

fn is_same_form(a: &Node, b: &Node) -> bool {
    a.tag == b.tag
        && match (&a.form, &b.form) {
            (Form::Map(_), Form::Map(_)) | (Form::List(_), Form::List(_)) => true,
            (one, other) => one == other,
        }
}

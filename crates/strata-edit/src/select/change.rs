//! Decides what a change does to which parts of a file.

use std::collections::HashMap;
use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};

use super::Found;
use super::apply::Operation;
use super::outline::{Form, Outline};
use super::search::Match;
use super::selector::{Segment, Selector};
use super::set::Additions;

/// What to do with the parts that a path selects.
#[derive(Clone, Debug)]
pub enum Change {
    /// Replaces the value, or adds it if its block, map or list exists. Missing maps and lists are added too.
    Set(NewValue),
    /// Like `Set`, but adds nothing at the top level of the file.
    SetInside(NewValue),
    /// Replaces the value only where it exists.
    Replace(NewValue),
    /// Removes it with its line. Comments on other lines stay.
    Remove,
    /// Renames or moves it, with its comments. Wildcards stand for what they matched in the source.
    Move(Selector),
}

/// The value of a [`Change`]. `Debug` does not show it, because it may be a secret.
#[derive(Clone)]
pub struct NewValue {
    pub(super) text: String,
    pub(super) kind: Kind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Source,
    Typed,
    String,
    Block,
}

impl NewValue {
    /// An expression, or a value of YAML or JSON, in the file's own syntax. It replaces a YAML tag too.
    pub fn source(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: Kind::Source }
    }

    /// Like [`Self::source`], for text whose quotes a shell may have removed.
    ///
    /// A word, a date or a number such as `1.10` is a string, and so is any scalar in place of a string.
    /// Text that could mean two things in its place is an error. A YAML tag stays.
    pub fn typed(text: impl Into<String>) -> Self {
        Self { kind: Kind::Typed, ..Self::source(text) }
    }

    /// A string, which gets the quotes it needs.
    pub fn string(text: impl Into<String>) -> Self {
        Self { kind: Kind::String, ..Self::source(text) }
    }

    /// The body of an HCL block in its braces. The missing steps of the path are its type and labels.
    pub fn block(text: impl Into<String>) -> Self {
        Self { kind: Kind::Block, ..Self::source(text) }
    }

    pub(super) fn is_string(&self) -> bool {
        self.kind == Kind::String
    }

    pub(super) fn is_block(&self) -> bool {
        self.kind == Kind::Block
    }
}

impl std::fmt::Debug for NewValue {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("NewValue").field("kind", &self.kind).finish_non_exhaustive()
    }
}

/// The result of [`Outline::change`].
#[derive(Clone)]
pub struct Changed {
    /// The whole new text.
    pub text: String,
    /// The number of places that the path selected.
    pub count: usize,
    /// The changes whose effect looks unintended.
    pub warnings: Diagnostics,
}

impl Outline {
    /// Applies a change to everything that a path selects, or fails without a result.
    ///
    /// A path without a wildcard must select only one place, even among repeated blocks. A place that cannot
    /// take a new value is an error.
    pub fn change(&self, selector: &Selector, change: &Change) -> Result<Changed, Diagnostics> {
        self.change_where(selector, change, &mut |_| true)
    }

    /// Like [`Self::change`], within the parts that `is_chosen` accepts. See [`Self::find_where`].
    pub fn change_where(
        &self,
        selector: &Selector,
        change: &Change,
        is_chosen: &mut dyn FnMut(Found<'_>) -> bool,
    ) -> Result<Changed, Diagnostics> {
        let selector = &self.respelled(selector);
        let mut all = self.search(&selector.0);
        // A match that ends before the last wildcard has no part that could be chosen.
        all.retain(|it| {
            it.missing.iter().any(Segment::is_wildcard)
                || is_chosen(Found { outline: self, id: it.chosen })
        });
        let (found, mut missing): (Vec<_>, Vec<_>) =
            all.into_iter().partition(|it| it.missing.is_empty());
        // Among repeated blocks or documents, the path means the one that has the most of it.
        let mut least: HashMap<String, usize> = HashMap::new();
        for it in found.iter().chain(&missing) {
            let least = least.entry(choices(it)).or_insert(usize::MAX);
            *least = it.missing.len().min(*least);
        }
        missing.retain(|it| least[&choices(it)] == it.missing.len());
        self.check_whole(&found)?;
        self.check_distinct(&found, selector)?;
        let mut warnings = Diagnostics::new();
        let mut operations = Vec::new();
        let mut matches = found.clone();
        match change {
            Change::Set(value) | Change::SetInside(value) | Change::Replace(value) => {
                let additions = Additions::of(change, selector);
                let plan = self.plan_set(&found, missing, value, additions)?;
                operations = plan.operations;
                matches.extend(plan.added);
                self.check_distinct(&matches, selector)?;
            }
            Change::Remove => {
                operations.extend(found.iter().map(|it| (it.node, Operation::Remove(false))));
            }
            Change::Move(_) => {}
        }
        let replaced = operations.iter().filter_map(|(id, it)| self.replaced_by(*id, it)).collect();
        let new = match change {
            Change::Move(to) => self.moved(&found, [selector, to])?,
            _ => self.apply(operations)?,
        };
        if new.as_ref().is_some_and(|new| !self.keeps_comments(new, replaced)) {
            let error =
                self.error("edit-refused", matches[0].node, "the change would drop a comment");
            return Err(error.hint("make this change by hand").into());
        }
        if self.is_yaml() && !matches!(change, Change::Remove) {
            warnings.extend(matches.iter().find_map(|it| self.overridden(it.node)));
        }
        let text = new.as_ref().unwrap_or(self).text().to_owned();
        Ok(Changed { text, count: matches.len(), warnings })
    }

    /// Suggests a path for one that selects nothing.
    pub fn similar(&self, selector: &Selector) -> Option<String> {
        let matches = self.search(&selector.0);
        let Match { node, missing, .. } = matches.iter().min_by_key(|it| it.missing.len())?;
        let children = self.nodes[*node].children.iter().map(|id| Found { outline: self, id: *id });
        let close = children.filter(|child| {
            let mut differing = child.names().iter().zip(*missing).filter(|(name, it)| !it.matches(name));
            matches!((differing.next(), differing.next()), (Some((name, Segment::Name(wanted))), None) if did_you_mean(wanted, [name.as_str()]).is_some())
        });
        close.map(Found::path).next()
    }

    pub(super) fn error(
        &self,
        code: &'static str,
        id: usize,
        message: impl Into<String>,
    ) -> Diagnostic {
        let node = &self.nodes[id];
        let name =
            if node.key.is_empty() { node.range.start..node.range.start } else { node.key.clone() };
        Diagnostic::error(code, message).at(self.file.span(name), "")
    }

    pub(super) fn path(&self, id: usize) -> String {
        Found { outline: self, id }.path()
    }

    /// Returns the text that an operation takes away, with the comments in it.
    fn replaced_by(&self, id: usize, operation: &Operation) -> Option<Range<usize>> {
        let node = &self.nodes[id];
        let end = self.line_end(node.range.end);
        match (operation, &node.form) {
            (Operation::Remove(_), _) => Some(self.line_start(node.range.start)..end),
            (Operation::Replace(_), Form::Map(false) | Form::List(false)) => {
                Some(self.line_end(node.head_end).min(node.value.start)..end)
            }
            (Operation::Replace(_), _) => Some(node.value.clone()),
            _ => None,
        }
    }

    fn check_whole(&self, found: &[Match<'_>]) -> Result<(), Diagnostics> {
        let Some(partial) = found.iter().find(|it| it.is_partial) else { return Ok(()) };
        let error =
            self.error("edit-ambiguous", partial.node, "the path lacks a label of this block");
        Err(error.hint(format!("write `{}`, or `*` for any label", self.path(partial.node))).into())
    }

    fn check_distinct(
        &self,
        matches: &[Match<'_>],
        selector: &Selector,
    ) -> Result<(), Diagnostics> {
        let mut firsts = HashMap::new();
        let Some((first, second)) =
            matches.iter().find_map(|it| Some((firsts.insert(choices(it), it.node)?, it.node)))
        else {
            return Ok(());
        };
        let path = self.path(second);
        let hint = if path.contains('[') {
            format!("add an index as in `{path}`, or `[*]` for all")
        } else {
            "the file has this key twice; remove one".to_owned()
        };
        Err(self
            .error("edit-ambiguous", second, format!("`{selector}` leads to several places"))
            .label(self.file.span(self.nodes[first].key.clone()), "this is another")
            .hint(hint)
            .into())
    }
}

fn choices(it: &Match<'_>) -> String {
    Selector(it.choices.clone()).to_string()
}

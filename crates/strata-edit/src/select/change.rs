//! Decides what a change does to which parts of a file.

use std::collections::HashMap;
use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};

use super::Found;
use super::apply::{Entry, Operation};
use super::lines::Comments;
use super::outline::{Form, Language, Outline};
use super::search::Match;
use super::selector::{Segment, Selector};
use super::{hcl, json};

/// What to do with the parts that a path selects.
#[derive(Clone, Debug)]
#[non_exhaustive]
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
    String,
    Block,
}

impl NewValue {
    /// An expression, or a value of YAML or JSON, in the file's own syntax.
    pub fn source(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: Kind::Source }
    }

    /// A string, which gets the quotes it needs.
    pub fn string(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: Kind::String }
    }

    /// The body of an HCL block in its braces. The missing steps of the path are its type and labels.
    pub fn block(text: impl Into<String>) -> Self {
        Self { text: text.into(), kind: Kind::Block }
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
#[non_exhaustive]
pub struct Changed {
    /// The whole new text.
    pub text: String,
    /// The number of places that the path selected.
    pub count: usize,
    /// The places that were left out, and values that look unintended.
    pub warnings: Diagnostics,
}

impl Outline {
    /// Applies a change to everything that a path selects, or fails without a result.
    ///
    /// A path without a wildcard must select only one place, even among repeated blocks.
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
        let (mut warnings, mut operations) = (Diagnostics::new(), Vec::new());
        let mut matches = found.clone();
        match change {
            Change::Set(value) | Change::SetInside(value) | Change::Replace(value) => {
                operations
                    .extend(found.iter().map(|it| (it.node, Operation::Replace(value.clone()))));
                self.check_merges_survive(&found, value)?;
                let may_add = |it: &Match<'_>| match change {
                    Change::SetInside(_) => it.missing.len() < selector.0.len(),
                    _ => matches!(change, Change::Set(_)),
                };
                for it in missing.into_iter().filter(may_add) {
                    self.check_not_merged(&it)?;
                    match self.entry(&it, value) {
                        Ok(entry) => {
                            operations.push((it.node, Operation::Add(entry)));
                            matches.push(it);
                        }
                        Err(warning) => warnings.extend(warning.map(|it| *it)),
                    }
                }
                let surprise = found.iter().find_map(|it| self.surprise(it.node, value));
                let lost_zero = || matches.iter().find_map(|it| self.lost_zero(it.node, value));
                warnings.extend(surprise.or_else(lost_zero));
            }
            Change::Remove => {
                operations.extend(found.iter().map(|it| (it.node, Operation::Remove(false))));
            }
            Change::Move(_) => {}
        }
        self.check_distinct(&matches, selector)?;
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

    fn check_merges_survive(
        &self,
        found: &[Match<'_>],
        value: &NewValue,
    ) -> Result<(), Diagnostics> {
        // An invalid value is reported when it is written.
        let Some(new) = Self::yaml_value(value).ok().filter(|_| self.is_yaml()) else {
            return Ok(());
        };
        let Some(merged) = found.iter().find(|it| self.would_break_merge(it.node, &new)) else {
            return Ok(());
        };
        let message = "other maps merge this one, and the new value would take away keys of theirs";
        Err(self
            .error("edit-refused", merged.node, message)
            .hint("make this change by hand")
            .into())
    }

    /// Refuses a new key that would hide values that were not named, through `<<`.
    fn check_not_merged(&self, at: &Match<'_>) -> Result<(), Diagnostics> {
        match at.missing {
            [Segment::Name(name) | Segment::Digit(name), _, ..]
                if self.is_merged_into(at.node, name) =>
            {
                let message =
                    format!("`{name}` comes from `<<`, and a new `{name}` would hide all of it");
                let hint = format!("change it at its anchor, or set `{name}` here as a whole");
                Err(self.error("edit-refused", at.node, message).hint(hint).into())
            }
            [Segment::Name(name) | Segment::Digit(name), ..]
                if self.would_hide_elsewhere(at.node, name) =>
            {
                let message =
                    format!("a new `{name}` here would replace that of a map that merges this one");
                Err(self
                    .error("edit-refused", at.node, message)
                    .hint("make this change by hand")
                    .into())
            }
            _ => Ok(()),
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
        Err(self
            .error("edit-ambiguous", second, format!("`{selector}` leads to several places"))
            .label(self.file.span(self.nodes[first].key.clone()), "this is another")
            .hint(format!("add an index as in `{}`, or `[*]` for all", self.path(second)))
            .into())
    }

    /// Returns a list that has only this value. An invalid value stays, and is reported when it is written.
    fn list_of(&self, value: &NewValue, is_bracketed: bool) -> NewValue {
        let list = match self.language {
            Language::Hcl => hcl::list_of(value),
            Language::Yaml => Self::yaml_list_of(value, is_bracketed),
            Language::Json => json::written(value).map(|element| format!("[{element}]")),
        };
        list.map_or_else(|_| value.clone(), NewValue::source)
    }

    /// Describes the entry that is missing at a match. Without one, a warning may say why.
    pub(super) fn entry(
        &self,
        at: &Match<'_>,
        value: &NewValue,
    ) -> Result<Entry, Option<Box<Diagnostic>>> {
        let node = &self.nodes[at.node];
        let name = |step: &Segment| step.name().map(str::to_owned);
        // For `ports[+]` without any `ports`, the entry is `ports` with a list of one.
        let (missing, value) = match at.missing {
            [names @ .., Segment::Append] if !names.is_empty() && !value.is_block() => {
                (names, &self.list_of(value, node.is_bracketed()))
            }
            missing => (missing, value),
        };
        let names: Option<Vec<String>> = missing.iter().map(name).collect();
        let entry = |names| {
            Ok(Entry { names, value: value.clone(), comments: Comments::default(), origin: None })
        };
        let skipped = |message: String, hint: &str| {
            let found = self.error("edit-skipped", at.node, message).hint(hint.to_owned());
            Err(Some(Box::new(Diagnostic {
                severity: strata_diagnostics::Severity::Warning,
                ..found
            })))
        };
        let (path, is_block) = (self.path(at.node), value.is_block());
        match (&node.form, names) {
            (Form::Body, Some(names)) if names.len() == 1 || is_block => entry(names),
            // Most files lack the block that a path starts with.
            (Form::Body, _) if at.node == 0 => Err(None),
            (Form::Body, Some(names)) => skipped(
                format!("`{path}` has no `{}`", names[0]),
                "add it first, with the value `{}`, and with `--block` if it is a block",
            ),
            _ if is_block => Err(None),
            (Form::List(_), None) if at.missing == [Segment::Append] => entry(Vec::new()),
            (_, None) if at.missing == [Segment::Append] && node.is_null() => entry(Vec::new()),
            // A lower layer may have the list, and a map with the key `0` would replace it.
            (_, Some(_)) if starts_map_with_digit(missing, node.is_null()) => skipped(
                format!("this file lacks the list in `{}`", Selector(at.missing.to_vec())),
                "set the list as a whole, or put the digit in quotes if it is a key",
            ),
            (Form::Map(_), Some(names)) => entry(names),
            (_, Some(names)) if node.is_null() => entry(names),
            (Form::Opaque | Form::Scalar(_), _) => {
                skipped(format!("`{path}` is not written as a map or a list"), "set it as a whole")
            }
            _ => Err(None),
        }
    }
}

/// Whether adding these nested keys would make a new map for a single digit, which rather is a position in a list.
fn starts_map_with_digit(steps: &[Segment], is_first_map_new: bool) -> bool {
    let mut of_new_maps = steps.iter().skip(usize::from(!is_first_map_new));
    of_new_maps.any(|step| matches!(step, Segment::Digit(_)))
}

fn choices(it: &Match<'_>) -> String {
    Selector(it.choices.clone()).to_string()
}

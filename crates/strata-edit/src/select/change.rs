//! Decides what a change does to which parts of a file.

use std::collections::HashMap;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};

use super::Found;
use super::apply::{Entry, Operation};
use super::lines::Comments;
use super::outline::{Form, Outline};
use super::search::Match;
use super::selector::{Segment, Selector};

/// What to do with the parts that a path selects.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Change {
    /// Replaces the value, or adds it if its block, map or list exists. Missing maps are added too.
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
    /// An expression or a YAML value, in the file's own syntax.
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
        let (found, mut missing): (Vec<_>, Vec<_>) =
            self.search(&selector.0).into_iter().partition(|it| it.missing.is_empty());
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
                warnings
                    .extend(found.iter().filter_map(|it| self.surprise(it.node, value)).take(1));
                let may_add = |it: &Match<'_>| match change {
                    Change::SetInside(_) => it.missing.len() < selector.0.len(),
                    _ => matches!(change, Change::Set(_)),
                };
                for it in missing.into_iter().filter(may_add) {
                    match self.entry(&it, value) {
                        Ok(entry) => {
                            operations.push((it.node, Operation::Add(entry)));
                            matches.push(it);
                        }
                        Err(warning) => warnings.extend(warning.map(|it| *it)),
                    }
                }
            }
            Change::Remove => {
                operations.extend(found.iter().map(|it| (it.node, Operation::Remove(false))));
            }
            Change::Move(_) => {}
        }
        self.check_distinct(&matches, selector)?;
        let text = match change {
            Change::Move(to) => self.moved(&found, to)?,
            _ => self
                .apply(operations)?
                .map_or_else(|| self.text().to_owned(), |it| it.text().to_owned()),
        };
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

    fn path(&self, id: usize) -> String {
        Found { outline: self, id }.path()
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

    /// Describes the entry that is missing at a match. Without one, a warning may say why.
    fn entry(&self, at: &Match<'_>, value: &NewValue) -> Result<Entry, Option<Box<Diagnostic>>> {
        let node = &self.nodes[at.node];
        let name =
            |it: &Segment| if let Segment::Name(name) = it { Some(name.clone()) } else { None };
        let names: Option<Vec<String>> = at.missing.iter().map(name).collect();
        let entry =
            |names| Ok(Entry { names, value: value.clone(), comments: Comments::default() });
        let skipped = |message: String, hint: &str| {
            let found = self.error("edit-skipped", at.node, message).hint(hint.to_owned());
            Err(Some(Box::new(Diagnostic {
                severity: strata_diagnostics::Severity::Warning,
                ..found
            })))
        };
        let (path, is_block) = (self.path(at.node), value.kind == Kind::Block);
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
            (Form::Map(_), Some(names)) => entry(names),
            (_, Some(names)) if node.is_null() => entry(names),
            (Form::Opaque | Form::Scalar(_), _) => {
                skipped(format!("`{path}` is not written as a map or a list"), "set it as a whole")
            }
            _ => Err(None),
        }
    }

    /// Moves the last match first, so that the paths of the others stay valid.
    fn moved(&self, found: &[Match<'_>], to: &Selector) -> Result<String, Diagnostics> {
        let mut current: Option<Self> = None;
        for source in found.iter().rev() {
            let mut choices = source.choices.iter();
            let filled = to.0.iter().map(|it| match it {
                Segment::Pattern(pattern) => match choices.next()? {
                    Segment::Name(name) => Some(Segment::Name(pattern.replacen('*', name, 1))),
                    index => Some(index.clone()),
                },
                Segment::EachIndex => choices.next().cloned(),
                Segment::Deep => None,
                _ => Some(it.clone()),
            });
            let failed = |message: String| self.error("edit-move", source.node, message);
            let to = Selector(filled.collect::<Option<_>>().ok_or_else(|| {
                failed("the new path has a wildcard that the old one lacks".into())
                    .hint("write the name instead")
            })?);
            let from = self.path(source.node).parse().unwrap_or(Selector(Vec::new()));
            let moved = current.as_ref().unwrap_or(self).move_one(&from, &to);
            current = Some(
                moved.map_err(|why| failed(format!("cannot move `{from}` to `{to}`: {why}")))?,
            );
        }
        Ok(current.as_ref().unwrap_or(self).text().to_owned())
    }

    fn move_one(&self, from: &Selector, to: &Selector) -> Result<Self, String> {
        let id = self.find(from).first().ok_or("an earlier move has changed it")?.id;
        let (node, mut matches) = (&self.nodes[id], self.search(&to.0));
        let is_block = node.form == Form::Body;
        let source = self.dedented(node, node.value.clone());
        let value = if is_block { NewValue::block(source) } else { NewValue::source(source) };
        if matches.iter().any(|it| it.missing.is_empty()) {
            return Err("that exists already".into());
        }
        // Among repeated blocks or documents, a new name stays in the same one.
        let least = matches.iter().map(|it| it.missing.len()).min();
        matches.retain(|it| Some(it.missing.len()) == least);
        let own = matches.iter().find(|it| it.node == node.parent);
        let target = own.or(matches.first().filter(|_| matches.len() == 1));
        let target =
            target.ok_or("it is unclear which block or document is meant; add an index")?;
        let entry =
            self.entry(target, &value).map_err(|_| "its block, map or list does not exist")?;
        let reason = |errors: Diagnostics| {
            errors.into_iter().next().map(|it| it.message).unwrap_or_default()
        };
        let operations = if own.is_some()
            && !node.names.is_empty()
            && (is_block || entry.names.len() == 1)
        {
            vec![(id, Operation::Rename(entry.names))]
        } else if node.range.contains(&self.nodes[target.node].range.start) && target.node >= id {
            return Err("that is inside it".into());
        } else {
            let entry = Entry { comments: self.comments(id).0, ..entry };
            // The addition comes first, because removing could leave an empty parent.
            let added = self.apply(vec![(target.node, Operation::Add(entry))]).map_err(reason)?;
            let added = added.ok_or("nothing changes")?;
            let id = added.find(from).first().ok_or("the new entry has the same path")?.id;
            return added
                .apply(vec![(id, Operation::Remove(true))])
                .map_err(reason)?
                .ok_or_else(String::new);
        };
        self.apply(operations).map_err(reason)?.ok_or_else(String::new)
    }
}

fn choices(it: &Match<'_>) -> String {
    Selector(it.choices.clone()).to_string()
}

//! Parsed paths.

use std::fmt;
use std::sync::OnceLock;

use strata_value::{Key, Value};

use super::limits::Limit;
use super::modifier::Modifier;
use super::parse::Parser;
use super::query::Query;
use super::result::{Found, answer};
use super::search;
use super::warning::{Warning, warnings};

/// A parsed, reusable GJSON path.
///
/// The meaning of a component depends on the data. In an object, `a\.b` is one key; in an array, it
/// is the index `a\` followed by `b`. A path stores both interpretations.
#[derive(Clone)]
pub struct Path {
    text: Box<str>,
    pub(super) gets: Vec<Get>,
    pub(super) steps: Vec<Step>,
    pub(super) root: GetId,
}

/// An index into [`Path::gets`].
pub(super) type GetId = usize;

/// An index into [`Path::steps`].
pub(super) type StepId = usize;

/// A complete path or subpath. `then` is the path applied to its result.
#[derive(Clone, Debug)]
pub(super) enum Get {
    /// `@name:argument`.
    Modifier { modifier: Modifier, then: Option<GetId> },
    /// `!literal`.
    Literal { raw: Box<str>, then: Option<GetId> },
    /// `[path,path]`.
    List { paths: Vec<GetId>, then: Option<GetId> },
    /// `{"key":path,path}`. Keys are stored as quoted JSON strings.
    Object { members: Vec<(Box<str>, GetId)>, then: Option<GetId> },
    /// `..path`, which treats the document as JSON Lines.
    Lines(StepId),
    /// A key, index or query.
    Step(StepId),
    /// A subpath nested deeper than [`MAX_DEPTH`](super::MAX_DEPTH).
    TooDeep,
}

/// One component and its continuation, parsed both for an object and for an array.
#[derive(Clone, Debug)]
pub(super) struct Step {
    pub(super) member: Name,
    pub(super) after_member: Next,
    pub(super) element: Selector,
    pub(super) after_element: Next,
}

/// Selects members of an object.
#[derive(Clone, Debug)]
pub(super) enum Name {
    /// A literal key. Its interned form is cached once it exists.
    Exact(Box<str>, OnceLock<Key>),
    /// A pattern with `*` or `?`.
    Pattern(Box<str>),
}

/// Selects elements of an array.
#[derive(Clone, Debug)]
pub(super) enum Selector {
    /// The component is not an index and does not start with `#`.
    Nothing,
    Index(usize),
    /// `#`: the number of elements.
    Count,
    /// `#.path`: applies `path` to each element and `then` to the list of results.
    Each {
        path: GetId,
        then: Option<GetId>,
    },
    /// `#(…)`, `#(…)#`.
    Query(Box<Query>),
}

/// The continuation after a component.
#[derive(Clone, Copy, Debug)]
pub(super) enum Next {
    End,
    /// `.component`, which descends into the member or element.
    Within(StepId),
    /// `|path`, `.@modifier`, `.[…]` or `.{…}`. Runs even if nothing was found.
    Pipe(GetId),
}

impl Name {
    /// Returns the literal key if it is interned. Otherwise no map can contain it.
    pub(super) fn key(&self) -> Option<Key> {
        let Self::Exact(name, met) = self else { return None };
        met.get().copied().or_else(|| Key::known(name).inspect(|key| _ = met.set(*key)))
    }
}

impl Path {
    /// Parses a path. Every string is valid unless it is too long ([`Limit::Length`]).
    ///
    /// ```
    /// use strata_expr::gjson::Path;
    /// let path = Path::parse(r#"hosts.#(role=="web")#.name"#)?;
    /// let found = path.find(r#"{"hosts":[{"name":"a","role":"web"},{"name":"b","role":"db"}]}"#)?;
    /// assert_eq!(found.unwrap().raw, r#"["a"]"#);
    /// # Ok::<(), strata_expr::gjson::Limit>(())
    /// ```
    pub fn parse(text: &str) -> Result<Self, Limit> {
        let (gets, steps, root) = Parser::parse(text)?;
        Ok(Self { text: text.into(), gets, steps, root })
    }

    /// Returns the path as written.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Reports likely typos, in source order. Such a path is valid but usually finds nothing.
    pub fn warnings(&self) -> Vec<Warning> {
        warnings(&self.text)
    }

    /// Searches JSON text, preserving the original formatting of the match.
    ///
    /// The text is not validated. In malformed JSON, anything before the error can still be found.
    pub fn find(&self, json: &str) -> Result<Option<Found>, Limit> {
        search::in_text(self, json, Found::of)
    }

    /// Searches a value as if it were JSON with sorted keys.
    ///
    /// Unchanged collections are shared, not copied. A top-level number is an integer if its JSON
    /// has no decimal point or exponent. Numbers inside lists and maps are floats
    /// (`conformance/ccm/behaviour.md` §10). The result carries the marks of every value inspected.
    pub fn lookup(&self, root: &Value) -> Result<Option<Value>, Limit> {
        search::in_value(self, root, answer)
    }
}

impl fmt::Debug for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Path").field(&self.text).finish()
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

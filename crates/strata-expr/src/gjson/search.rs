//! Evaluates a path against data.

use strata_value::Value;

use super::limits::{Budget, Limit};
use super::node::{Container, JsonNode};
use super::path::{Get, GetId, Name, Next, Path, Selector, Step, StepId};
use super::query::Query;
use super::scan::Raw;
use super::scan::Scanner;
use super::wildcard;

/// Searches JSON text and converts the match.
pub(super) fn in_text<T>(
    path: &Path,
    json: &str,
    answer: impl FnOnce(&JsonNode<'_>, &Budget) -> Result<Option<T>, Limit>,
) -> Result<Option<T>, Limit> {
    let budget = Budget::default();
    let found =
        Search { path, budget: &budget }.get(path.root, JsonNode::Text(Raw::Borrowed(json)))?;
    answer(&found, &budget)
}

/// Searches a value and converts the match.
pub(super) fn in_value<T>(
    path: &Path,
    root: &Value,
    answer: impl FnOnce(&JsonNode<'_>, &Budget) -> Result<Option<T>, Limit>,
) -> Result<Option<T>, Limit> {
    let budget = Budget::default();
    let found = Search { path, budget: &budget }.get(path.root, JsonNode::Value(root))?;
    answer(&found, &budget)
}

/// A search in progress.
#[derive(Clone, Copy)]
pub(super) struct Search<'a, 'l> {
    pub(super) path: &'a Path,
    pub(super) budget: &'l Budget,
}

/// The outcome of the steps within one value.
struct Progress<'a> {
    found: JsonNode<'a>,
    /// The path to apply next, even if nothing was found.
    pipe: Option<GetId>,
}

impl<'a> Search<'a, '_> {
    pub(super) fn get(self, get: GetId, node: JsonNode<'a>) -> Result<JsonNode<'a>, Limit> {
        self.budget.deeper(|| match &self.path.gets[get] {
            Get::Modifier { modifier, then } => {
                let result = modifier.apply(self.path, node, self.budget)?;
                self.then(*then, result)
            }
            Get::Literal { raw, then } => self.then(*then, JsonNode::Text(Raw::Borrowed(raw))),
            Get::List { paths, then } => {
                let mut elements = Vec::new();
                for path in paths {
                    let found = self.get(*path, node.clone())?;
                    elements.extend(Some(found).filter(|found| !found.is_missing()));
                }
                self.then(*then, self.list(elements)?)
            }
            Get::Object { members, then } => {
                let mut found = Vec::new();
                for (key, path) in members {
                    let value = self.get(*path, node.clone())?;
                    if !value.is_missing() {
                        found.push((JsonNode::Text(Raw::Borrowed(key)), value));
                    }
                }
                self.budget.spend_members(found.len())?;
                self.then(*then, JsonNode::object(found))
            }
            Get::Lines(step) => {
                let lines = self.lines(node)?;
                let mut progress = Progress { found: JsonNode::Missing, pipe: None };
                self.array(&lines, self.step(*step), &mut progress)?;
                self.piped(progress)
            }
            Get::Step(step) => {
                let mut progress = Progress { found: JsonNode::Missing, pipe: None };
                self.within(&node, *step, &mut progress)?;
                self.piped(progress)
            }
            Get::TooDeep => Err(Limit::Depth),
        })
    }

    fn step(self, step: StepId) -> &'a Step {
        &self.path.steps[step]
    }

    fn list(self, elements: Vec<JsonNode<'a>>) -> Result<JsonNode<'a>, Limit> {
        self.budget.spend_members(elements.len())?;
        Ok(JsonNode::list(elements))
    }

    fn then(self, then: Option<GetId>, node: JsonNode<'a>) -> Result<JsonNode<'a>, Limit> {
        match then {
            Some(then) => self.get(then, node),
            None => Ok(node.trim_to_value()),
        }
    }

    fn piped(self, progress: Progress<'a>) -> Result<JsonNode<'a>, Limit> {
        match progress.pipe {
            Some(pipe) => self.get(pipe, progress.found),
            None => Ok(progress.found),
        }
    }

    /// Collects the top-level values of raw text into an array. Any other node is the only element.
    fn lines(self, node: JsonNode<'a>) -> Result<JsonNode<'a>, Limit> {
        let JsonNode::Text(raw) = node else {
            let present = Some(node).filter(|node| !node.is_missing());
            return self.list(present.into_iter().collect());
        };
        self.budget.spend(raw.as_bytes().len())?;
        let mut scanner = Scanner::lines(raw);
        self.list(std::iter::from_fn(|| scanner.element()).map(JsonNode::Text).collect())
    }

    /// Takes one step into an object or array. Returns whether the search is finished.
    fn within(
        self,
        node: &JsonNode<'a>,
        step: StepId,
        progress: &mut Progress<'a>,
    ) -> Result<bool, Limit> {
        self.budget.deeper(|| match node.container(self.budget) {
            Some(Container::Object) => self.object(node, self.step(step), progress),
            Some(Container::Array) => self.array(node, self.step(step), progress),
            None => Ok(false),
        })
    }

    /// Continues the path from a selected member or element.
    fn follow(
        self,
        next: Next,
        child: JsonNode<'a>,
        progress: &mut Progress<'a>,
    ) -> Result<bool, Limit> {
        match next {
            Next::Within(step) => self.within(&child, step, progress),
            Next::End | Next::Pipe(_) => {
                progress.found = child;
                Ok(true)
            }
        }
    }

    /// Finds the first matching member that contains the rest of the path.
    fn object(
        self,
        node: &JsonNode<'a>,
        step: &'a Step,
        progress: &mut Progress<'a>,
    ) -> Result<bool, Limit> {
        if let Next::Pipe(pipe) = step.after_member {
            progress.pipe = Some(pipe);
        }
        if let (Name::Exact(..), Some(map)) = (&step.member, node.map(self.budget)) {
            return match step.member.key().and_then(|key| map.get(key)) {
                Some(value) => self.follow(step.after_member, JsonNode::Value(value), progress),
                None => Ok(false),
            };
        }
        node.each_member(self.budget, &mut |key, value| {
            let meant = match &step.member {
                Name::Exact(name, _) => key.key_text() == **name,
                Name::Pattern(pattern) => wildcard::matches(&key.key_text(), pattern),
            };
            if meant { self.follow(step.after_member, value, progress) } else { Ok(false) }
        })
    }

    fn array(
        self,
        node: &JsonNode<'a>,
        step: &'a Step,
        progress: &mut Progress<'a>,
    ) -> Result<bool, Limit> {
        if let Next::Pipe(pipe) = step.after_element {
            progress.pipe = Some(pipe);
        }
        match &step.element {
            Selector::Nothing => Ok(false),
            Selector::Index(index) => match node.element(*index, self.budget)? {
                JsonNode::Missing => Ok(false),
                element => self.follow(step.after_element, element, progress),
            },
            Selector::Count => {
                progress.found = JsonNode::Count(node.count(self.budget)?);
                Ok(true)
            }
            Selector::Each { path, then } => {
                let mut found = Vec::new();
                for element in node.elements(self.budget)? {
                    let one = self.get(*path, element)?;
                    found.extend(Some(one).filter(|one| !one.is_missing()));
                }
                progress.found = self.list(found)?;
                progress.pipe = then.or(progress.pipe);
                Ok(true)
            }
            Selector::Query(query) => self.query(node, query, progress),
        }
    }

    /// A first-match query ends the search. An all-matches query does not, so a preceding wildcard
    /// moves on to the next member. That member's matches are used only if this one had none.
    fn query(
        self,
        node: &JsonNode<'a>,
        query: &Query,
        progress: &mut Progress<'a>,
    ) -> Result<bool, Limit> {
        let mut all = Vec::new();
        for element in node.elements(self.budget)? {
            if !self.passes(&element, query)? {
                continue;
            }
            progress.pipe = query.then.or(progress.pipe);
            let found = match query.path {
                Some(path) => self.get(path, element)?,
                None => element,
            };
            if !query.all {
                progress.found = found;
                return Ok(true);
            }
            all.extend(Some(found).filter(|found| !found.is_missing()));
        }
        if query.all && progress.found.is_missing() {
            progress.found = self.list(all)?;
        }
        Ok(false)
    }

    /// A scalar has no members, so it only passes a query on the element itself.
    fn passes(self, element: &JsonNode<'a>, query: &Query) -> Result<bool, Limit> {
        if element.container(self.budget).is_some() {
            let subject = self.get(query.subject, element.clone())?;
            return Ok(query.test.passes(&subject.shape(self.budget)));
        }
        Ok(query.on_element && query.test.passes(&element.shape(self.budget)))
    }
}

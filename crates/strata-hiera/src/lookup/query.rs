//! The arguments of Puppet's `lookup`: multiple keys, a merge, a type, overrides and defaults.

use std::borrow::Cow;

use strata_codec::span;
use strata_diagnostics::Diagnostics;
use strata_lookup::{Answer, Dialect, FoundIn, LookupKey, Query};
use strata_merge::Strategy;
use strata_value::{Key, Map, Origin};

use crate::error::{Kind, Outcome, code, error};
use crate::host::Host;
use crate::lookup::invocation::Invocation;
use crate::lookup_options::merge;
use crate::tree::Tree;
use crate::types::{self, Aliases, Mismatch};

#[derive(Clone, Copy)]
pub(crate) enum KeyArg<'k> {
    /// Parsed only if the search reaches this key.
    Text(&'k str),
    Parsed(&'k LookupKey),
}

impl<'k> KeyArg<'k> {
    fn text(self) -> &'k str {
        match self {
            Self::Text(text) => text,
            Self::Parsed(key) => key.as_str(),
        }
    }

    fn read(self, dialect: Dialect) -> Outcome<Cow<'k, LookupKey>> {
        match self {
            Self::Text(text) => LookupKey::parse(text, dialect)
                .map(Cow::Owned)
                .map_err(|diagnostic| Diagnostics::from(*diagnostic)),
            Self::Parsed(key) => Ok(Cow::Borrowed(key)),
        }
    }
}

impl Host<'_> {
    pub(crate) fn find(&self, keys: &[&str], query: &Query<'_>) -> Outcome<Option<Answer>> {
        if let [key] = keys {
            return self.run_query(&[KeyArg::Text(key)], query, &mut Invocation::default());
        }
        let asked: Vec<KeyArg<'_>> = keys.iter().map(|key| KeyArg::Text(key)).collect();
        self.run_query(&asked, query, &mut Invocation::default())
    }

    pub(crate) fn find_key(&self, key: &LookupKey, query: &Query<'_>) -> Outcome<Option<Answer>> {
        self.run_query(&[KeyArg::Parsed(key)], query, &mut Invocation::default())
    }

    pub(crate) fn run_query<'q>(
        &self,
        keys: &[KeyArg<'_>],
        query: &Query<'q>,
        run: &mut Invocation<'q>,
    ) -> Outcome<Option<Answer>> {
        run.overrides = query.overrides;
        run.defaults = query.default_values;
        let merge = query.merge.map(merge::strategy).transpose()?;
        let answer = self.first_found(keys, merge.as_ref(), query, run)?;
        if let (Some(answer), Some(expected)) = (&answer, query.value_type) {
            check_type(self.tree, expected, answer)?;
        }
        Ok(answer)
    }

    fn first_found(
        &self,
        keys: &[KeyArg<'_>],
        merge: Option<&Strategy>,
        query: &Query<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Option<Answer>> {
        let given = |map: Option<&Map>, key: KeyArg<'_>| {
            map.and_then(|m| m.get(Key::new(key.text())).cloned())
        };
        let answer = |key: KeyArg<'_>, value, found_in| {
            Some(Answer { key: key.text().to_owned(), value, found_in })
        };
        for &key in keys {
            if let Some(value) = given(query.overrides, key) {
                return Ok(answer(key, value, FoundIn::Overrides));
            }
            let parsed = key.read(self.dialect)?;
            let found = self
                .search(&parsed, merge, Origin::NONE, run)
                .map_err(|diagnostics| with_path(diagnostics, key.text()))?;
            if let Some(value) = found {
                return Ok(answer(key, value, FoundIn::Data));
            }
        }
        for &key in keys {
            if let Some(value) = given(query.default_values, key) {
                return Ok(answer(key, value, FoundIn::DefaultValues));
            }
        }
        let (Some(&key), Some(default)) = (keys.first(), query.default) else { return Ok(None) };
        Ok(answer(key, default.clone(), FoundIn::Default))
    }
}

fn check_type(tree: &Tree, expected: &str, answer: &Answer) -> Outcome<()> {
    let wrong = |mismatch: &Mismatch, origin: Origin| {
        let message = format!("the value of `{}` has the wrong type: {mismatch}", answer.key);
        let diagnostic = error(Kind::ValueType, message)
            .at(span(origin.or(answer.value.origin())), "the value")
            .path(answer.key.as_str());
        let is_secret = answer.value.contains_marks();
        Diagnostics::from(if is_secret { diagnostic.hide_source() } else { diagnostic })
    };
    let ty = types::parse(expected).map_err(|failure| {
        let message = format!("`{expected}` is not a data type: {failure}");
        Diagnostics::from(
            error(Kind::ValueType, message).hint("use a Puppet type such as `Array[String]`"),
        )
    })?;
    let Err(mismatch) = types::assert(&ty, &answer.value) else { return Ok(()) };
    if Aliases::default().check(expected, &answer.value).is_unresolved {
        let verdict = tree.aliases().check(expected, &answer.value);
        if let Some(problem) = verdict.problems.iter().find(|problem| problem.is_enforced) {
            return Err(wrong(&problem.mismatch, problem.origin));
        }
        if !verdict.is_unresolved {
            return Ok(());
        }
    }
    Err(wrong(&mismatch, Origin::NONE))
}

/// Adds the requested key to each diagnostic: as its path if the error is in the value, or as a
/// note if it is elsewhere, such as in a broken file.
fn with_path(diagnostics: Diagnostics, key: &str) -> Diagnostics {
    let elsewhere = [Kind::Config, Kind::Locations, Kind::Io, Kind::Backend, Kind::LookupOptions];
    let mut all = Diagnostics::new();
    for diagnostic in diagnostics {
        let is_about_value = diagnostic.code.starts_with("hiera-")
            && !elsewhere.iter().any(|kind| code(*kind) == diagnostic.code)
            || diagnostic.code.starts_with("merge-");
        all.push(match diagnostic.path {
            Some(_) => diagnostic,
            None if is_about_value => diagnostic.path(key),
            None => diagnostic.note(format!("while looking up `{key}`")),
        });
    }
    all
}

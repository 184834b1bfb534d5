//! Searches one string for a regular expression or for another string.

use strata_ruby_text::matches::resume;
use strata_ruby_text::{Groups, Pattern, Search};

use super::check_pattern;
use super::match_data::{MATCH_DATA, Match, check_groups};
use crate::core::string;
use crate::runtime::Trace;
use crate::{Result, Text, Value, Vm};

pub(crate) struct Matcher<'a, 'v> {
    vm: &'a Vm<'v>,
    text: &'a Text,
    valid: &'a str,
    /// The `Regexp` or the string.
    given: Value,
    needle: Needle<'a>,
    /// What `$~` gets besides all that the method has read.
    trace: Trace,
}

enum Needle<'a> {
    Pattern(Search<'a>),
    Literal(Text),
}

impl<'a, 'v> Matcher<'a, 'v> {
    pub(crate) fn new(vm: &'a Vm<'v>, given: Value, text: &'a Text) -> Result<Self> {
        let matcher = Self::lenient(vm, given, text)?;
        check_groups(vm, matcher.pattern()).map(|()| matcher)
    }

    /// For a method that uses only the start of a match.
    pub(super) fn lenient(vm: &'a Vm<'v>, given: Value, text: &'a Text) -> Result<Self> {
        let regexp = check_pattern(vm, given)?;
        let valid = vm.valid(text)?;
        vm.spend(text.size() / if text.is_ascii() { 1024 } else { 16 })?;
        let needle = match regexp {
            Some(regexp) => Needle::Pattern(
                Search::new(regexp.pattern.clone(), valid)
                    .ok_or_else(|| vm.unsupported("the case of this letter"))?,
            ),
            None => Needle::Literal(string::operand(vm, text, given)?),
        };
        Ok(Self { vm, text, valid, given, needle, trace: Trace::NONE })
    }

    /// For a method that has not read the pieces of the string.
    pub(crate) fn marking(self, trace: Trace) -> Self {
        Self { trace, ..self }
    }

    fn pattern(&self) -> Option<&Pattern> {
        if let Needle::Pattern(search) = &self.needle { Some(search.pattern()) } else { None }
    }

    pub(crate) fn names(&self) -> &[String] {
        self.pattern().map_or(&[], Pattern::names)
    }

    /// Only a regular expression can be anchored.
    pub(crate) fn groups(&self, from: usize, is_anchored: bool) -> Result<Option<Groups>> {
        let vm = self.vm;
        match &self.needle {
            Needle::Pattern(search) => search.find(
                from,
                is_anchored,
                |steps| vm.spend(steps),
                || vm.unsupported("a search that backtracks this much"),
            ),
            Needle::Literal(needle) => {
                Ok(string::find(vm, self.text, needle, from)?.map(|it| vec![Some(it)]))
            }
        }
    }

    pub(super) fn find(&self, from: usize) -> Result<Option<Match>> {
        Ok(self.groups(from, false)?.map(|groups| self.complete(groups)))
    }

    /// Finds the match that follows another, or the first one.
    pub(crate) fn after(&self, previous: Option<&Match>) -> Result<Option<Match>> {
        let from = previous.map_or(0, |it| resume(self.valid, &it.whole()));
        if from > self.valid.len() { Ok(None) } else { self.find(from) }
    }

    /// Finds the first match at or after an offset, and sets `$~`.
    pub(crate) fn first(&self, from: usize) -> Result<Option<Match>> {
        let found = self.find(from)?;
        self.publish(found.as_ref());
        Ok(found)
    }

    /// Finds the last match that starts at or before an offset, and sets `$~`.
    pub(crate) fn last(&self, from: usize) -> Result<Option<Match>> {
        if from > 0 && self.pattern().is_some_and(|it| it.source().contains(r"\G")) {
            return Err(self.vm.unsupported(r"`\G` in a backward search"));
        }
        let mut found = None;
        for start in (0..=from).rev().filter(|it| self.valid.is_char_boundary(*it)) {
            if let Some(groups) = self.groups(start, true)? {
                found = Some(self.complete(groups));
                break;
            }
        }
        self.publish(found.as_ref());
        Ok(found)
    }

    /// Sets `$~`, and returns it.
    pub(crate) fn publish(&self, found: Option<&Match>) -> Value {
        let data = found.map(|it| self.vm.wrap(&MATCH_DATA, it.clone()));
        let data = self.vm.tainted(data.into(), self.trace);
        self.vm.set_last_match(data);
        data
    }

    fn complete(&self, groups: Groups) -> Match {
        Match {
            text: self.text.clone(),
            regexp: self.pattern().map(|it| (self.given, it.clone())),
            groups,
        }
    }
}

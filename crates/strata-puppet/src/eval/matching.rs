//! Comparisons, `=~`, `in`, `case` and selectors. Their answer is `None` if an opaque value decides.

use std::cmp::Ordering;

use strata_diagnostics::Span;
use strata_puppet_types::{Groups, Pattern, Version, VersionRange};
use strata_ruby_text::Fidelity;
use strata_value::Value;

use super::Evaluator;
use super::stop::{Outcome, Stop};
use crate::ast::{Choice, Expr, Form, Operator};
use crate::opaque;
use crate::value::compare::{self, equals, order};
use crate::value::{self, UNDEF, View, key_value, secrecy, type_phrase, view};

type Answer = Outcome<Option<bool>>;

impl Evaluator<'_> {
    #[inline(never)]
    pub(super) fn binary(
        &mut self,
        operator: Operator,
        operands: &[Expr],
        span: Span,
    ) -> Outcome<Value> {
        let mut left = self.eval(&operands[0])?;
        for operand in &operands[1..] {
            if let (Operator::Match, Form::Type(written)) = (operator, &operand.kind)
                && let Some(answer) = self.written_type(written, operand.span)?.test(&left)
            {
                // This saves finding the type again by its text.
                self.spend_on(&left, span)?;
                left = self.answer(Some(answer), "", &[&left], span);
                continue;
            }
            let right = match operator {
                Operator::Match | Operator::NoMatch => self.eval_as_matcher(operand)?,
                _ => self.eval(operand)?,
            };
            self.spend_on(&left, span)?;
            if operator != Operator::In {
                self.spend_on(&right, span)?;
            }
            let answer = match operator {
                Operator::Equal => self.is_equal(&left, &right, span)?,
                Operator::NotEqual => self.is_equal(&left, &right, span)?.map(|it| !it),
                Operator::Match => self.match_operator(&left, &right, span)?,
                Operator::NoMatch => self.match_operator(&left, &right, span)?.map(|it| !it),
                Operator::In => self.includes(&right, &left, span)?,
                Operator::Less | Operator::LessOrEqual => {
                    self.is_below(&left, &right, operator == Operator::Less, span)?
                }
                Operator::Greater | Operator::GreaterOrEqual => {
                    self.is_below(&right, &left, operator == Operator::Greater, span)?
                }
                _ => {
                    left = self.arithmetic(operator, &left, &right, span)?;
                    continue;
                }
            };
            left = self.answer(
                answer,
                "comparison",
                &[&left, &value::integer(operator as usize), &right],
                span,
            );
        }
        Ok(left)
    }

    /// The operator takes two types for equal if they have the same instances.
    fn is_equal(&mut self, left: &Value, right: &Value, span: Span) -> Answer {
        let (View::Type(_), View::Type(_)) = (view(left), view(right)) else {
            return Ok(equals(left, right));
        };
        Ok(compare::all([self.is_subtype(left, right, span)?, self.is_subtype(right, left, span)?]))
    }

    fn is_below(&mut self, low: &Value, high: &Value, is_strict: bool, span: Span) -> Answer {
        if let Some(order) = order(low, high) {
            // Whether a time loses its fraction here depends on the side that the integer is on.
            if order.is_eq()
                && matches!(
                    (view(low), view(high)),
                    (View::Int(_), View::Other(..)) | (View::Other(..), View::Int(_))
                )
            {
                return Ok(None);
            }
            return Ok(Some(order == Ordering::Less || order == Ordering::Equal && !is_strict));
        }
        match (view(low), view(high)) {
            (View::Type(_), View::Type(_)) if is_strict => {
                let differs = self.is_subtype(high, low, span)?.map(|it| !it);
                Ok(compare::all([self.is_subtype(low, high, span)?, differs]))
            }
            (View::Type(_), _) | (_, View::Type(_)) => self.is_subtype(low, high, span),
            (View::Opaque | View::Other(..) | View::Reference(_), _)
            | (_, View::Opaque | View::Other(..) | View::Reference(_)) => Ok(None),
            _ => {
                let message =
                    format!("cannot compare {} with {}", type_phrase(low), type_phrase(high));
                Err(Stop::error(span, message))
            }
        }
    }

    fn match_operator(&mut self, left: &Value, right: &Value, span: Span) -> Answer {
        match (view(left), view(right)) {
            (_, View::Type(_) | View::Reference(_) | View::Other("semverrange", _)) => {
                self.matches(left, right, span)
            }
            (View::String(_) | View::Opaque, View::Regexp(source) | View::String(source)) => {
                self.search(left, source, span)
            }
            (_, View::Opaque) => {
                self.scopes.current_mut().local.groups =
                    Some(opaque::derived("=~", &[left, right]));
                Ok(None)
            }
            (_, View::Regexp(_) | View::String(_)) => Err(Stop::error(
                span,
                format!("only a String can match a pattern, not {}", type_phrase(left)),
            )),
            _ => Err(Stop::error(span, format!("cannot match against {}", type_phrase(right)))),
        }
    }

    /// Matches a value against an option of `case`, or of a selector.
    pub(crate) fn matches(&mut self, value: &Value, option: &Value, span: Span) -> Answer {
        Ok(match (view(value), view(option)) {
            (_, View::Default) => Some(true),
            (_, View::Type(text)) => {
                let answer = self.type_named(text, span)?.test(value);
                answer.filter(|fits| !fits || !value::is_inferred(option))
            }
            (View::String(_) | View::Opaque, View::Regexp(source)) => {
                self.search(value, source, span)?
            }
            (View::Opaque, _) | (_, View::Opaque)
                if opaque::is_any(value) || opaque::is_any(option) =>
            {
                None
            }
            (_, View::Regexp(_)) | (View::String(_), View::Reference(_)) => Some(false),
            (View::Array(values), View::Array(options)) if values.len() == options.len() => {
                let mut answers = Vec::new();
                for (value, option) in values.iter().zip(options) {
                    answers.push(self.matches(value, option, span)?);
                }
                compare::all(answers)
            }
            (View::Hash(values), View::Hash(options)) => {
                let mut answers = Vec::new();
                for option in options {
                    answers.push(self.matches(
                        values.get(option.key).unwrap_or(&UNDEF),
                        &option.value,
                        span,
                    )?);
                }
                compare::all(answers)
            }
            (View::String(text), View::Other("semverrange", range)) => in_range(text, range),
            (View::Other("semver", text), View::Other("semverrange", range)) => {
                in_range(text, range)
            }
            (View::String(text), View::Other("semver", version)) => Some(text == version),
            _ => equals(value, option),
        })
    }

    /// `needle in haystack`
    pub(super) fn includes(&mut self, haystack: &Value, needle: &Value, span: Span) -> Answer {
        if let Some(answer) = self.haystacks.includes(haystack, needle) {
            return Ok(Some(answer));
        }
        self.spend_on(haystack, span)?;
        let elements = match (view(haystack), view(needle)) {
            (View::Array(list), _) => &list[..],
            (View::Hash(map), _) => &map.iter().map(key_value).collect::<Vec<_>>(),
            (View::String(_) | View::Opaque, View::Regexp(source)) => {
                return self.search(haystack, source, span);
            }

            (View::String(text), View::String(part)) => {
                return Ok(Some(text.to_lowercase().contains(&part.to_lowercase())));
            }
            (View::Other("semverrange", _), _) => return self.matches(needle, haystack, span),
            (View::Opaque | View::Other(..), _) | (View::String(_), View::Opaque) => {
                return Ok(None);
            }
            _ => return Ok(Some(false)),
        };
        let mut result = Some(false);
        for element in elements {
            let answer = match view(needle) {
                View::Regexp(_) | View::Type(_) => self.matches(element, needle, span)?,
                // A reference is a type that has no instances.
                View::Reference(_) => Some(false),
                // A string or a version also matches the patterns and types among the elements.
                View::String(_) | View::Other("semver", _) => {
                    self.matches(needle, element, span)?
                }
                _ => equals(element, needle),
            };
            result = compare::any([result, answer]);
            if result == Some(true) {
                break;
            }
        }
        Ok(result)
    }

    /// Searches a string, and sets `$0` and the other groups if it matches.
    fn search(&mut self, subject: &Value, source: &str, span: Span) -> Answer {
        let found = match view(subject) {
            View::String(text) if self.can_search(source, span)? => {
                self.find_match(source, text, 0, span)?.map(|it| it.map(|it| groups_of(&it, text)))
            }
            _ => None,
        };
        let unknown = || opaque::derived("=~", &[subject, &Value::string(source)]);
        let (answer, groups) = match found {
            Some(None) => return Ok(Some(false)),
            Some(Some(_)) if !self.pattern(source, span)?.has_exact_groups() => {
                (Some(true), unknown())
            }
            Some(Some(groups)) => (Some(true), groups.marked(secrecy(subject.marks()))),
            None => (None, unknown()),
        };
        self.scopes.current_mut().local.groups = Some(groups);
        Ok(answer)
    }

    /// Whether Strata reads a pattern as Ruby does.
    pub(crate) fn can_search(&mut self, source: &str, span: Span) -> Outcome<bool> {
        let pattern = match self.known.patterns.get(source) {
            Some(pattern) => pattern,
            None if self.environment.reader.pattern(source).is_unsupported() => return Ok(false),
            None => self.pattern(source, span)?,
        };
        Ok(pattern.fidelity() != Fidelity::Doubtful)
    }

    /// The outer `None` means that the search took too long to tell.
    #[expect(clippy::option_option, reason = "as for any answer here, `None` is the unknown one")]
    pub(crate) fn find_match(
        &mut self,
        source: &str,
        text: &str,
        from: usize,
        span: Span,
    ) -> Outcome<Option<Option<Groups>>> {
        const STEPS_OF_GIVING_UP: usize = 1_000_000;
        let found = match self.known.patterns.get(source) {
            Some(pattern) => pattern.search(text, from).ok(),
            None => self.pattern(source, span)?.search(text, from).ok(),
        };
        self.spend(if found.is_some() { 4 } else { STEPS_OF_GIVING_UP }, span)?;
        Ok(found)
    }

    pub(crate) fn pattern(&mut self, source: &str, span: Span) -> Outcome<&Pattern> {
        const STEPS_OF_COMPILING: usize = 2000;
        if !self.known.patterns.contains_key(source) {
            self.spend(STEPS_OF_COMPILING, span)?;
            let pattern = self.environment.reader.pattern(source);
            // The reason may quote a part of the pattern, which may be a secret.
            pattern.check().map_err(|_| Stop::error(span, "the regular expression is invalid"))?;
            self.known.patterns.insert(pattern.source().clone(), pattern);
        }
        Ok(&self.known.patterns[source])
    }

    pub(super) fn choose(
        &mut self,
        choice: &Choice,
        must_match: bool,
        span: Span,
    ) -> Outcome<Value> {
        let subject = self.eval(&choice.subject)?;
        self.provenance.tested(&subject, span);
        self.choose_from(&subject, choice, 0, must_match, span)
    }

    fn choose_from(
        &mut self,
        subject: &Value,
        choice: &Choice,
        first: usize,
        must_match: bool,
        span: Span,
    ) -> Outcome<Value> {
        for (at, arm) in choice.arms.iter().enumerate().skip(first) {
            let mut undecided = Vec::new();
            for option in arm.options.iter().filter(|option| !option.is_default()) {
                let values: &[Value] = match &option.kind {
                    Form::Literal(value) => {
                        self.spend(1, option.span)?;
                        std::slice::from_ref(value)
                    }
                    // It runs only if no earlier option has matched.
                    Form::Call(_) | Form::Access(..) | Form::Interpolated(_) | Form::Splat(_)
                        if !undecided.is_empty() =>
                    {
                        let cause =
                            opaque::derived("case", &[subject, &Value::list(undecided.clone())]);
                        &[self.perhaps(&cause, option.span, &mut |this| this.eval(option))?]
                    }
                    Form::Splat(_) => {
                        &self.unfolded(std::slice::from_ref(option))?.unwrap_or_else(|it| vec![it])
                    }
                    _ => &[self.eval_as_matcher(option)?],
                };
                for value in values {
                    match self.matches(subject, value, option.span)? {
                        Some(true) => return self.enter(&arm.result),
                        Some(false) => {}
                        None => undecided.push(value.clone()),
                    }
                }
            }
            if !undecided.is_empty() {
                let cause = opaque::derived("case", &[subject, &Value::list(undecided)]);
                return self.either(
                    &cause,
                    span,
                    &mut |this| this.enter(&arm.result),
                    &mut |this| {
                        this.nested(span, |this| {
                            this.choose_from(subject, choice, at + 1, must_match, span)
                        })
                    },
                );
            }
        }
        match choice.arms.iter().find(|arm| arm.options.iter().any(Expr::is_default)) {
            Some(arm) => self.enter(&arm.result),
            None if must_match => {
                Err(Stop::error(span, "no option of the selector matches").hint("add a `default`"))
            }
            None => Ok(Value::NULL),
        }
    }
}

pub(crate) fn groups_of(groups: &Groups, text: &str) -> Value {
    value::array(
        groups.iter().map(|it| it.clone().map_or(Value::NULL, |it| Value::string(&text[it]))),
    )
}

fn in_range(version: &str, range: &str) -> Option<bool> {
    let range = VersionRange::parse(range).ok()?;
    Some(Version::parse(version).is_ok_and(|version| range.includes(&version)))
}

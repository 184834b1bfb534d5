//! Finds what the tokens of a value refer to, without resolving them.

use strata_codec::span;
use strata_diagnostics::{Diagnostics, Span};
use strata_lookup::LookupKey;
use strata_value::{Kind as ValueKind, Origin, Value};

use super::Occurrence;
use super::token::{Function, Token};
use super::variables::split_reference;
use crate::Host;
use crate::error::{Outcome, find_text};
use crate::lookup::invocation::Invocation;

/// The `%{…}` tokens of a value or a level.
#[derive(Clone, Debug, Default)]
pub struct Tokens {
    /// The variables that are read, as written, such as `::facts.os.name`.
    pub variables: Vec<Use<String>>,
    /// The keys that are looked up.
    pub keys: Vec<Use<LookupKey>>,
    /// The first malformed token of each string, even if the dialect lets it pass.
    pub errors: Diagnostics,
}

/// A token that refers to a variable or a key.
#[derive(Clone, Debug)]
pub struct Use<T> {
    /// The variable or the key.
    pub name: T,
    /// The location of the token.
    pub span: Span,
    /// The origin of the string that contains the token.
    pub origin: Origin,
}

impl Host<'_> {
    pub(crate) fn scan(&self, value: &Value, run: &Invocation<'_>, tokens: &mut Tokens) {
        let mut scan = |text: &str, origin| {
            if let Err(errors) = self.scan_text(text, origin, run, tokens) {
                tokens.errors.extend(errors);
            }
        };
        value.visit(&mut |_, part| match part.kind() {
            ValueKind::String(text) => scan(text, part.origin()),
            ValueKind::Map(map) => {
                for entry in map {
                    scan(entry.key.as_str().unwrap_or_default(), entry.key_origin);
                }
            }
            _ => {}
        });
    }

    fn scan_text(
        &self,
        subject: &str,
        origin: Origin,
        run: &Invocation<'_>,
        tokens: &mut Tokens,
    ) -> Outcome<()> {
        let (mut done, mut cursor, mut outcome) = (0, origin, Ok(()));
        while let Some(offset) = subject[done..].find("%{").map(|at| done + at) {
            let rest = Occurrence { origin, subject, token: &subject[offset..], offset };
            let Some(close) = rest.token.find('}') else {
                return outcome.and_then(|()| Err(self.unterminated(rest, run).into()));
            };
            let at = Occurrence { token: &rest.token[..=close], ..rest };
            // Escapes can hide a token from the search. Giving up then keeps the work linear.
            let found = find_text(self.tree.sources(), cursor, at.token, 0);
            let (location, next) = if found.start == found.end {
                (span(origin), Origin::NONE)
            } else {
                (found, Origin::at(found.end))
            };
            // Later errors are dropped, so they need not be located.
            let at = if outcome.is_ok() {
                at
            } else {
                Occurrence { origin: Origin::NONE, offset: 0, ..at }
            };
            outcome = outcome.and(self.scan_token(at, (location, origin), run, tokens));
            (done, cursor) = (offset + close + 1, next);
        }
        outcome
    }

    fn scan_token(
        &self,
        at: Occurrence<'_>,
        (span, origin): (Span, Origin),
        run: &Invocation<'_>,
        tokens: &mut Tokens,
    ) -> Outcome<()> {
        match Token::parse(&at.token[2..at.token.len() - 1], self.dialect) {
            Token::Call(function, _) if run.in_location && !self.is_allowed_in_path(function) => {
                return Err(self.not_in_path(function, at, run).into());
            }
            Token::Empty | Token::Call(Function::Literal, _) => {}
            _ if at.token[2..].contains("%{") => {
                let hint = "close it before the next `%{`; tokens cannot be nested";
                return Err(self.unterminated(at, run).hint(hint).into());
            }
            Token::Malformed => return Err(self.malformed(at, run).into()),
            Token::Variable(name) if name.contains('(') => {
                return Err(self.malformed(at, run).into());
            }
            Token::UnknownFunction(name) => {
                return Err(self.unknown_function(name, at, run).into());
            }
            Token::Variable(name) | Token::Call(Function::Scope, name) => {
                split_reference(name).map_err(|why| self.not_a_variable(why, at, run))?;
                tokens.variables.push(Use { name: name.to_owned(), span, origin });
            }
            Token::Call(function, key) => {
                tokens.keys.push(Use { name: self.token_key(key, at, run)?, span, origin });
                if function == Function::Alias && at.subject != at.token {
                    return Err(self.alias_not_whole(key, at, run).into());
                }
            }
        }
        Ok(())
    }
}

//! Resource limits for one lookup. Exceeding one is an error, never a crash.

use strata_diagnostics::Diagnostic;

use crate::error::{Kind, error};

/// The limit on nested lookups, as when the value of `%{lookup('a')}` contains `%{lookup('b')}`.
pub const MAX_CHAIN: usize = 150;
/// Keys and variables being resolved at the same time.
pub(crate) const MAX_NAMES: usize = 400;
/// Nesting of lists and maps, summed over the chain of lookups.
pub(crate) const MAX_DEPTH: usize = 500;
/// The limit on the tokens of one lookup. They double with each key that refers to the next twice.
pub const MAX_TOKENS: usize = 1_000_000;
/// Elements and entries visited during interpolation or included by `alias`.
pub(crate) const MAX_ELEMENTS: usize = 10_000_000;
/// Bytes inserted into strings.
pub(crate) const MAX_TEXT: usize = 256 << 20;

/// The resources that a lookup has used so far.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Budget {
    chain: usize,
    depth: usize,
    tokens: usize,
    elements: usize,
    text: usize,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Limit {
    Chain,
    Depth,
    Tokens,
    Elements,
    Text,
}

impl Budget {
    pub(crate) fn enter_lookup(&mut self) -> Result<(), Limit> {
        within(&mut self.chain, 1, MAX_CHAIN, Limit::Chain)
    }

    pub(crate) fn leave_lookup(&mut self) {
        self.chain -= 1;
    }

    pub(crate) fn enter_container(&mut self) -> Result<(), Limit> {
        within(&mut self.depth, 1, MAX_DEPTH, Limit::Depth)
    }

    pub(crate) fn leave_container(&mut self) {
        self.depth -= 1;
    }

    pub(crate) fn count_token(&mut self) -> Result<(), Limit> {
        within(&mut self.tokens, 1, MAX_TOKENS, Limit::Tokens)
    }

    pub(crate) fn count_elements(&mut self, elements: usize) -> Result<(), Limit> {
        within(&mut self.elements, elements, MAX_ELEMENTS, Limit::Elements)
    }

    pub(crate) fn count_text(&mut self, bytes: usize) -> Result<(), Limit> {
        within(&mut self.text, bytes, MAX_TEXT, Limit::Text)
    }
}

fn within(used: &mut usize, more: usize, limit: usize, which: Limit) -> Result<(), Limit> {
    if more > limit - *used {
        return Err(which);
    }
    *used += more;
    Ok(())
}

impl Limit {
    pub(crate) fn diagnostic(self) -> Diagnostic {
        match self {
            Self::Chain => {
                error(Kind::Recursion, format!("more than {MAX_CHAIN} lookups are nested"))
                    .hint("shorten the chain of keys that refer to each other")
            }
            Self::Depth => {
                let message = format!("the value is nested more than {MAX_DEPTH} levels deep");
                error(Kind::Data, message).hint("reduce the nesting")
            }
            Self::Tokens => {
                let message = format!("the lookup resolves more than {MAX_TOKENS} tokens");
                error(Kind::Interpolation, message).hint("use fewer references between keys")
            }
            Self::Elements => {
                let message = format!("the lookup visits more than {MAX_ELEMENTS} elements");
                error(Kind::Interpolation, message)
                    .hint("use fewer references between keys, or keep tokens out of large lists")
            }
            Self::Text => {
                let message = format!("the lookup interpolates more than {} MiB", MAX_TEXT >> 20);
                error(Kind::Interpolation, message).hint("use fewer references between keys")
            }
        }
    }
}

//! Compiles each pattern once for all hosts and threads.
//!
//! A run pays for a pattern when it first uses it, even if another has compiled it. So its budget does not
//! depend on the other hosts. Only that first use takes a lock.

use std::cell::RefCell;
use std::sync::{LazyLock, PoisonError, RwLock};

use arcstr::ArcStr;
use hashbrown::HashMap;
use strata_ruby_text::{Fidelity, Pattern};

use super::{NO_ENCODING, spelling};
use crate::errors::REGEXP_ERROR;
use crate::{Result, Ruby};

/// The shared cache starts again when the prices of its patterns exceed this. That is a few thousand of them.
const CAPACITY: usize = 4_000_000;

/// A larger pattern is an obstacle.
const MAX_PRICE: usize = 1_000_000;

/// By source and flags.
type Table = HashMap<(ArcStr, u8), Pattern>;

/// The patterns that one run has paid for.
#[derive(Default)]
pub(crate) struct Patterns(RefCell<Table>);

#[derive(Default)]
struct Shared {
    table: Table,
    price: usize,
}

static SHARED: LazyLock<RwLock<Shared>> = LazyLock::new(RwLock::default);

pub(super) fn pattern(ruby: &Ruby, source: &ArcStr, flags: u8) -> Result<Pattern> {
    let key = (source.clone(), flags);
    if let Some(pattern) = ruby.patterns.0.borrow().get(&key) {
        return Ok(pattern.clone());
    }
    let pattern = shared(&key);
    ruby.spend(pattern.price().min(MAX_PRICE))?;
    let fits_encoding = flags & NO_ENCODING == 0 || !pattern.names_unicode();
    match pattern.fidelity() {
        Fidelity::Exact
            if fits_encoding && pattern.price() <= MAX_PRICE && pattern.is_searchable() => {}
        Fidelity::Invalid => {
            return Err(ruby.error_in_own_words(&REGEXP_ERROR, "invalid regular expression"));
        }
        _ => return Err(ruby.unsupported("this regular expression")),
    }
    ruby.patterns.0.borrow_mut().insert(key, pattern.clone());
    Ok(pattern)
}

fn shared(key: &(ArcStr, u8)) -> Pattern {
    if let Some(pattern) = SHARED.read().unwrap_or_else(PoisonError::into_inner).table.get(key) {
        return pattern.clone();
    }
    let (source, flags) = key;
    let letters = spelling::letters(*flags);
    let pattern = if letters.is_empty() {
        Pattern::lazy(source)
    } else {
        Pattern::lazy(&format!("(?{letters}){source}"))
    };
    let price = pattern.price().min(MAX_PRICE);
    let mut shared = SHARED.write().unwrap_or_else(PoisonError::into_inner);
    if shared.price > CAPACITY {
        *shared = Shared::default();
    }
    shared.price += price;
    shared.table.entry(key.clone()).or_insert(pattern).clone()
}

//! The entry points: merge all layers at once, or one at a time.

use strata_value::{Key, Origin, Value};

use crate::deep::{Deep, WIDTH};
use crate::error::{MergeError, Role};
use crate::log::{Decision, Journal, Log};
use crate::overlay::Stack;
use crate::strategy::Strategy;
use crate::{hash, overlay, unique};

/// Merges the values of all layers, highest first. Returns `None` if there are none.
///
/// A single layer counts as a single source; see [`Fold::new`].
pub fn merge(
    strategy: &Strategy,
    layers: &[Value],
    log: &mut impl Log,
) -> Result<Option<Value>, MergeError> {
    let mut fold = Fold::new(strategy, layers.len(), log);
    for layer in layers {
        if fold.add(layer)? == Progress::Done {
            break;
        }
    }
    fold.finish()
}

/// An incremental merge of sources, highest first.
///
/// Values merge pairwise: the result of the first two is merged with the third, and so on.
pub struct Fold<'s, L> {
    strategy: &'s Strategy,
    variants: usize,
    state: State,
    log: L,
}

enum State {
    Nothing,
    One(Value),
    Merged(Value),
    Unique(unique::Elements),
    /// Layers buffered for a deep merge, highest first.
    Pending(Vec<Value>),
    /// Layers buffered for an overlay, lowest first.
    Stack(Vec<Value>),
}

/// Whether a fold needs more sources.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// The next source can still change the result.
    Continue,
    /// The result is final. Further sources are only logged as shadowed.
    Done,
}

impl<'s, L: Log> Fold<'s, L> {
    /// Starts a merge of `variants` sources, including those without a value.
    ///
    /// The count matters to [`Strategy::Unique`]. With one source, a list is only deduplicated.
    /// With several, even a lone value becomes a flat list.
    pub const fn new(strategy: &'s Strategy, variants: usize, log: L) -> Self {
        Self { strategy, variants, state: State::Nothing, log }
    }

    /// Adds the value of the next lower source.
    ///
    /// A deep merge buffers its values and merges them later.
    pub fn add(&mut self, value: &Value) -> Result<Progress, MergeError> {
        self.state = self.lower(value).map_err(|e| e.of(self.strategy))?;
        Ok(match self.strategy {
            Strategy::First => Progress::Done,
            _ => Progress::Continue,
        })
    }

    /// Adds a value above all previous ones.
    ///
    /// Use this to work from the lowest layer up, which removals between layers require. For a
    /// strategy that is not associative, the result may differ from working downwards. An overlay
    /// without a log buffers its values and merges them later.
    pub fn add_above(&mut self, value: &Value) -> Result<(), MergeError> {
        if matches!(self.strategy, Strategy::Overlay(_)) && !L::ON {
            let mut layers = self.take_stack()?;
            layers.push(value.clone());
            self.state = State::Stack(layers);
            return Ok(());
        }
        let below = self.merged()?;
        self.state = State::One(value.clone());
        if let Some(below) = below {
            self.state = self.lower(&below).map_err(|e| e.of(self.strategy))?;
        }
        Ok(())
    }

    /// Removes a key from the result so far; see [`crate::remove`].
    pub fn remove(&mut self, path: &[Key], by: Origin) -> Result<(), MergeError> {
        let value = self.merged()?.unwrap_or(Value::NULL);
        let value = crate::remove(&value, path, by, &mut self.log);
        self.state = State::Merged(value.map_err(|e| e.of(self.strategy))?);
        Ok(())
    }

    /// Returns the merged value, or `None` if no source had one.
    pub fn finish(mut self) -> Result<Option<Value>, MergeError> {
        self.merged()
    }

    fn merged(&mut self) -> Result<Option<Value>, MergeError> {
        match std::mem::replace(&mut self.state, State::Nothing) {
            State::Nothing => Ok(None),
            State::One(value) | State::Merged(value) => Ok(Some(value)),
            State::Unique(elements) => Ok(Some(elements.finish())),
            State::Pending(values) | State::Stack(values) => {
                self.join(&values).map_err(|e| e.of(self.strategy))
            }
        }
    }

    /// Takes the buffered overlay layers. Anything already merged becomes the lowest one.
    fn take_stack(&mut self) -> Result<Vec<Value>, MergeError> {
        if let State::Stack(layers) = &mut self.state {
            return Ok(std::mem::take(layers));
        }
        Ok(self.merged()?.into_iter().collect())
    }

    /// Merges buffered values.
    fn join(&mut self, values: &[Value]) -> Result<Option<Value>, MergeError> {
        match self.strategy {
            Strategy::Overlay(lists) => Stack::new(*lists).join(values),
            Strategy::Deep(options) => {
                Deep::new(options, Journal::new(&mut self.log)).join_all(values)
            }
            // Only deep merges buffer values.
            _ => Ok(values.first().cloned()),
        }
    }

    /// Returns the state after adding a lower value. An error discards the old state.
    fn lower(&mut self, value: &Value) -> Result<State, MergeError> {
        let state = std::mem::replace(&mut self.state, State::Nothing);
        if let State::Pending(mut values) = state {
            if values.len() == WIDTH {
                values = self.join(&values)?.into_iter().collect();
            }
            values.push(value.clone());
            return Ok(State::Pending(values));
        }
        let state = match state {
            State::Stack(layers) => self.join(&layers)?.map_or(State::Nothing, State::Merged),
            other => other,
        };
        let mut journal = Journal::new(&mut self.log);
        let (high, is_first) = match state {
            State::Nothing | State::Pending(_) | State::Stack(_) => return Ok(self.first(value)),
            State::Unique(mut elements) => {
                elements.add(value, &mut journal)?;
                return Ok(State::Unique(elements));
            }
            State::One(high) => (high, true),
            State::Merged(high) => (high, false),
        };
        let pick = match self.strategy {
            Strategy::First | Strategy::Replace => {
                journal.record(|| Decision::Shadowed { kept: high.origin(), lost: value.origin() });
                return Ok(State::One(high));
            }
            Strategy::Unique => {
                let mut elements = unique::Elements::new(high);
                elements.add(value, &mut journal)?;
                return Ok(State::Unique(elements));
            }
            Strategy::Hash => {
                if is_first {
                    hash::check(&high, Role::Higher)?;
                }
                hash::check(value, Role::Lower)?;
                hash::join(&high, value, &mut journal)
            }
            Strategy::Deep(options) if options.knockout_prefix.is_none() => {
                return Ok(State::Pending(vec![high, value.clone()]));
            }
            Strategy::Deep(options) => Deep::new(options, journal).join_top(&high, value)?,
            Strategy::ReverseDeep(options) => {
                let pick = Deep::new(options, journal).join_top(value, &high)?;
                return Ok(State::Merged(pick.take(value, &high)));
            }
            Strategy::Overlay(lists) => overlay::join(&high, value, *lists, &mut journal, 0)?,
        };
        Ok(State::Merged(pick.take(&high, value)))
    }

    fn first(&mut self, value: &Value) -> State {
        match self.strategy {
            Strategy::Unique if self.variants == 1 => {
                State::One(unique::alone(value, &mut Journal::new(&mut self.log)))
            }
            Strategy::Unique => State::Unique(unique::Elements::new(value.clone())),
            _ => State::One(value.clone()),
        }
    }
}

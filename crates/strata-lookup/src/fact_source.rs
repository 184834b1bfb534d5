//! Facts that are read on demand.

use std::panic::{RefUnwindSafe, UnwindSafe};

use strata_value::{Key, Map, Value};

/// Supplies a host's facts when they are read, so that the others need no memory.
///
/// See [`Facts::with_source`](crate::Facts::with_source). A source must always give the same answer.
pub trait FactSource: Send + Sync + RefUnwindSafe + UnwindSafe {
    /// Returns the fact `name`, or `None` if the host lacks it.
    ///
    /// The caller will follow `path` into the fact, so the maps on the way may lack their other entries.
    /// For `os` and `[release]`, `{release: {major: "12", minor: "4"}}` is enough.
    fn fact(&self, name: Key, path: &[Key]) -> Result<Option<Value>, UnknownFact>;

    /// Returns all facts. This may be slow.
    fn all(&self) -> Result<Map, UnknownFact>;

    /// Lists names of facts, to suggest one for a misspelled name. It need not list all.
    fn names(&self) -> Vec<&str>;

    /// Returns the few known facts of a *sample*, which stands for all hosts that have them.
    ///
    /// Such a source also answers for `trusted`. A token with an unknown fact stays in its string.
    fn sample(&self) -> Option<&Map> {
        None
    }
}

/// A [`FactSource`] cannot tell whether the host has a fact, or which value it has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UnknownFact {
    cause: Cause,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Cause {
    #[default]
    Changed,
    NotFetched,
    Sample,
}

impl UnknownFact {
    /// For a fact that `strata fetch` has not asked for. The default is one that changed while it was read.
    pub const fn not_fetched() -> Self {
        Self { cause: Cause::NotFetched }
    }

    /// For a fact that a [sample](FactSource::sample) leaves open.
    pub const fn of_sample() -> Self {
        Self { cause: Cause::Sample }
    }

    /// Says why the fact is unknown.
    pub const fn reason(self) -> &'static str {
        match self.cause {
            Cause::Changed => "the host's facts have changed",
            Cause::NotFetched => "`strata fetch` has not asked for this fact",
            Cause::Sample => "the host is a sample",
        }
    }

    /// Says what to do.
    pub const fn help(self) -> &'static str {
        match self.cause {
            Cause::Changed => "try again, or use a copy of the facts",
            Cause::NotFetched => {
                "run `strata fetch hosts`; if that does not help, add it to `facts` under `[puppetdb]`"
            }
            Cause::Sample => "set the fact with `--fact`, or use real hosts",
        }
    }
}

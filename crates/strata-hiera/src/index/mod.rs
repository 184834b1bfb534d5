//! The parts of a lookup, for programs that answer for many hosts at once.
//!
//! A [`Host`] resolves its whole hierarchy and then asks each file. A program that has indexed the
//! files already knows which of them have a key. It lists them through an [`Index`], and
//! [`Tree::resolve`] does the rest with the same code as [`Host::lookup`].
//!
//! Nothing is decrypted here. Encrypted strings, and strings with [unknown](Scope::knows)
//! variables, are marked [`UNKNOWN`](crate::types::UNKNOWN).

mod level;
mod options;
mod search;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_lookup::{LookupKey, Reference};
use strata_merge::{DecisionLog, Strategy};
use strata_value::{Entry, Key, Origin, Value};

pub use crate::backends::data_file::DataFile;
pub use crate::interpolation::scan::{Tokens, Use};
pub use crate::limits::{MAX_CHAIN, MAX_TOKENS};
use crate::lookup::invocation::Invocation;
use crate::{Host, Scope, Tree, UnknownLevel};
pub use level::{Level, Place, PlainPath, Reader, Section};
pub use options::{LOOKUP_OPTIONS, OptionsEntry, merge_strategy};

/// The data that one host reads, by root key.
pub trait Index {
    /// Lists the locations that have or may have a key, in search order.
    fn entries(&self, key: Key, section: Section) -> Vec<Found<'_>>;

    /// Returns the entry of `lookup_options` that applies; see [`OptionsEntry::choose`].
    fn options(&self, key: Key, section: Section) -> Result<Option<&OptionsEntry>, Unknown>;

    /// Returns what a token gives instead of nothing, if no location has its key.
    fn placeholder(&self, _key: &str) -> Option<Value> {
        None
    }
}

/// One location that has or may have a key.
#[derive(Clone, Copy)]
pub struct Found<'a> {
    /// The level that the location belongs to.
    pub level: &'a Level,
    /// Whether the level has no other location for the host, which matters to `unique`.
    pub is_only_location: bool,
    /// The key and its value as written.
    pub entry: Result<&'a Entry, Unknown>,
}

/// The files do not determine the result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unknown;

/// The result of a lookup through an [`Index`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The value, merged and converted.
    Value(Value),
    /// No level has the key.
    Missing,
    /// The files do not determine the result.
    Unknown,
    /// The lookup fails.
    Failed(Diagnostics),
}

/// An outcome and the steps that led to it.
#[derive(Debug)]
pub struct Resolution {
    /// The result.
    pub outcome: Outcome,
    /// The keys that tokens looked up, directly or through other keys.
    pub references: Vec<Reference>,
    /// The tokens that led to a failure, outermost first: the root key of each, and the origin of
    /// its string. Empty if the key's own value failed.
    pub trail: Vec<(Key, Origin)>,
    /// Whether a token's lookup had an unknown result, and so may be missing or fail.
    pub is_partial: bool,
    /// The decisions of the key's own merge.
    pub decisions: DecisionLog,
}

/// A scope in which every variable is unknown.
#[derive(Clone, Copy, Debug)]
pub struct AnyHost;

impl Tree {
    /// Looks up a key in an index. `merge` overrides the key's `lookup_options`.
    pub fn resolve(
        &self,
        key: &LookupKey,
        merge: Option<&Strategy>,
        scope: &dyn Scope,
        index: &dyn Index,
    ) -> Resolution {
        let mut host = Host::new(self, scope, self.dialect);
        host.index = Some(index);
        let mut run = Invocation::traced();
        let outcome = match host.search(key, merge, Origin::NONE, &mut run) {
            Ok(found) => found.map_or(Outcome::Missing, Outcome::Value),
            Err(errors) if Unknown::caused(&errors) => Outcome::Unknown,
            // Unknown strings cannot be sorted, but the real ones can.
            Err(errors)
                if run.has_unknown_strings
                    && errors.iter().any(|error| error.code == "merge-order") =>
            {
                Outcome::Unknown
            }
            Err(errors) => Outcome::Failed(errors),
        };
        Resolution {
            outcome,
            references: run.references.unwrap_or_default(),
            trail: run.trail,
            is_partial: run.is_partial,
            decisions: run.log.unwrap_or_default(),
        }
    }

    /// Finds the tokens in a value from a data file.
    pub fn tokens(&self, value: &Value) -> Tokens {
        let mut tokens = Tokens::default();
        Host::new(self, &AnyHost, self.dialect).scan(value, &Invocation::default(), &mut tokens);
        tokens
    }
}

impl Unknown {
    /// Whether a lookup has failed because its result is unknown.
    pub fn caused(errors: &Diagnostics) -> bool {
        errors.iter().any(|error| error.code == UnknownLevel::CODE)
    }
}

impl From<Unknown> for Diagnostics {
    fn from(_: Unknown) -> Self {
        Diagnostic::error(UnknownLevel::CODE, "the result depends on unknown data").into()
    }
}

impl Scope for AnyHost {
    fn variable(&self, _: &str) -> Option<Value> {
        None
    }

    fn knows(&self, _: &str) -> bool {
        false
    }
}

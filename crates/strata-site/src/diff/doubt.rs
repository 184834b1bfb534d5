//! [`DoubtDetails`]: what a diff knows about the doubt of a change, besides its words.
//!
//! The words are in [`Edit::doubt`](super::Edit::doubt), so hosts with different reasons never share a change.
//! The details are not part of the edit, so hosts that differ only in them do share one.

/// The details of a doubt. A change without a doubt has the default.
#[derive(Clone, Debug, Default)]
pub struct DoubtDetails {
    pub source: DoubtSource,
    /// The cause of the doubt, if a fetch would remove it.
    pub missing_input: Option<MissingInput>,
    /// If the doubt is a new error, how likely that is.
    pub risk: Risk,
    /// Whether a new error counts even if another sample had the same error before the change.
    pub is_regression: bool,
}

impl DoubtDetails {
    /// Adds the details of another host with the same doubt. The worse case wins.
    pub(super) fn merge(&mut self, other: Self) {
        self.missing_input = self.missing_input.take().max(other.missing_input);
        self.risk = self.risk.max(other.risk);
        self.is_regression |= other.is_regression;
    }
}

/// What the doubt of a change is about.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DoubtSource {
    /// The change itself.
    #[default]
    Own,
    /// A place in the code that may read or run anything.
    BlindSpot,
    /// Another doubt, from which this one only follows.
    OtherDoubt,
    /// Another stack, whose output the host reads.
    OtherStack,
    /// The hosts that fit a sample, and differ from its typical host.
    UntypicalHosts,
}

/// How likely it is that a doubt makes a host fail. The least likely is first.
///
/// The *gate* is a diff that fails only for new errors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Risk {
    /// The doubt is not about a new error.
    #[default]
    None,
    /// Unseen code or an opaque value may prevent the error. It passes the gate.
    MayFail,
    /// A typical host has the error. It stops the gate.
    MayBreak,
}

/// The name of a module or a fact that Strata lacks, and that `strata fetch` can get.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MissingInput {
    Module(String),
    Fact(String),
}

impl MissingInput {
    /// Returns the command that fetches the input.
    pub(crate) const fn command(&self) -> &'static str {
        match self {
            Self::Module(_) => "strata fetch modules",
            Self::Fact(_) => "strata fetch hosts",
        }
    }
}

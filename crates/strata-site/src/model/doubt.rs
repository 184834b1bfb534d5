//! [`Doubt`]: why a host may get another result than Strata shows.
//!
//! Every kind of site reports its doubts in this one form. The [`Cause`] alone decides what a doubt means for the
//! status of a lookup, and for a test:
//!
//! | cause | a lookup | a test |
//! | --- | --- | --- |
//! | other hosts | succeeds | judges a value, but not its absence |
//! | a missing fact | succeeds | is unknown |
//! | a placeholder | is unknown | judges the rest of the value |
//! | any other | is unknown | is unknown |

use std::collections::BTreeSet;

use strata_diagnostics::{Code, Diagnostic};

use super::State;

/// What one host gets for one key.
pub struct HostAnswer {
    pub state: State,
    pub doubts: Vec<Doubt>,
}

/// A reason why a host may get another result than its state.
pub struct Doubt {
    pub cause: Cause,
    /// Names what is unknown, such as a variable or a file.
    pub subjects: Vec<String>,
    /// The message for the user. If that takes another evaluation, only [`Asked::reasons`](crate::fleet::asked::Asked::reasons) has it.
    pub error: Option<Diagnostic>,
}

pub enum Cause {
    /// The host is a sample, and the real hosts that fit it may read further files.
    OtherHosts,
    /// The real host has a fact that the sample or the saved facts lack.
    MissingFact,
    /// A part of the value only stands for what a run will give.
    Placeholder,
    /// The code gives the key a value, but only a run can tell which.
    Computed,
    /// A run, or a file that Strata cannot read or place, may give another value.
    Run,
    /// The plays and roles of the host disagree. The value is a map from their names to their values.
    Scopes(Vec<Variant>),
}

/// The result that some plays or roles of a host have for a key.
pub struct Variant {
    /// Their names, such as "role web, in site.yml:6".
    pub scopes: Vec<String>,
    pub state: State,
}

impl Doubt {
    pub const UNKNOWN: Code = "value-unknown";
    pub const AMBIGUOUS: Code = "value-ambiguous";

    /// The subject of a value that has [variants](Variant).
    pub const OF_SCOPE: &str = "play or role";

    /// Returns a doubt without a subject or a message.
    pub const fn of(cause: Cause) -> Self {
        Self { cause, subjects: Vec::new(), error: None }
    }

    pub fn of_run(subject: String, error: Diagnostic) -> Self {
        Self { cause: Cause::Run, subjects: vec![subject], error: Some(error) }
    }

    /// Whether a lookup reports the value as unknown.
    pub const fn makes_unknown(&self) -> bool {
        !matches!(self.cause, Cause::OtherHosts | Cause::MissingFact)
    }

    /// Names what some doubts are about.
    pub fn subjects(doubts: &[Self]) -> BTreeSet<String> {
        doubts.iter().flat_map(|doubt| &doubt.subjects).cloned().collect()
    }
}

impl HostAnswer {
    /// Whether a lookup reports the value as unknown.
    pub fn is_unknown(&self) -> bool {
        self.doubts.iter().any(Doubt::makes_unknown)
    }

    /// Returns the state that a test may rely on.
    pub fn into_state_to_judge(self) -> State {
        let can_judge = self.doubts.iter().all(|doubt| match doubt.cause {
            Cause::OtherHosts => self.state.value().is_some(),
            Cause::Placeholder | Cause::Computed => true,
            Cause::MissingFact | Cause::Run | Cause::Scopes(_) => false,
        });
        if can_judge { self.state } else { State::Unknown }
    }
}

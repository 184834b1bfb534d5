//! Compares the old and the new result of one key, and records what that comparison cannot show.
//!
//! A diff calls this for one host of each group that shares its results, or for the two hosts that it compares.
//!
//! Equal results do not always prove that nothing changes. A sample lacks variables that real hosts have,
//! and the checkout may lack private data that the server has.

use strata_files::OldAndNew;
use strata_hiera::LookupKey;
use strata_site::diff::{DiffPaths, Differences, Edit, Gap, Gaps};
use strata_site::model::{HostId, State};

use crate::diff::unchanged::is_identical;
use crate::fleet::Part;
use crate::question::Question;

/// The lookup of one key for one host.
#[derive(Clone, Copy)]
pub(super) struct HostQuestion<'q> {
    pub question: &'q Question<'q>,
    /// The id of the host in the site of the question.
    pub host: HostId,
}

/// How the results of one key differ for one host.
pub(super) enum KeyDifference {
    /// The list is empty if the results are the same.
    Edits(Vec<Edit>),
    /// A sample gets the same result, but a host that fits it may not.
    Possible,
    /// The result is unknown on some side.
    Unknown,
    /// The result is the same here, but private data enters it in another way.
    OfPrivateData,
}

/// Compares the results of one host on each side.
///
/// `is_secret_elsewhere` can hide the values of a key that neither side takes for a secret.
pub(super) fn compare_results(
    key: &str,
    OldAndNew { old, new }: OldAndNew<HostQuestion<'_>>,
    paths: DiffPaths<'_>,
    is_secret_elsewhere: impl Fn() -> bool,
) -> KeyDifference {
    let sides = [(old.question, old.host), (new.question, new.host)];
    let mut edits = match Question::differing_states(sides, is_secret_elsewhere) {
        Some(states) if states.iter().any(|state| *state == State::Unknown) => {
            return KeyDifference::Unknown;
        }
        Some(states) => paths.edits(key, states.as_ref()),
        None => Vec::new(),
    };
    if old.question.is_in_doubt(old.host) || new.question.is_in_doubt(new.host) {
        let old_inputs = old.question.inputs_of(old.host);
        let new_inputs = new.question.inputs_of(new.host);
        if edits.is_empty() && !is_identical(&old_inputs, &new_inputs) {
            return KeyDifference::Possible;
        }
        for edit in &mut edits {
            edit.doubt = Some("it depends on variables that the sample does not have".to_owned());
        }
    }
    if edits.is_empty()
        && new.question.site.has_absent_data()
        && old.question.private_inputs(old.host) != new.question.private_inputs(new.host)
    {
        return KeyDifference::OfPrivateData;
    }
    KeyDifference::Edits(edits)
}

/// Everything that the comparison of one key left out.
#[derive(Default)]
pub(super) struct Omissions {
    /// Whether the value is unknown for some host.
    pub is_unknown: bool,
    /// The samples for which the value may differ unseen.
    pub possible: Vec<HostId>,
    gaps: Gaps,
}

impl Omissions {
    /// Adds a gap for each module that could have data for the question, but is not installed.
    pub(super) fn add_missing_modules(&mut self, part: &Part, question: &Question<'_>) {
        for module in part.missing_modules_of(question) {
            self.add_gap(Gap::MODULE, module);
        }
    }

    pub(super) fn add_gap(&mut self, gap: Gap, item: &str) {
        self.gaps.entry(gap).or_default().insert(item.to_owned());
    }

    /// Moves the omissions of `key` into the result for all keys.
    pub(super) fn add_to(mut self, found: &mut Differences, key: &LookupKey) {
        if !self.possible.is_empty() {
            self.possible.sort_unstable();
            found.possible.insert(key.as_str().to_owned(), self.possible);
        }
        if self.is_unknown {
            found.unknown.insert(key.as_str().to_owned());
        }
        for (gap, items) in self.gaps {
            found.gaps.entry(gap).or_default().extend(items);
        }
    }
}

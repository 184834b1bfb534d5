//! [`HiddenDiff`]: the proof that a diff is ready for its readers.

use std::ops::Deref;

use super::Audience;
use crate::diff::Diff;

/// A diff without the secrets that one audience must not see. A printer takes this type, so it cannot forget them.
///
/// ```
/// use strata_site::diff::Diff;
/// use strata_site::secrets::{Audience, HiddenDiff, PublishingFilter, Secrets};
/// use strata_value::{Key, Map, Value};
///
/// let side = |text| Some((Map::from_iter([(Key::new("password"), Value::string(text))]), ()));
/// let mut diff = Diff::of_maps(&["db"], |_| Ok::<_, ()>([side("orchid"), side("tulip")].into())).unwrap();
/// assert!(HiddenDiff::new(&diff, Audience::Published).is_none());
///
/// let secrets = Secrets::of_site_file(Vec::new(), Vec::new());
/// PublishingFilter::new(Some(&secrets)).hide(&mut diff);
/// assert!(HiddenDiff::new(&diff, Audience::Published).is_some());
/// ```
#[derive(Clone, Copy)]
pub struct HiddenDiff<'d>(&'d Diff);

impl<'d> HiddenDiff<'d> {
    /// Returns `None` if the diff must first pass a [`PublishingFilter`](super::PublishingFilter).
    ///
    /// No diff has a declared or a used secret, because the ledger that makes it hides those.
    pub fn new(diff: &'d Diff, audience: Audience) -> Option<Self> {
        let has_no_values = diff.is_empty() && diff.remainders.is_empty();
        // The changes of each stack pass the filter before they are joined.
        let is_filtered = diff.is_filtered || diff.has_stacks();
        (audience == Audience::Private || is_filtered || has_no_values).then_some(Self(diff))
    }
}

impl Deref for HiddenDiff<'_> {
    type Target = Diff;

    fn deref(&self) -> &Diff {
        self.0
    }
}

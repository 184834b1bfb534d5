//! Finds keys, hosts and values by a part of their text.

mod keys;
mod reach;
mod values;
mod words;

use strata_diagnostics::did_you_mean;

pub use keys::{find_keys, find_readers};
pub use reach::ValueReach;
pub use values::{FoundValue, MAX_LOOKUPS, ValueIndex};
pub use words::{Rank, Words};

/// Returns the key that a missing one may be meant as: one that has a class before it, or a similar one.
///
/// ```
/// use strata_site::search::similar_key;
///
/// let keys = ["ntp::servers", "profile::users", "user"];
/// assert_eq!(similar_key("users", keys), Some("profile::users"));
/// assert_eq!(similar_key("ntp::server", keys), Some("ntp::servers"));
/// ```
pub fn similar_key<'k>(
    wanted: &str,
    keys: impl IntoIterator<Item = &'k str> + Clone,
) -> Option<&'k str> {
    let has_class =
        |key: &&str| key.strip_suffix(wanted).is_some_and(|class| class.ends_with("::"));
    let with_class = keys.clone().into_iter().filter(has_class).min_by_key(|key| key.len());
    with_class.or_else(|| did_you_mean(wanted, keys))
}

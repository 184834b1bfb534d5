//! Tells in advance that a lookup would resolve more tokens than Hiera's limit allows.
//!
//! A lookup resolves a key again for each token that names it, so references multiply:
//!
//! ```yaml
//! a: "%{lookup('b')}%{lookup('b')}"   # 2 × (1 + 2) = 6 tokens
//! b: "%{lookup('c')}%{lookup('c')}"   # 2 × (1 + 0) = 2 tokens
//! c: x
//! ```
//!
//! Twenty such keys pass the limit, and a lookup fails only after it has done all that work. Counting
//! visits each key once. It takes one value of each key, because a merge can only add tokens.

use hashbrown::HashMap;
use strata_hiera::index::{MAX_CHAIN, MAX_TOKENS};
use strata_site::model::HostId;
use strata_value::Key;

use crate::Site;
use crate::keys::Link;

/// Which of a key's values to count.
#[derive(Clone, Copy)]
pub(crate) enum Counted {
    /// The value with the fewest tokens, for a result that holds whichever value wins.
    Cheapest,
    /// The value with the most tokens. If even that stays within the limit, no host needs a count.
    Costliest,
    /// The first value that this host reads.
    FirstOf(HostId),
}

pub(crate) fn has_too_many_tokens(site: &Site, key: Key, counted: Counted) -> bool {
    TokenCounter { site, counted, counts: HashMap::new() }.of_key(key, MAX_CHAIN) > MAX_TOKENS
}

struct TokenCounter<'s> {
    site: &'s Site,
    counted: Counted,
    counts: HashMap<Key, usize>,
}

impl TokenCounter<'_> {
    fn of_key(&mut self, key: Key, depth_left: usize) -> usize {
        if let Some(count) = self.counts.get(&key) {
            return *count;
        }
        if depth_left == 0 {
            return 0;
        }
        // A loop is another error, so a way back to this key counts as nothing.
        self.counts.insert(key, 0);

        let site = self.site;
        let indexed = site.key(key);
        let mut links = indexed.values.iter().copied();
        let count = match self.counted {
            Counted::Cheapest => links.map(|link| self.of_value(link, depth_left)).min(),
            Counted::Costliest => links.map(|link| self.of_value(link, depth_left)).max(),
            Counted::FirstOf(host) => match links.find(|link| super::reads(site, host, *link)) {
                Some(link) if site.is_certain(link) => Some(self.of_value(link, depth_left)),
                _ => None,
            },
        };
        let count = count.unwrap_or(0);
        self.counts.insert(key, count);
        count
    }

    fn of_value(&mut self, link: Link, depth_left: usize) -> usize {
        let site = self.site;
        let Some(written) = site.definition(link) else { return 0 };
        let mut count: usize = 0;
        for token in &written.tokens.keys {
            let nested = self.of_key(token.name.root(), depth_left - 1);
            count = count.saturating_add(nested).saturating_add(1);
        }
        count
    }
}

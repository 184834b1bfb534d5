//! Fits the names of many hosts on one line, by leaving out what they have in common.
//!
//! Each of these steps is taken only if the line is still too long:
//!
//! 1. A shared start and end are written once: `{db1, web1, web2, web3}.example.com`.
//! 2. Names that differ only in their numbers are cut to the first and the last: `{db1, web1 … web3}.example.com`.
//! 3. The last names are counted: `db1.example.com and 3 more`.

use std::collections::HashMap;

use crate::report::one_line;

/// One name, or several that differ only in their numbers.
struct Family<'n> {
    /// The start, such as `role=`, and the end, such as `.example.com`.
    frame: [&'n str; 2],
    middles: Vec<&'n str>,
}

pub(super) fn shortened(names: &[&str], columns: usize) -> String {
    let fits = |text: &str| text.chars().count() <= columns;
    let domain = shared_domain(names);
    if names.len() <= columns {
        let singles: Vec<_> = names.iter().map(|name| Family::of(name, domain)).collect();
        for text in [names.join(", "), joined(&singles)] {
            if fits(&text) {
                return one_line(&text);
            }
        }
    }
    let families = families(names, domain);
    if let ([_], [first, _, .., last]) = (&families[..], names) {
        let range = format!("{first} … {last}");
        if fits(&range) {
            return one_line(&range);
        }
    }
    let first = |shown: usize| match families[shown..].iter().map(|it| it.middles.len()).sum() {
        0_usize => joined(&families),
        more => format!("{} and {more} more", joined(&families[..shown])),
    };
    // A name takes at least three columns with its comma.
    let most = families.len().min(columns / 3);
    one_line(&(2..=most).rev().map(first).find(|it| fits(it)).unwrap_or_else(|| first(1)))
}

/// Finds the longest end of at least two labels that all names with a domain have.
fn shared_domain<'n>(names: &[&'n str]) -> Option<&'n str> {
    let domains: Vec<_> = names.iter().filter_map(|name| domain_of(name)).collect();
    let first = *domains.first()?;
    let mut ends = first.match_indices('.').map(|(at, _)| &first[at..]);
    ends.find(|end| end.matches('.').count() > 1 && domains.iter().all(|it| it.ends_with(end)))
}

/// With its first dot. The name of a sample may be a pattern or a fact, and then has none.
fn domain_of(name: &str) -> Option<&str> {
    let is_host_name = name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    is_host_name.then_some(&name[name.find('.')?..])
}

fn families<'n>(names: &[&'n str], domain: Option<&str>) -> Vec<Family<'n>> {
    let mut families: Vec<Family<'n>> = Vec::new();
    let mut positions = HashMap::new();
    for name in names {
        let single = Family::of(name, domain);
        let letters = single.middles[0].replace(|c: char| c.is_ascii_digit(), "");
        let at = *positions.entry((single.frame, letters)).or_insert(families.len());
        match families.get_mut(at) {
            Some(family) => family.middles.extend(single.middles),
            None => families.push(single),
        }
    }
    families
}

fn joined(families: &[Family<'_>]) -> String {
    let mut parts = Vec::new();
    for (at, family) in families.iter().enumerate() {
        if families[..at].iter().any(|it| it.frame == family.frame) {
            continue;
        }
        let alike = families.iter().filter(|it| it.frame == family.frame);
        let middles: Vec<_> = alike.map(Family::text).collect();
        let is_single = middles.len() == 1 && family.middles.len() == 1;
        let [start, end] = family.frame;
        let [open, close] =
            if is_single || family.frame == ["", ""] { ["", ""] } else { ["{", "}"] };
        parts.push([start, open, &middles.join(", "), close, end].concat());
    }
    parts.join(", ")
}

impl<'n> Family<'n> {
    fn of(name: &'n str, shared_domain: Option<&str>) -> Self {
        let (start, rest) = name.split_at(name.rfind(['=', ':']).map_or(0, |at| at + 1));
        let domain = domain_of(name).map_or("", |own| shared_domain.unwrap_or(own));
        let (middle, end) = rest.split_at(rest.len() - domain.len());
        Self { frame: [start, end], middles: vec![middle] }
    }

    fn text(&self) -> String {
        match self.middles[..] {
            [first, _, .., last] => format!("{first} … {last}"),
            _ => self.middles.join(", "),
        }
    }
}

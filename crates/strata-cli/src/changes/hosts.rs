//! Fits the names of many hosts on one line, by leaving out what they have in common.
//!
//! Each of these steps is taken only if the line is still too long:
//!
//! 1. A shared start and end are written once: `{db1, web1, web2, web3}.example.com`.
//! 2. Names that differ only in their numbers are cut to the first and the last: `{db1, web1 … web3}.example.com`.
//! 3. The last names are counted: `db1.example.com and 3 more`.

use std::collections::HashMap;

use strata_site::HostId;

use crate::output::brief::Brief;
use crate::report::one_line;

/// Takes each name apart once, because thousands of errors may each name thousands of hosts.
pub(super) struct HostNames<'n> {
    brief: Brief<'n>,
    parsed: Vec<Option<Name<'n>>>,
    /// Numbers the families by their start, their end and the letters between.
    families: HashMap<(&'n str, &'n str, String), usize>,
}

#[derive(Clone, Copy)]
struct Name<'n> {
    text: &'n str,
    /// A role stands for many hosts, so it leads. A pattern or several variables say least.
    rank: (bool, bool, bool),
    /// For example `role=`.
    start: &'n str,
    /// With its first dot. The name of a sample may be a pattern or a fact, and then has none.
    domain: Option<&'n str>,
    /// The number of its family, if each name keeps its own domain.
    own_family: usize,
    /// The same, if a shared domain is written once.
    shared_family: usize,
}

/// One name, or several that differ only in their numbers.
struct Family<'n> {
    /// The start, such as `role=`, and the end, such as `.example.com`.
    frame: [&'n str; 2],
    middles: Vec<&'n str>,
}

impl<'n> HostNames<'n> {
    pub(super) fn new(brief: Brief<'n>) -> Self {
        Self { brief, parsed: vec![None; brief.names.len()], families: HashMap::new() }
    }

    /// Names some hosts in so many columns, or all of them for `--verbose`.
    pub(super) fn of(&mut self, hosts: &[HostId], columns: usize) -> String {
        let mut names: Vec<_> = hosts.iter().map(|it| self.name(*it as usize)).collect();
        names.sort_by_key(|it| it.rank);
        if self.brief.is_verbose { one_line(&listed(&names)) } else { shortened(&names, columns) }
    }

    fn name(&mut self, host: usize) -> Name<'n> {
        if let Some(name) = self.parsed[host] {
            return name;
        }
        // The first line says if the hosts are samples.
        let text = strata_site::samples::label(self.brief.names[host]);
        let (start, rest) = text.split_at(text.rfind(['=', ':']).map_or(0, |at| at + 1));
        let is_host_name = text.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
        let domain = text.find('.').filter(|_| is_host_name).map(|at| &text[at..]);
        let end = domain.unwrap_or_default();
        let name = Name {
            text,
            rank: (text.contains([' ', ',']), !text.contains('='), text.contains(':')),
            start,
            domain,
            own_family: self.family(start, &rest[..rest.len() - end.len()], end),
            shared_family: self.family(start, rest, if domain.is_some() { "." } else { "" }),
        };
        *self.parsed[host].insert(name)
    }

    fn family(&mut self, start: &'n str, middle: &str, end: &'n str) -> usize {
        let letters = middle.replace(|c: char| c.is_ascii_digit(), "");
        let next = self.families.len();
        *self.families.entry((start, end, letters)).or_insert(next)
    }
}

fn listed(names: &[Name<'_>]) -> String {
    names.iter().map(|it| it.text).collect::<Vec<_>>().join(", ")
}

fn shortened(names: &[Name<'_>], columns: usize) -> String {
    let fits = |text: &str| text.chars().count() <= columns;
    let domain = shared_domain(names);
    if names.len() <= columns {
        let singles: Vec<_> = names.iter().map(|name| Family::of(name, domain)).collect();
        for text in [listed(names), joined(&singles)] {
            if fits(&text) {
                return one_line(&text);
            }
        }
    }
    let families = families(names, domain);
    if let ([_], [first, _, .., last]) = (&families[..], names) {
        let range = format!("{} … {}", first.text, last.text);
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
fn shared_domain<'n>(names: &[Name<'n>]) -> Option<&'n str> {
    let domains: Vec<_> = names.iter().filter_map(|name| name.domain).collect();
    let first = *domains.first()?;
    let mut ends = first.match_indices('.').map(|(at, _)| &first[at..]);
    ends.find(|end| end.matches('.').count() > 1 && domains.iter().all(|it| it.ends_with(end)))
}

fn families<'n>(names: &[Name<'n>], domain: Option<&str>) -> Vec<Family<'n>> {
    let number = |it: &Name<'_>| if domain.is_some() { it.shared_family } else { it.own_family };
    let mut families: Vec<Family<'n>> = Vec::new();
    let mut positions = vec![None; names.iter().map(number).max().map_or(0, |it| it + 1)];
    for name in names {
        let at = *positions[number(name)].get_or_insert(families.len());
        match families.get_mut(at) {
            Some(family) => family.middles.push(name.parts(domain).0),
            None => families.push(Family::of(name, domain)),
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

impl<'n> Name<'n> {
    /// Splits what follows the start into the middle and the end.
    fn parts(&self, shared_domain: Option<&str>) -> (&'n str, &'n str) {
        let domain = self.domain.map_or("", |own| shared_domain.unwrap_or(own));
        let rest = &self.text[self.start.len()..];
        rest.split_at(rest.len() - domain.len())
    }
}

impl<'n> Family<'n> {
    fn of(name: &Name<'n>, shared_domain: Option<&str>) -> Self {
        let (middle, end) = name.parts(shared_domain);
        Self { frame: [name.start, end], middles: vec![middle] }
    }

    fn text(&self) -> String {
        match self.middles[..] {
            [first, _, .., last] => format!("{first} … {last}"),
            _ => self.middles.join(", "),
        }
    }
}

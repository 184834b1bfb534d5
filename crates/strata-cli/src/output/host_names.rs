//! Fits the names of many hosts on one line, by leaving out what they have in common.
//!
//! A name has three parts: a *start* such as `role=`, a *middle* such as `web1`, and an *end* such as
//! `.example.com`. The start and the end are its *frame*. Names that differ only in their numbers are a *family*.
//!
//! Each of these steps is taken only if the line is still too long:
//!
//! 1. A shared frame is written once: `{db1, web1, web2, web3}.example.com`.
//! 2. A family is cut to its first and its last name: `{db1, web1 … web3}.example.com`.
//! 3. The last names are counted: `db1.example.com and 3 more`.

use std::collections::HashMap;

use strata_site::{HostId, host_label};

use crate::output::brief::Brief;
use crate::report::one_line;

/// Writes lists of hosts.
///
/// It takes each name apart only once, because thousands of errors may each name thousands of hosts.
pub(crate) struct HostNames<'n> {
    brief: Brief<'n>,
    /// The name of each host, once it has been taken apart.
    parsed: Vec<Option<ParsedName<'n>>>,
    family_numbers: HashMap<FamilyKey<'n>, usize>,
}

#[derive(Clone, Copy)]
struct ParsedName<'n> {
    text: &'n str,
    rank: ListRank,
    /// All up to the last `=` or `:`, for example `role=`.
    start: &'n str,
    /// The domain with its first dot. The name of a sample may be a pattern or a fact, and then has none.
    domain: Option<&'n str>,
    /// The number of its family in a list where each name keeps its own domain.
    own_family: usize,
    /// The number of its family in a list that writes a shared domain once.
    shared_family: usize,
}

/// Decides which names lead a list. The first field weighs most, and `false` comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ListRank {
    /// A pattern or several variables say least, so they come last.
    has_several_words: bool,
    /// A name such as `role=web` stands for many hosts, so it leads.
    lacks_variable: bool,
    has_colon: bool,
}

/// The text before and after the middle of a name.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Frame<'n> {
    start: &'n str,
    end: &'n str,
}

/// All that the names of a family have in common.
#[derive(PartialEq, Eq, Hash)]
struct FamilyKey<'n> {
    frame: Frame<'n>,
    /// The middle without its digits.
    letters: String,
}

/// One name, or several that differ only in their numbers.
struct Family<'n> {
    frame: Frame<'n>,
    middles: Vec<&'n str>,
}

impl<'n> HostNames<'n> {
    pub(crate) fn new(brief: Brief<'n>) -> Self {
        Self { brief, parsed: vec![None; brief.names.len()], family_numbers: HashMap::new() }
    }

    /// Like [`Self::new`], but names all hosts in a pipe too.
    pub(crate) fn for_text(brief: Brief<'n>) -> Self {
        Self::new(Brief { is_verbose: brief.at_most_names(0) > 0, ..brief })
    }

    /// Names some hosts within `columns`. With `--verbose`, it names all of them in full.
    pub(crate) fn list(&mut self, hosts: &[HostId], columns: usize) -> String {
        let mut names: Vec<_> = hosts.iter().map(|host| self.parse(*host as usize)).collect();
        names.sort_by_key(|name| name.rank);
        let text = if self.brief.is_verbose { in_full(&names) } else { shortened(&names, columns) };
        one_line(&text)
    }

    fn parse(&mut self, host: usize) -> ParsedName<'n> {
        if let Some(name) = self.parsed[host] {
            return name;
        }
        // The headline already says if the hosts are samples, so the label is enough.
        let text = host_label(self.brief.names[host]);
        let start_length = text.rfind(['=', ':']).map_or(0, |separator| separator + 1);
        let (start, after_start) = text.split_at(start_length);
        let domain = domain_of(text);
        let end = domain.unwrap_or_default();
        let middle = &after_start[..after_start.len() - end.len()];
        // The shared domain depends on the list. So the whole domain counts as a part of the middle,
        // and the end only tells whether there is one.
        let any_domain = if domain.is_some() { "." } else { "" };
        let name = ParsedName {
            text,
            rank: ListRank {
                has_several_words: text.contains([' ', ',']),
                lacks_variable: !text.contains('='),
                has_colon: text.contains(':'),
            },
            start,
            domain,
            own_family: self.family_number(Frame { start, end }, middle),
            shared_family: self.family_number(Frame { start, end: any_domain }, after_start),
        };
        self.parsed[host] = Some(name);
        name
    }

    fn family_number(&mut self, frame: Frame<'n>, middle: &str) -> usize {
        let letters = middle.replace(|character: char| character.is_ascii_digit(), "");
        let next_number = self.family_numbers.len();
        *self.family_numbers.entry(FamilyKey { frame, letters }).or_insert(next_number)
    }
}

/// Returns a host name from its first dot on. Any other text has no domain.
fn domain_of(text: &str) -> Option<&str> {
    let is_host_name =
        text.chars().all(|character| character.is_alphanumeric() || "-_.".contains(character));
    if is_host_name { Some(&text[text.find('.')?..]) } else { None }
}

fn in_full(names: &[ParsedName<'_>]) -> String {
    let texts: Vec<_> = names.iter().map(|name| name.text).collect();
    texts.join(", ")
}

/// Returns the most complete form of the list that fits, or else its shortest form.
fn shortened(names: &[ParsedName<'_>], columns: usize) -> String {
    let fits = |text: &str| text.chars().count() <= columns;
    let domain = shared_domain(names);

    // More names than columns cannot all be written, so do not try.
    if names.len() <= columns {
        let full = in_full(names);
        if fits(&full) {
            return full;
        }
        let singles: Vec<_> = names.iter().map(|name| Family::of(name, domain)).collect();
        let framed = joined(&singles);
        if fits(&framed) {
            return framed;
        }
    }

    let families = families(names, domain);
    // A single family reads best as a range of whole names.
    if families.len() == 1
        && let [first, _, .., last] = names
    {
        let range = format!("{} … {}", first.text, last.text);
        if fits(&range) {
            return range;
        }
    }

    // A name takes at least three columns with its comma.
    let most_shown = families.len().min(columns / 3);
    for shown in (2..=most_shown).rev() {
        let text = with_rest_counted(&families, shown);
        if fits(&text) {
            return text;
        }
    }
    with_rest_counted(&families, 1)
}

/// Writes the first families, and counts the names of the others.
fn with_rest_counted(families: &[Family<'_>], shown: usize) -> String {
    let (first, rest) = families.split_at(shown);
    let more: usize = rest.iter().map(|family| family.middles.len()).sum();
    if more == 0 { joined(first) } else { format!("{} and {more} more", joined(first)) }
}

/// Finds the longest end of at least two labels that all names with a domain have.
fn shared_domain<'n>(names: &[ParsedName<'n>]) -> Option<&'n str> {
    let domains: Vec<_> = names.iter().filter_map(|name| name.domain).collect();
    let first = *domains.first()?;
    for (dot, _) in first.match_indices('.') {
        let end = &first[dot..];
        let label_count = end.matches('.').count();
        if label_count >= 2 && domains.iter().all(|domain| domain.ends_with(end)) {
            return Some(end);
        }
    }
    None
}

/// Divides names into families, in the order of their first names.
fn families<'n>(names: &[ParsedName<'n>], shared_domain: Option<&str>) -> Vec<Family<'n>> {
    let mut families: Vec<Family<'n>> = Vec::new();
    // For the number of each family, its position in `families`.
    let mut positions: Vec<Option<usize>> = Vec::new();
    for name in names {
        let number = if shared_domain.is_some() { name.shared_family } else { name.own_family };
        if positions.len() <= number {
            positions.resize(number + 1, None);
        }
        if let Some(position) = positions[number] {
            let (middle, _) = name.middle_and_end(shared_domain);
            families[position].middles.push(middle);
        } else {
            positions[number] = Some(families.len());
            families.push(Family::of(name, shared_domain));
        }
    }
    families
}

/// Writes families with each frame only once, as in `{db1, web1 … web3}.example.com`.
fn joined(families: &[Family<'_>]) -> String {
    let mut parts = Vec::new();
    for (position, family) in families.iter().enumerate() {
        let is_written = families[..position].iter().any(|earlier| earlier.frame == family.frame);
        if is_written {
            continue;
        }
        let mut middles = Vec::new();
        for other in families {
            if other.frame == family.frame {
                middles.push(other.text());
            }
        }
        let is_one_name = middles.len() == 1 && family.middles.len() == 1;
        let middles = middles.join(", ");
        let Frame { start, end } = family.frame;
        if is_one_name || (start.is_empty() && end.is_empty()) {
            parts.push([start, &middles, end].concat());
        } else {
            parts.push([start, "{", &middles, "}", end].concat());
        }
    }
    parts.join(", ")
}

impl<'n> ParsedName<'n> {
    /// Splits the text after the start. The end is the shared domain, or else the name's own one.
    fn middle_and_end(&self, shared_domain: Option<&str>) -> (&'n str, &'n str) {
        let end_length = match self.domain {
            Some(own_domain) => shared_domain.unwrap_or(own_domain).len(),
            None => 0,
        };
        let after_start = &self.text[self.start.len()..];
        after_start.split_at(after_start.len() - end_length)
    }
}

impl<'n> Family<'n> {
    /// Starts a family with one name.
    fn of(name: &ParsedName<'n>, shared_domain: Option<&str>) -> Self {
        let (middle, end) = name.middle_and_end(shared_domain);
        Self { frame: Frame { start: name.start, end }, middles: vec![middle] }
    }

    /// Writes the middles, as a range if there are three or more.
    fn text(&self) -> String {
        match self.middles[..] {
            [first, _, .., last] => format!("{first} … {last}"),
            _ => self.middles.join(", "),
        }
    }
}

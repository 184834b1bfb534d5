//! The patterns that select the hosts of a play.

use fancy_regex::Regex;
use hashbrown::HashSet;

use super::address::{self, is_number};
use super::{ALL, HostId, Inventory};

/// Splits a pattern into its terms, such as `web`, `&live` and `!web[0]`.
pub(crate) fn terms_of(pattern: &str) -> Vec<String> {
    let terms = if pattern.contains(',') || address::split(pattern).is_some() {
        pattern.split(',').collect()
    } else {
        split_at_colons(pattern)
    };
    terms.into_iter().map(str::trim).filter(|term| !term.is_empty()).map(str::to_owned).collect()
}

/// Spaces and brackets without a partner separate terms too. Nothing does between brackets.
fn split_at_colons(pattern: &str) -> Vec<&str> {
    let last_bracket = pattern.rfind(']');
    let mut terms = Vec::new();
    let mut start = 0;
    let mut is_in_brackets = false;
    for (at, c) in pattern.char_indices() {
        if is_in_brackets || c == '[' && Some(at) < last_bracket {
            is_in_brackets = c != ']';
        } else if c.is_whitespace() || matches!(c, ':' | '[' | ']') {
            terms.push(&pattern[start..at]);
            start = at + c.len_utf8();
        }
    }
    terms.push(&pattern[start..]);
    terms
}

impl Inventory {
    /// Lists the hosts of a play, in Ansible's order. The implicit `localhost` is none of them. The error is a message.
    pub(crate) fn matching(&self, pattern: &str) -> Result<Vec<HostId>, String> {
        let (filters, unions): (Vec<_>, Vec<_>) =
            terms_of(pattern).into_iter().partition(|term| term.starts_with(['&', '!']));
        let mut hosts = if unions.is_empty() { self.groups[ALL].hosts.clone() } else { Vec::new() };
        for term in &unions {
            // Here a host hides a group of its name. After `&` and `!`, the group hides the host.
            match self.host(term) {
                Some(host) => hosts.push(host),
                None => hosts.extend(self.matching_term(term)?),
            }
        }
        for term in &filters {
            let named: HashSet<HostId> = self.matching_term(&term[1..])?.into_iter().collect();
            hosts.retain(|host| named.contains(host) == term.starts_with('&'));
        }
        let mut seen = HashSet::new();
        hosts.retain(|host| seen.insert(*host));
        Ok(hosts)
    }

    fn matching_term(&self, term: &str) -> Result<Vec<HostId>, String> {
        if term.is_empty() {
            return Err("`&` and `!` need a name after them".to_owned());
        }
        let Some((name, subscript)) = split_subscript(term) else {
            return self.matching_name(term);
        };
        let hosts = self.matching_name(name)?;
        if hosts.is_empty() {
            return Ok(hosts);
        }
        let position = match subscript {
            Subscript::At(position) => Some(position),
            Subscript::FromEnd(count) => hosts.len().checked_sub(count),
            Subscript::Range(first, last) => {
                return Ok(hosts.into_iter().take(last.saturating_add(1)).skip(first).collect());
            }
        };
        match position.and_then(|position| hosts.get(position)) {
            Some(host) => Ok(vec![*host]),
            None => Err(format!("`{term}` is beyond the last host of `{name}`")),
        }
    }

    /// A host is listed once for each way in which it matches, and subscripts count it so.
    fn matching_name(&self, name: &str) -> Result<Vec<HostId>, String> {
        let mut hosts = Vec::new();
        if !name.starts_with('~') && !name.contains(['*', '?', '[']) {
            let group = self.group(name);
            if let Some(group) = group {
                hosts.extend(&self.groups[group].hosts);
            }
            if group.is_none() || name.contains('.') {
                hosts.extend(self.host(name));
            }
            return Ok(hosts);
        }
        let invalid = |_| format!("`{name}` is not a valid pattern");
        let expression = name.strip_prefix('~').map_or_else(|| glob_as_regex(name), str::to_owned);
        let regex = Regex::new(&expression).map_err(invalid)?;
        let matches = |text: &str| -> Result<bool, String> {
            Ok(regex.find(text).map_err(invalid)?.is_some_and(|found| found.start() == 0))
        };
        for group in &self.groups {
            if matches(&group.name)? {
                hosts.extend(&group.hosts);
            }
        }
        for &host in &self.links.hosts_as_written {
            if matches(&self.hosts[host].name)? {
                hosts.push(host);
            }
        }
        Ok(hosts)
    }
}

enum Subscript {
    At(usize),
    FromEnd(usize),
    /// It includes its end.
    Range(usize, usize),
}

fn split_subscript(term: &str) -> Option<(&str, Subscript)> {
    let (name, inside) = term.strip_suffix(']')?.rsplit_once('[')?;
    if name.is_empty() || name.starts_with('~') {
        return None;
    }
    let number = |text: &str| is_number(text, 10).then(|| text.parse().unwrap_or(usize::MAX));
    let subscript = match inside.split_once([':', '-']) {
        None => Subscript::At(number(inside)?),
        Some(("", count)) if inside.starts_with('-') => match number(count)? {
            0 => Subscript::At(0),
            count => Subscript::FromEnd(count),
        },
        Some((first, "")) => Subscript::Range(number(first)?, usize::MAX),
        // Ansible takes an end of 0 for none.
        Some((first, last)) if number(last)? == 0 => Subscript::At(number(first)?),
        Some((first, last)) => Subscript::Range(number(first)?, number(last)?),
    };
    Some((name, subscript))
}

fn glob_as_regex(glob: &str) -> String {
    let literal = |c: char| format!("\\x{{{:x}}}", u32::from(c));
    let mut regex = String::from("^");
    let mut chars = glob.chars();
    while let Some(c) = chars.next() {
        let rest = chars.as_str();
        let members = rest.trim_prefix('!');
        match c {
            '*' => regex.push_str(".*"),
            '?' => regex.push('.'),
            // The first member of a set may be `]`.
            '[' if members.rfind(']') > Some(0) => {
                let end =
                    members.match_indices(']').find(|(at, _)| *at > 0).map_or(0, |(at, _)| at);
                regex.push_str(if rest.starts_with('!') { "[^" } else { "[" });
                regex.extend(
                    members[..end].chars().map(|c| if c == '-' { c.into() } else { literal(c) }),
                );
                regex.push(']');
                chars = members[end + 1..].chars();
            }
            _ => regex.push_str(&literal(c)),
        }
    }
    regex + "$"
}

//! The names of hosts, with their ports and ranges.

use std::net::{IpAddr, Ipv6Addr};

use strata_diagnostics::Diagnostics;
use strata_value::Origin;

use super::{MAX_HOSTS, error};

const LETTERS: &str = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/// Splits off the port. Returns `None` unless the rest is a host name or an IP address, which may have ranges.
pub(super) fn split(written: &str) -> Option<(&str, Option<i64>)> {
    let mut host = written;
    let mut port = None;
    if let Some((before, number)) = split_port(host)
        && let Some(inside) = before.strip_circumfix('[', ']')
    {
        (host, port) = (inside, Some(number));
    }
    if let Some((before, number)) = split_port(host)
        && without_ranges(before, |_, _| true).is_some_and(|name| !name.contains(':'))
    {
        (host, port) = (before, Some(number));
    }
    (is_name(host) || is_ipv6(host)).then_some((host, port))
}

fn split_port(text: &str) -> Option<(&str, i64)> {
    let (host, port) = text.rsplit_once(':').filter(|(_, port)| is_number(port, 10))?;
    Some((host, port.parse().ok()?))
}

pub(super) fn is_number(text: &str, radix: u32) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_digit(radix))
}

/// Puts a digit in the place of each range, if its bounds fit.
fn without_ranges(mut text: &str, fit: fn(&str, &str) -> bool) -> Option<String> {
    let mut plain = String::new();
    while let Some((head, rest)) = text.split_once('[') {
        let (range, tail) = rest.split_once(']')?;
        let mut parts = range.splitn(3, ':');
        if !fit(parts.next()?, parts.next()?) || !is_number(parts.next().unwrap_or("1"), 10) {
            return None;
        }
        plain.extend([head, "0"]);
        text = tail;
    }
    Some(plain + text)
}

fn is_name(text: &str) -> bool {
    fn fit(first: &str, last: &str) -> bool {
        let is_letter = |bound: &str| bound.len() == 1 && LETTERS.contains(bound);
        is_letter(first) && is_letter(last) || is_number(first, 10) && is_number(last, 10)
    }
    fn is_label(label: &str) -> bool {
        label.chars().all(|c| c.is_alphanumeric() || matches!(c, '_' | '-'))
            && label.ends_with(char::is_alphanumeric)
            && !label.starts_with('-')
    }
    without_ranges(text, fit).is_some_and(|name| name.split('.').all(is_label))
}

fn is_ipv6(text: &str) -> bool {
    let plain = without_ranges(text, |first, last| is_number(first, 16) && is_number(last, 16));
    plain.is_some_and(|address| address.parse::<Ipv6Addr>().is_ok())
}

pub(super) fn check_count(hosts: usize, origin: Origin) -> Result<(), Diagnostics> {
    if hosts <= MAX_HOSTS {
        return Ok(());
    }
    let message = format!("the inventory has more than {MAX_HOSTS} hosts");
    Err(error(origin, message, "check the bounds of the ranges, or split the inventory"))
}

/// Lists the names that a pattern such as `db-[a:c][01:10:3]` stands for.
pub(super) fn expand(mut pattern: &str, origin: Origin) -> Result<Vec<String>, Diagnostics> {
    let invalid =
        |message| error(origin, message, "write a range like `[01:10]`, `[a:f]` or `[0:8:2]`");
    if pattern.is_empty() {
        return Err(error(origin, "the name of a host is empty", "remove it"));
    }
    let mut names = vec![String::new()];
    while let Some((head, rest)) = pattern.split_once('[') {
        let (range, tail) =
            rest.split_once(']').ok_or_else(|| invalid("the range lacks its `]`"))?;
        let range = Range::parse(range).map_err(invalid)?;
        let numbers = (range.first..=range.last).step_by(range.step);
        check_count(numbers.size_hint().0.saturating_mul(names.len()), origin)?;
        let mut longer = Vec::new();
        for name in &names {
            for number in numbers.clone() {
                longer.push(match range.digits {
                    Some(width) => format!("{name}{head}{number:0width$}"),
                    None => format!("{name}{head}{}", &LETTERS[number..=number]),
                });
            }
        }
        (names, pattern) = (longer, tail);
    }
    Ok(names.into_iter().map(|name| name + pattern).collect())
}

struct Range {
    first: usize,
    last: usize,
    step: usize,
    /// The least number of digits. `None` if the bounds are positions in [`LETTERS`].
    digits: Option<usize>,
}

impl Range {
    fn parse(text: &str) -> Result<Self, &'static str> {
        let mut parts = text.splitn(3, ':');
        let first = parts.next().filter(|first| !first.is_empty()).unwrap_or("0");
        let last = parts.next().filter(|last| !last.is_empty()).ok_or("the range has no end")?;
        let step = parts.next().unwrap_or("1").parse().ok().filter(|step| *step > 0);
        let step = step.ok_or("the step of a range must be a positive number")?;
        if let (Some(first), Some(last)) = (LETTERS.find(first), LETTERS.find(last)) {
            if first > last {
                return Err("the range ends before it starts");
            }
            return Ok(Self { first, last, step, digits: None });
        }
        let digits = if first.starts_with('0') { first.len() } else { 1 };
        if digits > 1 && (last.len() != digits || digits > usize::from(u8::MAX)) {
            return Err("with leading zeros, both bounds of a range must have the same length");
        }
        if !is_number(first, 10) || !is_number(last, 10) {
            return Err("the bounds of a range must be two numbers or two letters");
        }
        let first = first.parse().map_err(|_| "the start of the range is too large")?;
        Ok(Self { first, last: last.parse().unwrap_or(usize::MAX), step, digits: Some(digits) })
    }
}

/// Returns `inventory_hostname_short`.
pub(crate) fn short_name(name: &str) -> &str {
    if name.parse::<IpAddr>().is_ok() { name } else { name.split('.').next().unwrap_or(name) }
}

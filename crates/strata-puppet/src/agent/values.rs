//! The values that the attributes of Puppet's own types take. `tools/laws/agent.rb` compares them with Puppet.

use strata_value::Value;

use super::platform::Platform;
use crate::value::text::as_text;
use crate::value::{View, view};

/// What a value must be. In an array, it holds for each element.
#[derive(Clone, Copy)]
pub(super) enum Rule {
    /// Its text is one of these words.
    OneOf(&'static str),
    /// Its text passes a test. The phrase goes on after "must be".
    Text(fn(&str) -> bool, &'static str),
    /// The same, and it must be a string.
    String(fn(&str) -> bool, &'static str),
    /// A field of a crontab, whose numbers lie in this range.
    Time(u8, u8),
    /// Puppet checks it with methods that a hash has too.
    GroupName,
    AbsolutePath,
    Source,
}

const BOOLEAN: Rule = Rule::OneOf("true false");
const FLAG: Rule = Rule::OneOf("true false yes no");
const PRESENCE: Rule = Rule::OneOf("present absent");
const ANY_STRING: Rule = Rule::String(|_| true, "a string");
const NOT_EMPTY: Rule = Rule::Text(|it| !it.is_empty(), "more than an empty string");
const INTEGER: Rule = Rule::Text(|it| is_digits(it.trim_start_matches('-')), "an integer");
const NUMBER: Rule = Rule::Text(is_number, "a number");
const WORD: Rule = Rule::Text(|it| !it.contains([' ', '\t', '\n']), "free of blanks");

pub(super) fn of_metaparameter(attribute: &str) -> Option<Rule> {
    match attribute {
        "noop" => Some(BOOLEAN),
        "loglevel" => Some(Rule::OneOf("debug info notice warning err alert emerg crit verbose")),
        _ => None,
    }
}

pub(super) fn of_attribute(ty: &str, attribute: &str) -> Option<Rule> {
    match ty {
        "File" => of_file(attribute),
        "Exec" => of_exec(attribute),
        "User" => of_user(attribute),
        _ => of_other(ty, attribute).or_else(|| of_vendored(ty, attribute)),
    }
}

/// Lists the usual words for an attribute of one of Puppet's own types, such as `File`.
pub fn attribute_words(ty: &str, attribute: &str) -> Vec<&'static str> {
    let rule = of_attribute(ty, attribute).or_else(|| of_metaparameter(attribute));
    let words = match (ty, attribute, rule) {
        // These take other values too.
        ("File", "ensure", _) => "absent directory file link present",
        ("Package", "ensure", _) => "absent installed latest present purged",
        ("Service", "enable", _) => "true false mask",
        (.., Some(Rule::OneOf(words))) => words,
        _ => return Vec::new(),
    };
    words.split(' ').collect()
}

fn of_file(attribute: &str) -> Option<Rule> {
    Some(match attribute {
        "path" | "staging_location" => Rule::AbsolutePath,
        "mode" => Rule::String(is_mode, "a string such as '0644' or 'u=rw,go=r'"),
        "content" => ANY_STRING,
        "source" => Rule::Source,
        "ensure" | "group" | "target" => NOT_EMPTY,
        "force" | "purge" | "replace" | "show_diff" => FLAG,
        "selinux_ignore_defaults" => BOOLEAN,
        "recurse" => Rule::OneOf("true false remote"),
        "recurselimit" | "max_files" => INTEGER,
        "links" => Rule::OneOf("follow manage"),
        "sourceselect" => Rule::OneOf("first all"),
        "source_permissions" => Rule::OneOf("use use_when_creating ignore"),
        "ctime" | "mtime" | "type" => Rule::Text(|_| false, "left out, because it is read-only"),
        _ => return None,
    })
}

fn of_exec(attribute: &str) -> Option<Rule> {
    Some(match attribute {
        "path" => ANY_STRING,
        "creates" | "cwd" => Rule::AbsolutePath,
        "logoutput" => Rule::OneOf("true false on_failure"),
        "refreshonly" => BOOLEAN,
        "environment" => Rule::String(|it| it.contains('='), "a string such as 'NAME=value'"),
        "umask" => Rule::String(is_octal, "a string such as '022'"),
        "timeout" | "try_sleep" => NUMBER,
        "tries" => Rule::Text(|it| it.trim().parse().is_ok_and(|it: f64| it >= 1.0), "1 or more"),
        _ => return None,
    })
}

fn of_user(attribute: &str) -> Option<Rule> {
    Some(match attribute {
        "ensure" => Rule::OneOf("present absent role"),
        "allowdupe" | "system" => FLAG,
        "managehome" => Rule::Text(
            |it| ["true", "false", "yes", "no"].iter().any(|word| word.eq_ignore_ascii_case(it)),
            "`true` or `false`",
        ),
        "groups" => Rule::GroupName,
        _ if attribute.ends_with("membership") => Rule::OneOf("inclusive minimum"),
        _ => return None,
    })
}

/// The usual provider of users has these on Linux. Others ignore them.
pub(super) fn of_linux_user(attribute: &str) -> Option<Rule> {
    let is_expiry = |it: &str| it == "absent" || it.trim().split('-').map(str::len).eq([4, 2, 2]);
    match attribute {
        "password" => Some(Rule::Text(|it| !it.contains(':'), "free of colons")),
        "password_min_age" | "password_max_age" | "password_warn_days" => Some(INTEGER),
        "expiry" => Some(Rule::String(is_expiry, "`absent`, or a date such as '2030-12-31'")),
        _ => None,
    }
}

fn of_other(ty: &str, attribute: &str) -> Option<Rule> {
    Some(match (ty, attribute) {
        ("Service", "ensure") => Rule::OneOf("running stopped true false"),
        ("Service", "hasrestart" | "hasstatus")
        | ("Package", "allowcdrom" | "reinstall_on_refresh")
        | ("Notify", "withpath") => BOOLEAN,
        ("Package", "ensure") => NOT_EMPTY,
        ("Package", "configfiles") => Rule::OneOf("keep replace"),
        ("Group", "ensure") => PRESENCE,
        ("Group", "gid") => {
            Rule::Text(|it| is_number(it) || it.parse::<bool>().is_ok(), "a number")
        }
        ("Group", "allowdupe" | "auth_membership" | "system") | ("Tidy", "rmdirs") => FLAG,
        ("Tidy", "recurse") => Rule::Text(
            |it| is_digits(it.trim_start_matches('-')) || matches!(it, "true" | "false" | "inf"),
            "`true`, `false` or a depth",
        ),
        ("Schedule", "weekday") => Rule::Text(is_weekday, "a day such as 'Mon', or from 0 to 6"),
        ("Tidy", "type") => Rule::OneOf("atime mtime ctime"),
        ("Tidy", "age") => Rule::String(|it| has_unit(it, "smhdw"), "a string such as '2w'"),
        ("Tidy", "size") => Rule::String(|it| has_unit(it, "bkmgt"), "a string such as '10m'"),
        ("Schedule", "period") => Rule::OneOf("hourly daily weekly monthly never"),
        ("Schedule", "periodmatch") => Rule::OneOf("number distance"),
        ("Schedule", "range") => Rule::String(|it| it.contains('-'), "a string such as '2 - 4'"),
        ("Schedule", "repeat") | ("Tidy", "max_files") => INTEGER,
        _ => return None,
    })
}

/// These hold if the type's module is not in the module path. Otherwise its own Ruby runs.
fn of_vendored(ty: &str, attribute: &str) -> Option<Rule> {
    Some(match (ty, attribute) {
        (
            "Cron" | "Host" | "Mailalias" | "Selmodule" | "Ssh_authorized_key" | "Yumrepo",
            "ensure",
        ) => PRESENCE,
        ("Mount", "ensure") => Rule::OneOf("mounted unmounted defined present absent"),
        ("Selboolean", "value") => Rule::OneOf("on off true false"),
        ("Ssh_authorized_key", "key")
        | ("Host", "host_aliases")
        | ("Mount", "fstype" | "options") => WORD,
        ("Host", "ip") => Rule::Text(is_address, "an IP address"),
        ("Cron", "minute") => Rule::Time(0, 59),
        ("Cron", "hour") => Rule::Time(0, 23),
        ("Cron", "monthday") => Rule::Time(1, 31),
        ("Cron", "month") => Rule::Time(1, 12),
        ("Cron", "weekday") => Rule::Time(0, 7),
        _ => return None,
    })
}

/// These hold beside the type's own Ruby, which stops where it needs the host.
pub(super) fn beyond_ruby(ty: &str, attribute: &str) -> Option<Rule> {
    match (ty, attribute) {
        // puppetlabs-firewall asks DNS about whatever is not an address.
        ("Firewall", "source" | "destination") => {
            Some(Rule::Text(|it| !is_malformed_network(it), "a network such as '10.0.0.0/24'"))
        }
        _ => None,
    }
}

impl Rule {
    /// Whether a value that is not an array is certain to break the rule.
    pub(super) fn refuses(self, value: &Value, platform: Platform) -> bool {
        let is_string = match view(value) {
            View::String(_) => true,
            View::Bool(_) | View::Int(_) | View::Float(_) => false,
            View::Hash(map) => return !map.is_empty() && matches!(self, Self::String(..)),
            _ => return false,
        };
        let text = as_text(value);
        match self {
            Self::OneOf(words) => words.split(' ').all(|it| it != text),
            Self::Text(passes, _) => !passes(&text),
            Self::String(passes, _) => !is_string || !passes(&text),
            Self::Time(least, most) => {
                text.parse().is_ok_and(|it: u32| it < least.into() || it > most.into())
            }
            Self::GroupName => {
                !is_string || text.is_empty() || text.contains(',') || is_digits(&text)
            }
            Self::AbsolutePath => !platform.is_absolute(&text),
            Self::Source => !platform.is_absolute(&text) && !is_served(&text),
        }
    }

    /// Returns the words after "must be".
    pub(super) fn expectation(self) -> String {
        match self {
            Self::OneOf(words) => format!("one of `{}`", words.replace(' ', "`, `")),
            Self::Text(_, phrase) | Self::String(_, phrase) => phrase.to_owned(),
            Self::Time(least, most) => format!("from {least} to {most}"),
            Self::GroupName => "a name, or an array of names".to_owned(),
            Self::AbsolutePath => "an absolute path of the host's system".to_owned(),
            Self::Source => {
                "an absolute path, or a URL such as 'puppet:///modules/web/a'".to_owned()
            }
        }
    }
}

/// As with Puppet's patterns, one line of the text is enough.
pub(super) fn is_digits(text: &str) -> bool {
    text.lines().any(|it| !it.is_empty() && it.bytes().all(|byte| byte.is_ascii_digit()))
}

fn is_number(text: &str) -> bool {
    text.starts_with("0x") || text.trim().replace('_', "").parse::<f64>().is_ok()
}

fn is_octal(text: &str) -> bool {
    text.lines().any(|line| {
        let most = if line.starts_with('0') { 5 } else { 4 };
        (1..=most).contains(&line.len()) && line.bytes().all(|it| matches!(it, b'0'..=b'7'))
    })
}

fn is_mode(text: &str) -> bool {
    let is_clause = |clause: &str| {
        let change = clause.trim_start_matches(['u', 'g', 'o', 'a']);
        change.starts_with(['-', '=', '+']) && change.chars().all(|it| "-=+rstwxXugo".contains(it))
    };
    is_octal(text) || text.lines().any(|line| line.split(',').all(is_clause))
}

fn is_weekday(text: &str) -> bool {
    let name = text.to_ascii_lowercase();
    text.parse().is_ok_and(|it: u8| it < 7)
        || ["mon", "tue", "wed", "thu", "fri", "sat", "sun"].iter().any(|it| name.starts_with(it))
}

fn is_served(url: &str) -> bool {
    let scheme = url.split_once(":/").map_or("", |(scheme, _)| scheme);
    ["puppet", "file", "http", "https"].iter().any(|it| it.eq_ignore_ascii_case(scheme))
}

/// One digit needs no unit. Puppet takes the last of several for one.
fn has_unit(text: &str, units: &str) -> bool {
    let unit = text.trim_end().trim_start_matches(|it: char| it.is_ascii_digit());
    text.starts_with(|it: char| it.is_ascii_digit())
        && unit
            .chars()
            .next()
            .map_or(text.trim_end().len() == 1, |it| units.contains(it.to_ascii_lowercase()))
}

/// Any text with a colon may be one of IPv6.
fn is_address(text: &str) -> bool {
    text.contains(':') || text.trim().split('.').map(|it| it.parse::<u8>().is_ok()).eq([true; 4])
}

/// Whether a text ends with the length of a prefix, as no name of a host does, and is no network.
fn is_malformed_network(text: &str) -> bool {
    let Some((address, length)) = text.trim_start_matches(['!', ' ']).split_once('/') else {
        return false;
    };
    let most = if address.contains(':') { 128 } else { 32 };
    length.parse().is_ok_and(|it: u32| it > most || !is_address(address))
}

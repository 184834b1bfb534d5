//! Sprig's functions for regular expressions. The pattern is the first argument, the string the second.

use regex::{Captures, Regex, RegexBuilder};
use strata_go::regexp::translate;
use strata_value::Value;

use super::{Call, Function, function};
use crate::go_template::{Result, literal};

/// The size of a compiled pattern, in bytes. A larger one is an error.
const MAX_PATTERN_SIZE: usize = 1 << 20;

/// Compiling a pattern takes about as long as this many steps.
const STEPS_PER_PATTERN: usize = 200;

pub(super) static TABLE: &[Function] = &[
    function("regexMatch", 2..=2, |call| {
        Ok(Value::bool(Pattern::of(call)?.regex.is_match(&call.text(1)?)))
    }),
    function("regexFind", 2..=2, |call| {
        let text = call.text(1)?;
        Ok(Value::text(Pattern::of(call)?.regex.find(&text).map_or("", |found| found.as_str())))
    }),
    function("regexFindAll", 3..=3, find_all),
    function("regexSplit", 3..=3, split),
    function("regexReplaceAll", 3..=3, |call| replace_all(call, true)),
    function("regexReplaceAllLiteral", 3..=3, |call| replace_all(call, false)),
    function("regexQuoteMeta", 1..=1, quote_meta),
];

struct Pattern {
    regex: Regex,
    /// The names of the groups, starting with group 1.
    groups: Vec<Option<String>>,
}

impl Pattern {
    fn of(call: &Call<'_>) -> Result<Self> {
        let text = call.text(0)?;
        call.state.spend(STEPS_PER_PATTERN + text.len())?;
        let translated = translate(&text).map_err(|reason| {
            // The reason may quote the pattern.
            let reason =
                if call.marks().is_empty() { format!(": {reason}") } else { String::new() };
            call.error(&format!("got an invalid regular expression{reason}"))
        })?;
        let regex = RegexBuilder::new(&translated.pattern).size_limit(MAX_PATTERN_SIZE).build();
        let regex = regex.map_err(|_| call.error("got a regular expression that is too large"))?;
        Ok(Self { regex, groups: translated.groups })
    }

    /// Returns what the group with this name or number matched.
    fn group<'t>(&self, captures: &Captures<'t>, name: &str) -> Option<&'t str> {
        // In Go, `$01` is a name.
        if let Ok(number) = name.parse()
            && (name == "0" || !name.starts_with('0'))
        {
            return Some(captures.get(number)?.as_str());
        }
        for (at, own) in self.groups.iter().enumerate() {
            if own.as_deref() == Some(name)
                && let Some(found) = captures.get(at + 1)
            {
                return Some(found.as_str());
            }
        }
        None
    }

    /// Appends `template` with `$1`, `${name}` and `$$` replaced (`Regexp.Expand`).
    fn expand(
        &self,
        call: &Call<'_>,
        captures: &Captures<'_>,
        mut template: &str,
        out: &mut String,
    ) -> Result<()> {
        while let Some((text, rest)) = template.split_once('$') {
            out.push_str(text);
            if let Some((name, after)) = reference(rest) {
                out.push_str(self.group(captures, name).unwrap_or_default());
                template = after;
            } else {
                out.push('$');
                template = rest.trim_prefix('$');
            }
            call.state.check_length(out.len())?;
            call.state.spend(1)?;
        }
        out.push_str(template);
        Ok(())
    }
}

/// Splits `name…` or `{name}…` into the name and the rest.
fn reference(text: &str) -> Option<(&str, &str)> {
    let braced = text.strip_prefix('{');
    let start = braced.unwrap_or(text);
    let after = start.trim_start_matches(literal::is_name_character);
    let name = &start[..start.len() - after.len()];
    let rest = if braced.is_some() { after.strip_prefix('}')? } else { after };
    if name.is_empty() { None } else { Some((name, rest)) }
}

/// The third argument limits the number of results, unless it is negative.
fn most(call: &Call<'_>) -> Result<usize> {
    Ok(call.integer(2)?.try_into().unwrap_or(usize::MAX))
}

fn find_all(call: &Call<'_>) -> Result<Value> {
    let (pattern, text) = (Pattern::of(call)?, call.text(1)?);
    call.strings(&mut pattern.regex.find_iter(&text).take(most(call)?).map(|found| found.as_str()))
}

/// Follows `Regexp.Split`: an empty match at either end of the string makes no part.
fn split(call: &Call<'_>) -> Result<Value> {
    let (pattern, text, most) = (Pattern::of(call)?, call.text(1)?, most(call)?);
    if most == 0 {
        return Ok(Value::list(Vec::new()));
    }
    if text.is_empty() && !call.text(0)?.is_empty() {
        return Ok(Value::list(vec![Value::text("")]));
    }
    let mut parts = Vec::new();
    let mut last_match = 0..0;
    for found in pattern.regex.find_iter(&text) {
        if parts.len() + 1 == most {
            break;
        }
        call.state.spend(1)?;
        if found.end() > 0 {
            parts.push(&text[last_match.end..found.start()]);
        }
        last_match = found.range();
    }
    if last_match.start != text.len() {
        parts.push(&text[last_match.end..]);
    }
    call.strings(&mut parts.into_iter())
}

fn replace_all(call: &Call<'_>, expands: bool) -> Result<Value> {
    let (pattern, text, replacement) = (Pattern::of(call)?, call.text(1)?, call.text(2)?);
    let mut out = String::new();
    let mut copied = 0;
    for captures in pattern.regex.captures_iter(&text) {
        let found = captures.get_match();
        out.push_str(&text[copied..found.start()]);
        copied = found.end();
        if expands {
            pattern.expand(call, &captures, &replacement, &mut out)?;
        } else {
            out.push_str(&replacement);
        }
        call.state.check_length(out.len())?;
        call.state.spend(1)?;
    }
    Ok(Value::string(out + &text[copied..]))
}

fn quote_meta(call: &Call<'_>) -> Result<Value> {
    let mut out = String::new();
    for c in call.text(0)?.chars() {
        if r"\.+*?()|[]{}^$".contains(c) {
            out.push('\\');
        }
        out.push(c);
    }
    Ok(Value::string(out))
}

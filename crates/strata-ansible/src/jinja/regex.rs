//! Runs the regular expressions that mean the same in Python and in `fancy-regex`.

use std::fmt::Write;
use std::str::Chars;
use std::sync::Arc;

use fancy_regex::{Regex, RegexBuilder};
use strata_value::Value;

use super::arguments::{Argument, Arguments};
use super::render::Rendering;
use super::{limits, python};

const MAX_PATTERN: usize = 1000;
const MAX_BACKTRACKING: usize = 20_000;
const STEPS_TO_COMPILE: u64 = 500;
const STEPS_TO_MATCH: u64 = 20;

/// The text of each group of one match, starting with the whole match.
struct Groups<'t> {
    start: usize,
    end: usize,
    texts: Vec<Option<&'t str>>,
}

impl Rendering<'_> {
    pub(super) fn regex(
        &self,
        pattern: &str,
        text: &str,
        ignorecase: Argument<'_>,
        multiline: Argument<'_>,
    ) -> Option<Arc<Regex>> {
        let mut flags = String::new();
        let mut pattern = pattern;
        if let Some((inline, rest)) =
            pattern.strip_prefix("(?").and_then(|rest| rest.split_once(')'))
            && !inline.is_empty()
            && inline.chars().all(|flag| "ims".contains(flag))
        {
            flags.push_str(inline);
            pattern = rest;
        }
        let ignores_case = ignorecase.flag_or(false)? || flags.contains('i');
        let is_multiline = multiline.flag_or(false)? || flags.contains('m');
        let is_ascii = text.is_ascii() && pattern.is_ascii();
        if pattern.len() > MAX_PATTERN || (ignores_case && !is_ascii) {
            return None;
        }
        // Python's `$` also matches before a last newline.
        let end = if !is_multiline && text.ends_with('\n') { r"(?=\n?\z)" } else { "$" };
        let mut source = translate(pattern, end, is_ascii)?;
        for (flag, is_set) in
            [("(?i)", ignores_case), ("(?m)", is_multiline), ("(?s)", flags.contains('s'))]
        {
            if is_set {
                source.insert_str(0, flag);
            }
        }
        self.evaluator.budget.spend(STEPS_TO_MATCH).ok()?;
        self.evaluator.templates.regexes.get_or_make(&source, || {
            // The next step reports an exceeded budget.
            let _ = self.evaluator.budget.spend(STEPS_TO_COMPILE);
            RegexBuilder::new(&source).backtrack_limit(MAX_BACKTRACKING).build().ok().map(Arc::new)
        })
    }

    fn matches<'t>(&self, regex: &Regex, text: &'t str, limit: usize) -> Option<Vec<Groups<'t>>> {
        // After an empty match, Python looks for a longer one at the same place.
        let may_prefer_empty =
            ["|", "*?", "??", "}?"].iter().any(|sign| regex.as_str().contains(sign));
        let mut found = Vec::new();
        let mut position = 0;
        while position <= text.len() && found.len() < limit {
            self.evaluator.budget.spend(STEPS_TO_MATCH).ok()?;
            let Some(captures) = regex.captures_from_pos(text, position).ok()? else { break };
            let whole = captures.get(0)?;
            let texts = captures.iter().map(|group| Some(group?.as_str())).collect();
            found.push(Groups { start: whole.start(), end: whole.end(), texts });
            position = whole.end();
            if whole.start() == position {
                if may_prefer_empty && position < text.len() && found.len() < limit {
                    return None;
                }
                position += text[position..].chars().next().map_or(1, char::len_utf8);
            }
        }
        Some(found)
    }

    pub(super) fn regex_replace(&self, text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
        let [pattern, replacement, ignorecase, multiline, count] =
            arguments.bind(["pattern", "replacement", "ignorecase", "multiline", "count"])?;
        let regex = self.regex(pattern.text()?, text, ignorecase, multiline)?;
        let replacement = replacement.text_or("")?;
        let limit = usize::try_from(count.int_or(0)?).ok()?;
        // Python checks the replacement even if nothing matches.
        expand(replacement, &regex, &vec![None; regex.captures_len()], &mut String::new())?;
        let mut out = String::new();
        let mut copied = 0;
        let found = self.matches(&regex, text, if limit == 0 { usize::MAX } else { limit })?;
        limits::fits(found.len(), replacement.len())?;
        for groups in found {
            out.push_str(&text[copied..groups.start]);
            expand(replacement, &regex, &groups.texts, &mut out)?;
            copied = groups.end;
        }
        Some(Value::string(out + &text[copied..]))
    }

    pub(super) fn regex_search(&self, text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
        let (pattern, references) = arguments.positional.split_first()?;
        let [ignorecase, multiline] = arguments.bind_named(["ignorecase", "multiline"])?;
        let regex = self.regex(pattern.as_str()?, text, ignorecase, multiline)?;
        let mut wanted = Vec::new();
        for reference in references {
            let reference = reference.as_str()?.strip_prefix('\\')?;
            wanted.push(match reference.strip_prefix("g<") {
                Some(name) => named_group(&regex, name.strip_suffix('>')?)?,
                None => reference.parse().ok().filter(|_| !reference.starts_with('+'))?,
            });
        }
        let Some(groups) = self.matches(&regex, text, 1)?.pop() else { return Some(Value::NULL) };
        let mut picked = Vec::new();
        for number in wanted {
            picked.push(groups.texts.get(number)?.map_or(Value::NULL, python::string));
        }
        Some(if picked.is_empty() {
            python::string(&text[groups.start..groups.end])
        } else {
            Value::list(picked)
        })
    }

    pub(super) fn regex_findall(&self, text: &str, arguments: &Arguments<'_, '_>) -> Option<Value> {
        let [pattern, multiline, ignorecase] =
            arguments.bind(["regex", "multiline", "ignorecase"])?;
        let regex = self.regex(pattern.text()?, text, ignorecase, multiline)?;
        let mut found = Vec::new();
        let mut bytes = 0;
        for groups in self.matches(&regex, text, usize::MAX)? {
            let texts: Vec<Value> =
                groups.texts.iter().map(|text| python::string(text.unwrap_or_default())).collect();
            let result = match &texts[..] {
                [only] | [_, only] => only.clone(),
                _ => Value::tuple(texts[1..].to_vec()),
            };
            bytes += result.text_len() as usize;
            limits::fits(bytes, 1)?;
            found.push(result);
        }
        Some(Value::list(found))
    }
}

fn named_group(regex: &Regex, name: &str) -> Option<usize> {
    regex.capture_names().position(|other| other == Some(name))
}

fn expand(
    replacement: &str,
    regex: &Regex,
    groups: &[Option<&str>],
    out: &mut String,
) -> Option<()> {
    let mut chars = replacement.chars();
    while let Some(c) = chars.next() {
        if c != '\\' {
            out.push(c);
            continue;
        }
        match chars.next()? {
            'g' => {
                let (name, rest) = chars.as_str().strip_prefix('<')?.split_once('>')?;
                let number = named_group(regex, name)
                    .or(name.parse().ok().filter(|_| !name.starts_with('+')))?;
                out.push_str(groups.get(number)?.unwrap_or_default());
                chars = rest.chars();
            }
            digit @ '1'..='9'
                if !chars.as_str().starts_with(|next: char| next.is_ascii_digit()) =>
            {
                out.push_str(groups.get(digit.to_digit(10)? as usize)?.unwrap_or_default());
            }
            'n' => out.push('\n'),
            't' => out.push('\t'),
            '\\' => out.push('\\'),
            other if other.is_ascii_alphanumeric() => return None,
            other => out.extend(['\\', other]),
        }
        limits::fits(out.len(), 1)?;
    }
    Some(())
}

/// What a quantifier would apply to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Last {
    /// An anchor, or the start of a group or a branch.
    Nothing,
    Atom,
    /// A group that may match nothing. The engines repeat those differently, so only `?` may follow.
    DoubtfulGroup,
    Quantifier,
}

#[derive(Default)]
struct Group {
    is_lookaround: bool,
    has_empty_branch: bool,
    /// The number of atoms in the current branch that must match.
    required: usize,
}

fn translate(pattern: &str, end: &str, is_ascii: bool) -> Option<String> {
    let mut out = String::new();
    let mut chars = pattern.chars();
    let mut outer: Vec<Group> = Vec::new();
    let mut group = Group::default();
    let mut last = Last::Nothing;
    while let Some(c) = chars.next() {
        let previous = std::mem::replace(&mut last, Last::Atom);
        match c {
            '*' | '+' | '?' | '{' => {
                let start = out.len();
                out.push(c);
                if c == '{' {
                    let (bounds, rest) = chars.as_str().split_once('}')?;
                    let (fewest, limit) = bounds.split_once(',').unwrap_or((bounds, ""));
                    let fewest: u8 = fewest.parse().ok().filter(|_| !bounds.contains('+'))?;
                    if !limit.is_empty() && limit.parse::<u8>().ok()? < fewest.max(1)
                        || bounds == "0"
                    {
                        return None;
                    }
                    out.extend([bounds, "}"]);
                    chars = rest.chars();
                }
                let is_optional = matches!(c, '*' | '?') || out[start..].starts_with("{0");
                last = Last::Quantifier;
                match (previous, c) {
                    (Last::Atom, _) => group.required -= usize::from(is_optional),
                    (Last::DoubtfulGroup, '?') => {}
                    (Last::Quantifier, '?') => last = Last::Nothing,
                    _ => return None,
                }
            }
            '(' => {
                let opening = opening(chars.as_str())?;
                out.extend(["(", opening]);
                chars = chars.as_str()[opening.len()..].chars();
                let is_lookaround = opening.ends_with(['=', '!']);
                outer.push(std::mem::replace(
                    &mut group,
                    Group { is_lookaround, ..Group::default() },
                ));
                last = Last::Nothing;
            }
            ')' => {
                out.push(c);
                let closed = std::mem::replace(&mut group, outer.pop()?);
                if closed.is_lookaround {
                    last = Last::Nothing;
                } else if closed.has_empty_branch || closed.required == 0 {
                    last = Last::DoubtfulGroup;
                }
            }
            '|' => {
                out.push(c);
                group.has_empty_branch |= std::mem::take(&mut group.required) == 0;
                last = Last::Nothing;
            }
            '^' | '$' => {
                out.push_str(if c == '$' { end } else { "^" });
                last = Last::Nothing;
            }
            '\\' => match chars.next()? {
                anchor @ ('A' | 'Z' | 'b') if is_ascii => {
                    out.extend(['\\', if anchor == 'Z' { 'z' } else { anchor }]);
                    last = Last::Nothing;
                }
                other => escape(other, is_ascii, &mut out)?,
            },
            '[' => class(&mut chars, is_ascii, &mut out)?,
            '.' => out.push(c),
            _ => literal(c, &mut out),
        }
        group.required += usize::from(last == Last::Atom);
    }
    Some(out)
}

/// Returns the signs after a `(` that say which kind of group it starts.
fn opening(rest: &str) -> Option<&str> {
    match rest.as_bytes() {
        [b'?', b':' | b'=' | b'!', ..] => Some(&rest[..2]),
        // Python needs a fixed width behind.
        [b'?', b'<', b'=' | b'!', ..] => {
            (!rest[3..].split_once(')')?.0.contains(['*', '+', '?', '{', '|', '(', '[', '$']))
                .then(|| &rest[..3])
        }
        [b'?', b'P', b'<', b'a'..=b'z' | b'A'..=b'Z', ..] => Some(&rest[..=rest.find('>')?]),
        [b'?', ..] => None,
        _ => Some(""),
    }
}

fn class(chars: &mut Chars<'_>, is_ascii: bool, out: &mut String) -> Option<()> {
    out.push('[');
    if chars.as_str().starts_with('^') {
        out.extend(chars.next());
    }
    let mut is_first = true;
    loop {
        let c = chars.next()?;
        let is_range = |rest: &str| rest.starts_with('-') && !rest.starts_with("-]");
        match c {
            ']' if !is_first => break,
            '\\' => {
                escape(chars.next()?, is_ascii, out)?;
                if is_range(chars.as_str()) {
                    return None;
                }
            }
            _ if is_range(chars.as_str()) => {
                literal(c, out);
                out.push('-');
                literal(chars.nth(1).filter(|last| *last != '\\')?, out);
            }
            _ => literal(c, out),
        }
        is_first = false;
    }
    out.push(']');
    Some(())
}

fn escape(c: char, is_ascii: bool, out: &mut String) -> Option<()> {
    let members = match c.to_ascii_lowercase() {
        'd' if is_ascii => "0-9",
        'w' if is_ascii => "0-9A-Za-z_",
        's' if is_ascii => r"\t-\r\x1c-\x20",
        _ if matches!(c, 'n' | 'r' | 't') => {
            out.extend(['\\', c]);
            return Some(());
        }
        _ if c.is_ascii_alphanumeric() => return None,
        _ => {
            literal(c, out);
            return Some(());
        }
    };
    out.extend([if c.is_ascii_uppercase() { "[^" } else { "[" }, members, "]"]);
    Some(())
}

fn literal(c: char, out: &mut String) {
    if c.is_ascii_punctuation() {
        let _ = write!(out, "\\x{:02x}", u32::from(c));
    } else {
        out.push(c);
    }
}

//! Finds and parses `# strata: allow(…)` comments.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, SourceFile, did_you_mean};

use crate::lint::Rule;

pub const PREFIX: &str = "strata";

/// One name in a comment. `# strata: allow(redundant, unused-key)` has two.
pub(super) struct Allow {
    /// The bytes of the whole comment.
    pub at: Range<usize>,
    /// The line that it applies to.
    pub line: usize,
    /// `None` if the comment is malformed.
    pub name: Option<String>,
    pub rule: Option<Rule>,
}

/// Parses the `comments` of a file, and returns their names from the last comment to the first.
pub(super) fn read(file: &SourceFile, comments: &[Range<usize>]) -> Vec<Allow> {
    let text = file.text();
    let mut allows = Vec::new();
    // A block of comment lines applies to the line below it, which is the end of this range.
    let mut block = 0..0;
    for at in comments.iter().rev() {
        let own_line = line_of(file, at.start);
        let before = &text[file.line_start(own_line).unwrap_or(0)..at.start];
        let mut parts: Vec<_> =
            text[at.clone()].trim_start_matches(['#', '/', '*']).split('#').collect();
        let mut line = own_line;
        if before.trim_start().is_empty() {
            let continues_block = block.start == own_line + 1;
            line = if continues_block { block.end } else { own_line + 1 };
            block = own_line..line;
            // A second `#` on a comment line belongs to data that was commented out.
            parts.truncate(1);
        }
        for name in parts.into_iter().flat_map(names) {
            let rule = name.and_then(Rule::named);
            allows.push(Allow { at: at.clone(), line, name: name.map(str::to_owned), rule });
        }
    }
    allows
}

/// Finds the comments of Puppet code: on each line, the first `#` outside quotes.
pub(super) fn in_code(text: &str) -> Vec<Range<usize>> {
    let mut comments = Vec::new();
    for line in text.lines() {
        let line_start = line.as_ptr().addr() - text.as_ptr().addr();
        if let Some(at) = comment_start(line) {
            comments.push(line_start + at..line_start + line.len());
        }
    }
    comments
}

fn comment_start(line: &str) -> Option<usize> {
    let mut open_quote = None;
    let mut is_escaped = false;
    for (at, character) in line.char_indices() {
        match (character, open_quote) {
            _ if is_escaped => is_escaped = false,
            ('#', None) => return Some(at),
            ('\\', _) => is_escaped = true,
            ('"' | '\'', None) => open_quote = Some(character),
            (_, Some(quote)) if quote == character => open_quote = None,
            _ => {}
        }
    }
    None
}

pub(super) fn line_of(file: &SourceFile, at: usize) -> usize {
    file.line_at(at as u32)
}

/// Lists the names in one comment, with `None` for a malformed one. An ordinary comment has no names.
fn names(comment: &str) -> Vec<Option<&str>> {
    let Some(rest) = comment.trim_start().strip_prefix(PREFIX) else { return Vec::new() };
    let list = [":", "allow", "("]
        .iter()
        .try_fold(rest, |rest, token| rest.trim_start().strip_prefix(token));
    if let Some((list, _reason)) = list.and_then(|list| list.split_once(')')) {
        let mut names = Vec::new();
        for name in list.trim_end_matches([',', ' ']).split(',').map(str::trim) {
            let is_malformed = name.is_empty() || name.contains(' ');
            names.push(if is_malformed { None } else { Some(name) });
        }
        return names;
    }
    // `strata: ignore unused-key` was meant as such a comment, but "strata reads this" is prose.
    let rest = rest.trim_start_matches([':', ' ']);
    let (verb, rest) = rest.split_at(rest.find(|c: char| !c.is_alphabetic()).unwrap_or(rest.len()));
    let is_attempt = matches!(verb, "allow" | "ignore" | "disable")
        || (!verb.is_empty() && rest.starts_with('('));
    if is_attempt { vec![None] } else { Vec::new() }
}

impl Allow {
    /// Makes the `unused-allow` finding for a name that silences nothing.
    pub(super) fn unused(&self) -> Diagnostic {
        let Some(name) = &self.name else {
            return Rule::UnusedAllow
                .finding("this comment is malformed, so it silences nothing")
                .hint("write `# strata: allow(RULE)`, with commas between several rules");
        };
        if self.rule.is_some() {
            return Rule::UnusedAllow
                .finding(format!("`allow({name})` silences nothing"))
                .hint("remove it, or move it to the reported line or directly above that line");
        }
        let finding = Rule::UnusedAllow.finding(format!("there is no rule `{name}` to allow"));
        let rules: Vec<_> = Rule::ALL.iter().map(|rule| rule.name()).collect();
        match did_you_mean(name, rules.iter().copied()) {
            Some(close) => finding.hint(format!("did you mean `{close}`?")),
            None => finding.hint(format!("use one of {}", rules.join(", "))),
        }
    }
}

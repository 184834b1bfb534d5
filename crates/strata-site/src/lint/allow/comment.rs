//! Finds and parses `# strata: allow(…)` comments.

use std::ops::Range;

use strata_diagnostics::{Diagnostic, SourceFile, did_you_mean};

use crate::lint::Rule;

pub(super) const PREFIX: &str = "strata";

/// One name in a comment.
pub(super) struct Allow {
    pub at: Range<usize>,
    /// The line that it applies to.
    pub line: usize,
    /// `None` if the comment is malformed.
    pub name: Option<String>,
    pub rule: Option<Rule>,
}

/// Returns the names from the last comment to the first.
pub(super) fn read(file: &SourceFile, comments: &[Range<usize>]) -> Vec<Allow> {
    let (mut allows, text) = (Vec::new(), file.text());
    // A block of comment lines applies to the line below it.
    let mut block = 0..0;
    for at in comments.iter().rev() {
        let own = line_of(file, at.start);
        let is_alone = text[file.line_start(own).unwrap_or(0)..at.start].trim_start().is_empty();
        if is_alone {
            block = own..if block.start == own + 1 { block.end } else { own + 1 };
        }
        // A second `#` on a comment line belongs to data that was commented out.
        let (line, parts) = if is_alone { (block.end, 1) } else { (own, usize::MAX) };
        let parts = text[at.clone()].trim_start_matches(['#', '/', '*']).split('#').take(parts);
        allows.extend(parts.flat_map(names).map(|name| Allow {
            at: at.clone(),
            line,
            name: name.map(str::to_owned),
            rule: name.and_then(Rule::named),
        }));
    }
    allows
}

/// Finds the comments of Puppet code: on each line, the first `#` outside quotes.
pub(super) fn in_code(text: &str) -> Vec<Range<usize>> {
    let comment = |line: &str| {
        let start = line.as_ptr().addr() - text.as_ptr().addr();
        let (mut chars, mut quote) = (line.char_indices(), None);
        loop {
            match (chars.next()?, quote) {
                ((at, '#'), None) => return Some(start + at..start + line.len()),
                ((_, '\\'), _) => _ = chars.next(),
                ((_, c @ ('"' | '\'')), None) => quote = Some(c),
                ((_, c), _) => quote = quote.filter(|open| *open != c),
            }
        }
    };
    text.lines().filter_map(comment).collect()
}

pub(super) fn line_of(file: &SourceFile, at: usize) -> usize {
    file.line_column(at as u32).0
}

/// Returns nothing for prose, and `None` for each part that is malformed.
fn names(comment: &str) -> Vec<Option<&str>> {
    let Some(rest) = comment.trim_start().strip_prefix(PREFIX) else { return Vec::new() };
    let list =
        [":", "allow", "("].iter().try_fold(rest, |rest, it| rest.trim_start().strip_prefix(it));
    if let Some((list, _reason)) = list.and_then(|list| list.split_once(')')) {
        let names = list.trim_end_matches([',', ' ']).split(',').map(str::trim);
        return names
            .map(|name| (!name.is_empty() && !name.contains(' ')).then_some(name))
            .collect();
    }
    let rest = rest.trim_start_matches([':', ' ']);
    let (verb, rest) = rest.split_at(rest.find(|c: char| !c.is_alphabetic()).unwrap_or(rest.len()));
    let is_attempt =
        matches!(verb, "allow" | "ignore" | "disable") || !verb.is_empty() && rest.starts_with('(');
    if is_attempt { vec![None] } else { Vec::new() }
}

impl Allow {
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

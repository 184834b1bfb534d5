//! Parses rule comments and attaches them to keys.

use strata_codec::Comments;
use strata_diagnostics::{Diagnostic, SourceFile, Span, did_you_mean};
use strata_expr::compile;
use strata_value::{Key, Value};

use super::outline::{ItemId, Outline};
use super::{Rule, Rules, UnknownDirective, Validation, validators};
use crate::document::DIRECTIVE;

/// Collects the rules under `data_key`. `root` and `comments` must come from `file`.
///
/// Work is linear in the source size and the number of rules.
pub(in crate::document) fn read(
    root: &Value,
    data_key: Key,
    comments: &Comments,
    file: &SourceFile,
) -> Rules {
    let directives: Vec<(Span, Directive<'_>)> = comments
        .all()
        .iter()
        .filter_map(|comment| Some((comment.span, Directive::read(comments.text(comment))?)))
        .collect();
    if directives.is_empty() {
        return Rules::default();
    }
    let mut reader = Reader {
        outline: Outline::of(root, file),
        file,
        data_key,
        rules: Vec::new(),
        found: Rules::default(),
    };
    for (location, directive) in directives {
        reader.attach(location, &directive);
    }
    reader.finish()
}

struct Reader<'f> {
    outline: Outline<'f>,
    file: &'f SourceFile,
    data_key: Key,
    rules: Vec<(ItemId, Rule)>,
    found: Rules,
}

impl Reader<'_> {
    fn attach(&mut self, location: Span, directive: &Directive<'_>) {
        let at = (location.start - self.file.base()) as usize;
        let Some(owner) = self.owner(at) else { return };
        let Some(path) = self.path(owner) else { return };
        let key = key_text(&path);
        if let Directive::Unknown(text) = directive {
            self.found.findings.push(unknown(text, location).path(key.clone()));
            self.found.unknown.push(UnknownDirective { key, text: (*text).to_owned() });
            return;
        }
        if path.iter().any(|key| key.as_str().is_some_and(|name| name.contains(['[', ']']))) {
            self.found.findings.push(
                Diagnostic::error(DIRECTIVE, "a rule cannot apply to a key that contains brackets")
                    .at(location, "")
                    .path(key)
                    .hint("rename the key"),
            );
            return;
        }
        let rule = self.rule(owner, key, path);
        match directive {
            Directive::Validate(text) => {
                let program = compile(text, validators::names());
                rule.validation = Some(Validation { text: (*text).to_owned(), location, program });
            }
            _ => rule.is_required = true,
        }
    }

    /// Finds or creates the item's rule. Comments arrive in source order, so insertions are near
    /// the end.
    fn rule(&mut self, owner: ItemId, key: String, path: Vec<Key>) -> &mut Rule {
        let at = self.rules.partition_point(|(item, _)| *item < owner);
        if self.rules.get(at).is_none_or(|(item, _)| *item != owner) {
            let start = self.outline.get(owner).at;
            let location = self.file.span(start..start);
            let rule = Rule { key, path, location, is_required: false, validation: None };
            self.rules.insert(at, (owner, rule));
        }
        &mut self.rules[at].1
    }

    fn owner(&self, at: usize) -> Option<ItemId> {
        let next = self.outline.before(at);
        let line = self.outline.line_start(at);
        let before = self.file.text()[line..at].trim();
        if before.is_empty() {
            self.standalone_owner(next, at - line)
        } else {
            self.trailing_owner(next, before)
        }
    }

    /// Finds the owner of an end-of-line comment. `next` is the first item after the comment.
    fn trailing_owner(&self, next: ItemId, before: &str) -> Option<ItemId> {
        let mut item = next.checked_sub(1)?;
        let is_in_flow = self.outline.get(item).in_flow;
        match before.as_bytes().last()? {
            b',' | b'{' if is_in_flow || before.ends_with('{') => {
                return (next < self.outline.len()).then_some(next);
            }
            // It belongs to the last element, and elements have no rules.
            b']' if is_in_flow || self.outline.get(item).is_list => return None,
            b'}' => {
                for closer in before.bytes().rev() {
                    match closer {
                        b'}' | b']' if self.outline.get(item).in_flow => {
                            item = self.outline.get(item).parent?;
                        }
                        b'}' | b']' | b' ' => {}
                        _ => break,
                    }
                }
            }
            _ => {}
        }
        Some(item)
    }

    /// A comment on its own line belongs to the next key, unless it ends a map. Then it belongs to
    /// the last key that is not indented further than the comment.
    fn standalone_owner(&self, next: ItemId, indent: usize) -> Option<ItemId> {
        let mut last = next.checked_sub(1);
        while let Some(item) = last.filter(|item| self.outline.column(*item) > indent) {
            last = self.outline.get(item).parent;
        }
        if next == self.outline.len() {
            return last;
        }
        let Some(last) = last else { return Some(next) };
        let next_parent = self.outline.get(next).parent;
        let continues = next_parent == Some(last) || next_parent == self.outline.get(last).parent;
        Some(if continues { next } else { last })
    }

    /// Returns the path relative to the data key, or `None` if the item is outside it or in a list.
    fn path(&self, item: ItemId) -> Option<Vec<Key>> {
        let mut path = Vec::new();
        let mut at = item;
        loop {
            let item = self.outline.get(at);
            let key = item.key?;
            match item.parent {
                Some(parent) => {
                    path.push(key);
                    at = parent;
                }
                None if key == self.data_key && !path.is_empty() => break,
                None => return None,
            }
        }
        path.reverse();
        Some(path)
    }

    fn finish(mut self) -> Rules {
        self.found.all = self.rules.into_iter().map(|(_, rule)| rule).collect();
        self.found
    }
}

fn key_text(path: &[Key]) -> String {
    let names: Vec<String> = path
        .iter()
        .map(|key| {
            let name = key.as_str().unwrap_or_default();
            if name.contains(['$', '*', '.']) { format!("'{name}'") } else { name.to_owned() }
        })
        .collect();
    names.join(".")
}

/// Only a near miss of a rule is a slip. Other tools have their own words, such as `@deprecated`.
fn unknown(text: &str, location: Span) -> Diagnostic {
    let message = format!("unknown rule `{text}`");
    let after_sign = text.trim_start_matches(['@', ' ']);
    let word = after_sign.split(|c: char| !c.is_alphabetic()).next().unwrap_or_default();
    let word = word.to_lowercase();
    let resembles = |rule: &&str| {
        word.starts_with(rule)
            || word.len() >= 3 && rule.starts_with(&word)
            || did_you_mean(&word, [*rule]).is_some()
    };
    let hint = match ["require", "required", "validate"].into_iter().find(resembles) {
        Some("validate") if word == "validate" => {
            "write `@validate EXPRESSION` in lower case".to_owned()
        }
        Some(_) if word == "require" => "write `@require` alone on its line".to_owned(),
        Some(rule) => format!("did you mean `@{rule}`?"),
        None => {
            let warning = Diagnostic::warning(DIRECTIVE, message).at(location, "");
            return warning.hint("rules are `@require` and `@validate EXPRESSION`");
        }
    };
    Diagnostic::error(DIRECTIVE, message).at(location, "").hint(hint)
}

/// A comment that is a rule, or looks like one.
#[derive(Debug, PartialEq, Eq)]
enum Directive<'t> {
    /// `@require`, `@required`.
    Require,
    /// `@validate EXPRESSION`.
    Validate(&'t str),
    /// Any other comment that starts with `@`.
    Unknown(&'t str),
}

impl<'t> Directive<'t> {
    /// Parses a comment, including its `#`. Returns `None` for an ordinary comment.
    fn read(comment: &'t str) -> Option<Self> {
        let text = comment.strip_prefix('#')?.trim();
        if !text.starts_with('@') {
            return None;
        }
        if matches!(text, "@require" | "@required") {
            return Some(Self::Require);
        }
        Some(match text.strip_prefix("@validate ") {
            Some(expression) => Self::Validate(expression.trim()),
            None => Self::Unknown(text),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_directives() {
        for (comment, expected) in [
            ("#   @require   ", Some(Directive::Require)),
            ("#@required", Some(Directive::Require)),
            ("# @validate  isInt(value)", Some(Directive::Validate("isInt(value)"))),
            ("# @validate\tx", Some(Directive::Unknown("@validate\tx"))),
            ("# @validate ", Some(Directive::Unknown("@validate"))),
            ("# @require x", Some(Directive::Unknown("@require x"))),
            ("# @Require", Some(Directive::Unknown("@Require"))),
            ("# note @require", None),
            ("## @require", None),
        ] {
            assert_eq!(Directive::read(comment), expected, "{comment}");
        }
    }
}

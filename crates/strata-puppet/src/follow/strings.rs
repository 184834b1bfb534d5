//! Strings and templates. They carry the value as a part, and may make it the password of a URL.
//!
//! Each becomes a text with [`MARK`] where the value goes, and `x` for anything else that is computed.
//! So `"redis://${user}:${login}@db"` may become `redis://x:followed0value@db`.

use strata_value::secret_content::url_passwords;

use super::Share;
use super::walk::Walk;
use crate::Language;
use crate::tree::{Expr, Kind};

/// It is valid in any part of a URL.
const MARK: &str = "followed0value";

impl Walk<'_, '_> {
    pub(super) fn string(&mut self, expr: &Expr<'_>) -> Share {
        if let Some(text) = self.literal(expr) {
            self.frame.has_url_pattern |= is_url_pattern(&text);
            return self.follower.string(&text).max(self.render(&text, true));
        }
        let mut text = String::new();
        for (at, child) in expr.children.iter().enumerate() {
            if at % 2 == 0 {
                text += &child.text;
            } else {
                text += if self.visit(child) == Share::None { "x" } else { MARK };
            }
        }
        let share = self.built(&text).max(self.render(&text, true));
        self.frame.has_url_pattern |= text.ends_with([':', '=']) && is_url_pattern(&text);
        share
    }

    /// Returns the text of a string that interpolates at most `$module_name`.
    pub(super) fn literal(&self, expr: &Expr<'_>) -> Option<String> {
        if expr.kind != Kind::Interpolated {
            return expr.string().map(str::to_owned);
        }
        let mut text = String::new();
        for (at, child) in expr.children.iter().enumerate() {
            if at % 2 == 0 {
                text += &child.text;
            } else if child.is(Kind::Variable, "module_name") {
                text += self.module?;
            } else {
                return None;
            }
        }
        Some(text)
    }

    fn built(&mut self, text: &str) -> Share {
        if !text.contains(MARK) {
            return Share::None;
        }
        if is_password(text) {
            self.follower.conceals(Share::Part);
        } else if self.frame.has_url_pattern || may_become_password(text) {
            self.follower.may_conceal(Share::Part);
        }
        Share::Part
    }

    /// Looks only at the words in the tags of a template. Any string with a tag may become an inline template.
    pub(super) fn render(&mut self, template: &str, sees_variables: bool) -> Share {
        if !template.contains("<%") {
            return Share::None;
        }
        let has_value = |word: &str| {
            if sees_variables {
                // The template that it calls sees them too.
                self.read(word) != Share::None
                    || word.ends_with("template") && self.unknown_template() != Share::None
            } else {
                self.follower.is_member(word)
            }
        };
        let is_in_word = |c: char| c.is_alphanumeric() || matches!(c, '_' | ':');
        let text = with_marks(template, |code| code.split(|c| !is_in_word(c)).any(has_value));
        let share = self.built(&text);
        if share != Share::None {
            self.inspect_template(template);
        }
        share
    }

    /// The code of a template that has the value may pass it to any of its tags.
    pub(super) fn inspect_template(&mut self, template: &str) {
        let mut may_get = Share::None;
        let text = with_marks(template, |code| {
            if code.contains("Sensitive(") || code.contains("Sensitive.") {
                may_get = Share::Whole;
            } else if code.contains("://") && !code.starts_with('#') {
                may_get = may_get.max(Share::Part);
            }
            true
        });
        self.follower.may_conceal(may_get);
        if is_password(&text) {
            self.follower.may_conceal(Share::Part);
        }
    }

    pub(super) fn template(
        &mut self,
        name: &Expr<'_>,
        language: Language,
        arguments: Share,
    ) -> Share {
        let Some(name) = self.literal(name) else { return self.unknown_template() };
        match self.follower.template(&name) {
            Some(text) if language == Language::Erb => self.render(text, true),
            Some(text) if arguments != Share::None => self.render(text, false),
            _ => Share::None,
        }
    }

    /// Such a template may read any variable that it sees.
    pub(super) fn unknown_template(&self) -> Share {
        let is_elsewhere = self.follower.may_be_in_template(self.frame.class());
        if is_elsewhere { Share::Part } else { self.frame.most().min(Share::Part) }
    }
}

/// Replaces each tag of a template with [`MARK`] if its code has the value.
fn with_marks(template: &str, mut has_value: impl FnMut(&str) -> bool) -> String {
    let mut pieces = template.split("<%");
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (code, after) = piece.split_once("%>").unwrap_or((piece, ""));
        text += if has_value(code) { MARK } else { "x" };
        text += after;
    }
    text
}

fn is_password(text: &str) -> bool {
    url_passwords(text).any(|it| it.contains(MARK))
}

/// Whether a URL that gets this text in a later step may have the value as its password.
fn may_become_password(text: &str) -> bool {
    text.split_whitespace().any(|word| {
        word.split_once(MARK).is_some_and(|(before, after)| {
            after.contains('@')
                || before.ends_with(['?', '&'])
                || is_password(&format!("https://x/?{word}"))
        })
    })
}

/// Recognizes `mysql://app:`, and `mysql://app:%s@db` with its placeholder.
fn is_url_pattern(text: &str) -> bool {
    let is_open = text.contains("://") && text.ends_with([':', '=']);
    is_open || url_passwords(text).next().is_some()
}

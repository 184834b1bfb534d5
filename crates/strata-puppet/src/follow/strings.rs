//! Strings. They carry the value as a part, and may make it the password of a URL.
//!
//! Each becomes a text with [`MARK`] where the value goes, and `x` for anything else that is computed.
//! So `"redis://${user}:${login}@db"` may become `redis://x:followed0value@db`.

use std::borrow::Cow;

use strata_value::secret_content::url_passwords;

use super::Share;
use super::walk::Walk;
use crate::tree::{Expr, Kind};

/// It is valid in any part of a URL.
const MARK: &str = "followed0value";

impl Walk<'_, '_> {
    pub(super) fn string(&mut self, expr: &Expr<'_>) -> Share {
        let mut share = Share::None;
        let text = match self.literal(expr) {
            Some(text) => {
                share = self.follower.string(&text);
                text
            }
            None => interpolate(expr, |it| if self.visit(it) == Share::None { "x" } else { MARK }),
        };
        if is_password(&text) {
            self.follower.conceals(Share::Part);
        } else if may_become_password(&text) {
            self.follower.may_conceal(Share::Part);
        }
        // Any string with a tag may become an inline template.
        let is_in_word = |c: char| c.is_alphanumeric() || matches!(c, '_' | ':');
        let has_value = |word: &str| self.read(word) != Share::None;
        let is_read = tags(&text).flat_map(|it| it.split(|c| !is_in_word(c))).any(has_value);
        if text.contains(MARK) || is_read {
            self.join();
            share = share.max(Share::Part);
        }
        self.frame.has_url_piece |=
            text.starts_with('@') || text.contains("%s@") || url_passwords(&text).next().is_some();
        share
    }

    /// Returns the text of a string that interpolates at most `$module_name`.
    pub(super) fn literal(&self, expr: &Expr<'_>) -> Option<String> {
        if expr.kind != Kind::Interpolated {
            return expr.string().map(str::to_owned);
        }
        let mut parts = expr.children.iter().skip(1).step_by(2);
        let module = self.module.unwrap_or_default();
        parts.all(|it| it.is(Kind::Variable, "module_name")).then(|| interpolate(expr, |_| module))
    }

    /// Reports that code joins the value with other text.
    pub(super) fn join(&mut self) {
        self.follower.joins();
        if self.frame.has_url_piece {
            self.follower.suspects(Share::Part);
        }
    }
}

fn interpolate<'t>(string: &Expr<'_>, mut text_of: impl FnMut(&Expr<'_>) -> &'t str) -> String {
    let mut text = String::new();
    for (at, child) in string.children.iter().enumerate() {
        text += if at % 2 == 0 { &child.text } else { text_of(child) };
    }
    text
}

/// Returns the text of a string, with `x` for each part that is computed.
pub(super) fn with_holes<'e>(string: &'e Expr<'_>) -> Cow<'e, str> {
    match string.kind {
        Kind::Interpolated => interpolate(string, |_| "x").into(),
        _ => Cow::Borrowed(&string.text),
    }
}

/// Lists the literal text before, between and after the computed parts of any expression.
pub(super) fn pieces(expr: &Expr<'_>) -> Vec<String> {
    match expr.kind {
        Kind::Interpolated => {
            expr.children.iter().step_by(2).map(|it| it.text.to_string()).collect()
        }
        _ => vec![String::new(); 2],
    }
}

/// Lists the code in the tags of a template.
pub(super) fn tags(template: &str) -> impl Iterator<Item = &str> {
    template.split("<%").skip(1).map(|it| it.split("%>").next().unwrap_or(it))
}

/// Replaces each tag of a template with [`MARK`]. Code that has the value may pass it to any of them.
pub(super) fn with_marks(template: &str) -> String {
    let mut pieces = template.split("<%");
    let mut text = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let (code, after) = piece.split_once("%>").unwrap_or((piece, ""));
        text.extend([MARK, if code.ends_with('-') { after.trim_start() } else { after }]);
    }
    text
}

/// Whether a marked text may have a password, if another mark has the start of the URL or more than the password.
pub(super) fn may_have_credentials(text: &str) -> bool {
    let has_url = text.contains("://");
    let may_be_in = |word: &str| {
        let has = |before: &str, after: &str| word.contains(&format!("{before}{MARK}{after}"));
        has(":", "@")
            || has_url && (has("", "@") || has("?", "") || has("&", ""))
            || is_password(&format!("https://x/{word}"))
    };
    text.split_whitespace().filter(|it| it.contains(MARK)).any(may_be_in)
}

/// Whether the code of a script may build a URL, its credentials or its query.
pub(super) fn may_build_url(code: &str) -> bool {
    const SIGNS: [&str; 10] = ["://", "URI", "%s@", "}@", "@'", "@\"", "'@", "\"@", "'&'", "\"&\""];
    SIGNS.iter().any(|it| code.contains(it)) || code.split(['\'', '"', '#', '$']).any(is_url_piece)
}

pub(super) fn is_password(text: &str) -> bool {
    url_passwords(text).any(|it| it.contains(MARK))
}

/// Whether a URL that gets this text in a later step may have the value as its password.
fn may_become_password(text: &str) -> bool {
    text.split_whitespace().any(|word| {
        word.split_once(MARK).is_some_and(|(before, after)| {
            // The name of the parameter may be computed.
            after.contains('@')
                || ["?", "&", "?x=", "&x="].iter().any(|it| before.ends_with(it))
                || is_password(&format!("https://x/?{word}"))
        })
    })
}

/// Whether a string is a URL that lacks its password, as `mysql://app:`, `?token=` and `mysql://app:%s@db` do.
pub fn is_url_piece(text: &str) -> bool {
    let is_placeholder = |password: &str| {
        password.starts_with(['%', '{', '<', '$']) && !password.starts_with("%{")
            || password.trim_matches(['_', '@']).eq_ignore_ascii_case("password")
    };
    if text.ends_with(':') {
        text.contains("://") && is_password(&format!("{text}{MARK}@x"))
    } else if text.ends_with('=') {
        text.contains(['?', '&', ';']) && is_password(&format!("https://x/{text}{MARK}"))
    } else {
        text.contains("://") && url_passwords(text).any(is_placeholder)
    }
}

/// Ends each comment of a template that runs into a tag on a later line. Returns `None` if none does.
///
/// On the same line, as in `<%# <%= @old %>`, the tag is commented out on purpose.
pub(super) fn with_comments_closed(text: &str) -> Option<String> {
    let is_open = |it: &str| it.starts_with('#') && it.contains('\n') && !it.contains("%>");
    let mut pieces = text.split("<%");
    let mut closed = pieces.next()?.to_owned();
    for piece in pieces {
        if is_open(piece) {
            closed.extend(["<%", &piece.replacen('\n', " %>\n", 1)]);
        } else {
            closed.extend(["<%", piece]);
        }
    }
    (closed.len() > text.len()).then_some(closed)
}

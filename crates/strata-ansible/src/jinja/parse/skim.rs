//! Finds the names in a text without a syntax tree, such as a template with `extends` or with other delimiters.

use minijinja::machinery::{Token, tokenize};
use minijinja::syntax::SyntaxConfig;

use super::HEADER;
use crate::jinja::{Mentions, is_template};
use crate::shape::words;

/// Takes each name for a variable, unless it is an attribute.
pub(super) fn skim(text: &str, mentions: &mut Mentions) {
    let first_line = text.lines().next().unwrap_or_default();
    let has_own_delimiters = first_line.starts_with(HEADER) && first_line.contains("_string");
    let mut previous = Token::BlockEnd;
    for item in tokenize(text, false, SyntaxConfig::default()) {
        let (Ok((token, _)), false) = (item, has_own_delimiters) else {
            return words(text).for_each(|word| mentions.add_variable(word));
        };
        match (&previous, &token) {
            // A lookup evaluates the templates in its terms.
            (_, Token::Str(text)) if is_template(text) => skim(text, mentions),
            (Token::Dot, _) => {}
            (_, Token::Ident(name)) => mentions.add_variable(name),
            _ => {}
        }
        previous = token;
    }
}

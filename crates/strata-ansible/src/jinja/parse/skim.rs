//! Finds what a text without a syntax tree may read, such as a template with macros or with a `#jinja2:` line.

use minijinja::machinery::{Token, tokenize};
use minijinja::syntax::SyntaxConfig;

use super::HEADER;
use crate::jinja::{Mentions, PeerUse, is_template};

/// With one of these words, a template may read a variable that it does not name.
const INDIRECT: [&str; 6] = ["extends", "import", "include", "lookup", "q", "query"];

/// Takes each name for a variable, unless it is an attribute or a group.
pub(super) fn skim(text: &str, mentions: &mut Mentions) {
    let first_line = text.lines().next().unwrap_or_default();
    let has_own_delimiters = first_line.starts_with(HEADER) && first_line.contains("_string");
    let mut tokens = Vec::new();
    for item in tokenize(text, false, SyntaxConfig::default()) {
        match item {
            Ok((token, _)) if !has_own_delimiters => tokens.push(token),
            _ => return add_all_words(text, mentions),
        }
    }

    let mut previous = &Token::BlockEnd;
    for (position, token) in tokens.iter().enumerate() {
        match (previous, &tokens[position..]) {
            (_, [Token::Str(text), ..]) => add_string(text, mentions),
            (_, [Token::String(text), ..]) => add_string(text, mentions),
            (Token::Dot, [Token::Ident(attribute), ..]) => mentions.add_string(attribute),
            (_, [Token::Ident("groups"), rest @ ..]) if key_at(rest).is_some() => {
                mentions.groups.extend(key_at(rest).map(str::to_owned));
            }
            (_, [Token::Ident("hostvars"), rest @ ..]) if picks_host(previous, rest) => {
                mentions.add_peer_use(PeerUse::Named);
            }
            (_, [Token::Ident(name), ..]) => add_name(name, mentions),
            _ => {}
        }
        previous = token;
    }
}

/// Returns the `web` of `.web` or `['web']`.
fn key_at<'t>(tokens: &[Token<'t>]) -> Option<&'t str> {
    match tokens {
        [Token::Dot, Token::Ident(_), Token::ParenOpen, ..] => None,
        [Token::Dot, Token::Ident(key), ..]
        | [Token::BracketOpen, Token::Str(key), Token::BracketClose, ..] => Some(key),
        _ => None,
    }
}

/// Whether the tokens around `hostvars` pick a host from it, also as an argument of `extract`.
fn picks_host(previous: &Token<'_>, rest: &[Token<'_>]) -> bool {
    matches!(previous, Token::Comma)
        || matches!(rest, [Token::BracketOpen, ..])
        || key_at(rest).is_some()
}

fn add_name(name: &str, mentions: &mut Mentions) {
    mentions.reads_by_name |= INDIRECT.contains(&name);
    mentions.add_variable(name);
}

fn add_string(text: &str, mentions: &mut Mentions) {
    // A lookup evaluates the templates in its terms.
    if is_template(text) {
        add_all_words(text, mentions);
    }
    mentions.add_string(text);
}

/// Assumes that a text reads everything that it names.
fn add_all_words(text: &str, mentions: &mut Mentions) {
    for word in crate::names::words(text) {
        add_name(word, mentions);
        mentions.words.insert(word.to_owned());
    }
    // These may be the names of files.
    for quoted in text.split(['\'', '"']).skip(1) {
        if !quoted.is_empty() && !quoted.contains('\n') {
            mentions.add_string(quoted);
        }
    }
}

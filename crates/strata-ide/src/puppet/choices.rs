//! Completes the members of an `Enum`, and the words that Puppet's own types take.

use strata_puppet::Language;
use strata_puppet::symbols::{FileSymbols, Name, attribute_words};

use super::completion::capitalized;
use super::hover::scope_of;
use super::navigator::Navigator;
use crate::Completions;
use crate::request::{Request, line_before};

/// The start of a value, as far as it is typed.
struct Typed<'t> {
    /// The line before the value, without the `[` of a list.
    lead: &'t str,
    word: &'t str,
    is_quoted: bool,
    offset: usize,
}

impl<'t> Typed<'t> {
    fn at(text: &'t str, offset: usize) -> Self {
        let line = line_before(text, offset);
        let before = line.trim_end_matches(|c: char| c.is_alphanumeric() || "_-./".contains(c));
        let unquoted = before.strip_suffix(['"', '\'']);
        Self {
            lead: unquoted.unwrap_or(before).trim_end_matches([' ', '\t', '[']),
            word: &line[before.len()..],
            is_quoted: unquoted.is_some(),
            offset,
        }
    }

    /// `is_plain` says whether a string needs no quotes.
    fn offer(&self, choices: &[String], is_plain: fn(&str) -> bool) -> Option<Completions> {
        let mut all = Completions::new(self.word, self.offset);
        for choice in choices.iter().filter(|it| !it.contains(['\'', '"', '\\'])) {
            all.add_string(choice, !self.is_quoted && !is_plain(choice));
        }
        (!all.items.is_empty()).then_some(all)
    }
}

/// Completes after `attribute =>`, and after the `=` of a parameter.
pub(super) fn in_code(navigator: &Navigator<'_>, offset: usize) -> Option<Completions> {
    let text = navigator.request.text;
    let typed = Typed::at(text, offset);
    let name = typed.lead.strip_suffix("=>").or_else(|| typed.lead.strip_suffix('='))?.trim_end();
    let own = navigator.own.as_ref()?;
    let occurrence = own.symbols.at(offset - line_before(text, offset).len() + name.len())?;
    let ((file, scope), name) = match &occurrence.name {
        Name::Attribute(owner, name) => match (navigator.scope_with_parameters(owner), &**owner) {
            (Some(scope), _) => (scope, name),
            (None, Name::ResourceType(ty)) => {
                let words = attribute_words(&capitalized(ty), name);
                return typed
                    .offer(&words.into_iter().map(str::to_owned).collect::<Vec<_>>(), |_| true);
            }
            _ => return None,
        },
        Name::Variable(name) => ((own.clone(), occurrence.scope), name),
        _ => return None,
    };
    let scope = scope_of(&file, scope);
    let choices = navigator.request.disclosure().puppet_choices(&scope.key_of(name), Some(scope));
    typed.offer(&choices, is_bare_word)
}

/// Completes the value of a root key, or an element of its list.
pub(super) fn in_data(request: &Request<'_>, offset: usize) -> Option<Completions> {
    let typed = Typed::at(request.text, offset);
    let mut key_line = typed.lead;
    if typed.lead.trim_start() == "-" {
        let mut above = request.text[..offset].lines().rev().map(str::trim);
        key_line = above.find(|it| !it.is_empty() && !it.starts_with(['-', '#']))?;
    }
    let key = key_line.strip_suffix(':')?.trim_matches([' ', '\t', '"', '\'']);
    let class = key.rsplit_once("::").map(|(class, _)| Name::Class(class.to_owned()));
    let class = class.and_then(|it| Navigator::new(request).scope_of(&it));
    let scope = class.as_ref().map(|(file, at)| scope_of(file, *at));
    typed.offer(&request.disclosure().puppet_choices(key, scope), is_plain_scalar)
}

/// Asks the parser, which knows the keywords.
fn is_bare_word(text: &str) -> bool {
    let symbols = FileSymbols::read(&format!("[{text}]"), Language::Manifest);
    matches!(&symbols.occurrences[..], [only] if only.name == Name::Word(text.to_owned()))
}

fn is_plain_scalar(text: &str) -> bool {
    const NO_STRINGS: [&str; 7] = ["true", "false", "yes", "no", "on", "off", "null"];
    text.starts_with(char::is_alphabetic)
        && text.chars().all(|c| c.is_alphanumeric() || "_-./".contains(c))
        && !NO_STRINGS.iter().any(|it| it.eq_ignore_ascii_case(text))
}

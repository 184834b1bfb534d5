//! Matches the paths of a `[[settings]]` table, such as `clusters/{cluster}/*.yaml`, with the files.
//!
//! A *variable* such as `{cluster}` matches some text in one name, and `*` matches any or none. If
//! a name can be split in several ways, the earlier wildcard takes as much as it can. So
//! `{app}-{stage}.yaml` reads `my-shop-live.yaml` as `my-shop` and `live`.

use std::collections::BTreeMap;

use strata_files::{Entries, path};
use strata_repository::Settings;

use super::SiteFiles;

/// The most wildcards in one name of a path. More are an error, because each one multiplies the
/// ways to split a name.
const MAX_WILDCARDS: usize = 4;

/// The values of some variables, by their names.
pub(super) type Binding = BTreeMap<String, String>;

/// Lists of values, by the names of their variables.
pub(crate) type ValueLists = BTreeMap<String, Vec<String>>;

#[derive(Debug)]
pub(crate) struct TableError {
    pub message: String,
    pub hint: &'static str,
}

impl TableError {
    pub(super) fn new(message: impl Into<String>, hint: &'static str) -> Self {
        Self { message: message.into(), hint }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Token {
    Text(String),
    Variable(String),
    Star,
}

/// A path that may have wildcards.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Pattern {
    pub text: String,
    /// The tokens of each name between the slashes.
    names: Vec<Vec<Token>>,
}

/// A path that matches a pattern, or the start of one.
pub(super) struct MatchedPath {
    pub path: String,
    pub binding: Binding,
}

/// The files to match patterns with.
pub(super) struct PathSearch<'s> {
    pub site: SiteFiles<'s>,
    /// A variable that has a list here matches only those values.
    pub only: &'s ValueLists,
}

impl Pattern {
    pub(super) fn parse(text: &str) -> Result<Self, TableError> {
        let mut names = Vec::new();
        for name in text[path::root(text).len()..].split('/') {
            let tokens = tokens_of(name)?;
            let is_wildcard = |token: &Token| !matches!(token, Token::Text(_));
            if tokens.windows(2).any(|pair| pair.iter().all(is_wildcard)) {
                return Err(TableError::new(
                    format!("`{}` has two wildcards in a row", name.escape_debug()),
                    "put some text between them; for each level of directories, write one `*/`",
                ));
            }
            if tokens.iter().filter(|token| is_wildcard(token)).count() > MAX_WILDCARDS {
                return Err(TableError::new(
                    format!("`{}` has more than {MAX_WILDCARDS} wildcards", name.escape_debug()),
                    "let one variable match several parts of the name",
                ));
            }
            names.push(tokens);
        }
        Ok(Self { text: text.to_owned(), names })
    }

    /// Lists the variables from left to right.
    pub(super) fn variables(&self) -> impl Iterator<Item = &String> {
        self.names.iter().flatten().filter_map(|token| match token {
            Token::Variable(name) => Some(name),
            _ => None,
        })
    }

    pub(super) fn has_wildcard(&self) -> bool {
        self.text.contains('*') || self.variables().next().is_some()
    }
}

fn tokens_of(name: &str) -> Result<Vec<Token>, TableError> {
    let mut tokens = Vec::new();
    let mut rest = name;
    while !rest.is_empty() {
        let length = rest.find(['*', '{', '}']).unwrap_or(rest.len());
        if length > 0 {
            tokens.push(Token::Text(rest[..length].to_owned()));
            rest = &rest[length..];
        } else if let Some(after) = rest.strip_prefix('*') {
            tokens.push(Token::Star);
            rest = after;
        } else if let Some((variable, after)) =
            rest.strip_prefix('{').and_then(|inside| inside.split_once('}'))
            && is_variable_name(variable)
        {
            tokens.push(Token::Variable(variable.to_owned()));
            rest = after;
        } else {
            return Err(TableError::new(
                format!("`{}` has an invalid variable", name.escape_debug()),
                "write one name in braces, with letters, digits and `_`, such as `{cluster}`",
            ));
        }
    }
    Ok(tokens)
}

/// Whether `--where` can name a variable as `facts.NAME`.
fn is_variable_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_alphabetic() || first == '_')
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

impl PathSearch<'_> {
    /// Lists the files that match a pattern, sorted by name.
    ///
    /// A path without wildcards is listed even if it is missing, which is then an error of the environment.
    pub(super) fn matching_paths(&self, pattern: &Pattern) -> Vec<MatchedPath> {
        let root = path::join(".", path::root(&pattern.text));
        let mut found = vec![MatchedPath { path: root, binding: Binding::new() }];
        for (position, tokens) in pattern.names.iter().enumerate() {
            let is_last = position + 1 == pattern.names.len();
            let entries = if is_last { Entries::Files } else { Entries::All };
            found = found.iter().flat_map(|start| self.extended(start, tokens, entries)).collect();
        }
        if pattern.has_wildcard() {
            found.retain(|matched| self.site.exists(&matched.path));
        }
        found
    }

    /// Extends a path by each name that matches the next part of its pattern.
    fn extended(
        &self,
        start: &MatchedPath,
        tokens: &[Token],
        entries: Entries,
    ) -> Vec<MatchedPath> {
        if let Some(name) = fixed_name(tokens, &start.binding) {
            let path = path::join(&start.path, &name);
            return vec![MatchedPath { path, binding: start.binding.clone() }];
        }
        let mut found = Vec::new();
        for name in &self.site.list(&start.path, entries) {
            if name.starts_with('.') || name == Settings::FILE_NAME {
                continue;
            }
            let mut binding = start.binding.clone();
            if self.fits(tokens, name, &mut binding) {
                found.push(MatchedPath { path: path::join(&start.path, name), binding });
            }
        }
        found
    }

    /// Whether a text matches the tokens. If so, `binding` has gained their variables.
    fn fits(&self, tokens: &[Token], text: &str, binding: &mut Binding) -> bool {
        let Some((token, later)) = tokens.split_first() else { return text.is_empty() };
        if let Some(fixed) = token.fixed_text(binding) {
            let Some(rest) = text.strip_prefix(fixed) else { return false };
            return self.fits(later, rest, binding);
        }
        for length in (0..=text.len()).rev() {
            let Some((start, rest)) = text.split_at_checked(length) else { continue };
            match token {
                Token::Variable(variable) if self.allows(variable, start) => {
                    binding.insert(variable.clone(), start.to_owned());
                    if self.fits(later, rest, binding) {
                        return true;
                    }
                    binding.remove(variable);
                }
                Token::Star if self.fits(later, rest, binding) => return true,
                _ => {}
            }
        }
        false
    }

    fn allows(&self, variable: &str, value: &str) -> bool {
        match self.only.get(variable) {
            Some(values) => values.iter().any(|allowed| allowed == value),
            None => !value.is_empty(),
        }
    }
}

impl Token {
    /// Returns the only text that this matches, if there is one. A variable keeps its first value.
    fn fixed_text<'t>(&'t self, binding: &'t Binding) -> Option<&'t str> {
        match self {
            Self::Text(text) => Some(text),
            Self::Variable(name) => binding.get(name).map(String::as_str),
            Self::Star => None,
        }
    }
}

/// Returns the only name that some tokens match, if none of them is still a wildcard.
fn fixed_name(tokens: &[Token], binding: &Binding) -> Option<String> {
    tokens.iter().map(|token| token.fixed_text(binding)).collect()
}

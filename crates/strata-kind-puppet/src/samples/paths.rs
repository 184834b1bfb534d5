//! Reads the values of variables from the names of data files.
//!
//! `os/Debian-12.yaml` matches `os/%{name}-%{major}.yaml`, and so gives `name=Debian` and `major=12`. It
//! also matches `os/%{name}.yaml`. The path with the most fixed text wins, then that with the fewest
//! variables, then the higher level. A value with a slash, such as `role=app/db`, is the last resort.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use hashbrown::HashSet;
use strata_hiera::Tree;
use strata_hiera::index::{AnyHost, Level, Place, Section};
use strata_value::Value;

use super::{is_environment, is_of_name, short_name, systems};
use crate::hierarchy::{is_data, loose, own_levels};

/// Bounds the search for a match, which can try each split of a name.
const MAX_STEPS: usize = 10_000;

/// A variable as a path names it, with its part of a file's name.
#[derive(Clone)]
pub(super) struct Assignment {
    pub variable: String,
    pub text: String,
    /// Whether the variable is the list of `mapped_paths`, and the text its only element.
    pub is_list: bool,
}

/// A path of a level that has variables.
struct Template {
    glob: String,
    pieces: Vec<Piece>,
}

enum Piece {
    Char(char),
    /// A wildcard of a glob.
    Any,
    /// A variable, whose `text` is still empty.
    Variable(Assignment),
}

impl Assignment {
    pub(super) fn new(variable: &str, text: &str) -> Self {
        Self { variable: variable.to_owned(), text: text.to_owned(), is_list: false }
    }

    pub(super) fn value(&self) -> Value {
        match self.text.as_str() {
            text if self.is_list => Value::list(vec![Value::string(text)]),
            // Facts such as `is_virtual` are booleans. Code would take the string `"false"` as true.
            "true" => Value::bool(true),
            "false" => Value::bool(false),
            text => Value::string(text),
        }
    }
}

/// Returns the variables that make a host read each data file. Modules and files that all hosts read are left out.
pub(super) fn matches(tree: &Tree) -> BTreeMap<String, Vec<Assignment>> {
    let mut fixed = HashSet::new();
    let mut templates = Vec::new();
    for level in own_levels(tree).filter(|level| level.section() != Section::Plan) {
        let mut variables = variables_of_paths(tree, &level).into_iter();
        for place in tree.places(&level, &AnyHost).unwrap_or_default() {
            match place {
                Place::Path(path) => fixed.extend([path]),
                Place::Pattern(parts) => {
                    templates.extend(variables.next().and_then(|own| Template::new(&parts, own)));
                }
                Place::Elsewhere => {}
            }
        }
    }

    let mut best = BTreeMap::new();
    for (position, template) in templates.iter().enumerate() {
        for path in tree.files().glob(&template.glob).unwrap_or_default() {
            let Some(found) = template.assignments(&path) else { continue };
            let is_of_other_environment = |assignment: &Assignment| {
                is_environment(short_name(&assignment.variable))
                    && tree.environment().is_some_and(|own| own != assignment.text)
            };
            // The path of a custom function may be a directory, such as `%{site}`. The files in it are not values of the variable.
            let is_inside = |assignment: &Assignment| {
                path.ends_with(&assignment.text)
                    && (is_data(&assignment.text) || assignment.text.contains('/'))
            };
            if fixed.contains(&path)
                || found.iter().any(is_of_other_environment)
                || found.iter().any(is_inside)
            {
                continue;
            }
            let is_plausible = found.iter().all(|assignment| {
                systems::is_plausible(short_name(&assignment.variable), &assignment.text)
            });
            let is_flat = found.iter().all(|assignment| !assignment.text.contains('/'));
            let fixed_length = template.fixed_length();
            let rank =
                (is_flat, is_plausible, fixed_length, Reverse(found.len()), Reverse(position));
            if best.get(&path).is_none_or(|(other, _)| rank > *other) {
                best.insert(path, (rank, found));
            }
        }
    }
    best.into_iter().map(|(path, (_, found))| (path, found)).collect()
}

/// Lists the variables of each path that has any, with those of the `datadir` first.
fn variables_of_paths(tree: &Tree, level: &Level) -> Vec<Vec<Assignment>> {
    let of_level = &level.tokens().variables;
    let mut all = Vec::new();
    for (path, _) in level.paths() {
        let whole = strata_files::path::join(level.datadir().0, path);
        let mut variables = Vec::new();
        for used in tree.tokens(&Value::string(whole)).variables {
            let is_element = of_level.iter().all(|earlier| earlier.name != used.name);
            // A variable that the level does not list is the element of `mapped_paths`. Take its list, which is the level's last variable.
            let name = if is_element { &of_level.last().unwrap_or(&used).name } else { &used.name };
            variables.push(Assignment { is_list: is_element, ..Assignment::new(name, "") });
        }
        if !variables.is_empty() {
            all.push(variables);
        }
    }
    all
}

impl Template {
    /// `parts` are the globs around the variables.
    fn new(parts: &[String], variables: Vec<Assignment>) -> Option<Self> {
        if parts.len() != variables.len() + 1 {
            return None;
        }
        let mut pieces = pieces_of(&parts[0]);
        for (variable, part) in variables.into_iter().zip(&parts[1..]) {
            pieces.push(Piece::Variable(variable));
            pieces.extend(pieces_of(part));
        }
        Some(Self { glob: loose(parts), pieces })
    }

    fn fixed_length(&self) -> usize {
        self.pieces.iter().filter(|piece| matches!(piece, Piece::Char(_))).count()
    }

    fn assignments(&self, path: &str) -> Option<Vec<Assignment>> {
        let mut found = Vec::new();
        let mut steps = MAX_STEPS;
        is_match(&self.pieces, path, &mut found, &mut steps).then_some(found)
    }
}

fn pieces_of(glob: &str) -> Vec<Piece> {
    let mut pieces = Vec::new();
    let mut chars = glob.chars().peekable();
    while let Some(next) = chars.next() {
        pieces.push(match next {
            '\\' => Piece::Char(chars.next().unwrap_or(next)),
            '*' | '?' => {
                // `**/` may stand for no directory.
                if chars.next_if_eq(&'*').is_some() {
                    chars.next_if_eq(&'/');
                }
                Piece::Any
            }
            '[' | '{' => {
                chars.find(|character| matches!(character, ']' | '}'));
                Piece::Any
            }
            _ => Piece::Char(next),
        });
    }
    pieces
}

/// Gives each variable the shortest text with which the rest matches. A variable that comes twice has one value.
fn is_match(pieces: &[Piece], text: &str, found: &mut Vec<Assignment>, steps: &mut usize) -> bool {
    let Some((piece, others)) = pieces.split_first() else { return text.is_empty() };
    let Some(left) = steps.checked_sub(1) else { return false };
    *steps = left;
    let mut ends = text.char_indices().map(|(at, _)| at).chain([text.len()]);
    let variable = match piece {
        Piece::Char(own) => {
            let Some(rest) = text.strip_prefix(*own) else { return false };
            return is_match(others, rest, found, steps);
        }
        Piece::Any => return ends.any(|end| is_match(others, &text[end..], found, steps)),
        Piece::Variable(variable) => variable,
    };
    let name = short_name(&variable.variable);
    if let Some(known) = found.iter().find(|earlier| short_name(&earlier.variable) == name) {
        let Some(rest) = text.strip_prefix(&known.text) else { return false };
        return is_match(others, rest, found, steps);
    }
    // Two variables in a row, as in `el9`, are taken for a name and a number.
    let needs_digit = matches!(others.first(), Some(Piece::Variable(_)));
    // A host's name has no slash.
    let may_span = !is_of_name(name);
    for end in ends.skip(1).take_while(|end| may_span || !text[..*end].ends_with('/')) {
        if needs_digit && !text[end..].starts_with(|character: char| character.is_ascii_digit()) {
            continue;
        }
        found.push(Assignment { text: text[..end].to_owned(), ..variable.clone() });
        if is_match(others, &text[end..], found, steps) {
            return true;
        }
        found.pop();
    }
    false
}

//! Finds the values that the code of a unit expects in its environment variables.
//!
//! A *probe* is an evaluation in which `get_env` returns a *marker*: a string that stands for the variable, and
//! that no code expects. An expression that fails is unknown there, so that the evaluation goes on. The marker
//! passes through locals and files like any string, and shows where the variable selects something:
//!
//! | code | values |
//! | --- | --- |
//! | `file("stages/${local.stage}.yaml")` | the names of the files that fit |
//! | `local.sizes[local.stage]`, `lookup(local.sizes, local.stage, 1)` | the keys of the map |
//! | `local.stage == "live"`, `contains(["live"], local.stage)` | the strings |

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::SourceFile;
use strata_files::path::{self, below, file_name};
use strata_files::{Entries, Files as _};
use strata_syntax::ast::{self, BinaryOperator};
use strata_value::{Map, Value};

use super::session::Session;
use super::stack_file::STACK_FILE;
use super::{Footprint, UNIT_FILE, resolved};
use crate::stacks::Listing;
use crate::{Expression, digest};

/// A marker is digits between two of these, so functions such as `lower` leave it as it is.
const DELIMITER: char = '\u{f8f0}';

/// A comparison with one of these tests a switch, and names no environment.
const SWITCH_VALUES: [&str; 9] = ["", "0", "1", "false", "no", "off", "on", "true", "yes"];

/// The values that a probe has found for one variable.
#[derive(Clone, Default)]
pub(crate) struct FoundValues {
    /// The values that have a file, or an entry in a map.
    pub with_data: BTreeSet<String>,
    /// The values that the code compares the variable with.
    pub compared: BTreeSet<String>,
    /// The inputs that pass the variable to the module as it is.
    pub inputs: BTreeSet<String>,
}

/// A place in the code where one value selects among others.
#[derive(Debug)]
pub(super) struct Selection {
    pub key: Expression,
    /// A map, a list or the other side of a comparison.
    pub choices: Expression,
}

pub(super) fn marker(variable: &str) -> String {
    format!("{DELIMITER}{}{DELIMITER}", digest::of(variable))
}

/// Whether a path or a string has the marker of some variable.
pub(super) fn has_marker(text: &str) -> bool {
    text.contains(DELIMITER)
}

impl Selection {
    /// Lists the selections in an expression whose key may come from `get_env`.
    pub(super) fn all_in(syntax: ast::Expression<'_>, file: &SourceFile) -> Vec<Self> {
        let mut all = Vec::new();
        let compiled = |syntax| Expression::of_native(syntax, file);
        for inner in syntax.node().descendants().filter_map(ast::Expression::cast) {
            for (key, choices) in keys_and_choices(inner) {
                if may_come_from_environment(key.node().text()) {
                    all.push(Self { key: compiled(key), choices: compiled(choices) });
                }
            }
            let ast::Expression::Traversal(traversal) = inner else { continue };
            for (node, step) in traversal.steps() {
                if let ast::Step::Index(key) = step
                    && may_come_from_environment(key.text())
                    && let Some(key) = ast::Expression::cast(key)
                {
                    // The syntax tree has no node for the part before the index, so parse that text again.
                    let map = &file.text()[traversal.range().start..node.range().start];
                    if let Some(choices) = Expression::parse(map) {
                        all.push(Self { key: compiled(key), choices });
                    }
                }
            }
        }
        all
    }
}

/// Lists the operands of a comparison in both orders, or the key and the collection of a call.
pub(crate) fn keys_and_choices(
    syntax: ast::Expression<'_>,
) -> Vec<(ast::Expression<'_>, ast::Expression<'_>)> {
    let mut pairs = Vec::new();
    match syntax {
        ast::Expression::Binary(chain) => {
            let Some(mut left) = chain.first() else { return pairs };
            for (operator, _, right) in chain.rest() {
                if matches!(operator, BinaryOperator::Equal | BinaryOperator::NotEqual) {
                    pairs.extend([(left, right), (right, left)]);
                }
                left = right;
            }
        }
        ast::Expression::Call(call) if matches!(&*call.name(), "lookup" | "contains") => {
            let mut arguments = call.arguments();
            if let (Some(collection), Some(key)) = (arguments.next(), arguments.next()) {
                pairs.push((key, collection));
            }
        }
        _ => {}
    }
    pairs
}

fn may_come_from_environment(code: &str) -> bool {
    ["get_env", "local", "include", "values"].iter().any(|word| code.contains(word))
}

impl FoundValues {
    /// Adds a string, the strings of a list or the keys of a map.
    pub(super) fn add_choices(&mut self, choices: &Value) {
        if let Some(map) = choices.as_map() {
            let keys = map.iter().filter_map(|entry| entry.key.as_str());
            self.with_data.extend(keys.filter(|key| !has_marker(key)).map(str::to_owned));
            return;
        }
        let strings: Vec<&str> = match choices.as_seq() {
            Some(list) => list.iter().filter_map(Value::as_str).collect(),
            None => Vec::from_iter(choices.as_str()),
        };
        for string in strings {
            self.add_compared(string);
        }
    }

    pub(crate) fn add_compared(&mut self, string: &str) {
        if !has_marker(string) && !SWITCH_VALUES.contains(&&*string.to_lowercase()) {
            self.compared.insert(string.to_owned());
        }
    }
}

/// Returns the values that a finished probe has found, by the name of the variable.
pub(super) fn found_values(session: &Session, inputs: &Map) -> BTreeMap<String, FoundValues> {
    let notes = session.notes().inherited();
    let footprint = &notes.footprint;
    let mut by_marker = notes.choices;
    for pattern in &notes.marked_paths {
        let name = file_name(pattern);
        let is_only_markers = name.split(DELIMITER).step_by(2).all(str::is_empty);
        let fitting = if is_only_markers {
            files_for_whole_name(session, footprint, pattern)
        } else {
            fitting_files(session, pattern)
        };
        for FittingFile { path, values } in fitting {
            // `root.hcl` fits `"${local.stage}.hcl"`, but has another use.
            let has_other_use = footprint.loaded.contains(&path)
                || footprint.looked_at.contains(&path)
                || (has_marker(name) && (path.ends_with(UNIT_FILE) || path.ends_with(STACK_FILE)));
            if !has_other_use {
                for (marker, value) in values {
                    by_marker.entry(marker).or_default().with_data.insert(value);
                }
            }
        }
    }
    for input in inputs {
        if let Some(marker) = input.value.as_str() {
            by_marker.entry(marker.to_owned()).or_default().inputs.insert(input.key.to_string());
        }
    }
    let mut by_name = BTreeMap::new();
    for name in footprint.defaults.keys() {
        if let Some(found) = by_marker.remove(&marker(name)) {
            by_name.insert(name.clone(), found);
        }
    }
    by_name
}

/// A path that fits the start of a pattern, and the value that this gives each marker.
#[derive(Clone)]
struct FittingFile {
    path: String,
    values: BTreeMap<String, String>,
}

/// Lists the files for a path whose last name is a marker, as in `file("conf/${get_env("FILE", "test.yaml")}")`.
///
/// Any file would fit, so this needs another sign. With a default, the files are those beside it with its extension.
/// Without one, all files of the directory must have the same extension.
fn files_for_whole_name(
    session: &Session,
    footprint: &Footprint,
    pattern: &str,
) -> Vec<FittingFile> {
    let mut variables = footprint.defaults.iter();
    let Some((variable, defaults)) =
        variables.find(|(name, _)| pattern.ends_with(&format!("/{}", marker(name))))
    else {
        return Vec::new();
    };
    let Some(default) = defaults.iter().flatten().find(|default| !default.is_empty()) else {
        let fitting = fitting_files(session, pattern);
        let extensions: BTreeSet<_> = fitting.iter().map(|file| extension(&file.path)).collect();
        let has_code = fitting.iter().any(|file| Listing::is_code(file_name(&file.path)));
        let are_alike = extensions.len() == 1 && !extensions.contains(&None) && !has_code;
        return if are_alike { fitting } else { Vec::new() };
    };
    let (Some(extension), false) = (extension(default), path::is_absolute(default)) else {
        return Vec::new();
    };
    let marker = marker(variable);
    let directory = default.strip_suffix(file_name(default)).unwrap_or_default();
    let like_default = format!("{directory}{marker}.{extension}");
    let mut fitting =
        fitting_files(session, &path::clean(&pattern.replace(&marker, &like_default)));
    for file in &mut fitting {
        if let Some(stem) = file.values.get_mut(&marker) {
            *stem = like_default.replace(&marker, stem);
        }
    }
    fitting
}

fn extension(path: &str) -> Option<&str> {
    Some(file_name(path).rsplit_once('.')?.1)
}

/// Lists the files of the repository that fit an absolute path with markers. A marker stands for no `/`.
fn fitting_files(session: &Session, pattern: &str) -> Vec<FittingFile> {
    let top = &session.machine.top;
    let Some(from_top) = below(top, pattern) else { return Vec::new() };
    let mut fitting = vec![FittingFile { path: top.clone(), values: BTreeMap::new() }];
    for segment in from_top.split('/') {
        let mut longer = Vec::new();
        for FittingFile { path, values } in fitting {
            if !has_marker(segment) {
                longer.push(FittingFile { path: resolved(&path, segment), values });
                continue;
            }
            let Ok(Some(names)) = session.list(&path, Entries::All) else {
                continue;
            };
            for name in names {
                if let Some(values) = match_name(segment, &name, values.clone()) {
                    longer.push(FittingFile { path: path::join(&path, &name), values });
                }
            }
        }
        fitting = longer;
    }
    fitting.retain(|file| session.exists(&file.path));
    fitting
}

/// Matches one name against one segment of a pattern, and adds the values of its markers.
///
/// For example, `live-eu.yaml` fits `A-B.yaml` with `A = live` and `B = eu`. An earlier marker takes as little as it can.
fn match_name(
    segment: &str,
    name: &str,
    mut values: BTreeMap<String, String>,
) -> Option<BTreeMap<String, String>> {
    // The parts alternate between text and the digits of a marker.
    let mut parts = segment.split(DELIMITER).peekable();
    let mut rest = name.strip_prefix(parts.next()?)?;
    while let (Some(digits), Some(text)) = (parts.next(), parts.next()) {
        let (value, after) = match parts.peek() {
            Some(_) => rest.split_once(text)?,
            None => (rest.strip_suffix(text)?, ""),
        };
        let marker = format!("{DELIMITER}{digits}{DELIMITER}");
        let earlier = values.insert(marker, value.to_owned());
        if value.is_empty() || value.starts_with('.') || earlier.is_some_and(|other| other != value)
        {
            return None;
        }
        rest = after;
    }
    Some(values)
}

//! Plain settings. A key at any depth means the same in all files that share a base.

use std::ops::Range;
use std::sync::Arc;

use strata_codec::yaml::{Outline, WrittenEntry};
use strata_kind_settings::files_of_environment;

use crate::request::{Request, line_after, line_before};
use crate::{Completions, Hover, Place, SymbolKind, data, values};

pub(crate) fn hover(request: &Request<'_>, offset: usize) -> Option<Hover> {
    let (range, names) = data::nested_key_at(request, offset)?;
    let names: Vec<_> = names.iter().map(String::as_str).collect();
    let shown = request.disclosure().values_of_member(names[0], &names[1..]);
    let values = values::lines(request, &shown, "(not set)");
    Some(Hover { range, values, ..Hover::default() })
}

/// From the base, it finds the overrides. From those, it finds the base.
pub(crate) fn definition(request: &Request<'_>, offset: usize) -> Vec<Place> {
    let mut all = references(request, offset);
    let is_in_base = all.iter().any(|(place, is_base)| *is_base && place.path == request.path);
    all.retain(|(_, is_base)| *is_base != is_in_base);
    all.into_iter().map(|(place, _)| place).collect()
}

/// Finds the key in all files, each with whether that is a base.
pub(crate) fn references(request: &Request<'_>, offset: usize) -> Vec<(Place, bool)> {
    let Some((_, names)) = data::nested_key_at(request, offset) else { return Vec::new() };
    let mut all = Vec::new();
    for file in files(request) {
        for (range, _) in file
            .keys_below(&names[..names.len() - 1])
            .filter(|(_, name)| Some(name) == names.last())
        {
            all.push((request.place(&file.path, &file.text, range), file.is_base));
        }
    }
    all
}

/// Offers the keys that the other files have in the map around an offset.
pub(crate) fn completions(request: &Request<'_>, offset: usize) -> Option<Completions> {
    let typed = line_before(request.text, offset).trim_start_matches(' ');
    if !typed.chars().all(|c| c.is_alphanumeric() || "_-.".contains(c)) || typed.starts_with('-') {
        return None;
    }
    let parents = parents_by_indent(&request.text[..offset - typed.len()]);
    let suffix = if line_after(request.text, offset).trim().is_empty() { ": " } else { "" };
    let mut names = std::collections::BTreeSet::new();
    for file in files(request).iter().filter(|it| strata_repository::real(&it.path) != request.path)
    {
        names.extend(file.keys_below(&parents).map(|(_, name)| name));
    }
    let mut all = Completions::new(typed, offset);
    for name in names {
        all.add(&name, SymbolKind::Key, "", suffix);
    }
    Some(all)
}

/// Lists the keys around the end of a text, which may be half typed. Each is on the nearest line with less indent.
fn parents_by_indent(before: &str) -> Vec<String> {
    let indent_of = |line: &str| line.len() - line.trim_start_matches(' ').len();
    let mut lines = before.rsplit('\n');
    let mut indent = lines.next().map_or(0, indent_of);
    let mut parents = Vec::new();
    for line in lines.filter(|it| !it.trim().is_empty() && !it.trim_start().starts_with(['#', '-']))
    {
        if indent_of(line) < indent {
            indent = indent_of(line);
            let key = line.split(':').next().unwrap_or_default();
            parents.insert(0, key.trim().trim_matches(['"', '\'']).to_owned());
        }
    }
    parents
}

struct File {
    path: String,
    text: Arc<str>,
    entries: Vec<WrittenEntry>,
    is_base: bool,
}

/// Reads the files of the environments around the open one.
fn files(request: &Request<'_>) -> Vec<File> {
    let Some(fleet) = request.fleet() else { return Vec::new() };
    let file = |path: &str| {
        let text = request.read(path);
        let is_base =
            fleet.hosts().iter().any(|it| files_of_environment(it).first() == Some(&path));
        File { path: path.to_owned(), entries: Outline::new(&text).entries, text, is_base }
    };
    fleet.files().into_iter().map(file).collect()
}

impl File {
    /// Lists the keys of the map at a path.
    fn keys_below<'f>(
        &'f self,
        path: &'f [String],
    ) -> impl Iterator<Item = (Range<usize>, String)> + 'f {
        let is_below = move |entry: &&WrittenEntry| {
            let above = std::iter::successors(entry.parent, |at| self.entries[*at].parent);
            let names = above.map(|at| self.entries[at].name.map(|it| it.to_string()));
            names.eq(path.iter().rev().cloned().map(Some))
        };
        self.entries
            .iter()
            .filter(is_below)
            .filter_map(|it| Some((it.key.clone(), it.name?.to_string())))
    }
}

//! A host's values as a tree, with the origin of each leaf.
//!
//! A map with a single entry shares its line, so `db: {host: x}` is the one line `db.host`.

use std::ops::Range;

use maud::{Html, html};
use strata_hiera::LookupKey;
use strata_site::Doubt;
use strata_site::model::spreadsheet::Cell;
use strata_site::paths::parts_of;
use strata_site::search::Words;
use strata_site::{HostId, State};
use strata_value::Value;

use super::Context;
use super::doubts::Doubts;
use crate::Route;
use crate::csv::Table;
use crate::html::{self, count};
use crate::problem::Problem;

/// The style sheet indents no deeper.
const MAX_DEPTH: usize = 6;

/// The lines of a host's values that pass the filter.
pub(super) struct ValueTree<'c> {
    lines: Vec<TreeLine<'c>>,
    /// The number of leaves before the filter.
    pub leaf_count: usize,
    /// The number of leaves after it.
    pub found_count: usize,
}

struct TreeLine<'c> {
    key: &'c LookupKey,
    path: String,
    /// The length of the path of the line above it in the tree.
    parent_length: usize,
    depth: usize,
    /// `None` if the line only names the lines below it.
    leaf: Option<State>,
    /// Whether its root key has doubts.
    is_doubted: bool,
}

impl<'c> ValueTree<'c> {
    pub(super) fn new(context: Context<'c>, host: HostId) -> Result<Self, Problem> {
        let fleet = &context.site().fleet;
        let words = context.words();
        let mut tree = Self { lines: Vec::new(), leaf_count: 0, found_count: 0 };
        for key in fleet.keys_of(host) {
            let merge = context.merge(key)?;
            let asked = fleet.ask(key, merge.as_ref().into())?;
            let state = asked.state(host);
            let path = fleet.path_of_key(key.as_str());
            // For a sample, only the lines of a page are asked.
            let doubts = if fleet.has_samples() { Vec::new() } else { asked.doubts(host) };
            let causes = Doubt::subjects(&doubts);
            let is_doubted = !doubts.is_empty();
            let line = TreeLine { key, path, parent_length: 0, depth: 0, leaf: None, is_doubted };
            match state.value() {
                Some(value) if !causes.contains(Doubt::OF_SCOPE) => {
                    tree.add_value(line, value, &words);
                }
                _ => tree.add_leaf(line, state, &words),
            }
        }
        Ok(tree)
    }

    pub(super) const fn line_count(&self) -> usize {
        self.lines.len()
    }

    /// The readers' limit on nesting bounds the recursion.
    fn add_value(&mut self, line: TreeLine<'c>, value: &Value, words: &Words) {
        let parts = parts_of(value);
        match parts[..] {
            [] => return self.add_leaf(line, State::Value(value.clone()), words),
            [(name, only)] => {
                return self.add_value(
                    TreeLine { path: name.after(&line.path), ..line },
                    only,
                    words,
                );
            }
            _ => {}
        }
        let TreeLine { key, depth, is_doubted, .. } = line;
        let outer = line.path.clone();
        self.lines.push(line);
        let line_count = self.lines.len();
        for (name, part) in parts {
            let path = name.after(&outer);
            let inner = TreeLine {
                key,
                path,
                parent_length: outer.len(),
                depth: depth + 1,
                leaf: None,
                is_doubted,
            };
            self.add_value(inner, part, words);
        }
        if self.lines.len() == line_count {
            self.lines.pop();
        }
    }

    fn add_leaf(&mut self, line: TreeLine<'c>, state: State, words: &Words) {
        self.leaf_count += 1;
        if words.matches(&line.path) {
            self.found_count += 1;
            self.lines.push(TreeLine { leaf: Some(state), ..line });
        }
    }

    /// Adds a row for each leaf.
    pub(super) fn add_rows(&self, context: Context<'_>, host: HostId, table: &mut Table) {
        for line in &self.lines {
            let Some(state) = &line.leaf else { continue };
            let [value, remark] = line.doubts(context, host).cells(state);
            let locations = state.locations(context.site().fleet.sources(host));
            table.push([line.path.as_str().into(), value, Cell::joined(locations), remark]);
        }
    }

    /// Shows some of its lines. A host that fails as a whole has only its keys to show.
    pub(super) fn html(&self, context: Context<'_>, host: HostId, range: Range<usize>) -> Html {
        let site = context.site();
        let has_values = site.fleet.failure(host).is_none();
        let lines = &self.lines[range];
        // A page may start inside a map. The lines whose parent is on the page before have their whole path.
        let mut top_depth = usize::MAX;
        let mut rows = Vec::new();
        for line in lines {
            top_depth = top_depth.min(line.depth);
            let depth = line.depth - top_depth;
            let name = if depth == 0 { &line.path } else { &line.path[line.parent_length..] };
            let route = Route::Key(site.name(host).into(), line.path.clone());
            rows.push(html! {
                tr data-depth=(depth.min(MAX_DEPTH)) {
                    td { a.mono data-row href=(route) { (html::wrapping_path(name.trim_start_matches('.'))) } }
                    td { @if has_values { (line.value_html(context, host)) } }
                    td {
                        (line.origin_html(context, host))
                        @if line.depth == 0 && let Some(call) = site.fleet.merging_call(line.key) {
                            p.soft { "merged " (call.strategy().unwrap_or_default()) " by code" }
                        }
                    }
                }
            });
        }
        html! {
            @if !rows.is_empty() {
                table.stacked.keys.tree {
                    thead { tr { th { "Path" } th { "Value" } th { "From" } } }
                    tbody { @for row in rows { (row) } }
                }
            }
        }
    }
}

impl TreeLine<'_> {
    fn value_html(&self, context: Context<'_>, host: HostId) -> Html {
        let site = context.site();
        // A sample has the same doubts for all parts of a key.
        let is_repeated = site.fleet.has_samples() && self.depth > 0;
        let doubts = if is_repeated { Doubts::default() } else { self.doubts(context, host) };
        match &self.leaf {
            Some(state) => doubts.html(site, state, &html::state(state)),
            None => doubts.html(site, &State::Missing, &html! {}),
        }
    }

    fn doubts(&self, context: Context<'_>, host: HostId) -> Doubts {
        let site = context.site();
        if site.fleet.has_samples() {
            let merge = context.merge(self.key).unwrap_or_default();
            return Doubts::in_list(site, host, self.key, merge.as_ref());
        }
        let is_asked = self.is_doubted && self.leaf.is_some();
        match if is_asked { site.key(&self.path) } else { None } {
            Some(key) => Doubts::in_list(site, host, &key, None),
            None => Doubts::default(),
        }
    }

    fn origin_html(&self, context: Context<'_>, host: HostId) -> Html {
        let site = context.site();
        let locations = self.leaf.as_ref().map(|state| state.locations(site.fleet.sources(host)));
        html! {
            @match locations.as_deref().unwrap_or_default() {
                [one] => (html::location(site, one, false)),
                [] => {}
                more => span.at { (count(more.len(), "file")) },
            }
        }
    }
}

//! Draws the layout of a comparison.

use maud::{Markup, html};
use strata_site::diff::layout::{Block, Extent, Layout, LayoutOptions, Line, Piece, Style};
use strata_site::diff::outline::{FittedNotes, Note};
use strata_site::diff::{Change, Diff};
use strata_site::{HostId, host_label};

use super::Context;
use super::compare::{host_sets, list_of_set, matches};
use super::paging::Paging;
use super::selection::{HostSet, host_page};
use crate::html::{self, count};
use crate::{Address, Route};

/// The characters that fit beside the list of commits on a laptop.
const COLUMNS: usize = 108;
/// Two hosts have the whole width.
const WIDE_COLUMNS: usize = 132;
const MAX_LINES: usize = 100;
const LINES_PER_PAGE: usize = 300;

pub(super) struct ComparisonPage<'c> {
    pub context: Context<'c>,
    pub diff: &'c Diff,
    /// `None` for revisions.
    pub hosts: Option<[HostId; 2]>,
    pub names: [&'c str; 2],
}

impl ComparisonPage<'_> {
    pub(super) fn html(&self) -> Markup {
        let layout = self.layout();
        let mut lines = Vec::new();
        for (at, block) in layout.blocks.iter().enumerate() {
            lines.extend(block.lines.iter().map(|line| (at, line)));
        }
        let paging = match Paging::new(self.context, lines.len(), LINES_PER_PAGE) {
            Ok(paging) => paging,
            Err(problem) => return html::problem(&problem),
        };
        let sets = host_sets(self.diff);
        html! {
            (self.verdict(&layout))
            @for run in lines[paging.range()].chunk_by(|a, b| a.0 == b.0) {
                @let block = &layout.blocks[run[0].0];
                @let position = sets.iter().position(|it| **it == block.hosts);
                (self.heading(block, position.map(|it| list_of_set(self.context, it))))
                div.changes.mono { @for (_, line) in run { (self.line(line, block)) } }
            }
            (paging.links(self.context.address))
            (notes(layout.notes.clone()))
        }
    }

    fn is_whole(&self) -> bool {
        self.context.get("show") == Some("all")
    }

    fn layout(&self) -> Layout {
        let words = self.context.words();
        let is_wanted = |it: &Change| {
            matches(it, &words) || it.edit.cause.as_ref().is_some_and(|key| words.matches(key))
        };
        let mut options = LayoutOptions::of_kind(self.context.site().fleet.about());
        options.columns = COLUMNS;
        options.max_lines = MAX_LINES;
        options.is_wanted = &is_wanted;
        if self.is_whole() {
            options.extent = Extent::Whole;
        }
        if let Some(hosts) = self.hosts {
            options.pair = Some(self.names.map(host_label).into());
            options.are_peers = true;
            options.columns = WIDE_COLUMNS;
            options.facts = Some((&*self.context.site().fleet, hosts.into()));
        }
        self.diff.layout(&options)
    }

    fn verdict(&self, layout: &Layout) -> Markup {
        let diff = self.diff;
        let lacks_hosts =
            self.hosts.is_none() && !self.context.site().has_facts() && !diff.has_samples;
        let [show, label] = if self.is_whole() { ["", "show less"] } else { ["all", "show all"] };
        html! {
            p.verdict {
                @if lacks_hosts && diff.affected_hosts()[0] == 0 {
                    "hosts may change: no difference for a host without facts"
                } @else {
                    (layout.headline)
                }
                span.soft {
                    " · " a href=(self.context.address.clone().with("page", "").with("show", show)) { (label) }
                    @if !diff.is_empty() { " · " (self.context.csv_link()) }
                }
            }
        }
    }

    /// `list` is the page with all its hosts.
    fn heading(&self, block: &Block, list: Option<Address>) -> Markup {
        let site = self.context.site();
        let set = HostSet { hosts: &block.hosts, list: Route::Hosts.into() };
        html! {
            @if !block.title.is_empty() {
                h2.group {
                    @match list {
                        Some(list) if block.hosts.len() > 1 => a data-row href=(list) { (block.title) },
                        _ => span { (html::prose(&block.title)) },
                    }
                    " "
                    @match block.hosts.len() {
                        0 => span.examples { (html::prose(&block.subject)) },
                        1 => (set.link(site, host_page)),
                        _ => (set.examples(site, host_page)),
                    }
                }
            }
        }
    }

    fn line(&self, line: &Line, block: &Block) -> Markup {
        // A link leads to a host that has the value.
        let host = match self.hosts {
            Some([left, right]) => Some(if line.sign == '-' { left } else { right }),
            None => block.hosts.first().copied(),
        };
        html! {
            div.text[line.is_of_text] data-sign=(line.sign) {
                span.sign { (" ".repeat(line.indent - 2)) (line.sign) " " }
                span { @for piece in &line.pieces { (self.piece(piece, host)) } }
                @if !line.place.is_empty() {
                    span.at { " " @for piece in &line.place { (self.piece(piece, host)) } }
                }
            }
        }
    }

    fn piece(&self, Piece { style, text, .. }: &Piece, host: Option<HostId>) -> Markup {
        let site = self.context.site();
        html! {
            @match (style, host) {
                (Style::Name(key), Some(host)) if site.has_key(key) => {
                    a.name data-row href=(Route::Key(site.name(host).into(), key.clone())) { (text) }
                }
                (Style::Name(_), _) => span.name { (text) },
                (Style::Lost, _) => del { (text) },
                (Style::Gained, _) => ins { (text) },
                (Style::Alarm, _) => strong.error { (text) },
                (Style::Faint, _) => span.soft { (text) },
                // The files of a commit have no pages.
                (Style::Place(at), _) if self.context.get("to").is_none() => (html::location(Some(site), at, false)),
                _ => (text),
            }
        }
    }
}

fn notes(notes: Vec<Note>) -> Markup {
    let FittedNotes { shown, rest, .. } = FittedNotes::new(notes, |_| 1);
    html! {
        @for note in &shown { p.soft.more { (html::prose(&note.text)) } }
        @if !rest.is_empty() {
            details {
                summary.soft { (count(rest.len(), "more note")) }
                @for note in &rest { p.soft { (html::prose(&note.text)) } }
            }
        }
    }
}

//! Draws the layout of a comparison.

use maud::{Html, html};
use strata_files::OldAndNew;
use strata_repository::SiteDiff;
use strata_site::HostId;
use strata_site::diff::layout::{Block, Extent, Layout, Line, Piece, Style};
use strata_site::diff::outline::{FittedNotes, Note};
use strata_site::diff::{Change, Verdict};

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
    pub result: &'c SiteDiff,
    /// `None` for revisions.
    pub hosts: Option<OldAndNew<HostId>>,
}

impl ComparisonPage<'_> {
    /// `elsewhere` has the verdicts on the other sites.
    pub(super) fn html(&self, elsewhere: &Html) -> Html {
        let layout = self.layout();
        let mut lines = Vec::new();
        for (at, block) in layout.blocks.iter().enumerate() {
            lines.extend(block.lines.iter().map(|line| (at, line)));
        }
        let paging = match Paging::new(self.context, lines.len(), LINES_PER_PAGE) {
            Ok(paging) => paging,
            Err(problem) => return html::problem(&problem),
        };
        let sets = host_sets(&self.result.diff);
        html! {
            (self.verdict(&layout))
            (elsewhere)
            @if lines.is_empty() && !self.result.diff.is_empty() && self.context.get("q").is_some() {
                p.empty { "The filter leaves out all changes." }
            }
            @for run in lines[paging.range()].chunk_by(|a, b| a.0 == b.0) {
                @let block = &layout.blocks[run[0].0];
                @let position = sets.iter().position(|it| **it == block.hosts);
                (self.heading(block, position.map(|it| list_of_set(self.context, it))))
                div.changes.mono { @for (_, line) in run { (self.line(line, block)) } }
            }
            (paging.links(self.context.address))
            (notes(self.result.notes.iter().cloned().map(Note::from).chain(layout.notes.iter().cloned()).collect()))
        }
    }

    fn is_whole(&self) -> bool {
        self.context.get("show") == Some("all")
    }

    fn layout(&self) -> Layout {
        let words = self.context.words();
        let is_wanted = |change: &Change| matches(change, &words);
        let site = &self.context.site().checkout.site;
        let mut options = self.result.layout_options(site, self.hosts.is_some());
        options.facts = self.hosts.map(|hosts| (&*self.context.site().fleet, hosts));
        options.columns = if self.hosts.is_some() { WIDE_COLUMNS } else { COLUMNS };
        options.max_lines = MAX_LINES;
        options.is_wanted = &is_wanted;
        if self.is_whole() {
            options.extent = Extent::Whole;
        }
        self.result.diff.layout(&options)
    }

    fn verdict(&self, layout: &Layout) -> Html {
        let diff = &self.result.diff;
        let [show, label] = if self.is_whole() { ["", "show less"] } else { ["all", "show all"] };
        html! {
            p.verdict.error[diff.has_new_errors()].warning[diff.verdict() == Verdict::Incomplete] {
                (html::prose(&layout.headline))
                @if !diff.is_empty() {
                    span.soft {
                        " · " a href=(self.context.address.clone().with("page", "").with("show", show)) { (label) }
                        " · " (self.context.csv_link())
                    }
                }
            }
        }
    }

    /// `list` is the page with all its hosts.
    fn heading(&self, block: &Block, list: Option<Address>) -> Html {
        let site = self.context.site();
        let set =
            HostSet { hosts: &block.hosts, names: &self.result.names, list: Route::Hosts.into() };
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

    fn line(&self, line: &Line, block: &Block) -> Html {
        // A link leads to a host that has the value.
        let site = self.context.site();
        let host = match self.hosts {
            Some(hosts) => Some(if line.sign == '-' { hosts.old } else { hosts.new }),
            None => block
                .hosts
                .iter()
                .find_map(|host| site.find_host(&self.result.names[*host as usize])),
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

    fn piece(&self, Piece { style, text, .. }: &Piece, host: Option<HostId>) -> Html {
        let site = self.context.site();
        html! {
            @match (style, host) {
                (Style::Name(key), Some(host)) if site.has_page_for(key) => {
                    a.name data-row href=(Route::Key(site.name(host).into(), key.clone())) { (text) }
                }
                (Style::Name(_), _) => span.name { (text) },
                (Style::Lost, _) => del { (text) },
                (Style::Gained, _) => ins { (text) },
                (Style::Alarm, _) => strong.error { (text) },
                (Style::Faint, _) => span.soft { (text) },
                // The files of a commit have no pages.
                (Style::Place(at), _) if self.context.get("to").is_none() => (html::location(site, at, false)),
                _ => (text),
            }
        }
    }
}

fn notes(notes: Vec<Note>) -> Html {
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

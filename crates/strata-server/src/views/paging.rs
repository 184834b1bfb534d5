//! One page of a list.

use std::ops::Range;

use maud::{Html, html};
use strata_site::records::{Field, number};

use super::{Context, Form};
use crate::Address;
use crate::html::thousands;
use crate::limits::PAGE_ITEMS;
use crate::problem::Problem;

/// The items of a page, unless the view or `limit` says otherwise.
pub(super) const ITEMS: usize = 100;

pub(super) struct Paging {
    /// The number of items on all pages.
    pub total: usize,
    /// Counted from 1.
    page: usize,
    size: usize,
}

impl Paging {
    /// A list may shrink while it is open, so a browser gets the last page instead of an empty one.
    pub(super) fn new(context: Context<'_>, total: usize, size: usize) -> Result<Self, Problem> {
        if context.form == Form::Csv {
            return Ok(Self { total, page: 1, size: total.max(1) });
        }
        let size = context.address.number("limit", PAGE_ITEMS)?.unwrap_or(size);
        let page = context.address.number("page", 1_000_000)?.unwrap_or(1);
        let mut paging = Self { total, page, size };
        if !context.is_api() {
            paging.page = page.min(paging.pages());
        }
        Ok(paging)
    }

    pub(super) fn range(&self) -> Range<usize> {
        let start = (self.page - 1) * self.size;
        let end = start + self.size;
        start.min(self.total)..end.min(self.total)
    }

    pub(super) fn fields(&self) -> [Field; 3] {
        [
            ("total", number(self.total)),
            ("page", number(self.page)),
            ("pages", number(self.pages())),
        ]
    }

    pub(super) fn links(&self, address: &Address) -> Html {
        let to = |page| address.clone().with("page", page);
        let range = self.range();
        html! {
            @if self.pages() > 1 {
                nav.pages aria-label="Pages" {
                    @if self.page > 1 { a rel="prev" href=(to(self.page - 1)) { "← Previous" } }
                    span { (thousands(range.start + 1)) "–" (thousands(range.end)) " of " (thousands(self.total)) }
                    @if self.page < self.pages() { a rel="next" href=(to(self.page + 1)) { "Next →" } }
                }
            }
        }
    }

    fn pages(&self) -> usize {
        self.total.div_ceil(self.size).max(1)
    }
}

//! One file of code, such as a manifest, a playbook or a template.

use maud::html;
use strata_site::Line;
use strata_site::records::{list, record};
use strata_value::Value;

use super::file::{line_record, listing};
use super::paging::Paging;
use super::{Context, LINES_PER_PAGE, View};
use crate::Route;
use crate::html::{self, Page, count};
use crate::problem::Problem;

pub(super) struct CodeView<'c> {
    context: Context<'c>,
    path: &'c str,
    /// The lines of this page.
    lines: Vec<Line>,
    paging: Paging,
}

impl<'c> CodeView<'c> {
    /// Returns `None` for a data file, and for one without a page.
    pub(super) fn new(context: Context<'c>, path: &'c str) -> Result<Option<Self>, Problem> {
        let site = context.site();
        if site.fleet.file(path).is_some() {
            return Ok(None);
        }
        let Some(mut lines) = site.code(path) else { return Ok(None) };
        let paging = Paging::new(context, lines.len(), LINES_PER_PAGE)?;
        Ok(Some(Self { context, path, lines: lines.drain(paging.range()).collect(), paging }))
    }
}

impl View for CodeView<'_> {
    fn page(&self) -> Page {
        let findings = self.context.findings();
        let findings =
            findings.filter(|finding| finding.location().is_some_and(|at| at.file == self.path));
        let main = html! {
            h1.mono { (html::wrapping(self.path)) }
            p.sub { (count(self.paging.total, "line")) }
            @if !self.lines.is_empty() { (listing(self.path, &self.lines, |_| html! {})) }
            (self.paging.links(self.context.address))
            (super::findings::excerpt(self.context.site(), findings, &Route::Findings.with("file", self.path)))
        };
        Page::new(self.path, main)
    }

    fn json(&self) -> Value {
        let mut fields = vec![("path", Value::string(self.path)), ("errors", list([]))];
        fields.extend(self.paging.fields());
        fields.extend([("keys", list([])), ("lines", list(self.lines.iter().map(line_record)))]);
        record(fields)
    }
}

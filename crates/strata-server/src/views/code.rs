//! One file of code, such as a manifest, a playbook or a template. Any other file with a finding has such a page too.

use maud::html;
use strata_site::Line;
use strata_site::records::{list, record};
use strata_value::Value;

use super::file::{ONLY_FINDINGS, line_record, listing};
use super::paging::Paging;
use super::{Context, LINES_PER_PAGE, View};
use crate::Route;
use crate::findings::{Finding, lines_of};
use crate::html::{self, Page, count};
use crate::problem::Problem;

pub(super) struct CodeView<'c> {
    context: Context<'c>,
    path: &'c str,
    /// The lines of this page.
    lines: Vec<Line>,
    /// Otherwise it has only the lines of findings, because Strata cannot tell which of its values are secrets.
    is_whole: bool,
    paging: Paging,
}

impl<'c> CodeView<'c> {
    /// Returns `None` for a data file, and for one without a page.
    pub(super) fn new(context: Context<'c>, path: &'c str) -> Result<Option<Self>, Problem> {
        let site = context.site();
        if site.fleet.file(path).is_some() {
            return Ok(None);
        }
        let code = site.code(path);
        let is_whole = code.is_some();
        let mut lines = code.unwrap_or_else(|| lines_of(findings_in(context, path)));
        if !is_whole && lines.is_empty() {
            let may_get_finding = !context.edition.is_linted
                && site.is_inside_site(path)
                && site.checkout.site.files().exists(path);
            return if may_get_finding {
                Err(Problem::pending("Strata is checking the data"))
            } else {
                Ok(None)
            };
        }
        if !is_whole {
            // The variables come first, so that they replace a line that a finding hides.
            lines.splice(..0, site.variables_in(path));
            lines.sort_by_key(|line| line.number);
            lines.dedup_by_key(|line| line.number);
        }
        let paging =
            Paging::new(context, lines.last().map_or(0, |last| last.number), LINES_PER_PAGE)?;
        lines.retain(|line| paging.range().contains(&(line.number - 1)));
        Ok(Some(Self { context, path, lines, is_whole, paging }))
    }
}

fn findings_in<'c>(
    context: Context<'c>,
    path: &'c str,
) -> impl Iterator<Item = &'c Finding> + Clone {
    context.findings().filter(move |finding| finding.location().is_some_and(|at| at.file == path))
}

impl View for CodeView<'_> {
    fn page(&self) -> Page {
        let findings = findings_in(self.context, self.path);
        let main = html! {
            h1.mono { (html::wrapping(self.path)) }
            p.sub { @if self.is_whole { (count(self.paging.total, "line")) } @else { (ONLY_FINDINGS) } }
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

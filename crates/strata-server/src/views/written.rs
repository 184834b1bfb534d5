//! The files that the tasks of Ansible write on one host.

use maud::{Html, html};
use strata_site::model::WrittenFile;
use strata_site::records::{list, record};
use strata_site::{HostId, State};
use strata_value::Value;

use super::catalog::{MAX_UNFOLDED, RESOURCES, failure, folded_resource, head_fields, heading};
use super::paging::Paging;
use super::{Context, View, rendered};
use crate::html::{self, Page};
use crate::problem::Problem;

pub(super) struct WrittenFiles<'c> {
    context: Context<'c>,
    host: HostId,
    /// The number of files before the filter.
    file_count: usize,
    shown: Vec<WrittenFile>,
    paging: Paging,
}

impl<'c> WrittenFiles<'c> {
    pub(super) fn new(
        context: Context<'c>,
        host: HostId,
        mut files: Vec<WrittenFile>,
    ) -> Result<Self, Problem> {
        let file_count = files.len();
        let words = context.words();
        files.retain(|file| words.matches(&file.path));
        let paging = Paging::new(context, files.len(), RESOURCES)?;
        Ok(Self { context, host, file_count, shown: files.drain(paging.range()).collect(), paging })
    }

    fn file(&self, file: &WrittenFile) -> Html {
        let site = self.context.site();
        let title = html! {
            span {
                b.mono { (html::wrapping(&file.path)) }
                @if !file.omissions.is_empty() { span.soft { " partly known" } }
            }
        };
        let rows = html! {
            tr { td.soft { (html::prose(&file.scope)) } }
            @for omission in &file.omissions { tr { td.warning { (html::prose(omission)) } } }
            @if !file.lines.is_empty() { tr { td { (rendered::listing(site, self.host, &file.lines)) } } }
        };
        let is_open = self.shown.len() <= MAX_UNFOLDED;
        folded_resource(site, &title, file.location.as_ref(), &rows, is_open)
    }
}

impl View for WrittenFiles<'_> {
    fn page(&self) -> Page {
        let site = self.context.site();
        let name = site.name(self.host);
        let main = html! {
            @if let Some(error) = site.fleet.failure(self.host) {
                (failure(site, self.host, Some(&error)))
            } @else {
                (heading(self.context, name, "file", self.paging.total, self.file_count))
                @for file in &self.shown { (self.file(file)) }
                (self.paging.links(self.context.address))
            }
        };
        Page::new(format!("Files of {name}"), main)
    }

    fn json(&self) -> Value {
        let site = self.context.site();
        let failure = site.fleet.failure(self.host).map(State::Failed);
        let mut fields = head_fields(site.name(self.host), &self.paging, failure.as_ref());
        fields.extend(["classes", "resources", "gaps"].map(|name| (name, list([]))));
        fields.push(("files", list(self.shown.iter().map(|file| record(file.fields(true))))));
        record(fields)
    }
}

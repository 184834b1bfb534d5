//! The views. Each gathers its data once, and writes it as a page or as JSON.

mod catalog;
mod compare;
mod compare_form;
mod facts;
mod file;
mod findings;
mod host;
mod hosts;
mod key;
mod levels;
mod lists;
mod neighbors;
mod new_host_form;
mod paging;
mod resources;
mod search;
mod selection;
mod values;
mod words;

use std::sync::Arc;

use maud::html;
use strata_hiera::LookupKey;
use strata_value::Value;

use crate::findings::Finding;
use crate::html::Page;
use crate::live::Edition;
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route, new_host};
pub(crate) use file::LINES_PER_PAGE;
use words::Words;

/// One request, with the site that it is about.
#[derive(Clone, Copy)]
struct Context<'c> {
    edition: &'c Edition,
    address: &'c Address,
    is_api: bool,
}

trait View {
    fn page(&self) -> Page;

    fn json(&self) -> Value;
}

pub(crate) fn page(edition: &Edition, address: &Address) -> Result<Page, Problem> {
    let edition = &new_host::edition_for(edition, address)?;
    Ok(view(Context { edition, address, is_api: false })?.page())
}

/// A page with a form keeps it, so that the input can be corrected.
pub(crate) fn failed(edition: &Edition, address: &Address, problem: &Problem) -> Page {
    let context = Context { edition, address, is_api: false };
    let form = match &context.address.route {
        Route::Hosts => hosts::form(context, &html! {}),
        Route::Values(key) if context.site().has_key(key) => values::form(context, key, &html! {}),
        Route::NewHost => new_host_form::form(context),
        Route::CompareHosts | Route::CompareRevisions => compare_form::form(context),
        _ => return Page::of_problem(problem),
    };
    form.with_problem(problem)
}

pub(crate) fn json(edition: &Edition, address: &Address) -> Result<Value, Problem> {
    let edition = &new_host::edition_for(edition, address)?;
    Ok(view(Context { edition, address, is_api: true })?.json())
}

fn view<'c>(context: Context<'c>) -> Result<Box<dyn View + 'c>, Problem> {
    Ok(match &context.address.route {
        Route::Hosts => Box::new(hosts::HostList::new(context)?),
        Route::Host(host) => Box::new(host::HostView::new(context, host)?),
        Route::Key(host, key) => Box::new(key::KeyView::new(context, host, key)?),
        Route::Catalog(host) => context.site().fleet.by_kind(
            |fleet| catalog::CatalogView::new(context, fleet, host).map(boxed),
            |fleet| resources::ResourceList::new(context, fleet, host).map(boxed),
        )?,
        Route::NewHost => Box::new(new_host_form::NewHostView::new(context)?),
        Route::Keys => Box::new(lists::KeyList::new(context)?),
        Route::Values(key) => Box::new(values::ValueList::new(context, key)?),
        Route::Files => Box::new(lists::FileList::new(context)?),
        Route::File(path) => Box::new(file::FileView::new(context, path)?),
        Route::CompareHosts => Box::new(compare::Comparison::of_hosts(context)?),
        Route::CompareRevisions => Box::new(compare::Comparison::of_revisions(context)?),
        Route::Findings => Box::new(findings::FindingList::new(context)?),
        Route::Search => Box::new(search::Search::new(context)?),
    })
}

fn boxed<'c>(view: impl View + 'c) -> Box<dyn View + 'c> {
    Box::new(view)
}

impl<'c> Context<'c> {
    fn site(self) -> &'c Arc<Snapshot> {
        &self.edition.site
    }

    fn get(self, name: &str) -> Option<&'c str> {
        self.address.get(name)
    }

    /// The strategy that overrides `lookup_options`: that of the address, or else that of the code.
    fn merge(self, key: &LookupKey) -> Result<Option<Value>, Problem> {
        let given = self.address.word("merge", &STRATEGIES)?.map(Value::string);
        Ok(given.or_else(|| self.site().merging_call(key)?.merge))
    }

    fn findings(self) -> impl Iterator<Item = &'c Finding> + Clone {
        self.edition.findings.iter().flat_map(|all| all.iter())
    }

    /// The filter in `q`.
    fn words(self) -> Words {
        Words::new(self.get("q").unwrap_or_default())
    }
}

const STRATEGIES: [&str; 4] = ["first", "unique", "hash", "deep"];

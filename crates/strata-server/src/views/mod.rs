//! The views. Each gathers its data once, and writes it as a page or as JSON.

mod catalog;
mod code;
mod compare;
mod compare_csv;
mod compare_form;
mod compare_page;
mod doubts;
mod empty_catalog;
mod environments;
mod facts;
mod file;
mod findings;
mod history;
mod host;
mod hosts;
mod key;
mod levels;
mod lists;
mod neighbors;
mod new_host_form;
mod paging;
mod parameter;
mod planned;
mod rendered;
mod resources;
mod search;
mod selection;
mod table;
mod tree;
mod values;
mod written;

use std::fmt::Display;
use std::sync::Arc;

use maud::{Html, html};
use strata_hiera::LookupKey;
use strata_site::HostId;
use strata_site::search::Words;
use strata_value::Value;

use crate::csv::Table;
use crate::findings::Finding;
use crate::html::Page;
use crate::problem::Problem;
use crate::sites::Edition;
use crate::snapshot::Snapshot;
use crate::{Address, Response, Route, new_host};
pub(crate) use file::LINES_PER_PAGE;

/// One request, with the site that it is about.
#[derive(Clone, Copy)]
struct Context<'c> {
    edition: &'c Edition,
    address: &'c Address,
    form: Form,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Page,
    Json,
    /// All pages of a list at once.
    Csv,
}

trait View {
    fn page(&self) -> Page;

    fn json(&self) -> Value;

    fn table(&self) -> Option<Table> {
        None
    }
}

pub(crate) fn page(edition: &Edition, address: &Address) -> Result<Page, Problem> {
    let address = &new_host::with_added_facts(&edition.site, address);
    let edition = &new_host::edition_for(edition, address)?;
    Ok(view(Context { edition, address, form: Form::Page })?.page())
}

/// A page with a form keeps it, so that the input can be corrected.
pub(crate) fn failed(edition: &Edition, address: &Address, problem: &Problem) -> Page {
    let context = Context { edition, address, form: Form::Page };
    let form = match &context.address.route {
        Route::Hosts => hosts::form(context, &html! {}),
        Route::Values(key) if context.site().has_key(key) => values::form(context, key, &html! {}),
        Route::Catalog(host) if context.get("facts").is_some() => {
            let form = crate::html::filter(address, &[("facts", "Add facts")]);
            Page::new(host, html! { h1 { (host) } (form) })
        }
        Route::Catalog(host) if problem.is_pending() => Page::new(host, html! { h1 { (host) } }),
        Route::Table => table::form(context),
        Route::NewHost => new_host_form::form(context),
        Route::CompareHosts | Route::CompareRevisions => compare_form::form(context),
        _ => return Page::of_problem(problem),
    };
    form.with_problem(problem)
}

pub(crate) fn json(edition: &Edition, address: &Address) -> Result<Value, Problem> {
    let address = &new_host::with_added_facts(&edition.site, address);
    let edition = &new_host::edition_for(edition, address)?;
    Ok(view(Context { edition, address, form: Form::Json })?.json())
}

pub(crate) fn csv(edition: &Edition, address: &Address) -> Result<Response, Problem> {
    let address = &new_host::with_added_facts(&edition.site, address);
    let edition = &new_host::edition_for(edition, address)?;
    let table = view(Context { edition, address, form: Form::Csv })?.table();
    let hint = "follow the link `CSV` on a page that has one";
    table.map(Table::into_response).ok_or_else(|| Problem::invalid("this page has no table", hint))
}

fn view<'c>(context: Context<'c>) -> Result<Box<dyn View + 'c>, Problem> {
    Ok(match &context.address.route {
        Route::Hosts => Box::new(hosts::HostList::new(context)?),
        Route::Host(host) => Box::new(host::HostView::new(context, host)?),
        Route::Key(host, key) => Box::new(key::KeyView::new(context, host, key)?),
        Route::Catalog(host) => catalog_view(context, context.site().host(host)?)?,
        Route::NewHost => Box::new(new_host_form::NewHostView::new(context)?),
        Route::Keys => Box::new(lists::KeyList::new(context)?),
        Route::Values(key) => Box::new(values::ValueList::new(context, key)?),
        Route::Files => Box::new(lists::FileList::new(context)?),
        Route::File(path) => match code::CodeView::new(context, path)? {
            Some(view) => Box::new(view),
            None => Box::new(file::FileView::new(context, path)?),
        },
        Route::CompareHosts => Box::new(compare::Comparison::of_hosts(context)?),
        Route::CompareRevisions => Box::new(compare::Comparison::of_revisions(context)?),
        Route::Table => Box::new(table::TableView::new(context)?),
        Route::Findings => Box::new(findings::FindingList::new(context)?),
        Route::History(key) => Box::new(history::KeyHistory::new(context, key)?),
        Route::Search => Box::new(search::Search::new(context)?),
    })
}

fn catalog_view<'c>(context: Context<'c>, host: HostId) -> Result<Box<dyn View + 'c>, Problem> {
    let fleet = &context.site().fleet;
    if let Some(puppet) = fleet.downcast() {
        return Ok(Box::new(catalog::CatalogView::new(context, puppet, host)?));
    }
    if let Some(plan) = context.site().plan(host) {
        return Ok(Box::new(planned::PlanView::new(context, host, plan?)?));
    }
    let layers: &strata_site::layers::LayeredFleet =
        fleet.downcast().expect("each kind but Puppet has a table of layers");
    if let Some(files) = layers.written_files(host) {
        return Ok(Box::new(written::WrittenFiles::new(context, host, files)?));
    }
    Ok(Box::new(resources::ResourceList::new(context, layers, host)?))
}

impl<'c> Context<'c> {
    fn site(self) -> &'c Arc<Snapshot> {
        &self.edition.site
    }

    /// Whether a program asks, which gets one answer and cannot fill in a form.
    fn is_api(self) -> bool {
        self.form != Form::Page
    }

    /// Links to the table of this page, with the rows of all its pages.
    fn csv_link(self) -> Html {
        html! { a href={ "/csv" (self.address.clone().with("page", "")) } download { "CSV" } }
    }

    /// Returns the whole path of a page, for JSON. The links of a page get their start later.
    fn path_of_page(self, page: impl Display) -> Value {
        Value::string(format!("{}{}{page}", self.edition.root, self.edition.prefix()))
    }

    /// Lists the sites that the API answers for: all of them, unless the address names one.
    fn answering_sites(self) -> Vec<Edition> {
        if self.form == Form::Json && self.edition.is_for_all {
            self.edition.of_each_site().collect()
        } else {
            vec![self.edition.clone()]
        }
    }

    fn get(self, name: &str) -> Option<&'c str> {
        self.address.get(name)
    }

    /// The strategy that overrides `lookup_options`: that of the address, or else that of the code.
    fn merge(self, key: &LookupKey) -> Result<Option<Value>, Problem> {
        if self.get("merge") == Some(OWN_MERGE) {
            return Ok(None);
        }
        let given = self.address.word("merge", &STRATEGIES)?.map(Value::string);
        Ok(given.or_else(|| self.site().fleet.merging_call(key)?.merge))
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

/// Asks for the merge of `lookup_options`, whatever the code does.
const OWN_MERGE: &str = "own";

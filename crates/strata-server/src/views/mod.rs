//! The views. Each gathers its data once, and writes it as a page or as JSON.

mod compare;
mod file;
mod findings;
mod host;
mod hosts;
mod key;
mod levels;
mod lists;
mod paging;
mod search;
mod selection;
mod values;

use std::sync::Arc;

use maud::html;
use strata_value::Value;

use crate::explorer::State;
use crate::findings::Finding;
use crate::html::Page;
use crate::problem::Problem;
use crate::snapshot::Snapshot;
use crate::{Address, Route};
pub(crate) use file::LINES_PER_PAGE;

#[derive(Clone, Copy)]
struct Context<'c> {
    state: &'c State,
    address: &'c Address,
    is_api: bool,
}

trait View {
    fn page(&self) -> Page;

    fn json(&self) -> Value;
}

pub(crate) fn page(state: &State, address: &Address) -> Result<Page, Problem> {
    Ok(view(Context { state, address, is_api: false })?.page())
}

/// A page with a form keeps it, so that the input can be corrected.
pub(crate) fn failed(state: &State, address: &Address, problem: &Problem) -> Page {
    let context = Context { state, address, is_api: false };
    let form = match &context.address.route {
        Route::Hosts => hosts::form(context, &html! {}),
        Route::Values(key) if context.site().has_key(key) => values::form(context, key, &html! {}),
        Route::CompareHosts | Route::CompareRevisions => compare::form(context),
        _ => return Page::of_problem(problem),
    };
    form.with_problem(problem)
}

pub(crate) fn json(state: &State, address: &Address) -> Result<Value, Problem> {
    Ok(view(Context { state, address, is_api: true })?.json())
}

fn view<'c>(context: Context<'c>) -> Result<Box<dyn View + 'c>, Problem> {
    Ok(match &context.address.route {
        Route::Hosts => Box::new(hosts::Hosts::new(context)?),
        Route::Host(host) => Box::new(host::Host::new(context, host)?),
        Route::Key(host, key) => Box::new(key::Answer::new(context, host, key)?),
        Route::Keys => Box::new(lists::Keys::new(context)?),
        Route::Values(key) => Box::new(values::Values::new(context, key)?),
        Route::Files => Box::new(lists::Files::new(context)?),
        Route::File(path) => Box::new(file::File::new(context, path)?),
        Route::CompareHosts => Box::new(compare::Comparison::of_hosts(context)?),
        Route::CompareRevisions => Box::new(compare::Comparison::of_revisions(context)?),
        Route::Findings => Box::new(findings::Findings::new(context)?),
        Route::Search => Box::new(search::Search::new(context)?),
    })
}

impl<'c> Context<'c> {
    fn site(self) -> &'c Arc<Snapshot> {
        &self.state.site
    }

    fn get(self, name: &str) -> Option<&'c str> {
        self.address.get(name)
    }

    /// The strategy that overrides `lookup_options`, as in a call of `lookup()`.
    fn merge(self) -> Result<Option<Value>, Problem> {
        Ok(self.address.word("merge", &STRATEGIES)?.map(Value::string))
    }

    fn findings(self) -> impl Iterator<Item = &'c Finding> + Clone {
        self.state.findings.iter().flat_map(|all| all.iter())
    }

    /// The filter in `q`.
    fn words(self) -> Words {
        Words::new(self.get("q").unwrap_or_default())
    }
}

const STRATEGIES: [&str; 4] = ["first", "unique", "hash", "deep"];

/// Matches the names that contain all of some words, in any order and letter case.
struct Words(Vec<String>);

impl Words {
    /// People who know globs type `*`.
    fn new(text: &str) -> Self {
        let words = text.split(|c: char| c.is_whitespace() || c == '*');
        let mut words: Vec<_> = words.filter(|it| !it.is_empty()).map(str::to_lowercase).collect();
        words.sort_unstable();
        words.dedup();
        Self(words)
    }

    fn matches(&self, name: &str) -> bool {
        self.0.is_empty() || {
            let name = name.to_lowercase();
            self.0.iter().all(|word| name.contains(word))
        }
    }
}

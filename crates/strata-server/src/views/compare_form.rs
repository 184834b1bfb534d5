//! The form that chooses what to compare.

use maud::{Html, html};
use strata_sources::History;

use super::Context;
use super::history::{by_line, comparison};
use crate::Route;
use crate::html::{self, Page};

pub(super) fn form(context: Context<'_>) -> Page {
    let site = context.site();
    let is_hosts = context.address.route == Route::CompareHosts;
    let noun = site.noun();
    let [one, another] = [format!("One {noun}"), format!("Another {noun}")];
    let [old, new] = if is_hosts {
        [("a", &*one), ("b", &*another)]
    } else {
        [("from", "From: HEAD"), ("to", "To: the working tree")]
    };
    let main = html! {
        (heading(context))
        (html::filter(context.address, &[old, new, ("q", "Filter the changes")]))
    };
    let page = Page::new("Compare", main);
    match &site.history {
        Some(history) if !is_hosts => page.beside(recent_changes(context, history)),
        _ => page,
    }
}

/// Returns the title, with a tab for each kind of comparison.
pub(super) fn heading(context: Context<'_>) -> Html {
    let site = context.site();
    let noun = site.noun();
    let mut tabs =
        vec![(format!("Two {noun}s"), Route::CompareHosts), (format!("All {noun}s"), Route::Table)];
    // Outside a repository, that page has only an error.
    if site.checkout.repository.is_some() {
        tabs.push(("Two revisions".to_owned(), Route::CompareRevisions));
    }
    html! {
        h1 { "Compare" }
        nav.tabs aria-label="What to compare" {
            @for (name, route) in tabs {
                a href=(route) aria-current=[(route == context.address.route).then_some("page")] { (name) }
            }
        }
    }
}

/// Links to the comparison of each recent commit with its parent.
fn recent_changes(context: Context<'_>, history: &History) -> Html {
    let to = context.get("to");
    let is_uncommitted = context.get("from").is_none() && to.is_none();
    let commits = history.commits.iter().filter(|commit| commit.has_parent);
    html! {
        nav.neighbors aria-label="Recent changes" {
            a href=(Route::CompareRevisions) aria-current=[is_uncommitted.then_some("page")] { "Not committed yet" }
            h2 { "Commits" }
            @for commit in commits {
                @let is_shown = to == Some(commit.id.as_str());
                a.commit href=(comparison(commit)) aria-current=[is_shown.then_some("page")] {
                    span { (commit.subject) } " " (by_line(commit))
                }
            }
        }
    }
}

//! The frame around every page, and the parts that pages share.
//!
//! All markup comes from `maud`, which escapes every string. Nothing here turns that off.

mod finding;
mod links;
mod value;

use http::StatusCode;
use maud::{DOCTYPE, Markup, Render, html};

use crate::explorer::State;
use crate::problem::Problem;
use crate::{Address, Response, Route, assets};
pub(crate) use finding::{error, finding};
pub(crate) use links::{bar, count, file_link, location, locations, thousands, wrapping};
pub(crate) use value::{Colors, blame, brief, edits, folded, state, yaml_lines};

const SHORTCUTS: [(&str, &str); 12] = [
    ("/", "Find a key, host or file"),
    ("f", "Filter this page"),
    ("↓ ↑", "Next or previous row; also j and k"),
    ("Enter", "Open the row"),
    ("← →", "Previous or next key or page"),
    ("g h", "Hosts"),
    ("g k", "Keys"),
    ("g f", "Files"),
    ("g c", "Compare"),
    ("g l", "Findings of lint"),
    ("?", "Show these keys"),
    ("Esc", "Close, or leave a field"),
];

pub(crate) struct Page {
    pub status: StatusCode,
    pub title: String,
    pub main: Markup,
    /// The column beside the main content.
    pub side: Option<Markup>,
}

impl Page {
    pub(crate) fn new(title: impl Into<String>, main: Markup) -> Self {
        Self { status: StatusCode::OK, title: title.into(), main, side: None }
    }

    pub(crate) fn beside(self, side: Markup) -> Self {
        Self { side: Some(side), ..self }
    }

    pub(crate) fn of_problem(problem: &Problem) -> Self {
        let title = match problem.0.status {
            StatusCode::ACCEPTED => "One moment",
            StatusCode::NOT_FOUND => "Not found",
            _ => "Cannot show this page",
        };
        Self::new(title, html! { h1 { (title) } }).with_problem(problem)
    }

    pub(crate) fn with_problem(self, it: &Problem) -> Self {
        Self { status: it.0.status, main: html! { (self.main) (problem(it)) }, ..self }
    }
}

impl Render for Route {
    fn render_to(&self, buffer: &mut String) {
        self.to_string().render_to(buffer);
    }
}

impl Render for Address {
    fn render_to(&self, buffer: &mut String) {
        self.to_string().render_to(buffer);
    }
}

pub(crate) fn document(state: &State, address: Option<&Address>, page: &Page) -> Response {
    let route = address.map(|address| &address.route);
    let document = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (page.title) " – Strata" }
                link rel="icon" href=(assets::address("icon.svg"));
                link rel="stylesheet" href=(assets::address("style.css"));
                script type="module" src=(assets::address("script.js")) {}
            }
            body data-version=(state.version) {
                a.skip href="#main" { "Skip to the content" }
                (header(state, route))
                div #frame .split[page.side.is_some()] {
                    main #main {
                        div role="alert" {
                            @if let Some(error) = &state.error {
                                p.stale { "Strata cannot read the files. This page shows their last good state." }
                                (problem(error))
                            }
                        }
                        (page.main)
                    }
                    @if let Some(side) = &page.side { aside { (side) } }
                }
                (shortcuts())
                p #status role="status" {}
            }
        }
    };
    Response::new(page.status, "text/html; charset=utf-8", document.into_string())
}

/// Shows a message, with its `quoted` parts as code.
pub(crate) fn prose(text: &str) -> Markup {
    html! {
        @for (at, part) in text.split('`').enumerate() {
            @if at % 2 == 1 { code.quoted { (part) } } @else { (part) }
        }
    }
}

/// The script loads a page again while a part of it is pending.
pub(crate) fn problem(problem @ Problem(it): &Problem) -> Markup {
    if problem.is_pending() {
        return html! { p.sub data-pending { (it.error.message) "… " noscript { a href="" { "Reload" } } } };
    }
    html! {
        div.problem {
            @if let Some(excerpt) = &it.excerpt {
                pre { (excerpt.trim_end()) }
            } @else {
                p { (prose(&it.error.message)) }
                @if let Some((name, address)) = &it.suggestion {
                    p.soft { "did you mean " a.mono data-row href=(address) { (name) } "?" }
                } @else if let Some(hint) = &it.error.hint {
                    p.soft { (prose(hint)) }
                }
            }
        }
    }
}

/// A form that changes some of the page's parameters, and keeps the others. Each field has a name and a label.
pub(crate) fn filter(address: &Address, fields: &[(&str, &str)]) -> Markup {
    let names_host = |name: &str| matches!(name, "a" | "b");
    let is_kept = |name: &str| name != "page" && fields.iter().all(|field| field.0 != name);
    html! {
        form.filter action=(address.route) {
            @for (name, label) in fields {
                input name=(name) value=[address.get(name)] aria-label=(label) placeholder=(label)
                    list=[names_host(name).then_some("hosts")] type="search" autocomplete="off" autocapitalize="off" spellcheck="false";
            }
            button { "Show" }
            @if fields.iter().any(|(name, _)| names_host(name)) { datalist #hosts {} }
            @for (name, value) in address.parameters().filter(|(name, _)| is_kept(name)) {
                input type="hidden" name=(name) value=(value);
            }
        }
    }
}

fn header(state: &State, route: Option<&Route>) -> Markup {
    let section = route.and_then(|route| match route {
        Route::Hosts | Route::Host(_) | Route::Key(..) => Some(Route::Hosts),
        Route::Keys | Route::Values(_) => Some(Route::Keys),
        Route::Files | Route::File(_) => Some(Route::Files),
        Route::CompareHosts | Route::CompareRevisions => Some(Route::CompareHosts),
        Route::Findings => Some(Route::Findings),
        Route::Search => None,
    });
    let sections = [
        ("Hosts", "h", Route::Hosts),
        ("Keys", "k", Route::Keys),
        ("Files", "f", Route::Files),
        ("Compare", "c", Route::CompareHosts),
        ("Findings", "l", Route::Findings),
    ];
    let host =
        if let Some(Route::Host(host) | Route::Key(host, _)) = route { Some(host) } else { None };
    let history = state.site.history.as_ref();
    html! {
        header {
            a.brand href="/" { "strata" }
            nav aria-label="Sections" {
                @for (name, key, route) in sections {
                    a href=(route) data-go=(key) aria-current=[(section.as_ref() == Some(&route)).then_some("true")] { (name) }
                }
            }
            span #revision {
                @if let Some(branch) = history.and_then(|it| it.branch.as_ref()) { (branch) " " }
                @if let Some(commit) = history.and_then(|it| it.commits.first()) { "@ " (commit.id) }
            }
            form #search role="search" action=(Route::Search) {
                input name="q" aria-label="Find a key, host or file" placeholder="Find a key, host or file"
                    role="combobox" aria-expanded="false" aria-controls="matches" aria-autocomplete="list"
                    aria-keyshortcuts="/" autocomplete="off" autocapitalize="off" spellcheck="false";
                @if let Some(host) = host { input type="hidden" name="host" value=(host); }
                kbd aria-hidden="true" { "/" }
                div #matches role="listbox" aria-label="Matches" hidden {}
            }
            button #help aria-label="Keyboard shortcuts" aria-keyshortcuts="?" { "?" }
        }
    }
}

fn shortcuts() -> Markup {
    html! {
        dialog aria-labelledby="shortcuts" {
            h2 #shortcuts { "Keyboard shortcuts" }
            dl {
                @for (keys, action) in SHORTCUTS {
                    dt { @for key in keys.split(' ') { kbd { (key) } " " } }
                    dd { (action) }
                }
            }
            form method="dialog" { button { "Close" } }
        }
    }
}

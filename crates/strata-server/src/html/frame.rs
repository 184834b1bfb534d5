//! The frame around every page.

use maud::{DOCTYPE, Html, html};

use super::{Page, count, in_site, problem, prose};
use crate::findings;
use crate::response::HTML;
use crate::sites::Edition;
use crate::{Address, Response, Route, assets};

const NO_FACTS: &str = "This site has no facts, so pages show only what a host without facts gets. \
    To see real hosts, save `facter --json` of each as `facts/HOST.json`.";

const SAMPLES: &str = "This site has no facts, so its hosts are samples. \
    Describe the real ones in `strata-hosts.yaml`, or run `strata fetch hosts`.";

const OF_MODULE: &str = "This is a module, so its hosts are samples.";

const FIND: &str = "Find a key, value, host or file";

const SHORTCUTS: [(&str, &str); 12] = [
    ("/", FIND),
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

pub(crate) fn document(edition: &Edition, address: Option<&Address>, page: &Page) -> Response {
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
            body data-version=(edition.version) {
                a.skip href="#main" { "Skip to the content" }
                (header(edition, route))
                div #frame .split[page.side.is_some()] {
                    main #main {
                        (site_tabs(edition, address))
                        div role="alert" {
                            @if let Some(error) = &edition.error {
                                p.stale {
                                    "Strata cannot read the files."
                                    @if !edition.site.host_names.is_empty() { " This page shows their last good state." }
                                }
                                (problem(error))
                            }
                        }
                        @if !edition.site.has_facts() && edition.error.is_none() {
                            p.sub { (prose(without_facts(&*edition.site.fleet))) }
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
    Response::new(page.status, HTML, in_site(edition, document).into_string())
}

/// Links to each site, with the numbers of its hosts and its findings.
fn site_tabs(edition: &Edition, address: Option<&Address>) -> Html {
    // These pages ask the same of any site.
    let target = match address {
        Some(address) if address.route == Route::CompareRevisions => {
            address.carry(Route::CompareRevisions, &["from", "to"]).to_string()
        }
        Some(address) if address.route == Route::Findings => Route::Findings.to_string(),
        _ => "/".to_owned(),
    };
    html! {
        @if edition.states.len() > 1 {
            nav.tabs.sites aria-label="Sites" {
                @for other in edition.of_each_site() {
                    @let site = &other.site;
                    a href={ (other.prefix()) (target) } aria-current=[(other.position == edition.position).then_some("true")] {
                        (site.title()) " "
                        @if other.error.is_some() {
                            span.error { "cannot be read" }
                        } @else {
                            span.soft { (count(site.host_names.len(), site.fleet.noun())) }
                            @for (severity, words) in findings::counts(other.findings.iter().flat_map(|all| all.iter())) {
                                " " span class=(severity.name()) { (words) }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn header(edition: &Edition, route: Option<&Route>) -> Html {
    let section = route.and_then(section_of);
    // Each has its name, and the key that follows `g` in its shortcut.
    let hosts = edition.site.capital_noun() + "s";
    let find = FIND.replace("host", edition.site.noun());
    let sections = [
        (&*hosts, "h", Route::Hosts),
        ("Keys", "k", Route::Keys),
        ("Files", "f", Route::Files),
        ("Compare", "c", Route::CompareHosts),
        ("Findings", "l", Route::Findings),
    ];
    // On the pages of a host, the search looks among its keys first.
    let host = match route {
        Some(Route::Host(host) | Route::Catalog(host) | Route::Key(host, _)) => Some(host),
        _ => None,
    };
    let history = edition.site.history.as_ref();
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
                input name="q" aria-label=(find) placeholder=(find)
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

/// Returns the first page of the section that a page is in.
fn section_of(route: &Route) -> Option<Route> {
    match route {
        Route::Hosts | Route::Host(_) | Route::NewHost | Route::Catalog(_) | Route::Key(..) => {
            Some(Route::Hosts)
        }
        Route::Keys | Route::Values(_) | Route::History(_) => Some(Route::Keys),
        Route::Files | Route::File(_) => Some(Route::Files),
        Route::CompareHosts | Route::CompareRevisions | Route::Table => Some(Route::CompareHosts),
        Route::Findings => Some(Route::Findings),
        Route::Search => None,
    }
}

fn shortcuts() -> Html {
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

fn without_facts(fleet: &dyn strata_site::AnyFleet) -> &'static str {
    match fleet {
        _ if fleet.caveats(&[]).is_of_module => OF_MODULE,
        _ if fleet.has_samples() => SAMPLES,
        _ => NO_FACTS,
    }
}

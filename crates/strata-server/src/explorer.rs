//! [`Explorer`]: takes a request to the part that answers it.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use http::StatusCode;
use strata_diagnostics::{Diagnostic, Report};
use strata_site::records::{list, number, record};
use strata_value::Value;
use strata_workspace::{Sites, Workspace};

use crate::address::{self, Client};
use crate::comparison::Reviews;
use crate::html::{self, Page};
use crate::live::{Live, Version};
use crate::pool::Pool;
use crate::problem::Problem;
use crate::request::{self, Request};
use crate::sites::{Edition, Repository, ServedSite, id_of};
use crate::snapshot::Snapshot;
use crate::{Access, Address, Checkout, Response, assets, hdm, limits, lock, views};

/// The time that a page waits for a slow result, before it says that it is still working.
const PAGE_PATIENCE: Duration = Duration::from_millis(40);
/// The time that `/api/site` waits for a change. A page that was closed holds its thread that long.
const FOLLOW_TIME: Duration = Duration::from_secs(2);
const RETRY_TIME: Duration = Duration::from_millis(10);

/// Answers requests about the sites of a repository. It can be shared between threads.
pub struct Explorer {
    pub(crate) access: Access,
    repository: Mutex<Arc<Repository>>,
    version: Arc<Version>,
    last_request: Mutex<Instant>,
    pool: Pool,
}

/// What a request says about the site that it is for.
struct Target<'t> {
    /// The start of all addresses.
    root: &'t str,
    /// The `NAME` of `/sites/NAME`.
    name: Option<&'t str>,
    /// `None` if the request is not for a view.
    address: Option<&'t Address>,
}

impl Explorer {
    /// Reads a site, and starts to lint it in the background.
    pub fn new(checkout: Checkout, access: Access) -> Result<Arc<Self>, Report> {
        let sites = Sites::from(Workspace(checkout.site.snapshot()));
        let mut checkout = Some(checkout);
        Self::of_sites(&sites, access, |_| Ok(checkout.take().expect("there is one site")))
    }

    /// Like [`Self::new`], for one site or more. It fails if it cannot `read` the first. Any other shows its error.
    pub fn of_sites(
        sites: &Sites,
        access: Access,
        mut read: impl FnMut(&Workspace) -> Result<Checkout, Report>,
    ) -> Result<Arc<Self>, Report> {
        let version = Arc::new(Version::new());
        let mut served = Vec::new();
        for site in &sites.selected {
            let snapshot = match read(site).and_then(|checkout| Snapshot::new(checkout, None)) {
                Err(errors) if served.is_empty() => return Err(errors),
                result => result,
            };
            served.push(serve(site, snapshot, &version));
        }
        let repository = Repository { served, sites: sites.snapshot(), reviews: Reviews::new() };
        let pool = Pool::new()
            .map_err(|error| Diagnostic::error("io", format!("cannot start a thread: {error}")))?;
        Ok(Arc::new(Self {
            access,
            repository: Mutex::new(Arc::new(repository)),
            version,
            last_request: Mutex::new(Instant::now()),
            pool,
        }))
    }

    /// Shows the current list of sites, and asks to `read` each by its position.
    ///
    /// The `changed` paths must be all that a [`Watcher`](strata_repository::Watcher) of [`Self::paths`] reported since the last call.
    pub fn update(
        &self,
        sites: &Sites,
        changed: &BTreeSet<PathBuf>,
        mut read: impl FnMut(usize) -> Result<Checkout, Report>,
    ) {
        let previous = self.repository();
        let mut served = Vec::new();
        let mut renewed = Vec::new();
        for (position, site) in sites.selected.iter().enumerate() {
            let id = id_of(site);
            let Some(known) = previous.served.iter().find(|known| known.id == id) else {
                let snapshot = read(position).and_then(|checkout| Snapshot::new(checkout, None));
                served.push(serve(site, snapshot, &self.version));
                continue;
            };
            served.push(known.clone());
            let state = known.live.current();
            let snapshot = read(position).and_then(|checkout| {
                // Git runs only if its references have changed. After an error, some changes were missed.
                let history = match state.error {
                    None => state.site.history_after(changed, &checkout),
                    Some(_) => None,
                };
                Snapshot::new(checkout, history)
            });
            renewed.push((&known.live, snapshot));
        }
        // A comparison hides the secrets of the snapshots that it finds, so it must not outlive them.
        for (live, snapshot) in renewed {
            live.show(snapshot.map_err(Problem::from));
        }
        let repository = Repository { served, sites: sites.snapshot(), reviews: Reviews::new() };
        *lock(&self.repository) = Arc::new(repository);
        self.version.advance();
    }

    /// Answers a request, given as its line and its headers.
    ///
    /// A panic while answering gives status 500. That needs a build in which panics unwind.
    pub fn respond(&self, head: &[u8]) -> Response {
        match request::parse(head) {
            Ok(head) => self.answer(head),
            Err(problem) => Response::error(&problem),
        }
    }

    pub(crate) fn answer(&self, head: http::request::Parts) -> Response {
        let start = Instant::now();
        let result = Problem::catch(|| {
            let request = Request::new(head)?;
            let mut response = self.admit(&request)?;
            response.is_persistent = request.is_persistent();
            Ok(response)
        });
        let mut response = result.unwrap_or_else(|problem| Response::error(&problem));
        response.time = start.elapsed();
        response
    }

    /// Answers a request, unless [`Access`] refuses it.
    fn admit(&self, request: &Request) -> Result<Response, Problem> {
        self.access.check_origin(request)?;
        if let Some(proof) = self.access.answer_challenge(request) {
            return Ok(Response::json(StatusCode::OK, &record([("proof", Value::string(proof))])));
        }
        let (root, path) = self.access.admit(request)?;
        // Only now, so that a stranger cannot keep an idle server alive.
        *lock(&self.last_request) = Instant::now();
        Ok(self.route(&root, path, request).with_links_below(&root))
    }

    fn repository(&self) -> Arc<Repository> {
        Arc::clone(&lock(&self.repository))
    }

    /// Returns the current state for the site of a request. If there is no such site, it is that of the first.
    fn edition(&self, target: &Target<'_>) -> (Edition, Result<(), Problem>) {
        // A page that is newer than its version is only loaded once more.
        let version = self.version.current();
        let repository = self.repository();
        let states: Arc<[_]> = repository.served.iter().map(|site| site.live.current()).collect();
        let candidates = repository.named(target.name);
        let has_subject = |position: &&usize| match target.address {
            Some(address) => states[**position].site.has_subject_of(address),
            None => crate::hdm::answers_for(&states[**position].site),
        };
        let found = match &candidates[..] {
            [only] => Some(only),
            several => several.iter().find(has_subject).or(several.first()),
        };
        let edition = Edition {
            position: found.copied().unwrap_or(0),
            is_for_all: target.name.is_none(),
            root: target.root.into(),
            repository,
            states: Arc::clone(&states),
            version,
        };
        let missing = Problem::not_found("site", target.name.unwrap_or_default(), None);
        (edition, found.map(drop).ok_or_else(|| missing.with_hint("choose one of the tabs")))
    }

    /// Says for example "3 hosts and 2 stacks".
    pub fn summary(&self) -> String {
        let mut counts: Vec<(&str, usize)> = Vec::new();
        for served in &self.repository().served {
            let site = served.live.current().site;
            match counts.iter_mut().find(|(noun, _)| *noun == site.fleet.noun()) {
                Some((_, count)) => *count += site.host_names.len(),
                None => counts.push((site.fleet.noun(), site.host_names.len())),
            }
        }
        let words: Vec<_> =
            counts.iter().map(|(noun, number)| html::count(*number, noun)).collect();
        words.join(" and ")
    }

    /// Lists the paths that the trees read. The caller knows the rest, such as those of the facts.
    pub fn paths(&self) -> BTreeSet<PathBuf> {
        self.repository().served.iter().flat_map(|site| site.live.current().site.paths()).collect()
    }

    /// The time since the last request that was allowed. An open page makes one at least every minute.
    pub fn idle_time(&self) -> Duration {
        lock(&self.last_request).elapsed()
    }

    fn route(&self, root: &str, path: &str, request: &Request) -> Response {
        let owned = address::segments(path);
        let mut segments: Vec<_> = owned.iter().map(String::as_str).collect();
        // `/api` and `/csv` may come before `/sites/NAME`, or after it.
        let start = usize::from(matches!(segments.first(), Some(&("api" | "csv"))));
        let mut name = None;
        if let ["sites", own, ..] = segments[start..] {
            name = Some(own);
            segments.drain(start..start + 2);
        }
        if let ["assets", name] = segments[..]
            && let Some(response) = assets::response(name)
        {
            return response;
        }
        let site = Target { root, name, address: None };
        let parse = |segments, client| Address::parse(segments, request.query(), client);
        let result = match &segments[..] {
            ["api"] | ["api", "openapi.json"] => Ok(assets::openapi(root)),
            ["api", "site"] => Ok(self.follow(&site, request)),
            ["api", "v1", rest @ ..] => {
                let rest: Vec<_> = rest.iter().map(|segment| (*segment).to_owned()).collect();
                self.api(&site, move |edition| hdm::answer(&edition.site, &rest))
            }
            ["api", rest @ ..] => parse(rest, Client::Program).and_then(|address| {
                let target = Target { address: Some(&address.clone()), ..site };
                self.api(&target, move |edition| views::json(edition, &address))
            }),
            ["csv", rest @ ..] => parse(rest, Client::Browser).and_then(|address| {
                let target = Target { address: Some(&address.clone()), ..site };
                self.whole(&target, move |edition| views::csv(edition, &address))
            }),
            page => Ok(match parse(page, Client::Browser) {
                Ok(address) => self.page(&Target { address: Some(&address), ..site }, &address),
                Err(problem) => {
                    html::document(&self.edition(&site).0, None, &Page::of_problem(&problem))
                }
            }),
        };
        result.unwrap_or_else(|problem| Response::error(&problem))
    }

    fn api(
        &self,
        target: &Target<'_>,
        answer: impl Fn(&Edition) -> Result<Value, Problem> + Send + Sync + 'static,
    ) -> Result<Response, Problem> {
        self.whole(target, move |edition| Ok(Response::json(StatusCode::OK, &answer(edition)?)))
    }

    /// A program cannot see the notice on a page, so it gets no answer that is out of date.
    fn whole(
        &self,
        target: &Target<'_>,
        answer: impl Fn(&Edition) -> Result<Response, Problem> + Send + Sync + 'static,
    ) -> Result<Response, Problem> {
        let work = move |edition: &Edition| match &edition.error {
            Some(error) => Err(error.clone().with_status(StatusCode::SERVICE_UNAVAILABLE)),
            None => answer(edition),
        };
        match self.compute(target, limits::WAITING_TIME, work) {
            // A program would take the status 202 of a pending page for success.
            Err(problem) if problem.is_pending() => {
                Err(problem.with_status(StatusCode::SERVICE_UNAVAILABLE))
            }
            result => result,
        }
    }

    fn page(&self, target: &Target<'_>, address: &Address) -> Response {
        let (edition, found) = self.edition(target);
        if let Err(problem) = found {
            return html::document(&edition, None, &Page::of_problem(&problem));
        }
        let own = address.clone();
        let work = move |edition: &Edition| {
            Ok(html::document(edition, Some(&own), &views::page(edition, &own)?))
        };
        self.compute(target, PAGE_PATIENCE, work).unwrap_or_else(|problem| {
            html::document(&edition, Some(address), &views::failed(&edition, address, &problem))
        })
    }

    /// Runs `work` in its turn, and again while its result is pending.
    fn compute(
        &self,
        target: &Target<'_>,
        patience: Duration,
        work: impl Fn(&Edition) -> Result<Response, Problem> + Send + Sync + 'static,
    ) -> Result<Response, Problem> {
        let work = Arc::new(work);
        let start = Instant::now();
        loop {
            let work = Arc::clone(&work);
            // The site may have changed since the last attempt.
            let (edition, found) = self.edition(target);
            found?;
            let result = self.pool.run(move || work(&edition));
            if !result.as_ref().is_err_and(Problem::is_pending) || start.elapsed() >= patience {
                return result;
            }
            std::thread::sleep(RETRY_TIME);
        }
    }

    /// Describes the site, after waiting for the version to differ from `after`. A page whose site is gone needs that too.
    fn follow(&self, target: &Target<'_>, request: &Request) -> Response {
        let after = request.parameter("after").and_then(|version| version.parse().ok());
        self.version.wait_for_other(after, FOLLOW_TIME);
        let (mut edition, _) = self.edition(target);
        if edition.is_for_all {
            edition.position = 0;
        }
        let site = &edition.site;
        let sites = edition.of_each_site().map(|other| {
            let page = Value::string(format!("{}{}/", other.root, other.prefix()));
            record([("site", Value::string(other.site.title())), ("page", page)])
        });
        let fields = [
            ("id", Value::string(&site.checkout.id)),
            ("version", Value::int(edition.version)),
            ("has_facts", Value::bool(site.has_facts())),
            ("has_samples", Value::bool(site.fleet.has_samples())),
            ("hosts", number(site.host_names.len())),
            ("keys", number(site.keys.len())),
            ("files", number(site.files.len())),
            ("environments", list(site.environments.iter().map(Value::string))),
            ("error", edition.error.as_ref().map_or(Value::NULL, Problem::record)),
            ("sites", list(sites)),
        ];
        Response::json(StatusCode::OK, &record(fields))
    }
}

fn serve(
    site: &Workspace,
    snapshot: Result<Snapshot, Report>,
    version: &Arc<Version>,
) -> ServedSite {
    let live = match snapshot {
        Ok(snapshot) => Live::new(snapshot, None, version),
        Err(errors) => Live::new(Snapshot::empty(site), Some(errors.into()), version),
    };
    ServedSite { id: id_of(site), live }
}

//! [`Explorer`]: takes a request to the part that answers it.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use http::StatusCode;
use strata_diagnostics::{Diagnostic, Report};
use strata_site::records::{list, number, record};
use strata_value::Value;

use crate::address::{self, Client};
use crate::html::{self, Page};
use crate::live::{Edition, Live};
use crate::pool::Pool;
use crate::problem::Problem;
use crate::request::{self, Request};
use crate::snapshot::Snapshot;
use crate::{Access, Address, Checkout, Response, assets, hdm, limits, lock, views};

/// The time that a page waits for a slow result, before it says that it is still working.
const PAGE_PATIENCE: Duration = Duration::from_millis(40);
/// The time that `/api/site` waits for a change. A page that was closed holds its thread that long.
const FOLLOW_TIME: Duration = Duration::from_secs(2);
const RETRY_TIME: Duration = Duration::from_millis(10);

/// Answers requests about a site. It can be shared between threads.
pub struct Explorer {
    pub(crate) access: Access,
    /// There is at least one.
    sites: Vec<Served>,
    last_request: Mutex<Instant>,
    pool: Pool,
}

struct Served {
    /// The start of its addresses, such as `/sites/stacks`. The first site has none.
    prefix: String,
    live: Arc<Live>,
}

impl Explorer {
    /// Reads a site, and starts to lint it in the background.
    pub fn new(checkout: Checkout, access: Access) -> Result<Arc<Self>, Report> {
        Self::of_sites(vec![checkout], access)
    }

    /// Like [`Self::new`], for one site or more. The first is at `/`, and the other methods are about that one.
    pub fn of_sites(checkouts: Vec<Checkout>, access: Access) -> Result<Arc<Self>, Report> {
        let mut sites: Vec<Served> = Vec::new();
        for checkout in checkouts {
            let site = Snapshot::new(checkout, None)?;
            let mut prefix = if sites.is_empty() {
                String::new()
            } else {
                format!("/sites/{}", site.fleet.about().name)
            };
            if sites.iter().any(|it| it.prefix == prefix) {
                prefix = format!("{prefix}-{}", sites.len() + 1);
            }
            sites.push(Served { prefix, live: Live::new(site) });
        }
        let pool = Pool::new()
            .map_err(|error| Diagnostic::error("io", format!("cannot start a thread: {error}")))?;
        Ok(Arc::new(Self { access, sites, last_request: Mutex::new(Instant::now()), pool }))
    }

    /// Reads the site at a position again, and runs git only if its references are among the `changed` paths.
    ///
    /// They must be all that a [`Watcher`](strata_repository::Watcher) of [`Self::paths`] reported since the last call.
    pub fn reload_site(
        &self,
        at: usize,
        changed: &BTreeSet<PathBuf>,
        checkout: Result<Checkout, Report>,
    ) {
        let previous = self.sites[at].live.current();
        self.sites[at].live.show(checkout.and_then(|checkout| {
            // After an error, the previous snapshot has missed some changes.
            let history = match previous.error {
                None => previous.site.history_after(changed, &checkout),
                Some(_) => None,
            };
            Snapshot::new(checkout, history)
        }));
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
        let (prefix, path) = self.access.admit(request)?;
        // Only now, so that a stranger cannot keep an idle server alive.
        *lock(&self.last_request) = Instant::now();
        let is_below = |site: &Served| {
            path.strip_prefix(&site.prefix).is_some_and(|rest| rest.starts_with('/'))
        };
        let at = self.sites.iter().rposition(is_below).unwrap_or(0);
        let own = &self.sites[at].prefix;
        Ok(self.route(at, &path[own.len()..], request).with_links_below(&format!("{prefix}{own}")))
    }

    fn first(&self) -> Arc<Snapshot> {
        self.sites[0].live.current().site
    }

    /// Returns the current state of a site, with that of each other one.
    fn edition(&self, at: usize) -> Edition {
        // A link gets the prefix of its own site, and must leave that first.
        let up = if at == 0 { "" } else { "/../.." };
        let mut edition = self.sites[at].live.current();
        if self.sites.len() > 1 {
            edition.all = self
                .sites
                .iter()
                .map(|it| (format!("{up}{}", it.prefix), it.live.current()))
                .collect();
            edition.position = at;
        }
        edition
    }

    /// The number of hosts.
    pub fn hosts(&self) -> usize {
        self.first().checkout.hosts.len()
    }

    /// What to call one of the hosts.
    pub fn noun(&self) -> &'static str {
        self.first().fleet.noun()
    }

    /// Lists the paths that the trees read. The caller knows the rest, such as those of the facts.
    pub fn paths(&self) -> BTreeSet<PathBuf> {
        self.sites.iter().flat_map(|it| it.live.current().site.paths()).collect()
    }

    /// The time since the last request that was allowed. An open page makes one at least every minute.
    pub fn idle_time(&self) -> Duration {
        lock(&self.last_request).elapsed()
    }

    fn route(&self, at: usize, path: &str, request: &Request) -> Response {
        let owned = address::segments(path);
        let segments: Vec<_> = owned.iter().map(String::as_str).collect();
        if let ["assets", name] = segments[..]
            && let Some(response) = assets::response(name)
        {
            return response;
        }
        match &segments[..] {
            ["api"] | ["api", "openapi.json"] => assets::openapi(),
            ["api", "site"] => self.follow(at, request),
            ["api", "v1", ..] => {
                self.api(at, move |edition| hdm::answer(&edition.site, &owned[2..]))
            }
            ["api", rest @ ..] => match Address::parse(rest, request.query(), Client::Program) {
                Ok(address) => self.api(at, move |edition| views::json(edition, &address)),
                Err(problem) => Response::error(&problem),
            },
            ["csv", rest @ ..] => match Address::parse(rest, request.query(), Client::Browser) {
                Ok(address) => self.whole(at, move |edition| views::csv(edition, &address)),
                Err(problem) => Response::error(&problem),
            },
            page => match Address::parse(page, request.query(), Client::Browser) {
                Ok(address) => self.page(at, &address),
                Err(problem) => {
                    html::document(&self.edition(at), None, &Page::of_problem(&problem))
                }
            },
        }
    }

    fn api(
        &self,
        at: usize,
        answer: impl Fn(&Edition) -> Result<Value, Problem> + Send + Sync + 'static,
    ) -> Response {
        self.whole(at, move |edition| Ok(Response::json(StatusCode::OK, &answer(edition)?)))
    }

    /// A program cannot see the notice on a page, so it gets no answer that is out of date.
    fn whole(
        &self,
        at: usize,
        answer: impl Fn(&Edition) -> Result<Response, Problem> + Send + Sync + 'static,
    ) -> Response {
        let result = self.compute(at, limits::WAITING_TIME, move |edition| match &edition.error {
            Some(error) => Err(error.clone().with_status(StatusCode::SERVICE_UNAVAILABLE)),
            None => answer(edition),
        });
        match result {
            Ok(response) => response,
            // A program would take the status 202 of a pending page for success.
            Err(problem) if problem.is_pending() => {
                Response::error(&problem.with_status(StatusCode::SERVICE_UNAVAILABLE))
            }
            Err(problem) => Response::error(&problem),
        }
    }

    fn page(&self, at: usize, address: &Address) -> Response {
        let own = address.clone();
        let work = move |edition: &Edition| {
            Ok(html::document(edition, Some(&own), &views::page(edition, &own)?))
        };
        // A page that is newer than its version is only loaded once more.
        let edition = self.edition(at);
        self.compute(at, PAGE_PATIENCE, work).unwrap_or_else(|problem| {
            html::document(&edition, Some(address), &views::failed(&edition, address, &problem))
        })
    }

    /// Runs `work` in its turn, and again while its result is pending.
    fn compute(
        &self,
        at: usize,
        patience: Duration,
        work: impl Fn(&Edition) -> Result<Response, Problem> + Send + Sync + 'static,
    ) -> Result<Response, Problem> {
        let work = Arc::new(work);
        let start = Instant::now();
        loop {
            let work = Arc::clone(&work);
            // The site may have changed since the last attempt.
            let edition = self.edition(at);
            let result = self.pool.run(move || work(&edition));
            if !result.as_ref().is_err_and(Problem::is_pending) || start.elapsed() >= patience {
                return result;
            }
            std::thread::sleep(RETRY_TIME);
        }
    }

    /// Describes the site, after waiting for its version to differ from `after`.
    fn follow(&self, at: usize, request: &Request) -> Response {
        let after = request.parameter("after").and_then(|version| version.parse().ok());
        let Edition { site, version, error, .. } = self.sites[at].live.after(after, FOLLOW_TIME);
        let fields = [
            ("id", Value::string(&site.checkout.id)),
            ("version", Value::int(version)),
            ("has_facts", Value::bool(site.has_facts())),
            ("has_samples", Value::bool(site.fleet.has_samples())),
            ("hosts", number(site.host_names.len())),
            ("keys", number(site.keys.len())),
            ("files", number(site.files.len())),
            ("environments", list(site.environments.iter().map(Value::string))),
            ("error", error.as_ref().map_or(Value::NULL, Problem::record)),
        ];
        Response::json(StatusCode::OK, &record(fields))
    }
}

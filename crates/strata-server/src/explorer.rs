//! [`Explorer`]: the current state of a site, and the answer to a request.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};

use http::StatusCode;
use strata_diagnostics::{Diagnostic, Report, SourceMap};
use strata_site::records::{list, number, record};
use strata_value::Value;

use crate::findings::{self, Finding};
use crate::pool::Pool;
use crate::problem::Problem;
use crate::request::{self, Request};
use crate::snapshot::Snapshot;
use crate::{Access, Address, Checkout, Response, address, assets, hdm, html, limits, lock, views};

/// The time that a page waits for a slow result, before it says that it is still working.
const PAGE_PATIENCE: Duration = Duration::from_millis(40);
/// The time that `/api/site` waits for a change. A page that was closed holds its thread that long.
const FOLLOW_TIME: Duration = Duration::from_secs(2);
const RETRY_TIME: Duration = Duration::from_millis(10);

/// Answers requests about a site. It can be shared between threads.
pub struct Explorer {
    access: Access,
    state: Mutex<State>,
    changed: Condvar,
    last_request: Mutex<Instant>,
    pool: Pool,
}

/// Everything that one response is made from.
#[derive(Clone)]
pub(crate) struct State {
    pub site: Arc<Snapshot>,
    /// Until [`Self::is_linted`], those of the previous snapshot, so that open pages do not flicker.
    pub findings: Option<Arc<[Finding]>>,
    pub is_linted: bool,
    /// Why the files could not be read again. The snapshot is then out of date.
    pub error: Option<Problem>,
    /// Changes whenever a page may have. It starts at the time, so that pages notice a restart.
    pub version: i64,
    is_linting: bool,
}

impl Explorer {
    /// Reads a site, and starts to lint it in the background.
    pub fn new(checkout: Checkout, access: Access) -> Result<Arc<Self>, Report> {
        let state = State {
            site: Arc::new(Snapshot::new(checkout)?),
            findings: None,
            is_linted: false,
            error: None,
            version: jiff::Timestamp::now().as_millisecond(),
            is_linting: false,
        };
        let explorer = Arc::new(Self {
            access,
            state: Mutex::new(state),
            changed: Condvar::new(),
            last_request: Mutex::new(Instant::now()),
            pool: Pool::new().map_err(|error| {
                Diagnostic::error("io", format!("cannot start a thread: {error}"))
            })?,
        });
        explorer.lint();
        Ok(explorer)
    }

    /// Reads the site again. After an error, pages show it above the last state that could be read.
    pub fn reload(self: &Arc<Self>, checkout: Result<Checkout, Report>) {
        let mut snapshot = checkout.and_then(Snapshot::new).map(Arc::new).map_err(Problem::from);
        self.change(|state| {
            state.error = snapshot.as_ref().err().cloned();
            // The old one is dropped outside the lock.
            if let Ok(site) = &mut snapshot {
                std::mem::swap(site, &mut state.site);
                state.is_linted = false;
            }
        });
        self.lint();
    }

    /// Answers a request, given as its line and its headers.
    ///
    /// A panic while answering gives status 500.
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
            self.access.check(&request)?;
            let mut response = self.route(&request);
            response.is_persistent = request.is_persistent();
            Ok(response)
        });
        let mut response = result.unwrap_or_else(|problem| Response::error(&problem));
        response.time = start.elapsed();
        response
    }

    /// The number of hosts.
    pub fn hosts(&self) -> usize {
        self.state().site.checkout.hosts.len()
    }

    /// Warns of levels that are empty for all hosts.
    pub fn warnings(&self) -> Vec<Report> {
        self.state().site.fleet.warnings()
    }

    /// Lists the paths that the trees read. The caller knows the rest, such as those of the facts.
    pub fn paths(&self) -> BTreeSet<PathBuf> {
        self.state().site.paths()
    }

    /// The time since the last request that was allowed. An open page makes one at least every minute.
    pub fn idle_time(&self) -> Duration {
        lock(&self.last_request).elapsed()
    }

    fn route(&self, request: &Request) -> Response {
        *lock(&self.last_request) = Instant::now();
        let owned = address::segments(request.path());
        let segments: Vec<_> = owned.iter().map(String::as_str).collect();
        if let ["assets", name] = segments[..]
            && let Some(response) = assets::response(name)
        {
            return response;
        }
        match &segments[..] {
            ["api"] | ["api", "openapi.json"] => assets::openapi(),
            ["api", "site"] => self.follow(request.query()),
            ["api", "v1", ..] => self.api(move |state| hdm::answer(&state.site, &owned[2..])),
            ["api", rest @ ..] => match Address::parse(rest, request.query(), true) {
                Ok(address) => self.api(move |state| views::json(state, &address)),
                Err(problem) => Response::error(&problem),
            },
            page => match Address::parse(page, request.query(), false) {
                Ok(address) => self.page(&address),
                Err(problem) => {
                    html::document(&self.state(), None, &html::Page::of_problem(&problem))
                }
            },
        }
    }

    /// A program cannot see the notice on a page, so it gets no answer that is out of date.
    fn api(
        &self,
        answer: impl Fn(&State) -> Result<Value, Problem> + Send + Sync + 'static,
    ) -> Response {
        let unavailable = |problem: Problem| problem.with_status(StatusCode::SERVICE_UNAVAILABLE);
        let result = self.compute(limits::WAITING_TIME, move |state| match &state.error {
            Some(error) => Err(unavailable(error.clone())),
            None => Ok(Response::json(StatusCode::OK, &answer(state)?)),
        });
        result.unwrap_or_else(|it| {
            Response::error(&if it.is_pending() { unavailable(it) } else { it })
        })
    }

    fn page(&self, address: &Address) -> Response {
        let own = address.clone();
        let work =
            move |state: &State| Ok(html::document(state, Some(&own), &views::page(state, &own)?));
        // A page that is newer than its version is only loaded once more.
        let state = self.state();
        self.compute(PAGE_PATIENCE, work).unwrap_or_else(|problem| {
            html::document(&state, Some(address), &views::failed(&state, address, &problem))
        })
    }

    /// Runs `work` in its turn, and again while its result is pending.
    fn compute(
        &self,
        patience: Duration,
        work: impl Fn(&State) -> Result<Response, Problem> + Send + Sync + 'static,
    ) -> Result<Response, Problem> {
        let (work, start) = (Arc::new(work), Instant::now());
        loop {
            let (work, state) = (Arc::clone(&work), self.state());
            let result = self.pool.run(move || work(&state));
            if !result.as_ref().is_err_and(Problem::is_pending) || start.elapsed() >= patience {
                return result;
            }
            std::thread::sleep(RETRY_TIME);
        }
    }

    /// Describes the site, after waiting for its version to differ from `after`.
    fn follow(&self, query: &str) -> Response {
        let after = form_urlencoded::parse(query.as_bytes()).find(|(name, _)| name == "after");
        let after = after.and_then(|(_, version)| version.parse().ok());
        let is_same = |state: &mut State| Some(state.version) == after;
        let waited = self.changed.wait_timeout_while(lock(&self.state), FOLLOW_TIME, is_same);
        let State { site, version, error, .. } =
            waited.unwrap_or_else(PoisonError::into_inner).0.clone();
        let fields = [
            ("id", Value::string(&site.checkout.id)),
            ("version", Value::int(version)),
            ("hosts", number(site.names.len())),
            ("keys", number(site.keys.len())),
            ("files", number(site.files.len())),
            ("environments", list(site.environments.iter().map(Value::string))),
            ("error", error.as_ref().map_or(Value::NULL, Problem::record)),
        ];
        Response::json(StatusCode::OK, &record(fields))
    }

    /// Lints until the findings are those of the current snapshot. One thread does so at a time.
    fn lint(self: &Arc<Self>) {
        let mut state = lock(&self.state);
        if state.is_linted || state.is_linting {
            return;
        }
        let explorer = Arc::clone(self);
        let work = move || {
            let mut is_done = false;
            while !is_done {
                let site = explorer.state().site;
                // A failure must not look like a site without findings.
                let findings = Problem::catch(|| Ok(findings::lint(&site)))
                    .unwrap_or_else(|it| vec![Finding::new(&it.0.error, &SourceMap::default())])
                    .into();
                explorer.change(|state| {
                    is_done = Arc::ptr_eq(&site, &state.site);
                    state.findings = Some(findings);
                    (state.is_linted, state.is_linting) = (is_done, !is_done);
                });
            }
        };
        // Without a thread, the findings stay pending until the next change.
        state.is_linting = crate::spawn(work).is_ok();
    }

    fn change(&self, change: impl FnOnce(&mut State)) {
        let mut state = lock(&self.state);
        change(&mut state);
        state.version += 1;
        self.changed.notify_all();
    }

    fn state(&self) -> State {
        lock(&self.state).clone()
    }
}

//! Finds a transaction that meets a request without undoing another declared package.
//!
//! A package manager knows only the request. So Strata simulates it, and compares its effects with
//! the other resources. Each one that objects joins the request as a companion, with the goal that it
//! declares. This repeats until nobody objects, or the package manager finds no solution.
//!
//! For example, `app` 1.0 and `lib` 1.0 are installed, and each `app` needs the `lib` of its own
//! version. Both are declared as 2.0. Asked for `lib=2.0`, apt would remove `app`. That resource
//! objects, and `lib=2.0 app=2.0` succeeds. If `app` were declared as 1.0, the second simulation
//! would fail, which is a contradiction.
//!
//! A package that is declared absent objects too, so it is not installed as a recommendation.

use std::slice;

use super::manager::{Effect, Goal, Installed, Manager, Request, Verb};
use super::state::{self, Declaration, Packages};
use super::transaction::{self, Transaction};
use super::version;
use crate::host::Host;
use crate::problem::{Problem, ProblemKind, Result};
use crate::schema::package::Ensure;

pub(super) enum Verdict {
    Agreed(Box<Transaction>),
    /// The request and another resource exclude each other.
    Contradiction(Problem),
}

/// A package that must not be changed as simulated.
struct Objection {
    name: String,
    goal: Goal,
    problem: Problem,
}

struct Negotiation<'h> {
    host: &'h mut Host,
    manager: &'static dyn Manager,
    /// The resources of other packages.
    declared: Vec<Declaration>,
    planned: Vec<Effect>,
}

pub(super) fn negotiate(
    host: &mut Host,
    manager: &'static dyn Manager,
    mut request: Request,
) -> Result<Verdict> {
    let state = host.caches.get::<Packages>().of(manager);
    let planned = state.planned.clone();
    let mut declared = state.declarations();
    for Declaration { package, .. } in declared.iter().filter(|it| it.package.hold.is_some()) {
        request.ignores_holds |= state::installed_today(host, manager, &package.name)?.is_held;
    }
    declared.retain(|other| other.package.name != request.name);
    Negotiation { host, manager, declared, planned }.settle(&request)
}

impl Negotiation<'_> {
    fn settle(&mut self, request: &Request) -> Result<Verdict> {
        let mut transaction = match self.attempt(request) {
            Ok(transaction) => transaction,
            Err(problem) if problem.kind == ProblemKind::Unknown => return Err(problem),
            Err(problem) => {
                return self.blame_planned(request).map(Verdict::Contradiction).ok_or(problem);
            }
        };
        loop {
            let objections = self.objections(&transaction)?;
            let Some(first) = objections.first().map(|it| it.problem.clone()) else {
                return Ok(Verdict::Agreed(Box::new(transaction)));
            };
            let mut wider = transaction.request.clone();
            for Objection { name, goal, .. } in objections {
                wider.companions.entry(name).or_insert(goal);
            }
            if wider.companions.len() == transaction.request.companions.len() {
                return Ok(Verdict::Contradiction(first));
            }
            let Ok(next) = self.attempt(&wider) else { return Ok(Verdict::Contradiction(first)) };
            transaction = next;
        }
    }

    fn simulate(&mut self, request: Request) -> Result<Transaction> {
        Transaction::simulate(self.host, self.manager, request, &self.planned)
    }

    /// Simulates a request. If that fails, it adds the declared versions that make it succeed.
    ///
    /// apt gives a dependency only its newest version, unless the request names another.
    fn attempt(&mut self, request: &Request) -> Result<Transaction> {
        let problem = match self.simulate(request.clone()) {
            Err(problem) if problem.kind != ProblemKind::Unknown => problem,
            result => return result,
        };
        let mut wider = request.clone();
        let mut added = Vec::new();
        for Declaration { package, .. } in &self.declared {
            let name = &package.name;
            if !matches!(package.ensure, Ensure::Version(_)) || wider.companions.contains_key(name)
            {
                continue;
            }
            let installed = state::installed(self.host, self.manager, name)?;
            // A resource that cannot reach its own version reports that at its turn.
            if let Ok(Some(other)) = package.request(self.host, self.manager, &installed) {
                wider.companions.insert(other.name, other.goal);
                added.push(name.clone());
            }
        }
        if added.is_empty() {
            return Err(problem);
        }
        let mut best = self.simulate(wider).map_err(|_| problem)?;
        // An unrelated package must wait for its own turn, because it has its own dependencies.
        for name in added {
            let mut narrower = best.request.clone();
            narrower.companions.remove(&name);
            if narrower.companions.len() > request.companions.len()
                && let Ok(transaction) = self.simulate(narrower)
            {
                best = transaction;
            }
        }
        Ok(best)
    }

    fn objections(&mut self, transaction: &Transaction) -> Result<Vec<Objection>> {
        let (host, manager) = (&mut *self.host, self.manager);
        let mut objections = Vec::new();
        for declaration in &self.declared {
            let name = declaration.package.name.clone();
            let mut effects = transaction.others.clone();
            effects.retain(|effect| effect.concerns(&name));
            let installed = state::installed(host, manager, &name)?;
            if !declaration.is_undone_by(&effects, &installed) {
                continue;
            }
            let goal = declaration.package.goal(host, manager, &installed)?;
            let what = format!("also {}", transaction::describe(&effects));
            let problem = declaration.contradiction(&what);
            objections.push(Objection { name, goal: goal.unwrap_or(keep(&installed)), problem });
        }
        if !transaction.request.ignores_holds {
            return Ok(objections);
        }
        // The holds that no resource manages still count.
        for effect in &transaction.others {
            let manages_hold =
                |it: &Declaration| it.package.hold.is_some() && effect.concerns(&it.package.name);
            let name = effect.name.clone();
            let installed = state::installed(host, manager, &name)?;
            if installed.is_held && !self.declared.iter().any(manages_hold) {
                let what = transaction::describe(slice::from_ref(effect));
                let problem =
                    Problem::certain(format!("the transaction also {what}, which is held"))
                        .help(format!("release it with `apt-mark unhold {name}`"));
                objections.push(Objection { name, goal: keep(&installed), problem });
            }
        }
        Ok(objections)
    }

    /// Finds the resource whose planned change is all that makes a simulation fail.
    ///
    /// A run has made that change by now, so there the same resource objects.
    fn blame_planned(&mut self, request: &Request) -> Option<Problem> {
        let is_declared =
            |effect: &Effect| self.declared.iter().any(|it| effect.concerns(&it.package.name));
        let mut rest = self.planned.clone();
        rest.retain(|effect| !is_declared(effect));
        if rest.len() == self.planned.len() {
            return None;
        }
        // Most failures have another cause, which one simulation shows.
        Transaction::simulate(self.host, self.manager, request.clone(), &rest).ok()?;
        for declaration in &self.declared {
            let name = &declaration.package.name;
            let mut rest = self.planned.clone();
            rest.retain(|effect| !effect.concerns(name));
            if rest.len() < self.planned.len()
                && Transaction::simulate(self.host, self.manager, request.clone(), &rest).is_ok()
            {
                return Some(declaration.contradiction(&format!("must also change {name}")));
            }
        }
        None
    }
}

/// Returns the goal that leaves a package as it is.
fn keep(installed: &Installed) -> Goal {
    installed.versions.last().map_or(Goal::Remove, |version| Goal::Keep(version.clone()))
}

impl Declaration {
    /// Whether this resource wants the effect, so that it is no loss.
    pub(super) fn asks_for(&self, effect: &Effect) -> bool {
        effect.concerns(&self.package.name)
            && match &self.package.ensure {
                Ensure::Absent | Ensure::Purged => effect.removes(),
                Ensure::Version(wanted) => {
                    !effect.removes() && version::matches(wanted, &effect.version)
                }
                Ensure::Present | Ensure::Latest => false,
            }
    }

    fn is_undone_by(&self, effects: &[Effect], installed: &Installed) -> bool {
        if effects.is_empty() {
            return false;
        }
        // rpm keeps several versions of a kernel, so removing one need not remove the package.
        let mut versions = installed.versions.clone();
        for effect in effects {
            match effect.verb {
                Verb::Remove if versions.len() > 1 => versions.retain(|it| *it != effect.version),
                Verb::Remove => versions.clear(),
                Verb::Install => versions.push(effect.version.clone()),
                _ => versions = vec![effect.version.clone()],
            }
        }
        let has = |verb| effects.iter().any(|effect| effect.verb == verb);
        let breaks_hold = self.package.hold == Some(true)
            && !installed.versions.is_empty()
            && versions != installed.versions;
        match &self.package.ensure {
            Ensure::Absent | Ensure::Purged => has(Verb::Install),
            Ensure::Version(wanted) => !versions.iter().any(|it| version::matches(wanted, it)),
            Ensure::Latest => versions.is_empty() || has(Verb::Downgrade),
            Ensure::Present => versions.is_empty() || breaks_hold,
        }
    }

    /// Says that the transaction does `what`, against this resource.
    fn contradiction(&self, what: &str) -> Problem {
        let wanted = match &self.package.ensure {
            Ensure::Version(version) => format!("version {version}"),
            Ensure::Present if self.package.hold == Some(true) => "held".to_owned(),
            Ensure::Present => "present".to_owned(),
            Ensure::Latest => "the latest version".to_owned(),
            Ensure::Absent | Ensure::Purged => "absent".to_owned(),
        };
        let id = &self.id;
        Problem::certain(format!("the transaction {what}, which {id} declares as {wanted}"))
            .help("change one of the two resources, so that both can be met")
    }
}

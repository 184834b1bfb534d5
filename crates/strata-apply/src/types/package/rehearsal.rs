//! Finds contradictions among packages before a run changes anything.
//!
//! It simulates only if a package needs a transaction, so a run with nothing to do pays nothing.
//! It judges only the packages whose turn comes before the first resource that may change the
//! package manager's answers. The others are judged at their turn.

use std::collections::HashMap;
use std::path::Path;

use super::manager::{Goal, Manager, Request};
use super::negotiate::{Verdict, negotiate};
use super::state::{self, Declaration, Packages};
use super::{PROVIDERS, manager};
use crate::Mode;
use crate::change::Step as _;
use crate::host::Host;
use crate::problem::Problem;
use crate::schema::claims::Thing;
use crate::schema::package::Package;
use crate::types::{Desired, Subscriber};

/// Takes the prepared resources in order, with their ids. Returns the one that cannot be met.
pub(crate) fn find_contradiction<'r>(
    host: &mut Host,
    resources: &[(&'r str, &dyn Desired)],
) -> Option<(&'r str, Problem)> {
    for (_, provider) in PROVIDERS {
        let manager = manager(provider);
        let declared = host.caches.get::<Packages>().of(manager).declarations();
        if declared.len() < 2 {
            continue;
        }
        // This asks the real host, which keeps the answers for the run.
        let mut open = HashMap::new();
        for Declaration { id, package } in &declared {
            if let Some(request) = request(host, manager, package) {
                open.insert(&**id, (package, request));
            }
        }
        if open.is_empty() {
            continue;
        }
        let mut copy = host.clone();
        copy.options.mode = Mode::Plan;
        let mut due = Vec::new();
        for &(id, desired) in resources {
            match open.remove(id) {
                Some((package, request)) => due.push(Due { id, package, request }),
                None if open.is_empty() || changes_answers(&mut copy, manager, desired) => break,
                None => {}
            }
        }
        if let Some(found) = rehearse(&mut copy, manager, due) {
            return Some(found);
        }
    }
    None
}

/// A resource that needs a transaction.
struct Due<'r, 'p> {
    id: &'r str,
    package: &'p Package,
    request: Request,
}

/// Other errors than contradictions are left to the resource's turn, where they stop less.
fn request(host: &mut Host, manager: &dyn Manager, package: &Package) -> Option<Request> {
    let installed = state::installed(host, manager, &package.name).ok()?;
    package.request(host, manager, &installed).ok()?
}

fn changes_answers(host: &mut Host, manager: &dyn Manager, desired: &dyn Desired) -> bool {
    if matches!(desired.subscriber(), Some(Subscriber::Command)) {
        return true;
    }
    let claims = desired.claims();
    let overlaps = |path: &Path| {
        let mut directories = manager.configuration().iter().map(Path::new);
        directories.any(|directory| path.starts_with(directory) || directory.starts_with(path))
    };
    let configures = claims.provides.contains(&Thing::Repository)
        || desired.paths().iter().chain(&claims.fills).any(|path| overlaps(path));
    configures && !desired.check(host, None).is_ok_and(|change| change.steps.is_empty())
}

fn rehearse<'r>(
    host: &mut Host,
    manager: &'static dyn Manager,
    due: Vec<Due<'r, '_>>,
) -> Option<(&'r str, Problem)> {
    // Usually all installations fit into one transaction, which saves a simulation for each.
    let mut installations = due.iter().map(|it| &it.request).filter(|it| it.goal != Goal::Remove);
    if let Some(mut joint) = installations.next().cloned() {
        let alike =
            installations.filter(|it| it.origin == joint.origin && it.origin.file.is_none());
        joint.companions = alike.map(|it| (it.name.clone(), it.goal.clone())).collect();
        if !joint.companions.is_empty()
            && let Ok(Verdict::Agreed(transaction)) = negotiate(host, manager, joint)
        {
            transaction.assume(host);
        }
    }
    for Due { id, package, .. } in due {
        let Some(request) = request(host, manager, package) else { continue };
        match negotiate(host, manager, request) {
            Ok(Verdict::Agreed(transaction)) => transaction.assume(host),
            Ok(Verdict::Contradiction(problem)) => return Some((id, problem)),
            Err(_) => {}
        }
    }
    None
}

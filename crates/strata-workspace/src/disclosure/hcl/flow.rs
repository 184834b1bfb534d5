//! Follows a variable or a local to the places that make it secret, without evaluating anything.
//!
//! ```hcl
//! locals { pin = var.code }
//! module "db" {
//!   source = "./db"
//!   login  = local.pin    # `./db` returns `var.login` as its output `login`
//! }
//! resource "a_user" "app" { password = module.db.login }
//! ```
//!
//! `var.code` goes unchanged into `local.pin`, through the called module, and into a `password`. So all on that way may be secret.
//! With `pin = "x${var.code}"`, `var.code` would be only a part of a secret, and perhaps a harmless one.
//!
//! The search sums up once what a module does with a name, and which of its outputs get it. A value that has come in
//! through a call leaves only through that call. A value that starts in the module leaves through all its calls.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use strata_puppet::follow::Share;
use strata_terraform::limits::MAX_MODULE_DEPTH;

use super::uses::{self, Call, Name, Use};
use crate::Workspace;

/// How much of a value gets into a secret.
#[derive(Clone, Copy, Default)]
pub(super) struct Concealment {
    /// Into `sensitive(…)`, a sensitive variable or a sensitive output.
    pub surely: Share,
    /// Into a place whose name or text suggests a secret.
    pub possibly: Share,
    /// Into such a place, but only a member with a secret name of its own, as in `password = var.db.password`.
    named_member: Share,
}

impl Concealment {
    pub(super) fn at_most(self) -> Share {
        self.without_named_members().max(self.named_member)
    }

    /// An evaluation finds those members by their names, and so can show the others.
    pub(super) fn without_named_members(self) -> Share {
        self.surely.max(self.possibly)
    }

    /// Adds what becomes of a name that has so much of the value.
    fn add(&mut self, other: Self, held: Share) {
        self.surely = self.surely.max(other.surely.min(held));
        self.possibly = self.possibly.max(other.possibly.min(held));
        self.named_member = self.named_member.max(other.named_member.min(held));
    }
}

/// What a module and those that it calls do with one of its names.
#[derive(Clone, Default)]
struct Summary {
    concealment: Concealment,
    /// The outputs of the module that get it.
    outputs: BTreeSet<(String, Share)>,
}

struct Search<'w> {
    workspace: &'w Workspace,
    summaries: BTreeMap<Name, Summary>,
    carriers: BTreeSet<String>,
}

/// Also returns the names that get the value in any module, such as `local.pin` and `module.db`.
pub(super) fn follow(
    workspace: &Workspace,
    directory: &str,
    address: &str,
) -> (Concealment, BTreeSet<String>) {
    let mut search = Search { workspace, summaries: BTreeMap::new(), carriers: BTreeSet::new() };
    // This reads all modules, and most values reach no output.
    let all_calls = LazyCell::new(|| calls_by_module(workspace));
    let mut concealment = Concealment::default();
    let mut seen = BTreeSet::new();
    let mut open = vec![(Name::new(directory, address.to_owned()), Share::Whole)];
    while let Some((name, held)) = open.pop() {
        if concealment.surely == Share::Whole || !seen.insert((name.clone(), held)) {
            continue;
        }
        let summary = search.summary_of(&name, 0);
        concealment.add(summary.concealment, held);
        for (output, share) in summary.outputs {
            for call in all_calls.get(&name.directory).into_iter().flatten() {
                open.push((call.result(&output), share.min(held)));
            }
        }
    }
    (concealment, search.carriers)
}

impl Search<'_> {
    fn summary_of(&mut self, start: &Name, depth: usize) -> Summary {
        if let Some(known) = self.summaries.get(start) {
            return known.clone();
        }
        let mut summary = Summary::default();
        if depth > MAX_MODULE_DEPTH {
            summary.concealment.possibly = Share::Whole;
            return summary;
        }
        // A module that calls itself finds this.
        self.summaries.insert(start.clone(), Summary::default());

        let mut seen = BTreeSet::new();
        let mut open = vec![(start.clone(), Share::Whole)];
        while let Some((name, held)) = open.pop() {
            if !seen.insert((name.clone(), held)) {
                continue;
            }
            self.carriers.insert(name.address.clone());
            for (found, share) in uses::of(self.workspace, &name) {
                let share = share.min(held);
                let Concealment { surely, possibly, named_member } = &mut summary.concealment;
                match found {
                    Use::Conceals => *surely = share.max(*surely),
                    Use::MayConceal => *possibly = share.max(*possibly),
                    Use::MayConcealNamedMember => *named_member = share.max(*named_member),
                    Use::PassesTo(next) => open.push((next, share)),
                    Use::Output(output) => {
                        summary.outputs.insert((output, share));
                    }
                    Use::Argument(call, variable) => {
                        let inner = self.summary_of(&variable, depth + 1);
                        summary.concealment.add(inner.concealment, share);
                        for (output, returned) in inner.outputs {
                            open.push((call.result(&output), returned.min(share)));
                        }
                    }
                }
            }
        }
        self.summaries.insert(start.clone(), summary.clone());
        summary
    }
}

/// Lists the calls of each module in the site, by the directory of the called one.
fn calls_by_module(workspace: &Workspace) -> BTreeMap<String, Vec<Call>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    let mut seen = BTreeSet::new();
    let mut open: Vec<_> = workspace.first_modules().iter().map(|it| uses::resolved(it)).collect();
    while let Some(directory) = open.pop() {
        if !seen.insert(directory.clone()) {
            continue;
        }
        for call in uses::calls_in(workspace, &directory) {
            open.push(call.called.clone());
            all.entry(call.called.clone()).or_default().push(call);
        }
    }
    all
}

//! Under which opaque conditions something is declared.
//!
//! Each opaque test adds two *branches*. Each resource in one gets a *join* of its own, which later
//! declarations extend. Take this code, where `ready()` is Ruby:
//!
//! ```puppet
//! if ready() { include web; include db } else { include web }
//! ```
//!
//! `web` runs under a join of the first branch, and the second is added later. The two together
//! always hold, so `web` and all that it declared become certain. `db` stays uncertain. Had the second
//! branch called `fail`, the first would hold: a host that compiles has taken it.

use hashbrown::{HashMap, HashSet};
use smallvec::SmallVec;
use strata_value::Value;

use crate::opaque;

pub(crate) type ConditionId = usize;

pub(crate) const ALWAYS: ConditionId = 0;

pub(crate) struct Conditions {
    all: Vec<Condition>,
    /// The one that the running code is under.
    pub current: ConditionId,
}

struct Condition {
    /// Of a branch, the condition around it. Of a join, its alternatives.
    within: SmallVec<[ConditionId; 2]>,
    /// Of a branch, the other one.
    sibling: Option<ConditionId>,
    /// The opaque value that decides.
    cause: Value,
    has_failed: bool,
    /// Whether the code under this join ran with other parameters than it may really get.
    is_blurred: bool,
}

impl Conditions {
    pub(super) fn new() -> Self {
        let mut conditions = Self { all: Vec::new(), current: ALWAYS };
        conditions.push(&[], None, Value::NULL);
        conditions
    }

    pub(super) fn reserve(&mut self, conditions: usize) {
        self.all.reserve(conditions);
    }

    pub(super) const fn count(&self) -> usize {
        self.all.len()
    }

    fn push(
        &mut self,
        within: &[ConditionId],
        sibling: Option<ConditionId>,
        cause: Value,
    ) -> ConditionId {
        self.all.push(Condition {
            within: SmallVec::from_slice(within),
            sibling,
            cause,
            has_failed: false,
            is_blurred: false,
        });
        self.all.len() - 1
    }

    /// Adds the two branches of a test below the current condition.
    pub(crate) fn split(&mut self, cause: &Value) -> [ConditionId; 2] {
        let first = self.all.len();
        [first + 1, first].map(|sibling| self.push(&[self.current], Some(sibling), cause.clone()))
    }

    /// Returns the condition for something that the running code declares.
    pub(super) fn join(&mut self) -> ConditionId {
        if self.current == ALWAYS {
            return ALWAYS;
        }
        self.push(&[self.current], None, self.cause(self.current).clone())
    }

    /// Makes a join hold under the current condition too.
    pub(super) fn extend(&mut self, join: ConditionId) {
        if !self.holds(join) {
            self.all[join].within.push(self.current);
        }
    }

    pub(crate) fn cause(&self, id: ConditionId) -> &Value {
        &self.all[id].cause
    }

    pub(super) fn fail(&mut self, id: ConditionId) {
        self.all[id].has_failed = id != ALWAYS;
    }

    pub(super) fn blur(&mut self, join: ConditionId) {
        self.all[join].is_blurred = join != ALWAYS;
    }

    /// Whether a condition holds wherever the current one does.
    #[inline]
    pub(crate) fn holds(&self, id: ConditionId) -> bool {
        self.holds_given(id, self.current)
    }

    /// Returns the opaque value that decides on a condition, unless it holds wherever `given` does.
    pub(super) fn doubt(&self, id: ConditionId, given: ConditionId) -> Option<&Value> {
        if self.holds_given(id, given) { None } else { Some(self.cause(id)) }
    }

    #[inline]
    pub(super) fn holds_given(&self, id: ConditionId, given: ConditionId) -> bool {
        id == ALWAYS || id == given || self.is_implied(id, given)
    }

    #[inline(never)]
    fn is_implied(&self, id: ConditionId, given: ConditionId) -> bool {
        let mut implied: HashSet<_> = HashSet::from([ALWAYS, given]);
        let mut next = given;
        while let [outer] = self.all[next].within[..] {
            implied.insert(outer);
            next = outer;
        }
        self.reaches(id, |id, condition, next| {
            if implied.contains(&id) {
                return true;
            }
            match condition.sibling {
                Some(sibling) if self.all[sibling].has_failed => next.extend(&condition.within),
                None if !condition.is_blurred => {
                    next.extend(&condition.within);
                    // Both branches of a test hold wherever the test runs.
                    for branch in condition.within.iter().map(|id| &self.all[*id]) {
                        if branch.sibling.is_some_and(|it| condition.within.contains(&it)) {
                            next.extend(&branch.within);
                        }
                    }
                }
                _ => {}
            }
            false
        })
    }

    /// Returns an opaque value that stands for a whole condition: each test on the way to it, and its branch.
    /// `known` has the results so far.
    pub(super) fn identity(
        &self,
        id: ConditionId,
        known: &mut HashMap<ConditionId, Value>,
    ) -> Value {
        // A join may have later alternatives, which may lie within itself. So they count with their tests only.
        let outer = |id: &ConditionId| self.all[*id].within.first().copied();
        let is_new = |id: &ConditionId| *id != ALWAYS && !known.contains_key(id);
        let chain: Vec<_> = std::iter::successors(Some(id), outer).take_while(is_new).collect();
        for id in chain.into_iter().rev() {
            let within = &self.all[id].within;
            let mut inputs = self.test_of(id).to_vec();
            inputs.extend(known.get(&within[0]).cloned());
            for alternative in &within[1..] {
                inputs.extend(
                    std::iter::successors(Some(*alternative), outer)
                        .flat_map(|it| self.test_of(it)),
                );
            }
            known.insert(id, opaque::derived("condition", &Vec::from_iter(&inputs)));
        }
        known.get(&id).cloned().unwrap_or(Value::NULL)
    }

    /// Lists the branches that end in an error.
    pub(super) fn failed(&self) -> impl Iterator<Item = ConditionId> {
        (0..self.all.len()).filter(|id| self.all[*id].has_failed)
    }

    /// Returns the cause, and whether this is the first branch.
    fn test_of(&self, id: ConditionId) -> [Value; 2] {
        let Condition { cause, sibling, .. } = &self.all[id];
        [cause.clone(), Value::bool(sibling.is_some_and(|it| it > id))]
    }

    /// Whether a host that compiles can be under a condition.
    #[inline]
    pub(crate) fn is_possible(&self, id: ConditionId) -> bool {
        id == ALWAYS
            || self.reaches(id, |id, condition, next| {
                if !condition.has_failed {
                    next.extend(&condition.within);
                }
                id == ALWAYS
            })
    }

    /// Whether the values that were computed under a condition may be wrong.
    pub(super) fn is_blurred(&self, id: ConditionId) -> bool {
        // Only the first alternative is the one under which the code ran.
        let outer = |id: &ConditionId| self.all[*id].within.first().copied();
        std::iter::successors(Some(id), outer).any(|id| self.all[id].is_blurred)
    }

    /// Searches the graph. `visit` says whether it has arrived, and adds the conditions to go on with.
    #[inline(never)]
    fn reaches(
        &self,
        start: ConditionId,
        visit: impl Fn(ConditionId, &Condition, &mut Vec<ConditionId>) -> bool,
    ) -> bool {
        let mut seen = HashSet::new();
        let mut next = vec![start];
        while let Some(id) = next.pop() {
            if seen.insert(id) && visit(id, &self.all[id], &mut next) {
                return true;
            }
        }
        false
    }
}

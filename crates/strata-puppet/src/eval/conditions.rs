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
    shape: Shape,
    /// The opaque value that decides.
    cause: Value,
    /// Whether code under it ends in an error. Then no host that compiles is under it.
    has_failed: bool,
    /// Whether the code under this join ran with other parameters than it may really get.
    is_blurred: bool,
}

enum Shape {
    Always,
    /// One side of a test that runs under `outer`. `sibling` is the other side.
    Branch {
        outer: ConditionId,
        sibling: ConditionId,
    },
    /// It holds if any of these alternatives does. Its code ran under the first.
    Join(SmallVec<ConditionId, 2>),
}

impl Condition {
    /// Lists the conditions directly around this one.
    fn within(&self) -> &[ConditionId] {
        match &self.shape {
            Shape::Always => &[],
            Shape::Branch { outer, .. } => std::slice::from_ref(outer),
            Shape::Join(alternatives) => alternatives,
        }
    }
}

/// The conditions that a search has yet to visit. Joins can form cycles, so each comes only once.
struct Search {
    pending: Vec<ConditionId>,
    seen: HashSet<ConditionId>,
}

impl Search {
    fn starting_at(id: ConditionId) -> Self {
        Self { pending: vec![id], seen: HashSet::new() }
    }

    fn pop(&mut self) -> Option<ConditionId> {
        loop {
            let id = self.pending.pop()?;
            if self.seen.insert(id) {
                return Some(id);
            }
        }
    }
}

impl Conditions {
    pub(super) fn new() -> Self {
        let mut conditions = Self { all: Vec::new(), current: ALWAYS };
        conditions.push(Shape::Always, Value::NULL);
        conditions
    }

    pub(super) fn reserve(&mut self, conditions: usize) {
        self.all.reserve(conditions);
    }

    pub(crate) const fn count(&self) -> usize {
        self.all.len()
    }

    fn push(&mut self, shape: Shape, cause: Value) -> ConditionId {
        self.all.push(Condition { shape, cause, has_failed: false, is_blurred: false });
        self.all.len() - 1
    }

    /// Adds the two branches of a test below the current condition.
    pub(crate) fn split(&mut self, cause: &Value) -> [ConditionId; 2] {
        let first = self.all.len();
        let second = first + 1;
        self.push(Shape::Branch { outer: self.current, sibling: second }, cause.clone());
        self.push(Shape::Branch { outer: self.current, sibling: first }, cause.clone());
        [first, second]
    }

    /// Returns the condition for something that the running code declares.
    pub(super) fn join(&mut self) -> ConditionId {
        if self.current == ALWAYS {
            return ALWAYS;
        }
        self.push(Shape::Join(SmallVec::from([self.current])), self.cause(self.current).clone())
    }

    /// Makes a join hold under the current condition too.
    pub(super) fn extend(&mut self, join: ConditionId) {
        if !self.holds(join)
            && let Shape::Join(alternatives) = &mut self.all[join].shape
        {
            alternatives.push(self.current);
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

    /// Returns an opaque value that stands for the current condition, unless that always holds.
    pub(crate) fn current_doubt(&self) -> Option<Value> {
        self.doubt(self.current, ALWAYS)?;
        Some(self.identity(self.current, &mut HashMap::new()))
    }

    /// Returns the opaque value that decides on a condition, unless it holds wherever `given` does.
    pub(crate) fn doubt(&self, id: ConditionId, given: ConditionId) -> Option<&Value> {
        if self.holds_given(id, given) { None } else { Some(self.cause(id)) }
    }

    #[inline]
    pub(super) fn holds_given(&self, id: ConditionId, given: ConditionId) -> bool {
        id == ALWAYS || id == given || self.is_implied(id, given)
    }

    /// Searches from `id` through the conditions that are enough for it, until one follows from `given`.
    ///
    /// In the example above, the join of `web` has both branches. So the condition around the test is
    /// enough for it, and that is [`ALWAYS`]. The join of `db` leads only to the first branch.
    #[inline(never)]
    fn is_implied(&self, id: ConditionId, given: ConditionId) -> bool {
        let known = self.consequences(given);
        let mut search = Search::starting_at(id);
        while let Some(id) = search.pop() {
            if known.contains(&id) {
                return true;
            }
            let condition = &self.all[id];
            match &condition.shape {
                // The other branch fails, so a host that reaches the test takes this one.
                Shape::Branch { outer, sibling } if self.all[*sibling].has_failed => {
                    search.pending.push(*outer);
                }
                // Any alternative is enough for a join.
                Shape::Join(alternatives) if !condition.is_blurred => {
                    search.pending.extend(alternatives);
                    for alternative in alternatives {
                        // It has both branches of a test, so reaching the test is enough.
                        if let Shape::Branch { outer, sibling } = self.all[*alternative].shape
                            && alternatives.contains(&sibling)
                        {
                            search.pending.push(outer);
                        }
                    }
                }
                // Nothing else is enough for an open branch, or for a blurred join.
                Shape::Always | Shape::Branch { .. } | Shape::Join(_) => {}
            }
        }
        false
    }

    /// Returns a condition and those around it, up to a join with several alternatives.
    fn consequences(&self, mut id: ConditionId) -> HashSet<ConditionId> {
        let mut all = HashSet::from([ALWAYS, id]);
        while let [outer] = *self.all[id].within() {
            all.insert(outer);
            id = outer;
        }
        all
    }

    /// Lists a condition and those under which its code ran, ending with [`ALWAYS`].
    fn outwards(&self, id: ConditionId) -> impl Iterator<Item = ConditionId> {
        std::iter::successors(Some(id), |id| self.all[*id].within().first().copied())
    }

    /// Returns an opaque value that stands for a whole condition: each test on the way to it, and its branch.
    /// `known` has the results so far.
    pub(super) fn identity(
        &self,
        id: ConditionId,
        known: &mut HashMap<ConditionId, Value>,
    ) -> Value {
        let missing: Vec<_> =
            self.outwards(id).take_while(|id| *id != ALWAYS && !known.contains_key(id)).collect();
        // Start with the outermost, because each identity includes the one around it.
        for id in missing.into_iter().rev() {
            let within = self.all[id].within();
            let mut inputs = self.test_of(id).to_vec();
            inputs.extend(known.get(&within[0]).cloned());
            // A later alternative may lie within the join itself, so only its tests count.
            for alternative in &within[1..] {
                for outer in self.outwards(*alternative) {
                    inputs.extend(self.test_of(outer));
                }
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
        let is_first = matches!(self.all[id].shape, Shape::Branch { sibling, .. } if sibling > id);
        [self.cause(id).clone(), Value::bool(is_first)]
    }

    /// Whether a host that compiles can be under a condition.
    #[inline]
    pub(crate) fn is_possible(&self, id: ConditionId) -> bool {
        id == ALWAYS || self.has_path_without_error(id)
    }

    #[inline(never)]
    fn has_path_without_error(&self, id: ConditionId) -> bool {
        let mut search = Search::starting_at(id);
        while let Some(id) = search.pop() {
            if id == ALWAYS {
                return true;
            }
            if !self.all[id].has_failed {
                search.pending.extend(self.all[id].within());
            }
        }
        false
    }

    /// Whether the values that were computed under a condition may be wrong.
    pub(super) fn is_blurred(&self, id: ConditionId) -> bool {
        self.outwards(id).any(|id| self.all[id].is_blurred)
    }
}

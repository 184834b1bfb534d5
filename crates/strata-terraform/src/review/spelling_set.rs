//! [`Spellings`]: a set of [spellings](super::spellings) that is cheap to copy.
//!
//! An unknown `each.value.name` has all strings of its collection, which may be thousands. Each argument of each instance
//! has them again. So the spellings of a named value are a *shared part*, which a set only points to.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use strata_value::Key;

use super::mentions::ArgumentKind;
use super::spellings::ANY;

/// The number of combinations in a template, beyond which a part is unknown.
const MAX_COMBINATIONS: usize = 256;

/// The length of a spelling, beyond which a part is unknown.
const MAX_BYTES: usize = 16 << 10;

#[derive(Clone, Default)]
pub(super) struct Spellings {
    own: BTreeSet<String>,
    /// By their addresses. None is empty.
    shared: BTreeMap<*const SharedPart, Rc<SharedPart>>,
}

#[derive(Default)]
struct SharedPart {
    texts: BTreeSet<String>,
    /// The same texts, each followed by an unknown part.
    open_ended: OnceCell<Rc<Self>>,
    uses: RefCell<Vec<Use>>,
}

/// What a review looks for in the spellings of an argument. It need not look twice.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Use {
    /// Paths, in this kind of argument.
    Path(ArgumentKind),
    /// Secrets, under this name.
    Secret(Key),
}

impl Spellings {
    pub(super) fn anything() -> Self {
        Self::exactly(&ANY.to_string())
    }

    pub(super) fn exactly(text: &str) -> Self {
        Self::from(BTreeSet::from([text.to_owned()]))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.own.is_empty() && self.shared.is_empty()
    }

    /// Yields each spelling at least once, in any order.
    pub(super) fn iter(&self) -> impl Iterator<Item = &String> {
        self.own.iter().chain(self.shared.values().flat_map(|part| &part.texts))
    }

    /// Like [`Self::iter`], without the shared parts that it has listed before for this use.
    pub(super) fn new_to(&self, wanted: Use) -> Vec<&String> {
        let mut texts = Vec::from_iter(&self.own);
        for part in self.shared.values() {
            let mut uses = part.uses.borrow_mut();
            if !uses.contains(&wanted) {
                uses.push(wanted);
                texts.extend(&part.texts);
            }
        }
        texts
    }

    pub(super) fn add(&mut self, mut other: Self) {
        // Insert the smaller set into the larger one.
        if other.own.len() + other.shared.len() > self.own.len() + self.shared.len() {
            std::mem::swap(self, &mut other);
        }
        self.own.extend(other.own);
        self.shared.extend(other.shared);
    }

    /// Makes all of it shared parts.
    pub(super) fn into_shared(mut self) -> Self {
        if !self.own.is_empty() {
            let part = SharedPart::new(std::mem::take(&mut self.own));
            self.shared.insert(Rc::as_ptr(&part), part);
        }
        self
    }

    /// Returns each of these spellings, followed by each of the `ends`.
    pub(super) fn joined(&self, ends: &Self) -> Self {
        let starts = self.first_few();
        let ends = ends.first_few();
        if !(1..=MAX_COMBINATIONS).contains(&(starts.len() * ends.len())) {
            return self.open_ended();
        }
        let mut all = BTreeSet::new();
        for start in starts {
            for end in &ends {
                // Locals that each repeat the one before would double the length at each step.
                let is_long = start.len() + end.len() > MAX_BYTES;
                all.insert(if is_long { format!("{start}{ANY}") } else { format!("{start}{end}") });
            }
        }
        Self::from(all)
    }

    /// Lists the distinct spellings, but stops when they are too many to combine.
    fn first_few(&self) -> BTreeSet<&String> {
        let mut texts = BTreeSet::new();
        for text in self.iter() {
            texts.insert(text);
            if texts.len() > MAX_COMBINATIONS {
                break;
            }
        }
        texts
    }

    fn open_ended(&self) -> Self {
        let mut all = Self::from(with_unknown_ends(&self.own));
        for part in self.shared.values() {
            let open =
                part.open_ended.get_or_init(|| SharedPart::new(with_unknown_ends(&part.texts)));
            all.shared.insert(Rc::as_ptr(open), Rc::clone(open));
        }
        all
    }
}

impl From<BTreeSet<String>> for Spellings {
    fn from(own: BTreeSet<String>) -> Self {
        Self { own, shared: BTreeMap::new() }
    }
}

impl SharedPart {
    fn new(texts: BTreeSet<String>) -> Rc<Self> {
        Rc::new(Self { texts, ..Self::default() })
    }
}

fn with_unknown_ends(texts: &BTreeSet<String>) -> BTreeSet<String> {
    texts.iter().map(|text| format!("{text}{ANY}")).collect()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn distinct(spellings: &Spellings) -> BTreeSet<String> {
        spellings.iter().cloned().collect()
    }

    /// Returns the union of some sets, once as a plain set and once with each as a shared part.
    fn both_forms(sets: Vec<BTreeSet<String>>) -> [Spellings; 2] {
        let mut plain = Spellings::default();
        let mut shared = Spellings::default();
        for set in sets {
            plain.add(Spellings::from(set.clone()));
            shared.add(Spellings::from(set).into_shared());
        }
        [plain, shared]
    }

    fn sets() -> impl Strategy<Value = Vec<BTreeSet<String>>> {
        let text = (0..400_u32).prop_map(|number| number.to_string());
        let set = prop_oneof![
            prop::collection::btree_set(text.clone(), 0..4),
            prop::collection::btree_set(text, 0..300),
        ];
        prop::collection::vec(set, 0..4)
    }

    proptest! {
        #[test]
        fn sharing_changes_no_join(starts in sets(), ends in sets()) {
            let [plain_starts, shared_starts] = both_forms(starts);
            let [plain_ends, shared_ends] = both_forms(ends);
            prop_assert_eq!(
                distinct(&plain_starts.joined(&plain_ends).joined(&plain_ends)),
                distinct(&shared_starts.joined(&shared_ends).joined(&shared_ends))
            );
        }
    }
}

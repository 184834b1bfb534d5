//! Merges two maps, copying only when needed.

use strata_value::{Entry, Kind, Map, Value};

/// The result of merging two values.
pub(crate) enum Pick {
    /// The higher value, unchanged.
    High,
    /// The lower value, unchanged.
    Low,
    New(Value),
}

impl Pick {
    pub(crate) fn take(self, high: &Value, low: &Value) -> Value {
        match self {
            Self::High => high.clone(),
            Self::Low => low.clone(),
            Self::New(value) => value,
        }
    }

    pub(crate) fn or_high(changed: Option<Value>) -> Self {
        changed.map_or(Self::High, Self::New)
    }
}

/// A merge of two maps in progress. The lower map's keys come first, then the higher map's new
/// keys.
///
/// The caller processes the higher map's entries in order. Nothing is copied while the result
/// equals one of the inputs.
pub(crate) struct Join<'m> {
    high: &'m [Entry],
    low: &'m Map,
    /// The number of higher entries processed.
    given: usize,
    so_far: JoinState,
}

enum JoinState {
    Nothing,
    /// The result so far is a prefix of the higher map.
    High,
    /// The lower map is unchanged so far.
    Low,
    Built(Vec<Entry>),
}

impl<'m> Join<'m> {
    pub(crate) fn new(high: &'m Map, low: &'m Map) -> Self {
        Self { high: high.entries(), low, given: 0, so_far: JoinState::Nothing }
    }

    /// Finds the next entry's key in the lower map.
    pub(crate) fn position(&self) -> Option<usize> {
        let key = self.high[self.given].key;
        // Layers tend to have their keys in the same order.
        let guess = self.low.entries().get(self.given);
        if guess.is_some_and(|entry| entry.key == key) {
            return Some(self.given);
        }
        self.low.position(key)
    }

    /// Records the result of merging the next entry with the lower entry at `at`.
    pub(crate) fn meet(&mut self, at: usize, pick: Pick) {
        let given = self.given;
        self.given += 1;
        match (&mut self.so_far, pick) {
            (JoinState::Nothing | JoinState::High, Pick::High) if at == given => {
                self.so_far = JoinState::High;
            }
            (JoinState::Nothing | JoinState::Low, Pick::Low) => self.so_far = JoinState::Low,
            (JoinState::Built(_), Pick::Low) => {}
            (_, pick) => {
                let high = &self.high[given];
                let value = match pick {
                    Pick::High => high.value.clone(),
                    Pick::Low => {
                        self.build(given);
                        return;
                    }
                    Pick::New(value) => value,
                };
                let entry = Entry { key: high.key, key_origin: high.key_origin, value };
                self.build(given)[at] = entry;
            }
        }
    }

    /// Appends the next entry, whose key is new. `changed` overrides its value.
    pub(crate) fn add(&mut self, changed: Option<Value>) {
        let given = self.given;
        self.given += 1;
        let in_place = matches!(self.so_far, JoinState::Nothing | JoinState::High);
        if in_place && changed.is_none() && given >= self.low.len() {
            self.so_far = JoinState::High;
            return;
        }
        let high = &self.high[given];
        let value = changed.unwrap_or_else(|| high.value.clone());
        let entry = Entry { key: high.key, key_origin: high.key_origin, value };
        self.build(given).push(entry);
    }

    /// Materializes the result of the first `given` higher entries.
    fn build(&mut self, given: usize) -> &mut Vec<Entry> {
        let low = self.low.entries();
        let from_high = match self.so_far {
            JoinState::High => given,
            _ => 0,
        };
        if !matches!(self.so_far, JoinState::Built(_)) {
            let mut entries = Vec::with_capacity(low.len() + self.high.len() - given);
            entries.extend_from_slice(&self.high[..from_high]);
            entries.extend_from_slice(low.get(from_high..).unwrap_or_default());
            self.so_far = JoinState::Built(entries);
        }
        let JoinState::Built(entries) = &mut self.so_far else { unreachable!("it was just built") };
        entries
    }

    pub(crate) fn finish(mut self) -> Joined {
        if matches!(self.so_far, JoinState::High) && self.given < self.low.len() {
            self.build(self.given);
        }
        match self.so_far {
            JoinState::High => Joined::High,
            JoinState::Nothing | JoinState::Low => Joined::Low,
            JoinState::Built(entries) => Joined::New(Map::new(entries)),
        }
    }
}

pub(crate) enum Joined {
    High,
    Low,
    New(Map),
}

impl Joined {
    /// A new map takes the kind and origin of `high`.
    pub(crate) fn into_pick(self, high: &Value) -> Pick {
        match self {
            Self::High => Pick::High,
            Self::Low => Pick::Low,
            Self::New(map) => Pick::New(same_kind_of_map(high, map)),
        }
    }
}

/// Wraps a map with the kind and origin of `like`.
pub(crate) fn same_kind_of_map(like: &Value, map: Map) -> Value {
    let value = match like.kind() {
        Kind::Object(_) => Value::object(map),
        _ => Value::map(map),
    };
    value.at(like.origin())
}

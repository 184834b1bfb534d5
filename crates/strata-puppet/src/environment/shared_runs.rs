//! Shares a run of the main manifest among the hosts that give it the same facts.
//!
//! A run asks its host for facts, and each question depends only on the answers before it. So the runs so far form a
//! tree of decisions, which a later host follows with its own answers:
//!
//! ```text
//! $facts['os']['family']? ─ Debian ─► $facts['os']['release']['major']? ─ 12 ─► $platform = 'deb12'
//!                         └ Darwin ─► $platform = 'mac'
//! ```
//!
//! A run that asks for anything else, such as a key, is not kept.

use std::cell::{Cell, RefCell};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use hashbrown::HashMap;
use strata_diagnostics::Diagnostics;
use strata_value::{Key, Map, Value};

use crate::eval::variables::{path_into_facts, pruned};
use crate::{Found, Host, Question, Variables};

/// Code that reads the name of each host would let a tree grow with the fleet.
const MAX_STEPS: usize = 4096;

/// A variable, and a path into it.
type Fact = (Key, Box<[Key]>);

/// The number of a question, and an answer to it. The first is 0, and is answered by the caller.
type Branch = (usize, Option<Value>);

pub(super) struct SharedRuns<T>(Mutex<HashMap<Branch, Step<T>>>);

#[derive(Clone)]
enum Step<T> {
    Ask(usize, Arc<Fact>),
    End(T),
}

/// Notes what a run asks.
struct Witness<'h> {
    host: &'h mut dyn Host,
    answers: RefCell<Vec<(Fact, Option<Value>)>>,
    has_only_facts: Cell<bool>,
}

impl<T> Default for SharedRuns<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T: Clone> SharedRuns<T> {
    /// Returns the result of `run`, or of an earlier one. `given` has all that it depends on besides the host.
    pub(super) fn get(
        &self,
        host: &mut dyn Host,
        given: Value,
        run: impl FnOnce(&mut dyn Host) -> T,
    ) -> T {
        let kind = [host.is_sample(), host.is_typical(), host.notes_hazards()].map(Value::bool);
        let start = (0, Some(Value::list([&kind[..], &[given]].concat())));
        if let Some(known) = self.follow(host, start.clone()) {
            return known;
        }
        let mut witness =
            Witness { host, answers: RefCell::default(), has_only_facts: true.into() };
        let result = run(&mut witness);
        if witness.has_only_facts.get() {
            self.add(start, witness.answers.into_inner(), &result);
        }
        result
    }

    fn follow(&self, host: &dyn Host, mut branch: Branch) -> Option<T> {
        loop {
            let step = self.steps().get(&branch)?.clone();
            match step {
                Step::End(result) => return Some(result),
                Step::Ask(number, fact) => {
                    branch = (number, part_of(host.variable(fact.0, &fact.1).as_ref(), &fact));
                }
            }
        }
    }

    fn add(&self, mut branch: Branch, answers: Vec<(Fact, Option<Value>)>, result: &T) {
        let mut steps = self.steps();
        if steps.len() >= MAX_STEPS {
            return;
        }
        for (fact, answer) in answers {
            let next = steps.len() + 1;
            match steps.entry(branch).or_insert_with(|| Step::Ask(next, fact.clone().into())) {
                Step::Ask(number, asked) if **asked == fact => branch = (*number, answer),
                _ => return,
            }
        }
        steps.entry(branch).or_insert_with(|| Step::End(result.clone()));
    }

    fn steps(&self) -> MutexGuard<'_, HashMap<Branch, Step<T>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the part of an answer that the code goes on to read.
fn part_of(answer: Option<&Value>, (name, path): &Fact) -> Option<Value> {
    answer.map(|it| pruned(it, path_into_facts(*name, path)))
}

/// Two maps with the same entries are equal, but code can see their order.
fn has_order(value: &Value) -> bool {
    let plain = value.unmark().0;
    match (plain.as_map(), plain.as_seq()) {
        (Some(map), _) => map.len() > 1 || map.iter().any(|it| has_order(&it.value)),
        (_, Some(list)) => list.iter().any(has_order),
        _ => false,
    }
}

impl Witness<'_> {
    fn for_other(&self) -> &dyn Host {
        self.has_only_facts.set(false);
        self.host
    }
}

impl Host for Witness<'_> {
    fn variable(&self, name: Key, path: &[Key]) -> Option<Value> {
        let (fact, answer) = ((name, path.into()), self.host.variable(name, path));
        match part_of(answer.as_ref(), &fact) {
            Some(part) if has_order(&part) => self.has_only_facts.set(false),
            part => self.answers.borrow_mut().push((fact, part)),
        }
        answer
    }

    fn is_sample(&self) -> bool {
        self.host.is_sample()
    }

    fn is_typical(&self) -> bool {
        self.host.is_typical()
    }

    fn notes_hazards(&self) -> bool {
        self.host.notes_hazards()
    }

    fn name(&self) -> &str {
        self.for_other().name()
    }

    fn node(&self) -> Option<&str> {
        self.for_other().node()
    }

    fn is_legacy_fact(&self, name: Key) -> bool {
        self.for_other().is_legacy_fact(name)
    }

    fn replacement_of_fact(&self, name: Key) -> Option<String> {
        self.for_other().replacement_of_fact(name)
    }

    fn identity_of_facts(&mut self) -> Value {
        self.has_only_facts.set(false);
        self.host.identity_of_facts()
    }

    fn variable_names(&self) -> Vec<&str> {
        self.for_other().variable_names()
    }

    fn classes(&self) -> Vec<(String, Map)> {
        self.for_other().classes()
    }

    fn has_hiera_3(&self) -> bool {
        self.for_other().has_hiera_3()
    }

    fn is_secret(&self, content: &str) -> bool {
        self.for_other().is_secret(content)
    }

    fn is_guessed(&self, name: Key, value: &Value) -> bool {
        self.host.is_guessed(name, value)
    }

    fn may_name_secret(&self, text: &str) -> bool {
        self.for_other().may_name_secret(text)
    }

    fn unseen_value(&self, key: &str) -> Option<Value> {
        self.for_other().unseen_value(key)
    }

    fn lookup(
        &mut self,
        question: Question<'_>,
        variables: &dyn Variables,
    ) -> Result<Found, Diagnostics> {
        self.has_only_facts.set(false);
        self.host.lookup(question, variables)
    }
}

//! Evaluates a template that goes through the inventory once, for all hosts that agree on what else it reads.
//!
//! Without that, a list of all addresses would cost the square of the number of hosts. The first host records which of
//! its own variables the template asks for:
//!
//! ```text
//! {% for h in groups.web %}{{ hostvars[h].ip }}:{{ port }} {% endfor %}     groups = {…}, port = 80
//! ```
//!
//! An evaluation depends on nothing else. So any host with the same [`Peers`] and the same answers gets the same result.

use std::cell::{Cell, RefCell};
use std::sync::{Arc, Mutex, PoisonError};

use strata_value::{Origin, Value};

use super::cache::Cache;
use super::parse::Escapes;
use super::{Binding, Evaluator, Mentions, PeerUse, TemplateFile, Variables, special};

/// The latest results of one template that are kept. One that differs for each host would fill any number.
const MAX_RESULTS: usize = 16;

/// Equal for all [`Variables`] that give the same answers about other hosts.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Peers {
    pub first_host: usize,
    pub directory: Option<usize>,
    pub is_in_play: bool,
}

/// By the text of a template, its origin, and the peers.
#[derive(Default)]
pub(super) struct SharedResults(Cache<(String, Origin, Peers), Arc<LatestResults>>);

type LatestResults = Mutex<Vec<Arc<SharedResult>>>;

struct SharedResult {
    questions: Vec<Question>,
    value: Value,
    is_secret: bool,
    steps: u64,
}

/// A variable that a template has asked for.
struct Question {
    /// `None` for the own host.
    host: Option<String>,
    name: String,
    answer: Binding,
}

/// Passes each question on, and remembers those whose answer may differ for the next host.
struct Recorder<'r> {
    variables: &'r dyn Variables,
    questions: RefCell<Vec<Question>>,
    /// The search for a file depends on the play and the role.
    has_read_file: Cell<bool>,
}

impl Evaluator<'_> {
    /// Evaluates a template of the own host. The result may have lazy parts, and a failure is a value.
    pub(super) fn render_or_share(&self, text: &str, origin: Origin) -> Value {
        let shared = match self.variables.peers() {
            Some(peers) if reads_inventory(&self.templates.mentions(text)) => {
                self.shared(text, origin, peers)
            }
            _ => None,
        };
        let Some(shared) = shared else {
            return self.render(text, Escapes::OnlyInBlocks, None, origin);
        };
        if shared.is_secret {
            self.count_secret();
        }
        // Each host pays, so that a limit does not depend on which one came first.
        self.budget.spend(shared.steps).map_or_else(special::failed, |()| shared.value.clone())
    }

    fn shared(&self, text: &str, origin: Origin, peers: Peers) -> Option<Arc<SharedResult>> {
        let results =
            self.templates.shared.0.get_or_make(&(text.to_owned(), origin, peers), Arc::default);
        let lock = || results.lock().unwrap_or_else(PoisonError::into_inner);
        let known = lock().clone();
        if let Some(found) = known.into_iter().rfind(|result| result.holds_for(self.variables)) {
            return Some(found);
        }
        let result = Arc::new(self.record(text, origin)?);
        let mut all = lock();
        if all.len() == MAX_RESULTS {
            all.remove(0);
        }
        all.push(Arc::clone(&result));
        Some(result)
    }

    /// Returns `None` if the result means something only to the evaluator that has made it.
    fn record(&self, text: &str, origin: Origin) -> Option<SharedResult> {
        let recorder = Recorder {
            variables: self.variables,
            questions: RefCell::default(),
            has_read_file: Cell::new(false),
        };
        // This evaluator would not ask again for what it remembers.
        let fresh = Evaluator::new(&recorder, self.templates);
        let (value, is_secret) =
            fresh.watching(|| fresh.render(text, Escapes::OnlyInBlocks, None, origin));
        let memory = fresh.memory.borrow();
        let has_own_objects =
            value.contains_capsule() && (memory.namespaces_made > 0 || !memory.modules.is_empty());
        if has_own_objects || recorder.has_read_file.get() || fresh.budget.interruptions() > 0 {
            return None;
        }
        Some(SharedResult {
            questions: recorder.questions.take(),
            value,
            is_secret,
            steps: fresh.budget.steps(),
        })
    }
}

fn reads_inventory(mentions: &Mentions) -> bool {
    mentions.of_peers != PeerUse::Nothing
        || !mentions.groups.is_empty()
        || mentions.variables.contains("groups")
}

impl SharedResult {
    fn holds_for(&self, variables: &dyn Variables) -> bool {
        self.questions.iter().all(|Question { host, name, answer }| {
            let own = match host {
                Some(host) => variables.find_of_host(host, name),
                None => variables.find(name),
            };
            own == *answer && origin_of(&own) == origin_of(answer)
        })
    }
}

fn origin_of(binding: &Binding) -> Origin {
    match binding {
        Binding::Written(value) | Binding::Final(value) | Binding::Secret(value) => value.origin(),
        Binding::Unknown(_) | Binding::Undefined => Origin::NONE,
    }
}

impl Recorder<'_> {
    /// Keeps the first question for each name.
    fn keep(&self, host: Option<&str>, name: &str, answer: &Binding) {
        let mut questions = self.questions.borrow_mut();
        if !questions
            .iter()
            .any(|known| known.name == name && known.host.is_some() == host.is_some())
        {
            questions.push(Question {
                host: host.map(str::to_owned),
                name: name.to_owned(),
                answer: answer.clone(),
            });
        }
    }
}

impl Variables for Recorder<'_> {
    fn find(&self, name: &str) -> Binding {
        let answer = self.variables.find(name);
        self.keep(None, name, &answer);
        answer
    }

    fn find_of_host(&self, host: &str, name: &str) -> Binding {
        let answer = self.variables.find_of_host(host, name);
        // The next host must ask too, because its variables note the cause of an unknown answer.
        if matches!(answer, Binding::Unknown(_)) {
            self.keep(Some(host), name, &answer);
        }
        answer
    }

    fn has_host(&self, host: &str) -> Result<bool, String> {
        self.variables.has_host(host)
    }

    fn read(&self, folder: &str, name: &str) -> Result<Arc<str>, String> {
        self.has_read_file.set(true);
        self.variables.read(folder, name)
    }

    fn include(&self, name: &str) -> Result<Option<TemplateFile>, String> {
        self.has_read_file.set(true);
        self.variables.include(name)
    }

    fn has_plugins(&self) -> bool {
        self.variables.has_plugins()
    }
}

//! The top scope of a host before any code runs, as a Puppet server makes it.
//!
//! The evaluator gets its facts here. Whatever the server or the agent would add to the saved facts is filled in, or
//! is opaque. Each read is recorded, so that a diff knows which facts a catalog depends on.

use std::borrow::Cow;
use std::sync::{Mutex, PoisonError};

use hashbrown::HashMap;
use strata_hiera::{MapScope, Scope, Segment};
use strata_puppet::opaque;
use strata_value::{Key, Map, Value};

use super::preview::Preview;
use strata_site::model::marks::has_leaf;

/// The variables that describe the server, besides its environment.
const OF_SERVER: [&str; 3] = ["servername", "serverip", "serverversion"];

/// Variables that only some servers set: `serverip6` needs an IPv6 address, and `serverimplementation` needs `OpenVox`.
const OF_SOME_SERVERS: [&str; 2] = ["serverip6", "serverimplementation"];

/// Every agent sends these, but `facter` alone does not print them.
const OF_AGENT: [&str; 3] = ["clientversion", "clientnoop", "puppetversion"];

pub(super) struct HostFacts {
    scope: MapScope,
    /// The answers so far, by the variable and then by the path.
    read: Mutex<HashMap<Key, Vec<Answer>>>,
    /// Whether the code has used `$facts` as a whole.
    pub may_read_all: bool,
    pub preview: Option<Preview>,
}

/// A path into a variable, and its value.
type Answer = (Vec<Key>, Option<Value>);

impl HostFacts {
    pub(super) fn new(scope: MapScope) -> Self {
        Self { scope, read: Mutex::default(), may_read_all: false, preview: None }
    }

    pub(super) const fn scope(&self) -> &MapScope {
        &self.scope
    }

    /// Returns the name in the host's certificate, or an empty string if that is unknown.
    pub(super) fn certname(&self) -> String {
        let name = self.scope.lookup("trusted.certname");
        name.as_ref().and_then(Value::as_str).unwrap_or_default().to_owned()
    }

    /// Returns a variable, and records the read. Only `path` is valid in it: the maps on the way may lack other entries.
    pub(super) fn get(&self, name: Key, path: &[Key]) -> Option<Value> {
        let mut read = self.read.lock().unwrap_or_else(PoisonError::into_inner);
        let answers = read.entry(name).or_default();
        if let Some((_, answer)) = answers.iter().find(|(own, _)| own == path) {
            return answer.clone();
        }
        let mut answer = self.find(name, path);
        if let Some(preview) = &self.preview {
            answer = preview.apply(&self.scope, name, path, answer);
        }
        answers.push((path.to_vec(), answer.clone()));
        answer
    }

    /// Lists the reason and the name of each variable that was read, and about which nothing is known.
    pub(super) fn unknown(&self) -> Vec<(String, String)> {
        let read = self.read.lock().unwrap_or_else(PoisonError::into_inner);
        let mut unknown = Vec::new();
        for (name, answers) in &*read {
            for (path, answer) in answers {
                if let Some(value) = answer.as_ref().filter(|value| opaque::is_any(value)) {
                    unknown.push((super::reason_of(value), dotted(*name, path)));
                }
            }
        }
        unknown.sort_unstable();
        unknown
    }

    /// Lists the variables that were read, such as `facts.os.family`.
    pub(super) fn into_names(self) -> Vec<String> {
        let read = self.read.into_inner().unwrap_or_else(PoisonError::into_inner);
        let mut names = Vec::new();
        for (name, answers) in read {
            names.extend(answers.iter().map(|(path, _)| dotted(name, path)));
        }
        if self.may_read_all {
            names.push("facts".to_owned());
        }
        names.sort_unstable();
        names.dedup();
        names
    }

    fn find(&self, name: Key, path: &[Key]) -> Option<Value> {
        let text = name.as_str()?;
        let segments: Vec<_> = path.iter().map(|key| Segment::Name(*key)).collect();
        let given = self.scope.variable_along(text, &segments);
        if let ("facts", [fact, ..], Some(facts)) =
            (text, path, given.as_ref().and_then(Value::as_map))
            && facts.get(*fact).is_none()
            && let Some(unknown) = self.of_agent(*fact)
        {
            return Some(Value::map(Map::from_iter([(*fact, unknown)])));
        }
        match (text, given) {
            ("trusted", Some(given)) => Some(of_certificate(&given)),
            ("server_facts", given) => Some(self.server_facts(given.as_ref())),
            (_, None) if OF_SERVER.contains(&text) || OF_SOME_SERVERS.contains(&text) => {
                Some(opaque::string("it describes the Puppet server", &[&name.to_value()]))
            }
            (_, None) if !self.scope.knows(&dotted(name, path)) => {
                let reference = dotted(name, path);
                let cause = self.scope.why_unreadable(&reference);
                let reason = format!("`{reference}` is unknown: {}", cause.reason());
                // Another host may have another value, so the host's name is part of the opaque value's identity.
                Some(opaque::value(&reason, &[&Value::string(self.certname())]))
            }
            (_, Some(given)) if has_leaf(&given, &Value::is_null) && self.is_fact(name, &given) => {
                // The server turns each null in the facts into an empty string.
                Some(given.map_leaves(|leaf| leaf.is_null().then(|| Value::string(""))))
            }
            (_, given) => given.or_else(|| self.of_agent(name)),
        }
    }

    /// Returns an opaque value, if `name` is one of [`OF_AGENT`].
    fn of_agent(&self, name: Key) -> Option<Value> {
        let name = name.as_str().filter(|name| OF_AGENT.contains(name))?;
        let make = if name == "clientnoop" { opaque::value } else { opaque::string };
        let reason = format!("the facts lack `{name}`, which the agent adds");
        Some(make(&reason, &[&Value::string(self.certname())]))
    }

    /// Whether the value of a variable comes from the facts, and not from a variable that hides a fact.
    fn is_fact(&self, name: Key, value: &Value) -> bool {
        let fact = || self.scope.lookup(&dotted(Key::new("facts"), &[name]));
        name.as_str() == Some("facts")
            || fact().is_some_and(|fact| fact.is_null() == value.is_null())
    }

    fn server_facts(&self, given: Option<&Value>) -> Value {
        let names = OF_SERVER.map(Key::new).into_iter();
        let own = names.filter_map(|name| Some((name, self.find(name, &[])?)));
        let given = given.and_then(Value::as_map).into_iter().flatten();
        Value::map(own.chain(given.map(|entry| (entry.key, entry.value.clone()))).collect::<Map>())
    }
}

/// Completes `$trusted` for a host that has shown its certificate, as any host that gets a catalog has.
///
/// The given value is that of `puppet lookup`, in which `authenticated` is false.
fn of_certificate(trusted: &Value) -> Value {
    let Some(given) = trusted.as_map() else { return trusted.clone() };
    let empty = || Value::map(Map::default());
    let usual = [
        ("authenticated", Value::string("remote")),
        ("certname", Value::NULL),
        ("extensions", empty()),
        ("hostname", Value::NULL),
        ("domain", Value::NULL),
        ("external", empty()),
    ];
    let usual = usual.into_iter().map(|(name, value)| (Key::new(name), value));
    let given = given.iter().filter(|entry| entry.value != Value::bool(false));
    Value::map(usual.chain(given.map(|entry| (entry.key, entry.value.clone()))).collect::<Map>())
}

/// Writes a variable and a path into it as a token does: `facts.os.family`.
pub(crate) fn dotted(name: Key, path: &[Key]) -> String {
    let mut text = name.to_string();
    for key in path {
        let step = key.as_str().map_or_else(|| Cow::Owned(key.to_string()), Cow::Borrowed);
        // Without quotes, Hiera would split a step at its dots, and take a number for an index.
        let needs_quotes = step.contains('.') || step.starts_with(|c: char| c.is_ascii_digit());
        let quote = if needs_quotes { "'" } else { "" };
        text.extend([".", quote, &step, quote]);
    }
    text
}

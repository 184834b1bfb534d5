//! The cache of a `Puppet::LookupContext`, and the entries of it that Strata cannot know.
//!
//! A call under an opaque condition may not have written its entries, and a call that has met an obstacle may have
//! written more. Reading such an entry is an obstacle. Most backends only keep the answer for each key, as in
//! `context.cache(key, answer)`. An obstacle then leaves their other keys known.

use hashbrown::{HashMap, HashSet};
use strata_ruby::syntax::{Kind, Node};
use strata_ruby::{Call, Result, Stop, Value};
use strata_value::Key;

use crate::bridge::{Data, Session, unsupported};
use crate::eval::conditions::{ALWAYS, ConditionId};
use crate::functions::ruby::Script;
use crate::{BackendCall, Language};

/// The key of an entry. `None` stands for all entries.
type Name = Option<Data>;

#[derive(Default)]
pub(super) struct Cache {
    hash: Option<Value>,
    written: HashSet<Name>,
    uncertain_writes: Vec<(Name, ConditionId)>,
    /// The entries of the calls that other hosts have answered. Each goes into `hash` when code asks for it.
    deferred: HashMap<Data, Data>,
    /// The entries that code has read, and so may change in place, by the address of their value.
    lent: HashMap<u32, Name>,
    loss: Option<Loss>,
}

/// The calls that have met an obstacle.
struct Loss {
    cause: Data,
    keys: Vec<Name>,
    spares_other_keys: bool,
}

impl Cache {
    fn note_write(&mut self, name: Name, condition: ConditionId) {
        self.written.insert(name.clone());
        if condition != ALWAYS {
            self.uncertain_writes.push((name, condition));
        }
    }

    pub(super) fn defer_write(&mut self, name: &Data, value: &Data, condition: ConditionId) {
        self.note_write(Some(name.clone()), condition);
        self.deferred.insert(name.clone(), value.clone());
    }

    pub(super) fn is_sure_to_lack(&self, name: Option<&Data>) -> bool {
        self.loss.is_none()
            && !self.written.contains(&None)
            && !self.written.contains(&name.cloned())
    }

    pub(super) fn note_obstacle(&mut self, script: &Script, call: &BackendCall, cause: &Data) {
        let loss = self.loss.get_or_insert_with(|| Loss {
            cause: cause.clone(),
            keys: Vec::new(),
            spares_other_keys: script
                .file
                .program(Language::Ruby)
                .is_ok_and(|it| has_one_name_for_entries(&it.code.body)),
        });
        loss.keys.push(call.key.clone());
    }
}

/// Whether code names all entries by the same parameter of its methods, apart from `nil` and symbols.
fn has_one_name_for_entries(code: &Node) -> bool {
    let mut names = Vec::new();
    let mut varying = Vec::new();
    for node in code.descendants() {
        if let Some(block) = node.code().filter(|_| !matches!(node.kind, Kind::Def { .. })) {
            varying.extend(block.locals.iter().copied());
        }
        match &node.kind {
            Kind::Assign { target, .. } | Kind::Update { target, .. } => {
                if let Kind::Local(local) = &target.kind {
                    varying.push(local.name);
                }
            }
            Kind::Call(call) => {
                match (call.name.as_str(), call.arguments.values.first().map(|it| &it.kind)) {
                    (_, Some(Kind::Nil | Kind::Symbol(_))) => {}
                    (
                        Some("cache" | "cache_has_key" | "cached_value"),
                        Some(Kind::Local(local)),
                    ) => names.push(local.name),
                    (Some("cache" | "cache_all"), _) => return false,
                    _ => {}
                }
            }
            _ => {}
        }
    }
    names.dedup();
    matches!(names[..], [name] if !varying.contains(&name))
}

impl Session<'_, '_> {
    pub(super) fn call_on_cache(&mut self, context: u64, call: &Call<'_>) -> Result {
        let ruby = self.ruby;
        let name = match call.word() {
            "cache_all" | "cached_entries" => None,
            _ => Some(self.data_of(call.get(0))?).filter(|it| !it.contains_marks()),
        };
        let backends = &mut self.evaluator.bridge.backends;
        if backends
            .running
            .last()
            .is_some_and(|it| it.call.context != context || it.call.key != name)
        {
            backends.stop_sharing();
        }
        let condition = self.evaluator.conditions.current;
        let hash = *self.cache(context).hash.get_or_insert(ruby.hash([])?);
        self.write_deferred(context, hash, name.as_ref())?;
        if call.word() == "cache" {
            self.note_cached(call.get(1));
        }
        if matches!(call.word(), "cache" | "cache_all") {
            self.cache(context).note_write(name.clone(), condition);
        } else {
            self.require_known_entry(context, name.as_ref())?;
        }
        let vm = ruby.with(self);
        let send = |method| match vm.send(hash, method, call.arguments) {
            Err(Stop::Raise(_)) => Err(unsupported(ruby, call)),
            result => result,
        };
        match call.word() {
            "cache" => send("store"),
            "cache_all" => send("merge!").map(|_| Value::NIL),
            "cache_has_key" => send("key?"),
            "cached_value" => {
                let value = send("[]")?;
                ruby.watch(value);
                self.cache(context).lent.extend(value.address().map(|it| (it, name)));
                Ok(value)
            }
            _ if call.block.is_none() => send("each"),
            _ => {
                let mut each = Call::new(hash, Key::new("each"), &[]);
                each.block = call.block;
                vm.call(&each)?;
                // Puppet never ends this iteration, so some versions of Ruby refuse a new key afterwards.
                ruby.freeze(hash);
                Ok(Value::NIL)
            }
        }
    }

    fn write_deferred(&mut self, context: u64, hash: Value, name: Option<&Data>) -> Result<()> {
        let deferred = &mut self.cache(context).deferred;
        let entries: Vec<_> = match name {
            Some(name) => deferred.remove_entry(name).into_iter().collect(),
            None => deferred.drain().collect(),
        };
        for entry in entries {
            let pair = self.values_of(&<[Data; 2]>::from(entry))?;
            self.ruby.with(self).send(hash, "store", &pair)?;
        }
        Ok(())
    }

    /// Lets a plain call remember the value that it puts into the cache.
    fn note_cached(&mut self, value: Value) {
        if !self.evaluator.bridge.backends.running.last().is_some_and(|frame| frame.is_plain) {
            return;
        }
        let cached = self.data_of(value).ok();
        if let Some(frame) = self.evaluator.bridge.backends.running.last_mut() {
            frame.is_plain &= cached.is_some();
            frame.cached = cached;
        }
    }

    fn cache(&mut self, context: u64) -> &mut Cache {
        self.evaluator.bridge.backends.caches.entry(context).or_default()
    }

    fn require_known_entry(&self, context: u64, name: Option<&Data>) -> Result<()> {
        let (backends, conditions) = (&self.evaluator.bridge.backends, &self.evaluator.conditions);
        let Some(cache) = backends.caches.get(&context) else { return Ok(()) };
        let may_be_it = |other: &Name| name.is_none() || other.is_none() || other.as_ref() == name;
        if let Some(loss) = &cache.loss {
            self.ruby.spend(loss.keys.len() / 16)?;
            let is_own = backends.running.last().is_some_and(|it| it.call.key.as_ref() == name);
            let is_spared = loss.spares_other_keys && is_own && !loss.keys.iter().any(may_be_it);
            self.require_known((!is_spared).then(|| loss.cause.clone()))?;
        }
        self.ruby.spend(cache.uncertain_writes.len() / 16)?;
        let mut writes = cache.uncertain_writes.iter().filter(|it| may_be_it(&it.0));
        self.require_known(
            writes.find_map(|it| conditions.doubt(it.1, conditions.current)).cloned(),
        )
    }

    /// Takes a change in place for a write of the entry that has the object.
    pub(in crate::bridge) fn note_change_in_caches(&mut self, object: Value) {
        for cache in self.evaluator.bridge.backends.caches.values_mut() {
            if let Some(name) = object.address().and_then(|it| cache.lent.remove(&it)) {
                cache.note_write(name, self.evaluator.conditions.current);
            }
        }
    }
}

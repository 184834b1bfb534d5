//! Finds the blocks of a root module that a change cannot reach, so that one evaluation serves both versions.
//!
//! A change starts at each variable with another value, and at each local, block and child module with other code.
//! It spreads along the references:
//!
//! ```hcl
//! locals { size = 2 }                                 # the change
//! resource "aws_instance" "web" { cpus = local.size } # reached
//! module "dns" { address = aws_instance.web.ip }      # not reached
//! ```
//!
//! The attributes of a resource are unknown on both sides, so only its instances pass a change on.
//! [Doubts](crate::doubts) about them need just the items, and those of `module.dns` are the same.

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_value::Key;

use crate::blocks::{Block, Body};
use crate::configuration::{Configuration, Declared};
use crate::resolve::Target;
use crate::state::{Kind, Node};
use crate::{Expression, Item, Module, digest, review};

/// Some blocks of a root module, which are the same in two versions if their functions read the same files.
#[derive(Clone, Debug, Default)]
pub struct Unreached {
    addresses: Arc<HashSet<String>>,
    has_all_blocks: bool,
}

/// A variable, a local or the value of a block, in the root module.
type Name = (Kind, Key);

struct Search<'c> {
    old: &'c Configuration,
    new: &'c Configuration,
    readers: HashMap<Name, Vec<Name>>,
    changed: Vec<Name>,
}

impl Module {
    /// Finds the blocks that no difference from an older version can reach. It evaluates nothing.
    pub fn unreached_since(&self, old: &Self) -> Unreached {
        let (old, new) = (&old.configuration, &self.configuration);
        if !are_comparable(old, new) {
            return Unreached::default();
        }
        let mut search = Search { old, new, readers: HashMap::new(), changed: Vec::new() };
        search.add_values();
        search.add_blocks();
        let reached = search.spread();
        // The address of a provider may be the start of another, and that of a resource may look like a value's.
        let may_be_skipped = |address: &&String| {
            let kind = address.split('.').next().unwrap_or_default();
            kind.contains('_') || matches!(kind, "data" | "module")
        };
        let is_reached = |address: &String| reached.contains(&(Kind::Call, Key::new(address)));
        let blocks = new.modules[0].declarations.blocks().by_address.keys();
        let unreached = blocks.clone().filter(may_be_skipped).filter(|it| !is_reached(it));
        Unreached {
            addresses: Arc::new(unreached.cloned().collect()),
            has_all_blocks: !blocks.clone().any(is_reached),
        }
    }
}

impl Unreached {
    /// Whether the change reaches no block of the newer version.
    pub const fn has_all_blocks(&self) -> bool {
        self.has_all_blocks
    }

    /// Copies the items of these blocks from the evaluation that has them.
    pub fn items_in<'i>(&'i self, items: &'i [Item]) -> impl Iterator<Item = Item> + 'i {
        items.iter().filter(|it| self.has(&it.address)).cloned()
    }

    /// Whether an address is that of one of the blocks, or of something in it.
    pub(crate) fn has(&self, address: &str) -> bool {
        let names = if address.starts_with("data.") { 3 } else { 2 };
        let end = address.match_indices(['.', '[']).nth(names - 1).map(|(at, _)| at);
        self.addresses.contains(&address[..end.unwrap_or(address.len())])
    }
}

/// Functions may read the files that Terragrunt generates. And the errors of a malformed block are not in its items.
fn are_comparable(old: &Configuration, new: &Configuration) -> bool {
    let constant = |it: &Configuration, name| it.modules[0].names.get(Key::new(name)).cloned();
    let is_plain =
        |it: &Configuration| review::malformed_blocks(&it.modules[0].declarations).is_empty();
    let handed_over =
        |it: &Configuration| it.unit.as_ref().map(|it| (it.generated, it.has_unread_code));
    old.home == new.home
        && old.given == new.given
        && handed_over(old) == handed_over(new)
        && old.has_chosen_workspace == new.has_chosen_workspace
        && ["path", "terraform"].into_iter().all(|it| constant(old, it) == constant(new, it))
        && is_plain(old)
        && is_plain(new)
}

impl Search<'_> {
    fn add_values(&mut self) {
        let [old, new] = [self.old, self.new].map(|it| &it.modules[0].declarations);
        for name in self.new.variables.keys() {
            let own = (Kind::Variable, Key::new(name));
            let digest = digest_of_variable(self.new, name);
            if digest.is_none() || digest != digest_of_variable(self.old, name) {
                self.changed.push(own);
            }
            for rule in new.variables.get(name).iter().flat_map(|it| &it.validations) {
                self.add_references(own, &rule.condition);
                self.add_references(own, &rule.message);
            }
        }
        for (name, expression) in &new.locals {
            let own = (Kind::Local, Key::new(name));
            if !old.locals.get(name).is_some_and(|it| it.has_text_of(expression)) {
                self.changed.push(own);
            }
            self.add_references(own, expression);
        }
    }

    /// [`Kind::Instances`] stands for what references see of a block, and [`Kind::Call`] for all of it.
    fn add_blocks(&mut self) {
        let [old, new] = [self.old, self.new].map(|it| it.modules[0].declarations.blocks());
        let is_changed = self.new.leading_to(&self.changed_modules());
        for (address, block) in &new.by_address {
            let [value, whole] = [Kind::Instances, Kind::Call].map(|it| (it, Key::new(address)));
            self.readers.entry(value).or_default().push(whole);
            let [before, child] = [self.old, self.new].map(|it| child_at(it, address));
            if child.is_some() {
                self.readers.entry(whole).or_default().push(value);
            }
            let has_same_child = child.is_none_or(|it| !is_changed[it])
                && before.map(|it| &self.old.modules[it].directory)
                    == child.map(|it| &self.new.modules[it].directory);
            match old.by_address.get(address) {
                Some(it) if !has_same_child || !is_same_switch(it, block) => {
                    self.changed.push(value);
                }
                Some(it) if !is_same_body(&it.body, &block.body) => self.changed.push(whole),
                Some(_) => {}
                None => self.changed.push(value),
            }
            if let Some(switch) = &block.switch {
                self.add_references(value, switch.expression());
            }
            self.add_body(whole, &block.body);
        }
        for (name, text) in old.texts.iter().chain(&new.texts) {
            let Some(owner) = text.owner.as_ref().map(|it| (Kind::Call, Key::new(it))) else {
                continue;
            };
            let [before, after] = [old, new].map(|it| it.texts.get(name).map(|it| it.digest));
            if before != after {
                self.changed.push(owner);
            }
            for (_, expression) in &text.expressions {
                self.add_references(owner, expression);
            }
        }
    }

    /// Says for each new module whether its own code or its children are other ones than before.
    fn changed_modules(&self) -> Vec<bool> {
        let old: HashMap<_, _> = self.old.modules.iter().map(|it| (&it.directory, it)).collect();
        let is_same = |new: &Declared| {
            old.get(&new.directory).is_some_and(|old| {
                old.errors.is_empty()
                    && new.errors.is_empty()
                    && files_of(old).eq(files_of(new))
                    && children_of(self.old, old).eq(children_of(self.new, new))
            })
        };
        // A call of the root itself is never the same.
        self.new.modules.iter().enumerate().map(|(at, it)| at == 0 || !is_same(it)).collect()
    }

    /// The parser's limit on nesting bounds the recursion.
    fn add_body(&mut self, reader: Name, body: &Body) {
        for (_, expression) in &body.arguments {
            self.add_references(reader, expression);
        }
        for block in &body.blocks {
            if let Some((_, for_each)) = &block.repetition {
                self.add_references(reader, for_each);
            }
            self.add_body(reader, &block.body);
        }
    }

    fn add_references(&mut self, reader: Name, expression: &Expression) {
        for reference in &expression.references {
            let [old, new] = [self.old, self.new].map(|it| names_of(it.target(0, reference).ok()));
            if old != new || new.iter().any(|(kind, _)| *kind == Kind::Output) {
                self.changed.push(reader);
            }
            for name in new {
                self.readers.entry(name).or_default().push(reader);
            }
        }
    }

    fn spread(mut self) -> HashSet<Name> {
        let mut reached = HashSet::new();
        while let Some(name) = self.changed.pop() {
            if reached.insert(name) {
                self.changed.extend(self.readers.remove(&name).unwrap_or_default());
            }
        }
        reached
    }
}

/// Digests all that the readers of a variable depend on. It is `None` if there is no value.
fn digest_of_variable(configuration: &Configuration, name: &str) -> Option<u64> {
    let value = configuration.variables.get(name)?.as_ref().ok()?;
    let node = Node { frame: 0, kind: Kind::Variable, name: Key::new(name) };
    let trace = configuration.trace_of(node, &[]).map(|it| it.identity);
    let declared = configuration.modules[0].declarations.variables.get(name);
    let rules = declared.iter().flat_map(|it| &it.validations);
    let rules: Vec<_> = rules.map(|it| (it.condition.code(), it.message.code())).collect();
    Some(digest::of((digest::of_value(value), trace, declared.map(|it| it.type_code), rules)))
}

fn names_of(target: Option<Target<'_>>) -> Vec<Name> {
    match target {
        Some(Target::Values(kind, names)) => names.into_iter().map(|it| (kind, it)).collect(),
        Some(Target::Objects(all)) => all.iter().map(|it| (Kind::Instances, it.key)).collect(),
        Some(Target::Other) | None => Vec::new(),
    }
}

/// Returns the position of the module that a block of the root enters.
fn child_at(configuration: &Configuration, address: &str) -> Option<usize> {
    configuration.modules[0].children.get(address.strip_prefix("module.")?).copied()
}

fn files_of(module: &Declared) -> impl Iterator<Item = (&String, &str)> {
    let declared = &module.declarations;
    declared.paths.iter().zip(declared.texts.iter().map(|(file, _)| &**file.text()))
}

fn children_of<'c>(
    configuration: &'c Configuration,
    module: &'c Declared,
) -> impl Iterator<Item = (&'c String, &'c String)> {
    module.children.iter().map(|(name, at)| (name, &configuration.modules[*at].directory))
}

fn is_same_switch(old: &Block, new: &Block) -> bool {
    match (&old.switch, &new.switch) {
        (Some(old), Some(new)) => {
            old.name() == new.name() && old.expression().has_text_of(new.expression())
        }
        (old, new) => old.is_none() && new.is_none(),
    }
}

/// The parser's limit on nesting bounds the recursion.
fn is_same_body(old: &Body, new: &Body) -> bool {
    let is_same = |old: &(Key, Expression), new: &(Key, Expression)| {
        old.0 == new.0 && old.1.has_text_of(&new.1)
    };
    old.arguments.len() == new.arguments.len()
        && old.arguments.iter().zip(&new.arguments).all(|(old, new)| is_same(old, new))
        && old.blocks.len() == new.blocks.len()
        && old.blocks.iter().zip(&new.blocks).all(|(old, new)| {
            let repeats_alike = match (&old.repetition, &new.repetition) {
                (Some(old), Some(new)) => is_same(old, new),
                (old, new) => old.is_none() && new.is_none(),
            };
            old.name == new.name && repeats_alike && is_same_body(&old.body, &new.body)
        })
}

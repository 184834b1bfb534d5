//! Finds the blocks and values of a root module that a change cannot reach, so that one evaluation serves both versions.
//!
//! A change starts at each variable with another value, and at each local, block and child module with other code
//! or that reads a changed file. It spreads along the references:
//!
//! ```hcl
//! locals { size = 2 }                                 # the change
//! resource "aws_instance" "web" { cpus = local.size } # reached
//! module "dns" { address = aws_instance.web.ip }      # not reached
//! ```
//!
//! The attributes of a resource are unknown on both sides, so only its instances pass a change on.
//! [Doubts](crate::doubts) about them need just the items, and those of `module.dns` are the same.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_value::Key;

use crate::blocks::{Block, Body};
use crate::configuration::{Configuration, Declared};
use crate::resolve::Target;
use crate::state::{Kind, Node};
use crate::{Expression, Item, Module, digest, review};

/// Some blocks, variables and locals of a root module, which are the same in two versions.
#[derive(Clone, Debug, Default)]
pub struct Unreached {
    blocks: Arc<HashSet<String>>,
    values: Arc<HashSet<String>>,
    has_all_blocks: bool,
    has_all_values: bool,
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
    /// Finds what no difference from an older version can reach. It evaluates nothing.
    ///
    /// `file_readers` has the addresses for which a function may read a file that differs.
    pub fn unreached_since(&self, old: &Self, file_readers: &BTreeSet<String>) -> Unreached {
        let (old, new) = (&*old.configuration, &*self.configuration);
        if !are_comparable(old, new) {
            return Unreached::default();
        }
        let mut search = Search { old, new, readers: HashMap::new(), changed: Vec::new() };
        search.add_values();
        search.add_blocks();
        search.add_file_readers(file_readers);
        let reached = search.spread();

        let declared = new.modules[0].declarations.blocks();
        let mut blocks = HashSet::new();
        let mut has_all_blocks = true;
        for address in declared.by_address.keys() {
            // The address of a provider may be the start of another, and that of a resource may look like a value's.
            let kind = address.split('.').next().unwrap_or_default();
            if reached.contains(&(Kind::Call, Key::new(address))) {
                has_all_blocks = false;
            } else if kind.contains('_') || matches!(kind, "data" | "module") {
                blocks.insert(address.clone());
            }
        }
        let mut values = unreached_values(new, &reached);
        values.retain(|address| !declared.by_address.contains_key(address));
        // The older version may also have values that are gone.
        let has_all_values = count_values(new) == values.len() && count_values(old) == values.len();
        Unreached {
            blocks: Arc::new(blocks),
            values: Arc::new(values),
            has_all_blocks,
            has_all_values,
        }
    }
}

impl Unreached {
    /// Whether the change reaches no block of the newer version.
    pub const fn has_all_blocks(&self) -> bool {
        self.has_all_blocks
    }

    /// Whether the change reaches no variable and no local of either version.
    pub const fn has_all_values(&self) -> bool {
        self.has_all_values
    }

    /// Whether it has nothing.
    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty() && self.values.is_empty()
    }

    /// Returns only the blocks.
    #[must_use]
    pub fn without_values(&self) -> Self {
        Self { values: Arc::default(), has_all_values: false, ..self.clone() }
    }

    /// Copies the items of these blocks and values from the evaluation that has them.
    pub fn items_in<'i>(&'i self, items: &'i [Item]) -> impl Iterator<Item = Item> + 'i {
        items.iter().filter(|it| self.has(&it.address)).cloned()
    }

    /// Whether an address is that of one of the blocks or values, or of something in it.
    pub fn has(&self, address: &str) -> bool {
        let in_root = address_in_root(address);
        self.blocks.contains(in_root) || self.values.contains(in_root)
    }
}

/// Cuts an address after the block or value of the root: `module.net["a"].var.zone` becomes `module.net`.
fn address_in_root(address: &str) -> &str {
    let names =
        if address.starts_with("data.") || address.starts_with("ephemeral.") { 3 } else { 2 };
    let end = address.match_indices(['.', '[']).nth(names - 1).map(|(at, _)| at);
    &address[..end.unwrap_or(address.len())]
}

/// Lists the addresses of the variables and locals that are not `reached`.
fn unreached_values(new: &Configuration, reached: &HashSet<Name>) -> HashSet<String> {
    let mut addresses = HashSet::new();
    for name in new.variables.keys() {
        if !reached.contains(&(Kind::Variable, Key::new(name))) {
            addresses.insert(format!("var.{name}"));
        }
    }
    for name in new.modules[0].declarations.locals.keys() {
        if !reached.contains(&(Kind::Local, Key::new(name))) {
            addresses.insert(format!("local.{name}"));
        }
    }
    addresses
}

fn count_values(configuration: &Configuration) -> usize {
    configuration.variables.len() + configuration.modules[0].declarations.locals.len()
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
            for expression in block.body.expressions() {
                self.add_references(whole, expression);
            }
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

    fn add_file_readers(&mut self, addresses: &BTreeSet<String>) {
        for address in addresses {
            let address = address_in_root(address);
            self.changed.push((Kind::Instances, Key::new(address)));
            match address.split_once('.') {
                Some(("var", name)) => self.changed.push((Kind::Variable, Key::new(name))),
                Some(("local", name)) => self.changed.push((Kind::Local, Key::new(name))),
                _ => {}
            }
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

/// Digests all that the item, the review and the readers of a variable depend on. It is `None` if there is no value.
fn digest_of_variable(configuration: &Configuration, name: &str) -> Option<u64> {
    let value = configuration.variables.get(name)?.as_ref().ok()?;
    let node = Node { frame: 0, kind: Kind::Variable, name: Key::new(name) };
    let trace = configuration.trace_of(node, &[]);
    let declared = configuration.modules[0].declarations.variables.get(name);
    let rules = declared.iter().flat_map(|it| &it.validations);
    let rules: Vec<_> = rules.map(|it| (it.condition.code(), it.message.code())).collect();
    let declaration = declared.map(|it| {
        let default = it.default.as_ref().map(|default| digest::of_value(&default.value));
        (it.type_code, it.is_nullable, it.marks, default)
    });
    let causes = trace.iter().flat_map(|it| &it.causes).map(|cause| &cause.address);
    let trace = (trace.as_ref().map(|it| it.identity), Vec::from_iter(causes));
    Some(digest::of((digest::of_value(value), trace, declaration, rules)))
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

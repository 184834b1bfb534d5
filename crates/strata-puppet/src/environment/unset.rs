//! Finds the variables that code may read without having set them. Puppet then takes them from the host.
//!
//! ```puppet
//! class web ($port) {
//!   if $is_virtual { $workers = 1 }
//!   case $port { 80: { $scheme = 'http' } default: { $scheme = 'https' } }
//!   notice($port, $workers, $scheme)
//! }
//! ```
//!
//! Here those are `is_virtual` and `workers`. Each branch sets `scheme`, so no fact of that name can matter.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_value::Key;

use super::{Environment, Reads};
use crate::Language;
use crate::ast::{Callable, Expr, Form, Place};
use crate::functions::Effect;
use crate::functions::mentions::Mentions;
use crate::ruby::parse_text;

/// Classes that inherit from each other would otherwise be followed forever.
const MAX_PARENTS: usize = 16;

/// The variables that are certain to be set at one place. `None` if the code has failed before it.
type Set = Option<HashSet<Key>>;

#[derive(Default)]
struct Finder {
    unset: BTreeSet<String>,
}

impl Environment {
    /// Lists such variables in the main manifest, and in the classes and defined types with these names.
    pub fn unset_variables<'n>(&self, names: impl Iterator<Item = &'n str>) -> BTreeSet<String> {
        let mut finder = Finder::default();
        if let Ok(main) = self.main() {
            let mut set = Some(HashSet::new());
            for statement in main.statements() {
                finder.expression(statement, &mut set);
            }
            for (_, node) in &main.nodes {
                finder.callable(&node.code, &mut set.clone());
            }
        }
        for name in names {
            let load = |name| self.definition(name, &mut Reads::new()).ok().flatten();
            let line = std::iter::successors(load(Key::new(name)), |it| load(it.parent?));
            let line: Vec<_> = line.take(MAX_PARENTS).collect();
            let mut set =
                Some(["name", "title", "module_name"].map(Key::new).into_iter().collect());
            for definition in line.iter().rev() {
                finder.callable(&definition.code, &mut set);
            }
        }
        finder.unset
    }
}

impl Finder {
    fn callable(&mut self, code: &Callable, set: &mut Set) {
        for parameter in code.parameters() {
            if let Some(default) = &parameter.default {
                self.expression(default, set);
            }
            insert(set, parameter.name);
        }
        self.expression(&code.body, set);
    }

    fn expression(&mut self, expr: &Expr, set: &mut Set) {
        match &expr.kind {
            Form::Variable(variable) if variable.place == Place::Nearest => {
                if set.as_ref().is_some_and(|set| !set.contains(&variable.name)) {
                    self.unset.insert(variable.name.to_string());
                }
            }
            Form::Assign(sides) => {
                self.expression(&sides[1], set);
                assign(&sides[0], set);
            }
            Form::Call(call) => {
                for argument in &call.arguments {
                    self.expression(argument, set);
                }
                if let Some(block) = &call.block {
                    self.callable(block, &mut set.clone());
                }
                match call.name.as_str().and_then(Effect::of) {
                    Some(Effect::Leaves) => *set = None,
                    Some(Effect::RendersText(Language::Erb)) => {
                        for text in call.arguments.iter().filter_map(Expr::literal_text) {
                            self.unset.extend(
                                Mentions::of_erb(text, || parse_text(text, Language::Erb))
                                    .names_of_host(),
                            );
                        }
                    }
                    _ => {}
                }
            }
            Form::If(parts) => {
                let mut ends = Vec::new();
                for pair in parts.chunks(2) {
                    // This is a test, or the block of `else`.
                    self.expression(&pair[0], set);
                    ends.extend(pair.get(1).map(|block| self.branch(block, set)));
                }
                *set = ends.into_iter().fold(set.take(), common);
            }
            Form::Case(choice) => {
                self.expression(&choice.subject, set);
                let options = || choice.arms.iter().flat_map(|arm| &arm.options);
                options().for_each(|option| self.expression(option, set));
                let without_match =
                    if options().any(Expr::is_default) { None } else { set.clone() };
                let ends = choice.arms.iter().map(|arm| self.branch(&arm.result, set));
                *set = ends.fold(without_match, common);
            }
            Form::Selector(_) => {
                expr.for_each_child(&mut |child| drop(self.branch(child, set)));
            }
            _ => expr.for_each_child(&mut |child| self.expression(child, set)),
        }
    }

    /// Returns what is set at the end of a branch.
    fn branch(&mut self, block: &Expr, before: &Set) -> Set {
        let mut set = before.clone();
        self.expression(block, &mut set);
        set
    }
}

fn assign(target: &Expr, set: &mut Set) {
    match &target.kind {
        Form::Variable(variable) => insert(set, variable.name),
        _ => target.for_each_child(&mut |inner| assign(inner, set)),
    }
}

fn insert(set: &mut Set, name: Key) {
    if let Some(set) = set {
        set.insert(name);
    }
}

fn common(one: Set, other: Set) -> Set {
    match (one, other) {
        (Some(mut one), Some(other)) => {
            one.retain(|name| other.contains(name));
            Some(one)
        }
        (one, other) => one.or(other),
    }
}

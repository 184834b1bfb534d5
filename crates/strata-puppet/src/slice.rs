//! Chooses the statements that a question needs, so that the others need not run.
//!
//! The walk goes backwards. A statement stays if it sets a variable that is needed, and then the
//! variables that it reads are needed too. For `$role`, that keeps the first two of these:
//!
//! ```puppet
//! $parts = split($trusted['hostname'], '-')
//! $role  = $parts[0]
//! $users = lookup('users')
//! include "role::${role}"
//! ```
//!
//! For the classes, it keeps all but the third.

use hashbrown::HashSet;
use strata_value::Key;

use crate::ast::{Expr, Form, Operator, Place};
use crate::environment::Reads;
use crate::functions::{Effect, FileUse, is_builtin};
use crate::value::text_of;
use crate::{Environment, Language};

/// What the statements after some point depend on.
#[derive(Default)]
pub(crate) struct Needs {
    pub variables: HashSet<Key>,
    /// Whether any variable may be read.
    pub scope: bool,
    /// Whether it matters which classes are declared.
    pub classes: bool,
    /// Whether `$1` and its kin are read.
    pub groups: bool,
    /// The functions that the statements call.
    pub functions: HashSet<Key>,
}

/// What one statement does, with all that is nested in it.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the flags are independent")]
pub(crate) struct Effects {
    pub assigned: Vec<Key>,
    read: Vec<Key>,
    calls: Vec<Key>,
    /// Those of the assigned variables that Ruby sets, perhaps in the top scope.
    pub assigned_by_ruby: Vec<Key>,
    pub reads_scope: bool,
    /// Whether it may run Ruby, which can read the variables of a class too.
    may_run_ruby: bool,
    pub reads_class: bool,
    declares_class: bool,
    reads_groups: bool,
    sets_groups: bool,
}

impl Needs {
    /// Returns whether each statement must run. Afterwards, these are the needs of the code before them.
    ///
    /// With `runs_classes`, a class runs where it is declared, and may read any variable.
    pub(crate) fn select<'a>(
        &mut self,
        statements: impl DoubleEndedIterator<Item = &'a Expr>,
        runs_classes: bool,
        environment: &Environment,
    ) -> Vec<bool> {
        let mut selection: Vec<_> = statements
            .rev()
            .map(|it| self.takes(Effects::of(it, environment), runs_classes))
            .collect();
        selection.reverse();
        selection
    }

    fn takes(&mut self, effects: Effects, runs_classes: bool) -> bool {
        let sets_needed =
            effects.assigned.iter().any(|it| self.scope || self.variables.contains(it));
        let declares_needed = self.classes && effects.declares_class;
        let matches_needed = self.groups && effects.sets_groups;
        if !sets_needed && !declares_needed && !matches_needed {
            return false;
        }
        self.variables.extend(effects.read);
        self.functions.extend(effects.calls);
        self.classes |= effects.reads_class;
        self.groups |= effects.reads_groups;
        self.scope |= effects.may_run_ruby;
        if runs_classes {
            self.scope |= effects.reads_scope || self.classes && effects.declares_class;
        }
        true
    }
}

impl Effects {
    pub(crate) fn of(statement: &Expr, environment: &Environment) -> Self {
        let mut effects = Self::default();
        effects.add(statement, environment);
        // The groups of their matches end with them.
        effects.sets_groups &= !matches!(statement.kind, Form::If(_) | Form::Case(_));
        effects
    }

    fn add(&mut self, expr: &Expr, environment: &Environment) {
        match &expr.kind {
            Form::Variable(variable) => match variable.place {
                Place::Class(class) => self.reads_class |= class.as_str() != Some("settings"),
                Place::Nearest | Place::Top => self.read.push(variable.name),
            },
            Form::Assign(sides) => {
                self.assigned.extend(Self::of(&sides[0], environment).read);
                return self.add(&sides[1], environment);
            }
            Form::Call(call) => {
                let name = call.name.as_str().unwrap_or_default();
                self.calls.push(call.name);
                if let Some(effect) = Effect::of(name) {
                    self.declares_class |= effect.may_declare_class();
                    self.reads_scope |= effect.reads_scope();
                    self.reads_class |= effect.reads_classes();
                    self.may_run_ruby |= matches!(
                        effect,
                        Effect::RendersText(Language::Erb)
                            | Effect::ReadsFile(FileUse::Rendered(Language::Erb))
                    );
                }
                if !is_builtin(name) {
                    self.add_function_of_site(call.name, environment);
                }
            }
            Form::MatchGroup(_) => self.reads_groups = true,
            Form::Binary(Operator::Match | Operator::NoMatch | Operator::In, _) => {
                self.sets_groups = true;
            }
            Form::Resource(declaration) => self.declares_class |= is_class(&declaration.ty),
            _ => {}
        }
        expr.for_each_child(&mut |child| self.add(child, environment));
    }

    fn add_function_of_site(&mut self, name: Key, environment: &Environment) {
        let Ok(Some(script)) = environment.script(name, &mut Reads::new()) else {
            // A function in Puppet's language sees the top scope.
            self.reads_scope = true;
            return;
        };
        let mentions = script.own_mentions();
        self.declares_class |= mentions.may_declare_code;
        self.assigned.extend(&mentions.sets);
        self.assigned_by_ruby.extend(&mentions.sets);
        match &mentions.only_reads {
            Some(names) if mentions.helpers.is_empty() && !script.has_state => {
                self.read.extend(names);
            }
            _ => {
                self.reads_scope = true;
                self.may_run_ruby = true;
            }
        }
    }
}

/// Whether the type of a resource statement is the word `class`.
pub(crate) fn is_class(ty: &Expr) -> bool {
    matches!(&ty.kind, Form::Literal(name) if text_of(name).is_some_and(|it| it == "class"))
}

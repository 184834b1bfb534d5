//! Notes what would break with Puppet 8, while the code runs as in Puppet 7.
//!
//! A strict evaluation stops at its first error. This one goes on, and so finds all of them.

use strata_diagnostics::{Diagnostic, Span};
use strata_value::Key;

use super::Evaluator;
use super::conditions::ALWAYS;
use super::stop::{Outcome, Stop};
use crate::ast::Variable;
use crate::functions::Effect;
use crate::functions::erb::ErbFile;
use crate::ruby::nodes::{literal, word};

/// Something that a host's code does, and that an upgrade may break. See [`crate::Host::notes_hazards`].
#[derive(Debug, PartialEq, Eq)]
pub enum Hazard {
    /// It reads this [legacy fact](crate::Host::is_legacy_fact).
    LegacyFact(Key, Span),
    /// It first reads this legacy fact as a variable, in code that is certain to run. So it fails without the fact.
    NeededFact(Key),
    /// Ruby lists all variables, and with them all legacy facts.
    AllVariables(Span),
    /// Puppet 8 fails with this error. The flag says whether the code is certain to run.
    Strict(Box<Diagnostic>, bool),
    /// It calls a function that stdlib 9 has removed. The text says what to do.
    RemovedFunction(Key, &'static str, Span),
}

#[derive(Default)]
pub(super) struct Hazards {
    pub all: Vec<Hazard>,
    /// The facts that the running variable, template or call has read.
    unplaced: Vec<Key>,
    /// Whether it has listed all variables.
    has_listed: bool,
}

impl Hazards {
    fn add(&mut self, hazard: Hazard) {
        if !self.all.contains(&hazard) {
            self.all.push(hazard);
        }
    }

    /// A fact without a mention of its own belongs to the whole `reader`.
    fn place(&mut self, reader: Span, mention_of: impl Fn(Key) -> Option<Span>) {
        let has_listed = std::mem::take(&mut self.has_listed);
        if has_listed {
            self.add(Hazard::AllVariables(reader));
        }
        while let Some(fact) = self.unplaced.pop() {
            match mention_of(fact) {
                None if has_listed => {}
                mention => self.add(Hazard::LegacyFact(fact, mention.unwrap_or(reader))),
            }
        }
    }
}

impl Evaluator<'_> {
    /// For something that only Puppet 7 lets pass.
    pub(crate) fn refuse_if_strict(&self, error: impl FnOnce() -> Stop) -> Outcome<()> {
        let layout = &self.environment.layout;
        if layout.is_strict {
            let reason = layout.reason_for_strictness.as_deref();
            return Err(error().with(|it| it.further_hint(reason)));
        }
        if let Some(hazards) = &self.hazards {
            let is_certain = self.conditions.holds_given(self.conditions.current, ALWAYS);
            hazards.borrow_mut().add(Hazard::Strict(error().into_diagnostic().into(), is_certain));
        }
        Ok(())
    }

    #[inline]
    pub(super) fn note_fact(&self, variable: &Variable) {
        let Some(hazards) = &self.hazards else { return };
        let fact = match (word(variable.name), &variable.path[..]) {
            ("facts", [first, ..]) => *first,
            _ => variable.name,
        };
        if self.host.is_legacy_fact(fact) {
            hazards.borrow_mut().unplaced.push(fact);
        }
    }

    /// Like [`Self::place_facts`], after an expression such as `$::fqdn` or `$facts['fqdn']`.
    #[inline]
    pub(super) fn place_variable(&self, variable: &Variable, span: Span) {
        let Some(hazards) = &self.hazards else { return };
        let hazards = &mut *hazards.borrow_mut();
        // An earlier read may be a test that guards this one.
        let is_earlier =
            |it: &Hazard| matches!(it, Hazard::LegacyFact(name, _) if *name == variable.name);
        if hazards.unplaced.contains(&variable.name)
            && !hazards.all.iter().any(is_earlier)
            && self.conditions.holds_given(self.conditions.current, ALWAYS)
        {
            hazards.add(Hazard::NeededFact(variable.name));
        }
        hazards.place(span, |_| None);
    }

    pub(crate) fn note_all_variables(&self) {
        if let Some(hazards) = &self.hazards {
            hazards.borrow_mut().has_listed = true;
        }
    }

    /// Drops the facts that only the identity of unseen code has read.
    #[inline]
    pub(crate) fn forget_facts(&self) {
        if let Some(hazards) = &self.hazards {
            hazards.borrow_mut().unplaced.clear();
        }
    }

    /// Says where the latest facts were read.
    #[inline]
    pub(super) fn place_facts(&self, span: Span) {
        if let Some(hazards) = &self.hazards {
            hazards.borrow_mut().place(span, |_| None);
        }
    }

    /// Like [`Self::place_facts`], at the first mention of each in a template.
    #[inline]
    pub(crate) fn place_facts_in(&self, template: &ErbFile, call: Span) {
        let (Some(hazards), Ok(program)) = (&self.hazards, &template.program) else { return };
        hazards.borrow_mut().place(call, |fact| {
            let mentions = program.code.body.descendants().filter(|node| {
                matches!(node.kind, strata_ruby::syntax::Kind::InstanceVariable { name, .. } if name == fact)
                    || literal(node).is_some_and(|it| it.trim_start_matches("::") == word(fact))
            });
            let first = mentions.filter_map(|it| program.place(it.span.start).address()).min();
            first.map(Span::at)
        });
    }

    #[inline]
    pub(crate) fn note_call(&self, function: Key, span: Span) {
        let Some(hazards) = &self.hazards else { return };
        match Effect::of(word(function)) {
            None
            | Some(
                Effect::ReadsVariable
                | Effect::ReadsNamedFact
                | Effect::ReadsFacts(_)
                | Effect::TestsDefinition,
            ) => self.place_facts(span),
            Some(_) => self.forget_facts(),
        }
        if let Some(advice) = crate::functions::replacement(word(function)) {
            hazards.borrow_mut().add(Hazard::RemovedFunction(function, advice, span));
        }
    }
}

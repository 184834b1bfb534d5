//! Computes the keys and class names that one manifest determines by itself.
//!
//! ```puppet
//! class web::tls ($site) {
//!   $prefix = "${module_name}::tls"
//!   lookup("${prefix}::key")          # is `web::tls::key`
//!   lookup("${prefix}::${site}")      # is `web::tls::*`
//! }
//! ```
//!
//! Each body runs in outline, for a host about which nothing is known.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, Span};
use strata_files::Memory;
use strata_value::{Key, Value};

use super::{Environment, Layout, Loaded};
use crate::ast::{Definition, DefinitionKind, Expr, Manifest};
use crate::eval::Evaluator;
use crate::eval::outline::Outline;
use crate::eval::stop::Outcome;
use crate::{Found, Host, Pattern, Question, Signatures, Variables, opaque};

/// The length of a key or a class name that is built from variables.
///
/// A longer name stays as it is written. Each assignment could double the length.
const MAX_BYTES: usize = 256;

/// This runs for every manifest of a site, so each body gets far less time than a catalog.
const MAX_STEPS: u64 = 100_000;

/// A host of which only the name is known.
pub(super) struct AnyHost<'h>(pub &'h str);

impl Host for AnyHost<'_> {
    fn name(&self) -> &str {
        self.0
    }

    fn variable(&self, name: Key, _: &[Key]) -> Option<Value> {
        Some(opaque::value("it depends on the host", &[&name.to_value()]))
    }

    fn lookup(&mut self, asked: Question<'_>, _: &dyn Variables) -> Result<Found, Diagnostics> {
        let value = opaque::value("it depends on the data", &[&Value::string(asked.key)]);
        Ok(Found::new(Some(value), Vec::new()))
    }
}

impl Signatures {
    /// Narrows the keys and class names of a manifest to what its own assignments make of them.
    pub(crate) fn compute_names_in(&mut self, lowered: impl FnOnce() -> Loaded<Arc<Manifest>>) {
        let keys = self.lookups.iter().map(|it| (&it.key, it.span));
        let names = keys.chain(self.declarations.iter().map(|it| (&it.class, it.span)));
        let open: Vec<_> = names.filter(|it| it.0.as_literal().is_none()).map(|it| it.1).collect();
        if open.is_empty() {
            return;
        }
        let Ok(manifest) = lowered() else { return };
        let layout = Layout { may_lack_modules: true, ..Layout::default() };
        let environment = Environment::new(layout, Arc::new(Memory::new()), Arc::default());
        let has_open = |definition: &&Arc<Definition>| {
            let whole = definition.span.start..definition.code.body.span.end;
            open.iter().any(|it| whole.contains(&it.start))
        };
        let definitions = manifest.definitions.iter().filter(has_open);
        for definition in definitions.map(|it| Some(&**it)).chain([None]) {
            let mut host = AnyHost("");
            let outline = Outline { keys: Some(Vec::new()), ..Outline::default() };
            let mut evaluator = Evaluator::in_outline(&environment, &mut host, outline);
            evaluator.limit_steps(MAX_STEPS);
            // After an error, a loop may not have shown all of its keys.
            if run(&mut evaluator, &manifest.statements, definition).is_ok()
                && let Some(outline) = evaluator.outline
            {
                self.narrow(&outline);
            }
        }
    }

    fn narrow(&mut self, outline: &Outline) {
        let calls: Vec<_> = self.lookups.iter().map(|it| it.span).collect();
        for call in self.lookups.iter_mut().filter(|call| !call.inline) {
            let keys = outline.keys.iter().flatten().filter(|it| it.1.start == call.span.start);
            let has_one_key = calls.iter().filter(|span| **span == call.span).count() == 1;
            if has_one_key && let Some(key) = only_pattern(keys.map(|it| &it.0)) {
                call.key = key;
            }
        }
        let places: Vec<_> = self.declarations.iter().map(|it| it.span).collect();
        for declaration in &mut self.declarations {
            let names = outline.classes.iter().filter(|(_, statement, _)| {
                contains(*statement, declaration.span)
                    && places.iter().filter(|place| contains(*statement, **place)).count() == 1
            });
            if declaration.class.as_literal().is_none()
                && let Some(name) = only_pattern(names.map(|it| &it.0))
            {
                declaration.class = name.as_class_name();
            }
        }
    }
}

/// Runs the statements outside all definitions, or else one definition.
fn run(
    evaluator: &mut Evaluator<'_>,
    top: &[Expr],
    definition: Option<&Definition>,
) -> Outcome<()> {
    // Only a node definition is certain to see the variables of the top scope.
    if definition.is_none_or(|it| matches!(it.kind, DefinitionKind::Node(_))) {
        evaluator.run_statements(top)?;
    }
    let Some(definition) = definition else { return Ok(()) };
    evaluator.enter_undeclared(definition);
    evaluator.scopes.current_mut().local.groups =
        Some(opaque::value("it depends on the host", &[]));
    let defaults = definition.code.parameters().iter().filter_map(|it| it.default.as_ref());
    evaluator.run_statements(defaults.chain(definition.code.statements()))
}

fn contains(outer: Span, inner: Span) -> bool {
    outer.start <= inner.start && inner.end <= outer.end
}

/// Returns what is known of a string, if it was the same each time.
fn only_pattern<'v>(mut values: impl Iterator<Item = &'v Value>) -> Option<Pattern> {
    let first = values.next()?;
    let pattern = opaque::pattern(first).filter(|it| it.to_string().len() <= MAX_BYTES)?;
    values.all(|other| other == first).then_some(pattern)
}

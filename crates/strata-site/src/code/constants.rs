//! Fills in the variables of keys and class names where one manifest determines them.
//!
//! ```puppet
//! $prefix = "${module_name}::tls"     # in the module `web`
//! $role = lookup('role')
//! lookup("${prefix}::key")            # becomes the literal key `web::tls::key`
//! include "role::${role}"             # becomes `role::`, and the value of the key `role`
//! ```
//!
//! Assignments are applied in the order of the text. One in conditional code makes its variable unknown.

use hashbrown::HashMap;
use strata_diagnostics::{SourceFile, Span};
use strata_puppet::{Assignment, Lookup, Owner, Part, Pattern, Signatures};

/// A longer value counts as computed. Each assignment could double the length.
const MAX_BYTES: usize = 256;

/// Marks a [`Part::Variable`] that stands for the value of a key. No variable has a space.
const LOOKUP: &str = "lookup ";

/// The value of each variable, and the address from which it has that value.
#[derive(Default)]
struct Constants(HashMap<(Owner, String), (u32, Pattern)>);

/// Returns the key whose value a variable of a pattern stands for.
pub(crate) fn looked_up_key(variable: &str) -> Option<&str> {
    variable.strip_prefix(LOOKUP)
}

pub(super) fn fill_in(found: &mut Signatures, source: &SourceFile, module: Option<&str>) {
    let keys = found.lookups.iter().map(|call| &call.key);
    let classes = found.declarations.iter().map(|declaration| &declaration.class);
    if keys.chain(classes).all(|pattern| pattern.as_literal().is_some()) {
        return;
    }
    let calls: HashMap<_, _> =
        found.lookups.iter().filter_map(|it| plain_call(source, it)).collect();
    let mut constants = Constants::built_in(found, module);
    for Assignment { name, span, context, value, .. } in &found.assignments {
        let value = if context.conditional {
            Part::Computed.into()
        } else if let Some(call) = calls.get(&span.end) {
            call.clone().into()
        } else {
            constants.apply(value, context.owner, *span)
        };
        constants.0.insert((context.owner, name.clone()), (span.end, value));
    }
    for declaration in &mut found.declarations {
        let Span { start, end } = declaration.span;
        // As in `include "role::${lookup('role')}"`.
        if let [prefix @ Part::Literal(_), Part::Computed] = declaration.class.parts()
            && let Some(call) = (start..end).take(MAX_BYTES).find_map(|at| calls.get(&at))
        {
            declaration.class = Pattern::from_iter([prefix.clone(), call.clone()]);
        }
        declaration.class =
            constants.apply(&declaration.class, declaration.context.owner, declaration.span);
    }
    // A lookup does not know its owner, but most files have only one.
    let owner = match (found.classes.len(), found.defined_types.len() + found.nodes.len()) {
        (0, 0) => Owner::Top,
        (1, 0) if module.is_some() => Owner::Class(0),
        _ => Owner::Other,
    };
    for call in found.lookups.iter_mut().filter(|call| !call.inline) {
        call.key = constants.apply(&call.key, owner, call.span);
    }
}

impl Constants {
    fn built_in(found: &Signatures, module: Option<&str>) -> Self {
        let mut all = Self::default();
        let mut set = |owner, name: &str, value: Option<&str>| {
            let value = value.map_or(Part::Computed, |text| Part::Literal(text.to_owned()));
            all.0.insert((owner, name.to_owned()), (0, value.into()));
        };
        set(Owner::Other, "module_name", module);
        for (owner, class) in (0..).map(Owner::Class).zip(&found.classes) {
            set(owner, "module_name", module);
            set(owner, "name", Some(&class.name));
            set(owner, "title", Some(&class.name));
            for parameter in &class.parameters {
                set(owner, &parameter.name, None);
            }
        }
        all
    }

    /// Replaces the variables of a pattern that is written at `at`.
    fn apply(&self, pattern: &Pattern, owner: Owner, at: Span) -> Pattern {
        let mut parts = Vec::new();
        for part in pattern.parts() {
            let Part::Variable(path) = part else {
                parts.push(part.clone());
                continue;
            };
            let name = path.split('.').next().unwrap_or(path);
            match self.get(owner, name) {
                Some((from, value)) if *from <= at.start && name == path && is_short(value) => {
                    parts.extend_from_slice(value.parts());
                }
                Some(_) => parts.push(Part::Computed),
                // The manifest does not set it, so it may be a fact.
                None => parts.push(part.clone()),
            }
        }
        parts.into_iter().collect()
    }

    fn get(&self, owner: Owner, name: &str) -> Option<&(u32, Pattern)> {
        let own = self.0.get(&(owner, name.to_owned()));
        // A node definition also sees the top scope of its file.
        if own.is_none() && matches!(owner, Owner::Node(_)) {
            return self.0.get(&(Owner::Top, name.to_owned()));
        }
        own
    }
}

fn is_short(value: &Pattern) -> bool {
    let length = |part: &Part| match part {
        Part::Literal(text) | Part::Variable(text) => text.len(),
        _ => 1,
    };
    value.parts().len() <= MAX_BYTES && value.parts().iter().map(length).sum::<usize>() <= MAX_BYTES
}

/// Recognizes `$name = lookup('key')` and `${lookup('key')}`, if nothing is done to the result.
/// Returns the address after `$name` or of `${`, and the part that stands for the result.
fn plain_call(source: &SourceFile, call: &Lookup) -> Option<(u32, Part)> {
    if !matches!(&*call.function, "lookup" | "hiera") {
        return None;
    }
    let key = call.key.as_literal()?;
    let (before, rest) =
        source.text().split_at_checked((call.span.start - source.base()) as usize)?;
    let arguments =
        rest.strip_prefix(&call.function)?.strip_prefix('(')?.strip_prefix(['\'', '"'])?;
    // A nested call among the arguments ends the attempt.
    let after = arguments[arguments.find(['(', ')'])?..].strip_prefix(')')?.trim_start();
    let before = before.strip_suffix("${").or_else(|| before.trim_end().strip_suffix('='))?;
    // Anything else, such as `.downcase` or `[0]`, changes the result.
    let ends = after.starts_with(|c: char| c.is_alphabetic() || matches!(c, '$' | '}' | '#' | ';'));
    if !ends {
        return None;
    }
    let address = source.base() + before.trim_end().len() as u32;
    Some((address, Part::Variable(format!("{LOOKUP}{key}"))))
}

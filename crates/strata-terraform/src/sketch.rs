//! Stand-ins for unknown values, with which a text can be rendered for people.
//!
//! `templatefile("boot.sh", { db = aws_db_instance.main.address })` is unknown as a whole. In a *sketch*, the
//! attribute is the string `${aws_db_instance.main.address}`, so the lines of the template appear. A condition
//! may take the wrong branch for such a string. So a sketch proves a change only if the text shows every stand-in.

use std::collections::BTreeSet;

use strata_value::{Key, Map, Step, Value};

use crate::instances::collected;
use crate::resolve::Object;
use crate::state::{Node, View};
use crate::{Expression, replace_unknown};

/// A higher constant index fails in a sketch.
const MAX_INDEX: usize = 15;

pub(crate) fn stand_in(address: &str) -> Value {
    Value::string(format!("${{{address}}}"))
}

impl View<'_> {
    /// Gives a stand-in to each unknown part of a variable that a unit takes from one source, such as an output.
    pub(crate) fn with_stand_ins_for_traces(self, node: Node, value: &Value) -> Value {
        replace_unknown(value, &mut |path, unknown| {
            let trace = self.configuration.trace_of(node, path).unwrap_or_default();
            match &trace.causes[..] {
                [only] => stand_in(&only.address).at(unknown.origin()).marked(unknown.marks()),
                _ => unknown.clone(),
            }
        })
    }

    /// Returns a block whose instances have the attributes that an expression may read.
    pub(crate) fn sketch(self, block: Node, object: &Object<'_>, expression: &Expression) -> Value {
        let Some(instances) = self.state.instances.get(&block) else { return Value::dynamic() };
        let skipped = object.steps + usize::from(self.is_repeated(block));
        let mut paths = Vec::new();
        for reference in &expression.references {
            let names = (0..object.steps).map_while(|at| reference.name(at));
            if [reference.root].into_iter().chain(names).eq(object.address.iter().copied()) {
                paths.extend(reference.steps.get(skipped..).map(<[Step]>::to_vec));
            }
        }
        // After a computed index or in a loop, an attribute is part of no reference.
        for after_dot in expression.source_at(&[]).split('.').skip(1) {
            let name = after_dot.split(|c: char| !c.is_alphanumeric() && c != '_').next();
            paths.extend(name.map(|it| vec![Step::Key(Key::new(it))]));
        }
        let paths: Vec<_> = paths.iter().map(Vec::as_slice).collect();
        let address = self.state.address(block);
        let values = instances
            .iter()
            .map(|it| (it.key, with_parts(&format!("{address}{}", it.key), &paths)));
        let switch = self.state.block(self.configuration, block).and_then(|it| it.switch.as_ref());
        collected(switch, values.collect())
    }
}

/// Builds the smallest value that has a stand-in at the end of each path.
fn with_parts(address: &str, paths: &[&[Step]]) -> Value {
    let below = |step: Step| -> Vec<_> {
        paths.iter().filter_map(|path| path.strip_prefix(&[step])).collect()
    };
    let mut names = BTreeSet::new();
    let mut last_index = None;
    for step in paths.iter().filter_map(|path| path.first()) {
        match step {
            Step::Key(name) => names.extend(name.as_str()),
            Step::Index(index) => last_index = last_index.max(Some(MAX_INDEX.min(*index))),
        }
    }
    if !names.is_empty() {
        let attribute = |name| {
            let key = Key::new(name);
            (key, with_parts(&format!("{address}.{name}"), &below(Step::Key(key))))
        };
        return Value::object(names.into_iter().map(attribute).collect::<Map>());
    }
    let Some(last) = last_index else { return stand_in(address) };
    let element = |index| with_parts(&format!("{address}[{index}]"), &below(Step::Index(index)));
    Value::tuple((0..=last).map(element).collect::<Vec<_>>())
}

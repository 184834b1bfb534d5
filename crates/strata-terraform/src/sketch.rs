//! Stand-ins for unknown values, with which a text can be rendered for people.
//!
//! `templatefile("boot.sh", { db = aws_db_instance.main.address })` is unknown as a whole. In a *sketch*, the
//! attribute is the string `${aws_db_instance.main.address}`, so the lines of the template appear. A condition
//! may take the wrong branch for such a string. So a sketch proves a change only if the text shows every stand-in.

use std::collections::{BTreeMap, BTreeSet};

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
            let start = [reference.root].into_iter().chain(names);
            if start.zip(object.address).all(|(own, name)| own == *name) {
                paths.push(reference.steps.get(skipped..).unwrap_or_default().to_vec());
            }
        }
        // After a computed index or in a loop, an attribute is part of no reference.
        if paths.is_empty() || paths.iter().any(Vec::is_empty) {
            let mut names = BTreeSet::new();
            for after_dot in expression.source_at(&[]).split('.').skip(1) {
                names.extend(after_dot.split(|c: char| !c.is_alphanumeric() && c != '_').next());
            }
            paths.extend(names.into_iter().map(|name| vec![Step::Key(Key::new(name))]));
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
    let mut by_name: BTreeMap<&str, Vec<&[Step]>> = BTreeMap::new();
    let mut by_index: Vec<Vec<&[Step]>> = Vec::new();
    for path in paths {
        match path {
            [Step::Key(name), rest @ ..] => {
                by_name.entry(name.as_str().unwrap_or_default()).or_default().push(rest);
            }
            [Step::Index(index), rest @ ..] => {
                by_index.resize(by_index.len().max(MAX_INDEX.min(*index) + 1), Vec::new());
                if let Some(below) = by_index.get_mut(*index) {
                    below.push(rest);
                }
            }
            [] => {}
        }
    }
    if !by_name.is_empty() {
        let mut attributes = Vec::new();
        for (name, below) in by_name {
            attributes.push((Key::new(name), with_parts(&format!("{address}.{name}"), &below)));
        }
        return Value::object(Map::from_iter(attributes));
    }
    if by_index.is_empty() {
        return stand_in(address);
    }
    let mut elements = Vec::new();
    for (index, below) in by_index.iter().enumerate() {
        elements.push(with_parts(&format!("{address}[{index}]"), below));
    }
    Value::tuple(elements)
}

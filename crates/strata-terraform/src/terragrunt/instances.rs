//! Repeats a `dependency`, a `unit` or a `stack` that has an `expansion` block (Terragrunt, "`expansion`").

use strata_diagnostics::Diagnostics;
use strata_value::{Key, Map, Type, Value, convert};

use super::file::{Block, error};
use super::frame::Frame;
use crate::configuration::object;
use crate::items::iterators;
use crate::limits::MAX_COMPONENTS;

/// The frames in which a block is evaluated.
pub(super) enum Instances {
    /// The block has no `expansion`.
    One,
    /// Each frame has `each` or `count`.
    ByKey(Vec<(Key, Frame)>),
    /// The collection or the number is this unknown value.
    Unknown(Value),
}

impl Frame {
    pub(super) fn instances(&self, block: &Block) -> Result<Instances, Diagnostics> {
        let Some(expansion) = &block.expansion else { return Ok(Instances::One) };
        let invalid = |message: &str| Diagnostics::from(error(message).at(block.span, ""));
        let [(name, code)] = &expansion.attributes[..] else {
            return Err(invalid("an `expansion` needs either `for_each` or `count`"));
        };
        let written = self.value(code)?;
        let (value, _) = written.unmark();
        if !value.is_known() {
            return Ok(Instances::Unknown(written));
        }
        let mut variables = Vec::new();
        if name.as_str() == Some("count") {
            let count = convert(&value, &Type::Number).ok().and_then(|number| number.as_int());
            let Some(count) = count.and_then(|it| usize::try_from(it).ok()) else {
                return Err(invalid("`count` must be a whole number"));
            };
            for index in (0..).take(count.min(MAX_COMPONENTS + 1)).map(Value::count) {
                variables.push((index.clone(), "count", object([("index", index)])));
            }
        } else if matches!(value.ty(), Type::List(_) | Type::Tuple(_)) {
            return Err(invalid("`for_each` must be a set or a map; wrap a list in `toset`"));
        } else {
            let Some(all) = iterators(&value, &code.expression)? else {
                return Ok(Instances::Unknown(written));
            };
            for each in all {
                variables.push((each.member("key").cloned().unwrap_or(Value::NULL), "each", each));
            }
        }
        if variables.len() > MAX_COMPONENTS {
            return Err(invalid(&format!("the block has more than {MAX_COMPONENTS} instances")));
        }

        let mut instances = Vec::new();
        for (key, name, variable) in variables {
            let key = convert(&key, &Type::String).ok();
            let Some(key) = key.as_ref().and_then(Value::as_str) else {
                return Err(invalid("a key of `for_each` must be a string or a number"));
            };
            let mut frame = self.clone();
            frame.define(name, variable);
            instances.push((Key::new(key), frame));
        }
        Ok(Instances::ByKey(instances))
    }

    /// Evaluates something for each instance of a block. An expanded block gives an object with their keys.
    pub(super) fn for_instances(
        &self,
        block: &Block,
        mut evaluate: impl FnMut(&Self) -> Result<Value, Diagnostics>,
    ) -> Result<Value, Diagnostics> {
        match self.instances(block)? {
            Instances::One => evaluate(self),
            Instances::Unknown(value) => Ok(value),
            Instances::ByKey(frames) => {
                let values = frames.iter().map(|(key, frame)| Ok((*key, evaluate(frame)?)));
                values.collect::<Result<Map, _>>().map(Value::object)
            }
        }
    }
}

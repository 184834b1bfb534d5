//! Hides what a module declares as secret, in the value of a whole file.

use std::collections::HashMap;

use strata_diagnostics::SourceMap;
use strata_files::Files;
use strata_value::{Key, Kind, Marks, Type, Value, convert};

use crate::EPHEMERAL;
use crate::declarations::Declarations;

/// The types of blocks that can be secret, and the attribute that holds the value. `local` is Packer's.
const HOLDERS: [(&str, &str); 3] =
    [("variable", "default"), ("output", "value"), ("local", "expression")];

/// The variables and outputs that are `sensitive` or `ephemeral`.
///
/// A reference to such a variable is marked anyway. But a file also has the values where they are
/// written: as a default, in an output or in a `.tfvars` file.
#[derive(Debug, Default)]
pub struct Secrets {
    /// By the type and the label of the block.
    marks: HashMap<(Key, Key), Marks>,
}

impl Secrets {
    /// Reads the declarations of the module in `directory`, as far as its files are valid.
    pub fn of_module(files: &dyn Files, directory: &str) -> Self {
        let (declared, _errors) = Declarations::read(files, directory, &SourceMap::default());
        let variables = declared.variables.iter().map(|(name, it)| ("variable", name, it.marks));
        let outputs = declared.outputs.iter().map(|(name, it)| ("output", name, it.marks));
        let mut secrets = Self::default();
        for (block_type, name, marks) in variables.chain(outputs) {
            secrets.marks.insert((Key::new(block_type), Key::new(name)), marks);
        }
        secrets
    }

    /// Marks the values in a file of blocks, which are nested under their types and labels.
    ///
    /// A block is secret if it says so itself, or if another file of the module overrides it so.
    #[must_use]
    pub fn mark_blocks(&self, file: &Value) -> Value {
        replace_entries(file, &|block_type, blocks| {
            let holder = HOLDERS.iter().find(|(name, _)| block_type.as_str() == Some(name));
            let Some((_, attribute)) = holder else { return blocks.clone() };
            replace_entries(blocks, &|label, body| {
                let marks = self.declared(block_type, label) | own_marks(body);
                replace_entries(body, &|name, value| {
                    // The type of an object can have defaults too.
                    let has_defaults = value.as_str().is_some_and(|it| it.contains("optional("));
                    let is_holder = name.as_str() == Some(attribute)
                        || name.as_str() == Some("type") && has_defaults;
                    value.clone().marked(if is_holder { marks } else { Marks::NONE })
                })
            })
        })
    }

    /// Marks the values in a file that assigns variables.
    #[must_use]
    pub fn mark_assignments(&self, file: &Value) -> Value {
        let variable = Key::new("variable");
        replace_entries(file, &|name, value| value.clone().marked(self.declared(variable, name)))
    }

    fn declared(&self, block_type: Key, label: Key) -> Marks {
        self.marks.get(&(block_type, label)).copied().unwrap_or(Marks::NONE)
    }
}

/// Returns the mark that an attribute of a block turns on or off.
pub(crate) fn mark_of_flag(name: &str) -> Option<Marks> {
    match name {
        "sensitive" => Some(Marks::SENSITIVE),
        "ephemeral" => Some(EPHEMERAL),
        _ => None,
    }
}

/// Whether the value of such an attribute hides. Only a plain no does not.
pub(crate) fn hides(flag: &Value) -> bool {
    convert(flag, &Type::Bool).ok().and_then(|flag| flag.as_bool()) != Some(false)
}

fn own_marks(body: &Value) -> Marks {
    let mut marks = Marks::NONE;
    for part in body.as_seq().into_iter().flatten() {
        marks |= own_marks(part);
    }
    for entry in body.as_map().into_iter().flatten() {
        if let Some(mark) = entry.key.as_str().and_then(mark_of_flag)
            && hides(&entry.value)
        {
            marks |= mark;
        }
    }
    marks
}

/// Replaces the values of an object. A tuple stands for repeated blocks, and each of its objects is changed.
fn replace_entries(value: &Value, replace: &dyn Fn(Key, &Value) -> Value) -> Value {
    match value.kind() {
        Kind::Object(map) => Value::object(map.map_values(|_, it| replace(it.key, &it.value))),
        Kind::Tuple(parts) => {
            Value::tuple(parts.iter().map(|it| replace_entries(it, replace)).collect::<Vec<_>>())
        }
        _ => value.clone(),
    }
}

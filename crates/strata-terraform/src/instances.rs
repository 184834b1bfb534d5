//! Turns `count`, `for_each` and `enabled` into the instances of a block.

use std::fmt;

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_value::{Key, Kind, Map, Step, Type, Value, convert};

use crate::blocks::Switch;
use crate::configuration::object;
use crate::limits::MAX_INSTANCES;

/// One instance of a resource or of a module call.
#[derive(Clone, Debug)]
pub(crate) struct Instance {
    pub(crate) key: InstanceKey,
    /// `count` or `each`.
    pub(crate) names: Map,
    /// For a call of a local module, the position of its frame.
    pub(crate) frame: Option<usize>,
}

/// It displays as the end of an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InstanceKey {
    Only,
    Index(usize),
    Name(Key),
    /// Stands for any number of instances, because the switch is unknown.
    Unknown,
}

impl fmt::Display for InstanceKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Only => Ok(()),
            Self::Index(index) => write!(f, "[{index}]"),
            Self::Name(name) => {
                f.write_str("[")?;
                strata_value::json::write_string(name.as_str().unwrap_or_default(), f)?;
                f.write_str("]")
            }
            Self::Unknown => f.write_str("[*]"),
        }
    }
}

impl InstanceKey {
    /// The step from the value of the block to that of the instance.
    pub(crate) const fn step(self) -> Option<Step> {
        match self {
            Self::Index(index) => Some(Step::Index(index)),
            Self::Name(name) => Some(Step::Key(name)),
            Self::Only | Self::Unknown => None,
        }
    }
}

impl Instance {
    pub(crate) fn only() -> Self {
        Self { key: InstanceKey::Only, names: Map::default(), frame: None }
    }

    /// Returns an instance that stands for any that a switch can make.
    pub(crate) fn any(switch: Option<&Switch>) -> Self {
        let key = InstanceKey::Unknown;
        match switch {
            Some(Switch::Count(_)) => Self::counted(key, Value::unknown_of(Type::Number)),
            Some(Switch::ForEach(_)) => Self::any_element(),
            Some(Switch::Enabled(_)) | None => Self { key, ..Self::only() },
        }
    }

    fn any_element() -> Self {
        Self::of_element(InstanceKey::Unknown, Value::unknown_of(Type::String), Value::dynamic())
    }

    fn counted(key: InstanceKey, index: Value) -> Self {
        let names = [(Key::new("count"), object([("index", index)]))].into_iter().collect();
        Self { key, names, frame: None }
    }

    fn of_element(key: InstanceKey, name: Value, value: Value) -> Self {
        let names = [(Key::new("each"), iterator(name, value))].into_iter().collect();
        Self { key, names, frame: None }
    }

    /// Whether a step into the value of the block leads to this instance.
    pub(crate) fn is_at(&self, step: Step) -> bool {
        match (self.key, step) {
            (InstanceKey::Index(own), Step::Index(index)) => own == index,
            (InstanceKey::Index(own), Step::Key(name)) => name.to_string() == own.to_string(),
            (InstanceKey::Name(own), Step::Key(name)) => own == name,
            (InstanceKey::Name(own), Step::Index(index)) => own.to_string() == index.to_string(),
            _ => false,
        }
    }
}

/// Returns the value of `each`, or of the iterator of a `dynamic` block.
pub(crate) fn iterator(key: Value, value: Value) -> Value {
    object([("key", key), ("value", value)])
}

/// Lists the instances for the value of a switch (Terraform, "Meta-arguments").
pub(crate) fn instances(switch: &Switch, value: &Value) -> Result<Vec<Instance>, Diagnostics> {
    let invalid = |rule: &str, hint: &str| -> Diagnostics {
        Diagnostic::error("module-instances", format!("`{}` must {rule}", switch.name()))
            .at(switch.expression().span, "")
            .hint(hint.to_owned())
            .into()
    };
    let (plain, marks) = value.unmark();
    match switch {
        Switch::Count(_) | Switch::Enabled(_) if !plain.is_known() => {
            Ok(vec![Instance::any(Some(switch))])
        }
        Switch::Count(expression) => {
            let number = convert(&plain, &Type::Number).ok().and_then(|it| it.as_int());
            let count = number.and_then(|it| usize::try_from(it).ok()).ok_or_else(|| {
                invalid(
                    "be a whole number that is not negative",
                    "for a switch, write `var.on ? 1 : 0`",
                )
            })?;
            check_number(count, expression.span)?;
            let instance =
                |(at, index)| Instance::counted(InstanceKey::Index(at), Value::count(index));
            Ok((0..count).zip(0..).map(instance).collect())
        }
        Switch::Enabled(_) => match convert(&plain, &Type::Bool).ok().and_then(|it| it.as_bool()) {
            Some(true) => Ok(vec![Instance::only()]),
            Some(false) => Ok(Vec::new()),
            None => {
                Err(invalid("be `true` or `false`", "compare the value, as in `var.name != null`"))
            }
        },
        Switch::ForEach(_) if !marks.is_empty() => Err(invalid(
            "not be sensitive, because its keys become addresses",
            "iterate over `nonsensitive(keys(…))` if the keys are no secret",
        )),
        Switch::ForEach(_) => elements(&plain).ok_or_else(|| {
            invalid("be a map, or a set of strings", "for a list, write `toset(…)`")
        }),
    }
}

fn elements(collection: &Value) -> Option<Vec<Instance>> {
    let instance = |name: Key, value: &Value| {
        Instance::of_element(InstanceKey::Name(name), name.to_value(), value.clone())
    };
    match collection.kind() {
        Kind::Map(map) | Kind::Object(map) => {
            Some(map.sorted().into_iter().map(|it| instance(it.key, &it.value)).collect())
        }
        Kind::Set(all) if !collection.contains_unknown() => {
            all.iter().map(|it| Some(instance(Key::new(it.as_str()?), it))).collect()
        }
        Kind::Set(_) | Kind::Unknown(_) => Some(vec![Instance::any_element()]),
        _ => None,
    }
}

/// Returns the value of a whole block: a tuple for `count`, an object for `for_each`, or else its one instance.
pub(crate) fn collected(switch: Option<&Switch>, values: Vec<(InstanceKey, Value)>) -> Value {
    let name = |(key, value)| match key {
        InstanceKey::Name(name) => Some((name, value)),
        _ => None,
    };
    match switch {
        _ if values.iter().any(|(key, _)| *key == InstanceKey::Unknown) => Value::dynamic(),
        Some(Switch::Count(_)) => {
            Value::tuple(values.into_iter().map(|it| it.1).collect::<Vec<_>>())
        }
        Some(Switch::ForEach(_)) => {
            Value::object(values.into_iter().filter_map(name).collect::<Map>())
        }
        Some(Switch::Enabled(_)) | None => values.into_iter().next().map_or(Value::NULL, |it| it.1),
    }
}

pub(crate) fn check_number(instances: usize, span: Span) -> Result<(), Diagnostics> {
    if instances <= MAX_INSTANCES {
        return Ok(());
    }
    let message = format!("the module has more than {MAX_INSTANCES} instances");
    Err(Diagnostic::error("module-limit", message)
        .at(span, "")
        .hint("check the numbers in `count` and `for_each`")
        .into())
}

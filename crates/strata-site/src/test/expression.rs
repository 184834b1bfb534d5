//! The conditions in `where` and `assert`.
//!
//! A condition is evaluated once for all hosts that agree on the facts and the keys that it names.

use std::cell::RefCell;

use strata_expr::{Environment, ExprError, Reference, Signature, Stage, Type};
use strata_hiera::{DECRYPTED, Dialect, LookupKey};
use strata_value::{Capsule, CapsuleData, Key, Map, Marks, Value};

use super::{Observed, Problem};
use crate::hosts::{Column, Columns, by_columns};
use crate::question::FleetQuestion;
use crate::secrets::marks::{redacted, replace_leaves};
use crate::select::{Condition, OPTIONAL_FACTS, variables};
use crate::{Fleet, HostId, Location, State, parallel};

const LOOKUP: &str = "lookup";

pub(super) struct Expression {
    pub location: Location,
    text: String,
    condition: Condition,
    dialect: Dialect,
    variables: Vec<Variable>,
    pub keys: Vec<LookupKey>,
    /// Whether it may read more than `variables` and `keys`.
    is_dynamic: bool,
}

/// A variable, and the field if only that is read.
type Variable = (Key, Option<Key>);

/// The hosts as conditions see them.
pub(super) struct Subjects<'f> {
    pub fleet: &'f Fleet,
    variables: Vec<Map>,
    columns: Columns,
}

pub(super) enum Truth {
    Holds,
    /// The problem has an error if the condition cannot be evaluated.
    Fails(Problem),
    Unknown,
}

/// One evaluation for one host.
struct Evaluation<'e> {
    expression: &'e Expression,
    subjects: &'e Subjects<'e>,
    questions: &'e [FleetQuestion<'e>],
    host: HostId,
    /// Each lookup so far, and whether its key is secret.
    lookups: RefCell<Vec<(String, State, bool)>>,
}

impl Expression {
    pub(super) fn new(
        text: &str,
        may_look_up: bool,
        location: Location,
        dialect: Dialect,
    ) -> Result<Self, ExprError> {
        let names = Condition::names().function(Signature {
            name: LOOKUP.to_owned(),
            parameters: vec![Type::String, Type::Any],
            required: 1,
            variadic: false,
            result: Type::Any,
        });
        let condition =
            Condition::new(text, &names).map_err(|error| without_literal(error, text))?;
        let (mut variables, mut keys, mut is_dynamic) =
            (Vec::new(), Vec::new(), text.contains("$env"));
        for reference in condition.program.references() {
            match reference {
                Reference::Variable { name, field, .. } => variables.push((name, field)),
                Reference::Call { range, .. } if !may_look_up => {
                    let message = "`where` cannot look up keys".to_owned();
                    let hint =
                        Some("select hosts by their facts, and check keys in `assert`".to_owned());
                    return Err(ExprError { stage: Stage::Type, message, range, hint });
                }
                Reference::Call { argument: None, .. } => is_dynamic = true,
                Reference::Call { argument: Some(key), range, .. } => {
                    keys.push(LookupKey::parse(&key.to_string(), dialect).map_err(|error| {
                        ExprError {
                            stage: Stage::Type,
                            message: error.message,
                            range,
                            hint: error.hint,
                        }
                    })?);
                }
            }
        }
        let text = text.trim().to_owned();
        Ok(Self { location, text, condition, dialect, variables, keys, is_dynamic })
    }

    /// Divides hosts into groups with the same result.
    pub(super) fn evaluate(
        &self,
        subjects: &Subjects<'_>,
        hosts: &[HostId],
    ) -> Vec<(Vec<HostId>, Truth)> {
        let question = |key| FleetQuestion::new(subjects.fleet, key, None);
        let questions: Vec<_> = self.keys.iter().map(question).collect();
        let groups = if self.is_dynamic {
            hosts.iter().map(|host| vec![*host]).collect()
        } else {
            let variables = self.variables.iter().map(|variable| subjects.column(*variable));
            by_columns(hosts, variables.chain(questions.iter().map(FleetQuestion::column)))
        };
        let evaluate = |hosts: Vec<HostId>| {
            let (expression, host, lookups) = (self, hosts[0], RefCell::default());
            (hosts, Evaluation { expression, subjects, questions: &questions, host, lookups }.run())
        };
        groups.into_iter().map(evaluate).collect()
    }
}

impl<'f> Subjects<'f> {
    pub(super) fn new(fleet: &'f Fleet) -> Self {
        let hosts: Vec<_> = (0..).zip(fleet.hosts()).collect();
        let variables =
            parallel::map(&hosts, |(id, host)| variables(host, fleet.tree(*id).environment()));
        Self { fleet, variables, columns: Columns::default() }
    }

    fn column(&self, (name, field): Variable) -> Column {
        let value = |variables: &'_ Map| {
            let whole = variables.get(name)?;
            field.zip(whole.as_map()).map_or(Some(whole), |(field, map)| map.get(field)).cloned()
        };
        self.columns.get(&format!("{name} {field:?}"), || self.variables.iter().map(value))
    }
}

impl Evaluation<'_> {
    fn run(self) -> Truth {
        let result = self.expression.condition.holds(&self);
        if result == Ok(true) {
            return Truth::Holds;
        }
        let lookups = self.lookups.into_inner();
        if lookups.iter().any(|(_, state, _)| *state == State::Unknown) {
            return Truth::Unknown;
        }
        // A branch that did not run may quote a secret too.
        let reads_secret = lookups
            .iter()
            .any(|(_, state, is_secret)| *is_secret || state.has_secret())
            || self.questions.iter().any(|it| it.is_secret() || it.state(self.host).has_secret());
        let sources = self.subjects.fleet.tree(self.host).sources();
        let observed = |(key, state, _): (String, State, bool)| Observed {
            key,
            locations: state.locations(sources),
            state: state.map(redacted),
        };
        let facts = lookups.is_empty().then(|| OPTIONAL_FACTS.to_owned());
        Truth::Fails(Problem::Condition {
            text: (!reads_secret).then(|| self.expression.text.clone()),
            error: result.err().map(|error| (error.message, error.hint.or(facts))),
            lookups: lookups.into_iter().map(observed).collect(),
        })
    }

    fn look_up(&self, key: &Value, default: Option<&Value>) -> Result<Value, String> {
        let text = key.as_str().ok_or("the key must be a string that is not secret")?;
        let known = self.expression.keys.iter().position(|key| key.as_str() == text);
        let question = if let Some(at) = known {
            &self.questions[at]
        } else {
            let key = LookupKey::parse(text, self.expression.dialect).map_err(|it| it.message)?;
            &FleetQuestion::new(self.subjects.fleet, &key, None)
        };
        let state = question.state(self.host);
        let mut lookups = self.lookups.borrow_mut();
        if !lookups.iter().any(|(seen, ..)| seen == text) {
            lookups.push((text.to_owned(), state.clone(), question.is_secret()));
        }
        match (state, default) {
            (State::Value(value), _) => Ok(opaque(&value)),
            (State::Missing, Some(default)) => Ok(default.clone()),
            (State::Missing, None) => Err(format!("the key `{text}` was not found")),
            _ => Err(format!("cannot look up `{text}`")),
        }
    }
}

impl Environment for Evaluation<'_> {
    fn variable(&self, name: Key) -> Option<&Value> {
        self.subjects.variables[self.host as usize].get(name)
    }

    fn variables(&self) -> Map {
        self.subjects.variables[self.host as usize].clone()
    }

    fn call(&self, function: &str, arguments: &[Value]) -> Option<Result<Value, String>> {
        let key = arguments.first().filter(|_| function == LOOKUP)?;
        Some(self.look_up(key, arguments.get(1)))
    }
}

/// Keeps an error from quoting something that a key's value is compared with, which may be a secret.
fn without_literal(error: ExprError, text: &str) -> ExprError {
    let (before, rest) = text.split_at_checked(error.range.start).unwrap_or_default();
    let is_quoted = error.stage == Stage::Syntax
        && rest.starts_with(|c: char| c.is_ascii_digit() || "\"'`".contains(c));
    if !text.contains(LOOKUP) || !is_quoted && !before.trim_end().ends_with('=') {
        return error;
    }
    let hint = "check the quotes of the value, and the operator before it";
    ExprError {
        message: "invalid or unexpected value".to_owned(),
        hint: Some(hint.to_owned()),
        ..error
    }
}

/// Makes ciphertext something other than a string, so that no condition takes it for the secret.
fn opaque(value: &Value) -> Value {
    if !value.all_marks().contains(DECRYPTED) {
        return value.clone();
    }
    let (inner, marks) = value.unmark();
    if let Some(text) = inner.as_str() {
        let data = CapsuleData::Text(text.into());
        return Value::capsule(Capsule { type_name: "an encrypted value", data })
            .marked(Marks::SENSITIVE);
    }
    replace_leaves(&inner, |leaf| leaf.contains_marks().then(|| opaque(leaf))).marked(marks)
}

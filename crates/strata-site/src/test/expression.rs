//! Compiles and evaluates the conditions in the `where` and `assert` of a test. They are written in Expr.
//!
//! A condition is evaluated once for all hosts that agree on the facts and the keys that it names.
//! `facts.role != "web" or lookup("port") == 443` reads one fact and one key. With three roles, and one
//! host that has its own `port`, four evaluations decide it for any number of hosts.

use std::cell::RefCell;
use std::ops::Range;

use strata_expr::{Environment, ExprError, Reference, Signature, Stage, Type};
use strata_lookup::{Dialect, LookupKey};
use strata_value::{Key, Map, Value};

use super::{Observed, Problem, Test, opaque};
use crate::AnyFleet;
use crate::fleet::asked::Asked;
use crate::model::hosts::{Column, Columns, by_columns};
use crate::model::marks::redacted;
use crate::model::select::{Condition, OPTIONAL_FACTS, variables};
use crate::model::{HostId, Location, State, parallel};
use crate::secrets::content;

const LOOKUP: &str = "lookup";
pub(super) const RESOURCES: &str = "resources";

/// Answers a call of `resources`, with or without a type.
type Resources<'r> = &'r dyn Fn(Option<&str>) -> Value;

pub(super) struct Expression {
    pub location: Location,
    text: String,
    pub condition: Condition,
    variables: Vec<Variable>,
    pub keys: Vec<LookupKey>,
    /// Whether it may read more than `variables` and `keys`.
    is_dynamic: bool,
    pub reads_resources: bool,
}

/// The setting of a test that a condition is in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Clause {
    Where,
    Assert,
}

/// A variable that a condition reads, such as `facts`.
#[derive(Clone, Copy)]
struct Variable {
    name: Key,
    /// The field, such as `role`, if only that is read.
    field: Option<Key>,
}

/// The hosts as conditions see them.
pub(super) struct Subjects<'f> {
    pub fleet: &'f dyn AnyFleet,
    /// For each host, its `facts`, `trusted`, `name` and `environment`. Empty if its facts cannot be read.
    variables: Vec<Map>,
    /// Whether any host has an environment.
    has_environment: bool,
    columns: Columns,
}

/// The result of a check for a group of hosts.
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
    questions: &'e [Box<dyn Asked + 'e>],
    host: HostId,
    resources: Resources<'e>,
    /// The lookups so far, each key once. A failure shows them.
    lookups: RefCell<Vec<Lookup>>,
}

struct Lookup {
    key: String,
    state: State,
    /// Whether the key is a secret, even if this host has no value for it.
    is_secret: bool,
}

impl Expression {
    pub(super) fn new(
        text: &str,
        clause: Clause,
        location: Location,
        dialect: Dialect,
    ) -> Result<Self, ExprError> {
        let signature = |name: &str, parameters, required| Signature {
            name: name.to_owned(),
            parameters,
            required,
            variadic: false,
            result: Type::Any,
        };
        let names = Condition::names()
            .function(signature(LOOKUP, vec![Type::String, Type::Any], 1))
            .function(signature(RESOURCES, vec![Type::String], 0));
        let condition =
            Condition::new(text, &names).map_err(|error| without_literal(error, text))?;
        let mut variables = Vec::new();
        let mut keys = Vec::new();
        // `$env` is a map of all variables, so the condition may read any of them.
        let mut is_dynamic = text.contains("$env");
        let mut reads_resources = false;
        for reference in condition.program.references() {
            match reference {
                Reference::Variable { name, field, .. } => variables.push(Variable { name, field }),
                Reference::Call { range, .. } if clause == Clause::Where => {
                    let message = "`where` cannot read keys or resources".to_owned();
                    let hint = "select hosts by their facts, and check what they get in `assert`"
                        .to_owned();
                    return Err(ExprError { stage: Stage::Type, message, range, hint: Some(hint) });
                }
                Reference::Call { name, .. } if name.as_str() == Some(RESOURCES) => {
                    reads_resources = true;
                }
                // The key is computed.
                Reference::Call { argument: None, .. } => is_dynamic = true,
                Reference::Call { argument: Some(key), range, .. } => {
                    keys.push(parse_key(&key.to_string(), range, dialect)?);
                }
            }
        }
        let text = text.trim().to_owned();
        Ok(Self { location, text, condition, variables, keys, is_dynamic, reads_resources })
    }

    /// Divides hosts into groups with the same result.
    pub(super) fn evaluate(
        &self,
        subjects: &Subjects<'_>,
        hosts: &[HostId],
    ) -> Vec<(Vec<HostId>, Truth)> {
        let questions = self.questions(subjects);
        let groups = if self.is_dynamic || subjects.fleet.has_samples() {
            hosts.iter().map(|host| vec![*host]).collect()
        } else {
            let variables = self.variables.iter().map(|variable| subjects.column(*variable));
            by_columns(hosts, variables.chain(questions.iter().map(|question| question.column())))
        };
        let mut results = Vec::new();
        for group in groups {
            let truth = self.evaluate_for(subjects, &questions, group[0], &|_| Value::NULL);
            results.push((group, truth));
        }
        results
    }

    /// Prepares the lookups of the keys that it spells out.
    pub(super) fn questions<'f>(&self, subjects: &Subjects<'f>) -> Vec<Box<dyn Asked + 'f>> {
        self.keys.iter().map(|key| subjects.fleet.ask_typed(key)).collect()
    }

    /// Evaluates it for one host. `questions` come from [`Self::questions`].
    pub(super) fn evaluate_for<'e>(
        &'e self,
        subjects: &'e Subjects<'e>,
        questions: &'e [Box<dyn Asked + 'e>],
        host: HostId,
        resources: Resources<'e>,
    ) -> Truth {
        let lookups = RefCell::default();
        Evaluation { expression: self, subjects, questions, host, resources, lookups }.run()
    }
}

impl<'f> Subjects<'f> {
    pub(super) fn new(fleet: &'f dyn AnyFleet, tests: &[Test]) -> Self {
        let mut paths = Vec::new();
        for path in tests.iter().flat_map(Test::fact_paths) {
            if !paths.contains(path) {
                paths.push(path.clone());
            }
        }
        let hosts: Vec<_> = (0..).zip(fleet.hosts()).collect();
        let variables = parallel::map(&hosts, |(id, host)| {
            let environment = fleet.host_environment(*id);
            if !host.is_sample() {
                return variables(host, environment, &paths).unwrap_or_default();
            }
            // A sample gets the facts that it knows.
            let mut known = paths.clone();
            known.retain(|path| host.along(std::slice::from_ref(path)).is_ok());
            variables(host, environment, &known).unwrap_or_default()
        });
        let has_environment = hosts.iter().any(|(id, _)| fleet.host_environment(*id).is_some());
        Self { fleet, variables, has_environment, columns: Columns::default() }
    }

    /// Numbers the hosts by their value of a variable. All conditions share the result.
    fn column(&self, variable: Variable) -> Column {
        let name = format!("{} {:?}", variable.name, variable.field);
        self.columns.get(&name, || self.variables.iter().map(|all| variable.value_in(all)))
    }
}

impl Variable {
    fn value_in(self, variables: &Map) -> Option<&Value> {
        let whole = variables.get(self.name)?;
        match (self.field, whole.as_map()) {
            (Some(field), Some(map)) => map.get(field),
            _ => Some(whole),
        }
    }
}

impl Evaluation<'_> {
    fn run(self) -> Truth {
        let is_unreadable = self.subjects.variables[self.host as usize].is_empty();
        if is_unreadable && (self.expression.is_dynamic || !self.expression.variables.is_empty()) {
            return Truth::Unknown;
        }
        let condition = &self.expression.condition;
        if !condition.is_decided_for(&self.subjects.fleet.hosts()[self.host as usize]) {
            return Truth::Unknown;
        }
        let result = if condition.reads_environment && !self.subjects.has_environment {
            Err(condition.no_environment(self.subjects.fleet.about().noun))
        } else {
            condition.holds(&self)
        };
        if result == Ok(true) {
            return Truth::Holds;
        }
        let lookups = self.lookups.take();
        let needs_unknown =
            result.as_ref().is_err_and(|error| error.message.contains(strata_expr::UNKNOWN));
        if needs_unknown || lookups.iter().any(|lookup| lookup.state == State::Unknown) {
            return Truth::Unknown;
        }
        // A condition on a secret may quote it, even in a branch that did not run.
        let reads_secret =
            lookups.iter().any(|lookup| lookup.is_secret || lookup.state.has_secret())
                || self
                    .questions
                    .iter()
                    .any(|key| key.is_secret() || key.state(self.host).has_secret());
        let is_hidden = reads_secret || content::is_secret(&self.expression.text);
        let text = if is_hidden { None } else { Some(self.expression.text.clone()) };

        let error = result.err().map(|mut error| {
            // Without a lookup, the likely cause is a fact that the host lacks.
            if error.hint.is_none() && lookups.is_empty() && !self.expression.reads_resources {
                error.hint = Some(OPTIONAL_FACTS.to_owned());
            }
            (error.message, error.hint)
        });

        let sources = self.subjects.fleet.sources(self.host);
        let mut observed = Vec::new();
        for Lookup { key, state, .. } in lookups {
            let locations = state.locations(sources);
            let state = state.map(redacted);
            observed.push(Observed { key, state, locations, is_resource: false });
        }
        Truth::Fails(Problem::Condition { text, error, lookups: observed, resources: Vec::new() })
    }

    /// Answers a call of `lookup`, and records it.
    fn look_up(&self, key: &Value, default: Option<&Value>) -> Result<Value, String> {
        let text = key.as_str().ok_or("the key must be a string that is not secret")?;
        let known = self.expression.keys.iter().position(|key| key.as_str() == text);
        let question = if let Some(at) = known {
            &self.questions[at]
        } else {
            let key = self.subjects.fleet.typed_key(text).map_err(|error| error.message)?;
            &self.subjects.fleet.ask_as_code_does(&key)
        };
        let state = question.answer(self.host).into_state_to_judge();
        let mut lookups = self.lookups.borrow_mut();
        if !lookups.iter().any(|lookup| lookup.key == text) {
            let is_secret = question.is_secret();
            lookups.push(Lookup { key: text.to_owned(), state: state.clone(), is_secret });
        }
        match (state, default) {
            (State::Value(value), _) => Ok(opaque::as_unknown(&value)),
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
        match (function, arguments) {
            (LOOKUP, [key, rest @ ..]) => Some(self.look_up(key, rest.first())),
            (RESOURCES, []) => Some(Ok((self.resources)(None))),
            (RESOURCES, [ty]) => Some(match ty.as_str() {
                Some(ty) => Ok((self.resources)(Some(ty))),
                None => Err("the type must be a string that is not secret".to_owned()),
            }),
            _ => None,
        }
    }
}

fn parse_key(text: &str, range: Range<usize>, dialect: Dialect) -> Result<LookupKey, ExprError> {
    LookupKey::parse_typed(text, dialect, |_| true).map_err(|error| ExprError {
        stage: Stage::Type,
        message: error.message,
        range,
        hint: error.hint,
    })
}

/// Keeps an error from quoting something that a key's value is compared with, which may be a secret.
fn without_literal(error: ExprError, text: &str) -> ExprError {
    let (before, rest) = text.split_at_checked(error.range.start).unwrap_or_default();
    let is_at_literal = error.stage == Stage::Syntax
        && rest.starts_with(|c: char| c.is_ascii_digit() || "\"'`".contains(c));
    // A value that lacks its quotes is reported as an unknown name, so any error after a `=` may quote one.
    let follows_comparison = before.trim_end().ends_with('=');
    let may_quote_secret = text.contains(LOOKUP) && (is_at_literal || follows_comparison);
    if !may_quote_secret {
        return error;
    }
    let hint = "check the quotes of the value, and the operator before it";
    ExprError {
        message: "invalid or unexpected value".to_owned(),
        hint: Some(hint.to_owned()),
        ..error
    }
}

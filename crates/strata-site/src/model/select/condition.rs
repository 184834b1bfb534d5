//! [`Condition`]: an Expr program that is true or false for a host, such as `facts.role == "web"`.
//!
//! It can use the variables `facts`, `trusted`, `name` and `environment`. A condition knows which
//! paths into the facts it can read, so that only those facts need to be loaded.

use strata_expr::{Environment, ExprError, Names, Program, Stage, Type};
use strata_lookup::{Facts, UnknownFact};
use strata_value::{Key, Kind, Map, Value};

use super::host_name;
use crate::host_label;

/// The environment of a host of Puppet that names none.
pub const DEFAULT_ENVIRONMENT: &str = "production";

/// The help for a condition that fails because a host lacks a fact.
pub(crate) const OPTIONAL_FACTS: &str =
    "if some hosts lack a fact, use `?.` and `??`, for example `(facts.disks?.count ?? 0) > 1`";

/// An Expr program that gives a boolean.
pub(crate) struct Condition {
    pub program: Program,
    /// The paths into `facts` that it can read. An empty path stands for all facts.
    pub fact_paths: Vec<Vec<Key>>,
    /// The paths into the certificate that it can read. Each starts with `trusted`.
    trusted_paths: Vec<Vec<Key>>,
    pub reads_environment: bool,
    /// The length of the source, in bytes.
    source_length: usize,
}

impl Condition {
    /// Declares the variables that [`variables`] defines.
    pub(crate) fn names() -> Names {
        Names::new()
            .variable("facts", Type::Map(Box::new(Type::Any)))
            .variable("trusted", Type::Map(Box::new(Type::Any)))
            .variable("name", Type::String)
            .variable("environment", Type::String)
    }

    /// Compiles a condition that can use the variables in `names`.
    pub(crate) fn new(text: &str, names: &Names) -> Result<Self, ExprError> {
        let program = strata_expr::compile(text, names)?;
        if !matches!(program.result_type(), Type::Bool | Type::Any) {
            return Err(not_a_condition(Stage::Type, text.len()));
        }
        let mut fact_paths = program.paths_into(Key::new("facts"));
        // `$env` is a map of all variables, so the condition may read any fact.
        if text.contains("$env") {
            fact_paths.push(Vec::new());
        }
        let trusted = Key::new("trusted");
        let mut trusted_paths = program.paths_into(trusted);
        for path in &mut trusted_paths {
            path.insert(0, trusted);
        }
        let reads_environment = !program.paths_into(Key::new("environment")).is_empty();
        Ok(Self {
            program,
            fact_paths,
            trusted_paths,
            reads_environment,
            source_length: text.len(),
        })
    }

    /// Whether a host has all that the condition reads. Only a sample can lack something.
    pub(crate) fn is_decided_for(&self, host: &Facts) -> bool {
        if !host.is_sample() {
            return true;
        }
        host.along(&self.fact_paths).is_ok() && host.along(&self.trusted_paths).is_ok()
    }

    /// Returns the error for reading `environment` if no host has one. Otherwise `environment != "test"` would select all.
    pub(crate) fn no_environment(&self, noun: &str) -> ExprError {
        let hint = "use one of the facts that `strata hosts` lists; in a project, `environment-fact` can name it";
        ExprError {
            stage: Stage::Runtime,
            message: format!("the condition reads `environment`, but no {noun} has one"),
            range: 0..self.source_length,
            hint: Some(hint.to_owned()),
        }
    }

    /// Evaluates the condition. `nil` is false, so that a boolean fact may be missing.
    pub(crate) fn holds(&self, environment: &dyn Environment) -> Result<bool, ExprError> {
        let result = self.program.evaluate(environment)?;
        let (unmarked, _) = result.unmark();
        match unmarked.kind() {
            Kind::Bool(holds) => Ok(holds),
            Kind::Null => Ok(false),
            _ => Err(not_a_condition(Stage::Runtime, self.source_length)),
        }
    }
}

/// Returns the variables that a condition sees for a host. `facts` has at least the `fact_paths`.
///
/// `environment` is for a host that names none.
pub(crate) fn variables(
    host: &Facts,
    environment: Option<&str>,
    fact_paths: &[Vec<Key>],
) -> Result<Map, UnknownFact> {
    let environment = host.environment.as_deref().or(environment);
    let name = host_name(host);
    let variables = [
        ("facts", Value::map(host.along(fact_paths)?)),
        ("trusted", host.trusted_variable().unwrap_or_else(|| Value::map(Map::default()))),
        ("name", Value::string(host_label(name))),
        ("environment", environment.map_or(Value::NULL, Value::string)),
    ];
    Ok(variables.into_iter().map(|(name, value)| (Key::new(name), value)).collect())
}

fn not_a_condition(stage: Stage, length: usize) -> ExprError {
    ExprError {
        stage,
        message: "the condition does not give a boolean".to_owned(),
        range: 0..length,
        hint: Some("compare the value, for example `facts.role == \"web\"`".to_owned()),
    }
}

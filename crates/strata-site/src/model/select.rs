//! Selects hosts by name and by an Expr condition.

use std::collections::BTreeSet;
use std::sync::Arc;

use globset::{Glob, GlobSet};
use strata_diagnostics::{
    Code, Diagnostic, Diagnostics, SourceFile, SourceMap, ambiguous_name, did_you_mean, full_name,
};
use strata_expr::{Environment, ExprError, Names, Program, Stage, Type};
use strata_hiera::{Facts, UnknownFact};
use strata_value::{Key, Kind, Map, Value};

use super::{hosts, parallel};

/// The environment of a host that names none.
pub const DEFAULT_ENVIRONMENT: &str = "production";

const CODE: Code = "site-selection";

pub(crate) const OPTIONAL_FACTS: &str =
    "if some hosts lack a fact, use `?.` and `??`, for example `(facts.disks?.count ?? 0) > 1`";

/// Names, globs and a condition. A host must match one of the names or globs, and the condition.
///
/// The default selects all hosts.
#[derive(Default)]
pub struct Selection {
    /// Each name, with its matcher if it is a glob.
    names: Vec<(String, Option<GlobSet>)>,
    condition: Option<(Condition, Arc<SourceFile>)>,
    /// What its errors say instead of "host".
    noun: Option<&'static str>,
}

/// An Expr program that gives a boolean.
pub(crate) struct Condition {
    pub program: Program,
    /// The paths into `facts` that it can read. An empty path stands for all facts.
    pub fact_paths: Vec<Vec<Key>>,
    /// Likewise for the certificate. Each starts with `trusted`.
    trusted_paths: Vec<Vec<Key>>,
    /// The length of the source, in bytes.
    length: usize,
}

/// Returns the name to show for a host. For facts without a name, it comes from the facts.
pub fn host_name(host: &Facts) -> &str {
    let facts = &host.values;
    host.name
        .as_deref()
        .or_else(|| string_at(facts, "clientcert"))
        .or_else(|| string_at(facts.get(Key::new("networking"))?.as_map()?, "fqdn"))
        .or_else(|| string_at(facts, "fqdn"))
        .unwrap_or("(unnamed)")
}

fn string_at<'m>(map: &'m Map, name: &str) -> Option<&'m str> {
    map.get(Key::new(name))?.as_str()
}

/// Returns the error for a host whose [source](strata_hiera::FactSource) does not know a fact.
pub fn unknown_fact(host: &str, unknown: UnknownFact) -> Diagnostic {
    if unknown == UnknownFact::default() {
        return facts_changed(host);
    }
    Diagnostic::error("io", format!("cannot read a fact of `{host}`: {}", unknown.reason()))
        .hint(unknown.help())
}

/// Returns the error for a host whose [source](strata_hiera::FactSource) no longer has a fact.
pub fn facts_changed(host: &str) -> Diagnostic {
    Diagnostic::error("io", format!("the facts of `{host}` changed while they were being read"))
        .hint("try again, or use a copy of the facts")
}

impl Selection {
    /// Compiles the arguments of `--node` and `--where`. The condition is added to `sources`.
    pub fn new(
        names: &[String],
        condition: Option<&str>,
        sources: &SourceMap,
    ) -> Result<Self, Diagnostics> {
        let mut selection = Self::default();
        for name in names {
            let glob = if Self::is_glob(name) { Some(compile_glob(name)?) } else { None };
            selection.names.push((name.clone(), glob));
        }
        if let Some(text) = condition {
            let file = sources.add("--where", text.into());
            let condition = Condition::new(text, &Condition::names())
                .map_err(|error| error.diagnostic(file.span(error.range.clone())))?;
            selection.condition = Some((condition, file));
        }
        Ok(selection)
    }

    /// Makes its errors call a host by another word, such as "stack".
    #[must_use]
    pub fn with_noun(self, noun: &'static str) -> Self {
        Self { noun: Some(noun), ..self }
    }

    /// Whether a name has wildcards.
    pub fn is_glob(name: &str) -> bool {
        name.contains(['*', '?', '[', '{'])
    }

    /// Returns the positions of the selected hosts. `environment` is for hosts that name none.
    ///
    /// It is an error if a name or the condition matches no host, or if the condition fails for one.
    pub fn of(
        &self,
        hosts: &[Facts],
        environment: Option<&str>,
    ) -> Result<Vec<usize>, Diagnostics> {
        let names: Vec<_> = hosts.iter().map(host_name).collect();
        self.of_names(&names, environment, |at| Some(hosts[at].clone()))
    }

    /// Like [`Self::of`], but reads facts only if the condition needs them.
    ///
    /// A host without facts is selected, so that the caller meets its error again and reports it.
    pub fn of_names(
        &self,
        names: &[&str],
        environment: Option<&str>,
        facts: impl Fn(usize) -> Option<Facts> + Sync,
    ) -> Result<Vec<usize>, Diagnostics> {
        let selected = self.any_of_names(names, environment, facts)?;
        if let (Some((_, file)), []) = (&self.condition, &selected[..]) {
            let noun = self.noun.unwrap_or("host");
            let mut error = Diagnostic::error(CODE, format!("the condition matches no {noun}"))
                .at(file.span(0..file.text().len()), "")
                .hint("check the names and values of the facts; a missing fact is `nil`");
            if self.noun.is_none() {
                error =
                    error.note("a variable that Puppet code or a classifier sets is not a fact");
            }
            return Err(error.into());
        }
        Ok(selected)
    }

    /// Like [`Self::of_names`], but the condition need not match a host.
    pub fn any_of_names(
        &self,
        names: &[&str],
        environment: Option<&str>,
        facts: impl Fn(usize) -> Option<Facts> + Sync,
    ) -> Result<Vec<usize>, Diagnostics> {
        let candidates = self.named(names)?;
        let Some((condition, file)) = &self.condition else { return Ok(candidates) };
        let results = parallel::map(&candidates, |at| {
            let Some(host) = facts(*at) else { return Ok(true) };
            if !condition.is_decided_for(&host) {
                return Ok(false);
            }
            let variables = variables(&host, environment, &condition.fact_paths);
            let variables = variables.map_err(|it| Box::new(unknown_fact(names[*at], it)))?;
            let holds = condition.holds(&variables);
            holds.map_err(|error| Box::new(failure_for(names[*at], &error, file)))
        });
        let mut selected = Vec::new();
        for (at, holds) in candidates.iter().zip(results) {
            if holds.map_err(|error| Diagnostics::from(*error))? {
                selected.push(*at);
            }
        }
        Ok(selected)
    }

    /// Whether the condition is about hosts like these. It is not if it reads facts, and they have none of them.
    pub fn is_about(&self, hosts: &[Facts]) -> bool {
        let paths = self.condition.iter().flat_map(|(condition, _)| &condition.fact_paths);
        let mut names = paths.filter_map(|path| path.first()).peekable();
        names.peek().is_none() || names.any(|name| have_fact(hosts, *name))
    }

    /// Returns the error for a name or glob that matches none of `names`.
    pub fn no_match(wanted: &str, names: &[&str]) -> Diagnostic {
        Self::default().unmatched(wanted, names)
    }

    /// Like [`Self::no_match`], with its own noun.
    pub fn unmatched(&self, wanted: &str, names: &[&str]) -> Diagnostic {
        let noun = self.noun.unwrap_or("host");
        let error = Diagnostic::error(CODE, format!("no {noun} matches `{wanted}`"));
        let names: Vec<_> = names.iter().map(|it| hosts::label(it)).collect();
        if let Some(ambiguous) = ambiguous_name(CODE, wanted, &names) {
            ambiguous
        } else if let Some(close) = did_you_mean(wanted, names.iter().copied()) {
            error.hint(format!("did you mean `{close}`?"))
        } else {
            // The name of a stack or an environment may start with a directory.
            let ends = names.iter().filter_map(|it| Some(it.rsplit_once(':')?.1));
            let end = did_you_mean(wanted, ends);
            let is_near = |name: &&&str| match end {
                Some(end) => name.rsplit(':').next() == Some(end),
                None => name.contains(wanted),
            };
            let example = names.iter().find(is_near).or(names.first()).copied().unwrap_or_default();
            error.hint(format!("write a whole name, such as `{example}`"))
        }
    }

    fn named(&self, names: &[&str]) -> Result<Vec<usize>, Diagnostics> {
        let mut is_selected = vec![self.names.is_empty(); names.len()];
        for (wanted, glob) in &self.names {
            let mut is_used = false;
            let full = full_name(wanted, names.iter().map(|name| hosts::label(name)));
            for (name, is_selected) in names.iter().zip(&mut is_selected) {
                let label = hosts::label(name);
                let is_match = glob.as_ref().is_some_and(|glob| glob.is_match(label));
                if name == wanted || Some(label) == full || is_match {
                    *is_selected = true;
                    is_used = true;
                }
            }
            if !is_used {
                return Err(self.unmatched(wanted, names).into());
            }
        }
        Ok((0..names.len()).filter(|at| is_selected[*at]).collect())
    }
}

fn compile_glob(name: &str) -> Result<GlobSet, Diagnostics> {
    // Unlike a set, a single matcher panics if its braces are nested too deeply.
    Glob::new(name).and_then(|glob| GlobSet::new([glob])).map_err(|error| {
        let message = format!("`{name}` is not a valid glob: {}", error.kind());
        Diagnostic::error(CODE, message).hint("use `*` for any characters").into()
    })
}

/// Reports that the condition in `file` cannot be evaluated for a host.
fn failure_for(host: &str, error: &ExprError, file: &SourceFile) -> Diagnostic {
    let error = error.diagnostic(file.span(error.range.clone()));
    let hint = error.hint.clone().unwrap_or_else(|| OPTIONAL_FACTS.to_owned());
    error.note(format!("for the host `{host}`")).hint(hint)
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

    pub(crate) fn new(text: &str, names: &Names) -> Result<Self, ExprError> {
        let program = strata_expr::compile(text, names)?;
        if !matches!(program.result_type(), Type::Bool | Type::Any) {
            return Err(not_a_condition(Stage::Type, text.len()));
        }
        let mut fact_paths = program.paths_into(Key::new("facts"));
        // `$env` is a map of all variables.
        if text.contains("$env") {
            fact_paths.push(Vec::new());
        }
        let trusted = Key::new("trusted");
        let mut trusted_paths = program.paths_into(trusted);
        for path in &mut trusted_paths {
            path.insert(0, trusted);
        }
        Ok(Self { program, fact_paths, trusted_paths, length: text.len() })
    }

    /// It is false for a sample that lacks a fact of the condition.
    pub(crate) fn is_decided_for(&self, host: &Facts) -> bool {
        !host.is_sample()
            || host.along(&self.fact_paths).is_ok() && host.along(&self.trusted_paths).is_ok()
    }

    /// `nil` is false, so that a boolean fact may be missing.
    pub(crate) fn holds(&self, environment: &dyn Environment) -> Result<bool, ExprError> {
        match self.program.evaluate(environment)?.unmark().0.kind() {
            Kind::Bool(holds) => Ok(holds),
            Kind::Null => Ok(false),
            _ => Err(not_a_condition(Stage::Runtime, self.length)),
        }
    }
}

/// Returns the variables of conditions that read `fact_paths`. `environment` is for a host that names none.
pub(crate) fn variables(
    host: &Facts,
    environment: Option<&str>,
    fact_paths: &[Vec<Key>],
) -> Result<Map, UnknownFact> {
    let environment = host.environment.as_deref().or(environment).unwrap_or(DEFAULT_ENVIRONMENT);
    let name = host_name(host);
    let variables = [
        ("facts", Value::map(host.along(fact_paths)?)),
        ("trusted", host.trusted_variable().unwrap_or_else(|| Value::map(Map::default()))),
        ("name", Value::string(hosts::label(name))),
        ("environment", Value::string(environment)),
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

/// Whether some host has a fact with this name, or may.
pub(crate) fn have_fact(hosts: &[Facts], name: Key) -> bool {
    hosts
        .iter()
        .any(|host| !matches!(host.along(&[vec![name]]), Ok(facts) if facts.get(name).is_none()))
}

/// Takes a few hosts from all over a list, because those with one role have similar names.
fn spread<T>(hosts: &[T]) -> impl Iterator<Item = &T> {
    const MAX_HOSTS: usize = 8;
    hosts.iter().step_by(hosts.len().div_ceil(MAX_HOSTS).max(1))
}

/// Lists the names in the map at a path into the facts of a few hosts.
pub(crate) fn fact_names(hosts: &[Facts], path: &[&str]) -> BTreeSet<&'static str> {
    let path: Vec<_> = path.iter().map(|name| Key::new(name)).collect();
    let mut names = BTreeSet::new();
    for host in spread(hosts) {
        // A sample knows only some of its facts.
        let facts = host.along(std::slice::from_ref(&path)).unwrap_or_else(|_| host.values.clone());
        let map = path.iter().try_fold(&facts, |map, name| map.get(*name)?.as_map());
        names.extend(map.into_iter().flatten().filter_map(|entry| entry.key.as_str()));
    }
    names
}

/// Says what to call a host in messages.
pub const fn host_noun(are_samples: bool, are_stacks: bool) -> &'static str {
    match (are_samples, are_stacks) {
        (true, _) => "sample host",
        (_, true) => "stack",
        _ => "host",
    }
}

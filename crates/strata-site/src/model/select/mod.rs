//! [`Selection`]: chooses hosts by the names and globs of `--node`, and by the condition of `--where`.

mod condition;
mod facts;

use std::sync::Arc;

use globset::{Glob, GlobSet};
use strata_diagnostics::{
    Code, Diagnostic, Diagnostics, SourceFile, SourceMap, ambiguous_name, did_you_mean, full_name,
};
use strata_expr::ExprError;
use strata_lookup::Facts;

use super::parallel;
use crate::host_label;
pub use condition::DEFAULT_ENVIRONMENT;
pub(crate) use condition::{Condition, OPTIONAL_FACTS, variables};
pub(crate) use facts::have_fact;
pub use facts::{fact_names, host_name, unknown_fact};
use facts::{may_have_fact, similar_fact};

const CODE: Code = "site-selection";

/// Names, globs and a condition. A host must match one of the names or globs, and the condition.
///
/// The default selects all hosts.
#[derive(Default)]
pub struct Selection {
    patterns: Vec<NamePattern>,
    filter: Option<HostFilter>,
    /// The word that its errors use instead of "host".
    noun: Option<&'static str>,
}

/// One argument of `--node`.
struct NamePattern {
    text: String,
    /// The matcher, if the text is a glob.
    glob: Option<GlobSet>,
}

/// The argument of `--where`.
struct HostFilter {
    condition: Condition,
    /// The text of the condition, for errors to point at.
    source: Arc<SourceFile>,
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
            selection.patterns.push(NamePattern { text: name.clone(), glob });
        }
        if let Some(text) = condition {
            let source = sources.add("--where", text.into());
            let condition = Condition::new(text, &Condition::names())
                .map_err(|error| error.diagnostic(source.span(error.range.clone())))?;
            selection.filter = Some(HostFilter { condition, source });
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
        self.of_names(&names, environment, |position| Some(hosts[position].clone()))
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
        if environment.is_none() {
            self.require_environment(names.len(), &facts)?;
        }
        self.refuse_misspelled_facts(names.len(), &facts)?;
        let selected = self.any_of_names(names, environment, facts)?;
        if let Some(HostFilter { source, .. }) = &self.filter
            && selected.is_empty()
        {
            let noun = self.noun.unwrap_or("host");
            let mut error = Diagnostic::error(CODE, format!("the condition matches no {noun}"))
                .at(source.span(0..source.text().len()), "")
                .hint("check the names and values of the facts; a missing fact is `nil`");
            if self.noun.is_none() {
                error =
                    error.note("a variable that Puppet code or a classifier sets is not a fact");
            }
            return Err(error.into());
        }
        Ok(selected)
    }

    /// Fails if the condition reads `environment`, and no host has one. `hosts` is their number.
    pub fn require_environment(
        &self,
        hosts: usize,
        facts: impl Fn(usize) -> Option<Facts>,
    ) -> Result<(), Diagnostics> {
        let Some(HostFilter { condition, source }) = &self.filter else { return Ok(()) };
        if !condition.reads_environment {
            return Ok(());
        }
        let mut readable = (0..hosts).filter_map(facts).peekable();
        if readable.peek().is_none() || readable.any(|host| host.environment.is_some()) {
            return Ok(());
        }
        let ExprError { message, range, hint, .. } =
            condition.no_environment(self.noun.unwrap_or("host"));
        let error = Diagnostic::error(CODE, message).at(source.span(range), "");
        Err(Diagnostic { hint, ..error }.into())
    }

    /// Fails if the condition reads a fact that no host has, and the first host has one with a similar name.
    ///
    /// Otherwise a slip such as `facts.rol != "db"` would select all hosts.
    fn refuse_misspelled_facts(
        &self,
        hosts: usize,
        facts: impl Fn(usize) -> Option<Facts>,
    ) -> Result<(), Diagnostics> {
        let Some(HostFilter { condition, source }) = &self.filter else { return Ok(()) };
        let Some(first) = (0..hosts).find_map(&facts) else { return Ok(()) };
        for path in &condition.fact_paths {
            let Some((depth, similar)) = similar_fact(&first, path) else { continue };
            let path = &path[..=depth];
            if (0..hosts).filter_map(&facts).any(|host| may_have_fact(&host, path)) {
                continue;
            }
            let noun = self.noun.unwrap_or("host");
            let error =
                Diagnostic::error(CODE, format!("no {noun} has the fact `{}`", path[depth]));
            let error = error.at(source.span(0..source.text().len()), "");
            return Err(error.hint(format!("did you mean `{similar}`?")).into());
        }
        Ok(())
    }

    /// Like [`Self::of_names`], but it accepts a condition that matches no host, or that reads what no host has.
    pub fn any_of_names(
        &self,
        names: &[&str],
        environment: Option<&str>,
        facts: impl Fn(usize) -> Option<Facts> + Sync,
    ) -> Result<Vec<usize>, Diagnostics> {
        let candidates = self.matching_names(names, &facts)?;
        let Some(filter) = &self.filter else { return Ok(candidates) };
        let results = parallel::map(&candidates, |&position| match facts(position) {
            Some(host) => filter.accepts(names[position], &host, environment),
            None => Ok(true),
        });
        let mut selected = Vec::new();
        for (&position, result) in candidates.iter().zip(results) {
            if result.map_err(|error| *error)? {
                selected.push(position);
            }
        }
        Ok(selected)
    }

    /// Whether the condition can be meant for these hosts: it names no fact, or some host has one of its facts.
    pub fn is_about(&self, hosts: &[Facts]) -> bool {
        let Some(filter) = &self.filter else { return true };
        let mut names =
            filter.condition.fact_paths.iter().filter_map(|path| path.first()).peekable();
        names.peek().is_none() || names.any(|name| have_fact(hosts, *name))
    }

    /// Returns the error for a name or glob that matches none of `names`.
    pub fn unmatched(&self, wanted: &str, names: &[&str]) -> Diagnostic {
        let noun = self.noun.unwrap_or("host");
        let error = Diagnostic::error(CODE, format!("no {noun} matches `{wanted}`"));
        let labels: Vec<_> = names.iter().copied().map(host_label).collect();
        if let Some(ambiguous) = ambiguous_name(CODE, wanted, &labels) {
            ambiguous
        } else if let Some(close) = did_you_mean(wanted, labels.iter().copied()) {
            error.hint(format!("did you mean `{close}`?"))
        } else {
            let example = example_name(wanted, &labels);
            error.hint(format!("write a whole name, such as `{example}`"))
        }
    }

    /// Returns the positions of the names that some pattern matches, or all if there is no pattern.
    ///
    /// It is an error if a pattern matches no name.
    fn matching_names(
        &self,
        names: &[&str],
        facts: &dyn Fn(usize) -> Option<Facts>,
    ) -> Result<Vec<usize>, Diagnostics> {
        let mut is_selected = vec![self.patterns.is_empty(); names.len()];
        for NamePattern { text, glob } in &self.patterns {
            let mut has_match = false;
            // The text may be short for one name, as `web1` is for `web1.example.com`.
            let completed = full_name(text, names.iter().copied().map(host_label));
            for (position, &name) in names.iter().enumerate() {
                let label = host_label(name);
                let matches_glob = glob.as_ref().is_some_and(|glob| glob.is_match(label));
                // The name of a unit of Terragrunt, such as `shop`, also selects its variants, such as `shop:live`.
                let is_variant = self.noun.is_some()
                    && name.strip_prefix(text).is_some_and(|rest| rest.starts_with(':'))
                    && facts(position).is_some_and(|host| sets_environment(&host));
                if name == text || Some(label) == completed || matches_glob || is_variant {
                    is_selected[position] = true;
                    has_match = true;
                }
            }
            if !has_match {
                return Err(self.unmatched(text, names).into());
            }
        }
        Ok((0..names.len()).filter(|&position| is_selected[position]).collect())
    }
}

impl HostFilter {
    /// Whether the condition holds for a host. It does not for a sample that lacks one of its facts.
    fn accepts(
        &self,
        name: &str,
        host: &Facts,
        environment: Option<&str>,
    ) -> Result<bool, Box<Diagnostic>> {
        if !self.condition.is_decided_for(host) {
            return Ok(false);
        }
        let variables = variables(host, environment, &self.condition.fact_paths)
            .map_err(|unknown| Box::new(unknown_fact(name, unknown)))?;
        self.condition.holds(&variables).map_err(|error| Box::new(self.failure_for(name, &error)))
    }

    /// Reports that the condition cannot be evaluated for a host.
    fn failure_for(&self, host: &str, error: &ExprError) -> Diagnostic {
        let error = error.diagnostic(self.source.span(error.range.clone()));
        let hint = error.hint.clone().unwrap_or_else(|| OPTIONAL_FACTS.to_owned());
        error.note(format!("for the host `{host}`")).hint(hint)
    }
}

/// Whether a stack sets environment variables. `shop:live` is then a variant of the unit `shop`.
fn sets_environment(host: &Facts) -> bool {
    host.values.get(strata_value::Key::new("env")).is_some()
}

/// Chooses a name to suggest instead of `wanted`: one that resembles it in part, or else the first.
fn example_name<'n>(wanted: &str, names: &[&'n str]) -> &'n str {
    // The name of a stack or an environment may start with a directory and a colon.
    let last_parts = names.iter().copied().filter_map(after_last_colon);
    let close_part = did_you_mean(wanted, last_parts);
    for name in names {
        let is_near = match close_part {
            Some(part) => after_last_colon(name).unwrap_or(name) == part,
            None => name.contains(wanted),
        };
        if is_near {
            return name;
        }
    }
    names.first().copied().unwrap_or_default()
}

fn after_last_colon(name: &str) -> Option<&str> {
    let (_, last_part) = name.rsplit_once(':')?;
    Some(last_part)
}

fn compile_glob(name: &str) -> Result<GlobSet, Diagnostics> {
    // Use a set even for one glob: unlike a set, a single matcher panics if its braces are nested too deeply.
    Glob::new(name).and_then(|glob| GlobSet::new([glob])).map_err(|error| {
        let message = format!("`{name}` is not a valid glob: {}", error.kind());
        Diagnostic::error(CODE, message).hint("use `*` for any characters").into()
    })
}

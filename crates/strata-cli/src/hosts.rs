//! `--node`, `--where`, `--fact`, `--scope` and `--classified`.

use std::path::PathBuf;

use strata_codec::Limits;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::Select;
use strata_repository::hosts::new_host::{merged, shaped_like};
use strata_site::model::hosts::short_name;
use strata_value::{Key, Map, Value};
use strata_workspace::Options;

use crate::commands::completions::candidates;
use crate::report::usage;

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct SelectOptions {
    /// Select hosts by name or glob, such as `web1` or `'web*'`; repeatable
    #[arg(short, long, alias = "host", value_name = "NAME", help_heading = "Hosts", add = candidates::hosts())]
    node: Vec<String>,
    /// Select hosts by a condition: Expr over `facts`, `trusted`, `name` and `environment`
    #[arg(long = "where", value_name = "EXPR", help_heading = "Hosts")]
    condition: Option<String>,
}

impl SelectOptions {
    #[cfg(unix)]
    pub(crate) fn of(node: Option<&str>) -> Self {
        Self { node: Vec::from_iter(node.map(str::to_owned)), condition: None }
    }

    pub(crate) fn plain(&self) -> Select {
        let mut select = Select::default();
        select.names.clone_from(&self.node);
        select.condition.clone_from(&self.condition);
        select
    }
}

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct VariableOptions {
    /// A directory with the output of a node classifier, in one file per host
    #[arg(long, value_name = "DIR", help_heading = "Hosts")]
    classified: Option<PathBuf>,
    /// A JSON or YAML file of extra variables, which may include `facts` and `trusted`; or the output
    /// of a node classifier
    #[arg(short, long, value_name = "FILE", help_heading = "Hosts")]
    scope: Option<PathBuf>,
}

impl VariableOptions {
    pub(crate) fn add_to(&self, options: &mut Options) {
        options.classified.clone_from(&self.classified);
        options.scope.clone_from(&self.scope);
    }
}

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct NewHostOptions {
    /// Set a fact, for example `role=db` or `os.family=Debian`; with a new name in `--node`, it describes a new host; repeatable
    #[arg(long, value_name = "NAME=VALUE", help_heading = "Hosts")]
    fact: Vec<String>,
    /// Ask for a new host that has the facts of this one, except for its name and those of `--fact`
    #[arg(long, value_name = "HOST", help_heading = "Hosts", add = candidates::hosts())]
    like: Option<String>,
}

impl NewHostOptions {
    pub(crate) fn add_to(&self, options: &mut Options) -> Result<(), Diagnostics> {
        let words: Vec<_> = self.fact.iter().map(|word| short_name(word).to_owned()).collect();
        options.overrides = nested(&words, Map::default())?;
        options.like.clone_from(&self.like);
        Ok(())
    }
}

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct FactOptions {
    /// Override a fact, for example `role=db` or `os.family=Debian`; repeatable
    #[arg(long, value_name = "NAME=VALUE", help_heading = "Facts")]
    fact: Vec<String>,
}

impl FactOptions {
    #[cfg(unix)]
    pub(crate) fn of(words: &[String]) -> Self {
        Self { fact: words.to_vec() }
    }

    pub(crate) const fn is_given(&self) -> bool {
        !self.fact.is_empty()
    }

    pub(crate) fn as_strings(&self) -> Result<Map, Diagnostics> {
        nested(&self.fact, Map::default())
    }

    /// Merges them over the facts of a host, with the types of those that they replace.
    pub(crate) fn over(&self, facts: Map) -> Result<Map, Diagnostics> {
        if !self.is_given() {
            return Ok(facts);
        }
        let typed = shaped_like(&self.as_strings()?, &[facts.clone().into()]);
        merged(&facts, &typed)
    }
}

/// Merges words like `os.family=Debian` over `facts`. Dots nest, and values are strings.
pub(crate) fn nested(words: &[String], facts: Map) -> Result<Map, Diagnostics> {
    let mut all = facts;
    for word in words {
        let fact =
            word.split_once(['=', ':']).filter(|(name, _)| name.split('.').all(|n| !n.is_empty()));
        let (name, value) = fact.ok_or_else(|| not_a_fact(word))?;
        if name.split('.').count() > Limits::DEPTH as usize {
            let message = format!("a fact is nested more than {} levels deep", Limits::DEPTH);
            return Err(usage(message, "use fewer dots in the name"));
        }
        let fact = name.rsplit('.').fold(Value::string(value), |value, name| {
            Value::map([(Key::new(name), value)].into_iter().collect::<Map>())
        });
        all = merged(&all, fact.as_map().expect("a fact has a name"))?;
    }
    Ok(all)
}

#[cold]
fn not_a_fact(word: &str) -> Diagnostic {
    // A value may be private.
    let name = word.split(['=', ':']).next().unwrap_or_default();
    Diagnostic::error("usage", format!("`--fact {name}` needs a name and a value"))
        .hint("write both, for example `--fact role=db`")
}

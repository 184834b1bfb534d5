//! Combines the host's facts with those from the command line.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, one_line};
use strata_facts::Gathered;
use strata_merge::{Lists, NoLog, Strategy};
use strata_value::{Key, Map, Value};
use strata_workspace::Settings;

use super::host::HostArgs;
use crate::commands::render::Purpose;
use crate::hosts::nested;

#[derive(clap::Args, Clone, Debug)]
pub(in crate::commands) struct FactArgs {
    /// Override the host's facts with a JSON or YAML file
    #[arg(short, long, value_name = "PATH", help_heading = "Facts")]
    facts: Option<PathBuf>,
    /// Use environment variables as facts
    #[arg(short_alias = 'E', long, help_heading = "Facts")]
    env_facts: bool,
    #[command(flatten)]
    host: HostArgs,
    /// Gather this host's facts (always on)
    #[arg(short = 'S', long, hide = true)]
    system_facts: bool,
}

struct Given {
    host: Gathered,
    environment: Map,
    file: Map,
    /// The warnings about all three.
    warnings: Diagnostics,
}

impl FactArgs {
    /// See [`HostArgs::find_in`].
    pub(in crate::commands) fn find_in(
        &mut self,
        site: &Settings,
        has_own_facts: bool,
    ) -> Result<(), Diagnostics> {
        if self.facts.is_some() {
            return Ok(());
        }
        self.host.find_in(site, has_own_facts)
    }

    /// Whether only the site can have the facts of `--node`.
    pub(in crate::commands) fn needs_site(&self) -> bool {
        self.host.node().is_some() && self.facts.is_none() && !self.host.is_given()
    }

    /// See [`HostArgs::require_node`].
    #[cfg(unix)]
    pub(in crate::commands) fn require_node(
        &self,
        options: &strata_apply::Options,
    ) -> Result<(), Diagnostics> {
        if self.facts.is_some() {
            return Ok(());
        }
        self.host.require_node(options)
    }

    /// Returns each option, and whether it is given.
    pub(in crate::commands) fn options(&self) -> impl Iterator<Item = (&'static str, bool)> {
        let own = [
            ("--facts", self.facts.is_some()),
            ("--env-facts", self.env_facts),
            ("--system-facts", self.system_facts),
        ];
        own.into_iter().chain(self.host.options())
    }

    /// Returns the facts and any warnings.
    ///
    /// Later sources replace facts of the same name: the host, the environment, the file, then
    /// `words`. Unlike CCM, this does not truncate variables at `=` or let a YAML file replace all
    /// facts.
    pub(in crate::commands) fn load(
        &self,
        words: &[String],
        sources: &SourceMap,
    ) -> Result<(Map, Diagnostics), Diagnostics> {
        let words = words.iter().map(|word| fact(word)).collect::<Result<Map, _>>()?;
        let given = self.given(sources)?;
        let host = given.host.facts.as_map().cloned().unwrap_or_default();
        let layers = [&host, &given.environment, &given.file, &words];
        let facts = layers.into_iter().flatten().map(|e| (e.key, e.value.clone())).collect();
        Ok((facts, given.warnings))
    }

    /// Like [`FactArgs::load`], but follows `ccm apply`: it merges deeply, and `--facts` wins over `--fact`.
    ///
    /// `ccm` has no sites, so their facts follow the other commands: they replace lists, and `--fact` wins.
    pub(in crate::commands) fn load_merged(
        &self,
        single: &[String],
        purpose: Purpose,
        sources: &SourceMap,
    ) -> Result<(Map, Diagnostics), Diagnostics> {
        let single = nested(single, Map::default())?;
        let mut given = self.given(sources)?;
        if purpose == Purpose::Run {
            given.host.require_whole_files()?;
        }
        let mut facts = over(&given.host.facts, given.environment, Lists::Append)?;
        if self.facts.is_some() {
            facts = over(&facts, single.clone(), Lists::Append)?;
            facts = over(&facts, given.file, Lists::Append)?;
        } else {
            facts = over(&facts, given.file, Lists::Replace)?;
            facts = over(&facts, single.clone(), Lists::Append)?;
        }
        for (path, wanted) in Value::map(single).leaves() {
            if wanted.as_str().is_some() && path.get(&facts) != Some(wanted) {
                given.warnings.push(overridden(&path.to_string()));
            }
        }
        Ok((facts.as_map().cloned().unwrap_or_default(), given.warnings))
    }

    fn given(&self, sources: &SourceMap) -> Result<Given, Diagnostics> {
        let host = self.host.load(sources)?;
        let mut warnings = host.warnings.clone();
        let file = self.host.given_file(self.facts.as_deref(), sources, &mut warnings)?;
        let environment = if self.env_facts { environment() } else { Map::default() };
        Ok(Given { host, environment, file, warnings })
    }
}

fn over(lower: &Value, higher: Map, lists: Lists) -> Result<Value, Diagnostics> {
    let layers = [Value::map(higher), lower.clone()];
    match strata_merge::merge(&Strategy::Overlay(lists), &layers, &mut NoLog) {
        Ok(merged) => Ok(merged.unwrap_or(Value::NULL)),
        Err(why) => {
            let error = Diagnostic::error("usage", format!("cannot merge the facts: {why}"));
            Err(error.hint("reduce the nesting of the facts").into())
        }
    }
}

/// Names the fact but not its values, which may be private.
fn overridden(name: &str) -> Diagnostic {
    let message =
        format!("`--fact {}=…` has no effect, because `--facts` sets it too", one_line(name));
    Diagnostic::warning("facts-overridden", message)
        .note("the file wins, as in `ccm apply`")
        .hint("change the file, or pass it with `--host-facts`")
}

/// Skips variables that are not valid UTF-8.
pub(crate) fn environment() -> Map {
    let text = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
        Some((Key::new(name.to_str()?), Value::string(value.to_str()?)))
    };
    std::env::vars_os().filter_map(text).collect()
}

/// A fact is a name followed by `=` or `:`. Anything else, `==` included, is a query.
pub(super) fn is_fact(word: &str) -> bool {
    let name = word.trim_start_matches(|c: char| c.is_alphanumeric() || "_-. ".contains(c));
    name.len() < word.len() && name.starts_with(['=', ':']) && !name.starts_with("==")
}

/// Parses `NAME=value` or `NAME:value`.
pub(crate) fn fact(word: &str) -> Result<(Key, Value), Diagnostics> {
    match word.split_once(['=', ':']) {
        Some((name, value)) => Ok((Key::new(name), Value::string(value))),
        None => Err(Diagnostic::error("usage", format!("`{word}` is not a fact"))
            .hint("write a name and a value, for example `role=db`; only one query is allowed")
            .into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_a_fact_or_a_path() {
        for word in ["role=db", "role:db", "a.b=c=d", "a="] {
            assert!(is_fact(word), "{word}");
        }
        for word in ["host.info", "l.#(name==\"lo\")", "{os,n}", "@keys", "#", "=x", "a==b"] {
            assert!(!is_fact(word), "{word}");
        }
    }

    #[test]
    fn a_fact_splits_at_the_first_separator() {
        let (name, value) = fact("url=http://a=b").expect("a fact");
        assert_eq!((name, value), (Key::new("url"), Value::string("http://a=b")));
        assert!(fact("role").is_err());
    }
}

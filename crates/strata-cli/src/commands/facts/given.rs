//! Combines the host's facts with those from the command line.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_facts::merged;
use strata_value::{Key, Map, Value};
use strata_workspace::Settings;

use super::host::HostArgs;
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
    host: Map,
    environment: Map,
    file: Map,
    warnings: Diagnostics,
}

impl FactArgs {
    pub(in crate::commands) fn in_site(self, site: &Settings) -> Result<Self, Diagnostics> {
        Ok(Self { facts: self.host.facts_in_site(self.facts, site)?, ..self })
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
        let layers = [&given.host, &given.environment, &given.file, &words];
        let facts = layers.into_iter().flatten().map(|e| (e.key, e.value.clone())).collect();
        Ok((facts, given.warnings))
    }

    /// Like [`FactArgs::load`], but follows `ccm apply`: it merges deeply, and the file wins over
    /// `--fact`.
    pub(in crate::commands) fn load_merged(
        &self,
        single: &[String],
        sources: &SourceMap,
    ) -> Result<(Map, Diagnostics), Diagnostics> {
        let single = nested(single, Map::default())?;
        let given = self.given(sources)?;
        let mut facts = Value::map(given.host);
        for layer in [given.environment, single, given.file] {
            facts = merged(&facts, &Value::map(layer)).map_err(|why| {
                let message = format!("cannot merge the facts: {why}");
                Diagnostics::from(
                    Diagnostic::error("usage", message).hint("reduce the nesting of the facts"),
                )
            })?;
        }
        Ok((facts.as_map().cloned().unwrap_or_default(), given.warnings))
    }

    fn given(&self, sources: &SourceMap) -> Result<Given, Diagnostics> {
        let (host, mut warnings) = self.host.load(sources)?;
        let file = self.host.given_file(self.facts.as_deref(), sources, &mut warnings)?;
        let environment = if self.env_facts { environment() } else { Map::default() };
        Ok(Given { host, environment, file, warnings })
    }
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

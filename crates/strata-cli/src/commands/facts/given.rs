//! Combines the host's facts with those from the command line.
//!
//! In every command, later sources win: the machine, the environment, the file, and single facts.

use std::path::{Path, PathBuf};

use strata_ccm::Document;
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_facts::built_in_facts;
use strata_merge::{Lists, NoLog, Strategy};
use strata_repository::Settings;
use strata_value::{Key, Map, Value};

use super::host::{FactsFile, HostArgs, Subject};
use crate::commands::render::{Purpose, environ};
use crate::hosts::nested;
use crate::report::usage;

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
    /// Gather this machine's facts, even if `--node` names another host
    #[arg(short = 'S', long, help_heading = "Facts")]
    system_facts: bool,
}

#[derive(Default)]
pub(in crate::commands) struct HostFacts {
    pub values: Map,
    /// The built-in facts that the host has, but that were not gathered, such as `host.info`.
    pub ungathered: Vec<String>,
}

impl FactArgs {
    /// See [`HostArgs::find_in`].
    pub(in crate::commands) fn find_in(
        &mut self,
        site: &Settings,
        has_own_facts: bool,
    ) -> Result<(), Diagnostics> {
        self.host.find_in(site, self.facts.as_deref(), has_own_facts)
    }

    /// Takes the facts of the image that a run works on, if it has one. Call it before [`Self::find_in`].
    #[cfg(unix)]
    pub(in crate::commands) fn use_image_of(&mut self, run: &strata_apply::Options) {
        self.host.image = strata_rollout::image_of(run);
    }

    /// Whether only the site can have the facts of `--node`.
    pub(in crate::commands) fn needs_site(&self) -> bool {
        self.host.node().is_some() && self.facts.is_none() && !self.host.is_given()
    }

    /// Returns the arguments of `--node` and `--facts`.
    pub(in crate::commands) fn node_and_file(&self) -> (Option<&str>, Option<&Path>) {
        (self.host.node(), self.facts.as_deref())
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

    pub(super) const fn sources(&self) -> FactSources<'_> {
        FactSources {
            host: &self.host,
            gathering: if self.system_facts { Gathering::Always } else { Gathering::ByDefault },
            has_environment: self.env_facts,
        }
    }

    /// Follows `ccm apply`, which merges deeply. `single` has the words of `--fact`.
    pub(in crate::commands) fn merged(
        &self,
        single: &[String],
        purpose: Purpose,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<HostFacts, Diagnostics> {
        let mut facts = self.sources().machine(purpose, sources, warnings)?;
        if self.env_facts {
            facts.values = over(facts.values, environ::of_process(), Lists::Append)?;
        }
        let file = self.host.file_facts(sources, warnings)?;
        let lists = if self.facts.is_some() { Lists::Append } else { Lists::Replace };
        facts.values = nested(single, over(facts.values, file, lists)?)?;
        Ok(facts)
    }
}

/// When a command gathers this machine's facts.
#[derive(Clone, Copy)]
pub(in crate::commands) enum Gathering {
    Always,
    /// Unless `--node` names another host.
    ByDefault,
    /// Only if `--node` names this machine, or `--host-facts` replaces it.
    OnRequest,
}

/// Where the facts of a command come from.
pub(in crate::commands) struct FactSources<'a> {
    pub host: &'a HostArgs,
    pub gathering: Gathering,
    /// Whether the variables of the environment are facts.
    pub has_environment: bool,
}

impl FactSources<'_> {
    /// Follows `ccm facts`: `--facts` and `words` replace whole facts of the same name.
    ///
    /// Unlike CCM, this does not truncate variables at `=` or let a YAML file replace all facts.
    /// CCM has no sites, so their facts merge as they do in a run.
    pub(in crate::commands) fn replaced(
        &self,
        words: &[String],
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<HostFacts, Diagnostics> {
        let words = words.iter().map(|word| fact(word)).collect::<Result<Map, _>>()?;
        let mut facts = self.machine(Purpose::Render, sources, warnings)?;
        if self.has_environment {
            facts.values = replace(&facts.values, &environ::of_process());
        }
        let file = self.host.file_facts(sources, warnings)?;
        facts.values = match self.host.file {
            FactsFile::OfSite(_) => over(facts.values, file, Lists::Replace)?,
            _ => replace(&facts.values, &file),
        };
        facts.values = replace(&facts.values, &words);
        Ok(facts)
    }

    /// Gathers the built-in facts that a document reads and that `given` lacks, and puts them beneath the given ones.
    ///
    /// It does nothing if the command has gathered all facts, or is about another host.
    pub(in crate::commands) fn completed_for(
        &self,
        document: &Document,
        given: HostFacts,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<HostFacts, Diagnostics> {
        if self.gathers() || self.host.subject == Subject::AnotherHost {
            return Ok(given);
        }
        let families = document.families_to_gather(&given.values, &built_in_facts());
        if families.is_empty() {
            return Ok(given);
        }
        let machine = self.host.machine_facts(sources)?;
        warnings.extend(machine.gathered.warnings);
        let gathered = machine.gathered.facts.as_map().into_iter().flatten();
        let wanted = gathered.filter(|entry| families.contains(&entry.key)).cloned().collect();
        Ok(HostFacts {
            values: over(Map::new(wanted), given.values, Lists::Replace)?,
            ungathered: machine.failed_families.into_iter().map(str::to_owned).collect(),
        })
    }

    fn gathers(&self) -> bool {
        match self.gathering {
            Gathering::Always => true,
            Gathering::ByDefault => self.host.subject != Subject::AnotherHost,
            Gathering::OnRequest => {
                self.host.subject == Subject::ThisMachine || self.host.is_given()
            }
        }
    }

    fn machine(
        &self,
        purpose: Purpose,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<HostFacts, Diagnostics> {
        let mut facts = HostFacts::default();
        if !self.gathers() {
            if self.host.subject == Subject::AnotherHost {
                facts.ungathered = built_in_facts();
            }
            return Ok(facts);
        }
        let machine = self.host.machine_facts(sources)?;
        facts.values = machine.gathered.facts.as_map().cloned().unwrap_or_default();
        if purpose == Purpose::Run {
            machine.gathered.require_whole_files()?;
            // The empty members of a failed family would pass for real ones.
            for family in machine.failed_families {
                let others = facts.values.iter().filter(|entry| entry.key != Key::new(family));
                facts.values = Map::new(others.cloned().collect());
                facts.ungathered.push(family.to_owned());
            }
        }
        warnings.extend(machine.gathered.warnings);
        Ok(facts)
    }
}

fn replace(lower: &Map, higher: &Map) -> Map {
    lower.iter().chain(higher).map(|entry| (entry.key, entry.value.clone())).collect()
}

fn over(lower: Map, higher: Map, lists: Lists) -> Result<Map, Diagnostics> {
    let layers = [higher, lower].map(Value::map);
    match strata_merge::merge(&Strategy::Overlay(lists), &layers, &mut NoLog) {
        Ok(merged) => Ok(merged.as_ref().and_then(Value::as_map).cloned().unwrap_or_default()),
        Err(why) => {
            let message = format!("cannot merge the facts: {why}");
            Err(usage(message, "reduce the nesting of the facts"))
        }
    }
}

/// A fact is a name followed by `=` or `:`. Anything else, `==` included, is a query.
pub(super) fn is_fact(word: &str) -> bool {
    let name = word.trim_start_matches(|c: char| c.is_alphanumeric() || "_-. ".contains(c));
    name.len() < word.len() && name.starts_with(['=', ':']) && !name.starts_with("==")
}

/// Parses `NAME=value` or `NAME:value`.
fn fact(word: &str) -> Result<(Key, Value), Diagnostics> {
    match word.split_once(['=', ':']) {
        Some((name, value)) => Ok((Key::new(name), Value::string(value))),
        None => Err(usage(
            format!("`{word}` is not a fact"),
            "write a name and a value, for example `role=db`; only one query is allowed",
        )),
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

//! The arguments of `strata resolve`, a superset of those of `ccm hiera parse`.

use std::path::PathBuf;

use strata_ccm::document::Quoting;
use strata_diagnostics::Diagnostics;
use strata_repository::Settings;

use crate::commands::facts::HostArgs;
use crate::hosts::FactOptions;
use crate::output::Format;
use crate::remote;
use crate::report::usage;

/// Resolve a Choria CCM data document
///
/// Facts and `hierarchy.order` choose which `overrides` apply to `data`. The result is checked
/// against `@require` and `@validate` comments.
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "command-line flags")]
pub(crate) struct Args {
    /// The document: a file, `-` for standard input, `http(s)://…` or, in NATS, `kv://BUCKET/KEY`
    /// [env: `HIERA_INPUT`]
    #[arg(value_name = "SOURCE")]
    source: Option<String>,
    /// Facts, written `name=value` or `name:value`; values are strings
    #[arg(value_name = "FACT")]
    pub(crate) set: Vec<String>,

    /// A JSON or YAML facts file; replaces facts of the same name
    #[arg(short, long, value_name = "PATH", help_heading = "Facts")]
    pub(crate) facts: Option<PathBuf>,
    /// Gather all of this machine's facts; all other facts override them
    #[arg(short = 'S', long, help_heading = "Facts")]
    pub(crate) system_facts: bool,
    #[command(flatten)]
    pub(in crate::commands) host: HostArgs,
    #[command(flatten)]
    pub(crate) fact: FactOptions,
    /// Use environment variables as facts
    #[arg(short_alias = 'E', long, help_heading = "Facts")]
    pub(crate) env_facts: bool,

    /// Override a top-level key with a string
    #[arg(short = 'D', long = "data", value_name = "KEY=VALUE", help_heading = "Data")]
    pub(crate) data: Vec<String>,
    /// Merge a JSON or YAML file over the resolved data
    #[arg(long, value_name = "FILE", help_heading = "Data")]
    pub(crate) data_file: Option<PathBuf>,
    /// The document's key that holds the data
    #[arg(long, value_name = "KEY", default_value = "data", help_heading = "Data")]
    pub(crate) data_key: String,

    /// Print the match of a GJSON path, or null
    #[arg(long, value_name = "QUERY", help_heading = "Result")]
    pub(crate) query: Option<String>,
    /// Output format [default: json, pretty on a terminal]
    #[arg(long, value_enum, help_heading = "Result")]
    format: Option<Format>,
    /// Print YAML
    #[arg(long, conflicts_with = "format", help_heading = "Result")]
    yaml: bool,
    /// Print `PREFIX_KEY=value` lines without quotes, as `ccm hiera parse` does; for a shell use
    /// `--format env`
    #[arg(long, conflicts_with = "format", help_heading = "Result")]
    env: bool,
    /// The prefix for the names that `--env` prints
    #[arg(long, value_name = "PREFIX", default_value = "HIERA", help_heading = "Result")]
    pub(crate) env_prefix: String,
    /// Show which levels apply and where each value comes from
    #[arg(long, conflicts_with_all = ["query", "env"], help_heading = "Result")]
    pub(crate) explain: bool,

    #[command(flatten)]
    pub(crate) servers: remote::Args,
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        let has_own_facts = self.fact.is_given() || !self.set.is_empty();
        self.host.find_in(site, self.facts.as_deref(), has_own_facts)?;
        Ok(self)
    }

    pub(crate) fn source(&self) -> Result<String, Diagnostics> {
        let source = self.source.clone().or_else(|| remote::variable("HIERA_INPUT"));
        source.ok_or_else(|| usage("no document given", "pass a file, or `-` for standard input"))
    }

    /// `--yaml` wins over `--env`.
    pub(crate) fn format(&self) -> Format {
        match self.format {
            Some(format) => format,
            None if self.yaml => Format::Yaml,
            None if self.env => Format::Env,
            None => Format::Json,
        }
    }

    /// `--env` writes variables without quotes, as CCM does.
    pub(crate) const fn quoting(&self) -> Quoting {
        if self.env { Quoting::None } else { Quoting::Shell }
    }

    pub(crate) fn wants_data(&self) -> bool {
        self.yaml || self.format.is_some()
    }
}

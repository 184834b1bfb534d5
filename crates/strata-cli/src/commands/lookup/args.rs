//! The arguments of `strata lookup`, a superset of those of `puppet lookup`.

use std::path::PathBuf;
use std::sync::Arc;

use clap::ValueEnum;
use strata_diagnostics::Diagnostics;
use strata_hiera::Detail;
use strata_kind_project::compile;
use strata_repository::lookup::LookupRequest;
use strata_repository::{Settings, only_for_hiera};
use strata_site::records::record;
use strata_value::Value;
use strata_workspace::{Options, Sites, Workspace};

use super::format::LookupFormat;
use crate::commands::completions::candidates;
use crate::global::{Global, MessageFormat};
use crate::hosts::{NewHostOptions, SelectOptions, VariableOptions};
use crate::interrupt;
use crate::output::{self, Format};
use crate::report::usage;
use crate::tree::TreeOptions;

/// Look up keys for one host or environment, or for all
///
/// With several keys, the first one found wins. A site file, `strata.toml`, names the data and the
/// facts; `strata init` writes one. `--node NAME` also sets `trusted.certname`.
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "command-line flags")]
pub(crate) struct Args {
    /// Keys or paths to look up, for example `db.host` or `apps[web].port`
    #[arg(value_name = "KEY", required_unless_present_any = ["all", "explain_options"], add = candidates::paths())]
    pub(crate) keys: Vec<String>,
    /// Print every key; with `--hosts`, a table of the values that differ
    ///
    /// Each key has its own merge, unless `--merge` gives all of them another one. Paths narrow the table.
    #[arg(long, conflicts_with_all = ["default", "value_type", "explain_options"])]
    pub(crate) all: bool,

    #[command(flatten)]
    pub(crate) tree: TreeOptions,

    /// Show who gets which value; a glob, `--where` or several `--node` imply it
    #[arg(long, help_heading = "Hosts")]
    hosts: bool,
    #[command(flatten)]
    pub(crate) select: SelectOptions,
    /// The facts of one or more hosts: output of `facter`, `puppet facts` or `puppet query`, `-` for standard
    /// input, or a directory with one file per host
    #[arg(short, long, value_name = "PATH", help_heading = "Hosts")]
    pub(crate) facts: Option<PathBuf>,
    #[command(flatten)]
    new_host: NewHostOptions,
    #[command(flatten)]
    variables: VariableOptions,

    /// The merge strategy; overrides `lookup_options`. `code` takes that of the call which reads the key
    #[arg(short, long, value_name = "first|unique|hash|deep|code", help_heading = "Merge", add = candidates::strategies())]
    pub(crate) merge: Option<String>,
    /// With `--merge deep`: the prefix that removes a value from lower levels
    #[arg(long, aliases = ["knock-out-prefix", "knock_out_prefix", "knockout_prefix"],
        value_name = "TEXT", allow_hyphen_values = true, help_heading = "Merge")]
    pub(crate) knockout_prefix: Option<String>,
    /// With `--merge deep`: sort merged lists
    #[arg(long, alias = "sort_merged_arrays", help_heading = "Merge")]
    pub(crate) sort_merged_arrays: bool,
    /// With `--merge deep`: merge maps inside lists by position
    #[arg(long, alias = "merge_hash_arrays", help_heading = "Merge")]
    pub(crate) merge_hash_arrays: bool,

    /// The string to print if no key is found
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true, help_heading = "Result")]
    pub(crate) default: Option<String>,
    /// Check the value against a Puppet data type, for example `Array[Stdlib::Port]`
    #[arg(short = 't', long = "type", value_name = "TYPE", help_heading = "Result")]
    pub(crate) value_type: Option<String>,
    /// Output format [default: json, pretty on a terminal]
    #[arg(long, value_enum, help_heading = "Result")]
    pub(super) format: Option<LookupFormat>,
    /// Output format, as `puppet lookup` names it
    #[arg(long, value_enum, conflicts_with = "format", alias = "render_as", hide = true)]
    render_as: Option<RenderAs>,
    /// Show sensitive values, and decrypt for `--all` and in sops layers
    #[arg(long, help_heading = "Result")]
    pub(crate) reveal: bool,
    /// Read the levels of `hiera_vault` and `vault_hiera_hash`, with `VAULT_ADDR` and your token
    #[arg(long, conflicts_with_all = ["hosts", "open"], help_heading = "Result")]
    pub(super) vault: bool,

    /// Show where the value comes from, level by level; `leaves` adds the origin of each leaf
    #[arg(long, value_enum, value_name = "leaves", num_args = 0..=1, require_equals = true,
        default_missing_value = "levels", help_heading = "Explanation")]
    pub(crate) explain: Option<Explain>,
    /// Print the value as YAML, with the location of each line
    #[arg(long, conflicts_with_all = ["explain", "explain_options", "format", "render_as", "hosts"],
        help_heading = "Explanation")]
    pub(crate) blame: bool,
    /// Show the value in the browser, and start `strata serve` in the background if none runs
    #[arg(long, help_heading = "Explanation", conflicts_with_all = ["explain_options", "fact", "like", "scope", "classified",
        "knockout_prefix", "sort_merged_arrays", "merge_hash_arrays", "default", "value_type", "format",
        "render_as", "reveal"])]
    pub(crate) open: bool,
    /// List the `lookup_options`, and mark those that apply to the key
    #[arg(long, alias = "explain_options", help_heading = "Explanation")]
    pub(crate) explain_options: bool,

    /// Ignored, because Strata has no cache
    #[arg(long, value_name = "DIR", hide = true)]
    vardir: Option<PathBuf>,
    /// Same as `--verbose`; use `--explain` for what Puppet prints with this flag
    #[arg(short, long, hide = true)]
    pub(crate) debug: bool,
    /// Ignored, because lookups never need a catalog
    #[arg(short, long, hide = true)]
    compile: bool,
    /// Ignored, as in `puppet lookup`
    #[arg(long, hide = true)]
    trusted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Explain {
    Levels,
    Leaves,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum RenderAs {
    S,
    Json,
    Yaml,
}

impl Args {
    pub(crate) fn plain(&self) -> Result<Options, Diagnostics> {
        let mut options = self.tree.plain();
        options.facts.clone_from(&self.facts);
        options.select = self.select.plain();
        self.variables.add_to(&mut options);
        self.new_host.add_to(&mut options)?;
        Ok(options)
    }

    /// Opens the sites that have the hosts and one of the keys.
    pub(crate) fn sites(&self, site: &Settings) -> Result<Vec<Workspace>, Diagnostics> {
        self.check()?;
        let mut sites = Sites::with_keys(site, &self.plain()?, &self.keys)?.selected;
        if let Some(option) = self.hiera_option() {
            sites.retain(|site| site.usage.takes(option));
            if sites.is_empty() {
                return Err(only_for_hiera(&format!("`{option}`")));
            }
        }
        if !self.hosts {
            sites.iter_mut().try_for_each(|site| site.prefer_one_host())?;
        }
        Ok(sites)
    }

    /// Rejects the options that are only for the table, or not for it.
    fn check(&self) -> Result<(), Diagnostics> {
        let is_for_table = matches!(self.format, Some(LookupFormat::Markdown | LookupFormat::Csv));
        let (message, hint) = if self.wants_table() {
            if self.explain.is_some() {
                ("the table does not take `--explain`", "look up one path without `--all`")
            } else if self.reveal && self.format == Some(LookupFormat::Markdown) {
                ("Markdown never shows secrets", "remove `--reveal`")
            } else {
                return Ok(());
            }
        } else if is_for_table {
            ("this format is only for the table", "add `--all --hosts`")
        } else if self.all && !self.keys.is_empty() {
            ("`--all` takes a path only with `--hosts`", "remove `--all` to look up that path")
        } else if self.all && self.follows_code() {
            ("`--merge code` needs a key", "name one instead of `--all`, or pass `--merge deep`")
        } else {
            return Ok(());
        };
        Err(usage(message, hint))
    }

    /// Whether to show the values that differ between the selected hosts.
    pub(crate) const fn wants_table(&self) -> bool {
        self.all && self.hosts
    }

    pub(super) fn request(&self) -> Result<LookupRequest, Diagnostics> {
        Ok(LookupRequest {
            keys: self.keys.clone(),
            merge: self.merge_option()?,
            follows_code: self.follows_code(),
            default: self.default.as_deref().map(Value::string),
            ..LookupRequest::default()
        })
    }

    pub(super) fn for_one_host(&self, global: Global) -> Result<LookupRequest, Diagnostics> {
        let is_explained = self.explain.is_some();
        let mut request = LookupRequest {
            wants_all: self.all,
            value_type: self.value_type.clone(),
            is_explained,
            wants_options: self.explain_options,
            is_blamed: self.blame,
            is_for_script: !is_explained && !self.blame && output::is_for_script(self.format()),
            // These hide secrets, so they need no key.
            keeps_ciphertext: (self.blame || self.all) && !self.reveal,
            sums_up_warnings: !global.strict
                && !global.verbose
                && global.message_format == MessageFormat::Full,
            ..self.request()?
        };
        if self.reveal && !is_explained {
            request.sops = Some(Arc::new(compile::sops(interrupt::flag())));
        }
        if let Some(vault) = super::vault::open(self.vault)? {
            request.server = Some(Box::new(vault));
        }
        Ok(request)
    }

    pub(super) fn detail(&self) -> Detail {
        if self.explain == Some(Explain::Leaves) { Detail::Leaves } else { Detail::Levels }
    }

    /// Whether to answer for all selected hosts.
    pub(crate) fn wants_hosts(&self, workspace: &Workspace) -> bool {
        self.hosts || workspace.options.select.is_broad() && self.single_host_option().is_none()
    }

    /// Returns an option that has a meaning only for one host.
    pub(crate) fn single_host_option(&self) -> Option<&'static str> {
        first_given([
            ("--all", self.all),
            ("--blame", self.blame),
            ("--explain-options", self.explain_options),
            ("--type", self.value_type.is_some()),
            ("--vault", self.vault),
            ("KEY KEY…", self.keys.len() > 1),
        ])
    }

    /// Returns an option that has a meaning only for a Hiera tree.
    fn hiera_option(&self) -> Option<&'static str> {
        if self.merge.is_some() {
            return Some("--merge");
        }
        let others = [("--type", self.value_type.is_some()), ("--vault", self.vault)];
        self.deep_option().or(first_given(others))
    }

    /// Returns an option that has a meaning only for `--merge deep`.
    fn deep_option(&self) -> Option<&'static str> {
        first_given([
            ("--knockout-prefix", self.knockout_prefix.is_some()),
            ("--sort-merged-arrays", self.sort_merged_arrays),
            ("--merge-hash-arrays", self.merge_hash_arrays),
        ])
    }

    pub(crate) fn format(&self) -> Format {
        let renamed = self.render_as.map(|name| match name {
            RenderAs::S => Format::Raw,
            RenderAs::Json => Format::Json,
            RenderAs::Yaml => Format::Yaml,
        });
        match self.format {
            Some(LookupFormat::Data(format)) => format,
            _ => renamed.unwrap_or(Format::Json),
        }
    }

    pub(crate) fn wants_data(&self) -> bool {
        self.format.is_some() || self.render_as.is_some_and(|name| name != RenderAs::S)
    }

    pub(super) fn follows_code(&self) -> bool {
        self.merge.as_deref() == Some("code")
    }

    /// Returns `None` for `--merge code`, which depends on the key.
    pub(super) fn merge_option(&self) -> Result<Option<Value>, Diagnostics> {
        if let Some(flag) = self.deep_option()
            && self.merge.as_deref() != Some("deep")
        {
            return Err(usage(format!("`{flag}` requires `--merge deep`"), "add `--merge deep`"));
        }
        let Some(merge) = self.merge.as_ref().filter(|_| !self.follows_code()) else {
            return Ok(None);
        };
        let mut options = vec![("strategy", Value::string(merge.as_str()))];
        if let Some(prefix) = &self.knockout_prefix {
            options.push(("knockout_prefix", Value::string(prefix.as_str())));
        }
        if self.sort_merged_arrays {
            options.push(("sort_merged_arrays", Value::bool(true)));
        }
        if self.merge_hash_arrays {
            options.push(("merge_hash_arrays", Value::bool(true)));
        }
        Ok(Some(record(options)))
    }
}

/// Returns the name of the first option that is given.
fn first_given<const N: usize>(options: [(&'static str, bool); N]) -> Option<&'static str> {
    options.into_iter().find_map(|(name, is_given)| is_given.then_some(name))
}

//! `strata plan` and `strata apply`.

#[cfg(unix)]
pub(super) mod lines;
#[cfg(unix)]
mod print;
#[cfg(unix)]
mod project;
#[cfg(unix)]
mod run;
#[cfg(unix)]
mod source;

use std::path::PathBuf;

use clap::ValueEnum;

use crate::commands::render::ContextArgs;

#[cfg(unix)]
pub(crate) use run::{apply, plan};

/// Show what `strata apply` would change on this host
///
/// Each resource is checked against the host as the earlier ones will leave it. The signs are
/// `+` create, `~` change, `-` remove, `!` refresh, `?` unknown until the run, and `x` will fail.
#[derive(clap::Args, Debug)]
pub(crate) struct PlanArgs {
    /// Limit the run to these resources and their dependencies; `*` and `?` are wildcards
    #[arg(long, value_name = "ID")]
    only: Vec<String>,
    /// Work on an image or chroot. Services are enabled and disabled, but not started or stopped
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    /// Which diffs to show; never those of sensitive content [default: public in a plan, otherwise none]
    #[arg(long = "show-diff", alias = "diff", value_enum, value_name = "FILES", num_args = 0..=1, default_missing_value = "public")]
    diff: Option<Diff>,
    /// Do not run `onlyif` and `unless` in a plan
    #[arg(long)]
    no_guards: bool,
    #[command(flatten)]
    leftovers: LeftoverArgs,
    #[command(flatten)]
    source: SourceArgs,
}

/// Bring this host to the state of a project, a bundle or a Choria CCM manifest
///
/// Everything is validated before the first change. If a resource fails, its dependents are skipped
/// and the rest continue. A refresh that does not happen is made by the next run.
#[derive(clap::Args, Debug)]
pub(crate) struct ApplyArgs {
    /// Change nothing; the same as `strata plan`
    #[arg(long)]
    noop: bool,
    /// Only run the health checks
    #[arg(long, conflicts_with = "noop")]
    monitor_only: bool,
    /// Wait this long for another run to finish
    #[arg(long, value_name = "SECONDS", default_value_t = 0)]
    wait: u32,
    #[command(flatten)]
    pub(crate) plan: PlanArgs,
}

#[derive(clap::Args, Debug)]
pub(super) struct LeftoverArgs {
    /// Undo the resources that have left the configuration, unless somebody has changed them since
    #[arg(long)]
    pub(super) prune: bool,
    /// Leave a leftover on the host, and no longer name it: an id or a path, with `*` and `?` as wildcards
    #[arg(long, value_name = "ID")]
    forget: Vec<String>,
    /// Replace the project of this name: all that hosts remember of it now belongs to this one
    #[arg(long, value_name = "PROJECT")]
    take_over: Vec<String>,
}

#[cfg(unix)]
impl LeftoverArgs {
    pub(super) fn decisions(&self) -> strata_apply::Decisions {
        strata_apply::Decisions {
            forget: self.forget.clone(),
            take_over: self.take_over.clone(),
            prunes_all: self.prune,
        }
    }
}

#[derive(clap::Args, Debug)]
#[group(skip)]
struct SourceArgs {
    /// The directory of a project, a bundle or a manifest; `-` is standard input. A manifest and its files can also be a
    /// `.tar.gz` at `http(s)://…` or, in NATS, at `obj://BUCKET/NAME`
    #[arg(value_name = "SOURCE")]
    file: PathBuf,
    /// Skip resources of unknown types instead of refusing the source
    #[arg(long)]
    skip_unknown: bool,
    /// Accept a bundle that was compiled for another host
    #[arg(long)]
    any_host: bool,
    #[command(flatten, next_help_heading = "Manifests")]
    context: ContextArgs,
}

impl PlanArgs {
    /// Returns the source if it is a project, or if its site must have the facts of `--node`. Otherwise a site's
    /// facts must not reach this host.
    pub(crate) fn source_in_site(&self) -> Option<PathBuf> {
        (self.source.is_project() || self.source.context.facts.needs_site())
            .then(|| self.source.file.clone())
    }
}

impl SourceArgs {
    fn is_project(&self) -> bool {
        self.file.as_os_str() != "-"
            && self.file.is_dir()
            && !self.file.join("manifest.yaml").exists()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// One line per change
    Text,
    /// One object per resource, then a summary
    Json,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(super) enum Diff {
    /// Files that every user of the host can read
    Public,
    /// All files
    All,
    /// No diffs
    None,
}

#[cfg(unix)]
impl From<Diff> for strata_apply::Diffs {
    fn from(diff: Diff) -> Self {
        match diff {
            Diff::Public => Self::Public,
            Diff::All => Self::All,
            Diff::None => Self::None,
        }
    }
}

/// Refuses a command that works on a host's files, accounts and services.
#[cfg(windows)]
pub(crate) fn needs_unix(command: &str) -> crate::report::Failure {
    let message = format!("`strata {command}` is not available on Windows");
    let error = strata_diagnostics::Diagnostic::error("usage", message);
    strata_diagnostics::Diagnostics::from(error.hint("run it on the Linux host, or in WSL")).into()
}

//! `strata deploy`, `publish`, `agent` and `status`. Their options exist on every system, and their code on Unix.

#[cfg(unix)]
pub(crate) mod agent;
#[cfg(unix)]
pub(crate) mod deploy;
#[cfg(unix)]
mod groups;
#[cfg(unix)]
pub(crate) mod publish;
#[cfg(unix)]
pub(crate) mod status;

use std::num::NonZeroUsize;
use std::path::PathBuf;

use clap::ValueEnum;

use super::apply::{Diff, LeftoverArgs};
use crate::compiling::{HostArgs, ProjectArgs};
use crate::remote;

/// Bring hosts to their state over SSH
///
/// For each host, Strata gathers facts, compiles and plans. It shows each change once, asks, and then
/// applies exactly what it has planned. It uses your `ssh` and the host's `sudo`, and copies itself to a
/// host that lacks this version.
#[derive(clap::Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are options")]
pub(crate) struct DeployArgs {
    #[command(flatten)]
    pub(crate) project: ProjectArgs,
    /// Only show what would change
    #[arg(long, conflicts_with = "yes")]
    plan: bool,
    /// Apply without a plan and without asking
    #[arg(short, long)]
    yes: bool,
    /// Limit each run to these resources and their dependencies; `*` and `?` are wildcards
    #[arg(long, value_name = "ID")]
    only: Vec<String>,
    #[command(flatten)]
    leftovers: LeftoverArgs,
    /// Finish this many hosts, or this share of them, before the next ones start: `5` or `10%`
    #[arg(long, value_name = "SIZE")]
    batch: Option<String>,
    /// Stop once more hosts than these have failed; unreachable and paused ones do not count [default:
    /// 0 with batches or groups, otherwise no limit]
    #[arg(long, value_name = "N")]
    max_failures: Option<usize>,
    /// Count an unreachable host as failed, and allow no failure by default
    #[arg(long)]
    stop_if_unreachable: bool,
    /// Which diffs the plan shows; never those of sensitive content
    #[arg(
        long = "show-diff",
        alias = "diff",
        value_enum,
        value_name = "FILES",
        default_value = "public"
    )]
    diff: Diff,
    /// Write each host's facts into the directory of facts, for `publish` and other commands
    #[arg(long)]
    save_facts: bool,
    /// Trust this host's machine although it differs from the saved facts, as after a reinstall; repeatable
    #[arg(long, value_name = "HOST")]
    accept_machine: Vec<String>,
    #[command(flatten)]
    host: HostArgs,
    /// The command to connect with, such as `'ssh -F ssh.conf -l admin'`
    #[arg(long, value_name = "COMMAND", default_value = "ssh", help_heading = "Connections")]
    ssh: String,
    /// How many hosts to work on at once
    #[arg(short, long, value_name = "N", default_value_t = 20, help_heading = "Connections")]
    #[arg(value_parser = clap::value_parser!(u16).range(1..))]
    jobs: u16,
    /// A static `strata` of this version, for hosts that cannot run this one; repeatable
    #[arg(long, value_name = "FILE", help_heading = "Connections")]
    program: Vec<PathBuf>,
    #[command(flatten)]
    sudo: SudoArgs,
    #[command(flatten)]
    servers: remote::Args,
}

#[derive(clap::Args, Debug)]
#[group(multiple = false)]
struct SudoArgs {
    /// Ask once for the password that `sudo` needs on the hosts
    #[arg(long = "ask-sudo-password", help_heading = "Connections")]
    asks: bool,
    /// Read the password for `sudo` from the first line of this file
    #[arg(long = "sudo-password-file", value_name = "FILE", help_heading = "Connections")]
    file: Option<PathBuf>,
    /// Take the password for `sudo` from this command, such as `'pass show sudo'`
    #[arg(long = "sudo-password-command", value_name = "COMMAND", help_heading = "Connections")]
    command: Option<String>,
}

/// The host's side of `strata deploy`
#[derive(clap::Args, Debug)]
pub(crate) struct DeployHostArgs;

/// Publish a signed release for the agents of a fleet
///
/// Strata compiles each host, uploads the bundles that the store lacks, and then replaces the index. If a
/// host fails, nothing is released. Each bundle is encrypted to the SSH key in its host's facts.
///
/// With `--node` or `--where`, only those hosts move, and the others keep their bundles. Otherwise the
/// release has exactly the hosts in the facts.
#[derive(clap::Args, Debug)]
pub(crate) struct PublishArgs {
    #[command(flatten)]
    pub(crate) project: ProjectArgs,
    /// The store: a directory, `s3://BUCKET/PREFIX` or `nats://SERVER/BUCKET`
    #[arg(long, value_name = "URL", help_heading = "Release")]
    to: String,
    /// The SSH key that signs: a private one, or the public one of a key in your SSH agent
    #[arg(long = "signing-key", value_name = "FILE", help_heading = "Release")]
    key: PathBuf,
    /// Other public keys that may have signed earlier releases
    #[arg(long, value_name = "FILE", help_heading = "Release")]
    signers: Option<PathBuf>,
    /// A name for the release, such as its commit
    #[arg(long, value_name = "NAME", help_heading = "Release")]
    release: Option<String>,
    /// Store secrets in plain text for hosts whose facts have no SSH key
    #[arg(long, help_heading = "Release")]
    plaintext: bool,
    /// Publish the bundles of an earlier release again [default: the one before the current]
    #[arg(long, value_name = "SEQUENCE", help_heading = "Release")]
    #[expect(clippy::option_option, reason = "the option and its value are both optional")]
    rollback: Option<Option<u64>>,
    /// Start again with this number, whoever signed the current release; for a new or restored store
    #[arg(long, value_name = "N", conflicts_with_all = ["rollback", "node", "condition"], help_heading = "Release")]
    #[arg(value_parser = clap::value_parser!(u64).range(1..1 << 53))]
    sequence: Option<u64>,
    /// Then delete all but the last N releases, which include this one [default: delete nothing]
    #[arg(long, value_name = "N", help_heading = "Release")]
    keep: Option<NonZeroUsize>,
    #[command(flatten)]
    leftovers: LeftoverArgs,
    #[command(flatten)]
    host: HostArgs,
    #[command(flatten)]
    servers: remote::Args,
}

/// Keep this host in its state, from a store of releases or from CCM manifests
///
/// The agent runs at an interval, and whenever a source changes. While a source is unavailable, it uses
/// the last good one. Options replace the settings of the same meaning.
#[derive(clap::Args, Debug)]
pub(crate) struct AgentArgs {
    /// The settings [default: /etc/strata/agent.yaml, or else config.yaml or agent.yaml in /etc/choria/ccm]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The store: a directory, `https://HOST/PATH`, `s3://BUCKET/PREFIX` or `nats://SERVER/BUCKET`
    #[arg(long, value_name = "URL")]
    from: Option<String>,
    /// The public keys that may sign releases [default: /etc/strata/signers]
    #[arg(long, value_name = "FILE")]
    signers: Option<PathBuf>,
    /// The host's name in a release [default: its own]
    #[arg(short, long, alias = "host", value_name = "NAME")]
    node: Option<String>,
    /// The private key that decrypts the bundle [default: those of the SSH server]
    #[arg(long, value_name = "FILE")]
    identity: Option<PathBuf>,
    /// Work on an image or chroot, which then also has the default files
    #[arg(long, value_name = "DIR")]
    root: Option<PathBuf>,
    /// Run once and exit; the status is 1 if a resource has failed or a source is not fresh
    #[arg(long, group = "action")]
    once: bool,
    /// Keep the agent and `strata deploy` from changing this host, and exit
    #[arg(long, value_name = "REASON", group = "action")]
    pause: Option<String>,
    /// End the pause, and exit
    #[arg(long, group = "action")]
    resume: bool,
    /// Only check that the sources can be fetched; an agent tries new credentials with this
    #[arg(long, hide = true)]
    check_sources: bool,
    #[command(flatten)]
    servers: remote::Args,
}

/// Show the last run of this host, or the state of a fleet
#[derive(clap::Args, Debug)]
pub(crate) struct StatusArgs {
    /// Show the fleet that follows this store
    #[arg(long, value_name = "URL")]
    from: Option<String>,
    /// Check that one of these public keys has signed the release
    #[arg(long, value_name = "FILE", requires = "from")]
    signers: Option<PathBuf>,
    /// First wait for the hosts to run the current release; at most this long [default: 600]
    #[arg(long, value_name = "SECONDS", requires = "from", num_args = 0..=1, default_missing_value = "600")]
    wait: Option<u32>,
    /// Show an image or chroot
    #[arg(long, value_name = "DIR", conflicts_with = "from")]
    root: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    host: HostArgs,
    #[command(flatten)]
    servers: remote::Args,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For people
    Text,
    /// One object
    Json,
}

/// Returns the status for errors of this group of commands.
#[cfg(unix)]
fn status_of(errors: &strata_diagnostics::Diagnostics) -> crate::report::Status {
    use strata_rollout::code::{RECORD, REFUSED, STORE};
    crate::report::Status::of_errors(
        errors,
        &[&["io", RECORD, REFUSED, STORE], strata_apply::Run::OPERATIONAL].concat(),
    )
}

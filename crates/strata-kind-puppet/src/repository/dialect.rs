//! Chooses the dialect of a site that shows any sign of Puppet, and sets none.
//!
//! It is Puppet 8 if an agent has that version, because a server is at least as new as its agents. It is also
//! Puppet 8 if a module runs on nothing older. Otherwise it is Puppet 7, which refuses less.
//!
//! An agent's version is its fact `puppetversion`, `clientversion` or `aio_agent_version`. Facts
//! from a pipe do not count. With several environments, the modules of `production` decide for all.

use strata_diagnostics::one_line;
use strata_files::path::join;
use strata_hiera::{Dialect, Tree};
use strata_puppet::dependencies::needs_puppet_8;
use strata_site::DEFAULT_ENVIRONMENT;

use super::{PuppetSite, layout};
use crate::data_file::read_lossy;
use crate::repository::agents::MAX_HOSTS;

/// The largest `metadata.json` of a module that counts for the dialect.
const MAX_METADATA_BYTES: u64 = 1 << 20;

/// A dialect that the user has not chosen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct GuessedDialect {
    pub dialect: Dialect,
    /// The words after "because", such as `an agent has version 8.1.0`.
    pub cause: String,
}

impl GuessedDialect {
    /// Returns the sentence for the hint of an error.
    pub(crate) fn reason(&self) -> String {
        let (version, other) =
            if self.dialect == Dialect::Puppet8 { (8, "puppet7") } else { (7, "hiera") };
        format!(
            "Strata follows Puppet {version} because {}; to change that, set `dialect = \"{other}\"` in strata.toml",
            self.cause
        )
    }
}

impl PuppetSite<'_> {
    /// Returns `None` if there is nothing to guess.
    pub(crate) fn guess_dialect(&self) -> Option<GuessedDialect> {
        if self.setup.dialect.is_some() {
            return None;
        }
        let tree = self.usual_tree()?;
        let agents = self.versions_of_agents();
        let sign =
            sign_in_files(&tree).or(agents.first().map(|_| "the facts of a Puppet agent"))?;
        let of_agent = agents.iter().find(|version| is_8_or_later(version));
        let of_agent = of_agent.map(|version| format!("an agent has version {version}"));
        let of_module = || {
            let name = module_for_puppet_8(&tree)?;
            Some(format!("`{}` requires it", one_line(&name)))
        };
        Some(match of_agent.or_else(of_module) {
            Some(cause) => GuessedDialect { dialect: Dialect::Puppet8, cause },
            None => GuessedDialect {
                dialect: Dialect::Puppet7,
                cause: format!(
                    "the site has {sign}, and neither a module nor a sample of up to {MAX_HOSTS} agents shows version 8"
                ),
            },
        })
    }

    /// Opens `production`, or else the first environment. It decides for all, so that `--environment` changes no rules.
    fn usual_tree(&self) -> Option<Tree> {
        let mut options = self.setup.clone();
        if let Some(base) = options.environments() {
            options.environment = if base.join(DEFAULT_ENVIRONMENT).is_dir() {
                None
            } else {
                layout::environments(&options).ok()?.into_iter().next()
            };
        }
        // The command reports a tree that does not open.
        layout::open(&options, None, self.version.files.clone()).ok()
    }
}

fn sign_in_files(tree: &Tree) -> Option<&'static str> {
    let files = tree.files();
    let directory = tree.layout().environment_directory(files);
    if crate::has_code(tree) {
        Some("Puppet code")
    } else if files.exists(&join(&directory, "Puppetfile")) {
        Some("a Puppetfile")
    } else if files.exists(&join(&directory, "environment.conf")) {
        Some("an `environment.conf`")
    } else {
        None
    }
}

fn is_8_or_later(version: &str) -> bool {
    let major = version.split_once('.').and_then(|(major, _)| major.parse::<u32>().ok());
    major.is_some_and(|major| (8..100).contains(&major))
}

/// Returns the path of the first `metadata.json` that rules out Puppet 7.
fn module_for_puppet_8(tree: &Tree) -> Option<String> {
    let files = tree.files();
    let own = tree.layout().environment_directory(files);
    let directories = [own].into_iter().chain(crate::module_directories(tree).into_values());
    directories.map(|directory| join(&directory, "metadata.json")).find(|path| {
        read_lossy(files, path, MAX_METADATA_BYTES).is_some_and(|text| needs_puppet_8(&text))
    })
}

//! Finds the version of Puppet in the facts of a few hosts, for the guess of the [dialect](super::dialect).
//!
//! Every command needs that guess. So this only searches the text of the files of facts, and does not parse them.

use std::path::Path;

use memchr::memmem;
use strata_hiera::Scope as _;
use strata_repository::disk;
use strata_repository::hosts::input::FactsInput;
use strata_repository::hosts::{directory, is_stream};

use super::{PuppetSite, layout};

/// The facts that have the version of the agent.
const VERSIONS: [&str; 3] = ["puppetversion", "clientversion", "aio_agent_version"];

/// How many hosts' facts decide the dialect. In a larger fleet, evenly spaced ones are read.
pub(crate) const MAX_HOSTS: usize = 16;

/// How much of a file is searched. An inventory has dozens of hosts within that.
const MAX_BYTES: usize = 4 << 20;

impl PuppetSite<'_> {
    /// Lists the versions of some agents, such as `8.10.0`.
    ///
    /// The site's own hosts count even if `--facts` names others.
    pub(crate) fn versions_of_agents(&self) -> Vec<String> {
        let beside = || layout::beside_tree(self.setup, "facts").ok();
        let own = self.settings.facts.clone().or_else(beside);
        let given = self.given.facts.iter().filter(|path| !is_stream(path));
        let mut versions: Vec<_> = own.iter().chain(given).flat_map(|path| in_path(path)).collect();
        versions.extend(self.of_fetched_agents().into_iter().flatten());
        versions
    }

    fn of_fetched_agents(&self) -> Option<Vec<String>> {
        self.fetched_hosts_path()?;
        let cached = self.setup.cache()?.hosts(&self.home().ok()?).ok()??;
        let tree = strata_hiera::Tree::from_layout(strata_hiera::Layout::default(), disk());
        let mut versions = Vec::new();
        for host in spread(cached.count()).filter_map(|at| cached.host(at).ok()) {
            let scope = tree.scope(&host.facts);
            let values = VERSIONS.iter().filter_map(|name| scope.lookup(&format!("facts.{name}")));
            versions.extend(values.filter_map(|value| value.as_str().map(str::to_owned)));
        }
        Some(versions)
    }
}

/// Lists some evenly spaced positions.
fn spread(count: usize) -> impl Iterator<Item = usize> {
    (0..count).step_by(count.div_ceil(MAX_HOSTS).max(1))
}

fn in_path(path: &Path) -> Vec<String> {
    if !path.is_dir() {
        return in_file(path).unwrap_or_default();
    }
    let files = directory::listed(path).unwrap_or_default();
    spread(files.len()).filter_map(|at| in_file(&files[at].path)).flatten().collect()
}

/// Lists the versions in a file of facts. It ignores errors, which the command reports when it reads the hosts.
fn in_file(path: &Path) -> Option<Vec<String>> {
    if !path.is_file() {
        return None;
    }
    let mut input = FactsInput::open(path).ok()?;
    input.fill(MAX_BYTES).ok()?;
    let (text, ..) = encoding_rs::UTF_8.decode(&input.buffer);
    let bytes = text.as_bytes();
    let ends = VERSIONS.iter().flat_map(|name| {
        let starts = memmem::find_iter(bytes, name);
        let is_whole = |at: &usize| !bytes[..*at].last().is_some_and(|byte| is_word(*byte));
        starts.filter(is_whole).map(|at| at + name.len())
    });
    Some(ends.filter_map(|end| value_after_name(&bytes[end..])).collect())
}

/// Reads `8.1` from `": "8.1"` in JSON, `: 8.1` in YAML, or `", "value": "8.1"` in a record of `PuppetDB`.
fn value_after_name(rest: &[u8]) -> Option<String> {
    const MAX_LENGTH: usize = 80;
    let rest = String::from_utf8_lossy(&rest[..rest.len().min(MAX_LENGTH)]);
    let is_filler = |character: char| character.is_whitespace() || "\"'\\:,=>".contains(character);
    let rest = rest.trim_start_matches(is_filler);
    let rest = rest.trim_prefix("value").trim_start_matches(is_filler);
    let version =
        rest.split(|character: char| !character.is_ascii_digit() && character != '.').next()?;
    version.contains('.').then(|| version.to_owned())
}

const fn is_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || byte == b'_'
}

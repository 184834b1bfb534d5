//! Fetches hosts from `PuppetDB`, and what a node classifier says about them.

mod classifier;
mod inventory;
mod out;
mod send;
mod settings;

use std::collections::BTreeSet;
use std::path::Path;

pub use settings::PuppetDb;
use strata_diagnostics::Diagnostic;
use strata_sources::Options;

use crate::cache::{Header, Row};
use crate::{Cache, Result};

/// Asked for on any site, because they identify a host, and tell the dialect.
const ALWAYS: [&str; 3] = ["clientcert", "clientversion", "environment"];

/// What to fetch.
#[derive(Default)]
pub struct Request {
    /// The top-level facts, and the classifier's parameters, that the site reads.
    pub variables: BTreeSet<String>,
    /// Whether to keep the other facts too.
    pub wants_all_facts: bool,
    /// A condition in PQL.
    pub filter: Option<String>,
    /// The command of a node classifier, with its arguments.
    pub classifier: Option<String>,
    /// Timeouts and proxies.
    pub http: Options,
}

/// The hosts that a server has sent.
pub struct Hosts {
    header: Header,
    rows: Vec<Row>,
    url: String,
    warning: Option<Diagnostic>,
}

/// Asks for all hosts, and tells `progress` what it is doing. It writes nothing.
pub fn fetch(
    server: &PuppetDb,
    request: &Request,
    progress: &(dyn Fn(String) + Sync),
) -> Result<Hosts> {
    let mut header = Header::default();
    let mut variables = request.variables.clone();
    variables.extend(ALWAYS.map(str::to_owned));
    if !request.wants_all_facts {
        header.facts = Some(variables.clone());
    }
    let (url, mut rows) = inventory::fetch(server, header.facts.as_ref(), request, progress)?;
    let mut warning = None;
    if let Some(command) = &request.classifier {
        let left_out = classifier::classify(command, &mut rows, &variables, progress)?;
        header.dropped_parameters = Some(left_out.parameters);
        warning = left_out.hosts;
    }
    Ok(Hosts { header, rows, url, warning })
}

impl Hosts {
    /// How many there are.
    pub fn count(&self) -> usize {
        self.rows.len()
    }

    /// Names the hosts that are left out because the classifier rejects them.
    pub const fn warning(&self) -> Option<&Diagnostic> {
        self.warning.as_ref()
    }

    /// The server that has answered, without credentials.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// Replaces the hosts of the checkout whose `hiera.yaml` is in `home`.
    pub fn store(self, cache: &Cache, home: &Path) -> Result<()> {
        cache.replace_hosts(home, self.header, &self.rows)
    }

    /// Writes a directory for `--facts`, and in it `.classified` for `--classified`.
    ///
    /// It fails if the directory has a file that no earlier call has written.
    pub fn write_to(&self, directory: &Path) -> Result<()> {
        out::write(
            &self.rows,
            &self.header.dropped_parameters.clone().unwrap_or_default(),
            directory,
        )
    }
}

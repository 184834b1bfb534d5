//! `--node` and `--where`.

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_hiera::Facts;
use strata_site::Selection;

use crate::commands::completions::candidates;

#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct SelectOptions {
    /// Select a host by name, or several by a glob such as `'web*'`; repeatable
    #[arg(short, long, value_name = "NAME", help_heading = "Hosts", add = candidates::hosts())]
    pub(crate) node: Vec<String>,
    /// Select hosts by an Expr condition over `facts`, `trusted`, `name` and `environment`
    #[arg(long = "where", value_name = "EXPR", help_heading = "Hosts")]
    pub(crate) condition: Option<String>,
    /// Whether a lone `--node` is a name even if it looks like a glob.
    #[arg(skip)]
    pub(crate) is_literal: bool,
}

impl SelectOptions {
    pub(crate) fn is_given(&self) -> bool {
        !self.node.is_empty() || self.condition.is_some()
    }

    /// Whether the options may select more than one host.
    pub(crate) fn is_broad(&self) -> bool {
        self.is_given() && self.name().is_none()
    }

    /// Returns the name if it is the whole selection. It also names a host whose facts do not.
    pub(crate) fn name(&self) -> Option<&str> {
        match (&self.node[..], &self.condition) {
            ([name], None) if self.is_literal || !Selection::is_glob(name) => Some(name),
            _ => None,
        }
    }

    pub(crate) fn compile(&self, sources: &SourceMap) -> Result<Selection, Diagnostics> {
        Selection::new(&self.node, self.condition.as_deref(), sources)
    }

    /// Returns the selected hosts. `environment` is for those that name none.
    pub(crate) fn among(
        &self,
        hosts: &[Facts],
        environment: Option<&str>,
        sources: &SourceMap,
    ) -> Result<Vec<Facts>, Diagnostics> {
        let selected = self.compile(sources)?.of(hosts, environment)?;
        Ok(selected.into_iter().map(|at| hosts[at].clone()).collect())
    }
}

/// Returns the only host, for an option that cannot handle more.
pub(crate) fn the_one<H>(mut hosts: Vec<H>, option: &str) -> Result<H, Diagnostics> {
    if hosts.len() == 1 {
        return Ok(hosts.remove(0));
    }
    let message = format!("`{option}` needs one host, but {} are selected", hosts.len());
    Err(Diagnostic::error("site-selection", message).hint("select one with `--node NAME`").into())
}

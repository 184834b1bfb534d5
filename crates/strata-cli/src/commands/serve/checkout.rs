//! Reads a site for the explorer, at the start and after each change.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sha2::{Digest as _, Sha256};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::path::PathExt as _;
use strata_hiera::Facts;
use strata_server::{Checkout, Watcher};

use crate::fleet::{FleetOptions, disk};
use crate::report::Report;
use crate::repository::{Repository, real};
use crate::site::{FILE_NAME, Site};
use crate::tree;

pub(super) struct Reader {
    /// As on the command line, because the site file may change.
    given: FleetOptions,
    /// Reading the facts takes longer than all the rest, so they are kept until they change.
    hosts: Option<Arc<[Facts]>>,
}

impl Reader {
    pub(super) const fn new(given: FleetOptions) -> Self {
        Self { given, hosts: None }
    }

    /// Watches the paths before it reads them, so that it misses no change.
    pub(super) fn read(
        &mut self,
        changed: &BTreeSet<PathBuf>,
        watcher: Option<&mut Watcher>,
        report: &Report,
    ) -> Result<Checkout, strata_diagnostics::Report> {
        let sources = SourceMap::default();
        self.checkout(changed, watcher, report, &sources).map_err(|errors| {
            // The changes that this attempt saw are forgotten by the next one.
            self.hosts.take_if(|_| !is_stream(self.given.facts.as_deref()));
            strata_diagnostics::Report::new(errors, &sources)
        })
    }

    fn checkout(
        &mut self,
        changed: &BTreeSet<PathBuf>,
        mut watcher: Option<&mut Watcher>,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<Checkout, Diagnostics> {
        let mut watch = |paths: Vec<PathBuf>| {
            if let Some(watcher) = &mut watcher {
                report.show(&watcher.add(paths), sources);
            }
        };
        let site_file = crate::site::find(FILE_NAME).unwrap_or_default().join(FILE_NAME);
        watch(vec![site_file.clone()]);
        let site = Site::load(sources)?.for_lint()?;
        let options = self.given.clone().in_site(&site)?;
        let (home, base) = (tree::home(&options.tree)?, options.tree.environments());
        let facts = options.facts.clone().map_or_else(|| options.default_facts(), Ok)?;
        let is_stream = is_stream(Some(&facts));
        watch(
            [Some(home.clone()), base.clone(), (!is_stream).then(|| facts.clone())]
                .into_iter()
                .flatten()
                .collect(),
        );

        // Hosts whose environment is missing are left out, so a new environment may bring some.
        let (inputs, real_base) = ([real(&facts), real(site_file)], base.as_ref().map(real));
        let affects_hosts = |path: &PathBuf| {
            let is_related = |input: &PathBuf| path.starts_with(input) || input.starts_with(path);
            inputs.iter().any(is_related)
                || path.parent() == real_base.as_deref()
                || path.is_symlink()
        };
        let hosts = match self.hosts.clone() {
            Some(hosts) if is_stream || !changed.iter().any(affects_hosts) => hosts,
            _ => Arc::clone(self.hosts.insert(options.hosts(report, sources)?.into())),
        };

        let trees = options.tree.clone();
        let shown = selected(&options, &hosts, sources)?.into();
        let mut checkout = Checkout::new(shown, disk(), move |environment, files| {
            let mut trees = trees.clone();
            trees.environment = environment.map(str::to_owned).or(trees.environment);
            let report = |errors| strata_diagnostics::Report::new(errors, &SourceMap::default());
            tree::open(&trees, None, files).map_err(report)
        });
        if let Some(base) = base.filter(|_| options.environment().is_none()) {
            checkout.environments = tree::trees_in(&base.slashed());
        }
        if checkout.environments.is_empty() {
            tree::check_assumed(&options.tree, [&tree::open(&options.tree, None, disk())?])?;
        }
        checkout.id = identity(&options)?;
        checkout.repository =
            Some(Repository::around(&home, &site)?.root).filter(|it| it.join(".git").exists());
        (checkout.all_hosts, checkout.lint) = (hosts, site.lint);
        Ok(checkout)
    }
}

/// Digests the options that decide the values, so that it is the same from every working directory.
pub(crate) fn identity(options: &FleetOptions) -> Result<String, Diagnostics> {
    let FleetOptions { facts, select, tree: trees } = options;
    let facts = facts.clone().map_or_else(|| options.default_facts(), Ok)?;
    let mut paths = vec![facts, tree::home(trees)?];
    paths.extend(trees.datadir.clone());
    // A directory of environments need not have the default one.
    if let Ok(tree) = tree::open(trees, None, disk()) {
        let layout = tree.layout();
        paths.extend(
            layout
                .global
                .iter()
                .chain(&layout.environment)
                .chain(&layout.module_path)
                .map(PathBuf::from),
        );
    }
    let paths: Vec<_> = paths.iter().map(real).collect();
    let parts = (paths, select, trees.dialect(), &trees.environment, &trees.assume_missing);
    let digest = Sha256::digest(format!("{parts:?}"));
    Ok(digest[..16].iter().fold(String::new(), |mut text, byte| {
        let _ = write!(text, "{byte:02x}");
        text
    }))
}

/// Without facts, `--node` names the only host, as it does for `lookup`.
fn selected(
    options: &FleetOptions,
    hosts: &[Facts],
    sources: &SourceMap,
) -> Result<Vec<Facts>, Diagnostics> {
    match (hosts, options.select.name()) {
        ([], Some(name)) => Ok(vec![Facts::default().with_name(name)]),
        ([], None) if options.select.is_given() => Err(options.no_hosts()?.into()),
        _ => options.selected(hosts.to_vec(), sources),
    }
}

/// Whether the facts can be read only once.
pub(crate) fn is_stream(facts: Option<&Path>) -> bool {
    facts.is_some_and(|path| {
        path == Path::new("-") || path.exists() && !path.is_file() && !path.is_dir()
    })
}

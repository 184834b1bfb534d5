//! Reports an `--environment` or a `--node` that nothing in a Hiera tree has.
//!
//! Hiera answers for any name. So without this, a misspelled one silently gets the defaults.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, did_you_mean, one_line};
use strata_hiera::Facts;
use strata_kind_puppet::samples;
use strata_site::{AnyFleet, DEFAULT_ENVIRONMENT, Sample};

use super::site::SELECTION;
use super::{environment_of, has_host, host_names, samples_of};
use crate::{Sites, TreeOptions, Workspace};

impl Workspace {
    /// Only the files of one tree can lack an environment. With a directory of environments, that is an error.
    pub(crate) fn unmatched_environment(&self) -> Option<Diagnostic> {
        let name =
            self.given.tree.environment.as_deref().filter(|it| *it != DEFAULT_ENVIRONMENT)?;
        if !self.about().has_samples || self.options.tree.has_environments() {
            return None;
        }
        let anywhere = TreeOptions { environment: None, ..self.options.tree.clone() };
        let samples = samples_of(&[&self.version], &anywhere).ok()?;
        let mut known: BTreeSet<_> =
            samples.iter().filter_map(|it| it.host().environment).collect();
        // If no file is for an environment, any name gives the right answer.
        if known.is_empty() || known.contains(name) {
            return None;
        }
        let in_any = crate::Options {
            tree: TreeOptions { environment: None, ..self.given.tree.clone() },
            ..self.given.without_selection()
        };
        let sites = Sites::all(&self.settings, &in_any, &|_| false).ok()?.selected;
        let (in_any, others) = sites.split_first()?;
        // A pipe can be read only once.
        if !self.options.facts.as_deref().is_some_and(super::is_stream) {
            let hosts = in_any.read_hosts_quietly(None);
            known.extend(hosts.iter().flat_map(|it| &it.0).map(|it| environment_of(it).to_owned()));
        }
        known.insert(DEFAULT_ENVIRONMENT.to_owned());
        if known.contains(name) || others.iter().any(|site| site.has_environment(name)) {
            return None;
        }
        let message = format!("no data file and no host has the environment `{}`", one_line(name));
        let hint = nearest(name, &Vec::from_iter(known));
        Some(Diagnostic::warning(SELECTION, message).hint(hint))
    }

    /// Returns an error if nothing describes the host of `--node`, which has neither facts nor a sample.
    pub(super) fn unmatched_node(&self, name: &str) -> Option<Diagnostic> {
        // With `--fact`, the user describes a new host.
        let classified = self.options.classified.as_deref();
        if !self.options.overrides.is_empty()
            || classified.is_some_and(|files| has_host(files, name))
        {
            return None;
        }
        let (hosts, _) = self.read_hosts_quietly(None).ok()?;
        // In a site without facts, `--scope` takes the place of a facts file.
        if hosts.is_empty() && self.options.scope.is_some() {
            return None;
        }
        let mut known: Vec<_> = hosts.into_iter().filter_map(|host| host.name).collect();
        known.extend(classified.and_then(host_names).unwrap_or_default());
        let samples = self.samples().ok()?;
        known.extend(
            samples
                .iter()
                .map(Sample::label)
                .filter(|it| !it.contains(['=', ' ', ':']))
                .map(String::from),
        );
        // A tree that names no host at all gives the same answer for any name.
        if self.about().has_samples && (known.is_empty() || self.is_told_apart_by(name)) {
            return None;
        }
        let message =
            format!("no facts, data file or node definition has the host `{}`", one_line(name));
        let hint = if known.is_empty() {
            "pass its facts with `--facts PATH` or `--fact NAME=VALUE`".to_owned()
        } else {
            nearest(name, &known)
        };
        let error = Diagnostic::error(SELECTION, message);
        Some(
            error
                .note("to describe a new host, add `--fact NAME=VALUE` or `--like HOST`")
                .hint(hint),
        )
    }

    /// Whether a host gets a node definition or a data file by its name.
    ///
    /// The file of a domain does not count, because a misspelled host has that too.
    fn is_told_apart_by(&self, name: &str) -> bool {
        let Ok(tree) = self.version.tree(&self.options.tree, None) else { return true };
        let files = |host: Facts| {
            let fleet = self.version.builder.fleet_of_one(tree.twin().in_checkout(), host);
            let levels = (&fleet as &dyn AnyFleet).levels(0).into_iter();
            levels.flat_map(|it| it.places).filter_map(|it| it.file).collect::<Vec<_>>()
        };
        let domain = name.find('.').map_or("", |at| &name[at..]);
        let stranger = Facts::default().with_name(format!("no-such-host{domain}"));
        samples::has_node_definition(&tree, name)
            || files(Facts::default().with_name(name)) != files(stranger)
    }
}

/// Returns the help for a name that is not among the known ones.
fn nearest(name: &str, known: &[String]) -> String {
    const MAX_LISTED: usize = 5;
    let names = || known.iter().map(String::as_str);
    // `wbe1` is near `web1.example.com` too.
    let by_start = || {
        let start = did_you_mean(name, names().filter_map(|it| it.split('.').next()))?;
        names().find(|it| it.split('.').next() == Some(start))
    };
    // The data may name a host by its `hostname`, which only its facts have.
    let short = names().find(|it| name.split('.').next() == Some(it));
    let nearest = short
        .or_else(|| did_you_mean(name, names()))
        .or_else(by_start)
        .or_else(|| names().find(|it| it.starts_with(name)));
    match nearest {
        Some(nearest) => format!("did you mean `{}`?", one_line(nearest)),
        None if known.len() <= MAX_LISTED => {
            one_line(&format!("the site has `{}`", known.join("`, `")))
        }
        None => "`strata hosts` lists the names".to_owned(),
    }
}

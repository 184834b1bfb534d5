//! Finds the one host that has no file of facts: a fetched one, a sample, or only a name.

use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_hiera::Facts;
use strata_repository::hosts::{NO_FACTS, OneHost, sample_named};
use strata_site::fleet::variable::{Source, Variable};
use strata_site::{AnyFleet, DEFAULT_ENVIRONMENT, Sample, host_label};
use strata_value::Key;

use super::samples::host_with;
use crate::repository::PuppetSite;
use crate::samples;

impl PuppetSite<'_> {
    /// Returns the one host that the options describe. If it has only a name and the facts of `--fact`, it is a sample.
    /// `option` is the command-line option that needs a single host, for the error if several are selected.
    pub fn one_host_or_sample(&self, option: &str) -> Result<OneHost, Diagnostics> {
        match self.host_with_facts(option)? {
            Some(found) => Ok(found),
            None => self.host_by_name(self.options.select.name().map(Sample::named)),
        }
    }

    /// Whether the one host has no facts but those of the command line or of a sample.
    pub(in crate::repository) fn lacks_facts(&self) -> bool {
        match self.known_hosts() {
            // `new` is a host that the options add to the site, as `--like` does. If there is one, it is the one host.
            Some(hosts) => hosts.all.is_empty() || hosts.new.as_ref().is_some_and(Facts::is_sample),
            None => self.options.facts.is_none() && self.fetched_hosts_path().is_none(),
        }
    }

    /// Finds the host that `--node` names among the fetched hosts, and then among the samples.
    ///
    /// For any other name, the host is `unlisted` if that is given, and otherwise has nothing but its name.
    pub(super) fn host_by_name(&self, unlisted: Option<Sample>) -> Result<OneHost, Diagnostics> {
        let mut warnings = Diagnostics::new();
        let Some(name) = self.options.select.name() else {
            let mut host = Facts::default();
            if self.setup.is_found_in_checkout() {
                host.environment = Some(DEFAULT_ENVIRONMENT.to_owned());
            }
            return self.completed_one(host, warnings);
        };
        if let Some(fetched) = self.fetched_host(name, &mut warnings)? {
            return self.completed_one(fetched, warnings);
        }
        if let Some(sample) = self.sample_named(name)? {
            // `name` is short for the sample's name, but could be another host. So say which was taken, unless a list names all hosts.
            if sample.label != host_label(name) && !self.has_host_list() {
                let (name, full) = (one_line(name), one_line(&sample.label));
                let message = format!("`{name}` stands for `{full}`, which the data names");
                warnings.push(Diagnostic::info(NO_FACTS, message));
            }
            return self.host_of_sample(&sample, warnings);
        }
        // A tree that names no host at all gives the same answer for any name.
        self.check_name(name, |known| known.is_empty() || self.is_told_apart_by(name))?;
        match unlisted {
            Some(sample) => self.host_of_sample(&sample, warnings),
            None => self.completed_one(Facts::default().with_name(name), warnings),
        }
    }

    fn sample_named(&self, name: &str) -> Result<Option<Sample>, Diagnostics> {
        match self.samples() {
            Ok(samples) => Ok(sample_named(&samples, name).cloned()),
            Err(errors) if self.has_host_list() => Err(errors),
            // The command opens the tree again, and reports its errors.
            Err(_) => Ok(None),
        }
    }

    fn host_of_sample(
        &self,
        sample: &Sample,
        mut warnings: Diagnostics,
    ) -> Result<OneHost, Diagnostics> {
        let hosts = vec![host_with(&self.typed_overrides(), sample)];
        Ok((self.classified(hosts, &mut warnings)?.swap_remove(0), warnings))
    }

    /// Turns a sample into a plain host, whose unknown facts are undefined. It keeps the variables that choose files.
    ///
    /// It evaluates both the sample and the plain host, and copies over each variable from the code that differs. For example,
    /// a sample from `nodes/%{::short_name}.yaml` has that variable, but no certname. The main manifest can compute
    /// its role from `$short_name`, but may fail for a plain host without a certname. So that host is given the role.
    pub(super) fn without_unknowns(&self, sample: Facts) -> Facts {
        if !sample.is_sample() {
            return sample.without_unknowns();
        }
        let host = sample.clone().without_unknowns();
        // The command opens the tree again, and reports its errors.
        let (Ok(of_sample), Ok(of_host)) = (self.fleet_of_one(&sample), self.fleet_of_one(&host))
        else {
            return host;
        };
        let mut lost = Vec::new();
        for Variable { name, value, source, .. } in of_sample.variables_of(0) {
            // A name with a dot is a member of a variable, and only whole variables are copied.
            if let (Source::Code(_), Some(value)) = (source, value)
                && !name.contains('.')
                && of_host.variable(0, &name).as_ref() != Some(&value)
            {
                lost.push((Key::new(name.trim_start_matches("::")), value));
            }
        }
        host.with_variables(&lost.into_iter().collect())
    }

    /// Whether a host gets a node definition or a data file by its name.
    ///
    /// The file of a domain does not count, because a misspelled host has that too.
    pub(super) fn is_told_apart_by(&self, name: &str) -> bool {
        let Ok(tree) = self.version.tree(self.setup, None) else { return true };
        let files = |host: Facts| {
            let fleet = self.version.builder.fleet_of_one(tree.twin().in_checkout(), host);
            let levels = (&fleet as &dyn AnyFleet).levels(0).into_iter();
            levels.flat_map(|level| level.places).filter_map(|place| place.file).collect::<Vec<_>>()
        };
        let domain = name.find('.').map_or("", |at| &name[at..]);
        let stranger = Facts::default().with_name(format!("no-such-host{domain}"));
        samples::has_node_definition(&tree, name)
            || files(Facts::default().with_name(name)) != files(stranger)
    }
}

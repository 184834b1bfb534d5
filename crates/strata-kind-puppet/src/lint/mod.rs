//! Finds what is wrong in a site's data. Start with [`Site::lint`].
//!
//! For each file, a rule sees one of three states: a host reads it, does not read it, or may read it. A site without
//! facts is one host whose variables are all unknown, so the rules need no second mode for it.
//!
//! The rules run first, each on its own. Then `overlap` joins findings that have one cause, `allow` drops
//! those that the user accepts, `fix::doubt` withholds unsafe fixes, and excerpts with secrets are hidden.

mod allow;
mod catalogs;
mod classes;
mod dead;
mod defaults;
mod documents;
mod fix;
mod focus;
mod keys;
mod levels;
mod missing_value;
mod names;
mod options;
mod ordinary;
mod overlap;
mod plaintext;
mod resources;
mod strings;
mod surprise;
mod tokens;
mod unreachable;
mod upgrade;
mod values;

use strata_diagnostics::{Diagnostic, Severity};
use strata_files::OldAndNew;
use strata_files::path::clean;
use strata_hiera::Layer;
use strata_site::lint::{Report, Rule, Settings, has_rule, location};
use strata_site::model::parallel;

use crate::code::puppetfile;
use crate::keys::IndexedKey;
use crate::{Fleet, Site};
pub use fix::changes;
use focus::Focus;
pub use overlap::join_variables;

/// A group of rules that walks the site by itself, rather than key by key.
type Pass<'a> = &'a (dyn Fn(&Site, Focus<'_>, &mut Report) + Sync);

impl Site {
    /// Checks the data against the hierarchy, the Puppet code and the hosts.
    pub fn lint(&self, settings: &Settings) -> Report {
        self.lint_in(Focus::Site, settings, None)
    }

    /// Like [`Self::lint`], and evaluates each host. `fleet` must have the same hosts or else samples, and share the site's [`Store`](strata_hiera::Store).
    pub fn lint_with_catalogs(&self, fleet: &Fleet, settings: &Settings) -> Report {
        self.lint_in(Focus::Site, settings, Some(fleet))
    }

    /// Finds what the hosts would lose or fail on with Puppet 8. The fleets have the dialects of Puppet 7 and 8.
    pub(crate) fn lint_upgrade(&self, fleets: OldAndNew<&Fleet>, settings: &Settings) -> Report {
        if !self.has_valid_hierarchy() {
            return self.lint(settings);
        }
        let mut report =
            Report { files: self.hierarchy.files_in_use().count(), ..Report::default() };
        upgrade::check(self, fleets, &mut report);
        // Most rules have not run, so the `allow` comments that name them must not count as unused.
        let mut settings = settings.clone();
        settings.ignore.push(Rule::UnusedAllow);
        self.finish(report, Focus::Site, &settings)
    }

    /// Returns those findings of [`Self::lint`] that are in one file.
    ///
    /// For a file of code, or a data file that some level can name, it checks only what can have a finding
    /// there. Any other file, such as `hiera.yaml`, takes a whole run.
    pub fn lint_file(&self, path: &str, settings: &Settings) -> Vec<Diagnostic> {
        if let Some(file) = self.hierarchy.file_at_path(path) {
            return self.lint_in(Focus::File(file.text.name()), settings, None).findings;
        }
        if self.code.files.iter().any(|file| file.place.path == path) {
            return self.lint_in(Focus::File(path), settings, None).findings;
        }
        let mut findings = self.lint(settings).findings;
        findings.retain(|finding| Focus::File(path).has_finding(self, finding));
        findings
    }

    /// Runs all rules. With a `fleet`, that includes the rules of `--catalogs`, which compile each of its hosts.
    fn lint_in(&self, focus: Focus<'_>, settings: &Settings, fleet: Option<&Fleet>) -> Report {
        let mut report = Report::default();
        levels::check(self, focus, &mut report);
        if focus == Focus::Site {
            let path = puppetfile::path(&self.tree);
            let error = puppetfile::syntax_error(&self.tree, &path, &clean(&path));
            report.findings.extend(error.map(|error| Rule::Syntax.adopt(error)));
        }
        if self.has_valid_hierarchy() {
            // The catalogs come first, because the check of names can use the types that they load.
            let surveyed = fleet.map(|fleet| (fleet, catalogs::survey(fleet)));
            self.check_data(focus, settings, &mut report);
            names::check(self, focus, &mut report);
            if let Some((fleet, survey)) = surveyed {
                catalogs::check(self, fleet, survey, settings, &mut report);
            }
        }
        self.finish(report, focus, settings)
    }

    /// Filters, joins and sorts the findings of all rules.
    fn finish(&self, mut report: Report, focus: Focus<'_>, settings: &Settings) -> Report {
        let mut findings = std::mem::take(&mut report.findings);
        findings.retain(|finding| {
            focus.has_finding(self, finding) && self.is_wanted(finding, settings)
        });
        self.hide_passwords(
            findings.iter_mut().filter(|finding| is_about_hosts(finding)).collect(),
            settings.secrets.as_ref(),
        );
        report.findings = allow::apply(self, focus, settings, overlap::join(self, findings));
        fix::doubt::check(self, settings, &mut report.findings);
        self.secrets().hide_excerpts(&mut report.findings);
        report.sort(self.sources());
        report
    }

    fn check_data(&self, focus: Focus<'_>, settings: &Settings, report: &mut Report) {
        let passes: [Pass<'_>; 10] = [
            &missing_value::check,
            &|site, focus, report| keys::check(site, focus, settings, report),
            &defaults::check,
            &documents::check,
            &plaintext::check,
            &strings::check,
            &classes::check,
            &tokens::check,
            &options::check,
            &unreachable::check,
        ];
        let of_passes = parallel::map(&passes, |pass| {
            let mut part = Report::default();
            pass(self, focus, &mut part);
            part
        });
        let of_keys = parallel::map(&focus.keys(self), |key| self.check_key(focus, key));
        for part in of_passes.into_iter().chain(of_keys) {
            report.append(part);
        }
        report.files = focus.files_in_use(self).count();
        report.lacks_modules = focus == Focus::Site && !self.missing_modules().is_empty();
        for file in focus.files_in_use(self).filter(|file| !self.is_third_party(file.text.name())) {
            for (_, key, _) in file.entries() {
                report.values += 1;
                report.typed_values += usize::from(values::has_type(self, key));
            }
        }
    }

    /// Runs the rules that look up a key.
    fn check_key(&self, focus: Focus<'_>, key: &IndexedKey) -> Report {
        let mut report = Report::default();
        if let Some(finding) = tokens::too_many(self, key) {
            report.findings.push(finding);
            return report;
        }
        let inputs = self.inputs(key);
        let cohorts = self.cohorts(key, &inputs, []);
        report.findings = values::check(self, key, &cohorts);
        dead::check(self, focus, key, &cohorts, &mut report);
        // A value that a merge drops is reported as `merge-conflict`, and `never-wins` would only repeat that.
        if report.findings.iter().any(|finding| finding.code == Rule::MergeConflict.code()) {
            report.findings.retain(|finding| finding.code != Rule::NeverWins.code());
        }
        report
    }

    /// Whether each `hiera.yaml` outside the modules is valid. Otherwise, no data can be checked.
    fn has_valid_hierarchy(&self) -> bool {
        self.hierarchy.invalid_layers.iter().all(Layer::is_module)
    }

    fn is_wanted(&self, finding: &Diagnostic, settings: &Settings) -> bool {
        if has_rule(finding, &settings.ignore) {
            return false;
        }
        // In other people's modules, only errors and effects on hosts are worth the user's time.
        finding.severity == Severity::Error
            || is_about_hosts(finding) && finding.severity == Severity::Warning
            || !self.is_in_third_party(finding)
    }

    fn is_in_third_party(&self, diagnostic: &Diagnostic) -> bool {
        let file = self.sources().file_at(location(diagnostic).start);
        file.is_some_and(|file| self.is_third_party(file.name()))
    }

    /// Whether the data and options of a key's module are unknown.
    fn lacks_module_of(&self, key: &str) -> bool {
        let Some((module, _)) = key.split_once("::") else { return false };
        let is_its_layer = |layer: &Layer| matches!(layer, Layer::Module(name) if name == module);
        self.lacks_module(module) || self.hierarchy.invalid_layers.iter().any(is_its_layer)
    }
}

/// Whether a finding comes from the evaluation of hosts.
fn is_about_hosts(finding: &Diagnostic) -> bool {
    has_rule(
        finding,
        &[Rule::FailingHost, Rule::LegacyFact, Rule::Upgrade, Rule::SensitiveInString],
    )
}

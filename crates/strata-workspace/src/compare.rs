//! The one entry for a diff of any kind of site, and its result.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report, SourceMap};
use strata_files::OldAndNew;
use strata_hiera::Facts;
use strata_kind_ansible::PlaybookRun;
use strata_kind_puppet::Fleet;
use strata_site::diff::{Diff, DiffPaths};
use strata_site::secrets::{Audience, PublishingFilter};
use strata_site::{About, AnyFleet, DEFAULT_ENVIRONMENT, Selection, host_label, host_name};

use crate::hosts::environment_of;
use crate::sides::versions;
use crate::{Settings, Sides, Workspace};

/// The arguments of `strata diff`.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct DiffRequest<'r> {
    /// Who reads the result.
    pub audience: Audience,
    /// As for git-diff(1): none, one revision, two, `A..B` or `A...B`.
    pub revisions: &'r [String],
    /// Whether the staged files take the place of the working tree.
    pub is_staged: bool,
    /// Two hosts or environments to compare instead of revisions.
    pub between: Option<[&'r str; 2]>,
    /// Whether to evaluate no code.
    pub is_data_only: bool,
    /// Selects the root keys to compare.
    pub keys: Option<&'r (dyn Fn(&str) -> bool + Sync)>,
    /// Selects parts of the values of those keys.
    pub paths: DiffPaths<'r>,
    /// For a caller that checks whether its keys exist. A diff of stacks asks `keys` only about those that
    /// the change reaches. While this returns true, it also asks about the addresses of the other stacks.
    pub awaits_key: Option<&'r (dyn Fn() -> bool + Sync)>,
    /// Whether the diff must find each new error. It then compiles every sample that the change reaches.
    pub is_gate: bool,
    /// Counts the hosts whose catalogs are compared.
    pub progress: Option<&'r strata_site::diff::Progress>,
    /// Whether to fill in [`SiteDiff::runs`].
    pub wants_runs: bool,
    /// The hosts to compare, in this order, instead of those that the options select.
    pub(crate) hosts: Option<&'r Arc<[Facts]>>,
}

/// The diff of one site, ready to be shown.
pub struct SiteDiff {
    /// Describes the kind of the site.
    pub about: &'static About,
    /// See [`Workspace::label`].
    pub label: Option<String>,
    /// The differences, without the secrets that their audience must not see.
    pub diff: Diff,
    /// Those of its hosts.
    pub names: Vec<String>,
    /// The names of the two sides, if they are one pair rather than many hosts.
    pub pair: Option<[String; 2]>,
    /// What there is to say besides the notes of the diff.
    pub notes: Vec<Diagnostic>,
    /// The messages from reading the inputs.
    pub warnings: Vec<Report>,
    /// The old and the new side, if they are fleets.
    pub fleets: Vec<Arc<dyn AnyFleet>>,
    /// The runs of playbooks that show the changes on the hosts.
    pub runs: Vec<PlaybookRun>,
}

impl DiffRequest<'_> {
    /// Asks for all that the working tree changes since the last commit.
    pub const fn new(audience: Audience) -> Self {
        Self {
            audience,
            revisions: &[],
            is_staged: false,
            between: None,
            is_data_only: false,
            keys: None,
            paths: DiffPaths::new(&[]),
            awaits_key: None,
            is_gate: false,
            progress: None,
            wants_runs: false,
            hosts: None,
        }
    }

    pub(crate) fn wants(&self, key: &str) -> bool {
        self.keys.is_none_or(|is_wanted| is_wanted(key))
    }
}

impl SiteDiff {
    pub(crate) fn of(
        mut comparison: Comparison<dyn AnyFleet>,
        site: &Workspace,
        request: &DiffRequest<'_>,
    ) -> Self {
        if request.audience == Audience::Published || site.settings.shows_guesses {
            comparison.prepare_for_publishing(&site.settings);
        }
        let names = match &comparison.pair {
            Some([_, new]) => vec![new.clone()],
            None => comparison.fleets[1].names().into_iter().map(str::to_owned).collect(),
        };
        Self {
            pair: comparison.pair,
            fleets: comparison.fleets.into(),
            label: site.label.clone(),
            ..Self::new(site.about(), comparison.diff, names)
        }
    }

    pub(crate) const fn new(about: &'static About, diff: Diff, names: Vec<String>) -> Self {
        Self {
            about,
            label: None,
            diff,
            names,
            pair: None,
            notes: Vec::new(),
            warnings: Vec::new(),
            fleets: Vec::new(),
            runs: Vec::new(),
        }
    }
}

/// A diff with its two sides.
pub struct Comparison<F: ?Sized = Fleet> {
    /// The differences.
    pub diff: Diff,
    /// The old side and the new one. They are the same fleet if two hosts are compared.
    pub fleets: [Arc<F>; 2],
    /// The names of the hosts, if two hosts are compared.
    pub pair: Option<[String; 2]>,
}

/// Says which root keys to compare. With `None`, it is all of them, and the catalogs too.
pub(crate) type Wanted<'w> = Option<&'w dyn Fn(&str) -> bool>;

impl Comparison {
    pub(crate) fn into_any(self) -> Comparison<dyn AnyFleet> {
        let Self { diff, fleets: [old, new], pair } = self;
        Comparison { diff, fleets: [old, new], pair }
    }
}

impl Comparison<dyn AnyFleet> {
    /// Applies the stricter rule for secrets, for output that many people read.
    pub fn prepare_for_publishing(&mut self, settings: &Settings) {
        publish(&mut self.diff, [&*self.fleets[0], &*self.fleets[1]], settings);
    }
}

impl Settings {
    /// Returns a filter that knows no hidden value yet.
    pub(crate) fn publishing_filter(&self) -> PublishingFilter<'_> {
        if self.shows_guesses {
            PublishingFilter::without_guesses()
        } else {
            PublishingFilter::new(self.secret_names())
        }
    }
}

pub(crate) fn publish(diff: &mut Diff, fleets: [&dyn AnyFleet; 2], settings: &Settings) {
    if diff.is_empty() && diff.remainders.is_empty() {
        return;
    }
    let mut filter = settings.publishing_filter();
    for fleet in fleets {
        fleet.add_secrets(&mut filter);
        fleet.add_computed_secrets(&mut filter, diff);
    }
    if settings.shows_guesses {
        filter.forget_common_texts();
    }
    filter.hide(diff);
}

impl Workspace {
    /// Compares two states of any kind of site.
    pub fn review(&self, request: &DiffRequest<'_>) -> Result<SiteDiff, Diagnostics> {
        let is_wanted = |key: &str| request.wants(key);
        let is_data_only = request.is_data_only || request.keys.is_some();
        let keys = is_data_only.then_some(&is_wanted as &dyn Fn(&str) -> bool);
        let mut result = match request.between {
            Some(names) => self.kind().compare_hosts(self, request, names, keys),
            None => self.kind().compare_revisions(self, request, keys),
        }?;
        result.warnings.extend(self.take_warnings());
        Ok(result)
    }

    /// Lets a private diff show the values that only look like secrets. It still hides the copies of all others.
    pub fn stop_guessing_secrets(&mut self) {
        self.settings.shows_guesses = true;
    }

    /// Opens the two revisions of a request.
    pub(crate) fn sides(&self, request: &DiffRequest<'_>) -> Result<Sides, Diagnostics> {
        let root = self.repository()?.root;
        Sides::of_versions(&root, &versions(request.revisions, request.is_staged, &root)?)
    }

    /// Compares two hosts of a layered fleet.
    pub(crate) fn compare_layers_of(
        &self,
        names: [&str; 2],
        keys: Wanted<'_>,
        paths: DiffPaths<'_>,
    ) -> Result<Comparison<dyn AnyFleet>, Diagnostics> {
        let site = self.hosts()?;
        if site.all.is_empty() {
            return Err(self.no_hosts()?.into());
        }
        let hosts: Vec<_> = site.new.iter().chain(&*site.all).cloned().collect();
        let fleet =
            self.checked_layers(&self.reading(), &self.pair(names, &hosts, site.new.is_some())?)?;
        let diff = fleet.diff_hosts(OldAndNew { old: 0, new: 1 }, keys, paths);
        let fleet: Arc<dyn AnyFleet> = Arc::new(fleet);
        Ok(Comparison {
            diff,
            fleets: [Arc::clone(&fleet), fleet],
            pair: Some(names.map(str::to_owned)),
        })
    }

    pub(crate) fn pair(
        &self,
        names: [&str; 2],
        hosts: &[Facts],
        has_new_host: bool,
    ) -> Result<Arc<[Facts]>, Diagnostics> {
        let [a, b] = names.map(|name| self.host_named(name, hosts));
        let pair = [a?, b?].into();
        if self.options.select.is_given() && !has_new_host {
            let message = format!(
                "`--between` with two {}s takes no `--node` or `--where`",
                self.about().noun
            );
            return Err(Diagnostic::error("usage", message).hint("remove the selection").into());
        }
        Ok(pair)
    }

    fn host_named(&self, name: &str, hosts: &[Facts]) -> Result<Facts, Diagnostics> {
        // A host may have facts in several environments.
        let preferred = self.environment().unwrap_or(DEFAULT_ENVIRONMENT);
        let label = label_among(hosts, name);
        let found = hosts.iter().filter(|host| Some(host_label(host_name(host))) == label);
        found.min_by_key(|host| environment_of(host) != preferred).cloned().ok_or_else(|| {
            let names: Vec<_> = hosts.iter().map(host_name).collect();
            let error = self.with_noun(Selection::default()).unmatched(name, &names);
            if !self.about().has_facts {
                return error.into();
            }
            error.note("`--between` takes two hosts or two environments").into()
        })
    }
}

/// Returns the whole name of the host that a user means.
pub(crate) fn label_among<'h>(hosts: &'h [Facts], name: &str) -> Option<&'h str> {
    let labels = hosts.iter().map(|host| host_label(host_name(host)));
    strata_diagnostics::full_name(host_label(name), labels)
}

/// For errors that are about options or about git, and so quote no file.
pub(crate) fn unlocated(errors: Diagnostics) -> Report {
    Report::new(errors, &SourceMap::default())
}

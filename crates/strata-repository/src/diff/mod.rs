//! Drives the diff of one site, of any kind.
//!
//! [`OpenSite::diff`] opens both revisions with their site files, and passes these [`Sides`] to the site's kind. The kind
//! pairs the hosts, compares them, and says of each changed file whether the result covers it. The driver then
//! checks that git has not failed meanwhile, and hides the secrets that the audience must not see.

mod between;
mod host_files;
mod moved;
mod opened;
mod request;
mod sides;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Report};
use strata_files::{Changes, OldAndNew, path};
use strata_site::AnyFleet;
use strata_site::diff::Diff;
use strata_site::diff::layout::LayoutOptions;
use strata_site::secrets::{Audience, PublishingFilter};
use strata_value::Value;

use crate::{OpenSite, Settings};
pub use between::label_among;
pub use opened::{OpenedRevisions, SharedBySites};
pub use request::DiffRequest;
pub use sides::Sides;

/// The diff of one site, ready to be shown.
pub struct SiteDiff {
    /// The differences, without the secrets that their audience must not see.
    pub diff: Diff,
    /// The names of the compared hosts.
    pub names: Vec<String>,
    /// The names of the two sides, if they are one pair rather than many hosts.
    pub pair: Option<OldAndNew<String>>,
    /// The two sides, if they are fleets. For two hosts, both are the same.
    pub fleets: Option<OldAndNew<Arc<dyn AnyFleet>>>,
    /// What the site reads, if it has no fleets to say so.
    pub inputs: SiteInputs,
    /// What there is to say besides the notes of the diff.
    pub notes: Vec<Diagnostic>,
    /// The messages from reading the inputs.
    pub warnings: Vec<Report>,
    pub plans: Plans,
}

/// The directories and the root keys that a site reads.
#[derive(Default)]
pub struct SiteInputs {
    /// Absolute paths, without links.
    pub directories: BTreeSet<PathBuf>,
    pub keys: BTreeSet<String>,
}

/// How to see a change with the kind's own program, for `--to-plan`.
#[derive(Default)]
pub struct Plans {
    pub commands: Vec<PlanCommand>,
    /// The changed files and directories that may need a command, and for which the kind can name no host.
    pub unplanned: BTreeSet<String>,
    /// The help to print with the `unplanned` files.
    pub hint_for_unplanned: &'static str,
    /// The assumptions behind the commands.
    pub notes: Diagnostics,
}

pub struct PlanCommand {
    /// The command as a shell takes it.
    pub line: String,
    /// The parts of the command, for JSON.
    pub record: Value,
}

impl OpenSite {
    /// Compares two revisions, or two hosts.
    pub fn diff(&self, request: &DiffRequest<'_>) -> Result<SiteDiff, Diagnostics> {
        let mut result = if let Some(names) = request.between {
            self.kind.compare_between(self, names, request)?
        } else {
            self.compare_revisions(request)?
        };
        result.hide_for(request.audience, &self.settings);
        result.warnings.extend(self.take_warnings());
        Ok(result)
    }

    fn compare_revisions(&self, request: &DiffRequest<'_>) -> Result<SiteDiff, Diagnostics> {
        let in_git = Sides::open(self, request)?;
        let moved = in_git.after_move_of(self)?;
        let sides = moved.as_ref().unwrap_or(&in_git);
        let result = self.kind.compare_revisions(self, sides, request);
        // If git has failed, files only seemed missing or broken.
        in_git.check()?;
        sides.check()?;
        let mut result = result?;
        if moved.is_some() {
            // A file that the move has left behind seems to be deleted, which matters only if the site read it.
            let Changes { root, changed, .. } = &*in_git.changes;
            result.diff.unread.by_strata.retain(|name| changed.contains(&path::join(root, name)));
        }
        Ok(result)
    }

    /// Drops the changed files that no host reads, if the user chose the hosts. They are probably for the others.
    pub fn excuse_files_of_other_hosts(&self, diff: &mut Diff) -> Result<(), Diagnostics> {
        if self.options.select.is_given() || self.hosts()?.new.is_some() {
            diff.unread.by_hosts.clear();
        }
        Ok(())
    }
}

impl SiteDiff {
    pub fn new(diff: Diff, names: Vec<String>) -> Self {
        Self {
            diff,
            names,
            pair: None,
            fleets: None,
            inputs: SiteInputs::default(),
            notes: Vec::new(),
            warnings: Vec::new(),
            plans: Plans::default(),
        }
    }

    /// For two fleets with the same hosts.
    pub fn of_fleets<F: AnyFleet>(diff: Diff, fleets: OldAndNew<Arc<F>>) -> Self {
        let fleets = fleets.map(|fleet| fleet as Arc<dyn AnyFleet>);
        let names = fleets.new.names().into_iter().map(str::to_owned).collect();
        Self { fleets: Some(fleets), ..Self::new(diff, names) }
    }

    /// For the two hosts of one fleet.
    pub fn of_pair(diff: Diff, fleet: Arc<dyn AnyFleet>, names: OldAndNew<&str>) -> Self {
        Self {
            pair: Some(names.map(str::to_owned)),
            fleets: Some(OldAndNew::same(fleet)),
            ..Self::new(diff, vec![names.new.to_owned()])
        }
    }

    /// Returns the settings for its layout. `is_between` says that the diff is for `--between`.
    pub fn layout_options(&self, site: &OpenSite, is_between: bool) -> LayoutOptions<'_> {
        let mut options = LayoutOptions::of_kind(site.about());
        options.pair = self.pair.as_ref().map(|pair| pair.as_ref().map(String::as_str));
        options.are_peers = is_between && self.pair.is_some();
        if options.are_peers {
            // The two hosts that are compared are the first two of the fleet.
            let ids = OldAndNew { old: 0, new: 1 };
            options.facts = self.fleets.as_ref().map(|fleets| (&*fleets.new, ids));
        }
        options
    }

    /// Hides every copy of a secret that the fleets know. A kind without fleets has done that itself.
    pub fn hide_for(&mut self, audience: Audience, settings: &Settings) {
        let Some(fleets) = &self.fleets else { return };
        // `--reveal` shows only suspected secrets, so the copies of declared ones must be found.
        let needs_filter = audience == Audience::Published || settings.reveals_suspected_secrets;
        if !needs_filter || self.diff.is_empty() && self.diff.remainders.is_empty() {
            return;
        }
        let mut filter = PublishingFilter::new(settings.guesses());
        for fleet in fleets {
            fleet.add_secrets(&mut filter);
        }
        filter.hide(&mut self.diff);
    }
}

//! [`ParsedRevisions`]: reads the code of a repository once, for both revisions and for all sites.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::OldAndNew;
use strata_repository::Sides;
use strata_site::secrets::{Secrets, trail_of};
use strata_terraform::ParsedModules;
use strata_terraform::stacks::Listing;

use super::both_ok;
use super::changed::ChangedPaths;
use crate::stacks::StackSite;

/// The files of two revisions. Each site surveys the whole repository, because any module may call one of the site's.
pub(super) struct ParsedRevisions {
    pub listings: OldAndNew<Listing>,
    /// The caches of parsed modules. The old cache borrows from the new one the modules and units that do not change.
    pub parsed: OldAndNew<Arc<ParsedModules>>,
    /// The source map of the site that has parsed the revisions. All locations point into it.
    pub sources: Arc<SourceMap>,
    /// That site's rules for secrets. The cached units have followed only those, so a site with other rules parses again.
    pub secrets: Secrets,
}

impl ParsedRevisions {
    pub(super) fn new(
        site: &StackSite,
        revisions: &Sides,
        changed: &ChangedPaths<'_>,
        sources: &Arc<SourceMap>,
    ) -> Result<Self, Diagnostics> {
        let files = revisions.files();
        let listings =
            both_ok(files.as_ref().map(|files| Listing::read(&**files, &site.repository)))?;
        let trail = trail_of(site.settings.guesses(), &[]);
        let new = Arc::new(ParsedModules::default().following(&trail));
        let old = ParsedModules::before(site.checkout(&files.new, &new, sources), changed.all())
            .following(&trail);
        for directory in &listings.new.modules {
            if !changed.has_file_in(directory) {
                old.share(&site.repository.locate(directory), &new);
            }
        }
        let parsed = OldAndNew { old: Arc::new(old), new };
        let secrets = site.settings.secrets().clone();
        Ok(Self { listings, parsed, sources: Arc::clone(sources), secrets })
    }
}

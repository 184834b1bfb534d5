//! Finds a site that git has moved, so that a diff compares it with itself.

use std::path::{Path, PathBuf};

use strata_files::Files as _;
use strata_files::OldAndNew;
use strata_files::path::PathExt as _;

use super::Sides;
use crate::{OpenSite, real};

impl Sides {
    /// Returns the old and the new directory of a site, if they differ.
    ///
    /// A site has moved if its main file has left a directory, and git sees some file renamed from there to the site's directory.
    pub(super) fn move_of(&self, site: &OpenSite) -> Option<OldAndNew<PathBuf>> {
        // Only stacks have plans. Their diff follows each move itself, because a move may give a stack another state.
        if site.about().has_plans {
            return None;
        }
        let (home, main) = if let Some(file) = site.settings.file() {
            (real(site.settings.home()), real(file))
        } else {
            let home = real(site.home().ok()?);
            let main = site.description.inputs.first().map_or_else(|| home.clone(), real);
            (home, main)
        };
        let exists = |path: &Path| self.revisions.as_ref().map(|it| it.exists(&path.slashed()));
        if exists(&main) != (OldAndNew { old: false, new: true }) {
            return None;
        }
        let root = Path::new(&self.changes.root);
        let main = main.strip_prefix(&home).ok()?;
        for (old, new) in self.renames() {
            if let Ok(inside) = root.join(new).strip_prefix(&home)
                && Path::new(&old).ends_with(inside)
                && let Some(old_home) = root.join(old).ancestors().nth(inside.components().count())
                && exists(&old_home.join(main)) == (OldAndNew { old: true, new: false })
            {
                return Some(OldAndNew { old: old_home.to_owned(), new: home });
            }
        }
        None
    }
}

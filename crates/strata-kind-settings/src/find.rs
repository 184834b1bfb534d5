//! Finds a site of plain settings: the environments that the site file lists, or else the first directory with a guess.

use std::path::Path;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, PathExt as _};
use strata_repository::settings::{KindSettings, SettingsReader};
use strata_repository::{FoundSite, Kind, Search, TreeOptions, Usage, disk};

use crate::ABOUT;
use crate::environments::guess::{Base, has_helmfile};
use crate::environments::{PlainSite, helmfile};
use crate::settings::EnvironmentTables;

/// The kind of plain settings.
#[derive(Debug)]
pub struct SettingsKind;

impl Kind for SettingsKind {
    fn usage(&self) -> &'static Usage {
        &Usage {
            about: ABOUT,
            signs: "`values.yaml` or `config/default.yaml` with files for environments",
            options: &["--data-only", "--environment"],
            instead_of_options: "select an environment with `--environment`; it needs no facts",
            tables: &["settings"],
            site_settings: &[],
            is_guessed: true,
            has_commands: false,
        }
    }

    fn read_settings(&self, reader: &mut SettingsReader<'_>) -> Arc<dyn KindSettings> {
        Arc::new(EnvironmentTables::read(reader))
    }

    fn hint_for_init(&self, directory: &Path) -> Option<String> {
        let directory = path::join(".", &directory.slashed());
        has_helmfile(&*disk(), &directory).then(|| helmfile::HINT.to_owned())
    }

    fn find(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let tables = EnvironmentTables::of(search.settings);
        if !tables.is_empty() {
            return Ok(Some(FoundSite::new(PlainSite::new(search.settings.home(), tables), tree)));
        }
        let mut found = None;
        for directory in search.directories() {
            let mut site = PlainSite::new(&directory, Vec::new());
            site.is_stacked =
                search.settings.of_kind::<EnvironmentTables>().is_some_and(|own| own.is_stacked);
            let bases = site.claim_bases(search)?;
            if bases.iter().any(Base::is_complete) {
                found = Some((site, bases));
                break;
            }
            // The missing base or environments may be further up, so the search goes on.
            if found.is_none() && !bases.is_empty() {
                found = Some((site, bases));
            }
        }
        let Some((site, bases)) = found else { return Ok(None) };
        // Give up if there is a project that no site file names. Its layers often have such names, and mean something else.
        if search.earlier.is_empty() && tree.kind.is_none() && search.has_unnamed_site() {
            return Ok(None);
        }
        let guess = site.description(&bases);
        Ok(Some(FoundSite { guess, ..FoundSite::new(site, tree) }))
    }

    /// A repository that has nothing but files of `sops` needs the gate too. It is a site without environments.
    fn find_last(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let top = search.directory_of_sops().filter(|_| search.earlier.is_empty());
        Ok(top.map(|top| FoundSite::new(PlainSite::new(&top, Vec::new()), tree)))
    }
}

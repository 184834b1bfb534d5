//! Finds and compares a directory `stages` with files of `NAME=VALUE`.

use std::path::PathBuf;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::path::{self, PathExt as _};
use strata_hiera::Facts;
use strata_site::diff::Ledger;
use strata_site::layered::{LayeredFleet, Reading};
use strata_site::{About, dotenv, host_name};

use crate::compare::Wanted;
use crate::kinds::{Kind, Search, SiteKind};
use crate::{Comparison, DiffRequest, SiteDiff, TreeOptions, Workspace};

pub(crate) const KIND: Kind = Kind {
    about: dotenv::ABOUT,
    signs: "`stages/common.env`",
    options: "",
    instead_of_options: "select a stage with `--node`",
    is_guessed: true,
    find,
};

#[derive(Debug)]
struct Stages {
    home: PathBuf,
    directory: String,
    names: Vec<String>,
}

#[expect(clippy::unnecessary_wraps, reason = "the search of another kind can fail")]
fn find(search: &Search<'_>, tree: TreeOptions) -> Result<Option<TreeOptions>, Diagnostics> {
    for home in search.directories() {
        let directory = home.join("stages");
        let listed = search.listing.directory(&directory);
        let mut names: Vec<_> =
            listed.files.iter().filter_map(|it| it.strip_suffix(".env")).collect();
        if names.contains(&dotenv::COMMON) {
            names.retain(|name| *name != dotenv::COMMON);
            let names = names.into_iter().map(String::from).collect();
            return Ok(Some(tree.with_site(Stages {
                home,
                directory: path::clean(&directory.slashed()),
                names,
            })));
        }
    }
    Ok(None)
}

impl SiteKind for Stages {
    fn about(&self) -> &'static About {
        dotenv::ABOUT
    }

    fn home(&self, _: &TreeOptions) -> Result<PathBuf, Diagnostics> {
        Ok(self.home.clone())
    }

    fn own_hosts(&self, _: &Workspace) -> Result<(Vec<Facts>, Diagnostics), Diagnostics> {
        Ok((
            self.names.iter().map(|name| Facts::default().with_name(name)).collect(),
            Diagnostics::new(),
        ))
    }

    fn hint_for_hosts(&self, _: &Workspace) -> Result<String, Diagnostics> {
        Ok("add a file such as `stages/live.env`".to_owned())
    }

    fn layers(&self, reading: &Reading, hosts: &Arc<[Facts]>) -> Result<LayeredFleet, Diagnostics> {
        Ok(dotenv::read(&self.directory, reading, hosts))
    }

    fn compare_revisions(
        &self,
        site: &Workspace,
        request: &DiffRequest<'_>,
        keys: Wanted<'_>,
    ) -> Result<SiteDiff, Diagnostics> {
        let sides = site.sides(request)?;
        let hosts = request.hosts.cloned().map_or_else(|| site.real_hosts(), Ok)?;
        let [old, new] = sides
            .files()
            .map(|files| Arc::new(dotenv::read(&self.directory, &site.reading_of(&files), &hosts)));
        let names: Vec<_> = hosts.iter().map(host_name).collect();
        let ledger = Ledger::of_changes(&sides.changes, &names).only_at(request.paths);
        let diff = old.diff_in(&new, ledger, keys);
        sides.check()?;
        Ok(SiteDiff::of(Comparison { diff, fleets: [old, new], pair: None }, site, request))
    }
}

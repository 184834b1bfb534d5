//! The data files that no path of the hierarchy can name.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Diagnostics;
use strata_files::escape_glob;
use strata_hiera::index::Level;

use crate::Site;
use crate::data_file::{io_error, read_text};

pub(crate) const EXTENSIONS: [&str; 4] = ["yaml", "yml", "eyaml", "json"];

/// These have their own `hiera.yaml`, for data such as `vagrant.yaml` or `rspec/web.yaml`.
const TEST_TOOLS: [&str; 5] = ["vagrant", "rspec", "spec", "kitchen", "onceover"];

#[derive(Default)]
pub(crate) struct Unnamed {
    pub unread: Vec<String>,
    /// The contents of the files that a test tool or a custom function may read.
    pub read_otherwise: Vec<Arc<str>>,
    pub errors: Diagnostics,
}

impl Site {
    pub(crate) fn unnamed_files(&self) -> &Unnamed {
        self.hierarchy.unnamed.get_or_init(|| {
            let mut all = Unnamed::default();
            for path in unnamed_paths(self, &mut all.errors) {
                if self.hierarchy.levels.iter().any(|level| is_read_otherwise(level, &path)) {
                    // Such a file need not be text: its reader may decrypt it.
                    all.read_otherwise.extend(read_text(&self.tree, &path));
                } else if !self.code.loads(&path) {
                    all.unread.push(path);
                }
            }
            all
        })
    }
}

/// Searches the directories that hold only data.
fn unnamed_paths(site: &Site, errors: &mut Diagnostics) -> BTreeSet<String> {
    let (files, mut found) = (site.tree.files(), BTreeSet::new());
    let levels = site.hierarchy.levels.iter();
    let mut directories: BTreeSet<_> = levels.map(|level| level.datadir().0).collect();
    directories.retain(|directory| !files.exists(&format!("{directory}/hiera.yaml")));
    for directory in directories {
        match files.glob(&format!("{}/**/*", escape_glob(directory.trim_end_matches('/')))) {
            Ok(paths) => found.extend(paths),
            Err(failure) => errors.extend(io_error(failure)),
        }
    }
    let named: HashSet<_> = site.hierarchy.files.iter().map(|file| file.text.name()).collect();
    found.retain(|path| is_data(path) && !named.contains(path.as_str()));
    if !found.is_empty() {
        let named: HashSet<_> = named.into_iter().map(|path| files.identity(path)).collect();
        found.retain(|path| !named.contains(&files.identity(path)));
    }
    found
}

pub(crate) fn is_data(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| {
        EXTENSIONS.iter().any(|known| extension.eq_ignore_ascii_case(known))
    })
}

/// A custom function may find its files by itself, and a malformed path has its own finding.
fn is_read_otherwise(level: &Level, path: &str) -> bool {
    let inside = path.strip_prefix(level.datadir().0.trim_end_matches('/'));
    let first = inside.and_then(|rest| rest.strip_prefix('/')?.split(['/', '.']).next());
    first.is_some_and(|first| {
        TEST_TOOLS.contains(&first)
            || level.reader().is_none() && level.paths().next().is_some()
            || !level.tokens().errors.is_empty()
    })
}

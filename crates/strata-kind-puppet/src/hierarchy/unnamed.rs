//! The data files that no path of the hierarchy can name, such as `data/role/web.yaml` if the level is `roles/…`.
//!
//! Often such a file is an error. But a test tool, a custom backend or Puppet code may read it.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_diagnostics::Diagnostics;
use strata_files::escape_glob;
use strata_hiera::index::Level;
use strata_site::model::source::{io_error, read_text};

use crate::Site;
use crate::samples::HOST_LIST;

pub(crate) const EXTENSIONS: [&str; 4] = ["yaml", "yml", "eyaml", "json"];

/// These have their own `hiera.yaml`, for data such as `vagrant.yaml` or `rspec/web.yaml`.
const TEST_TOOLS: [&str; 5] = ["vagrant", "rspec", "spec", "kitchen", "onceover"];

#[derive(Default)]
pub(crate) struct Unnamed {
    /// The paths of the files that nothing reads.
    pub unread: Vec<String>,
    /// The contents of the files that a test tool or a custom function may read.
    pub read_otherwise: Vec<Arc<str>>,
    /// The path and the content of each file of either kind that is text.
    pub texts: Vec<(String, Arc<str>)>,
    pub errors: Diagnostics,
}

impl Site {
    /// Searches on first use. Later versions of the site share the result, as they have the same files.
    pub(crate) fn unnamed_files(&self) -> &Unnamed {
        self.hierarchy.unnamed.get_or_init(|| Unnamed::find(self))
    }
}

impl Unnamed {
    fn find(site: &Site) -> Self {
        let mut all = Self::default();
        let levels = &site.hierarchy.levels;
        for path in unnamed_paths(site, &mut all.errors) {
            if path.ends_with(HOST_LIST) {
                continue;
            }
            // Such a file need not be text: its reader may decrypt it.
            let text = read_text(site.tree.files(), &path).ok();
            if levels.iter().any(|level| is_read_otherwise(level, &path)) {
                all.read_otherwise.extend(text.clone());
            } else if site.code.loads(&path) {
                continue;
            } else {
                all.unread.push(path.clone());
            }
            if let Some(text) = text {
                all.texts.push((path, text));
            }
        }
        all
    }
}

/// Lists the unnamed files in each `datadir`. A `datadir` with a `hiera.yaml` holds more than data, and is skipped.
fn unnamed_paths(site: &Site, errors: &mut Diagnostics) -> BTreeSet<String> {
    let files = site.tree.files();
    let mut found = BTreeSet::new();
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
    // A level may name the file through a link. Resolving links is slow, and seldom needed.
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

/// Whether a file in the level's `datadir` may have a reader, although no path names it.
fn is_read_otherwise(level: &Level, path: &str) -> bool {
    let datadir = level.datadir().0.trim_end_matches('/');
    let Some(relative) = path.strip_prefix(datadir).and_then(|rest| rest.strip_prefix('/')) else {
        return false;
    };
    let first_name = relative.split(['/', '.']).next().unwrap_or_default();
    // A custom function may find its files by itself.
    let has_custom_function = level.reader().is_none() && level.paths().next().is_some();
    // A malformed path has its own finding, and may have been meant for this file.
    let has_malformed_path = !level.tokens().errors.is_empty();
    TEST_TOOLS.contains(&first_name) || has_custom_function || has_malformed_path
}

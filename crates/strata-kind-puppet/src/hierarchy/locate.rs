//! Resolves one level for all hosts.
//!
//! An unknown variable turns a path into a pattern, and the host *may* read each file that matches.
//! The variable could be empty or contain `/`, but then `%{role}.yaml` would match the whole tree. So
//! such loose matches only count for files that no path names otherwise.
//!
//! With an unknown role, `roles/%{role}.yaml` matches `roles/web.yaml` *strictly*, as `roles/*.yaml` does.
//! It matches `roles/eu/web.yaml` *loosely*, which counts unless a level such as `roles/%{zone}/%{role}.yaml`
//! matches that file strictly.

use std::collections::{BTreeMap, BTreeSet};

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostics;
use strata_files::Entries;
use strata_hiera::index::{AnyHost, Level, Place, Section, Tokens};
use strata_hiera::{Scope, Segment, Tree, Value};
use strata_site::model::source::io_error;
use strata_site::model::{HostId, parallel};

use super::absent::{Absent, absent};
use super::{Failure, Reach};
use crate::hosts::{Assume, Host, Hosts};

/// The place of a file among the locations of a level.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Slot {
    pub position: usize,
    /// Whether the level has no other location for the hosts, which matters to the merge `unique`.
    pub is_only: bool,
    /// False if the hosts only may read the file.
    pub is_certain: bool,
}

/// The files of one level, with their hosts.
#[derive(Default)]
pub(super) struct Located {
    /// The existing files that the level can name, for any host.
    pub paths: BTreeSet<String>,
    /// The hosts of each file. Unknown data that is not in a file has no path.
    pub readers: BTreeMap<(Slot, Option<String>), Vec<HostId>>,
    pub failures: Vec<Failure>,
}

pub(super) struct Locator<'a> {
    tree: &'a Tree,
    hosts: &'a Hosts,
    reach: Reach,
    /// The files that a path without variables names. No pattern stands for them.
    fixed: HashSet<String>,
    /// The files that a pattern matches strictly.
    matched: HashSet<String>,
}

/// A host for which a node classifier may set the top-scope variables that no facts have.
struct Classified<'a> {
    host: &'a Host,
    unset: &'a [&'a str],
}

/// The files of each pattern.
type Matches = HashMap<Vec<String>, Vec<String>>;

impl Slot {
    /// `count` is the number of locations that the level has for the hosts.
    const fn of(place: &Place, position: usize, count: usize) -> Self {
        Self { position, is_only: count == 1, is_certain: !matches!(place, Place::Pattern(_)) }
    }
}

impl Located {
    fn add(&mut self, slot: Slot, path: Option<String>, hosts: &[HostId]) {
        self.paths.extend(path.clone());
        if !hosts.is_empty() {
            self.readers.entry((slot, path)).or_default().extend(hosts);
        }
    }
}

impl<'a> Locator<'a> {
    pub(super) fn new(tree: &'a Tree, hosts: &'a Hosts, levels: &[Level], reach: Reach) -> Self {
        let mut fixed = HashSet::new();
        let mut patterns = Vec::new();
        // Errors of `places` are ignored here: `locate` meets the same ones, and reports them.
        for level in levels.iter().filter(|level| level.section() != Section::Plan) {
            for place in tree.places(level, &AnyHost).unwrap_or_default() {
                match place {
                    Place::Path(path) if level.has_plain_paths() => fixed.extend([path]),
                    Place::Pattern(parts) => patterns.push(strict(&parts)),
                    _ => {}
                }
            }
        }
        // Skip the globs if only the hosts' own files count. Samples need them, to know which files they may read.
        if reach == Reach::OwnFiles && !hosts.are_samples {
            patterns.clear();
        }
        let matched =
            parallel::map(&patterns, |pattern| tree.files().glob(pattern).unwrap_or_default());
        Self { tree, hosts, reach, fixed, matched: matched.into_iter().flatten().collect() }
    }

    pub(super) fn locate(&self, level: &Level) -> Located {
        // The variables that no host has. For lint they are unknown, because a node classifier may set them.
        let mut unset = Vec::new();
        if self.hosts.assume == Assume::OnlyProven {
            for name in variables_in(level.tokens()) {
                let root = name.split('.').next().unwrap_or(name);
                if self.hosts.all_lack(root) {
                    unset.push(name);
                }
            }
        }
        let by_path = self.locate_each_path(level, &unset);
        let mut located = by_path.unwrap_or_else(|| self.locate_whole_level(level, &unset));
        if self.hosts.assume == Assume::OnlyProven {
            // Data that the checkout lacks is a source without a file, which any host may read.
            for Absent { position, .. } in absent(self.tree, level) {
                let slot = Slot { position: position.unwrap_or_default(), ..Slot::default() };
                located.readers.insert((slot, None), self.hosts.all.to_vec());
            }
        }
        located
    }

    /// Resolves each path once for the hosts that agree on the variables of that path.
    ///
    /// So a path with the name of the host does not make each host resolve all the others.
    /// Returns `None` if there is nothing to gain, or if a path fails, which affects the whole level.
    fn locate_each_path(&self, level: &Level, unset: &[&str]) -> Option<Located> {
        if self.hosts.all.len() == 1 {
            return None;
        }
        let paths = self.tree.plain_paths(level).filter(|paths| paths.len() > 1)?;
        let mut located = Located::default();
        let mut matches = Matches::new();
        for (position, path) in paths.iter().enumerate() {
            for hosts in self.groups(level, path.tokens()) {
                let place = self.in_scope_of(&hosts, unset, |scope| path.place(scope)).ok()?;
                let slot = Slot::of(&place, position, paths.len());
                for file in self.files_at(place, &mut matches).ok()? {
                    located.add(slot, file, &hosts);
                }
            }
        }
        Some(located)
    }

    /// Resolves a level once for the hosts that agree on all of its variables.
    fn locate_whole_level(&self, level: &Level, unset: &[&str]) -> Located {
        let mut located = Located::default();
        let mut matches = Matches::new();
        for hosts in self.groups(level, level.tokens()) {
            let found =
                self.in_scope_of(&hosts, unset, |scope| self.files(level, scope, &mut matches));
            match found {
                Ok(found) => {
                    for (slot, path) in found {
                        located.add(slot, path, &hosts);
                    }
                }
                Err(errors) => {
                    // The level's data is unknown for these hosts.
                    located.add(Slot::default(), None, &hosts);
                    located.failures.push(Failure {
                        layer: level.layer().clone(),
                        section: level.section(),
                        hosts: hosts.into(),
                        errors,
                    });
                }
            }
        }
        located
    }

    /// Splits the readers of a level into groups that agree on the variables of some of its tokens.
    fn groups(&self, level: &Level, tokens: &Tokens) -> Vec<Vec<HostId>> {
        let mut groups = Vec::new();
        if level.section() != Section::Plan && !level.is_assumed_missing() {
            groups = self.hosts.by_variables(&self.hosts.all, &variables_in(tokens));
        }
        if self.reach == Reach::AllFiles {
            // A group without hosts finds the files that are for none of them.
            groups.push(Vec::new());
        }
        groups
    }

    /// Calls `resolve` with the variables of a group.
    fn in_scope_of<T>(
        &self,
        group: &[HostId],
        unset: &[&str],
        resolve: impl FnOnce(&dyn Scope) -> T,
    ) -> T {
        match group.first() {
            Some(first) => resolve(&Classified { host: &self.hosts[*first], unset }),
            None => resolve(&AnyHost),
        }
    }

    /// Lists the existing files that a level names in a scope.
    fn files(
        &self,
        level: &Level,
        scope: &dyn Scope,
        matches: &mut Matches,
    ) -> Result<Vec<(Slot, Option<String>)>, Diagnostics> {
        let places = self.tree.places(level, scope)?;
        let count = places.len();
        let mut found = Vec::new();
        for (position, place) in places.into_iter().enumerate() {
            let slot = Slot::of(&place, position, count);
            for path in self.files_at(place, matches)? {
                found.push((slot, path));
            }
        }
        Ok(found)
    }

    /// Lists the existing files at one location. Data that is not in a file has no path.
    fn files_at(
        &self,
        place: Place,
        matches: &mut Matches,
    ) -> Result<Vec<Option<String>>, Diagnostics> {
        Ok(match place {
            Place::Elsewhere => vec![None],
            Place::Path(path) if self.tree.files().exists(&path) => vec![Some(path)],
            Place::Path(_) => Vec::new(),
            Place::Pattern(parts) => {
                if !matches.contains_key(&parts) {
                    matches.insert(parts.clone(), self.expand(&parts)?);
                }
                matches[&parts].iter().cloned().map(Some).collect()
            }
        })
    }

    /// Lists the files that a path with unknown variables can name. `parts` are the text around those.
    fn expand(&self, parts: &[String]) -> Result<Vec<String>, Diagnostics> {
        // Stop early if the fixed directory is missing, as it is for most values of the variables. A loose glob would try it many times.
        if let Some((directory, _)) = parts[0].rsplit_once('/')
            && !directory.is_empty()
            && !directory.contains(['*', '?', '[', '{', '\\'])
            && matches!(self.tree.files().list(directory, Entries::Directories), Ok(None))
        {
            return Ok(Vec::new());
        }
        let glob = |pattern: String| self.tree.files().glob(&pattern).map_err(io_error);
        let mut paths = glob(loose(parts))?;
        paths.retain(|path| !self.matched.contains(path));
        paths.extend(glob(strict(parts))?);
        paths.retain(|path| !self.fixed.contains(path));
        Ok(paths)
    }
}

impl Scope for Classified<'_> {
    fn variable(&self, name: &str) -> Option<Value> {
        self.host.variable(name)
    }

    fn variable_along(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.host.variable_along(name, path)
    }

    fn top_variable(&self, name: &str, path: &[Segment]) -> Option<Value> {
        self.host.top_variable(name, path)
    }

    fn names_in(&self, reference: &str) -> Vec<&str> {
        self.host.names_in(reference)
    }

    fn knows(&self, reference: &str) -> bool {
        !self.unset.contains(&reference) && self.host.knows(reference)
    }
}

fn variables_in(tokens: &Tokens) -> BTreeSet<&str> {
    super::variable_names(tokens).collect()
}

/// Makes a glob in which each variable is a part of one name.
fn strict(parts: &[String]) -> String {
    parts.join("*")
}

/// Makes a glob in which each variable can span directories.
pub(crate) fn loose(parts: &[String]) -> String {
    /// The most variables that get both forms, because each doubles the number of patterns.
    const MAX_LOOSE: usize = 4;
    let mut pattern = parts[0].clone();
    for (at, part) in parts[1..].iter().enumerate() {
        let is_directory = pattern.ends_with('/') && part.starts_with('/');
        pattern += if is_directory {
            "**"
        } else if at < MAX_LOOSE {
            "{*,*/**/*}"
        } else {
            "*"
        };
        pattern += part;
    }
    pattern
}

//! Tries the undo of an item on a copy of the host, and says what stands against it.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};

use super::declared::Resolver;
use super::item::{Item, ItemKey};
use super::logins::{Logins, concerns_logins};
use crate::host::{Host, Pending};
use crate::original::Original;
use crate::problem::{ProblemKind, Result};
use crate::schema::claims::Thing;
use crate::source::Resource;
use crate::types::{Desired, Refresh};

/// The result of a trial.
pub(super) enum Trial {
    /// The originals are back already.
    Needless,
    /// The host has been changed as the undo would change it.
    Possible,
    /// A declared resource would differ afterwards. It manages the thing under another label or type.
    Managed,
    Refused(String),
}

/// The declared resources of a run, by what they may have in common with a leftover.
#[derive(Default)]
pub(super) struct Guards<'g> {
    by_path: HashMap<PathBuf, Vec<&'g dyn Desired>>,
    /// Those that decide about all that is in a directory.
    by_tree: HashMap<PathBuf, Vec<&'g dyn Desired>>,
    by_id: HashMap<&'g str, &'g dyn Desired>,
    of_accounts: Vec<&'g dyn Desired>,
    /// The ids of the archives.
    archives: HashSet<&'g str>,
    /// The directories into which an archive was extracted that does not know its files, as after a new label.
    unlisted: Vec<PathBuf>,
    /// For each thing that a resource needs, its id.
    needed: HashMap<ItemKey, &'g str>,
}

impl<'g> Guards<'g> {
    pub(super) fn new(list: &'g [Resource<'g>], host: &mut Host) -> Result<Self> {
        let mut guards = Self::default();
        let mut resolver = Resolver::default();
        for resource in list {
            let Some(desired) = resource.desired() else { continue };
            let claims = desired.claims();
            let paths = resource.paths_on(host)?;
            for path in paths.iter().map(|it| resolver.resolve(it, host)).collect::<BTreeSet<_>>() {
                guards.by_path.entry(path).or_default().push(desired);
            }
            let removed = claims.removes.iter().filter_map(Thing::path);
            for top in removed.chain(claims.sweeps.as_ref().map(|swept| &*swept.directory)) {
                guards.by_tree.entry(resolver.resolve(top, host)).or_default().push(desired);
            }
            if claims.membership.is_some() {
                guards.of_accounts.push(desired);
            }
            if claims.provides.iter().any(|thing| matches!(thing, Thing::Extraction(_))) {
                guards.archives.insert(&resource.id);
                if desired.claims_on(host).is_some_and(|claims| claims.unlisted.is_some()) {
                    guards
                        .unlisted
                        .extend(claims.fills.iter().map(|it| resolver.resolve(it, host)));
                }
            }
            guards.by_id.insert(&resource.id, desired);
            for thing in claims.needs.iter().filter(|_| claims.removes.is_empty()) {
                let key = match thing {
                    Thing::Path(path) => ItemKey::Path(resolver.resolve(path, host)),
                    Thing::Account(database, name) => ItemKey::Thing(format!("{database} {name}")),
                    Thing::Package(name) => ItemKey::Thing(format!("package {name}")),
                    _ => continue,
                };
                guards.needed.entry(key).or_insert(&resource.id);
            }
        }
        Ok(guards)
    }

    /// Returns the id of a declared resource that needs an item, such as a file its owner.
    pub(super) fn needing(&self, key: &ItemKey) -> Option<&'g str> {
        self.needed.get(key).copied()
    }

    pub(super) fn has_id(&self, id: &str) -> bool {
        self.by_id.contains_key(id)
    }

    /// Whether a declared archive may have a tree, although it does not list it.
    pub(super) fn may_have_extracted(&self, path: &Path) -> bool {
        self.unlisted.iter().any(|directory| path.starts_with(directory))
    }

    pub(super) fn is_archive(&self, id: &str) -> bool {
        self.archives.contains(id)
    }

    /// Whether a declared resource gives a path all of its content.
    pub(super) fn sets_content_of(&self, path: &Path) -> bool {
        let mut resources = self.by_path.get(path).into_iter().flatten();
        resources.any(|it| it.whole_path().is_some_and(|whole| whole.sets_content))
    }

    /// Changes `host` only if the undo is possible.
    pub(super) fn try_undo(
        &self,
        item: &Item,
        originals: &[Original],
        refresh: Option<Refresh>,
        host: &mut Host,
    ) -> Trial {
        let mut rivals = self.rivals(item, originals);
        rivals.retain(|desired| is_as_desired(*desired, host));
        let logins = originals.iter().any(concerns_logins).then(|| Logins::of(host));
        // A copy is slow, and a single check that fails changes nothing.
        let may_be_refused = !rivals.is_empty() || logins.is_some() || originals.len() > 1;
        let before = may_be_refused.then(|| host.clone());

        let trial = match assume(item, originals, refresh, host) {
            Err(reason) => Trial::Refused(reason),
            Ok(false) => Trial::Needless,
            Ok(true) if !rivals.iter().all(|desired| is_as_desired(*desired, host)) => {
                Trial::Managed
            }
            Ok(true) if logins.is_some_and(|before| before.are_lost_in(&Logins::of(host))) => {
                Trial::Refused("it is a way into this host".to_owned())
            }
            Ok(true) => return Trial::Possible,
        };
        if let Some(before) = before {
            *host = before;
        }
        trial
    }

    /// Lists the declared resources that an undo may contradict.
    fn rivals(&self, item: &Item, originals: &[Original]) -> Vec<&'g dyn Desired> {
        let mut rivals = Vec::new();
        // They have their turns afterwards, and make their edits again.
        if item.is_content() {
            return rivals;
        }
        for original in originals {
            let path = original.path().unwrap_or(Path::new(""));
            let of_path = self.by_path.get(path).into_iter().flatten().copied();
            match original {
                Original::Lines(lines) => {
                    let Some(touched) = lines.touched_lines() else {
                        rivals.extend(of_path);
                        continue;
                    };
                    rivals
                        .extend(of_path.filter(|it| touched.iter().any(|line| it.may_mind(line))));
                }
                Original::Path(_) | Original::Owners(_) => {
                    rivals.extend(of_path);
                    rivals
                        .extend(path.ancestors().filter_map(|top| self.by_tree.get(top)).flatten());
                }
                Original::Account(_) => rivals.extend(&self.of_accounts),
                _ if item.one_off.is_some() => rivals.extend(self.by_id.get(&*item.resource)),
                _ => {}
            }
        }
        rivals
    }
}

/// Assumes the steps of some originals, and returns whether there are any.
fn assume(
    item: &Item,
    originals: &[Original],
    refresh: Option<Refresh>,
    host: &mut Host,
) -> Result<bool, String> {
    let mut has_work = false;
    for original in originals {
        let result = match original {
            // Simulating a transaction takes a second, so that waits for the real undo.
            Original::Package(package) => package.has_work(host),
            _ => original.check(host, &item.writing, refresh).map(|change| {
                change.steps.iter().for_each(|step| step.assume(host));
                !change.steps.is_empty()
            }),
        };
        has_work |= match result {
            Ok(has_work) => has_work,
            Err(problem) if problem.kind == ProblemKind::Unknown => true,
            Err(problem) => return Err(problem.message),
        };
        // The next leftover is there as far as the trial knows, whatever this step may do to it.
        let change = host.pending.change.take().or(has_work.then(|| item.resource.as_str().into()));
        host.pending = Pending::default();
        host.pending.change = change;
    }
    Ok(has_work)
}

fn is_as_desired(desired: &dyn Desired, host: &mut Host) -> bool {
    desired.converges() && desired.check(host, None).is_ok_and(|change| change.steps.is_empty())
}

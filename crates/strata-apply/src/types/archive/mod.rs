//! The `archive` type.

mod compression;
mod formats;
mod install;
mod listing;
mod merge;
mod obsolete;
mod record;
mod source;
mod stage;

use std::path::{Path, PathBuf};

use super::download::{Receipt, has_checksum};
use super::path::{self, PathStep};
use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::Change;
use crate::host::disk::Temporary;
use crate::host::{Attributes, Entry, FileKind, Host};
use crate::original::Original;
use crate::problem::Result;
use crate::schema::account::Database;
use crate::schema::archive::{Archive, NoArchive};
use crate::schema::claims::{Claims, Declared as _};
use crate::schema::path::Absent;

use install::{Destination, Install};
use record::Record;
use stage::Owner;

/// Why an archive has to be extracted again, even if `creates` exists.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outdated {
    Unfinished,
    Version,
    Parent,
    Owner,
}

/// The state of an archive on the host.
struct Found {
    entry: Entry,
    /// Where `entry` leads.
    old: Entry,
    /// Whether `old` is the declared archive.
    is_verified: bool,
    record: Option<Record>,
    outdated: Option<Outdated>,
}

impl Desired for Archive {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let (entry, old) = (host.files.entry(&self.path)?, host.files.target(&self.path)?);
        let matches = self.matches_checksum(host, &old)?;
        let record = self.record(host)?;
        let receipt = Receipt::load(host, self.evidence())?;
        let outdated = self.outdated(host, record.as_ref(), receipt.as_ref(), matches)?;
        if outdated.is_some() {
            // A plan does not know the receipt of a download that it has only assumed.
            host.pending.require_known(&old.path)?;
        }
        if matches == Some(false) || outdated.is_some() || !self.is_installed(host, &old)? {
            let is_verified = matches == Some(true);
            let change = self.install(host, Found { entry, old, is_verified, record, outdated })?;
            let original = Original::Lasting("Strata did not create it".to_owned());
            return Ok(change.replacing([original]));
        }
        let mut change = Change::none();
        if let Some(attributes) = old.attributes() {
            let attributes = self.access.over(attributes, host)?;
            change = path::check_attributes(host, &entry, &old, attributes)?;
        }
        Ok(Receipt::adopt(change, self.evidence(), receipt, self.source.version()))
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        if let Some(remote) = self.source.remote() {
            remote.add_secrets(&mut host.secrets);
        }
        Ok(())
    }

    fn assume_unknown(&self, host: &mut Host) {
        host.pending.may_change_anything();
        host.may_change(&self.path);
        if let Some(Ok(parent)) = self.extract_parent.as_ref().map(|path| host.files.target(path)) {
            if !parent.exists() {
                host.pending.may_change(parent.path.clone());
            }
            host.pending.may_change_inside(parent.path);
        }
    }

    fn paths(&self) -> Vec<PathBuf> {
        let mut paths = own_paths(&self.path, self.extract_parent.as_deref());
        paths.extend(self.creates.clone());
        paths
    }

    fn owns(&self, path: &Path) -> bool {
        path == self.path
    }

    fn claims_on(&self, host: &mut Host) -> Option<Claims> {
        // The resource's own check reports a record or a path that cannot be read.
        let is_extracted = host.files.target(self.evidence()).ok()?.exists();
        (is_extracted && self.lacks_record(host).ok()?)
            .then(|| Claims { unlisted: self.tree(), ..self.claims() })
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        let entries = self.record(host)?.into_iter().flat_map(|record| record.entries);
        Ok(entries.map(|(path, _)| path).collect())
    }
}

impl Desired for NoArchive {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let mut change = Absent { path: self.path.clone(), force: false }.check(host, None)?;
        let marker = host.files.entry(&marker(&self.path))?;
        if marker.exists() {
            host.warn("an earlier run did not finish extracting it");
            change.outcome = Outcome::Removed;
            change = change.step(PathStep::Remove { path: marker.path, with_contents: false });
        }
        Ok(change)
    }

    fn paths(&self) -> Vec<PathBuf> {
        own_paths(&self.path, self.extract_parent.as_deref())
    }
}

impl Archive {
    /// Returns the path that shows that the work is done.
    fn evidence(&self) -> &Path {
        self.creates.as_ref().unwrap_or(&self.path)
    }

    /// Returns `None` if there is no file or no checksum.
    fn matches_checksum(&self, host: &Host, old: &Entry) -> Result<Option<bool>> {
        match old.kind() {
            None => return Ok(None),
            Some(FileKind::File) => {}
            Some(_) => return Err(path::in_the_way(old, "a file")),
        }
        let Some(checksum) = self.source.checksum() else { return Ok(None) };
        host.pending.require_known(&old.path)?;
        has_checksum(host, old, checksum).map(Some)
    }

    fn record(&self, host: &Host) -> Result<Option<Record>> {
        if self.keeps_record && self.extract_parent.is_some() {
            Record::load(host)
        } else {
            Ok(None)
        }
    }

    /// Whether an earlier Strata, a resource of another name or nobody has extracted it.
    fn lacks_record(&self, host: &Host) -> Result<bool> {
        let is_due = self.keeps_record && self.extract_parent.is_some();
        Ok(is_due && !host.files.entry(&Record::path(host))?.exists())
    }

    fn owner(&self, host: &mut Host) -> Result<Owner> {
        let mut id = |database, name: &Option<String>| {
            name.as_ref().map(|name| host.account_id(database, name)).transpose()
        };
        Ok(Owner {
            uid: id(Database::Users, &self.extract_access.owner)?,
            gid: id(Database::Groups, &self.extract_access.group)?,
        })
    }

    /// Compares the last extraction with the declared one. `matches` is the result of [`Self::matches_checksum`].
    fn outdated(
        &self,
        host: &mut Host,
        record: Option<&Record>,
        receipt: Option<&Receipt>,
        matches: Option<bool>,
    ) -> Result<Option<Outdated>> {
        let declared = self.source.version();
        let has_other_receipt = receipt.is_some_and(|receipt| !receipt.satisfies(&declared));
        let Some(parent) = &self.extract_parent else {
            // The file is all that there is, so its checksum decides.
            return Ok((has_other_receipt && matches.is_none()).then_some(Outdated::Version));
        };
        if host.files.entry(&marker(&self.path))?.exists() {
            return Ok(Some(Outdated::Unfinished));
        }
        let owner = self.owner(host)?;
        let Some(record) = record else {
            if has_other_receipt {
                return Ok(Some(Outdated::Version));
            }
            // `creates` has to be trusted. But whatever made it set no owner.
            return Ok((owner != Owner::default()).then_some(Outdated::Owner));
        };
        let Some(version) = &record.version else { return Ok(Some(Outdated::Unfinished)) };
        Ok(if !version.satisfies(&declared) {
            Some(Outdated::Version)
        } else if record.parent != host.files.target(parent)?.path {
            Some(Outdated::Parent)
        } else if !owner.accepts(record.owner) {
            Some(Outdated::Owner)
        } else {
            None
        })
    }

    fn is_installed(&self, host: &Host, old: &Entry) -> Result<bool> {
        let Some(creates) = &self.creates else { return Ok(old.exists()) };
        let creates = host.files.target(creates)?;
        if creates.exists() {
            return Ok(true);
        }
        host.pending.require_known(&creates.path)?;
        if self.extract_parent.is_none() && creates.path != old.path {
            return Err(creates.is_not("a file").help("set `extract_parent`, or remove `creates`"));
        }
        Ok(false)
    }

    fn install(&self, host: &mut Host, found: Found) -> Result<Change> {
        let Found { entry, old, is_verified, record, outdated } = found;
        if outdated == Some(Outdated::Unfinished) {
            host.note("an earlier run did not finish extracting it");
        }
        let parent = path::require_parent(host, &entry)?;
        let base = match old.attributes() {
            Some(old) if is_verified => old,
            Some(old) => Attributes { mode: 0o600, ..old },
            None => path::inherited(parent.attributes(), 0o600, false),
        };
        let attributes = self.access.over(base, host)?;
        let is_upgrade = outdated.is_some()
            && (record.is_some() || host.files.target(self.evidence())?.exists());
        let is_new = !entry.exists() && !is_upgrade;
        let mut change = Change::new(if is_new { Outcome::Created } else { Outcome::Changed });
        if !self.cleanup {
            change.actions = path::attribute_actions(host, old.attributes(), attributes)?;
        }
        if !is_verified {
            change = change.action(self.source.announce(host)?);
            if let Some(FileKind::Link(target)) = entry.kind() {
                change = change.action(format!("replaces the link to {}", target.display()));
            }
        } else if !self.cleanup {
            change.steps = path::check_attributes(host, &entry, &old, attributes)?.steps;
        }
        let mut destination = None;
        if let Some(parent) = &self.extract_parent {
            let owner = self.owner(host)?;
            let checked = Destination::check(host, parent, owner, record)?;
            change = change.action(format!("extract to {}", parent.display()));
            for (name, database, id) in
                [("owner", Database::Users, owner.uid), ("group", Database::Groups, owner.gid)]
            {
                if let Some(id) = id {
                    let account = host.account_name(database, id);
                    change = change.action(format!("extracted files get {name} {account}"));
                }
            }
            if let Some(previous) = &checked.previous
                && outdated == Some(Outdated::Version)
                && host.is_plan()
            {
                self.foresee_removals(host, previous, is_verified.then_some(&old), &mut change);
            }
            destination = Some(checked);
        }
        if self.cleanup {
            change = change.action("remove the archive");
        }
        let reused = match self.source.checksum() {
            Some(checksum) if is_verified => Some((old.path, checksum.reveal().to_owned())),
            _ => None,
        };
        Ok(change.step(Install { archive: self.clone(), entry, reused, attributes, destination }))
    }

    /// Names the files that an upgrade removes. `verified` is the new archive, if the host has it already.
    fn foresee_removals(
        &self,
        host: &mut Host,
        previous: &Record,
        verified: Option<&Entry>,
        change: &mut Change,
    ) {
        let removals = self.list(host, verified).and_then(|listing| {
            obsolete::find(host, &mut host.files.clone(), previous, listing.entries())
        });
        match removals {
            Ok(removals) => host.notes.extend(obsolete::describe(&removals)),
            // An earlier resource may start the server.
            Err(problem) => {
                change.actions.push("may remove files of the previous version".to_owned());
                host.note(format!("cannot tell which: {}", problem.message));
            }
        }
    }
}

fn own_paths(archive: &Path, extract_parent: Option<&Path>) -> Vec<PathBuf> {
    let stage = extract_parent.map(|parent| parent.join(stage::NAME));
    [archive.to_owned(), marker(archive)].into_iter().chain(stage).collect()
}

/// Names the empty file that exists while an extraction is incomplete.
///
/// Neither `creates` nor the archive can show that: `creates` may be a half-filled directory, and
/// both may belong to the previous version. The suffix is too short for a temporary name.
fn marker(archive: &Path) -> PathBuf {
    let mut name = Temporary::prefix(archive);
    name.push("todo");
    archive.with_file_name(name)
}

//! Checks and steps shared by the types that manage a path.

use std::path::{Path, PathBuf};

use rustix::fs::OFlags;

use super::{Desired, Refresh};
use crate::Outcome;
use crate::change::{Change, Context as _, Problem, Result, Step};
use crate::host::accounts::Database;
use crate::host::disk::{self, Temporary};
use crate::host::{Attributes, Command, Content, Entry, FileKind, Host, Metadata};
use crate::properties::Properties;

pub(crate) const SETGID: u32 = 0o2000;

/// The managed attributes of a path.
#[derive(Clone, Default)]
pub(crate) struct Access {
    pub(crate) owner: Option<String>,
    pub(crate) group: Option<String>,
    pub(crate) mode: Option<u32>,
}

impl Access {
    pub(crate) fn read(p: &mut Properties<'_>) -> Self {
        p.instead_of("user", "write `owner`");
        let [owner, group] = ["owner", "group"].map(|name| {
            let account = p.string(name)?;
            if account.is_empty() {
                p.invalid(
                    name,
                    format!("`{name}` is empty"),
                    "give a name or an id, or leave it out",
                );
            }
            Some(account)
        });
        Self { owner, group, mode: read_mode(p) }
    }

    /// Lays the managed attributes over `base`.
    pub(crate) fn over(&self, base: Attributes, host: &mut Host) -> Result<Attributes> {
        let mut id = |database, name: &Option<String>, base| {
            name.as_ref().map_or(Ok(base), |name| host.account_id(database, name))
        };
        Ok(Attributes {
            uid: id(Database::Users, &self.owner, base.uid)?,
            gid: id(Database::Groups, &self.group, base.gid)?,
            mode: self.mode.unwrap_or(base.mode),
        })
    }
}

fn read_mode(p: &mut Properties<'_>) -> Option<u32> {
    let value = p.value("mode")?;
    let Some(text) = value.as_str() else {
        p.invalid("mode", "`mode` must be a string", "quote the mode, for example \"0644\"");
        return None;
    };
    let digits = text.strip_prefix("0o").or(text.strip_prefix("0O")).unwrap_or(text);
    let is_valid = matches!(digits.len(), 3 | 4) && !digits.starts_with('+');
    let mode = u32::from_str_radix(digits, 8).ok().filter(|_| is_valid);
    if mode.is_none() {
        p.invalid("mode", "`mode` must be 3 or 4 octal digits", "for example \"0644\"");
    }
    mode
}

/// Describes a change of attributes, and fails if this user cannot make it.
pub(crate) fn attribute_actions(
    host: &mut Host,
    old: Option<Attributes>,
    new: Attributes,
) -> Result<Vec<String>> {
    let base = old.unwrap_or_else(|| Attributes::own(new.mode));
    require_allowed(base, new)?;
    let action = |name, from: String, to: String| match old {
        Some(_) => format!("{name} {from} -> {to}"),
        None => format!("{name} {to}"),
    };
    let mut actions = Vec::new();
    if old.is_none() || base.mode != new.mode {
        actions.push(action("mode", format!("{:04o}", base.mode), format!("{:04o}", new.mode)));
    }
    for (name, database, from, to) in [
        ("owner", Database::Users, base.uid, new.uid),
        ("group", Database::Groups, base.gid, new.gid),
    ] {
        if from != to {
            actions.push(action(
                name,
                host.account_name(database, from),
                host.account_name(database, to),
            ));
        }
    }
    Ok(actions)
}

/// Fails unless this user may change `base` to `new` (`chown(2)`, `chmod(2)`).
pub(crate) fn require_allowed(base: Attributes, new: Attributes) -> Result<()> {
    let own = Attributes::own(new.mode);
    let is_member = || {
        rustix::process::getgroups().is_ok_and(|all| all.iter().any(|gid| gid.as_raw() == new.gid))
    };
    let is_allowed = || {
        [base.uid, new.uid] == [own.uid; 2]
            && ([own.gid, base.gid].contains(&new.gid) || is_member())
    };
    if own.uid != 0 && base != new && !is_allowed() {
        let message = "only root can set the attributes of another user's or group's file";
        return Err(Problem::certain(message).help("run Strata as root"));
    }
    Ok(())
}

/// Changes attributes in place. `entry` is the managed path, and `target` is where it leads.
pub(crate) fn check_attributes(
    host: &mut Host,
    entry: &Entry,
    target: &Entry,
    new: Attributes,
) -> Result<Change> {
    if target.attributes() == Some(new) {
        return Ok(Change::none());
    }
    if entry.is_link() {
        let message = format!("cannot set attributes through the link `{}`", entry.path.display());
        return Err(
            Problem::new(message).help(format!("manage `{}` instead", target.path.display()))
        );
    }
    host.files.require_not_read_only(&entry.path)?;
    let actions = attribute_actions(host, target.attributes(), new)?;
    let step = PathStep::SetAttributes(entry.path.clone(), new);
    Ok(Change { actions, ..Change::new(Outcome::Changed) }.step(step))
}

/// Fails unless the entry's directory exists and can be written to. Returns the directory.
pub(crate) fn require_parent(host: &mut Host, entry: &Entry) -> Result<Entry> {
    let parent = host.files.target(entry.parent())?;
    let name = parent.path.display();
    match (parent.kind(), &host.pending.package) {
        (Some(FileKind::Directory), _) => host.files.require_writable(&parent.path)?,
        // Vector `package/then-file`.
        (None, Some(package)) => host.note(format!("`{name}` must come with {package}")),
        (None, None) => {
            return Err(Problem::new(format!("the directory `{name}` does not exist"))
                .help("declare the directory, and make this resource depend on it"));
        }
        (Some(_), _) => return Err(parent.is_not("a directory")),
    }
    Ok(parent)
}

/// Returns the attributes of something new in `parent`, whose group it inherits under setgid.
pub(crate) fn inherited(parent: Option<Attributes>, mode: u32, is_directory: bool) -> Attributes {
    match parent.filter(|parent| parent.mode & SETGID != 0) {
        Some(Attributes { gid, .. }) => {
            Attributes { gid, ..Attributes::own(if is_directory { mode | SETGID } else { mode }) }
        }
        None => Attributes::own(mode),
    }
}

/// Returns the directories to create for `path` to be one, from the top down, with mode 0755.
pub(crate) fn missing_directories(host: &Host, path: &Path) -> Result<Vec<(PathBuf, Attributes)>> {
    let mut missing = Vec::new();
    for path in path.ancestors() {
        let target = host.files.target(path)?;
        if target.is_directory() {
            if !missing.is_empty() {
                host.files.require_writable(&target.path)?;
            }
            let attributes = inherited(target.attributes(), 0o755, true);
            return Ok(missing.into_iter().rev().map(|path| (path, attributes)).collect());
        }
        let entry = host.files.entry(path)?;
        if entry.exists() {
            return Err(in_the_way(&entry, "a directory"));
        }
        missing.push(entry.path);
    }
    Err(Problem::certain("the root directory does not exist"))
}

pub(crate) fn in_the_way(entry: &Entry, wanted: &str) -> Problem {
    entry.is_not(wanted).help("move it away first, or use another path")
}

/// A path with `ensure = "absent"`.
pub(crate) struct Absent {
    pub(crate) path: PathBuf,
    pub(crate) force: bool,
}

impl Absent {
    /// Reads `ensure` and `force`. Returns `None` if the path is to be present.
    pub(crate) fn read(p: &mut Properties<'_>, path: &Path) -> Option<Self> {
        let (is_present, force) = (p.is_present(), p.flag("force"));
        if is_present && force {
            p.invalid("force", "`force` only applies when `ensure` is `absent`", "remove it");
        }
        (!is_present).then(|| Self { path: path.to_owned(), force })
    }

    fn require_no_mount(&self, host: &Host, entry: &Entry) -> Result<()> {
        if disk::is_mount_point(&host.files, &entry.path) {
            let message = format!("`{}` is a mount point", entry.path.display());
            return Err(Problem::new(message).help("unmount it first"));
        }
        if self.force && entry.is_directory() {
            for inner in host.files.list(&entry.path)? {
                self.require_no_mount(host, &inner)?;
            }
        }
        Ok(())
    }
}

impl Desired for Absent {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let entry = host.files.entry(&self.path)?;
        if !entry.exists() {
            host.pending.require_no_opaque("create it")?;
            return Ok(Change::none());
        }
        host.pending.require_known(&entry.path)?;
        host.files.require_writable(entry.parent())?;
        let name = entry.path.display();
        self.require_no_mount(host, &entry)?;
        let mut change = Change::new(Outcome::Removed);
        if entry.is_directory() && !host.files.list(&entry.path)?.is_empty() {
            if !self.force {
                return Err(Problem::new(format!("the directory `{name}` is not empty"))
                    .help("set `force` to remove it with its contents"));
            }
            change = change.action("with its contents");
        }
        Ok(change.step(PathStep::Remove { path: entry.path, with_contents: self.force }))
    }

    fn paths(&self) -> Vec<PathBuf> {
        vec![self.path.clone()]
    }
}

/// A change to a resolved path, other than its content.
pub(crate) enum PathStep {
    CreateDirectory(PathBuf, Attributes),
    SetAttributes(PathBuf, Attributes),
    Link { path: PathBuf, target: PathBuf },
    Remove { path: PathBuf, with_contents: bool },
}

impl Step for PathStep {
    fn perform(&self, host: &mut Host) -> Result<()> {
        let files = &host.files;
        let set = |file, attributes| {
            disk::set_attributes(&file, attributes).and_then(|()| file.sync_all())
        };
        match self {
            Self::CreateDirectory(path, attributes) => {
                let (new, directory) =
                    Temporary::directory(files, path).or_cannot("create", path)?;
                label(host, &directory, path, "dir")?;
                set(directory, *attributes).and_then(|()| new.commit()).or_cannot("create", path)
            }
            Self::SetAttributes(path, attributes) => disk::open(files, path, OFlags::RDONLY)
                .and_then(|file| set(file, *attributes))
                .or_cannot("set the attributes of", path),
            Self::Link { path, target } => Temporary::link(files, path, target)
                .and_then(Temporary::commit)
                .or_cannot("create", path),
            Self::Remove { path, with_contents } => {
                disk::remove(files, path, *with_contents).or_cannot("remove", path)
            }
        }
    }

    fn assume(&self, host: &mut Host) {
        let (path, metadata) = match self {
            Self::SetAttributes(path, attributes) => {
                return host.files.assume_attributes(path, *attributes);
            }
            &Self::CreateDirectory(ref path, attributes) => {
                (path, Some(Metadata { kind: FileKind::Directory, attributes }))
            }
            Self::Link { path, target } => {
                let kind = FileKind::Link(target.clone());
                (path, Some(Metadata { kind, attributes: Attributes::own(0o777) }))
            }
            Self::Remove { path, .. } => (path, None),
        };
        host.files.assume(path, metadata, Content::default());
    }
}

/// Gives something new the `SELinux` label that the policy has for `path` (`matchpathcon(8)`).
///
/// The kernel chose its label by the temporary name, which the policy does not know.
pub(crate) fn label(host: &Host, new: &std::fs::File, path: &Path, kind: &str) -> Result<()> {
    let is_enabled = !host.is_image() && Path::new("/sys/fs/selinux/enforce").exists();
    if !is_enabled || !host.has_program("matchpathcon") {
        return Ok(());
    }
    let command = Command::system("matchpathcon").args(["-n", "-m", kind, &path.to_string_lossy()]);
    let output = host.query(&command)?;
    // Paths such as `/tmp/x` have no default label.
    if !output.text.contains(':') {
        return Ok(());
    }
    let (label, flags) = (output.text.trim().as_bytes(), rustix::fs::XattrFlags::empty());
    match rustix::fs::fsetxattr(new, "security.selinux", label, flags) {
        Err(rustix::io::Errno::NOTSUP) => Ok(()),
        result => result.or_cannot("label", path),
    }
}

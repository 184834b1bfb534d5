//! Notices changes to a site's files, for the explorer and the language server.
//!
//! The system watches directories, not paths. Take the path `current/puppet`, where `current` is a
//! link to `releases/7`, all below `/srv`. Its content can change in three ways, and each needs a watch:
//!
//! | change | watch |
//! | --- | --- |
//! | a file inside changes | `/srv/releases/7/puppet`, the *root*, with everything below it |
//! | the root is created or replaced | `/srv/releases/7`, the directory above the root |
//! | the link is switched | `/srv`, the directory above the link |
//!
//! After the last two, the watches are on the wrong directories. [`Watcher::wait`] forgets them, and
//! the caller adds its paths again.
//!
//! The roots and links for which the system has no watch left are polled.

mod poll;

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::path::{Component, Path, PathBuf};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::time::{Duration, Instant, SystemTime};

use notify::event::{AccessKind, AccessMode};
use notify::{Config, Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _};
use strata_diagnostics::{Diagnostic, Diagnostics};

use poll::Poller;

/// Editors save in several steps, so a change counts as complete after this pause.
const QUIET_TIME: Duration = Duration::from_millis(20);
/// The longest time to collect changes that keep coming, as the facts of a large site do.
const COLLECTING_TIME: Duration = Duration::from_millis(80);
/// The most links to follow for one path, as on Linux. They may form a loop.
const MAX_LINKS: usize = 40;

/// The entries of `.git` that change when a branch or `HEAD` moves.
const GIT_REFERENCES: [&str; 4] = ["HEAD", "refs", "reftable", "worktrees"];

/// The endings of files that editors, git and logs write next to the data.
const NOISE: [&str; 7] = ["~", ".swp", ".swx", ".lock", ".log", ".out", ".tmp"];

/// Watches files and directory trees, even while they are missing or being replaced.
pub struct Watcher {
    /// `None` if other programs have all instances of inotify.
    system: Option<RecommendedWatcher>,
    poller: Poller,
    /// Keeps `events` open without a `system`.
    _sender: Sender<notify::Result<Event>>,
    events: Receiver<notify::Result<Event>>,
    /// The paths as they were given. Resolving thousands of them again would delay each change.
    given: HashSet<PathBuf>,
    /// Where the given paths lead. They are absolute, and have no links.
    roots: BTreeSet<PathBuf>,
    /// The links on the way to the roots, except those inside a root.
    links: BTreeSet<PathBuf>,
    /// Whether some tree is watched in pieces, and so does not take in new directories.
    is_partial: bool,
    /// Whether a warning has named the system's limit, which every later watch would hit too.
    has_warned_of_limit: bool,
    /// The time of the last report. The caller has read the files since then.
    since: SystemTime,
    /// The paths that changed after `since`, but before they were watched.
    missed: BTreeSet<PathBuf>,
}

impl Watcher {
    pub fn new() -> Result<Self, Diagnostics> {
        let (sender, events) = channel();
        let spare_sender = sender.clone();
        let handle = move |event: notify::Result<Event>| {
            // Reading the site causes events too, so drop those. The send fails only when the watcher is dropped.
            if !event.as_ref().is_ok_and(is_reading) {
                let _ = sender.send(event);
            }
        };
        // Do not follow links: a directory with two names would report its changes under only one of them.
        let system = RecommendedWatcher::new(handle, Config::default().with_follow_symlinks(false));
        let system = match system {
            Err(error) if !is_limit(&error) => return Err(warning(&error)),
            result => result.ok(),
        };
        Ok(Self {
            system,
            poller: Poller::default(),
            _sender: spare_sender,
            events,
            given: HashSet::new(),
            roots: BTreeSet::new(),
            links: BTreeSet::new(),
            is_partial: false,
            has_warned_of_limit: false,
            since: SystemTime::now(),
            missed: BTreeSet::new(),
        })
    }

    /// Watches more paths. It goes on after a failure, and returns a warning about the first.
    /// It warns of the system's limit only once.
    pub fn add(&mut self, paths: impl IntoIterator<Item = PathBuf>) -> Diagnostics {
        let mut roots = BTreeSet::new();
        let mut links = BTreeSet::new();
        for path in paths {
            if !self.given.contains(&path) {
                roots.extend(resolve(&path, &mut links));
                self.given.insert(path);
            }
        }
        roots.retain(|root| self.root_of(root).is_none());
        links.retain(|link| self.root_of(link).is_none() && !self.links.contains(link));

        // A second watch on a directory would replace its recursive one. So each path is skipped if it
        // is inside a root by now, and the order of the set puts a directory before its contents.
        let mut failures = Vec::new();
        for root in roots {
            if self.root_of(&root).is_none() {
                let result = self.watch_root(&root);
                failures.extend(self.poll_at_limit(&root, result).err());
                self.roots.insert(root.clone());
            }
            self.note_if_missed(root);
        }
        for link in links {
            if self.root_of(&link).is_none() {
                let result = self.watch_above(&link);
                failures.extend(self.poll_at_limit(&link, result).err());
                self.links.insert(link.clone());
            }
            self.note_if_missed(link);
        }
        if self.has_warned_of_limit {
            failures.retain(|failure| !is_limit(failure));
        }
        let Some(failure) = failures.first() else { return Diagnostics::default() };
        self.has_warned_of_limit |= is_limit(failure);
        warning(failure)
    }

    /// Waits for changes, and returns their absolute paths. Returns none after `timeout`.
    pub fn wait(&mut self, timeout: Duration) -> BTreeSet<PathBuf> {
        let mut changed = std::mem::take(&mut self.missed);
        changed.extend(self.poller.changes().into_iter().filter(|path| self.matters(path)));

        let start = Instant::now();
        while changed.is_empty()
            && let Ok(event) = self.events.recv_timeout(timeout.saturating_sub(start.elapsed()))
        {
            self.collect(event, &mut changed);
        }
        if changed.is_empty() {
            return changed;
        }

        let first_change = Instant::now();
        while let Some(left) = COLLECTING_TIME.checked_sub(first_change.elapsed())
            && let Ok(event) = self.events.recv_timeout(left.min(QUIET_TIME))
        {
            self.collect(event, &mut changed);
        }
        self.forget_stale_watches(&changed);
        self.since = SystemTime::now();
        changed
    }

    fn collect(&self, event: notify::Result<Event>, changed: &mut BTreeSet<PathBuf>) {
        match event {
            Ok(event) if !event.need_rescan() => {
                changed.extend(event.paths.into_iter().filter(|path| self.matters(path)));
            }
            // Events were lost, so anything may have changed.
            _ => changed.extend(self.roots.iter().chain(&self.links).cloned()),
        }
    }

    /// Forgets the roots and links that were created or replaced, so that the next `add` watches them.
    fn forget_stale_watches(&mut self, changed: &BTreeSet<PathBuf>) {
        let is_replaced = |path: &Path| path.ancestors().any(|above| changed.contains(above));
        let directories: Vec<_> = changed.iter().filter(|path| path.is_dir()).collect();
        let has_new_directory =
            |root: &Path| directories.iter().any(|directory| directory.starts_with(root));

        let watches = self.roots.len() + self.links.len();
        self.links.retain(|link| !is_replaced(link));
        self.roots.retain(|root| !is_replaced(root));
        if self.is_partial {
            self.roots.retain(|root| !has_new_directory(root));
        }

        // Unless only plain files inside the roots have changed, a given path may now lead elsewhere, and must be resolved again.
        let has_lost_watch = self.roots.len() + self.links.len() < watches;
        let has_new_link = changed.iter().any(|path| path.is_symlink());
        if has_lost_watch || has_new_link || !directories.is_empty() {
            self.given.clear();
        }
    }

    /// Remembers a path that has changed before its watch began. Only its modification time can tell that.
    fn note_if_missed(&mut self, path: PathBuf) {
        let modified = path.symlink_metadata().and_then(|metadata| metadata.modified());
        if modified.is_ok_and(|time| (self.since..=SystemTime::now()).contains(&time)) {
            self.missed.insert(path);
        }
    }

    /// Returns the innermost root that is or contains a path.
    fn root_of<'p>(&self, path: &'p Path) -> Option<&'p Path> {
        path.ancestors().find(|above| self.roots.contains(*above))
    }

    /// Polls a path if `result` says that the system has no watch left for it.
    fn poll_at_limit(&mut self, path: &Path, result: notify::Result<()>) -> notify::Result<()> {
        if result.as_ref().is_err_and(is_limit) {
            self.poller.add(path);
        }
        result
    }

    fn watch(&mut self, directory: &Path, mode: RecursiveMode) -> notify::Result<()> {
        let limit = || notify::Error::new(notify::ErrorKind::MaxFilesWatch);
        self.system.as_mut().ok_or_else(limit)?.watch(directory, mode)
    }

    fn watch_root(&mut self, root: &Path) -> notify::Result<()> {
        let above = self.watch_above(root);
        if !root.is_dir() {
            return above;
        }
        // Ignore a failure of `above`: that directory may be unreadable, such as `/home`, while the root can still be watched.
        self.watch_tree(root)
    }

    /// Watches the nearest directory above a path, which reports when the path appears or is replaced.
    fn watch_above(&mut self, path: &Path) -> notify::Result<()> {
        match path.ancestors().skip(1).find(|above| above.is_dir()) {
            Some(above) => self.watch(above, RecursiveMode::NonRecursive),
            None => Ok(()),
        }
    }

    /// Watches all below a directory.
    ///
    /// A recursive watch fails at an unreadable directory, such as one with private keys. Then each child gets its own.
    fn watch_tree(&mut self, directory: &Path) -> notify::Result<()> {
        match self.watch(directory, RecursiveMode::Recursive) {
            Err(notify::Error { kind: notify::ErrorKind::Io(error), .. })
                if error.kind() == io::ErrorKind::PermissionDenied => {}
            result => return result,
        }
        let Ok(entries) = directory.read_dir() else { return Ok(()) };
        self.is_partial = true;
        self.watch(directory, RecursiveMode::NonRecursive)?;
        for entry in entries.flatten() {
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                self.watch_tree(&entry.path())?;
            }
        }
        Ok(())
    }

    fn matters(&self, path: &Path) -> bool {
        match self.root_of(path) {
            Some(root) => path.strip_prefix(root).is_ok_and(|inside| !is_noise(inside)),
            // The directories above the roots and links report all their entries. Only those on the way to a watched path matter.
            None => self.roots.iter().chain(&self.links).any(|watched| watched.starts_with(path)),
        }
    }
}

/// Returns where a path leads, and adds the links on the way to `links`. The path need not exist.
///
/// It takes one name at a time, as the system does. At a link, the target replaces the name: with
/// `current` linked to `releases/7`, the rest `current/puppet` becomes `releases/7/puppet`.
fn resolve(path: &Path, links: &mut BTreeSet<PathBuf>) -> Option<PathBuf> {
    let mut resolved = PathBuf::new();
    let mut rest = std::path::absolute(Path::new(".").join(path)).ok()?;
    let mut followed = 0;
    loop {
        let mut components = rest.components();
        let Some(first) = components.next() else { break };
        let mut after = components.as_path().to_owned();
        match first {
            Component::CurDir => {}
            Component::ParentDir => {
                resolved.pop();
            }
            Component::Prefix(_) | Component::RootDir => resolved.push(first),
            Component::Normal(name) => {
                resolved.push(name);
                if let Ok(target) = resolved.read_link() {
                    links.insert(canonical_directory(&resolved));
                    followed += 1;
                    if followed > MAX_LINKS {
                        return None;
                    }
                    resolved.pop();
                    after = target.join(after);
                }
            }
        }
        rest = after;
    }
    Some(canonical_directory(&resolved))
}

/// Resolves the directory of a path on Windows, which has several spellings of one. Roots are compared by their spelling.
fn canonical_directory(path: &Path) -> PathBuf {
    if cfg!(windows)
        && let Some((directory, name)) = path.parent().zip(path.file_name())
    {
        return crate::real(directory).join(name);
    }
    path.to_owned()
}

/// Whether a path inside a root belongs to an editor, a log or git's own work.
fn is_noise(inside: &Path) -> bool {
    let mut from_git = inside.iter().skip_while(|name| *name != ".git");
    if from_git.next().is_some() {
        let entry = from_git.next().unwrap_or_default();
        if !GIT_REFERENCES.iter().any(|name| entry == *name) {
            return true;
        }
    }
    let name = inside.to_string_lossy();
    NOISE.iter().any(|ending| name.ends_with(ending)) && !inside.ends_with("strata.lock")
}

fn is_reading(event: &Event) -> bool {
    matches!(event.kind, EventKind::Access(kind) if kind != AccessKind::Close(AccessMode::Write))
}

fn is_limit(error: &notify::Error) -> bool {
    // `EMFILE`, with which `inotify_init` says that the user has too many instances.
    const TOO_MANY_OPEN_FILES: i32 = 24;
    match &error.kind {
        notify::ErrorKind::Io(cause) => {
            cfg!(unix) && cause.raw_os_error() == Some(TOO_MANY_OPEN_FILES)
        }
        kind => matches!(kind, notify::ErrorKind::MaxFilesWatch),
    }
}

fn warning(error: &notify::Error) -> Diagnostics {
    let warning = |message| Diagnostic::warning("serve-watch", message);
    if is_limit(error) {
        let message = "the limit on watches is reached, so changes show with a delay";
        let hint = "raise `fs.inotify.max_user_watches` with `sysctl`, and restart the server";
        return warning(message.to_owned()).hint(hint).into();
    }
    let message = match (&error.kind, error.paths.first()) {
        (notify::ErrorKind::Io(cause), Some(path)) => {
            format!("cannot watch `{}`: {cause}", path.display())
        }
        _ => format!("cannot watch the files: {error}"),
    };
    warning(message).hint("restart the server to see changes").into()
}

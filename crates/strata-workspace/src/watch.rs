//! Notices changes to a site's files.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant, SystemTime};

use notify::event::{AccessKind, AccessMode};
use notify::{Config, Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher as _};
use strata_diagnostics::{Diagnostic, Diagnostics};

/// Editors save in several steps, so a change counts as complete after this pause.
const QUIET_TIME: Duration = Duration::from_millis(40);
/// The longest time to collect changes that keep coming.
const COLLECTING_TIME: Duration = Duration::from_millis(400);

/// The endings of files that editors, git and logs write next to the data.
const NOISE: [&str; 7] = ["~", ".swp", ".swx", ".lock", ".log", ".out", ".tmp"];

/// Watches files and directory trees, even while they are missing or being replaced.
pub struct Watcher {
    system: RecommendedWatcher,
    events: Receiver<notify::Result<Event>>,
    /// The paths as they were given, made absolute, and where their links lead.
    roots: BTreeSet<PathBuf>,
    /// Whether some tree is watched in pieces, and so does not take in new directories.
    is_partial: bool,
    /// The time of the last report. The caller has read the files since then.
    since: SystemTime,
    /// The paths that changed after that, but before they were watched.
    missed: BTreeSet<PathBuf>,
}

impl Watcher {
    /// Creates a watcher without paths.
    pub fn new() -> Result<Self, Diagnostics> {
        let (sender, events) = channel();
        let handle = move |event: notify::Result<Event>| {
            // Reading the site causes events too. The send fails only when the watcher is dropped.
            if !event.as_ref().is_ok_and(is_reading) {
                let _ = sender.send(event);
            }
        };
        // A directory with two names would report its changes under only one of them.
        let system = RecommendedWatcher::new(handle, Config::default().with_follow_symlinks(false));
        let system = system.map_err(|error| warning(&error))?;
        let (roots, missed) = (BTreeSet::new(), BTreeSet::new());
        Ok(Self { system, events, roots, is_partial: false, since: SystemTime::now(), missed })
    }

    /// Watches more paths. It goes on after a failure, and returns a warning about the first.
    pub fn add(&mut self, paths: impl IntoIterator<Item = PathBuf>) -> Diagnostics {
        let names: BTreeSet<_> = paths.into_iter().flat_map(|path| names(&path)).collect();
        let is_watched =
            |roots: &BTreeSet<_>, path: &Path| path.ancestors().any(|it| roots.contains(it));
        let new: Vec<_> = names.into_iter().filter(|path| !is_watched(&self.roots, path)).collect();
        let mut failure = None;
        // A directory comes before its contents.
        for path in new {
            if !is_watched(&self.roots, &path) {
                failure = failure.or(self.watch(&path).err());
                self.roots.insert(path.clone());
            }
            let modified = path.metadata().and_then(|metadata| metadata.modified());
            if modified.is_ok_and(|time| (self.since..=SystemTime::now()).contains(&time)) {
                self.missed.insert(path);
            }
        }
        failure.map(|error| warning(&error)).unwrap_or_default()
    }

    /// Waits for changes, and returns their absolute paths. Returns none after `timeout`.
    pub fn wait(&mut self, timeout: Duration) -> BTreeSet<PathBuf> {
        let mut changed = std::mem::take(&mut self.missed);
        let mut quiet = if changed.is_empty() { timeout } else { QUIET_TIME };
        let mut deadline = Instant::now() + quiet;
        while let Some(left) = deadline.checked_duration_since(Instant::now())
            && let Ok(event) = self.events.recv_timeout(left.min(quiet))
        {
            let was_empty = changed.is_empty();
            match event {
                Ok(event) if !event.need_rescan() => {
                    changed.extend(event.paths.into_iter().filter(|path| self.matters(path)));
                }
                // Events were lost.
                _ => changed.extend(self.roots.iter().cloned()),
            }
            if was_empty && !changed.is_empty() {
                (deadline, quiet) = (Instant::now() + COLLECTING_TIME, QUIET_TIME);
            }
        }
        // A root that was created or replaced is not watched yet. The next `add` restores it.
        let is_stale = |root: &PathBuf| {
            root.ancestors().any(|above| changed.contains(above))
                || self.is_partial && changed.iter().any(|it| it.starts_with(root) && it.is_dir())
        };
        self.roots.retain(|root| !is_stale(root));
        self.since = SystemTime::now();
        changed
    }

    /// The directory above reports when the path appears or is replaced.
    fn watch(&mut self, path: &Path) -> notify::Result<()> {
        if let Some(above) = path.ancestors().skip(1).find(|above| above.is_dir()) {
            // It may be unreadable, such as `/home`. The path itself can still be watched.
            let result = self.system.watch(above, RecursiveMode::NonRecursive);
            if !path.is_dir() {
                return result;
            }
        }
        self.watch_tree(path)
    }

    /// A recursive watch stops at a directory that it may not read, such as that of the private keys.
    fn watch_tree(&mut self, directory: &Path) -> notify::Result<()> {
        match self.system.watch(directory, RecursiveMode::Recursive) {
            Err(notify::Error { kind: notify::ErrorKind::Io(error), .. })
                if error.kind() == io::ErrorKind::PermissionDenied => {}
            result => return result,
        }
        let Ok(entries) = directory.read_dir() else { return Ok(()) };
        self.is_partial = true;
        self.system.watch(directory, RecursiveMode::NonRecursive)?;
        let mut inside = entries.flatten().filter(|it| it.file_type().is_ok_and(|it| it.is_dir()));
        inside.try_for_each(|entry| self.watch_tree(&entry.path()))
    }

    fn matters(&self, path: &Path) -> bool {
        let Some(inside) =
            self.roots.iter().filter_map(|root| path.strip_prefix(root).ok()).next_back()
        else {
            return self.roots.iter().any(|root| root.starts_with(path));
        };
        let name = inside.to_string_lossy();
        let mut in_git = inside.iter().skip_while(|part| *part != ".git");
        let is_git_noise = in_git.next().is_some()
            && in_git
                .next()
                .is_none_or(|part| !["HEAD", "refs", "worktrees"].iter().any(|it| part == *it));
        !is_git_noise && !NOISE.iter().any(|ending| name.ends_with(ending))
    }
}

/// Returns a path with the links in its directory resolved, and the path that it leads to.
fn names(path: &Path) -> Vec<PathBuf> {
    let path = Path::new(".").join(path);
    let resolve =
        |start: &Path| Some(start.canonicalize().ok()?.join(path.strip_prefix(start).ok()?));
    let own = path.file_name().and_then(|_| path.ancestors().skip(1).find_map(resolve));
    own.into_iter().chain(path.canonicalize()).collect()
}

fn is_reading(event: &Event) -> bool {
    matches!(event.kind, EventKind::Access(kind) if kind != AccessKind::Close(AccessMode::Write))
}

fn warning(error: &notify::Error) -> Diagnostics {
    let hint = match error.kind {
        notify::ErrorKind::MaxFilesWatch => "raise `fs.inotify.max_user_watches` with `sysctl`",
        _ => "restart the server to see changes",
    };
    Diagnostic::warning("serve-watch", format!("cannot watch the files: {error}")).hint(hint).into()
}

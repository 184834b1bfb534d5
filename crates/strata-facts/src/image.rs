//! An image: the files of a machine that is not running.

use std::ffi::OsString;
use std::fs;
use std::path::{Component, Path, PathBuf};

/// A path with more symbolic links is a loop. Linux has the same limit.
const MAX_LINKS: usize = 40;

/// The directory of `--root`. It has its own name, distribution, id, SSH keys and facts files.
///
/// Its kernel and its hardware are those of the running system, as they are in `chroot`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Image {
    root: PathBuf,
    pub(crate) name: Option<String>,
}

impl Image {
    /// Returns `None` for `/`, which is the running system. `name` is the host name in the image.
    pub fn at(root: &Path, name: Option<String>) -> Option<Self> {
        let root = root.canonicalize().or_else(|_| std::path::absolute(root)).ok()?;
        root.parent().is_some().then_some(Self { root, name })
    }

    /// Returns where a path of the image is on this machine. No symbolic link leads out of the image.
    pub(crate) fn locate(&self, path: &Path) -> PathBuf {
        let mut inside = PathBuf::new();
        let mut pending = steps_in_reverse(path);
        let mut links = 0;
        while let Some(step) = pending.pop() {
            if step == ".." {
                inside.pop();
                continue;
            }
            inside.push(step);
            if links < MAX_LINKS
                && let Ok(target) = fs::read_link(self.root.join(&inside))
            {
                links += 1;
                inside.pop();
                if target.has_root() {
                    inside.clear();
                }
                pending.extend(steps_in_reverse(&target));
            }
        }
        self.root.join(inside)
    }
}

fn steps_in_reverse(path: &Path) -> Vec<OsString> {
    let is_step =
        |part: &Component<'_>| matches!(part, Component::Normal(_) | Component::ParentDir);
    path.components().rev().filter(is_step).map(|part| part.as_os_str().to_owned()).collect()
}

//! Reads the host's `/proc`, `/sys` and `/etc` files.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use crate::Image;

/// The read limit per file. The largest, `/proc/cpuinfo`, reaches about 2 MB on a big machine. A
/// larger file counts as unreadable.
const MAX_BYTES: u64 = 16 << 20;

/// Variables that relocate host directories, typically inside a container. The names come from
/// gopsutil's README, under "Usage".
const MOUNTS: &[(&str, &str)] = &[
    ("proc", "HOST_PROC"),
    ("sys", "HOST_SYS"),
    ("etc", "HOST_ETC"),
    ("var", "HOST_VAR"),
    ("run", "HOST_RUN"),
    ("dev", "HOST_DEV"),
];

/// The mount table and the variable that relocates it.
const MOUNT_INFO: (&str, &str) = ("proc/self/mountinfo", "HOST_PROC_MOUNTINFO");

/// A host's files, addressed relative to its root.
#[derive(Clone, Debug)]
pub(crate) struct HostFiles {
    /// The base for paths outside `mounts`.
    root: PathBuf,
    /// Relocated paths, most specific first.
    mounts: Vec<(&'static str, PathBuf)>,
    /// If it is set, it has all files.
    image: Option<Image>,
}

impl HostFiles {
    /// Honors the `HOST_*` variables.
    pub(crate) fn of_this_host() -> Self {
        Self::from_variables(|name| {
            std::env::var_os(name).filter(|path| !path.is_empty()).map(PathBuf::from)
        })
    }

    fn from_variables(variable: impl Fn(&str) -> Option<PathBuf>) -> Self {
        // `self` does not resolve in another namespace's `/proc`, so use process 1.
        let mount_info = variable(MOUNT_INFO.1)
            .or_else(|| variable("HOST_PROC").map(|proc| proc.join("1/mountinfo")));
        let default = |path: &str| Path::new("/").join(path);
        let mounts = MOUNTS
            .iter()
            .map(|(path, name)| (*path, variable(name).unwrap_or_else(|| default(path))));
        Self {
            root: variable("HOST_ROOT").unwrap_or_else(|| default("")),
            mounts: mount_info.map(|file| (MOUNT_INFO.0, file)).into_iter().chain(mounts).collect(),
            image: None,
        }
    }

    pub(crate) fn of_image(image: &Image) -> Self {
        Self { root: PathBuf::new(), mounts: Vec::new(), image: Some(image.clone()) }
    }

    #[cfg(test)]
    pub(crate) fn below(root: impl Into<PathBuf>) -> Self {
        Self { root: root.into(), mounts: Vec::new(), image: None }
    }

    fn locate(&self, path: &str) -> PathBuf {
        let path = Path::new(path);
        if let Some(image) = &self.image {
            return image.locate(path);
        }
        let mount = self.mounts.iter().find_map(|(of, to)| Some((path.strip_prefix(of).ok()?, to)));
        match mount {
            // Joining an empty path would add a trailing slash, which is invalid for a file.
            Some((rest, to)) if rest.as_os_str().is_empty() => to.clone(),
            Some((rest, to)) => to.join(rest),
            None => self.root.join(path),
        }
    }

    /// Reads a file, replacing invalid UTF-8.
    pub(crate) fn read(&self, path: &str) -> Result<String, String> {
        let path = self.locate(path);
        let mut bytes = Vec::new();
        File::open(&path)
            .and_then(|file| file.take(MAX_BYTES + 1).read_to_end(&mut bytes))
            .map_err(|reason| format!("cannot read {}: {reason}", path.display()))?;
        if bytes.len() as u64 > MAX_BYTES {
            let limit = MAX_BYTES >> 20;
            return Err(format!("cannot read {}: it is larger than {limit} MiB", path.display()));
        }
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    /// Returns `""` if the file cannot be read.
    pub(crate) fn text(&self, path: &str) -> String {
        self.read(path).unwrap_or_default()
    }

    /// Returns the trimmed first line, or `None` if it is empty or unreadable.
    pub(crate) fn line(&self, path: &str) -> Option<String> {
        let text = self.read(path).ok()?;
        let line = text.lines().next()?.trim();
        (!line.is_empty()).then(|| line.to_owned())
    }

    pub(crate) fn exists(&self, path: &str) -> bool {
        self.locate(path).exists()
    }

    /// Lists a directory in arbitrary order, ignoring errors.
    pub(crate) fn names(&self, path: &str) -> impl Iterator<Item = String> {
        let entries = fs::read_dir(self.locate(path)).into_iter().flatten();
        entries.filter_map(|entry| entry.ok()?.file_name().into_string().ok())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_past_the_limit_is_not_read_in_part() {
        let root = tempfile::tempdir().unwrap();
        File::create(root.path().join("large")).unwrap().set_len(MAX_BYTES + 1).unwrap();
        let error = HostFiles::below(root.path()).read("large").unwrap_err();
        assert!(error.ends_with("it is larger than 16 MiB"), "{error}");
    }

    #[test]
    fn variables_relocate_host_files() {
        let locate = |set: &[(&str, &str)], path: &str| {
            let variable =
                |name: &str| set.iter().find(|(n, _)| *n == name).map(|(_, path)| path.into());
            HostFiles::from_variables(variable).locate(path).display().to_string()
        };
        assert_eq!(locate(&[], "etc/os-release"), "/etc/os-release");
        let host = [("HOST_ETC", "/host/etc"), ("HOST_PROC", "/host/proc"), ("HOST_ROOT", "/host")];
        assert_eq!(locate(&host, "etc/os-release"), "/host/etc/os-release");
        assert_eq!(locate(&host, "proc/self/mountinfo"), "/host/proc/1/mountinfo");
        assert_eq!(locate(&host, "sys/class/net"), "/sys/class/net");
        assert_eq!(locate(&host, ".dockerenv"), "/host/.dockerenv");
        let mounts = [("HOST_PROC_MOUNTINFO", "/mounts")];
        assert_eq!(locate(&mounts, "proc/self/mountinfo"), "/mounts");
    }
}

//! The effects of a run so far, for a caller that depends on the host's files.

use std::path::Path;

use super::Run;

impl Run<'_> {
    /// Reads a file of the host as a plan will leave it. Returns `None` if it cannot be read then.
    ///
    /// If the plan cannot tell, the file counts as unchanged.
    pub fn planned_file(&self, path: &Path) -> Option<Vec<u8>> {
        let files = &self.host.files;
        let target = files.target(path).ok()?;
        if self.host.pending.require_known(&target.path).is_ok() {
            return if target.exists() { files.read(path).ok() } else { None };
        }
        crate::host::Files::new(files.on_disk(Path::new("/"))).read(path).ok()
    }

    /// Whether it has tried to change the host, even if that has failed.
    pub const fn has_acted(&self) -> bool {
        // Taking the lock is the first generation.
        self.host.generation > 1
    }
}

//! A copy of the last program that has started as the agent.
//!
//! The packaged unit runs it if the installed program does not start. So a broken upgrade can be repaired
//! by a release, even after a reboot.

use std::env;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

/// It stays this program after an upgrade has replaced the file.
const OWN_PROGRAM: &str = "/proc/self/exe";

/// In the state directory, where the unit looks for it.
pub(super) const NAME: &str = "spare/strata";

pub(super) fn is_running() -> bool {
    env::current_exe().is_ok_and(|it| it.ends_with(NAME))
}

/// Copies the running program, unless the copy has its size and date already.
pub(super) fn keep(path: &Path) -> io::Result<()> {
    let mut program = File::open(OWN_PROGRAM)?;
    let own = program.metadata()?;
    let date = own.modified()?;
    if path.metadata().is_ok_and(|it| it.len() == own.len() && it.modified().ok() == Some(date)) {
        return Ok(());
    }
    let directory = path.parent().unwrap_or(path);
    fs::create_dir_all(directory)?;
    let mut copy = tempfile::NamedTempFile::new_in(directory)?;
    io::copy(&mut program, copy.as_file_mut())?;
    copy.as_file().set_permissions(Permissions::from_mode(0o700))?;
    copy.as_file().set_modified(date)?;
    copy.as_file().sync_all()?;
    copy.persist(path)?;
    Ok(())
}

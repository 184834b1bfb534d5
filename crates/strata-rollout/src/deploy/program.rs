//! Chooses the program to copy to a host.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostic;

use crate::Result;

/// The programs at hand, each with what `uname -sm` says where it runs. This one comes last.
pub(super) struct Programs(Vec<(String, PathBuf)>);

impl Programs {
    pub(super) fn new(given: &[PathBuf]) -> Result<Self> {
        let mut all = Vec::new();
        for path in given {
            let system = system_of(path).map_err(|why| {
                let message = format!("cannot use `{}` as a program: {why}", path.display());
                Diagnostic::error("usage", message)
                    .hint("unpack `strata` from the archive for the hosts' system")
            })?;
            all.push((system, path.clone()));
        }
        let own = std::env::current_exe().and_then(|path| Ok((system_of(&path)?, path)));
        all.extend(own);
        Ok(Self(all))
    }

    pub(super) fn for_system(&self, system: &str) -> Result<&Path, String> {
        let found = self.0.iter().find(|(own, _)| own == system);
        found.map(|(_, path)| &**path).ok_or_else(|| {
            format!("cannot copy a program for `{system}`; install this version of Strata there, or pass `--program FILE`")
        })
    }
}

/// Reads `e_machine` in the header (`elf(5)`).
fn system_of(path: &Path) -> io::Result<String> {
    let mut header = [0; 20];
    File::open(path)?.read_exact(&mut header)?;
    let machine =
        match (header.starts_with(b"\x7fELF"), u16::from_le_bytes([header[18], header[19]])) {
            (true, 62) => "x86_64",
            (true, 183) => "aarch64",
            _ => return Err(io::Error::other("it is not one for Linux on x86-64 or Arm")),
        };
    Ok(format!("Linux {machine}"))
}

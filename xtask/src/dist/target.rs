//! The systems that Strata has packages for.

use std::env::consts::{ARCH, OS};
use std::str::FromStr;

use super::VERSION;

/// A system and a processor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Target {
    pub(super) system: System,
    pub(super) is_arm: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum System {
    Linux,
    MacOs,
    Windows,
}

impl Target {
    pub(super) const ALL: [Self; 5] = [
        Self { system: System::MacOs, is_arm: true },
        Self { system: System::MacOs, is_arm: false },
        Self { system: System::Linux, is_arm: true },
        Self { system: System::Linux, is_arm: false },
        Self { system: System::Windows, is_arm: false },
    ];

    /// Returns the target whose program runs on this machine.
    pub fn native() -> Option<Self> {
        Self::ALL.into_iter().find(|target| {
            target.arch() == ARCH && format!("{:?}", target.system).eq_ignore_ascii_case(OS)
        })
    }

    pub(super) const fn arch(self) -> &'static str {
        if self.is_arm { "aarch64" } else { "x86_64" }
    }

    /// Container images use the same names.
    pub(super) const fn debian_arch(self) -> &'static str {
        if self.is_arm { "arm64" } else { "amd64" }
    }

    pub(super) fn triple(self) -> String {
        let system = match self.system {
            System::Linux => "unknown-linux-musl",
            System::MacOs => "apple-darwin",
            System::Windows => "pc-windows-gnu",
        };
        format!("{}-{system}", self.arch())
    }

    /// The name of the archive without its extension, and of the directory in it.
    pub(super) fn stem(self) -> String {
        format!("strata-{VERSION}-{}", self.triple())
    }

    pub(super) fn archive(self) -> String {
        self.stem() + if self.system == System::Windows { ".zip" } else { ".tar.gz" }
    }
}

impl FromStr for Target {
    type Err = String;

    fn from_str(triple: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|target| target.triple() == triple);
        found.ok_or_else(|| format!("use one of {}", Self::ALL.map(Self::triple).join(", ")))
    }
}

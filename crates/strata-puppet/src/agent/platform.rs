//! The rules that depend on the host's system.

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Platform {
    Linux,
    OtherPosix,
    Windows,
    /// Whatever any system takes is fine.
    Unknown,
}

impl Platform {
    pub(super) fn of(kernel: Option<&str>) -> Self {
        match kernel {
            Some(name) if name.eq_ignore_ascii_case("windows") => Self::Windows,
            Some("Linux") => Self::Linux,
            Some(_) => Self::OtherPosix,
            None => Self::Unknown,
        }
    }

    pub(super) const fn is_posix(self) -> bool {
        matches!(self, Self::Linux | Self::OtherPosix)
    }

    pub(super) fn is_absolute(self, path: &str) -> bool {
        self != Self::Windows && crate::bridge::is_absolute(path, false)
            || !self.is_posix() && crate::bridge::is_absolute(path, true)
    }
}

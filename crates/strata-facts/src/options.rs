//! Options for gathering facts.

use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::Image;

/// Selects the facts to gather. The default enables all families and the standard directories.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "one switch per family")]
pub struct Options {
    /// Leave `host.info` empty.
    pub no_host_facts: bool,
    /// Leave `network` empty.
    pub no_network_facts: bool,
    /// Leave `partition` empty.
    pub no_partition_facts: bool,
    /// Leave `cpu.info` empty.
    pub no_cpu_facts: bool,
    /// Leave `memory` empty, including swap.
    pub no_memory_facts: bool,
    /// Leave `memory.swap` empty.
    pub no_swap_facts: bool,
    /// The system's facts directory. Must be absolute, or empty to disable it.
    pub system_config_directory: PathBuf,
    /// The user's facts directory, which overrides the system's. Must be absolute, or empty to
    /// disable it.
    pub user_config_directory: PathBuf,
    /// The time limit for gathering.
    pub deadline: Duration,
    /// The image that stands in for the running system. Set it with [`Options::in_image`].
    pub image: Option<Image>,
}

impl Options {
    /// The default system directory. Windows has none.
    pub const SYSTEM_CONFIG_DIRECTORY: &str = if cfg!(windows) { "" } else { "/etc/choria/ccm" };
    /// The default time limit for gathering all facts. A later source is skipped with a warning.
    pub const DEADLINE: Duration = Duration::from_secs(2);

    /// Enables all families, [`Options::SYSTEM_CONFIG_DIRECTORY`], and `choria/ccm` under
    /// `config_home` (usually `$XDG_CONFIG_HOME` or `~/.config`).
    pub fn new(config_home: Option<PathBuf>) -> Self {
        Self {
            no_host_facts: false,
            no_network_facts: false,
            no_partition_facts: false,
            no_cpu_facts: false,
            no_memory_facts: false,
            no_swap_facts: false,
            system_config_directory: Self::SYSTEM_CONFIG_DIRECTORY.into(),
            user_config_directory: config_home
                .map_or_else(PathBuf::new, |home| home.join("choria/ccm")),
            deadline: Self::DEADLINE,
            image: None,
        }
    }

    /// With an image, reads its facts files instead of those of the system and the user.
    #[must_use]
    pub fn in_image(mut self, image: Option<Image>) -> Self {
        if let Some(image) = &image {
            self.system_config_directory = image.locate(Path::new(Self::SYSTEM_CONFIG_DIRECTORY));
            self.user_config_directory = PathBuf::new();
        }
        Self { image, ..self }
    }

    /// Disables all families and directories, as a base for enabling a few.
    pub fn none() -> Self {
        Self {
            no_host_facts: true,
            no_network_facts: true,
            no_partition_facts: true,
            no_cpu_facts: true,
            no_memory_facts: true,
            no_swap_facts: true,
            system_config_directory: PathBuf::new(),
            user_config_directory: PathBuf::new(),
            deadline: Self::DEADLINE,
            image: None,
        }
    }
}

impl Default for Options {
    fn default() -> Self {
        let set = |name: &str| {
            std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
        };
        let home = set("HOME").or_else(|| set("USERPROFILE"));
        Self::new(set("XDG_CONFIG_HOME").or_else(|| Some(home?.join(".config"))))
    }
}

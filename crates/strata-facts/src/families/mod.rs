//! The built-in fact families.

mod cpu;
#[cfg(unix)]
mod host;
mod interfaces;
mod memory;
mod mounts;
mod network;
mod partition;
#[cfg(unix)]
mod platform;
mod swap;
#[cfg(unix)]
mod virtualization;
#[cfg(windows)]
mod windows;

use std::time::Instant;

use strata_diagnostics::Diagnostics;
use strata_value::{BigNumber, Key, Map, Value};

use crate::host_files::HostFiles;
use crate::image::Image;
use crate::jobs::Jobs;
use crate::options::Options;

pub(crate) use network::is_reachable;

/// The members of `host.info`. Linux has all of them.
const HOST_INFO: [&str; 14] = [
    "hostname",
    "uptime",
    "bootTime",
    "procs",
    "os",
    "platform",
    "platformFamily",
    "platformVersion",
    "platformCodename",
    "kernelVersion",
    "kernelArch",
    "virtualizationSystem",
    "virtualizationRole",
    "hostId",
];

/// A group of facts under one top-level key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Family {
    Host,
    Network,
    Partition,
    Cpu,
    Memory,
}

#[derive(Clone, Debug)]
pub(crate) struct Context {
    pub(crate) files: HostFiles,
    pub(crate) image: Option<Image>,
    pub(crate) jobs: Jobs,
    pub(crate) swap: bool,
    /// When to stop and return partial results.
    pub(crate) deadline: Instant,
}

/// Facts and warnings, or the reason the whole family failed.
pub(crate) type Found = Result<(Value, Diagnostics), String>;

impl Family {
    pub(crate) const ALL: [Self; 5] =
        [Self::Host, Self::Network, Self::Partition, Self::Cpu, Self::Memory];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Host => "host",
            Self::Network => "network",
            Self::Partition => "partition",
            Self::Cpu => "cpu",
            Self::Memory => "memory",
        }
    }

    /// The family's name in warnings, and among the other sources.
    pub(crate) fn source_name(self) -> String {
        format!("{} facts", self.name())
    }

    pub(crate) const fn is_selected(self, options: &Options) -> bool {
        !match self {
            Self::Host => options.no_host_facts,
            Self::Network => options.no_network_facts,
            Self::Partition => options.no_partition_facts,
            Self::Cpu => options.no_cpu_facts,
            Self::Memory => options.no_memory_facts,
        }
    }

    /// Whether Strata can gather the family on this operating system.
    pub(crate) const fn is_available(self) -> bool {
        match self {
            Self::Host => true,
            Self::Network => cfg!(unix),
            Self::Partition | Self::Cpu | Self::Memory => cfg!(target_os = "linux"),
        }
    }

    /// Returns the family's keys with empty values, for when it is disabled or fails.
    pub(crate) fn empty(self) -> Value {
        match self {
            Self::Host => record([("info", empty_map())]),
            Self::Network => network::empty(),
            Self::Partition => record([("partitions", empty_list()), ("usage", empty_list())]),
            Self::Cpu => record([("info", empty_list())]),
            Self::Memory => record([("virtual", empty_map()), ("swap", swap::empty())]),
        }
    }

    /// Returns the family with every key that it can have. See [`built_in_names`](crate::built_in_names).
    pub(crate) fn all_names(self) -> Value {
        match self {
            Self::Host => record([("info", record(HOST_INFO.map(|name| (name, Value::NULL))))]),
            Self::Memory => memory::all_names(),
            Self::Network | Self::Partition | Self::Cpu => self.empty(),
        }
    }

    pub(crate) fn gather(self, context: &Context) -> Found {
        let files = &context.files;
        let whole = |facts| Ok((facts, Diagnostics::new()));
        match self {
            #[cfg(windows)]
            Self::Host => whole(windows::host()?),
            #[cfg(unix)]
            Self::Host => whole(host::gather(files, context.image.as_ref())?),
            Self::Network => whole(network::gather(files)?),
            Self::Partition => partition::gather(context),
            Self::Cpu => whole(cpu::gather(files)?),
            Self::Memory => whole(memory::gather(files, context.swap)?),
        }
    }
}

pub(crate) fn record<'k>(fields: impl IntoIterator<Item = (&'k str, Value)>) -> Value {
    Value::map(fields.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

pub(crate) fn strings<'t>(strings: impl IntoIterator<Item = &'t str>) -> Value {
    Value::list(strings.into_iter().map(Value::string).collect::<Vec<_>>())
}

/// Stays exact above `i64::MAX`.
pub(crate) fn count(n: u64) -> Value {
    match i64::try_from(n) {
        Ok(n) => Value::int(n),
        Err(_) => Value::big(BigNumber::Integer(n.into())),
    }
}

/// Returns 0 if `whole` is 0.
#[expect(clippy::cast_precision_loss, reason = "a percentage need not be exact")]
pub(crate) fn percent(used: u64, whole: u64) -> Value {
    Value::float(if whole == 0 { 0.0 } else { used as f64 / whole as f64 * 100.0 })
}

pub(crate) fn empty_map() -> Value {
    Value::map(Map::default())
}

pub(crate) fn empty_list() -> Value {
    Value::list(Vec::new())
}

//! The `partition` family: mounted devices and their usage.

use std::time::{Duration, Instant};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_value::Value;

use super::mounts::{self, Mount};
use super::{Context, Found, count, percent, record, strings};
use crate::code;
use crate::jobs::JobError;

/// A healthy mount responds within a millisecond.
const MOUNT_TIMEOUT: Duration = Duration::from_millis(250);

/// Omits unresponsive mounts from `usage`, with a warning.
pub(super) fn gather(context: &Context) -> Found {
    let mounts = mounts::of_devices(&context.files)?;
    let mut warnings = Diagnostics::new();
    let mut usages = Vec::new();
    for mount in &mounts {
        match usage(context, mount) {
            Ok(facts) => usages.push(facts),
            Err(reason) => warnings.push(usage_warning(mount, &reason)),
        }
    }
    let partitions: Vec<Value> = mounts.iter().map(partition).collect();
    let facts = record([("partitions", Value::list(partitions)), ("usage", Value::list(usages))]);
    Ok((facts, warnings))
}

fn partition(mount: &Mount) -> Value {
    record([
        ("device", Value::string(mount.device.as_str())),
        ("mountpoint", Value::string(mount.point.as_str())),
        ("fstype", Value::string(mount.kind.as_str())),
        ("opts", strings(mount.options.iter().map(String::as_str))),
    ])
}

/// Uses a separate thread, because `statvfs` can block forever on a dead mount.
fn usage(context: &Context, mount: &Mount) -> Result<Value, String> {
    let point = mount.point.clone();
    let job = context.jobs.start(&format!("mount {point}"), move || Space::of(&point));
    match job.wait_until(context.deadline.min(Instant::now() + MOUNT_TIMEOUT)) {
        Ok(space) => space.map(|space| space.into_facts(mount)),
        Err(JobError::TimedOut) => Err("timed out".to_owned()),
        Err(JobError::StillRunning) => Err("an earlier request is still pending".to_owned()),
        Err(JobError::Failed(reason)) => Err(reason),
    }
}

fn usage_warning(mount: &Mount, reason: &str) -> Diagnostic {
    let message = format!("cannot get the disk usage of `{}`: {reason}", mount.point);
    Diagnostic::warning(code::GATHER, message)
        .note("`partition.usage` has no entry for it")
        .hint("check the device, and unmount it if it is gone")
}

#[derive(Clone, Copy, Debug)]
struct Space {
    total: u64,
    /// Space available to unprivileged users, which excludes reserved blocks.
    free: u64,
    used: u64,
    inodes: u64,
    inodes_free: u64,
}

impl Space {
    #[cfg(unix)]
    fn of(point: &str) -> Result<Self, String> {
        /// The field widths vary by platform.
        fn wide(n: impl Into<u64>) -> u64 {
            n.into()
        }
        let stat = nix::sys::statvfs::statvfs(point).map_err(|reason| reason.desc().to_owned())?;
        let size = wide(stat.fragment_size());
        let bytes = |blocks: u64| blocks.saturating_mul(size);
        let blocks = wide(stat.blocks());
        Ok(Self {
            total: bytes(blocks),
            free: bytes(wide(stat.blocks_available())),
            used: bytes(blocks.saturating_sub(wide(stat.blocks_free()))),
            inodes: wide(stat.files()),
            inodes_free: wide(stat.files_free()),
        })
    }

    #[cfg(not(unix))]
    fn of(_: &str) -> Result<Self, String> {
        Err("not supported on this operating system".to_owned())
    }

    fn into_facts(self, mount: &Mount) -> Value {
        let inodes_used = self.inodes.saturating_sub(self.inodes_free);
        record([
            ("path", Value::string(mount.point.as_str())),
            ("fstype", Value::string(mount.kind.as_str())),
            ("total", count(self.total)),
            ("free", count(self.free)),
            ("used", count(self.used)),
            ("usedPercent", percent(self.used, self.used.saturating_add(self.free))),
            ("inodesTotal", count(self.inodes)),
            ("inodesUsed", count(inodes_used)),
            ("inodesFree", count(self.inodes_free)),
            ("inodesUsedPercent", percent(inodes_used, self.inodes)),
        ])
    }
}

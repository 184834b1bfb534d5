//! `memory.swap`: totals, paging counters and devices.

use strata_value::Value;

use super::memory::MemInfo;
use super::{count, empty_map, percent, record};
use crate::host_files::HostFiles;

/// Paging facts and their names in `/proc/vmstat`.
const TRAFFIC: &[(&str, &str)] = &[
    ("sin", "pswpin"),
    ("sout", "pswpout"),
    ("pgIn", "pgpgin"),
    ("pgOut", "pgpgout"),
    ("pgFault", "pgfault"),
    ("pgMajFault", "pgmajfault"),
];

/// CCM multiplies every counter by this, even those that do not count pages.
const PAGE_BYTES: u64 = 4096;

/// `memory.swap` when it is disabled.
pub(super) fn empty() -> Value {
    record([("info", empty_map()), ("devices", empty_map())])
}

pub(super) fn gather(files: &HostFiles, info: &MemInfo) -> Value {
    record([
        ("info", totals(info, &files.text("proc/vmstat"))),
        ("devices", devices(&files.text("proc/swaps"))),
    ])
}

/// Returns `memory.swap.info`. `stat` is the text of `/proc/vmstat`.
pub(super) fn totals(info: &MemInfo, stat: &str) -> Value {
    let total = info.count("SwapTotal");
    let free = info.count("SwapFree");
    let used = total.saturating_sub(free);
    let traffic = TRAFFIC.iter().map(|(fact, name)| (*fact, count(bytes(stat, name))));
    let info = [
        ("total", count(total)),
        ("used", count(used)),
        ("free", count(free)),
        ("usedPercent", percent(used, total)),
    ];
    record(info.into_iter().chain(traffic))
}

fn bytes(stat: &str, name: &str) -> u64 {
    let number =
        |line: &str| line.strip_prefix(name)?.strip_prefix(' ')?.trim().parse::<u64>().ok();
    stat.lines().find_map(number).unwrap_or(0).saturating_mul(PAGE_BYTES)
}

/// Parses `/proc/swaps`. Returns null if there are no devices.
fn devices(swaps: &str) -> Value {
    let devices: Vec<Value> = swaps.lines().skip(1).filter_map(device).collect();
    if devices.is_empty() { Value::NULL } else { Value::list(devices) }
}

/// The columns are name, type, size (KiB), used (KiB) and priority.
fn device(line: &str) -> Option<Value> {
    let mut columns = line.split_whitespace();
    let name = columns.next()?;
    let mut bytes = columns.skip(1).map(|kib| kib.parse::<u64>().ok()?.checked_mul(1024));
    let (size, used) = (bytes.next()??, bytes.next()??);
    Some(record([
        ("name", Value::string(name)),
        ("usedBytes", count(used)),
        ("freeBytes", count(size.saturating_sub(used))),
    ]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn devices_report_used_and_free_bytes() {
        let text = "Filename\tType\t\tSize\tUsed\tPriority\n/dev/sda2   partition\t1000\t250\t-2\n";
        let device = record([
            ("name", Value::string("/dev/sda2")),
            ("usedBytes", Value::int(256_000)),
            ("freeBytes", Value::int(768_000)),
        ]);
        assert_eq!(devices(text), Value::list(vec![device]));
        assert_eq!(devices("Filename\tType\tSize\tUsed\tPriority\n"), Value::NULL);
    }

    #[test]
    fn traffic_is_found_by_the_whole_name() {
        assert_eq!(bytes("pswpin_x 9\npswpin 2\n", "pswpin"), 8192);
    }
}

//! The `host` family on Windows, from the registry.
//!
//! Names and forms are those of gopsutil, which Choria CCM gathers its facts with.

use strata_value::Value;
use windows_registry::LOCAL_MACHINE;

use super::record;

const VERSION: &str = r"SOFTWARE\Microsoft\Windows NT\CurrentVersion";

/// The first build of Windows 11, whose registry still calls it Windows 10.
const WINDOWS_11: u32 = 22_000;

pub(super) fn host() -> Result<Value, String> {
    let key = LOCAL_MACHINE
        .open(VERSION)
        .map_err(|reason| format!("cannot read `{VERSION}`: {reason}"))?;
    let number = |name| key.get_u32(name).unwrap_or(0);
    let build = string(VERSION, "CurrentBuildNumber").and_then(|build| build.parse::<u32>().ok());
    let version = build.map(|build| {
        let [major, minor, update] =
            ["CurrentMajorVersionNumber", "CurrentMinorVersionNumber", "UBR"].map(number);
        format!("{major}.{minor}.{build}.{update} Build {build}.{update}")
    });
    let platform = string(VERSION, "ProductName").map(|name| {
        let name =
            if build >= Some(WINDOWS_11) { name.replace("Windows 10", "Windows 11") } else { name };
        format!("Microsoft {}", name.trim_start_matches("Microsoft "))
    });
    let family = match string(r"SYSTEM\CurrentControlSet\Control\ProductOptions", "ProductType")
        .as_deref()
    {
        Some("ServerNT") => "Server",
        Some("LanmanNT") => "Server (Domain Controller)",
        _ => "Standalone Workstation",
    };
    let host = string(r"SYSTEM\CurrentControlSet\Services\Tcpip\Parameters", "Hostname");
    let id = string(r"SOFTWARE\Microsoft\Cryptography", "MachineGuid");
    let facts = [
        ("hostname", host.or_else(|| std::env::var("COMPUTERNAME").ok())),
        ("os", Some("windows".to_owned())),
        ("platform", platform),
        ("platformFamily", Some(family.to_owned())),
        ("platformVersion", version.clone()),
        ("kernelVersion", version),
        ("kernelArch", Some(std::env::consts::ARCH.to_owned())),
        ("hostId", id.map(|id| id.to_lowercase())),
    ];
    let info = facts.into_iter().filter_map(|(name, value)| Some((name, Value::string(value?))));
    Ok(record([("info", record(info))]))
}

fn string(key: &str, name: &str) -> Option<String> {
    LOCAL_MACHINE.open(key).and_then(|key| key.get_string(name)).ok()
}

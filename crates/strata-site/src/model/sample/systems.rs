//! What Facter's facts imply about each other. A sample with `os.name: Ubuntu` also has `os.family` and `osfamily`.

use strata_value::Value;

/// The legacy facts that a typical machine has, each with the structured one that has the same value.
pub const OF_MACHINE: [(&str, &str); 39] = [
    ("osfamily", "os.family"),
    ("operatingsystem", "os.name"),
    ("operatingsystemmajrelease", "os.release.major"),
    ("operatingsystemrelease", "os.release.full"),
    ("lsbdistcodename", "os.distro.codename"),
    ("architecture", "os.architecture"),
    ("hardwaremodel", "os.hardware"),
    ("lsbdistid", "os.distro.id"),
    ("lsbdistdescription", "os.distro.description"),
    ("lsbdistrelease", "os.distro.release.full"),
    ("lsbmajdistrelease", "os.distro.release.major"),
    ("macosx_productversion", "os.macosx.version.full"),
    ("macosx_productversion_major", "os.macosx.version.major"),
    ("selinux", "os.selinux.enabled"),
    ("selinux_enforced", "os.selinux.enforced"),
    ("system32", "os.windows.system32"),
    ("ipaddress", "networking.ip"),
    ("ipaddress6", "networking.ip6"),
    ("netmask", "networking.netmask"),
    ("netmask6", "networking.netmask6"),
    ("network", "networking.network"),
    ("macaddress", "networking.mac"),
    ("processorcount", "processors.count"),
    ("physicalprocessorcount", "processors.physicalcount"),
    ("hardwareisa", "processors.isa"),
    ("memorysize", "memory.system.total"),
    ("swapsize", "memory.swap.total"),
    ("manufacturer", "dmi.manufacturer"),
    ("productname", "dmi.product.name"),
    ("serialnumber", "dmi.product.serial_number"),
    ("boardmanufacturer", "dmi.board.manufacturer"),
    ("uuid", "dmi.product.uuid"),
    ("id", "identity.user"),
    ("gid", "identity.group"),
    ("rubyversion", "ruby.version"),
    ("rubysitedir", "ruby.sitedir"),
    ("augeasversion", "augeas.version"),
    ("uptime_seconds", "system_uptime.seconds"),
    ("uptime_days", "system_uptime.days"),
];

/// The number of entries at the start of [`OF_MACHINE`] that describe the operating system.
///
/// A sample has both spellings of these facts, and its label uses the modern one.
const OF_SYSTEM: usize = 5;

/// Each `os.family` with its `kernel` and its values of `os.name`, as Facter reports them.
pub const FAMILIES: [(&str, &str, &[&str]); 11] = [
    ("Debian", "Linux", &["Debian", "Ubuntu", "Raspbian"]),
    (
        "RedHat",
        "Linux",
        &[
            "RedHat",
            "CentOS",
            "Rocky",
            "AlmaLinux",
            "Fedora",
            "OracleLinux",
            "Scientific",
            "Amazon",
        ],
    ),
    ("Suse", "Linux", &["SLES", "SLED", "OpenSuSE", "openSUSE"]),
    ("Archlinux", "Linux", &["Archlinux"]),
    ("Gentoo", "Linux", &["Gentoo"]),
    ("FreeBSD", "FreeBSD", &["FreeBSD"]),
    ("OpenBSD", "OpenBSD", &["OpenBSD"]),
    ("Darwin", "Darwin", &["Darwin"]),
    ("Solaris", "SunOS", &["Solaris"]),
    ("AIX", "AIX", &["AIX"]),
    ("windows", "windows", &["windows"]),
];

/// Returns `os.family` for `osfamily`. A fact that is not about the operating system keeps its name.
pub fn modern_name(fact: &str) -> &str {
    let names = OF_MACHINE[..OF_SYSTEM].iter().find(|(legacy, _)| *legacy == fact);
    names.map_or(fact, |(_, modern)| modern)
}

/// Returns the family and the kernel for a value of `os.name`.
pub fn family_of(name: &str) -> Option<(&'static str, &'static str)> {
    let (family, kernel, _) = FAMILIES.iter().find(|(_, _, names)| names.contains(&name))?;
    Some((family, kernel))
}

/// Lists a fact, and those that follow from it.
pub(super) fn implied(fact: &str, value: Value) -> Vec<(&str, Value)> {
    let fact = modern_name(fact);
    let text = value.as_str().unwrap_or_default();
    let mut all = Vec::new();
    for (family, kernel, names) in FAMILIES {
        if fact == "os.name" && names.contains(&text) || fact == "os.family" && family == text {
            all.extend([("os.family", Value::string(family)), ("kernel", Value::string(kernel))]);
        }
    }
    all.push((fact, value));
    for &(legacy, modern) in &OF_MACHINE[..OF_SYSTEM] {
        let value = all.iter().find(|(name, _)| *name == modern).map(|(_, value)| value.clone());
        all.extend(value.map(|value| (legacy, value)));
    }
    all
}

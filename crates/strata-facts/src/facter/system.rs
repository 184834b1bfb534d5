//! Facter's operating system, kernel, processor and memory facts.

use strata_value::{Key, Map, Value};

use super::{at, maps, some, text};
use crate::families::{record, strings};

/// Facter names that differ from the capitalized `platform`.
const NAMES: &[(&str, &str)] = &[
    ("almalinux", "AlmaLinux"),
    ("arch", "Archlinux"),
    ("centos", "CentOS"),
    ("cloudlinux", "CloudLinux"),
    ("opensuse", "openSUSE"),
    ("opensuse-leap", "openSUSE"),
    ("opensuse-tumbleweed", "openSUSE"),
    ("oracle", "OracleLinux"),
    ("redhat", "RedHat"),
    ("sled", "SLED"),
    ("sles", "SLES"),
    ("xenserver", "XenServer"),
];

/// Facter names by `platformFamily`. Other families use the distribution's name.
const FAMILIES: &[(&str, &str)] = &[
    ("arch", "Archlinux"),
    ("debian", "Debian"),
    ("fedora", "RedHat"),
    ("gentoo", "Gentoo"),
    ("rhel", "RedHat"),
    ("suse", "Suse"),
];

/// Virtualization systems that Facter names differently.
const GUESTS: &[(&str, &str)] =
    &[("openvz", "openvzve"), ("vbox", "virtualbox"), ("xen", "xenu"), ("", "kvm")];

/// Returns the top-level facts, including legacy ones.
pub(super) fn names(facts: &Map, info: &Map) -> Vec<(&'static str, Value)> {
    let system = text(info, "os");
    let (name, family) = distribution(info);
    let machine = text(info, "kernelArch");
    let architecture = match machine {
        "x86_64" if family == "Debian" => "amd64",
        "x86_64" if system == "windows" => "x64",
        "i486" | "i586" | "i686" => "i386",
        other => other,
    };
    let kernel = text(info, "kernelVersion");
    let (kernel, version) = match system {
        "darwin" => (kernel, kernel),
        "windows" => windows_release(info, kernel),
        _ => (kernel, text(info, "platformVersion")),
    };
    // Ubuntu's major version has two parts, for example `24.04`.
    let major = if name == "Ubuntu" { version } else { part(version, 0) };
    let minor = if name == "Ubuntu" { "" } else { part(version, 1) };
    let release = [("full", some(version)), ("major", some(major)), ("minor", some(minor))];
    let codename = some(text(info, "platformCodename"));
    let distro = if codename.is_null() { Value::NULL } else { record([("codename", codename)]) };
    let os = [
        ("architecture", some(architecture)),
        ("distro", distro),
        ("family", some(&family)),
        ("hardware", some(machine)),
        ("name", some(&name)),
        ("release", record(release.into_iter().filter(|(_, part)| !part.is_null()))),
    ];
    let number = kernel.find(|c: char| !(c.is_ascii_digit() || c == '.')).unwrap_or(kernel.len());
    let number = kernel[..number].trim_end_matches('.');
    let major_kernel = number.match_indices('.').nth(1).map_or(number, |(end, _)| &number[..end]);
    let guest = guest(info);
    let detected = |value| if has_distributions(system) { value } else { Value::NULL };
    let mut names = vec![
        ("os", record(os.into_iter().filter(|(_, value)| !value.is_null()))),
        ("kernel", some(&kernel_name(system))),
        ("kernelrelease", some(kernel)),
        ("kernelversion", some(number)),
        ("kernelmajversion", some(major_kernel)),
        ("virtual", detected(Value::string(guest.unwrap_or("physical")))),
        ("is_virtual", detected(Value::bool(guest.is_some()))),
        ("architecture", some(architecture)),
        ("hardwaremodel", some(machine)),
        ("operatingsystem", some(&name)),
        ("operatingsystemrelease", some(version)),
        ("operatingsystemmajrelease", some(major)),
        ("osfamily", some(&family)),
    ];
    names.extend(processors(facts));
    names.extend(memory(facts));
    names
}

/// Virtual machines are only detected on such systems.
fn has_distributions(system: &str) -> bool {
    !matches!(system, "darwin" | "windows")
}

fn kernel_name(system: &str) -> String {
    if system == "windows" { system.to_owned() } else { capitalized(system) }
}

/// Returns the kernel's version, such as `10.0.20348`, and the release, such as `2022` or `11`.
fn windows_release<'i>(info: &'i Map, kernel: &'i str) -> (&'i str, &'i str) {
    let end = kernel.match_indices(['.', ' ']).nth(2).map_or(kernel.len(), |(at, _)| at);
    let is_number = |word: &&str| word.bytes().all(|byte| byte.is_ascii_digit());
    (&kernel[..end], text(info, "platform").split(' ').find(is_number).unwrap_or_default())
}

fn distribution(info: &Map) -> (String, String) {
    let system = text(info, "os");
    if !has_distributions(system) {
        return (kernel_name(system), kernel_name(system));
    }
    let called = |names: &[(&str, &str)], name: &str| {
        names.iter().find(|(ours, _)| *ours == name).map(|(_, theirs)| (*theirs).to_owned())
    };
    let platform = text(info, "platform");
    let name = called(NAMES, platform).unwrap_or_else(|| capitalized(platform));
    let family = called(FAMILIES, text(info, "platformFamily")).unwrap_or_else(|| name.clone());
    (name, family)
}

fn capitalized(name: &str) -> String {
    let mut letters = name.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

fn part(version: &str, at: usize) -> &str {
    version.split('.').nth(at).unwrap_or_default()
}

/// Returns the virtualization system if this host is a guest.
fn guest(info: &Map) -> Option<&str> {
    let system = text(info, "virtualizationSystem");
    let called = GUESTS.iter().find(|(ours, _)| *ours == system).map_or(system, |(_, name)| name);
    (text(info, "virtualizationRole") == "guest").then_some(called)
}

fn processors(facts: &Map) -> Vec<(&'static str, Value)> {
    let all = || maps(at(facts, &["cpu"]), "info");
    let count = all().count();
    if count == 0 {
        return Vec::new();
    }
    let mut packages: Vec<&str> = all().map(|processor| text(processor, "physicalId")).collect();
    packages.sort_unstable();
    packages.dedup();
    let number = |n: usize| Value::int(i64::try_from(n).unwrap_or(i64::MAX));
    let processors = record([
        ("count", number(count)),
        ("physicalcount", number(packages.len())),
        ("models", strings(all().map(|processor| text(processor, "modelName")))),
    ]);
    vec![("processors", processors), ("processorcount", number(count))]
}

fn memory(facts: &Map) -> Vec<(&'static str, Value)> {
    let Some(found) = at(facts, &["memory", "virtual"]) else { return Vec::new() };
    let bytes = |name: &str| found.get(Key::new(name)).and_then(Value::as_f64);
    let (Some(total), Some(available)) = (bytes("total"), bytes("available")) else {
        return Vec::new();
    };
    let count = |name: &str| found.get(Key::new(name)).cloned().unwrap_or(Value::NULL);
    let used = total - available;
    let capacity = if total > 0.0 { used / total * 100.0 } else { 0.0 };
    let system = record([
        ("total", Value::string(size(total))),
        ("total_bytes", count("total")),
        ("available", Value::string(size(available))),
        ("available_bytes", count("available")),
        ("used", Value::string(size(used))),
        ("used_bytes", count("used")),
        ("capacity", Value::string(format!("{capacity:.2}%"))),
    ]);
    vec![("memory", record([("system", system)])), ("memorysize", Value::string(size(total)))]
}

/// Formats a size like `15.61 GiB`.
fn size(bytes: f64) -> String {
    let mut size = bytes;
    for unit in ["bytes", "KiB", "MiB", "GiB"] {
        if size < 1024.0 {
            return if unit == "bytes" {
                format!("{size} bytes")
            } else {
                format!("{size:.2} {unit}")
            };
        }
        size /= 1024.0;
    }
    format!("{size:.2} TiB")
}

//! The `host` family: host name, kernel, platform and uptime.

use std::ffi::OsStr;

use strata_value::Value;

use super::{platform, record, virtualization};
use crate::Image;
use crate::host_files::HostFiles;

pub(super) fn gather(files: &HostFiles, image: Option<&Image>) -> Result<Value, String> {
    let kernel =
        nix::sys::utsname::uname().map_err(|reason| format!("`uname` failed: {reason}"))?;
    let names = [kernel.nodename(), kernel.release(), kernel.machine()].map(OsStr::to_string_lossy);
    let mut info = info(files, std::env::consts::OS, names.each_ref().map(|name| &**name));
    if let Some(image) = image {
        info = crate::merged(&info, &of_image(image)).map_err(|reason| reason.to_string())?;
    }
    Ok(record([("info", info)]))
}

/// A fact that the image lacks is empty, so that it never gets that of the machine that builds it.
fn of_image(image: &Image) -> Value {
    let files = HostFiles::of_image(image);
    let platform = platform::of(&files);
    let facts = [
        ("hostname", image.name.clone().unwrap_or_default()),
        ("platform", platform.name),
        ("platformFamily", platform.family.to_owned()),
        ("platformVersion", platform.version),
        ("platformCodename", platform::codename(&files).unwrap_or_default()),
        ("hostId", machine_id(&files).unwrap_or_default()),
    ];
    record(facts.map(|(name, text)| (name, Value::string(text))))
}

/// `os` is Rust's name for the system. Facts that only Linux provides are left out elsewhere.
fn info(files: &HostFiles, os: &str, [host, release, machine]: [&str; 3]) -> Value {
    let is_linux = os == "linux";
    let (os, platform) = match os {
        "macos" => ("darwin", platform::of_macos(files)),
        _ => (os, platform::of(files)),
    };
    let (system, role) = virtualization::of(files);
    let text = |text: &str| Some(Value::string(text));
    let of_linux = |value| is_linux.then_some(value);
    let facts = [
        ("hostname", text(host)),
        ("uptime", of_linux(Value::int(uptime(&files.text("proc/uptime"))))),
        ("bootTime", of_linux(Value::int(boot_time(&files.text("proc/stat"))))),
        ("procs", of_linux(Value::int(processes(files)))),
        ("os", text(os)),
        ("platform", text(&platform.name)),
        ("platformFamily", text(platform.family)),
        ("platformVersion", text(&platform.version)),
        ("platformCodename", platform::codename(files).map(Value::string)),
        ("kernelVersion", text(release)),
        ("kernelArch", text(machine)),
        ("virtualizationSystem", of_linux(Value::string(system))),
        ("virtualizationRole", of_linux(Value::string(role))),
        ("hostId", of_linux(Value::string(host_id(files)))),
    ];
    record(facts.into_iter().filter_map(|(name, value)| Some((name, value?))))
}

/// Parses `/proc/uptime`, dropping the fraction of a second.
fn uptime(text: &str) -> i64 {
    let whole = text.split(['.', ' ']).next().unwrap_or_default();
    whole.parse().unwrap_or(0)
}

/// Reads the boot time from `/proc/stat`, in Unix seconds.
fn boot_time(stat: &str) -> i64 {
    let second = stat.lines().find_map(|line| line.strip_prefix("btime ")?.trim().parse().ok());
    second.unwrap_or(0)
}

fn processes(files: &HostFiles) -> i64 {
    let is_number = |name: &String| name.bytes().all(|b| b.is_ascii_digit());
    i64::try_from(files.names("proc").filter(is_number).count()).unwrap_or(i64::MAX)
}

/// Prefers the product UUID, which only root can read, then the machine ID, then the boot ID.
fn host_id(files: &HostFiles) -> String {
    let board = files.line("sys/class/dmi/id/product_uuid").map(|id| id.to_lowercase());
    board
        .or_else(|| machine_id(files))
        .or_else(|| files.line("proc/sys/kernel/random/boot_id").map(|id| id.to_lowercase()))
        .unwrap_or_default()
}

fn machine_id(files: &HostFiles) -> Option<String> {
    grouped(&files.line("etc/machine-id")?)
}

/// Formats 32 hex digits as a UUID.
fn grouped(id: &str) -> Option<String> {
    let is_id = id.len() == 32 && id.bytes().all(|b| b.is_ascii_hexdigit());
    is_id.then(|| [&id[..8], &id[8..12], &id[12..16], &id[16..20], &id[20..]].join("-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn linux_has_exactly_the_listed_names() {
        let info = info(&HostFiles::of_this_host(), "linux", ["web1", "6.1", "x86_64"]);
        let names = info.as_map().expect("a map").iter().map(|entry| entry.key.to_string());
        assert_eq!(names.collect::<Vec<_>>(), crate::families::HOST_INFO);
    }

    #[test]
    fn macos_is_darwin_and_has_only_what_it_can_tell() {
        let root = tempfile::tempdir().expect("a directory");
        let directory = root.path().join("System/Library/CoreServices");
        std::fs::create_dir_all(&directory).expect("made");
        let plist = "<dict>\n\t<key>ProductName</key>\n\t<string>macOS</string>\n\
                     \t<key>ProductVersion</key>\n\t<string>14.5</string>\n</dict>\n";
        std::fs::write(directory.join("SystemVersion.plist"), plist).expect("written");
        let expected = [
            ("hostname", "mac.local"),
            ("os", "darwin"),
            ("platform", "darwin"),
            ("platformFamily", "Standalone Workstation"),
            ("platformVersion", "14.5"),
            ("kernelVersion", "23.5.0"),
            ("kernelArch", "arm64"),
        ];
        assert_eq!(
            info(&HostFiles::below(root.path()), "macos", ["mac.local", "23.5.0", "arm64"]),
            record(expected.map(|(name, value)| (name, Value::string(value))))
        );
    }

    #[test]
    fn times_are_whole_seconds() {
        assert_eq!(uptime("16915.42 30000.10\n"), 16915);
        assert_eq!(boot_time("cpu 1 2\nbtime 1796013643\nprocesses 5\n"), 1_796_013_643);
    }

    #[test]
    fn host_id_prefers_the_most_stable_source() {
        let root = tempfile::tempdir().expect("a directory");
        let files = HostFiles::below(root.path());
        let write = |path: &str, text: &str| {
            let path = root.path().join(path);
            std::fs::create_dir_all(path.parent().expect("below the root")).expect("made");
            std::fs::write(path, text).expect("written");
        };
        assert_eq!(host_id(&files), "");
        write("proc/sys/kernel/random/boot_id", "AB-1\n");
        assert_eq!(host_id(&files), "ab-1");
        write("etc/machine-id", "0123456789abcdef0123456789abcdef\n");
        assert_eq!(host_id(&files), "01234567-89ab-cdef-0123-456789abcdef");
        write("sys/class/dmi/id/product_uuid", "CAFE-2\n");
        assert_eq!(host_id(&files), "cafe-2");
    }
}

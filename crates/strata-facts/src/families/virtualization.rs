//! Detects virtual machines, containers and their hosts.

use crate::host_files::HostFiles;

/// The system and the role (`host` or `guest`). Each is empty if unknown.
type Detection = (&'static str, &'static str);

/// Kernel modules that indicate a system. The first match wins.
const MODULES: &[(&str, Detection)] = &[
    ("kvm", ("kvm", "host")),
    ("hv_util", ("hyperv", "guest")),
    ("vboxdrv", ("vbox", "host")),
    ("vboxguest", ("vbox", "guest")),
    ("vmware", ("vmware", "guest")),
];

/// Processor models found only in virtual machines.
const VIRTUAL_PROCESSORS: &[&str] =
    &["QEMU Virtual CPU", "Common KVM processor", "Common 32-bit KVM processor"];

/// Substrings of a cgroup path that indicate a container.
const GROUPS: &[(&str, Detection)] = &[
    ("lxc", ("lxc", "guest")),
    ("docker", ("docker", "guest")),
    ("machine-rkt", ("rkt", "guest")),
];

/// Later evidence overrides earlier evidence.
pub(super) fn of(files: &HostFiles) -> Detection {
    let (mut system, mut role) = ("", "");
    for (of, part) in evidence(files).into_iter().flatten() {
        if !of.is_empty() {
            system = of;
        }
        if !part.is_empty() {
            role = part;
        }
    }
    (system, role)
}

fn evidence(files: &HostFiles) -> [Option<Detection>; 9] {
    [
        xen(files),
        first_named(MODULES, &files.text("proc/modules")),
        virtual_processor(&files.text("proc/cpuinfo")).then_some(("kvm", "guest")),
        files.text("proc/bus/pci/devices").contains("virtio-pci").then_some(("", "guest")),
        open_vz(files),
        vserver(&files.text("proc/self/status")).then_some(("linux-vserver", "")),
        files.text("proc/1/environ").contains("container=lxc").then_some(("lxc", "guest")),
        control_group(files),
        files.exists(".dockerenv").then_some(("docker", "guest")),
    ]
}

fn xen(files: &HostFiles) -> Option<Detection> {
    let is_host = files.text("proc/xen/capabilities").contains("control_d");
    files.exists("proc/xen").then_some(("xen", if is_host { "host" } else { "guest" }))
}

fn open_vz(files: &HostFiles) -> Option<Detection> {
    match (files.exists("proc/bc/0"), files.exists("proc/vz")) {
        (true, _) => Some(("openvz", "host")),
        (false, true) => Some(("openvz", "guest")),
        (false, false) => None,
    }
}

fn control_group(files: &HostFiles) -> Option<Detection> {
    let groups = files.read("proc/self/cgroup").ok()?;
    let of_host = || files.exists("usr/bin/lxc-version").then_some(("lxc", "host"));
    first_named(GROUPS, &groups).or_else(of_host)
}

fn first_named(names: &[(&str, Detection)], text: &str) -> Option<Detection> {
    names.iter().find(|(name, _)| text.contains(name)).map(|(_, detection)| *detection)
}

fn virtual_processor(info: &str) -> bool {
    VIRTUAL_PROCESSORS.iter().any(|name| info.contains(name))
}

fn vserver(status: &str) -> bool {
    ["s_context:", "VxID:"].iter().any(|name| status.contains(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(files: &[(&str, &str)], expected: Detection) {
        let root = tempfile::tempdir().expect("a directory");
        for (file, text) in files {
            let path = root.path().join(file);
            std::fs::create_dir_all(path.parent().expect("below the root")).expect("made");
            std::fs::write(path, text).expect("written");
        }
        assert_eq!(of(&HostFiles::below(root.path())), expected);
    }

    #[test]
    fn later_evidence_wins() {
        check(&[], ("", ""));
        let kvm = ("proc/modules", "kvm_amd 1 0 - Live 0x0\nkvm 1 1 kvm_amd, Live 0x0\n");
        check(&[kvm], ("kvm", "host"));
        check(&[kvm, ("proc/bus/pci/devices", "0010\t1af41000\tvirtio-pci\n")], ("kvm", "guest"));
        check(&[kvm, ("proc/self/cgroup", "0::/docker/abc\n")], ("docker", "guest"));
        check(&[("proc/xen/capabilities", "control_d\n")], ("xen", "host"));
        check(&[("proc/self/cgroup", "0::/\n"), ("usr/bin/lxc-version", "")], ("lxc", "host"));
        check(&[("proc/vz/x", "")], ("openvz", "guest"));
    }
}

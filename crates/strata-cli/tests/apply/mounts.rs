//! `mount`, in the test's own mount namespace.

use crate::accounts::{converge, declare, fails};
use crate::harness::Host;

fn tmpfs(more: &str) -> String {
    format!(r#"mount m: path = "/srv/t/a b"; device = "tmpfs"; fstype = "tmpfs"; {more}"#)
}

/// Returns what the kernel has mounted in `/srv/t`.
fn mounted(host: &Host) -> String {
    host.sh("grep ' /srv/t/' proc/self/mounts || true")
}

#[test]
fn fstab_and_the_mount_change_together() {
    let Some(host) = Host::system() else { return };
    let others = "# kept\nnone\t/srv/t/a\\040b/inner/  tmpfs noauto\n";
    host.write("/etc/fstab", others);
    converge(&host, &tmpfs(r#"options = ["size=1m", "noexec"]"#))
        .says("mount, also creates /srv/t/a b, adds it to fstab");
    let entry = "tmpfs /srv/t/a\\040b tmpfs size=1m,noexec 0 0\n";
    assert_eq!(host.read("/etc/fstab"), others.replace("none", &format!("{entry}none")));
    assert!(mounted(&host).contains("noexec"));

    let larger = tmpfs(r#"options = "size=2m,rw""#);
    converge(&host, &larger).says("remount, updates fstab");
    assert!(mounted(&host).contains("size=2048k") && !mounted(&host).contains("noexec"));
    host.sh("mount -o remount,ro 'srv/t/a b'");
    converge(&host, &larger).says("remount\n");

    let fstab = host.read("/etc/fstab");
    declare(&host, &tmpfs(r#"options = "size=many""#));
    host.apply().exits(1).says("`mount` exited");
    fails(&host, &larger.replace("tmpfs", "ramfs"), "is mounted there instead");
    converge(&host, &tmpfs(r#"ensure = "unmounted""#));
    assert_eq!((host.read("/etc/fstab"), mounted(&host)), (fstab, String::new()));
    converge(&host, &tmpfs(r#"ensure = "present"; pass = 2"#));
    converge(&host.image(), &tmpfs("pass = 0")).says("not mounted, because of `--root`");
    assert_eq!(mounted(&host), "");

    // The mount will hide this file.
    host.write("/srv/t/a b/f", "x");
    declare(&host, &format!("{}\nfile f: path = \"/srv/t/a b/f\"; content = \"x\"", tmpfs("")));
    assert_eq!(host.plan().ids("unknown"), ["file.f"]);
    assert_eq!(host.apply().exits(0).ids("changed"), ["mount.m", "file.f"]);
    converge(&host, r#"mount m: path = "/srv/t/a b"; ensure = "absent""#);
    assert_eq!((&*host.read("/etc/fstab"), &*mounted(&host)), (others, ""));
}

#[test]
fn a_bind_mount_needs_its_source() {
    let Some(host) = Host::system() else { return };
    let bind = |source| {
        format!(
            r#"mount m: path = "/srv/t/m"; device = "{source}"; fstype = "none"; options = "bind,ro""#
        )
    };
    fails(&host, &bind("/none"), "`/none` does not exist");
    converge(&host, &bind("/etc"));
    host.sh("test -e srv/t/m/passwd && ! touch srv/t/m/x");
    fails(&host, &bind("/var"), "is mounted there instead");
}

#[test]
fn a_user_cannot_redirect_a_mount() {
    let Some(host) = Host::system() else { return };
    host.sh("chown app srv/t; mkdir srv/other");
    converge(&host, &tmpfs(""));
    converge(&host, &tmpfs(r#"options = "noexec""#));
    assert!(mounted(&host).contains("noexec"));
    converge(&host, &tmpfs(r#"ensure = "absent""#));
    assert_eq!(mounted(&host), "");

    // The swap comes at the last moment, after all checks.
    let swap = r#"mv '/srv/t/a b' /srv/t/moved; ln -s ../other '/srv/t/a b'; exec /bin/mount "$@""#;
    host.script("/usr/local/sbin/mount", swap);
    declare(&host, &tmpfs(""));
    let run = host.apply().exits(1);
    assert!(mounted(&host).contains(" /srv/t/moved "), "{run}");
    assert!(!host.sh("cat proc/self/mounts").contains("/srv/other"));
}

#[test]
fn a_mount_comes_before_its_directory_unless_it_depends_on_it() {
    let Some(host) = Host::system() else { return };
    let tmpfs = "device = \"tmpfs\"\nfstype = \"tmpfs\"";
    let explicit = format!("{tmpfs}\ndepends_on = [resource.directory.d]");
    let bound = "device = \"/srv/t/c\"\nfstype = \"none\"\noptions = \"bind\"";
    for (name, mode, mount, order) in [
        ("a", "0750", tmpfs, ["mount.m", "directory.d", "file.f"]),
        ("b", "1777", &explicit, ["directory.d", "mount.m", "file.f"]),
        ("c", "0750", bound, ["directory.d", "mount.m", "file.f"]),
    ] {
        host.hcl(&format!(
            r#"resource "directory" "d" {{
              path = "/srv/t/{name}"
              mode = "{mode}"
            }}
            resource "file" "f" {{ path = "/srv/t/{name}/f" }}
            resource "mount" "m" {{
              path = "/srv/t/{name}"
              {mount}
            }}"#
        ));
        assert_eq!(host.apply().exits(0).ids("changed"), order);
        host.plan().exits(0);
    }
}

#[test]
fn an_entry_keeps_its_comment_and_counts_its_rivals() {
    let host = Host::folder();
    host.write("/etc/fstab", "/dev/a /data xfs ro\n/dev/b /data ext4 nodev 0 0 # the new disk\n");
    converge(&host, r#"mount m: path = "/data"; device = "/dev/b"; fstype = "ext4"; pass = 2"#)
        .says("removes 1 other line for this mount point");
    assert_eq!(host.read("/etc/fstab"), "/dev/b /data ext4 nodev 0 2 # the new disk\n");
}

#[test]
fn an_escape_of_fstab_stays_one() {
    let host = Host::folder();
    let share = |device: &str, path: &str, more: &str| {
        format!(r#"mount m: path = {path:?}; device = {device:?}; fstype = "cifs"; {more}"#)
    };
    let line = "//nas/My\\040Files /mnt/a\\040b cifs user=Ann\\040Lee 0 0\n";
    host.write("/etc/fstab", "");
    converge(
        &host,
        &share(r"//nas/My\040Files", r"/mnt/a\040b", r#"options = "user=Ann\\040Lee""#),
    );
    assert_eq!(host.read("/etc/fstab"), line);
    declare(&host, &share("//nas/My Files", "/mnt/a b", r#"options = ["user=Ann Lee"]"#));
    host.plan().exits(0);

    let line = "LABEL=a\\x20b /mnt/\\050a\\051 cifs x=\\351,y=\\043 0 0\n";
    host.write("/etc/fstab", line);
    converge(&host, &share(r"LABEL=a\x20b", "/mnt/(a)", "pass = 2"));
    assert_eq!(host.read("/etc/fstab"), line.replace("0 0", "0 2"));

    declare(&host, &share("a", r"/mnt/\056\056", ""));
    host.plan().exits(2).says("`path` has an escape");
}

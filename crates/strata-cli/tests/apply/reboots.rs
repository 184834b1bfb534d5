//! The type `reboot` without `deploy`, whose tests are in `tools/fleet`.

use crate::accounts::declare;
use crate::harness::Host;

const KERNEL: &str = r#"file kernel: path = "/srv/t/kernel"; content = "2"
    reboot kernel: command = "touch /srv/t/rebooted"; subscribe = [resource.file.kernel]
    file module: path = "/srv/t/module"
    file setting: path = "/srv/t/setting""#;

#[test]
fn a_run_asks_until_the_host_has_rebooted() {
    let Some(host) = Host::system() else { return };
    declare(&host, KERNEL);
    host.plan().exits(4).says("asks for a reboot").says("after the reboot for reboot.kernel");
    for _ in 0..2 {
        host.strata(&["apply", "source"])
            .exits(4)
            .says("it waits for the reboot for reboot.kernel");
        assert_eq!(host.sh("ls srv/t"), "kernel\n");
    }

    host.sh("echo next >m/boot; mount --bind m/boot proc/sys/kernel/random/boot_id");
    assert_eq!(host.apply().exits(0).ids("changed"), ["file.module", "file.setting"]);
    host.plan().exits(0);
    assert!(!host.exists("/var/lib/strata/owed.json"));
}

#[test]
fn an_image_needs_none() {
    let Some(host) = Host::system() else { return };
    declare(&host, KERNEL);
    host.image().apply().exits(0);
    assert_eq!(host.sh("ls srv/t"), "kernel\nmodule\nsetting\n");
    host.plan().exits(0);
}

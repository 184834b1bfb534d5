//! `sysctl`. The tests set only `net.*` keys, which belong to the test's own network namespace.

use crate::accounts::{converge, declare, fails};
use crate::harness::Host;

const FILE: &str = "/etc/sysctl.d/99-strata.conf";
const TTL: &str = r#"sysctl ttl: name = "net.ipv4.ip_default_ttl""#;

#[test]
fn the_kernel_and_the_file_get_the_value() {
    let Some(host) = Host::system() else { return };
    let ttl = |value| format!("{TTL}; value = {value}");
    fails(&host, &ttl(70), "Read-only file system");
    host.sh("mount --bind proc/sys/net proc/sys/net; mount -o remount,rw proc/sys/net");
    let ports = r#"sysctl ports: name = "net/ipv4/ip_local_port_range"; value = "2000   3000""#;
    converge(&host, &format!("{}\n{ports}", ttl(70))).says("64 -> 70, 70 at boot");
    assert_eq!(
        host.sh("cd proc/sys/net/ipv4; cat ip_default_ttl ip_local_port_range"),
        "70\n2000\t3000\n"
    );
    let saved = "net.ipv4.ip_default_ttl = 70\nnet/ipv4/ip_local_port_range = 2000 3000\n";
    assert_eq!(host.read(FILE), saved);

    host.sh("echo 71 > proc/sys/net/ipv4/ip_default_ttl");
    host.write("/usr/lib/sysctl.d/zz.conf", "-net/ipv4/ip_default_ttl=1\n");
    converge(&host, &ttl(70)).says("71 -> 70\n").says("zz.conf` sets another value at boot");
    declare(&host, &ttl(999));
    host.apply().exits(1).says("Invalid argument");
    assert_eq!(host.read(FILE), saved);

    converge(&host.image(), &ttl(72)).says("because of `--root`");
    assert!(host.read(FILE).contains("= 72"));
    converge(&host, &format!("{TTL}; ensure = \"absent\""));
    assert!(!host.read(FILE).contains("ttl"));
    assert_eq!(host.sh("cat proc/sys/net/ipv4/ip_default_ttl"), "70\n");

    let unknown = r#"sysctl u: name = "net.none"; value = 1"#;
    fails(&host, unknown, "the kernel has no parameter `net.none`");
    host.write("/var/lib/standin/web", "inactive enabled\n");
    declare(&host, &format!("service web:\n{unknown}"));
    host.plan().exits(4).says("service.web may load its module");
}

#[test]
fn a_name_stays_below_proc_sys() {
    let host = Host::folder();
    for name in ["net/../../x", "net.//.//.x", "net.*.x", "net"] {
        declare(&host, &format!("sysctl a: name = {name:?}; value = 1"));
        host.plan().exits(2).says("not a valid kernel parameter");
    }
}

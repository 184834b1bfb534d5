"""The type `reboot`, on a host whose systemd really shuts down."""

import subprocess

from lab import Host, Lab, soon
from systemd import Systemd, booted, server

CONFIGURATION = """
resource "file" "kernel" {{
  path    = "/srv/kernel"
  content = "{version}"
}}
resource "reboot" "kernel" {{
  subscribe = [resource.file.kernel, resource.exec.restless]
  {settings}
}}
resource "exec" "after" {{
  command     = "sh -c 'cat /proc/sys/kernel/random/boot_id >>/srv/after'"
  refreshonly = true
  subscribe   = [resource.file.kernel]
  depends_on  = [resource.reboot.kernel]
}}
resource "exec" "restless" {{
  command = "true"
  control {{ if = {is_restless} }}
}}
"""

SLOW_UNIT = """
[Unit]
DefaultDependencies=no
[Service]
Type=oneshot
ExecStart=sh -c 'until [ -e /srv/started ]; do sleep 0.1; done'
"""


def configure(lab: Lab, version: int, settings: str = "", is_restless: bool = False) -> None:
    text = CONFIGURATION.format(version=version, settings=settings, is_restless=str(is_restless).lower())
    (lab.site / "main.hcl").write_text(text)


def deploy_through_reboot(lab: Lab, system: Systemd) -> subprocess.Popen[bytes]:
    """Returns when the host is down."""
    job = lab.start("deploy", lab.program, "deploy", "--yes", "--node", "web1")
    soon("the shutdown", lambda: system.is_down() or job.process.poll() is not None)
    assert system.is_down(), job.log()
    return job.process


def boots_seen(host: Host) -> list[str]:
    return (host.read("/srv/after") or "").split()


def test_deploy_reboots_once_and_goes_on(lab: Lab) -> None:
    host = lab.host("web1", layers=["systemd"])
    host.sh("ln -s /bin/systemctl /sbin/reboot")
    with server(host) as system:
        configure(lab, 1)
        lab.strata("deploy", "--plan", "--node", "web1").exits(4).says("asks for a reboot", "after the reboot")
        deploy = deploy_through_reboot(lab, system)
        log = lab.jobs[-1]
        assert boots_seen(host) == []

    host.write("/etc/systemd/system/slow.service", SLOW_UNIT)
    host.write("/etc/systemd/system/systemd-journald.service.d/slow.conf", "[Unit]\nWants=slow.service\n")
    with booted(host) as system:
        system.start_sshd()
        soon("two logins", lambda: system.sh("journalctl").count("Accepted publickey") > 1)
        assert boots_seen(host) == [], "it runs before the units have started"
        host.write("/srv/started", "")
        assert deploy.wait() == 0, log.log()
        assert "rebooted" in log.log() and "warning" not in log.log(), log.log()
        assert boots_seen(host) == [system.boot_id]
        lab.strata("deploy", "--plan", "--node", "web1").exits(0)

        # The next deployment is killed while it waits, and the one after it needs no second reboot.
        configure(lab, 2)
        deploy_through_reboot(lab, system).kill()

    with booted(host) as system:
        system.start_sshd()
        lab.strata("deploy", "--node", "web1", stdin="y\n").exits(0)
        assert boots_seen(host)[1:] == [system.boot_id]
        system.sh("strata status")

        configure(lab, 2, is_restless=True)
        deploy = deploy_through_reboot(lab, system)
        log = lab.jobs[-1]

    with booted(host) as system:
        system.start_sshd()
        assert deploy.wait() == 1 and "asks for another reboot" in log.log(), log.log()
        assert not system.is_down()


def test_a_reboot_that_does_not_happen_fails_the_host(lab: Lab) -> None:
    host = lab.host("web1").with_sshd().with_facts()
    configure(lab, 1, 'command = "echo not now; exit 3"')
    lab.strata("deploy", "--yes").exits(1).says("it was not rebooted", "not now")
    configure(lab, 1, 'command = "true"\ntimeout = "2s"')
    lab.strata("deploy", "--yes").exits(1).says("not back 2 seconds after its reboot", "same boot")
    host.strata("status").exits(4).says("reboot.kernel asks for a reboot")

    # An agent only reports the request.
    configure(lab, 1, 'command = "touch /srv/rebooted"')
    lab.publish(lab.store).exits(0)
    host.once(lab.store).says("reboot.kernel asks for a reboot")
    lab.strata("status", "--from", lab.store).exits(4).says("reboot.kernel asks for a reboot")
    assert (boots_seen(host), host.read("/srv/rebooted")) == ([], None)

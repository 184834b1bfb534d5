"""An agent manages itself, and no release cuts it off."""

import json
from pathlib import Path

from lab import REPOSITORY, Lab, soon
from servers import Nats
from systemd import booted

SETTINGS = "/etc/strata/agent.yaml"
UNIT = REPOSITORY / "examples/agent/strata-agent.service"


def resource(kind: str, name: str, more: str = "", **properties: str | bool) -> str:
    lines = "".join(f"{key} = {json.dumps(value)}\n" for key, value in properties.items())
    return f'resource "{kind}" "{name}" {{\n{lines}{more}\n}}\n'


def shell(command: str, more: str = "") -> str:
    return resource("exec", "own", more, provider="shell", command=command)


def test_the_packaged_unit_restarts_itself(lab: Lab) -> None:
    host = lab.host("web1", layers=["systemd"]).with_facts()
    host.write(f"/usr/lib/systemd/system/{UNIT.name}", UNIT.read_text())
    settings = f"store: {lab.store}\nmonitor_port: 9100\ninterval: 8000h\n"
    host.write(SETTINGS, settings)
    service = resource("service", "strata-agent", "subscribe = [resource.file.own]")
    host.write("/p/DEBIAN/control", "Package: own\nVersion: 1\nArchitecture: all\nMaintainer: a\nDescription: a\n")
    host.write("/p/DEBIAN/postinst", "#!/bin/sh -e\nsystemctl stop strata-agent\nsystemctl start strata-agent\n")
    host.sh("chmod -R 755 /p; dpkg-deb --build /p /own.deb")

    with booted(host) as systemd:

        def publish(version: int, resources: str, last: str) -> None:
            """A file comes after the `last` of the resources."""
            after = resource("file", "after", f"depends_on = [resource.{last}]", path="/after", content=str(version))
            lab.configure(version, resources + after)
            lab.publish(lab.store).exits(0)

        def handovers() -> int:
            return systemd.sh("journalctl -u strata-agent").count("which counts as the first")

        def restarts(version: int, resources: str, last: str) -> None:
            before = handovers()
            publish(version, resources, last)
            systemd.sh("systemctl start strata-agent" if version == 1 else "true")
            soon(f"the successor of version {version}", lambda: handovers() == before + 1)
            lab.strata("status", "--from", lab.store, "--wait", "60").exits(0)
            soon("a healthy host", lambda: host.strata("status").status == 0)
            assert (host.version(), host.read("/after")) == (version, str(version))
            assert len(list(host.path("/var/lib/strata/runs").iterdir())) == version, "one run for each release"

        new_port = resource("file", "own", path=SETTINGS, content=settings.replace("9100", "9101"))
        restarts(1, new_port + service, "service.strata-agent")
        lab.run("curl", "-sSf", f"http://{host.address}:9101/metrics").exits(0)
        # These commands have no guard, so each run restarts the agent.
        restarts(2, shell("dpkg --install /own.deb"), "exec.own")
        restarts(3, shell("systemctl --no-block restart strata-agent"), "exec.own")

        # A program that does not start, and the release that replaces it.
        program = "/usr/local/bin/strata"
        broken = resource(
            "file", "own", path=program, content="#!/bin/sh\necho strata 1; [ $1 != agent ] || exit 2\n", mode="0755"
        )
        publish(4, broken + service, "service.strata-agent")
        lab.strata("status", "--from", lab.store, "--wait", "60").exits(4).says("stands in")
        restarts(5, resource("file", "own", path=program, ensure="absent") + service, "service.strata-agent")
        no_block = shell("systemctl --no-block restart strata-agent", "depends_on = [resource.file.own]")
        publish(6, broken + no_block, "exec.own")
        lab.strata("status", "--from", lab.store, "--wait", "60").exits(4).says("stands in")
        restarts(7, resource("file", "own", path=program, ensure="absent") + service, "service.strata-agent")

        # The second restart meets an agent that waits for the lock.
        lab.configure(7, shell("for i in 1 2; do systemctl restart strata-agent; sleep 0.5; done", 'timeout = "20s"'))
        lab.strata("compile", ".", "--node", "web1", "--out", host.path("/root/b")).exits(0)
        systemd.sh("strata apply /root/b")
        soon("a healthy host", lambda: host.strata("status").status == 0)

        publish(8, resource("service", "strata-agent", ensure="stopped"), "service.strata-agent")
        soon("the end of the agent", lambda: lab.run("pgrep", "-x", "strata").status == 1)
        assert (host.read("/after"), systemd.sh("systemctl show -P ActiveState strata-agent")) == ("8", "inactive")
        host.strata("status").exits(0)

        # With this setting, a restart would kill the run that asks for it.
        host.write(f"/etc/systemd/system/{UNIT.name}.d/kill.conf", "[Service]\nKillMode=mixed\n")
        publish(9, resource("file", "own", path=SETTINGS, content=settings) + service, "service.strata-agent")
        systemd.sh("systemctl daemon-reload; systemctl start strata-agent")
        lab.strata("status", "--from", lab.store, "--wait", "60").exits(4).says("that would kill this run")


def test_wrong_credentials_and_a_broken_upgrade_can_be_repaired(lab: Lab) -> None:
    users = "{user: one, password: planted-1-secret}, {user: two, password: planted-2-secret}"
    store = Nats(lab, settings=f"authorization {{ users = [{users}] }}").start().store
    host = lab.host("web1", layers=["systemd"]).with_facts()
    lab.env |= {"NATS_USER": "one", "NATS_PASSWORD": "planted-1-secret"}
    path, first = "/etc/strata/agent.env", "NATS_USER=one\nNATS_PASSWORD=planted-1-secret\n"
    host.write(f"/usr/lib/systemd/system/{UNIT.name}", UNIT.read_text())
    host.write(SETTINGS, f"store: {store}\ninterval: 8000h\n")
    host.write("/etc/private/env", first)
    host.sh(f"ln -s ../private/env {path}")
    restart = resource("service", "strata-agent", "subscribe = [resource.file.own]")

    def release(version: int, resources: str, standing: str) -> None:
        lab.configure(version, resources)
        lab.publish(store).exits(0)
        systemd.sh("systemctl start strata-agent" if version == 1 else "true")
        host.reaches(version)
        lab.strata("status", "--from", store, "--wait", "60").says(standing)

    with booted(host) as systemd:
        second = "NATS_USER = two\nNATS_PASSWORD='planted-2-secret'\n"
        release(1, resource("file", "own", path=path, content=f"export {second}") + restart, "puts back")
        assert host.path(path).is_symlink() and host.read("/etc/private/env") == first
        release(2, resource("file", "own", path=path, content=second) + restart, "1 changed")
        assert host.read(path) == second

        # As after a reboot, no earlier process can stand in.
        program, broken = "/usr/local/bin/strata", "#!/bin/sh\necho strata cannot run here\nexit 1\n"
        release(3, resource("file", "own", path=program, content=broken, mode="0755"), "1 changed")
        systemd.sh("systemctl stop strata-agent; systemctl start strata-agent")
        soon("the spare", lambda: "spare copy" in lab.strata("status", "--from", store).out)
        release(4, resource("file", "own", path=program, ensure="absent") + restart, "1 changed")

        release(5, shell(f"echo 'nats_context: nope' >>{SETTINGS}"), "puts back")
        assert host.read(SETTINGS) == f"store: {store}\ninterval: 8000h\n"
        release(6, resource("file", "own", path=path, content=second + "PATH=/opt:$PATH\n"), "puts back")
        release(7, resource("file", "own", path=path, content="# from C:\\\n" + second), "puts back")

        # This unit starts, but without credentials.
        unit = f"/etc/systemd/system/{UNIT.name}"
        typo = UNIT.read_text().replace("agent.env", "agent.evn")
        release(8, resource("file", "own", path=unit, content=typo) + restart, "stands in")
        release(9, resource("file", "own", path=unit, ensure="absent") + restart, "1 changed")

        lab.configure(10, shell(f"[ -e /cut ] || {{ touch /cut; echo >{path}; kill -9 $PPID; }}"))
        lab.publish(store).exits(0)
        soon("the killed run", host.path("/cut").exists)
        release(11, "", "1 changed")
        assert host.read(path) == second


def test_no_release_takes_the_signers_or_the_settings(lab: Lab) -> None:
    """The paths are not the default ones, so the publisher cannot know."""
    host = lab.host("web1").with_facts()
    key, other = (Path(f"{it}.pub").read_text() for it in [lab.key, lab.new_key(lab.work / "other")])
    settings = f"store: {lab.store}\nsigners: /keys/all\n"
    host.write("/keys/all", key + other)
    host.write("/agent.yaml", settings)
    once = ["agent", "--once", "--config", "/agent.yaml"]

    def release(version: int, more: str) -> None:
        lab.configure(version, more)
        lab.publish(lab.store).exits(0)

    release(1, "")
    host.strata(*once).exits(0)
    wrong_settings = ["", "store: [", settings + "interval: 1s", settings + "node: db", "store: /srv"]
    wrong_settings += ["manifests: [/a.yaml]", settings + "identity: /etc/hostname"]
    for wrong in [
        resource("file", "own", path="/etc/ssh/ssh_host_ed25519_key", ensure="absent"),
        resource("file", "own", path="/keys/all", content=other),
        resource("file", "own", path="/keys/all", ensure="absent"),
        resource("line", "own", path="/keys/all", line=key.strip(), ensure="absent"),
        resource("directory", "own", path="/keys", purge=True),
        *(resource("file", "own", path="/agent.yaml", content=text) for text in wrong_settings),
    ]:
        release(2, wrong)
        host.write("/srv/first", "drift")
        host.strata(*once).exits(1).says("would lock the agent out")
        assert host.version() == 1, wrong
    assert lab.standings(lab.store, "--wait") == {"web1": "failed"}

    release(3, shell("rm -r /keys /agent.yaml"))
    host.strata(*once).exits(1).says("puts back")
    assert (host.read("/keys/all"), host.read("/agent.yaml")) == (key + other, settings)
    release(4, shell("rm -r /keys /agent.yaml; kill -9 $PPID"))
    host.strata(*once).exits(-9)
    release(5, resource("file", "own", path="/keys/all", content=key))
    host.strata(*once).exits(0).says("was killed")
    assert (host.version(), host.read("/keys/all")) == (5, key)


def test_a_release_that_fails_is_neither_undone_nor_called_good(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    for version, command, status in [(1, "true", 0), (2, "false", 1)]:
        lab.configure(version, shell(command))
        lab.publish(lab.store).exits(0)
        host.once(lab.store).exits(status)
    (lab.store / "index").unlink()
    outage = host.once(lab.store).exits(1).says("the last one that was applied")
    assert host.version() == 2 and "last good" not in outage.err


def test_a_renamed_host_keeps_its_bundle_and_a_clone_gets_none(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    for version in [1, 2]:
        lab.configure(version, resource("file", "own", path="/etc/hostname", content="app1\n"))
        lab.publish(lab.store).exits(0)
        host.once(lab.store).exits(0)
        assert host.version() == version
        host.sh("hostname app1")
    host.sh("hostname app2")
    host.once(lab.store).exits(1).says("no bundle for `app2`")


def test_a_run_that_removes_the_last_key_fails(lab: Lab) -> None:
    host = lab.host("web1").with_facts()
    lab.configure(1, shell("rm /etc/ssh/ssh_host_*"))
    lab.publish(lab.store).exits(0)
    host.once(lab.store).exits(1).says("no key is left")
